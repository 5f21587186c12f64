# a server of FreeBSD: lagg, vlan, bridge, tunnels, two disks, dmidecode
uname: [FreeBSD, nas.example.org, 13.4-RELEASE-p1, FreeBSD 13.4-RELEASE-p1 GENERIC, amd64]
files:
  /dev/ada0: ''
  /dev/ada0p1: ''
  /dev/ada0p2: ''
  /dev/ada0p3: ''
  /dev/ada1: ''
  /dev/ada1p1: ''
  /dev/ada1p2: ''
  /dev/cd0: ''
  /dev/da0: ''
  /dev/da0s1: ''
  /dev/da0s1a: ''
  /dev/nda0: ''
  /dev/nda0p1: ''
  /dev/pass0: ''
  /etc/fstab: "# Device\tMountpoint\tFStype\tOptions\tDump\tPass#\n/dev/gpt/efiboot0\t/boot/efi\tmsdosfs\trw\t2\t2\n/dev/mirror/swap\tnone\tswap\tsw\t0\t\
    0\nproc\t/proc\tprocfs\trw\t0\t0\n"
  /etc/hostid: '00000000-0000-0000-0000-0cc47a000001

    '
  /etc/os-release: |
    NAME=FreeBSD
    VERSION="13.4-RELEASE-p1"
    VERSION_ID="13.4"
    ID=freebsd
  /etc/resolv.conf: |
    search example.org
    nameserver 198.51.100.53
  /var/run/dmesg.boot: |
    ---<<BOOT>>---
    Copyright (c) 1992-2021 The FreeBSD Project.
    FreeBSD 13.4-RELEASE-p1 GENERIC amd64
    CPU: Intel(R) Xeon(R) CPU E3-1230 v6 @ 3.50GHz (3504.00-MHz K8-class CPU)
      Origin="GenuineIntel"  Id=0x906e9  Family=0x6  Model=0x9e  Stepping=9
    real memory  = 17179869184 (16384 MB)
    FreeBSD/SMP: Multiprocessor System Detected: 8 CPUs
    FreeBSD/SMP: 1 package(s) x 4 core(s) x 2 hardware threads
    ada0 at ahcich0 bus 0 scbus0 target 0 lun 0
