states:
  - - ""
    - ": > t"
    - printf 'a=1\nb=2\n#c=3\nb=4\n' > t
    - printf 'a=1\nb=2\n#c=3\nb=4' > t; chmod 600 t
    - printf 'b=2\n\n  a=1\nb=2\nc=9\n' > t; chown daemon t
    - printf 'c=9\na=\351\nb=2 \n' > t
    - printf 'a=1\nc=9' > real; ln -s real t
always: {path: [$D/t, $D/t, $D/t, $D/t, $D/t, $D/t, $D/n/t]}
options: &options
  validate: ["true %s", "grep -q a= %s"]
  encoding: [utf-8, latin-1]
  state: []
  backrefs: []
forms:
  - always: {line: &lines [b=2, c=9, "", "d=é", 5, '\1 x']}
    options: {regexp: &patterns ["^b=", "^#?c=", "^z", "=", '\d$', "^$"], insertafter: &places [EOF, "^a", "^b", "^z", BOF]}
  - always: {line: *lines, insertbefore: [BOF, "^a", "^b", "^z", "4$"]}
    options: {regexp: *patterns}
  - always: {line: *lines, insertafter: *places, regexp: *patterns, firstmatch: [true, false]}
  - always: {line: *lines, search_string: ["b=", "#c", z, "."]}
    options: {insertafter: *places}
  - always: {line: ['\1=7', '\g<1>0=\2', b=2], regexp: ['^(b)=(\d)', '^#?(c)=(.*)$', '^(z)(z)'], backrefs: [true]}
    options: {insertafter: *places}
  - always: {state: [absent], regexp: *patterns}
    options: {line: *lines}
  - always: {state: [absent], line: *lines}
    options: {search_string: ["b=", z]}
  - always: {state: [present], line: *lines, create: [true]}
  - # line endings in the file and in the options
    states: &files
      - - printf 'a=1\r\nb=2\r\nc=3\r\nb=4\r\n' > t
        - printf 'a=1\r\nb=2\r\nc=3\r\nb=4' > t
        - printf 'a=1\r\nb=2\nc=3\r\nb=4\n' > t
        - printf 'a=1\nb=2\nc=3\nb=4\n' > t
    always: {line: [b=2, d=5, "b=2\r", "d=5\r", "b=2\n", "d=5\r\n"]}
    options: {regexp: &ends ['^b=', '^b=2$', '2\r?$', '\r$', '2\n'], insertafter: [EOF, '^a', '1$', '1\r$']}
  - states: *files
    always: {state: [absent], regexp: *ends}
  - states: *files
    always: {regexp: ['^(b)=2', '^(b=.*)$', '^(b)=2\r?$'], line: ['\1', '\1=7', '\1=7\r', '\1=7\r\n'], backrefs: [true]}
documented:
  # The lines equal ansible-core's, but for one CR before each LF.
  - {row: "`lineinfile` or `replace` on a file with CRLF", case: '^lineinfile: .*\\r', apart_from: '\r(?=\n)|\^M$|(?<=size=)\d+'}
  - {row: "`lineinfile` with a newline or carriage return in `line`", case: '^lineinfile: .*"(line|value)": "[^"\\]*\\[rn]', like: ['("(?:line|value)": "[^"\\]*)(\\r|\\n)+"', '\1"']}
plain:
  - [&text "printf 'a=1\\nb=2\\nc=3\\n' > t", {path: $D/t, line: b=9}, {where: local}]
  - [*text, {path: $D/t, line: b=9, regexp: ^b}, {where: local}]
cases:
  - [*text, {path: $D/t, line: b=9, search_string: "=", firstmatch: true, backup: true, mode: "0600"}]
  - [*text, {path: $D/t, line: x, insertafter: c}]
  - [*text, {path: $D/t, line: x, insertafter: "=", firstmatch: true}]
  - [*text, {path: $D/t, line: x, insertbefore: "=", firstmatch: true}]
  - [*text, {path: $D/t, search_string: b, state: absent, backup: true}]
once:
  - [*text, {path: $D/t, line: x, regexp: ""}]
  - [*text, {path: $D/t, line: x, validate: "true"}]
  - [*text, {path: $D/t, line: x, validate: "false %s", backup: true}]
  - [*text, {path: $D/t, line: x, backrefs: true}]
  - [*text, {path: $D/t, line: x, regexp: "("}]
  - [*text, {path: $D/t}]
  - [*text, {path: $D/t, state: absent}]
  - [*text, {path: $D/t/u/v, line: x, create: true}]
  - [*text, {path: $D, line: x}]
  - ["echo a > t; chattr +i t", {path: $D/t, line: x}]
left_out:
  dead: [405-437]
