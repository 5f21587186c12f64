"""One document per run that has read other sources than earlier runs, with the renewals that it has replaced."""

from collections.abc import Mapping
from typing import Any, override

from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.kinds.renewals import RENEWALS, Renewal, with_new_hosts
from pyplay.ledger.model import Document
lazy from pyplay.ledger.store.sql import Ledger

type ReplacedRenewals = Mapping[str, list[Renewal]]
"""By the name of the `RENEWALS` document that had them."""


class _SupersededKind(DocumentKind[ReplacedRenewals]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> ReplacedRenewals:
        return {origin: [*map(Renewal.of, renewals)] for origin, renewals in body.items()} if body else {}

    @override
    def encode(self, value: ReplacedRenewals, ledger: Ledger) -> object:
        return {origin: RENEWALS.encode(renewals, ledger) for origin, renewals in value.items()}

    @override
    def renamed(self, stored: Stored[ReplacedRenewals], renaming: Renaming) -> Document:
        renamed: dict[str, list[Renewal]] = {}
        for origin, renewals in stored.value.items():
            if new_origin := renaming.name(Naming.STACK_AND_HOST, origin):
                renamed.setdefault(new_origin, []).extend(with_new_hosts(renewals, renaming))
        return stored.changed_to(renamed)


SUPERSEDED = _SupersededKind("superseded")