programs: [/etc/rc.subr, /usr/sbin/pkg]
directories: [/boot/efi, /dev, /etc/rc.d, /proc]
commands:
  dmidecode -s baseboard-asset-tag: 'Default string

    '
  dmidecode -s baseboard-manufacturer: 'Supermicro

    '
  dmidecode -s baseboard-product-name: 'X11SSL-F

    '
  dmidecode -s baseboard-serial-number: 'ZM1

    '
  dmidecode -s baseboard-version: '1.01

    '
  dmidecode -s bios-release-date: '05/22/2018

    '
  dmidecode -s bios-vendor: 'American Megatrends Inc.

    '
  dmidecode -s bios-version: '2.2a

    '
  dmidecode -s chassis-asset-tag: 'Default string

    '
  dmidecode -s chassis-manufacturer: 'Supermicro

    '
  dmidecode -s chassis-serial-number: 'C813

    '
  dmidecode -s chassis-type: 'Rack Mount Chassis

    '
  dmidecode -s chassis-version: '0123456789

    '
  dmidecode -s system-manufacturer: 'Supermicro

    '
  dmidecode -s system-product-name: 'Super Server

    '
  dmidecode -s system-serial-number: '0123456789

    '
  dmidecode -s system-uuid: '00000000-0000-0000-0000-0cc47a000001

    '
  dmidecode -s system-version: |
    # SMBIOS implementations newer than version 2.8 are not
    # fully supported by this version of dmidecode.
    0123456789
  ifconfig -a: "igb0: flags=8843<UP,BROADCAST,RUNNING,SIMPLEX,MULTICAST> metric 0 mtu 9000\n\toptions=4e527bb<RXCSUM,TXCSUM,VLAN_MTU>\n\tether 0c:c4:7a:00:00:01\n\
    \thwaddr 0c:c4:7a:00:00:01\n\tmedia: Ethernet autoselect (1000baseT <full-duplex>)\n\tstatus: active\n\tnd6 options=29<PERFORMNUD,IFDISABLED,AUTO_LINKLOCAL>\n\
    igb1: flags=8843<UP,BROADCAST,RUNNING,SIMPLEX,MULTICAST> metric 0 mtu 9000\n\toptions=4e527bb<RXCSUM,TXCSUM>\n\tether 0c:c4:7a:00:00:01\n\thwaddr 0c:c4:7a:00:00:02\n\
    \tmedia: Ethernet autoselect\n\tstatus: no carrier\n\tnd6 options=29<PERFORMNUD,IFDISABLED,AUTO_LINKLOCAL>\nlo0: flags=8049<UP,LOOPBACK,RUNNING,MULTICAST>\
    \ metric 0 mtu 16384\n\toptions=680003<RXCSUM,TXCSUM,LINKSTATE,RXCSUM_IPV6,TXCSUM_IPV6>\n\tinet6 ::1 prefixlen 128\n\tinet6 fe80::1%lo0 prefixlen 64\
    \ scopeid 0x3\n\tinet 127.0.0.1 netmask 0xff000000\n\tgroups: lo\n\tnd6 options=21<PERFORMNUD,AUTO_LINKLOCAL>\nlagg0: flags=8843<UP,BROADCAST,RUNNING,SIMPLEX,MULTICAST>\
    \ metric 0 mtu 9000\n\toptions=4e527bb<RXCSUM,TXCSUM>\n\tether 0c:c4:7a:00:00:01\n\tlaggproto lacp lagghash l2,l3,l4\n\tlaggport: igb0 flags=1c<ACTIVE,COLLECTING,DISTRIBUTING>\n\
    \tlaggport: igb1 flags=0<>\n\tgroups: lagg\n\tmedia: Ethernet autoselect\n\tstatus: active\n\tnd6 options=29<PERFORMNUD,IFDISABLED,AUTO_LINKLOCAL>\n\
    lagg0.30: flags=8843<UP,BROADCAST,RUNNING,SIMPLEX,MULTICAST> metric 0 mtu 1500\n\toptions=4600003<RXCSUM,TXCSUM>\n\tether 0c:c4:7a:00:00:01\n\tinet\
    \ 198.51.100.9 netmask 0xffffffe0 broadcast 198.51.100.31\n\tinet6 2001:db8:30::9 prefixlen 64\n\tinet6 fe80::ec4:7aff:fe00:1%lagg0.30 prefixlen 64\
    \ scopeid 0x5\n\tgroups: vlan\n\tvlan: 30 vlanproto: 802.1q vlanpcp: 0 parent interface: lagg0\n\tmedia: Ethernet autoselect\n\tstatus: active\n\tnd6\
    \ options=21<PERFORMNUD,AUTO_LINKLOCAL>\nbridge0: flags=8843<UP,BROADCAST,RUNNING,SIMPLEX,MULTICAST> metric 0 mtu 1500\n\tether 58:9c:fc:10:ff:01\n\t\
    inet 10.99.0.1 netmask 0xffffff00 broadcast 10.99.0.255\n\tid 00:00:00:00:00:00 priority 32768 hellotime 2 fwddelay 15\n\tmaxage 20 holdcnt 6 proto\
    \ rstp maxaddr 2000 timeout 1200\n\troot id 00:00:00:00:00:00 priority 32768 ifcost 0 port 0\n\tgroups: bridge\n\tnd6 options=9<PERFORMNUD,IFDISABLED>\n\
    tun0: flags=8051<UP,POINTOPOINT,RUNNING,MULTICAST> metric 0 mtu 1500\n\toptions=80000<LINKSTATE>\n\tinet 10.8.0.1 --> 10.8.0.2 netmask 0xffffffff\n\t\
    groups: tun\n\tnd6 options=21<PERFORMNUD,AUTO_LINKLOCAL>\n\tOpened by PID 900\nwg0: flags=80c1<UP,RUNNING,NOARP,MULTICAST> metric 0 mtu 1420\n\toptions=80000<LINKSTATE>\n\
    \tinet 10.7.0.1 netmask 0xffffff00\n\tgroups: wg\n"
  route -n get -inet6 default: "   route to: default\ndestination: default\n       mask: default\n    gateway: fe80::1%lagg0.30\n        fib: 0\n  interface:\
    \ lagg0.30\n"
  route -n get default: "   route to: default\ndestination: default\n       mask: default\n    gateway: 198.51.100.1\n        fib: 0\n  interface: lagg0.30\n\
    \      flags: <UP,GATEWAY,DONE,STATIC>\n"
  swapinfo -k: |
    Device          1K-blocks     Used    Avail Capacity
    /dev/ada0p2       2097152        0  2097152     0%
    /dev/ada1p2       2097152    10240  2086912     0%
    Total             4194304    10240  4184064     0%
  sysctl -b kern.boottime: "\0aSe\0\0\0\0\0\0\0\0\0\0\0\0"
  sysctl -n hw.hv_vendor: ''
  sysctl -n hw.model: 'Intel(R) Xeon(R) CPU E3-1230 v6 @ 3.50GHz

    '
  sysctl -n hw.ncpu: '8

    '
  sysctl -n hw.platform: ''
  sysctl -n kern.boottime: '{ sec = 1700028416, usec = 0 } Tue Nov 15 06:11:12 2023

    '
  sysctl -n kern.vm_guest: 'none

    '
  sysctl -n security.jail.jailed: '0

    '
  sysctl vm.stats: |
    vm.stats.vm.v_page_size: 4096
    vm.stats.vm.v_page_count: 4060000
    vm.stats.vm.v_free_count: 120000
    vm.stats.vm.v_wire_count: 9000
