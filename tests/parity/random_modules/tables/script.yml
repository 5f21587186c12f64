like: command
prepare: |
  printf '#!/bin/sh\necho "$#" "$@"; touch $D/made\n' > good.sh; printf 'echo no shebang; exit 3\n' > bad.sh
always: {cmd: [$F/good.sh, "$F/good.sh a 'b c'", $F/bad.sh, $F/missing.sh]}
options: {chdir: [$D/sub, $D/missing], creates: [$D/made, $D/never], removes: [$D/made, $D/never], executable: [/bin/bash, sh]}
forms: [{}]
plain:
  - ["", {cmd: $F/good.sh}, {where: local}]
once:
  - ["", {cmd: $F/good.sh, chdir: host}]
left_out:
  platform: [action 93, action 160-174]
  dead: [action 43]
