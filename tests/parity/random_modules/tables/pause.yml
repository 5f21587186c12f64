plain:
  - ["", {}, {where: local}]
once:
  - ["", {minutes: 0, prompt: wait, echo: false}]
words: [stdout, stop]  # times
left_out:
  dead: [action 39]
