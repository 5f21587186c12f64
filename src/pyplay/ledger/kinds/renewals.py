"""One document per stack and scope, with the read records of its claims. See `recording.controller.read_records`."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, NamedTuple, override

from pyplay.ledger.checkout import Checkout
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import Document
lazy from pyplay.ledger.store.sql import Ledger


class Renewal(NamedTuple):
    """What the `run` from `checkout` had read for `host` when it declared some claims.

    Attributes:
        claims: The `Claim.order` of each of those claims.
        reads: The name of a `READS` document.
        tasks: The name of a `TASKS` document.
        regrouped: Whether a task such as `add_host` may have changed the groups. Ledger 9 does not say.
    """

    run: str
    checkout: Checkout
    host: str
    claims: list[int]
    reads: str
    tasks: str
    regrouped: bool = True

    @classmethod
    def of(cls, fields: Any) -> Renewal:
        """Return the renewal with these stored `fields`."""
        return cls(**fields)._replace(checkout=Checkout(*fields["checkout"]))


def claims_of(renewals: Iterable[Renewal]) -> set[int]:
    """Return the claims of all `renewals`."""
    return {order for renewal in renewals for order in renewal.claims}


def restricted_to(renewals: Iterable[Renewal], claims: set[int]) -> list[Renewal]:
    """Return those of `renewals` that have one of `claims`, without their other claims."""
    restricted = (renewal._replace(claims=sorted(claims.intersection(renewal.claims))) for renewal in renewals)
    return [renewal for renewal in restricted if renewal.claims]


def with_new_hosts(renewals: Iterable[Renewal], renaming: Renaming) -> list[Renewal]:
    """Return `renewals` with the new names of their hosts."""
    return [renewal._replace(host=renaming.host(renewal.host)) for renewal in renewals]


class _RenewalsKind(DocumentKind[list[Renewal]]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> list[Renewal]:
        return [*map(Renewal.of, body or ())]

    @override
    def encode(self, value: list[Renewal], ledger: Ledger) -> object:
        return [renewal._asdict() for renewal in value]

    @override
    def renamed(self, stored: Stored[list[Renewal]], renaming: Renaming) -> Document:
        return stored.changed_to(with_new_hosts(stored.value, renaming))

    @override
    def merged(self, older: Stored[list[Renewal]], newer: Stored[list[Renewal]]) -> Document:
        return newer.changed_to(older.value + newer.value)


RENEWALS = _RenewalsKind("renewals", Naming.STACK_AND_HOST)
