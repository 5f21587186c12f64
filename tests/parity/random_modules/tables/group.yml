where: lab
reset: |
  userdel -r -f pu 2>/dev/null; groupdel -f pg 2>/dev/null
  libuser() { mkdir bin; for name in add mod del; do ln -s /usr/sbin/group$name bin/lgroup$name; done; }
states:
  - ["", "", "groupadd -g 4700 pg", "groupadd -r pg", "groupadd -g 4700 pg; useradd -M -g pg pu"]
always: {name: [pg]}
options: {gid: [4700, 4701, "4702", 0], gid_min: [3000], gid_max: [3500, 900], local: [false]}
observe: getent group pg
plain:
  - ["", {name: pg}]
cases:
  - ["", {name: pg, gid: 1, non_unique: true, system: true}]
  - ["", {name: pg, gid_min: 3000, gid_max: 3500, system: true}, &once {runs: [first]}]
  - ["", {name: pg, gid: 1}, *once]
  - [groupadd pg, {name: pg, gid: 1, non_unique: true}]
  - ["groupadd pg; useradd -M -g pg pu", {name: pg, state: absent}]
  - ["groupadd pg; useradd -M -g pg pu", {name: pg, state: absent, force: true}]
  - ["", {name: pg, local: true, gid_min: 3000}, *once]
  - ["", {name: pg, local: true, gid_max: 3000}, *once]
  - ["", {name: pg, local: true, force: true}, *once]
  - [libuser, {name: pg, local: true, gid: 4700}, &fakes {environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - [libuser, {name: pg, local: true, gid: 1, non_unique: true}, *fakes]
  - ["libuser; groupadd pg", {name: pg, local: true, state: absent}, *fakes]
documented:
  - {row: '`user` or `group` with `local: true` and `umask`, a range of ids or `non_unique`; `user` with several missing parents of `ssh_key_file`', case: '^group: .*(can not be used with|already exists with)', leaves: 'pg:x:(1|3000|[12]\d{3}):', lines: 'status: (ok|changed) for failed'}
once:
  - - &busybox |  # as for `user`
      system alpine; aside /usr/sbin/useradd
      program addgroup 'case $* in *-K*) exit 1;; esac; groupadd $(echo "$*" | sed s/-S/-r/)'; program delgroup 'groupdel $1'
    - {name: pg, gid: 470, system: true}
  - [*busybox, {name: pg, gid_min: 3000, gid_max: 3500}]
  - [*busybox, {name: pg, gid: 4700, non_unique: true}]
  - [&made [groupadd pg, *busybox], {name: pg, gid: 4700}, {runs: [check, first, again]}]
  - [*made, {name: pg, gid: 1}]
  - [*made, {name: pg, state: absent}]
  - [*made, {name: pg, state: absent, force: true}]
  - ["program groupadd 'echo said; echo warned >&2; /usr/sbin/groupadd $1'", {name: pg}]
left_out:
  platform: [SunOS, AIX, FreeBsdGroup, DarwinGroup, OpenBsdGroup, NetBsdGroup, Group.group_del]
  race: [270, 274]
