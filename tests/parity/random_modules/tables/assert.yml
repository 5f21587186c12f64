plain:
  - ["", {that: ["true"]}, {where: local}]
once:
  - ["", {that: "{{ ['true', 'false'] }}", fail_msg: [a, b]}]
  - ["", {that: "{{ missing }}"}]
  - ["", {that: "true", success_msg: [1]}]
left_out:
  dead: [action 57]
documented:
  - {row: 'options that ansible-core refuses', case: '^assert: .*_msg": null', lines: 'status: ok for failed'}
