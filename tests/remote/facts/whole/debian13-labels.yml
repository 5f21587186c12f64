# addresses under labels, interfaces with odd names, disks with blocks of 4096 bytes
uname: [Linux, router, 6.12.48+deb13-amd64, '#1 SMP PREEMPT_DYNAMIC Debian', x86_64]
files:
  /dev/fd0: ''
  /dev/nbd0: ''
  /dev/sdb: ''
  /dev/vda: ''
  /dev/vda1: ''
  /dev/vda2: ''
  /etc/debian_version: '13.1

    '
  /etc/os-release: |
    PRETTY_NAME="Debian GNU/Linux 13 (trixie)"
    NAME="Debian GNU/Linux"
    VERSION_ID="13"
    VERSION="13 (trixie)"
    VERSION_CODENAME=trixie
    ID=debian
  /etc/resolv.conf: 'nameserver 1.1.1.1

    '
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'BOOT_IMAGE=/vmlinuz root=/dev/vda2 ro quiet

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Common KVM processor\nstepping\t: 7\ncpu MHz\t\
    \t: 2500.000\nfpu\t\t: yes\nflags\t\t: fpu hypervisor\nbogomips\t: 5000.00\n"
  /proc/loadavg: '0 0 0 1/200 999

    '
  /proc/meminfo: |
    MemTotal:        1000000 kB
    MemFree:            1000 kB
    MemAvailable:       1001 kB
    Buffers:               1 kB
    Cached:                1 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:             0 kB
    SwapFree:              0 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/uptime: '10.23 10.11

    '
  /sys/class/net/bonding_masters: 'bond0

    '
  /sys/class/net/br-lan/address: '02:00:00:00:00:02

    '
  /sys/class/net/br-lan/flags: '0x1003

    '
  /sys/class/net/br-lan/ifindex: '2

    '
  /sys/class/net/br-lan/mtu: '1500

    '
  /sys/class/net/br-lan/operstate: 'up

    '
  /sys/class/net/br-lan/type: '1

    '
  /sys/class/net/eth0.5-x/address: '02:00:00:00:00:04

    '
  /sys/class/net/eth0.5-x/flags: '0x1003

    '
  /sys/class/net/eth0.5-x/ifindex: '4

    '
  /sys/class/net/eth0.5-x/mtu: '1500

    '
  /sys/class/net/eth0.5-x/operstate: 'up

    '
  /sys/class/net/eth0.5-x/type: '1

    '
  /sys/class/net/eth0/address: '02:00:00:00:00:03

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '3

    '
  /sys/class/net/eth0/mtu: '1500

    '
  /sys/class/net/eth0/operstate: 'up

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
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/discard_granularity: '0

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/hw_sector_size: '4096

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/logical_block_size: '4096

    '
  /sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/queue/rotational: '0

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
  /sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/queue/discard_granularity: '0

    '
  /sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/queue/rotational: '0

    '
  /sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/queue/scheduler: 'noop

    '
  /sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/size: '100

    '
  /sys/devices/platform/floppy.0/block/fd0/queue/discard_granularity: '0

    '
  /sys/devices/platform/floppy.0/block/fd0/queue/hw_sector_size: '512

    '
  /sys/devices/platform/floppy.0/block/fd0/queue/logical_block_size: '512

    '
  /sys/devices/platform/floppy.0/block/fd0/queue/rotational: '0

    '
  /sys/devices/platform/floppy.0/block/fd0/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/platform/floppy.0/block/fd0/removable: '0

    '
  /sys/devices/platform/floppy.0/block/fd0/size: '0

    '
  /sys/devices/virtual/block/nbd0/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/nbd0/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/nbd0/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/nbd0/queue/rotational: '0

    '
  /sys/devices/virtual/block/nbd0/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/virtual/block/nbd0/removable: '0

    '
  /sys/devices/virtual/block/nbd0/size: '0

    '
