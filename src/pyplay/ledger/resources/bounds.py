"""Size limits for the list of resources that a host sends for one call, and for what the ledger keeps of it.

Plans and the ledger need much more memory than the list itself. They track every directory above each path. They also
link each implied resource, such as a package's dependency, to the resources that the task names. Without these limits,
a list of one megabyte could take gigabytes on the controller.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from operator import attrgetter
from typing import Any

from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, Change, Resource, ResourceId

_MAX_REPEATS = 16
_MAX_REMOVED_TREES = 100
_MAX_MISSING = 1_000
_MAX_VALUES = 500_000  # attribute values and list items, in all resources together
_MAX_PATH_BYTES = 1 << 28
_MAX_MISSING_SOFTWARE = 16  # a plan searches all written paths for each
_MAX_IMPLIED_BYTES = 1 << 20  # if one name alone exceeds _LINK_BYTES
_LINK_BYTES = 2048  # for the links from implied resources to named ones, per reported resource
_RESOURCE_COST = 2048  # bytes that a resource takes in plans and the ledger, besides its text
_MAX_CARRIED = 8192  # characters that an entry keeps from earlier reports, beyond the size of the latest one
_OVERHEAD = 64  # bytes of overhead per string
_SAFE_PATH_LENGTH = 1 << 14  # paths up to this total length cannot exceed _MAX_PATH_BYTES
_identity = attrgetter("identity")


def exceeded_bound(resources: Sequence[Resource]) -> str:
    """Return a description of the first limit that `resources` exceed, or ""."""
    paths = _paths(resources)
    if sum(map(len, paths)) > _SAFE_PATH_LENGTH and sum(map(_ancestor_bytes, paths)) > _MAX_PATH_BYTES:
        return "there are too many deeply nested paths"
    missing = {key for resource in resources for key in resource.missing}
    if sum(kind_of(key.kind).is_software for key in missing) > _MAX_MISSING_SOFTWARE:
        return "too many software dependencies are listed as missing"
    if len(resources) < 2:
        return ""
    longest = max((len(resource.id.identity) for resource in resources if not resource.implied), default=0)
    implied = sum(resource.implied for resource in resources)
    if longest > _LINK_BYTES and longest * implied > _MAX_IMPLIED_BYTES:
        return "a resource with a very long name has too many implied resources"
    if max(Counter(resource.id for resource in resources).values()) > _MAX_REPEATS:
        return "a resource is repeated too often"
    if sum(resource.removes_directory for resource in resources) > _MAX_REMOVED_TREES:
        return "too many directories are removed"
    if len(missing) > _MAX_MISSING:
        return "too many dependencies are listed as missing"
    if sum(map(_count_values, resources)) > _MAX_VALUES:
        return "there are too many attributes and dependencies"
    return ""


def cost_of_keeping(resources: Sequence[Resource]) -> int:
    """Estimate the bytes that plans and the ledger need for `resources`. They count towards `max_host_data`."""
    deep_paths = sum(size for size in map(_ancestor_bytes, _paths(resources)) if size > _RESOURCE_COST)
    links_of_each = sum(len(source.identity) + _OVERHEAD for source in sources_of_implied(resources))
    links = links_of_each * sum(resource.implied for resource in resources)
    file_names = sum(len(resource.contents.get("names", "")) for resource in resources if resource.contents)
    file_names += sum(len(resource.listing) for resource in resources)
    return _RESOURCE_COST * len(resources) + deep_paths + file_names + links


def sources_of_implied(resources: Sequence[Resource]) -> tuple[ResourceId, ...]:
    """Return the named resources to which each implied one is linked (`Claim.along`).

    If there are many of both, only an evenly spaced sample is returned, so that the links grow linearly.
    """
    implied = sum(resource.implied for resource in resources)
    if not implied:
        return ()
    named = [each.id for each in resources if not each.implied and each.change is not Change.READ]
    if not named:
        return ()
    link_size = max(len(name.identity) for name in named) + _OVERHEAD
    affordable = _LINK_BYTES * len(resources) // (implied * link_size)  # links for each implied resource
    count = min(len(named), max(1, affordable))
    return tuple(named[number * len(named) // count] for number in range(count))


def merged_or_latest(merged: Attributes, latest: Attributes) -> Mapping[str, Any]:
    """Return the attributes `merged` from several reports, or only the `latest` if the others have piled up."""
    return latest if len(repr(merged)) > len(repr(latest)) + _MAX_CARRIED else merged


def merged_needs(older: Sequence[ResourceId], latest: Collection[ResourceId]) -> tuple[ResourceId, ...]:
    """Return the `latest` dependencies of a resource, after as many of the most recent `older` ones as may be kept."""
    if not older:
        return tuple(dict.fromkeys(latest))
    needs = dict.fromkeys((*older, *latest))
    repeated = set(latest)
    room = _MAX_CARRIED
    for need in reversed(older):
        if need in repeated:
            continue
        room -= len(need.identity) + _OVERHEAD
        if room < 0:
            needs.pop(need, None)
    return tuple(needs)


def _paths(resources: Sequence[Resource]) -> list[str]:
    paths: list[str] = []
    for resource in resources:
        paths += (
            resource.id.identity,
            *resource.reads,
            *resource.writes,
            *map(_identity, resource.needs + resource.missing),
        )
        if resource.after and isinstance(target := resource.after.get("target"), str):
            paths.append(target)
    return paths


def _ancestor_bytes(path: str) -> int:
    """Estimate the memory that all parent paths of `path` take. On average, each is half as long as `path`."""
    return (path.count("/") + path.count("#")) * (len(path) // 2 + _OVERHEAD)


def _count_values(resource: Resource) -> int:
    values = (*(resource.before or {}).values(), *(resource.after or {}).values())
    lists = resource.needs, resource.reads, resource.writes, resource.unknown, resource.moving, resource.derived
    return sum(map(len, lists)) + sum(len(value) if value.__class__ is list else 1 for value in values)
