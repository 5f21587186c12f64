"""Select and forget the files that changed while commands ran (`ledger.observed_files`)."""

from collections.abc import Callable, Collection, Iterable

from pyplay.ledger.documents import update
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.observed import OBSERVED, Effect, Observed, ObservedFile
from pyplay.ledger.machines import bindings_of
from pyplay.ledger.model import CONTROLLER, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import with_documents
lazy from pyplay.ledger.store.sql import Ledger


def observed_by_machine(ledger: Ledger, stack: str | None, hosts: Collection[str]) -> dict[str, list[ObservedFile]]:
    """Return the observed files of `stack`, or of all stacks, that the tasks of `hosts` have left on those hosts."""
    return _by_machine(ledger, stack, hosts, lambda observed: observed.files)


def effects_by_machine(ledger: Ledger, stack: str, hosts: Collection[str]) -> dict[str, list[Effect]]:
    """Like `observed_by_machine`, for the effects of commands."""
    return _by_machine(ledger, stack, hosts, lambda observed: observed.effects)


def _by_machine[T: (ObservedFile, Effect)](
    ledger: Ledger, stack: str | None, hosts: Collection[str], records_of: Callable[[Observed], Iterable[T]]
) -> dict[str, list[T]]:
    machines = [name for name in OBSERVED.names(ledger) if name in hosts or name == CONTROLLER]
    view = with_documents(with_documents(ledger, MACHINE, machines), OBSERVED, machines)
    by_machine: dict[str, list[T]] = {}
    for machine in machines:
        bindings = bindings_of(MACHINE.read(view, machine))  # a rebuilt host has others
        records = records_of(OBSERVED.read(view, machine))
        selected = [each for each in records if stack in (None, each.stack) and each.host in hosts]
        if current := [each for each in selected if each.binding in bindings]:
            by_machine[machine] = current
    return by_machine


def forget_effects(ledger: Ledger, effects: Collection[tuple[str, str]]) -> None:
    """Drop `effects`, each given by its machine and id, and the files that they created. Raises LedgerError."""

    def forget(machine: str, recorded: ObservedFiles) -> None:
        ended = [each for each in recorded.effects if (machine, each.id) in effects]
        recorded.effects = [each for each in recorded.effects if (machine, each.id) not in effects]
        created = {file.path for each in ended for file in each.files if not file.before}
        recorded.created |= dict.fromkeys(sorted(created))  # a link among them still goes with its target
        created -= {file.path for each in recorded.effects for file in each.files}
        recorded.drop(lambda file: file.path in created)

    _edit(ledger, {machine for machine, _ in effects}, forget)


def forget_observed(ledger: Ledger, stack: str, hosts: Collection[str]) -> None:
    """Drop the files and effects of `stack` on `hosts`, from which it has been destroyed. Raises LedgerError."""

    def forget(_machine: str, recorded: ObservedFiles) -> None:
        recorded.drop(lambda file: file.stack == stack and file.host in hosts)
        recorded.effects = [each for each in recorded.effects if not (each.stack == stack and each.host in hosts)]

    _edit(ledger, {*hosts, CONTROLLER}.intersection(OBSERVED.names(ledger)), forget)


def _edit(ledger: Ledger, machines: Collection[str], change: Callable[[str, ObservedFiles], None]) -> None:
    def transaction() -> Transaction:
        view, changes = with_documents(ledger, OBSERVED, machines), Transaction()
        for machine in machines:
            recorded = ObservedFiles(view, machine)
            change(machine, recorded)
            changes.put.extend(recorded.documents())
        return changes

    if machines:
        update(ledger, transaction)
