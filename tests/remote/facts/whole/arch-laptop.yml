# a laptop: LUKS, a VPN that takes the default route, InfiniBand, PPP
uname: [Linux, x1, 6.11.6-arch1-1, '#1 SMP PREEMPT_DYNAMIC', x86_64]
files:
  /dev/dm-0: ''
  /dev/nvme0n1: ''
  /dev/nvme0n1p1: ''
  /dev/nvme0n1p2: ''
  /etc/arch-release: ''
  /etc/machine-id: 'a4c4a4c4a4c4a4c4a4c4a4c4a4c4a4c4

    '
  /etc/mtab: |
    /dev/mapper/root / ext4 rw,relatime 0 0
    /dev/nvme0n1p1 /boot vfat rw 0 0
    tmpfs /tmp tmpfs rw 0 0
    sshfs@box:/x /mnt/x fuse.sshfs rw 0 0
    nas:/v /mnt/nas nfs rw,vers=3 0 0
  /etc/os-release: |
    NAME="Arch Linux"
    PRETTY_NAME="Arch Linux"
    ID=arch
    BUILD_ID=rolling
  /etc/resolv.conf: 'nameserver 1.1.1.1

    '
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'initrd=\initramfs-linux.img cryptdevice=UUID=a4c4:root:allow-discards root=/dev/mapper/root rw quiet acpi_osi="Windows 2020"

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM) i7-1255U\nstepping\t\
    : 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 0\ncpu cores\t: 6\napicid\t\t: 0\nfpu\t\t: yes\nflags\t\t: fpu vme vmx\n\
    bogomips\t: 5000.00\n\nprocessor\t: 1\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM) i7-1255U\n\
    stepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 1\ncpu cores\t: 6\napicid\t\t: 1\nfpu\t\t: yes\nflags\t\t: fpu\
    \ vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 2\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 2\ncpu cores\t: 6\napicid\t\t: 2\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 3\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 3\ncpu cores\t: 6\napicid\t\t: 3\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 4\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 4\ncpu cores\t: 6\napicid\t\t: 4\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 5\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 5\ncpu cores\t: 6\napicid\t\t: 5\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 6\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 0\ncpu cores\t: 6\napicid\t\t: 6\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 7\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 1\ncpu cores\t: 6\napicid\t\t: 7\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 8\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 2\ncpu cores\t: 6\napicid\t\t: 8\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 9\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R) Core(TM)\
    \ i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 3\ncpu cores\t: 6\napicid\t\t: 9\nfpu\t\t: yes\nflags\t\
    \t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 10\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th Gen Intel(R)\
    \ Core(TM) i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 4\ncpu cores\t: 6\napicid\t\t: 10\nfpu\t\t\
    : yes\nflags\t\t: fpu vme vmx\nbogomips\t: 5000.00\n\nprocessor\t: 11\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: 12th\
    \ Gen Intel(R) Core(TM) i7-1255U\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 12\ncore id\t\t: 5\ncpu cores\t: 6\napicid\t\t\
    : 11\nfpu\t\t: yes\nflags\t\t: fpu vme vmx\nbogomips\t: 5000.00\n"
  /proc/loadavg: '0.8 0.9 1.0 1/200 999

    '
  /proc/meminfo: |
    MemTotal:       16300000 kB
    MemFree:         5000000 kB
    MemAvailable:   12000000 kB
    Buffers:          300000 kB
    Cached:          7000000 kB
    SwapCached:            5 kB
    Active:             1000 kB
    SwapTotal:      16777212 kB
    SwapFree:       16000000 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: |
    /dev/mapper/root / ext4 rw,relatime 0 0
    /dev/nvme0n1p1 /boot vfat rw 0 0
    tmpfs /tmp tmpfs rw 0 0
    sshfs@box:/x /mnt/x fuse.sshfs rw 0 0
    nas:/v /mnt/nas nfs rw,vers=3 0 0
  /proc/self/mounts: |
    /dev/mapper/root / ext4 rw,relatime 0 0
    /dev/nvme0n1p1 /boot vfat rw 0 0
    tmpfs /tmp tmpfs rw 0 0
    sshfs@box:/x /mnt/x fuse.sshfs rw 0 0
    nas:/v /mnt/nas nfs rw,vers=3 0 0
  /proc/uptime: '86.23 86.11

    '
  /sys/class/net/ib0/address: '80:00:00:48:fe:80:00:00:00:00:00:00:00:02:c9:03:00:00:00:01

    '
  /sys/class/net/ib0/flags: '0x1003

    '
  /sys/class/net/ib0/ifindex: '5

    '
  /sys/class/net/ib0/mtu: '2044

    '
  /sys/class/net/ib0/operstate: 'up

    '
  /sys/class/net/ib0/speed: '56000

    '
  /sys/class/net/ib0/type: '32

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
  /sys/class/net/ppp0/address: '

    '
  /sys/class/net/ppp0/flags: '0x10d1

    '
  /sys/class/net/ppp0/ifindex: '4

    '
  /sys/class/net/ppp0/mtu: '1492

    '
  /sys/class/net/ppp0/operstate: 'unknown

    '
  /sys/class/net/ppp0/type: '512

    '
  /sys/class/net/tun0/address: '

    '
  /sys/class/net/tun0/flags: '0x1091

    '
  /sys/class/net/tun0/ifindex: '3

    '
  /sys/class/net/tun0/mtu: '1500

    '
  /sys/class/net/tun0/operstate: 'unknown

    '
  /sys/class/net/tun0/speed: '10000

    '
  /sys/class/net/tun0/type: '65534

    '
  /sys/class/net/wlan0/address: '04:7b:cb:00:00:01

    '
  /sys/class/net/wlan0/flags: '0x1003

    '
  /sys/class/net/wlan0/ifindex: '2

    '
  /sys/class/net/wlan0/mtu: '1500

    '
  /sys/class/net/wlan0/operstate: 'up

    '
  /sys/class/net/wlan0/type: '1

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/device/model: 'WD PC SN740

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/device/serial: '2301X

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p1/partition: '1

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p1/size: '1048576

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p1/start: '2048

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p2/partition: '2

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p2/size: '999162511

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p2/start: '1050624

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/queue/discard_granularity: '512

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/queue/rotational: '0

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/queue/scheduler: '[none] mq-deadline kyber bfq

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/size: '1000215216

    '
  /sys/devices/virtual/block/dm-0/dm/name: 'root

    '
  /sys/devices/virtual/block/dm-0/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/dm-0/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/dm-0/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/dm-0/queue/rotational: '0

    '
  /sys/devices/virtual/block/dm-0/queue/scheduler: 'none

    '
  /sys/devices/virtual/block/dm-0/removable: '0

    '
  /sys/devices/virtual/block/dm-0/size: '999129743

    '
  /sys/devices/virtual/dmi/id/bios_date: '01/02/2024

    '
  /sys/devices/virtual/dmi/id/bios_vendor: 'LENOVO

    '
  /sys/devices/virtual/dmi/id/bios_version: 'R1SET60W (1.31 )

    '
  /sys/devices/virtual/dmi/id/board_name: '21CB

    '
  /sys/devices/virtual/dmi/id/board_vendor: 'LENOVO

    '
  /sys/devices/virtual/dmi/id/board_version: 'SDK0

    '
  /sys/devices/virtual/dmi/id/chassis_asset_tag: 'No Asset Information

    '
  /sys/devices/virtual/dmi/id/chassis_type: '10

    '
  /sys/devices/virtual/dmi/id/chassis_vendor: 'LENOVO

    '
  /sys/devices/virtual/dmi/id/chassis_version: 'None

    '
  /sys/devices/virtual/dmi/id/product_name: '21CB001

    '
  /sys/devices/virtual/dmi/id/product_serial: 'PF1

    '
  /sys/devices/virtual/dmi/id/product_uuid: 'a4c4a4c4-0000-4000-8000-000000000001

    '
  /sys/devices/virtual/dmi/id/product_version: 'ThinkPad X1

    '
  /sys/devices/virtual/dmi/id/sys_vendor: 'LENOVO

    '
