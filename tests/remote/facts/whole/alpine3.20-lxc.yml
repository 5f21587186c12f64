# a container of LXC on Proxmox
uname: [Linux, alp, 6.8.12-2-pve, '#1 SMP PREEMPT_DYNAMIC PMX', x86_64]
files:
  /etc/alpine-release: '3.20.3

    '
  /etc/mtab: |
    /dev/mapper/pve-vm--101--disk--0 / ext4 rw,relatime,stripe=16 0 0
    none /dev tmpfs rw 0 0
  /etc/os-release: |
    NAME="Alpine Linux"
    ID=alpine
    VERSION_ID=3.20.3
    PRETTY_NAME="Alpine Linux v3.20"
  /etc/resolv.conf: |
    search lan
    nameserver 10.0.3.1
  /proc/1/cgroup: '0::/

    '
  /proc/1/comm: 'init

    '
  /proc/1/environ: "container=lxc\0"
  /proc/cmdline: 'BOOT_IMAGE=/boot/vmlinuz-lts

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Intel(R) Celeron(R) J4105 CPU @ 1.50GHz\nstepping\t\
    : 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 2\ncore id\t\t: 0\ncpu cores\t: 2\napicid\t\t: 0\nfpu\t\t: yes\nflags\t\t: fpu vme\nbogomips\t\
    : 5000.00\n\nprocessor\t: 1\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Intel(R) Celeron(R) J4105 CPU @ 1.50GHz\nstepping\t\
    : 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 2\ncore id\t\t: 1\ncpu cores\t: 2\napicid\t\t: 1\nfpu\t\t: yes\nflags\t\t: fpu vme\nbogomips\t\
    : 5000.00\n"
  /proc/loadavg: '0.1 0.1 0.1 1/200 999

    '
  /proc/meminfo: |
    MemTotal:        1048576 kB
    MemFree:          900000 kB
    MemAvailable:     980000 kB
    Buffers:               0 kB
    Cached:            80000 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:       1048576 kB
    SwapFree:        1048576 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: |
    /dev/mapper/pve-vm--101--disk--0 / ext4 rw,relatime,stripe=16 0 0
    none /dev tmpfs rw 0 0
  /proc/self/mounts: |
    /dev/mapper/pve-vm--101--disk--0 / ext4 rw,relatime,stripe=16 0 0
    none /dev tmpfs rw 0 0
  /proc/uptime: '900.23 900.11

    '
  /sys/class/net/eth0/address: 'bc:24:11:00:00:01

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '2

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
links: {/sbin/init: /bin/busybox}
programs: [/sbin/apk, /sbin/openrc, /sbin/openrc-run]
directories: [/etc/init.d]
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: eth0, address: 10.0.3.55/24, broadcast: 10.0.3.255}
  - {dev: eth0, address: 'fe80::be24:11ff:fe00:1/64', scope: link}
  routes:
    ipv4: {dev: eth0, gateway: 10.0.3.1, source: 10.0.3.55}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.0.3.55]
    ipv6: ['::1', 'fe80::be24:11ff:fe00:1']
facts:
  all_ipv4_addresses: [10.0.3.55]
  all_ipv6_addresses: ['fe80::be24:11ff:fe00:1']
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
  cmdline: {BOOT_IMAGE: /boot/vmlinuz-lts}
  default_ipv4: {interface: eth0, address: 10.0.3.55, gateway: 10.0.3.1, macaddress: 'bc:24:11:00:00:01', mtu: 1500, type: ether, broadcast: 10.0.3.255,
    netmask: 255.255.255.0, network: 10.0.3.0, prefix: '24', alias: eth0}
  default_ipv6: {}
  devices: {}
  distribution: Alpine
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/alpine-release
  distribution_file_variety: Alpine
  distribution_major_version: '3'
  distribution_release: NA
  distribution_version: 3.20.3
  dns:
    search: [lan]
    nameservers: [10.0.3.1]
  eth0:
    device: eth0
    macaddress: bc:24:11:00:00:01
    mtu: 1500
    active: true
    type: ether
    speed: 10000
    promisc: false
    ipv4: {address: 10.0.3.55, broadcast: 10.0.3.255, netmask: 255.255.255.0, network: 10.0.3.0, prefix: '24'}
    ipv6:
    - {address: 'fe80::be24:11ff:fe00:1', prefix: '64', scope: link}
  fibre_channel_wwn: []
  fips: false
  flags: [fpu, vme]
  form_factor: NA
  hostname: alp
  hostnqn: ''
  interfaces: [eth0, lo]
  iscsi_iqn: ''
  kernel: 6.8.12-2-pve
  kernel_version: '#1 SMP PREEMPT_DYNAMIC PMX'
  lo:
    device: lo
    mtu: 65536
    active: true
    type: loopback
    promisc: false
    ipv4: {address: 127.0.0.1, broadcast: '', netmask: 255.0.0.0, network: 127.0.0.0, prefix: '8'}
    ipv6:
    - {address: '::1', prefix: '128', scope: host}
  loadavg: {1m: 0.1, 5m: 0.1, 15m: 0.1}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.0.3.55]
    ipv6: ['::1', 'fe80::be24:11ff:fe00:1']
  lsb: {}
  lvm: N/A
  machine: x86_64
  memfree_mb: 878
  memory_mb:
    real: {total: 1024, used: 146, free: 878}
    nocache: {free: 956, used: 68}
    swap: {total: 1024, free: 1024, used: 0, cached: 0}
  memtotal_mb: 1024
  mounts:
  - {mount: /, device: /dev/mapper/pve-vm--101--disk--0, fstype: ext4, options: 'rw,relatime,stripe=16', dump: 0, passno: 0, uuid: N/A}
  nodename: alp
  os_family: Alpine
  pkg_mgr: apk
  proc_cmdline: {BOOT_IMAGE: /boot/vmlinuz-lts}
  processor: ['0', GenuineIntel, Intel(R) Celeron(R) J4105 CPU @ 1.50GHz, '1', GenuineIntel, Intel(R) Celeron(R) J4105 CPU @ 1.50GHz]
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
  service_mgr: openrc
  swapfree_mb: 1024
  swaptotal_mb: 1024
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: NA
  uptime_seconds: 900
  virtualization_role: guest
  virtualization_tech_guest: [lxc, container]
  virtualization_tech_host: []
  virtualization_type: lxc
