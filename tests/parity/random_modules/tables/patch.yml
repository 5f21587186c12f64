prepare: |
  printf '%s\n' '--- a/f' '+++ b/f' '@@ -1,2 +1,2 @@' -one +1 ' two' > change
states:
  - ["printf 'one\\ntwo\\n' > f", "printf '1\\ntwo\\n' > f", "printf 'zero\\none\\ntwo\\n' > f; chmod 600 f", "printf 'one\\ntwo \\n' > f",
     "printf 'one\\r\\ntwo\\r\\n' > f", "echo other > f", ""]
always: {src: [$F/change]}
forms:
  - always: {dest: [$D/f]}
  - always: {basedir: [$D], strip: [1, 1, 0]}
plain:
  - [&text "printf 'one\\ntwo\\n' > f", {src: $F/change, dest: $D/f}, {where: local}]
cases:
  - [*text, {src: $F/change, dest: $D/f, remote_src: true, binary: true, ignore_whitespace: true, backup: true}]
once:
  - [*text, {src: $F/missing, dest: $D/f, remote_src: true}]
  - [*text, {src: $F/change, basedir: $D/missing}]
  - [*text, {src: $F/change, dest: $D/missing}]
  - [*text, {dest: $D/f}]
  - [*text, {src: $F/change, dest: $D/f, remote_src: true}, {environment: {PATH: $D}}]
left_out:
  platform: [119]
  dead: [action 35]
documented:
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^patch: .*patch command not found', leaves: '\./f:1:1', has: '\./f: (f 644 root:root links=1 time=now |size=6)', lacks: '\./f:( .*|1:one)', lines: 'status: changed for failed'}
  - {row: "`patch` with a missing local", case: '^patch: (?!.*"(src|patchfile)": "\S)', lines: 'status: failed for ok'}
  - {row: 'only some hunks', case: '^patch: .* and fails$', unchanged: true}
