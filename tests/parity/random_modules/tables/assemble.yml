prepare: |
  mkdir -p parts/sub; echo one > parts/1.conf; printf two > parts/2.conf; echo three > parts/3.txt; echo hidden > parts/.h; : > parts/4.conf
states:
  - ["", "", "echo old > t; chmod 600 t", "printf 'one\\ntwo' > t; chown daemon t", "echo old > real; ln -s real t"]
always: {src: [$F/parts, $F/parts, $F/parts/, $F/parts/sub, $F/missing], dest: [$D/t]}
words: [after_header]  # in ansible-core, a temporary file
options: {delimiter: ["# --", "#\n", '\t'], regexp: ['\.conf$', '^[12]', z], validate: ["true %s", "false %s"]}
plain:
  - ["", {src: $F/parts, dest: $D/t}, {where: local}]
cases:
  - ["echo old > t", {src: $F/parts, dest: $D/t, backup: true, validate: "true %s"}]
  - ["", {src: $F/parts, dest: $D/t, remote_src: false, delimiter: "#\n", regexp: conf, ignore_hidden: true}]
once:
  - ["", {src: $F/parts/1.conf, dest: $D/t}]
  - ["", {src: $F/parts/1.conf, dest: $D/t, remote_src: false}]
  - ["", {src: $F/parts, dest: $D/t, regexp: "("}]
  - ["", {src: $F/parts, dest: $D/t, validate: "true"}]
  - ["", {src: $F/parts, dest: $D/t, validate: "false %s"}]
  - ["", {src: $F/parts, dest: $D/n/t}]
  - ["mkdir t", {src: $F/parts, dest: $D/t}]
  - ["mkdir t", {src: $F/parts, dest: $D/t, remote_src: false}]
  - ["", {src: $F/parts}]
left_out:
  dead: [action 91]
  race: [187-188]
documented:
  - {row: "`ignore_hidden=no` as text", case: '^assemble: (?=.*"ignore_hidden": "no").*"remote_src": (false|"no")', like: ['"ignore_hidden": "no"', '"ignore_hidden": false']}
  - {row: "`assemble` with `backup`", case: '^assemble: .*"backup"', lacks: '\./(t|real)MADE:.*', lines: '^check\.backup_file: not there'}
  - {row: "details of rare", case: '^assemble: .*"remote_src": false.*mkdir t', lines: 'diff\.before'}
