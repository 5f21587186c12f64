plain:
  - ["", {path: $D, suffix: .random}, {where: local}]  # the suffix marks a random name for the comparison
once:
  - ["", {path: $D, state: directory, suffix: .d}]
  - ["", {path: $D, prefix: a/b}]
  - ["", {path: $D, suffix: /b}]
  - ["", {path: $D/missing}]
