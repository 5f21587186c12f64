"""Every name of asyncssh that pyplay uses although asyncssh does not document it, and what happens without it.

Any release of asyncssh may drop these names. Other modules take them from here, and check for each before they use it.
"""

from __future__ import annotations

import importlib
from typing import Any

from pyplay.connection.login.table import NeedsSsh

# Attributes of a connection
TRANSPORT = "_transport"  # without it, writes are not combined and floods of small packets are not paced
SEND_DISCONNECT = "_send_disconnect"  # without it, a lack of common algorithms may be reported as a lost connection
AUTH_METHODS = "_auth_methods"  # without it, the method `none` is tried first, which costs a round trip
READ_HEADER, READ_BUFFERED, PACKET_LENGTH = "_recv_pkthdr", "_recv_data", "_pktlen"  # without them, nothing is paced
RECEIVE = "data_received"  # without it, acknowledgements are delayed, which costs 40 ms per login

# Names in `asyncssh.auth`, and attributes of the class KEY_AUTH. Without any of them, each key is queried before it
# signs, which costs a round trip.
AUTH_HANDLERS, KEY_AUTH = "_client_auth_handlers", "_ClientPublicKeyAuth"
AUTH_KEY_PAIR, AUTH_CONNECTION, SEND_SIGNED = "_keypair", "_conn", "_send_signed_request"
SIGNS_IN_THREAD = "use_executor"  # of a key pair

CONSTRUCT = "construct"  # of SSHClientConnectionOptions; without it, options are built in a thread
AGENT_SIGN = "sign"  # of SSHAgentClient; without it, a host is not handed to ssh when the agent refuses to sign

# Functions that list algorithms, by module. Without one of them, every host is reached through the system's ssh.
ALGORITHM_LISTS = {
    "Ciphers": ("encryption", "get_encryption_algs", "get_default_encryption_algs"),
    "MACs": ("mac", "get_mac_algs", "get_default_mac_algs"),
    "KexAlgorithms": ("kex", "get_kex_algs", "get_default_kex_algs"),
    "keys": ("public_key", "get_public_key_algs", "get_default_public_key_algs"),
    "certificates": ("public_key", "get_certificate_algs", "get_default_certificate_algs"),
}


def find(module: str, name: str, default: Any = None) -> Any:
    """Return `name` from the submodule `module` of asyncssh, or `default` if either is missing."""
    try:
        return getattr(importlib.import_module(f"asyncssh.{module}"), name, default)
    except ImportError:
        return default


def algorithms(kind: str, *, default: bool = False) -> list[str]:
    """Return the supported or the `default` algorithms of a kind in `ALGORITHM_LISTS`. Raises NeedsSsh."""
    module, supported_list, default_list = ALGORITHM_LISTS[kind]
    function = find(module, default_list if default else supported_list)
    if function is None:
        raise NeedsSsh("this release of asyncssh does not tell which algorithms it supports")
    return [name.decode() for name in function()]
