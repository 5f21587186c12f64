"""What a directory holds that is about to be removed. `remote.module_utils.resources.contents` defines the keys."""

from __future__ import annotations

import math
import re
from typing import Any

from pyplay.base.source.shapes import JsonObject, is_list, is_map

COUNTS = ("files", "directories", "bytes")

_NAMES = re.compile(r"(?:[A-Za-z0-9+/]{4}){0,6700}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?")
_MAX_ADDED, _MAX_NAME = 5, 200
_UNITS = ("kB", "MB", "GB", "TB", "PB")


def validate_contents(reported: object) -> dict[str, Any] | None:
    """Return the inventory from a host, or the list of what was `added` to it. Return None for anything else."""
    if not is_map(reported):
        return None
    if is_list(added := reported.get("added")):
        return {"added": [name[:_MAX_NAME] for name in added[:_MAX_ADDED] if isinstance(name, str)]}
    if not all(type(reported.get(name)) is int and 0 <= reported[name] < 1 << 64 for name in COUNTS):
        return None
    counts = {**{name: reported[name] for name in COUNTS}, "complete": reported.get("complete") is True}
    if isinstance(names := reported.get("names"), str) and _NAMES.fullmatch(names):
        has_versions = isinstance(versions := reported.get("versions"), str) and _NAMES.fullmatch(versions)
        return {**counts, "names": names, **({"versions": versions} if has_versions else {})}
    since = reported.get("since")
    return {**counts, "since": since} if isinstance(since, float) and math.isfinite(since) else None


def describe_contents(contents: JsonObject) -> str:
    """Return a phrase such as `a directory with 3 files (1,200 bytes, 1.2 kB) and 1 subdirectory`."""
    files, directories, size = (contents[name] for name in COUNTS)
    if contents["complete"] and not (files or directories):
        return "an empty directory"
    power = min((len(str(size)) - 1) // 3, len(_UNITS))
    amount = f"{size:,} byte{'s' * (size != 1)}" + (f", {size / 1000**power:.1f} {_UNITS[power - 1]}" if power else "")
    below = f" and {directories:,} subdirector{'y' if directories == 1 else 'ies'}" if directories else ""
    bound = "" if contents["complete"] else "at least "
    return f"a directory with {bound}{files:,} file{'s' * (files != 1)} ({amount}){below}"
