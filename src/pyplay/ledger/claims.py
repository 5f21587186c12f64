"""Update a ledger entry when a task reports what it did to the resource. All functions here are pure.

The first change decides the ownership. If a task finds `/etc/motd` with the mode that it asks for, the file is
observed. If it has to change the mode, the file is adopted, and the old mode is saved for a removal to restore. If it
has to create the file, the file is owned.

Drift is kept out of the saved state and the undo data, so that no prune or destroy restores it. So is a value that a
task has declared: if a file already matched its template, its old content is the playbook's own, such as a password
that has been rotated since. Only an undo restores that, from the record of the change.

The module also picks the claims that an undo needs, and has `ClaimIndex` for entries with very many claims.
"""

from __future__ import annotations

from collections import Counter
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.ledger.drift import EXISTS, NO_DIFF, drifted_attributes, groups_of, names_to_watch, watched_groups
from pyplay.ledger.model import (
    IDENTITY,
    LAYOUT,
    SECRET_TEXT,
    SELECTOR,
    WATCHES,
    ChangeRecord,
    Claim,
    Key,
    LedgerEntry,
    Observation,
    Ownership,
    Unreadable,
)
from pyplay.ledger.resources.bounds import merged_needs, merged_or_latest
from pyplay.ledger.resources.kept import without_keys
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import DIGESTS, FILE_CONTENT, Attributes, Change, Resource
from pyplay.ledger.resources.undo_data import UndoData

_MAX_SECRET_NAMES = 300
_TEXT_DATA = ("content", "written", "edits")  # the undo data with which a file's text is restored
MANY_CLAIMS = 16
"""An entry with more claims than this is worth an index."""


@dataclass(frozen=True, slots=True, kw_only=True)
class Report:
    """What one module call found or did to one resource. `blob` holds the call's arguments, encoded by `RowCodec`."""

    key: Key
    claim: Claim
    resource: Resource
    tainted: bool = False
    replaces: bool = False  # an apply has made the resource anew, or has reapplied it
    blob: bytes = b""
    observation: Observation | None = None  # see `ChangeRecord`


def own_attributes(attributes: Attributes | None) -> dict[str, Any] | None:
    """Return `attributes` without `FILE_CONTENT`.

    A resource that is part of a file, such as a line, reports the digest of the whole file under that name.
    """
    if attributes is None:
        return None
    return {name: value for name, value in attributes.items() if name != FILE_CONTENT}


def apply_report(entry: LedgerEntry | None, report: Report, run: str, order: int) -> LedgerEntry:
    """Return `entry` updated with `report`. The result equals `entry` if the report contains nothing new.

    `order` becomes the `Claim.order` of a new claim. In place of the claims of other tasks, `entry` may have only a
    summary of them (see `ClaimIndex.condense`).
    """
    resource = report.resource
    entry = entry or LedgerEntry(key=report.key, attributes=own_attributes(resource.before))
    declared = _declared_attributes(entry, resource)
    if entry.ended:
        entry = _claimed_again(entry, own_attributes(resource.before))
    if entry.ownership is Ownership.OWNED and entry.attributes is None and resource.before is not None:
        # The resource that pyplay created had disappeared, so someone else created the present one.
        entry = replace(entry, ownership=Ownership.OBSERVED, kept="")
    if entry.ownership is Ownership.OBSERVED and resource.changes:
        entry = _after_first_change(entry, report, run, declared)
    if entry.ownership is Ownership.ADOPTED and declared:
        entry = replace(entry, original=_without_declared(entry, resource, declared))
    has_new_files = resource.changes and kind_of(entry.key.kind).is_tree  # so its manifest is out of date
    return replace(
        entry,
        attributes=_updated_attributes(entry, report),
        needs=merged_needs(entry.needs, resource.needs),
        claims=_updated_claims(entry, report, run, order),
        tainted=report.tainted or (entry.tainted and not resource.changes),
        pending=False,
        accepted=False,
        override="" if resource.changes else entry.override,
        reading="" if has_new_files else entry.reading,
        secret=_secret_names(entry, resource),
        memberships=_memberships(entry, report) if entry.key.kind == "user" else (),
        run=run if resource.changes else entry.run,
    )


def declared_groups(user: LedgerEntry) -> set[str]:
    """Return the groups that tasks declare or have declared for `user`. Before ledger 11, only its claims had them."""
    watched = {name for claim in user.last_claims for name in claim.watched}
    return {*user.memberships, *watched_groups(watched)}


