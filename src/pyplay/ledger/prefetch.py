"""Read the rows of many hosts in one round trip, for code that asks for them one by one.

A shared ledger may be 30 ms away, so one query for each host or resource is too slow. `prefetched` returns a view that
answers from rows that were read together, and passes all other calls to the ledger.

A view shows the rows as they were when it read them, so use it for one step of a command. It reads again after a write
through it, so it also works in `documents.update`.
"""

from collections.abc import Collection, Iterable, Iterator, Mapping
from typing import Any, cast

from pyplay.ledger.selection import Entries, Fetched, Selection
lazy from pyplay.ledger.kinds.base import DocumentKind
lazy from pyplay.ledger.model import Document, Key, LedgerEntry, Transaction
lazy from pyplay.ledger.store.sql import Ledger

GROUP_SIZE = 50
"""How many scopes are read together. This limits the memory that a large fleet needs."""


def prefetched(
    ledger: Ledger, selection: Selection, *, rows: Fetched | None = None, blobs: Mapping[str, bytes] | None = None
) -> Ledger:
    """Return a view of `ledger` that reads all of `selection` as soon as a part of it is needed.

    If `rows` are given, it answers from those until its first write. It also has the `blobs`, which never change.
    """
    return cast("Ledger", _View(ledger, selection, rows, blobs or {}))


def with_documents(ledger: Ledger, kind: DocumentKind[Any], names: Iterable[str]) -> Ledger:
    """Return a view of `ledger` that reads the named documents of `kind` together."""
    return prefetched(ledger, Selection(documents=set(map(kind.key, names))))


def with_blobs(ledger: Ledger, digests: Collection[str]) -> Ledger:
    """Read the named blobs together, and return a view of `ledger` that has them. Raises LedgerError."""
    return prefetched(ledger, Selection(), blobs=ledger.blobs(digests))


def argument_digests(entries: Iterable[LedgerEntry]) -> set[str]:
    """Return the digests of the arguments of the tasks that name `entries`."""
    return {claim.arguments for entry in entries for claim in entry.claims if not claim.implied}


def each_scope(
    ledger: Ledger, scopes: Iterable[str], entries: Entries = Entries.ALL, kinds: Collection[DocumentKind[Any]] = ()
) -> Iterator[tuple[str, Ledger]]:
    """Yield each of `scopes` with a view that has its `entries`, and its documents of these `kinds`."""
    for group in in_groups(scopes):
        documents = {kind.key(scope) for kind in kinds for scope in group}
        view = prefetched(ledger, Selection(scopes=group, entries=entries, documents=documents))
        for scope in group:
            yield scope, view


def in_groups[T](values: Iterable[T]) -> Iterator[list[T]]:
    """Yield `values` in lists of at most `GROUP_SIZE`."""
    listed = list(values)
    for start in range(0, len(listed), GROUP_SIZE):
        yield listed[start : start + GROUP_SIZE]


class _View:
    """Has the methods of `Ledger`. It is no subclass, because a cluster's worker has only a proxy of the ledger."""

    def __init__(self, ledger: Ledger, selection: Selection, rows: Fetched | None, blobs: Mapping[str, bytes]) -> None:
        self._ledger = ledger
        self._selection = selection
        self._rows = rows
        self._blobs = blobs

    def __getattr__(self, name: str) -> Any:
        if name.startswith("_"):  # pickle asks for such names before `_ledger` is set
            raise AttributeError(name)
        return getattr(self._ledger, name)

    def _fetched(self) -> Fetched:
        if self._rows is None:
            self._rows = self._ledger.fetch(self._selection)
        return self._rows

    def _has(self, scope: str, entries: Entries) -> bool:
        selection = self._selection
        return entries is selection.entries and scope in selection.scopes and scope in self._fetched().scopes

    def entries(self, scope: str) -> dict[Key, LedgerEntry]:
        if self._has(scope, Entries.ALL):
            return self._fetched().scopes[scope]
        return self._ledger.entries(scope)

    def entries_without_members(self, scope: str) -> dict[Key, LedgerEntry]:
        if self._has(scope, Entries.WITHOUT_MEMBERS):
            return self._fetched().scopes[scope]
        return self._ledger.entries_without_members(scope)

    def named_entries(self, scope: str) -> dict[Key, LedgerEntry]:
        if self._has(scope, Entries.NAMED):
            return self._fetched().scopes[scope]
        return self._ledger.named_entries(scope)

    def tainted_or_protected(self, scope: str) -> dict[Key, LedgerEntry]:
        if self._has(scope, Entries.TAINTED_OR_PROTECTED):
            return self._fetched().scopes[scope]
        return self._ledger.tainted_or_protected(scope)

    def find(self, keys: Collection[Key]) -> dict[Key, LedgerEntry]:
        fetched: Mapping[Key, LedgerEntry | None] = self._fetched().keys if keys and self._selection.keys else {}
        if all(key in fetched for key in keys):
            return {key: entry for key in keys if (entry := fetched[key]) is not None}
        return self._ledger.find(keys)

    def document(self, kind: str, name: str) -> Document:
        if (kind, name) in self._selection.documents and (kind, name) in self._fetched().documents:
            return self._fetched().documents[kind, name]
        return self._ledger.document(kind, name)

    def blob(self, digest: str) -> bytes | None:
        return self._blobs.get(digest) or self._ledger.blob(digest)

    def arguments(self, digest: str) -> dict[str, Any] | None:
        if digest in self._blobs:
            return self._ledger.codec.usable_arguments(self._blobs[digest])
        return self._ledger.arguments(digest)

    def content(self, digest: str) -> bytes | None:
        if digest in self._blobs:
            return self._ledger.codec.read_content(self._blobs[digest])
        return self._ledger.content(digest)

    def write(self, transaction: Transaction) -> None:
        self._rows = None
        self._ledger.write(transaction)
