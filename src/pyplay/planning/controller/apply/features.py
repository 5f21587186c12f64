"""What an apply records in the ledger besides its resources. Each class attaches one record to the apply."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from pyplay.base.user import who_am_i
from pyplay.ledger.documents import APPLIED, update
from pyplay.ledger.locks import now
from pyplay.ledger.model import Document, Transaction
from pyplay.planning.controller.apply.progress import ApplyFeature
from pyplay.recording.controller.applied_actions import AppliedActions
from pyplay.recording.controller.first_reading import read_unchecked
from pyplay.recording.controller.rebuilt_hosts import findings_of_rebuilt, forget_rebuilt
from pyplay.recording.controller.refresh import LastReading
from pyplay.recording.controller.step_signatures import AppliedSteps
from pyplay.recording.controller.unread_trees import UnreadTrees
from pyplay.tasks.contract.exit_codes import INTERRUPTED

if TYPE_CHECKING:
    from pyplay.tasks.contract.messages import TaskResult

# ruff: noqa: D102  # `ApplyFeature` documents the hooks


class ChangedTasks(ApplyFeature):
    """Records which tasks have changed each host, so that an older plan for those tasks becomes stale."""

    def begin(self) -> None:
        self.recording.last_changes.begin(self.recording.run)

    def tasks_aborted(self) -> None:
        self.recording.last_changes.end(self.apply.observer.changed_tasks(), self.recording.run, ())

    def tasks_ended(self) -> None:
        apply = self.apply
        project_tasks = () if apply.is_partial else [task.address for task in apply.project.loader.tasks.values()]
        self.recording.last_changes.end(apply.observer.changed_tasks(), self.recording.run, project_tasks)


class SavedPlan(ApplyFeature):
    """Lets a saved plan be applied only once, because a second apply would repeat its actions.

    The plan is marked as applied before the first task, since after a crash nobody could tell whether it had been. The
    mark is removed only if nothing can have changed.
    """

    def begin(self) -> None:
        recording = self.recording
        if recording.fingerprint:  # the write fails if another run has marked the plan meanwhile
            body = {"run": recording.run, "who": who_am_i(), "began": now()}
            recording.ledger.write(Transaction(put=[Document(APPLIED, recording.fingerprint, body)], durable=True))

    def tasks_aborted(self) -> None:
        self._release_if_unchanged()

    def tasks_ended(self) -> None:
        is_carried_out = self.apply.code == 0 and self.apply.plan.has_work  # its removals are still to come
        if not is_carried_out:
            self._release_if_unchanged()

    def _release_if_unchanged(self) -> None:
        ledger, fingerprint = self.recording.ledger, self.recording.fingerprint
        if fingerprint and not self.apply.observer.may_have_acted:
            update(ledger, lambda: Transaction(remove=[ledger.document(APPLIED, fingerprint)]))


class Triggers(ApplyFeature):
    """Taints the resources whose `replace_triggered_by` has fired, but whose task the apply has not reached."""

    def tasks_aborted(self) -> None:
        if self.apply.observer.may_have_acted:
            self.end()

    def end(self) -> None:
        self.recording.recorder.taint_triggered(self.apply.observer.reached_with_triggers)


class Readings(ApplyFeature):
    """Records how the apply leaves its resources, which `drift` later compares with the hosts.

    The readings are taken while the tasks' workers still have their connections. But removals log in again and change
    the hosts once more, so if the plan has any, the readings are taken after them.
    """

    def begin(self) -> None:
        apply, ledger, stack = self.apply, self.recording.ledger, self.recording.stack
        refreshes = not apply.project.request.no_refresh
        self._reading = LastReading(apply.project, ledger, stack, refreshes=refreshes)
        self._has_removals = any(apply.plan.replacements) or apply.plan.orphans.has_work
        if refreshes:
            self._reading.intact = read_unchecked(apply.project, ledger, stack, apply.plan)
        if not self._has_removals:
            apply.before_disconnecting = partial(self._reading.read_in, may_read=apply.guard.may_read)

    def result_received(self, result: TaskResult) -> None:
        self._reading.add(result)

    def end(self) -> None:
        apply = self.apply
        if self._has_removals and apply.code != INTERRUPTED:
            self._reading.read_after_removals(apply.removed, apply.guard)
        for note in self._reading.record(apply.succeeded):
            apply.console.write_note(note)
        self._reading.record_command_paths(apply.succeeded, is_partial=apply.is_partial)


class Actions(ApplyFeature):
    """Records which actions the apply has run, so that the next plan can show what differs."""

    def begin(self) -> None:
        AppliedSteps(self.recording.ledger, self.recording.stack).begin(self.apply.plan)

    def end(self) -> None:
        apply, ledger, stack = self.apply, self.recording.ledger, self.recording.stack
        AppliedSteps(ledger, stack).end(apply.plan, apply.succeeded, apply.observer.has_run)
        AppliedActions(ledger, stack, apply.project.secrets.mask).record(
            apply.plan,
            apply.succeeded,
            apply.observer.has_run,
            has_all_tasks=not apply.is_partial,
            has_all_hosts=not apply.project.options.limit,
        )


class Trees(ApplyFeature):
    """Records the trees that rsync has sent, which have no entries."""

    def begin(self) -> None:
        self._trees = UnreadTrees(self.recording.ledger, self.recording.stack)

    def result_received(self, result: TaskResult) -> None:
        self._trees.add(result)

    def end(self) -> None:
        apply = self.apply
        self._trees.record(apply.succeeded if apply.is_whole_run else (), apply.project.secrets.mask)


class RebuiltHosts(ApplyFeature):
    """Records which rebuilt hosts now have this stack, and tells the status which other playbooks they lack."""

    def end(self) -> None:
        apply, ledger, stack = self.apply, self.recording.ledger, self.recording.stack
        if not apply.is_partial:
            is_complete = not (apply.project.options.limit or apply.unfinished)  # no other host is to get this stack
            forget_rebuilt(ledger, stack, None if is_complete else apply.succeeded)
        if apply.history is not None:
            for finding in findings_of_rebuilt(apply.project, ledger, stack, apply.plan.hosts):
                apply.history.add_finding(finding)
