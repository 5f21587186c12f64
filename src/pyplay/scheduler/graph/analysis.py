"""Find all dependencies among a list of tasks.

Dependencies come from:

- `depends_on` and variables (`references.py`)
- paths and other resources (`resources.py`)
- *barriers*, which are tasks whose effects are unknown, and which therefore keep their position

Paths may depend on host variables. Hosts are therefore divided into groups on which the paths are the same, and each
group gets its own dependencies. A `Unit` is a task or a block.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from functools import cached_property
from itertools import chain
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.language.playbook.model import Block, DependsOn, Task
from pyplay.language.playbook.uses import KeyTree, Use, uses_of
from pyplay.language.playbook.walk import tasks_of, walk
from pyplay.scheduler.graph.algorithms import sort
from pyplay.scheduler.graph.links import Links, follow_links, links_of
from pyplay.scheduler.graph.model import Dependency, Edge, Graph, Node, NodeKind, Reason
from pyplay.scheduler.graph.preview import Preview
from pyplay.scheduler.graph.profiles import Profiles
from pyplay.scheduler.graph.references import (
    fact_dependencies,
    forward_references,
    named_dependencies,
    variable_dependencies,
)
from pyplay.scheduler.graph.units import Unit, label_of, members_of, units_of
from pyplay.scheduler.graph.validation import check_cycles
lazy from pyplay.scheduler.graph.names import TaskNames


class HostGroup(NamedTuple):
    """Hosts on which the tasks touch the same resources.

    Attributes:
        uses: What each task reads and writes on these hosts.
        preview: Renders task options for these hosts before the tasks run.
        links: The symbolic and hard links that tasks create on these hosts.
    """

    hosts: Sequence[str | None]
    uses: Mapping[Task, Sequence[Use]]
    preview: Preview
    links: Links


class Analysis:
    """The dependencies among the tasks of `items`. Raises PlaybookError for unknown task names and for cycles.

    Args:
        wanted: Returns whether a task will run at all. For example, tags may exclude it.
        guarded: Whether all `items` are inside a block that has a `rescue`.
        symbolic: Whether facts are unavailable because no run has started (see `Preview`).
        unseen: Takes a variable name, and returns whether a task that is not in `profiles` may set the variable.
    """

    def __init__(
        self,
        items: Sequence[Unit],
        profiles: Profiles,
        names: TaskNames,
        *,
        wanted: Callable[[Task], bool] = lambda _: True,
        guarded: bool = False,
        symbolic: bool = False,
        unseen: Callable[[str], bool] = lambda _: False,
    ) -> None:
        self.items, self.profiles, self._guarded, self._symbolic = items, profiles, guarded, symbolic
        self.tasks, self._link_tasks = tasks_of(items), names.link_tasks
        self._changing = {name for task in self.tasks for name in profiles[task].sets}
        named, own_tasks = named_dependencies(self.tasks, names, wanted), set(self.tasks)
        _reject_order(dep for dep in named if dep.needs not in own_tasks and names.is_before(dep.task, dep.needs))
        self._named = [dep for dep in named if dep.needs in own_tasks]
        forward = forward_references(
            self.tasks, profiles, {task for body in self._guarded_task_lists(items) for task in body}
        )
        self.ordered = self._reorder([*self._named, *(dep for dep in forward if not unseen(dep.detail))])
        """The tasks and blocks in a valid sequential order. This is `items` itself, unless a task had to move."""

    @property
    def rescued(self) -> set[Task]:
        """The tasks that are inside a block with a `rescue`. Only the blocks among `items` count."""
        return {task for task, position in walk(self.items) if position.rescued}

    def groups(self) -> Iterator[HostGroup]:
        """Yield the groups of hosts on which the tasks touch the same resources."""
        first, *others = self.profiles.variables.equal_hosts(self._first_group.preview.consulted)
        yield self._first_group._replace(hosts=first)
        yield from map(self._make_group, others)

    def dependencies(self, group: HostGroup | None = None) -> list[Dependency]:
        """Return the dependencies that apply to the hosts of `group` (default: the first host).

        The same two tasks may be linked by several dependencies, for different reasons.
        """
        by_name, barriers = self._host_independent
        return [*by_name, *_resource_dependencies(tasks_of(self.ordered), (group or self._first_group).uses), *barriers]

    def across_hosts(self, groups: Sequence[HostGroup]) -> list[Dependency]:
        """Return the dependencies that must finish on all hosts before any host continues.

        `groups` is the result of `groups()`. If several hosts may be the same machine, every dependency is returned.
        Otherwise only the barriers are returned, and the `depends_on` entries that name a conditional task.
        """
        tasks, machines = tasks_of(self.ordered), self.profiles.variables.machines
        if len(machines) == 1:
            return []
        if len(set(machines.values())) < len(machines) or any(t.delegate_to or t.connection == "local" for t in tasks):
            uses = {task: list({use: None for group in groups for use in group.uses[task]}) for task in tasks}
            return self.dependencies(groups[0]._replace(uses=uses))
        barriers = barrier_dependencies(tasks, lambda task: "" if task.depends_on else self.profiles[task].barrier)
        return [*barriers, *(dep for dep in self._named if dep.needs.when)]

    @cached_property
    def _host_independent(self) -> tuple[list[Dependency], list[Dependency]]:
        """The dependencies that are the same on every host: those from names and variables, and those from barriers."""
        tasks = tasks_of(self.ordered)
        barriers = [*self._fences(tasks), *barrier_dependencies(tasks, lambda task: self.profiles[task].barrier)]
        for body in self._guarded_task_lists(self.ordered):
            barriers += barrier_dependencies(body, lambda _: "a rescue expects its failure")
        barriers += fact_dependencies(tasks, self.profiles)
        return [*self._named, *variable_dependencies(tasks, self.profiles)], barriers

    @cached_property
    def _first_group(self) -> HostGroup:
        return self._make_group(self.profiles.variables.hosts[:1])

    def _make_group(self, hosts: Sequence[str | None]) -> HostGroup:
        preview = Preview(self.profiles.variables, hosts[0], self._changing, symbolic=self._symbolic)
        links = links_of(self._link_tasks, preview)
        uses = {task: follow_links(links, task, uses_of(task, preview)) for task in self.tasks}
        return HostGroup(hosts, uses, preview, links)

    def _reorder(self, needs: list[Dependency]) -> Sequence[Unit]:
        """Return `items`, reordered if any of `needs` makes a task wait for a later task."""
        if not _forward_dependencies(self.tasks, needs):
            return self.items
        variables = list(variable_dependencies(self.tasks, self.profiles))
        needs += chain((dep for dep in variables if dep.reason is Reason.REFERENCE), self._fences(self.tasks))
        ordered = reorder(self.items, needs, [*variables, *_resource_dependencies(self.tasks, self._first_group.uses)])
        # a task cannot move to another section of its block
        _reject_order(_forward_dependencies(tasks_of(ordered), self._named))
        return ordered

    def _fences(self, tasks: Sequence[Task]) -> Iterator[Dependency]:
        """Yield the dependencies around *fences*: tasks at which all hosts must synchronize."""
        return barrier_dependencies(tasks, lambda task: self.profiles[task].fence, absolute=True)

    def _guarded_task_lists(self, items: Sequence[Unit]) -> list[list[Task]]:
        """Return one list of tasks for each `rescue`: the tasks whose failure it handles."""
        bodies = [tasks_of(member.tasks) for member in members_of(items) if isinstance(member, Block) and member.rescue]
        return [tasks_of(items), *bodies] if self._guarded else bodies


def _forward_dependencies(tasks: Sequence[Task], dependencies: Iterable[Dependency]) -> list[Dependency]:
    """Return the `dependencies` in which a task needs itself or a task that comes later in `tasks`."""
    positions = {task: position for position, task in enumerate(tasks)}
    return [dep for dep in dependencies if positions[dep.needs] >= positions[dep.task]]


def _reject_order(dependencies: Iterable[Dependency]) -> None:
    """Raise PlaybookError unless `dependencies` is empty.

    The caller passes the dependencies in which a task waits for a later task that cannot be moved up.
    """
    errors = [
        Diagnostic(
            "later-task", f"'{dep.task.label}' waits for '{dep.needs.label}', which cannot run first", dep.origin,
            help="move that task up; tasks cannot be reordered out of an include or a block section, or past a "
            "repeated role",
        )
        for dep in dependencies
    ]  # fmt: skip
    if errors:
        raise PlaybookError(errors)


def barrier_dependencies(
    tasks: Sequence[Task], why: Callable[[Task], str], *, absolute: bool = False
) -> Iterator[Dependency]:
    """Yield dependencies that order each barrier after all earlier tasks and before all later ones.

    `why(task)` returns the reason that the task is a barrier, or "" if it is not one.

    If `absolute` is false, a barrier that is under a `depends_on` only orders the other tasks under the same
    (innermost) `depends_on`. The commands in a block with `depends_on` therefore keep their order without holding up
    other tasks. A task with its own `depends_on` is alone in its group, so it orders nothing.
    """
    last_barrier: dict[DependsOn | None, tuple[Task, str]] = {}
    tasks_since: defaultdict[DependsOn | None, list[Task]] = defaultdict(list)
    for task in tasks:
        groups = (None,) if absolute else (None, *task.depends_on)
        reason = why(task)
        for group in groups:
            if group in last_barrier:
                barrier, detail = last_barrier[group]
                yield Dependency(task, barrier, Reason.BARRIER, barrier.origin, detail)
            if reason and group is groups[-1]:
                detail = f"'{label_of(task)}' is a barrier: {reason}"
                yield from (
                    Dependency(task, earlier, Reason.BARRIER, task.origin, detail)
                    for earlier in tasks_since.pop(group, ())
                )
                last_barrier[group] = task, detail
            else:
                tasks_since[group].append(task)


def reorder(items: Iterable[Unit], needs: Sequence[Dependency], soft_needs: Sequence[Dependency]) -> list[Unit]:
    """Return the tasks and blocks of `items` in an order that satisfies all `needs`.

    Reordering moves whole *units*: single tasks, and blocks with `rescue` or `always`.

    `soft_needs` are satisfied too, unless they contradict `needs`. Raises PlaybookError for cycles.
    """
    units = list(units_of(items))
    graph, inner_needs = _unit_graph(units, needs)
    soft_graph, inner_soft_needs = _unit_graph(units, soft_needs)
    check_cycles(graph)
    return [_reorder_block(units[n], inner_needs[n], inner_soft_needs[n]) for n in sort(graph.needs, soft_graph.needs)]


def _unit_graph(units: Sequence[Unit], dependencies: Iterable[Dependency]) -> tuple[Graph, list[list[Dependency]]]:
    """Return the graph of dependencies between `units`, and for each unit the dependencies inside it."""
    graph = Graph([Node(NodeKind.TASK, label_of(unit)) for unit in units], [{} for _ in units])
    numbers = {task: number for number, unit in enumerate(units) for task in tasks_of([unit])}
    inner: list[list[Dependency]] = [[] for _ in units]
    for dep in dependencies:
        if dep.task in numbers and dep.needs in numbers:
            node, needed = numbers[dep.task], numbers[dep.needs]
            if node == needed and isinstance(units[node], Block):
                inner[node].append(dep)
            else:
                graph.connect(node, needed, Edge(dep.reason, dep.origin, dep.detail))
    return graph, inner


def _reorder_block(unit: Unit, needs: Sequence[Dependency], soft_needs: Sequence[Dependency]) -> Unit:
    if not isinstance(unit, Block):
        return unit
    tasks, rescue, always = (reorder(section, needs, soft_needs) for section in (unit.tasks, unit.rescue, unit.always))
    return replace(unit, tasks=tasks, rescue=rescue, always=always)


def _resource_dependencies(tasks: Sequence[Task], uses: Mapping[Task, Sequence[Use]]) -> Iterator[Dependency]:
    """Yield dependencies that keep two tasks in order if both touch something and one of them changes it."""
    all_uses = [(task, use) for task in tasks for use in uses[task]]
    exact = [(task, use) for task, use in all_uses if not use.assumed]
    yield from _conflicts(exact, Reason.RESOURCE, "{}")
    if len(exact) < len(all_uses):
        yield from _conflicts(all_uses, Reason.BARRIER, "both may touch {}")


def _conflicts(uses: Iterable[tuple[Task, Use]], reason: Reason, detail: str) -> Iterator[Dependency]:
    root = KeyTree()
    for task, use in uses:
        for other, only_parent in dict.fromkeys(root.record(task, use)):
            if other is task:
                continue
            if only_parent:
                yield Dependency(task, other, Reason.ORDER, use.origin, "it may create a parent directory")
            else:
                name = "(hidden by no_log)" if task.no_log or other.no_log else use.name
                yield Dependency(task, other, reason, use.origin, detail.format(name))
