"""Detect when tasks overlap on a host. A file that changes during that time is attributed to none of them."""

from __future__ import annotations

import time
from collections.abc import Generator
from contextlib import contextmanager

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import ResultView, is_list
from pyplay.tasks.contract.values import variable
lazy from pyplay.tasks.item_run import ItemRun


@dataclass(slots=True, eq=False)
class Running:
    """An action that is running. `has_overlapped` says whether other work has run on its host at the same time."""

    task_id: int
    has_overlapped: bool


class Overlaps:
    """The actions and the background jobs that one worker has started, by the host on which they run."""

    def __init__(self) -> None:
        self._running: dict[str, list[Running]] = {}
        self._jobs: dict[str, dict[str, float]] = {}  # for each job, the time at which the host ends it

    @contextmanager
    def running(self, item: ItemRun) -> Generator[Running]:
        """Note that the action of `item` runs during the block.

        The items of one task do not count as overlapping here: look-ahead starts them early, but the host runs them
        one at a time.
        """
        now = time.monotonic()
        has_job = any(deadline > now for deadline in self._jobs.get(item.target, {}).values())
        own = Running(item.task.id, has_overlapped=has_job)
        others = self._running.setdefault(item.target, [])
        for other in others:
            if other.task_id != own.task_id:
                other.has_overlapped = own.has_overlapped = True
        others.append(own)
        try:
            yield own
        finally:
            others.remove(own)

    def note_job(self, host: str, answer: ResultView, seconds: int | None) -> None:
        """Note the job that `answer` is about. A task that has started a job passes its time limit in `seconds`."""
        job = str(answer["ansible_job_id"])
        jobs = self._jobs.setdefault(host, {})
        if answer.get("finished"):
            jobs.pop(job, None)
        elif seconds is not None:
            jobs[job] = time.monotonic() + seconds


def may_meet_other_hosts(item: ItemRun, machine: str) -> bool:
    """Whether other hosts of the batch may run the task of `item` on the same `machine`, as on a delegate.

    Other workers run their tasks, so this worker cannot know when they do.
    """
    task = item.task
    if (machine == item.host and task.delegate_to is None) or task.run_once is True or task.throttle in (1, "1"):
        return False
    batch = variable(item.context.variables.templar(item.host, item.play, task), "ansible_play_batch")
    return not is_list(batch) or len(batch) > 1
