"""Keep track, in a worker, of which machine has answered under each host name.

If web1 is reinstalled, the ledger's entries for web1 describe a machine that is gone, and must no longer count. So a
call also yields the identity of its machine: its machine id, its host key and how it was reached. The call's reports
carry the binding that is derived from that.

The ledger has a record of the machine behind each name, and accepts a report only if that record lists its binding.
The controller keeps the records up to date, from the identities that are collected here.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.machines import MachineRecord, is_other_machine
from pyplay.state.calls.routes import cluster_variables, connection_variables_of, identity_key
lazy from pyplay.ledger.claims import Report
lazy from pyplay.state.recording.worker.round_reads import RoundReads
lazy from pyplay.tasks.item_run import ItemRun
lazy from pyplay.transport.connection.base import ConnectionOptions

_CONNECTION_VARIABLES = "words"
"""The stored key for `ansible_host` and the like, which reach a machine even after it has left the inventory."""


class SeenMachines:
    """The machines that have answered this worker. `records` is true if the run writes to the ledger."""

    def __init__(self, reads: RoundReads, *, records: bool) -> None:
        self._reads = reads
        self._records = records
        self._identities: dict[str, dict[tuple[str, str], dict[str, Any]]] = {}  # by name, then by `identity_key`
        self._replaced: set[str] = set()
        self.unreported: dict[str, list[dict[str, Any]]] = {}  # by name, the identities still to be sent

    def is_replaced(self, machine: str) -> bool:
        """Whether this run has found that the name `machine` now belongs to a different machine."""
        return machine in self._replaced

    def note(self, machine: str, identity: JsonObject, connection: ConnectionOptions, item: ItemRun) -> None:
        """Note that `identity` has answered under the name `machine`, and keep it for the controller."""
        identities = self._identities.setdefault(machine, {})
        key = identity_key(identity)
        if key in identities:
            return
        record = self.record_of(machine)
        secrets = item.base.environment.secrets
        stored = record.get(_CONNECTION_VARIABLES)
        variables = connection_variables_of(connection, secrets, stored) | cluster_variables(item, machine)
        identity = identities[key] = {**identity, _CONNECTION_VARIABLES: variables}
        self.unreported.setdefault(machine, []).append(identity)
        if self._records and is_other_machine(record, identity):
            self._replaced.add(machine)

    def binding_of(self, machine: str) -> str:
        """Return the binding of the identity that was last noted under the name `machine`, or ""."""
        identities = [*self._identities.get(machine, {}).values()]
        return identities[-1]["binding"] if identities else ""

    def record_of(self, machine: str) -> MachineRecord:
        """Return the ledger's record of `machine`, which is empty if there is none."""
        with suppress(LedgerError):
            return MACHINE.read(self._reads.view_for(machine), machine)
        return {}

    def take_identities(self, names: Sequence[str], reports: Sequence[Report]) -> list[tuple[str, dict[str, Any]]]:
        """Return the identities to send, with their names: the unreported ones of `names`, and those of `reports`."""
        to_send = [(name, identity) for name in names for identity in self.unreported.pop(name, ())]
        # A report must never arrive before its machine's identity, whichever result reaches the controller first.
        for name, binding in {(report.claim.machine, report.claim.binding) for report in reports}:
            identities = self._identities.get(name, {}).values()
            to_send += [(name, identity) for identity in identities if identity["binding"] == binding]
        return to_send
