"""The far end of a connection, described only by what that machine cannot choose.

The ledger binds each report to a `Peer` (see `ledger.machines`).
"""

from __future__ import annotations

import hashlib
import re
from typing import Any, NamedTuple

from pyplay.transport.connection.kinds import LOCAL_KINDS, LOGIN_KINDS
lazy from pyplay.transport.connection.base import ConnectionOptions
lazy from pyplay.transport.connection.login.target import collect_arguments

_STEERING_KEYWORDS = ("hostname", "port", "proxyjump", "proxycommand")
# Options of plugins and container tools that do not select the machine, and that may differ in each run.
_LOGIN_OPTIONS = r"pass|secret|token|key|cert|user|timeout|retries|verbosity|tmp"


class HostKey(NamedTuple):
    """The key that an SSH server has proved to own.

    Attributes:
        fingerprint: The key's SHA-256 fingerprint, as ssh shows it.
        is_checked: Whether the client would have refused another key at this address.
        text: The key's type and its base64 form, if the client knows them.
    """

    fingerprint: str
    is_checked: bool
    text: str = ""


class Peer(NamedTuple):
    """The options with which a connection was opened, and its host key if the connection tells it."""

    options: ConnectionOptions
    key: HostKey | None = None


def host_key_of(connection: object) -> HostKey | None:
    """Return the host key of an open connection. Only SSH connections have one."""
    return getattr(connection, "host_key", None)


def way_digest(options: ConnectionOptions) -> str:
    """Return a digest of everything that decides where `options` lead, other than the address and ssh_config."""
    way: list[Any]
    if options.kind in LOGIN_KINDS:
        way = ["ssh", options.port or 22, *_steering_arguments(options)]
    elif options.kind in LOCAL_KINDS:
        way = ["local"]
    else:
        values = options.engine_options if options.plugin is None else options.plugin.values.items()
        steering = [(name, str(value)) for name, value in values if value and not re.search(_LOGIN_OPTIONS, name)]
        # The address may be repeated among the options. It is blanked, so that `moved` can rename it.
        way = [options.kind, *sorted((name, "" if value == options.address else value) for name, value in steering)]
    return hashlib.sha256("\0".join(map(ascii, way)).encode()).hexdigest()[:20]


def _steering_arguments(options: ConnectionOptions) -> list[tuple[str, str]]:
    found = [(each.keyword, each.value) for each in collect_arguments(options).settings]
    return [each for each in found if each[0] in _STEERING_KEYWORDS and each != ("port", str(options.port or 22))]
