"""The features of an apply that concern rollbacks.

`Revisions` stores the revision of each apply, so that a rollback can restore it. A rollback is itself an apply, of the
old revision. In it, `RollbackRemovals` reverts what the newer revisions added.
"""

import shlex
from collections.abc import Callable, Sequence
from typing import cast

from pyplay.history.findings import ROLLBACK, Finding
from pyplay.language.playbook.model import Task
from pyplay.ledger.kinds.run import RunFields, RunRecord, amend
from pyplay.ledger.revisions import add_contents, has_revision, save_revision
from pyplay.run.stack_names import playbook_name
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.bystanders import WithoutHosts
from pyplay.scheduler.context import Observer
from pyplay.scheduler.iterator import PlayIterator
from pyplay.state.apply.controller.progress import ApplyFeature, NewRevision
from pyplay.state.apply.controller.removals import BatchPrune, Removals
from pyplay.state.plan.model.removals import Removal
from pyplay.state.plan.model.steps import HostStatus
from pyplay.state.recording.api import expire_revisions, rollback_command
from pyplay.state.removal.api import EARLY, LATE, Remover, Reverts, Slot, run_in_order
from pyplay.tasks.contract.exit_codes import INTERRUPTED
from pyplay.tasks.contract.messages import Round, TaskResult

# ruff: noqa: D102  # `ApplyFeature` and `Observer` document the hooks

_SELECTION = ("tags", "skip_tags", "target", "start_at_task")


class Revisions(ApplyFeature):
    """Records which revision the apply has, and which hosts have completed it."""

    def begin(self) -> None:
        apply, ledger, source = self.apply, self.recording.ledger, self.apply.source
        request, basis = apply.project.request, apply.plan.ledger
        fields: RunFields = {
            "selection": {name: getattr(request, name) for name in _SELECTION if getattr(request, name)} or None,
            "incomplete": sorted(apply.working),
        }
        if isinstance(source, Reverts):  # a rollback, which reuses the stored revision of its target
            target = source.share.target
            fields["takes_back"] = [run.name for run in source.subject.taken_runs]
            fields.update(RunFields(revision=target.revision, commit=target.commit, rolls_back_to=target.name))
            amend(ledger, self.recording.run, **fields)
        elif source is not None:
            name = self._name_of(source)
            commit = basis.checkout.commit if basis and basis.checkout else ""
            fields.update(RunFields(revision=name, commit=commit or None))
            amend(ledger, self.recording.run, **fields)
            if not has_revision(ledger, name):
                save_revision(ledger, name, *source.revision.packed())
                expire_revisions(ledger, self.recording.stack, apply.project.settings.undo_runs)

    def _name_of(self, source: NewRevision) -> str:
        return self.recording.ledger.codec.digest([self.recording.stack, source.identity], secret=True)

    def tasks_ended(self) -> None:
        """Choose the summary's hint on how to revert this apply, if it has changed anything."""
        apply, recorder = self.apply, self.recording.recorder
        has_changed = recorder.changed or recorder.has_observed_files
        if not (isinstance(apply.source, NewRevision) and (has_changed or apply.observer.changed_tasks())):
            return
        run, workspace = self.recording.run, apply.project.request.workspace
        if command := rollback_command(self.recording.ledger, self.recording.stack, run, workspace):
            apply.revert_hint = f"To return to the previous revision: {command}"
        elif has_changed:
            options = f" --workspace {shlex.quote(workspace)}" if workspace else ""
            apply.revert_hint = f"To revert its changes: pyplay undo {run}{options}"

    def end(self) -> None:
        """Record on which hosts the apply or rollback is incomplete, and whether it has succeeded as a whole."""
        apply, hosts = self.apply, self.apply.plan.hosts
        if apply.source is None:
            return
        incomplete, returned = apply.working.difference(apply.succeeded), None
        if isinstance(apply.source, Reverts):
            incomplete |= apply.unreverted
            share, affected = apply.source.share, apply.source.holding.roles.affected
            # The hosts that are now at the target revision: they had nothing to revert, or were fully rolled back.
            returned = sorted(share.unaffected | affected.difference(incomplete, apply.plan.unreached))
            self._tell_status(share.target)
        else:
            # The revision is stored already, by `begin` or by an earlier apply. Add the files that this apply has read.
            add_contents(self.recording.ledger, self._name_of(apply.source), apply.source.read_contents())
        # The revision counts as successful even if some hosts were down already when the plan was made.
        unreachable = {host for host in incomplete & hosts.keys() if hosts[host].status is HostStatus.UNREACHABLE}
        succeeded = bool(apply.succeeded or apply.plan.skipped_hosts) and incomplete == unreachable
        failures = dict.fromkeys(sorted(incomplete & apply.failures.hosts), "failed")
        failures |= dict.fromkeys(sorted(unreachable), "unreachable")
        amend(
            self.recording.ledger,
            self.recording.run,
            incomplete=sorted(incomplete) or None,
            failures=failures or None,
            succeeded=succeeded,
            returned=returned,
            has_remainder=(isinstance(apply.source, Reverts) and bool(apply.source.remaining)) or None,
        )

    def _tell_status(self, target: RunRecord) -> None:
        """Record for `pyplay status` that the hosts which ran tasks were rolled back to the run `target`."""
        project, history = self.apply.project, self.apply.history
        if history is None:
            return
        for path in project.request.playbooks:
            for host in self.apply.working.intersection(self.recording.recorder.seen):
                playbook, address = playbook_name(project, path), str(project.identities.of(host))
                history.add_finding(Finding(*playbook, host, address, aspect=ROLLBACK, result=target.name, number=0))


