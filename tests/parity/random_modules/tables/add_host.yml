plain:
  - ["", {name: added, groups: [a]}, {where: local, changed_when: false}]  # an earlier case may have added it
once:
  - ["", {name: "one:2222", groups: "a, b"}]
  - ["", {name: "t w o"}]
  - ["", {name: three, groups: {a: b}}]
  - ["", {groups: a}]
  - ["", {_raw_params: text}]
