"""Resolve `--target`: select the named tasks, plus every task that they depend on."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import SEPARATOR, stable_address
from pyplay.language.playbook.model import Block, Play, Task, TaskKind
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.profiles import Profiles, loads_variables, names_set_by
from pyplay.scheduler.graph.units import is_include, members_of
from pyplay.scheduler.graph_run.expanded_play import ExpandedPlay

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.language.playbook.loader import PlaybookLoader
    from pyplay.scheduler.graph.names import TaskNames
    from pyplay.scheduler.graph_run.analyses import PlayAnalyses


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
        self._for_handlers: set[Task] = set()  # tasks that set what a handler reads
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
        addresses = {
            stable_address(each.address) for task in selected for each in (task, *self._enclosing_includes(task))
        }
        include_prefixes = tuple(stable_address(task.address) + SEPARATOR for task in selected if is_include(task))

        def selects(task: Task) -> bool:
            address = stable_address(task.address)
            return (
                address in addresses
                or address.startswith(include_prefixes)
                or task.resolved_action.endswith(".gather_facts")
            )

        return selects

    def before_handlers(self) -> Callable[[Task], bool]:
        """Return a predicate that selects the tasks which load handlers or set their variables, and change no host."""
        includes = {task for task in self._tasks if task.kind is TaskKind.INCLUDE_ROLE} | self._unexpanded
        conditions = {other for task in includes for other in self._needs[task]}
        needed = self._with_dependencies(self._for_handlers | conditions | set(filter(_only_reads, self._always)))
        selected = includes.union(filter(_only_reads, needed))
        addresses = {
            stable_address(each.address) for task in selected for each in (task, *self._enclosing_includes(task))
        }
        unexpanded = tuple(stable_address(task.address) + SEPARATOR for task in self._unexpanded)

        def selects(task: Task) -> bool:
            address = stable_address(task.address)
            is_loader = _only_reads(task) and loads_variables(task) and address.startswith(unexpanded)
            return address in addresses or is_loader or task.resolved_action.endswith(".gather_facts")

        return selects

    def _find(self, target: str) -> list[Task]:
        tasks = [task for names in self._names for task in names.find(target)]
        tasks = tasks or [task for task in self._tasks if task.address.startswith(target + SEPARATOR)]
        if tasks:
            return tasks
        if any(target.startswith(task.address + SEPARATOR) for task in self._unexpanded):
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
        reads = {name for handler in tasks_of([handlers.block]) for name in profiles[handler].reads}
        self._for_handlers.update(other for name in reads for other in self._setters.get(name, ()))


def _only_reads(task: Task) -> bool:
    """Whether `task` is known to leave its host alone, and notifies nothing."""
    traits = traits_of(task.resolved_action)
    return not task.notify and (traits.computes or traits.reads or traits.loads_variables or traits.regroups)
