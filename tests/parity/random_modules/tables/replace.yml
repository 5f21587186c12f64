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
forms:
  - {}
  - states: &endings  # line endings in the file, with and without line endings in the options
      - - printf '[a]\r\nx=1\r\ny=2\r\n[b]\r\nx=3\r\n' > t
        - printf '[a]\r\nx=1\r\ny=2\r\n[b]\r\nx=3' > t
        - printf '[a]\r\nx=1\ny=2\r\n[b]\nx=3\r\n' > t
        - printf '[a]\nx=1\ny=2\n[b]\nx=3\n' > t
  - states: *endings
    always:
      regexp: ['\r?\n', '\n', '\r\n', '\r$', "\r?\n", '$', '^x=1', 'x=.*', 'x=1\s+', '[^\r\n]+']
      replace: ['\r\n', "\r\n", 'n=1\r\nm=2', "n=1\r\nm=2", '\015\012', '\n', "n=1\nm=2", "", z]
    options: {after: ['\[a\]\n', '\[a\]\r?\n'], before: ['\n\[b\]'], validate: []}
  - states: *endings
    always: {regexp: ['^x=1$', '^y=.*'], replace: ['\g<0>\r', 'n=1\r\n\g<0>']}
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
  # The lines equal ansible-core's, but for one CR before each LF.
  - {row: &crlf "`lineinfile` or `replace` on a file with CRLF", case: '^replace: .* after .*\\r\\+n', apart_from: '\r(?=\n)|\^M$|(?<=size=)\d+'}
  # A replacement with a CR leaves one. It is no change if the file has it already.
  - {row: *crlf, case: '^replace: .*"replace": "[^"]*\\(r|015)', leaves: '\./\w+:\d+:.*\^M', apart_from: '\r(?=\n)|\^M$|(?<=size=)\d+|(?<=time=)\w+', lines: 'status: ok for changed'}
  # A pattern with a CR may remove it.
  - {row: *crlf, case: '^replace: .*"regexp": "[^"]*\\r.* after .*\\r\\+n', apart_from: '(?<=time=)\w+', lines: '^(check|first) status: changed for ok'}
  - {row: 'a required module option is null', case: '^replace: .*"regexp": null', unchanged: true, lines: 'status: failed for changed'}
