# a host of KVM: bridge, btrfs, RAID, zram, WireGuard
uname: [Linux, forge, 6.11.4-301.fc41.x86_64, '#1 SMP PREEMPT_DYNAMIC', x86_64]
files:
  /dev/kvm: ''
  /dev/md127: ''
  /dev/nvme0n1: ''
  /dev/nvme0n1p1: ''
  /dev/nvme0n1p2: ''
  /dev/nvme0n1p3: ''
  /dev/sda: ''
  /dev/sda1: ''
  /dev/zram0: ''
  /etc/fedora-release: 'Fedora release 41 (Forty One)

    '
  /etc/machine-id: 'fedfedfedfedfedfedfedfedfedfed41

    '
  /etc/mtab: |
    /dev/nvme0n1p3 / btrfs rw,seclabel,relatime,compress=zstd:1,ssd,discard=async,space_cache=v2,subvolid=257,subvol=/root 0 0
    /dev/nvme0n1p3 /home btrfs rw,seclabel,relatime,subvolid=256,subvol=/home 0 0
    /dev/nvme0n1p2 /boot ext4 rw,seclabel,relatime 0 0
    /dev/md127 /srv/my\040data ext4 rw,stripe=4 0 0
    binfmt_misc /proc/sys/fs/binfmt_misc binfmt_misc rw 0 0
    /dev/fuse /run/user/1000/doc fuse.portal rw 0 0
  /etc/os-release: |
    NAME="Fedora Linux"
    VERSION="41 (Cloud Edition)"
    ID=fedora
    VERSION_ID=41
    VERSION_CODENAME=""
    PLATFORM_ID="platform:f41"
    PRETTY_NAME="Fedora Linux 41 (Cloud Edition)"
  /etc/resolv.conf: |
    nameserver 127.0.0.53
    options edns0 trust-ad
    search lan
  /etc/selinux/config: |
    # comment
    SELINUX=enforcing
    SELINUXTYPE=targeted
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'BOOT_IMAGE=(hd0,gpt2)/vmlinuz-6.11.4 root=UUID=f41f ro rootflags=subvol=root rhgb quiet

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t\
    : 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 0\ncpu cores\t: 8\napicid\t\t: 0\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\n\
    bogomips\t: 5000.00\n\nprocessor\t: 1\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\n\
    stepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 1\ncpu cores\t: 8\napicid\t\t: 1\nfpu\t\t: yes\nflags\t\t: fpu\
    \ vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 2\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core\
    \ Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 2\ncpu cores\t: 8\napicid\t\t: 2\nfpu\t\t: yes\nflags\t\
    \t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 3\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X\
    \ 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 3\ncpu cores\t: 8\napicid\t\t: 3\nfpu\t\t:\
    \ yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 4\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD\
    \ Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 4\ncpu cores\t: 8\napicid\t\t\
    : 4\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 5\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel\
    \ name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 5\ncpu cores\t: 8\n\
    apicid\t\t: 5\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 6\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t\
    : 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 6\ncpu\
    \ cores\t: 8\napicid\t\t: 6\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 7\nvendor_id\t: AuthenticAMD\ncpu family\t\
    : 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\
    \t: 7\ncpu cores\t: 8\napicid\t\t: 7\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 8\nvendor_id\t: AuthenticAMD\ncpu\
    \ family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t:\
    \ 16\ncore id\t\t: 0\ncpu cores\t: 8\napicid\t\t: 8\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 9\nvendor_id\t: AuthenticAMD\n\
    cpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t\
    : 16\ncore id\t\t: 1\ncpu cores\t: 8\napicid\t\t: 9\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 10\nvendor_id\t:\
    \ AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t\
    : 0\nsiblings\t: 16\ncore id\t\t: 2\ncpu cores\t: 8\napicid\t\t: 10\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 11\n\
    vendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\n\
    physical id\t: 0\nsiblings\t: 16\ncore id\t\t: 3\ncpu cores\t: 8\napicid\t\t: 11\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n\n\
    processor\t: 12\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t: 7\ncpu MHz\t\
    \t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 4\ncpu cores\t: 8\napicid\t\t: 12\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\nbogomips\t\
    : 5000.00\n\nprocessor\t: 13\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\nstepping\t\
    : 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 5\ncpu cores\t: 8\napicid\t\t: 13\nfpu\t\t: yes\nflags\t\t: fpu vme svm npt\n\
    bogomips\t: 5000.00\n\nprocessor\t: 14\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core Processor\n\
    stepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 6\ncpu cores\t: 8\napicid\t\t: 14\nfpu\t\t: yes\nflags\t\t: fpu\
    \ vme svm npt\nbogomips\t: 5000.00\n\nprocessor\t: 15\nvendor_id\t: AuthenticAMD\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: AMD Ryzen 7 5800X 8-Core\
    \ Processor\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 16\ncore id\t\t: 7\ncpu cores\t: 8\napicid\t\t: 15\nfpu\t\t: yes\n\
    flags\t\t: fpu vme svm npt\nbogomips\t: 5000.00\n"
  /proc/loadavg: '2.10 1.50 1.00 1/200 999

    '
  /proc/meminfo: |
    MemTotal:       32768000 kB
    MemFree:         9000000 kB
    MemAvailable:   25000000 kB
    Buffers:              12 kB
    Cached:         16000000 kB
    SwapCached:          100 kB
    Active:             1000 kB
    SwapTotal:       8388604 kB
    SwapFree:        8300000 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/modules: |
    kvm_amd 1 0 - Live 0x0
    kvm 1 1 kvm_amd, Live 0x0
  /proc/mounts: |
    /dev/nvme0n1p3 / btrfs rw,seclabel,relatime,compress=zstd:1,ssd,discard=async,space_cache=v2,subvolid=257,subvol=/root 0 0
    /dev/nvme0n1p3 /home btrfs rw,seclabel,relatime,subvolid=256,subvol=/home 0 0
    /dev/nvme0n1p2 /boot ext4 rw,seclabel,relatime 0 0
    /dev/md127 /srv/my\040data ext4 rw,stripe=4 0 0
    binfmt_misc /proc/sys/fs/binfmt_misc binfmt_misc rw 0 0
    /dev/fuse /run/user/1000/doc fuse.portal rw 0 0
  /proc/self/mountinfo: |
    1 0 0:30 /root / rw - btrfs /dev/nvme0n1p3 rw,subvolid=257,subvol=/root
    2 1 0:30 /home /home rw - btrfs /dev/nvme0n1p3 rw,subvolid=256,subvol=/home
  /proc/self/mounts: |
    /dev/nvme0n1p3 / btrfs rw,seclabel,relatime,compress=zstd:1,ssd,discard=async,space_cache=v2,subvolid=257,subvol=/root 0 0
    /dev/nvme0n1p3 /home btrfs rw,seclabel,relatime,subvolid=256,subvol=/home 0 0
    /dev/nvme0n1p2 /boot ext4 rw,seclabel,relatime 0 0
    /dev/md127 /srv/my\040data ext4 rw,stripe=4 0 0
    binfmt_misc /proc/sys/fs/binfmt_misc binfmt_misc rw 0 0
    /dev/fuse /run/user/1000/doc fuse.portal rw 0 0
  /proc/uptime: '7200.23 7200.11

    '
  /sys/class/net/br0/address: '18:c0:4d:00:11:22

    '
  /sys/class/net/br0/bridge/bridge_id: '8000.18c04d001122

    '
  /sys/class/net/br0/bridge/stp_state: '1

    '
  /sys/class/net/br0/flags: '0x1003

    '
  /sys/class/net/br0/ifindex: '3

    '
  /sys/class/net/br0/mtu: '1500

    '
  /sys/class/net/br0/operstate: 'up

    '
  /sys/class/net/br0/speed: '1000

    '
  /sys/class/net/br0/type: '1

    '
  /sys/class/net/enp6s0/address: '18:c0:4d:00:11:22

    '
  /sys/class/net/enp6s0/flags: '0x1003

    '
  /sys/class/net/enp6s0/ifindex: '2

    '
  /sys/class/net/enp6s0/mtu: '1500

    '
  /sys/class/net/enp6s0/operstate: 'up

    '
  /sys/class/net/enp6s0/speed: '1000

    '
  /sys/class/net/enp6s0/type: '1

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
  /sys/class/net/vnet0/address: 'fe:54:00:aa:bb:cc

    '
  /sys/class/net/vnet0/flags: '0x1103

    '
  /sys/class/net/vnet0/ifindex: '4

    '
  /sys/class/net/vnet0/mtu: '1500

    '
  /sys/class/net/vnet0/operstate: 'up

    '
  /sys/class/net/vnet0/speed: '10

    '
  /sys/class/net/vnet0/type: '1

    '
  /sys/class/net/wg0/address: '

    '
  /sys/class/net/wg0/flags: '0x10090

    '
  /sys/class/net/wg0/ifindex: '5

    '
  /sys/class/net/wg0/mtu: '1420

    '
  /sys/class/net/wg0/operstate: 'unknown

    '
  /sys/class/net/wg0/type: '65534

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/device/model: 'Samsung SSD 980 PRO 1TB

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/device/serial: 'S5GXNX0T123456

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p1/partition: '1

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p1/size: '1228800

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p1/start: '2048

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p2/partition: '2

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p2/size: '2097152

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p2/start: '1230848

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p3/partition: '3

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p3/size: '1950195712

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/nvme0n1p3/start: '3328000

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/queue/discard_granularity: '512

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/queue/rotational: '0

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/queue/scheduler: '[none] mq-deadline

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/size: '1953525168

    '
  /sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/wwid: 'eui.002538b111400abc

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/device/model: 'WDC WD40EFRX-68N

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/device/vendor: 'ATA

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/queue/discard_granularity: '0

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/queue/rotational: '1

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/sda1/partition: '1

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/sda1/size: '7814033408

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/sda1/start: '2048

    '
  /sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/size: '7814037168

    '
  /sys/devices/virtual/block/md127/md/level: 'raid1

    '
  /sys/devices/virtual/block/md127/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/md127/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/md127/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/md127/queue/rotational: '0

    '
  /sys/devices/virtual/block/md127/queue/scheduler: 'none

    '
  /sys/devices/virtual/block/md127/removable: '0

    '
  /sys/devices/virtual/block/md127/size: '1000000

    '
  /sys/devices/virtual/block/zram0/queue/discard_granularity: '4096

    '
  /sys/devices/virtual/block/zram0/queue/hw_sector_size: '4096

    '
  /sys/devices/virtual/block/zram0/queue/logical_block_size: '4096

    '
  /sys/devices/virtual/block/zram0/queue/rotational: '0

    '
  /sys/devices/virtual/block/zram0/queue/scheduler: 'none

    '
  /sys/devices/virtual/block/zram0/removable: '0

    '
  /sys/devices/virtual/block/zram0/size: '16777208

    '
  /sys/devices/virtual/dmi/id/bios_date: '08/12/2024

    '
  /sys/devices/virtual/dmi/id/bios_vendor: 'American Megatrends International, LLC.

    '
  /sys/devices/virtual/dmi/id/bios_version: 'F.41

    '
  /sys/devices/virtual/dmi/id/board_name: 'X570

    '
  /sys/devices/virtual/dmi/id/board_serial: 'Default string

    '
  /sys/devices/virtual/dmi/id/board_vendor: 'Gigabyte

    '
  /sys/devices/virtual/dmi/id/chassis_type: '3

    '
  /sys/devices/virtual/dmi/id/product_name: 'X570 AORUS

    '
  /sys/devices/virtual/dmi/id/sys_vendor: 'Gigabyte Technology Co., Ltd.

    '
  /sys/fs/selinux/enforce: '1'
  /sys/fs/selinux/policyvers: '33'
