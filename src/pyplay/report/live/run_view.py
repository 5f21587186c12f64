"""The live view of a run: the task, how many hosts are done, and what the slowest hosts are doing."""

from __future__ import annotations

import heapq
import time
from collections import Counter
from collections.abc import Callable
from dataclasses import field

from pyplay.base.dataclass import dataclass
from pyplay.report.live.rows import Row, format_duration, format_transfer
from pyplay.report.shown import join_names
from pyplay.tasks.contract.events import (
    HostActivity,
    HostEnd,
    HostStart,
    ItemEnd,
    JobPoll,
    PlayStart,
    Reporter,
    RunEnd,
    Running,
    RunStart,
    TaskStart,
)
lazy from pyplay.report.live.screen import Screen
lazy from pyplay.tasks.contract.messages import Activity

REDRAW_SECONDS = 0.2
"""Seconds between redraws while no event arrives."""
FIRST_DRAW_SECONDS = 0.1
"""A run that ends sooner shows no view, and does not pay for importing rich."""
SLOW_SECONDS = 1.0
"""A host gets a row of its own once its task has taken this long."""
MAX_HOST_ROWS = 5
_MAX_NAMED_HOSTS = 3  # in the brief form


@dataclass(slots=True)
class _Job:
    """The task that one host is running. `notes` and `bars` are what it has reported, by kind."""

    host: str
    task_id: int
    since: float
    notes: dict[str, str] = field(default_factory=dict[str, str])
    bars: dict[str, tuple[int, int]] = field(default_factory=dict[str, tuple[int, int]])

    def rank(self) -> tuple[bool, bool, float]:
        """Return the sort key: silent hosts first, then those with something to tell, then the slowest."""
        return "silent" not in self.notes, not self.notes, self.since


