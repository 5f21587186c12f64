plain:
  - ["", {path: $D}, {where: local}]
once:
  - ["", {path: $D, state: directory, suffix: .d}]
  - ["", {path: $D, prefix: a/b}]
  - ["", {path: $D, suffix: /b}]
  - ["", {path: $D/missing}]
