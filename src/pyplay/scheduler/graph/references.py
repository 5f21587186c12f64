"""Find the dependencies that arise from names: tasks named in `depends_on`, and variables that tasks set."""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterator, Sequence
from typing import Any

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.shapes import is_list
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.action_table import DATA, traits_of
from pyplay.language.playbook.addresses import loop_key
from pyplay.language.playbook.lifecycle.rules import TRIGGERED_BY, Reference, literal_references
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.scheduler.graph.model import Dependency, Reason
from pyplay.scheduler.graph.profiles import Profiles, may_return_facts, sets_any_name
from pyplay.scheduler.graph.units import is_include
from pyplay.scheduler.graph.variables import templates_in
lazy from pyplay.scheduler.graph.names import TaskNames


def named_dependencies(tasks: Sequence[Task], names: TaskNames, wanted: Callable[[Task], bool]) -> list[Dependency]:
    """Return the dependencies that `tasks` declare with `depends_on` or `replace_triggered_by`.

    A dependency on a task that will not run (`wanted` returns false) is replaced by that task's own dependencies.
    Raises PlaybookError listing all unknown names.
    """
    dependencies: list[Dependency] = []
    errors: list[Diagnostic] = []
    for task in tasks:
        pending, seen = [task], {task}
        while pending:
            for dependency in _named_by(pending.pop(), names, errors):
                if wanted(dependency.needs):
                    dependencies.append(dependency._replace(task=task))
                elif dependency.needs not in seen:
                    seen.add(dependency.needs)
                    pending.append(dependency.needs)
    if errors:
        raise PlaybookError(dict.fromkeys(errors))
    return dependencies


def _named_by(task: Task, names: TaskNames, errors: list[Diagnostic]) -> Iterator[Dependency]:
    if task.kind is TaskKind.HANDLER or task.implicit:  # these only inherit `depends_on` from their role
        return
    for name in (name for entry in task.depends_on for name in entry.names):
        try:
            for other in names.resolve(name, task, "depends_on"):
                yield Dependency(task, other, Reason.DEPENDS_ON, origin_of(name) or task.origin, "")
        except PlaybookError as error:
            errors += error.diagnostics
    for reference in literal_references(task):
        try:
            for other in triggering_tasks(reference, task, names):
                yield Dependency(task, other, Reason.REFERENCE, origin_of(reference.task) or task.origin, TRIGGERED_BY)
        except PlaybookError as error:
            errors += error.diagnostics


def triggering_tasks(reference: Reference, referrer: Task, names: TaskNames) -> list[Task]:
    """Return the tasks that an entry of `replace_triggered_by` names. Raises PlaybookError."""
    name, origin = reference.task, origin_of(reference.task) or referrer.lifecycle.places[TRIGGERED_BY]
    tasks = names.resolve(name, referrer) if names.find(name) else []
    managing = [task for task in tasks if traits_of(task.resolved_action).may_manage or is_include(task)]
    earlier = [task for task in managing if names.is_before(task, referrer) or referrer.kind is TaskKind.HANDLER]
    data_hint = f"name a task that manages a resource; use {DATA} to turn a value into one"
    if not tasks:
        problem, hint = "is not a task in this play", did_you_mean(name, names) or data_hint
    elif not managing:
        problem, hint = "manages no resource", data_hint
    elif not earlier:
        problem, hint = "does not come before it", "move that task up"
    elif not referrer.run_once and any(task.run_once for task in earlier):
        problem, hint = "runs on one host only", f"pass its result to a {DATA} task, and name that task"
    elif reference.item is not None and all(task.loop is None for task in earlier):
        problem, hint = "has no loop", "remove `item`"
    elif reference.item is not None and all(task.no_log is True for task in earlier):
        problem, hint = "hides its items with no_log", "remove `item`"
    elif reference.item is not None and not any(_may_have_item(task, reference.item) for task in earlier):
        problem, hint = "has no such item", "identify an item by its value or by its loop_control.label"
    else:
        return earlier
    raise PlaybookError.of("bad-lifecycle", f"{TRIGGERED_BY} refers to '{name}', which {problem}", origin, help=hint)


