"""Write the intents of a worker's calls, several in one transaction.

An intent must be on disk before its module call is sent, or a crash could leave a change that nobody knows of. Waiting
for the disk once for each host would be slow. So the calls that are ready at the same moment share one transaction.

The controller deletes a task's intents before it sends the next task. So a task's first write assumes that its scope
has none, which saves reading them. If that is wrong, the write fails with a conflict, and is repeated after a read.
"""

import asyncio
from collections.abc import Iterable, Sequence

from pyplay.ledger import intents
from pyplay.ledger.claims import Report
from pyplay.ledger.errors import ConflictError
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.model import Document
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.selection import Fetched, Selection
lazy from pyplay.ledger.store.sql import Ledger


class IntentWriter:
    """Writes the intents of the run named `run`."""

    def __init__(self, ledger: Ledger, run: str) -> None:
        self._ledger = ledger
        self._run = run
        self._reports: list[Report] = []
        self._writing: asyncio.Task[None] | None = None
        self._machines: dict[str, Document] = {}  # their records as they were last read, by name
        self._last_tasks: dict[str, str] = {}  # by scope, the address of the task that wrote its last intent
        self._shared_scopes: set[str] = set()  # those in which the assumption was wrong

    def add(self, reports: Iterable[Report]) -> asyncio.Future[None]:
        """Return a future that is done when the changes among `reports` have intents. It may raise LedgerError."""
        self._reports += reports
        # The task starts only when the event loop gets to it. Until then, other hosts add their reports.
        if self._writing is None:
            self._writing = asyncio.create_task(self._write())
        # If one caller is cancelled, the others still need the write.
        return asyncio.shield(self._writing)

    async def _write(self) -> None:
        reports, self._reports = self._reports, []
        self._writing = None  # the next report starts a new group
        changing = [report for report in reports if report.resource.changes]
        if not changing:
            return
        if not (self._expects_no_intents(changing) and self._write_without_reading(changing)):
            self._machines |= intents.add(self._ledger, changing, self._run)
        self._last_tasks.update({report.key.scope: report.claim.address for report in changing})

    def _expects_no_intents(self, reports: Sequence[Report]) -> bool:
        return all(
            report.claim.machine in self._machines
            and report.key.scope not in self._shared_scopes
            and self._last_tasks.get(report.key.scope) != report.claim.address
            for report in reports
        )

    def _write_without_reading(self, reports: Sequence[Report]) -> bool:
        """Write the intents of `reports` if their scopes have none, and their machines' records are as last read."""
        scopes = {report.key.scope for report in reports}
        assumed = {MACHINE.key(report.claim.machine): self._machines[report.claim.machine] for report in reports}
        assumed |= {INTENT.key(scope): INTENT.new(self._ledger, scope, []) for scope in scopes}
        view = prefetched(self._ledger, Selection(documents=assumed), rows=Fetched({}, {}, assumed))
        try:
            view.write(intents.adding(view, reports, self._run))
        except ConflictError:
            self._shared_scopes |= scopes
            return False
        return True
