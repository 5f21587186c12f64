"""Update a plan and the ledger with the outcomes that hosts report for removals.

The ledger can only propose a removal; the host knows whether it is possible. It answers twice. The answer to the trial
in check mode corrects the plan (`apply_probe`): a file that somebody has edited is left in place, for example. The
answer to the real call decides what the ledger holds afterwards (`transaction_of`). In between, `save_changes` records
what `pyplay undo` needs.

A removal drops the claims that have ended. If the resource is kept because another one needs it, it gets a new claim
that ties it to that one.
"""

from collections.abc import Callable, Iterable, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.claims import own_attributes, record_of_claims
from pyplay.ledger.drift import groups_of
from pyplay.ledger.model import ChangeRecord, Key, LedgerEntry, Ownership, Transaction
from pyplay.ledger.resources.model import DIGESTS, Change, Resource
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.ledger.writer import store_undo_data
from pyplay.state.plan.model.removals import NO_LONGER_EXISTS, Disposition, Obstacle, Removal, RemovalAnswer, Status
from pyplay.state.removal.common.dispositions import (
    FORCE,
    WITH_DATA,
    can_be_forced,
    keep_for,
    left_in_place,
    other_claims,
)
lazy from pyplay.ledger.store.sql import Ledger

UNREACHABLE = "the host is unreachable"
"""The reason of a removal that has failed because of that."""


def dependents_named(removal: Removal, outcome: RemovalAnswer) -> list[Key]:
    """Return the keys of the resources that, according to the host, still need the resource of `removal`.

    The host gives only names. Each is one of the managed resources that the host was told to preserve, such as a
    service when a package goes, or else is of the same kind, as when a package needs a package.
    """
    kinds = removal.preserved.kinds
    return [Key(removal.key.scope, kinds.get(name, removal.key.kind), name) for name in outcome.needed_by]


def apply_probe(removal: Removal, outcome: RemovalAnswer, entries: Mapping[Key, LedgerEntry]) -> Removal:
    """Return `removal` updated with the `outcome` of trying it in check mode.

    `entries` are the entries that remain on the same machine. If the host declines, the resource is kept for one that
    needs it. Otherwise it is left on the host without a task. If the trial has had an error, the removal fails.
    """
    if outcome.status is Status.DONE:
        removal = removal.with_probe(diff=outcome.diff, contents=outcome.contents, may_lock_out=outcome.may_lock_out)
        return replace(removal.with_probe(links=outcome.links), reason=outcome.reason, loss=outcome.loss)
    if outcome.status is Status.GONE:
        reason = NO_LONGER_EXISTS if removal.disposition is Disposition.REMOVE else "there is nothing to restore"
        return replace(removal, disposition=Disposition.FORGET, reason=reason, gone=True)
    for key in dependents_named(removal, outcome):
        dependent = entries.get(key)
        if dependent is not None and dependent.claims:
            return keep_for(removal, dependent.key.id, dependent.claims[0].stack, outcome.reason)
        if key.id in removal.preserved:  # it is managed, but by a new task, so it is not in the ledger yet
            return keep_for(removal, key.id, "", outcome.reason)
    if outcome.status is Status.LEFT:
        return left_in_place(removal, outcome.reason, _options_to_override(outcome, removal))
    failed = replace(removal, disposition=Disposition.FAIL, reason=outcome.reason)
    return failed.with_probe(is_refused=outcome.obstacle is Obstacle.REFUSED)


def _options_to_override(outcome: RemovalAnswer, removal: Removal) -> tuple[str, ...] | None:
    """Return the options with which `destroy --only` removes what pyplay has made, in spite of `outcome`."""
    if removal.entry.ownership is not Ownership.OWNED or not can_be_forced(removal):
        return None
    if outcome.obstacle is Obstacle.DATA:
        return WITH_DATA, FORCE
    if outcome.obstacle is Obstacle.CHANGED and not removal.force:
        return (WITH_DATA, FORCE) if removal.rule.data else (FORCE,)
    return None


