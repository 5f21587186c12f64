# A case gets at most one line of each layer. `volume` runs before the case's own state, and the others after it.
# The target may be missing. It has its drawn name, $t, after the layer `target`. `xattr PATH NAME HEX` sets what it can.
modules: [acl, assemble, authorized_key, blockinfile, copy, file, get_url, known_hosts, lineinfile, patch, replace, sysctl, template, unarchive, uri]
targets: {patch: f}  # the name of the target where it is not t, and cannot be chosen
layers:
  volume:
    - mount -t tmpfs -o size=1m,mode=755 small $D; cd $D
    - mount -t tmpfs -o size=1m,mode=755,noexec,nosuid small $D; cd $D
    - mount --bind $D $D; cd $D
  name:
    - "it's \"a\" [b].conf"
    - "-t *"
    - "長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長長.conf"
    - "n.nnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnnn"
  user:
    - chown -hR nobody .
    - chown -hR nobody:nogroup .
    - chown nobody .
  target:
    - xattr t user.note 78; xattr t trusted.note 78
    - '[ ! -f t ] || xattr t security.capability 0100000200040000000000000000000000000000'
    - '[ ! -e t ] || setfacl -m u:daemon:rwx,g:mail:r t'
    - '[ ! -d t ] || setfacl -dm u:daemon:rwx t; xattr t user.note 78'
    - '[ ! -f t ] || ln t twin'
    - '[ ! -e t ] || [ -h t ] || mv t moved; [ ! -f moved ] || chmod 640 moved; [ ! -e moved ] || ln -s moved t'
    - '[ ! -e t ] || chmod g+s t'
    - '[ ! -e t ] || chmod a-w t'
  directory:
    - chmod 1777 .
    - chgrp mail .; chmod 2777 .
    - chmod 333 .
    - chmod 555 .
    - setfacl -dm u:daemon:rwx,o::- .
  mounts:
    - '[ ! -e "$t" ] || mount --bind "$t" "$t"'
    - '[ ! -d "$t" ] || { mkdir -p "$t/app"; chown --reference="$t" "$t/app"; mount --bind "$t/app" "$t/app"; }'
    - '[ ! -d "$t" ] || { mkdir -p "$t/app"; mount -t tmpfs -o size=4m,mode=777 volume "$t/app"; }'
    - mount --bind $D $D; mount -o remount,bind,ro $D
archives:
  options: [owner, group, mode, keep_newer, list_files, creates]
  tree: cd $F; rm -rf drawn drawn.* s; mkdir -p s/app/sub; cd s; echo a > app/a; seq 3000 > app/sub/b.txt; echo top > top.txt
  contents:
    - "true"
    - ln app/a app/twin; ln -s a app/link
    - echo class > A.class; touch -d @1100000000 A.class; zip -qX0 z.jar A.class; rm A.class
    - truncate -s 300k app/holes; echo end >> app/holes
    - d=app/$(printf %0120d 1); mkdir $d; echo deep > $d/$(printf %0150d 2)
    - echo odd > "app/it's a [b]"; mkdir app/hollow; chmod 750 app/a app/sub
  age: find . -exec touch -h -d @1100000000 {} +
  programs:
    - tar --sort=name -cf ../drawn *
    - tar --sort=name --format=pax -czf ../drawn *
    - tar --sort=name --format=oldgnu --sparse -cJf ../drawn *
    - tar --sort=name --format=pax --sparse --xattrs --acls -cjf ../drawn *
    - tar --sort=name --zstd -cf ../drawn *
    - tar --sort=name -c * | pzstd -q > ../drawn
    - tar --sort=name -c * > ../drawn.tar; { head -c 1024 ../drawn.tar | gzip; tail -c +1025 ../drawn.tar | gzip; } > ../drawn
    - busybox tar -cf ../drawn *
    - 7zz a -bso0 -ttar -snl ../drawn.tar *; mv ../drawn.tar ../drawn
    - zip -qry ../drawn.zip *; mv ../drawn.zip ../drawn
    - zip -qrD - * | cat > ../drawn
    - zip -qr -fz ../drawn.zip *; mv ../drawn.zip ../drawn
    - zip -qr -Z bzip2 ../drawn.zip *; mv ../drawn.zip ../drawn
    - zip -qr - * | { echo '#!/bin/sh'; cat; } > ../drawn.zip; zip -qA ../drawn.zip; mv ../drawn.zip ../drawn
    - 7zz a -bso0 -tzip ../drawn.zip *; mv ../drawn.zip ../drawn
    - 7zz a -bso0 -tzip -mm=Deflate64 ../drawn.zip *; mv ../drawn.zip ../drawn
    - 7zz a -bso0 -t7z ../drawn.7z *; mv ../drawn.7z ../drawn
