reset: |
  mkdir -p a/b/c .h other; echo hello > one.txt; printf 'x\nhello you\n' > a/two.log; seq 999 > a/b/big.txt; : > a/b/c/empty
  echo hello > .hidden; echo h > .h/in.txt; printf 'h\351llo\n' > other/latin.txt; chmod 600 one.txt; chmod 755 a/two.log
  ln -s one.txt link.txt; ln -s ../other a/to; ln -s nowhere broken
always: {paths: [$D, $D/, [$D/a, $D/other], "$D/a,$D/missing", $D/one.txt, $D/a/to], recurse: [true, true, false]}
options:
  age: [1d, -1d, 2w, "3600", -5m, 9999w]
  age_stamp: [mtime, ctime, atime]
  size: ["1", 1k, -1k, -6, 6b, 1m]
  contains: [hello, "^hello$", ".*you", "x.hello", "9"]
  encoding: [utf-8, latin-1]
  depth: [1, 2, "3"]
  limit: [50]  # which files a lower limit keeps depends on the order of the directory
  mode: ["0644", "600", "u=rw,g=r,o=r", "o=r", "0111"]
  use_regex: []
unordered: [files]  # in ansible-core, the order of the directory
forms:
  - options: {patterns: ["*.txt", ["*.log", "o*"], "*.txt,*.log", "?", ".*"], excludes: ["one*", [b, "*.log"]]}
  - always: {use_regex: [true], patterns: ['.*\.txt$', [o, '^t'], txt]}
    options: {excludes: ['^o', ['.*log']]}
plain:
  - ["", {paths: $D/a}, {where: local}]
once:
  - ["", {paths: $D, age: old}]
  - ["", {paths: $D, size: big}]
  - ["", {paths: $D, limit: 0}]
  - ["", {paths: $D, mode: 420}]
  - ["", {paths: $D/a, limit: 1}]
  - ["", {paths: $D, contains: a, encoding: nosuch}]
  - ["chown 4242:4242 one.txt", {paths: $D, file_type: any, get_checksum: true, size: "1", mode: "u=r", exact_mode: false}]
  - ["", {paths: $D, file_type: link}]
  - ["", {paths: $D, file_type: directory, use_regex: true, excludes: [o]}]
  - ["", {paths: $D, contains: "e.*o", read_whole_file: true, use_regex: true, get_checksum: true}]
  - ["chmod 700 a; chmod 744 other", {paths: $D, recurse: true, contains: hello}, {become: true, become_user: nobody}]
  - ["", {paths: [$D, $D/missing], patterns: ["*.txt", "*.log"], excludes: ["one*"], recurse: true, depth: 2}]
  - ["", {paths: $D, age: 1w, size: -3, recurse: true}]
  - ["", {paths: $D, age: -1w}]
  - ["", {paths: $D, age: -9999w, mode: "0644", contains: "."}]
left_out:
  dead: [307]
documented:
  - {row: "options that ansible-core refuses", case: '^find: .*is not a string', lines: 'status: ok for failed'}
  - {row: "messages", case: '^find: ', lines: '\.skipped_paths\..*Permission denied.* for .*Permission denied'}
