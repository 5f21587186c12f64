"""Store revisions: sets of files, each with a manifest that says what they are.

Every file is an encrypted blob that is named by its keyed digest, so revisions share equal files. A document of the
kind `REVISION` lists the blobs of one revision. Their names begin with `BLOB_PREFIX`, so that the search for unused
undo data never reads them.
"""

from __future__ import annotations

import json
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import REVISION, update
from pyplay.ledger.model import Transaction
from pyplay.ledger.prefetch import in_groups
from pyplay.ledger.store.statements import statements_for

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping, Sequence

    from pyplay.ledger.store.sql import Ledger

BLOB_PREFIX = "revision "
_LARGE_BYTES = 1 << 16  # the document has the sizes only of files that are larger


def has_revision(ledger: Ledger, name: str) -> bool:
    """Whether the revision `name` is stored."""
    return ledger.document(REVISION, name).body is not None


def save_revision(ledger: Ledger, name: str, manifest: str, files: Mapping[str, bytes]) -> None:
    """Store the revision `name`, unless another process has been faster. Raises LedgerError."""
    codec = ledger.codec
    names = {path: BLOB_PREFIX + codec.content_digest(content) for path, content in files.items()}
    index = json.dumps([manifest, names]).encode()
    index_name = BLOB_PREFIX + codec.content_digest(index)
    contents = {names[path]: content for path, content in files.items()} | {index_name: index}

    def transaction() -> Transaction:
        document, others = ledger.document(REVISION, name), ledger.documents(REVISION)
        if document.body is not None:
            return Transaction()
        # Most files are stored already. If a revision that has them expires meanwhile, the write is repeated.
        sharing = [other for other in others if not contents.keys().isdisjoint(other.body["blobs"])]
        stored = {blob for other in sharing for blob in other.body["blobs"]}
        blobs = {blob: codec.content(contents[blob])[1] for blob in contents.keys() - stored}
        sizes = {blob: len(content) for blob, content in contents.items() if len(content) > _LARGE_BYTES}
        body = {"index": index_name, "blobs": sorted(contents), "sizes": sizes}
        return Transaction(put=[replace(document, body=body)], blobs=blobs, unchanged=sharing)

    update(ledger, transaction)


def load_revision(ledger: Ledger, name: str) -> tuple[str, dict[str, bytes]] | None:
    """Return the manifest and the files of a revision, or None if it has expired or is encrypted with another key."""
    body = ledger.document(REVISION, name).body
    if body is None:
        return None
    blobs = (blob for names in in_groups(body["blobs"]) for blob in ledger.blobs(names).items())
    contents = {key: content for key, blob in blobs if (content := ledger.codec.read_content(blob)) is not None}
    if len(contents) < len(body["blobs"]):
        return None
    manifest, files = json.loads(contents[body["index"]])
    return manifest, {path: contents[key] for path, key in files.items()}


def added_sizes(ledger: Ledger, names: Sequence[str]) -> Iterator[int]:
    """Yield for each revision the bytes of its large files, without those that a revision earlier in `names` has."""
    stored = {document.name: document.body.get("sizes", {}) for document in ledger.documents(REVISION)}
    counted: set[str] = set()
    for name in names:
        sizes: Mapping[str, int] = stored.get(name, {})
        yield sum(sizes[blob] for blob in sizes.keys() - counted)
        counted.update(sizes)


def drop_revisions(ledger: Ledger, names: Collection[str]) -> None:
    """Delete the revisions `names`, and the blobs that no other one has. Raises LedgerError."""

    def delete() -> None:
        with ledger.database.transaction(ledger.workspace):  # no writer may come between the search and the deletion
            documents = ledger.documents(REVISION)
            dropped = [document for document in documents if document.name in names]
            used = {blob for each in documents if each.name not in names for blob in each.body["blobs"]}
            unused = sorted({blob for each in dropped for blob in each.body["blobs"]} - used)
            if dropped:
                transaction = Transaction(remove=[*dropped], removed_blobs=unused)
                ledger.database.run(statements_for(transaction, ledger.workspace, ledger.codec))

    if names:
        ledger.database.repeating(delete)
