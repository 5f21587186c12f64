"""An apply stores its revision, so that a rollback can return to it. A rollback also makes its reverts."""

from __future__ import annotations

import shlex
from typing import TYPE_CHECKING, cast

from pyplay.ledger.revisions import has_revision, save_revision
from pyplay.ledger.runs import amend
from pyplay.plan.model.steps import HostStatus
from pyplay.planning.controller.apply.progress import ApplyFeature, Returning, Supplied
from pyplay.planning.controller.apply.removals import BatchPrune, Removals
from pyplay.recording.controller.revisions import expire_revisions, rollback_command
from pyplay.removal.api import Remover
from pyplay.run.history.findings import ROLLBACK, Finding
from pyplay.run.stack_names import playbook_name

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.language.playbook.model import Task
    from pyplay.ledger.model import Key
    from pyplay.ledger.runs import RunRecord
    from pyplay.removal.api import Reverts
    from pyplay.scheduler.context import Observer
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.tasks.contract.messages import TaskResult

# ruff: noqa: D102  # `ApplyFeature` and `Observer` document the hooks

_SELECTION = ("tags", "skip_tags", "target", "start_at_task")


class Revisions(ApplyFeature):
    """Records which revision the apply has, and which hosts have completed it."""

    def begin(self) -> None:
        apply, ledger, source = self.apply, self.recording.ledger, self.apply.source
        request, basis = apply.project.request, apply.plan.ledger
        fields = {
            "selection": {name: getattr(request, name) for name in _SELECTION if getattr(request, name)} or None,
            "incomplete": sorted(apply.plan.hosts),
        }
        if isinstance(source, Returning):
            target = source.target
            fields |= {"revision": target.revision, "commit": target.commit, "rolls_back_to": target.name}
            amend(ledger, self.recording.run, **fields)
        elif source is not None:
            name = ledger.codec.digest([self.recording.stack, source.identity], secret=True)
            commit = basis.checkout.commit if basis and basis.checkout else ""
            amend(ledger, self.recording.run, revision=name, commit=commit or None, **fields)
            if not has_revision(ledger, name):
                save_revision(ledger, name, *source.revision.packed())
                expire_revisions(ledger, self.recording.stack, apply.project.settings.undo_runs)

    def tasks_ended(self) -> None:
        apply, recorder = self.apply, self.recording.recorder
        has_changed = recorder.changed or recorder.has_observed_files
        if not (isinstance(apply.source, Supplied) and (has_changed or apply.observer.changed_tasks())):
            return
        run, workspace = self.recording.run, apply.project.request.workspace
        if command := rollback_command(self.recording.ledger, self.recording.stack, run, workspace):
            apply.way_back = f"To return to the previous revision: {command}"
        elif has_changed:
            options = f" --workspace {shlex.quote(workspace)}" if workspace else ""
            apply.way_back = f"To revert its changes: pyplay undo {run}{options}"

    def end(self) -> None:
        apply, hosts = self.apply, self.apply.plan.hosts
        if apply.source is None:
            return
        incomplete = set(hosts).difference(apply.succeeded)
        if isinstance(apply.source, Returning):
            incomplete |= apply.unreverted
            self._tell_status(apply.source.target)
        # A host that was down all along says nothing about the revision.
        succeeded = bool(apply.succeeded) and all(hosts[host].status is HostStatus.UNREACHABLE for host in incomplete)
        amend(self.recording.ledger, self.recording.run, incomplete=sorted(incomplete) or None, succeeded=succeeded)

    def _tell_status(self, target: RunRecord) -> None:
        project, history = self.apply.project, self.apply.history
        if history is None:
            return
        for path in project.request.playbooks:
            for host in self.recording.recorder.seen:
                finding = Finding(
                    *playbook_name(project, path), host, str(project.identities.of(host)), ROLLBACK, "", 0
                )
                history.add_finding(finding._replace(result=target.name))


class RollbackRemovals(Removals):
    """Makes the reverts of a rollback, in place of a prune."""

    @property
    def _reverts(self) -> Reverts:
        return cast("Returning", self.apply.source).reverts

    def observing(self, observer: Observer) -> Observer:
        apply = self.apply
        self._pruner = Remover(
            apply.project, apply.console, self.recording.ledger, apply.guard, self._reverts.entry_after
        )
        self._pruner.is_rollback = True
        self._batches = _BatchReverts(observer, apply, self._pruner, self.recording)
        self._batches.late = self._reverts.late
        return self._batches

    def end(self) -> None:
        super().end()
        self.apply.unreverted = self._pruner.hosts_that_missed(self.apply.plan.orphans.removals)
        for line in self._reverts.remaining:
            self._pruner.print_line(line)


class _BatchReverts(BatchPrune):
    """Makes the reverts of a batch after its `pre_tasks`. Their handlers run with those of the revision's tasks."""

    late: set[Key]

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        self._observer.meta_reached(iterator, task, hosts, handlers)
        batch = self._progress.batch
        if batch and task in (batch.play.flush_points[0], batch.play.flush_points[2]):
            is_last = task is batch.play.flush_points[2]
            planned = (each for host in hosts for each in self._removals[batch.play.address, host])
            due = [each for each in planned if (each.key in self.late) == is_last]
            if due and set(hosts).issuperset(batch.live):  # under the strategy `free`, others may be in a task
                self._prune(batch, due)

    def ignores_failure(self, iterator: PlayIterator, task: Task, result: TaskResult) -> bool:
        return self._progress.pending.fails_at_removed(iterator, task, result)
