# a guest of KVM: virtio, IPv6, permissive SELinux, FIPS
uname: [Linux, vm10, 6.12.0-55.el10.x86_64, '#1 SMP PREEMPT_DYNAMIC', x86_64]
files:
  /dev/sr0: ''
  /dev/vda: ''
  /dev/vda1: ''
  /dev/vda2: ''
  /dev/vda3: ''
  /dev/vdb: ''
  /etc/almalinux-release: 'AlmaLinux release 10.0 (Purple Lion)

    '
  /etc/machine-id: '00112233445566778899aabbccddeeff

    '
  /etc/mtab: |
    proc /proc proc rw 0 0
    /dev/vda3 / xfs rw,seclabel,relatime 0 0
    /dev/vda2 /boot/efi vfat rw 0 0
    tmpfs /tmp tmpfs rw 0 0
  /etc/os-release: |
    NAME="AlmaLinux"
    VERSION="10.0 (Purple Lion)"
    ID="almalinux"
    ID_LIKE="rhel centos fedora"
    VERSION_ID="10.0"
    PLATFORM_ID="platform:el10"
    PRETTY_NAME="AlmaLinux 10.0 (Purple Lion)"
  /etc/redhat-release: 'AlmaLinux release 10.0 (Purple Lion)

    '
  /etc/resolv.conf: |
    options edns0
    nameserver 2001:db8::53
    nameserver 192.0.2.53
    domain cloud.example.com
  /etc/selinux/config: |
    # comment
    SELINUX=permissive
    SELINUXTYPE=targeted
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'BOOT_IMAGE=(hd0,gpt3)/boot/vmlinuz root=UUID=5e0f ro console=tty0 console=ttyS0,115200n8 no_timer_check net.ifnames=0

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD EPYC-Milan Processor\nstepping\t: 7\ncpu\
    \ MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\napicid\t\t: 0\nfpu\t\t: yes\nflags\t\t: fpu vme de pse tsc msr\
    \ pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n\nprocessor\t: 1\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel\
    \ name\t: AMD EPYC-Milan Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 1\nsiblings\t: 1\ncore id\t\t: 0\ncpu cores\t: 1\napicid\t\t\
    : 1\nfpu\t\t: yes\nflags\t\t: fpu vme de pse tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n"
  /proc/loadavg: '0.00 0.01 0.05 1/200 999

    '
  /proc/meminfo: |
    MemTotal:        3911000 kB
    MemFree:         2950000 kB
    MemAvailable:    3462000 kB
    Buffers:            4000 kB
    Cached:           512000 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:             0 kB
    SwapFree:              0 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: |
    proc /proc proc rw 0 0
    /dev/vda3 / xfs rw,seclabel,relatime 0 0
    /dev/vda2 /boot/efi vfat rw 0 0
    tmpfs /tmp tmpfs rw 0 0
  /proc/self/mounts: |
    proc /proc proc rw 0 0
    /dev/vda3 / xfs rw,seclabel,relatime 0 0
    /dev/vda2 /boot/efi vfat rw 0 0
    tmpfs /tmp tmpfs rw 0 0
  /proc/sys/crypto/fips_enabled: '1

    '
  /proc/uptime: '4211.23 4211.11

    '
  /sys/class/net/eth0/address: '52:54:00:12:34:56

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '2

    '
  /sys/class/net/eth0/mtu: '1500

    '
  /sys/class/net/eth0/operstate: 'up

    '
  /sys/class/net/eth0/speed: '-1

    '
  /sys/class/net/eth0/type: '1

    '
  /sys/class/net/lo/address: '00:00:00:00:00:00

    '
  /sys/class/net/lo/flags: '0x9

    '
  /sys/class/net/lo/ifindex: '1

    '
  /sys/class/net/lo/mtu: '65536

    '
  /sys/class/net/lo/operstate: 'unknown

    '
  /sys/class/net/lo/type: '772

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/device/model: 'QEMU DVD-ROM

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/device/vendor: 'QEMU

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/queue/discard_granularity: '0

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/queue/hw_sector_size: '2048

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/queue/logical_block_size: '2048

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/queue/rotational: '1

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/removable: '1

    '
  /sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/size: '768

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/device/vendor: '0x1af4

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/discard_granularity: '512

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/rotational: '1

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/size: '41943040

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda1/partition: '1

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda1/size: '2048

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda1/start: '2048

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda2/partition: '2

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda2/size: '409600

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda2/start: '4096

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda3/partition: '3

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda3/size: '41527296

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/vda3/start: '413696

    '
  /sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/queue/discard_granularity: '0

    '
  /sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/queue/hw_sector_size: '4096

    '
  /sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/queue/logical_block_size: '4096

    '
  /sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/queue/rotational: '1

    '
  /sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/size: '4194304

    '
  /sys/devices/virtual/dmi/id/bios_date: '04/01/2014

    '
  /sys/devices/virtual/dmi/id/bios_vendor: 'SeaBIOS

    '
  /sys/devices/virtual/dmi/id/bios_version: '1.16.3-debian-1.16.3-2

    '
  /sys/devices/virtual/dmi/id/chassis_asset_tag: '

    '
  /sys/devices/virtual/dmi/id/chassis_type: '1

    '
  /sys/devices/virtual/dmi/id/chassis_vendor: 'QEMU

    '
  /sys/devices/virtual/dmi/id/chassis_version: 'pc-i440fx-9.0

    '
  /sys/devices/virtual/dmi/id/product_name: 'Standard PC (i440FX + PIIX, 1996)

    '
  /sys/devices/virtual/dmi/id/product_serial: '

    '
  /sys/devices/virtual/dmi/id/product_uuid: '0b6b0b41-aaaa-4b3c-9f5a-8d1b2f3c4d5e

    '
  /sys/devices/virtual/dmi/id/product_version: 'pc-i440fx-9.0

    '
  /sys/devices/virtual/dmi/id/sys_vendor: 'QEMU

    '
  /sys/fs/selinux/enforce: '0'
  /sys/fs/selinux/policyvers: '33'
