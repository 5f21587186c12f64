"""Take back the groups that were appended to a user who is still managed, once no task asks for them.

Say that `user: {name: ann, groups: [docker, sudo], append: true}` loses `sudo`. The module never takes a group away
under `append`, and ann is no orphan, so neither the task nor an ordinary removal would end that membership.

A group is revoked only if pyplay has added it, and with the same evidence as any other removal of a prune.

Each claim on the user lists the groups that its task asked for.
"""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.drift import groups_of, watched_groups
from pyplay.ledger.model import Ownership
from pyplay.plan.model.removals import Advice, Disposition, Removal
from pyplay.plan.model.reports import reports_of
from pyplay.removal.orphans.evidence import Reason

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from pyplay.ledger.model import Claim, Key, LedgerEntry
    from pyplay.removal.execute.remover import Remover
    from pyplay.removal.orphans.in_scope import ScopeClaims


def with_revocations(
    remover: Remover, scope: ScopeClaims, entries: Iterable[LedgerEntry], removals: Sequence[Removal]
) -> list[Removal]:
    """Return the `removals` of one machine, preceded by one for each user who stays but has to leave groups."""
    leaving = {removal.key for removal in removals if removal.disposition is not Disposition.RELEASE}
    users = (entry for entry in entries if entry.key.kind == "user" and entry.key not in leaving)
    revocations: dict[Key, Removal] = {}
    for entry in users:
        if revocation := _revocation(remover, scope, entry):
            revocations[entry.key] = revocation
    # A revocation takes the place of any other removal of its user. So the user's ended claims stay until the next
    # apply releases them, and still say which task granted the groups.
    return [*revocations.values(), *(removal for removal in removals if removal.key not in revocations)]


def _revocation(remover: Remover, scope: ScopeClaims, entry: LedgerEntry) -> Removal | None:
    """Return the removal that takes the user of `entry` out of groups, or None.

    It starts from the groups that the user has gained, and drops each one that may be wanted or is not pyplay's.
    """
    if entry.ownership is Ownership.OBSERVED or entry.attributes is None or "groups" in entry.secret:
        return None
    granted = groups_of(entry.attributes) - groups_of(entry.original or {})
    if not granted:
        return None
    planned = _planned_claims(remover, scope, entry)
    granted -= _wanted(planned, granted)
    if not granted:
        return None
    conclusive = _conclusive_claims(scope, entry, planned, granted)
    if len(conclusive) < len(entry.claims):  # any other group may have come from one of the other tasks
        granted &= {group for claim in conclusive for group in watched_groups(claim.watched)}
        granted -= _wanted((claim for claim in entry.claims if claim not in conclusive), granted)
    if entry.ownership is Ownership.ADOPTED:  # only the groups that pyplay has added, not those that the user had
        undo_data = json.loads(remover.ledger.content(entry.kept) or "{}")
        granted &= groups_of(undo_data.get("altered", {}))
    if not granted or any(claim.lifecycle.get("destroy") is False for claim in entry.claims):
        return None
    # A removal is made in the name of one task: the one that had asked for most of these groups.
    claim = max(conclusive, key=lambda claim: len(granted & watched_groups(claim.watched)))
    ruling = scope.ruling(entry, claim)
    # A rule's `roll_back` options, which are for `pyplay undo`, would be used instead of the groups in `former`.
    rule = replace(remover.rule(entry, claim), roll_back={})
    why = ruling.reason if ruling else Reason.NOT_ASKED_FOR
    return Removal(
        entry=entry,
        claims=(claim,),
        disposition=Disposition.RESTORE,
        rule=rule,
        former={**entry.attributes, "groups": sorted(groups_of(entry.attributes) - granted)},
        advice=Advice(evidence=f"will be removed from {', '.join(sorted(granted))}; {why}"),
        revoked=tuple(sorted(granted)),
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
    """Return the recorded claims whose tasks are known to want no more than the `planned` claims show."""
    planned_tasks = {claim.claimant for claim in planned}

    def is_conclusive(claim: Claim) -> bool:
        if claim.claimant in planned_tasks:
            return scope.is_complete(entry, claim, groups)
        return scope.ends(entry, claim)

    return list(filter(is_conclusive, entry.claims))


def _wanted(claims: Iterable[Claim], groups: set[str]) -> set[str]:
    """Return those of `groups` that `claims` may want. That is all of them if a task sets or ignores `groups`."""
    wanted: set[str] = set()
    for claim in claims:
        if "groups" in claim.watched or {"groups", "all"}.intersection(claim.lifecycle.get("ignore_changes", ())):
            return groups
        wanted |= watched_groups(claim.watched)
    return wanted & groups


def is_still_revoked(removal: Removal, entry: LedgerEntry, run: str) -> bool:
    """Whether no task of the apply named `run` has asked for a group that `removal` revokes."""
    return not _wanted((claim for claim in entry.claims if claim.run == run), set(removal.revoked))
