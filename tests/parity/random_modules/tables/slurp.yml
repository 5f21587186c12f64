states:
  - ["", "echo é > t", "echo é > t", ": > t", "mkdir t", "echo a > real; ln -s real t"]
always: {src: [$D/t]}
plain:
  - ["echo a > t", {src: $D/t}]
once:
  - ["echo a > t", {src: $D/t/u}]
  - ["echo a > t; chmod 600 t", {src: $D/t}, {become: true, become_user: nobody}]
