"""What a recorded resource needs, as far as its entry and its name tell."""

from __future__ import annotations

import posixpath
from typing import TYPE_CHECKING

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.kinds import KINDS, kind_of
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.model.removals import Disposition

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.base.source.shapes import JsonObject
    from pyplay.ledger.model import Key
    from pyplay.state.plan.model.removals import Removal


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


def is_within(path: str, top: str) -> bool:
    """Whether `path` is `top`, or lies below it."""
    return f"{path}/".startswith(top.rstrip("/") + "/")


def is_unit_file(key: Key) -> bool:
    """Whether the resource is a file that may define a service."""
    return key.identity.rpartition("/")[0].endswith(("/systemd/system", "/etc/init.d"))


def is_ssh_server(key: Key) -> bool:
    """Whether the resource is the service or the package of an SSH server."""
    names = {"service": ("ssh", "sshd", "dropbear"), "package": ("openssh", "openssh-server", "dropbear")}
    return key.identity.partition(":")[0].partition(".")[0] in names.get(key.kind, ())


def may_bring(resource: ResourceId, other: ResourceId) -> bool:
    """Whether `other` may come back with `resource`: a line with its file, or a service with a package or its unit."""
    name = posixpath.basename(resource.identity)
    is_unit = resource.kind == "package" or other.identity in (name, f"{name}.service")
    return resource.identity == other.file or (other.kind == "service" and is_unit)


def users_of(route: JsonObject) -> list[ResourceId]:
    """Return the user accounts that a call runs as, given its connection and become variables."""
    return [ResourceId("user", route[name]) for name in ("ansible_user", "ansible_become_user") if name in route]


def may_need_server(removal: Removal) -> bool:
    """Whether `removal` may work only while a service runs, as that of a database does."""
    is_third_party = not traits_of(removal.claim.module).name and removal.key.kind not in KINDS
    return is_third_party and not removal.key.identity.startswith("/")


def new_service_state(removal: Removal) -> str | None:
    """Return `started` or `stopped` if `removal` does that to a service."""
    if removal.key.kind != "service" or not removal.changes:
        return None
    if removal.disposition is Disposition.REMOVE:
        return "stopped"
    applied_state = (removal.entry.attributes or {}).get("state")
    former_state = (removal.former or {}).get("state")
    if applied_state is None or applied_state == former_state:
        return None
    return former_state


def starts_service(removal: Removal) -> bool:
    """Whether `removal` starts a service that a task has stopped, or brings back one that was running."""
    was_running = removal.key.kind == "service" and (removal.former or {}).get("state") == "started"
    return was_running and (removal.returns or new_service_state(removal) == "started")
