"""Tell the `LoginGuard` which machines the tasks of a run change, and which ones fail or go away."""

from typing import Protocol, cast

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.state.plan.model.traits import restarts
lazy from pyplay.run.worker_session import WorkerSession
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.tasks.contract.messages import TaskResult


class _Guard(Protocol):
    """What the observer needs of the `LoginGuard`, which documents these members."""

    failed: set[str]
    lost: set[str]
    restarts: dict[tuple[str, str], str]

    def has_planned_undo(self, host: str, address: str) -> bool: ...
    def begin_batch(self, *, is_rolling: bool) -> None: ...
    def changed(self, machine: str, host: str, name: str, play: Play, run: WorkerSession, *, is_sure: bool) -> None: ...
    def note_undo(self, machine: str, name: str, *, is_known: bool) -> None: ...
    def shut_down(self, machine: str) -> None: ...


class ChangeObserver(ForwardingObserver):
    """Tells `guard` of each task that has changed a machine, or may have."""

    def __init__(self, observer: Observer, guard: _Guard, run: WorkerSession, *, reports_batches: bool) -> None:
        super().__init__(observer)
        self._guard = guard
        self._run = run
        self._reports_batches = reports_batches

    def batch_made(self, batch: object) -> None:
        """Tell the guard whether the play of `batch` is a rolling one."""
        if self._reports_batches:
            self._guard.begin_batch(is_rolling=cast("Batch", batch).rollout.is_rolling)
        super().batch_made(batch)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Tell the guard what `result` means for its machine."""
        machine = result.delegate or result.host
        self._note_change(task, result, machine)
        if (result.failed or result.unreachable) and not result.ignored:
            self._guard.failed.add(machine)
        if result.unreachable:
            self._guard.lost.add(machine)
        if result.result.get("shutdown") is True:
            self._guard.shut_down(machine)
        super().result_received(iterator, task, result)

    def _note_change(self, task: Task, result: TaskResult, machine: str) -> None:
        traits = traits_of(task.resolved_action)
        has_changed = result.changed and not result.check_mode and traits.contacts_host and not traits.reads
        is_sure = has_changed or result.in_doubt
        has_failed = result.failed and not (result.ignored or result.halts)
        may_be_half_done = has_failed and (traits.may_manage or traits.runs_command)
        if not (is_sure or may_be_half_done):
            return
        name = f"'{task.titled(result.name or task.action)}'"
        touched = {touched_machine for touched_machine, _, _ in result.touched}
        play = self._run.project.loader.plays[task.play_id]
        for changed in touched or [machine]:
            self._guard.changed(changed, result.host, name, play, self._run, is_sure=is_sure)
            if task.kind is not TaskKind.HANDLER:  # an undo runs a handler again
                is_known = self._guard.has_planned_undo(result.host, task.address)
                self._guard.note_undo(changed, name, is_known=is_known)
        if task.kind is TaskKind.TASK and restarts(task.args):
            self._guard.restarts[result.host, stable_address(task.address)] = machine
