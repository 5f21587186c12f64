# what is rare: dmidecode in place of the kernel, odd disks, mounts, interfaces and words in files
uname: [Linux, Odd.Host.example.com, 5.14.0-427.el9.armv7l, '#1 SMP', armv7l]
files:
  /dev/bcache0: ''
  /dev/dasda: ''
  /dev/dasda1: ''
  /dev/drbd1: ''
  /dev/sda: ''
  /dev/sda1: ''
  /etc/almalinux-release: 'AlmaLinux release 9.5 (Teal Serval)

    '
  /etc/iscsi/initiatorname.iscsi: |
    # InitiatorName=no
    InitiatorName = iqn.bad
    InitiatorName=iqn.1994-05.com.example:odd
    InitiatorAlias=x
  /etc/lsb-release: |
    LSB_VERSION=1
    DISTRIB_ID='Odd'
    DISTRIB_RELEASE=1.2
    DISTRIB_DESCRIPTION="An odd one"
  /etc/machine-id: |
    abc
    xyz
  /etc/mtab: |
    /dev/sda / ext4 rw,data=ordered 1 1
    rpool/data /tank zfs rw,xattr 0 0
    /dev/sda / ext4 ro 0 0
    none /x tmpfs rw 0 0
    /dev/sdb1 /none none rw 0 0
    fuse /f fuse rw 0 0
    srv:/ /n nfs rw 0 0
    10.0.0.1:6789:/ /ceph ceph rw 0 0
    overlay /o overlay rw 0 0
    /dev/loop0 /snap squashfs ro 0 0
    \\srv\share /cifs cifs rw 0 0
    LABEL=x /lbl xfs rw 0 0
    /dev/mapper/a\040b /a\011b ext4 rw 0 0
  /etc/nvme/hostnqn: |
    # c
    nqn.2014-08.org:uuid:1
    nqn.2
  /etc/os-release: |
    NAME="AlmaLinux"
    VERSION="9.5 (Teal Serval)"
    ID="almalinux"
    ID_LIKE="rhel centos fedora"
    VERSION_ID="9.5"
    PLATFORM_ID="platform:el9"
    PRETTY_NAME="AlmaLinux 9.5 (Teal Serval)"
  /etc/redhat-release: 'AlmaLinux release 9.5 (Teal Serval)

    '
  /etc/resolv.conf: "; comment\n# other\nnameserver 192.0.2.1 192.0.2.2 # inline\nNAMESERVER 1.2.3.4\n\tnameserver 192.0.2.3\ndomain  a.example\nsearch\
    \ one.example\nsearch two.example three.example\nsortlist 130.155.160.0/255.255.240.0 130.155.0.0\noptions ndots:2 timeout:1\noptions attempts:4 use-vc\
    \ inet6\noptions\nfamily inet6 inet4\nlookup file bind\n"
  /etc/selinux/config: 'SELINUX=disabled

    '
  /etc/ssh/ssh_host_dsa_key.pub: '

    '
  /etc/ssh/ssh_host_ecdsa_key.pub: 'ecdsa-sha2-nistp256 BBBB

    '
  /etc/ssh/ssh_host_rsa_key.pub: 'ssh-rsa AAAA root@h with words

    '
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'root=/dev/sda ro a=b=c x= =y quiet quiet debug=1 debug=2 debug=3 foo.bar

    '
  /proc/cpuinfo: "processor\t: 0\nmodel name\t: ARMv7 Processor rev 4 (v7l)\nBogoMIPS\t: 38.40\nFeatures\t: half thumb\n\nprocessor\t: 1\nmodel name\t:\
    \ ARMv7 Processor rev 4 (v7l)\nFeatures\t: half\n\nHardware\t: BCM2835\n"
  /proc/loadavg: '0.5 0.25 0.125 1/200 999

    '
  /proc/meminfo: |
    MemTotal:  512000 kB
    MemFree:  12000 kB
    Cached: 1000 kB
    Buffers: 10 kB
    SwapCached: 0 kB
    SwapTotal: 0 kB
    SwapFree: 0 kB
  /proc/mounts: |
    /dev/sda / ext4 rw,data=ordered 1 1
    rpool/data /tank zfs rw,xattr 0 0
    /dev/sda / ext4 ro 0 0
    none /x tmpfs rw 0 0
    /dev/sdb1 /none none rw 0 0
    fuse /f fuse rw 0 0
    srv:/ /n nfs rw 0 0
    10.0.0.1:6789:/ /ceph ceph rw 0 0
    overlay /o overlay rw 0 0
    /dev/loop0 /snap squashfs ro 0 0
    \\srv\share /cifs cifs rw 0 0
    LABEL=x /lbl xfs rw 0 0
    /dev/mapper/a\040b /a\011b ext4 rw 0 0
  /proc/self/mounts: |
    /dev/sda / ext4 rw,data=ordered 1 1
    rpool/data /tank zfs rw,xattr 0 0
    /dev/sda / ext4 ro 0 0
    none /x tmpfs rw 0 0
    /dev/sdb1 /none none rw 0 0
    fuse /f fuse rw 0 0
    srv:/ /n nfs rw 0 0
    10.0.0.1:6789:/ /ceph ceph rw 0 0
    overlay /o overlay rw 0 0
    /dev/loop0 /snap squashfs ro 0 0
    \\srv\share /cifs cifs rw 0 0
    LABEL=x /lbl xfs rw 0 0
    /dev/mapper/a\040b /a\011b ext4 rw 0 0
  /proc/sys/crypto/fips_enabled: '1'
  /proc/uptime: '3.23 3.11

    '
  /sys/class/fc_host/host0/port_name: '0x21ff

    '
  /sys/class/fc_host/host1/port_name: '0x2100

    '
  /sys/class/net/can0/address: '

    '
  /sys/class/net/can0/flags: '0x1003

    '
  /sys/class/net/can0/ifindex: '7

    '
  /sys/class/net/can0/mtu: '16

    '
  /sys/class/net/can0/operstate: 'up

    '
  /sys/class/net/can0/type: '280

    '
  /sys/class/net/eth0/address: '00:00:5E:00:53:AF

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '2

    '
  /sys/class/net/eth0/mtu: '1500

    '
  /sys/class/net/eth0/operstate: 'dormant

    '
  /sys/class/net/eth0/type: '1

    '
  /sys/class/net/ip6tnl0/address: '

    '
  /sys/class/net/ip6tnl0/flags: '0x80

    '
  /sys/class/net/ip6tnl0/ifindex: '4

    '
  /sys/class/net/ip6tnl0/mtu: '1452

    '
  /sys/class/net/ip6tnl0/operstate: 'down

    '
  /sys/class/net/ip6tnl0/type: '769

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
  /sys/class/net/macvtap0@eth0/address: '02:00:00:00:00:29

    '
  /sys/class/net/macvtap0@eth0/flags: '0x1003

    '
  /sys/class/net/macvtap0@eth0/ifindex: '8

    '
  /sys/class/net/macvtap0@eth0/mtu: '1500

    '
  /sys/class/net/macvtap0@eth0/operstate: 'up

    '
  /sys/class/net/macvtap0@eth0/type: '1

    '
  /sys/class/net/sit0/address: '

    '
  /sys/class/net/sit0/flags: '0x80

    '
  /sys/class/net/sit0/ifindex: '3

    '
  /sys/class/net/sit0/mtu: '1480

    '
  /sys/class/net/sit0/operstate: 'down

    '
  /sys/class/net/sit0/type: '776

    '
  /sys/class/net/team0/address: '02:00:00:00:00:09

    '
  /sys/class/net/team0/flags: '0x1003

    '
  /sys/class/net/team0/ifindex: '5

    '
  /sys/class/net/team0/mtu: '1500

    '
  /sys/class/net/team0/operstate: 'lowerlayerdown

    '
  /sys/class/net/team0/speed: '

    '
  /sys/class/net/team0/type: '1

    '
  /sys/class/net/vxlan-1/address: '02:00:00:00:00:19

    '
  /sys/class/net/vxlan-1/flags: '0x1103

    '
  /sys/class/net/vxlan-1/ifindex: '6

    '
  /sys/class/net/vxlan-1/mtu: '1500

    '
  /sys/class/net/vxlan-1/operstate: 'up

    '
  /sys/class/net/vxlan-1/type: '1

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/dasda1/partition: '1

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/dasda1/size: '14424288

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/dasda1/start: '192

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/queue/discard_granularity: '0

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/queue/hw_sector_size: '4096

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/queue/logical_block_size: '4096

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/queue/rotational: '0

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/removable: '0

    '
  /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/size: '14424480

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/device/model: "QEMU HARDDISK   \n"
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/device/vendor: "ATA     \n"
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/discard_granularity: '0

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/rotational: '0

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/scheduler: '[mq-deadline]

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda1/partition: '1

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda1/size: '1000

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda1/start: '0

    '
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/size: '2097152

    '
  /sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/queue/discard_granularity: '0

    '
  /sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/queue/hw_sector_size: '512

    '
  /sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/queue/logical_block_size: '512

    '
  /sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/queue/rotational: '0

    '
  /sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/removable: '0

    '
  /sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/size: '1000

    '
  /sys/devices/virtual/block/bcache0/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/bcache0/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/bcache0/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/bcache0/queue/rotational: '0

    '
  /sys/devices/virtual/block/bcache0/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/virtual/block/bcache0/removable: '0

    '
  /sys/devices/virtual/block/bcache0/size: '100

    '
  /sys/devices/virtual/block/drbd1/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/drbd1/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/drbd1/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/drbd1/queue/rotational: '0

    '
  /sys/devices/virtual/block/drbd1/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/virtual/block/drbd1/removable: '0

    '
  /sys/devices/virtual/block/drbd1/size: '2147483648

    '
  /var/lib/dbus/machine-id: 'dbus

    '
