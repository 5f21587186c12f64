"""Store revisions: sets of files, each with a manifest that says what they are.

Every file is an encrypted blob that is named by its keyed digest, so revisions share equal files. A document of the
kind `REVISION` lists the blobs of one revision. Their names begin with `BLOB_PREFIX`, so that the search for unused
undo data never reads them.

A manifest may have only the SHA-256 of a file. A run that reads such a file adds its content to the revision.
"""

from __future__ import annotations

import hashlib
import json
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple
lazy from pathlib import PurePath

from pyplay.ledger.documents import update
from pyplay.ledger.kinds.revision import REVISION, RevisionBlobs
from pyplay.ledger.model import Transaction
from pyplay.ledger.prefetch import in_groups
lazy from pyplay.ledger.store.sql import Ledger

BLOB_PREFIX = "revision "
_LARGE_BYTES = 1 << 16  # the document has the sizes only of files that are larger


class StoredRevision(NamedTuple):
    """The `manifest` and `files` that were saved. `contents` has those and all added ones, by their SHA-256."""

    manifest: str
    files: dict[str, bytes]
    contents: dict[str, bytes]


def playset_revision(directory: PurePath) -> str:
    """Return the name of the revision that holds the local snapshot `PLAYSET/snapshots/HASH`."""
    return f"playset {directory.parent.parent.name} {directory.name}"


def has_revision(ledger: Ledger, name: str) -> bool:
    """Whether the revision `name` is stored."""
    return REVISION.stored(ledger, name).exists


def save_revision(ledger: Ledger, name: str, manifest: str, files: Mapping[str, bytes]) -> None:
    """Store the revision `name`, unless another process has been faster. Raises LedgerError."""
    codec = ledger.codec
    names = {path: BLOB_PREFIX + codec.content_digest(content) for path, content in files.items()}
    index = json.dumps([manifest, names]).encode()
    index_name = BLOB_PREFIX + codec.content_digest(index)
    _put(ledger, name, {names[path]: content for path, content in files.items()} | {index_name: index}, index_name)


def add_contents(ledger: Ledger, name: str, contents: Iterable[bytes]) -> None:
    """Add the `contents` that a run has read to the revision `name`, if that is stored. Raises LedgerError."""
    if blobs := {BLOB_PREFIX + ledger.codec.content_digest(content): content for content in contents}:
        _put(ledger, name, blobs, "")


def _put(ledger: Ledger, name: str, contents: Mapping[str, bytes], index_name: str) -> None:
    """With an `index_name`, create the revision. Without one, add those `contents` to it that it lacks."""

    def transaction() -> Transaction:
        stored = REVISION.stored(ledger, name)
        if stored.exists == bool(index_name):  # another process has been faster, or the revision has expired
            return Transaction()
        old = stored.value
        if not (new := contents.keys() - old.blobs):
            return Transaction()
        # Most files are stored already. If a revision that has them expires meanwhile, the write is repeated.
        sharing = [other for other in REVISION.all_stored(ledger) if not new.isdisjoint(other.value.blobs)]
        shared = {blob for other in sharing for blob in other.value.blobs}
        blobs = {blob: ledger.codec.content(contents[blob])[1] for blob in new - shared}
        sizes = {blob: len(contents[blob]) for blob in new if len(contents[blob]) > _LARGE_BYTES}
        revision = RevisionBlobs(index_name or old.index_blob, sorted({*old.blobs, *new}), {**old.sizes, **sizes})
        unchanged = [other.document for other in sharing]
        return Transaction(put=[stored.with_value(revision)], blobs=blobs, unchanged=unchanged)

    update(ledger, transaction)


def load_revision(ledger: Ledger, name: str, only: str = "") -> StoredRevision | None:
    """Return a revision, or None if it has expired or is encrypted with another key.

    If it has files whose names start with `only`, no others are read.
    """
    stored = REVISION.stored(ledger, name)
    if not stored.exists or (index := ledger.content(stored.value.index_blob)) is None:
        return None
    manifest, names = json.loads(index)
    selected = {path: blob for path, blob in names.items() if only and path.startswith(only)}
    needed = set(selected.values()) or set(stored.value.blobs) - {stored.value.index_blob}
    blobs = (blob for group in in_groups(needed) for blob in ledger.blobs(group).items())
    contents = {key: content for key, blob in blobs if (content := ledger.codec.read_content(blob)) is not None}
    if len(contents) < len(needed):
        return None
    files = {path: contents[blob] for path, blob in (selected or names).items()}
    return StoredRevision(manifest, files, {hashlib.sha256(each).hexdigest(): each for each in contents.values()})


def added_sizes(ledger: Ledger, names: Sequence[str]) -> Iterator[int]:
    """Yield for each revision the bytes of its large files, without those that a revision earlier in `names` has."""
    stored = {name: revision.sizes for name, revision in REVISION.read_all(ledger).items()}
    counted: set[str] = set()
    for name in names:
        sizes = stored.get(name, {})
        yield sum(sizes[blob] for blob in sizes.keys() - counted)
        counted.update(sizes)


def drop_revisions(ledger: Ledger, names: Collection[str]) -> None:
    """Delete the revisions `names`, and the blobs that no other one has. Raises LedgerError."""

    def delete() -> None:
        with ledger.database.transaction(ledger.workspace):  # no writer may come between the search and the deletion
            revisions = REVISION.all_stored(ledger)
            dropped = [each for each in revisions if each.name in names]
            used = {blob for each in revisions if each.name not in names for blob in each.value.blobs}
            unused = sorted({blob for each in dropped for blob in each.value.blobs} - used)
            if dropped:
                ledger.write_within(Transaction(remove=[each.document for each in dropped], removed_blobs=unused))

    if names:
        ledger.database.repeating(delete)
