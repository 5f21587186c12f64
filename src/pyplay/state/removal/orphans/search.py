"""Search the ledger for a plan's orphans, scope by scope.

`scope_claims` decides which claims have ended, and this module turns that into removals and notes.

The plan may lack a resource and yet be unable to show that its claim has ended: its task may have been skipped only
because a variable is missing. Such a resource is kept, and the user gets the doubt and a command line that removes it.
"""

from collections.abc import Collection, Iterable, Iterator, Sequence
from functools import cache, partial

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import HANDED_OVER_PREFIX
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import Claim, LedgerEntry, Ownership
from pyplay.ledger.prefetch import each_scope
from pyplay.ledger.selection import Entries
from pyplay.state.plan.model.basis import hosts_by_scope, planned_hosts
from pyplay.state.plan.model.removals import Advice, Disposition, Orphans, Removal
from pyplay.state.plan.model.steps import Basis, Plan, Verdict
from pyplay.state.recording.api import ClaimId
from pyplay.state.removal.common.batches import current_schedule
from pyplay.state.removal.common.existing import ExistingResources
from pyplay.state.removal.common.harmless import is_harmless
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.common.order import in_order
from pyplay.state.removal.common.retention import decide
from pyplay.state.removal.common.selection import count_left, left_note, reopened
from pyplay.state.removal.common.stack_notes import stack_notes
from pyplay.state.removal.common.suggested_commands import removal_command, with_commands
from pyplay.state.removal.orphans.coverage import PlanCoverage
from pyplay.state.removal.orphans.evidence import Reason
from pyplay.state.removal.orphans.memberships import with_revocations
from pyplay.state.removal.orphans.scope_claims import ScopeClaims
from pyplay.state.removal.orphans.trace import Trace
lazy from pyplay.run.project import Project
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.state.removal.orphans.causes import Causes
lazy from pyplay.state.removal.orphans.experiment import Experiment

_UNDECIDED_NOTE = "The plan cannot tell which resources the task '{}' manages, so a prune skips any that it may manage."


