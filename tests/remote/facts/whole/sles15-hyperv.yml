# a guest of Hyper-V: multipath, btrfs, AppArmor, bond with a primary
uname: [Linux, sles, 6.4.0-150600.23.17-default, '#1 SMP', x86_64]
files:
  /dev/dm-0: ''
  /dev/sda: ''
  /dev/sda1: ''
  /dev/sda2: ''
  /dev/sdb: ''
  /dev/sdc: ''
  /etc/machine-id: '51e551e551e551e551e551e551e551e5

    '
  /etc/mtab: |
    /dev/sda2 / btrfs rw,relatime,subvolid=268,subvol=/@/.snapshots/1/snapshot 0 0
    /dev/sda2 /home btrfs rw,subvolid=264,subvol=/@/home 0 0
    /dev/mapper/3600a0980383 /data xfs rw 0 0
    //win/share /mnt/win cifs rw,vers=3.0 0 0
  /etc/os-release: |
    NAME="SLES"
    VERSION="15-SP5"
    VERSION_ID="15.5"
    PRETTY_NAME="SUSE Linux Enterprise Server 15 SP5"
    ID="sles"
    ID_LIKE="suse"
  /etc/resolv.conf: |
    search example.com
    nameserver 192.0.2.53
    sortlist 192.0.2.0/255.255.255.0 10.0.0.0
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'BOOT_IMAGE=/boot/vmlinuz-6.4.0-default root=UUID=5135 splash=silent mitigations=auto security=apparmor quiet

    '
  /proc/cpuinfo: "processor\t: 0\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz\n\
    stepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 4\ncore id\t\t: 0\ncpu cores\t: 4\napicid\t\t: 0\nfpu\t\t: yes\nflags\t\t: fpu vme\
    \ de pse tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n\nprocessor\t: 1\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\
    \t: 85\nmodel name\t: Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 4\ncore id\t\
    \t: 1\ncpu cores\t: 4\napicid\t\t: 1\nfpu\t\t: yes\nflags\t\t: fpu vme de pse tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n\
    \nprocessor\t: 2\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t: 85\nmodel name\t: Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz\nstepping\t\
    : 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 4\ncore id\t\t: 2\ncpu cores\t: 4\napicid\t\t: 2\nfpu\t\t: yes\nflags\t\t: fpu vme de pse\
    \ tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n\nprocessor\t: 3\nvendor_id\t: GenuineIntel\ncpu family\t: 6\nmodel\t\t\
    : 85\nmodel name\t: Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz\nstepping\t: 7\ncpu MHz\t\t: 2500.000\nphysical id\t: 0\nsiblings\t: 4\ncore id\t\t\
    : 3\ncpu cores\t: 4\napicid\t\t: 3\nfpu\t\t: yes\nflags\t\t: fpu vme de pse tsc msr pae mce cx8 apic sep mtrr hypervisor lahf_lm\nbogomips\t: 5000.00\n"
  /proc/loadavg: '0.11 0.22 0.33 1/200 999

    '
  /proc/meminfo: |
    MemTotal:       16000000 kB
    MemFree:         8000000 kB
    MemAvailable:   12000000 kB
    Buffers:            2000 kB
    Cached:          4000000 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:       2098152 kB
    SwapFree:        2098152 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: |
    /dev/sda2 / btrfs rw,relatime,subvolid=268,subvol=/@/.snapshots/1/snapshot 0 0
    /dev/sda2 /home btrfs rw,subvolid=264,subvol=/@/home 0 0
    /dev/mapper/3600a0980383 /data xfs rw 0 0
    //win/share /mnt/win cifs rw,vers=3.0 0 0
  /proc/self/mountinfo: |
    1 0 0:3 /@/.snapshots/1/snapshot / rw - btrfs /dev/sda2 rw,subvolid=268,subvol=/@/.snapshots/1/snapshot
    2 1 0:3 /@/home /home rw - btrfs /dev/sda2 rw,subvolid=264,subvol=/@/home
  /proc/self/mounts: |
    /dev/sda2 / btrfs rw,relatime,subvolid=268,subvol=/@/.snapshots/1/snapshot 0 0
    /dev/sda2 /home btrfs rw,subvolid=264,subvol=/@/home 0 0
    /dev/mapper/3600a0980383 /data xfs rw 0 0
    //win/share /mnt/win cifs rw,vers=3.0 0 0
  /proc/uptime: '123456.23 123456.11

    '
  /sys/class/net/bond1/address: '00:0d:3a:01:02:04

    '
  /sys/class/net/bond1/bonding/all_slaves_active: '0

    '
  /sys/class/net/bond1/bonding/lacp_rate: 'slow 0

    '
  /sys/class/net/bond1/bonding/miimon: '100

    '
  /sys/class/net/bond1/bonding/mode: 'active-backup 1

    '
  /sys/class/net/bond1/bonding/primary: 'eth1

    '
  /sys/class/net/bond1/bonding/slaves: 'eth1

    '
  /sys/class/net/bond1/flags: '0x1003

    '
  /sys/class/net/bond1/ifindex: '4

    '
  /sys/class/net/bond1/mtu: '1500

    '
  /sys/class/net/bond1/operstate: 'up

    '
  /sys/class/net/bond1/type: '1

    '
  /sys/class/net/eth0/address: '00:0d:3a:01:02:03

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '2

    '
  /sys/class/net/eth0/mtu: '1500

    '
  /sys/class/net/eth0/operstate: 'up

    '
  /sys/class/net/eth0/speed: '50000

    '
  /sys/class/net/eth0/type: '1

    '
  /sys/class/net/eth1/address: '00:0d:3a:01:02:04

    '
  /sys/class/net/eth1/flags: '0x1103

    '
  /sys/class/net/eth1/ifindex: '3

    '
  /sys/class/net/eth1/mtu: '1500

    '
  /sys/class/net/eth1/operstate: 'up

    '
  /sys/class/net/eth1/speed: '1000

    '
  /sys/class/net/eth1/type: '1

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
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/device/model: 'Virtual Disk

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/device/vendor: 'Msft

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/queue/discard_granularity: '4096

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/queue/hw_sector_size: '512

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/queue/logical_block_size: '512

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/queue/rotational: '1

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/queue/scheduler: 'noop deadline [cfq]

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/removable: '0

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/sda1/partition: '1

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/sda1/size: '16384

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/sda1/start: '2048

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/sda2/partition: '2

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/sda2/size: '62896095

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/sda2/start: '18432

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/size: '62914560

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/device/model: 'LUN

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/device/vendor: 'NETAPP

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/queue/discard_granularity: '0

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/queue/hw_sector_size: '512

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/queue/logical_block_size: '512

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/queue/rotational: '0

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/removable: '0

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/size: '20971520

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/device/model: 'LUN

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/device/vendor: 'NETAPP

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/queue/discard_granularity: '0

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/queue/hw_sector_size: '512

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/queue/logical_block_size: '512

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/queue/rotational: '0

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/removable: '0

    '
  /sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/size: '20971520

    '
  /sys/devices/virtual/block/dm-0/dm/name: '3600a0980383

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
  /sys/devices/virtual/block/dm-0/size: '20971520

    '
  /sys/devices/virtual/dmi/id/bios_date: '05/13/2024

    '
  /sys/devices/virtual/dmi/id/bios_vendor: 'Microsoft Corporation

    '
  /sys/devices/virtual/dmi/id/bios_version: 'Hyper-V UEFI Release v4.1

    '
  /sys/devices/virtual/dmi/id/board_asset_tag: 'None

    '
  /sys/devices/virtual/dmi/id/board_name: 'Virtual Machine

    '
  /sys/devices/virtual/dmi/id/board_serial: '0000-0001

    '
  /sys/devices/virtual/dmi/id/board_vendor: 'Microsoft Corporation

    '
  /sys/devices/virtual/dmi/id/board_version: 'Hyper-V UEFI Release v4.1

    '
  /sys/devices/virtual/dmi/id/chassis_asset_tag: '7783-7084-3265-9085-8269-3286-77

    '
  /sys/devices/virtual/dmi/id/chassis_serial: '0000-0002

    '
  /sys/devices/virtual/dmi/id/chassis_type: '3

    '
  /sys/devices/virtual/dmi/id/chassis_vendor: 'Microsoft Corporation

    '
  /sys/devices/virtual/dmi/id/chassis_version: 'v4.1

    '
  /sys/devices/virtual/dmi/id/product_name: 'Virtual Machine

    '
  /sys/devices/virtual/dmi/id/product_serial: '0000-0003

    '
  /sys/devices/virtual/dmi/id/product_uuid: '51e51e51-0000-4000-8000-000000000001

    '
  /sys/devices/virtual/dmi/id/product_version: 'Hyper-V UEFI Release v4.1

    '
  /sys/devices/virtual/dmi/id/sys_vendor: 'Microsoft Corporation

    '
  /sys/kernel/security/apparmor/profiles: '/usr/sbin/nscd (enforce)

    '
