states:
  - ["mkdir sub", "mkdir sub; touch made sub/made"]
options:
  chdir: [$D/sub, $D/sub/, $D/missing]
  creates: [$D/made, made, "$D/ma*", $D/never]
  removes: [$D/made, made, "$D/ma*", $D/never]
  stdin: [in, "two\nlines\n", ""]
untried: {free_form: is the text of the task; test_key_value.py compares it}
forms:
  - always: {cmd: [cat, pwd, "touch $D/made", "rm $D/made", "echo 'a  b' \"c\" $LC_ALL ~daemon *", 'printf "a\n\n\r\n"', "false", no-such-program, "ls $D/never", "echo 'open"]}
  - always: {argv: [[cat], [echo, "a b", 1, $LC_ALL, "~daemon"], [sh, -c, "echo e >&2; exit 3"], [touch, $D/made], [$D/sub], [sh, -c, "kill -9 $$"]]}
plain:
  - ["", {cmd: cat}, {where: local}]
once:
  - ["", {cmd: pwd, executable: /bin/bash}]
