"""The one graph that orders the removals of every prune, undo and destroy.

Each rule of order is a kind of `Edge`: a file goes before its directory, for example. Where no edge says otherwise, the
removals keep the order in which they are given: the reverse of the run for an undo, and otherwise `newest_first`. The
same edges say which removals have to wait after one has failed.

The edges come from the ledger and from the paths themselves, so no playbook is needed.

A removal's node is its number in the given list. There are also dummy nodes, with negative numbers. "All services stop
before any package goes" would take an edge for each pair. Instead, each service has an edge to the dummy node "packages
go", which has an edge to each package. So the graph stays linear in size.

Most removals delete something. A removal that `returns` does the opposite: an undo recreates a deleted resource. Its
edges are therefore mostly reversed, so that a directory is recreated before its file.
"""

import heapq
import posixpath
from bisect import bisect
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator
from enum import IntEnum, auto

from pyplay.language.playbook.addresses import stable_address
from pyplay.ledger.resources.kinds import Stage, kind_of
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.needs import needs_of, users_of
from pyplay.state.removal.common.paths import is_within
from pyplay.state.removal.common.services import is_unit_file, may_need_server, starts_service


class Edge(IntEnum):
    """Why one removal comes before another. Of two contradictory edges, the kind listed later in this enum wins."""

    CAME_WITH = auto()  # a resource, before what came along with it
    STAGE = auto()  # a removal, before those of the later `Stage`s
    SAME_FILE = auto()  # the edits of one file keep their order, since one may have changed the line of another
    DEPENDS_ON = auto()  # the resources of a task, before those of the tasks that it depends on
    ENDPOINT = auto()  # a removal at a server or in a cloud, before those on the machine that makes the call
    SERVER = auto()  # a database before its service stops or after that starts, and a service before packages go
    NEEDS = auto()  # a resource goes before what it needs, and is restored after that
    COVERS = auto()  # what was written onto a mount, or over a line, before that mount or line


_BLOCKING = (Edge.CAME_WITH, Edge.SERVER, Edge.NEEDS, Edge.COVERS)
"""The edges whose second removal cannot be made without the first."""


