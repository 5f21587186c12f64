prepare: |
  mkdir -p packed/app/sub packed/app/hollow; cd packed
  echo a > app/a; echo b > app/sub/b.txt; echo top > top.txt; chmod 750 app/sub/b.txt; chmod 700 app/sub; ln -s a app/l; chown daemon app/a
  find . -exec touch -h -d @1100000000 {} +
  tar cf ../a.tar app top.txt; tar czf ../a.tar.gz app top.txt; tar cjf ../a.tar.bz2 app top.txt; tar cJf ../a.tar.xz app top.txt
  tar czf ../dot.tgz .; zip -qr ../a.zip app top.txt; echo text > ../no.tar
states:
  - ["mkdir t", "mkdir t", "mkdir t", "mkdir t; tar xf $F/a.tar -C t", "mkdir -p t/app; echo old > t/app/a; echo mine > t/app/z", "mkdir real; ln -s real t",
     "mkdir t; tar xf $F/a.tar -C t; chmod 777 t/top.txt"]
always: {dest: [$D/t, $D/t/]}
options:
  creates: [$D/t/app/a, $D/never]
  io_buffer_size: [16, 65536]
  copy: []
ignored: [cmd, out, prepared]  # the command line of tar or unzip, and their accounts of the members
forms:
  - always: {src: &tars [$F/a.tar, $F/a.tar.gz, $F/a.tar.bz2, $F/a.tar.xz, $F/dot.tgz]}
    options: {extra_opts: [[--strip-components=1], [--transform, s/app/ppa/], [--no-same-owner]], exclude: [[top.txt], ["*.txt"], [app/sub]]}
  - always: {src: *tars}
    options: {include: [[top.txt], [app/a, app/sub]]}
  - always: {src: [$F/a.zip]}
    options: {exclude: [[top.txt], ["*.txt"]], extra_opts: [[-j]]}
  - always: {src: [$F/a.zip]}
    options: {include: [[top.txt], ["app/sub/*"]]}
  - always: {src: [$F/a.tar, $F/no.tar, $F/missing.tar, $HTTP/a.tar.gz], copy: [false], dest: [$D/t, $D/t, $D/missing]}
    options: {remote_src: []}
documented:
  - {row: "`unarchive` of a zip with backslashes", case: '^unarchive: .*(LC_ALL=C zip|chr\(92\))', lines: 'status: (ok|changed) for failed'}
  - {row: "a failure of `unarchive`", case: '^unarchive: .*failed to unpack', lines: '^\w+\.[\w-]+: not there for'}
  - {row: "`unarchive` fails", case: '^unarchive: .*(failed to unpack|failed to look up|"nonsense")', unchanged: true, lines: '\.(path|mode|size|state): '}
  - {row: "`unarchive` of some zip files", case: '^unarchive: .*\.zip.*(4242|ZipInfo|"-j")', lines: '^again status: ok for changed'}
  - {row: "details of rare", case: '^unarchive: .*("nosuch"\]|"PATH")', lines: '\.(handler|extract_results\.err): '}
  - {row: "an archive member would land outside", case: '^unarchive: .*tar cPf', unchanged: true, lines: '^first status: failed for changed'}
  - {row: "options that ansible-core refuses", case: '^unarchive: .*mutually exclusive: .{2,3}copy', like: ['"copy": [^,}]+, |, "copy": [^,}]+', '']}
  - {row: "`at`, or `unarchive` of a tar file, in check mode", case: '^unarchive: ', lines: '^check status: (ok|changed|failed) for skipped'}
  - {row: "`unarchive` of a zip with `extra_opts", case: '^unarchive: .*"-j".*accessing exploded file', has: '\./t/(a|l|b\.txt|top\.txt): [fl] .*', lacks: '\./t/(a|l|b\.txt|top\.txt): [fl] .*', lines: '^(first|again) status: (ok|changed) for failed'}
  - {row: '`unarchive` of a zip without a working', case: '^unarchive: .*> bin/unzip', leaves: '\./t/top\.txt:1:top', has: '\./t/(app|top\.txt)[/:].*', lines: 'status: changed for failed'}
plain:
  - ["mkdir t", {src: packed.tar, dest: $D/t}]
cases:
  - ["mkdir t s; echo menu > s/café.txt; touch -d @1100000000 s/*; cd s; LC_ALL=C zip -q ../a.zip *", &zip {src: $D/a.zip, dest: $D/t, remote_src: true}]
  - ["mkdir t; unzip -q $F/a.zip -d t; rm -r t/app/sub t/top.txt; echo x > t/app/sub; mkdir t/top.txt", &fixture {src: $F/a.zip, dest: $D/t, remote_src: true}]
  - ["mkdir t; unzip -q $F/a.zip -d t; echo other > t/top.txt; chown 4242:4242 t/app/a; chown daemon:daemon t/top.txt; chmod 777 t/app", *fixture]
  - ["mkdir t; unzip -q $F/a.zip -d t", {<<: *fixture, owner: "1", group: "2", mode: "u=rwX,go=", keep_newer: true}]
  - ["mkdir t; unzip -q $F/a.zip -d t", {<<: *fixture, owner: "4242", group: "4242", mode: 0700, list_files: true}]
  - ["mkdir t s; cd s; echo a > a; ln -s a l; touch -h -d @900000000 *; zip -qy ../a.zip *; echo mine > ../t/l; echo newer > ../t/a", {<<: *zip, keep_newer: true}]
  - - |
      mkdir t; python3 -c 'import zipfile as z
      with z.ZipFile("a.zip", "w") as a:
          for name, system, flags in ("d/", 0, 16), ("d/f", 0, 32), ("run.exe", 0, 32), ("locked", 0, 1), ("nt", 10, 32), ("bare", 3, 32), ("odd/", 3, 0o100755 << 16):
              member = z.ZipInfo(name, (2004, 1, 2, 3, 4, 6)); member.create_system, member.external_attr = system, flags
              a.writestr(member, "")'
    - *zip
  - ["mkdir t; tar --zstd -cf a.zst -C $F/packed app", {src: $D/a.zst, dest: $D/t, remote_src: true, list_files: true}]
  - ["mkdir t; tar xf $F/a.tar -C t; chown -R 7:7 t/app", {src: $F/a.tar, dest: $D/t, keep_newer: true, exclude: [app/a]}]
  - ["mkdir t; tar xf $F/a.tar -C t; chown -R 7:7 t/app", {src: $F/a.tar.gz, dest: $D/t, remote_src: true}]
  - ["mkdir t", {src: $F/a.tar.gz, dest: $D/t, remote_src: true, include: [app/sub], owner: daemon, group: daemon, extra_opts: [--no-same-permissions]}]
