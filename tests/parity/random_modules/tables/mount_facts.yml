left_out:
  platform: [gen_vfstab_entries, list_aix_filesystems_stanzas, gen_aix_filesystems_entries, gen_mnttab_entries]
