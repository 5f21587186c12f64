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
  - {row: "`at`, or `unarchive` of a tar file, in check mode", case: '^unarchive: ', lines: '^check status: \w+ for skipped'}
  - {row: "`unarchive` of a zip with `extra_opts", case: '^unarchive: .*"-j".*accessing exploded file', lines: '^(first|again) (status: \w+ for failed|host: )'}
