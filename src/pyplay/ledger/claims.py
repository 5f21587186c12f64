"""Pure functions that update an entry when a task reports on its resource."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.ledger.model import Claim, Entry, Key, Ownership
from pyplay.resources.model import FILE_CONTENT, Change, Resource
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Mapping


@dataclass(frozen=True, slots=True, kw_only=True)
class Report:
    """What one call found or did to one resource. `blob` holds the claim's arguments, sealed."""

    key: Key
    claim: Claim
    resource: Resource
    tainted: bool = False
    blob: bytes = b""


def own_attributes(attributes: Mapping[str, Any] | None) -> dict[str, Any] | None:
    """Return the attributes that belong to the resource itself."""
    return None if attributes is None else {name: value for name, value in attributes.items() if name != FILE_CONTENT}


def recorded(entry: Entry | None, report: Report, run: str, order: int) -> Entry:
    """Return `entry` updated by `report`; it is equal if nothing is new. A new claim gets `order`."""
    resource = report.resource
    entry = entry or Entry(key=report.key, attributes=own_attributes(resource.before))
    if entry.ownership is Ownership.OWNED and entry.attributes is None and resource.before is not None:
        entry = replace(entry, ownership=Ownership.OBSERVED, kept="")  # ours was gone: pyplay did not create this one
    if entry.ownership is Ownership.OBSERVED and resource.changes:
        entry = _first_changed(entry, resource, run)
    return replace(
        entry,
        attributes=_attributes(entry, report),
        needs=tuple(dict.fromkeys((*entry.needs, *resource.needs))),
        claims=_claims(entry, report, run, order),
        tainted=report.tainted or (entry.tainted and not resource.changes),
        pending=False,
        accepted=False,
        secret=tuple(sorted({*entry.secret, *resource.secret})),
        run=run if resource.changes else entry.run,
    )


def _first_changed(entry: Entry, resource: Resource, run: str) -> Entry:
    if resource.change is not Change.CREATE:
        return replace(entry, ownership=Ownership.ADOPTED, original=own_attributes(resource.before))
    # Hosts that share a delegate may report that it exists before its creator reports.
    if entry.attributes is None or all(claim.run == run for claim in entry.claims):
        return replace(entry, ownership=Ownership.OWNED)
    return replace(entry, ownership=Ownership.ADOPTED, original=entry.attributes)  # it is only put back


def _attributes(entry: Entry, report: Report) -> Mapping[str, Any] | None:
    resource, after = report.resource, own_attributes(report.resource.after)
    if after is None or entry.attributes is None or resource.change not in (Change.NONE, Change.UPDATE):
        return after
    if after.get("type") != entry.attributes.get("type"):
        return after
    before = resource.before or {}
    # An outside change to an attribute that this claim does not manage is still drift for the other claims.
    ours = {name: value for name, value in after.items() if name in report.claim.watched or value != before.get(name)}
    return {**after, **entry.attributes, **ours}


def _claims(entry: Entry, report: Report, run: str, order: int) -> tuple[Claim, ...]:
    """Return the claims including the reported one. The claim that last determined the state comes last."""
    claimant = report.claim.claimant
    old = next((claim for claim in entry.claims if claim.claimant == claimant), None)
    new = _still_protected(report.claim, old)
    if old and not report.resource.changes and old == replace(new, order=old.order, run=old.run):
        return entry.claims
    others = (claim for claim in entry.claims if claim is not old)
    return (*others, replace(new, order=old.order if old else order, run=run))


def _still_protected(claim: Claim, old: Claim | None) -> Claim:
    """Return `claim` with the `prevent_destroy` of `old`, unless it sets the rule: leaving it out does not lift it."""
    if old is None or not old.lifecycle.get("prevent_destroy"):
        return claim
    return replace(claim, lifecycle={"prevent_destroy": True, "place": old.lifecycle.get("place"), **claim.lifecycle})


def only_claimant(entry: Entry, claim: Claim) -> Entry:
    """Return `entry` without the claims of other claimants."""
    return replace(entry, claims=tuple(each for each in entry.claims if each.claimant == claim.claimant))