class RunView(Reporter):
    """Draws the view on `screen` whenever the scheduler is about to wait.

    If `brief` is true, the view is one line that names the pending hosts. `mask` removes secrets from host names.
    """

    def __init__(
        self,
        screen: Screen,
        *,
        brief: bool = False,
        mask: Callable[[str], str] = str,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._screen, self._brief, self._mask, self._clock = screen, brief, mask, clock
        self._run_start: float | None = None
        self._task_id, self._task_start = 0, 0.0
        self._names: dict[int, str] = {}
        self._hosts: dict[str, None] = {}
        self._failed: set[str] = set()  # since the task began
        self._jobs: dict[str, _Job] = {}
        self._done = Counter[int]()  # by task, since hosts may be at different tasks
        self._concurrent = ""  # names the running tasks under the graph strategy

    def run_started(self, event: RunStart) -> None:
        """Begin to show the view."""
        del event
        self._run_start = self._clock()

    def play_started(self, play: PlayStart) -> None:
        """Record the play's hosts."""
        self._hosts, self._concurrent = dict.fromkeys(play.hosts), ""
        self._names.clear()
        self._failed.clear()
        self._jobs.clear()

    def task_started(self, task: TaskStart) -> None:
        """Begin counting for the next task."""
        self._task_id, self._task_start, self._names[task.id] = task.id, self._clock(), task.name
        if not self._jobs:
            self._done.clear()
        for host in self._failed:
            self._hosts.pop(host, None)
        self._failed.clear()

    def host_started(self, event: HostStart) -> None:
        """Count the host as pending."""
        self._hosts[event.host] = None  # it may have been rescued
        self._names[event.subject.task] = event.task_name
        if not self._concurrent:
            self._jobs[event.host] = _Job(event.host, event.subject.task, self._clock())

    def tasks_running(self, event: Running) -> None:
        """Follow the graph strategy, which holds back the other events. Each host is shown with its oldest task."""
        self._concurrent = f"{len(event.names)} running: {', '.join(event.names)}" if event.names else ""
        running = set(event.jobs)
        self._jobs = {host: job for host, job in self._jobs.items() if (host, job.task_id) in running}
        for host, task_id in event.jobs:
            self._jobs.setdefault(host, _Job(host, task_id, self._clock()))

    def host_advanced(self, event: HostActivity) -> None:
        """Note loop items, a transfer or silence."""
        activity = event.activity
        if job := self._job(activity.host, activity.task_id):
            job.notes.pop(activity.kind, None)
            job.bars.pop(activity.kind, None)
            if activity.done:
                job.notes[activity.kind] = _describe(activity)
            if activity.done and activity.total:
                job.bars[activity.kind] = activity.done, activity.total

    def item_ended(self, event: ItemEnd) -> None:
        """Note a failed `until` attempt."""
        item = event.item
        if job := self._job(item.host, item.task_id):
            job.notes.pop("retry", None)
            if item.retry:
                job.notes["retry"] = f"retry {item.result.get('attempts')} of {item.result.get('retries')}"

    def job_asked(self, event: JobPoll) -> None:
        """Note an async job."""
        report = event.report
        if job := self._job(report.host, report.task_id):
            job.notes.pop("async", None)
            if not report.finished:
                job.notes["async"] = "polling an async job" + ("" if report.result is None else f" ({report.job})")

    def host_ended(self, event: HostEnd) -> None:
        """Count the host as done."""
        result = event.result
        if self._job(result.host, result.task_id):
            del self._jobs[result.host]
        self._done[result.task_id] += 1
        if (result.failed or result.unreachable) and not result.ignored:
            self._failed.add(result.host)

    def caught_up(self) -> None:
        """Draw the view, because the next event may take a while."""
        self._screen.draw(self.rows)

    def run_ended(self, event: RunEnd) -> None:
        """Remove the view."""
        del event
        self._run_start = None
        self._screen.close()

    def rows(self) -> list[Row]:
        """Return what the view shows now."""
        now, (task_id, task_start) = self._clock(), self._current_task()
        name = self._concurrent or self._names.get(task_id)
        if self._run_start is None or now - self._run_start < FIRST_DRAW_SECONDS or not name:
            return []
        done = self._done[task_id]
        total = max(len(self._hosts), done + sum(job.task_id == task_id for job in self._jobs.values()))
        head = f"{done}/{total}  {format_duration(now - task_start)}"
        if self._brief:
            return [Row(head, name, self._pending_hosts(), style="dim")]
        failed = f"{len(self._failed)} failed" if self._failed else ""
        name += f"  (run {format_duration(now - self._run_start)})"
        return [Row(head, name, failed, (done, total)), *self._host_rows(task_id, now)]

    def _current_task(self) -> tuple[int, float]:
        """Return the id and start of the task to show. Where hosts go at their own pace, that is the slowest one's."""
        oldest = min(self._jobs.values(), key=lambda job: job.since, default=None)
        if oldest is None:
            return self._task_id, self._task_start
        return oldest.task_id, min(oldest.since, self._task_start) if oldest.task_id == self._task_id else oldest.since

    def _host_rows(self, task_id: int, now: float) -> list[Row]:
        slow = [job for job in self._jobs.values() if now - job.since >= SLOW_SECONDS]
        rows: list[Row] = []
        for job in heapq.nsmallest(MAX_HOST_ROWS, slow, key=_Job.rank):
            other_task = self._names.get(job.task_id, "") if job.task_id != task_id else ""
            notes = ", ".join(filter(None, [*(job.notes[kind] for kind in sorted(job.notes)), other_task]))
            bar = job.bars.get("sent") or job.bars.get("items")
            style = "yellow" if "silent" in job.notes else ""
            rows.append(Row(f"  {format_duration(now - job.since)}  {self._mask(job.host)}", "", notes, bar, style))
        more = len(self._jobs) - len(rows)
        return [*rows, Row(f"  and {more} more", style="dim")] if rows and more else rows

    def _pending_hosts(self) -> str:
        return self._mask(f"waiting for {join_names(list(self._jobs), _MAX_NAMED_HOSTS)}") if self._jobs else ""

    def _job(self, host: str, task_id: int) -> _Job | None:
        job = self._jobs.get(host)
        return job if job is not None and job.task_id == task_id else None


def _describe(activity: Activity) -> str:
    if activity.kind == "items":
        return f"{activity.done}/{activity.total} items"
    if activity.kind == "silent":
        return f"no answer for {format_duration(activity.done)}"
    return f"{activity.kind} {format_transfer(activity.done, activity.total)}"
