# an instance of EC2 (Nitro) with EFS and docker's bridge
uname: [Linux, ip-172-31-16-9.eu-west-1.compute.internal, 6.1.112-122.189.amzn2023.x86_64, '#1 SMP PREEMPT_DYNAMIC', x86_64]
files:
  /dev/nvme0n1: ''
  /dev/nvme0n1p1: ''
  /etc/amazon-linux-release: 'Amazon Linux release 2023.6.20250317 (Amazon Linux)

    '
  /etc/machine-id: 'ec2aaaabbbbccccddddeeeeffff00001

    '
  /etc/mtab: |
    /dev/nvme0n1p1 / xfs rw,seclabel,noatime,attr2 0 0
    tmpfs /dev/shm tmpfs rw 0 0
    fs-0abc.efs.eu-west-1.amazonaws.com:/ /efs nfs4 rw,vers=4.1 0 0
  /etc/os-release: |
    NAME="Amazon Linux"
    VERSION="2023"
    ID="amzn"
    ID_LIKE="fedora"
    VERSION_ID="2023"
    PLATFORM_ID="platform:al2023"
    PRETTY_NAME="Amazon Linux 2023.6.20250317"
  /etc/resolv.conf: |
    nameserver 172.31.0.2
    search eu-west-1.compute.internal
    options edns0 trust-ad
  /etc/selinux/config: |
    # comment
    SELINUX=permissive
    SELINUXTYPE=targeted
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'BOOT_IMAGE=(hd0,gpt1)/boot/vmlinuz-6.1.112 root=UUID=aaaa ro console=tty0 console=ttyS0,115200n8 nvme_core.io_timeout=4294967295 rd.emergency=poweroff
    rd.shell=0 selinux=1 security=selinux quiet numa_balancing=disable

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Intel(R) Xeon(R) Platinum 8259CL CPU @ 2.50GHz\n\
    stepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 2\ncore id\t\t: 0\ncpu cores\t: 1\napicid\t\t: 0\nfpu\t\t: yes\nflags\t\t: fpu vme\
    \ de pse tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n\nprocessor\t: 1\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\
    \t: 85\nmodel name\t: Intel(R) Xeon(R) Platinum 8259CL CPU @ 2.50GHz\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 2\ncore id\t\
    \t: 0\ncpu cores\t: 1\napicid\t\t: 1\nfpu\t\t: yes\nflags\t\t: fpu vme de pse tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n"
  /proc/loadavg: '0.08 0.03 0.01 1/200 999

    '
  /proc/meminfo: |
    MemTotal:        7957000 kB
    MemFree:         7200000 kB
    MemAvailable:    7600000 kB
    Buffers:            2000 kB
    Cached:           400000 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:             0 kB
    SwapFree:              0 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: |
    /dev/nvme0n1p1 / xfs rw,seclabel,noatime,attr2 0 0
    tmpfs /dev/shm tmpfs rw 0 0
    fs-0abc.efs.eu-west-1.amazonaws.com:/ /efs nfs4 rw,vers=4.1 0 0
  /proc/self/mounts: |
    /dev/nvme0n1p1 / xfs rw,seclabel,noatime,attr2 0 0
    tmpfs /dev/shm tmpfs rw 0 0
    fs-0abc.efs.eu-west-1.amazonaws.com:/ /efs nfs4 rw,vers=4.1 0 0
  /proc/sys/crypto/fips_enabled: '0

    '
  /proc/uptime: '60021.23 60021.11

    '
  /sys/class/net/docker0/address: '02:42:ac:11:00:01

    '
  /sys/class/net/docker0/bridge/bridge_id: '8000.0242ac110001

    '
  /sys/class/net/docker0/bridge/stp_state: '0

    '
  /sys/class/net/docker0/flags: '0x1003

    '
  /sys/class/net/docker0/ifindex: '3

    '
  /sys/class/net/docker0/mtu: '1500

    '
  /sys/class/net/docker0/operstate: 'down

    '
  /sys/class/net/docker0/type: '1

    '
  /sys/class/net/ens5/address: '0a:ff:ee:dd:cc:bb

    '
  /sys/class/net/ens5/flags: '0x1003

    '
  /sys/class/net/ens5/ifindex: '2

    '
  /sys/class/net/ens5/mtu: '9001

    '
  /sys/class/net/ens5/operstate: 'up

    '
  /sys/class/net/ens5/type: '1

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
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/device/model: 'Amazon Elastic Block Store

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/device/serial: 'vol0a1b2c3d4e5f60718

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/nvme0n1p1/partition: '1

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/nvme0n1p1/size: '16752607

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/nvme0n1p1/start: '24576

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/queue/discard_granularity: '512

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/queue/rotational: '0

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/queue/scheduler: '[none]

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/size: '16777216

    '
  /sys/devices/virtual/dmi/id/bios_date: '10/16/2017

    '
  /sys/devices/virtual/dmi/id/bios_vendor: 'Amazon EC2

    '
  /sys/devices/virtual/dmi/id/bios_version: '1.0

    '
  /sys/devices/virtual/dmi/id/board_asset_tag: 'i-0abcdef1234567890

    '
  /sys/devices/virtual/dmi/id/board_vendor: 'Amazon EC2

    '
  /sys/devices/virtual/dmi/id/chassis_asset_tag: 'Amazon EC2

    '
  /sys/devices/virtual/dmi/id/chassis_type: '1

    '
  /sys/devices/virtual/dmi/id/chassis_vendor: 'Amazon EC2

    '
  /sys/devices/virtual/dmi/id/product_name: 'm5.large

    '
  /sys/devices/virtual/dmi/id/product_serial: 'ec2f2c3a-1111-2222-3333-444455556666

    '
  /sys/devices/virtual/dmi/id/product_uuid: 'ec2f2c3a-1111-2222-3333-444455556666

    '
  /sys/devices/virtual/dmi/id/sys_vendor: 'Amazon EC2

    '
  /sys/fs/selinux/enforce: '0'
  /sys/fs/selinux/policyvers: '33'
