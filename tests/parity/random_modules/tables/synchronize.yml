prepare: |
  mkdir -p tree/sub; echo a > tree/a; echo b > tree/sub/b; echo skip > tree/skip; echo '- skip' > tree/.rsync-filter; ln -sf a tree/l
  chown daemon:daemon tree/a; chmod 750 tree/sub/b; find tree -exec touch -h -d @1100000000 {} +
  # This rsync connects nowhere. It notes its arguments, without what only makes ssh quieter or sudo ask nothing.
  cat > rsync <<'END'
  #!/bin/sh
  printf '%s\n' "$@" "as $(id -un)" | sed 's|/usr/bin/ssh|ssh|; s/ -o LogLevel=ERROR//; s/sudo -n/sudo/' | sort > $D/arguments
  END
  chmod +x rsync
states:
  - ["", "mkdir t", "mkdir t; echo old > t/a; echo mine > t/z", "cp -a $F/tree t"]
always: {src: [$F/tree/, $F/tree/, $F/tree, $F/tree/a], dest: [$D/t, $D/t/]}
options:
  rsync_opts: [[--exclude=sub], ["--chmod=F600", "--exclude 'a'"]]
  rsync_timeout: [20]
  rsync_path: [rsync]
  dest_port: [22]
  private_key: [$D/key]
  link_dest: [[$F/tree]]
ignored: [cmd]  # the arguments have another order
untried: {_local_rsync_password: &internal only the action sets it, _local_rsync_path: *internal, _ssh_args: *internal}
plain:
  - ["", &push {src: /from/, dest: /to/}, {where: local, vars: &noting {ansible_rsync_path: $F/rsync}}]
cases:
  - ["", {src: $F/tree/, dest: $D/t, delay_updates: false, delete: true, partial: true, existing_only: false, copy_links: true, rsync_timeout: 20}]
  - ["", {src: $F/tree/, dest: $D/t, recursive: false, links: false, perms: false, times: false, owner: false, group: false, dirs: true}]
  - ["", {src: $F/tree/, dest: $D/t, archive: false, recursive: true, links: true, perms: true, times: true, owner: true, group: true}]
  - ["mkdir old; cp $F/tree/a old", {src: $F/tree/, dest: $D/t/, link_dest: [$D/old], existing_only: true}]
  - ["", {src: tree/below/, dest: $D/t, times: false, checksum: true, use_ssh_args: true}, {where: lab}]
  - ["", {src: tree/below/, dest: $D/t, times: false, checksum: true}, {where: lab, vars: {ansible_user: deploy, ansible_become: true}}]
once:
  - ["", {src: $F/tree/, dest: pulled, mode: pull}, {where: lab}]
  - ["", {src: $F/tree/, dest: $D/t/u/, link_dest: [$D/t]}]
  - ["", {src: "rsync://127.0.0.1:9/a", dest: "rsync://127.0.0.1:9/b"}]
  - ["", {src: $F/tree/}]
  - ["", *push, &far {where: lab, vars: *noting, host: full, delegate_to: named}]
  - ["", *push, {<<: *far, host: 198.18.0.250}]
  - ["", *push, {<<: *far, delegate_to: $ADDRESS, remote_user: root}]
  - ["", *push, {<<: *far, host: 198.18.0.250, delegate_to: $ADDRESS, remote_user: root}]
  - ["", *push, {<<: *far, host: named}]
  - ["", *push, {<<: *far, host: named, delegate_to: $ADDRESS, remote_user: root}]
  - ["chmod 777 .", *push, {<<: *far, become: true, become_user: plain}]
  - ["", {<<: *push, mode: pull, set_remote_user: false, verify_host: true, ssh_connection_multiplexing: true}, *far]
  - ["", {<<: *push, use_ssh_args: true, dest_port: 2202, private_key: /key, rsync_path: /opt/rsync}, {<<: *far, vars: {<<: *noting, ansible_ssh_args: -C}}]
  - ["", {<<: *push, rsync_opts: [--rsh=mine]}, *far]
  - ["", {src: tree, dest: to}, *far]
  - ["", {src: tree, dest: to}, {<<: *far, where: local}]
  - ["", {<<: *push, dest: "rsync://127.0.0.1:9/b"}, *far]
  - ["", {<<: *push, dest: "other:/to"}, *far]
  - ["", {<<: *push, dest: "me@other:/to"}, *far]
  - ["", *push, {<<: *far, vars: {<<: *noting, ansible_password: secret}}]
  - ["", {src: $F/tree/, dest: $D/t, checksum: true}, {diff: false}]
  - ["", {src: $F/missing, dest: $D/t}]
  - ["", {<<: *push, rsync_opts: [""]}, *far]
  - ["", *push, {<<: *far, vars: {<<: *noting, ansible_syslog_facility: LOG_USER}}]
  - ["program sshpass 'shift; [ $# = 0 ] || exec \"$@\"'", *push, {<<: *far, vars: {<<: *noting, ansible_password: secret}}]
  - ["", *push, {vars: {<<: *noting, ansible_connection: ssh, ansible_host: "::1", ansible_port: 9}}]
  - ["", *push, {vars: {<<: *noting, ansible_connection: ssh, ansible_host: localhost, ansible_port: 9}}]
documented:
  - {row: "`synchronize` with `link_dest`", case: '^synchronize: (?=.*"link_dest")', lines: 'status: ok for changed .*total size'}
  - {row: "`synchronize` with `link_dest`", case: '^synchronize: .*"(link_dest|quiet|existing_only)"', lines: 'status: changed for ok'}
  - {row: "`synchronize` with `link_dest`", case: '^synchronize: .*"quiet"', apart_from: '\./arguments:\d+:--quiet|(?<=arguments:)\d+|(?<=arguments: size=)\d+'}
  - {row: "`synchronize` with `delay_updates", case: '^synchronize: .*"delay_updates": (false|"no")', lacks: '\./t/skip:.*', lines: '\.(diff\.prepared|stdout_lines): (?!.*skip.* for ).* for .*skip'}
  - {row: "`synchronize` pulls", case: '^synchronize: .*"pull"', leaves: '\./arguments:\d+:--no-D', has: '\./arguments:( size=\d+|\d+:.*)', lacks: '\./arguments:( size=\d+|\d+:.*)'}
  - {row: '`synchronize` with an empty', case: '^synchronize: .*"(src|dest)": ""', unchanged: true, lines: 'status: failed for ok'}
  - {row: '`synchronize` on a local delegate', case: '^synchronize: .*"where": "local".*"host": "198.18.0.250", "delegate_to": "named"', apart_from: '-o Port=22 |(?<=arguments: size=)\d+'}
  - {row: '`synchronize` with `ansible_host`', case: '^synchronize: .*"ansible_host"', leaves: '\./arguments:\d:(\[::1\]|localhost):/to/', has: '\./arguments:( size=\d+|\d:as root)', lacks: '\./arguments:( size=\d+|\d:as root|\d:host:/to/)'}
left_out:
  dead: [action 174, action 218]
  version: [action 325]
  race: [622-623]