links: {/dev/disk/by-label/ESP: ../../nvme0n1p1, /dev/disk/by-uuid/A4C4-0001: ../../nvme0n1p1, /dev/disk/by-uuid/a4c4a4c4-0000-4000-8000-000000000002: ../../nvme0n1p2,
  /dev/disk/by-uuid/a4c4a4c4-0000-4000-8000-000000000003: ../../dm-0, /dev/mapper/root: ../dm-0, /sbin/init: ../lib/systemd/systemd, /sys/block/dm-0: ../devices/virtual/block/dm-0,
  /sys/block/nvme0n1: '../devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1', '/sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p2/holders/dm-0': ../../../../../../../../virtual/block/dm-0,
  /sys/devices/virtual/block/dm-0/slaves/nvme0n1p2: '../../../../pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/nvme0n1p2'}
programs: [/usr/bin/pacman, /usr/bin/systemctl]
directories: [/run/systemd/system, '/sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/holders', '/sys/devices/pci0000:00/0000:00:06.0/0000:04:00.0/nvme/nvme0/nvme0n1/slaves',
  /sys/devices/virtual/block/dm-0/holders, /sys/devices/virtual/block/dm-0/slaves]
commands:
  systemctl --version: |
    systemd 257 (257-1-arch)
    +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: wlan0, address: 192.168.0.7/24, broadcast: 192.168.0.255}
  - {dev: tun0, address: 10.8.0.6/24}
  - {dev: tun0, address: 'fd00:8::6/64'}
  routes:
    ipv4: {dev: tun0, source: 10.8.0.6}
    ipv6: {dev: tun0, source: 'fd00:8::6'}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 192.168.0.7, 10.8.0.6]
    ipv6: ['::1', 'fd00:8::6']
