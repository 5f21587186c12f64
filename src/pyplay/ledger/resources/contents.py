"""What a directory holds that is about to be removed. `remote.module_utils.resources.contents` defines the keys."""

import math
import re
from typing import Any

from pyplay.base.source.shapes import JsonObject, is_list, is_map

COUNTS = ("files", "directories", "bytes")

_NAMES = re.compile(r"(?:[A-Za-z0-9+/]{4}){0,6700}(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?")
_MAX_ADDED, _MAX_NAME = 5, 200
_UNITS = ("kB", "MB", "GB", "TB", "PB")


def validate_contents(reported: object) -> dict[str, Any] | None:
    """Return a host's summary of a directory, or its list of what was `added`. Return None for anything else."""
    if not is_map(reported):
        return None
    if is_list(added := reported.get("added")):
        return {"added": [name[:_MAX_NAME] for name in added[:_MAX_ADDED] if isinstance(name, str)]}
    if not all(type(reported.get(name)) is int and 0 <= reported[name] < 1 << 64 for name in COUNTS):
        return None
    counts = {**{name: reported[name] for name in COUNTS}, "complete": reported.get("complete") is True}
    names = reported.get("names")
    if isinstance(names, str) and _NAMES.fullmatch(names):
        versions = reported.get("versions")
        if isinstance(versions, str) and _NAMES.fullmatch(versions):
            return {**counts, "names": names, "versions": versions}
        return {**counts, "names": names}
    since = reported.get("since")
    if isinstance(since, float) and math.isfinite(since):
        return {**counts, "since": since}
    return None


def describe_contents(contents: JsonObject) -> str:
    """Return a phrase such as `a directory with 3 files (1,200 bytes, 1.2 kB) and 1 subdirectory`."""
    files, directories, size = (contents[name] for name in COUNTS)
    if contents["complete"] and not (files or directories):
        return "an empty directory"
    amount = _counted(size, "byte", "bytes")
    power = min((len(str(size)) - 1) // 3, len(_UNITS))  # of 1000
    if power:
        amount += f", {size / 1000**power:.1f} {_UNITS[power - 1]}"
    bound = "" if contents["complete"] else "at least "
    phrase = f"a directory with {bound}{_counted(files, 'file', 'files')} ({amount})"
    if directories:
        phrase += f" and {_counted(directories, 'subdirectory', 'subdirectories')}"
    return phrase


def _counted(count: int, singular: str, plural: str) -> str:
    return f"{count:,} {singular if count == 1 else plural}"
