"""The one graph that orders the steps of every prune, undo and destroy. A step is a `Removal`.

Each rule of order is a kind of `Edge`. Where no edge says otherwise, the steps keep the order in which they are given:
the reverse of the run for an undo, and otherwise `newest_first`. The same edges say which steps a failure holds up.

The edges come from the ledger and from the paths themselves, so no playbook is needed. A rule that puts many steps
before many others leads through a *hub*, a node without a step, so that the graph stays linear in size.
"""

from __future__ import annotations

import heapq
import posixpath
from bisect import bisect
from collections import Counter, defaultdict
from enum import IntEnum, auto
from typing import TYPE_CHECKING

from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.resources.kinds import Stage, kind_of
from pyplay.ledger.resources.model import ResourceId
from pyplay.planning.model.removals import Disposition
from pyplay.planning.remove.common.needs import (
    is_unit_file,
    is_within,
    may_need_server,
    needs_of,
    starts_service,
    users_of,
)

if TYPE_CHECKING:
    from collections.abc import Hashable, Iterable, Iterator

    from pyplay.planning.model.removals import Removal


class Edge(IntEnum):
    """Why one step comes before another. Where edges contradict each other, those that are listed first give way."""

    CAME_WITH = auto()  # a resource, before what came along with it
    STAGE = auto()  # a step, before those of the later `Stage`s
    SAME_FILE = auto()  # the edits of one file keep their order, since one may have changed the line of another
    DEPENDS_ON = auto()  # the resources of a task, before those of the tasks that it depends on
    ENDPOINT = auto()  # a step at a server or in a cloud, before those on the machine that makes the call
    SERVER = auto()  # a database before its service stops or after that starts, and a service before packages go
    NEEDS = auto()  # a resource goes before what it needs, and comes back after that
    COVERS = auto()  # what was written onto a mount, or over a line, before that mount or line


_HOLDING = (Edge.CAME_WITH, Edge.SERVER, Edge.NEEDS, Edge.COVERS)
"""The edges whose second step cannot be made without the first."""