core: {cmdline.2020": true, cmdline.acpi_osi: '"Windows', proc_cmdline.2020": true, proc_cmdline.acpi_osi: '"Windows'}
facts:
  all_ipv4_addresses: [192.168.0.7, 10.8.0.6]
  all_ipv6_addresses: ['fd00:8::6']
  apparmor: {status: disabled}
  architecture: x86_64
  bios_date: 01/02/2024
  bios_vendor: LENOVO
  bios_version: R1SET60W (1.31 )
  board_asset_tag: NA
  board_name: 21CB
  board_serial: NA
  board_vendor: LENOVO
  board_version: SDK0
  chassis_asset_tag: No Asset Information
  chassis_serial: NA
  chassis_vendor: LENOVO
  chassis_version: None
  cmdline: {initrd: \initramfs-linux.img, cryptdevice: 'UUID=a4c4:root:allow-discards', root: /dev/mapper/root, rw: true, quiet: true, acpi_osi: Windows
      2020}
  default_ipv4: {interface: tun0, address: 10.8.0.6, macaddress: '', mtu: 1500, type: tunnel, broadcast: '', netmask: 255.255.255.0, network: 10.8.0.0,
    prefix: '24', alias: tun0}
  default_ipv6: {interface: tun0, address: 'fd00:8::6', macaddress: '', mtu: 1500, type: tunnel, prefix: '64', scope: global}
  device_links:
    ids: {}
    labels:
      nvme0n1p1: [ESP]
    paths: {}
    uuids:
      nvme0n1p1: [A4C4-0001]
      nvme0n1p2: [a4c4a4c4-0000-4000-8000-000000000002]
      dm-0: [a4c4a4c4-0000-4000-8000-000000000003]
    masters:
      nvme0n1p2: [dm-0]
  devices:
    dm-0:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: [a4c4a4c4-0000-4000-8000-000000000003]
      vendor: null
      model: null
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '0'
      scheduler_mode: ''
      sectors: 999129743
      sectorsize: '512'
      size: 476.42 GB
      host: ''
      holders: []
      partitions: {}
    nvme0n1:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: []
      vendor: null
      model: WD PC SN740
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '512'
      rotational: '0'
      scheduler_mode: none
      sectors: 1000215216
      sectorsize: '512'
      size: 476.94 GB
      host: ''
      holders: []
      partitions:
        nvme0n1p1:
          links:
            ids: []
            labels: [ESP]
            masters: []
            paths: []
            uuids: [A4C4-0001]
          start: '2048'
          sectors: 1048576
          sectorsize: 512
          size: 512.00 MB
          uuid: A4C4-0001
          holders: []
        nvme0n1p2:
          links:
            ids: []
            labels: []
            masters: [dm-0]
            paths: []
            uuids: [a4c4a4c4-0000-4000-8000-000000000002]
          start: '1050624'
          sectors: 999162511
          sectorsize: 512
          size: 476.44 GB
          uuid: a4c4a4c4-0000-4000-8000-000000000002
          holders: [root]
      serial: 2301X
  distribution: Archlinux
  distribution_cpe_name: null
  distribution_file_path: /etc/arch-release
  distribution_file_variety: Archlinux
  distribution_major_version: NA
  distribution_release: NA
  distribution_version: NA
  dns:
    nameservers: [1.1.1.1]
  fibre_channel_wwn: []
  fips: false
  flags: [fpu, vme, vmx]
  form_factor: Notebook
  hostname: x1
  hostnqn: ''
  ib0: {device: ib0, macaddress: '80:00:00:48:fe:80:00:00:00:00:00:00:00:02:c9:03:00:00:00:01', mtu: 2044, active: true, type: infiniband, speed: 56000,
    promisc: false}
  interfaces: [ib0, lo, ppp0, tun0, wlan0]
  iscsi_iqn: ''
  kernel: 6.11.6-arch1-1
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
  loadavg: {1m: 0.8, 5m: 0.9, 15m: 1.0}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 192.168.0.7, 10.8.0.6]
    ipv6: ['::1', 'fd00:8::6']
  lsb: {}
  lvm: N/A
  machine: x86_64
  machine_id: a4c4a4c4a4c4a4c4a4c4a4c4a4c4a4c4
  memfree_mb: 4882
  memory_mb:
    real: {total: 15917, used: 11035, free: 4882}
    nocache: {free: 12009, used: 3908}
    swap: {total: 16383, free: 15625, used: 758, cached: 0}
  memtotal_mb: 15917
  mounts:
  - {mount: /, device: /dev/mapper/root, fstype: ext4, options: 'rw,relatime', dump: 0, passno: 0, uuid: a4c4a4c4-0000-4000-8000-000000000003}
  - {mount: /boot, device: /dev/nvme0n1p1, fstype: vfat, options: rw, dump: 0, passno: 0, uuid: A4C4-0001}
  - {mount: /mnt/x, device: 'sshfs@box:/x', fstype: fuse.sshfs, options: rw, dump: 0, passno: 0, uuid: N/A}
  - {mount: /mnt/nas, device: 'nas:/v', fstype: nfs, options: 'rw,vers=3', dump: 0, passno: 0, uuid: N/A}
  nodename: x1
  os_family: Archlinux
  pkg_mgr: pacman
  ppp0: {device: ppp0, mtu: 1492, active: true, type: ppp, promisc: false}
  proc_cmdline: {initrd: \initramfs-linux.img, cryptdevice: 'UUID=a4c4:root:allow-discards', root: /dev/mapper/root, rw: true, quiet: true, acpi_osi: Windows
      2020}
  processor: ['0', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U, '1', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U, '2', GenuineIntel, 12th Gen
      Intel(R) Core(TM) i7-1255U, '3', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U, '4', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U, '5', GenuineIntel,
    12th Gen Intel(R) Core(TM) i7-1255U, '6', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U, '7', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U,
    '8', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U, '9', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U, '10', GenuineIntel, 12th Gen Intel(R)
      Core(TM) i7-1255U, '11', GenuineIntel, 12th Gen Intel(R) Core(TM) i7-1255U]
  processor_cores: 6
  processor_count: 1
  processor_nproc: 12
  processor_threads_per_core: 2
  processor_vcpus: 12
  product_name: 21CB001
  product_serial: PF1
  product_uuid: a4c4a4c4-0000-4000-8000-000000000001
  product_version: ThinkPad X1
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: systemd
  swapfree_mb: 15625
  swaptotal_mb: 16383
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: LENOVO
  systemd: {features: +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified, version: 257}
  tun0:
    device: tun0
    mtu: 1500
    active: true
    type: tunnel
    speed: 10000
    promisc: false
    ipv4: {address: 10.8.0.6, broadcast: '', netmask: 255.255.255.0, network: 10.8.0.0, prefix: '24'}
    ipv6:
    - {address: 'fd00:8::6', prefix: '64', scope: global}
  uptime_seconds: 86
  virtualization_role: NA
  virtualization_tech_guest: []
  virtualization_tech_host: []
  virtualization_type: NA
  wlan0:
    device: wlan0
    macaddress: 04:7b:cb:00:00:01
    mtu: 1500
    active: true
    type: ether
    promisc: false
    ipv4: {address: 192.168.0.7, broadcast: 192.168.0.255, netmask: 255.255.255.0, network: 192.168.0.0, prefix: '24'}
