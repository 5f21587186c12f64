states:
  - ["mkdir dir; echo s > source"]
always: {path: [$D/t]}
options:
  modification_time: [now, preserve, "202001021530.45"]
  access_time: [now, preserve, "202001021530.45"]
observe: find t -maxdepth 0 -type f -printf 'read time=%As\n' 2>/dev/null
forms:
  - states: [&any ["", "echo a > t", "echo a > t; chmod 4711 t; chown daemon t", "mkdir t", "mkdir -p t/u; echo a > t/u/f; ln -s ../source t/l",
        "ln -s source t", "ln -s dir t", "ln -s nowhere t", "ln source t"]]
    always: {state: [absent, touch, touch, file]}
    options: {recurse: []}
  - states: [*any]
    options: {state: [], recurse: []}
  - states: [*any]
    always: {state: [directory], path: [$D/t, $D/t/, $D/t/u/v]}
  - states: [["mkdir -p t/u; echo a > t/u/f; echo b > t/x; chmod 700 t/x; ln -s ../source t/l; ln -s ../dir t/m", "ln -s dir t; echo a > dir/f"]]
    always: {state: [directory], recurse: [true]}
  - &link
    states: [*any]
    always: {state: [link, link, hard], src: [$D/source, $D/source, source, $D/dir, nowhere]}
    options: {recurse: []}
  - {<<: *link, always: {state: [link, hard], src: [$D/source, source, $D/dir, nowhere], force: [true]}}
  - states: [*any]
    always:
      state: [touch, file, directory]
      modification_time: ["2020-01-02 15"]
      modification_time_format: ["%Y-%m-%d %H"]
      access_time: ["03.04.2019"]
      access_time_format: ["%d.%m.%Y"]
    options: {recurse: []}
documented:
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^file: .*(Is a directory|maximum recursion)', has: '\./t[:/].*|read time=\w+', lacks: '\./t[:/].*', lines: 'status: (ok|changed) for failed'}
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^file: .*"state": "hard", "force": true.*Is a directory', leaves: '\./s: f 644 root:root links=2 .*', lacks: '\./s: f 644 root:root links=1 .*'}
  - {row: "details of rare", case: '^file: .*("nonsense"|ln -s t/s s)', lines: '\.details: |status: failed for ok'}
  - {row: "`file` on a broken link", case: '^file: .*nowhere', lines: '^\w+\.(gid|group|mode|owner|size|state|uid): .* for nothing'}
  - {row: "`--diff` for a new directory", case: '^file: .*"state": "directory"', lines: '^first\.diff\.\w+\.(owner|group|mode|attributes): not there'}
  - {row: "`file` sets times", case: '^file: .*(ln -s nowhere t.*No such file|(?=.*(_time|touch))(?=.*"follow": (false|"no")).*(ln -s \w+ t"|"state": "link"))', has: '\./(t|source|dir|nowhere): (\w \d+ \S+ links=\d time=\w+ \S*|size=0)|read time=\w+', lacks: '\./(t|source|dir): \w \d+ \S+ links=\d time=\w+ \S*|read time=\w+', lines: 'status: (ok|changed) for failed|\.diff\.\w+\.[am]time: '}
  - {row: "`--diff` for a link with `mode`", case: '^file: (?=.*"follow": (false|"no")).*(ln -s \w+ t"|"state": "link")', lines: '^\w+\.diff\.(before\.mode: not there for .0777|after\.mode: not there)'}
  - {row: "`file` makes several directories", case: '^file: (?=.*"state": "directory").*updating modification or access time.*No such file', leaves: '\./(t|dir)/u/v: directory .*', has: '\./(t|dir)(/u)?: directory .*', lacks: '\./(t|dir)(/u)?: directory .*', lines: '^(first|again) status: (ok|changed) for failed|^again status: ok for changed|^again\.diff'}
plain:
  - ["echo a > t", {path: $D/t, mode: "0600"}]
  - ["echo a > source", {path: $D/t, src: $D/source, state: link}]
  - ["echo a > t", {path: $D/t, modification_time: "202001021530.45", modification_time_format: "%Y%m%d%H%M.%S", access_time: "202001021530.45", access_time_format: "%Y%m%d%H%M.%S"}]
cases:
  - ["mkdir t; echo s > s", &hard {path: $D/t, src: $D/s, state: hard}]
  - ["echo s > s; echo t > t; ln t u", {<<: *hard, force: true}]
  - ["echo s > s; ln -s other t", *hard]
  - ["echo r > r; ln -s $D/r s", *hard]
  - ["echo s > s; ln -s s t", {path: $D/t, state: link, owner: "4242", group: "4242"}]
  - ["echo s > s; mkdir t", &soft {path: $D/t, src: $D/s, state: link, force: true}]
  - ["echo s > s; ln -s other t", *soft]
  - ["", {path: $D/t, recurse: true, owner: nosuch, group: nosuch}]
  - ["mkdir -p t/d outer; echo o > outer/o; ln -s ../outer t/l; ln -s ../outer/o t/f", {path: $D/t, recurse: true, mode: "0750", owner: daemon}]
  - ["echo a > t", {path: $D/t, access_time: "202001021530.45"}]
  - ["echo a > t", {path: $D/t, access_time: now}]
  - ["echo a > t", {path: $D/t, modification_time: now}]
once:
  - ["echo s > s; echo t > t; ln t u", *hard]
  - ["echo s > s; echo t > t", *hard]
  - ["echo s > s; mkdir -p t/s", *hard]
  - ["echo s > s; mkdir -p t/s", {<<: *hard, force: true}]
  - ["mkdir -p t/s; ln -s t/s s", *hard]
  - ["", *hard]
  - ["", {path: $D/t, state: hard}]
  - ["", {path: $D/t, state: link}]
  - ["echo t > t", {path: $D/t, state: link}]
  - ["echo s > s", {<<: *hard, path: $D/n/t}]
  - ["echo s > s", {<<: *soft, path: $D/n/t}]
  - ["echo s > s; echo t > t; chattr +i t", {<<: *hard, force: true}]
  - ["echo s > s; echo t > t; chattr +i t", *soft]
  - ["echo s > s; mkdir t", {<<: *soft, force: false}]
  - ["echo s > s; mkdir -p t/u", *soft]
  - ["echo t > t; chattr +i t", {path: $D/t, state: absent}]
  - ["mkdir t; echo t > t/t; chattr +i t/t", {path: $D/t, state: absent}]
  - ["echo t > t; chattr +i t", {path: $D/t, state: touch}]
  - ["", {path: $D/n/t, state: touch}]
  - ["", {path: $D/t, state: touch, owner: nosuch}]
  - ["", {path: $D/t, state: touch, mode: nonsense}]
  - ["", {path: $D/t, state: touch, modification_time: never}]
  - ["", {path: $D/t, state: touch, recurse: true}]
  - ["", {path: $D/t, state: touch, src: $D/s}]
  - ["", {path: host/case/t/u, state: directory}]
  - ["mkdir t; chattr +i t", {path: $D/t/u/v, state: directory}]
  - ["mkdir -p t/d; ln -s $D/t t/d/up", {path: $D/t, recurse: true, mode: "0750"}]
  - ["mkdir -m 700 d; echo a > d/t", {path: $D/d/t, state: absent}, {become: true, become_user: nobody}]
left_out:
  dead: [AnsibleModuleError, 489, 491, 784, 903, 1044]
  race: [551, 803, 921, 926]
