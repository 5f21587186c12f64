where: lab
ignored: [block_available, block_used, inode_available, inode_used, size_available]  # what others write meanwhile
plain:
  - [&fstab "printf '/dev/p1 /p ext4 ro 0 0\\n/dev/p2 /p ext4 rw 0 0\\n' > fstab", &own {sources: [$D/fstab], devices: [/dev/p*]}]
once:
  - [*fstab, {sources: [$D/fstab, $D/fstab]}]
  - [[*fstab, "aside /dev/disk; mkdir -p /dev/disk/by-uuid; ln -s ../../p1 /dev/disk/by-uuid/0a-1b"], *own]
  - [[*fstab, "program lsblk 'echo /dev/p1 0a-1b'"], *own]
  - [[*fstab, "program udevadm 'echo ID_FS_UUID=0a-1b'"], *own]
  - ["program mount 'exit 1'", {sources: [mount]}]
  - ["program mount 'echo nonsense'", {sources: [mount]}]
  - ["program mount 'exec sleep 9'", {sources: [mount], timeout: 1}]
  - ["program mount 'exec sleep 9'", {sources: [mount], timeout: 1, on_timeout: warn}]
  - ["", {sources: [mount], mount_binary: 5}]
left_out:
  platform: [gen_vfstab_entries, list_aix_filesystems_stanzas, gen_aix_filesystems_entries, gen_mnttab_entries, 338, 340, 354, 359-373]
documented:
  - {row: '`uuid` in `mount_facts`', case: '^mount_facts: .*udevadm', lines: '\.uuid: None'}
