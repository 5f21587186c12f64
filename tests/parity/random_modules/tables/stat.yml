states:
  - ["", "echo a > t", ": > t; chown 4242:4242 t; chmod 6751 t", "mkdir -m 1777 t", "echo a > real; ln -s real t", "ln -s nowhere t", "mkfifo t",
     "mkdir real; ln -s $D/real t", "printf '#!/bin/sh\\n' > t; chattr +d t; ln t u", "ln -s t t"]
always: {path: [$D/t, $D/t, $D/t, $D/t, $D/t/, $D/t/below]}
ignored: [version]  # the inode's generation
plain:
  - ["echo a > t", {path: $D/t}, {where: local}]
once:
  - ["echo a > t; chown 4242:4242 t", {path: $D/t, get_selinux_context: true}]
  - ["echo a > t; chmod 600 t", {path: $D/t}, {become: true, become_user: nobody}]
