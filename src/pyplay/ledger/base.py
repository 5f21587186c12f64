"""The interface of the ledger, the database of applied resources.

It holds an *entry* for each resource, and in it a *claim* for each task that manages the resource. A *scope* is a
machine or remote service, and a *stack* is the set of claims of one playbook. A *document* is any other piece of JSON.
`model.py` has the details.

`tests/ledger/test_store.py` checks each implementation against this interface.
"""

from __future__ import annotations

from dataclasses import field
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping

    from pyplay.ledger.codec import RowCodec
    from pyplay.ledger.model import ChangeRecord, Document, Entry, Holder, Key


@dataclass(slots=True, kw_only=True)
class Transaction:
    """The writes of one transaction.

    Attributes:
        put: The entries and documents to store. Each carries the version that was read, to detect conflicts.
        remove: The entries and documents to delete. They are deleted before `put` is stored.
        changes: The records to append to the history. Each belongs to the run that `record.entry.run` names.
        blobs: The results of `RowCodec.arguments` and `RowCodec.content`, by digest.
        removed_blobs: The digests of the blobs to delete. Nothing else may refer to them.
        durable: Whether the write must survive a power cut. Otherwise it only survives a crash of the process.
    """

    put: list[Entry | Document] = field(default_factory=list["Entry | Document"])
    remove: list[Entry | Document] = field(default_factory=list["Entry | Document"])
    changes: list[ChangeRecord] = field(default_factory=list["ChangeRecord"])
    blobs: dict[str, bytes] = field(default_factory=dict[str, bytes])
    removed_blobs: list[str] = field(default_factory=list[str])
    durable: bool = False


class Ledger(Protocol):
    """One workspace, which is an independent namespace within a ledger database.

    The object can be pickled, and can be used after a fork. Any method may raise LedgerError.
    """

    workspace: str
    codec: RowCodec

    def lineage(self) -> str:
        """Return the random id that the workspace got at its first write, or "" if it was never written to."""
        ...

    def scopes(self, stack: str | None = None) -> list[str]:
        """Return the scopes that have entries.

        If `stack` is given, return only the scopes in which that stack has ever had a claim.
        """
        ...

    def entries(self, scope: str) -> dict[Key, Entry]:
        """Return all entries of a scope, using a single query."""
        ...

    def tainted_or_protected(self, scope: str) -> dict[Key, Entry]:
        """Return the entries of a scope that have `prevent_destroy`, or are tainted because a change failed.

        The result may include other entries, too.
        """
        ...

    def find(self, keys: Collection[Key]) -> dict[Key, Entry]:
        """Return the entries for `keys`. Entries whose identity is encrypted cannot be found this way."""
        ...

    def recorded_calls(self, scope: str, stack: str) -> set[str]:
        """Return the digests of the module calls of `stack` that are already recorded in `scope` (see receipts.py)."""
        ...

    def stacks(self) -> list[str]:
        """Return the stacks that have ever had a claim."""
        ...

    def arguments(self, digest: str) -> dict[str, Any] | None:
        """Return the module arguments with this `digest`, or None if they are missing or cannot be decrypted."""
        ...

    def content(self, digest: str) -> bytes | None:
        """Return the saved undo data with this `digest`, or None if it is missing or cannot be decrypted."""
        ...

    def changes(self, run: str) -> list[ChangeRecord]:
        """Return what a run changed, in order."""
        ...

    def document(self, kind: str, name: str) -> Document:
        """Return a document. A missing one has version 0 and the body None."""
        ...

    def documents(self, kind: str, prefix: str = "") -> list[Document]:
        """Return the documents of a kind whose names begin with `prefix`, ordered by name."""
        ...

    def write(self, transaction: Transaction) -> None:
        """Write all of `transaction` or nothing. Raises ConflictError if a row has changed since it was read."""
        ...

    def lock(self, names: Collection[str], holder: Holder, lease: float) -> Mapping[str, Holder]:
        """Take all the named locks for `lease` seconds, or none of them. Return the conflicting locks, if any."""
        ...

    def renew(self, holder_id: str, lease: float) -> bool:
        """Extend all locks of a holder; return whether it still had them."""
        ...

    def unlock(self, holder_id: str) -> None:
        """Release all locks of a holder."""
        ...

    def locks(self) -> Mapping[str, Holder]:
        """Return the locks whose lease has not run out."""
        ...

    def close(self) -> None:
        """Close the connection; the next use opens another."""
        ...
