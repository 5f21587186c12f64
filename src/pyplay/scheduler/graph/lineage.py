"""Track the tasks of a play as a run loads them, including the tasks of dynamic includes.

The `lifecycle` keyword needs this to resolve task names, and to find the tasks that depend on a replaced resource.
"""

from collections import defaultdict
from collections.abc import Iterable
from contextlib import suppress

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.compile import compile_play
from pyplay.language.playbook.model import Play, Task
from pyplay.scheduler.graph.names import TaskNames
from pyplay.scheduler.graph.profiles import Profiles
from pyplay.scheduler.graph.references import named_dependencies, variable_dependencies
from pyplay.scheduler.graph.units import is_include


class Lineage:
    """The tasks of `play` that have been loaded so far, and the include that loaded each of them.

    The attribute `names` looks tasks up by name.
    """

    def __init__(self, play: Play) -> None:
        self.names = TaskNames(compile_play(play))
        self._tasks: dict[Task, None] = {}
        self._includes: dict[str, Task] = {}
        self._included: defaultdict[Task, list[Task]] = defaultdict(list)

    def add(self, tasks: Iterable[Task]) -> None:
        """Register `tasks`. An include must be registered before the tasks that it loaded."""
        for task in (task for task in tasks if task not in self._tasks):
            self._tasks[task] = None
            outer = Address(stable_address(task.address)).parent.nearest(self._includes)
            if outer:
                self._included[self._includes[outer]].append(task)
            self.names.add([task], self._includes.get(outer))
            if is_include(task):
                self._includes[stable_address(task.address)] = task

    def with_included(self, task: Task) -> list[Task]:
        """Return `task` and, if it is an include, all tasks that it loaded at any depth."""
        return [task, *(inner for child in self._included.get(task, ()) for inner in self.with_included(child))]

    def needs(self, profiles: Profiles) -> dict[Task, list[Task]]:
        """Return each task's dependencies: the tasks that it names, and the tasks that set variables that it reads."""
        tasks = sorted(self._tasks, key=self.names.position)
        dependencies = list(variable_dependencies(tasks, profiles))
        for task in tasks:
            with suppress(PlaybookError):  # if the task ran, the error has been reported already
                dependencies += named_dependencies([task], self.names, lambda _: True)
        needs: dict[Task, list[Task]] = {task: [] for task in tasks}
        for dependency in (dep for dep in dependencies if dep.reason.is_need):
            needs[dependency.task] += self.with_included(dependency.needs)
        return needs
