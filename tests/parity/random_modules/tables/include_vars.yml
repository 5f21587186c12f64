plain:
  - [&tree "mkdir -p v/sub; echo 'a: 1' > v/a.yml; echo 'b: 2' > v/sub/b.yml; : > v/c.yml", {dir: $D/v}, {where: local}]
  - [*tree, {file: $D/v/a.yml}, {where: local}]
once:
  - [*tree, {dir: $D/v, ignore_files: "a.yml c.yml", depth: 1}]
  - [*tree, {dir: $D/v, ignore_files: {a: b}}]
  - [*tree, {dir: $D/v, ignore_files: ["("]}]
  - [*tree, {dir: $D/v, extensions: yml}]
  - [*tree, {dir: $D/v, extensions: [json]}]
  - [*tree, {dir: $D/v, files_matching: ^b, ignore_unknown_extensions: true, name: scope}]
  - [*tree, {dir: $D/v, file: $D/v/a.yml}]
  - [*tree, {dir: $D/v, nosuch: 1}]
  - [*tree, {dir: $D/v/a.yml}]
  - [*tree, {dir: $D/missing}]
  - [*tree, {_raw_params: $D/v/a.yml, hash_behaviour: merge}]
  - ["echo '[a]' > l.yml", {file: $D/l.yml}]
left_out:
  dead: [action 79, action 271-272]
documented:
  - {row: "options that ansible-core refuses", case: '^include_vars: .*.extensions. option must', lines: 'status: ok for failed'}
words: [message]
