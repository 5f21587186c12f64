"""The undo data of a change (`Resource.kept`). Only the host that saved it unpacks it.

- `altered`: the attributes that updates have set, as they set them; others may have changed by hand since;
- `content`: the former content of a file, packed; false if it was too large;
- `written`: the digest of what pyplay itself last wrote into the file;
- `edits`: the lines that were replaced, packed, one member for each call;
- `live`: the kernel's former value of a parameter;
- `configured`: the package had left its configuration from an earlier installation;
- `directory`: the directory of a working copy already existed;
- `lost`: the members that are missing because they are sealed under another key.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.resources.model import DIGESTS
from pyplay.source.shapes import is_list, is_map

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping

_LONGEST = {"content": 1_500_000, "written": 40, "live": 8_192, "configured": 0, "directory": 8}
_LONGEST_EDITS = 1_500_000
_MOST_EDITS = 100


def checked(sent: Any) -> dict[str, Any]:
    """Return the undo data from a host, dropping members with an unexpected name, type or size."""
    if not is_map(sent):
        return {}
    kept: dict[str, Any] = {
        name: value
        for name, most in _LONGEST.items()
        if isinstance(value := sent.get(name), bool) or (isinstance(value, str) and len(value) <= most)
    }
    edits = sent.get("edits")
    if is_list(edits) and all(isinstance(each, str) for each in edits) and sum(map(len, edits)) <= _LONGEST_EDITS:
        kept["edits"] = list(edits[:_MOST_EDITS])
    return kept


def altered(before: Mapping[str, Any] | None, after: Mapping[str, Any] | None) -> dict[str, Any]:
    """Return the undo data for the attributes of an update."""
    if before is None or after is None or before == after:
        return {}
    return {"altered": {name: value for name, value in after.items() if before.get(name) != value}}


def without_secrets(kept: Mapping[str, Any], secret: Collection[str]) -> dict[str, Any]:
    """Return the undo data that may be stored unencrypted, given the `secret` attributes. Contents never may."""
    hidden = {"content", "edits", *(["written"] if "content" in secret else []), *(["live"] if secret else [])}
    rest = {name: value for name, value in kept.items() if name not in hidden}
    if "altered" in rest:
        rest["altered"] = {name: each for name, each in rest["altered"].items() if name not in (*secret, *DIGESTS)}
    lost = sorted(hidden.intersection(kept).union(kept.get("lost", ())))
    return {**rest, "lost": lost} if lost else rest


def has_lost_original(kept: Mapping[str, Any]) -> bool:
    """Whether a former content, or former lines, are sealed under another key."""
    return not {"content", "edits"}.isdisjoint(kept.get("lost", ()))


def merged(older: Mapping[str, Any], newer: Mapping[str, Any]) -> dict[str, Any]:
    """Merge the undo data of two changes, so that it restores the state before the older one."""
    kept = {**newer, **older}
    if "written" in older and "content" not in older:  # pyplay made the file
        kept.pop("content", None)
    if "written" in newer:
        kept["written"] = newer["written"]
    if "altered" in newer:
        kept["altered"] = {**older.get("altered", {}), **newer["altered"]}
    if "edits" in older and "edits" in newer:
        kept |= checked({"edits": list(dict.fromkeys((*older["edits"], *newer["edits"])))})
    return kept
