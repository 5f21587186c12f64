"""Build the `StateReader`s for an apply, a recovery and a drift check, and fetch their ledger rows in batches."""

import asyncio
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import short_name
from pyplay.ledger.kinds.baseline import BASELINE_KINDS
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.ledger.prefetch import argument_digests, in_groups, prefetched, with_documents
from pyplay.ledger.readings import manifest_digests
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.selection import Entries, Fetched, Selection
from pyplay.ledger.store.sql import Ledger
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.state_reader import ComparedWith, Request, StateReader, deciding_claim
lazy from pyplay.state.calls.direct_mode import DirectAccess


def digests_of_directories(entries: Iterable[LedgerEntry]) -> set[str]:
    """Return the digests of the blobs that say which files the directories and trees among `entries` have."""
    directories = [
        entry
        for entry in entries
        if kind_of(entry.key.kind).is_tree or (entry.attributes or {}).get("type") == "directory"
    ]
    return argument_digests(directories) | manifest_digests(directories)


def apply_readers(ledger: Ledger, requests: Mapping[str, Sequence[Request]], *, probes: bool) -> dict[str, StateReader]:
    """Return for each machine the reader of its `requests`, with the ledger rows that it needs.

    With `probes`, the readers also repeat recorded calls in check mode.
    """
    readers: dict[str, StateReader] = {}
    for machines in in_groups(requests):
        records = with_documents(ledger, MACHINE, machines)
        digests: dict[str, set[str]] = {}
        for name in machines:
            entries = [request.entry for request in requests[name]]
            digests[name] = digests_of_directories(entries) | argument_digests(entries if probes else ())
        blobs = ledger.blobs(set[str]().union(*digests.values()))
        for name in machines:
            # The reader gets a view of the ledger that already holds this machine's record and blobs.
            record = {MACHINE.key(name): MACHINE.stored(records, name).document}
            rows = Fetched(scopes={}, keys={}, documents=record)
            own_blobs = {digest: blobs[digest] for digest in digests[name] if digest in blobs}
            view = prefetched(ledger, Selection(documents=record), rows=rows, blobs=own_blobs)
            readers[name] = StateReader(view, name, ComparedWith.APPLY, requests[name], probes=probes)
    return readers


def intent_reader(ledger: Ledger, machine: str, scopes: Iterable[str]) -> StateReader:
    """Return the reader of the open intents in `scopes` whose calls ran on `machine`."""
    requests: list[Request] = []
    for scope in scopes:
        entries = [intent.entry for intent in INTENT.read(ledger, scope)]
        # If root has an intent for a resource, no other user is asked about it: that user could forge the answer.
        keys_of_root = {entry.key for entry in entries if not entry.claims[0].limited_user}
        for entry in entries:
            claim = entry.claims[0]  # an intent has only one
            if claim.machine == machine and not (claim.limited_user and entry.key in keys_of_root):
                requests.append(Request(entry, claim))
    return StateReader(ledger, machine, ComparedWith.INTENTS, requests)


class DriftReaders:
    """Runs readers on the entries of `stack`, or of all stacks, that are on `hosts` or claimed by them.

    The workers fetch those entries, because the controller would have to hold those of the whole fleet. The readers
    that start at the same moment in a worker do so together.
    """

    def __init__(self, ledger: Ledger, stack: str | None, hosts: Collection[str]) -> None:
        self._ledger = ledger
        self._stack = stack
        self._hosts = hosts
        self._waiting: dict[str, Sequence[str]] = {}  # the scopes of each machine
        self._fetching: asyncio.Task[Ledger] | None = None

    async def run(self, reader: StateReader, scopes: Sequence[str], connect: DirectAccess) -> MachineState:
        """Return the answer of `reader`, with the entries in `scopes` whose recorded calls ran on its machine."""
        self._waiting[reader.machine] = scopes
        # The task starts only when the event loop gets to it. Until then, other readers join.
        if self._fetching is None:
            self._fetching = asyncio.create_task(self._fetch())
        view = await asyncio.shield(self._fetching)
        requests = [request for request in self._requests(view, scopes) if request.claim.machine == reader.machine]
        return await replace(reader, ledger=view, requests=requests)(connect)

    async def _fetch(self) -> Ledger:
        """Return a view of the ledger that holds the entries, baselines and blobs that all waiting readers need."""
        waiting, self._waiting = self._waiting, {}
        self._fetching = None
        selection = Selection(
            scopes={scope for scopes in waiting.values() for scope in scopes},
            entries=Entries.WITHOUT_MEMBERS,
            documents={kind.key(machine) for machine in waiting for kind in BASELINE_KINDS},
        )
        view = prefetched(self._ledger, selection)
        rows = Fetched({scope: view.entries_without_members(scope) for scope in selection.scopes}, {}, {})
        entries = [entry for in_scope in rows.scopes.values() for entry in in_scope.values()]
        digests = argument_digests(entries) | manifest_digests(entries)
        # The entries have named their blobs only now, so a second view adds those on top of the first.
        scopes = Selection(selection.scopes, selection.entries)
        return prefetched(view, scopes, rows=rows, blobs=self._ledger.blobs(digests))

    def _requests(self, view: Ledger, scopes: Iterable[str]) -> Iterator[Request]:
        for scope in scopes:
            for entry in view.entries_without_members(scope).values():
                is_selected = scope in self._hosts or any(claim.host in self._hosts for claim in entry.claims)
                if is_selected and (claim := deciding_claim(entry, self._stack) or self._requirements_claim(entry)):
                    yield Request(entry, claim)

    def _requirements_claim(self, entry: LedgerEntry) -> Claim | None:
        """Return the claim of a pip task that names no package, as with `requirements`."""
        for claim in entry.claims:
            names_nothing = claim.implied and not claim.along  # `along` has what the task did name
            if short_name(claim.module) == "pip" and names_nothing and self._stack in (None, claim.stack):
                return claim
        return None
