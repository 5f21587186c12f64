"""Host key messages and prompts, shared by both SSH clients."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING

from pyplay.base.dataclass import dataclass

if TYPE_CHECKING:
    from pyplay.transport.connection.login.target import SshTarget


@dataclass(frozen=True, slots=True)
class HostKeyQuestion:
    """An unknown host key, with the details that a user needs to decide whether to trust it."""

    host: str
    address: str
    port: int
    key_type: str
    fingerprint: str  # SHA256:…


def unknown_key_message(target: SshTarget, key: str) -> str:
    """Return the message for an unknown host key, and how to add it. `key` is its type and fingerprint."""
    port = f"-p {target.port} " if target.port != 22 else ""
    file = target.known_hosts_file
    file = "~/.ssh/known_hosts" if file in (None, "/dev/null") else shlex.quote(file)
    shown = f" ({key})" if key else ""
    if target.jumps or target.proxy_command or target.key_name != target.address:  # ssh-keyscan knows none of these
        return f"the host key is not known{shown}. If you trust it, run pyplay or ssh on a terminal and confirm it"
    command = f"ssh-keyscan {port}{shlex.quote(target.address)} >> {file}"
    return f"the host key is not known{shown}. If you trust it, run: {command}"


def changed_key_message(target: SshTarget, place: str, key: str) -> str:
    """Return the message for a key that differs from the known one at `place` (file:line), with advice."""
    name = target.key_name if target.key_port == 22 else f"[{target.key_name}]:{target.key_port}"
    file = place.rpartition(":")[0] or target.known_hosts_file
    return (
        f"the host key has CHANGED to {key}; {place} has a different key. Someone may be intercepting the "
        f"connection. If the host was reinstalled, run: ssh-keygen -R {shlex.quote(name)} -f {shlex.quote(str(file))}"
    )
