"""What an apply records in the ledger besides its resources. Each class attaches one record to the apply."""

from functools import partial

from pyplay.base.user import who_am_i
from pyplay.ledger.kinds.applied import APPLIED, AppliedPlan
from pyplay.ledger.kinds.host_record import edit_records, no_longer_rebuilt
from pyplay.ledger.locks import now
from pyplay.ledger.model import Transaction
from pyplay.scheduler.context import Observer
from pyplay.state.apply.controller.command_files import CommandFiles
from pyplay.state.apply.controller.progress import ApplyFeature
from pyplay.state.apply.controller.unread_trees import UnreadTrees
from pyplay.state.apply.controller.vanished import forget_vanished
from pyplay.state.recording.api import (
    AppliedActions,
    AppliedReversals,
    FirstScans,
    NewEffects,
    Refresh,
    StepSignatures,
    findings_of_rebuilt,
    read_unchecked,
)
from pyplay.state.recording.worker.api import steps_of
from pyplay.state.removal.api import Reverts
from pyplay.tasks.contract.exit_codes import INTERRUPTED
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
        # Under an option such as `--tags`, the run may not have loaded every task, so no list of them is passed.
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
            applied = AppliedPlan(run=recording.run, who=who_am_i(), began=now())
            mark = APPLIED.new(recording.ledger, recording.fingerprint, applied)
            recording.ledger.write(Transaction(put=[mark], durable=True))

    def tasks_aborted(self) -> None:
        self._release_if_unchanged()

    def tasks_ended(self) -> None:
        # After a successful apply, the mark stays if the plan has any work. That work may be removals, which are still
        # to come.
        has_succeeded = self.apply.code == 0 and self.apply.plan.has_work
        if not has_succeeded:
            self._release_if_unchanged()

    def _release_if_unchanged(self) -> None:
        """Remove the mark from a saved plan if the apply has changed nothing, so that it can be applied again."""
        ledger, fingerprint = self.recording.ledger, self.recording.fingerprint
        if fingerprint and not self.apply.observer.may_have_acted:
            APPLIED.edit(ledger, fingerprint, lambda _: None)


class Effects(ApplyFeature):
    """Records what commands and undescribed modules have done, so that a prune can name it once they are gone."""

    def begin(self) -> None:
        self._effects = NewEffects(self.apply.project, self.recording.recorder)

    def result_received(self, result: TaskResult) -> None:
        if not isinstance(self.apply.source, Reverts):  # a rollback only repeats tasks that are recorded
            self._effects.add(result)

    def tasks_aborted(self) -> None:
        self.tasks_ended()

    def tasks_ended(self) -> None:
        self._effects.write(self.recording.ledger)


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
        self._reading = Refresh(apply.project, ledger, stack, refreshes=refreshes)
        self._has_removals = any(apply.plan.replacements) or apply.plan.orphans.has_work
        # `intact` holds what had not drifted before the apply, for the resources that the plan may change without
        # checking them. It must be read before the first task. `--no-refresh` omits that.
        if refreshes:
            self._reading.intact = read_unchecked(apply.project, ledger, stack, apply.plan)
        if not self._has_removals:
            missing = (key for key, intact in self._reading.intact.items() if intact.is_missing)
            forget_vanished(ledger, stack, apply.plan.in_full, missing)
            apply.before_disconnecting = partial(self._reading.read_in, may_read=apply.guard.may_read)

    def observing(self, observer: Observer) -> Observer:
        return FirstScans(observer, self.apply.plan, self.apply.guard, self._reading.baselines)

    def result_received(self, result: TaskResult) -> None:
        self._reading.add(result)

    def end(self) -> None:
        apply = self.apply
        if self._has_removals and apply.code != INTERRUPTED:
            self._reading.follow_edits(apply.edits)
            self._reading.read_after_removals(apply.removed, apply.scans, apply.guard)
        for note in self._reading.record(apply.succeeded):
            apply.console.write_note(note)
        command_paths = self._reading.command_paths_edit(apply.succeeded, is_partial=apply.is_partial)
        edit_records(self.recording.ledger, self.recording.stack, command_paths)


class HostRecords(ApplyFeature):
    """Updates the ledger's record of each host.

    The record says which actions and steps have run, so that the next plan can tell the *standing* ones. It also has
    the changes that a later step reversed, the trees that were not read, and whether a rebuilt host lacks this stack.
    """

    def begin(self) -> None:
        self._trees = UnreadTrees()
        self.recording.recorder.revised = CommandFiles(self.apply.plan, self.recording.recorder.observed).revised
        self._reversals = AppliedReversals(self.recording.ledger.codec)
        self._steps = StepSignatures(self.recording.ledger, self.recording.stack)
        edit_records(self.recording.ledger, self.recording.stack, self._steps.edit_at_begin(self.apply.plan))

    def result_received(self, result: TaskResult) -> None:
        self._trees.add(result)
        self._reversals.add(result.host, steps_of(result))

    def end(self) -> None:
        apply, ledger, stack = self.apply, self.recording.ledger, self.recording.stack
        mask = apply.project.secrets.mask
        has_all_hosts = not (apply.project.options.limit or apply.plan.skipped_hosts)
        edits = [
            self._steps.edit_at_end(apply.plan, apply.succeeded, apply.observer.has_run),
            self._reversals.edit(apply.succeeded),
            self._trees.edit(apply.succeeded if apply.is_whole_run else (), mask),
        ]
        if not apply.is_partial:
            is_complete = has_all_hosts and not apply.unfinished  # so no host lacks this stack any more
            edits.append(no_longer_rebuilt(None if is_complete else apply.succeeded))
        AppliedActions(ledger, stack, mask).record(
            apply.plan,
            apply.succeeded,
            apply.observer.has_run,
            has_all_tasks=not apply.is_partial,
            has_all_hosts=has_all_hosts,
            together_with=edits,
        )
        if apply.history is not None:
            for finding in findings_of_rebuilt(apply.project, ledger, stack, apply.plan.hosts):
                apply.history.add_finding(finding)