core: {devices.nda0: null}
facts:
  all_ipv4_addresses: [198.51.100.9, 10.99.0.1, 10.8.0.1, 10.7.0.1]
  all_ipv6_addresses: ['2001:db8:30::9', 'fe80::ec4:7aff:fe00:1%lagg0.30']
  apparmor: {status: disabled}
  architecture: amd64
  bios_date: 05/22/2018
  bios_vendor: American Megatrends Inc.
  bios_version: 2.2a
  board_asset_tag: Default string
  board_name: X11SSL-F
  board_serial: ZM1
  board_vendor: Supermicro
  board_version: '1.01'
  bridge0:
    device: bridge0
    ipv4:
    - {address: 10.99.0.1, netmask: 255.255.255.0, network: 10.99.0.0, broadcast: 10.99.0.255}
    ipv6: []
    type: ether
    flags: [UP, BROADCAST, RUNNING, SIMPLEX, MULTICAST]
    macaddress: 58:9c:fc:10:ff:01
    metric: '0'
    mtu: '1500'
    options: [PERFORMNUD, IFDISABLED]
  chassis_asset_tag: Default string
  chassis_serial: C813
  chassis_vendor: Supermicro
  chassis_version: 0123456789
  default_ipv4:
    gateway: 198.51.100.1
    interface: lagg0.30
    device: lagg0.30
    type: ether
    flags: [UP, BROADCAST, RUNNING, SIMPLEX, MULTICAST]
    macaddress: 0c:c4:7a:00:00:01
    metric: '0'
    mtu: '1500'
    options: [PERFORMNUD, AUTO_LINKLOCAL]
    media: Ethernet
    media_select: autoselect
    status: active
    address: 198.51.100.9
    netmask: 255.255.255.224
    network: 198.51.100.0
    broadcast: 198.51.100.31
  default_ipv6:
    gateway: fe80::1%lagg0.30
    interface: lagg0.30
    device: lagg0.30
    type: ether
    flags: [UP, BROADCAST, RUNNING, SIMPLEX, MULTICAST]
    macaddress: 0c:c4:7a:00:00:01
    metric: '0'
    mtu: '1500'
    options: [PERFORMNUD, AUTO_LINKLOCAL]
    media: Ethernet
    media_select: autoselect
    status: active
    address: 2001:db8:30::9
    prefix: '64'
  devices:
    ada0: [ada0p1, ada0p2, ada0p3]
    ada1: [ada1p1, ada1p2]
    cd0: []
    da0: [da0s1, da0s1a]
    nda0: [nda0p1]
  distribution: FreeBSD
  distribution_cpe_name: null
  distribution_major_version: '13'
  distribution_release: 13.4-RELEASE-p1
  distribution_version: '13.4'
  dns:
    search: [example.org]
    nameservers: [198.51.100.53]
  fibre_channel_wwn: []
  fips: false
  form_factor: Rack Mount Chassis
  hostname: nas
  hostnqn: ''
  igb0:
    device: igb0
    ipv4: []
    ipv6: []
    type: ether
    flags: [UP, BROADCAST, RUNNING, SIMPLEX, MULTICAST]
    macaddress: 0c:c4:7a:00:00:01
    metric: '0'
    mtu: '9000'
    options: [PERFORMNUD, IFDISABLED, AUTO_LINKLOCAL]
    media: Ethernet
    media_select: autoselect
    media_type: 1000baseT
    media_options: [full-duplex]
    status: active
  igb1:
    device: igb1
    ipv4: []
    ipv6: []
    type: ether
    flags: [UP, BROADCAST, RUNNING, SIMPLEX, MULTICAST]
    macaddress: 0c:c4:7a:00:00:01
    metric: '0'
    mtu: '9000'
    options: [PERFORMNUD, IFDISABLED, AUTO_LINKLOCAL]
    media: Ethernet
    media_select: autoselect
    status: 'no'
  interfaces: [igb0, igb1, lo0, lagg0, lagg0.30, bridge0, tun0, wg0]
  iscsi_iqn: ''
  kernel: 13.4-RELEASE-p1
  kernel_version: FreeBSD 13.4-RELEASE-p1 GENERIC
  lagg0:
    device: lagg0
    ipv4: []
    ipv6: []
    type: ether
    flags: [UP, BROADCAST, RUNNING, SIMPLEX, MULTICAST]
    macaddress: 0c:c4:7a:00:00:01
    metric: '0'
    mtu: '9000'
    options: [PERFORMNUD, IFDISABLED, AUTO_LINKLOCAL]
    media: Ethernet
    media_select: autoselect
    status: active
  lagg0.30:
    device: lagg0.30
    ipv4:
    - {address: 198.51.100.9, netmask: 255.255.255.224, network: 198.51.100.0, broadcast: 198.51.100.31}
    ipv6:
    - {address: '2001:db8:30::9', prefix: '64'}
    - {address: 'fe80::ec4:7aff:fe00:1%lagg0.30', prefix: '64', scope: '0x5'}
    type: ether
    flags: [UP, BROADCAST, RUNNING, SIMPLEX, MULTICAST]
    macaddress: 0c:c4:7a:00:00:01
    metric: '0'
    mtu: '1500'
    options: [PERFORMNUD, AUTO_LINKLOCAL]
    media: Ethernet
    media_select: autoselect
    status: active
  lo0:
    device: lo0
    ipv4:
    - {address: 127.0.0.1, netmask: 255.0.0.0, network: 127.0.0.0, broadcast: 127.255.255.255}
    ipv6:
    - {address: '::1', prefix: '128'}
    - {address: 'fe80::1%lo0', prefix: '64', scope: '0x3'}
    type: loopback
    flags: [UP, LOOPBACK, RUNNING, MULTICAST]
    macaddress: unknown
    metric: '0'
    mtu: '16384'
    options: [PERFORMNUD, AUTO_LINKLOCAL]
  loadavg: {1m: 0.0, 5m: 0.0, 15m: 0.0}
  local: {}
  lsb: {}
  machine: amd64
  memfree_mb: 468
  memtotal_mb: 15859
  mounts:
  - {mount: /boot/efi, device: /dev/gpt/efiboot0, fstype: msdosfs, options: rw}
  - {mount: none, device: /dev/mirror/swap, fstype: swap, options: sw}
  - {mount: /proc, device: proc, fstype: procfs, options: rw}
  nodename: nas.example.org
  os_family: FreeBSD
  pkg_mgr: pkgng
  processor: [Intel(R) Xeon(R) CPU E3-1230 v6 @ 3.50GHz (3504.00-MHz K8-class CPU)]
  processor_count: '8'
  product_name: Super Server
  product_serial: 0123456789
  product_uuid: 00000000-0000-0000-0000-0cc47a000001
  product_version: 0123456789
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: bsdinit
  swapfree_mb: 4086
  swaptotal_mb: 4096
  system: FreeBSD
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: Supermicro
  tun0:
    device: tun0
    ipv4:
    - {address: 10.8.0.1, netmask: 255.255.255.255, network: 10.8.0.1, broadcast: 10.8.0.1}
    ipv6: []
    type: unknown
    flags: [UP, POINTOPOINT, RUNNING, MULTICAST]
    macaddress: unknown
    metric: '0'
    mtu: '1500'
    options: [PERFORMNUD, AUTO_LINKLOCAL]
  virtualization_role: ''
  virtualization_tech_guest: []
  virtualization_tech_host: []
  virtualization_type: ''
  wg0:
    device: wg0
    ipv4:
    - {address: 10.7.0.1, netmask: 255.255.255.0, network: 10.7.0.0, broadcast: 10.7.0.255}
    ipv6: []
    type: unknown
    flags: [UP, RUNNING, NOARP, MULTICAST]
    macaddress: unknown
    metric: '0'
    mtu: '1420'
    options: [LINKSTATE]
