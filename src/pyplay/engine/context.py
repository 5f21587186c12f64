"""The components of a run, as one frozen value that `cli` creates and passes down."""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.engine.failed_hosts import FailedHosts
from pyplay.engine.stats import Stats
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping, Sequence

    from pyplay.diagnostics.errors import AuthorError
    from pyplay.engine.announcer import Announcer
    from pyplay.engine.changes import InventoryChanges
    from pyplay.engine.interactive.stepper import Stepper
    from pyplay.engine.iterator import PlayIterator
    from pyplay.engine.record import Recorder
    from pyplay.inventory.model import Inventory
    from pyplay.playbook.model import Block, Play, Role, Task
    from pyplay.source.options import RunOptions
    from pyplay.source.settings import Settings
    from pyplay.templating.templar import Templar
    from pyplay.workers.contract.executor import Executor
    from pyplay.workers.contract.messages import Round, TaskResult
    from pyplay.workers.contract.terminal import Terminal


class Variables(Protocol):
    """Where templates get their values: the variable manager."""

    def templar(self, host: str | None, play: Play, task: Task | None = None, *, connected: bool = True) -> Templar:
        """Return the templar of a host, a play and perhaps a task. Without a host: extra vars and the play's vars."""
        ...


class Loader(Protocol):
    """The playbook loader, which loads includes at run time."""

    @property
    def tasks(self) -> Mapping[int, Task]:
        """All tasks that were read, by id."""
        ...

    def make_task(self, play: Play, action: str, args: Mapping[str, Any], **fields: Any) -> Task:
        """Return a synthetic task of `play` with its own id, the play's keywords and `fields`."""
        ...

    def find_tasks(self, path: str, parent: Task, *, handler: bool = False) -> str | None:
        """Resolve `path` for the include task `parent`; return None if there is no such file."""
        ...

    def searched_tasks(self, path: str, parent: Task, *, handler: bool = False) -> list[str]:
        """Return the locations searched for the file `path` of the include task `parent`, in order."""
        ...

    def load_tasks(
        self,
        path: str,
        parent: Task,
        *,
        handler: bool = False,
        params: Mapping[str, Any] | None = None,
        apply: Mapping[str, Any] | None = None,
        key: str = "",
    ) -> list[Block]:
        """Return the blocks of the file that `parent` includes as `path`, with `params`. Raises PlaybookError."""
        ...

    def load_role(
        self,
        name: str,
        parent: Task,
        *,
        handler: bool = False,
        params: Mapping[str, Any] | None = None,
        **options: Any,
    ) -> tuple[Role, list[Block]]:
        """Return the role that `parent` includes, and its blocks, with `params`. Raises PlaybookError."""
        ...


class Observer:
    """Follows a run for a plan or an apply (`engine.planning`). By default it changes nothing."""

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Record the hosts that a play matched."""

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        """Record all failed and unreachable hosts after a play."""

    def defers_play(self, play: Play, error: AuthorError) -> bool:
        """Whether the run continues with the next play, although this one raised `error`."""
        del play, error
        return False

    def defers_task(self, iterator: PlayIterator, task: Task, host: str, error: AuthorError) -> bool:
        """Whether `host` continues although evaluating a keyword of `task` on the controller raised `error`."""
        del iterator, task, host, error
        return False

    def acting(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Return the subset of `hosts` on which the meta task runs."""
        del iterator, task
        return hosts

    def meeting(self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]) -> None:
        """Record that `hosts` reached a meta task or a flush point of a play with these `handlers`."""

    def needs_planned_order(self, task: Task) -> bool:
        """Whether a plan is valid only if the tasks around `task` run one at a time."""
        del task
        return False

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return the rounds to send to workers instead of `rounds`."""
        del iterator, task
        return rounds

    def took(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Observe a result before it is counted."""

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Record that `result` notified `handlers`."""


@dataclass(frozen=True, slots=True, kw_only=True)
class RunContext:
    """The context shared by all parts of the engine. `failed_hosts` and `stats` accumulate during the run.

    `reload_inventory` rereads all inventory sources. `encrypt` hashes a vars_prompt answer. `pool` runs the tasks.
    `read_file` loads a YAML file, once per run, and raises PlaybookError. `playbook_ended` is called with each finished
    playbook and the hosts that have dropped out. The reporter's `caught_up` is called at least every `beat` seconds.
    """

    options: RunOptions
    settings: Settings
    inventory: Inventory
    variables: Variables
    loader: Loader
    pool: Executor
    recorder: Recorder
    changes: InventoryChanges
    reporter: Announcer
    terminal: Terminal
    stepper: Stepper
    reload_inventory: Callable[[], Inventory]
    encrypt: Callable[[str, Mapping[str, Any]], str]
    read_file: Callable[[str], Any]
    playbook_ended: Callable[[str, Sequence[str]], object]
    is_foretold: Callable[[str, int], bool] | None = None  # by host and task id; for `lookahead` alone
    finishes: Callable[[Task], bool] = lambda _: False  # whether its module is marked `finish`; for `graph` alone
    targeted: Callable[[Task], bool] | None = None  # whether --target selects it
    add_vars_plugins: Callable[[str], None] = lambda _: None  # takes the folder of a role that is included
    find_strategy_plugin: Callable[[str], str | None] | None = None  # its file, by name
    beat: float | None = None
    observer: Observer = field(default_factory=Observer)
    failed_hosts: FailedHosts = field(default_factory=FailedHosts)
    stats: Stats = field(default_factory=Stats)
