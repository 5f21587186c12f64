plain:
  - ["", {}, {where: local}]
once:
  - ["", {var: omit}]
  - ["", {var: "1 / 0"}]
  - ["", {verbosity: 1}]
