# an ARM instance of EC2
uname: [Linux, ip-10-0-0-5, 6.8.0-1021-aws, "#23-Ubuntu SMP", aarch64]
files:
  /etc/os-release: |
    PRETTY_NAME="Ubuntu 24.04.2 LTS"
    NAME="Ubuntu"
    VERSION_ID="24.04"
    VERSION="24.04.2 LTS (Noble Numbat)"
    VERSION_CODENAME=noble
    ID=ubuntu
    ID_LIKE=debian
  /etc/debian_version: |
    trixie/sid
  /etc/lsb-release: |
    DISTRIB_ID=Ubuntu
    DISTRIB_RELEASE=24.04
    DISTRIB_CODENAME=noble
    DISTRIB_DESCRIPTION="Ubuntu 24.04.2 LTS"
  /proc/1/comm: |
    systemd
  /proc/cpuinfo: |
    processor	: 0
    BogoMIPS	: 243.75
    Features	: fp asimd evtstrm aes
    CPU implementer	: 0x41
    CPU architecture: 8
    CPU variant	: 0x3
    CPU part	: 0xd0c
    CPU revision	: 1

    processor	: 1
    BogoMIPS	: 243.75
    Features	: fp asimd evtstrm aes
    CPU implementer	: 0x41
    CPU architecture: 8
    CPU variant	: 0x3
    CPU part	: 0xd0c
    CPU revision	: 1
  /proc/meminfo: |
    MemTotal:       16265372 kB
    MemFree:         8123456 kB
    MemAvailable:   12000000 kB
    Buffers:          204800 kB
    Cached:          3145728 kB
    SwapCached:         1024 kB
    SwapTotal:       0 kB
    SwapFree:        0 kB
    HugePages_Total:       0
  /proc/uptime: |
    12.5 3.0
  /proc/cmdline: |
    BOOT_IMAGE=/vmlinuz root=PARTUUID=abc ro console=ttyS0 nvme_core.io_timeout=4294967295
  /sys/kernel/security/apparmor/profiles: ""
  /etc/resolv.conf: |
    nameserver 127.0.0.53
    options edns0 trust-ad
    search eu-west-1.compute.internal
  /proc/self/mounts: |
    /dev/root / ext4 rw,relatime,discard 0 0
    /dev/nvme0n1p15 /boot/efi vfat rw 0 0
  /etc/mtab: |
    /dev/root / ext4 rw,relatime,discard 0 0
    /dev/nvme0n1p15 /boot/efi vfat rw 0 0
  /proc/loadavg: |
    0.00 0.01 0.05 1/100 77
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/size: |
    16777216
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/removable: |
    0
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/queue/rotational: |
    0
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/queue/scheduler: |
    [none] mq-deadline
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/queue/logical_block_size: |
    512
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/queue/discard_granularity: |
    0
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/device/model: |
    Amazon Elastic Block Store
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/device/serial: |
    vol0123456789abcdef0
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/nvme0n1p1/partition: |
    1
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/nvme0n1p1/start: |
    227328
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/nvme0n1p1/size: |
    16549855
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/nvme0n1p15/partition: |
    1
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/nvme0n1p15/start: |
    2048
  /sys/devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1/nvme0n1p15/size: |
    225280
  /sys/class/net/lo/address: |
    00:00:00:00:00:00
  /sys/class/net/lo/mtu: |
    65536
  /sys/class/net/lo/operstate: |
    unknown
  /sys/class/net/lo/type: |
    772
  /sys/class/net/lo/flags: |
    0x9
  /sys/class/net/ens5/address: |
    0a:11:22:33:44:55
  /sys/class/net/ens5/mtu: |
    9001
  /sys/class/net/ens5/operstate: |
    up
  /sys/class/net/ens5/type: |
    1
  /sys/class/net/ens5/flags: |
    0x1003
  /sys/devices/virtual/dmi/id/bios_date: |
    11/1/2018
  /sys/devices/virtual/dmi/id/bios_vendor: |
    Amazon EC2
  /sys/devices/virtual/dmi/id/bios_version: |
    1.0
  /sys/devices/virtual/dmi/id/chassis_type: |
    1
  /sys/devices/virtual/dmi/id/chassis_vendor: |
    Amazon EC2
  /sys/devices/virtual/dmi/id/product_name: |
    t4g.small
  /sys/devices/virtual/dmi/id/sys_vendor: |
    Amazon EC2
  /sys/devices/virtual/dmi/id/product_uuid: |
    ec2e1916-9099-7caf-fd21-012345abcdef
  /sys/devices/virtual/dmi/id/board_asset_tag: |
    i-0123456789abcdef0
