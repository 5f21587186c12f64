states:
  - - ""
    - ": > t"
    - printf 'a\nb\nc\nb\n' > t
    - printf 'a\n\nb\nc' > t; chmod 600 t
    - printf 'a\n# BEGIN ANSIBLE MANAGED BLOCK\nold\n# END ANSIBLE MANAGED BLOCK\nb\n' > t
    - printf '# BEGIN ANSIBLE MANAGED BLOCK\none\n# END ANSIBLE MANAGED BLOCK' > t; chown daemon t
    - printf 'a\n# BEGIN ANSIBLE MANAGED BLOCK\nb\n' > t
    - printf '# END ANSIBLE MANAGED BLOCK\na\n# BEGIN ANSIBLE MANAGED BLOCK\nb\n' > t
    - printf 'a\351\r\nb\r\n' > real; ln -s real t
always: {path: [$D/t, $D/t, $D/t, $D/t, $D/t, $D/t, $D/n/t], block: [one, one, "one\ntwo\n", "é\n\n", "  x\n y", ""]}
options:
  marker: ["# {mark} ANSIBLE MANAGED BLOCK", "<!-- {mark} -->"]
  marker_begin: [BEGIN, start]
  marker_end: [END, stop]
  validate: ["true %s", "grep -q one %s"]
  encoding: [utf-8, latin-1]
forms:
  - {}
  - always: {create: [true]}
  - always: {insertafter: [EOF, "^a", "^b", "^z", c, '(?m)^a\nb']}
  - always: {insertbefore: [BOF, "^a", "^b", "^z", '(?m)^b\nc']}
  - # line endings in the file and in the options
    states:
      - - printf 'a\r\n# BEGIN ANSIBLE MANAGED BLOCK\r\none\r\n# END ANSIBLE MANAGED BLOCK\r\nb\r\n' > t
        - printf 'a\r\n# BEGIN ANSIBLE MANAGED BLOCK\r\none\r\n# END ANSIBLE MANAGED BLOCK\r\nb' > t
        - printf 'a\r\n# BEGIN ANSIBLE MANAGED BLOCK\none\r\n# END ANSIBLE MANAGED BLOCK\nb\r\n' > t
        - printf 'a\n# BEGIN ANSIBLE MANAGED BLOCK\none\n# END ANSIBLE MANAGED BLOCK\nb\n' > t
    always: {block: [one, "one\r\n", "one\r\ntwo\r\n", "one\r\ntwo\n", "one\rtwo", ""]}
    options: {marker: ["# {mark} ANSIBLE MANAGED BLOCK\r", "<!-- {mark} -->"], insertafter: ['^a$', '^a\r$', '(?m)^a\r?\n']}
documented:
  - {row: "`blockinfile` finds an opening marker", case: '^blockinfile: .*printf .# END ANSIBLE MANAGED BLOCK\\+na', like: ['# END ANSIBLE MANAGED BLOCK(?=\\\\na)', '# FIN ANSIBLE MANAGED BLOCK'], apart_from: 'END|FIN'}
  - {row: "`blockinfile` with `state: absent` and `create`", case: '^blockinfile: (?=.*"create": (true|"yes"))(?=.*"absent")', unchanged: true}
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^blockinfile: .*invalid group reference', leaves: '\./t:6:# a\\1 ANSIBLE MANAGED BLOCK', has: '\./t: (f 644 root:root links=1 time=now |size=124)|\./t:(7:x|8:# END ANSIBLE MANAGED BLOCK)', lacks: '\./t: .*', lines: 'status: changed for failed'}
  - {row: "`blockinfile` creates a file", case: '^blockinfile: .*\(\?m\).*bytes-like object, got .NoneType', like: ['\(\?m\)', '']}
plain:
  - [&text "printf 'a\\n# BEGIN ANSIBLE MANAGED BLOCK\\nold\\n# END ANSIBLE MANAGED BLOCK\\nb\\n' > t", {path: $D/t, block: new}, {where: local}]
cases:
  - ["printf 'a\\nb\\nc' > t", {path: $D/t, block: x, insertafter: '(?m)^a\nb', prepend_newline: true, append_newline: true, backup: true, mode: "0600"}]
  - ["printf 'a\\nb\\nc' > t", {path: $D/t, block: x, insertbefore: '(?m)^b\nc'}]
  - ["", {path: $D/n/t, create: true, state: absent}]
once:
  - [*text, {path: $D/t, block: x, validate: "true"}]
  - [*text, {path: $D/t, block: x, validate: "false %s"}]
  - [*text, {path: $D/t/u/v, block: x, create: true}]
  - [*text, {path: $D, block: x}]
  - [*text, {path: $D/t, block: x, marker_begin: 'a\1'}]