chosen:  # as `once` in a module's table, for what few draws reach
  copy:
    - [&tree "mkdir -p s/d t/d; for n in a b c d/e; do echo $n > s/$n; done; echo a > t/a; echo old > t/b; chmod 600 t/a; xattr t/b user.note 78", &batch {src: $D/s/, dest: $D/t, mode: "0644"}, &batches {diff: false, runs: [check, first, again]}]
    - [[*tree, "ln -s a t/c; setfacl -m u:daemon:r t/b"], *batch, *batches]
    - [*tree, {<<: *batch, force: false}, *batches]
    - ["mkdir s t; echo a > s/a; head -c 99k /dev/zero > s/b; mount -t tmpfs -o size=64k small t", {src: $D/s/b, dest: $D/t/, remote_src: true}]
    - ["echo old > t; setfacl -m u:daemon:rwx t", {src: $F/new, dest: $D/t, mode: "0640", backup: true}]
    - ["echo old > t; chmod 200 t; chown -R nobody:nogroup .", {src: $F/new, dest: $D/t, remote_src: true}, &nobody {become: true, become_user: nobody}]
    - ["echo old > t; xattr t security.capability 0100000200040000000000000000000000000000", {src: $F/new, dest: $D/t}]
    - ["echo old > t; setfacl -m u:daemon:rwx t; echo s > s; xattr s user.note 78", {src: $D/s, dest: $D/t, remote_src: true, mode: preserve}]
    - ["echo old > t; mount --bind t t", {src: $F/new, dest: $D/t, unsafe_writes: true}]
    - ["echo old > t; setfacl -dm u:daemon:rwx .", {src: $F/new, dest: $D/t}]
    - ["mkdir 'a b'", {src: $F/new, dest: $D/a b/t.conf, validate: "sh -c 'grep -q new %s'"}]
    - ["", {content: "#!/bin/sh\n", dest: $D/t, mode: "0755", validate: "%s"}]
    - ["echo a > t", {src: $F/new, dest: $D/t/}]
    - ["mkdir -p t/new", {src: $F/new, dest: $D/t}]
    - ["", {src: $F/missing, dest: $D/t, remote_src: true}]
    - ["", {src: $F/tree, dest: $D/t, remote_src: true}, {runs: [check]}]
    - ["mkdir -p t/tree", {src: $F/tree, dest: $D/t, remote_src: true, force: false}]
    - ["", {src: $F/new, dest: $D/t, remote_src: true, checksum: "0000"}]
    - ["", {src: $F/new, dest: $D/t, mode: "u+s,g+s,+t,+w"}]
  file:
    - [&linked "echo a > real; ln -s real t", {path: $D/t, state: file, mode: "0600"}]
    - ["mkdir real; ln -s real t", {path: $D/t, state: directory, mode: "0700"}]
    - ["", {path: $D/t, state: file}]
    - ["mkdir t", {path: $D/t, state: file}]
    - [&twins "echo a > t; ln t twin", {path: $D/t, state: file, mode: "0600"}]
    - [*twins, {path: $D/t, mode: "0600"}]
    - [*twins, {path: $D/t, state: hard, mode: "0600"}]
    - [*linked, {path: $D/alias, src: $D/t, state: hard, follow: false}]
    - ["mkdir t; echo a > t/a", {path: $D/t, state: directory, recurse: true, modification_time: "200101010000.00"}]
    - ["", {path: $D/t, state: touch}, {runs: [check, first]}]
    - ["", {path: $D/t, state: link, src: missing}]
    - [*linked, {path: $D/t, state: link, src: $D/missing}]
    - ["", {path: $D/t, state: link, src: nowhere, force: true, mode: "0600"}]
    - ["echo a > t; chattr +d t", {path: $D/t, attributes: -d}]
    - ["mkdir -p t/$(seq -s / 300)", {path: $D/t, state: absent}, {diff: false}]
    - ["mkdir -p t/a; chown -R nobody .; chmod 0 t/a", {path: $D/t, state: absent}, *nobody]
    - ["echo a > t", {path: $D/t, _diff_peek: true}]
  lineinfile:
    - [&lines "printf 'a\\nb' > t", {path: $D/t, line: c, insertbefore: BOF}]
    - [*lines, {path: $D/t, line: b, insertafter: a, firstmatch: true}]
    - [*lines, {path: $D/t, line: b, regexp: ^b}, {diff: false}]
    - ["", {path: $D/t, line: b}]
  known_hosts:
    - ["echo '|1|ZFy5eQg/nAYdS7AFzhI6cnoP0AM=|itzbBvdl30tUPlqPtIwFI726+8M= ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn' > t", {path: $D/t, name: a.example, state: absent}, {diff: false}]
  patch:
    - [&git "mkdir -p t/d t/v; echo a > t/d/a; echo b > t/v/b; printf '%s\\n' '--- a/d/a' '+++ /dev/null' '@@ -1 +0,0 @@' -a '--- a/v/b' '+++ b/v/b' '@@ -1 +1 @@' -b +c '--- /dev/null' '+++ b/v/n/c' '@@ -0,0 +1 @@' +c > p", &patch {src: $D/p, basedir: $D/t, strip: 1, remote_src: true}]
    - [[*git, "mount --bind t/v t/v"], *patch]
    - [[*git, "echo older > t/v/b.~1~"], {<<: *patch, backup: true}]
  unarchive:
    - [&packed "mkdir -p t $F/s/d; cd $F/s; head -c 300k /dev/zero > d/a; ln -f d/a d/b; ln -sf a d/l; touch -h -d @1100000000 d/*; tar --sort=name -cf ../x d; cd $D", &unpack {src: $F/x, dest: $D/t, remote_src: true}]
    - [[*packed, "mount -t tmpfs -o size=400k small t; mkdir t/d; head -c 290k /dev/zero > t/d/a"], *unpack]
    - [[*packed, "mount -t tmpfs -o size=64k small t; mkdir t/d; mount -t tmpfs large t/d"], *unpack]
    - [[*packed, "mkdir t/d; echo old > t/d/a; ln t/d/a twin"], {<<: *unpack, extra_opts: [--overwrite]}]
    - [[*packed, "mkdir t/in"], {<<: *unpack, extra_opts: [-C, in]}]
    - [[*packed, "echo file > t/d"], *unpack]
    - [[*packed, "mkdir -p t/d/a; chmod 700 t/d"], *unpack]
    - [[*packed, "tar xf $F/x -C t; rm t/d/b"], {<<: *unpack, include: [d/b]}]
    - [[*packed, "mkdir -p t/real t/e; ln -s ../real t/e/d; ln -s $D/t/real t/d; tar -cf $F/x -C $F/s d/a --transform 's|d/l|e/d/l|' d/l"], *unpack]
    - [[*packed, "chown -R nobody:nogroup .; tar -cf $F/x --mode=a-w -C $F/s d"], *unpack, *nobody]
    - ["mkdir t; cd $F; truncate -s 300k holes; touch -d @1100000000 holes; tar -Scf x holes", *unpack, {runs: [first, again]}]
    - ["mkdir t; cd $F/packed; zip -qX ../z.jar top.txt; cd ..; touch -d @1100000000 z.jar; tar -cf x z.jar", *unpack]
    - ["mkdir t; rm -f $F/x.zip; cd $F/packed; zip -qryP word ../x.zip app", {src: $F/x.zip, dest: $D/t, remote_src: true, extra_opts: [-P, word]}]
    - ["mkdir t", {<<: *unpack, src: $F/missing}]
    - [*packed, {<<: *unpack, dest: $D/missing}]
