"""Revoke the groups that were appended to a user who is still managed, once no task declares them.

For example, `user: {name: ann, groups: [docker, sudo], append: true}` loses `sudo`. The module never takes a group away
under `append`, and ann is no orphan, so neither the task nor an ordinary removal would end that membership.

A group is revoked only if pyplay has added it, and with the same evidence as any other removal of a prune. Any other
membership that tasks have stopped declaring stays and is reported, unless `--prune-existing` names it.

Each claim on the user lists the groups that its task declared.
"""

from collections.abc import Iterable, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.claims import declared_groups
from pyplay.ledger.drift import groups_of, watched_groups
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.state.plan.model.removals import Advice, Disposition, Removal
from pyplay.state.plan.model.reports import reports_of
from pyplay.state.removal.common.existing import ExistingResources
from pyplay.state.removal.common.harmless import can_log_in, is_harmless
from pyplay.state.removal.orphans.evidence import Reason
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.state.removal.orphans.scope_claims import ScopeClaims


def membership_key(user: LedgerEntry, group: str) -> Key:
    """Return the key by which `--prune-existing` names a membership. The ledger has no such entry."""
    return Key(user.key.scope, "membership", f"{user.shown.identity}:{group}")


def with_revocations(
    remover: Remover,
    scope: ScopeClaims,
    entries: Iterable[LedgerEntry],
    removals: Sequence[Removal],
    existing: ExistingResources,
) -> tuple[list[Removal], list[Removal]]:
    """Return the `removals` of one machine, preceded by one for each user who stays but has to leave groups.

    The second list has the memberships that no task declares but that are not revoked, for `left_access` to report.
    `existing` holds the names that were passed to `--prune-existing`.
    """
    orphans = {removal.key: removal for removal in removals if removal.disposition is not Disposition.RELEASE}
    revocations: dict[Key, Removal] = {}
    left: list[Removal] = []
    for entry in entries:
        if entry.key.kind != "user" or entry.attributes is None or "groups" in entry.secret:
            continue
        orphan = orphans.get(entry.key)
        added = _added_groups(remover, entry)
        claims = [claim for claim in entry.last_claims if claim.stack == scope.stack and remover.hosts.covers(claim)]
        is_protected = any(claim.lifecycle.get("destroy") is False for claim in entry.last_claims)
        if is_protected or not (claims and (added or declared_groups(entry))):
            continue
        is_removed = orphan is not None and orphan.disposition is Disposition.REMOVE
        is_managed = not (orphan or entry.ended)  # a user has `ended` claims if an earlier prune left the account
        if is_removed or not (is_managed or is_harmless(remover.ledger, remover.rules.rule, entry)):
            continue  # the whole account is removed, or is reported as access that remains

        planned = _planned_claims(remover, scope, entry)
        undeclared = _undeclared(scope, entry, planned)
        # A membership that `--prune-existing` names is revoked even if pyplay has not added it.
        revoked = {each for each in undeclared if existing.has_key(LedgerEntry(key=membership_key(entry, each)))}
        if is_managed:
            revoked |= _safe_to_revoke(scope, entry, planned, added)
        elif orphan and orphan.changes:  # restoring the account takes it out of the groups that pyplay has added
            undeclared -= added
            if revoked:  # a revocation replaces the restoration (see below), so it must cover those groups, too
                revoked |= added
        if revoked:
            revocations[entry.key] = _revocation(remover, scope, entry, claims, revoked)
        if undeclared - revoked and can_log_in(entry):
            left.append(_revocation(remover, scope, entry, claims, undeclared - revoked))
    # A revocation takes the place of any other removal of its user. So the user's ended claims stay until the next
    # apply releases them, and still say which task granted the groups.
    return [*revocations.values(), *(removal for removal in removals if removal.key not in revocations)], left


def _added_groups(remover: Remover, user: LedgerEntry) -> set[str]:
    """Return the groups to which pyplay has added `user`."""
    if user.ownership is Ownership.OBSERVED:
        return set()
    gained = groups_of(user.attributes or {}) - groups_of(user.original or {})
    # For an account that existed before, only the undo data tells pyplay's groups from those that others added.
    if gained and user.ownership is Ownership.ADOPTED:
        undo_data = stored_undo_data(remover.ledger, user.kept)
        return gained & groups_of(undo_data.get("altered", {}))
    return gained