links: {/dev/disk/by-label/fedora: ../../nvme0n1p3, /dev/disk/by-uuid/F41A-0001: ../../nvme0n1p1, /dev/disk/by-uuid/f41b0000-0000-4000-8000-000000000002: ../../nvme0n1p2,
  /dev/disk/by-uuid/f41f0000-0000-4000-8000-000000000003: ../../nvme0n1p3, /dev/disk/by-uuid/f41f0000-0000-4000-8000-0000000000dd: ../../md127, /etc/redhat-release: fedora-release,
  /sys/block/md127: ../devices/virtual/block/md127, /sys/block/nvme0n1: '../devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1', /sys/block/sda: '../devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda',
  /sys/block/zram0: ../devices/virtual/block/zram0, /sys/bus/pci/drivers/igc/module: ../../../../module/igc, /sys/class/net/br0/brif/enp6s0: ../../enp6s0,
  /sys/class/net/br0/brif/vnet0: ../../vnet0, /sys/class/net/enp6s0/device: '../../../devices/pci0000:00/0000:00:01.2/0000:06:00.0', '/sys/devices/pci0000:00/0000:00:01.2/0000:06:00.0/driver': ../../../../bus/pci/drivers/igc,
  '/sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/sda1/holders/md127': ../../../../../../../../../../virtual/block/md127,
  /sys/devices/virtual/block/md127/slaves/sda1: '../../../../pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/sda1', /usr/bin/dnf: dnf5,
  /usr/bin/yum: dnf5}