def search_ledger(
    remover: Remover, coverage: PlanCoverage, basis: Basis, trace: Trace, *, with_members: bool
) -> tuple[Orphans, list[Removal]]:
    """Return the orphans, and with `--prune` also the resources that are kept only because of a doubt.

    The plan must cover the whole playbook. Unless `with_members` is true, an archive stands for its files.
    """
    project, ledger, plan = remover.project, remover.ledger, coverage.plan
    prunes = project.request.prune
    removals: list[Removal] = []
    kept_for_doubt: list[Removal] = []
    left_memberships: list[Removal] = []
    undecided: set[str] = set()  # the names of the undecided tasks that may manage a kept resource
    # The claims that no task declares any more, each as (host, `Claim.order`). The apply records them in the ledger.
    undeclared: list[ClaimId] = []
    left_count = 0  # the number of resources that earlier prunes have left
    causes = cache(lambda: Causes(project, coverage))
    # The pre-existing resources that the user has named for removal, with `--prune-existing` or its setting.
    existing = ExistingResources(ledger, (*project.request.prune_existing, *project.settings.prune_existing))
    experiment = cache(lambda: Experiment(coverage, trace, ledger))

    def is_requested(entry: LedgerEntry, claim: Claim) -> bool:
        """Whether the options select a resource that an earlier prune has left."""
        is_named = claim.stack == basis.stack and coverage.covers(claim) and prunes and existing.has(entry)
        return is_named or remover.rules.may_remove_data(basis.stack, entry, claim)

    acting_hosts = _hosts_acting_in_scopes(plan)
    # Skip the scopes whose entries may describe another machine than the one that has their name now.
    scopes = _covered_scopes(remover, basis.stack, acting_hosts) - set(basis.suspect_machines)
    coverage.records.expect(basis.stack, scopes)
    for scope, view in each_scope(ledger, sorted(scopes), Entries.ALL if with_members else Entries.WITHOUT_MEMBERS):
        recorded = view.entries(scope) if with_members else view.entries_without_members(scope)
        left_keys = {key for key, entry in recorded.items() if entry.ended}
        entries = reopened(recorded.values(), is_requested)  # a requested left resource regains its claims
        in_scope = ScopeClaims(coverage, scope, acting_hosts.get(scope, ()), entries, experiment)
        scope_removals, memberships = _removals_in_scope(remover, in_scope, entries, existing)
        if scope_removals:
            for removal in causes().added_to(scope_removals, in_scope):
                # If the resource stays because it existed before, advise the name to give to `--prune-existing`.
                advised = existing.advised(removal, causes().whole_role(removal))
                removals.append(replace(advised, was_left=removal.key in left_keys))
        if any(entry.ended and coverage.covers(entry.ended[0]) for entry in entries):
            managed = [entry.key.id for entry in entries if in_scope.manages(entry)]
            left_count += count_left(entries, basis.stack, managed)
        undeclared += (
            (claim.host, claim.order)
            for entry in entries
            for claim in entry.claims
            if not claim.is_of_member and in_scope.is_undeclared(entry, claim)  # an archive stands for its members
        )
        if not prunes:
            continue
        left_memberships += memberships
        staying: list[Removal] = []
        for kept in _kept_for_doubt(in_scope, entries):
            owner = in_scope.owners.likeliest(kept.entry, kept.claim)
            # The apply may well change what an undecided task manages, so the plan must not call that an orphan.
            if owner is None or owner.doubt is not Reason.UNDECIDED:
                staying.append(kept)
            elif kept.entry.ownership is not Ownership.OBSERVED:
                undecided.add(owner.name)
        kept_for_doubt += _with_commands(remover, in_scope, staying, existing)
    # Keep the resources that the same machine still uses under another host name, or that other hosts may need.
    spared = remover.shared.keep_aliased(removals, plan, basis.machines)
    spared = remover.shared.keep_replicated(spared, partial(current_schedule, project), plan)
    notes = [*map(_UNDECIDED_NOTE.format, sorted(undecided)), *left_note(left_count)]
    if prunes:
        notes += existing.notes(project.request.prune_existing, project.settings.prune_existing)
        notes += stack_notes(project, ledger, basis.stack, spared)
        notes += _untracked_modules_note(plan)
    # A user who stays, but loses a group that no task declares any more (`revoked`), counts as undeclared, too.
    undeclared += ((removal.claim.host, removal.claim.order) for removal in spared if removal.revoked)
    orphans = Orphans(
        removals=tuple(spared),
        prunes=prunes,
        notes=(*remover.hosts.notes(), *notes),
        unwanted=tuple(undeclared),
        access_trials=tuple(left_memberships),  # only probed, to warn of the access that remains
    )
    return with_commands(orphans, project.request, basis.stack), kept_for_doubt


def _covered_scopes(remover: Remover, stack: str, acted_on: Collection[str]) -> set[str]:
    """Return the scopes of `stack`, without the hosts outside `--limit` on which only their own tasks have claims."""
    scopes = set(remover.ledger.scopes(stack))
    if not remover.project.options.limit:
        return scopes
    excluded = {scope for scope in scopes if not (scope in acted_on or remover.hosts.covers_host(scope))}
    return (scopes - excluded) | remover.ledger.with_claims_of_others(excluded)


def _removals_in_scope(
    remover: Remover, in_scope: ScopeClaims, entries: Collection[LedgerEntry], existing: ExistingResources
) -> tuple[list[Removal], list[Removal]]:
    """Return the removals for the ended claims among `entries`, and the group memberships that are not revoked."""
    project = remover.project
    decided: list[Removal] = []
    if any(in_scope.ends(entry, claim) for entry in entries for claim in entry.claims):
        decided = decide(
            entries,
            in_scope.ends,
            in_scope.planned,
            remover.rules.rule,
            with_data=project.request.with_data,
            apply_options=existing.applied_to,
            is_probed=project.request.prune,
        )
    advised = [_with_command(project, in_scope, removal) for removal in decided]
    return with_revocations(remover, in_scope, entries, advised, existing)


