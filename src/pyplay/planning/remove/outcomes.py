"""Update a plan and the ledger with the outcomes that hosts report for removals.

The ledger can only propose a removal; the host knows whether it is possible. It answers twice. The answer to the trial
in check mode corrects the plan (`apply_probe`): a file that somebody has edited is left in place, for example. The
answer to the real call decides what the ledger holds afterwards (`batch_of`).

A ledger entry has a *claim* for each task that manages its resource, and a removal drops the claims that have ended. If
the resource is kept because another one needs it, a new claim, the *heir*, ties it to that one.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.drift import groups_of
from pyplay.ledger.model import Key, LedgerEntry, Ownership, Transaction
from pyplay.planning.model.removals import Disposition, Removal, RemovalAnswer, Status
from pyplay.planning.remove.dispositions import hand_over, other_claims
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence


def dependents_named(removal: Removal, outcome: RemovalAnswer) -> list[Key]:
    """Return the keys of the resources that, according to the host, still need the resource of `removal`.

    The host gives only names. Each is of the same kind, as when a package needs a package, or is one of the
    `neighbours`: the managed resources that the host was told not to harm, such as the services when a package goes.
    """
    kinds = removal.neighbours.kinds
    return [Key(removal.key.scope, kinds.get(name, removal.key.kind), name) for name in outcome.needed_by]


def apply_probe(removal: Removal, outcome: RemovalAnswer, entries: Mapping[Key, LedgerEntry]) -> Removal:
    """Return `removal` updated with the `outcome` of trying it in check mode.

    `entries` are the entries that remain on the same machine. If the host declines, the resource is kept for one that
    needs it. Without such a one, it becomes a `FORGET`: it stays on the host, and leaves the ledger.
    """
    if outcome.status is Status.DONE:
        return replace(removal, reason=outcome.reason, diff=outcome.diff, contents=outcome.contents)
    if outcome.status is Status.GONE:
        reason = "it is already gone" if removal.disposition is Disposition.REMOVE else "there is nothing to restore"
        return replace(removal, disposition=Disposition.FORGET, reason=reason, gone=True)
    for key in dependents_named(removal, outcome):
        dependent = entries.get(key)
        if dependent is not None and dependent.claims:
            return hand_over(removal, dependent.key.id, dependent.claims[0].stack, outcome.reason)
        if key.id in removal.neighbours:  # it is managed, but by a new task, so it is not in the ledger yet
            return hand_over(removal, key.id, "", outcome.reason)
    return replace(
        removal,
        disposition=Disposition.FORGET if outcome.status is Status.LEFT else Disposition.FAIL,
        reason=outcome.reason,
    )


def without_claims(entry: LedgerEntry, removal: Removal) -> LedgerEntry:
    """Return `entry` as it is after `removal`. The caller deletes an entry that has no claims left.

    Three dispositions leave the host alone. `FORGET` drops the claims because pyplay gives the resource up, and
    `RELEASE` because another task manages it or it is absent. `KEEP` holds on to them, unless an heir replaces them.
    """
    if removal.disposition is Disposition.KEEP and removal.heir is None:
        return entry
    if removal.revoked:  # a user who has only left some groups
        groups = sorted(groups_of(entry.attributes or {}).difference(removal.revoked))
        return replace(entry, attributes={**(entry.attributes or {}), "groups": groups})
    claims = other_claims(entry, removal.claims)
    if removal.heir is not None and all(claim.claimant != removal.heir.claimant for claim in claims):
        claims += (removal.heir,)
    if removal.changes:  # nothing of pyplay's changes is left to undo
        return replace(
            entry, claims=claims, attributes=removal.former, ownership=Ownership.OBSERVED, original=None, kept=""
        )
    should_exist = removal.claim.present and entry.attributes is not None
    if removal.disposition is Disposition.RELEASE and should_exist and not claims:
        return entry  # the task that was to take it over did not run
    return replace(entry, claims=claims)


def batch_of(
    entries: Mapping[Key, LedgerEntry],
    completed: Sequence[tuple[Removal, RemovalAnswer]],
    update_entry: Callable[[LedgerEntry, Removal], LedgerEntry] = without_claims,
) -> Transaction:
    """Return the ledger writes that record the `completed` removals.

    `entries` are the current entries of the machine. `update_entry` returns an entry as it is after a removal.
    """
    after: dict[Key, LedgerEntry] = {}
    for removal, outcome in completed:
        # Removing a line changes its file's digest. The file's own entry must follow, or that would show as drift.
        if outcome.edited:
            path, old_digest, new_digest = outcome.edited
            key = Key(removal.key.scope, "path", path)
            file = after.get(key) or entries.get(key)
            if file is not None and file.attributes is not None and file.attributes.get("content") == old_digest:
                after[key] = replace(file, attributes={**file.attributes, "content": new_digest})
        if removal.key in entries:
            after[removal.key] = update_entry(after.get(removal.key, entries[removal.key]), removal)
    altered = [entry for key, entry in after.items() if entry != entries[key]]
    return Transaction(
        put=[entry for entry in altered if entry.claims], remove=[entry for entry in altered if not entry.claims]
    )
