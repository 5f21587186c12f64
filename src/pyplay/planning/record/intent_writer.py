"""Write the intents of a worker's calls, several in one transaction.

An intent must be on disk before its module call is sent, or a crash could leave a change that nobody knows of. Waiting
for the disk once for each host would be slow. So the calls that are ready at the same moment share one transaction.
"""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING

from pyplay.ledger import intents

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.ledger.claims import Report
    from pyplay.ledger.store.sql import Ledger


class GroupCommit:
    """Writes the intents of the run named `run`."""

    def __init__(self, ledger: Ledger, run: str) -> None:
        self._ledger = ledger
        self._run = run
        self._reports: list[Report] = []
        self._writing: asyncio.Task[None] | None = None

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
        intents.add(self._ledger, reports, self._run)