links: {/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_vol0a1b-part1: ../../nvme0n1p1, /dev/disk/by-label/\x2f: ../../nvme0n1p1, /dev/disk/by-uuid/aaaa1111-bbbb-2222-cccc-333344445555: ../../nvme0n1p1,
  /etc/system-release: amazon-linux-release, /sys/block/nvme0n1: '../devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1', /sys/bus/pci/drivers/ena/module: ../../../../module/ena,
  /sys/class/net/ens5/device: '../../../devices/pci0000:00/0000:00:05.0', '/sys/devices/pci0000:00/0000:00:05.0/driver': ../../../bus/pci/drivers/ena, /usr/bin/dnf: dnf-3,
  /usr/bin/yum: dnf-3}
programs: [/usr/bin/dnf-3, /usr/bin/systemctl]
directories: [/run/systemd/system, /sys/bus/pci/drivers/ena, /sys/class/net/docker0/brif, '/sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/holders',
  '/sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/nvme0n1/slaves', '/sys/devices/pci0000:00/0000:00:05.0', /sys/module/ena]
commands:
  systemctl --version: |
    systemd 252 (252-23.amzn2023)
    +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: ens5, address: 172.31.16.9/20, broadcast: 172.31.31.255}
  - {dev: ens5, address: 'fe80::8ff:eeff:fedd:ccbb/64', scope: link}
  - {dev: docker0, address: 172.17.0.1/16, broadcast: 172.17.255.255}
  routes:
    ipv4: {dev: ens5, gateway: 172.31.16.1, source: 172.31.16.9}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 172.31.16.9, 172.17.0.1]
    ipv6: ['::1', 'fe80::8ff:eeff:fedd:ccbb']
