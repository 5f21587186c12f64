# a server of two sockets under VMware with SELinux in FIPS mode, LVM and NFS
uname: [Linux, web1.example.com, 5.14.0-427.el9.x86_64, "#1 SMP PREEMPT_DYNAMIC Wed May 1 00:00:00 UTC 2024", x86_64]
files:
  /etc/os-release: |
    NAME="Rocky Linux"
    VERSION="9.4 (Blue Onyx)"
    ID="rocky"
    ID_LIKE="rhel centos fedora"
    VERSION_ID="9.4"
    PLATFORM_ID="platform:el9"
  /etc/redhat-release: |
    Rocky Linux release 9.4 (Blue Onyx)
  /proc/1/comm: |
    systemd
  /proc/cpuinfo: |
    processor	: 0
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 0
    siblings	: 4
    core id		: 0
    cpu cores	: 2
    flags		: fpu vme de pse tsc

    processor	: 1
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 0
    siblings	: 4
    core id		: 1
    cpu cores	: 2
    flags		: fpu vme de pse tsc

    processor	: 2
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 0
    siblings	: 4
    core id		: 0
    cpu cores	: 2
    flags		: fpu vme de pse tsc

    processor	: 3
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 0
    siblings	: 4
    core id		: 1
    cpu cores	: 2
    flags		: fpu vme de pse tsc

    processor	: 4
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 1
    siblings	: 4
    core id		: 0
    cpu cores	: 2
    flags		: fpu vme de pse tsc

    processor	: 5
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 1
    siblings	: 4
    core id		: 1
    cpu cores	: 2
    flags		: fpu vme de pse tsc

    processor	: 6
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 1
    siblings	: 4
    core id		: 0
    cpu cores	: 2
    flags		: fpu vme de pse tsc

    processor	: 7
    vendor_id	: GenuineIntel
    cpu family	: 6
    model		: 85
    model name	: Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz
    physical id	: 1
    siblings	: 4
    core id		: 1
    cpu cores	: 2
    flags		: fpu vme de pse tsc
  /proc/meminfo: |
    MemTotal:       16265372 kB
    MemFree:         8123456 kB
    MemAvailable:   12000000 kB
    Buffers:          204800 kB
    Cached:          3145728 kB
    SwapCached:         1024 kB
    SwapTotal:       4194300 kB
    SwapFree:        4194300 kB
    HugePages_Total:       0
  /proc/uptime: |
    86461.23 172000.00
  /proc/cmdline: |
    BOOT_IMAGE=(hd0,msdos1)/vmlinuz-5.14.0 root=/dev/mapper/rl-root ro console=tty0 console=ttyS0,115200n8 crashkernel=1G-4G:192M rd.lvm.lv=rl/root rhgb quiet
  /proc/sys/crypto/fips_enabled: |
    1
  /sys/fs/selinux/enforce: "1"
  /sys/fs/selinux/policyvers: "33"
  /etc/selinux/config: |
    # comment
    SELINUX=enforcing
    SELINUXTYPE=targeted
  /etc/resolv.conf: |
    # made by NetworkManager
    search example.com corp.example.com
    nameserver 192.0.2.53
    nameserver 2001:db8::53
    options timeout:2 attempts:3 rotate
  /etc/machine-id: |
    0123456789abcdef0123456789abcdef
  /proc/self/mounts: |
    proc /proc proc rw,nosuid 0 0
    /dev/mapper/rl-root / xfs rw,seclabel,relatime,attr2 0 0
    /dev/sda1 /boot xfs rw,seclabel,relatime 0 0
    tmpfs /run tmpfs rw 0 0
    nfs.example.com:/export/my\040data /mnt/my\040data nfs4 rw,vers=4.2 0 0
  /etc/mtab: |
    /dev/mapper/rl-root / xfs rw,seclabel,relatime,attr2 0 0
    /dev/sda1 /boot xfs rw,seclabel,relatime 0 0
    nfs.example.com:/export/my\040data /mnt/my\040data nfs4 rw,vers=4.2 0 0
  /etc/iscsi/initiatorname.iscsi: |
    ## comment
    InitiatorName=iqn.1994-05.com.redhat:abcdef
  /etc/ssh/ssh_host_ed25519_key.pub: |
    ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIExample root@box
  /proc/loadavg: |
    0.10 0.20 0.30 1/200 999
  /etc/nvme/hostnqn: |
    nqn.2014-08.org.nvmexpress:uuid:12345678
  /sys/class/fc_host/host1/port_name: |
    0x21000024ff123456
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/size: |
    209715200
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/removable: |
    0
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/rotational: |
    1
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/scheduler: |
    none [mq-deadline] kyber
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/logical_block_size: |
    512
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/queue/discard_granularity: |
    0
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/device/model: |
    Virtual disk
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/device/vendor: |
    VMware
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda1/partition: |
    1
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda1/start: |
    2048
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda1/size: |
    2097152
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda2/partition: |
    1
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda2/start: |
    2099200
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda2/size: |
    207616000
  /sys/devices/virtual/block/dm-0/size: |
    188743680
  /sys/devices/virtual/block/dm-0/removable: |
    0
  /sys/devices/virtual/block/dm-0/queue/rotational: |
    1
  /sys/devices/virtual/block/dm-0/queue/scheduler: |
    none [mq-deadline] kyber
  /sys/devices/virtual/block/dm-0/queue/logical_block_size: |
    512
  /sys/devices/virtual/block/dm-0/queue/discard_granularity: |
    0
  /sys/devices/virtual/block/dm-0/dm/name: |
    rl-root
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
  /sys/class/net/ens192/address: |
    00:50:56:ab:cd:ef
  /sys/class/net/ens192/mtu: |
    1500
  /sys/class/net/ens192/operstate: |
    up
  /sys/class/net/ens192/type: |
    1
  /sys/class/net/ens192/flags: |
    0x1003
  /sys/class/net/ens192/speed: |
    10000
  /sys/devices/virtual/dmi/id/bios_date: |
    12/12/2018
  /sys/devices/virtual/dmi/id/bios_vendor: |
    Phoenix Technologies LTD
  /sys/devices/virtual/dmi/id/bios_version: |
    6.00
  /sys/devices/virtual/dmi/id/board_asset_tag: |
    NA
  /sys/devices/virtual/dmi/id/board_name: |
    440BX Desktop Reference Platform
  /sys/devices/virtual/dmi/id/board_vendor: |
    Intel Corporation
  /sys/devices/virtual/dmi/id/board_version: |
    None
  /sys/devices/virtual/dmi/id/chassis_asset_tag: |
    No Asset Tag
  /sys/devices/virtual/dmi/id/chassis_type: |
    1
  /sys/devices/virtual/dmi/id/chassis_vendor: |
    No Enclosure
  /sys/devices/virtual/dmi/id/chassis_version: |
    N/A
  /sys/devices/virtual/dmi/id/product_name: |
    VMware Virtual Platform
  /sys/devices/virtual/dmi/id/product_version: |
    None
  /sys/devices/virtual/dmi/id/product_serial: |
    VMware-42 0a
  /sys/devices/virtual/dmi/id/product_uuid: |
    0a0b0c0d-0000-0000-0000-000000000001
  /sys/devices/virtual/dmi/id/sys_vendor: |
    VMware, Inc.
  /sys/devices/virtual/dmi/id/chassis_serial: |
    None
  /sys/devices/virtual/dmi/id/board_serial: |
    None
  /dev/dm-0: ""
  /dev/sda1: ""
