"""Hand the resources of a host over to the application that the host has moved to.

The new application's apply adds its own claims to the ledger. The handover then drops the old application's claims on
the same resources. It changes no host, and what only the old application managed stays with that application.
"""

from __future__ import annotations

from collections import defaultdict
from functools import cache, partial
from typing import TYPE_CHECKING

from pyplay.ledger.documents import update
from pyplay.ledger.locks import Locks, scope_lock
from pyplay.ledger.model import Transaction
from pyplay.playset.sync.store import is_released, stored_member
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Collection

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.playset.rollout.state import Rollout

_LOCK_SECONDS = 30


def departures(ledger: Ledger, playset: str, rollout: Rollout | None = None) -> Callable[[Claim], bool]:
    """Return a test of whether a claim belongs to an application of `playset` that has given up the claim's host.

    The applications are those of `rollout` if it is given, and otherwise those in the ledger.
    """

    @cache
    def kept_hosts(name: str) -> Collection[str] | None:
        member = rollout.members.get(name) if rollout else stored_member(ledger, playset, name)
        if member is None:
            return () if is_released(ledger, playset, name) else None
        return () if member.removal else frozenset(member.target.hosts)

    return lambda claim: (hosts := kept_hosts(claim.stack)) is not None and claim.host not in hosts


def hand_over(
    ledger: Ledger, name: str, scopes: Collection[str], has_left: Callable[[Claim], bool]
) -> dict[str, list[str]]:
    """Leave the resources that the application `name` manages in `scopes` to it alone. Raises LedgerError.

    `has_left` selects the claims to drop. Returns the hosts that each other application has handed over.
    """
    hosts: defaultdict[str, set[str]] = defaultdict(set)

    def batch(scope: str) -> Transaction:
        entries = ledger.entries(scope)
        own = {key.id for key, entry in entries.items() if _is_managed_by(entry, name)}
        changed: list[LedgerEntry] = []
        for key, entry in entries.items():
            given = [
                claim
                for claim in entry.claims
                if claim.stack != name and (key.id in own or not own.isdisjoint(claim.along)) and has_left(claim)
            ]
            for claim in given:
                hosts[claim.stack].add(claim.host)
            # A host reports a package's dependencies only once, so the new application inherits those claims.
            inherited = [replace(claim, stack=name) for claim in given if key.id not in own]
            claims = {claim.claimant: claim for claim in (*inherited, *entry.claims) if claim not in given}
            changed += [replace(entry, claims=tuple(claims.values()))] if given else []
        return Transaction(put=[*changed], durable=True)

    if scopes:
        with Locks(ledger, "playset handover", timeout=_LOCK_SECONDS) as locks:
            locks.take([scope_lock(scope) for scope in scopes])
            for scope in scopes:
                update(ledger, partial(batch, scope))
    return {other: sorted(names) for other, names in sorted(hosts.items())}


def left_behind(ledger: Ledger, stack: str, scopes: Collection[str], hosts: Collection[str]) -> list[str]:
    """Return the resources in `scopes` that the application `stack` still manages for `hosts`."""
    return sorted(
        {
            f"{entry.shown.kind}:{entry.shown.identity}"
            for scope in scopes
            for entry in ledger.entries(scope).values()
            for claim in entry.claims
            if claim.stack == stack and claim.host in hosts and claim.present and not claim.implied
        }
    )


def _is_managed_by(entry: LedgerEntry, stack: str) -> bool:
    return any(claim.stack == stack and not claim.implied for claim in entry.claims)
