where: lab
reset: |
  for point in /srv/pm/in /srv/pm /srv/pm; do umount $point 2>/dev/null; done; rm -rf /srv/pm
  listed() { echo tmpfs /srv/pm tmpfs size=1m 0 0 > fstab; }
  mounted() { listed; mkdir /srv/pm; mount -T fstab /srv/pm; echo data > /srv/pm/data; }
states:
  - ["printf '# c\\n/dev/a / ext4 defaults 0 1\\n' > fstab", "echo tmpfs /srv/pm tmpfs size=1m 0 0 > fstab", "echo tmpfs /srv/pm tmpfs size=1m 0 0 > fstab; mkdir /srv/pm; mount -T fstab /srv/pm"]
always: {path: [/srv/pm], fstab: [$D/fstab], src: [tmpfs], fstype: [tmpfs], state: [absent, absent_from_fstab, mounted, mounted, present, unmounted, remounted, ephemeral]}
options: {opts: [size=1m, "size=2m,noexec"], dump: ["1"], passno: [2]}
observe: findmnt -n /srv/pm; find /srv/pm
plain:
  - [listed, &tmpfs {path: /srv/pm, fstab: $D/fstab, src: tmpfs, fstype: tmpfs, state: mounted}]
cases:
  - [listed, {<<: *tmpfs, path: /srv/pm/a/b, opts: sise=1m}]
  - [listed, {<<: *tmpfs, opts: sise=1m}, &once {runs: [first]}]
  - ["", {<<: *tmpfs, opts: sise=1m}, *once]
  - [mounted, {<<: *tmpfs, opts: sise=1m}, *once]
  - [mounted, {<<: *tmpfs, opts: sise=1m, state: remounted}, *once]
  - [mounted, {<<: *tmpfs, opts: sise=1m, state: ephemeral}, *once]
  - [mounted, {<<: *tmpfs, src: other}]
  - [mounted, {<<: *tmpfs, src: other, state: ephemeral}]
  - [mounted, {<<: *tmpfs, opts: "size=2m,ro"}]
  - ["mounted; mount -o remount,noexec /srv/pm", {path: /srv/pm, fstab: $D/fstab, state: remounted}, *once]
  - ["listed; mkdir /srv/pm; mount -t tmpfs other /srv/pm; echo data > /srv/pm/data", *tmpfs]
  - ["mounted; mkdir /srv/pm/in; mount -t tmpfs in /srv/pm/in", {<<: *tmpfs, state: absent}, *once]
  - ["mounted; mkdir /srv/pm/in; mount -t tmpfs in /srv/pm/in", {<<: *tmpfs, state: unmounted}, *once]
  - ["listed; mkdir /srv/pm; : > /srv/pm/kept", {<<: *tmpfs, state: absent}]
  - ["mounted; : > fstab", {<<: *tmpfs, state: absent}]
  - ["mkdir /srv/pm; : > fstab", {<<: *tmpfs, state: absent}]
  - ["listed; mkdir /srv/pm", {<<: *tmpfs, state: remounted}]
  - ["listed; : > /srv/pm", {<<: *tmpfs, path: /srv/pm/a}, *once]
  - [listed, {<<: *tmpfs, src: /mnt/small, fstype: none, opts: bind}]
  - [listed, {<<: *tmpfs, src: /mnt/small, fstype: none, opts: "bind,ro", state: ephemeral}]
  - ["listed; : > /srv/pm", {<<: *tmpfs, src: /etc/debian_version, fstype: none, opts: bind, state: present}, *once]
  - ["listed; : > /srv/pm", {<<: *tmpfs, src: /proc/version, fstype: none, opts: bind}]
  - ["", {<<: *tmpfs, state: ephemeral, boot: false, opts: size=1m}, *once]
  - ["echo tmpfs /srv/pm tmpfs size=1m 0 0 > fstab", {<<: *tmpfs, state: ephemeral}]
  - ["mkdir /srv/pm; mount -t tmpfs -o ro,noexec tmpfs /srv/pm", {<<: *tmpfs, state: ephemeral}]
  - ["mkdir /srv/pm; mount -t tmpfs -o ro,noexec tmpfs /srv/pm", {<<: *tmpfs, state: ephemeral, opts: nosuid}]
  - ["", {<<: *tmpfs, fstab: $D/new/fstab, state: present, opts: noauto, boot: false}]
  - ["", {<<: *tmpfs, state: unmounted, opts: noauto}]
  - [": > file", {<<: *tmpfs, fstab: $D/file/fstab, state: present}, *once]
  - [listed, {<<: *tmpfs, path: "/srv/pm/a&b c", src: "a&b", state: present, opts: "password=long secret", opts_no_log: true}]
  - ["printf '\\n# c\\nshort line\\ntmpfs /srv/pm tmpfs defaults 0 0 # mine' > fstab", {<<: *tmpfs, state: present}]
  - ["printf '\\n# c\\nshort line\\ntmpfs /srv/pm tmpfs defaults 0 0 # mine\\n' > fstab", {<<: *tmpfs, state: absent_from_fstab}, *once]
  - ["printf 'tmpfs\\t/srv/pm\\ttmpfs\\tdefaults\\n' > fstab", {<<: *tmpfs, state: present}]
  - ["printf 'tmpfs\\t/srv/pm\\ttmpfs\\tdefaults\\n' > fstab", {<<: *tmpfs, state: absent_from_fstab, backup: true}, *once]
  - ["listed; echo /a none swap sw 0 0 >> fstab", {<<: *tmpfs, src: /b, path: none, fstype: swap, state: present}, *once]
  - ["listed; echo /a none swap sw 0 0 >> fstab", {<<: *tmpfs, src: /a, path: none, state: absent, backup: true}, *once]
  - ["echo /a swap swap sw 0 0 > fstab", {<<: *tmpfs, src: /b, path: swap, fstype: swap, state: present}, *once]
