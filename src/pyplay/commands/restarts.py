"""In the undo of a lockout, repeat the tasks that have restarted a service, as if they were handlers."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.language.inventory.patterns import HostNames
from pyplay.language.playbook.addresses import SEPARATOR, stable_address
from pyplay.scheduler.context import Observer

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from pyplay.language.playbook.model import Task
    from pyplay.plan.model.removals import Removal
    from pyplay.removal.execute.partial_runs import PartialRuns
    from pyplay.removal.execute.remover import Remover
    from pyplay.scheduler.context import RunContext
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.tasks.contract.messages import TaskResult


def repeat_restarts(remover: Remover, runs: PartialRuns, shown: Sequence[Removal]) -> list[Removal]:
    """Repeat the restarts on the held machines that still refuse the login. Return `shown` without those tasks."""
    guard = remover.guard
    if not (guard and guard.undoing and guard.restarts):
        return list(shown)
    refusing = guard.refusing(set(guard.restarts.values()))
    repetition = _Repetition(remover, {task for task, machine in guard.restarts.items() if machine in refusing})
    if refusing:
        runs.workers().run(runs.plays, repetition.only)
    return [each for each in shown if not (each.is_action and _task_of(each) in repetition.done)]


def _task_of(removal: Removal) -> tuple[str, str]:
    return removal.claim.host, stable_address(removal.claim.address)


class _Repetition(Observer):
    """The run that repeats the tasks that are `due`, by host and address. They still see the variables of the apply."""

    def __init__(self, remover: Remover, due: Collection[tuple[str, str]]) -> None:
        self._remover, self._due = remover, due
        self.done: set[tuple[str, str]] = set()

    def only(self, context: RunContext) -> RunContext:
        options = replace(context.options, limit=HostNames(",".join(sorted({host for host, _ in self._due}))))
        return replace(context, options=options, observer=self, targeted=self._leads_to_restart)

    def _leads_to_restart(self, task: Task) -> bool:
        own = stable_address(task.address)
        return any((address + SEPARATOR).startswith(own + SEPARATOR) for _, address in self._due)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        del iterator
        key = result.host, stable_address(task.address)
        if key in self._due and result.changed and not result.failed:
            self.done.add(key)
            self._remover.print_line(f"Repeated the task '{task.titled(result.name or task.action)}' on {result.host}.")
