"""One document per stack and host, with its pending work. See `recording.controller.pending_work`.

It is separate from the host's record, because many tasks rewrite it.
"""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any, NamedTuple, override

from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming
from pyplay.ledger.model import Document
lazy from pyplay.ledger.store.sql import Ledger


class WorkKey(NamedTuple):
    """The `key` of a `PendingWork`, and the `marks` that say on which host it is pending.

    Several inventories may have a host of the same name (see `HostIdentities.owes`). There are no marks before schema
    5.
    """

    key: str
    marks: str


type PendingValues = Mapping[WorkKey, str]
"""The `value` of each `PendingWork`."""


class _PendingKind(DocumentKind[PendingValues]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> PendingValues:
        return {_work_key(text): value for text, value in body.items()} if body else {}

    @override
    def encode(self, value: PendingValues, ledger: Ledger) -> object:
        return {f"{key}\n{marks}" if marks else key: text for (key, marks), text in value.items()} or None

    @override
    def merged(self, older: Stored[PendingValues], newer: Stored[PendingValues]) -> Document:
        return newer.changed_to({**older.value, **newer.value})


def _work_key(text: str) -> WorkKey:
    key, _, marks = text.partition("\n")
    return WorkKey(key, marks)


PENDING = _PendingKind("owed", Naming.STACK_DIGEST_AND_HOST)
