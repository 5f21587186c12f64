plain:
  - ["", {mine: 1}, {where: local}]
once:
  - ["", {cacheable: true}]
  - ["", {cacheable: true, mine: 1}]
left_out:
  dead: [action 34, action 64]