documented:  # as in documented.yml, for cases with surroundings only
  - {row: "a user who is not root sets an `owner`", case: '"nobody"\} ends with .*(ch(own|grp) failed|Cannot change (group )?ownership)', unchanged: true, lines: '^(first|again)\.(?!changed:)'}
  - {row: "a file cannot be written", case: '"target".* and fails$', lines: '^(first|again)\.(diff: \[\] for|[\w-]+: not there for)'}
  - {row: "a file is replaced on another file system", case: 'mount [^"]*\$D.*"target"', has: '\./\w+: (user|trusted|security|system)\.[\w=]+'}
  - {row: "a user who is not root replaces a file", case: '^(?!file|unarchive|acl).*"nobody"\} ends with', has: '\./\w+: f \d+ nobody:\w+ links=1 time=now |\./[\w/]+: system\.posix_acl_access=\w+', lacks: '\./\w+: f (600|654|711) nobody:\w+ links=1 time=now ', lines: '\.mode: .* for .0(600|654|711).$'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: (?!.*"key").*absent.*ln -s moved', has: '\./t: f .*', lacks: '\./(t: f .*|t\.old:.*)', lines: '\.(mode|uid|gid|owner|group): '}
  - {row: "in check mode, `dest` cannot be written", case: 'ends with \[.(Destination .* not writable|.*Cannot change (group )?ownership)', lines: '^check status: changed for failed'}
  - {row: "the `*.orig` file of `patch`", case: '^patch: .*"target"', has: '\./(f\.orig|f\.~1~|twin): f .*', lacks: '\./(f\.orig|f\.~1~|twin): f .*'}
  - {row: "`unarchive` leaves a directory", case: '^unarchive: (?=.*(keep_newer|zip|g\+s|chmod 2777|setfacl -dm)).*"target"', lines: '^again status: ok for changed'}
  - {row: "`copy` or `get_url` has nothing", case: '^(copy|get_url): .*"target".* ends with .*Destination .* not writable', lines: 'status: ok for failed'}
  - {row: "the file attributes", case: '"attr(ibutes)?": "\+.*"target"', lines: '^again\.diff\.\w+\.attributes: not there'}
  - {row: "`patch` with the alias", case: '^patch: .*"patchfile"', like: ['"patchfile"', '"src"']}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent.*setfacl -dm', lacks: '\./t\.old:.*|\./t: system\.posix_acl_access=\w+'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*\.old: Operation not permitted', has: '\./t: (f .*|size=\d+)', lacks: '\./t:( f .*| size=\d+|\d:.*[ab]\.example.*)', lines: 'status: (ok|changed) for failed'}
  - {row: "`copy` with `remote_src` fills", case: '^copy: .*size=64k.* and fails$', unchanged: true}
  - {row: "`file` removes an empty directory", case: '^file: .*chmod 0 .*rmtree failed', lacks: '\./t(/a)?: directory .*', lines: 'status: changed for failed'}
  - {row: "`unarchive` of a tar with a directory where `dest` has a file", case: '^unarchive: .*echo file > t/d"', leaves: '\./t/d: directory 755 root:root', has: '\./t/d/[abl]: .*|1585839246 307200 \./t/d/[ab]', lacks: '\./t/d:.*', lines: 'status: changed for ok'}
  - {row: "a file is replaced on another file system", case: 'mount [^"]*\$D.*setfacl -dm', has: '\./\w+: (user|trusted|security|system)\.[\w=]+', lacks: '\./[\w/]+: system\.posix_acl_access=\w+'}
  - {row: "a name of more than 235 bytes", case: 'not writable by the current user.*File name too long', has: '\./(t|real|moved):.*', lacks: '\./(t|real|moved):.*', lines: 'status: (ok|changed) for failed'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent.*chmod g\+s', has: '\./t: f 26\d\d .*', lacks: '\./t: f 6\d\d .*', lines: '\.mode: .026'}
  - {row: "only some hunks", case: '^patch: .*"backup".*"target".* and fails$', unchanged: true}
  - {row: "`acl` when setfacl fails", case: '^acl: .*remount,bind,ro', lines: 'status: failed for changed .*Read-only'}
  - {row: "a user who is not root replaces a file", case: '^(copy|template): .*"mode": "[^"]*X.*"nobody"\} ends with', has: '\./t: f 644 .*', lacks: '\./t: f 755 .*', lines: '\.mode: .0644. for .0755.$'}
  - {row: "an unprivileged `become_user` copies", case: '^(copy|template): .*chmod 2777.*"nobody"\} ends with .*Failed to copy.*not permitted', has: '\./(n/(m/)?)?(t|new|nothing|binary|link)[:/].*', lacks: '\./(n/(m/)?)?(t|new|nothing|binary|link)[:/].*', lines: 'status: (ok|changed) for failed'}
  - {row: "`copy` of a remote `dir/` to a missing", case: '^copy: (?=.*"force": (false|"no"))(?=.*"dest": "[^,]*/").*/tree/".*"target".*file already exists', has: '\./t/(a|l|hollow|sub|sub/b):.*', lines: '^check\.msg|^first status: changed for ok|\.size: '}
  - {row: "a user who is not root sets an `owner`", case: '^get_url: .*"nobody"\} ends with .*ch(own|grp) failed.*304', lines: '^again status: failed for ok'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent.*xattr t', has: '\./t: (user|trusted)\.[\w=]+', lacks: '\./t\.old:.*'}
  - {row: "details of rare", case: '^get_url: .*"checksum".*"target".* and fails$', lines: '\.checksum_dest: .* for None'}
  - {row: "details of rare", case: '"mode": "2\d+".*"nobody"\} ends with', lines: '^again\.diff\S*: not there for \{.mode.: '}
