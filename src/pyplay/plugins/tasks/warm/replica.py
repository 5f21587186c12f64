"""Keep a process's copy of the run level with a worker's.

Like a worker, a fork server or warm process inherits the parsed project from the zygote, and can read the log of
variable changes. It only has to be told how far to read, and which tasks have been included since.
"""

from __future__ import annotations

from collections.abc import Callable, Sequence
from typing import Any, NamedTuple, Protocol
lazy import socket

lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.base.source.vault import VaultSecrets
lazy from pyplay.language.variables.codec import ValueCodec
lazy from pyplay.language.variables.manager import VariableManager
lazy from pyplay.plugins.adapters.user_plugins import UserPlugins
lazy from pyplay.tasks.run_mode import RunMode


class Replica(Protocol):
    """One process's copy of the run. `executor.inherited.WorkerSetup` implements and describes it."""

    options: RunOptions
    settings: Settings
    variables: VariableManager
    vault: VaultSecrets | None
    plugins: UserPlugins
    mode: RunMode
    fork_server: socket.socket | None
    plugin_pools: Any
    definitions: list[bytes]
    position: int

    @property
    def codec(self) -> ValueCodec:
        """Encodes plays, roles and tasks as their ids."""
        ...

    def define(self, definition: bytes) -> None:
        """Learn the tasks in the next of the controller's definitions."""

    def follow(self, position: int) -> None:
        """Read the log of variable changes up to `position`."""

    def redirect_notices(self, listener: Callable[[Diagnostic], object]) -> None:
        """Send the warnings that arise from now on to `listener`."""


class Update(NamedTuple):
    """A worker's `definitions` from the index `start` on, and its `position` in the log."""

    start: int
    definitions: Sequence[bytes]
    position: int

    @classmethod
    def since(cls, start: int, worker: Replica) -> Update:
        """Return the update for a process that has `start` definitions."""
        return cls(start, worker.definitions[start:], worker.position)

    def apply(self, replica: Replica) -> None:
        """Bring `replica` up to date. Another worker may already have sent a part of this."""
        for definition in self.definitions[len(replica.definitions) - self.start :]:
            replica.define(definition)
        replica.follow(self.position)
