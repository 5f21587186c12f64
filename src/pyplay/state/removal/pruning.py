"""`apply --prune`: remove the orphans that `prune_plan` has found.

That happens after the tasks of the apply, and only if they have succeeded: the old name of a renamed file must not go
before the new one is there. Each orphan is checked against the ledger again, since an undecided task may have claimed
it. The batches are those of the plays, and a rolling play may already have pruned some (see `rolling_prune`).

There is one exception. A reload of nginx may fail just because the old and the new file are both there. If only
handlers have failed, their hosts are first pruned of what an undo can restore, and the handlers run again. The other
removals follow only if the handlers now succeed.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Iterator, Mapping, Sequence
from typing import cast

from pyplay.base.dataclass import dataclass, replace
from pyplay.history.pending_work import ByHost
from pyplay.ledger.kinds.run import RUN, amend
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.resources.model import ResourceId
from pyplay.report.shown import join_names
from pyplay.run.pending_work.tracker import PendingTracker
from pyplay.scheduler.batch import Batch
from pyplay.state.calls.direct_calls import OpenPlay
from pyplay.state.inspection.observed import forget_effects
from pyplay.state.plan.model.removals import Disposition, Orphans, Removal, by_machine, by_scope
from pyplay.state.recording.api import LastDeclared, pending_store
from pyplay.state.removal.common.batches import RemovalBatch, Schedule
from pyplay.state.removal.common.dispositions import describe, unless_superseded
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.common.order import in_order
from pyplay.state.removal.common.suggested_commands import suspects_note, undo_command
from pyplay.state.removal.execute.handler_variables import registered_variables
from pyplay.state.removal.execute.in_batches import in_batches
from pyplay.state.removal.execute.notified_handlers import pending_of
from pyplay.state.removal.execute.removal_handlers import RemovalHandlers
from pyplay.state.removal.execute.removal_work import RemovalWork
from pyplay.state.removal.orphans.memberships import is_still_revoked
from pyplay.state.removal.rolling_prune import reversible, with_pending
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.lockout.login_guard import LoginGuard
lazy from pyplay.state.recording.api import Recording
lazy from pyplay.state.removal.execute.derived_files import DerivedFiles
lazy from pyplay.state.removal.execute.remover import Remover


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskOutcome:
    """How the tasks of an apply have ended.

    Attributes:
        code: Their exit code.
        failed: The hosts on which one of them has failed, even if it was rescued.
        incomplete: The hosts that lack a planned change, for example because a failure was rescued.
        failed_handlers: If nothing but the last handlers has failed, the handlers that are still to run, by host.
        on_handlers_succeeded: Is called with the hosts of `failed_handlers` once those handlers have succeeded.
        answers: What the user has given for `vars_prompt`.
        derived: Repeats those that have read a removed path.
    """

    code: int
    failed: Collection[str]
    incomplete: Collection[str]
    failed_handlers: ByHost
    on_handlers_succeeded: Callable[[Collection[str]], None]
    answers: Mapping[tuple[str, str], object]
    derived: DerivedFiles | None = None


def prune(
    remover: Remover, playbooks: Sequence[LoadedPlaybook], recording: Recording, orphans: Orphans, tasks: TaskOutcome
) -> int:
    """Remove `orphans` after the `tasks` of an apply, run their handlers, and return the exit code.

    Nothing is removed after a task has failed, and nothing on a host that is incomplete. `remover` is the one that has
    pruned in the batches of rolling plays. Raises AuthorError.
    """
    # Skip what the batches of rolling plays have removed already, and what stays as an earlier prune has left it.
    due = (each for each in orphans.removals if not (each.key in remover.recorder.completed or each.is_left_again))
    orphans = replace(orphans, removals=tuple(due))
    # `reporter.code` is set if a removal in a batch has failed. Failed handlers alone do not prevent the prune.
    if remover.reporter.code or (tasks.code and not tasks.failed_handlers):
        if orphans.has_work:
            cause = "not all tasks were applied" if tasks.code else "the prune of a batch failed"
            subject = "Nothing more" if remover.recorder.done else "Nothing"
            remover.reporter.print_line(f"{subject} was {_verb(remover).lower()}, because {cause}.")
            name_suspects(remover, orphans.removals, tasks.failed, recording.run)
        code = tasks.code
    else:
        code = _prune_after_plays(remover, playbooks, recording, orphans, tasks)
    if not (code or remover.reporter.code):
        forget_effects(remover.ledger, set(orphans.ended_effects))
    if remover.recorder.done or remover.has_run:
        remover.reporter.print_line(f"{_verb(remover)}: {remover.recorder.totals}.")
    is_locked_out = remover.guard and remover.guard.locked_out
    if remover.recorder.done and not (remover.is_rollback or is_locked_out):
        is_rolling = any(removal.rolling_play or removal.notifications.pending for removal in remover.recorder.done)
        command = undo_command(remover.project.request, recording.run, drains=is_rolling)
        remover.reporter.print_line(f"To undo: {command}")
    return code or remover.reporter.code


def _prune_after_plays(
    remover: Remover, playbooks: Sequence[LoadedPlaybook], recording: Recording, orphans: Orphans, tasks: TaskOutcome
) -> int:
    """Remove the `orphans` that no batch of a rolling play has removed, and return the exit code."""
    orphans = _without_outdated(orphans, recording)
    # No host is to change, so only update the ledger. Without `--prune`, record only each `RELEASE`, which drops claims
    # that another task has taken over.
    if not orphans.has_work and not orphans.has_failures:
        remover.recorder.record(
            removal for removal in orphans.removals if orphans.prunes or removal.disposition is Disposition.RELEASE
        )
        if remover.recorder.done:
            RemovalHandlers(remover, recording.stack, ()).other_work.report(_changed_hosts(remover))
        return tasks.code
    incomplete_by_scope = {
        removal.key.scope: removal.claim.host
        for removal in orphans.removals
        if removal.changes and removal.claim.host in tasks.incomplete
    }
    for host in sorted(set(incomplete_by_scope.values())):
        remover.reporter.print_line(f"Nothing was pruned for {host}, because not all of its tasks were applied.")
    name_suspects(remover, orphans.removals, set(tasks.failed).intersection(tasks.incomplete), recording.run)
    due = [removal for removal in orphans.removals if removal.key.scope not in incomplete_by_scope]
    rollouts = recording.rollouts()
    rolling_plays = {rollout.play for rollout in rollouts if rollout.is_rolling}
    removals = [with_pending(removal, rolling_plays) for removal in recheck_orphans(remover, due, recording.run)]
    with remover.as_run(recording.stack, "prune", removals):
        handlers = RemovalHandlers(remover, recording.stack, playbooks, recording, tasks.answers)
        # This call sets up the workers for all hosts at once, since the retry below makes its batches in two parts.
        hosts = {each.claim.host for each in removals}.union(tasks.derived.hosts if tasks.derived else ())
        handlers.runs.workers([RemovalBatch(hosts=sorted(hosts), removals=removals)])
        handlers.derived, handlers.rolling_plays = tasks.derived, rolling_plays

        def carry_out(removals: Sequence[Removal], earlier: ByHost) -> int:
            if earlier:  # the hosts whose handlers have failed share one batch
                batches = [RemovalBatch(hosts=sorted(earlier), removals=list(removals))]
            else:
                batches = Schedule(rollouts).batches(removals)
            handlers.carry_out(batches, lambda batch: handlers.carry_out_batch(batch, earlier))
            return handlers.code

        if tasks.failed_handlers:
            code = _prune_with_retry(remover, carry_out, removals, tasks, recording.run)
        else:
            code = carry_out(removals, {})
        handlers.report_pending()
        handlers.other_work.report(_changed_hosts(remover))
    return code


def prune_batch(
    remover: Remover,
    recording: Recording,
    batch: Batch,
    planned: Sequence[Removal],
    *,
    pending: PendingTracker,
    before: Callable[[Sequence[Removal]], None],
) -> None:
    """Remove the `planned` orphans in the middle of an apply's `batch`, and add their handlers to its `pending` ones.

    `before` is called with the removals that are still valid, before they are made.
    """
    recording.recorder.flush()  # a task may just have claimed an orphan
    removals = list(recheck_orphans(remover, planned, recording.run))

    # Record the pending work before the removals, so that a crash cannot lose it. A removal may leave a reload pending
    # (see `RemovalWork`). That work gets a store of its own, because the apply clears all such work in its own store
    # when a host finishes.
    store = pending_store(remover.project, remover.console, remover.ledger, recording.stack)
    keep_work_of = RemovalWork(remover, recording.stack, store, recording.run).add(removals)
    store.save()
    changed = registered_variables(remover.project, [claim for removal in removals for claim in removal.claims])
    for host, handlers in pending_of(removals, batch.rollout, {}).items():
        pending.add_for_prune(host, handlers, (name for own_host, name in changed if own_host == host))
    pending.save()

    done_before = len(remover.recorder.done)
    batch.context.reporter.caught_up()
    before(removals)
    # The removals use the apply's own workers and their open connections.
    remover.open_play = OpenPlay(
        run=cast("LoginGuard", remover.guard).latest_run,
        play=batch.play,
        hosts={machine: group[0].claim.host for machine, group in by_machine(removals).items()},
        throttle=recording.throttle_of(batch.play.address),
        keeps_logins=True,
    )
    try:
        remover.carry_out(removals)
    finally:
        remover.open_play = None
    done = remover.recorder.done[done_before:]
    recording.recorder.changed += len(done)
    keep_work_of(done)
    store.save()
    for host in dict.fromkeys(removal.claim.host for removal in done):
        own = [each for each in done if each.claim.host == host]
        named = [each for each in own if not each.is_implied] or own
        names = join_names([describe(each.entry) for each in named])
        remover.reporter.print_line(f"{_verb(remover)} on {host}: {names}.")


def _verb(remover: Remover) -> str:
    return "Reverted" if remover.is_rollback else "Pruned"


def remove_old_resources(remover: Remover, recording: Recording, removals: Sequence[Removal]) -> None:
    """Make the `removals` of `create_before_destroy` tasks, in the batches of their plays. No handler runs."""
    ordered = [removal for group in by_scope(removals).values() for removal in in_order(group)]

    def carry_out(batch: RemovalBatch) -> Collection[str]:
        remover.carry_out(batch.removals)
        return ()

    with remover.as_run(recording.stack, "prune", ordered):
        valid = list(recheck_orphans(remover, ordered, recording.run))
        in_batches(remover, Schedule(recording.rollouts()).batches(valid), carry_out)


def _changed_hosts(remover: Remover) -> set[str]:
    return {claim.host for removal in remover.recorder.done for claim in removal.claims}


def _prune_with_retry(
    remover: Remover,
    carry_out: Callable[[Sequence[Removal], ByHost], int],
    removals: Sequence[Removal],
    tasks: TaskOutcome,
    run: str,
) -> int:
    """Prune the hosts whose handlers have failed, and rerun the handlers. If they succeed, prune the rest."""
    hosts = sorted(tasks.failed_handlers)
    first = reversible([removal for removal in removals if removal.claim.host in hosts])
    first_keys = {removal.key for removal in first}
    rest = [removal for removal in removals if removal.key not in first_keys]
    if first:
        remover.reporter.print_line(
            f"Only handlers failed, on {join_names(hosts)}. They will run again after the prune."
        )
        code = carry_out(first, tasks.failed_handlers)
        if code == 0 and not remover.reporter.code and not remover.waiting_hosts:
            tasks.on_handlers_succeeded(hosts)
            return carry_out(rest, {})
    if any(removal.changes for removal in rest):
        remover.reporter.print_line("The other orphans are not pruned until the handlers succeed.")
        name_suspects(remover, rest, hosts, run)
    return tasks.code


def name_suspects(remover: Remover, removals: Sequence[Removal], failed: Collection[str], run: str) -> None:
    """Print the orphans that may have made the `failed` hosts fail, and store them in the record of `run`."""
    # A user who only leaves a group is not named, since the suggested `pyplay destroy --only` would remove the
    # account.
    named = (each for each in removals if each.changes and not each.is_implied and not each.revoked)
    suspects: list[LedgerEntry] = []
    for scope, group in by_scope(each for each in named if each.claim.host in failed).items():
        entries = remover.ledger.entries(scope)
        suspects += (each.entry for each in group if not _has_changed(each, entries.get(each.key), run))
    if suspects:  # the run's record keeps them, so that a later plan which fails can name them, too
        orders = {claim.order for entry in suspects for claim in entry.claims}
        orders.update(RUN.read(remover.ledger, run).suspects)
        amend(remover.ledger, run, suspects=sorted(orders))
    for line in suspects_note(remover.project.request, suspects):
        remover.reporter.print_line(line)


def _without_outdated(orphans: Orphans, recording: Recording) -> Orphans:
    """Return `orphans` without the claims that a run has declared since the plan was made.

    Only a `RELEASE` can be outdated in this way: a plan that would remove the resource has been refused as stale.
    """
    last_declared = LastDeclared(recording.ledger, recording.stack)

    def is_outdated(removal: Removal) -> bool:
        runs = (last_declared.of(claim.host, claim.order) for claim in removal.claims if not claim.is_of_member)
        return any(run.serial > recording.planned_serial and run.name != recording.run for run in runs)

    current = (
        removal
        for removal in orphans.removals
        if removal.disposition is not Disposition.RELEASE or not is_outdated(removal)
    )
    return replace(orphans, removals=tuple(current))


def _unless_gone(removal: Removal, entry: LedgerEntry | None, run: str) -> Removal:
    """Return `removal`. If a task of `run` has removed the resource itself, only its claims are left to drop."""
    if removal.changes and entry is not None and entry.attributes is None and entry.run == run:
        return Removal(entry=entry, claims=removal.claims, disposition=Disposition.RELEASE, gone=True)
    return removal


def recheck_orphans(remover: Remover, removals: Sequence[Removal], run: str) -> Iterator[Removal]:
    """Yield the `removals` that are still valid after the apply named `run`.

    The apply may have claimed a planned orphan, or created a resource that needs it. In that case, all removals in the
    orphan's scope are skipped, and the deviation from the plan is reported.
    """
    for scope, group in by_scope(removals).items():
        entries = remover.ledger.entries(scope)
        states = {entry.key.id: entry.attributes for entry in entries.values() if entry.run == run}
        planned = [unless_superseded(_unless_gone(each, entries.get(each.key), run), states) for each in group]
        applied = (entry for entry in entries.values() if entry.run == run and entry.attributes is not None)
        needed = {need for entry in applied for need in needs_of(entry.key.id, ())}
        non_orphan = _first_non_orphan(planned, entries, needed, run)
        if non_orphan is None:
            yield from planned
        else:
            reason = f"{describe(non_orphan.entry)} is no longer an orphan"
            remover.reporter.report_deviation(
                non_orphan, f"{scope} no longer matches the plan, and was not pruned: {reason}"
            )


def _first_non_orphan(
    removals: Sequence[Removal], entries: Mapping[Key, LedgerEntry], needed: Collection[ResourceId], run: str
) -> Removal | None:
    """Return the first of `removals` whose resource is `needed` now, or has changed in the current `entries`."""
    for removal in removals:
        if not removal.changes:
            continue
        is_needed = removal.disposition is Disposition.REMOVE and removal.key.id in needed
        if is_needed or _has_changed(removal, entries.get(removal.key), run):
            return removal
    return None


def _has_changed(removal: Removal, current: LedgerEntry | None, run: str) -> bool:
    """Whether the ledger's `current` entry no longer justifies the planned `removal`."""
    # Two removals need no entry: one that recreates a deleted resource, and the group that `--prune-existing` removes
    # together with its user.
    if current is None:
        return not (removal.returns or (removal.existing and removal.is_implied))
    if removal.revoked:  # a user who stays, and only leaves some groups
        return not is_still_revoked(removal, current, run)
    return (current.last_claims, current.ownership) != (removal.entry.claims, removal.entry.ownership)
