plain:
  - ["", {_raw_params: "echo $0"}, {where: local}]
once:
  - ["", {_raw_params: "echo a; exit 3"}, {environment: {A: b}}]
left_out:
  dead: [action 27]