documented:
  - {row: "`mount` with `state: absent` cannot unmount", case: '^mount: .*"absent".*Error unmounting', unchanged: true}
  - {row: "`mount` with `state: absent` cannot remove", case: '^mount: .*"absent".*Error rmdir', lines: '^first status: changed for failed'}
  - {row: "`mount` has unmounted", case: '^mount: .*"sise=1m".* after \["mounted', has: '/srv/pm +tmpfs +tmpfs +rw,relatime,size=1024k'}
  - {row: '`mount` removes an entry that has a comment or only four fields', case: '^mount: .*(absent_from_fstab.*printf)', has: '\./fstab: (f 644 root:root links=1 time=now |size=(0|16))|\./fstabMADE:.*', lacks: '\./fstab:( .*|\d:tmpfs\s/srv/pm\s.*)', lines: 'status: changed for ok'}
  - {row: '`mount` when the fstab file is missing', case: '^mount: .*(after \[\])', unchanged: true}
  - {row: '`mount` repeats an ephemeral bind mount from another file system', case: '^mount: .*(bind,ro.*already mounted)', lines: '^again status: (ok|changed) for failed'}
  - {row: 'two swap entries in `mount`', case: '^mount: .*("path": "swap")', leaves: '\./fstab:1:/a swap swap sw 0 0', has: '\./fstab:( size=46|2:/b swap swap defaults 0 0)', lacks: '\./fstab:( size=26|1:/b .*)'}
  - {row: '`mount` with a null or empty', case: '^mount: .*"(opts|dump|passno)": (null|"")', like: [', "(opts|dump|passno)": (null|"")', '']}
  - {row: '`mount` without `src`', case: '^mount: .*"(src|fstype|path)": (null|"")', unchanged: true, has: '\./fstab: f 644 root:root links=1 time=now ', lacks: '\./fstab: f 644 root:root links=1 time=1000000000 '}
once:
  - [mounted, {<<: *tmpfs, state: unmounted}]
  - ["listed; mkdir /srv/pm; mount --bind /etc/skel /srv/pm", {<<: *tmpfs, state: unmounted}]
  - ["listed; mkdir /srv/pm; mount --bind /etc/skel /srv/pm", {<<: *tmpfs, src: /etc/skel, fstype: none, opts: bind, state: ephemeral}]
  - ["mounted; program mount 'exit 1'", {<<: *tmpfs, state: ephemeral}]
  - ["", {<<: *tmpfs, state: present}, {vars: {ansible_become: true, ansible_become_user: deploy}}]
left_out:
  platform: [285, 320, 358, 409, 456, 469, 493-494, 536-539, 549-550, 573, 800-808, 823, 1011]
  dead: [1006]
  race: [577, 667, 986, 992]
