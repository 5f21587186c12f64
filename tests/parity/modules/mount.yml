where: local
prepare:
  - copy: {dest: "{{ d }}/fstab", content: "# table\n/dev/sda1 / ext4 defaults 0 1\n"}
present:
  - mount: {path: /data x, src: "LABEL=my data", fstype: xfs, opts: "noatime,ro", state: present, fstab: "{{ d }}/fstab", backup: true}
  - mount: {path: /swapless, src: none, fstype: tmpfs, state: present, dump: "1", passno: "2", fstab: "{{ d }}/fstab", boot: false}
  - mount: {path: /, src: /dev/sda1, fstype: ext4, opts: errors=remount-ro, passno: "1", state: present, fstab: "{{ d }}/fstab"}
absent:
  - mount: {path: /swapless, state: absent_from_fstab, fstab: "{{ d }}/fstab"}
  - mount: {path: /nowhere, state: absent_from_fstab, fstab: "{{ d }}/fstab"}
errors:
  - mount: {path: /data, state: present, src: "{{ omit }}", fstype: xfs, fstab: "{{ d }}/fstab"}
  - mount: {path: /no/such/point, state: remounted, fstab: "{{ d }}/fstab"}
ignored:
  - diff  # ansible-core has none: docs/reference/differences.md
