"""Hosts that have names and ledger scopes of their own, but are all this machine."""

import sys

# It takes the place of `ssh`. The file `down.HOST` beside it makes that host unreachable.
_SSH = r"""#!/bin/bash
[ "$1" = -E ] || exit 0
host=${@: -2:1}
[ -e "${0%/*}/down.$host" ] && { echo "ssh: connect to host $host port 22: No route to host" >&2; exit 255; }
printf 'Authenticated to %s ([127.0.0.1]:22) using "publickey".\r\n' "$host" >>"$2"
exec sh -c "exec ${@: -1}"
"""


def pretend_hosts(pyplay, count):
    """Give the project the hosts web1, web2 and so on."""
    hosts = "".join(f"web{number}\n" for number in range(1, count + 1))
    variables = f"ansible_ssh_executable='{pyplay.root}/ssh'\nansible_python_interpreter='{sys.executable}'\n"
    pyplay.write(
        {"ssh": _SSH, "hosts": f"{hosts}[all:vars]\n{variables}", "ansible.cfg": "[defaults]\ninventory=hosts\n"}
    )
