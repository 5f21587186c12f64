files:
  /etc/os-release: |
    NAME="UOS Server"
    ID=uos
    VERSION_ID="20"
    VERSION_CODENAME=kongzi
    PLATFORM_ID="platform:uelc20"
    CPE_NAME="cpe:/o:uniontech:uos:20"
  /dev/vda: ''
links:
  /dev/disk/by-path/pci-0000:00:04.0: ../../vda
directories: [/sys/block]
facts:
  distribution: UnionTech
  distribution_release: kongzi
  distribution_version: '20'
  distribution_cpe_name: cpe:/o:uniontech:uos:20
  os_family: RedHat
  device_links: {ids: {}, labels: {}, masters: {}, paths: {vda: ['pci-0000:00:04.0']}, uuids: {}}
