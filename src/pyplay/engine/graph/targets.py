"""`--target`: the tasks that a partial plan consists of."""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from functools import partial
from itertools import product
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import OptionsError, PlaybookError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.diagnostics.suggest import did_you_mean
from pyplay.graph.names import TaskNames
from pyplay.graph.preview import UNKNOWN, texts_on_any_host
from pyplay.graph.profiles import Profiles, loads_variables, names_set_by
from pyplay.graph.units import Unit, is_include, members_of, rewritten, tasks_of
from pyplay.plan.approvals import lasting
from pyplay.playbook.arguments import RAW
from pyplay.playbook.compile import compile_play
from pyplay.playbook.model import Block, Play, Task, TaskKind

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.engine.context import Loader
    from pyplay.engine.graph.survey import Survey

_BELOW = " > "
_ROLE_FILES = ("tasks_from", "vars_from", "defaults_from", "handlers_from")


class Targets:
    """Finds targets and all that they need. It opens includes with `loader`, which must not be that of the run."""

    def __init__(self, survey: Survey, loader: Loader) -> None:
        self._survey, self._loader = survey, loader
        self._tasks: list[Task] = []
        self._names: list[TaskNames] = []
        self._needs: defaultdict[Task, set[Task]] = defaultdict(set)
        self._includes: dict[Task, Task] = {}  # for a task, the include that brings it
        self._setters: defaultdict[str, list[Task]] = defaultdict(list)
        self._always: set[Task] = set()  # they count for later tasks without being named
        self._closed: set[Task] = set()  # includes whose tasks are known only in the run
        for play in survey.plays:
            self._add(play)

    def selector(self, targets: Sequence[str], warn: Callable[[Diagnostic], None]) -> Callable[[Task], bool]:
        """Return what says whether a task of the run is selected. Raises OptionsError for an unknown target."""
        chosen = {task for target in targets for task in self._find(target)}
        before = self._tasks[: max(number for number, task in enumerate(self._tasks) if task in chosen)]
        whole = self._closure(chosen | self._always.intersection(before))
        for task in before:
            if task in self._closed and task not in whole:
                message = f"--target leaves out '{task.label}', whose tasks are known only in the run"
                mend = "if it sets variables that a target reads, make it a target, too"
                warn(Diagnostic("target-include", message, task.origin, help=mend, severity=Severity.WARNING))
        addresses = {lasting(each.address) for task in whole for each in (task, *self._around(task))}
        below = tuple(lasting(task.address) + _BELOW for task in whole if is_include(task))

        def selects(task: Task) -> bool:
            address = lasting(task.address)
            return address in addresses or address.startswith(below) or task.resolved_action.endswith(".gather_facts")

        return selects

    def _find(self, target: str) -> list[Task]:
        tasks = [task for names in self._names for task in names.called(target)]
        tasks = tasks or [task for task in self._tasks if task.address.startswith(target + _BELOW)]
        if tasks:
            return tasks
        if any(target.startswith(task.address + _BELOW) for task in self._closed):
            mend = "the tasks of that include are known only in the run: name the include"
        elif "[" in target and any(names.called(target.rpartition("[")[0]) for names in self._names):
            mend = "one item of a loop cannot be a target: name the task"
        else:
            mend = did_you_mean(target, (name for names in self._names for name in names))
        mend = mend or "`pyplay PLAYBOOK --list-tasks -v` shows names and addresses"
        raise OptionsError.of("unknown-target", f"--target '{target}' names no task", help=mend)

    def _closure(self, tasks: set[Task]) -> set[Task]:
        pending = list(tasks)
        while pending:
            task = pending.pop()
            needed = {other for each in (task, *self._around(task)) for other in self._needs[each]}
            if is_include(task):
                needed.update(inner for inner, include in self._includes.items() if include is task)
            pending += needed - tasks
            tasks |= needed
        return tasks

    def _around(self, task: Task) -> Iterator[Task]:
        while task in self._includes:
            task = self._includes[task]
            yield task

    def _add(self, play: Play) -> None:
        blocks, profiles = compile_play(play), self._survey.profiles(play)
        names = TaskNames(blocks)
        items = rewritten(blocks, partial(self._opened, names, profiles))
        analysis = self._survey.analysis(play, items, names)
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
        """Let `tasks` need what sets their variables in earlier plays, and those of their handlers anywhere."""
        for task in tasks:
            self._needs[task].update(other for name in profiles[task].reads for other in self._setters.get(name, ()))
            if task.kind is TaskKind.META or loads_variables(task) or profiles.steers(task):
                self._always.add(task)
        for task in tasks:
            for name in names_set_by(task):
                self._setters[name].append(task)
        handlers = self._survey.handlers(play)
        for task in tasks:
            reads = {name for topic in task.notify for each in handlers.find(topic) for name in profiles[each].reads}
            self._needs[task].update(other for name in reads for other in self._setters.get(name, ()))

    def _opened(self, names: TaskNames, profiles: Profiles, task: Task) -> list[Unit]:
        """Return `task`, and behind an include all that it may bring."""
        profiles.changing.update(names_set_by(task))
        if not is_include(task):
            return [task]
        recursive = any(task.origin == outer.origin for outer in self._around(task))
        blocks = None if recursive else self._load(task, profiles)
        if blocks is None:
            self._closed.add(task)
            return [task]
        names.add(blocks, task)
        self._includes.update(dict.fromkeys(tasks_of(blocks), task))
        return [task, *rewritten(blocks, partial(self._opened, names, profiles))]

    def _load(self, task: Task, profiles: Profiles) -> list[Block] | None:
        options = [name for name in ("name", RAW, *_ROLE_FILES) if name in task.args]
        choices = [texts_on_any_host(profiles.variables, profiles.changing, task.args[name], task) for name in options]
        if options and not any(UNKNOWN in text for texts in choices for text in texts):
            with suppress(PlaybookError):  # the run will say so, if it gets there
                calls = [dict(zip(options, texts, strict=True)) for texts in product(*choices)]
                return [block for call in calls for block in self._blocks(task, call)]
        return None

    def _blocks(self, task: Task, call: dict[str, Any]) -> list[Block]:
        name = call.pop("name", "") or call.pop(RAW, "")
        if task.kind is TaskKind.INCLUDE_ROLE:
            return self._loader.load_role(name, task, **call)[1]
        return self._loader.load_tasks(name, task)
