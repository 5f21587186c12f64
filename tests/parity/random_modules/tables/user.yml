where: lab
reset: |
  userdel -r -f pu 2>/dev/null; groupdel -f pu 2>/dev/null; rm -rf /home/pu /home/pu2 /var/mail/pu /nonexistent; sed -i '/^HOME_MODE/d' /etc/login.defs
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
  libuser() {
    fake luseradd 'm=-m; for a; do shift; [ "$a" = -n ] && a=-N; [ "$a" = -M ] && m=; set -- "$@" "$a"; done; useradd $m "$@"'
    fake lusermod 'usermod "$@"'; fake luserdel 'userdel "$@"'; fake lchage 'chage "$@"'
    fake lgroupmod 'if [ $1 = -M ]; then gpasswd -a $2 $3; else gpasswd -d $2 $3; fi >/dev/null'
  }
  keyed() { useradd -m pu; su pu -c 'ssh-keygen -q -t ed25519 -N "" -C old -f ~/.ssh/id_ed25519'; }
prepare: mkdir -p skeleton/sub; echo s > skeleton/.mine; ln -sf .mine skeleton/link
states:
  - ["", "", "", "useradd -m pu", "useradd -m -u 4700 -G games,audio -c Old -s /bin/bash -p '$6$salt$old' pu", "useradd -M -N -p '!$6$salt$old' -e 2031-01-01 pu", "groupadd pu"]
always: {name: [pu]}
options:
  comment: [Old, "P. Ü", ""]
  expires: [1893456000, -1, 0, "1924992000.5"]
  group: [games, "60", users, missing]
  groups: [[games], "audio,video", [], "", [games, "29"], [missing]]
  home: [/home/pu, /home/pu2]
  password: ["$6$salt$old", "$6$salt$new", "!", "*", ""]
  password_expire_max: [90, -1]
  password_expire_min: [0, 2]
  password_expire_warn: [5]
  password_expire_account_disable: [10, -1]
  shell: [/bin/bash, /usr/sbin/nologin]
  skeleton: [$F/skeleton]
  uid: [4700, 4701, 1]
  uid_min: [3000]
  uid_max: [3500]
  umask: ["077", "0027"]
  local: [false]
  state: []
  generate_ssh_key: []
untried:
  authorization: Solaris
  profile: Solaris
  role: Solaris
  hidden: macOS
  login_class: BSD
  seuser: needs SELinux
forms:
  - {}
  - always: {groups: [[video], [games], "audio,video"], append: [true, false]}
  - always: {password_lock: [true, false], password: ["$6$salt$old", "$6$salt$new"]}
  - always: {home: [/home/pu2], move_home: [true, false]}
  - always: {state: [absent], remove: [true, false]}
  - always: {state: [present], generate_ssh_key: [true], ssh_key_type: [ed25519, ecdsa]}
    options: {ssh_key_bits: [256], ssh_key_comment: [mine], ssh_key_file: [.ssh/other], ssh_key_passphrase: [a long secret]}