programs: [/usr/bin/dnf-3, /usr/bin/dnf5, /usr/bin/systemctl]
directories: [/run/systemd/system, /sys/bus/pci/drivers/igc, '/sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/holders', '/sys/devices/pci0000:00/0000:00:01.1/0000:01:00.0/nvme/nvme0/nvme0n1/slaves',
  '/sys/devices/pci0000:00/0000:00:01.2/0000:06:00.0', '/sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/holders', '/sys/devices/pci0000:00/0000:00:08.0/ata1/host0/target0:0:0/0:0:0:0/block/sda/slaves',
  /sys/devices/virtual/block/md127/holders, /sys/devices/virtual/block/md127/slaves, /sys/devices/virtual/block/zram0/holders, /sys/devices/virtual/block/zram0/slaves,
  /sys/module/igc]
commands:
  systemctl --version: |
    systemd 256 (256-7.fc41)
    +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: br0, address: 192.168.1.20/24, broadcast: 192.168.1.255}
  - {dev: br0, address: 'fd00::20/64'}
  - {dev: wg0, address: 10.8.0.2/32}
  routes:
    ipv4: {dev: br0, gateway: 192.168.1.1, source: 192.168.1.20}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 192.168.1.20, 10.8.0.2]
    ipv6: ['::1', 'fd00::20']
