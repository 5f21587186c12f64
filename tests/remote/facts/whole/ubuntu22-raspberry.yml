# a Raspberry Pi: ARM, no DMI, SD card
uname: [Linux, pi, 5.15.0-1061-raspi, '#64-Ubuntu SMP PREEMPT', aarch64]
files:
  /dev/loop0: ''
  /dev/loop1: ''
  /dev/mmcblk0: ''
  /dev/mmcblk0p1: ''
  /dev/mmcblk0p2: ''
  /dev/ram0: ''
  /etc/debian_version: 'bookworm/sid

    '
  /etc/lsb-release: |
    DISTRIB_ID=Ubuntu
    DISTRIB_RELEASE=22.04
    DISTRIB_CODENAME=jammy
    DISTRIB_DESCRIPTION="Ubuntu 22.04.4 LTS"
  /etc/machine-id: 'aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa

    '
  /etc/mtab: |
    /dev/mmcblk0p2 / ext4 rw,relatime 0 0
    /dev/mmcblk0p1 /boot/firmware vfat rw 0 0
    /dev/loop0 /snap/core/1 squashfs ro,nodev 0 0
  /etc/os-release: |
    PRETTY_NAME="Ubuntu 22.04.4 LTS"
    NAME="Ubuntu"
    VERSION_ID="22.04"
    VERSION="22.04.4 LTS (Jammy Jellyfish)"
    VERSION_CODENAME=jammy
    ID=ubuntu
    ID_LIKE=debian
    UBUNTU_CODENAME=jammy
  /etc/resolv.conf: 'nameserver 127.0.0.53

    '
  /proc/1/comm: 'systemd

    '
  /proc/cmdline: 'coherent_pool=1M 8250.nr_uarts=0 snd_bcm2835.enable_hdmi=1 console=serial0,115200 dwc_otg.lpm_enable=0 console=tty1 root=LABEL=writable
    rootfstype=ext4 rootwait fixrtc quiet splash

    '
  /proc/cpuinfo: "processor\t: 0\nBogoMIPS\t: 243.75\nFeatures\t: fp asimd evtstrm aes pmull sha1 sha2 crc32 atomics\nCPU implementer\t: 0x41\nCPU architecture:\
    \ 8\nCPU variant\t: 0x3\nCPU part\t: 0xd08\nCPU revision\t: 1\n\nprocessor\t: 1\nBogoMIPS\t: 243.75\nFeatures\t: fp asimd evtstrm aes pmull sha1 sha2\
    \ crc32 atomics\nCPU implementer\t: 0x41\nCPU architecture: 8\nCPU variant\t: 0x3\nCPU part\t: 0xd08\nCPU revision\t: 1\n\nprocessor\t: 2\nBogoMIPS\t\
    : 243.75\nFeatures\t: fp asimd evtstrm aes pmull sha1 sha2 crc32 atomics\nCPU implementer\t: 0x41\nCPU architecture: 8\nCPU variant\t: 0x3\nCPU part\t\
    : 0xd08\nCPU revision\t: 1\n\nprocessor\t: 3\nBogoMIPS\t: 243.75\nFeatures\t: fp asimd evtstrm aes pmull sha1 sha2 crc32 atomics\nCPU implementer\t\
    : 0x41\nCPU architecture: 8\nCPU variant\t: 0x3\nCPU part\t: 0xd08\nCPU revision\t: 1\n\nHardware\t: BCM2835\nRevision\t: d03114\nSerial\t\t: 10000000abcdef01\n\
    Model\t\t: Raspberry Pi 4 Model B Rev 1.4\n"
  /proc/loadavg: '0.2 0.1 0.0 1/200 999

    '
  /proc/meminfo: |
    MemTotal:        7998000 kB
    MemFree:         7000000 kB
    MemAvailable:    7500000 kB
    Buffers:           30000 kB
    Cached:           500000 kB
    SwapCached:            0 kB
    Active:             1000 kB
    SwapTotal:             0 kB
    SwapFree:              0 kB
    Dirty:                 4 kB
    HugePages_Total:       0
    Hugepagesize:       2048 kB
  /proc/mounts: |
    /dev/mmcblk0p2 / ext4 rw,relatime 0 0
    /dev/mmcblk0p1 /boot/firmware vfat rw 0 0
    /dev/loop0 /snap/core/1 squashfs ro,nodev 0 0
  /proc/self/mounts: |
    /dev/mmcblk0p2 / ext4 rw,relatime 0 0
    /dev/mmcblk0p1 /boot/firmware vfat rw 0 0
    /dev/loop0 /snap/core/1 squashfs ro,nodev 0 0
  /proc/uptime: '1000.23 1000.11

    '
  /sys/class/net/eth0/address: 'dc:a6:32:01:02:03

    '
  /sys/class/net/eth0/flags: '0x1003

    '
  /sys/class/net/eth0/ifindex: '2

    '
  /sys/class/net/eth0/mtu: '1500

    '
  /sys/class/net/eth0/operstate: 'down

    '
  /sys/class/net/eth0/speed: '-1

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
  /sys/class/net/wlan0/address: 'dc:a6:32:01:02:04

    '
  /sys/class/net/wlan0/flags: '0x1003

    '
  /sys/class/net/wlan0/ifindex: '3

    '
  /sys/class/net/wlan0/mtu: '1500

    '
  /sys/class/net/wlan0/operstate: 'up

    '
  /sys/class/net/wlan0/type: '1

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/device/serial: '0x1a2b3c4d

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/device/type: 'SD

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/mmcblk0p1/partition: '1

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/mmcblk0p1/size: '524288

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/mmcblk0p1/start: '2048

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/mmcblk0p2/partition: '2

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/mmcblk0p2/size: '61807583

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/mmcblk0p2/start: '526336

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/queue/discard_granularity: '0

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/queue/hw_sector_size: '512

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/queue/logical_block_size: '512

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/queue/rotational: '0

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/removable: '0

    '
  /sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/size: '62333952

    '
  /sys/devices/virtual/block/loop0/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/loop0/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/loop0/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/loop0/queue/rotational: '0

    '
  /sys/devices/virtual/block/loop0/queue/scheduler: 'none

    '
  /sys/devices/virtual/block/loop0/removable: '0

    '
  /sys/devices/virtual/block/loop0/size: '0

    '
  /sys/devices/virtual/block/loop1/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/loop1/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/loop1/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/loop1/queue/rotational: '0

    '
  /sys/devices/virtual/block/loop1/queue/scheduler: 'none

    '
  /sys/devices/virtual/block/loop1/removable: '0

    '
  /sys/devices/virtual/block/loop1/size: '129600

    '
  /sys/devices/virtual/block/ram0/queue/discard_granularity: '0

    '
  /sys/devices/virtual/block/ram0/queue/hw_sector_size: '512

    '
  /sys/devices/virtual/block/ram0/queue/logical_block_size: '512

    '
  /sys/devices/virtual/block/ram0/queue/rotational: '0

    '
  /sys/devices/virtual/block/ram0/queue/scheduler: 'none [mq-deadline] kyber

    '
  /sys/devices/virtual/block/ram0/removable: '0

    '
  /sys/devices/virtual/block/ram0/size: '8192

    '
  /sys/kernel/security/apparmor/profiles: ''
