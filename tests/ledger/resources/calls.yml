# One call each. `setup` makes the start, whatever happened before; `expect` is what the probe must report as changed.
# `race` is somebody else's change; `synonyms` are other spellings of the same resources; `moves` publishes a newer
# version, and `withdraws` takes the approved one away. `lab`: it needs a real host. $D is an empty directory.
directory:
  setup: ln -s . here
  file: {path: $D/a/b, state: directory, mode: "u=rwx,go="}
  expect: [create path $D/a, create path $D/a/b]
  race: mkdir a
  synonyms: [{path: $D/here/a//b/}, {path: $D/a/../a/./b}, {path: ~/a/b}]
mode:
  setup: touch f; chmod 644 f; ln -s f link
  file: {path: $D/f, mode: g+w}
  expect: [update path $D/f]
  race: chmod 600 f
  synonyms: [{path: $D/link}]
recurse:
  setup: mkdir -m 700 d; touch d/f
  file: {path: $D/d, recurse: true, mode: "0700"}
  expect: [update path $D/d]
link:
  setup: touch a b c; ln -s a l
  file: {path: $D/l, src: b, state: link, mode: "0600", follow: true}
  expect: [update path $D/l, update path $D/b]
  race: ln -sf c l
hard link:
  setup: touch a
  file: {path: $D/b, src: $D/a, state: hard}
  expect: [create path $D/b]
absent:
  setup: echo a >f
  file: {path: $D/f, state: absent}
  expect: [remove path $D/f]
  race: echo b >f
copy:
  setup: echo old >f
  copy: {dest: $D/f, content: new, mode: "0640"}
  expect: [update path $D/f]
  race: echo other >f
copy once:
  copy: {dest: $D/f, content: new, force: false}
  expect: [create path $D/f]
copy on the host:
  setup: echo a >f
  copy: {src: $D/f, dest: $D/d/, remote_src: true}
  expect: [create path $D/d, create path $D/d/f]
  race: echo b >f
  synonyms: [{dest: $D/d}, {dest: $D/d/f}]
copy over a file on the host:
  setup: echo a >f; chmod 640 f; echo old >g; chmod 755 g
  copy: {src: $D/f, dest: $D/g, remote_src: true}
  expect: [update path $D/g]
  race: echo b >f
directory on the way to a file:
  setup: mkdir -m 755 a
  file: {path: $D/a/b, state: directory, mode: "0700", _if_new: true}
  expect: [create path $D/a/b]
copy a tree on the host:
  setup: mkdir s; echo a >s/f
  copy: {src: $D/s/, dest: $D/d, remote_src: true}
  expect: [create path $D/d]
assemble:
  setup: mkdir s; echo a >s/1
  assemble: {src: $D/s, dest: $D/f}
  expect: [create path $D/f]
  race: echo b >s/2
download:
  setup: echo a >s
  get_url: {url: "file://$D/s", dest: $D/f}
  expect: [create path $D/f]
  withdraws: echo b >s
download into a directory:
  setup: echo a >s; mkdir d
  get_url: {url: "file://$D/s", dest: $D/d, checksum: "sha1:3f786850e387550fdab836ed7e6dc881de23001b"}
  expect: [create path $D/d/s]
  synonyms: [{dest: $D/d/s}]
line by pattern:
  setup: echo a=1 >f; ln -s f link
  lineinfile: {path: $D/f, regexp: ^a=, line: a=2}
  expect: ["update part $D/f#regexp:^a="]
  race: echo a=5 >>f
  synonyms: [{line: a=3}, {path: $D/link}]
line in a new file:
  lineinfile: {path: "$D/d/f#1", line: a, create: true, mode: "0600"}
  expect: [create path $D/d, "create path $D/d/f#1", "create part $D/d/f//231#line:86f7e437faa5"]
  synonyms: [{line: "a\n"}, {regexp: "^#a"}]
line removed:
  setup: echo abc >f
  lineinfile: {path: $D/f, search_string: b, state: absent}
  expect: ["remove part $D/f#text:b"]
block:
  setup: echo a >f
  blockinfile: {path: $D/f, block: b, marker: "; {mark}"}
  expect: ["create part $D/f#block:; BEGIN ... ; END"]
  race: printf '; BEGIN\nc\n; END\n' >f
  synonyms: [{marker: "{mark}", marker_begin: ; BEGIN, marker_end: ; END}]
replace:
  setup: echo a >f
  replace: {path: $D/f, regexp: a, replace: b}
  expect: ["update part $D/f#edit:86f7e437faa5"]
  race: echo aa >f
archive:
  setup: mkdir s d; echo a >s/f; tar cf a.tar s
  unarchive: {src: $D/a.tar, dest: $D/d, remote_src: true}
  expect: ["create archive $D/d#a.tar", create path $D/d/s]
  race: mkdir d/s
  synonyms: [{dest: $D/d/}]
archive with creates:
  setup: mkdir d; echo a >f; tar cf a.tar f
  unarchive: {src: $D/a.tar, dest: $D/d, remote_src: true, creates: $D/d/f}
  expect: ["create archive $D/d#a.tar", create path $D/d/f]
patch:
  programs: [patch]
  setup: echo a >f; echo b >g; diff -u f g >p || true
  patch: {src: $D/p, dest: $D/f, remote_src: true}
  expect: ["create patch $D/f#p"]
  synonyms: [{basedir: $D, dest: f}]
synchronize:
  programs: [rsync]
  setup: mkdir s; echo a >s/f
  synchronize: {src: $D/s/, dest: $D/d}
  expect: ["update tree $D/d#$D/s"]
  race: touch s/g
  synonyms: [{dest: $D/d/}]
command: {command: {cmd: touch f, chdir: $D, creates: f}, expect: []}
shell: {setup: touch f1, shell: {cmd: rm $D/f*, removes: $D/f*}, expect: []}
clone:
  programs: [git]
  setup: commit 1
  git: {repo: $D/repo, dest: $D/a/b}
  expect: [create path $D/a, create checkout $D/a/b]
  synonyms: [{dest: $D/a/b/, version: main}]
  moves: commit 2
pull:
  programs: [git]
  setup: commit 1; git clone -q file://$D/repo w; commit 2
  git: {repo: $D/repo, dest: $D/w, version: main, force: true}
  expect: [update checkout $D/w]
  race: echo mine >w/f
  moves: commit 3
  withdraws: rm -rf repo; commit 4
subversion:
  long: true
  programs: [svn, svnadmin]
  setup: revision a
  subversion: {repo: "file://$D/repo", dest: $D/w}
  expect: [create checkout $D/w]
  moves: revision b
known host:
  known_hosts: {path: $D/k, name: web, key: web ssh-ed25519 AAAA, hash_host: true}
  expect: [create path $D/k, "create known_host $D/k#web ssh-ed25519"]
  synonyms: [{name: WEB, hash_host: false}]
known host behind a link:
  setup: echo web ssh-ed25519 AAAA >shared; rm -f k; ln -s shared k
  known_hosts: {path: $D/k, name: web, state: absent}
  expect: [update path $D/k, "remove known_host $D/k#web"]
cron file:
  cron: {name: a, job: "true", cron_file: $D/c, user: root}
  expect: [create path $D/c, "create cron $D/c#job:a"]
fstab:
  setup: echo "x $D/m tmpfs ro 0 0" >fstab
  mount: {path: $D/m, src: x, fstype: tmpfs, state: present, fstab: $D/fstab}
  expect: ["update mount $D/fstab#$D/m"]
  race: sed -i s/ro\ /noexec\ / fstab
  synonyms: [{path: $D/m/}]
yum repository:
  yum_repository: {name: a, description: A, baseurl: "http://a.example", reposdir: $D}
  expect: [create path $D/a.repo, "create yum_repository $D/a.repo#a"]
  synonyms: [{file: a}]
rule:
  setup: stand_in_iptables
  iptables: {chain: mine, chain_management: true, jump: DROP}
  expect: [create iptables ipv4 filter mine, create iptables ipv4 filter mine -j DROP]
  synonyms: [{action: insert, wait: "3"}]
policy:
  setup: stand_in_iptables
  iptables: {chain: INPUT, policy: DROP}
  expect: [update iptables ipv4 filter INPUT policy]
at:
  setup: stand_in_at
  at: {command: a, count: 1, units: days, unique: true}
  expect: [create at_job 86f7e437faa5]
  synonyms: [{count: 2}]
boolean:
  setup: stand_in_booleans
  seboolean: {name: a, state: true, ignore_selinux_state: true}
  expect: [update seboolean a]
  synonyms: [{state: false}]
rpm key:
  long: true
  programs: [rpm, gpg, apt-get]
  setup: public_key; program rpm 'exec /usr/bin/rpm --dbpath $D/../rpmdb "$@"'; rm -rf ../rpmdb
  rpm_key: {key: $D/key.asc}
  expect: [create rpm_key 350947F8]
  synonyms: [{key: "0x350947f8"}]
pip:
  long: true
  setup: wheel a_b 1 c; wheel c 1; [ -d ../venv ] || python3 -m venv ../venv; rm -rf ../venv/lib/*/*/a_b-* ../venv/lib/*/*/c-*
  pip: {name: a_b, state: latest, virtualenv: $D/../venv, extra_args: --no-index -f $D/wheels}
  expect: ["create python_package */venv#a-b", "create python_package */venv#c"]
  synonyms: [{name: A.B>=1, state: present, virtualenv: null, executable: $D/../venv/bin/pip}]
  moves: wheel a_b 2 c; wheel c 2
dnf:
  long: true
  programs: [dnf, rpmbuild, createrepo_c]
  setup: rpm_package a 1 b; rpm_package b 1
  dnf: {name: a, state: latest, installroot: $D/root, conf_file: $D/dnf.conf, releasever: "1", disable_gpg_check: true}
  expect: ["create package $D/root#a:*", "create package $D/root#b:*"]
  synonyms: [{name: a-1-1.noarch, state: present}]
  moves: rpm_package a 2 b

returned by a module of others:
  setup: printf old >f
  note: {path: $D/f, text: new}
  expect: [update note $D/f]
  race: printf other >f
declared for a program:
  flag: {path: $D/f}
  expect: [create path $D/f]
  synonyms: [{path: $D/./f}]

selinux:
  lab: true
  long: true
  setup: printf 'SELINUX=permissive\nSELINUXTYPE=mls\n' >config; mkdir -p mls/policy
  selinux: {state: disabled, configfile: $D/config}
  expect: [update selinux $D/config]
  synonyms: [{configfile: $D//config}]
package:
  lab: true
  setup: dpkg -P jq libjq1 libonig5
  apt: {name: jq}
  expect: ["create package jq:*", "create package libjq1:*", "create package libonig5:*"]
  synonyms: [{name: jq=1.*}, {name: jq>=1}, {name: "j[q]"}]
latest package:
  lab: true
  long: true
  setup: dpkg -P demo; publish 1.0
  apt: {name: demo, state: latest}
  expect: ["create package demo:*"]
  moves: publish
  withdraws: publish 2.0
upgrade:
  lab: true
  long: true
  setup: publish; demo 1.0
  apt: {upgrade: safe}
  expect: ["update package demo:*"]
package file:
  lab: true
  long: true
  setup: dpkg -P tree; cp /opt/repo/tree_* t.deb
  apt: {deb: $D/t.deb}
  expect: ["create package tree:*"]
  synonyms: [{deb: null, name: tree}]
package removed:
  lab: true
  long: true
  setup: dpkg -i /opt/repo/tree_*
  apt: {name: tree, state: absent}
  expect: ["remove package tree:*"]
selection:
  lab: true
  long: true
  setup: echo zip install | dpkg --set-selections
  dpkg_selections: {name: zip, selection: hold}
  expect: ["update selection zip:*"]
  synonyms: [{selection: install}]
debconf:
  lab: true
  long: true
  setup: echo a a/b string old | debconf-set-selections
  debconf: {name: a, question: a/b, vtype: string, value: new}
  expect: ["update debconf a#a/b"]
  synonyms: [{value: other}]
apt source:
  lab: true
  long: true
  setup: rm -f /etc/apt/sources.list.d/a.list
  apt_repository: {repo: "deb [b=1 a=1] http://me:secret@a.example x y", filename: a, update_cache: false}
  expect: ["create apt_repository deb ?a=1 b=1? http://a.example x y"]
  synonyms: [{repo: "deb  [a=1 b=1]  http://me:secret@a.example x y", filename: b}]
deb822:
  lab: true
  long: true
  setup: public_key; rm -f /etc/apt/sources.list.d/b.sources /etc/apt/keyrings/b.*
  deb822_repository: {name: b, uris: "http://b.example", suites: x, components: z, enabled: false, signed_by: "file://$D/key.asc"}
  expect: [create path /etc/apt/keyrings/b.asc, create path /etc/apt/sources.list.d/b.sources]
  race: echo >>key.asc
apt key:
  lab: true
  long: true
  setup: public_key
  apt_key: {file: $D/key.asc, keyring: $D/ring.gpg}
  expect: ["create apt_key $D/ring.gpg#350947F8"]
  synonyms: [{file: null, id: "0x350947f8"}]
service:
  lab: true
  setup: systemctl reset-failed; systemctl stop cron
  service: {name: cron, state: started}
  expect: [update service cron.service]
  synonyms: [{name: cron.service}]
unit:
  lab: true
  long: true
  setup: systemctl disable ssh
  systemd_service: {name: ssh, enabled: true}
  expect: [update service ssh.service]
  synonyms: [{name: sshd}]
masked unit:
  lab: true
  long: true
  setup: systemctl unmask rsync
  systemd: {name: rsync, masked: true}
  expect: [update service rsync.service]
init script:
  lab: true
  long: true
  setup: systemctl reset-failed; systemctl stop cron
  sysvinit: {name: cron, state: started}
  expect: [update service cron.service]
group:
  lab: true
  long: true
  setup: no_user team
  group: {name: team, gid: 3000}
  expect: [create group team]
  race: groupadd team
  synonyms: [{local: true, gid: null}]
new user:
  lab: true
  long: true
  setup: no_user ann
  user: {name: ann, groups: "4,mail", password: $6$a$b, expires: 2000000000, generate_ssh_key: true, ssh_key_type: ed25519}
  expect: [create group ann, create user ann, create path /home/ann, create path */.ssh, create path */id_ed25519, create path *.pub]
changed user:
  lab: true
  setup: no_user bob; useradd -m -G adm bob
  user: {name: bob, shell: /bin/bash, groups: mail, append: true, password_expire_max: 30}
  expect: [update user bob]
  race: usermod -s /bin/false bob
  synonyms: [{name: null, user: bob}]
removed user:
  lab: true
  long: true
  setup: id eve || useradd -m -u 3100 eve
  user: {name: eve, state: absent, remove: true}
  expect: [remove user eve, remove group eve, remove path /home/eve]
authorized key:
  lab: true
  long: true
  setup: no_user kim; useradd -m kim
  authorized_key: {user: kim, key: ssh-ed25519 AAAA one}
  expect: [create path /home/kim/.ssh, create path */authorized_keys, "create authorized_key ~kim/.ssh/authorized_keys#SHA256:*"]
  synonyms: [{key: no-pty ssh-ed25519 AAAA two}, {path: /home/kim/.ssh/authorized_keys}]
exclusive key:
  lab: true
  long: true
  setup: echo ssh-ed25519 BBBB >keys
  authorized_key: {user: root, key: ssh-ed25519 AAAA, path: $D/keys, manage_dir: false, exclusive: true}
  expect: ["create authorized_key $D/keys#*", "remove authorized_key $D/keys#*"]
  race: echo ssh-ed25519 CCCC >>keys
crontab:
  lab: true
  long: true
  setup: crontab -r || true
  cron: {name: a, job: "true", hour: "3"}
  expect: ["create cron root#job:a"]
  synonyms: [{user: root, job: "false"}]
sysctl:
  lab: true
  long: true
  setup: echo net.ipv4.ip_default_ttl = 64 >s; sysctl -p s
  sysctl: {name: net.ipv4.ip_default_ttl, value: "65", sysctl_file: $D/s, sysctl_set: true}
  expect: ["update sysctl $D/s#net.ipv4.ip_default_ttl"]
  race: sysctl net.ipv4.ip_default_ttl=66
  synonyms: [{name: net/ipv4/ip_default_ttl}]
mount:
  lab: true
  long: true
  setup: umount /mnt/m || true; rm -rf /mnt/m; echo >/etc/fstab
  mount: {path: /mnt/m, src: tmpfs, fstype: tmpfs, state: mounted}
  expect: [create path /mnt/m, "create mount /etc/fstab#/mnt/m"]
acl:
  lab: true
  long: true
  setup: touch f; setfacl -m u:daemon:r f
  acl: {path: $D/f, etype: user, entity: daemon, permissions: wr, state: present}
  expect: ["update acl $D/f#user:daemon"]
  race: setfacl -m u:daemon:x f
  synonyms: [{etype: null, entity: null, permissions: null, entry: "u:1:r"}]
hostname:
  lab: true
  long: true
  setup: echo 127.0.0.1 old new >>/etc/hosts; hostname old; echo old >/etc/hostname
  hostname: {name: new, use: debian}
  expect: [update hostname system]
  synonyms: [{name: other}]
