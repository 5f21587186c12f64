"""The removals of an apply: first the resources that it has replaced, and then the orphans.

Removals come last, and only after tasks that have succeeded, so that a failed apply leaves the old resources in place.
If only the last handlers have failed, a prune still starts, and runs them again (see `progress`). A rolling play
prunes some orphans in each host's own batch, while it is drained. `removal.rolling_prune` has chosen them.
If anything is not as planned, they are left to the prune after all plays.
"""

from collections import defaultdict
from collections.abc import Collection, Sequence
from functools import partial

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.sections import Section
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.run import amend
from pyplay.ledger.model import Key, Transaction
from pyplay.ledger.store.sql import Ledger
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.iterator import PlayIterator
from pyplay.state.apply.controller.progress import ApplyFeature, ApplyProgress
from pyplay.state.apply.controller.replacement_progress import ReplacementProgress
from pyplay.state.plan.model.removals import Removal
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Plan, Verdict
from pyplay.state.removal.api import (
    FAILED,
    ChangedPaths,
    DerivedFiles,
    Remover,
    TaskOutcome,
    name_suspects,
    prune,
    prune_batch,
    remove_old_resources,
)
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.state.apply.controller.apply_observer import ApplyObserver
lazy from pyplay.state.recording.api import Recording


class Removals(ApplyFeature):
    """Makes the plan's removals: the old resources of replacements, and the prune."""

    _derived: DerivedFiles | None = None

    def observing(self, observer: Observer) -> Observer:
        """Let rolling plays prune in their batches, and log the tasks that a prune may have to repeat."""
        self._pruner = self._new_remover()
        if self.apply.plan.orphans.has_work:
            self._derived = DerivedFiles(self._pruner, self.apply.plan, self.recording.stack)
            self.recording.recorder.ledger_view.notes_variable_reads = bool(self._derived.hosts)
            observer = self._derived.observing(observer, self.apply.observer.expect_handlers)
        return BatchPrune(observer, self.apply, self._pruner, self.recording, self._derived)

    def end(self) -> None:
        """Remove the replaced resources, and then the remaining orphans."""
        apply = self.apply
        replacer = self._new_remover()
        if any(apply.plan.replacements):
            apply.code = _remove_old_resources(replacer, apply.observer, self.recording, code=apply.code)
        tasks = replace(_outcome_of_tasks(apply), derived=self._derived)
        apply.code = prune(self._pruner, apply.playbooks, self.recording, apply.plan.orphans, tasks)
        apply.removed = [*replacer.recorder.done, *self._pruner.recorder.done]
        apply.edits = [*replacer.recorder.edits, *self._pruner.recorder.edits]
        apply.scans = [replacer.baselines, self._pruner.baselines]

    def _new_remover(self) -> Remover:
        return Remover(self.apply.project, self.apply.console, self.recording.ledger, self.apply.guard)


def hosts_with_removals(plan: Plan) -> set[str]:
    """Return the hosts that `plan` may still change after all tasks."""
    return _pruned_hosts(plan) | _replaced_later(plan)


def _pruned_hosts(plan: Plan) -> set[str]:
    """Return the hosts on which the prune changes something."""
    return {removal.claim.host for removal in plan.orphans.removals if plan.orphans.prunes and removal.changes}


def _replaced_later(plan: Plan) -> set[str]:
    """Return the hosts whose old resources are removed after all tasks, as under `create_before_destroy`."""
    return {host for host, _, each in plan.replacements if each.removals and not each.removes_first}


def hosts_to_retry(apply: ApplyProgress) -> Collection[str]:
    """Return the hosts whose failed handlers run again after the prune. There are none if anything else has failed."""
    failed = apply.unfinished
    # Every unfinished host must have run all its tasks, and have failed only in the handlers after them.
    if apply.code != FAILED or not failed <= apply.failures.after_all_tasks:
        return ()
    if not failed <= _pruned_hosts(apply.plan):  # a failed host has nothing to prune, so no orphan is the cause
        return ()
    if _replaced_later(apply.plan):  # `create_before_destroy` requires an apply without any failure
        return ()
    # A prune cannot fix a host that has also missed a task's planned change, or that no longer answers.
    for host in failed:
        if apply.observer.has_missed_changes(host, of_handlers=False) or not apply.guard.may_read(host):
            return ()
    return failed


def _outcome_of_tasks(apply: ApplyProgress) -> TaskOutcome:
    """Return what the prune must know about the tasks to decide on which hosts it may remove something."""
    others = (host for host in apply.plan.hosts if host not in apply.retried)
    return TaskOutcome(
        code=apply.code,
        failed=apply.failures.hosts,
        incomplete=[host for host in others if apply.plan.orphans.has_work and apply.observer.has_missed_changes(host)],
        failed_handlers={host: dict(apply.pending.of(host)) for host in apply.retried},
        on_handlers_succeeded=apply.handlers_succeeded,
        answers=apply.observer.answers,
    )


