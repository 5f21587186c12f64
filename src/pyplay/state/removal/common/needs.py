"""Find the dependencies of a recorded resource: its directories, what its task has stated, and its task's users."""

import re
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
    if resource.kind in ("postgresql_grant", "postgresql_membership"):  # its task states the roles of all its grants
        needs = {need for need in needs if _has_role(resource, need.identity)}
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


def _has_role(grant: ResourceId, role: str) -> bool:
    """Whether `role` gets `grant`, or is its group, or owns the future objects that it is about."""
    if grant.identity.endswith(f":{role}"):
        return True
    name = re.sub(r"@\d+$", "", role)  # without the server's port
    if grant.kind == "postgresql_membership":
        return grant.identity.startswith(f"{name}:")
    return bool(re.search(rf"(^|:){re.escape(name)}:[^:]+:default_privs:", grant.identity))


def users_of(route: JsonObject) -> list[ResourceId]:
    """Return the user accounts that a call runs as, given its connection and become variables."""
    return [ResourceId("user", route[name]) for name in ("ansible_user", "ansible_become_user") if name in route]