links: {/sbin/init: /lib/systemd/systemd, /sys/block/fd0: ../devices/platform/floppy.0/block/fd0, /sys/block/nbd0: ../devices/virtual/block/nbd0, /sys/block/sdb: '../devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb',
  /sys/block/vda: '../devices/pci0000:00/0000:00:05.0/virtio2/block/vda'}
programs: [/usr/bin/apt, /usr/bin/apt-get, /usr/bin/dpkg, /usr/bin/systemctl]
directories: [/run/systemd/system, '/sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/holders', '/sys/devices/pci0000:00/0000:00:05.0/virtio2/block/vda/slaves',
  '/sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/holders', '/sys/devices/pci0000:00/0000:00:07.0/host1/target1:0:0/1:0:0:0/block/sdb/slaves',
  /sys/devices/platform/floppy.0/block/fd0/holders, /sys/devices/platform/floppy.0/block/fd0/slaves, /sys/devices/virtual/block/nbd0/holders, /sys/devices/virtual/block/nbd0/slaves]
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: br-lan, address: 10.0.0.1/24, broadcast: 10.0.0.255}
  - {dev: eth0, address: 10.1.0.1/24, broadcast: 10.1.0.255, label: eth0}
  - {dev: eth0, address: 10.2.0.1/24, broadcast: 10.2.0.255, label: 'eth0:1'}
  - {dev: eth0, address: 10.2.0.2/24, broadcast: 10.2.0.255, label: 'eth0:2', secondary: true}
  - {dev: eth0, address: 10.3.0.2/24, broadcast: 10.3.0.255, label: 'eth0:web-a'}
  - {dev: eth0.5-x, address: 10.9.0.2/24, label: 'eth0.5-x:1'}
  routes:
    ipv4: {dev: eth0, gateway: 10.2.0.254, source: 10.2.0.1}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.0.0.1, 10.1.0.1, 10.2.0.1, 10.2.0.2, 10.3.0.2, 10.9.0.2]
    ipv6: ['::1']
