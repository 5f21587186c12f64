"""Order removals so that each resource is removed before its dependencies.

A file goes before its directory, and before the user who owns it. The dependencies come from the ledger and from the
paths themselves, so no playbook is needed. `destroy_command` adds those that only a playbook knows.
"""

from __future__ import annotations

import heapq
import posixpath
from bisect import bisect
from collections import Counter
from typing import TYPE_CHECKING

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import ResourceId
from pyplay.planning.model.removals import Disposition

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Sequence

    from pyplay.base.source.shapes import JsonObject
    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.planning.model.removals import Removal


_UNIT_FOLDERS = ("/etc/systemd/system", "/usr/lib/systemd/system", "/lib/systemd/system")


def needs_of(resource: ResourceId, stated: Iterable[ResourceId]) -> set[ResourceId]:
    """Return all dependencies of `resource`.

    These are the `stated` dependencies, plus each directory and repository checkout that contains one of them or
    contains `resource` itself.
    """
    needs = set(stated)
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


def link_target(entry: LedgerEntry) -> ResourceId | None:
    """Return the path to which the link `entry` leads, or None if it is no link."""
    target = (entry.attributes or {}).get("target")
    if entry.key.kind != "path" or not isinstance(target, str):
        return None
    return ResourceId("path", posixpath.normpath(posixpath.join(entry.key.identity, "..", target)))


def is_within(path: str, top: str) -> bool:
    """Whether `path` is `top`, or lies below it."""
    return f"{path}/".startswith(top.rstrip("/") + "/")


def is_unit_of(service: Removal, resource: ResourceId) -> bool:
    """Whether `resource` may be what defines `service`: a package, or a file of its name."""
    name = posixpath.basename(resource.identity)
    defines_it = resource.kind == "package" or service.key.identity in (name, f"{name}.service")
    return service.key.kind == "service" and defines_it


def users_of(route: JsonObject) -> list[ResourceId]:
    """Return the user accounts that a call runs as, given its connection and become variables."""
    return [ResourceId("user", route[name]) for name in ("ansible_user", "ansible_become_user") if name in route]


def may_need_server(removal: Removal) -> bool:
    """Whether `removal` may work only while a service runs, as that of a database does."""
    return not traits_of(removal.claim.module).name and not removal.key.identity.startswith("/")


def new_service_state(removal: Removal) -> str | None:
    """Return `started` or `stopped` if `removal` does that to a service."""
    if removal.key.kind != "service" or not removal.changes:
        return None
    if removal.disposition is Disposition.REMOVE:
        return "stopped"
    applied, former = ((attributes or {}).get("state") for attributes in (removal.entry.attributes, removal.former))
    return former if applied not in (None, former) else None


def waiting_for(removal: Removal, resources: Collection[ResourceId]) -> list[ResourceId]:
    """Return those of `resources` that must stay until `removal` is made."""
    needs = needs_of(removal.key.id, removal.entry.needs)
    target = link_target(removal.entry) if removal.disposition is Disposition.RESTORE else None
    if target and not is_within(removal.key.identity, target.identity):  # a live release stays whole until then
        needs.update(other for other in resources if is_within(other.file, target.identity))
    return [need for need in needs if need in resources]


