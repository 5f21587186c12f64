"""Limit how many of the ready tasks run at the same time, and hold back those that wait for other hosts.

A *job* is one task on one host. It needs one slot from the overall limit, plus one slot for each entry in `Job.claims`.
It takes all of them at once or none, and holds them only while it runs, so jobs cannot deadlock.
"""

from __future__ import annotations

import heapq
from collections import Counter, defaultdict
from collections.abc import Hashable, Iterable, Iterator
from typing import NamedTuple

lazy from pyplay.language.playbook.model import Task
lazy from pyplay.scheduler.graph.model import Dependency

PER_HOST = 10


class SlotRequest(NamedTuple):
    """A request for one slot of a limited resource.

    `key` identifies the resource: a host, a throttled task or a lock. `capacity` is the number of slots that it has.
    """

    key: Hashable
    capacity: int


class Job(NamedTuple):
    """A graph node that is ready to run on a host. `node` and `host` are indexes. The lowest `rank` starts first."""

    rank: int
    node: int
    host: int
    claims: tuple[SlotRequest, ...] = ()


class Slots:
    """Lets at most `parallelism` jobs run."""

    def __init__(self, parallelism: int) -> None:
        self._free = parallelism
        self._taken: Counter[Hashable] = Counter()
        self._ready: list[tuple[Job, Hashable]] = []  # each job with the key whose release requeued it, or None
        self._parked: defaultdict[Hashable, list[Job]] = defaultdict(list)

    def add(self, job: Job) -> None:
        """Queue `job` until its slots are free."""
        heapq.heappush(self._ready, (job, None))

    def start(self) -> Iterator[Job]:
        """Yield the jobs that may start now. The caller must pass each to `release` when it ends."""
        while self._free and self._ready:
            job, woken_by = heapq.heappop(self._ready)
            full = next((key for key, capacity in job.claims if self._taken[key] >= capacity), None)
            if full is None:
                self._free -= 1
                self._taken.update(key for key, _ in job.claims)
                yield job
                continue
            heapq.heappush(self._parked[full], job)
            if full != woken_by:  # the job did not use the released slot, so offer it to the next job
                self._wake(woken_by)

    def release(self, job: Job) -> None:
        """Free the slots of a job that has ended."""
        self._free += 1
        for key, _ in job.claims:
            self._taken[key] -= 1
            self._wake(key)

    def _wake(self, key: Hashable) -> None:
        """Move the first job that is waiting for a slot of `key` back to the ready queue."""
        if parked := self._parked.get(key):
            heapq.heappush(self._ready, (heapq.heappop(parked), key))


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