observe: |
  getent passwd pu; getent shadow pu | cut -d: -f1,2,4-; id pu; getent group pu; find /home/pu /home/pu2 -printf '%p %y %m %u:%g\n'
  cut -d' ' -f1,3- /home/pu*/.ssh/*.pub
words: [ssh_fingerprint, ssh_public_key]  # random
plain:
  - ["", {name: pu}]
  - ["useradd -m -G games -c Old -p '$6$salt$old' pu", {name: pu}]
cases:
  - ["", {name: pu, home: /home/pu2/a/b, skeleton: $F/skeleton}]
  - ["", {name: pu, home: /home/pu2/a/b, skeleton: /dev/null}, &once {runs: [first]}]
  - ["", {name: pu, home: /home/pu2/a/b, uid: 1}, *once]
  - [": > /home/pu2", {name: pu, home: /home/pu2/a}, *once]
  - ["useradd -M pu; : > /home/pu2", {name: pu, home: /home/pu2/a, skeleton: /dev/null}, *once]
  - ["useradd -M pu; echo HOME_MODE 0710 >> /etc/login.defs", {name: pu, skeleton: $F/skeleton}]
  - [useradd -M -d /nonexistent pu, {name: pu}]
  - ["", {name: pu, home: /nonexistent, system: true, create_home: false, expires: -1, password_expire_account_disable: 3, uid: 1, non_unique: true}]
  - ["", {name: pu, password_lock: true}]
  - ["", {name: pu, password: "$1$a$b", password_lock: true, uid_min: 3000, uid_max: 3500, umask: "027", groups: [games], group: users}]
  - ["", {name: pu, password: "a:b$5$c"}, *once]
  - ["", {name: pu, password: "$6$a$b\n"}, *once]
  - ["", {name: pu, password: "$5$a$b-"}, *once]
  - [useradd -m pu, {name: pu, password: "x:y", shell: /bin/bash}, *once]
  - [useradd -m pu, {name: pu, password: "$y$a$b", seuser: user_u, password_lock: true}, *once]
  - [useradd -m pu, {name: pu, password_lock: false}]
  - ["useradd -m -p '$6$salt$old' pu", {name: pu, password: "!$6$salt$old"}]
  - ["useradd -m -p '$6$salt$old' -e 2031-01-01 pu", {name: pu, password_lock: true, expires: -1, uid: 1, non_unique: true, group: games}]
  - ["useradd -m -e 0 pu", {name: pu, expires: 0}]
  - ["useradd -m pu", {name: pu, expires: -0.5}, *once]
  - ["", {name: pu, expires: 1.0e+30}, *once]
  - [useradd -m -G games pu, {name: pu, groups: "", comment: New, shell: /bin/bash}]
  - [useradd -m pu, {name: pu, group: missing}, *once]
  - [useradd -m pu, {name: pu, uid: 1, password: "$6$a$b", password_expire_max: 5}, *once]
  - ["useradd -m pu; mkdir /home/pu2", {name: pu, home: /home/pu2, move_home: true}, *once]
  - ["", {name: pu, password_expire_min: -5}, *once]
  - [useradd -m pu, {name: pu, password_expire_min: 1, password_expire_max: 9, password_expire_warn: 2}]
  - ["useradd -m pu; chown root /home/pu", {name: pu, state: absent, remove: true}, *once]
  - [useradd -m pu, {name: pu, state: absent, remove: true, force: true}]
  - ["useradd -m pu; sed -i /^pu:/d /etc/shadow", {name: pu, password_expire_max: 9}, *once]
  - [keyed, &key {name: pu, generate_ssh_key: true, ssh_key_type: ed25519}]
  - [keyed, {<<: *key, force: true}]
  - ["keyed; rm /home/pu/.ssh/id_ed25519", *key]
  - ["keyed; cd /home/pu/.ssh; mv id_ed25519 old; ln -s old id_ed25519", {<<: *key, force: true}, *once]
  - ["keyed; cd /home/pu/.ssh; rm id*; ln -s nowhere id_ed25519", *key, *once]
  - [useradd -M pu, {<<: *key, create_home: false}]
  - [useradd -m pu, {<<: *key, ssh_key_file: /home/pu/key, ssh_key_passphrase: a long secret}]
  - [useradd -m pu, {<<: *key, ssh_key_file: a/b/key}, *once]
  - [useradd -m pu, {<<: *key, ssh_key_type: ecdsa, ssh_key_bits: 5}, *once]
  - ["", {name: pu, local: true, umask: "077"}, *once]
  - ["", {name: pu, local: true, uid_min: 3000}, *once]
  - ["", {name: pu, local: true, uid_max: 3000}, *once]
  - ["libuser; groupadd pu", {name: pu, local: true, groups: [games], expires: 1893456000}, &fakes {environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - [libuser, {name: pu, local: true, expires: -1}, *fakes]
  - ["libuser; useradd -M -G audio pu", {name: pu, local: true, groups: [games], expires: 1893456000, home: /home/pu2, move_home: true}, *fakes]
  - ["libuser; useradd -m -G audio -e 2031-01-01 pu", {name: pu, local: true, groups: [games], append: true, expires: -1}, *fakes]
  - ["libuser; useradd -m pu", {name: pu, local: true, state: absent, force: true}, *fakes]
documented:
  - {row: '`user` fails to make an account or its SSH key', case: '^user: .*(a/b", "uid": 1|"ssh_key_bits": 5)', lines: 'host'}
  - {row: 'the parent of the `home` of a new `user` is missing', case: '^user: .*(/home/pu2/a/b)', lines: 'stderr|/link l'}
  - {row: '`user` or `group` with `local: true` and `umask`, a range of ids or `non_unique`; `user` with several missing parents of `ssh_key_file`', case: '^user: .*(can not be used with|Failed to create ssh directory)', lines: ''}
  - {row: '`user` with `local: true` changes an account', case: '^user: .*(libuser)', lines: '\.std(out|err)'}
  - {row: '`user` with `local: true` changes an account', case: '^user: .*(libuser.*-a flag)', lines: ''}
left_out:
  platform: [FreeBsdUser, OpenBSDUser, NetBSDUser, SunOS, DarwinUser, AIX, HPUX]
once:
  - ["", {name: pu, comment: New, expires: 1893456000, password: "*"}]
  - ["groupadd pu", {name: pu}]
  - ["useradd -m -g games pu", {name: pu, group: games, groups: [games, audio], expires: 1893456000}]
