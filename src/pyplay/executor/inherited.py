"""The setup that a worker inherits from the zygote, the process that forks all workers.

`worker_setup` builds it once in the zygote, and each `worker` builds its task context from it.
"""

from __future__ import annotations

import os
from collections.abc import Callable
from dataclasses import field
from typing import Any
lazy import socket

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.vault import VaultSecrets
from pyplay.language.variables.codec import ValueCodec
from pyplay.plugins.adapters.user_plugins import UserPlugins
from pyplay.tasks.contract.messages import Round
from pyplay.tasks.run_mode import REGULAR_MODE, RunMode
from pyplay.transport.shipping.search import ModuleSearch
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.executor.shared_tasks import SharedTasks
lazy from pyplay.language.templating.environment import TemplateEnvironment
lazy from pyplay.language.variables.manager import VariableManager
lazy from pyplay.tasks.hosts.connections import Transport


class Notices:
    """A warning callback for a process that cannot print. It buffers until a listener is attached."""

    def __init__(self) -> None:
        self._waiting: list[Diagnostic] = []
        self._listener: Callable[[Diagnostic], object] | None = None

    def __call__(self, diagnostic: Diagnostic) -> None:
        """Forward or buffer a warning."""
        if self._listener is None:
            self._waiting.append(diagnostic)
        else:
            self._listener(diagnostic)

    def listen(self, listener: Callable[[Diagnostic], object]) -> None:
        """Send the buffered warnings, and all later ones, to `listener`, which may be called from any thread."""
        self._listener = listener
        waiting, self._waiting = self._waiting, []
        for diagnostic in waiting:
            listener(diagnostic)


@dataclass(slots=True, kw_only=True)
class WorkerSetup:
    """The objects that are created once for all workers.

    Attributes:
        shared_tasks: The plays and tasks. Each worker adds the tasks that are defined later, such as included ones.
        log: The file descriptor of the log of variable changes (`LogWriter.fd`). None if there is no log.
        interactive: Whether a user can answer prompts at the controller.
        progress: Whether to report when each host starts a task.
        transport: Opens connections in place of `Connector` (see `HostAccess`).
        before_call: See `HostAccess`.
        before_round: Is called before a round starts.
        before_send: Is called with the messages that are about to go to the controller.
        notices: Receives the warnings that arise while files and plugins are loaded.
        fork_server: The address of the process that starts the processes of action plugins (`plugins.tasks.warm`).
        plugin_pools: In a cluster's worker, what stands for the `Pools` of those processes on the controller.
        definitions: The encoded `Define` messages so far, which those processes need, too.
        position: How far the log has been read.
        run_key: A random text, by which the workers find the ansible-core that one of them has started.
    """

    options: RunOptions
    settings: Settings
    variables: VariableManager
    environment: TemplateEnvironment
    shared_tasks: SharedTasks
    search: ModuleSearch
    log: int | None
    vault: VaultSecrets | None = None
    interactive: bool = False
    progress: bool = False
    mode: RunMode = REGULAR_MODE
    plugins: UserPlugins = field(default_factory=UserPlugins)
    transport: Callable[..., Transport] | None = None
    before_call: Callable[[], None] = lambda: None
    before_round: Callable[[Round], None] = lambda _: None
    before_send: Callable[[list[Any]], None] = lambda _: None
    notices: Notices = field(default_factory=Notices)
    fork_server: socket.socket | None = None
    plugin_pools: Any = None
    definitions: list[bytes] = field(default_factory=list[bytes])
    position: int = 0
    run_key: str = field(default_factory=lambda: os.urandom(16).hex())

    @property
    def codec(self) -> ValueCodec:
        """Encodes plays, roles and tasks as their ids."""
        return self.shared_tasks.codec

    def define(self, definition: bytes) -> None:
        """Learn the tasks in an encoded `Define` message."""
        self.shared_tasks.learn(self.codec.decode(definition))
        self.definitions.append(definition)

    def redirect_notices(self, listener: Callable[[Diagnostic], object]) -> None:
        """Send later warnings to `listener`. The earlier ones are dropped, since a worker reports them."""
        self.notices.listen(lambda _: None)
        self.notices.listen(listener)

    def follow(self, position: int) -> None:
        """Advance the worker's variables to `position` in the log."""
        self.position = max(self.position, position)
        if self.log is not None:
            self.variables.store.advance(position)
        self.variables.notice_changed_files()
