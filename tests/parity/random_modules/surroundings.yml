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
documented:  # as in documented.yml, for cases with surroundings only
  - {row: "a user who is not root sets an `owner`", case: '"nobody"\} ends with .*(ch(own|grp) failed|Cannot change (group )?ownership)', lines: '^(first|again)(\.| host: )'}
  - {row: "a file cannot be written", case: '"target".* and fails$', lines: '^(first|again)\.(diff: \[\] for|[\w-]+: not there for)'}
  - {row: "a file is replaced on another file system", case: 'mount [^"]*\$D.*"target"', lines: 'host: \[(''\./\w+: (user|trusted|security|system)\.[\w=]+''(, )?)+\] for \[\]$'}
  - {row: "a directory has a default ACL", case: 'setfacl -dm', lines: 'host: \[(''\./[\w/]+: system\.posix_acl_access=\w+''(, )?)*\] for \[(''\./[\w/]+: system\.posix_acl_access=\w+''(, )?)*\]$'}
  - {row: "a user who is not root replaces a file", case: '^(?!file|unarchive|acl).*"nobody"\} ends with', lines: '\.mode: .* for .0(600|654|711).$|host: \[.*\] for \[''\./\w+: f (600|654|711) nobody:\w+ links=1 time=now ''\]$'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent.*ln -s moved', lines: '\.(mode|size|state|uid|gid|owner|group): |host: .*t\.old: l '}
  - {row: "in check mode, `dest` cannot be written", case: 'ends with \[.(Destination .* not writable|.*Cannot change (group )?ownership)', lines: '^check status: changed for failed'}
  - {row: "the `*.orig` file of `patch`", case: '^patch: .*"target"', lines: 'host: \[(''\./(f\.orig|f\.~1~|twin): [^'']*''(, )?)+\] for \[(''\./(f\.orig|f\.~1~|twin): [^'']*''(, )?)+\]$'}
  - {row: "`unarchive` leaves a directory", case: '^unarchive: (?=.*(keep_newer|zip|g\+s|chmod 2777|setfacl -dm)).*"target"', lines: '^again status: ok for changed'}
  - {row: "`copy` or `get_url` has nothing", case: '^(copy|get_url): .*"target".* ends with .*Destination .* not writable', lines: 'status: ok for failed'}
  - {row: "the file attributes", case: '"attr(ibutes)?": "\+.*"target"', lines: '^again\.diff\.\w+\.attributes: not there'}
  - {row: "`patch` with the alias", case: '^patch: .*"patchfile"', lines: 'status: \w+ for ok|host: '}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*absent.*setfacl -dm', lines: 'host: \[\] for \[(''\./t(\.old|: system\.posix_acl)[^'']*''(, )?)+\]$'}
  - {row: "`known_hosts` with `state: absent`", case: '^known_hosts: .*\.old: Operation not permitted', lines: 'status: \w+ for failed|host: '}
