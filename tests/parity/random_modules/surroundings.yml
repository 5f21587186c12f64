# A case gets at most one line of each layer. `volume` runs before the case's own state, and the others after it.
# $t is the target, which may be missing. `xattr PATH NAME` sets an extended attribute where that is possible.
modules: [acl, assemble, authorized_key, blockinfile, copy, file, get_url, known_hosts, lineinfile, patch, replace, sysctl, template, unarchive, uri]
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
    - xattr "$t" user.note; xattr "$t" trusted.note
    - '[ ! -f "$t" ] || setcap cap_net_bind_service=ep "$(realpath "$t")"'
    - '[ ! -e "$t" ] || setfacl -m u:daemon:rwx,g:mail:r "$t"'
    - '[ ! -d "$t" ] || setfacl -dm u:daemon:rwx "$t"; xattr "$t" user.note'
    - '[ ! -f "$t" ] || ln "$t" twin'
    - '[ ! -e "$t" ] || [ -h "$t" ] || { mv "$t" moved; ln -s moved "$t"; }'
    - '[ ! -e "$t" ] || chmod g+s "$t"'
    - '[ ! -e "$t" ] || chmod a-w "$t"'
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
    - tar --sort=name -c * | xz --format=lzma > ../drawn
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
