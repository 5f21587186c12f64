"""For `--skip-unchanged`, choose the hosts on which an apply would only repeat the last one, and skip them in the plan.

Every host has been planned in full, so the choice is based on what the hosts have reported. A skipped host keeps only
the steps that other hosts need (see `host_dependencies`).
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator

from pyplay.base.dataclass import replace
from pyplay.history.queries import newest_regular_or_failed
from pyplay.language.playbook.addresses import Address
from pyplay.language.variables.read_watch import ALL_NAMES
from pyplay.ledger.claims import Report
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.selection import Entries
from pyplay.ledger.store.sql import Ledger
from pyplay.run.stack_names import playbook_name
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.overview import PlannedPlay
from pyplay.state.plan.model.reports import reports_of
from pyplay.state.plan.model.steps import Basis, HostPlan, Plan, Skipped, Step, Verdict
from pyplay.state.predict.controller.host_dependencies import Dependency, HostDependencies, HostTasks
from pyplay.state.recording.api import runs_by_stack, sources_digest
from pyplay.state.recording.worker.api import KnownClaims, RoundReads, SeenMachines
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.api import ChangedPaths


def without_unchanged(
    project: Project, ledger: Ledger, plan: Plan, basis: Basis, dependencies: HostDependencies
) -> Plan:
    """Return `plan` with its unchanged hosts skipped. Raises LedgerError."""
    if plan.undecided_plays:  # any host may get further tasks
        return plan
    planned = {name for name, _ in planned_hosts(plan)}
    candidates = planned.difference(basis.suspect_machines, plan.unreached, _hosts_with_work(plan))
    # Why a candidate must run all the same. Each check looks only at the hosts that have no reason yet.
    not_applied = candidates - _applied_hosts(project, ledger, basis.stack)
    reasons = dict.fromkeys(not_applied, "the last run was no successful apply")
    reasons |= _undecided_tasks(plan, candidates - reasons.keys())
    reasons |= _unrecorded_tasks(ledger, plan, basis, sorted(candidates - reasons.keys()))
    unchanged = candidates - reasons.keys()
    reasons |= _needed_hosts(planned - unchanged, unchanged, dependencies)
    skipped = candidates - reasons.keys()
    running = planned - skipped
    hosts = {name: _skipped(plan.hosts[name], dependencies.hosts[name], running) for name in skipped}
    plan = replace(plan, hosts={**plan.hosts, **hosts})
    plays = tuple(_without_hosts(play, plan, skipped) for play in plan.overview.plays)
    return replace(plan, overview=replace(plan.overview, plays=plays, unskipped_hosts=dict(sorted(reasons.items()))))


def _applied_hosts(project: Project, ledger: Ledger, stack: str) -> set[str]:
    """Return the hosts whose last apply has succeeded, and is the last run of the stack there."""
    completed: dict[str, str] = {}  # by host, the name of that apply, or ""
    for run in runs_by_stack(ledger).get(stack, ()):
        # An apply records its outcome as `succeeded`, or as its `incomplete` hosts. That of a playset records neither.
        has_outcome = run.operation == "apply" and run.ended and (run.succeeded or run.incomplete)
        name = run.name if has_outcome and not run.rolls_back_to else ""  # a rollback skips some tasks
        completed |= dict.fromkeys(run.seen, name)  # `seen` has the hosts on which any task has run
        for hosts in (run.incomplete, *run.unfinished.values()):  # these have not completed the run, or one play
            completed |= dict.fromkeys(hosts, "")
    reverting = (run.name for run in read_runs(ledger) if run.stack == stack and run.operation in ("undo", "destroy"))
    last_revert = max(reverting, default="")
    playbooks = [playbook_name(project, path) for path in project.request.playbooks]
    others = newest_regular_or_failed(playbooks, project.run_id)
    return {host for host, run in completed.items() if run > max(last_revert, others.get(host, ""))}


def _hosts_with_work(plan: Plan) -> Iterator[str]:
    """Yield the hosts with something new, pending or to be pruned, and the machines that new steps run on."""
    for name, host in planned_hosts(plan):
        for step in filter(_is_work, host.steps):
            yield from (name, step.scope, step.delegate)
    yield from plan.pending_handlers
    yield from (host for host, pending in plan.pending_work.items() if pending)
    yield from (action.host for action in plan.overview.dropped_actions)
    if plan.orphans.prunes:
        yield from (each.claim.host for each in plan.orphans.removals if each.stops_managing and not each.is_left_again)
        yield from (host for host, _ in ChangedPaths(plan.orphans.removals).readers_in(plan))


def _is_work(step: Step) -> bool:
    """Whether `step` keeps its host from being skipped: it is expected to do something new, or cannot be checked."""
    if step.replacement or step.open_ended or step.on_device:
        return True
    return step.is_new and not step.is_expected_idle


def _undecided_tasks(plan: Plan, hosts: Iterable[str]) -> dict[str, str]:
    """Return the `hosts` on which only the apply can tell whether some task has work, with the reason."""
    return {
        host: f"only the apply can tell whether '{step.name}' has work"
        for host in hosts
        for step in reversed(plan.hosts[host].steps)
        if step.verdict is Verdict.UNDECIDED and step.counts_as_work and step.outlook.expected is None
    }


def _unrecorded_tasks(ledger: Ledger, plan: Plan, basis: Basis, hosts: list[str]) -> dict[str, str]:
    """Return the `hosts` for one of whose tasks the ledger has other arguments or another state, with the reason."""
    reads = RoundReads(ledger, Entries.WITHOUT_MEMBERS)
    reads.begin(hosts)
    claims = KnownClaims(reads, basis.stack, SeenMachines(reads, records=False))
    sources = sources_digest(basis.sources or ())
    reasons: dict[str, str] = {}
    for host in hosts:
        by_claim: defaultdict[object, list[Report]] = defaultdict(list)  # loop items may share one claim
        for step in plan.hosts[host].steps:
            if step.verdict is Verdict.NONE and not step.standing:
                for report in reports_of(basis.stack, host, step, ledger.codec, sources=sources, with_blobs=False):
                    by_claim[report.key, report.claim.claimant].append(report)
        for reports in by_claim.values():
            if not any(map(claims.has_claim, reports)):
                reasons[host] = f"the task '{reports[0].claim.name}' or its resource differs from the last apply"
                break
    return reasons


def _needed_hosts(running: set[str], unchanged: Collection[str], dependencies: HostDependencies) -> dict[str, str]:
    """Return the `unchanged` hosts that must run because the `running` ones do, each with the reason."""
    needs = list(dependencies.needs)
    for host in sorted(unchanged):
        # A host that runs a task for others can still skip its remaining tasks, but only if that task `is_separable`.
        shares = (share for share in dependencies.hosts[host].shared.values() if not share.is_separable)
        needs += (Dependency(share.dependents, host, f"it runs '{share.label}' for other hosts") for share in shares)
    reasons: dict[str, str] = {}
    added = running
    while added:  # a host that must run may need further ones
        due = [need for need in needs if need.host in unchanged and not added.isdisjoint(need.dependents)]
        added = {need.host for need in due} - reasons.keys()
        reasons = {need.host: need.reason for need in reversed(due)} | reasons  # the first reason stays
    return reasons


def _skipped(host: HostPlan, tasks: HostTasks, running: set[str]) -> HostPlan:
    """Return the plan of the skipped `host`, with only the steps that it runs for the `running` hosts."""
    shared = frozenset(address for address, share in tasks.shared.items() if not running.isdisjoint(share.dependents))
    # `ever_lost` has the variables that the skipped host lacks because its tasks do not run. Keep those that no other
    # host has read in the plan. If a host reads one of them in the apply after all, it is stopped.
    unread = () if ALL_NAMES in tasks.read_by_others else tasks.ever_lost - tasks.read_by_others
    skipped = Skipped(
        steps=host.steps, shared=shared, replayed=frozenset(tasks.replayed), lost=frozenset(map(str.__str__, unread))
    )
    return replace(host, steps=tuple(step for step in host.steps if step.address in shared), skipped=skipped)


def _without_hosts(play: PlannedPlay, plan: Plan, skipped: Collection[str]) -> PlannedPlay:
    """Return `play` with its `skipped` hosts. It has work only if a step that remains in `plan` does."""
    steps: Iterable[Step] = (step for host in plan.hosts.values() for step in host.steps if step.counts_as_work)
    has_work = play.has_work and any(Address(step.address).is_inside(play.rollout.play) for step in steps)
    return play._replace(has_work=has_work, skipped=frozenset(skipped))
