plain:
  - ["", {}, {where: local}]
left_out:
  dead: [action 32]
