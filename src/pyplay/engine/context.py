"""What a run is made of, as one frozen value that `cli` makes and hands down."""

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

    def templar(self, host: str | None, play: Play, task: Task | None = None) -> Templar:
        """Return the templar of a host, a play and perhaps a task. Without a host: extra vars and the play's vars."""
        ...


class Loader(Protocol):
    """Reads what a play includes while it runs: the playbook loader."""

    @property
    def tasks(self) -> Mapping[int, Task]:
        """All tasks that were read, by id."""
        ...

    def make_task(self, play: Play, action: str, args: Mapping[str, Any], **fields: Any) -> Task:
        """Return a numbered task of `play` that no user wrote, with the play's keywords and `fields`."""
        ...

    def find_tasks(self, path: str, parent: Task, *, handler: bool = False) -> str | None:
        """Return the file that the include `parent` names `path`, None if there is none."""
        ...

    def searched_tasks(self, path: str, parent: Task, *, handler: bool = False) -> list[str]:
        """Return the places where the file that the include `parent` names `path` was searched, in order."""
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
        """Return the blocks of the file that `parent` includes as `path`, seeing `params`. Raises PlaybookError."""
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
        """Return the role that `parent` includes, and its blocks, seeing `params`. Raises PlaybookError."""
        ...


class Observer:
    """Follows a run for a plan or an apply (`engine.planning`). By default it changes nothing."""

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Take note of the hosts that a play matched."""

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        """Take note of all hosts that are out after a play."""

    def defers_play(self, play: Play, error: AuthorError) -> bool:
        """Whether the run goes on with the next play, although this one raised `error`."""
        del play, error
        return False

    def defers_task(self, iterator: PlayIterator, task: Task, host: str, error: AuthorError) -> bool:
        """Whether `host` goes on, although the controller met `error` when it evaluated a keyword of `task`."""
        del iterator, task, host, error
        return False

    def acting(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Return those of `hosts` for which the meta task is carried out."""
        del iterator, task
        return hosts

    def meeting(self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]) -> None:
        """Take note that `hosts` come to a meta task or a flush point of a play with these `handlers`."""

    def expects_failure(self, task: Task) -> bool:
        """Whether a plan saw `task` fail, and so left out what follows it."""
        del task
        return False

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return what workers are sent in place of `rounds`."""
        del iterator, task
        return rounds

    def took(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Take note of a result before it is counted."""

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Take note that `result` notified `handlers`."""


@dataclass(frozen=True, slots=True, kw_only=True)
class RunContext:
    """What every part of the engine is given. `failed_hosts` and `stats` grow while the run goes on.

    `reload_inventory` reads all inventory sources again, `encrypt` hashes an answer as its vars_prompt says. `pool`
    runs the tasks. `read_file` gives the value of a YAML file, parsed once in a run; it raises PlaybookError.
    `playbook_ended` takes a playbook that has been run and the hosts that are out by then. At least every `beat`
    seconds the reporter is told that it has caught up.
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
    find_strategy_plugin: Callable[[str], str | None] | None = None  # its file, by name
    beat: float | None = None
    observer: Observer = field(default_factory=Observer)
    failed_hosts: FailedHosts = field(default_factory=FailedHosts)
    stats: Stats = field(default_factory=Stats)
