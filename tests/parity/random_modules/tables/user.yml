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
  - - &busybox |  # Debian's BusyBox lacks these programs, so stand-ins pass their options on
      system alpine; aside /usr/sbin/useradd /usr/sbin/usermod
      program adduser '[ $1 != pu ] || exec usermod.aside -aG $2 $1; m=-m; o=
        while getopts Du:G:g:h:s:Hk:S l 2>/dev/null; do case $l in D) ;; H) m=-M;; S) o="$o -r";; \?) exit 1;; *) o="$o -$(echo $l | tr Ggh gcd) $OPTARG";; esac; done
        useradd.aside $m $o pu || exit 1'
      program deluser 'case $* in *--remove-home*) userdel -r pu 2>/dev/null;; pu) userdel pu;; *) delgroup "$@";; esac'
      program delgroup 'gpasswd -d $1 $2 >/dev/null'
    - {name: pu}
  - [[&old "useradd -m -G audio -c Old -p '$6$salt$old' pu", *busybox], {name: pu, uid: 4700, group: users, groups: [games], comment: New, shell: /bin/odd, password_lock: true}]
documented:
  - {row: '`user` fails to make an account or its SSH key', case: '^user: .*(a/b", "uid": 1|"ssh_key_bits": 5)', unchanged: true}
  - {row: 'the parent of the `home` of a new `user` is missing', case: '^user: .*(/home/pu2/a/b)', has: '/home/pu2/a/b/link l 777 pu:pu', lacks: '/home/pu2/a/b/link l 777 root:root', lines: '\.stderr(_lines)?: not there'}
  - {row: '`user` or `group` with `local: true` and `umask`, a range of ids or `non_unique`; `user` with several missing parents of `ssh_key_file`', case: '^user: .*can not be used with', like: ['"local": true, ', '']}
  - {row: '`user` or `group` with `local: true` and `umask`, a range of ids or `non_unique`; `user` with several missing parents of `ssh_key_file`', case: '^user: .*Failed to create ssh directory', leaves: '/home/pu/a/b/key f 600 pu:pu', has: '/home/pu/a(/b)? d 700 pu:pu|/home/pu/a/b/key\.pub f 644 pu:pu', lines: 'status: changed for failed'}
  - {row: '`user` with `local: true` changes an account', case: '^user: .*(libuser)', lines: '\.std(out|err)'}
  - {row: '`user` with `local: true` changes an account', case: '^user: .*(libuser.*-a flag)', leaves: 'uid=.*\(audio\),\d+\(games\)', has: 'pu:!:0:99999:7:::', lacks: 'pu:!:0:99999:7::\d+:|uid=.*\(audio\)', lines: 'status: (ok|changed) for failed'}
  - {row: '`user` with BusyBox, and `expires`', case: '^user: .*"expires".*system alpine', leaves: 'pu:\S+:0:99999:7::21915:', lacks: 'pu:\S+:0:99999:7:::', lines: 'status: changed for ok'}
  - {row: '`user` with BusyBox, and `expires`', case: '^user: .*"groups": \[\].*system alpine', leaves: 'pu:x:\d+:\d+::/home/pu:/bin/sh', has: 'uid=.* groups=\d+\(pu\)', lacks: 'pu:x:\d+:\d+:Old:.*|uid=.*\(audio\)', lines: 'status: changed for ok'}
  - {row: '`user` with BusyBox, and a colon', case: '^user: .*("a:b"|"move_home")(?!.*ln -s useradd).*system alpine', unchanged: true, lines: 'status: failed for changed'}
once:
  - ["", {name: pu, comment: New, expires: 1893456000, password: "*"}]
  - ["groupadd pu", {name: pu}]
  - ["useradd -m -g games pu", {name: pu, group: games, groups: [games, audio], expires: 1893456000}]
  - [*busybox, {name: pu, uid: 4700, group: users, groups: [games, users], comment: New, home: /home/pu2, shell: /bin/sh, skeleton: $F/skeleton, password: "$6$a$b"}]
  - [[*busybox, aside /etc/shells], {name: pu, system: true, create_home: false, password_lock: true, shell: /bin/sh}]
  - [*busybox, {name: pu, umask: "077"}]
  - [*busybox, {name: pu, uid_min: 3000, uid_max: 3500}]
  - [*busybox, {name: pu, group: missing}]
  - [*busybox, {name: pu, non_unique: true, uid: 4700, password_expire_max: 9}]
  - [*busybox, {name: pu, expires: 1893456000}]
  - [[*busybox, &shadow "ln -s useradd.aside /usr/sbin/useradd; ln -s usermod.aside /usr/sbin/usermod"], {name: pu}]
  - [[*busybox, "program chpasswd 'cat >/dev/null; exit 1'"], {name: pu}]
  - [[*old, *busybox], {name: pu, state: absent, remove: true}]
  - [[*old, *busybox], {name: pu, group: missing}]
  - [[*old, *busybox], {name: pu, groups: [], comment: ""}]
  - [[*old, *busybox, "aside /etc/passwd; cp /etc/passwd.aside /etc/passwd"], {name: pu, comment: "a:b"}]
  - [[*old, *busybox], {name: pu, home: /home/pu2, move_home: true}]
  - [[*old, *busybox, *shadow], {name: pu, home: /home/pu2, move_home: true}]
  - [[*old, *busybox, *shadow, mkdir /home/pu2], {name: pu, home: /home/pu2, move_home: true}]
  - [[*old, usermod -L pu, *busybox], {name: pu, password_lock: false}]
  - [[*old, usermod -L pu, *busybox], {name: pu, password: "$6$a$b"}]
  - [[useradd -m pu, *busybox], {name: pu, password_lock: false}]
  - [[*old, *busybox, "program adduser 'exit 1'"], {name: pu, groups: [games], comment: New}]
  - [[*old, *busybox, "program delgroup 'exit 1'"], {name: pu, groups: [games]}]
  - [[*old, *busybox, "program chpasswd 'cat >/dev/null; exit 1'"], {name: pu, password: "$6$a$b"}]
  - ["system rhel 9; aside /etc/redhat-release; : > /etc/redhat-release; groupadd pu", {name: pu}]
  - ["system sles 12; aside /etc/SuSE-release; : > /etc/SuSE-release; groupadd pu", {name: pu}]
  - [*old, {name: pu, groups: [missing]}]
  - [*old, {name: pu, groups: null, append: true}]
  - ["", {name: pu, group: games, groups: [games, audio], password: plain}]
  - [*old, {name: pu, password: "$6$a$b"}, {vars: {ansible_become: true, ansible_become_user: deploy}}]
left_out:
  platform: [FreeBsdUser, OpenBSDUser, NetBSDUser, SunOS, DarwinUser, AIX, HPUX, User.backup_shadow]
  version: [771, 905, 972-973]
  dead: [1091, 1100, 3522]
  race: [1160, 1214, 1335, 1341, 1423, 1436, 3548-3549]
