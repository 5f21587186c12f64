"""All dependencies among some tasks of a play, for each group of equal hosts."""

from __future__ import annotations

from functools import cached_property
from itertools import chain
from typing import TYPE_CHECKING, NamedTuple

from pyplay.diagnostics.errors import PlaybookError
from pyplay.diagnostics.model import Diagnostic
from pyplay.graph.barriers import barrier_dependencies
from pyplay.graph.links import Links, links_of, through
from pyplay.graph.model import Dependency, Reason
from pyplay.graph.ordering import reordered
from pyplay.graph.preview import Preview
from pyplay.graph.references import fact_dependencies, forward_references, named_dependencies, variable_dependencies
from pyplay.graph.resources import Use, resource_dependencies, uses_of
from pyplay.graph.units import Unit, members_of, tasks_of
from pyplay.playbook.model import Block, Task

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence

    from pyplay.graph.names import TaskNames
    from pyplay.graph.profiles import Profiles


class HostGroup(NamedTuple):
    """Hosts on which the tasks touch the same things. `preview` renders for them."""

    hosts: Sequence[str | None]
    uses: Mapping[Task, Sequence[Use]]
    preview: Preview
    links: Links


class Analysis:
    """The dependencies among the tasks of `items`. Raises PlaybookError for unknown names and cycles.

    `wanted` selects the tasks that run at all. `guarded` means that a `rescue` encloses all `items`. `symbolic` is for
    analysis before a run (see `Preview`). `unseen` returns whether a variable may be set although `profiles` does not
    show it.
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
        self.tasks, self._linkers = tasks_of(items), names.linkers
        self._changing = {name for task in self.tasks for name in profiles[task].sets}
        named, here = named_dependencies(self.tasks, names, wanted), set(self.tasks)
        _refuse(each for each in named if each.needs not in here and names.is_before(each.task, each.needs))
        self._named = [each for each in named if each.needs in here]
        forward = forward_references(self.tasks, profiles, {task for body in self._bodies(items) for task in body})
        self.ordered = self._ordered([*self._named, *(each for each in forward if not unseen(each.detail))])
        """The units in a valid sequential order: `items` itself, unless a task had to move."""

    @property
    def rescued(self) -> set[Task]:
        """The tasks whose failure a block among `items` rescues."""
        return {task for body in _rescued_bodies(self.items) for task in body}

    def groups(self) -> Iterator[HostGroup]:
        """Yield the groups of equal hosts."""
        first, *others = self.profiles.variables.equal_hosts(self._first.preview.consulted)
        yield self._first._replace(hosts=first)
        yield from map(self._group, others)

    def dependencies(self, group: HostGroup | None = None) -> list[Dependency]:
        """Return the dependencies on the hosts of `group`, or on the first host. One pair may have several."""
        by_name, barriers = self._common
        return [*by_name, *resource_dependencies(tasks_of(self.ordered), (group or self._first).uses), *barriers]

    def across_hosts(self, groups: Sequence[HostGroup]) -> list[Dependency]:
        """Return the dependencies for which a host waits for the others, too. `groups` are those of `groups()`."""
        tasks, machines = tasks_of(self.ordered), self.profiles.variables.machines
        if len(machines) == 1:
            return []
        if len(set(machines.values())) < len(machines) or any(t.delegate_to or t.connection == "local" for t in tasks):
            uses = {task: list({use: None for group in groups for use in group.uses[task]}) for task in tasks}
            return self.dependencies(groups[0]._replace(uses=uses))
        barriers = barrier_dependencies(tasks, lambda task: "" if task.depends_on else self.profiles[task].barrier)
        return [*barriers, *(each for each in self._named if each.needs.when)]

    @cached_property
    def _common(self) -> tuple[list[Dependency], list[Dependency]]:
        tasks = tasks_of(self.ordered)
        barriers = [*self._fences(tasks), *barrier_dependencies(tasks, lambda task: self.profiles[task].barrier)]
        for body in self._bodies(self.ordered):
            barriers += barrier_dependencies(body, lambda _: "a rescue expects its failure")
        barriers += fact_dependencies(tasks, self.profiles)
        return [*self._named, *variable_dependencies(tasks, self.profiles)], barriers

    @cached_property
    def _first(self) -> HostGroup:
        return self._group(self.profiles.variables.hosts[:1])

    def _group(self, hosts: Sequence[str | None]) -> HostGroup:
        preview = Preview(self.profiles.variables, hosts[0], self._changing, symbolic=self._symbolic)
        links = links_of(self._linkers, preview)
        uses = {task: through(links, task, uses_of(task, preview)) for task in self.tasks}
        return HostGroup(hosts, uses, preview, links)

    def _ordered(self, needs: list[Dependency]) -> Sequence[Unit]:
        if not _forward(self.tasks, needs):
            return self.items
        variables = list(variable_dependencies(self.tasks, self.profiles))
        needs += chain((each for each in variables if each.reason is Reason.REFERENCE), self._fences(self.tasks))
        ordered = reordered(self.items, needs, [*variables, *resource_dependencies(self.tasks, self._first.uses)])
        _refuse(_forward(tasks_of(ordered), self._named))  # from one section of a block to a later one
        return ordered

    def _fences(self, tasks: Sequence[Task]) -> Iterator[Dependency]:
        return barrier_dependencies(tasks, lambda task: self.profiles[task].fence, absolute=True)

    def _bodies(self, items: Sequence[Unit]) -> list[list[Task]]:
        """Return the lists of tasks whose failure a `rescue` handles."""
        bodies = _rescued_bodies(items)
        return [tasks_of(items), *bodies] if self._guarded else bodies


def _rescued_bodies(items: Sequence[Unit]) -> list[list[Task]]:
    return [tasks_of(each.tasks) for each in members_of(items) if isinstance(each, Block) and each.rescue]


def _forward(tasks: Sequence[Task], dependencies: Iterable[Dependency]) -> list[Dependency]:
    positions = {task: position for position, task in enumerate(tasks)}
    return [each for each in dependencies if positions[each.needs] >= positions[each.task]]


def _refuse(dependencies: Iterable[Dependency]) -> None:
    faults = [
        Diagnostic(
            "later-task", f"'{each.task.label}' waits for '{each.needs.label}', which cannot run first", each.origin,
            help="move that task up; tasks cannot be reordered out of an include or a block section, or past a "
            "repeated role",
        )
        for each in dependencies
    ]  # fmt: skip
    if faults:
        raise PlaybookError(faults)