links: {/dev/disk/by-id/ata-QEMU_DVD-ROM_QM00001: ../../sr0, /dev/disk/by-label/cidata: ../../sr0, /dev/disk/by-label/root: ../../vda3, /dev/disk/by-uuid/2026-01-01-00-00-00-00: ../../sr0,
  /dev/disk/by-uuid/5e0f5e0f-1111-4222-8333-944455556666: ../../vda3, /dev/disk/by-uuid/7B77-95E7: ../../vda2, /sys/block/sr0: '../devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0',
  /sys/block/vda: '../devices/pci0000:00/0000:00:05.0/virtio2/block/vda', /sys/block/vdb: '../devices/pci0000:00/0000:00:06.0/virtio3/block/vdb', /sys/bus/pci/drivers/virtio_net/module: ../../../../module/virtio_net,
  /sys/class/net/eth0/device: '../../../devices/pci0000:00/0000:00:03.0', '/sys/devices/pci0000:00/0000:00:03.0/driver': ../../../bus/pci/drivers/virtio_net,
  /usr/bin/dnf: dnf-3, /usr/bin/yum: dnf-3}
programs: [/usr/bin/dnf-3, /usr/bin/systemctl]
directories: [/run/systemd/system, /sys/bus/pci/drivers/virtio_net, '/sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/holders',
  '/sys/devices/pci0000:00/0000:00:01.1/ata1/host0/target0:0:0/0:0:0:0/block/sr0/slaves', '/sys/devices/pci0000:00/0000:00:03.0', '/sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/holders',
  '/sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/slaves', '/sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/holders', '/sys/devices/pci0000:00/0000:00:06.0/virtio3/block/vdb/slaves',
  /sys/module/virtio_net]
