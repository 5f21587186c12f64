"""Add the orphans to a plan. After the tasks of the apply, `pruning` removes them.

With `--prune`, their removals are probed: tried on the hosts in check mode. A plan that has not seen the whole
playbook, as with `--tags`, has no orphans.

The removals of a plan's replacements are added and probed here, too. `check_options` refuses options that `--prune`
cannot work with.
"""

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Sequence
from contextlib import closing

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.language.playbook.lifecycle.rules import asks_for_replacement
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names
from pyplay.run.console import Console
from pyplay.state.plan.model.removals import Disposition, Orphans, Removal, by_scope
from pyplay.state.plan.model.steps import Basis, HostStatus, Plan
from pyplay.state.plan.render.access_lines import controls_access
from pyplay.state.recording.api import LastDeclared, git_of, open_ledger
from pyplay.state.recording.worker.api import check_removals, refuse
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.common.existing import check_names
from pyplay.state.removal.common.readers import repetition_note
from pyplay.state.removal.common.suggested_commands import existing_command, suspects_note
from pyplay.state.removal.execute.actions import with_actions
from pyplay.state.removal.execute.links import Links
from pyplay.state.removal.execute.notified_handlers import with_handlers
from pyplay.state.removal.execute.probing import probe
from pyplay.state.removal.execute.probing_existing import probe_orphans
from pyplay.state.removal.execute.remover import Remover
from pyplay.state.removal.left_access import report_left_access, with_left_access
from pyplay.state.removal.orphans.coverage import PlanCoverage
from pyplay.state.removal.orphans.search import search_ledger
from pyplay.state.removal.orphans.trace import Trace
from pyplay.state.removal.rolling_prune import rolling_notes, with_rolling_plays
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.gone_tasks import GoneTasks
lazy from pyplay.state.removal.left_effects import ended_effects, failure_note, notes_on, remaining, report_left_effects
lazy from pyplay.state.removal.replacements import replacing

_MAX_NAMED = 20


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
    check_names(args.prune_existing, project.settings.prune_existing)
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
    coverage = PlanCoverage(remover, plan, basis.stack, trace, git_of(project))
    orphans, kept_for_doubt = _find_orphans(remover, coverage, basis, trace)
    plan = _with_probed(remover, plan, basis, orphans)
    plays_by_host = {name: host.plays for name, host in plan.hosts.items()}
    removals = with_handlers(project, plays_by_host, plan.orphans.removals)
    if orphans.prunes:  # the plan is made with `--prune`
        removals = with_rolling_plays(remover, plan, trace, removals)
        plan = _with_left_effects(remover, plan, coverage, trace, removals)
    notes = (*plan.orphans.notes, *rolling_notes(removals), *repetition_note(plan, removals if orphans.prunes else ()))
    command = existing_command(project.request, "apply", _max_prune_with_existing(project, removals))
    removals = _with_old_marked(ledger, basis.stack, (*removals, *kept_for_doubt), prunes=orphans.prunes)
    orphans = replace(plan.orphans, removals=removals, notes=notes, existing_command=command)
    plan = replace(plan, orphans=orphans)
    return replace(plan, orphans=with_left_access(remover, plan, basis, trace)) if orphans.prunes else plan


def report_leftovers(project: Project, console: Console, orphans: Orphans) -> int:
    """Print what a successful prune has left that is not harmless, and return the exit code. Raises AuthorError."""
    if not (orphans.access_trials or orphans.left_effects):
        return 0
    with closing(open_ledger(project)) as ledger:
        remover = Remover(project, console, ledger)
        return max(report_left_effects(remover, orphans.left_effects), report_left_access(remover, orphans))


