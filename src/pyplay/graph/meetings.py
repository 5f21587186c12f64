"""Dependencies across hosts, where a task may start only after its dependency has finished on every host.

A *job* is one task on one host. `Slots` is the queue that starts jobs when there is capacity for them.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.graph.model import Dependency
    from pyplay.graph.slots import Job, Slots
    from pyplay.playbook.model import Task


class HostBarriers:
    """Delays jobs until their dependencies have finished on all hosts, then passes them on to `slots`.

    `hosts` is the number of hosts. A failed task counts as finished, so this class never causes a task to be skipped.
    """

    def __init__(self, dependencies: Iterable[Dependency], hosts: int, slots: Slots) -> None:
        self._slots = slots
        self._dependents: defaultdict[Task, set[Task]] = defaultdict(set)
        for dependency in dependencies:
            self._dependents[dependency.needs].add(dependency.task)
        self._missing = Counter(task for tasks in self._dependents.values() for task in tasks)
        self._unfinished_hosts = dict.fromkeys(self._dependents, hosts)
        self._waiting_jobs: defaultdict[Task, list[Job]] = defaultdict(list)

    def add(self, task: Task, job: Job) -> None:
        """Queue a job of `task`. The task's dependencies on the job's own host must already have finished."""
        if self._missing[task]:
            self._waiting_jobs[task].append(job)
        else:
            self._slots.add(job)

    def end(self, task: Task) -> None:
        """Record that one more host is done with `task`."""
        if task not in self._unfinished_hosts:
            return
        self._unfinished_hosts[task] -= 1
        for other in () if self._unfinished_hosts[task] else self._dependents[task]:
            self._missing[other] -= 1
            for job in () if self._missing[other] else self._waiting_jobs.pop(other, ()):
                self._slots.add(job)
