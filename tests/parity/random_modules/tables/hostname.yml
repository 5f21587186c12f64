where: lab
prepare: "[ -e /etc/hostname.own ] || cp /etc/hostname /etc/hostname.own"
reset: |
  cp /etc/hostname.own /etc/hostname; hostname -F /etc/hostname; rm -rf /etc/machine-info /etc/HOSTNAME /etc/sysconfig /etc/conf.d; systemctl stop systemd-hostnamed
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
observe: hostname; grep -H '' /etc/hostname /etc/machine-info /etc/HOSTNAME /etc/sysconfig/network /etc/conf.d/hostname
plain:
  - ["", {name: new}]
cases:
  - ["", {name: New.example.org}]
  - ["", {name: new, use: debian}, &once {runs: [first]}]
  - ["echo new > /etc/hostname", {name: new}, *once]
  - ["hostname other", {name: new}, *once]
  - ["", {name: a_b}, *once]
  - ["", {name: aaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaaa}, *once]
  - ["", {name: new, use: alpine}, &twice {runs: [first, again]}]
  - ["", {name: new, use: sles}, *twice]
  - ["", {name: new, use: generic}, *once]
  - ["mkdir /etc/sysconfig; printf 'A=1\\nHOSTNAME=old\\n' > /etc/sysconfig/network", {name: new, use: redhat}, *twice]
  - ["", {name: new, use: redhat}, *once]
  - ["mkdir /etc/conf.d; printf '# c\\nhostname=\"old\"\\n' > /etc/conf.d/hostname", {name: new, use: openrc}, *twice]
  - ["", {name: new, use: openrc}, *once]
  - ["mkdir /etc/HOSTNAME", {name: new, use: sles}, *once]
  - ["fake hostnamectl 'exit 1'", {name: new}, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["fake hostnamectl 'case $* in *--static\\ set*) exit 1;; esac; exec /usr/bin/hostnamectl \"$@\"'", {name: new}, *fakes]
documented:
  - {row: '`hostname` with `use: generic`', case: '^hostname: .*("generic"|Unable to locate HOSTNAME|No such file)', leaves: '/etc/hostname:new', has: 'new', lacks: '(/etc/hostname:)?HOST', lines: 'status: changed for failed'}
  - {row: 'an empty `name` of', case: '^hostname: .*"name": (null|"")', unchanged: true, lines: 'status: failed for (ok|changed)'}
  - {row: '`hostname` with `use: generic`', case: '^hostname: .*(program hostname |static\\+ status|can only concatenate)', leaves: '/etc/hostname:new', has: 'new', lacks: '(/etc/hostname:)?HOST', lines: 'status: changed for failed'}
  - {row: '`hostname` with `use: generic`', case: '^hostname: .*cannot be used on platform', leaves: '/etc/hostname:new', has: 'new', lacks: '(/etc/hostname:)?HOST', lines: 'status: changed for failed'}
once:
  - ["system unknown", {name: new}]
  - ["program hostname 'exit 1'", {name: new, use: alpine}]
  - ["program hostnamectl 'case $* in *--static\\ status*) exit 1;; esac; exec /usr/bin/hostnamectl \"$@\"'", {name: new}]
  - ["program hostnamectl 'case $* in *--transient\\ set*) exit 1;; esac; echo old'", {name: new}]
  - ["mkdir -p /etc/sysconfig/network", {name: new, use: redhat}]
  - ["mkdir /etc/conf.d; printf '\\377' > /etc/conf.d/hostname", {name: new, use: openrc}]
  - ["system unknown; aside /run/systemd/system /usr/bin/systemctl", {name: new}]
  - ["mkdir /etc/sysconfig; echo HOSTNAME=old > /etc/sysconfig/network", {name: new, use: redhat}, &deploy {vars: {ansible_become: true, ansible_become_user: deploy}}]
  - ["mkdir /etc/sysconfig; install -m 600 /dev/null /etc/sysconfig/network", {name: new, use: redhat}, *deploy]
left_out:
  platform: [OpenBSDStrategy, SolarisStrategy, FreeBSDStrategy, DarwinStrategy, CommandStrategy]
  dead: [135, 140-146, 152-158, 261, 308, 626, 632]
