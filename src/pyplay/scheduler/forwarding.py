"""The base of observers that wrap another one.

The scheduler has one observer, but a run may need several: an apply counts its changes, keeps its pending handlers and
writes the ledger. They form a chain, in which each overrides a few hooks and passes the others on.
"""

# ruff: noqa: D102  # `Observer` documents the hooks

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.scheduler.context import Observer

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping, Sequence

    from pyplay.base.diagnostics.errors import AuthorError
    from pyplay.language.playbook.model import Block, Play, Task
    from pyplay.scheduler.context import RunContext, TemplarSource
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.tasks.contract.executor import StoppedTask
    from pyplay.tasks.contract.messages import ItemResult, LoopStart, Round, TaskResult


class ForwardingObserver(Observer):
    """Passes every hook on to `observer`."""

    def __init__(self, observer: Observer) -> None:
        self._observer = observer

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        self._observer.play_began(play, hosts)

    def prompt(self, play: Play, entry: Mapping[str, Any], ask: Callable[[], Any]) -> Any:
        return self._observer.prompt(play, entry, ask)

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        return self._observer.host_order(play, hosts)

    def batch_made(self, batch: object) -> None:
        self._observer.batch_made(batch)

    def batch_began(self, context: RunContext, play: Play, iterator: PlayIterator, hosts: Sequence[str]) -> None:
        self._observer.batch_began(context, play, iterator, hosts)

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        self._observer.play_ended(failed, unreachable)

    def defers_play(self, play: Play, error: AuthorError) -> bool:
        return self._observer.defers_play(play, error)

    def defers_task(self, iterator: PlayIterator, task: Task, host: str, error: AuthorError) -> bool:
        return self._observer.defers_task(iterator, task, host, error)

    def filter_meta_hosts(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        return self._observer.filter_meta_hosts(iterator, task, hosts)

    def meta_failure(self, variables: TemplarSource, play: Play, task: Task, host: str) -> TaskResult | None:
        return self._observer.meta_failure(variables, play, task, host)

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        self._observer.meta_reached(iterator, task, hosts, handlers)

    def needs_planned_order(self, task: Task) -> bool:
        return self._observer.needs_planned_order(task)

    def stage_began(self, units: Sequence[Task | Block], rescued: Collection[Task], hosts: Sequence[str]) -> None:
        self._observer.stage_began(units, rescued, hosts)

    def run_once_host(self, task: Task, hosts: Sequence[str]) -> str:
        return self._observer.run_once_host(task, hosts)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        return self._observer.rounds(iterator, task, rounds)

    def include_order(self, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        return self._observer.include_order(task, hosts)

    def loop_began(self, start: LoopStart) -> None:
        self._observer.loop_began(start)

    def item_received(self, task: Task, item: ItemResult) -> None:
        self._observer.item_received(task, item)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        self._observer.result_received(iterator, task, result)

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        self._observer.notified(result, handlers)

    def handlers_hidden(self, host: str, hidden: Sequence[Task], handlers: Sequence[Task]) -> None:
        self._observer.handlers_hidden(host, hidden, handlers)

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        self._observer.interrupted(stopped)
