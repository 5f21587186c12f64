files:
  /etc/os-release: |
    NAME=openSUSE
    VERSION_ID="13.2"
    ID=suse
facts:
  distribution: openSUSE
  distribution_release: '2'
  distribution_version: '13.2'
  distribution_major_version: '13'
  distribution_file_path: /etc/os-release
  distribution_file_variety: SUSE
  distribution_file_parsed: true
  os_family: Suse