links: {/dev/disk/by-id/dm-name-3600a0980383: ../../dm-0, /dev/disk/by-id/wwn-0x600a0980383: ../../dm-0, /dev/disk/by-uuid/51350000-0000-4000-8000-000000000001: ../../sda2,
  /dev/disk/by-uuid/51350000-0000-4000-8000-0000000000aa: ../../dm-0, /dev/mapper/3600a0980383: ../dm-0, /sbin/init: /usr/lib/systemd/systemd, /sys/block/dm-0: ../devices/virtual/block/dm-0,
  /sys/block/sda: '../devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda', /sys/block/sdb: '../devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb',
  /sys/block/sdc: '../devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc', '/sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/holders/dm-0': ../../../../../../../../../virtual/block/dm-0,
  '/sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/holders/dm-0': ../../../../../../../../../virtual/block/dm-0, /sys/devices/virtual/block/dm-0/slaves/sdb: '../../../../LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb',
  /sys/devices/virtual/block/dm-0/slaves/sdc: '../../../../LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc'}
programs: [/usr/bin/systemctl, /usr/bin/zypper]
directories: [/run/systemd/system, '/sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/holders', '/sys/devices/LNXSYSTM:00/VMBUS:01/a/host0/target0:0:0/0:0:0:0/block/sda/slaves',
  '/sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/holders', '/sys/devices/LNXSYSTM:00/VMBUS:01/b/host1/target1:0:0/1:0:0:0/block/sdb/slaves',
  '/sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/holders', '/sys/devices/LNXSYSTM:00/VMBUS:01/b/host2/target2:0:0/2:0:0:0/block/sdc/slaves',
  /sys/devices/virtual/block/dm-0/holders, /sys/devices/virtual/block/dm-0/slaves]