def _with_left_effects(
    remover: Remover, plan: Plan, coverage: PlanCoverage, trace: Trace, removals: Sequence[Removal]
) -> Plan:
    """Return `plan` with what the commands of deleted tasks and dropped items have done, and `removals` leave."""
    find_ended = GoneTasks(remover, coverage, trace).find
    ended = list(ended_effects(remover.ledger, coverage.stack, plan.hosts, removals, find_ended))
    left = remaining(remover, ended, removals)
    orphans = replace(
        plan.orphans,
        notes=(*plan.orphans.notes, *_notes_on_deleted(removals), *notes_on(left), *failure_note(left)),
        ended_effects=tuple((each.machine, each.effect.id) for each in ended),
        left_effects=tuple(left),
    )
    return replace(plan, orphans=orphans)


def _notes_on_deleted(removals: Sequence[Removal]) -> Iterator[str]:
    """Name what existed before the first apply, and was removed by a task that is gone. A fresh host would have it."""
    released = (each for each in removals if each.disposition is Disposition.RELEASE and not each.is_implied)
    deleted = (each for each in released if each.entry.attributes is None and each.entry.original is not None)
    scopes: defaultdict[str, list[str]] = defaultdict(list)  # by the names of their resources
    for scope, group in by_scope(each for each in deleted if each.claims == each.entry.claims).items():
        scopes[join_names([describe(each.entry) for each in group], _MAX_NAMED)].append(scope)
    for names, group in scopes.items():
        yield f"Not restored on {join_names(group)}, although no task says any more that it must be absent: {names}."


def _with_old_marked(ledger: Ledger, stack: str, removals: Sequence[Removal], *, prunes: bool) -> tuple[Removal, ...]:
    """Return `removals`, with `is_old` on the orphans that an earlier apply has already found and not removed."""
    last_declared = LastDeclared(ledger, stack) if removals and not prunes else None

    def is_old(removal: Removal) -> bool:
        if last_declared:  # without `--prune`: the last apply already found that no task declares the resource
            return all(map(last_declared.has_ended, removal.claims))
        return removal.is_left_again  # with `--prune`: an earlier prune left the resource, and so does this one

    return tuple(each.with_advice(is_old=True) if is_old(each) else each for each in removals)


def _with_probed(remover: Remover, plan: Plan, basis: Basis, orphans: Orphans) -> Plan:
    """Return `plan` with `orphans` and its replacements. Their removals are probed together, since they interact."""
    if not _may_replace(remover.project, plan):
        orphans, _ = _probe_removals(remover, plan, orphans, replaced=())
        return replace(plan, orphans=orphans)
    plan = replacing.with_replacements(remover, plan, basis, orphans.removals)
    replaced = [removal for _, _, replacement in plan.replacements for removal in replacement.removals]
    # Keep the resources that are still in use under another inventory name of the same machine.
    replaced = remover.shared.keep_aliased(replaced, plan, basis.machines)
    orphans, probed = _probe_removals(remover, plan, orphans, replaced)
    return replace(replacing.apply_probe_results(plan, basis.stack, probed), orphans=orphans)


def _may_replace(project: Project, plan: Plan) -> bool:
    return any(plan.replacements) or any(map(asks_for_replacement, project.loader.tasks.values()))


