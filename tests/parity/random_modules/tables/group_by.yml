plain:
  - ["", {key: made}, {where: local, changed_when: false}]  # an earlier case may have added it
once:
  - ["", {parents: a}]
  - ["", {key: one, parents: a}]
left_out:
  dead: [action 32]
