"""One document per scope, with the record of its machine. `ledger.machines` has its type, and says how it is used."""

from typing import override

from pyplay.ledger import machines
from pyplay.ledger.kinds.base import JsonKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.machines import MachineRecord
from pyplay.ledger.model import Document


class _MachineKind(JsonKind[MachineRecord]):
    @override
    def renamed(self, stored: Stored[MachineRecord], renaming: Renaming) -> Document:
        return stored.changed_to(machines.renamed(stored.value, stored.name, renaming.host(stored.name)))

    @override
    def merged(self, older: Stored[MachineRecord], newer: Stored[MachineRecord]) -> Document:
        return newer.changed_to(machines.merged(older.value, newer.value))


MACHINE = _MachineKind("machine", Naming.HOST, missing={})
