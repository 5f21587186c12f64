"""Bounds on a whole report of resources.

Plans and the ledger derive more from a report than it holds: every directory above a path, and for each implied
resource, all that imply it. Without these bounds, a report of one megabyte takes gigabytes here.
"""

from __future__ import annotations

from collections import Counter
from operator import attrgetter
from typing import TYPE_CHECKING

from pyplay.resources.model import Change

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.resources.model import Resource

_MOST_REPEATS = 16
_MOST_REMOVED_TREES = 100
_MOST_MISSING = 1_000
_MOST_MEMBERS = 500_000
_MOST_PATH_BYTES = 1 << 28
_MOST_ALONG_BYTES = 1 << 26
_OVERHEAD = 64  # bytes of overhead per string
_HARMLESS = 1 << 14  # characters of paths that cannot reach _MOST_PATH_BYTES
_identity = attrgetter("identity")


def excess(resources: Sequence[Resource]) -> str:
    """Return which bound `resources` exceed, or an empty string."""
    paths = _paths(resources)
    if sum(map(len, paths)) > _HARMLESS and sum(map(_bytes_above, paths)) > _MOST_PATH_BYTES:
        return "their paths are too many and too deep"
    if len(resources) < 2:
        return ""
    named = [len(each.id.identity) + _OVERHEAD for each in resources if not each.implied]
    exceeded = {
        "too many of them imply too many others": sum(named) * (len(resources) - len(named)) > _MOST_ALONG_BYTES,
        "one of them is repeated too often": max(Counter(each.id for each in resources).values()) > _MOST_REPEATS,
        "too many directories are removed": sum(map(_removes_tree, resources)) > _MOST_REMOVED_TREES,
        "too many of their dependencies are missing": len({key for each in resources for key in each.missing})
        > _MOST_MISSING,
        "they have too many attributes and dependencies": sum(map(_members, resources)) > _MOST_MEMBERS,
    }
    return next((reason for reason, holds in exceeded.items() if holds), "")


def _paths(resources: Sequence[Resource]) -> list[str]:
    paths: list[str] = []
    for each in resources:
        paths += (each.id.identity, *each.reads, *each.writes, *map(_identity, each.needs + each.missing))
    return paths


def _bytes_above(path: str) -> int:
    return (path.count("/") + path.count("#")) * (len(path) // 2 + _OVERHEAD)


def _removes_tree(resource: Resource) -> bool:
    return resource.change is Change.REMOVE and (resource.before or {}).get("type") == "directory"


def _members(resource: Resource) -> int:
    values = (*(resource.before or {}).values(), *(resource.after or {}).values())
    lists = resource.needs, resource.reads, resource.writes, resource.unknown, resource.moving, resource.derived
    return sum(map(len, lists)) + sum(len(value) if value.__class__ is list else 1 for value in values)
