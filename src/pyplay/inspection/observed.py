"""Compare the files that changed while commands ran (`ledger.observed_files`) with the host.

A difference is only a note, because programs rewrite their own files. So is a file that cannot be read.
"""

from __future__ import annotations

import json
from collections import defaultdict
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import PyplayError
from pyplay.calls.examine import Terms, examine
from pyplay.calls.protocol import observing_call
from pyplay.ledger.documents import MACHINE, OBSERVED, update
from pyplay.ledger.machines import bindings_of, is_proven
from pyplay.ledger.model import CONTROLLER, Transaction
from pyplay.ledger.observed_files import ObservedFile, ObservedFiles
from pyplay.ledger.prefetch import with_documents
from pyplay.ledger.resources.model import ResourceId

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Sequence

    from pyplay.calls.direct_mode import DirectAccess
    from pyplay.inspection.machine_state import MachineState
    from pyplay.ledger.machines import Machine
    from pyplay.ledger.resources.model import Attributes
    from pyplay.ledger.store.sql import Ledger


def observed_by_machine(ledger: Ledger, stack: str | None, hosts: Collection[str]) -> dict[str, list[ObservedFile]]:
    """Return the observed files of `stack`, or of all stacks, that the tasks of `hosts` have left on those hosts."""
    machines = [each.name for each in ledger.documents(OBSERVED) if each.name in hosts or each.name == CONTROLLER]
    view = with_documents(with_documents(ledger, MACHINE, machines), OBSERVED, machines)
    by_machine: dict[str, list[ObservedFile]] = {}
    for machine in machines:
        bindings = bindings_of(view.document(MACHINE, machine).body)  # a rebuilt host has others
        files = ObservedFiles(view, machine).files.values()
        selected = [file for file in files if stack in (None, file.stack) and file.host in hosts]
        if current := [file for file in selected if file.binding in bindings]:
            by_machine[machine] = current
    return by_machine


async def read_observed(
    connect: DirectAccess, files: Sequence[ObservedFile], known: Machine | None, answer: MachineState
) -> None:
    """Add to `answer` the `files` that differ from their recorded state. `known` is the record of the machine."""
    by_route: defaultdict[str, dict[ResourceId, ObservedFile]] = defaultdict(dict)
    # If a link has replaced a directory, the paths of its deleted members now lead to other files.
    links = tuple(f"{file.path}/" for file in files if file.state and file.state.get("type") == "link")
    for file in files:
        if file.state is not None or not file.path.startswith(links):
            by_route[file.route][ResourceId("path", file.path)] = file
    for route_text, group in by_route.items():
        route = json.loads(route_text)
        options = {name: {"content": "content" in (file.state or ())} for name, file in group.items()}
        try:
            if not is_proven(known, await connect.identify_to_read(route)):
                continue
            finding = await examine(connect(route, check_mode=True), *observing_call(group, options), Terms())
        except PyplayError as error:
            answer.unread_files = next(iter(group.values())), str(error)
            continue
        for resource in finding.resources:
            if resource.id in group and _difference(group[resource.id].state, resource.after):
                answer.changed_files.append((group[resource.id], resource.after))


def _difference(recorded: Attributes | None, found: Attributes | None) -> str:
    """Return what has happened to a file, or ""."""
    if recorded is None or found is None:
        return "" if recorded is found else "deleted" if found is None else "created again"
    names = [name for name in recorded if found.get(name, recorded[name]) != recorded[name]]
    return f"{', '.join(names)} changed" if names else ""


def observed_notes(answer: MachineState, drifted: Collection[str]) -> Iterator[dict[str, Any]]:
    """Yield the notes of a drift report. The `drifted` paths are reported as drift, and so get none."""
    for file, found in sorted(answer.changed_files, key=lambda pair: pair[0].path):
        if file.path not in drifted:
            yield _note(answer.machine, file, f"{_difference(file.state, found)} since the task '{file.task}' ran")
    if answer.unread_files is not None:
        file, reason = answer.unread_files
        yield _note(answer.machine, file, f"files changed by commands, such as this one, were not checked ({reason})")


def _note(machine: str, file: ObservedFile, reason: str) -> dict[str, Any]:
    return {
        "scope": machine,
        "kind": "path",
        "id": "(secret)" if file.is_hidden else file.path,
        "tasks": [file.task],
        "for_hosts": sorted({file.host} - {machine}),
        "stacks": [file.stack],
        "reason": reason,
        "observed": True,
    }


def accept_observed(ledger: Ledger, answer: MachineState) -> None:
    """Record the current state of the files that have changed. Raises LedgerError."""

    def transaction() -> Transaction:
        recorded = ObservedFiles(ledger, answer.machine)
        for file, found in answer.changed_files:
            if recorded.files.get(file.path) == file:
                recorded.files[file.path] = file._replace(state=found)
        return Transaction(put=[*recorded.documents()])

    if answer.changed_files:
        update(ledger, transaction)


def forget_observed(ledger: Ledger, stack: str, hosts: Collection[str]) -> None:
    """Stop comparing the files of `stack` on `hosts`, from which it has been destroyed. Raises LedgerError."""

    def transaction() -> Transaction:
        changes = Transaction()
        for machine in observed_by_machine(ledger, stack, hosts):
            recorded = ObservedFiles(ledger, machine)
            recorded.drop(lambda file: file.stack == stack and file.host in hosts)
            changes.put.extend(recorded.documents())
        return changes

    update(ledger, transaction)