links: {/dev/disk/by-label/system-boot: ../../mmcblk0p1, /dev/disk/by-label/writable: ../../mmcblk0p2, /dev/disk/by-uuid/4D3B-86C0: ../../mmcblk0p1, /dev/disk/by-uuid/79af43d1-801b-4c28-81d5-724c930bcc83: ../../mmcblk0p2,
  /sbin/init: /lib/systemd/systemd, /sys/block/loop0: ../devices/virtual/block/loop0, /sys/block/loop1: ../devices/virtual/block/loop1, /sys/block/mmcblk0: '../devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0',
  /sys/block/ram0: ../devices/virtual/block/ram0}
programs: [/usr/bin/apt, /usr/bin/apt-get, /usr/bin/dpkg, /usr/bin/systemctl]
directories: [/run/systemd/system, '/sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/holders', '/sys/devices/platform/emmc2bus/fe340000.mmc/mmc_host/mmc0/mmc0:aaaa/mmcblk0/slaves',
  /sys/devices/virtual/block/loop0/holders, /sys/devices/virtual/block/loop0/slaves, /sys/devices/virtual/block/loop1/holders, /sys/devices/virtual/block/loop1/slaves,
  /sys/devices/virtual/block/ram0/holders, /sys/devices/virtual/block/ram0/slaves]
