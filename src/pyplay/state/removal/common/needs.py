"""Find the dependencies of a recorded resource: its directories, what its task has stated, and its task's users."""

from collections.abc import Iterable

from pyplay.base.source.shapes import JsonObject
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import ResourceId


def needs_of(resource: ResourceId, stated: Iterable[ResourceId]) -> set[ResourceId]:
    """Return all dependencies of `resource`.

    These are the `stated` dependencies, plus each directory and repository checkout that contains one of them or
    contains `resource` itself.
    """
    needs = set(stated)
    if resource.kind == "postgresql_grant":  # its task states all its roles, but each role has its own grant
        needs = {need for need in needs if resource.identity.endswith(f":{need.identity}")}
    paths = [candidate.identity for candidate in (resource, *needs) if kind_of(candidate.kind).is_container]
    if resource.kind == "mount":
        _fstab, _, mount_point = resource.identity.partition("#")
        paths.append(mount_point)
    elif resource.kind != "path":
        paths.append(resource.file)
    for path in paths:
        ancestor = path
        while ancestor.startswith("/"):
            needs.update((ResourceId("path", ancestor), ResourceId("checkout", ancestor)))
            ancestor = ancestor.rpartition("/")[0]
    return needs - {resource, ResourceId("checkout", resource.identity)}


def users_of(route: JsonObject) -> list[ResourceId]:
    """Return the user accounts that a call runs as, given its connection and become variables."""
    return [ResourceId("user", route[name]) for name in ("ansible_user", "ansible_become_user") if name in route]
