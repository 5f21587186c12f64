"""One document per stored revision, with the names of its blobs. See `ledger.revisions`."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Any, NamedTuple, override

from pyplay.ledger.kinds.base import DocumentKind
lazy from pyplay.ledger.store.sql import Ledger


class RevisionBlobs(NamedTuple):
    """The names of the `blobs` of a revision, and the `sizes` of the large ones. `index_blob` has the manifest."""

    index_blob: str
    blobs: Sequence[str]
    sizes: Mapping[str, int]


class _RevisionKind(DocumentKind[RevisionBlobs]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> RevisionBlobs:
        if body is None:
            return RevisionBlobs("", (), {})
        return RevisionBlobs(body["index"], body["blobs"], body.get("sizes", {}))  # there are no sizes before ledger 11

    @override
    def encode(self, value: RevisionBlobs, ledger: Ledger) -> object:
        return {"index": value.index_blob, "blobs": value.blobs, "sizes": value.sizes}


REVISION = _RevisionKind("revision")
