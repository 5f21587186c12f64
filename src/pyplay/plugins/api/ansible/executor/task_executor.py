"""What `ansible.netcommon.persistent` imports. That connection loads here, and its tasks go to ansible-core."""

from typing import Any, NoReturn

from pyplay.plugins.api.ansible.errors import AnsibleError


def start_connection(*_args: Any, **_options: Any) -> NoReturn:
    """Raise AnsibleError, since pyplay has no program `ansible-connection`."""
    raise AnsibleError(
        "pyplay cannot start a persistent connection; set pyplay_ansible to hand the task to ansible-core"
    )
