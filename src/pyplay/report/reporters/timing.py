"""The reporters that measure time: `timer` for the run, `profile_tasks` for each task, `profile_roles` for each role.

`profile_roles` groups the tasks outside of roles by module.
"""

from __future__ import annotations

import time
from collections.abc import Callable
from datetime import datetime

from pyplay.base.dataclass import dataclass
from pyplay.report.places import line_of
from pyplay.tasks.contract.events import Reporter, RunEnd, RunStart, TaskStart
lazy from pyplay.report.output import Output

_TIME_FORMAT = "%A %d %B %Y  %H:%M:%S %z"


class Stopwatch:
    """Adds up the time spent under each key. A key may be timed more than once. `clock` returns seconds."""

    def __init__(self, clock: Callable[[], float] = time.monotonic) -> None:
        self._clock = clock
        self._start_time = self._last = clock()
        self._key: str | None = None
        self.seconds: dict[str, float] = {}

    def lap(self, key: str | None) -> tuple[float, float]:
        """Stop timing the previous key, and start timing `key` unless it is None.

        Return the seconds since the last lap, and the seconds since the start.
        """
        now = self._clock()
        elapsed = now - self._last
        if self._key is not None:
            self.seconds[self._key] = self.seconds.get(self._key, 0.0) + elapsed
        self._key, self._last = key, now
        if key is not None:
            self.seconds.setdefault(key, 0.0)
        return elapsed, now - self._start_time

    def restart(self) -> None:
        """Reset the start time."""
        self._start_time = self._last = self._clock()


def time_line(elapsed: float, total: float, time_format: str = _TIME_FORMAT, width: int = 79) -> str:
    """Return the line with the time of day, and the durations of the last task and of the run."""
    now = datetime.now().astimezone().strftime("%Y-%m-%dT%H:%M:%S.%f" if time_format == "iso8601" else time_format)
    text = f"{now} ({_duration(elapsed)})       {_duration(total)}"
    return f"{text} {'*' * max(3, width - len(text) - 1)} "


def _duration(seconds: float) -> str:
    minutes, rest = divmod(seconds, 60)
    hours, minutes = divmod(int(minutes), 60)
    return f"{hours}:{minutes:02}:{rest:06.3f}"


def ranked_line(name: str, seconds: float, width: int = 79) -> str:
    """Return one line of the final list of durations: `Install nginx ------ 1.25s`."""
    duration = f" {seconds:.02f}s"
    return f"{name} {'-' * max(3, width - len(name) - len(duration) - 1)}{duration}"


class TimerReporter(Reporter):
    """Writes the duration of the run after its recap. `clock` returns seconds."""

    def __init__(self, output: Output, clock: Callable[[], float] = time.monotonic) -> None:
        self._output, self._clock = output, clock
        self._start_time = clock()

    def run_started(self, event: RunStart) -> None:
        """Record the start time."""
        del event
        self._start_time = self._clock()

    def run_ended(self, event: RunEnd) -> None:
        """Write the elapsed time."""
        del event
        minutes, seconds = divmod(int(self._clock() - self._start_time), 60)
        hours, minutes = divmod(minutes, 60)
        days, hours = divmod(hours, 24)
        self._output.banner("PLAYBOOK RECAP")
        duration = f"{days} days, {hours} hours, {minutes} minutes, {seconds} seconds"
        self._output.line(f"Playbook run took {duration}\n")


@dataclass(frozen=True, slots=True, kw_only=True)
class ProfileOptions:
    """The options of `profile_tasks`.

    Attributes:
        time_format: The strftime format of timestamps.
        limit: The number of tasks in the final list, or None for all.
        order: `descending`, `ascending` or `none`.
        summary_only: Whether to print only the final list.
    """

    time_format: str
    limit: int | None = 20
    order: str = "descending"
    summary_only: bool = False


class ProfileTasksReporter(Reporter):
    """Writes a line with the time when a task begins, and the list of durations at the end."""

    def __init__(self, output: Output, options: ProfileOptions, watch: Stopwatch | None = None) -> None:
        self._output, self._options = output, options
        self._watch = watch or Stopwatch()
        self._names: dict[str, str] = {}

    def run_started(self, event: RunStart) -> None:
        """Record the start time."""
        del event
        self._watch.restart()

    def task_started(self, task: TaskStart) -> None:
        """Write the current time, and start timing this task."""
        key = f"{task.id}:{task.path}"
        shown = f"{task.name} ({line_of(task.path)})" if self._output.verbosity >= 2 and task.path else task.name
        self._names[key] = self._output.safe(shown)
        self._write_time(*self._watch.lap(key), at_task_start=True)

    def run_ended(self, event: RunEnd) -> None:
        """Write the list of tasks with their durations."""
        del event
        passed = self._watch.lap(None)
        self._output.banner("TASKS RECAP")
        self._write_time(*passed, at_task_start=False)
        self._output.line("=" * self._output.width + " ")
        ranked = list(self._watch.seconds.items())
        if self._options.order != "none":
            ranked.sort(key=lambda entry: entry[1], reverse=self._options.order == "descending")
        for key, seconds in ranked[: self._options.limit]:
            self._output.line(ranked_line(self._names[key], seconds, self._output.width))

    def _write_time(self, passed: float, total: float, *, at_task_start: bool) -> None:
        if not (at_task_start and self._options.summary_only):
            self._output.line(time_line(passed, total, self._options.time_format, self._output.width))


class ProfileRolesReporter(Reporter):
    """Writes a line with the time when a task begins, and the list of durations at the end."""

    def __init__(self, output: Output, *, summary_only: bool = False, watch: Stopwatch | None = None) -> None:
        self._output, self._summary_only = output, summary_only
        self._watch = watch or Stopwatch()

    def run_started(self, event: RunStart) -> None:
        """Record the start time."""
        del event
        self._watch.restart()

    def task_started(self, task: TaskStart) -> None:
        """Write the current time, and start timing the task's role."""
        durations = self._watch.lap(self._output.safe(task.role or task.action.rpartition(".")[2]))
        if not self._summary_only:
            self._output.line(time_line(*durations, width=self._output.width))

    def run_ended(self, event: RunEnd) -> None:
        """Write the duration of each role, longest first."""
        del event
        durations, width = self._watch.lap(None), self._output.width
        self._output.banner("ROLES RECAP")
        self._output.line(time_line(*durations, width=width))
        self._output.line("=" * width + " ")
        for name, seconds in sorted(self._watch.seconds.items(), key=lambda entry: -entry[1]):
            self._output.line(ranked_line(name, seconds, width))
        self._output.line("~" * width + " ")
        self._output.line(ranked_line("total", sum(self._watch.seconds.values()), width))