def _untracked_modules_note(plan: Plan) -> Iterator[str]:
    """Name the third-party modules that report no resources. An item dropped from one of those stays on its host."""
    all_steps = (step for _, host in planned_hosts(plan) for step in host.steps)
    steps = [step for step in all_steps if not traits_of(step.action).name]  # only built-in modules have a name there
    probed = (step for step in steps if step.verdict in (Verdict.NONE, Verdict.ACTION))
    untracked = {step.action for step in probed if not (step.harmless or step.keywords.handler)}
    untracked -= {step.action for step in steps if any(step.resources)}
    if names := sorted({action.removeprefix(HANDED_OVER_PREFIX) for action in untracked}):
        yield (
            f"Resources created by {', '.join(names)} are not tracked in the ledger, so they are not pruned. "
            "Remove them with a task, such as one with `state: absent`."
        )


def _with_commands(
    remover: Remover, in_scope: ScopeClaims, staying: Sequence[Removal], existing: ExistingResources
) -> Iterator[Removal]:
    """Yield the kept resources that pyplay has changed, each with a `pyplay destroy --only` line, in a safe order.

    A pre-existing resource gets no such line. It is yielded unless it is harmless, or if `--prune-existing` names it.
    But its claim may block another removal, as that of `~/.profile` keeps its owner's account. So the account's command
    names the file too, which drops the file's claim and leaves it on the host.
    """
    unchanged = (kept for kept in staying if kept.entry.ownership is Ownership.OBSERVED)
    harmless = partial(is_harmless, remover.ledger, remover.rules.rule)
    yield from (kept for kept in unchanged if existing.has(kept.entry) or not harmless(kept.entry))
    listed = in_order([kept for kept in staying if kept.entry.ownership is not Ownership.OBSERVED])
    positions = {kept.key.id: position for position, kept in enumerate(listed)}
    entries_by_command = [[kept.entry] for kept in listed]
    observed = (kept.entry for kept in staying if kept.key.id not in positions)
    for entry in observed:
        if needed := [positions[need] for need in needs_of(entry.key.id, entry.needs) if need in positions]:
            entries_by_command[min(needed)].append(entry)
    for kept, entries in zip(listed, entries_by_command, strict=True):
        rule = remover.rules.rule(kept.entry, kept.claim)
        can_revert = rule.remove if kept.entry.ownership is Ownership.OWNED else rule.restore
        is_advisable = can_revert and not in_scope.new_module(kept.entry, kept.claim)
        yield kept.with_advice(command=removal_command(remover.project.request, entries)) if is_advisable else kept


def _with_command(project: Project, in_scope: ScopeClaims, removal: Removal) -> Removal:
    """Return `removal` with a command that removes it, if it stays only because a task uses it."""
    is_kept_without_claim = removal.disposition is Disposition.KEEP and removal.new_claim is None
    if is_kept_without_claim and removal.key.id in in_scope.planned.used:
        return removal.with_advice(command=removal_command(project.request, [removal.entry]))
    return removal


def _kept_for_doubt(in_scope: ScopeClaims, entries: Iterable[LedgerEntry]) -> Iterator[Removal]:
    """Yield a `KEEP` for each resource that the plan does not manage, and that stays only because of a doubt."""
    for entry in entries:
        if entry.attributes is None or in_scope.manages(entry):
            continue
        rulings = ((claim, in_scope.ruling(entry, claim)) for claim in entry.claims if not claim.implied)
        for claim, ruling in rulings:
            if ruling is not None and not ruling.has_ended:
                yield Removal(
                    entry=entry,
                    claims=(claim,),
                    disposition=Disposition.KEEP,
                    advice=Advice(evidence=str(ruling.reason)),
                )
                break


def _hosts_acting_in_scopes(plan: Plan) -> dict[str, list[str]]:
    """Return, for each scope, the hosts whose tasks act on it, by managing a resource or running a module there."""
    hosts = {scope: dict.fromkeys(names) for scope, names in hosts_by_scope(plan).items()}
    for name, host in planned_hosts(plan):
        for scope in {name, *(step.scope or name for step in host.steps)}:
            hosts.setdefault(scope, {})[name] = None
    return {scope: list(names) for scope, names in hosts.items()}