commands:
  systemctl --version: |
    systemd 249 (249-11ubuntu3)
    +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified
netlink:
  addresses:
  - {dev: lo, address: 127.0.0.1/8, scope: host}
  - {dev: lo, address: '::1/128', scope: host}
  - {dev: wlan0, address: 192.168.178.40/24, broadcast: 192.168.178.255}
  - {dev: wlan0, address: '2001:db8:40::40/64'}
  routes:
    ipv4: {dev: wlan0, gateway: 192.168.178.1, source: 192.168.178.40}
    ipv6: {dev: wlan0, gateway: 'fe80::1', source: '2001:db8:40::40'}
  local:
    ipv4: [127.0.0.0/8, 127.0.0.1, 192.168.178.40]
    ipv6: ['::1', '2001:db8:40::40']
facts:
  all_ipv4_addresses: [192.168.178.40]
  all_ipv6_addresses: ['2001:db8:40::40']
  apparmor: {status: enabled}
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
  cmdline: {coherent_pool: 1M, 8250.nr_uarts: '0', snd_bcm2835.enable_hdmi: '1', console: tty1, dwc_otg.lpm_enable: '0', root: LABEL=writable, rootfstype: ext4,
    rootwait: true, fixrtc: true, quiet: true, splash: true}
  default_ipv4: {interface: wlan0, address: 192.168.178.40, gateway: 192.168.178.1, macaddress: 'dc:a6:32:01:02:04', mtu: 1500, type: ether, broadcast: 192.168.178.255,
    netmask: 255.255.255.0, network: 192.168.178.0, prefix: '24', alias: wlan0}
  default_ipv6: {interface: wlan0, address: '2001:db8:40::40', gateway: 'fe80::1', macaddress: 'dc:a6:32:01:02:04', mtu: 1500, type: ether, prefix: '64',
    scope: global}
  device_links:
    ids: {}
    labels:
      mmcblk0p1: [system-boot]
      mmcblk0p2: [writable]
    paths: {}
    uuids:
      mmcblk0p1: [4D3B-86C0]
      mmcblk0p2: [79af43d1-801b-4c28-81d5-724c930bcc83]
    masters: {}
  devices:
    loop0:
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
      sectors: 0
      sectorsize: '512'
      size: 0.00 Bytes
      host: ''
      holders: []
      partitions: {}
    loop1:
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
      sectors: 129600
      sectorsize: '512'
      size: 63.28 MB
      host: ''
      holders: []
      partitions: {}
    mmcblk0:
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
      sectors: 62333952
      sectorsize: '512'
      size: 29.72 GB
      host: ''
      holders: []
      partitions:
        mmcblk0p1:
          links:
            ids: []
            labels: [system-boot]
            masters: []
            paths: []
            uuids: [4D3B-86C0]
          start: '2048'
          sectors: 524288
          sectorsize: 512
          size: 256.00 MB
          uuid: 4D3B-86C0
          holders: []
        mmcblk0p2:
          links:
            ids: []
            labels: [writable]
            masters: []
            paths: []
            uuids: [79af43d1-801b-4c28-81d5-724c930bcc83]
          start: '526336'
          sectors: 61807583
          sectorsize: 512
          size: 29.47 GB
          uuid: 79af43d1-801b-4c28-81d5-724c930bcc83
          holders: []
      serial: '0x1a2b3c4d'
    ram0:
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
      sectors: 8192
      sectorsize: '512'
      size: 4.00 MB
      host: ''
      holders: []
      partitions: {}
  distribution: Ubuntu
  distribution_cpe_name: null
  distribution_file_parsed: true
  distribution_file_path: /etc/os-release
  distribution_file_variety: Debian
  distribution_major_version: '22'
  distribution_release: jammy
  distribution_version: '22.04'
  dns:
    nameservers: [127.0.0.53]
  eth0: {device: eth0, macaddress: 'dc:a6:32:01:02:03', mtu: 1500, active: false, type: ether, speed: -1, promisc: false}
  fibre_channel_wwn: []
  fips: false
  form_factor: NA
  hostname: pi
  hostnqn: ''
  interfaces: [eth0, lo, wlan0]
  iscsi_iqn: ''
  kernel: 5.15.0-1061-raspi
  kernel_version: '#64-Ubuntu SMP PREEMPT'
  lo:
    device: lo
    mtu: 65536
    active: true
    type: loopback
    promisc: false
    ipv4: {address: 127.0.0.1, broadcast: '', netmask: 255.0.0.0, network: 127.0.0.0, prefix: '8'}
    ipv6:
    - {address: '::1', prefix: '128', scope: host}
  loadavg: {1m: 0.2, 5m: 0.1, 15m: 0.0}
  local: {}
  locally_reachable_ips:
    ipv4: [127.0.0.0/8, 127.0.0.1, 192.168.178.40]
    ipv6: ['::1', '2001:db8:40::40']
  lsb: {id: Ubuntu, release: '22.04', description: Ubuntu 22.04.4 LTS, codename: jammy, major_release: '22'}
  lvm: N/A
  machine: aarch64
  machine_id: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa
  memfree_mb: 6835
  memory_mb:
    real: {total: 7810, used: 975, free: 6835}
    nocache: {free: 7352, used: 458}
    swap: {total: 0, free: 0, used: 0, cached: 0}
  memtotal_mb: 7810
  mounts:
  - {mount: /, device: /dev/mmcblk0p2, fstype: ext4, options: 'rw,relatime', dump: 0, passno: 0, uuid: 79af43d1-801b-4c28-81d5-724c930bcc83}
  - {mount: /boot/firmware, device: /dev/mmcblk0p1, fstype: vfat, options: rw, dump: 0, passno: 0, uuid: 4D3B-86C0}
  - {mount: /snap/core/1, device: /dev/loop0, fstype: squashfs, options: 'ro,nodev', dump: 0, passno: 0, uuid: N/A}
  nodename: pi
  os_family: Debian
  pkg_mgr: apt
  proc_cmdline:
    coherent_pool: 1M
    8250.nr_uarts: '0'
    snd_bcm2835.enable_hdmi: '1'
    console: ['serial0,115200', tty1]
    dwc_otg.lpm_enable: '0'
    root: LABEL=writable
    rootfstype: ext4
    rootwait: true
    fixrtc: true
    quiet: true
    splash: true
  processor: ['0', '1', '2', '3']
  processor_cores: 1
  processor_count: 4
  processor_nproc: 4
  processor_threads_per_core: 1
  processor_vcpus: 4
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
  systemd: {features: +PAM +AUDIT +SELINUX -APPARMOR +IMA +SMACK +SECCOMP default-hierarchy=unified, version: 249}
  uptime_seconds: 1000
  virtualization_role: NA
  virtualization_tech_guest: []
  virtualization_tech_host: []
  virtualization_type: NA
  wlan0:
    device: wlan0
    macaddress: dc:a6:32:01:02:04
    mtu: 1500
    active: true
    type: ether
    promisc: false
    ipv4: {address: 192.168.178.40, broadcast: 192.168.178.255, netmask: 255.255.255.0, network: 192.168.178.0, prefix: '24'}
    ipv6:
    - {address: '2001:db8:40::40', prefix: '64', scope: global}
