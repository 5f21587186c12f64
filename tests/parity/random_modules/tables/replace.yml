states:
  - - ""
    - printf '[a]\nx=1\ny=2\n[b]\nx=3\n[c]\nx=4\n' > t
    - printf '[a]\nx=1\ny=2\n[b]\nx=3\n[c]\nx=4' > t; chmod 600 t; chown daemon t
    - printf '[a]\r\nx=1\r\n[b]\r\ny=\351\r\n' > t
    - printf '[b]\nx=é\n[a]\nx=1\n' > real; ln -s real t
always: {path: [$D/t], regexp: ['^(x)=(\d)$', '(x)=(.*)', '(?i)(X)(=)', '(z)(z)', '(\n)(y)', '^()()']}
options:
  replace: ['\1=9', '\g<2>\1', "", "é", 'a\nb', x=1, '\3']
  after: ['\[a\]', '\[b\]', z]
  before: ['\[b\]', '\[c\]', z]
  validate: ["true %s", "grep -q x= %s"]
  encoding: [utf-8, latin-1]
plain:
  - [&text "printf 'a=1\\nb=2\\n' > t", {path: $D/t, regexp: b, replace: c}, {where: local}]
cases:
  - [*text, {path: $D/t, regexp: b, backup: true, mode: "0600"}]
once:
  - [*text, {path: $D/t, regexp: b, validate: "true"}]
  - [*text, {path: $D/t, regexp: b, validate: "false %s"}]
  - [*text, {path: $D, regexp: b}]
  - ["echo b > t; chmod 600 t", {path: $D/t, regexp: b}, {become: true, become_user: nobody}]
documented:
  - {row: "`lineinfile` or `replace` on a file with CRLF", case: '^replace: .*\\r\\+n', lines: 'host: .*\^M|diff\.(before|after): .*\\r\\n'}
  - {row: 'a required module option is null', case: '^replace: .*"regexp": null', lines: 'status: failed for changed|host: '}