def _memberships(user: LedgerEntry, report: Report) -> tuple[str, ...]:
    """Return the new value of `user.memberships`. A group stays in it after its task has stopped declaring it."""
    resource, watched = report.resource, report.claim.watched
    if resource.after is None or "groups" in (*user.secret, *resource.secret):
        return ()
    current = groups_of(resource.after)
    declared = current if "groups" in watched else declared_groups(user) | watched_groups(watched)
    return tuple(sorted(declared & current))


def _claimed_again(entry: LedgerEntry, found: Attributes | None) -> LedgerEntry:
    """Return the entry of a left resource that a task manages again. One that has changed since starts afresh."""
    if _is_as_recorded(entry, found):
        return replace(entry, ended=())
    return LedgerEntry(key=entry.key, attributes=found, secret=entry.secret, version=entry.version, alias=entry.alias)


def _is_as_recorded(entry: LedgerEntry, found: Attributes | None) -> bool:
    recorded = entry.attributes or {}
    return found is not None and all(recorded.get(name, value) == value for name, value in found.items())


def _declared_attributes(entry: LedgerEntry, resource: Resource) -> set[str]:
    """Return the attributes that tasks have managed before the change `resource`. Those of `entry` are their values."""
    if not resource.changes or entry.accepted:  # the values of accepted drift, or of an import, are no task's
        return set()
    if entry.ended and not _is_as_recorded(entry, own_attributes(resource.before)):
        return set()
    watched = {name for claim in entry.last_claims if claim.present for name in claim.watched}
    return watched.intersection(entry.attributes or ()) - {"type"}


def _without_declared(entry: LedgerEntry, resource: Resource, declared: Collection[str]) -> Attributes | None:
    """Return the original state of `entry`, in which each value that was the playbook's own follows the change.

    A text that is to be restored keeps its own owner and mode, since it may be a secret.
    """
    original, recorded, after = entry.original, entry.attributes or {}, resource.after or {}
    if original is None:
        return None
    followed = {name: after[name] for name in declared if name in after and original.get(name) == recorded[name]}
    restores_text = {**original, **followed}.get("content") != {**recorded, **after}.get("content")
    return original if restores_text and entry.key.kind == "path" else {**original, **followed}


def _secret_names(entry: LedgerEntry, resource: Resource) -> tuple[str, ...]:
    """Return the new value of `entry.secret`. A name stays in it even if `resource` no longer has it as secret."""
    names = (*_still_secret(entry), *resource.secret)
    # A layout is a marker that says where the secrets are in the file's text.
    layouts = [name for name in names if name.startswith(LAYOUT)]
    secret = set(names).difference(layouts)
    if layouts and SECRET_TEXT in names:  # a file that has had a secret keeps its newest layout
        secret.add(layouts[-1])
    return tuple(sorted(secret))


def _still_secret(entry: LedgerEntry) -> Collection[str]:
    """Return the secret attributes of `entry`. If a host has invented very many, omit those that it no longer has."""
    if len(entry.secret) <= _MAX_SECRET_NAMES:
        return entry.secret
    names = {IDENTITY, SELECTOR, SECRET_TEXT, NO_DIFF, *DIGESTS, *(entry.attributes or ()), *(entry.original or ())}
    return names.intersection(entry.secret)


def _after_first_change(entry: LedgerEntry, report: Report, run: str, declared: set[str]) -> LedgerEntry:
    """Return `entry` with its ownership and original state set, now that pyplay has changed the resource.

    Drift is never part of the original state, because reverting the change would bring it back. An update or
    removal that only repairs drift leaves the resource observed. So does one that only alters `declared` attributes.
    """
    resource = report.resource
    before = own_attributes(resource.before)
    after = own_attributes(resource.after)
    # If several hosts share a delegate, one host may report the resource as existing before the host that created it
    # has reported. If all claims are from this run, pyplay therefore still counts as the creator.
    is_new = entry.attributes is None or all(claim.run == run for claim in entry.claims)
    if resource.change is Change.CREATE and is_new:
        return replace(entry, ownership=Ownership.OWNED)
    original = _without_drift(entry, before, after or {}, report.claim.watched)
    is_replaced = after is None or after.get("type") != (entry.attributes or {}).get("type")
    if (is_replaced or before is None) and not declared.isdisjoint(("content", "target")):
        return entry  # the whole file, link or line was the playbook's own
    if before is None or after is None:
        only_repairs = entry.attributes is None and before is not None
    else:
        changed = {name: value for name, value in after.items() if before.get(name) != value}
        # An observed file has an original state if tasks have edited its lines. A template that wipes those lines only
        # returns to that state.
        earlier_states = (original or {}, entry.original or {})
        undeclared = {name: value for name, value in changed.items() if name not in declared}
        only_repairs = bool(changed) and any(undeclared.items() <= state.items() for state in earlier_states)
    if only_repairs:
        return entry
    return replace(entry, ownership=Ownership.ADOPTED, original=original)


