plain:
  - ["", {timeout: 20}, {where: local}]
once:
  - ["", {timeout: 2, delay: 1}, {where: lab, vars: {ansible_port: 9}}]
  - ["", {timeout: 5}, {runs: [check]}]
ignored: [elapsed]
left_out:
  dead: [action 64]
