"""Size limits for a host's report of resources as a whole.

Plans and the ledger (the database of applied resources) need much more memory than the report itself. They track every
directory above each path. They also link each *implied* resource, such as a package's dependency, to every resource
that the task names. Without these limits, a report of one megabyte could take gigabytes on the controller.
"""

from __future__ import annotations

from collections import Counter
from operator import attrgetter
from typing import TYPE_CHECKING

from pyplay.resources.model import Change

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.resources.model import Resource

_MAX_REPEATS = 16
_MAX_REMOVED_TREES = 100
_MAX_MISSING = 1_000
_MAX_MEMBERS = 500_000
_MAX_PATH_BYTES = 1 << 28
_MAX_IMPLIED_BYTES = 1 << 26
_OVERHEAD = 64  # bytes of overhead per string
_SAFE_PATH_LENGTH = 1 << 14  # paths up to this total length cannot exceed _MAX_PATH_BYTES
_identity = attrgetter("identity")


def exceeded_bound(resources: Sequence[Resource]) -> str:
    """Return a description of the first limit that `resources` exceed, or ""."""
    paths = _paths(resources)
    if sum(map(len, paths)) > _SAFE_PATH_LENGTH and sum(map(_ancestor_bytes, paths)) > _MAX_PATH_BYTES:
        return "their paths are too many and too deep"
    if len(resources) < 2:
        return ""
    named_sizes = [len(resource.id.identity) + _OVERHEAD for resource in resources if not resource.implied]
    exceeded = {
        "too many of them imply too many others": sum(named_sizes) * (len(resources) - len(named_sizes))
        > _MAX_IMPLIED_BYTES,
        "one of them is repeated too often": max(Counter(resource.id for resource in resources).values())
        > _MAX_REPEATS,
        "too many directories are removed": sum(map(_removes_tree, resources)) > _MAX_REMOVED_TREES,
        "too many of their dependencies are missing": len({key for resource in resources for key in resource.missing})
        > _MAX_MISSING,
        "they have too many attributes and dependencies": sum(map(_count_members, resources)) > _MAX_MEMBERS,
    }
    return next((reason for reason, is_exceeded in exceeded.items() if is_exceeded), "")


def _paths(resources: Sequence[Resource]) -> list[str]:
    paths: list[str] = []
    for resource in resources:
        paths += (
            resource.id.identity,
            *resource.reads,
            *resource.writes,
            *map(_identity, resource.needs + resource.missing),
        )
    return paths


def _ancestor_bytes(path: str) -> int:
    """Estimate the memory that all parent paths of `path` take. On average, each is half as long as `path`."""
    return (path.count("/") + path.count("#")) * (len(path) // 2 + _OVERHEAD)


def _removes_tree(resource: Resource) -> bool:
    return resource.change is Change.REMOVE and (resource.before or {}).get("type") == "directory"


def _count_members(resource: Resource) -> int:
    values = (*(resource.before or {}).values(), *(resource.after or {}).values())
    lists = resource.needs, resource.reads, resource.writes, resource.unknown, resource.moving, resource.derived
    return sum(map(len, lists)) + sum(len(value) if value.__class__ is list else 1 for value in values)