class Graph:
    """The order of `steps`. `depends_on` has pairs of stable task addresses, of which the first needs the second."""

    def __init__(self, steps: Iterable[Removal], depends_on: Iterable[tuple[str, str]] = ()) -> None:
        self._steps = list(steps)
        self._numbers = {step.key: number for number, step in enumerate(self._steps)}
        self._hubs: dict[Hashable, int] = {}  # their numbers are negative
        self._edges: defaultdict[int, dict[int, Edge]] = defaultdict(dict)  # by the node that comes first
        self._causes: dict[int, Removal] = {}  # the failed step that each node waits for
        self._add_stages()
        self._add_edits()
        self._add_needs()
        self._add_links_and_mounts()
        self._add_servers()
        self._add_endpoints()
        self._add_tasks(depends_on)

    def sorted(self, weakest: Edge = Edge.CAME_WITH) -> list[Removal]:
        """Return the steps in order, going by the edges from `weakest` up.

        This is Kahn's topological sort. If every node has to wait, the first of those goes on whose edges are weakest.
        """
        waits: defaultdict[int, Counter[int]] = defaultdict(Counter)  # each node's open edges, by kind
        for edges in self._edges.values():
            for then, edge in edges.items():
                waits[then][edge] += edge >= weakest

        def turn(node: int) -> tuple[int, bool, int, int]:
            return max(+waits[node], default=0), node >= 0, abs(node), node

        queue = sorted(map(turn, range(-len(self._hubs), len(self._steps))))
        placed: dict[int, None] = {}  # an ordered set
        while queue:
            *_, node = heapq.heappop(queue)
            if node not in placed:
                placed[node] = None
                for then, edge in self._edges[node].items():
                    waits[then][edge] -= 1
                    if not waits[then][edge]:
                        heapq.heappush(queue, turn(then))
        return [self._steps[node] for node in placed if node >= 0]

    def hold_up(self, step: Removal) -> None:
        """Note that `step` is not made. The later steps that would remove what it needs then wait for it."""
        start = self._numbers[step.key]
        pending = [start]
        while pending:
            for then, edge in self._edges[pending.pop()].items():
                can_wait = then < 0 or (then > start and self._steps[then].disposition is Disposition.REMOVE)
                if can_wait and edge in _HOLDING and then not in self._causes:
                    self._causes[then] = step
                    pending.append(then)

    def waits_for(self, step: Removal) -> Removal | None:
        """Return the step that holds `step` up, if there is one."""
        return self._causes.get(self._numbers[step.key]) if step.disposition is Disposition.REMOVE else None

    def _hub(self, *name: Hashable) -> int:
        return self._hubs.setdefault(name, -1 - len(self._hubs))

    def _add(self, first: int | None, then: int | None, edge: Edge) -> None:
        """Add an edge, unless one of its nodes is missing or the two already have an edge that is as strong."""
        if first is None or then is None or first == then:
            return
        if edge > max(self._edges[first].get(then, 0), self._edges[then].get(first, 0)):
            self._edges[then].pop(first, None)
            self._edges[first][then] = edge

    def _beside(self, step: Removal, resources: Iterable[ResourceId]) -> Iterator[tuple[int, Removal]]:
        """Yield the number and step of each of those `resources` that has one in the scope of `step`."""
        for resource in resources:
            if (
                number := self._numbers.get(step.key._replace(kind=resource.kind, identity=resource.identity))
            ) is not None:
                yield number, self._steps[number]

    def _add_stages(self) -> None:
        begins = {stage: self._hub(stage) for stage in Stage}
        for number, step in enumerate(self._steps):
            stage = _stage_of(step)
            self._add(begins[stage or Stage.SERVICES_STOP], number, Edge.STAGE)
            for later in (each for each in Stage if each > (stage or Stage.GROUPS)):
                self._add(number, begins[later], Edge.STAGE)
            for source, _ in self._beside(step, step.claim.along):
                self._add(source, number, Edge.CAME_WITH)

    def _add_edits(self) -> None:
        last: dict[tuple[str, str], int] = {}
        for number, step in enumerate(self._steps):
            if kind_of(step.key.kind).is_part:
                file = step.key.scope, step.key.id.file
                self._add(last.get(file), number, Edge.SAME_FILE)
                last[file] = number

    def _add_needs(self) -> None:
        paths = (step for step in self._steps if step.key.kind == "path")
        units = {posixpath.basename(step.key.identity): step.key.id for step in paths if is_unit_file(step.key)}
        for number, step in enumerate(self._steps):
            needs = sorted(needs_of(step.key.id, step.entry.needs))
            if step.key.kind == "service":
                needs += filter(None, map(units.get, (step.key.identity, step.key.identity.removesuffix(".service"))))
            for other, needed in self._beside(step, needs):
                if needed.returns:
                    self._add(other, number, Edge.NEEDS)
                elif other < number and _has_overwritten(needed, step):
                    self._add(other, number, Edge.COVERS)
                elif not (step.returns or starts_service(step)):
                    self._add(number, other, Edge.NEEDS)
        for number, step in enumerate(self._steps):
            for other, user in self._beside(step, users_of(step.claim.route)):
                if user.disposition is Disposition.REMOVE and (_stage_of(step) or Stage.USERS) < Stage.USERS:
                    self._add(number, other, Edge.NEEDS)

    def _add_links_and_mounts(self) -> None:
        """A link goes before the tree that it leads to, so that a live release stays whole until then."""
        going = [(number, step) for number, step in enumerate(self._steps) if not step.returns]
        trees: dict[ResourceId, int] = {}
        mounts: dict[ResourceId, int] = {}
        for number, step in going:
            if (target := step.entry.link_target) and not is_within(step.key.identity, target.identity):
                self._add(number, trees.setdefault(target, self._hub(target)), Edge.NEEDS)
            elif step.key.kind == "mount":
                mounts[ResourceId("path", step.key.identity.partition("#")[2])] = number
        for number, step in going if trees or mounts else ():
            for place in (step.key.id, *needs_of(step.key.id, ())):
                self._add(trees.get(place), number, Edge.NEEDS)
                is_on_it = place != step.key.id or step.disposition is Disposition.RESTORE
                if place in mounts and is_on_it and step.claim.order > self._steps[mounts[place]].claim.order:
                    self._add(number, mounts[place], Edge.COVERS)

    def _add_servers(self) -> None:
        """Nobody knows which service a database needs, or which package a service. So each may be the one."""
        clients = sorted((step.claim.order, n) for n, step in enumerate(self._steps) if may_need_server(step))
        going = [(order, number) for order, number in clients if not self._steps[number].returns]
        packages_go, packages_are_back, servers_run = map(
            self._hub, ("packages go", "packages are back", "servers run")
        )
        for position, (_, number) in enumerate(going):
            self._add(number, packages_go, Edge.SERVER)
            self._add(number, self._hub("gone from", position), Edge.SERVER)
            self._add(self._hub("gone from", position + 1), self._hub("gone from", position), Edge.SERVER)
        last_started = max((step.claim.order for step in self._steps if starts_service(step)), default=-1)
        for order, number in clients:
            if self._steps[number].returns or order <= last_started:
                self._add(servers_run, number, Edge.SERVER)
        for number, step in enumerate(self._steps):
            if step.key.kind == "package":
                self._add(*((number, packages_are_back) if step.returns else (packages_go, number)), Edge.SERVER)
            elif step.key.kind == "service":
                self._add(packages_are_back, number, Edge.SERVER)
                if starts_service(step):
                    self._add(number, servers_run, Edge.SERVER)
                elif not step.returns:
                    self._add(
                        self._hub("gone from", bisect(going, (step.claim.order, len(self._steps)))), number, Edge.SERVER
                    )
                    self._add(number, packages_go, Edge.SERVER)

    def _add_endpoints(self) -> None:
        hub = self._hub("endpoints are done")
        for number, step in enumerate(self._steps):
            self._add(*((hub, number) if step.key.scope == step.machine else (number, hub)), Edge.ENDPOINT)

    def _add_tasks(self, depends_on: Iterable[tuple[str, str]]) -> None:
        """Each task has a hub before its steps and one after them, so an edge also leads through a task without any."""
        for task, needed in depends_on:
            self._add(self._hub("before", task), self._hub("after", task), Edge.DEPENDS_ON)
            self._add(self._hub("after", task), self._hub("before", needed), Edge.DEPENDS_ON)
        for number, step in enumerate(self._steps):
            if not step.claim.implied:
                task = stable_address(step.claim.address)
                self._add(self._hubs.get(("before", task)), number, Edge.DEPENDS_ON)
                self._add(number, self._hubs.get(("after", task)), Edge.DEPENDS_ON)


def newest_first(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals` in the reverse of the order in which their resources were first applied."""
    return sorted(removals, key=lambda removal: (-removal.claim.order, removal.key))


def in_order(removals: Iterable[Removal], depends_on: Iterable[tuple[str, str]] = ()) -> list[Removal]:
    """Return the removals of a prune, a destroy or a replacement on one machine, in the order of their graph."""
    return Graph(newest_first(removals), depends_on).sorted()


def _stage_of(step: Removal) -> Stage | None:
    kind = kind_of(step.key.kind)
    return kind.return_stage if step.returns or starts_service(step) else kind.stage


def _has_overwritten(file: Removal, part: Removal) -> bool:
    """Whether `file` gives the file of `part` its former content back."""
    former, applied = file.former or {}, file.entry.attributes or {}
    return bool(former) and file.key.identity == part.key.id.file and former.get("content") != applied.get("content")
