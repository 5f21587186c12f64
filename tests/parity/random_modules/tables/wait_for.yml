plain:
  - ["echo a > t", {path: $D/t, timeout: 1}, {where: local}]
once:
  - ["echo ab > t", {path: $D/t, search_regex: "(?P<first>a)(b)", delay: 1}]
  - ["", {path: /proc/self/status, search_regex: "(?P<first>Name)(:)"}]
  - ["echo a > t", {path: $D/t, search_regex: b, timeout: 1}]
  - ["mkdir t", {path: $D/t, search_regex: b, timeout: 1}]
  - ["echo a > t", {path: $D/t, search_regex: "("}]
  - ["echo a > t", {path: $D/t/u}]
  - ["echo a > t", {path: $D/t, state: absent, timeout: 1}]
  - ["", {path: $D/t, port: 9}]
  - ["", {path: $D/t, state: stopped}]
  - ["", {path: $D/t, state: drained}]
  - ["", {path: $D/t, exclude_hosts: [127.0.0.1]}]
  - ["", {path: $D/t, active_connection_states: [NOSUCH]}]
  # The lab host's own sshd is the server.
  - ["", {port: 22}, &lab {where: lab}]
  - ["", {port: 22, search_regex: OpenSSH}, *lab]
  - ["", {port: 22, search_regex: nosuch, timeout: 1}, *lab]
  - ["", {port: 22, state: stopped, timeout: 1}, *lab]
  - ["", {port: 9, state: stopped}, *lab]
  - ["", {port: 9, timeout: 1}, *lab]
  - ["", {port: 22, host: 0.0.0.0, state: drained, timeout: 1}, *lab]
  - ["", {port: 22, host: 0.0.0.0, state: drained, timeout: 1, exclude_hosts: [198.18.0.1]}, *lab]
  - ["", {port: 9, state: drained, timeout: 1}, *lab]
left_out:
  platform: [TCPConnectionInfo]
  dead: [558, 616]
  race: [412, 657-658, 670-671]
documented:
  - {row: "a failure of `unarchive`", case: '^wait_for: .*"path"', lines: '\.elapsed: not there'}
  - {row: 'details of rare', case: '^wait_for: .*"path": ""', lines: '\.path: None for '''''}