facts:
  all_ipv4_addresses: [172.31.16.9, 172.17.0.1]
  all_ipv6_addresses: ['fe80::8ff:eeff:fedd:ccbb']
  apparmor: {status: disabled}
  architecture: x86_64
  bios_date: 10/16/2017
  bios_vendor: Amazon EC2
  bios_version: '1.0'
  board_asset_tag: i-0abcdef1234567890
  board_name: NA
  board_serial: NA
  board_vendor: Amazon EC2
  board_version: NA
  chassis_asset_tag: Amazon EC2
  chassis_serial: NA
  chassis_vendor: Amazon EC2
  chassis_version: NA
  cmdline: {BOOT_IMAGE: '(hd0,gpt1)/boot/vmlinuz-6.1.112', root: UUID=aaaa, ro: true, console: 'ttyS0,115200n8', nvme_core.io_timeout: '4294967295', rd.emergency: poweroff,
    rd.shell: '0', selinux: '1', security: selinux, quiet: true, numa_balancing: disable}
  default_ipv4: {interface: ens5, address: 172.31.16.9, gateway: 172.31.16.1, macaddress: '0a:ff:ee:dd:cc:bb', mtu: 9001, type: ether, broadcast: 172.31.31.255,
    netmask: 255.255.240.0, network: 172.31.16.0, prefix: '20', alias: ens5}
  default_ipv6: {}
  device_links:
    ids:
      nvme0n1p1: [nvme-Amazon_Elastic_Block_Store_vol0a1b-part1]
    labels:
      nvme0n1p1: [\x2f]
    paths: {}
    uuids:
      nvme0n1p1: [aaaa1111-bbbb-2222-cccc-333344445555]
    masters: {}
  devices:
    nvme0n1:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: []
      vendor: null
      model: Amazon Elastic Block Store
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '512'
      rotational: '0'
      scheduler_mode: none
      sectors: 16777216
      sectorsize: '512'
      size: 8.00 GB
      host: ''
      holders: []
      partitions:
        nvme0n1p1:
          links:
            ids: [nvme-Amazon_Elastic_Block_Store_vol0a1b-part1]
            labels: [\x2f]
            masters: []
            paths: []
            uuids: [aaaa1111-bbbb-2222-cccc-333344445555]
          start: '24576'
          sectors: 16752607
          sectorsize: 512
          size: 7.99 GB
          uuid: aaaa1111-bbbb-2222-cccc-333344445555
          holders: []
      serial: vol0a1b2c3d4e5f60718
  distribution: Amazon
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/os-release
  distribution_file_variety: Amazon
  distribution_major_version: '2023'
  distribution_minor_version: NA
  distribution_release: NA
  distribution_version: '2023'
  dns:
    nameservers: [172.31.0.2]
    search: [eu-west-1.compute.internal]
    options: {edns0: true, trust-ad: true}
  docker0:
    device: docker0
    macaddress: 02:42:ac:11:00:01
    mtu: 1500
    active: false
    type: bridge
    interfaces: []
    stp: false
    id: 8000.0242ac110001
    promisc: false
    ipv4: {address: 172.17.0.1, broadcast: 172.17.255.255, netmask: 255.255.0.0, network: 172.17.0.0, prefix: '16'}
  ens5:
    device: ens5
    macaddress: 0a:ff:ee:dd:cc:bb
    mtu: 9001
    active: true
    module: ena
    type: ether
    pciid: '0000:00:05.0'
    promisc: false
    ipv4: {address: 172.31.16.9, broadcast: 172.31.31.255, netmask: 255.255.240.0, network: 172.31.16.0, prefix: '20'}
    ipv6:
    - {address: 'fe80::8ff:eeff:fedd:ccbb', prefix: '64', scope: link}
  fibre_channel_wwn: []
  fips: false
  flags: [fpu, vme, de, pse, tsc, msr, pae, mce, cx8, apic, sep, mtrr, hypervisor, lahf_lm]
  form_factor: Other
  hostname: ip-172-31-16-9
  hostnqn: ''
  interfaces: [docker0, ens5, lo]
  iscsi_iqn: ''
  kernel: 6.1.112-122.189.amzn2023.x86_64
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
  loadavg: {1m: 0.08, 5m: 0.03, 15m: 0.01}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 172.31.16.9, 172.17.0.1]
    ipv6: ['::1', 'fe80::8ff:eeff:fedd:ccbb']
  lsb: {}
  lvm: N/A
  machine: x86_64
  machine_id: ec2aaaabbbbccccddddeeeeffff00001
  memfree_mb: 7031
  memory_mb:
    real: {total: 7770, used: 739, free: 7031}
    nocache: {free: 7422, used: 348}
    swap: {total: 0, free: 0, used: 0, cached: 0}
  memtotal_mb: 7770
  mounts:
  - {mount: /, device: /dev/nvme0n1p1, fstype: xfs, options: 'rw,seclabel,noatime,attr2', dump: 0, passno: 0, uuid: aaaa1111-bbbb-2222-cccc-333344445555}
  - {mount: /efs, device: 'fs-0abc.efs.eu-west-1.amazonaws.com:/', fstype: nfs4, options: 'rw,vers=4.1', dump: 0, passno: 0, uuid: N/A}
  nodename: ip-172-31-16-9.eu-west-1.compute.internal
  os_family: RedHat
  pkg_mgr: dnf
  proc_cmdline:
    BOOT_IMAGE: (hd0,gpt1)/boot/vmlinuz-6.1.112
    root: UUID=aaaa
    ro: true
    console: [tty0, 'ttyS0,115200n8']
    nvme_core.io_timeout: '4294967295'
    rd.emergency: poweroff
    rd.shell: '0'
    selinux: '1'
    security: selinux
    quiet: true
    numa_balancing: disable
  processor: ['0', GenuineIntel, Intel(R) Xeon(R) Platinum 8259CL CPU @ 2.50GHz, '1', GenuineIntel, Intel(R) Xeon(R) Platinum 8259CL CPU @ 2.50GHz]
  processor_cores: 1
  processor_count: 1
  processor_nproc: 2
  processor_threads_per_core: 2
  processor_vcpus: 2
  product_name: m5.large
  product_serial: ec2f2c3a-1111-2222-3333-444455556666
  product_uuid: ec2f2c3a-1111-2222-3333-444455556666
  product_version: NA
  selinux: {status: enabled, mode: permissive, config_mode: permissive, type: targeted, policyvers: 33}
  selinux_python_present: true
  service_mgr: systemd
  swapfree_mb: 0
  swaptotal_mb: 0
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: Amazon EC2
  systemd: {features: +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified, version: 252}
  uptime_seconds: 60021
  virtualization_role: guest
  virtualization_tech_guest: [kvm]
  virtualization_tech_host: []
  virtualization_type: kvm
