where: lab
reset: |
  echo PURGE | debconf-communicate pd >/dev/null
  fake() { mkdir -p bin; printf '#!/bin/sh\n%s\n' "$2" > bin/$1; chmod +x bin/$1; }
  answer() { echo pd pd/q "$@" | debconf-set-selections; }
states:
  - ["", "echo pd pd/q string a | debconf-set-selections", "echo pd pd/q boolean true | debconf-set-selections", "echo pd pd/q multiselect a, b | debconf-set-selections"]
always: {name: [pd], question: [pd/q]}
options: {vtype: []}
forms:
  - always: {vtype: [string, text, select, note, title, error], value: [a, "b c", ""]}
  - always: {vtype: [boolean], value: [true, false, "true", "False"]}
  - always: {vtype: [multiselect], value: [[a, b], [b, a], "a, b"]}
  - always: {question: []}
observe: debconf-show pd
plain:
  - ["", &string {name: pd, question: pd/q, vtype: string, value: a}]
cases:
  - ["", {<<: *string, vtype: boolean, value: "yes", unseen: true}, &twice {runs: [first, again]}]
  - ["", {<<: *string, vtype: multiselect, value: [b, a]}, *twice]
  - ["answer multiselect a, b", {<<: *string, vtype: multiselect, value: "b, a"}, &once {runs: [first]}]
  - ["answer multiselect a", {<<: *string, vtype: multiselect, value: [c, b]}, *once]
  - ["answer multiselect a", {<<: *string, vtype: multiselect, value: [1, a]}, *once]
  - ["", {<<: *string, vtype: multiselect, value: [1, 2]}, *once]
  - ["", {<<: *string, value: 5}, *once]
  - ["answer string a", {<<: *string, vtype: seen, value: "false"}, *once]
  - ["fake debconf-show 'exit 1'", *string, &fakes {runs: [first], environment: {PATH: "$D/bin:/usr/sbin:/usr/bin"}}]
  - ["fake debconf-set-selections 'exit 1'", *string, *fakes]
  - ["answer password a long secret; fake debconf-get-selections 'printf \"other\\npd\\tpd/q\\tpassword\\ta long secret\\n\"'", &secret {<<: *string, vtype: password, value: a long secret}, *fakes]
  - ["answer password a long secret; fake debconf-get-selections 'exit 1'", *secret, *fakes]
documented:
  - {row: '`debconf` with `vtype: boolean` and a word', case: '^debconf: .*"boolean", "value": "yes"', leaves: '. pd/q: true', lacks: '. pd/q: yes', lines: 'pd/q: ''true'' for ''yes'''}
  - {row: 'a module fails before it runs a program, or runs another one', case: '^debconf: .*(ends with .*[''"])', lines: '\.(cmd|details|key_id|keyfile|rc|std(out|err)(_lines.*)?): '}
  - {row: '`debconf` with a number in `value`', case: '^debconf: .*("value": (5|\[1))', leaves: '\* pd/q: (5|1, [2a])', lacks: '\* pd/q: a', lines: 'status: changed for failed'}
  - {row: 'a required module option is null', case: '^debconf: .*"question": null', lines: 'status: failed for ok'}
once:
  - ["answer multiselect a, b", {name: pd, question: pd/q, vtype: multiselect, value: [b, a]}]
  - ["answer multiselect b, a", {name: pd, question: pd/q, vtype: multiselect, value: "a, b"}]
  - ["answer multiselect b, a", {name: pd, question: pd/q, vtype: multiselect, value: [a, b]}]