def in_order(removals: Sequence[Removal]) -> list[Removal]:
    """Return the removals of one machine in execution order. Unrelated resources are removed newest first.

    This is a topological sort (Kahn's algorithm): a removal is ready once all that depend on it have been placed.
    """
    clients = sorted(removal.claim.order for removal in removals if may_need_server(removal))

    def rank(removal: Removal) -> tuple[int, int, int, Key]:
        """A service stops first, or else right after all that was applied later and may need it."""
        if removal.key.kind == "service" and (later := bisect(clients, removal.claim.order)) < len(clients):
            return 0, -clients[later], clients[later] - removal.claim.order, removal.key
        return kind_of(removal.key.kind).rank, -removal.claim.order, 0, removal.key

    ranked = sorted(removals, key=rank)
    # From here on, a removal is its number in `ranked`. Of those that are ready, the lowest goes first.
    numbers = {removal.key.id: number for number, removal in enumerate(ranked)}
    needs = [[numbers[need] for need in waiting_for(removal, numbers)] for removal in ranked]
    for mount in (removal for removal in ranked if removal.key.kind == "mount"):  # what was written to it goes first
        own, point = numbers[mount.key.id], mount.key.identity.partition("#")[2]
        for number, removal in enumerate(ranked):
            is_on_it = removal.claim.order > mount.claim.order and is_within(removal.key.id.file, point)
            if is_on_it and (removal.key.identity != point or removal.disposition is Disposition.RESTORE):
                needs[own] = [need for need in needs[own] if need != number]
                needs[number].append(own)
    dependent_count = Counter(need for needed in needs for need in needed)
    ready = [number for number in range(len(ranked)) if not dependent_count[number]]
    placed: dict[int, None] = {}  # an ordered set
    unplaced = (number for number in range(len(ranked)) if number not in placed)
    while len(placed) < len(ranked):
        number = heapq.heappop(ready) if ready else next(unplaced)  # needs come from hosts, and may form a cycle
        placed[number] = None
        for need in needs[number]:
            dependent_count[need] -= 1
            if not dependent_count[need] and need not in placed:
                heapq.heappush(ready, need)
    return with_services_last([ranked[number] for number in placed])


def with_services_last(removals: Sequence[Removal]) -> list[Removal]:
    """Return `removals` so that a service is restored once its files are back.

    It keeps its place if it is stopped, or if something that was applied before it may need it.
    """
    clients = [removal for removal in removals if may_need_server(removal)]

    def is_last(removal: Removal) -> bool:
        if removal.key.kind != "service" or removal.disposition is not Disposition.RESTORE:
            return False
        if new_service_state(removal) != "started":
            return any(is_unit_of(removal, other.key.id) for other in removals if other.returns)
        return not any(client.returns or client.claim.order <= removal.claim.order for client in clients)

    return sorted(removals, key=is_last)


def with_lockouts_last(removals: Sequence[Removal]) -> list[Removal]:
    """Return `removals` so that those which may lock pyplay out come last, followed by what has to wait for them.

    A user keeps its place, since it has to leave a group before that goes.
    """
    postponed = Failures()
    first, last, files = list["Removal"](), list["Removal"](), set[str]()
    for removal in removals:
        is_risky = removal.may_lock_out and removal.key.kind != "user"
        if is_risky or removal.key.id.file in files:
            postponed.add(removal)
            files.add(removal.key.id.file)
            last.append(removal)
        else:
            (last if postponed.holding_up(removal) else first).append(removal)
    return first + last


class Failures:
    """The removals that have failed on one machine. Their resources stay, and so must all that those need."""

    def __init__(self) -> None:
        self._needed: dict[ResourceId, Removal] = {}
        self._kinds: dict[str, Removal] = {}  # those that need unknown resources of a kind
        self._trees: dict[ResourceId, Removal] = {}  # by the target of a link
        self._failed: dict[ResourceId, Removal] = {}

    def __bool__(self) -> bool:
        return bool(self._failed)

    def add(self, removal: Removal, cause: Removal | None = None) -> None:
        """Note that `removal` was not made, through its own failure or that of `cause`."""
        cause = self._failed[removal.key.id] = cause or removal
        needs = needs_of(removal.key.id, (*removal.entry.needs, *users_of(removal.claim.route)))
        if removal.key.kind == "service":
            needs.update(ResourceId("path", f"{folder}/{removal.key.identity}") for folder in _UNIT_FOLDERS)
            self._kinds["package"] = cause
        if may_need_server(removal):
            self._kinds.update(service=cause, package=cause)
        if target := link_target(removal.entry):
            self._trees[target] = cause
        self._needed.update(dict.fromkeys(needs, cause))

    def holding_up(self, removal: Removal) -> str:
        """Return why `removal` has to wait, and then count it as failed. Return "" if it can be made."""
        if not self._failed or removal.disposition is not Disposition.REMOVE:
            return ""
        causes = (
            self._needed.get(removal.key.id),
            self._kinds.get(removal.key.kind),
            *map(self._failed.get, removal.claim.along),
            *map(self._trees.get, needs_of(removal.key.id, ())),
        )
        if (cause := next(filter(None, causes), None)) is None:
            return ""
        self.add(removal, cause)
        return f"it waits for {cause.key.kind} {cause.entry.shown.identity}"
