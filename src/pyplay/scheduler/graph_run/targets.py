"""Resolve `--target`: select the named tasks, plus every task that they depend on."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Block, Play, Task, TaskKind
from pyplay.language.playbook.sections import Section
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.names import TaskNames
from pyplay.scheduler.graph.profiles import Profiles, loads_variables, names_set_by, sets_any_name
from pyplay.scheduler.graph.units import is_include, members_of
from pyplay.scheduler.graph_run.expanded_play import ExpandedPlay
lazy from pyplay.language.playbook.loader import PlaybookLoader
lazy from pyplay.scheduler.graph_run.analyses import PlayAnalyses


class TaskNeeds(NamedTuple):
    """The variables that a task is certain to need, and those that it sets.

    Attributes:
        undefined: The variables without which it fails, and which its playbook does not define for it.
        may_set_any: Whether it may set other variables than `sets`.
        depth: The number of includes around it.
    """

    label: str
    undefined: Sequence[str]
    sets: Sequence[str]
    may_set_any: bool
    depth: int = 0


@dataclass(frozen=True, slots=True, kw_only=True)
class Preparation:
    """The tasks that set the variables of handlers when no other task runs, as in an undo.

    Attributes:
        tasks: The stable addresses of the built-in tasks that only read, and of the includes.
        commands: Those of the commands whose results are needed.
        variables: The names that those tasks and commands set.
        unexpanded: How the addresses begin in the includes whose tasks are known only at run time.
        made_up: The variables whose results the caller must supply, since their tasks would change a host.
        skipped: For each variable that none of these tasks sets, the name of the task that would.
        reads_other_hosts: Whether the variables of other hosts are needed.
        sections: By the address of each play whose sections will run, its `pre_tasks` and its `post_tasks`.
    """

    tasks: Collection[str]
    commands: Collection[str]
    variables: Collection[str]
    unexpanded: tuple[str, ...]
    made_up: Collection[str]
    skipped: Mapping[str, str]
    reads_other_hosts: bool
    sections: Mapping[str, tuple[Sequence[TaskNeeds], Sequence[TaskNeeds]]]

    def selects(self, task: Task, *, with_commands: bool) -> bool:
        """Whether `task` runs."""
        address = stable_address(task.address)
        if address in self.tasks or (with_commands and address in self.commands):
            return True
        is_loader = _only_reads(task) and loads_variables(task) and address.startswith(self.unexpanded)
        return is_loader or task.resolved_action.endswith(".gather_facts")


class Targets:
    """Finds the tasks that `--target` names, and the tasks that they depend on.

    `loader` expands the includes. It must not be the loader that the run uses.
    """

    def __init__(self, analyses: PlayAnalyses, loader: PlaybookLoader) -> None:
        self._analyses, self._loader = analyses, loader
        self._tasks: list[Task] = []
        self._names: list[TaskNames] = []
        self._needs: defaultdict[Task, set[Task]] = defaultdict(set)
        self._includes: dict[Task, Task] = {}  # maps each included task to the include that loads it
        self._setters: defaultdict[str, list[Task]] = defaultdict(list)
        self._always: set[Task] = set()  # tasks that affect later tasks even without a dependency, such as meta tasks
        self._unexpanded: set[Task] = set()  # includes whose tasks are known only at run time
        self._handlers: list[Task] = []
        self._sections: dict[str, tuple[list[Task], list[Task]]] = {}  # by play, its `pre_tasks` and `post_tasks`
        self._profiles: dict[str, Profiles] = {}  # by play
        self._reads: dict[Task, Collection[str]] = {}  # the variables that each task and handler reads
        for play in analyses.plays:
            self._add(play)

    def selector(self, targets: Sequence[str], warn: Callable[[Diagnostic], None]) -> Callable[[Task], bool]:
        """Return a predicate that selects the run's tasks. Raises OptionsError for an unknown target."""
        chosen = {task for target in targets for task in self._find(target)}
        before = self._tasks[: max(number for number, task in enumerate(self._tasks) if task in chosen)]
        selected = self._with_dependencies(chosen | self._always.intersection(before))
        for task in before:
            if task in self._unexpanded and task not in selected:
                message = f"--target skips '{task.label}', whose tasks are known only at run time"
                hint = "if it sets variables that a target reads, add it as a target"
                warn(Diagnostic("target-include", message, task.origin, help=hint, severity=Severity.WARNING))
        addresses = self._addresses(selected)
        include_prefixes = tuple(Address(stable_address(task.address)).prefix for task in selected if is_include(task))

        def selects(task: Task) -> bool:
            address = stable_address(task.address)
            return (
                address in addresses
                or address.startswith(include_prefixes)
                or task.resolved_action.endswith(".gather_facts")
            )

        return selects

    def preparation(self, is_safe: Callable[[Task], bool], with_sections: Collection[str] = ()) -> Preparation:
        """Return the tasks that load handlers or set their variables, and change no host.

        Those are the built-in tasks that only read, and the commands that they need if `is_safe` accepts those. In the
        plays at the addresses `with_sections`, the variables of `pre_tasks` and `post_tasks` are set, too.
        """
        sections = {play: self._sections[play] for play in with_sections if play in self._sections}
        in_sections = {task for pre, post in sections.values() for task in (*pre, *post)}
        readers = [*self._handlers, *in_sections]

        def setters_for(task: Task) -> set[Task]:
            """The sections run in full later, and so set their own variables."""
            setters = {other for name in self._reads[task] for other in self._setters.get(name, ())}
            return setters - in_sections if task in in_sections else setters

        required = self._with_dependencies({other for task in readers for other in setters_for(task)})
        includes = {task for task in self._tasks if task.kind is TaskKind.INCLUDE_ROLE} | self._unexpanded
        conditions = {other for task in includes for other in self._needs[task]}
        wanted = self._with_dependencies(required | conditions | set(filter(_only_reads, self._always)))
        selected = includes.union(filter(_only_reads, wanted))

        commands: set[Task] = set()
        pending = [*readers, *(each for task in selected for each in (task, *self._enclosing_includes(task)))]
        while pending:
            others = setters_for(pending.pop()) - selected - commands
            found = {task for task in others if not task.notify and is_safe(task)}
            commands |= found
            pending += found

        made_up = {
            task.register
            for task in self._tasks
            if isinstance(task.register, str)
            and not (task in commands or task in in_sections)
            and (task.notify or (with_sections and traits_of(task.resolved_action).may_manage))
        }
        running = self._without_doomed(selected | commands, required, made_up)
        variables = {name for task in running for name in names_set_by(task)}
        return Preparation(
            tasks=self._addresses(running - commands),
            commands=self._addresses(running & commands),
            variables=variables,
            unexpanded=tuple(Address(stable_address(task.address)).prefix for task in self._unexpanded),
            made_up=made_up,
            skipped={name: tasks[-1].label for name, tasks in self._setters.items() if name not in variables},
            reads_other_hosts=any("hostvars" in self._reads[task] for task in (*readers, *running)),
            sections={
                play: (self._needs_of(play, pre), self._needs_of(play, post)) for play, (pre, post) in sections.items()
            },
        )

    def _needs_of(self, play: str, tasks: Iterable[Task]) -> list[TaskNeeds]:
        profiles = self._profiles[play]
        needs: list[TaskNeeds] = []
        for task in tasks:
            includes = list(self._enclosing_includes(task))
            is_certain = not any(include.when or include.loop is not None for include in includes)
            required = sorted(profiles[task].required) if is_certain else ()
            undefined = [name for name in required if not profiles.variables.is_defined(name, task)]
            # The tasks of an expanded include follow it. But a public role also brings its own variables.
            is_transparent = task.kind is TaskKind.INCLUDE_TASKS and task not in self._unexpanded
            may_set_any = sets_any_name(task) and not is_transparent
            needs.append(TaskNeeds(str(task.label), undefined, names_set_by(task), may_set_any, len(includes)))
        return needs

    def _without_doomed(self, tasks: set[Task], required: Collection[Task], made_up: Collection[str]) -> set[Task]:
        """Return `tasks` without those that read the result of a task which does not run, unless `required`."""
        running: set[Task] = set()
        available = set(made_up)
        missing: set[str] = set()
        for task in self._tasks:
            reads = {name for each in (task, *self._enclosing_includes(task)) for name in self._reads[each]}
            if task in tasks and (task in required or reads.isdisjoint(missing - available)):
                running.add(task)
                available.update(names_set_by(task))
            else:
                missing.update(names_set_by(task))
        return running

    def _addresses(self, tasks: Iterable[Task]) -> set[str]:
        """Return the stable addresses of `tasks`, and of the includes around them."""
        return {stable_address(each.address) for task in tasks for each in (task, *self._enclosing_includes(task))}

    def _find(self, target: str) -> list[Task]:
        tasks = [task for names in self._names for task in names.find(target)]
        tasks = tasks or [task for task in self._tasks if Address(task.address).is_inside(target)]
        if tasks:
            return tasks
        if any(Address(target).is_inside(task.address) for task in self._unexpanded):
            hint = "the tasks of that include are known only at run time: target the include"
        elif "[" in target and any(names.find(target.rpartition("[")[0]) for names in self._names):
            hint = "a single loop item cannot be a target: target the task"
        else:
            hint = did_you_mean(target, (name for names in self._names for name in names))
        hint = hint or "run `pyplay PLAYBOOK --list-tasks -v` to see names and addresses"
        raise OptionsError.of("unknown-target", f"--target '{target}' matches no task", help=hint)

    def _with_dependencies(self, tasks: set[Task]) -> set[Task]:
        pending = list(tasks)
        while pending:
            task = pending.pop()
            needed = {other for each in (task, *self._enclosing_includes(task)) for other in self._needs[each]}
            if is_include(task):
                needed.update(inner for inner, include in self._includes.items() if include is task)
            pending += needed - tasks
            tasks |= needed
        return tasks

    def _enclosing_includes(self, task: Task) -> Iterator[Task]:
        while task in self._includes:
            task = self._includes[task]
            yield task

    def _add(self, play: Play) -> None:
        """Record the tasks of `play` and the dependencies between them."""
        expanded = ExpandedPlay(self._analyses, play, self._loader)
        items, names = expanded.items, expanded.names
        self._unexpanded.update(expanded.unexpanded)
        for include, blocks in expanded.included_blocks.items():
            self._includes.update(dict.fromkeys(tasks_of(blocks), include))
        analysis = self._analyses.analysis(play, items, names)
        self._names.append(names)
        self._tasks += analysis.tasks
        for each in (each for group in analysis.groups() for each in analysis.dependencies(group)):
            if each.reason.is_need:
                self._needs[each.task].add(each.needs)
        for block in (each for each in members_of(items) if isinstance(each, Block)):
            for task in tasks_of(block.tasks):
                self._needs[task].update(tasks_of([*block.rescue, *block.always]))
        self._add_variables(play, analysis.tasks, analysis.profiles)

    def _add_variables(self, play: Play, tasks: Sequence[Task], profiles: Profiles) -> None:
        """Make each of `tasks` depend on the tasks that set the variables it reads.

        For a task's own variables, only tasks of earlier plays are added, because the analysis already covers this
        play. For the variables that the task's handlers read, tasks of this play are added, too.
        """
        for task in tasks:
            self._needs[task].update(other for name in profiles[task].reads for other in self._setters.get(name, ()))
            if task.kind is TaskKind.META or loads_variables(task) or profiles.steers(task):
                self._always.add(task)
        for task in tasks:
            for name in names_set_by(task):
                self._setters[name].append(task)
        handlers = self._analyses.handlers(play)
        for task in tasks:
            reads = {name for topic in task.notify for each in handlers.find(topic) for name in profiles[each].reads}
            self._needs[task].update(other for name in reads for other in self._setters.get(name, ()))
        self._handlers += tasks_of([handlers.block])
        self._reads.update((task, profiles[task].reads) for task in (*tasks, *tasks_of([handlers.block])))
        pre, post = Section(play.pre_tasks), Section(play.post_tasks)
        self._sections[play.address] = (
            [task for task in tasks if task.address in pre and not task.implicit],
            [task for task in tasks if task.address in post and not task.implicit],
        )
        self._profiles[play.address] = profiles


def _only_reads(task: Task) -> bool:
    """Whether `task` is known to leave its host alone, and notifies nothing."""
    traits = traits_of(task.resolved_action)
    return not task.notify and (traits.computes or traits.reads or traits.loads_variables or traits.changes_inventory)
