where: lab
prepare: |
  printf '%s\n' '#!/bin/sh' '### BEGIN INIT INFO' '# Provides: pv' '# Default-Start: 2 3 4 5' '# Default-Stop: 0 1 6' '### END INIT INFO' \
    '[ $1 = status ] || { for word; do echo "<$word>"; done | paste -s >> /run/pv.log; }' '[ ! -e $D/$1 ] || . $D/$1' \
    'case $1 in start) : > /run/pv.on;; stop) rm -f /run/pv.on;; status) [ -e /run/pv.on ] || exit 3;; esac' > script
reset: |  # `sysv` hides systemd
  for path in /usr/bin/systemctl /run/systemd/system /usr/sbin/update-rc.d; do mv -T $path.off $path 2>/dev/null; done
  rm -f /etc/init.d/pv /etc/rc?.d/???pv /run/pv.* /sbin/openrc
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
  sysv() { install $F/script /etc/init.d/pv; mv /usr/bin/systemctl /usr/bin/systemctl.off; mv /run/systemd/system /run/systemd/system.off; }
  running() { sysv; : > /run/pv.on; }
  chkconfig() {
    mv /usr/sbin/update-rc.d /usr/sbin/update-rc.d.off
    fake chkconfig 'l=/etc/rc3.d/S01pv; case "$*" in --list*) [ -h $l ] && echo pv 3:on 5:on || echo pv 3:off 5:off;; *on) ln -sf ../init.d/pv $l;; *off) rm -f $l;; esac'
  }
observe: grep -n '' /run/pv.log; ls /run/pv.on /etc/rc?.d/???pv
plain:
  - [sysv, &started {name: pv, state: started}]
cases:
  - [sysv, {<<: *started, enabled: true, arguments: "a 'b c'"}]
  - [sysv, {<<: *started, daemonize: true}, &once {runs: [first]}]
  - ["sysv; echo exit 1 > start", {<<: *started, daemonize: true}, *once]
  - [sysv, {<<: *started, name: /etc/init.d/pv}, *once]
  - [sysv, {<<: *started, pattern: sshd}, *once]
  - [sysv, {<<: *started, pattern: no such process}, *once]
  - [sysv, {name: pv, state: restarted, sleep: 0}, *once]
  - [sysv, {name: pv, state: reloaded}, *once]
  - [running, {name: pv, state: reloaded}, *once]
  - [running, {name: pv, state: restarted}, *once]
  - [running, {name: pv, state: stopped}]
  - ["sysv; echo 'echo pv is stopped; exit 0' > status", *started, *once]
  - ["sysv; echo 'echo pv is running; exit 1' > status", *started, *once]
  - ["sysv; echo 'exit 4' > status", *started, *once]
  - ["sysv; echo 'exit 9' > status", *started, *once]
  - ["sysv; update-rc.d pv defaults", {name: pv, enabled: false}]
  - ["sysv; update-rc.d pv defaults", {name: pv, enabled: false, runlevels: [2, 3]}]
  - ["sysv; update-rc.d pv defaults; update-rc.d pv disable 2", {name: pv, enabled: false, runlevels: [2, 3]}, *once]
  - ["sysv; update-rc.d pv defaults; update-rc.d pv disable", {name: pv, enabled: true, runlevels: [2]}]
  - [sysv, {name: pv, enabled: true, runlevels: [2]}, *once]
  - ["sysv; update-rc.d pv defaults", {name: pv, enabled: true, runlevels: [9]}, *once]
  - ["sysv; update-rc.d pv defaults", {<<: *started, runlevels: [2]}, *once]
  - ["sysv; chkconfig", {name: pv, enabled: true}, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["sysv; chkconfig", {name: pv, enabled: true, runlevels: [3]}, *fakes]
  - ["sysv; chkconfig; bin/chkconfig on", {name: pv, enabled: false}, *fakes]
  - ["sysv; chkconfig; bin/chkconfig on", {name: pv, enabled: false, runlevels: [3]}, *fakes]
documented:
  - {row: '`sysvinit` with `runlevels`, but without `enabled`', case: '^sysvinit: .*("started", "runlevels")', leaves: '.* /etc/rc2\.d/S01pv .*', lacks: '.* /etc/rc2\.d/K01pv .*', lines: '\.status\.enabled\.'}
  - {row: '`sysvinit` enables a script without links, or in an unknown runlevel', case: '^sysvinit: .*"runlevels": \[9\]', lines: 'status: failed for changed'}
  - {row: '`sysvinit` enables a script without links, or in an unknown runlevel', case: '^sysvinit: .*"runlevels": \[2\]\} after \["sysv"\]', leaves: '.* /etc/rc2\.d/S01pv .*', has: '/etc/rc1\.d/K01pv .*', lacks: 'ls: cannot access ./etc/rc.*', lines: '\.status\.enabled\.(rc: 0|stderr: '''') '}
once:
  - ["running; aside /usr/sbin/service", *started]
  - ["sysv; aside /etc/init.d/iptables; install $F/script /etc/init.d/iptables; echo 'echo policy ACCEPT; exit 0' > status", {name: iptables, state: stopped}]
  - ["sysv; aside /etc/init.d/sshd; install $F/script /etc/init.d/sshd; echo 'exit 9' > status", {name: sshd, state: started}]
  - ["sysv; echo 'echo pv stopped; exit 0' > status", *started]
  - ["running; echo 'echo pv is running; echo 2 workers inactive; exit 0' > status", {name: pv, state: stopped}]
left_out:
  dead: [212]