programs: [/usr/bin/apt-get, /usr/bin/dpkg, /usr/bin/systemctl]
links:
  /sys/block/nvme0n1: ../devices/pci0000:00/0000:00:04.0/nvme/nvme0/block/nvme0n1
  /sbin/init: /lib/systemd/systemd
directories: [/run/systemd/system]
facts:
  apparmor: {status: enabled}
  system_capabilities_enforced: N/A
  system_capabilities: N/A
  cmdline: {BOOT_IMAGE: /vmlinuz, root: PARTUUID=abc, ro: true, console: ttyS0, nvme_core.io_timeout: '4294967295'}
  proc_cmdline: {BOOT_IMAGE: /vmlinuz, root: PARTUUID=abc, ro: true, console: ttyS0, nvme_core.io_timeout: '4294967295'}
  distribution: Ubuntu
  distribution_release: noble
  distribution_version: '24.04'
  distribution_major_version: '24'
  os_family: Debian
  distribution_file_path: /etc/os-release
  distribution_file_variety: Debian
  dns:
    nameservers: [127.0.0.53]
    options: {edns0: true, trust-ad: true}
    search: [eu-west-1.compute.internal]
  fips: false
  lsb: {id: Ubuntu, release: '24.04', description: Ubuntu 24.04.2 LTS, codename: noble, major_release: '24'}
  pkg_mgr: apt
  system: Linux
  kernel: 6.8.0-1021-aws
  kernel_version: '#23-Ubuntu SMP'
  machine: aarch64
  nodename: ip-10-0-0-5
  hostname: ip-10-0-0-5
  architecture: aarch64
  userspace_bits: '64'
  selinux: {status: disabled}
  selinux_python_present: true
  service_mgr: systemd
  loadavg: {1m: 0.0, 5m: 0.01, 15m: 0.05}
  iscsi_iqn: ''
  fibre_channel_wwn: []
  hostnqn: ''
  virtualization_type: kvm
  virtualization_role: guest
  virtualization_tech_guest: [kvm]
  virtualization_tech_host: []
  all_ipv4_addresses: []
  all_ipv6_addresses: []
  interfaces: [ens5, lo]
  ens5: {device: ens5, macaddress: '0a:11:22:33:44:55', mtu: 9001, active: true, type: ether, promisc: false}
  lo: {device: lo, mtu: 65536, active: true, type: loopback, promisc: false}
  processor: ['0', '1']
  processor_count: 2
  processor_cores: 1
  processor_threads_per_core: 1
  processor_vcpus: 2
  processor_nproc: 2
  memtotal_mb: 15884
  memfree_mb: 7933
  swaptotal_mb: 0
  swapfree_mb: 0
  memory_mb:
    real: {total: 15884, used: 7951, free: 7933}
    nocache: {free: 11205, used: 4679}
    swap: {total: 0, free: 0, used: 0, cached: 1}
  bios_date: 11/1/2018
  bios_vendor: Amazon EC2
  bios_version: '1.0'
  board_asset_tag: i-0123456789abcdef0
  board_name: NA
  board_serial: NA
  board_vendor: NA
  board_version: NA
  chassis_asset_tag: NA
  chassis_serial: NA
  chassis_vendor: Amazon EC2
  chassis_version: NA
  form_factor: Other
  product_name: t4g.small
  product_serial: NA
  product_uuid: ec2e1916-9099-7caf-fd21-012345abcdef
  product_version: NA
  system_vendor: Amazon EC2
  uptime_seconds: 12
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
      support_discard: '0'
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
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: []
          start: '227328'
          sectors: 16549855
          sectorsize: 512
          size: 7.89 GB
          uuid: null
          holders: []
        nvme0n1p15:
          links:
            ids: []
            labels: []
            masters: []
            paths: []
            uuids: []
          start: '2048'
          sectors: 225280
          sectorsize: 512
          size: 110.00 MB
          uuid: null
          holders: []
      serial: vol0123456789abcdef0
  device_links:
    ids: {}
    labels: {}
    paths: {}
    uuids: {}
    masters: {}
  lvm: N/A
  mounts:
  - {mount: /, device: /dev/root, fstype: ext4, options: 'rw,relatime,discard', dump: 0, passno: 0, uuid: N/A}
  - {mount: /boot/efi, device: /dev/nvme0n1p15, fstype: vfat, options: rw, dump: 0, passno: 0, uuid: N/A}
absent: [userspace_architecture, flags, distribution_minor_version]