links: {/sys/block/bcache0: ../devices/virtual/block/bcache0, /sys/block/cciss!c0d0: '../devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0',
  /sys/block/dasda: ../devices/css0/0.0.0002/0.0.0200/block/dasda, /sys/block/drbd1: ../devices/virtual/block/drbd1, /sys/block/sda: '../devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda',
  /usr/bin/dnf: dnf-3, /usr/bin/yum: dnf-3}
programs: [/usr/bin/dnf-3, /usr/bin/systemctl]
directories: [/run/systemd/system, /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/holders, /sys/devices/css0/0.0.0002/0.0.0200/block/dasda/slaves, '/sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/holders',
  '/sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/slaves', '/sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/holders',
  '/sys/devices/pci0000:00/0000:00:11.0/cciss0/c0d0/block/cciss!c0d0/slaves', /sys/devices/virtual/block/bcache0/holders, /sys/devices/virtual/block/bcache0/slaves,
  /sys/devices/virtual/block/drbd1/holders, /sys/devices/virtual/block/drbd1/slaves]
commands:
  capsh --print: |
    Current: = cap_chown,cap_kill+ep
    Bounding
  dmidecode -s baseboard-serial-number: 'Not Specified

    '
  dmidecode -s bios-release-date: '1/1/2000

    '
  dmidecode -s bios-vendor: 'V

    '
  dmidecode -s chassis-type: 'Other

    '
  dmidecode -s system-manufacturer: 'QEMU

    '
  dmidecode -s system-product-name: |
    # comment
    KVM
  dmidecode -s system-uuid: 'u-u

    '
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: eth0, address: '2001:db8::1/128'}
  - {dev: eth0, address: '2001:db8::2/64'}
  - {dev: eth0, address: 169.254.1.1/16, scope: link}
  routes:
    ipv6: {dev: eth0, gateway: '2001:db8::ff', source: '2001:db8::2'}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 169.254.1.1]
    ipv6: ['::1', '2001:db8::1', '2001:db8::2']
