prepare: |
  mkdir -p tree/sub tree/hollow empty
  echo new > new; chmod 640 new; : > nothing; printf '\0\1\377' > binary; ln -sf new link
  echo a > tree/a; echo b > tree/sub/b; chmod 700 tree/sub/b; ln -sf a tree/l
options:
  validate: ["true %s", "grep -q new %s", "false %s"]
  directory_mode: ["0700", "u=rwx,g=rx,o="]
forms:
  - &file
    states: [&any ["", "", "echo old > t", "echo new > t; chmod 600 t", "echo old > t; chown daemon:daemon t; chmod 755 t", "mkdir t",
        "echo old > real; ln -s real t", "ln -s nowhere t", "echo old > t; ln t other"]]
    always: {src: [$F/new, $F/new, $F/nothing, $F/binary, $F/link], dest: [$D/t, $D/t, $D/t, $D/n/m/, $D/n/t]}
    options: {checksum: [389cc6b7ae5a659383eab5dfc253764eccf84732, "0000"]}
  - {<<: *file, always: {src: [$F/new, $F/link, $F/missing], dest: [$D/t, $D/t, $D/n/], remote_src: [true, false], mode: [preserve, "0600"]}}
  - states: [*any]
    always: {content: ["new\n", new, "", "é\r\n", {a: [1, true]}, [a, b], 12], dest: [$D/t]}
    options: {remote_src: []}
  - states: [["", "", "mkdir t", "mkdir -p t/sub; echo old > t/a; echo mine > t/z", "cp -a $F/tree t", "mkdir t; cp -a $F/tree t/"]]
    always: {src: [$F/tree, $F/tree/, $F/tree/, $F/tree/sub, $F/empty, $F/empty/], dest: [$D/t, $D/t/], remote_src: [false, false, true]}
    options: {validate: []}
documented:
  - {row: "`copy` with `content`", case: '^copy: .*"content"', lines: '\.src: not there|after_header'}
  - {row: "`copy` with `remote_src` and `decrypt`", case: '^copy: .*Unsupported parameters.*module: decrypt', lines: ''}
  - {row: "`copy` of a remote directory with `backup`", case: '^copy: (?=.*"remote_src": true)(?=.*"backup").*/tree', lines: 'host: \[(''\./t/\w+MADE[^'']*''(, )?)+\] for \[\]$'}
