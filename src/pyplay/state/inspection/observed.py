"""Select and forget the files that changed while commands ran (`ledger.observed_files`)."""

from collections.abc import Collection

from pyplay.ledger.documents import update
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.observed import OBSERVED, ObservedFile
from pyplay.ledger.machines import bindings_of
from pyplay.ledger.model import CONTROLLER, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import with_documents
lazy from pyplay.ledger.store.sql import Ledger


def observed_by_machine(ledger: Ledger, stack: str | None, hosts: Collection[str]) -> dict[str, list[ObservedFile]]:
    """Return the observed files of `stack`, or of all stacks, that the tasks of `hosts` have left on those hosts."""
    machines = [name for name in OBSERVED.names(ledger) if name in hosts or name == CONTROLLER]
    view = with_documents(with_documents(ledger, MACHINE, machines), OBSERVED, machines)
    by_machine: dict[str, list[ObservedFile]] = {}
    for machine in machines:
        bindings = bindings_of(MACHINE.read(view, machine))  # a rebuilt host has others
        files = ObservedFiles(view, machine).files.values()
        selected = [file for file in files if stack in (None, file.stack) and file.host in hosts]
        if current := [file for file in selected if file.binding in bindings]:
            by_machine[machine] = current
    return by_machine


def forget_files(ledger: Ledger, files: Collection[tuple[str, str]]) -> None:
    """Drop `files`, which are pairs of a machine and a path. Raises LedgerError."""

    def transaction() -> Transaction:
        changes = Transaction()
        for machine in {machine for machine, _ in files}:
            recorded = ObservedFiles(ledger, machine)
            recorded.drop(lambda file, machine=machine: (machine, file.path) in files)
            changes.put.extend(recorded.documents())
        return changes

    if files:
        update(ledger, transaction)


def forget_observed(ledger: Ledger, stack: str, hosts: Collection[str]) -> None:
    """Drop the files of `stack` on `hosts`, from which it has been destroyed. Raises LedgerError."""
    by_machine = observed_by_machine(ledger, stack, hosts)
    forget_files(ledger, {(machine, file.path) for machine, files in by_machine.items() for file in files})
