# a container of podman on ARM
uname: [Linux, c0ffee, 6.12.0, '#1 SMP', aarch64]
files:
  /etc/mtab: 'overlay / overlay rw 0 0

    '
  /etc/os-release: |
    NAME="Rocky Linux"
    VERSION="10.0 (Red Quartz)"
    ID="rocky"
    ID_LIKE="rhel centos fedora"
    VERSION_ID="10.0"
    PLATFORM_ID="platform:el10"
    PRETTY_NAME="Rocky Linux 10.0 (Red Quartz)"
  /etc/redhat-release: 'Rocky Linux release 10.0 (Red Quartz)

    '
  /etc/resolv.conf: |
    nameserver 10.89.0.1
    search dns.podman
  /etc/rocky-release: 'Rocky Linux release 10.0 (Red Quartz)

    '
  /proc/1/comm: 'sleep

    '
  /proc/1/environ: "container=podman\0HOME=/root\0"
  /proc/cmdline: 'root=/dev/vda1 ro

    '
  /proc/cpuinfo: "processor\t: 0\nBogoMIPS\t: 243.75\nFeatures\t: fp asimd evtstrm aes pmull sha1 sha2 crc32 atomics\nCPU implementer\t: 0x41\nCPU architecture:\
    \ 8\nCPU variant\t: 0x3\nCPU part\t: 0xd0c\nCPU revision\t: 1\n\nprocessor\t: 1\nBogoMIPS\t: 243.75\nFeatures\t: fp asimd evtstrm aes pmull sha1 sha2\
    \ crc32 atomics\nCPU implementer\t: 0x41\nCPU architecture: 8\nCPU variant\t: 0x3\nCPU part\t: 0xd0c\nCPU revision\t: 1\n"
  /proc/loadavg: '0 0 0 1/200 999

    '
  /proc/meminfo: |
    MemTotal:        4000000 kB
    MemFree:         1000000 kB
    MemAvailable:    1006000 kB
    Buffers:               1 kB
    Cached:             6000 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:             0 kB
    SwapFree:              0 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: 'overlay / overlay rw 0 0

    '
  /proc/self/mounts: 'overlay / overlay rw 0 0

    '
  /proc/uptime: '100.23 100.11

    '
  /run/.containerenv: 'engine="podman-5.2"

    '
  /sys/class/net/eth0/address: 'aa:bb:cc:dd:ee:01

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '2

    '
  /sys/class/net/eth0/mtu: '65520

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
links: {/usr/bin/dnf: dnf-3, /usr/bin/yum: dnf-3}
programs: [/usr/bin/dnf-3, /usr/bin/systemctl]
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: eth0, address: 10.89.0.5/24, broadcast: 10.89.0.255}
  routes:
    ipv4: {dev: eth0, gateway: 10.89.0.1, source: 10.89.0.5}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.89.0.5]
    ipv6: ['::1']
directories: []
facts:
  all_ipv4_addresses: [10.89.0.5]
  all_ipv6_addresses: []
  apparmor: {status: disabled}
  architecture: aarch64
  bios_date: NA
  bios_vendor: NA
  bios_version: NA
  board_asset_tag: NA
  board_name: NA
  board_serial: NA
  board_vendor: NA
  board_version: NA
  chassis_asset_tag: NA
  chassis_serial: NA
  chassis_vendor: NA
  chassis_version: NA
  cmdline: {root: /dev/vda1, ro: true}
  default_ipv4: {interface: eth0, address: 10.89.0.5, gateway: 10.89.0.1, macaddress: 'aa:bb:cc:dd:ee:01', mtu: 65520, type: ether, broadcast: 10.89.0.255,
    netmask: 255.255.255.0, network: 10.89.0.0, prefix: '24', alias: eth0}
  default_ipv6: {}
  devices: {}
  distribution: Rocky
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/redhat-release
  distribution_file_variety: RedHat
  distribution_major_version: '10'
  distribution_release: Red Quartz
  distribution_version: '10.0'
  dns:
    nameservers: [10.89.0.1]
    search: [dns.podman]
  eth0:
    device: eth0
    macaddress: aa:bb:cc:dd:ee:01
    mtu: 65520
    active: true
    type: ether
    promisc: false
    ipv4: {address: 10.89.0.5, broadcast: 10.89.0.255, netmask: 255.255.255.0, network: 10.89.0.0, prefix: '24'}
  fibre_channel_wwn: []
  fips: false
  form_factor: NA
  hostname: c0ffee
  hostnqn: ''
  interfaces: [eth0, lo]
  iscsi_iqn: ''
  kernel: 6.12.0
  kernel_version: '#1 SMP'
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
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.89.0.5]
    ipv6: ['::1']
  lsb: {}
  lvm: N/A
  machine: aarch64
  memfree_mb: 976
  memory_mb:
    real: {total: 3906, used: 2930, free: 976}
    nocache: {free: 981, used: 2925}
    swap: {total: 0, free: 0, used: 0, cached: 0}
  memtotal_mb: 3906
  mounts: []
  nodename: c0ffee
  os_family: RedHat
  pkg_mgr: dnf
  proc_cmdline: {root: /dev/vda1, ro: true}
  processor: ['0', '1']
  processor_cores: 1
  processor_count: 2
  processor_nproc: 2
  processor_threads_per_core: 1
  processor_vcpus: 2
  product_name: NA
  product_serial: NA
  product_uuid: NA
  product_version: NA
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: sleep
  swapfree_mb: 0
  swaptotal_mb: 0
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: NA
  uptime_seconds: 100
  virtualization_role: guest
  virtualization_tech_guest: [podman, container]
  virtualization_tech_host: []
  virtualization_type: podman
