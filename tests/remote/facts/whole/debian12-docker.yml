# a container of docker
uname: [Linux, 3f2a9b1c0d4e, 6.1.0-25-amd64, '#1 SMP Debian', x86_64]
files:
  /.dockerenv: ''
  /etc/debian_version: '12.10

    '
  /etc/mtab: |
    overlay / overlay rw,lowerdir=/l,upperdir=/u,workdir=/w 0 0
    /dev/sda1 /etc/resolv.conf ext4 rw 0 0
    /dev/sda1 /etc/hosts ext4 rw 0 0
    shm /dev/shm tmpfs rw 0 0
  /etc/os-release: |
    PRETTY_NAME="Debian GNU/Linux 12 (bookworm)"
    NAME="Debian GNU/Linux"
    VERSION_ID="12"
    VERSION="12 (bookworm)"
    VERSION_CODENAME=bookworm
    ID=debian
  /etc/resolv.conf: |
    nameserver 127.0.0.11
    options ndots:0
  /proc/1/cgroup: '0::/

    '
  /proc/1/comm: 'bash

    '
  /proc/cmdline: 'BOOT_IMAGE=/vmlinuz root=/dev/sda1 ro

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD EPYC 7B13\nstepping\t: 7\ncpu MHz\t\t: 2500.000\n\
    physical id\t: 0\nsiblings\t: 2\ncore id\t\t: 0\ncpu cores\t: 2\napicid\t\t: 0\nfpu\t\t: yes\nflags\t\t: fpu vme de pse tsc msr pae mce cx8 apic sep\
    \ mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n\nprocessor\t: 1\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD EPYC\
    \ 7B13\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 2\ncore id\t\t: 1\ncpu cores\t: 2\napicid\t\t: 1\nfpu\t\t: yes\nflags\t\t\
    : fpu vme de pse tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n"
  /proc/loadavg: '0.3 0.2 0.1 1/200 999

    '
  /proc/meminfo: |
    MemTotal:        8000000 kB
    MemFree:          100000 kB
    MemAvailable:    6100000 kB
    Buffers:               1 kB
    Cached:          6000000 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:             0 kB
    SwapFree:              0 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: |
    overlay / overlay rw,lowerdir=/l,upperdir=/u,workdir=/w 0 0
    /dev/sda1 /etc/resolv.conf ext4 rw 0 0
    /dev/sda1 /etc/hosts ext4 rw 0 0
    shm /dev/shm tmpfs rw 0 0
  /proc/self/mountinfo: |
    5 1 8:1 /var/lib/docker/containers/a/resolv.conf /etc/resolv.conf rw - ext4 /dev/sda1 rw
    6 1 8:1 /var/lib/docker/containers/a/hosts /etc/hosts rw - ext4 /dev/sda1 rw
  /proc/self/mounts: |
    overlay / overlay rw,lowerdir=/l,upperdir=/u,workdir=/w 0 0
    /dev/sda1 /etc/resolv.conf ext4 rw 0 0
    /dev/sda1 /etc/hosts ext4 rw 0 0
    shm /dev/shm tmpfs rw 0 0
  /proc/uptime: '5000.23 5000.11

    '
  /sys/class/net/eth0/address: '02:42:ac:12:00:03

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '23

    '
  /sys/class/net/eth0/mtu: '1500

    '
  /sys/class/net/eth0/operstate: 'up

    '
  /sys/class/net/eth0/speed: '10000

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
programs: [/usr/bin/apt, /usr/bin/apt-get, /usr/bin/dpkg]
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: eth0, address: 172.18.0.3/16, broadcast: 172.18.255.255}
  routes:
    ipv4: {dev: eth0, gateway: 172.18.0.1, source: 172.18.0.3}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 172.18.0.3]
    ipv6: ['::1']
directories: []
facts:
  all_ipv4_addresses: [172.18.0.3]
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
  chassis_asset_tag: NA
  chassis_serial: NA
  chassis_vendor: NA
  chassis_version: NA
  cmdline: {BOOT_IMAGE: /vmlinuz, root: /dev/sda1, ro: true}
  default_ipv4: {interface: eth0, address: 172.18.0.3, gateway: 172.18.0.1, macaddress: '02:42:ac:12:00:03', mtu: 1500, type: ether, broadcast: 172.18.255.255,
    netmask: 255.255.0.0, network: 172.18.0.0, prefix: '16', alias: eth0}
  default_ipv6: {}
  devices: {}
  distribution: Debian
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/os-release
  distribution_file_variety: Debian
  distribution_major_version: '12'
  distribution_minor_version: '10'
  distribution_release: bookworm
  distribution_version: '12.10'
  dns:
    nameservers: [127.0.0.11]
    options: {ndots: '0'}
  eth0:
    device: eth0
    macaddress: 02:42:ac:12:00:03
    mtu: 1500
    active: true
    type: ether
    speed: 10000
    promisc: false
    ipv4: {address: 172.18.0.3, broadcast: 172.18.255.255, netmask: 255.255.0.0, network: 172.18.0.0, prefix: '16'}
  fibre_channel_wwn: []
  fips: false
  flags: [fpu, vme, de, pse, tsc, msr, pae, mce, cx8, apic, sep, mtrr, hypervisor, lahf_lm]
  form_factor: NA
  hostname: 3f2a9b1c0d4e
  hostnqn: ''
  interfaces: [eth0, lo]
  iscsi_iqn: ''
  kernel: 6.1.0-25-amd64
  kernel_version: '#1 SMP Debian'
  lo:
    device: lo
    mtu: 65536
    active: true
    type: loopback
    promisc: false
    ipv4: {address: 127.0.0.1, broadcast: '', netmask: 255.0.0.0, network: 127.0.0.0, prefix: '8'}
    ipv6:
    - {address: '::1', prefix: '128', scope: host}
  loadavg: {1m: 0.3, 5m: 0.2, 15m: 0.1}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 172.18.0.3]
    ipv6: ['::1']
  lsb: {}
  lvm: N/A
  machine: x86_64
  memfree_mb: 97
  memory_mb:
    real: {total: 7812, used: 7715, free: 97}
    nocache: {free: 5956, used: 1856}
    swap: {total: 0, free: 0, used: 0, cached: 0}
  memtotal_mb: 7812
  mounts:
  - {mount: /etc/resolv.conf, device: /dev/sda1, fstype: ext4, options: 'rw,bind', dump: 0, passno: 0, uuid: N/A}
  - {mount: /etc/hosts, device: /dev/sda1, fstype: ext4, options: 'rw,bind', dump: 0, passno: 0, uuid: N/A}
  nodename: 3f2a9b1c0d4e
  os_family: Debian
  pkg_mgr: apt
  proc_cmdline: {BOOT_IMAGE: /vmlinuz, root: /dev/sda1, ro: true}
  processor: ['0', AuthenticAMD, AMD EPYC 7B13, '1', AuthenticAMD, AMD EPYC 7B13]
  processor_cores: 2
  processor_count: 1
  processor_nproc: 2
  processor_threads_per_core: 1
  processor_vcpus: 2
  product_name: NA
  product_serial: NA
  product_uuid: NA
  product_version: NA
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: service
  swapfree_mb: 0
  swaptotal_mb: 0
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: NA
  uptime_seconds: 5000
  virtualization_role: guest
  virtualization_tech_guest: [docker, container]
  virtualization_tech_host: []
  virtualization_type: docker
