"""The values that `ansible_connection` and `become_method` can have."""

from pyplay.base.source.prefixes import CORE_PREFIXES


def _spellings(name: str) -> tuple[str, ...]:
    return (name, *(prefix + name for prefix in CORE_PREFIXES))


SSH_ALIASES = {
    **dict.fromkeys(("paramiko", *_spellings("paramiko_ssh")), "paramiko"),
    "ansible.netcommon.libssh": "libssh",
}
"""Aliases of ssh that also enable variables of their own, such as `ansible_paramiko_host`."""

KINDS = {
    **dict.fromkeys((*_spellings("ssh"), "smart", *SSH_ALIASES), "ssh"),
    "openssh": "openssh",
    **dict.fromkeys(_spellings("local"), "local"),
}
"""The kind of connection that each name means.

Any other name is a container tool (see `engines`), a plugin or unknown.
"""

SSH_KINDS, OPENSSH_KINDS, LOCAL_KINDS = (
    frozenset(name for name in KINDS if KINDS[name] == kind) for kind in ("ssh", "openssh", "local")
)
LOGIN_KINDS = SSH_KINDS | OPENSSH_KINDS
"""The connections over SSH. With these, the user's login shell starts each program on the host."""

DEVICE_KINDS = {
    spelling: name
    for name in ("network_cli", "netconf", "httpapi")
    for spelling in (*_spellings(name), f"ansible.netcommon.{name}")
}
"""The connections to network devices, each with its short name."""
DEVICE_ACTIONS = ("", "gather_facts")
"""The built-in names of the actions that reach a device, with "" for all third-party ones. Others run locally."""

BECOME_METHODS = ("sudo", "su", "doas")

CORE_KINDS = ("winrm", "psrp", "grpc", "persistent")
CORE_METHODS = ("runas",)
CORE_SHELLS = ("powershell", "cmd")
"""The connections, become methods and shells with which only ansible-core can run a task."""
WINDOWS_COLLECTIONS = ("ansible.windows.", "community.windows.", "microsoft.ad.")
