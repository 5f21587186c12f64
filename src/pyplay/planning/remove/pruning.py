"""`--prune`: find the *orphans*, the recorded resources that no task asks for any more, and remove them.

`with_removals` runs at the end of planning. Every plan lists its orphans, and with `--prune` their removals are also
tried on the hosts in check mode. A plan that has not seen the whole playbook, as with `--tags`, has none.

`prune` runs after the tasks of the apply, and only if they have succeeded: a renamed file must not go before its
successor is there. It checks each orphan against the ledger again, since an undecided task may have claimed it.

To *probe* a removal is to try it in check mode. A `RELEASE` drops claims, and touches no host.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.language.playbook.lifecycle.rules import asks_for_replacement
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.resources.kinds import kind_of
from pyplay.planning.model.removals import Disposition, Orphans, Removal, by_scope
from pyplay.planning.record.last_wanted import LastWanted
from pyplay.planning.record.protection import check_removals, refuse
from pyplay.planning.remove.common.dispositions import describe
from pyplay.planning.remove.common.needs import needs_of
from pyplay.planning.remove.common.selection import undo_command
from pyplay.planning.remove.execute.actions import with_actions
from pyplay.planning.remove.execute.notifying import RemovalHandlers, with_handlers
from pyplay.planning.remove.execute.probing import probe
from pyplay.planning.remove.execute.remover import Remover
from pyplay.planning.remove.orphans.memberships import is_still_revoked
from pyplay.planning.remove.orphans.search import search_ledger

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from pyplay.ledger.model import LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.steps import Basis, Plan
    from pyplay.planning.record.recorded_runs import Recording
    from pyplay.planning.remove.orphans.trace import Trace
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.scheduler.run import LoadedPlaybook


def restricting_option(project: Project) -> str:
    """Return the option, such as `--tags`, that restricts the run to part of the playbook, or "" if none does."""
    options = project.options
    restrictions = {
        "--tags": "all" not in options.tags,
        "--skip-tags": options.skip_tags,
        "--start-at-task": options.start_at_task,
        "--target": project.request.target,
    }
    return next((name for name, value in restrictions.items() if value), "")


def check_options(project: Project) -> None:
    """Raise OptionsError if `--prune` or its related options are used in a combination that cannot work."""
    args = project.request
    if args.prune and (option := restricting_option(project)):
        message = f"--prune cannot be used with {option}: finding orphans needs a plan of the whole playbook"
        raise OptionsError.of("prune-option", message, help=f"remove {option}; you can still select hosts with --limit")
    if not args.prune and (args.with_data or args.max_prune is not None):
        raise OptionsError.of("prune-option", "--with-data and --max-prune need --prune", help="add --prune")


def with_removals(
    project: Project, console: Console, ledger: Ledger, plan: Plan, basis: Basis, *, trace: Trace
) -> Plan:
    """Return `plan` with its orphans and replacements. Removals are probed on the hosts. Raises AuthorError."""
    remover = Remover(project, console, ledger)
    orphans, unproven = _find_orphans(remover, plan, basis, trace)
    plan = _with_probed(remover, plan, basis, orphans)
    plays_by_host = {name: host.plays for name, host in plan.hosts.items()}
    removals = (*with_handlers(project, plays_by_host, plan.orphans.removals), *unproven)
    return replace(plan, orphans=replace(plan.orphans, removals=removals))


def _with_probed(remover: Remover, plan: Plan, basis: Basis, orphans: Orphans) -> Plan:
    """Return `plan` with `orphans` and its replacements. Their removals are probed together, since they interact."""
    project = remover.project
    if not any(plan.replacements) and not any(map(asks_for_replacement, project.loader.tasks.values())):
        orphans, _ = _probe_removals(remover, orphans, replaced=())
        return replace(plan, orphans=orphans)
    from pyplay.planning.remove.replacements import replacing  # noqa: PLC0415  # few plans replace resources

    plan = replacing.with_replacements(remover, plan, basis, orphans.removals)
    replaced = [removal for _, _, replacement in plan.replacements for removal in replacement.removals]
    orphans, probed = _probe_removals(remover, orphans, remover.spare_shared(replaced, plan, basis.machines))
    return replace(replacing.apply_probe_results(plan, basis.stack, probed), orphans=orphans)


def _probe_removals(
    remover: Remover,
    orphans: Orphans,
    replaced: Sequence[Removal],
) -> tuple[Orphans, Sequence[Removal]]:
    """Probe removals on their hosts, and return updated copies of `orphans` and `replaced`.

    `replaced` holds the removals that replacements need, and their resources are dropped from the orphans. The orphans
    are probed only with `--prune`.
    """
    replaced_keys = {removal.key for removal in replaced}
    others = tuple(
        removal
        for removal in orphans.removals
        if removal.key not in replaced_keys or removal.disposition is Disposition.RELEASE
    )
    if not orphans.prunes:
        probed_replaced = probe(remover, replaced) if replaced else ()
        return replace(orphans, removals=others), probed_replaced
    _check_prevent_destroy(remover.ledger, others)
    _check_max_prune(remover.project, others)
    probed = probe(remover, [*replaced, *others], diff=True)
    if not remover.project.options.diff:  # the name of a line is often a digest, so only its text says what goes
        probed = tuple(
            removal if kind_of(removal.key.kind).is_part else replace(removal, diff=None) for removal in probed
        )
    probed_replaced, probed_orphans = probed[: len(replaced)], probed[len(replaced) :]
    return replace(orphans, removals=tuple(with_actions(probed_orphans))), probed_replaced


def _check_prevent_destroy(ledger: Ledger, removals: Sequence[Removal]) -> None:
    """Raise ProtectedError if `prevent_destroy` forbids one of `removals`."""
    groups = by_scope(removals).items()
    refuse(error for scope, group in groups for error in check_removals(group, ledger.entries(scope), "--prune"))


def _find_orphans(remover: Remover, plan: Plan, basis: Basis, trace: Trace) -> tuple[Orphans, list[Removal]]:
    """Return the orphans, and with `--prune` also the resources that no step manages but that are no proven orphans."""
    project = remover.project
    if restricting_option(project) or plan.undecided_plays or not plan.is_complete:
        reason = "a play is undecided" if plan.is_complete else "a host was not planned; exclude it with --limit"
        return Orphans(notes=(f"Nothing is pruned: {reason}.",) if project.request.prune else ()), []
    return search_ledger(remover, plan, basis, trace)


def _check_max_prune(project: Project, removals: Sequence[Removal]) -> None:
    """Raise LedgerError if more resources would be pruned in one scope than `max_prune` allows."""
    max_prune = project.settings.max_prune if project.request.max_prune is None else project.request.max_prune
    counts = Counter(removal.key.scope for removal in removals if removal.changes and not removal.is_implied)
    for scope, count in counts.most_common(1):
        if 0 < max_prune < count:
            message = f"--prune would remove or restore {count} resources on {scope}, but max_prune is {max_prune}"
            hint = f"review them in a plan without --prune, then add --max-prune {count} to confirm"
            raise LedgerError.of("max-prune", message, help=hint)


def prune(
    remover: Remover,
    playbooks: Sequence[LoadedPlaybook],
    recording: Recording,
    orphans: Orphans,
    *,
    code: int,
    unfinished: Collection[str],
    answers: Mapping[tuple[str, str], object],
) -> int:
    """Remove `orphans` after the tasks of an apply, run their handlers, and return the exit code. Raises AuthorError.

    `code` is the exit code of the tasks; unless that is 0, nothing is removed. Nor are the orphans of the `unfinished`
    hosts, on which the apply has not made all planned changes, for example because a failure was rescued. `answers` are
    those that the apply has got for `vars_prompt`.
    """
    if code:
        if orphans.has_work:
            remover.print_line("Nothing was pruned, because not all tasks were applied.")
        return code
    orphans = _without_outdated(orphans, recording)
    if not orphans.has_work and not orphans.has_failures:
        remover.record(
            removal for removal in orphans.removals if orphans.prunes or removal.disposition is Disposition.RELEASE
        )
        return 0
    unfinished_by_scope = {
        removal.key.scope: removal.claim.host
        for removal in orphans.removals
        if removal.changes and removal.claim.host in unfinished
    }
    for host in sorted(set(unfinished_by_scope.values())):
        remover.print_line(f"Nothing was pruned for {host}, because not all of its tasks were applied.")
    due = [removal for removal in orphans.removals if removal.key.scope not in unfinished_by_scope]
    removals = list(recheck_orphans(remover, due, recording.run))
    with remover.as_run(recording.stack, "prune", removals):
        handlers = RemovalHandlers(remover, recording.stack, playbooks, recording, answers)
        code = handlers.around(removals)
        handlers.report_debts({claim.host for removal in remover.done for claim in removal.claims})
    remover.print_line(f"Pruned: {remover.totals}.")
    if remover.done and not (remover.guard and remover.guard.locked_out):
        remover.print_line(f"To take it back: {undo_command(remover.project.request, recording.run)}")
    return code or remover.code


def _without_outdated(orphans: Orphans, recording: Recording) -> Orphans:
    """Return `orphans` without the claims that a run has wanted since the plan was made.

    Those can only be claims to release: a plan that would remove their resources has been refused as stale.
    """
    wanted = LastWanted(recording.ledger, recording.stack)

    def is_outdated(removal: Removal) -> bool:
        runs = (wanted.of(claim.host, claim.order) for claim in removal.claims)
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
        planned = [_unless_gone(removal, entries.get(removal.key), run) for removal in group]
        applied = (entry for entry in entries.values() if entry.run == run and entry.attributes is not None)
        needed = {need for entry in applied for need in needs_of(entry.key.id, ())}
        changing = (removal for removal in planned if removal.changes)
        for removal in changing:
            is_needed = removal.disposition is Disposition.REMOVE and removal.key.id in needed
            if is_needed or _has_changed(removal, entries.get(removal.key), run):
                reason = f"{describe(removal.entry)} is no longer an orphan"
                remover.report_deviation(removal, f"{scope} no longer matches the plan, and was not pruned: {reason}")
                break
        else:
            yield from planned


def _has_changed(removal: Removal, current: LedgerEntry | None, run: str) -> bool:
    """Whether the ledger's `current` entry no longer justifies the planned `removal`."""
    if current is None:
        return True
    if removal.revoked:  # a user who stays, and only leaves some groups
        return not is_still_revoked(removal, current, run)
    return (current.last_claims, current.ownership) != (removal.entry.claims, removal.entry.ownership)