def _probe_removals(
    remover: Remover, plan: Plan, orphans: Orphans, replaced: Sequence[Removal]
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
    probed = probe_orphans(remover, [*replaced, *others], Links(remover.ledger, plan, exempt=replaced_keys), diff=True)
    # Without `--diff`, keep only the diffs of lines and of files that grant access. A line's resource is often named by
    # a digest, so the user needs the diff to see which line is removed.
    if not remover.project.options.diff:
        probed = tuple(
            each if kind_of(each.key.kind).is_part or controls_access(each.key.id) else each.with_probe(diff=None)
            for each in probed
        )
    probed_replaced = probed[: len(replaced)]
    probed_orphans = probed[len(replaced) :]
    _check_max_prune(remover.project, probed_orphans)  # what no longer exists does not count
    return replace(orphans, removals=tuple(with_actions(probed_orphans))), probed_replaced


def _check_prevent_destroy(ledger: Ledger, removals: Sequence[Removal]) -> None:
    """Raise ProtectedError if `prevent_destroy` forbids one of `removals`."""
    groups = by_scope(removals).items()
    refuse(error for scope, group in groups for error in check_removals(group, ledger.entries(scope), "--prune"))


def _find_orphans(
    remover: Remover, coverage: PlanCoverage, basis: Basis, trace: Trace
) -> tuple[Orphans, list[Removal]]:
    """Return the orphans, and with `--prune` also the resources that are kept only because of a doubt."""
    project, plan = remover.project, coverage.plan
    # Only a plan of the whole playbook can find orphans.
    is_partial = restricting_option(project) or plan.undecided_plays or not plan.is_complete
    if not is_partial:
        may_remove = project.request.prune or _may_replace(project, plan)
        return search_ledger(remover, coverage, basis, trace, with_members=may_remove)
    if not project.request.prune:
        return Orphans(), []
    if plan.is_complete:
        reason = "a play's hosts are not known until apply"
    else:
        reason = "a host was not planned; exclude it with --limit"
    suspects = suspects_note(project.request, _earlier_suspects(remover.ledger, plan, basis.stack))
    return Orphans(notes=(f"Nothing is pruned: {reason}.", *suspects)), []


def _earlier_suspects(ledger: Ledger, plan: Plan, stack: str) -> list[LedgerEntry]:
    """Return the orphans that may be why hosts fail in `plan`: a failed apply was to prune them, but they remain.

    For example, an orphaned site file makes `nginx -t` fail. If that task has `check_mode: false`, it fails in every
    later plan, too. Such a plan is incomplete, so it cannot find the orphan itself.
    """
    last_declared = LastDeclared(ledger, stack)
    failed = [name for name, host in plan.hosts.items() if host.status is HostStatus.FAILED]
    last_applies = {host: last_declared.latest_name(host) for host in failed}
    suspects_by_run = {
        run.name: run.suspects for run in read_runs(ledger) if run.suspects and run.name in last_applies.values()
    }
    if not suspects_by_run:
        return []

    def is_suspect(claim: Claim) -> bool:
        last_apply = last_applies.get(claim.host, "")
        # A run's record identifies each of these claims by `order`, the time at which the claim was first recorded.
        return claim.order in suspects_by_run.get(last_apply, ())

    entries = (entry for scope in ledger.scopes(stack) for entry in ledger.entries(scope).values())
    return [entry for entry in entries if entry.claims and all(map(is_suspect, entry.claims))]


def _check_max_prune(project: Project, removals: Sequence[Removal]) -> None:
    """Raise LedgerError if more resources would be pruned in one scope than `max_prune` allows."""
    if excess := _over_max_prune(project, (removal for removal in removals if removal.changes)):
        scope, count, max_prune = excess
        message = f"--prune would remove or restore {count} resources on {scope}, but max_prune is {max_prune}"
        hint = f"review them in a plan without --prune, then add --max-prune {count} to confirm"
        raise LedgerError.of("max-prune", message, help=hint)


def _max_prune_with_existing(project: Project, removals: Sequence[Removal]) -> int | None:
    """Return the `--max-prune` to suggest with `--prune-existing`, which adds removals and may exceed the limit."""
    excess = _over_max_prune(project, (each for each in removals if each.changes or each.advice.existing_name))
    return excess[1] if excess else project.request.max_prune


def _over_max_prune(project: Project, removals: Iterable[Removal]) -> tuple[str, int, int] | None:
    """Return the scope with the most `removals`, their number and `max_prune`, if they exceed that."""
    max_prune = project.settings.max_prune if project.request.max_prune is None else project.request.max_prune
    counts = Counter(removal.key.scope for removal in removals if not removal.is_implied)
    for scope, count in counts.most_common(1):
        if 0 < max_prune < count:  # 0 is no limit
            return scope, count, max_prune
    return None
