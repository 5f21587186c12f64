plain:
  - ["", {}, {where: local}]
once:
  - ["", {minutes: 0, prompt: wait, echo: false}]
  - ["", {seconds: 1}]
words: [stdout, stop]  # times
left_out:
  dead: [action 39]
ignored: [stdout_lines]  # as stdout