def _may_have_item(task: Task, item: Any) -> bool:
    """Whether the loop of `task` may contain `item`. If the loop or `item` uses a template, the answer is yes."""
    if not is_list(task.loop) or task.loop_with or (task.loop_control and task.loop_control.label is not None):
        return True
    return any(templates_in((item, task.loop))) or loop_key(item) in map(loop_key, task.loop)


def fact_dependencies(tasks: Sequence[Task], profiles: Profiles) -> Iterator[Dependency]:
    """Order each task after the third-party modules that may supply a fact that it reads.

    Only modules whose tasks have `depends_on` need this. Any other third-party module is a *barrier*, which all later
    tasks wait for anyway.
    """
    sources: list[Task] = []
    for task in tasks:
        if sources and (name := _possible_fact(task, profiles)):
            yield from (Dependency(task, source, Reason.ORDER, task.origin, f"it may set {name}") for source in sources)
        if task.depends_on and may_return_facts(task):
            sources.append(task)


def _possible_fact(task: Task, profiles: Profiles) -> str:
    """Return the name of a variable that `task` reads but that nothing visibly defines, or "" if there is none.

    Such a variable can only be a fact that a module returns.
    """
    item = (task.loop_control and task.loop_control.loop_var) or "item"
    names = (name for name in profiles[task].reads if name not in profiles.changing and name != item)
    return next(
        (name for name in names if name == "ansible_facts" or not profiles.variables.is_defined(name, task)), ""
    )


def variable_dependencies(tasks: Sequence[Task], profiles: Profiles) -> Iterator[Dependency]:
    """Yield the dependencies that give each task the variable values that it would see in a sequential run."""
    writers: dict[str, Task] = {}
    readers: defaultdict[str, list[Task]] = defaultdict(list)
    for task in tasks:
        profile = profiles[task]
        for name, origin in profile.reads.items():
            if name in writers:
                yield Dependency(task, writers[name], Reason.REFERENCE, origin or task.origin, name)
            readers[name].append(task)
        for name in profile.sets:
            earlier = [*readers.pop(name, ()), writers.get(name, task)]
            if name in writers and name != task.register and writers[name] is not task and (task.when or task.loop):
                # If the task is skipped, the variable keeps the earlier writer's value.
                yield Dependency(task, earlier.pop(), Reason.REFERENCE, task.origin, name)
            detail = f"it overwrites {name}"
            yield from (
                Dependency(task, other, Reason.ORDER, task.origin, detail) for other in earlier if other is not task
            )
            writers[name] = task


def forward_references(tasks: Sequence[Task], profiles: Profiles, rescued: Collection[Task]) -> Iterator[Dependency]:
    """Yield a dependency wherever a task reads a variable that is not set until a later task.

    A dependency is yielded only if the reading task would otherwise fail, and no `rescue` would handle the failure. A
    play that works from top to bottom is therefore never reordered.
    """
    waiting: defaultdict[str, list[Task]] = defaultdict(list)
    defined: set[str] = set()
    may_have_facts = False  # whether an earlier module may have returned the variable as a fact
    for task in tasks:
        profile = profiles[task]
        if profile.fence:
            if sets_any_name(task):
                return
            waiting.clear()
        for name in profile.sets:
            for reader in waiting.pop(name, ()):
                if (name == task.register or not may_have_facts) and not profiles.variables.is_defined(name, reader):
                    yield Dependency(reader, task, Reason.REFERENCE, profiles[reader].reads.get(name), name)
        defined.update(profile.sets)
        may_have_facts = may_have_facts or may_return_facts(task)
        for name in () if profile.fence or task in rescued else profile.required - defined:
            waiting[name].append(task)
