like: sysvinit
ignored: [status]  # times, process ids and counters
plain:
  - [sysv, &started {name: pv, state: started, use: service}]
cases:
  - [sysv, {<<: *started, enabled: true, arguments: "a 'b c'"}]
  - [sysv, {name: pv, state: started}, &once {runs: [first]}]
  - [sysv, {<<: *started, use: missing}, *once]
  - [sysv, {<<: *started, name: missing}, *once]
  - [sysv, {<<: *started, pattern: sshd}, *once]
  - [sysv, {<<: *started, state: reloaded}, *once]
  - [sysv, {<<: *started, state: restarted}, *once]
  - [running, {<<: *started, state: restarted, sleep: 1}, *once]
  - [running, {<<: *started, state: restarted}, *once]
  - [running, {<<: *started, state: reloaded}, *once]
  - [running, {<<: *started, state: stopped}]
  - ["running; echo exit 1 > stop", {<<: *started, state: restarted}, *once]
  - ["sysv; echo 'echo no; exit 1' > start", *started, *once]
  - ["sysv; echo 'echo no >&2; exit 1' > start", *started, *once]
  - ["sysv; echo 'echo pv stop/waiting; exit 0' > status", *started, *once]
  - ["sysv; echo 'echo pv is not running; exit 0' > status", *started, *once]
  - ["sysv; echo 'echo started; exit 0' > status", *started, *once]
  - ["sysv; echo 'echo pv dead but pid file exists; exit 0' > status", *started, *once]
  - ["sysv; echo 'echo could not access PID file; exit 0' > status", *started, *once]
  - ["sysv; echo 'echo pv dead but subsys locked; exit 0' > status", *started, *once]
  - ["sysv; echo 'echo pv is dead and pid file exists; exit 0' > status", *started, *once]
  - ["sysv; echo 'exit 9' > status", *started, *once]
  - ["sysv; update-rc.d pv defaults", &disabled {name: pv, enabled: false, use: service}]
  - ["sysv; chkconfig; fake update-rc.d 'echo no >&2; exit 1'", &enabled {<<: *disabled, enabled: true}, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["sysv; chkconfig", *enabled, &all {environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["sysv; chkconfig; bin/chkconfig on", *disabled, *fakes]
  - ["sysv; chkconfig; fake chkconfig 'echo chkconfig --add pv >&2; exit 1'", *enabled, *fakes]
  - ["sysv; chkconfig; rm bin/chkconfig; fake insserv 'l=/etc/rc3.d/S01pv; if [ $1 = -n ]; then [ -h $l ] || echo enable service >&2; else ln -s ../init.d/pv $l; fi'", *enabled, *all]
  - ["sysv; chkconfig; bin/chkconfig on; rm bin/chkconfig; fake insserv 'l=/etc/rc3.d/S01pv; if [ $1 = -n ]; then [ ! -h $l ] || echo remove service >&2; else rm $l; fi'", *disabled, *all]
  - - &openrc |
      sysv; : > /sbin/openrc; rm -rf /etc/runlevels; mkdir -p /etc/runlevels/default
      fake rc-service 'if [ $2 != status ]; then /etc/init.d/pv $2; elif [ -e /run/pv.on ]; then echo status: started; else echo status: stopped; exit 3; fi'
      fake rc-update 'l=/etc/runlevels/default/pv; case $1 in show) [ ! -h $l ] || echo " pv | default";; add) ln -s /etc/init.d/pv $l;; delete) rm $l;; esac'
    - {<<: *started, enabled: true}
    - *all
  - [*openrc, {<<: *started, enabled: false, state: restarted}, *fakes]
  - ["systemctl stop cron; systemctl disable cron", {name: cron, state: started, enabled: true, use: service}]
  - ["", {name: cron, state: restarted, use: service}, *once]
  - ["", {name: missing, state: stopped, use: service}, *once]
  - ["", {name: cron, state: started, sleep: 1, pattern: cron, arguments: --now, runlevel: default}, *once]
documented:
  - {row: 'an init script''s status is an unknown number', case: '^service: .*''exit 9', leaves: '1:<start>', has: ' /run/pv\.on', lacks: '(grep|ls): .*/run/pv\..*No such file or directory', lines: 'status: changed for failed'}
  - {row: 'an empty `use`', case: '^service: .*"use": ""', unchanged: true, lines: 'status: failed for changed'}
  - {row: '`service` with `use: service` disables', case: '^service: .*"missing", "enabled"', lines: 'status: failed for ok'}
once:
  - - &upstart |
      sysv; rm /etc/init.d/pv; aside /etc/init; mkdir init; ln -s $D/init /etc/init; echo start on boot > init/pv.conf
      program initctl 'case $1 in version) echo "initctl (upstart 1.12)";; status) [ -e /run/pv.on ] && echo pv start/running || echo pv stop/waiting;; *) sh $F/script $1;; esac'
    - {<<: *started, enabled: false}
    - &thrice {runs: [check, first, again]}
  - [[*upstart, "printf 'nice 1\\nmanual\\n' > init/pv.override"], {<<: *started, state: restarted, enabled: true}]
  - [[*upstart, "echo nice 1 > init/pv.override"], *disabled]
  - [*upstart, *enabled]
  - [[*upstart, "echo manual >> init/pv.conf"], *enabled]
  - [[*upstart, "ln -s missing/x init/pv.override"], *disabled]
  - ["sysv; echo 'sleep 3 &' > start", *started]
  - ["sysv; aside /usr/sbin/service", *started]
  - ["sysv; echo 'echo pv stopped; exit 0' > status", *started]
  - ["running; echo 'echo pv is running; echo 2 workers inactive; exit 0' > status", {<<: *started, state: stopped}]
  - ["running; echo 'echo pv is running, memory usage 1M; exit 0' > status", {<<: *started, state: stopped}]
  - ["running; echo 'echo pv is running; exit 9' > status", {<<: *started, state: stopped}]
  - ["sysv; echo 'exit 4' > status", *started]
  - ["sysv; update-rc.d pv defaults; aside /usr/sbin/update-rc.d; program update-rc.d 'echo no >&2; exit 1'", *disabled]
  - ["sysv; update-rc.d pv defaults; aside /usr/sbin/update-rc.d; program update-rc.d 'echo no; exit 1'", *disabled]
  - ["sysv; aside /usr/sbin/update-rc.d; program update-rc.d 'echo no; exit 1'", *enabled]
  - ["sysv; aside /usr/sbin/update-rc.d; program insserv 'echo enable service >&2; exit 1'", *enabled]
  - ["sysv; update-rc.d pv defaults; aside /usr/sbin/update-rc.d; program insserv 'echo remove service >&2; exit 1'", *disabled]
  - [[*openrc, "fake rc-update '[ $1 = show ] || { echo no >&2; exit 1; }'"], *enabled, *fakes]
  - [[*openrc, "fake rc-update '[ $1 = show ]'"], *enabled, *fakes]
  - [[*openrc, "fake rc-update 'echo a \\| boot; echo pv \\| boot'"], *disabled, *fakes]
  - [[*openrc, "fake rc-service '[ $2 = status ] || exec /etc/init.d/pv $2; echo status: crashed >&2; exit 32'"], *started, *fakes]
  - [sysv, {<<: *started, state: restarted}, {runs: [check]}]
  - - &unit "aside /etc/systemd/system/pw.service; printf '[Service]\\nType=oneshot\\nExecStart=test -e $D/go\\n' > /etc/systemd/system/pw.service; systemctl daemon-reload"
    - {name: pw, enabled: false, use: service}
  - [[*unit, "! systemctl start pw"], {name: pw, state: stopped, use: service}]
  - ["", {name: missing, enabled: false, use: service}]
  - ["aside /usr/bin/systemctl; program systemctl 'exit 1'", {name: cron, state: started, use: service}]
left_out:
  platform: [FreeBsdService, DragonFlyBsdService, OpenBsdService, NetBsdService, SunOSService, AIX, Service.service_enable_rcconf, 232-241, 337]
  version: [699-700]
  dead: [319, 534, 681, 953, 964, 974, 1593-1599, action 89]
