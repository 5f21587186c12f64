"""How a task reaches its host, as plain attributes."""

from __future__ import annotations

import copy
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.keywords import TASK, keywords_of

_FIXED = frozenset({*keywords_of(TASK), "become_pass", "executable", "password", "private_key_file", "remote_addr"}) - {
    "action", "args", "async", "check_mode", "collections", "environment", "module_defaults", "name", "poll", "vars",
}  # fmt: skip


class NotesChanges:
    """Adds each keyword that an action plugin changes without effect to `ignored_changes`, unless that is None."""

    ignored_changes: set[str] | None = None

    def __setattr__(self, name: str, value: Any) -> None:
        if self.ignored_changes is not None and name in _FIXED and getattr(self, name, None) != value:
            self.ignored_changes.add(name)
        super().__setattr__(name, value)


@dataclass(kw_only=True, repr=False)
class PlayContext(NotesChanges):
    """The connection and task settings that plugins read. Changing it has no effect on pyplay."""

    connection: str | None = None
    remote_addr: str | None = None
    port: int | None = None
    remote_user: str | None = None
    connection_user: str | None = None
    password: str | None = None
    private_key_file: str | None = None
    timeout: int = 10
    executable: str = "/bin/sh"
    shell: str | None = None
    pipelining: bool = False
    network_os: str | None = None
    docker_extra_args: str | None = None
    become: bool = False
    become_method: str = "sudo"
    become_user: str | None = None
    become_pass: str | None = None
    become_exe: str | None = None
    become_flags: str = ""
    prompt: Any = ""
    check_mode: bool = False
    diff: bool = False
    no_log: bool = False
    verbosity: int = 0

    def copy(self) -> PlayContext:
        """Return a copy."""
        return copy.copy(self)

    def deserialize(self, data: dict[str, Any]) -> None:
        """Set the attributes in `data`."""
        vars(self).update(data)