commands:
  capsh --print: |
    Current: cap_chown,cap_net_bind_service=ep
    Bounding set =cap_chown
  systemctl --version: |
    systemd 257 (257-9.el10)
    +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: eth0, address: 203.0.113.10/26, broadcast: 203.0.113.63}
  - {dev: eth0, address: '2001:db8:1:2::10/64'}
  - {dev: eth0, address: 'fe80::5054:ff:fe12:3456/64', scope: link}
  routes:
    ipv4: {dev: eth0, gateway: 203.0.113.1, source: 203.0.113.10}
    ipv6: {dev: eth0, gateway: 'fe80::1', source: '2001:db8:1:2::10'}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 203.0.113.10]
    ipv6: ['::1', '2001:db8:1:2::10', 'fe80::5054:ff:fe12:3456']
core:
  system_capabilities: [ep]
facts:
  all_ipv4_addresses: [203.0.113.10]
  all_ipv6_addresses: ['2001:db8:1:2::10', 'fe80::5054:ff:fe12:3456']
  apparmor: {status: disabled}
  architecture: x86_64
  bios_date: 04/01/2014
  bios_vendor: SeaBIOS
  bios_version: 1.16.3-debian-1.16.3-2
  board_asset_tag: NA
  board_name: NA
  board_serial: NA
  board_vendor: NA
  board_version: NA
  chassis_asset_tag: NA
  chassis_serial: NA
  chassis_vendor: QEMU
  chassis_version: pc-i440fx-9.0
  cmdline: {BOOT_IMAGE: '(hd0,gpt3)/boot/vmlinuz', root: UUID=5e0f, ro: true, console: 'ttyS0,115200n8', no_timer_check: true, net.ifnames: '0'}
  default_ipv4: {interface: eth0, address: 203.0.113.10, gateway: 203.0.113.1, macaddress: '52:54:00:12:34:56', mtu: 1500, type: ether, broadcast: 203.0.113.63,
    netmask: 255.255.255.192, network: 203.0.113.0, prefix: '26', alias: eth0}
  default_ipv6: {interface: eth0, address: '2001:db8:1:2::10', gateway: 'fe80::1', macaddress: '52:54:00:12:34:56', mtu: 1500, type: ether, prefix: '64',
    scope: global}
  device_links:
    ids:
      sr0: [ata-QEMU_DVD-ROM_QM00001]
    labels:
      sr0: [cidata]
      vda3: [root]
    paths: {}
    uuids:
      sr0: [2026-01-01-00-00-00-00]
      vda3: [5e0f5e0f-1111-4222-8333-944455556666]
      vda2: [7B77-95E7]
    masters: {}
  devices:
    sr0:
      virtual: 1
      links:
        ids: [ata-QEMU_DVD-ROM_QM00001]
        labels: [cidata]
        masters: []
        paths: []
        uuids: [2026-01-01-00-00-00-00]
      vendor: QEMU
      model: QEMU DVD-ROM
      sas_address: null
      sas_device_handle: null
      removable: '1'
      support_discard: '0'
      rotational: '1'
      scheduler_mode: mq-deadline
      sectors: 192
      sectorsize: '2048'
      size: 384.00 KB
      host: ''
      holders: []
      partitions: {}
    vda:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: []
      vendor: '0x1af4'
      model: null
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '512'
      rotational: '1'
      scheduler_mode: mq-deadline
      sectors: 41943040
      sectorsize: '512'
      size: 20.00 GB
      host: ''
      holders: []
      partitions:
        vda1:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: []
          start: '2048'
          sectors: 2048
          sectorsize: 512
          size: 1.00 MB
          uuid: null
          holders: []
        vda2:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: [7B77-95E7]
          start: '4096'
          sectors: 409600
          sectorsize: 512
          size: 200.00 MB
          uuid: 7B77-95E7
          holders: []
        vda3:
          links:
            ids: []
            labels: [root]
            masters: []
            paths: []
            uuids: [5e0f5e0f-1111-4222-8333-944455556666]
          start: '413696'
          sectors: 41527296
          sectorsize: 512
          size: 19.80 GB
          uuid: 5e0f5e0f-1111-4222-8333-944455556666
          holders: []
    vdb:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: []
      vendor: null
      model: null
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '1'
      scheduler_mode: mq-deadline
      sectors: 524288
      sectorsize: '4096'
      size: 2.00 GB
      host: ''
      holders: []
      partitions: {}
  distribution: AlmaLinux
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/redhat-release
  distribution_file_variety: RedHat
  distribution_major_version: '10'
  distribution_release: Purple Lion
  distribution_version: '10.0'
  dns:
    options: {edns0: true}
    nameservers: ['2001:db8::53', 192.0.2.53]
    domain: cloud.example.com
  eth0:
    device: eth0
    macaddress: '52:54:00:12:34:56'
    mtu: 1500
    active: true
    module: virtio_net
    type: ether
    pciid: '0000:00:03.0'
    speed: -1
    promisc: false
    ipv4: {address: 203.0.113.10, broadcast: 203.0.113.63, netmask: 255.255.255.192, network: 203.0.113.0, prefix: '26'}
    ipv6:
    - {address: '2001:db8:1:2::10', prefix: '64', scope: global}
    - {address: 'fe80::5054:ff:fe12:3456', prefix: '64', scope: link}
  fibre_channel_wwn: []
  fips: true
  flags: [fpu, vme, de, pse, tsc, msr, pae, mce, cx8, apic, sep, mtrr, hypervisor, lahf_lm]
  form_factor: Other
  hostname: vm10
  hostnqn: ''
  interfaces: [eth0, lo]
  iscsi_iqn: ''
  kernel: 6.12.0-55.el10.x86_64
  kernel_version: '#1 SMP PREEMPT_DYNAMIC'
  lo:
    device: lo
    mtu: 65536
    active: true
    type: loopback
    promisc: false
    ipv4: {address: 127.0.0.1, broadcast: '', netmask: 255.0.0.0, network: 127.0.0.0, prefix: '8'}
    ipv6:
    - {address: '::1', prefix: '128', scope: host}
  loadavg: {1m: 0.0, 5m: 0.01, 15m: 0.05}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 203.0.113.10]
    ipv6: ['::1', '2001:db8:1:2::10', 'fe80::5054:ff:fe12:3456']
  lsb: {}
  lvm: N/A
  machine: x86_64
  machine_id: 00112233445566778899aabbccddeeff
  memfree_mb: 2880
  memory_mb:
    real: {total: 3819, used: 939, free: 2880}
    nocache: {free: 3383, used: 436}
    swap: {total: 0, free: 0, used: 0, cached: 0}
  memtotal_mb: 3819
  mounts:
  - {mount: /, device: /dev/vda3, fstype: xfs, options: 'rw,seclabel,relatime', dump: 0, passno: 0, uuid: 5e0f5e0f-1111-4222-8333-944455556666}
  - {mount: /boot/efi, device: /dev/vda2, fstype: vfat, options: rw, dump: 0, passno: 0, uuid: 7B77-95E7}
  nodename: vm10
  os_family: RedHat
  pkg_mgr: dnf
  proc_cmdline:
    BOOT_IMAGE: (hd0,gpt3)/boot/vmlinuz
    root: UUID=5e0f
    ro: true
    console: [tty0, 'ttyS0,115200n8']
    no_timer_check: true
    net.ifnames: '0'
  processor: ['0', AuthenticAMD, AMD EPYC-Milan Processor, '1', AuthenticAMD, AMD EPYC-Milan Processor]
  processor_cores: 1
  processor_count: 2
  processor_nproc: 2
  processor_threads_per_core: 1
  processor_vcpus: 2
  product_name: Standard PC (i440FX + PIIX, 1996)
  product_serial: NA
  product_uuid: 0b6b0b41-aaaa-4b3c-9f5a-8d1b2f3c4d5e
  product_version: pc-i440fx-9.0
  selinux: {status: enabled, mode: permissive, config_mode: permissive, type: targeted, policyvers: 33}
  selinux_python_present: true
  service_mgr: systemd
  swapfree_mb: 0
  swaptotal_mb: 0
  system: Linux
  system_capabilities: [cap_chown, cap_net_bind_service=ep]
  system_capabilities_enforced: 'True'
  system_vendor: QEMU
  systemd: {features: +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified, version: 257}
  uptime_seconds: 4211
  virtualization_role: guest
  virtualization_tech_guest: [kvm]
  virtualization_tech_host: []
  virtualization_type: kvm
