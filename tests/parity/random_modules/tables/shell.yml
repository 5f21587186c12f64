like: command
forms:
  - always: {cmd: ["cat | wc -c", pwd, "echo a >> $D/made", "rm $D/made", "echo $0; echo e >&2; exit 3", "echo a\necho 'b  c'\n", no-such-program, "printf 'a\\n\\n'"]}
    options: {executable: [/bin/bash, /bin/sh, /no/shell]}
plain:
  - ["", {cmd: "cat; echo $0"}, {where: local}]
once:
  - ["", {cmd: pwd, expand_argument_vars: false}]
