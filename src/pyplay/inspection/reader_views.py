"""Give the `StateReader`s of many machines their rows of the ledger in a few round trips (see `ledger.prefetch`)."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import MACHINE
from pyplay.ledger.prefetch import argument_digests, in_groups, prefetched, with_documents
from pyplay.ledger.readings import manifest_digests
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.selection import Fetched, Selection

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from pyplay.calls.direct_mode import DirectAccess
    from pyplay.inspection.machine_state import MachineState
    from pyplay.inspection.state_reader import Request, StateReader
    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.ledger.store.sql import Ledger


def digests_of_directories(entries: Iterable[LedgerEntry]) -> set[str]:
    """Return the digests of the blobs that say which files the directories and trees among `entries` have."""
    directories = [
        entry
        for entry in entries
        if kind_of(entry.key.kind).is_tree or (entry.attributes or {}).get("type") == "directory"
    ]
    return argument_digests(directories) | manifest_digests(directories)


def views_for(ledger: Ledger, requests: Mapping[str, Mapping[Key, Request]], *, probes: bool) -> dict[str, Ledger]:
    """Return for each machine a view that has what its reader needs for its `requests`. This runs in the controller."""
    views: dict[str, Ledger] = {}
    for machines in in_groups(requests):
        records = with_documents(ledger, MACHINE, machines)
        digests: dict[str, set[str]] = {}
        for name in machines:
            entries = [request.entry for request in requests[name].values()]
            digests[name] = digests_of_directories(entries) | argument_digests(entries if probes else ())
        blobs = ledger.blobs(set[str]().union(*digests.values()))
        for name in machines:
            record = {(MACHINE, name): records.document(MACHINE, name)}
            own_blobs = {digest: blobs[digest] for digest in digests[name] if digest in blobs}
            views[name] = prefetched(ledger, Selection(documents=record), rows=Fetched({}, {}, record), blobs=own_blobs)
    return views


class GroupRead:
    """Runs readers of whole scopes. Those that start at the same moment in a worker read the ledger together.

    The controller does not read for them, because it would have to hold the entries of the whole fleet.
    """

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._waiting: list[StateReader] = []
        self._reading: asyncio.Task[Ledger] | None = None

    async def run(self, reader: StateReader, connect: DirectAccess) -> MachineState:
        """Return the answer of `reader`."""
        self._waiting.append(reader)
        # The task starts only when the event loop gets to it. Until then, other readers join.
        if self._reading is None:
            self._reading = asyncio.create_task(self._read())
        view = await asyncio.shield(self._reading)
        return await replace(reader, ledger=view)(connect)

    async def _read(self) -> Ledger:
        readers, self._waiting = self._waiting, []
        self._reading = None
        selection = Selection(
            scopes={scope for reader in readers for scope in reader.scopes},
            documents={(MACHINE, reader.machine) for reader in readers},
        )
        view = prefetched(self._ledger, selection)
        rows = Fetched({scope: view.entries(scope) for scope in selection.scopes}, {}, {})
        entries = [entry for in_scope in rows.scopes.values() for entry in in_scope.values()]
        digests = argument_digests(entries) | manifest_digests(entries)
        return prefetched(view, Selection(scopes=selection.scopes), rows=rows, blobs=self._ledger.blobs(digests))
