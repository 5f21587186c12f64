"""Order removals so that each resource is removed before its dependencies.

A file goes before its directory, and before the user who owns it. The dependencies come from the ledger and from the
paths themselves, so no playbook is needed. `task_order` adds those that only a playbook knows.
"""

from __future__ import annotations

import heapq
from collections import Counter
from typing import TYPE_CHECKING

from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import ResourceId

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from pyplay.planning.model.removals import Removal
    from pyplay.source.shapes import JsonObject


def needs_of(resource: ResourceId, stated: Iterable[ResourceId]) -> set[ResourceId]:
    """Return all dependencies of `resource`.

    These are the `stated` dependencies, plus each directory and repository checkout that contains one of them or
    contains `resource` itself.
    """
    needs = set(stated)
    paths = [item.identity for item in (resource, *needs) if kind_of(item.kind).is_container]
    if resource.kind == "mount":
        paths.append(resource.identity.partition("#")[2])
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


def in_order(removals: Sequence[Removal]) -> list[Removal]:
    """Return the removals of one machine in execution order. Unrelated resources are removed newest first.

    This is a topological sort (Kahn's algorithm): a removal is ready once all that depend on it have been placed.
    """
    ranked = sorted(removals, key=lambda item: (kind_of(item.key.kind).rank, -item.claim.order, item.key))
    numbers = {item.key.id: number for number, item in enumerate(ranked)}
    needs = [[numbers[need] for need in needs_of(item.key.id, item.entry.needs) if need in numbers] for item in ranked]
    dependent_count = Counter(need for item in needs for need in item)
    ready = [number for number in range(len(ranked)) if not dependent_count[number]]
    done: dict[int, None] = {}
    unplaced = (number for number in range(len(ranked)) if number not in done)
    while len(done) < len(ranked):
        number = heapq.heappop(ready) if ready else next(unplaced)  # needs come from hosts, and may form a cycle
        done[number] = None
        for need in needs[number]:
            dependent_count[need] -= 1
            if not dependent_count[need] and need not in done:
                heapq.heappush(ready, need)
    return [ranked[number] for number in done]