def _undeclared(scope: ScopeClaims, user: LedgerEntry, planned: Sequence[Claim]) -> set[str]:
    """Return the groups that tasks have declared for `user`, and that no task declares now."""
    if not all(claim.present for claim in planned):  # a task removes the user
        return set()
    planned_tasks = {claim.claimant for claim in planned}
    lasting = (claim for claim in user.claims if claim.claimant not in planned_tasks and not scope.ends(user, claim))
    declared = declared_groups(user)
    return declared - _possibly_declared((*planned, *lasting), declared)


def _safe_to_revoke(scope: ScopeClaims, user: LedgerEntry, planned: Sequence[Claim], groups: set[str]) -> set[str]:
    """Return `groups` without those that a task declares, or may still declare."""
    groups = groups - _possibly_declared(planned, groups)
    if not groups:
        return groups
    conclusive = _conclusive_claims(scope, user, planned, groups)
    # If the tasks of some claims have a doubt, revoke a group only if a conclusive claim has declared it, and none of
    # the claims with a doubt may have.
    if len(conclusive) < len(user.claims):
        groups &= {group for claim in conclusive for group in watched_groups(claim.watched)}
        groups -= _possibly_declared((claim for claim in user.claims if claim not in conclusive), groups)
    return groups


def _revocation(
    remover: Remover, scope: ScopeClaims, user: LedgerEntry, claims: Sequence[Claim], groups: set[str]
) -> Removal:
    """Return the removal that takes `user` out of `groups`, in the name of the claim that has most of them."""
    claim = max(claims, key=lambda claim: len(groups & watched_groups(claim.watched)))
    ruling = scope.ruling(user, claim)
    why = ruling.reason if ruling else Reason.NOT_DECLARED
    attributes = user.attributes or {}
    return Removal(
        entry=user,
        claims=(claim,),
        disposition=Disposition.RESTORE,
        rule=replace(remover.rules.rule(user, claim), roll_back={}),  # the `roll_back` options are for `pyplay undo`
        former={**attributes, "groups": sorted(groups_of(attributes) - groups)},
        advice=Advice(evidence=f"will be removed from {', '.join(sorted(groups))}; {why}"),
        revoked=tuple(sorted(groups)),
    )


def _planned_claims(remover: Remover, scope: ScopeClaims, entry: LedgerEntry) -> list[Claim]:
    """Return the claims that the plan's tasks will make on the user of `entry`."""
    return [
        report.claim
        for host, step in scope.steps_for(entry)
        for report in reports_of(scope.stack, host, step, remover.ledger.codec, with_blobs=False)
        if report.key == entry.key
    ]


def _conclusive_claims(
    scope: ScopeClaims, entry: LedgerEntry, planned: Iterable[Claim], groups: set[str]
) -> list[Claim]:
    """Return the recorded claims whose tasks are known to declare no more than the `planned` claims show."""
    planned_tasks = {claim.claimant for claim in planned}

    def is_conclusive(claim: Claim) -> bool:
        if claim.claimant in planned_tasks:
            return scope.is_complete(entry, claim, groups)
        return scope.ends(entry, claim)

    return list(filter(is_conclusive, entry.claims))


def _possibly_declared(claims: Iterable[Claim], groups: set[str]) -> set[str]:
    """Return those of `groups` that `claims` may declare. A task without `append` declares all of them.

    So does a task that has `groups` in `ignore_changes`. A claim watches `groups` as a whole if its task has no
    `append`, and otherwise memberships such as `groups:adm`.
    """
    declared: set[str] = set()
    for claim in claims:
        if "groups" in claim.watched or {"groups", "all"}.intersection(claim.lifecycle.get("ignore_changes", ())):
            return groups
        declared |= watched_groups(claim.watched)
    return declared & groups


def is_still_revoked(removal: Removal, entry: LedgerEntry, run: str) -> bool:
    """Whether no task of the apply named `run` has declared a group that `removal` revokes."""
    return not _possibly_declared((claim for claim in entry.claims if claim.run == run), set(removal.revoked))
