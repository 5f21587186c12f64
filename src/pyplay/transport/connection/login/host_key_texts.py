"""Host key messages and prompts, shared by both SSH clients."""

from __future__ import annotations

import os
import shlex
from pathlib import Path

from pyplay.base.dataclass import dataclass
lazy from pyplay.transport.connection.login.target import SshTarget


@dataclass(frozen=True, slots=True)
class HostKeyQuestion:
    """An unknown host key, with the details that a user needs to decide whether to trust it."""

    host: str
    address: str
    port: int
    key_type: str
    fingerprint: str  # SHA256:…


def lacks_final_newline(path: Path) -> bool:
    """Whether a line that is appended to the file at `path` would be joined to its last line."""
    try:
        with path.expanduser().open("rb") as file:
            file.seek(-1, os.SEEK_END)
            return file.read(1) != b"\n"
    except OSError:  # it is missing or empty
        return False


def append_command(command: str, file: str | None) -> str:
    """Return a shell line that adds the output of `command` to the known_hosts `file`, or else to the default one."""
    if file in (None, "/dev/null"):
        file = word = "~/.ssh/known_hosts"
    else:
        word = shlex.quote(file)
    return f"(echo; {command}) >> {word}" if lacks_final_newline(Path(file)) else f"{command} >> {word}"


def unknown_key_message(target: SshTarget, key: str) -> str:
    """Return the message for an unknown host key, and how to add it. `key` is its type and fingerprint."""
    port = f"-p {target.port} " if target.port != 22 else ""
    shown = f" ({key})" if key else ""
    if target.jumps or target.proxy_command or target.key_name != target.address:  # ssh-keyscan knows none of these
        return f"the host key is not known{shown}. If you trust it, run pyplay or ssh on a terminal and confirm it"
    command = append_command(f"ssh-keyscan {port}{shlex.quote(target.address)}", target.known_hosts_file)
    return f"the host key is not known{shown}. If you trust it, run: {command}"


def changed_key_message(target: SshTarget, place: str, key: str) -> str:
    """Return the message for a key that differs from the known one at `place` (file:line), with advice."""
    name = target.key_name if target.key_port == 22 else f"[{target.key_name}]:{target.key_port}"
    file = place.rpartition(":")[0] or target.known_hosts_file
    return (
        f"the host key has CHANGED to {key}; {place} has a different key. Someone may be intercepting the "
        f"connection. If the host was reinstalled, run: ssh-keygen -R {shlex.quote(name)} -f {shlex.quote(str(file))}"
    )