facts:
  all_ipv4_addresses: [192.168.1.20, 10.8.0.2]
  all_ipv6_addresses: ['fd00::20']
  apparmor: {status: disabled}
  architecture: x86_64
  bios_date: 08/12/2024
  bios_vendor: American Megatrends International, LLC.
  bios_version: F.41
  board_asset_tag: NA
  board_name: X570
  board_serial: Default string
  board_vendor: Gigabyte
  board_version: NA
  br0:
    device: br0
    macaddress: 18:c0:4d:00:11:22
    mtu: 1500
    active: true
    type: bridge
    interfaces: [enp6s0, vnet0]
    stp: true
    id: 8000.18c04d001122
    speed: 1000
    promisc: false
    ipv4: {address: 192.168.1.20, broadcast: 192.168.1.255, netmask: 255.255.255.0, network: 192.168.1.0, prefix: '24'}
    ipv6:
    - {address: 'fd00::20', prefix: '64', scope: global}
  chassis_asset_tag: NA
  chassis_serial: NA
  chassis_vendor: NA
  chassis_version: NA
  cmdline: {BOOT_IMAGE: '(hd0,gpt2)/vmlinuz-6.11.4', root: UUID=f41f, ro: true, rootflags: subvol=root, rhgb: true, quiet: true}
  default_ipv4: {interface: br0, address: 192.168.1.20, gateway: 192.168.1.1, macaddress: '18:c0:4d:00:11:22', mtu: 1500, type: bridge, broadcast: 192.168.1.255,
    netmask: 255.255.255.0, network: 192.168.1.0, prefix: '24', alias: br0}
  default_ipv6: {}
  device_links:
    ids: {}
    labels:
      nvme0n1p3: [fedora]
    paths: {}
    uuids:
      nvme0n1p1: [F41A-0001]
      nvme0n1p2: [f41b0000-0000-4000-8000-000000000002]
      nvme0n1p3: [f41f0000-0000-4000-8000-000000000003]
      md127: [f41f0000-0000-4000-8000-0000000000dd]
    masters:
      sda1: [md127]
  devices:
    md127:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: [f41f0000-0000-4000-8000-0000000000dd]
      vendor: null
      model: null
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '0'
      scheduler_mode: ''
      sectors: 1000000
      sectorsize: '512'
      size: 488.28 MB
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
      model: Samsung SSD 980 PRO 1TB
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '512'
      rotational: '0'
      scheduler_mode: none
      sectors: 1953525168
      sectorsize: '512'
      size: 931.51 GB
      host: ''
      holders: []
      partitions:
        nvme0n1p1:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: [F41A-0001]
          start: '2048'
          sectors: 1228800
          sectorsize: 512
          size: 600.00 MB
          uuid: F41A-0001
          holders: []
        nvme0n1p2:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: [f41b0000-0000-4000-8000-000000000002]
          start: '1230848'
          sectors: 2097152
          sectorsize: 512
          size: 1.00 GB
          uuid: f41b0000-0000-4000-8000-000000000002
          holders: []
        nvme0n1p3:
          links:
            ids: []
            labels: [fedora]
            masters: []
            paths: []
            uuids: [f41f0000-0000-4000-8000-000000000003]
          start: '3328000'
          sectors: 1950195712
          sectorsize: 512
          size: 929.93 GB
          uuid: f41f0000-0000-4000-8000-000000000003
          holders: []
      serial: S5GXNX0T123456
    sda:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: []
      vendor: ATA
      model: WDC WD40EFRX-68N
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '1'
      scheduler_mode: mq-deadline
      sectors: 7814037168
      sectorsize: '512'
      size: 3.64 TB
      host: ''
      holders: []
      partitions:
        sda1:
          links:
            ids: []
            labels: []
            masters: [md127]
            paths: []
            uuids: []
          start: '2048'
          sectors: 7814033408
          sectorsize: 512
          size: 3.64 TB
          uuid: null
          holders: []
    zram0:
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
      support_discard: '4096'
      rotational: '0'
      scheduler_mode: ''
      sectors: 2097151
      sectorsize: '4096'
      size: 8.00 GB
      host: ''
      holders: []
      partitions: {}
  distribution: Fedora
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/redhat-release
  distribution_file_variety: RedHat
  distribution_major_version: '41'
  distribution_release: ''
  distribution_version: '41'
  dns:
    nameservers: [127.0.0.53]
    options: {edns0: true, trust-ad: true}
    search: [lan]
  enp6s0: {device: enp6s0, macaddress: '18:c0:4d:00:11:22', mtu: 1500, active: true, module: igc, type: ether, pciid: '0000:06:00.0', speed: 1000, promisc: false}
  fibre_channel_wwn: []
  fips: false
  flags: [fpu, vme, svm, npt]
  form_factor: Desktop
  hostname: forge
  hostnqn: ''
  interfaces: [br0, enp6s0, lo, vnet0, wg0]
  iscsi_iqn: ''
  kernel: 6.11.4-301.fc41.x86_64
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
  loadavg: {1m: 2.1, 5m: 1.5, 15m: 1.0}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 192.168.1.20, 10.8.0.2]
    ipv6: ['::1', 'fd00::20']
  lsb: {}
  lvm: N/A
  machine: x86_64
  machine_id: fedfedfedfedfedfedfedfedfedfed41
  memfree_mb: 8789
  memory_mb:
    real: {total: 32000, used: 23211, free: 8789}
    nocache: {free: 24414, used: 7586}
    swap: {total: 8191, free: 8105, used: 86, cached: 0}
  memtotal_mb: 32000
  mounts:
  - {mount: /, device: /dev/nvme0n1p3, fstype: btrfs, options: 'rw,seclabel,relatime,compress=zstd:1,ssd,discard=async,space_cache=v2,subvolid=257,subvol=/root,bind',
    dump: 0, passno: 0, uuid: f41f0000-0000-4000-8000-000000000003}
  - {mount: /home, device: /dev/nvme0n1p3, fstype: btrfs, options: 'rw,seclabel,relatime,subvolid=256,subvol=/home,bind', dump: 0, passno: 0, uuid: f41f0000-0000-4000-8000-000000000003}
  - {mount: /boot, device: /dev/nvme0n1p2, fstype: ext4, options: 'rw,seclabel,relatime', dump: 0, passno: 0, uuid: f41b0000-0000-4000-8000-000000000002}
  - {mount: /srv/my data, device: /dev/md127, fstype: ext4, options: 'rw,stripe=4', dump: 0, passno: 0, uuid: f41f0000-0000-4000-8000-0000000000dd}
  - {mount: /run/user/1000/doc, device: /dev/fuse, fstype: fuse.portal, options: rw, dump: 0, passno: 0, uuid: N/A}
  nodename: forge
  os_family: RedHat
  pkg_mgr: dnf5
  proc_cmdline: {BOOT_IMAGE: '(hd0,gpt2)/vmlinuz-6.11.4', root: UUID=f41f, ro: true, rootflags: subvol=root, rhgb: true, quiet: true}
  processor: ['0', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '1', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '2', AuthenticAMD, AMD Ryzen
      7 5800X 8-Core Processor, '3', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '4', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '5', AuthenticAMD,
    AMD Ryzen 7 5800X 8-Core Processor, '6', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '7', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '8',
    AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '9', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '10', AuthenticAMD, AMD Ryzen 7 5800X 8-Core
      Processor, '11', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '12', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '13', AuthenticAMD, AMD
      Ryzen 7 5800X 8-Core Processor, '14', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor, '15', AuthenticAMD, AMD Ryzen 7 5800X 8-Core Processor]
  processor_cores: 8
  processor_count: 1
  processor_nproc: 16
  processor_threads_per_core: 2
  processor_vcpus: 16
  product_name: X570 AORUS
  product_serial: NA
  product_uuid: NA
  product_version: NA
  selinux: {status: enabled, mode: enforcing, config_mode: enforcing, type: targeted, policyvers: 33}
  selinux_python_present: true
  service_mgr: systemd
  swapfree_mb: 8105
  swaptotal_mb: 8191
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: Gigabyte Technology Co., Ltd.
  systemd: {features: +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified, version: 256}
  uptime_seconds: 7200
  virtualization_role: host
  virtualization_tech_guest: []
  virtualization_tech_host: [kvm]
  virtualization_type: kvm
  vnet0: {device: vnet0, macaddress: 'fe:54:00:aa:bb:cc', mtu: 1500, active: true, type: ether, speed: 10, promisc: true}
  wg0:
    device: wg0
    mtu: 1420
    active: true
    type: tunnel
    promisc: false
    ipv4: {address: 10.8.0.2, broadcast: '', netmask: 255.255.255.255, network: 10.8.0.2, prefix: '32'}
