"""One document per machine whose name now refers to another machine, with the entries that were set aside.

Its name is that scope, followed by a digest of the machine's record.
"""

from __future__ import annotations

from typing import Any, NamedTuple, override

from pyplay.base.source.shapes import is_map
from pyplay.ledger import machines
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.machines import MachineRecord
from pyplay.ledger.model import Document, Key, LedgerEntry
from pyplay.ledger.moves import move_entry
lazy from pyplay.ledger.store.sql import Ledger


class ReplacedMachine(NamedTuple):
    """The `record` and `entries` of a machine. An older document has no record; its name ends with the machine's id."""

    record: MachineRecord | None
    entries: list[LedgerEntry]


class _ReplacedMachineKind(DocumentKind[ReplacedMachine]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> ReplacedMachine:
        scope = Naming.HOST_AND_DIGEST.owner_of(name)[1]
        parts: Any = body if is_map(body) else {"machine": None, "entries": body or ()}
        rows = parts["entries"]
        entries = [ledger.codec.read_entry(Key(scope, kind, identity), entry) for kind, identity, entry in rows]
        return ReplacedMachine(parts["machine"], entries)

    @override
    def encode(self, value: ReplacedMachine, ledger: Ledger) -> object:
        if not value.entries:
            return None
        rows = [(entry.key.kind, *ledger.codec.entry(entry)) for entry in value.entries]
        return rows if value.record is None else {"machine": value.record, "entries": rows}

    @override
    def renamed(self, stored: Stored[ReplacedMachine], renaming: Renaming) -> Document:
        scope = Naming.HOST_AND_DIGEST.owner_of(stored.name)[1]
        record, entries = stored.value
        new_record = record and machines.renamed(record, scope, renaming.host(scope))
        return stored.changed_to(ReplacedMachine(new_record, [move_entry(entry, renaming.moves) for entry in entries]))


REPLACED_MACHINE = _ReplacedMachineKind("void", Naming.HOST_AND_DIGEST)