programs: [/usr/bin/dnf-3, /usr/bin/systemctl]
links:
  /usr/bin/dnf: dnf-3
  /usr/bin/yum: dnf-3
  /sys/block/sda: ../devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda
  /sys/block/dm-0: ../devices/virtual/block/dm-0
  /sys/devices/pci0000:00/0000:00:10.0/host0/target0:0:0/0:0:0:0/block/sda/sda2/holders/dm-0: ../../../x
  /sys/devices/virtual/block/dm-0/slaves/sda2: ../x
  /dev/disk/by-uuid/11111111-2222-3333-4444-555555555555: ../../sda1
  /dev/disk/by-uuid/99999999-2222-3333-4444-555555555555: ../../dm-0
  /dev/disk/by-id/dm-name-rl-root: ../../dm-0
  /dev/disk/by-label/BOOT: ../../sda1
  /dev/mapper/rl-root: ../dm-0
directories: [/run/systemd/system]
commands:
  systemctl --version: |
    systemd 252 (252-32.el9_4)
    +PAM +AUDIT +SELINUX -APPARMOR default-hierarchy=unified
facts:
  apparmor: {status: disabled}
  system_capabilities_enforced: N/A
  system_capabilities: N/A
  cmdline: {BOOT_IMAGE: '(hd0,msdos1)/vmlinuz-5.14.0', root: /dev/mapper/rl-root, ro: true, console: 'ttyS0,115200n8', crashkernel: '1G-4G:192M', rd.lvm.lv: rl/root, rhgb: true, quiet: true}
  proc_cmdline:
    BOOT_IMAGE: (hd0,msdos1)/vmlinuz-5.14.0
    root: /dev/mapper/rl-root
    ro: true
    console: [tty0, 'ttyS0,115200n8']
    crashkernel: 1G-4G:192M
    rd.lvm.lv: rl/root
    rhgb: true
    quiet: true
  distribution: Rocky
  distribution_release: Blue Onyx
  distribution_version: '9.4'
  distribution_major_version: '9'
  os_family: RedHat
  distribution_file_path: /etc/redhat-release
  distribution_file_variety: RedHat
  dns:
    search: [example.com, corp.example.com]
    nameservers: [192.0.2.53, '2001:db8::53']
    options: {timeout: '2', attempts: '3', rotate: true}
  fips: true
  lsb: {}
  pkg_mgr: dnf
  system: Linux
  kernel: 5.14.0-427.el9.x86_64
  kernel_version: '#1 SMP PREEMPT_DYNAMIC Wed May 1 00:00:00 UTC 2024'
  machine: x86_64
  nodename: web1.example.com
  hostname: web1
  architecture: x86_64
  userspace_bits: '64'
  userspace_architecture: x86_64
  machine_id: 0123456789abcdef0123456789abcdef
  selinux: {status: enabled, mode: enforcing, config_mode: enforcing, type: targeted, policyvers: 33}
  selinux_python_present: true
  service_mgr: systemd
  ssh_host_key_ed25519_public: AAAAC3NzaC1lZDI1NTE5AAAAIExample
  ssh_host_key_ed25519_public_keytype: ssh-ed25519
  loadavg: {1m: 0.1, 5m: 0.2, 15m: 0.3}
  iscsi_iqn: iqn.1994-05.com.redhat:abcdef
  fibre_channel_wwn: [21000024ff123456]
  hostnqn: nqn.2014-08.org.nvmexpress:uuid:12345678
  systemd: {features: +PAM +AUDIT +SELINUX -APPARMOR default-hierarchy=unified, version: 252}
  virtualization_type: VMware
  virtualization_role: guest
  virtualization_tech_guest: [VMware]
  virtualization_tech_host: []
  all_ipv4_addresses: []
  all_ipv6_addresses: []
  interfaces: [ens192, lo]
  ens192: {device: ens192, macaddress: '00:50:56:ab:cd:ef', mtu: 1500, active: true, type: ether, speed: 10000, promisc: false}
  lo: {device: lo, mtu: 65536, active: true, type: loopback, promisc: false}
  processor: ['0', GenuineIntel, Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz, '1', GenuineIntel, Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz, '2', GenuineIntel, Intel(R) Xeon(R) Gold 6248 CPU
      @ 2.50GHz, '3', GenuineIntel, Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz, '4', GenuineIntel, Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz, '5', GenuineIntel, Intel(R) Xeon(R) Gold 6248
      CPU @ 2.50GHz, '6', GenuineIntel, Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz, '7', GenuineIntel, Intel(R) Xeon(R) Gold 6248 CPU @ 2.50GHz]
  flags: [fpu, vme, de, pse, tsc]
  processor_count: 2
  processor_cores: 2
  processor_threads_per_core: 2
  processor_vcpus: 8
  processor_nproc: 8
  memtotal_mb: 15884
  memfree_mb: 7933
  swaptotal_mb: 4095
  swapfree_mb: 4095
  memory_mb:
    real: {total: 15884, used: 7951, free: 7933}
    nocache: {free: 11205, used: 4679}
    swap: {total: 4095, free: 4095, used: 0, cached: 1}
  bios_date: 12/12/2018
  bios_vendor: Phoenix Technologies LTD
  bios_version: '6.00'
  board_asset_tag: NA
  board_name: 440BX Desktop Reference Platform
  board_serial: None
  board_vendor: Intel Corporation
  board_version: None
  chassis_asset_tag: No Asset Tag
  chassis_serial: None
  chassis_vendor: No Enclosure
  chassis_version: N/A
  form_factor: Other
  product_name: VMware Virtual Platform
  product_serial: VMware-42 0a
  product_uuid: 0a0b0c0d-0000-0000-0000-000000000001
  product_version: None
  system_vendor: VMware, Inc.
  uptime_seconds: 86461
  devices:
    dm-0:
      virtual: 1
      links:
        ids: [dm-name-rl-root]
        labels: []
        masters: []
        paths: []
        uuids: [99999999-2222-3333-4444-555555555555]
      vendor: null
      model: null
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '1'
      scheduler_mode: mq-deadline
      sectors: 188743680
      sectorsize: '512'
      size: 90.00 GB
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
      vendor: VMware
      model: Virtual disk
      sas_address: null
      sas_device_handle: null
      removable: '0'
      support_discard: '0'
      rotational: '1'
      scheduler_mode: mq-deadline
      sectors: 209715200
      sectorsize: '512'
      size: 100.00 GB
      host: ''
      holders: []
      partitions:
        sda1:
          links:
            ids: []
            labels: [BOOT]
            masters: []
            paths: []
            uuids: [11111111-2222-3333-4444-555555555555]
          start: '2048'
          sectors: 2097152
          sectorsize: 512
          size: 1.00 GB
          uuid: 11111111-2222-3333-4444-555555555555
          holders: []
        sda2:
          links:
            ids: []
            labels: []
            masters: [dm-0]
            paths: []
            uuids: []
          start: '2099200'
          sectors: 207616000
          sectorsize: 512
          size: 99.00 GB
          uuid: null
          holders: [rl-root]
  device_links:
    ids:
      dm-0: [dm-name-rl-root]
    labels:
      sda1: [BOOT]
    paths: {}
    uuids:
      sda1: [11111111-2222-3333-4444-555555555555]
      dm-0: [99999999-2222-3333-4444-555555555555]
    masters:
      sda2: [dm-0]
  lvm: N/A
  mounts:
  - {mount: /, device: /dev/mapper/rl-root, fstype: xfs, options: 'rw,seclabel,relatime,attr2', dump: 0, passno: 0, uuid: 99999999-2222-3333-4444-555555555555}
  - {mount: /boot, device: /dev/sda1, fstype: xfs, options: 'rw,seclabel,relatime', dump: 0, passno: 0, uuid: 11111111-2222-3333-4444-555555555555}
  - {mount: /mnt/my data, device: 'nfs.example.com:/export/my data', fstype: nfs4, options: 'rw,vers=4.2', dump: 0, passno: 0, uuid: N/A}