def _remove_old_resources(remover: Remover, observer: ApplyObserver, recording: Recording, *, code: int) -> int:
    """Remove the old resources of `create_before_destroy` tasks, and return the final exit code.

    `code` is the exit code of the apply's tasks. If any task failed on a host, that host keeps its old resources. This
    holds even if the failure was rescued, because the rescue may have switched back to the old resources.
    """
    run = recording.run
    replacing = observer.replacing or ReplacementProgress()
    _taint_missed(remover.ledger, observer.plan, replacing)
    due_removals: list[Removal] = []
    kept_removals: list[Removal] = []
    kept_hosts: set[str] = set()
    for host, _, replacement in observer.plan.replacements:
        if replacement.removals and not replacement.removes_first:
            if observer.keeps_old_resources(host, code):
                kept_hosts.add(host)
                kept_removals += replacement.removals
            else:
                due_removals += replacement.removals
    if kept_hosts:
        hosts = ", ".join(sorted(kept_hosts))
        remover.reporter.print_line(
            f"The old resources on {hosts} are not removed until an apply finishes without failures."
        )
        name_suspects(remover, kept_removals, replacing.failed_hosts, run)
    removed = (removal for each in replacing.started.values() if each.removes_first for removal in each.removals)
    # `loss` is what a removal destroys and no undo can restore.
    if any(removal.changes and removal.loss for removal in (*removed, *due_removals)):
        amend(remover.ledger, run, replaced=True)  # an undo would remove the new resources, and lack the old ones
    if not due_removals:
        return code
    remove_old_resources(remover, recording, due_removals)
    remover.reporter.print_line(f"Old resources: {remover.recorder.totals}.")
    return remover.reporter.code


def _taint_missed(ledger: Ledger, plan: Plan, replacing: ReplacementProgress) -> None:
    """Mark resources as tainted if they were due for replacement, but their host stopped before reaching the task.

    Their `replace_triggered_by` trigger has fired and will not fire again. The next apply replaces a tainted resource
    even without a trigger.
    """
    missed: set[Key] = set()
    for host, step, replacement in plan.replacements:
        has_started = (host, stable_address(step.address), step.item) in replacing.started
        if not has_started and replacing.history.has_fired(host, replacement.watches):
            # If only some of the step's resources are replaced because of the trigger, `reapplied` names those.
            triggered = replacement.reapplied or replacement.resources
            due = (resource for resource in step.managed if resource.id in triggered)
            missed.update(key_of(host, step, resource) for resource in due)
    for scope in {key.scope for key in missed}:
        update(ledger, partial(_taint_batch, ledger, scope, missed))


def _taint_batch(ledger: Ledger, scope: str, keys: set[Key]) -> Transaction:
    entries = ledger.entries(scope)
    return Transaction(put=[replace(entry, tainted=True) for key, entry in entries.items() if key in keys])


class BatchPrune(ForwardingObserver):
    """Prunes the hosts of a rolling play in their own batch, after `tasks` and before the handlers that follow them.

    It makes only the removals that name that play as their `rolling_play`.
    """

    def __init__(
        self,
        observer: Observer,
        progress: ApplyProgress,
        remover: Remover,
        recording: Recording,
        derived: DerivedFiles | None = None,
    ) -> None:
        super().__init__(observer)
        self._derived = derived
        self._progress = progress
        self._remover = remover
        self._recording = recording
        self._removals: defaultdict[tuple[str, str], list[Removal]] = defaultdict(list)  # by play and host
        for removal in progress.plan.orphans.removals:
            if removal.rolling_play:
                self._removals[removal.rolling_play, removal.claim.host].append(removal)

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Prune `hosts` if they have run the `tasks` of their play, and nothing has failed."""
        batch = self._progress.batch
        # `flush_points[1]` is the flush of handlers after `tasks`. All live hosts must have reached it: under the
        # strategy `free`, some may still be in the middle of a task.
        if self._removals and batch and task is batch.play.flush_points[1] and set(hosts).issuperset(batch.live):
            self._prune_unless_failed(batch, hosts)
        super().meta_reached(iterator, task, hosts, handlers)

    def _prune_unless_failed(self, batch: Batch, hosts: Sequence[str]) -> None:
        if self._remover.reporter.code or self._progress.observer.contradicted or batch.context.failed_hosts.hosts:
            return
        ready = (host for host in hosts if self._has_applied_all(batch, host))
        if removals := [removal for host in ready for removal in self._removals.pop((batch.play.address, host))]:
            self._prune(batch, removals)

    def ignores_failure(self, iterator: PlayIterator, task: Task, result: TaskResult) -> bool:
        """Whether to ignore a pending handler's failure in a rolling play, because it names something just pruned.

        The rollout then continues, and the play's own checks decide whether the host is healthy.
        """
        batch = self._progress.batch
        return (
            batch is not None
            and batch.rollout.is_rolling
            and self._progress.pending.fails_at_removed(iterator, task, result)
        )

    def _has_applied_all(self, batch: Batch, host: str) -> bool:
        """Whether `host` has orphans to prune in this play, has not failed, and has missed no change that is due.

        The changes of handlers and `post_tasks` are not due yet, since they follow the prune.
        """
        if (batch.play.address, host) not in self._removals or host in self._progress.failures.hosts:
            return False
        post_tasks = Section(batch.play.post_tasks)
        missed = (step for step in self._progress.observer.not_applied(host) if step.verdict is Verdict.CHANGE)
        return all(step.keywords.handler or step.address in post_tasks for step in missed)

    def _prune(self, batch: Batch, planned: Sequence[Removal]) -> None:
        def expect(removals: Sequence[Removal]) -> None:
            """Tell the apply's observer of `removals` and their handlers, so that those may run without a step."""
            for removal in removals:
                for host, _play, name in removal.notifications.handlers:
                    self._progress.observer.expect_handlers(host, batch.handlers.find(name))
            for host, step in ChangedPaths(removals).readers_in(self._progress.plan):  # as among the `post_tasks`
                self._progress.observer.unplanned.allow(host, [step])
            self._progress.observer.note_removals()

        done_before = len(self._remover.recorder.done)
        prune_batch(self._remover, self._recording, batch, planned, pending=self._progress.pending, before=expect)
        if self._derived:
            self._derived.begin(self._remover.recorder.done[done_before:], batch.live)