facts:
  all_ipv4_addresses: [10.0.0.1, 10.1.0.1, 10.2.0.1, 10.2.0.2, 10.3.0.2, 10.9.0.2]
  all_ipv6_addresses: []
  apparmor: {status: disabled}
  architecture: x86_64
  bios_date: NA
  bios_vendor: NA
  bios_version: NA
  board_asset_tag: NA
  board_name: NA
  board_serial: NA
  board_vendor: NA
  board_version: NA
  br_lan:
    device: br-lan
    macaddress: 02:00:00:00:00:02
    mtu: 1500
    active: true
    type: ether
    promisc: false
    ipv4: {address: 10.0.0.1, broadcast: 10.0.0.255, netmask: 255.255.255.0, network: 10.0.0.0, prefix: '24'}
  chassis_asset_tag: NA
  chassis_serial: NA
  chassis_vendor: NA
  chassis_version: NA
  cmdline: {BOOT_IMAGE: /vmlinuz, root: /dev/vda2, ro: true, quiet: true}
  default_ipv4: {interface: eth0, address: 10.2.0.1, gateway: 10.2.0.254, macaddress: '02:00:00:00:00:03', mtu: 1500, type: ether, broadcast: 10.2.0.255,
    netmask: 255.255.255.0, network: 10.2.0.0, prefix: '24', alias: 'eth0:1'}
  default_ipv6: {}
  device_links:
    ids: {}
    labels: {}
    paths: {}
    uuids: {}
    masters: {}
  devices:
    fd0:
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
      rotational: '0'
      scheduler_mode: mq-deadline
      sectors: 0
      sectorsize: '512'
      size: 0.00 Bytes
      host: ''
      holders: []
      partitions: {}
    nbd0:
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
      rotational: '0'
      scheduler_mode: mq-deadline
      sectors: 0
      sectorsize: '512'
      size: 0.00 Bytes
      host: ''
      holders: []
      partitions: {}
    sdb:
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
      rotational: '0'
      scheduler_mode: ''
      sectors: 100
      sectorsize: '512'
      size: 50.00 KB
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
      vendor: null
      model: null
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '0'
      scheduler_mode: mq-deadline
      sectors: 5242880
      sectorsize: '4096'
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
            uuids: []
          start: '4096'
          sectors: 409600
          sectorsize: 512
          size: 200.00 MB
          uuid: null
          holders: []
  distribution: Debian
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/os-release
  distribution_file_variety: Debian
  distribution_major_version: '13'
  distribution_minor_version: '1'
  distribution_release: trixie
  distribution_version: '13.1'
  dns:
    nameservers: [1.1.1.1]
  eth0:
    device: eth0
    macaddress: 02:00:00:00:00:03
    mtu: 1500
    active: true
    type: ether
    promisc: false
    ipv4: {address: 10.1.0.1, broadcast: 10.1.0.255, netmask: 255.255.255.0, network: 10.1.0.0, prefix: '24'}
    ipv4_secondaries:
    - {address: 10.2.0.2, broadcast: 10.2.0.255, netmask: 255.255.255.0, network: 10.2.0.0, prefix: '24'}
  eth0.5_x: {device: eth0.5-x, macaddress: '02:00:00:00:00:04', mtu: 1500, active: true, type: ether, promisc: false}
  eth0.5_x_1:
    ipv4: {address: 10.9.0.2, broadcast: '', netmask: 255.255.255.0, network: 10.9.0.0, prefix: '24'}
  eth0_1:
    ipv4: {address: 10.2.0.1, broadcast: 10.2.0.255, netmask: 255.255.255.0, network: 10.2.0.0, prefix: '24'}
  eth0_2:
    ipv4_secondaries:
    - {address: 10.2.0.2, broadcast: 10.2.0.255, netmask: 255.255.255.0, network: 10.2.0.0, prefix: '24'}
  eth0_web_a:
    ipv4: {address: 10.3.0.2, broadcast: 10.3.0.255, netmask: 255.255.255.0, network: 10.3.0.0, prefix: '24'}
  fibre_channel_wwn: []
  fips: false
  flags: [fpu, hypervisor]
  form_factor: NA
  hostname: router
  hostnqn: ''
  interfaces: [br-lan, eth0, eth0.5-x, lo, eth0_1, eth0_2, eth0_web-a, eth0.5-x_1]
  iscsi_iqn: ''
  kernel: 6.12.48+deb13-amd64
  kernel_version: '#1 SMP PREEMPT_DYNAMIC Debian'
  lo:
    device: lo
    mtu: 65536
    active: true
    type: loopback
    promisc: false
    ipv4: {address: 127.0.0.1, broadcast: '', netmask: 255.0.0.0, network: 127.0.0.0, prefix: '8'}
    ipv6:
    - {address: '::1', prefix: '128', scope: host}
  loadavg: {1m: 0.0, 5m: 0.0, 15m: 0.0}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.0.0.1, 10.1.0.1, 10.2.0.1, 10.2.0.2, 10.3.0.2, 10.9.0.2]
    ipv6: ['::1']
  lsb: {}
  lvm: N/A
  machine: x86_64
  memfree_mb: 0
  memory_mb:
    real: {total: 976, used: 976, free: 0}
    nocache: {free: 0, used: 976}
    swap: {total: 0, free: 0, used: 0, cached: 0}
  memtotal_mb: 976
  mounts: []
  nodename: router
  os_family: Debian
  pkg_mgr: apt
  proc_cmdline: {BOOT_IMAGE: /vmlinuz, root: /dev/vda2, ro: true, quiet: true}
  processor: ['0', GenuineIntel, Common KVM processor]
  processor_cores: 1
  processor_count: 1
  processor_nproc: 1
  processor_threads_per_core: 1
  processor_vcpus: 1
  product_name: NA
  product_serial: NA
  product_uuid: NA
  product_version: NA
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: systemd
  swapfree_mb: 0
  swaptotal_mb: 0
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: NA
  uptime_seconds: 10
  virtualization_role: NA
  virtualization_tech_guest: []
  virtualization_tech_host: []
  virtualization_type: NA
