"""Remember where a run with a secret or `no_log` may have put lines into files that no apply has read since.

Such a line may be made from a secret without holding it, so no mask finds it. Nothing tells it from an edit by hand
either. Both stay hidden until an apply has checked the file's content again.

Each such machine has a document. By stack that has been applied there since, it has the digests of the files that those
applies have left out.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import SECRET_RUNS
from pyplay.ledger.model import Document

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.store.sql import Ledger


def with_secret_run(ledger: Ledger, machines: Iterable[str]) -> list[Document]:
    """Return the documents to store after such a run on `machines`."""
    stored = {document.name: document for document in ledger.documents(SECRET_RUNS)}
    documents = (stored.get(machine) or Document(SECRET_RUNS, machine) for machine in machines)
    return [replace(document, body={}) for document in documents if document.body != {}]


def with_stack_read(ledger: Ledger, machine: str, stack: str, left_out: Iterable[LedgerEntry]) -> list[Document]:
    """Return the document to store, if any, after an apply has checked all files of `stack` but those `left_out`."""
    document = ledger.document(SECRET_RUNS, machine)
    if document.body is None:
        return []
    digests = {_digest(ledger, entry) for entry in left_out}
    body = {**document.body, stack: sorted(digests.intersection(document.body.get(stack, digests)))}
    return [] if body == document.body else [replace(document, body=body)]


def unread_files(ledger: Ledger, machine: str, entries: Iterable[LedgerEntry]) -> Iterator[LedgerEntry]:
    """Yield those `entries` of `machine` that are files in which such a run may have left a line."""
    body = ledger.document(SECRET_RUNS, machine).body
    if body is None:
        return
    left_out = {stack: set(digests) for stack, digests in body.items()}
    for entry in entries:
        stacks = {claim.stack for claim in content_claims(entry)}
        if stacks and all(stack not in left_out or _digest(ledger, entry) in left_out[stack] for stack in stacks):
            yield entry


def content_claims(entry: LedgerEntry) -> list[Claim]:
    """Return the claims of the tasks that write `entry` as a whole file."""
    return [claim for claim in entry.claims if "content" in claim.watched] if entry.key.kind == "path" else []


def _digest(ledger: Ledger, entry: LedgerEntry) -> str:
    return ledger.codec.short_digest(entry.key.identity.encode("utf-8", "surrogatepass"))