class RemovalOrder:
    """The order of `removals`. `depends_on` has pairs of stable task addresses, of which the first needs the second."""

    def __init__(self, removals: Iterable[Removal], depends_on: Iterable[tuple[str, str]] = ()) -> None:
        self._removals = list(removals)
        self._numbers = {removal.key: number for number, removal in enumerate(self._removals)}
        self._dummies: dict[Hashable, int] = {}  # the number of each dummy node, by its name
        self._edges: defaultdict[int, dict[int, Edge]] = defaultdict(dict)  # by the node that comes first
        self._causes: dict[int, Removal] = {}  # the failed removal that each node waits for
        self._add_stages()
        self._add_edits()
        self._add_needs()
        self._add_links_and_mounts()
        self._add_servers()
        self._add_endpoints()
        self._add_tasks(depends_on)

    def sorted(self, weakest: Edge = Edge.CAME_WITH) -> list[Removal]:
        """Return the removals in order. Edges that are weaker than `weakest` are ignored.

        This is Kahn's topological sort. In a cycle, every node has to wait. The node whose strongest remaining edge is
        the weakest then goes next.
        """
        incoming: defaultdict[int, Counter[int]] = defaultdict(Counter)  # the edges that each node waits for, by kind
        for edges in self._edges.values():
            for then, edge in edges.items():
                if edge >= weakest:
                    incoming[then][edge] += 1

        def priority(node: int) -> tuple[int, bool, int, int]:
            """The lowest goes first: a node that waits for nothing, a dummy before a removal, then the given order."""
            strongest_edge = max((edge for edge, count in incoming[node].items() if count > 0), default=0)
            is_removal = node >= 0
            return strongest_edge, is_removal, abs(node), node

        all_nodes = range(-len(self._dummies), len(self._removals))
        queue = sorted(map(priority, all_nodes))
        placed: dict[int, None] = {}  # an ordered set
        while queue:
            *_, node = heapq.heappop(queue)
            if node in placed:  # a node is queued again each time that its priority may have changed
                continue
            placed[node] = None
            for then, edge in self._edges[node].items():
                incoming[then][edge] -= 1
                if incoming[then][edge] == 0:
                    heapq.heappush(queue, priority(then))
        return [self._removals[node] for node in placed if node >= 0]

    def hold_up(self, removal: Removal) -> None:
        """Note that `removal` is not made. `waits_for` then reports the later deletions that depend on it."""
        start = self._numbers[removal.key]
        pending = [start]
        while pending:
            for then, edge in self._edges[pending.pop()].items():
                is_dummy = then < 0
                can_wait = is_dummy or (then > start and self._removals[then].disposition is Disposition.REMOVE)
                if can_wait and edge in _BLOCKING and then not in self._causes:
                    self._causes[then] = removal
                    pending.append(then)

    def waits_for(self, removal: Removal) -> Removal | None:
        """Return the removal that was not made, and that blocks `removal`, if there is one."""
        if removal.disposition is not Disposition.REMOVE:
            return None
        return self._causes.get(self._numbers[removal.key])

    def _dummy(self, *name: Hashable) -> int:
        """Return the dummy node with this name, adding it if it is new."""
        return self._dummies.setdefault(name, -1 - len(self._dummies))

    def _add(self, first: int | None, then: int | None, edge: Edge) -> None:
        """Add an edge, unless one of its nodes is missing or the two already have an edge that is as strong."""
        if first is None or then is None or first == then:
            return
        if edge > max(self._edges[first].get(then, 0), self._edges[then].get(first, 0)):
            self._edges[then].pop(first, None)
            self._edges[first][then] = edge

    def _in_same_scope(self, removal: Removal, resources: Iterable[ResourceId]) -> Iterator[tuple[int, Removal]]:
        """Yield the number and removal of each of those `resources` that has a removal in the scope of `removal`."""
        for resource in resources:
            key = removal.key._replace(kind=resource.kind, identity=resource.identity)
            number = self._numbers.get(key)
            if number is not None:
                yield number, self._removals[number]

    def _add_stages(self) -> None:
        """Put each removal into its stage, and before what came along with its resource."""
        begins = {stage: self._dummy(stage) for stage in Stage}
        for number, removal in enumerate(self._removals):
            # A removal without a stage may happen in any stage from SERVICES_STOP to GROUPS.
            stage = _stage_of(removal)
            earliest = stage or Stage.SERVICES_STOP
            latest = stage or Stage.GROUPS
            self._add(begins[earliest], number, Edge.STAGE)
            for other_stage in Stage:
                if other_stage > latest:
                    self._add(number, begins[other_stage], Edge.STAGE)
            for source, _ in self._in_same_scope(removal, removal.claim.along):
                self._add(source, number, Edge.CAME_WITH)

    def _add_edits(self) -> None:
        """Chain the parts of each file in the given order."""
        last: dict[tuple[str, str], int] = {}
        for number, removal in enumerate(self._removals):
            if kind_of(removal.key.kind).is_part:
                file = removal.key.scope, removal.key.id.file
                self._add(last.get(file), number, Edge.SAME_FILE)
                last[file] = number

    def _add_needs(self) -> None:
        """Order each resource against what it needs: its directories, its unit file, and the user who removes it."""
        paths = (removal.key for removal in self._removals if removal.key.kind == "path")
        unit_files = {posixpath.basename(key.identity): key.id for key in paths if is_unit_file(key)}
        for number, removal in enumerate(self._removals):
            needs = sorted(needs_of(removal.key.id, removal.entry.needs))
            if removal.key.kind == "service":
                names = removal.key.identity, removal.key.identity.removesuffix(".service")
                needs += [unit_files[name] for name in names if name in unit_files]
            for other, needed in self._in_same_scope(removal, needs):
                # An undo recreates what this resource needs, such as its directory, so that comes first.
                if needed.returns:
                    self._add(other, number, Edge.NEEDS)
                # The whole file was overwritten after this line was set. Restoring the file brings the line back, and
                # only then can the line be reverted.
                elif other < number and _has_overwritten(needed, removal):
                    self._add(other, number, Edge.COVERS)
                elif not (removal.returns or starts_service(removal)):  # it goes before what it needs
                    self._add(number, other, Edge.NEEDS)
        # A removal whose call runs as some user comes before the removal of that user, if its stage is earlier anyway.
        for number, removal in enumerate(self._removals):
            for other, user in self._in_same_scope(removal, users_of(removal.claim.route)):
                stage = _stage_of(removal)
                if user.disposition is Disposition.REMOVE and stage is not None and stage < Stage.USERS:
                    self._add(number, other, Edge.NEEDS)

    def _add_links_and_mounts(self) -> None:
        """A link goes before the tree that it leads to, so that a live release stays whole until then.

        What was written onto a mount goes before that mount.
        """
        deleting = [(number, removal) for number, removal in enumerate(self._removals) if not removal.returns]
        link_targets: dict[ResourceId, int] = {}  # each with a dummy node that comes after all links to it
        mounts: dict[ResourceId, int] = {}  # by mount point
        for number, removal in deleting:
            target = removal.entry.link_target
            if target and not is_within(removal.key.identity, target.identity):
                link_targets[target] = self._dummy(target)
                self._add(number, link_targets[target], Edge.NEEDS)
            elif removal.key.kind == "mount":
                _fstab, _, mount_point = removal.key.identity.partition("#")
                mounts[ResourceId("path", mount_point)] = number
        if not link_targets and not mounts:
            return
        for number, removal in deleting:
            for path in (removal.key.id, *needs_of(removal.key.id, ())):  # the resource, and the directories above it
                self._add(link_targets.get(path), number, Edge.NEEDS)
                if path not in mounts:
                    continue
                # The mount point itself counts as being on the mount if it is restored, but not if it is deleted.
                is_below_mount_point = path != removal.key.id
                is_on_mount = is_below_mount_point or removal.disposition is Disposition.RESTORE
                is_newer_than_mount = removal.claim.order > self._removals[mounts[path]].claim.order
                if is_on_mount and is_newer_than_mount:
                    self._add(number, mounts[path], Edge.COVERS)

    def _add_servers(self) -> None:
        """Order databases and the like against services, and services against packages.

        The ledger does not say which service a database needs, or which package a service. So a database goes before
        every service that was applied earlier stops, and every service stops before any package goes. An undo that
        restores them takes the opposite order: packages, services, databases. `claim.order` is lower for the resource
        that was applied earlier.
        """
        databases = sorted(
            (removal.claim.order, number) for number, removal in enumerate(self._removals) if may_need_server(removal)
        )
        deleting = [(order, number) for order, number in databases if not self._removals[number].returns]
        packages_go = self._dummy("packages go")
        packages_restored = self._dummy("packages are restored")
        servers_run = self._dummy("servers run")

        def gone_from(index: int) -> int:
            """Return the dummy node that comes after all of `deleting[index:]`."""
            return self._dummy("gone from", index)

        # Chain the dummy nodes, so that one edge makes a service wait for all newer databases. With three databases,
        # oldest first, `gone_from(1)` follows database 1 and `gone_from(2)`, which follows database 2.
        for index, (_, number) in enumerate(deleting):
            self._add(number, packages_go, Edge.SERVER)
            self._add(number, gone_from(index), Edge.SERVER)
            self._add(gone_from(index + 1), gone_from(index), Edge.SERVER)
        # A database waits for the services to start if it is recreated, or was applied before one of them.
        last_started = max((removal.claim.order for removal in self._removals if starts_service(removal)), default=-1)
        for order, number in databases:
            if self._removals[number].returns or order <= last_started:
                self._add(servers_run, number, Edge.SERVER)
        for number, removal in enumerate(self._removals):
            if removal.key.kind == "package" and removal.returns:
                self._add(number, packages_restored, Edge.SERVER)
            elif removal.key.kind == "package":
                self._add(packages_go, number, Edge.SERVER)
            elif removal.key.kind == "service":
                self._add(packages_restored, number, Edge.SERVER)
                if starts_service(removal):
                    self._add(number, servers_run, Edge.SERVER)
                elif not removal.returns:  # the service stops
                    # `deleting` is sorted by (order, number). No removal has a number as high as this one, so the
                    # search skips every database that is as old as the service, or older.
                    first_newer_database = bisect(deleting, (removal.claim.order, len(self._removals)))
                    self._add(gone_from(first_newer_database), number, Edge.SERVER)
                    self._add(number, packages_go, Edge.SERVER)

    def _add_endpoints(self) -> None:
        """Put the removals at endpoints before those on the machine that makes their calls."""
        endpoints_are_done = self._dummy("endpoints are done")
        for number, removal in enumerate(self._removals):
            if removal.key.scope == removal.machine:
                self._add(endpoints_are_done, number, Edge.ENDPOINT)
            else:
                self._add(number, endpoints_are_done, Edge.ENDPOINT)

    def _add_tasks(self, depends_on: Iterable[tuple[str, str]]) -> None:
        """Put the removals of a task before those of the tasks that it depends on.

        Each task has a dummy node before its removals and one after them. So if A depends on B and B on C, then A
        comes before C even if B has no removal.
        """
        for task, needed in depends_on:
            self._add(self._dummy("before", task), self._dummy("after", task), Edge.DEPENDS_ON)
            self._add(self._dummy("after", task), self._dummy("before", needed), Edge.DEPENDS_ON)
        for number, removal in enumerate(self._removals):
            if not removal.claim.implied:
                task = stable_address(removal.claim.address)
                self._add(self._dummies.get(("before", task)), number, Edge.DEPENDS_ON)
                self._add(number, self._dummies.get(("after", task)), Edge.DEPENDS_ON)


def newest_first(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals` in the reverse of the order in which their resources were first applied."""
    return sorted(removals, key=lambda removal: (-removal.claim.order, removal.key))


def in_order(removals: Iterable[Removal], depends_on: Iterable[tuple[str, str]] = ()) -> list[Removal]:
    """Return the removals of a prune, a destroy or a replacement on one machine, in the order of their graph."""
    return RemovalOrder(newest_first(removals), depends_on).sorted()


def _stage_of(removal: Removal) -> Stage | None:
    """Return the stage of `removal`, or None if its kind has none. Recreating a resource has its own stage."""
    kind = kind_of(removal.key.kind)
    return kind.return_stage if removal.returns or starts_service(removal) else kind.stage


def _has_overwritten(file: Removal, part: Removal) -> bool:
    """Whether a task has overwritten the whole file that holds `part`, and the removal `file` restores its content."""
    former = file.former or {}
    applied = file.entry.attributes or {}
    return bool(former) and file.key.identity == part.key.id.file and former.get("content") != applied.get("content")
