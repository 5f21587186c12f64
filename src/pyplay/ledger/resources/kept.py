"""Validate, merge and store the undo data of a change (`Resource.undo_data`).

The undo data is stored again whenever the resource changes. So a long `content` or item of `edits` gets a blob of its
own, and is replaced by `REFERENCE` and that blob's digest.
"""

import json
from collections.abc import Callable, Collection
from typing import Any, TypeGuard, cast

from pyplay.base.source.shapes import is_list, is_map
from pyplay.ledger.resources.bounds import merged_or_latest
from pyplay.ledger.resources.model import DIGESTS, Attributes
from pyplay.ledger.resources.undo_data import UndoData
lazy from pyplay.ledger.codec import RowCodec
lazy from pyplay.ledger.model import Transaction
lazy from pyplay.ledger.store.sql import Ledger

REFERENCE = "@"
_MAX_LENGTHS = {
    "content": 1_500_000,
    "written": 40,
    "found": 1_024,
    "label": 8_192,
    "new_label": 8_192,
    "recursive": 0,
    "overwritten": 260_000,
    "live": 8_192,
    "configured": 0,
    "automatic": 0,
    "replaces": 200_000,
    "directory": 8,
    "hooks": 8_192,
    "mtime": 24,
    "linked": 200_000,
    "xattrs": 200_000,
    "file": 8_192,
    "password": 8_192,
    "subordinate_ids": 8_192,
    "unavailable": 0,
    "loss": 200,
    "moved": 0,
    "links": 65_536,
    "admits_login": 0,
}
_ALWAYS_SECRET = ("content", "edits", "xattrs", "file", "password", "found", "linked")
_MAX_EDITS_LENGTH = 1_500_000
_MAX_EDITS = 100
_MAX_INLINE = 256  # characters


def parse_undo_data(stored: bytes | None) -> UndoData:
    """Return the undo data that was stored as JSON. It is empty if there is none, or none that can be decrypted."""
    return json.loads(stored or "{}")


def stored_undo_data(ledger: Ledger, digest: str) -> UndoData:
    """Return the undo data with this `digest`, if any. Its long texts are references; see `with_texts`."""
    return parse_undo_data(ledger.content(digest) if digest else None)


def without_keys(kept: UndoData, names: Collection[str]) -> UndoData:
    """Return a copy of the undo data that has none of these keys."""
    return cast("UndoData", {name: value for name, value in kept.items() if name not in names})


def validate_undo_data(reported: object) -> UndoData:
    """Return the undo data from a host, dropping items with an unexpected name, type or size."""
    if not is_map(reported):
        return {}
    kept: dict[str, Any] = {}
    for name, max_length in _MAX_LENGTHS.items():  # a length of 0 is for a key that is only a flag
        value = reported.get(name)
        if isinstance(value, bool) or (_is_text(value) and len(value) <= max_length):
            kept[name] = value
    edits = reported.get("edits")
    if is_list(edits) and all(map(_is_text, edits)) and sum(map(len, edits)) <= _MAX_EDITS_LENGTH:
        kept["edits"] = list(edits[:_MAX_EDITS])
    return cast("UndoData", kept)


def _is_text(value: Any) -> TypeGuard[str]:
    """Whether `value` is a string, but not a reference, with which a host could ask for another host's content."""
    return isinstance(value, str) and not value.startswith(REFERENCE)


def altered_attributes(before: Attributes | None, after: Attributes | None) -> UndoData:
    """Return the undo data for the attributes of an update."""
    if before is None or after is None or before == after:
        return {}
    return {"altered": {name: value for name, value in after.items() if before.get(name) != value}}


def without_secrets(kept: UndoData, secret: Collection[str]) -> UndoData:
    """Return the part of the undo data that may be stored unencrypted.

    `secret` names the resource's secret attributes. File contents are always treated as secret.
    """
    hidden: set[str] = set(_ALWAYS_SECRET)
    if "content" in secret:
        hidden.add("written")
    if secret:
        hidden.add("live")
    rest = without_keys(kept, hidden)
    if "altered" in rest:
        rest["altered"] = {name: value for name, value in rest["altered"].items() if name not in (*secret, *DIGESTS)}
    lost = sorted(hidden.intersection(kept).union(kept.get("lost", ())))
    return {**rest, "lost": lost} if lost else rest


def without_text(kept: UndoData) -> UndoData:
    """Return the undo data without the previous content or lines of the file, which then cannot be restored."""
    rest = without_keys(kept, ["edits"])
    if "edits" in kept:
        rest["loss"] = "lines that are removed under no_log are not backed up"
    return {**rest, "content": False} if "content" in kept else rest


def has_lost_original(kept: UndoData) -> bool:
    """Whether the file's previous content or lines are unavailable, because they could not be decrypted."""
    return not {"content", "edits"}.isdisjoint(kept.get("lost", ()))


def is_original_lost(stored: bytes | None) -> bool:
    """Like `has_lost_original`, for undo data as the ledger returns it. None means that none of it is readable."""
    return stored is None or has_lost_original(parse_undo_data(stored))


def merge_undo_data(older: UndoData, newer: UndoData) -> UndoData:
    """Merge the undo data of two changes, so that it restores the state before the older one."""
    kept = newer | older
    if "written" in older and "content" not in older:  # pyplay created the file, so there is no content to restore
        kept.pop("content", None)
    if "written" in newer:
        kept["written"] = newer["written"]
    if "new_label" in newer:
        kept["new_label"] = newer["new_label"]
    if "altered" in newer:
        kept["altered"] = dict(merged_or_latest(older.get("altered", {}) | newer["altered"], newer["altered"]))
    if users := newer.get("users"):
        kept["users"] = sorted({*older.get("users", ()), *users})
    if owners := newer.get("owners"):
        kept["owners"] = sorted({*older.get("owners", ()), *owners})
    if "edits" in older and "edits" in newer:
        kept["edits"] = list(dict.fromkeys((*older["edits"], *newer["edits"])))[:_MAX_EDITS]
    return kept


def with_references(codec: RowCodec, undo_data: UndoData, transaction: Transaction) -> UndoData:
    """Return `undo_data` with references in place of its long texts, which are added to `transaction`."""

    def refer_to(text: str) -> str:
        if len(text) <= _MAX_INLINE:
            return text
        digest, blob = codec.content(text.encode("utf-8", "surrogatepass"))
        transaction.blobs[digest] = blob
        return REFERENCE + digest

    return _map_texts(undo_data, refer_to)


def with_texts(ledger: Ledger, undo_data: UndoData) -> UndoData:
    """Reverse `with_references`. Raises LookupError if a text is missing or cannot be decrypted."""

    def read(text: str) -> str:
        if not text.startswith(REFERENCE):
            return text
        if (data := ledger.content(text.removeprefix(REFERENCE))) is None:
            raise LookupError(text)
        return data.decode("utf-8", "surrogatepass")

    return _map_texts(undo_data, read)


def _map_texts(undo_data: UndoData, convert: Callable[[str], str]) -> UndoData:
    result = undo_data.copy()
    if isinstance(content := result.get("content"), str):
        result["content"] = convert(content)
    if "edits" in result:
        result["edits"] = list(map(convert, result["edits"]))
    return result