class RollbackRemovals(Removals):
    """Makes the reverts of a rollback, in place of a prune, and then compares the hosts with their goals."""

    @property
    def _reverts(self) -> Reverts:
        return cast("Reverts", self.apply.source)

    def begin(self) -> None:
        """Make the hosts run their tasks in step, and tell the workers which resources they must not change."""
        run_in_order(self.apply.project)
        self.recording.recorder.ledger_view.holding = self._reverts.holding

    def observing(self, observer: Observer) -> Observer:
        apply = self.apply
        self._pruner = Remover(
            apply.project, apply.console, self.recording.ledger, apply.guard, self._reverts.entry_after
        )
        self._pruner.is_rollback = True
        batches = _BatchReverts(observer, apply, self._pruner, self.recording)
        return WithoutHosts(batches, self._reverts.holding.roles.omitted)

    def end(self) -> None:
        super().end()
        apply = self.apply
        apply.unreverted = self._pruner.recorder.hosts_that_missed(apply.plan.orphans.removals)
        if apply.code != INTERRUPTED and not apply.guard.locked_out:
            for line in self._reverts.verify(self._pruner, self.recording.run):
                self._pruner.reporter.print_line(line)


class _BatchReverts(BatchPrune):
    """Makes each revert of a batch at its `Slot`: before a certain task, or at one of the play's flushes of handlers.

    The handlers that the reverts notify run with those of the revision's tasks.
    """

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        self._observer.meta_reached(iterator, task, hosts, handlers)
        batch = self._progress.batch
        if batch and task in batch.play.flush_points:
            # A play flushes handlers after `pre_tasks`, `tasks` and `post_tasks`. `EARLY` slots are due at the first
            # flush and `LATE` ones at the last. The second makes whatever is left of the slots in between.
            latest = (EARLY, LATE - 1, LATE)[batch.play.flush_points.index(task)]
            self._revert(batch, hosts, lambda slot: slot.position <= latest)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        if batch := self._progress.batch:  # the task may be sent to a few hosts at a time, but none has it yet
            self._revert(batch, list(batch.live), lambda slot: slot.task == task.address)
        return self._observer.rounds(iterator, task, rounds)

    def _revert(self, batch: Batch, hosts: Sequence[str], is_due: Callable[[Slot], bool]) -> None:
        """Make the waiting reverts of `hosts` whose slot `is_due`, and remove them from the waiting ones."""
        slots = cast("Reverts", self._progress.source).slots
        due: list[Removal] = []
        for host in hosts:
            waiting = self._removals[batch.play.address, host]
            due += (each for each in waiting if is_due(slots[each.key]))
            waiting[:] = [each for each in waiting if not is_due(slots[each.key])]
        if due:
            self._prune(batch, due)

    def ignores_failure(self, iterator: PlayIterator, task: Task, result: TaskResult) -> bool:
        return self._progress.pending.fails_at_removed(iterator, task, result)
