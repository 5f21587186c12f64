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
  - {row: "`copy` of a remote directory skips a link", case: '^copy: .*"remote_src": true.*(outer|/tree)', lines: 'status: ok for changed'}
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^copy: .*(File exists|not enough values|"unsafe_writes": true.*Permission denied)', has: '\./(t/[dl]|d/e/t)[:/].*', lacks: '\./(t/[dl]|d/e/t)[:/].*', lines: 'status: (ok|changed) for failed'}
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^copy: .*echo other > t/l.*File exists', leaves: '\./t/f:1:one', has: '\./t/f: (f 644 daemon:root .*|size=4)|\./t: directory 755 daemon:root', lacks: '\./t: directory 755 root:root'}
  - {row: "`copy`, `file`, `blockinfile`, `known_hosts` or `patch` meet", case: '^copy: .*ln -s d s.*not enough values', leaves: '\./t/s/a:1:a', has: '\./t/s/a: (f 644 root:root .*|size=2)|\./t(/s)?: directory 755 root:root'}
  - {row: "an unknown or empty `owner`", case: '^copy: .*"nosuch"', unchanged: true, lines: '^first\.((gid|group|mode|owner|size|uid): not there|state: ''absent'')'}
  - {row: "details of rare", case: '^copy: .*("relative"|s/a/b/up)', lines: '\.(dest|diff): '}
  - {row: "`copy` with `content`", case: '^copy: .*"content"', lines: '\.src: not there|after_header'}
  - {row: "`copy` with `remote_src` and `decrypt`", case: '^copy: .*Unsupported parameters.*module: decrypt', like: ['"decrypt": [^,}]+, |, "decrypt": [^,}]+', '']}
  - {row: 'options that ansible-core refuses', case: '^copy: .*"local_follow": ""', like: ['"local_follow": [^,}]+, |, "local_follow": [^,}]+', '']}
plain:
  - ["echo old > t", {src: plain, dest: $D/t}]
  - ["echo old > t", {content: new, dest: $D/t}]
cases:
  - - &both |
      mkdir -p s/d/e s/n t/d/e outer; echo one > s/f; echo other > t/f; echo two > s/d/e/g; echo longer > t/d/e/g; echo n > s/n/n; echo o > outer/o
      echo mine > s/only; ln -s f s/lf; ln -s ../outer s/ld; chmod 750 s/f s/only
    - &remote {src: $D/s/, dest: $D/t, remote_src: true, owner: daemon}
  - [*both, {<<: *remote, local_follow: true}]
  - [*both, {<<: *remote, local_follow: false}]
  - [*both, {src: $D/s/, dest: $D/t, mode: preserve, local_follow: false}, &twice {runs: [first, again]}]
  - ["mkdir -p s/a/b outer; echo o > outer/o; ln -s .. s/a/b/up; ln -s . s/self; ln -s ../outer s/out; ln -s nowhere s/broken", {src: $D/s, dest: $D/t}, *twice]
  - ["mkdir s t; echo one > s/f; ln -s f s/l; echo other > t/l", {<<: *remote, local_follow: false}]
  - ["echo s > s", {src: $D/s, dest: $D/n/m/o/, remote_src: true, directory_mode: "0700", owner: daemon}]
  - ["echo new > real; ln -s real t", {src: $F/new, dest: $D/t, follow: true, mode: "0600"}]
  - ["echo old > real; ln -s real t", {src: $F/new, dest: $D/t, follow: true, remote_src: true, backup: true, validate: "true %s"}]
once:
  - ["", {dest: $D/t}]
  - ["", {src: $F/new, content: a, dest: $D/t}]
  - ["", {content: a, dest: $D/t/}]
  - ["", {content: a, dest: $D/t, validate: "true"}]
  - ["", {content: a, dest: $D/t, checksum: "0000"}]
  - ["", {content: a, dest: $D/t, _original_basename: x}]
  - ["", {content: a, dest: $D/t, owner: nosuch}]
  - ["", {content: a, dest: relative}]
  - ["", {content: a, dest: $D/t}, {vars: {ansible_inject_invocation: true}}]
  - ["", {src: $F/missing, dest: $D/t}]
  - ["mkfifo s", {src: $D/s, dest: $D/t, remote_src: true}]
  - ["echo old > t", {src: $F/new, dest: $D/t, remote_src: true, force: false}]
  - ["echo old > t; chattr +i t", {src: $F/new, dest: $D/t, backup: true}]
  - ["mkdir -p s/d t; echo a > t/d", {src: $D/s/, dest: $D/t}]
  - ["mkdir -p s t/l; ln -s a s/l; echo a > t/l/a", {src: $D/s/, dest: $D/t}]
  - ["mkdir s; echo a > s/a; echo file > t", {src: $D/s, dest: $D/t, remote_src: true}]
  - ["mkdir d; echo a > d/a; ln -s d s", {src: $D/s, dest: $D/t, local_follow: false}]
  - ["echo s > s; chmod 600 s", &private {src: $D/s, dest: $D/d/e/t, remote_src: true}, &nobody {become: true, become_user: nobody}]
  - ["echo s > s; mkdir -p d/e; chmod 700 d", *private, *nobody]
  - ["echo s > s; mkdir -p d/e", *private, *nobody]
  - ["echo s > s; mkdir -p d/e; echo old > d/e/t; chown nobody d/e/t", {<<: *private, unsafe_writes: true}, *nobody]
  - [&tree "mkdir -p s/d; echo a > s/a; echo b > s/d/b", {src: $D/s, dest: $D/t, remote_src: true}]
  - [*tree, {src: $D/s/, dest: $D/t, remote_src: true}]
  - ["mkdir -p s/d; echo a > s/d/a; install -d -m 2775 -g mail t", {src: $D/s, dest: $D/t, remote_src: true}]
  - ["mkdir s; echo a > s/a; chmod 6755 s/a", {src: $D/s/, dest: $D/t, remote_src: true, owner: nobody}]
  - ["mkdir -m 700 s; echo a > s/a", {src: $D/s/, dest: $D/t/, remote_src: true}]
  - ["mkdir -p s/d t; echo a > s/d/a; chmod 555 s s/d; chown nobody t", {src: $D/s, dest: $D/t, remote_src: true}, *nobody]
  - [*tree, {src: $D/s/, dest: $D/t/, remote_src: true}]
  - ["mkdir -p s/d t; echo a > s/a; echo b > s/d/b", {src: $D/s, dest: $D/t, remote_src: true}]
  - ["mkdir -p s/d t/e s/e; echo a > s/a; echo b > s/d/b; echo c > s/e/c", {src: $D/s/, dest: $D/t, remote_src: true}]
  - ["echo s > s; echo old > t", {src: $D/s, dest: $D/t, remote_src: true}]
left_out:
  dead: [301, 311, 314, 553-554, action 173, action 178, action 423]
  race: [526, 631-634, action 246-248, action 403-404, action 469]
