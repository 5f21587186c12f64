"""`RunContext`, which holds the components of a run, and the interfaces that the scheduler needs from them.

`run.runs` creates one context per run, and every part of the scheduler receives it as an argument.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Mapping, Sequence
from dataclasses import field
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.model import Block, Play, Task
from pyplay.scheduler.failed_hosts import FailedHosts
from pyplay.scheduler.hidden_values import HiddenValues
from pyplay.scheduler.stats import Stats
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.language.playbook.loader import PlaybookLoader
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.scheduler.announcer import Announcer
lazy from pyplay.scheduler.changes import InventoryChanges
lazy from pyplay.scheduler.interactive.stepper import Stepper
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.scheduler.record import Recorder
lazy from pyplay.tasks.contract.executor import Executor, StoppedTask
lazy from pyplay.tasks.contract.messages import ItemResult, LoopStart, Round, TaskResult
lazy from pyplay.tasks.contract.terminal import Terminal


class TemplarSource(Protocol):
    """The part of the variable manager that the scheduler uses to render templates."""

    def templar(self, host: str | None, play: Play, task: Task | None = None, *, connected: bool = True) -> Templar:
        """Return a templar with the variables of `host`, `play` and `task`.

        If `host` is None, only extra vars and the play's vars are visible. If `connected` is false, connection
        variables have no default values.
        """
        ...


class Observer:
    """Hooks that the scheduler calls during a run. `state` overrides them to make or apply a plan.

    The default implementations do nothing, and do not affect the run.
    """

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Called when a play starts, with the hosts that it matched."""

    def prompt(self, play: Play, entry: Mapping[str, Any], ask: Callable[[], Any]) -> Any:
        """Return the answer to an `entry` of `vars_prompt`. `ask` asks the user."""
        del play, entry
        return ask()

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        """Return the order in which the play's `hosts` are split into batches."""
        del play
        return hosts

    def batch_made(self, batch: object) -> None:
        """Called with each `batch.Batch` that has hosts, even if --start-at-task skips it."""

    def batch_began(self, context: RunContext, play: Play, iterator: PlayIterator, hosts: Sequence[str]) -> None:
        """Called before the first task is sent to a batch of `hosts`."""

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        """Called after each play, with all hosts of the run that have failed or are unreachable."""

    def defers_play(self, play: Play, error: AuthorError) -> bool:
        """Whether the run continues with the next play, although `play` raised `error`."""
        del play, error
        return False

    def defers_task(self, iterator: PlayIterator, task: Task, host: str, error: AuthorError) -> bool:
        """Whether `host` continues despite `error`, which the controller met while rendering a keyword of `task`."""
        del iterator, task, host, error
        return False

    def filter_meta_hosts(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Return the subset of `hosts` on which the meta task runs."""
        del iterator, task
        return hosts

    def meta_failure(self, variables: TemplarSource, play: Play, task: Task, host: str) -> TaskResult | None:
        """Return a result with which `host` fails at the meta task before its conditions decide, or None."""
        del variables, play, task, host
        return None

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Called when `hosts` reach a meta task or an implicit handler flush. `handlers` are the play's handlers."""

    def needs_planned_order(self, task: Task) -> bool:
        """Whether the graph strategy must run the tasks around `task` one at a time, so that they match the plan."""
        del task
        return False

    def stage_began(self, units: Sequence[Task | Block], rescued: Collection[Task], hosts: Sequence[str]) -> None:
        """Called before the graph strategy runs `units` as one graph, during which the states of `hosts` do not move.

        A failure of one of the `rescued` tasks is handled within the stage.
        """

    def run_once_host(self, task: Task, hosts: Sequence[str]) -> str:
        """Return the one of `hosts` that runs `task` for all of them."""
        del task
        return hosts[0]

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return the rounds to send to the workers instead of `rounds`. A round is one task for a set of hosts."""
        del iterator, task
        return rounds

    def include_order(self, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Return the order in which the requests of `hosts` at the include `task` are loaded, and then run."""
        del task
        return hosts

    def hidden_key(self, key: str) -> str:
        """Return what stands in addresses for the loop `key` of an item that must not be shown."""
        del key
        return "[]"  # without a secret key, a digest could be guessed; so the item is known by its position

    def loop_began(self, start: LoopStart) -> None:
        """Called before the first result of a loop that may change its host."""

    def item_received(self, task: Task, item: ItemResult) -> None:
        """Called with the result of each loop item, and of each `until` attempt that will be retried."""

    def skips(self, task: Task, host: str) -> bool:
        """Whether `task` only gives `host` its variables. Its success is then neither shown, counted nor observed."""
        del task, host
        return False

    def ignores_failure(self, iterator: PlayIterator, task: Task, result: TaskResult) -> bool:
        """Whether the host continues after the failed `result`, as with `ignore_errors`."""
        del iterator, task, result
        return False

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Called with each task result, before the result is stored and counted."""

    def runs_always(self, host: str) -> bool:
        """Whether `host`, whose latest result `halts`, still runs the `always` sections of the blocks that it is in."""
        del host
        return False

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Called when `result` notifies `handlers`."""

    def handlers_hidden(self, host: str, hidden: Sequence[Task], handlers: Sequence[Task]) -> None:
        """Called when an included role's `handlers` take the place of the `hidden` ones, which were pending."""

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Called when the run is interrupted, with the tasks that will get no result."""


@dataclass(frozen=True, slots=True, kw_only=True)
class RunContext:
    """The context shared by all parts of the scheduler. `failed_hosts` and `stats` accumulate during the run.

    Attributes:
        pool: Runs the tasks.
        recorder: Records changes to variables, and passes them on to the workers.
        changes: Applies changes to the inventory.
        stepper: Asks the questions of --step.
        reload_inventory: Rereads all inventory sources. Returns None if the inventory is to stay as it is.
        encrypt: Hashes the answer to a `vars_prompt`.
        read_file: Loads a YAML file, once per run. Raises PlaybookError.
        playbook_ended: Called with each finished playbook and the hosts that have failed or are unreachable.
        may_leave: Called with the hosts of a batch before the next one, and with those whose connections are about to
            be closed. Returns whether the run continues.
        finishes: Returns whether a task's module is marked `finish`, which means that it must not be interrupted. Only
            the graph strategy uses it.
        targeted: Returns whether --target selects a task. None without that option.
        add_vars_plugins: Called with the `vars_plugins` folder of each dynamically included role.
        find_strategy_plugin: Returns the file of the strategy plugin with a given name.
        beat: The maximum time between two calls of the reporter's `caught_up`, in seconds.
    """

    options: RunOptions
    settings: Settings
    inventory: Inventory
    variables: TemplarSource
    loader: PlaybookLoader
    pool: Executor
    recorder: Recorder
    changes: InventoryChanges
    reporter: Announcer
    terminal: Terminal
    stepper: Stepper
    reload_inventory: Callable[[], Inventory | None]
    encrypt: Callable[[str, Mapping[str, Any]], str]
    read_file: Callable[[str], Any]
    playbook_ended: Callable[[str, Sequence[str]], object]
    may_leave: Callable[[Collection[str]], bool] = lambda _: True
    finishes: Callable[[Task], bool] = lambda _: False
    targeted: Callable[[Task], bool] | None = None
    add_vars_plugins: Callable[[str], None] = lambda _: None
    find_strategy_plugin: Callable[[str], str | None] | None = None
    beat: float | None = None
    observer: Observer = field(default_factory=Observer)
    failed_hosts: FailedHosts = field(default_factory=FailedHosts)
    stats: Stats = field(default_factory=Stats)
    hidden_values: HiddenValues = field(default_factory=HiddenValues)