def _without_drift(
    entry: LedgerEntry, before: Attributes | None, after: Attributes, watched: Collection[str]
) -> Mapping[str, Any] | None:
    """Return the state `before` a change, with the recorded values instead of those that have drifted.

    A drifted value stays if the task now asks for it, that is, if it is `watched` and is the same `after` the change.
    """
    recorded = entry.attributes
    if before is None:
        return recorded
    if recorded is None:
        return before
    drifted = [
        name for name in drifted_attributes(entry, before) if name not in watched or after.get(name) != before[name]
    ]
    if "type" in drifted:
        return recorded
    original = {**before, **{name: recorded[name] for name in drifted}}
    all_watched = {name for claim in entry.claims for name in claim.watched}
    if "groups" in drifted and "groups" not in all_watched:  # groups that no task appends may change freely
        original["groups"] = sorted(groups_of(before) | (watched_groups(all_watched) & groups_of(recorded)))
    return original


def undo_data_without_drift(previous: LedgerEntry, resource: Resource, older: UndoData) -> UndoData:
    """Return the undo data of a change to an adopted resource, without drift and the playbook's own earlier text.

    `previous` is the entry before the change, and `older` is its undo data.
    """
    kept = resource.undo_data.copy()
    recorded = previous.attributes
    if recorded is None:
        return kept
    # Unless pyplay has overwritten other text before, the text that a task has declared is all that was there.
    if "content" in _declared_attributes(previous, resource) and older.keys().isdisjoint(_TEXT_DATA):
        kept = without_keys(kept, _TEXT_DATA)
    drifted = set(drifted_attributes(previous, own_attributes(resource.before)))
    if "live" in drifted:  # the running value of a kernel parameter
        kept["live"] = recorded["live"]
    if drifted & {EXISTS, "type", "content", "value"}:
        kept.pop("edits", None)
        if "written" in kept and "content" in recorded:
            kept["content"] = False  # the host no longer had the recorded content, so it could not be saved
            if kept["written"] == recorded["content"] and "content" not in older:
                del kept["content"], kept["written"]
    return kept


def _updated_attributes(entry: LedgerEntry, report: Report) -> Mapping[str, Any] | None:
    resource = report.resource
    after = own_attributes(resource.after)
    # Nothing recorded is merged in if the resource is gone, is new, or was made anew.
    if after is None or entry.attributes is None or resource.change not in (Change.NONE, Change.UPDATE):
        return after
    if after.get("type") != entry.attributes.get("type"):
        return after
    before = resource.before or {}
    # Update only the attributes that this claim manages or changed. A change to any other attribute must remain visible
    # as drift.
    managed = {
        name: value for name, value in after.items() if name in report.claim.watched or value != before.get(name)
    }
    if appended := watched_groups(report.claim.watched):
        # Leave out the groups that someone else has added, or reverting the user would take them away.
        managed["groups"] = sorted(groups_of(entry.attributes) | (appended & groups_of(after)))
    # A value that was lost with the key is read anew. Content is not, because pyplay may not have written it.
    lost = {name for name, value in entry.attributes.items() if isinstance(value, Unreadable) and name != "content"}
    read_anew = {name: after[name] for name in lost & after.keys()}
    merged = {**after, **entry.attributes, **read_anew, **managed}
    if merged == after:
        return merged
    return merged_or_latest(merged, after)


def _updated_claims(entry: LedgerEntry, report: Report, run: str, order: int) -> tuple[Claim, ...]:
    """Return the entry's claims with the reported claim added or updated. The most recent claim comes last."""
    claimant = report.claim.claimant
    old = next((claim for claim in entry.claims if claim.claimant == claimant), None)
    new = _keep_protection(report.claim, old)
    new = _keep_triggers(new, old)
    if old and not report.resource.changes and old == replace(new, order=old.order, run=old.run):
        return entry.claims
    others = (claim for claim in entry.claims if claim is not old)
    return (*others, replace(new, order=old.order if old else order, run=run))


def _keep_protection(claim: Claim, old: Claim | None) -> Claim:
    """Return `claim` with the `prevent_destroy` of the `old` claim, unless `claim` sets that rule itself.

    Deleting the rule from a task must not lift the protection. Only `prevent_destroy: false` does.
    """
    if old is None or not old.lifecycle.get("prevent_destroy"):
        return claim
    return replace(claim, lifecycle={"prevent_destroy": True, "place": old.lifecycle.get("place"), **claim.lifecycle})


