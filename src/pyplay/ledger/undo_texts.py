"""Store the long texts in undo data, such as a file's former content, only once.

A resource's undo data is stored again whenever the resource changes. So each long text gets a blob of its own, and the
undo data holds only a reference to that blob (see `ledger/resources/kept.py`).
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.ledger.resources.kept import REFERENCE

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.ledger.codec import RowCodec
    from pyplay.ledger.model import Transaction
    from pyplay.ledger.store.sql import Ledger

_MAX_INLINE = 256  # characters


def with_references(codec: RowCodec, undo_data: Mapping[str, Any], transaction: Transaction) -> dict[str, Any]:
    """Return `undo_data` with references in place of its long texts, which are added to `transaction`."""

    def refer_to(text: str) -> str:
        if len(text) <= _MAX_INLINE:
            return text
        digest, transaction.blobs[digest] = codec.content(text.encode("utf-8", "surrogatepass"))
        return REFERENCE + digest

    return _map_texts(undo_data, refer_to)


def with_texts(ledger: Ledger, undo_data: Mapping[str, Any]) -> dict[str, Any]:
    """Reverse `with_references`. Raises LookupError if a text is missing or cannot be decrypted."""

    def read(text: str) -> str:
        if not text.startswith(REFERENCE):
            return text
        if (data := ledger.content(text.removeprefix(REFERENCE))) is None:
            raise LookupError(text)
        return data.decode("utf-8", "surrogatepass")

    return _map_texts(undo_data, read)


def _map_texts(undo_data: Mapping[str, Any], convert: Callable[[str], str]) -> dict[str, Any]:
    result = dict(undo_data)
    if isinstance(result.get("content"), str):
        result["content"] = convert(result["content"])
    if "edits" in result:
        result["edits"] = list(map(convert, result["edits"]))
    return result
