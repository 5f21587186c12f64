plain:
  - ["", {data: {a: 1}}, {where: local}]
once:
  - ["", {data: text}]
  - ["", {data: {a: 1}, per_host: "yes", aggregate: false}]
left_out:
  dead: [action 34]
