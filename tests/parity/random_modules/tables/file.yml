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
  - {row: "`file` on a broken link", case: '^file: .*nowhere', lines: '^\w+\.(gid|group|mode|owner|size|state|uid): .* for nothing'}
  - {row: "`--diff` for a new directory", case: '^file: .*"state": "directory"', lines: '^first\.diff\.\w+\.(owner|group|mode|attributes): not there'}
  - {row: "`file` sets times", case: '^file: .*(ln -s nowhere t.*No such file|(?=.*(_time|touch))(?=.*"follow": (false|"no")).*(ln -s \w+ t"|"state": "link"))', lines: 'status: \w+ for failed|time'}
  - {row: "`--diff` for a link with `mode`", case: '^file: (?=.*"follow": (false|"no")).*(ln -s \w+ t"|"state": "link")', lines: '^\w+\.diff\.(before\.mode: not there for .0777|after\.mode: not there)'}
  - {row: "`file` makes several directories", case: '^file: (?=.*"state": "directory").*updating modification or access time.*No such file', lines: '^(first|again)'}
