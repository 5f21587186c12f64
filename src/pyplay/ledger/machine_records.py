"""Record which machine each host name refers to, by the rules of `ledger.machines`.

When a name starts to refer to another machine, its entries are set aside.
"""

from collections.abc import Iterable, Mapping

from pyplay.ledger.kinds.host_record import HOST
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.renaming import stack_and_host
from pyplay.ledger.kinds.replaced_machine import REPLACED_MACHINE, ReplacedMachine
from pyplay.ledger.locks import now
from pyplay.ledger.machines import Machine, MachineRecord, belongs_to, digest_of, is_other_machine, is_proven, updated
from pyplay.ledger.model import ACTION, LedgerEntry, Transaction
from pyplay.ledger.prefetch import with_documents
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.store.sql import Ledger


def admitted(ledger: Ledger, reports: Iterable[Report]) -> list[Report]:
    """Return those of `reports` that come from the machine which the ledger has under their name.

    The report of an action is only listed, and never acted on, so its machine need not be known.
    """
    all_reports = list(reports)
    known = {name: MACHINE.read(ledger, name) for name in {report.claim.machine for report in all_reports}}
    return [
        each for each in all_reports if each.key.kind == ACTION or belongs_to(known[each.claim.machine], each.claim)
    ]


def recording_transaction(ledger: Ledger, machines: Mapping[str, Machine], *, replaces: bool = True) -> Transaction:
    """Return the ledger writes that record these machine identities. A machine that is not proven is left out.

    If `replaces` is true and a machine was replaced, its entries are set aside. They are restored if the name refers to
    that machine again.
    """
    transaction = Transaction()
    records = with_documents(ledger, MACHINE, machines)
    for scope, seen in machines.items():
        if "anchors" not in seen:  # from an older plan file
            continue
        known = MACHINE.stored(records, scope)
        if is_proven(known.value, seen):
            known.write(updated(known.value, seen), transaction)
        elif replaces and is_other_machine(known.value, seen):
            earlier_record = _swap_entries(ledger, scope, known.value, seen, transaction)
            _mark_rebuilt(ledger, scope, transaction)
            known.write(updated(earlier_record, seen), transaction)
    return transaction


def _swap_entries(
    ledger: Ledger, scope: str, known: MachineRecord, seen: Machine, transaction: Transaction
) -> MachineRecord | None:
    """Set aside the entries of `known`. If entries were set aside for `seen`, restore them and return their record."""
    entries = list(ledger.entries(scope).values())
    transaction.remove.extend([*entries, INTENT.stored(ledger, scope).document])
    if entries:
        stored = REPLACED_MACHINE.stored(ledger, f"{scope} {digest_of('record', sorted(known.items()))}")
        transaction.put.append(stored.with_value(ReplacedMachine(known, entries)))
    for stored in REPLACED_MACHINE.all_stored(ledger, f"{scope} "):
        name, _, suffix = stored.name.rpartition(" ")
        if name != scope:
            continue
        record = stored.value.record
        if record is None:  # an older document is named after the machine id or the host key
            record = MachineRecord(id=suffix or "?") if seen["id"] else MachineRecord(host_key=suffix or "?")
        if is_proven(record, seen):
            transaction.remove.append(stored.document)
            transaction.put.extend(stored.value.entries)
            return record
    return None


def _mark_rebuilt(ledger: Ledger, scope: str, transaction: Transaction) -> None:
    """Record which stacks must still run on the new machine. `transaction` has swapped the entries of `scope`."""
    entries = (row for row in transaction.put if isinstance(row, LedgerEntry) and row.key.scope == scope)
    restored = {claim.stack for entry in entries for claim in entry.claims}
    set_aside = {claim.stack for entry in ledger.entries(scope).values() for claim in entry.claims}
    for stack in sorted(restored | set_aside):
        stored = HOST.stored(ledger, stack_and_host(stack, scope))
        stored.write(stored.value._replace(rebuilt_since="" if stack in restored else now()), transaction)
