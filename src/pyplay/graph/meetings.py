"""Dependencies across hosts: a task starts only after its dependency has finished on every host."""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.graph.model import Dependency
    from pyplay.graph.slots import Job, Slots
    from pyplay.playbook.model import Task


class HostBarriers:
    """Holds jobs back from `slots` until their dependencies have finished on all `hosts`.

    A failure skips nothing here.
    """

    def __init__(self, dependencies: Iterable[Dependency], hosts: int, slots: Slots) -> None:
        self._slots = slots
        self._dependents: defaultdict[Task, set[Task]] = defaultdict(set)
        for each in dependencies:
            self._dependents[each.needs].add(each.task)
        self._missing = Counter(task for tasks in self._dependents.values() for task in tasks)
        self._open = dict.fromkeys(self._dependents, hosts)
        self._held: defaultdict[Task, list[Job]] = defaultdict(list)

    def add(self, task: Task, job: Job) -> None:
        """Queue a job of `task` whose own host is ready for it."""
        if self._missing[task]:
            self._held[task].append(job)
        else:
            self._slots.add(job)

    def end(self, task: Task) -> None:
        """Record that one more host is done with `task`."""
        if task not in self._open:
            return
        self._open[task] -= 1
        for other in () if self._open[task] else self._dependents[task]:
            self._missing[other] -= 1
            for job in () if self._missing[other] else self._held.pop(other, ()):
                self._slots.add(job)