commands:
  systemctl --version: |
    systemd 254 (254-x)
    +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: eth0, address: 10.1.0.4/24, broadcast: 10.1.0.255}
  - {dev: eth0, address: 'fe80::20d:3aff:fe01:203/64', scope: link}
  - {dev: bond1, address: 10.2.0.4/24, broadcast: 10.2.0.255}
  routes:
    ipv4: {dev: eth0, gateway: 10.1.0.1, source: 10.1.0.4}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.1.0.4, 10.2.0.4]
    ipv6: ['::1', 'fe80::20d:3aff:fe01:203']
core: {bond1.promisc: null}
facts:
  all_ipv4_addresses: [10.1.0.4, 10.2.0.4]
  all_ipv6_addresses: ['fe80::20d:3aff:fe01:203']
  apparmor: {status: enabled}
  architecture: x86_64
  bios_date: 05/13/2024
  bios_vendor: Microsoft Corporation
  bios_version: Hyper-V UEFI Release v4.1
  board_asset_tag: None
  board_name: Virtual Machine
  board_serial: 0000-0001
  board_vendor: Microsoft Corporation
  board_version: Hyper-V UEFI Release v4.1
  bond1:
    device: bond1
    macaddress: 00:0d:3a:01:02:04
    mtu: 1500
    active: true
    type: bonding
    slaves: [eth1]
    mode: active-backup
    miimon: '100'
    lacp_rate: slow
    primary: eth1
    all_slaves_active: false
    promisc: false
    ipv4: {address: 10.2.0.4, broadcast: 10.2.0.255, netmask: 255.255.255.0, network: 10.2.0.0, prefix: '24'}
  chassis_asset_tag: 7783-7084-3265-9085-8269-3286-77
  chassis_serial: 0000-0002
  chassis_vendor: Microsoft Corporation
  chassis_version: v4.1
  cmdline: {BOOT_IMAGE: /boot/vmlinuz-6.4.0-default, root: UUID=5135, splash: silent, mitigations: auto, security: apparmor, quiet: true}
  default_ipv4: {interface: eth0, address: 10.1.0.4, gateway: 10.1.0.1, macaddress: '00:0d:3a:01:02:03', mtu: 1500, type: ether, broadcast: 10.1.0.255,
    netmask: 255.255.255.0, network: 10.1.0.0, prefix: '24', alias: eth0}
  default_ipv6: {}
  device_links:
    ids:
      dm-0: [dm-name-3600a0980383, wwn-0x600a0980383]
    labels: {}
    paths: {}
    uuids:
      sda2: [51350000-0000-4000-8000-000000000001]
      dm-0: [51350000-0000-4000-8000-0000000000aa]
    masters:
      sdb: [dm-0]
      sdc: [dm-0]
  devices:
    dm-0:
      virtual: 1
      links:
        ids: [dm-name-3600a0980383, wwn-0x600a0980383]
        labels: []
        masters: []
        paths: []
        uuids: [51350000-0000-4000-8000-0000000000aa]
      vendor: null
      model: null
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '0'
      scheduler_mode: ''
      sectors: 20971520
      sectorsize: '512'
      size: 10.00 GB
      host: ''
      holders: []
      partitions: {}
      wwn: '0x600a0980383'
    sda:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: []
      vendor: Msft
      model: Virtual Disk
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '4096'
      rotational: '1'
      scheduler_mode: cfq
      sectors: 62914560
      sectorsize: '512'
      size: 30.00 GB
      host: ''
      holders: []
      partitions:
        sda1:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: []
          start: '2048'
          sectors: 16384
          sectorsize: 512
          size: 8.00 MB
          uuid: null
          holders: []
        sda2:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: [51350000-0000-4000-8000-000000000001]
          start: '18432'
          sectors: 62896095
          sectorsize: 512
          size: 29.99 GB
          uuid: 51350000-0000-4000-8000-000000000001
          holders: []
    sdb:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: [dm-0]
        paths: []
        uuids: []
      vendor: NETAPP
      model: LUN
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '0'
      scheduler_mode: mq-deadline
      sectors: 20971520
      sectorsize: '512'
      size: 10.00 GB
      host: ''
      holders: [3600a0980383]
      partitions: {}
    sdc:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: [dm-0]
        paths: []
        uuids: []
      vendor: NETAPP
      model: LUN
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '0'
      scheduler_mode: mq-deadline
      sectors: 20971520
      sectorsize: '512'
      size: 10.00 GB
      host: ''
      holders: [3600a0980383]
      partitions: {}
  distribution: SLES
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/os-release
  distribution_file_variety: SUSE
  distribution_major_version: '15'
  distribution_release: '5'
  distribution_version: '15.5'
  dns:
    search: [example.com]
    nameservers: [192.0.2.53]
    sortlist: [192.0.2.0/255.255.255.0, 10.0.0.0]
  eth0:
    device: eth0
    macaddress: 00:0d:3a:01:02:03
    mtu: 1500
    active: true
    type: ether
    speed: 50000
    promisc: false
    ipv4: {address: 10.1.0.4, broadcast: 10.1.0.255, netmask: 255.255.255.0, network: 10.1.0.0, prefix: '24'}
    ipv6:
    - {address: 'fe80::20d:3aff:fe01:203', prefix: '64', scope: link}
  eth1: {device: eth1, macaddress: '00:0d:3a:01:02:04', mtu: 1500, active: true, type: ether, speed: 1000, promisc: true}
  fibre_channel_wwn: []
  fips: false
  flags: [fpu, vme, de, pse, tsc, msr, pae, mce, cx8, apic, sep, mtrr, hypervisor, lahf_lm]
  form_factor: Desktop
  hostname: sles
  hostnqn: ''
  interfaces: [bond1, eth0, eth1, lo]
  iscsi_iqn: ''
  kernel: 6.4.0-150600.23.17-default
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
  loadavg: {1m: 0.11, 5m: 0.22, 15m: 0.33}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 10.1.0.4, 10.2.0.4]
    ipv6: ['::1', 'fe80::20d:3aff:fe01:203']
  lsb: {}
  lvm: N/A
  machine: x86_64
  machine_id: 51e551e551e551e551e551e551e551e5
  memfree_mb: 7812
  memory_mb:
    real: {total: 15625, used: 7813, free: 7812}
    nocache: {free: 11719, used: 3906}
    swap: {total: 2048, free: 2048, used: 0, cached: 0}
  memtotal_mb: 15625
  mounts:
  - {mount: /, device: /dev/sda2, fstype: btrfs, options: 'rw,relatime,subvolid=268,subvol=/@/.snapshots/1/snapshot,bind', dump: 0, passno: 0, uuid: 51350000-0000-4000-8000-000000000001}
  - {mount: /home, device: /dev/sda2, fstype: btrfs, options: 'rw,subvolid=264,subvol=/@/home,bind', dump: 0, passno: 0, uuid: 51350000-0000-4000-8000-000000000001}
  - {mount: /data, device: /dev/mapper/3600a0980383, fstype: xfs, options: rw, dump: 0, passno: 0, uuid: 51350000-0000-4000-8000-0000000000aa}
  - {mount: /mnt/win, device: //win/share, fstype: cifs, options: 'rw,vers=3.0', dump: 0, passno: 0, uuid: N/A}
  nodename: sles
  os_family: Suse
  pkg_mgr: zypper
  proc_cmdline: {BOOT_IMAGE: /boot/vmlinuz-6.4.0-default, root: UUID=5135, splash: silent, mitigations: auto, security: apparmor, quiet: true}
  processor: ['0', GenuineIntel, Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz, '1', GenuineIntel, Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz, '2', GenuineIntel,
    Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz, '3', GenuineIntel, Intel(R) Xeon(R) Platinum 8370C CPU @ 2.80GHz]
  processor_cores: 4
  processor_count: 1
  processor_nproc: 4
  processor_threads_per_core: 1
  processor_vcpus: 4
  product_name: Virtual Machine
  product_serial: 0000-0003
  product_uuid: 51e51e51-0000-4000-8000-000000000001
  product_version: Hyper-V UEFI Release v4.1
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: systemd
  swapfree_mb: 2048
  swaptotal_mb: 2048
  system: Linux
  system_capabilities: N/A
  system_capabilities_enforced: N/A
  system_vendor: Microsoft Corporation
  systemd: {features: +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified, version: 254}
  uptime_seconds: 123456
  virtualization_role: guest
  virtualization_tech_guest: [VirtualPC]
  virtualization_tech_host: []
  virtualization_type: VirtualPC
