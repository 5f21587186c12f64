where: lab
prepare: |
  printf '[Service]\nExecStart=/bin/sleep 1000\nExecStartPre=/bin/sh -c "echo started >> /run/ps.log"\nExecReload=/bin/sh -c "echo reloaded >> /run/ps.log"\n' > unit
  cp unit /usr/lib/systemd/system/static.service; printf '[Install]\nWantedBy=multi-user.target\n' | cat unit - > /usr/lib/systemd/system/ps.service
  printf '[Service]\nType=oneshot\nExecStart=/bin/false\n' > /usr/lib/systemd/system/broken.service; systemctl daemon-reload
reset: |
  for path in /usr/bin/systemctl /run/systemd/system; do mv -T $path.off $path 2>/dev/null; done  # see sysvinit.yml
  systemctl stop ps static missing 2>/dev/null; cd /etc/systemd; rm -f /run/ps.log /etc/init.d/missing /etc/rc?.d/???missing
  rm -f system/ps.service system/static.service system/missing*.service system/broken.service system/*.wants/ps.service system/*.wants/missing* user/missing.service user/*.wants/missing*
  rm -f /run/systemd/system/*.wants/ps.service /run/systemd/system/ps.service; systemctl daemon-reload; systemctl reset-failed; cd $D
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
  unit() { printf "$1" > /etc/systemd/${2:-system/missing}.service; systemctl daemon-reload; }
states:
  - ["", "systemctl start ps static", "systemctl enable ps", "systemctl enable --now ps", "systemctl mask ps"]
always: {name: [ps, ps, ps, ps.service, static, broken, missing]}
options: {scope: [system], no_block: [false]}  # a job that is not waited for races with the observation
forms:
  - always: {state: [started, stopped, restarted, reloaded]}
  - always: {enabled: [true, false]}
observe: for unit in ps static broken missing; do echo $unit $(systemctl is-active $unit) $(systemctl is-enabled $unit 2>&1); done; cat /run/ps.log
ignored: [status]  # times, process ids and counters
plain:
  - ["", {name: ps, state: started}]
cases:
  - ["", {name: "p*", state: started, daemon_reload: true}, &once {runs: [first]}]
  - ["", {daemon_reload: true, daemon_reexec: true}, *once]
  - ["unit '[Service]\\nExecStart=relative/path\\n'", {name: missing, state: stopped}, *once]
  - ["unit '[Service]\\nExecStart=/bin/false\\nRestart=always\\nRestartSec=1000\\n'; systemctl start missing; until systemctl show missing | grep -q =auto-restart; do sleep 0.1; done", {name: missing, state: started}, {runs: [check]}]
  - ["unit '[Service]\\nExecStart=/bin/sh -c \"sleep 1000\\\\nexit\"\\n'", {name: missing, state: started, force: true, masked: false}, *once]
  - ["unit '[Service]\\nExecStart=/bin/true\\n'", {name: missing, masked: true}, *once]
  - ["unit '[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n' system/missing@", {name: missing@, enabled: true}, *once]
  - ["unit '[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=multi-user.target\\n' system/missing@", {name: missing@.service, state: stopped}, *once]
  - ["unit '[Service]\\nExecStart=/bin/true\\n[Install]\\nWantedBy=default.target\\n' user/missing", {name: missing, enabled: true, scope: global}]
  - ["", {name: missing, enabled: true, scope: global}, *once]
  - ["systemctl enable --runtime ps", {name: ps, enabled: true, no_block: true}]
  - ["systemctl mask --runtime ps", {name: ps, masked: true}]
  - ["systemctl mask ps", {name: ps, enabled: true}, *once]
  - ["systemctl mask ps", {name: ps, enabled: true, masked: false, state: restarted}, *once]
  - ["systemctl enable --now ps", {name: ps, enabled: false, masked: true, state: stopped}]
  - ["systemctl start ps; systemctl mask ps", {name: ps, state: started}, *once]
  - ["install /bin/true /etc/init.d/missing; ln -s ../init.d/missing /etc/rc2.d/S01missing; fake systemctl 'case $1 in show) echo LoadState=not-found;; *) exit 1;; esac'", {name: missing, enabled: true}, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["fake systemctl 'exit 1'", {daemon_reload: true}, *fakes]
  - ["fake systemctl 'exit 1'", {daemon_reexec: true}, *fakes]
  - ["fake systemctl 'exit 1'", {name: ps, state: started}, *fakes]
  - ["fake systemctl 'echo LoadState=loaded'", {name: ps, state: started}, *fakes]
  - ["fake systemctl 'case $1 in show) echo Failed to parse bus message >&2; exit 1;; *) exec /usr/bin/systemctl \"$@\";; esac'", {name: ps, state: started}, *fakes]
  - ["fake systemctl 'exit 1'", {daemon_reload: true, daemon_reexec: true}, {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin", SYSTEMD_OFFLINE: "1"}}]
  - ["", {name: ps, state: started, enabled: true, daemon_reload: true}, &offline {environment: {SYSTEMD_OFFLINE: "1"}}]
  - ["systemctl mask ps", {name: ps, masked: false}, *offline]
  - ["", {name: missing, state: stopped}, *offline]
documented:
  - {row: '`systemd_service` stops a unit whose file is invalid', case: '^systemd_service: .*(Error loading unit file)', lines: 'status: (ok|changed) for failed'}
