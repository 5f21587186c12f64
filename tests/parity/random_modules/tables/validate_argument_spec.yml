plain:
  - ["", {argument_spec: {v: {type: int}}}, {where: local}]
once:
  - ["", {provided_arguments: {}}]
  - ["", {argument_spec: [a]}]
  - ["", {argument_spec: {}, provided_arguments: [a]}]
  - ["", {argument_spec: {v: {type: int}}}, {vars: {v: text}}]
left_out:
  dead: [action 53]