def _keep_triggers(claim: Claim, old: Claim | None) -> Claim:
    """Return `claim` with the `replace_triggered_by` of the `old` claim, if its own run could not resolve that rule."""
    is_unresolved = WATCHES in claim.lifecycle and claim.lifecycle[WATCHES] is None
    if not is_unresolved:
        return claim
    recorded: list[Any] = old.lifecycle.get(WATCHES, []) if old else []
    return replace(claim, lifecycle={**claim.lifecycle, WATCHES: recorded})


def only_claimant(entry: LedgerEntry, claim: Claim) -> LedgerEntry:
    """Return `entry` with only the claim from the same task, host and loop item as `claim`."""
    return replace(entry, claims=tuple(other for other in entry.claims if other.claimant == claim.claimant))


def displaced_by(entry: LedgerEntry, claim: Claim) -> LedgerEntry:
    """Return `entry` with only the claims that an undo must bring back after `claim` has changed the resource.

    That is the earlier claim of the same task. A task without one may have replaced other tasks, whose claims then
    end. So all claims of its stack and host are returned.
    """
    own = only_claimant(entry, claim)
    if own.claims:
        return own
    others = (other for other in entry.claims if (other.stack, other.host) == (claim.stack, claim.host))
    return replace(entry, claims=tuple(others))


def record_of_claims(entry: LedgerEntry, claims: tuple[Claim, ...], run: str) -> ChangeRecord:
    """Return the record from which an undo brings back `claims` of `entry`, or its `ended` ones."""
    former = LedgerEntry(key=entry.key, claims=claims, ended=entry.ended, secret=entry.secret, run=run)
    return ChangeRecord(change=Change.NONE, entry=replace(former, alias=entry.alias), before={})


def by_claimant(entries: Iterable[LedgerEntry]) -> dict[tuple[str, ...], list[LedgerEntry]]:
    """Return the entries of the existing resources that each task or loop item names, by `Claim.claimant`."""
    claimed: dict[tuple[str, ...], list[LedgerEntry]] = {}
    for entry in entries:
        if entry.attributes is None:
            continue
        for claim in entry.claims:
            if claim.present and not claim.implied:
                claimed.setdefault(claim.claimant, []).append(entry)
    return claimed


class ClaimIndex:
    """The `claims` of one entry, in order.

    A loop that edits one file makes a claim per item. The index saves going through thousands of them for each report.
    """

    def __init__(self, claims: Iterable[Claim]) -> None:
        self._claims: dict[object, Claim] = {}
        self._watched = Counter[str]()  # how many claims manage each attribute
        self._runs = Counter[str]()  # how many claims each run has written
        for number, claim in enumerate(claims):
            key = claim.claimant
            if key in self._claims:  # claims that cannot be decrypted may look as if they had the same claimant
                key = number
            self._claims[key] = claim
            self._count(claim, 1)

    @property
    def claims(self) -> tuple[Claim, ...]:
        """All claims."""
        return tuple(self._claims.values())

    def condense(self, entry: LedgerEntry, claimant: tuple[str, ...] = ()) -> LedgerEntry:
        """Return `entry` with only the claim of `claimant`, and a summary of all others.

        The summary is a made-up claim. It says all that `apply_report` asks about the others: which attributes any
        claim manages, and whether all claims are from one run.
        """
        watched = tuple(name for name in names_to_watch(entry.attributes or {}) if self._watched[name])
        run = next(iter(self._runs)) if len(self._runs) == 1 else ""
        others = Claim(stack="", host="", address="", watched=watched, run=run)
        own = self._claims.get(claimant)
        return replace(entry, claims=(others, own or others))

    def update(self, entry: LedgerEntry, claimant: tuple[str, ...]) -> None:
        """Take over the claim of `claimant` from a condensed `entry`. If it has changed, it becomes the last."""
        old = self._claims.get(claimant)
        new = next(claim for claim in entry.claims if claim.claimant == claimant)
        if new is old:
            return
        if old is not None:
            self._count(self._claims.pop(claimant), -1)
        self._claims[claimant] = new
        self._count(new, 1)

    def _count(self, claim: Claim, amount: int) -> None:
        for name in claim.watched:
            self._watched[name] += amount
        self._runs[claim.run] += amount
        if not self._runs[claim.run]:
            del self._runs[claim.run]