once:
  - - |
      mkdir t; python3 -c 'import zipfile as z
      with z.ZipFile("a.zip", "w") as a:
          member = z.ZipInfo("d" + chr(92) + "f", (2004, 1, 2, 3, 4, 6)); member.create_system, member.external_attr = 0, 32
          a.writestr(member, "")'
    - *zip
  - ["mkdir t; unzip -q $F/a.zip -d t", {<<: *fixture, mode: nonsense}]
  - ["mkdir t; unzip -q $F/a.zip -d t", {<<: *fixture, owner: nosuch, group: nosuch}]
  - ["mkdir t", {<<: *fixture, include: [nosuch]}]
  - ["mkdir t", {<<: *fixture, include: [top.txt], list_files: true}]
  - ["mkdir t", {<<: *fixture, exclude: [top.txt, nosuch], list_files: true}]
  - ["mkdir t", {src: $F/a.tar, dest: $D/t, include: [nosuch]}]
  - ["mkdir t", {src: $F/a.tar, dest: $D/t, exclude: ["*"]}]
  - ["mkdir t; : > a.zip", *zip]
  - ["mkdir t; tar cf a.zip -T /dev/null", *zip]
  - ["mkdir t; head -c 30 $F/a.zip > a.zip", *zip]
  - ["mkdir t; chattr +i t", *fixture]
  - ["mkdir t; tar cPf a.zip --transform 's|.*/|/|' $F/packed/top.txt", *zip]
  - ["mkdir t", {src: $HTTP/a.tar.gz, dest: $D/t}]
  - ["mkdir t", {src: $F/a.tar, dest: $D/t, copy: true, remote_src: false}]
  - ["mkdir t", {src: $F/a.tar, dest: host/case/t}]
  - ["mkdir t; echo a > a.zip; chmod 600 a.zip", *zip, &nobody {become: true, become_user: nobody}]
  - ["mkdir t; unzip -q $F/a.zip -d t; chown -R nobody t", {<<: *fixture, owner: daemon}, *nobody]
  - ["mkdir t; unzip -q $F/a.zip -d t; chown -R nobody t", {<<: *fixture, group: daemon}, *nobody]
  - ["mkdir t bin; ln -s /usr/bin/unzip bin", *fixture, &path {environment: {PATH: $D/bin}}]
  - ["mkdir t bin", {src: $F/a.tar, dest: $D/t, remote_src: true}, *path]
  - ["mkdir t; python3 -c 'import zipfile as z\nwith z.ZipFile(\"$F/bare.zip\", \"w\") as a:\n    for name, flags in (\"d/\", 16), (\"d/f\", 0o100000 << 16):\n        member = z.ZipInfo(name, (2004, 1, 2, 3, 4, 6)); member.external_attr = flags\n        a.writestr(member, \"\")'", {src: $F/bare.zip, dest: $D/t, remote_src: true}]
  - ["mkdir t", {src: "file://$F/a.zip", dest: $D/t, remote_src: true, extra_opts: [-q]}]
  - ["mkdir t; tar xf $F/a.tar -C t; chmod 777 t/app/a", {src: $F/a.tar, dest: $D/t, remote_src: true}]
  - ["mkdir t", {src: $F/a.zip, dest: $D/t, remote_src: true, extra_opts: [-j]}]
  - - |
      mkdir t; member() { python3 -c 'import sys, zipfile as z
      with z.ZipFile("a.zip", "a") as a:
          member = z.ZipInfo(sys.argv[1], (int(sys.argv[2]), 1, 2, 3, 4, 6)); member.create_system, member.external_attr = map(int, sys.argv[3:])
          a.writestr(member, "")' "$@"; }
      member late 2040 3 2175008768; member a.exe 2004 11 32; member a.txt 2004 11 32; member b.exe 2004 0 128
    - *zip
  - ["mkdir t; sed 's/PK\\x01\\x02/PK\\x01\\x09/' $F/a.zip > $F/bad.zip", {<<: *zip, src: $F/bad.zip}]
  - ["mkdir t bin; printf '#!/bin/sh\\nexit 1\\n' > bin/unzip; chmod +x bin/unzip", *fixture, *path]
left_out:
  platform: [599, 828, 437]
  dead: [action 35, 293, 297, shell_escape, 435, 439, 443, 446, 506, 527, 562-563, 605, 1116, 622-626]
  race: [384-385, 421-422, 1095, 1112, 1139, 1172]
