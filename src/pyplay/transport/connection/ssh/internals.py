"""Every name of asyncssh that pyplay uses although asyncssh does not document it, and what happens without it.

Any release of asyncssh may drop these names. Other modules take them from here, and check for each before they use it.
A name belongs here only if it prevents a fault, or saves at least 3 % of a run.
"""

import importlib

from pyplay.transport.connection.login.table import NeedsSsh

# Attributes of a connection
TRANSPORT = "_transport"  # without it, writes are not combined, and a server that does not read can take 128 MiB
SEND_DISCONNECT = "_send_disconnect"  # without it, a lack of common algorithms may be reported as a lost connection
RECEIVE = "data_received"  # without it, acknowledgements are delayed, which costs 40 ms per login

AGENT_SIGN = "sign"  # of SSHAgentClient; without it, a host is not handed to ssh when the agent refuses to sign

# Functions that list algorithms, by module. Without one of them, every host is reached through the system's ssh.
ALGORITHM_LISTS = {
    "Ciphers": ("encryption", "get_encryption_algs", "get_default_encryption_algs"),
    "MACs": ("mac", "get_mac_algs", "get_default_mac_algs"),
    "KexAlgorithms": ("kex", "get_kex_algs", "get_default_kex_algs"),
    "keys": ("public_key", "get_public_key_algs", "get_default_public_key_algs"),
    "certificates": ("public_key", "get_certificate_algs", "get_default_certificate_algs"),
}


def algorithms(kind: str, *, default: bool = False) -> list[str]:
    """Return the supported or the `default` algorithms of a kind in `ALGORITHM_LISTS`. Raises NeedsSsh."""
    module, supported_list, default_list = ALGORITHM_LISTS[kind]
    try:
        function = getattr(importlib.import_module(f"asyncssh.{module}"), default_list if default else supported_list)
    except ImportError, AttributeError:
        raise NeedsSsh("this release of asyncssh does not tell which algorithms it supports") from None
    return [name.decode() for name in function()]