facts:
  all_ipv4_addresses: [169.254.1.1]
  all_ipv6_addresses: ['2001:db8::1', '2001:db8::2']
  apparmor: {status: disabled}
  architecture: armv7l
  bios_date: 1/1/2000
  bios_vendor: V
  bios_version: NA
  board_asset_tag: NA
  board_name: NA
  board_serial: Not Specified
  board_vendor: NA
  board_version: NA
  can0: {device: can0, mtu: 16, active: true, type: unknown, promisc: false}
  chassis_asset_tag: NA
  chassis_serial: NA
  chassis_vendor: NA
  chassis_version: NA
  cmdline: {root: /dev/sda, ro: true, a: b=c, x: '', ? '' : y, quiet: true, debug: '3', foo.bar: true}
  default_ipv4: {}
  default_ipv6: {interface: eth0, address: '2001:db8::2', gateway: '2001:db8::ff', macaddress: '00:00:5E:00:53:AF', mtu: 1500, type: ether, prefix: '64',
    scope: global}
  device_links:
    ids: {}
    labels: {}
    paths: {}
    uuids: {}
    masters: {}
  devices:
    bcache0:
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
      sectors: 100
      sectorsize: '512'
      size: 50.00 KB
      host: ''
      holders: []
      partitions: {}
    cciss!c0d0:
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
      sectors: 1000
      sectorsize: '512'
      size: 500.00 KB
      host: ''
      holders: []
      partitions: {}
    dasda:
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
      sectors: 1803060
      sectorsize: '4096'
      size: 6.88 GB
      host: ''
      holders: []
      partitions:
        dasda1:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: []
          start: '192'
          sectors: 14424288
          sectorsize: 512
          size: 6.88 GB
          uuid: null
          holders: []
    drbd1:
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
      sectors: 2147483648
      sectorsize: '512'
      size: 1.00 TB
      host: ''
      holders: []
      partitions: {}
    sda:
      virtual: 1
      links:
        ids: []
        labels: []
        masters: []
        paths: []
        uuids: []
      vendor: ATA
      model: QEMU HARDDISK
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '0'
      scheduler_mode: mq-deadline
      sectors: 2097152
      sectorsize: '512'
      size: 1.00 GB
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
          start: '0'
          sectors: 1000
          sectorsize: 512
          size: 500.00 KB
          uuid: null
          holders: []
  distribution: AlmaLinux
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/redhat-release
  distribution_file_variety: RedHat
  distribution_major_version: '9'
  distribution_release: Teal Serval
  distribution_version: '9.5'
  dns:
    nameservers: [192.0.2.1, 192.0.2.2, '#', inline, 192.0.2.3]
    domain: a.example
    search: [two.example, three.example]
    sortlist: [130.155.160.0/255.255.240.0, 130.155.0.0]
    options: {}
  eth0:
    device: eth0
    macaddress: 00:00:5E:00:53:AF
    mtu: 1500
    active: true
    type: ether
    promisc: false
    ipv6:
    - {address: '2001:db8::1', prefix: '128', scope: global}
    - {address: '2001:db8::2', prefix: '64', scope: global}
    ipv4: {address: 169.254.1.1, broadcast: '', netmask: 255.255.0.0, network: 169.254.0.0, prefix: '16'}
  fibre_channel_wwn: [21ff, '2100']
  fips: true
  form_factor: Other
  hostname: Odd
  hostnqn: nqn.2014-08.org:uuid:1
  interfaces: [can0, eth0, ip6tnl0, lo, macvtap0@eth0, sit0, team0, vxlan-1]
  ip6tnl0: {device: ip6tnl0, mtu: 1452, active: false, type: unknown, promisc: false}
  iscsi_iqn: iqn.1994-05.com.example:odd
  kernel: 5.14.0-427.el9.armv7l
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
  loadavg: {1m: 0.5, 5m: 0.25, 15m: 0.125}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 169.254.1.1]
    ipv6: ['::1', '2001:db8::1', '2001:db8::2']
  lsb: {id: Odd, release: '1.2', description: An odd one, major_release: '1'}
  lvm: N/A
  machine: armv7l
  machine_id: dbus
  macvtap0@eth0: {device: macvtap0@eth0, macaddress: '02:00:00:00:00:29', mtu: 1500, active: true, type: ether, promisc: false}
  memfree_mb: 11
  memory_mb:
    real: {total: 500, used: 489, free: 11}
    nocache: {free: 11, used: 489}
    swap: {total: 0, free: 0, used: 0, cached: 0}
  memtotal_mb: 500
  mounts:
  - {mount: /, device: /dev/sda, fstype: ext4, options: ro, dump: 0, passno: 0, uuid: N/A}
  - {mount: /n, device: 'srv:/', fstype: nfs, options: rw, dump: 0, passno: 0, uuid: N/A}
  - {mount: /ceph, device: '10.0.0.1:6789:/', fstype: ceph, options: rw, dump: 0, passno: 0, uuid: N/A}
  - {mount: /snap, device: /dev/loop0, fstype: squashfs, options: ro, dump: 0, passno: 0, uuid: N/A}
  - {mount: /cifs, device: \\srv\share, fstype: cifs, options: rw, dump: 0, passno: 0, uuid: N/A}
  - {mount: "/a\tb", device: /dev/mapper/a b, fstype: ext4, options: rw, dump: 0, passno: 0, uuid: N/A}
  nodename: Odd.Host.example.com
  os_family: RedHat
  pkg_mgr: dnf
  proc_cmdline:
    root: /dev/sda
    ro: true
    a: b=c
    x: ''
    ? ''
    : y
    quiet: true
    debug: ['1', '2', '3']
    foo.bar: true
  processor: ['0', ARMv7 Processor rev 4 (v7l), '1', ARMv7 Processor rev 4 (v7l)]
  processor_cores: 1
  processor_count: 2
  processor_nproc: 2
  processor_threads_per_core: 1
  processor_vcpus: 2
  product_name: KVM
  product_serial: NA
  product_uuid: u-u
  product_version: NA
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: systemd
  sit0: {device: sit0, mtu: 1480, active: false, type: unknown, promisc: false}
  ssh_host_key_ecdsa_public: BBBB
  ssh_host_key_ecdsa_public_keytype: ecdsa-sha2-nistp256
  ssh_host_key_rsa_public: AAAA
  ssh_host_key_rsa_public_keytype: ssh-rsa
  swapfree_mb: 0
  swaptotal_mb: 0
  system: Linux
  system_capabilities: [cap_chown, cap_kill+ep]
  system_capabilities_enforced: 'True'
  system_vendor: QEMU
  team0: {device: team0, macaddress: '02:00:00:00:00:09', mtu: 1500, active: true, type: ether, promisc: false}
  uptime_seconds: 3
  virtualization_role: NA
  virtualization_tech_guest: []
  virtualization_tech_host: []
  virtualization_type: NA
  vxlan_1: {device: vxlan-1, macaddress: '02:00:00:00:00:19', mtu: 1500, active: true, type: ether, promisc: true}