def without_claims(entry: LedgerEntry, removal: Removal) -> LedgerEntry:
    """Return `entry` as it is after `removal`. The caller deletes an entry that has neither claims nor ended claims.

    REMOVE, RESTORE   The claims go, and the entry describes the resource as it was before pyplay.
    FORGET            The claims go. If the resource is still on its host, they are kept as `ended`, and it is left.
    RELEASE           The claims go, because another task manages the resource now, or it does not exist.
    KEEP              The claims stay, unless the removal has a new claim to replace them.
    """
    if removal.disposition is Disposition.KEEP and removal.new_claim is None:
        return entry
    if removal.revoked:  # a user who has only left some groups
        groups = sorted(groups_of(entry.attributes or {}).difference(removal.revoked))
        memberships = tuple(group for group in entry.memberships if group not in removal.revoked)
        return replace(entry, attributes={**(entry.attributes or {}), "groups": groups}, memberships=memberships)
    claims = other_claims(entry, removal.claims)
    if removal.new_claim is not None and all(claim.claimant != removal.new_claim.claimant for claim in claims):
        claims += (removal.new_claim,)
    if removal.disposition is not Disposition.RELEASE:
        is_left = removal.remains and not claims
        entry = replace(entry, ended=removal.claims if is_left else ())
    if removal.changes:  # nothing of pyplay's changes is left to undo
        return replace(
            entry, claims=claims, attributes=removal.former, ownership=Ownership.OBSERVED, original=None, kept=""
        )
    # Without any claim, an existing resource would drop out of the ledger, so a `RELEASE` never takes the last.
    should_exist = removal.claim.present and entry.attributes is not None
    if removal.disposition is Disposition.RELEASE and should_exist and not claims:
        return entry  # the task that was to take it over did not run
    return replace(entry, claims=claims)


def transaction_of(
    entries: Mapping[Key, LedgerEntry],
    completed: Sequence[tuple[Removal, RemovalAnswer]],
    run: str,
    update_entry: Callable[[LedgerEntry, Removal], LedgerEntry] = without_claims,
) -> Transaction:
    """Return the ledger writes that record the `completed` removals.

    `entries` are the current entries of the machine. `update_entry` returns an entry as it is after a removal.
    The removals are recorded as changes of `run`, so that it can be undone. For those of an undo, `run` is empty.
    """
    after: dict[Key, LedgerEntry] = {}
    records: list[ChangeRecord] = []
    for removal, outcome in completed:
        if run and removal.stops_managing:
            records.append(_record_of(removal, run))
        # Removing a line changes its file's digest. The file's own entry must follow, or that would show as drift.
        if outcome.edited:
            path, old_digest, new_digest = outcome.edited
            key = Key(removal.key.scope, "path", path)
            file = after.get(key) or entries.get(key)
            if file is not None and file.attributes is not None and file.attributes.get("content") == old_digest:
                after[key] = replace(file, attributes={**file.attributes, "content": new_digest})
        # Only a resource that an undo recreates gets a new entry.
        if removal.key not in entries and not removal.returns:
            continue
        current = after.get(removal.key) or entries.get(removal.key) or LedgerEntry(key=removal.key)
        entry = update_entry(current, removal)
        after[removal.key] = replace(entry, run=run) if run and removal.changes else entry
        if run and not removal.stops_managing:
            # At most some claims are dropped. They are recorded, so that an undo of the run restores them.
            dropped = other_claims(current, entry.claims)
            if dropped and entry.last_claims:
                records.append(record_of_claims(current, dropped, run))
            elif dropped:  # the entry goes with them
                records.append(_record_of(removal, run))
    altered = [entry for key, entry in after.items() if entry != entries.get(key)]
    return Transaction(
        put=[entry for entry in altered if entry.last_claims],
        remove=[entry for entry in altered if not entry.last_claims and entry.key in entries],
        changes=records,
    )


def _record_of(removal: Removal, run: str) -> ChangeRecord:
    """Return the record from which an undo restores the ledger's entry after `removal`.

    It has `Change.NONE`. The record from which the resource itself is restored is written by `save_changes`.
    """
    entry = replace(removal.entry, claims=(removal.claim,), attributes=None, original=None, kept="", run=run)
    return ChangeRecord(change=Change.NONE, entry=entry, previous=removal.entry, is_removal=True)


def save_changes(ledger: Ledger, run: str, route: JsonObject, changes: Iterable[tuple[Removal, Resource]]) -> None:
    """Record what removals are about to do over `route`, as changes of `run`. Raises LedgerError.

    This comes first, so that neither Ctrl-C nor a crash loses what has been removed.
    """
    transaction = Transaction(durable=True)
    for removal, resource in changes:
        claim = replace(removal.claim, route=route)
        record = _record_of(removal, run)
        before = own_attributes(resource.before) or {}
        after = own_attributes(resource.after)
        secret = tuple(sorted({*removal.entry.secret, *DIGESTS.intersection(before)}))
        # A user other than root could forge the undo data, so note who has reported it (see `trust`).
        reporter: UndoData = {"users": [claim.limited_user]} if claim.limited_user else {}
        undo_data_digest = store_undo_data(ledger.codec, resource.undo_data | reporter, secret, transaction)
        entry = replace(record.entry, claims=(claim,), attributes=after, secret=secret)
        change = Change.REMOVE if after is None else Change.UPDATE
        transaction.changes.append(replace(record, change=change, entry=entry, before=before, kept=undo_data_digest))
    ledger.write(transaction)
