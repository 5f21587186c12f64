"""What a host keeps of a change so that it can be undone (`Resource.kept`). It is sent back to that host alone.

- `content`: the former content of a file, compressed, in base64;
- `edits`: the lines of files that were replaced, oldest first;
- `made`: further paths that the call made, each with a fingerprint; `rewritten`: those that were there and changed;
- `packages`: the packages that came along; `configured`: those of them whose configuration was there before.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.source.shapes import is_list, is_map

if TYPE_CHECKING:
    from collections.abc import Mapping

_MOST_EDITS = 500


def merged(older: Mapping[str, Any], newer: Mapping[str, Any]) -> dict[str, Any]:
    """Return what undoes two changes of one resource. Both come from a host, and may have any shape."""
    made, rewritten = _map(older, "made") | _map(newer, "made"), _map(older, "rewritten")
    for path, fingerprint in _map(newer, "rewritten").items():
        (made if path in made else rewritten)[path] = fingerprint
    joined = {
        "made": made,
        "rewritten": rewritten,
        "edits": _joined(older, newer, "edits")[:_MOST_EDITS],
        "packages": list(dict.fromkeys(map(str, _joined(older, newer, "packages")))),
        "configured": list(dict.fromkeys(map(str, _joined(older, newer, "configured")))),
    }
    return {name: value for name, value in {**newer, **older, **joined}.items() if value}


def _map(kept: Mapping[str, Any], name: str) -> dict[str, Any]:
    value = kept.get(name)
    return dict(value) if is_map(value) else {}


def _joined(older: Mapping[str, Any], newer: Mapping[str, Any], name: str) -> list[Any]:
    return [member for value in (older.get(name), newer.get(name)) if is_list(value) for member in value]
