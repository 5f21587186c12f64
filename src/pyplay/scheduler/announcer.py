"""Create the scheduler's events, each with a timestamp and the run, play and task that it belongs to.

The scheduler calls `Announcer` as `context.reporter`. Values that `no_log` hides are removed here, before any reporter
receives them.
"""

import os
from collections.abc import Iterable, Mapping, Sequence
from time import time
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.shapes import ResultView, is_map
from pyplay.tasks.contract.events import (
    CommandOutput,
    Event,
    ForHosts,
    HostActivity,
    HostEnd,
    HostStart,
    HostStats,
    Include,
    InterruptedTask,
    ItemEnd,
    JobPoll,
    MetaAction,
    Notification,
    PlayEnd,
    PlayOutcome,
    PlayStart,
    Prompt,
    Reporter,
    RunEnd,
    Running,
    RunStart,
    Subject,
    TaskStart,
    Unmasked,
    Warned,
)
from pyplay.tasks.contract.messages import Activity, ItemResult, JobReport, OutputLines, TaskResult
lazy from pyplay.base.diagnostics.bugs import describe_crash
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.tasks.contract.executor import StoppedTask

_BUGS = (ArithmeticError, AttributeError, LookupError, RecursionError, TypeError, ValueError)
"""What a reporter may raise for a value that it did not expect. Hosts choose values, and must not end the run."""
_NOT_SHOWN = "(not shown)"

_STATUS_KEYS = ("changed", "failed", "skipped", "unreachable", "attempts", "retries")
_NOTICE_KEYS = ("warnings", "deprecations")
_HIDDEN = "(hidden by no_log)"


class Announcer:
    """Sends the events of one run to `reporter`. `tasks` holds all tasks by id, including ones loaded later.

    Events that only callback plugins need are created only if `detailed` is set.
    """

    def __init__(self, reporter: Reporter, tasks: Mapping[int, Task] | None = None, *, detailed: bool = False) -> None:
        self._reporter, self._detailed, self._has_met_bug = reporter, detailed, False
        self._tasks: Mapping[int, Task] = {} if tasks is None else tasks
        self._names: dict[int, str] = {}  # the rendered names of the tasks that have begun
        self._run = self._play = self._task = Subject(os.urandom(8).hex())

    def run_started(self, playbooks: Sequence[str]) -> None:
        """Announce that the run begins."""
        self._reporter.run_started(RunStart(time=time(), subject=self._run, playbooks=tuple(playbooks)))

    def play_started(self, play: PlayStart, play_id: int = 0) -> None:
        """Announce that a play begins, or that its next batch of hosts (see `serial`) begins."""
        self._play = self._task = Subject(self._run.run, play_id)
        self._reporter.play_started(replace(play, time=time(), subject=self._play))

    def no_hosts_matched(self) -> None:
        """Announce that the play's pattern matched no host."""
        self._reporter.no_hosts_matched(Event(time=time(), subject=self._play))

    def no_hosts_remaining(self) -> None:
        """Announce that every host of the play has failed."""
        self._reporter.no_hosts_remaining(Event(time=time(), subject=self._play))

    def task_started(self, task_id: int = 0, **fields: Any) -> None:
        """Announce that a task begins; `fields` are passed to `TaskStart`."""
        if fields.get("private"):
            fields["args"] = {}
        self._names[task_id] = fields.get("name", "")
        self._reporter.task_started(TaskStart(time=time(), subject=self._subject_of(task_id), id=task_id, **fields))

    def host_started(self, host: str, task_id: int = 0) -> None:
        """Announce that a host has begun a task."""
        subject, name = self._subject_of(task_id), self._name_of(task_id)
        self._reporter.host_started(HostStart(time=time(), subject=subject, host=host, task_name=name))

    def tasks_running(self, names: Sequence[str], jobs: Iterable[tuple[str, int]] = ()) -> None:
        """Announce the names of the tasks that are running concurrently (graph strategy)."""
        self._reporter.tasks_running(Running(time=time(), subject=self._task, names=tuple(names), jobs=tuple(jobs)))

    def task_advanced(self, report: Activity | OutputLines) -> None:
        """Announce what a task reports while it runs."""
        subject = self._subject_of(report.task_id)
        if isinstance(report, Activity):
            self._reporter.host_advanced(HostActivity(time=time(), subject=subject, activity=report))
            return
        self._reporter.command_wrote(
            CommandOutput(
                time=time(),
                subject=subject,
                host=report.host,
                task_name=self._name_of(report.task_id),
                text=report.text,
                is_stderr=report.is_stderr,
            )
        )

    def item_ended(self, item: ItemResult, *, action: str) -> None:
        """Announce the result of a loop item or of an `until` attempt."""
        if item.private:
            item = redact_item_result(item)
        event = ItemEnd(time=time(), subject=self._subject_of(item.task_id), item=item, action=action)
        try:
            self._reporter.item_ended(event)
        except _BUGS as error:
            self._report_bug(error)
            self._reporter.item_ended(replace(event, item=replace(redact_item_result(item), label=_NOT_SHOWN)))

    def host_ended(self, result: TaskResult, *, action: str) -> None:
        """Announce the result of a task on a host."""
        event = self._host_end(result, action)
        try:
            self._reporter.host_ended(event)
        except _BUGS as error:
            self._report_bug(error)
            self._reporter.host_ended(replace(event, result=redact_task_result(result)))

    def result_withheld(self, result: TaskResult, *, action: str) -> None:
        """Announce a result that is not shown, because an error ends the run in its place."""
        self._reporter.result_withheld(self._host_end(result, action))

    def _host_end(self, result: TaskResult, action: str) -> HostEnd:
        shown = redact_task_result(result) if result.private else result
        return HostEnd(time=time(), subject=self._subject_of(result.task_id), result=shown, action=action)

    def _report_bug(self, error: Exception) -> None:
        """Warn that a result could not be shown. Only the first such bug is reported, since each saves a file."""
        if not self._has_met_bug:
            self._has_met_bug = True
            message, advice = describe_crash(error)
            text = f"a result is shown without its values: {message}"
            self.warn(Diagnostic("result-not-shown", text, help=advice, severity=Severity.WARNING))

    def job_asked(self, report: JobReport) -> None:
        """Announce the status of an async task."""
        self._reporter.job_asked(JobPoll(time=time(), subject=self._subject_of(report.task_id), report=report))

    def included(self, path: str, hosts: Sequence[str], label: Any, task_id: int = 0) -> None:
        """Announce that `hosts` included the file or role `path`. `label` is the label of the loop item, if any."""
        self._reporter.included(
            Include(time=time(), subject=self._subject_of(task_id), path=path, hosts=tuple(hosts), label=label)
        )

    def meta_acted(self, action: str, hosts: Sequence[str], task_id: int = 0) -> None:
        """Announce a meta action."""
        self._reporter.meta_acted(
            MetaAction(time=time(), subject=self._subject_of(task_id), action=action, hosts=tuple(hosts))
        )

    def play_ended(self, outcome: PlayOutcome) -> None:
        """Announce how the play ended."""
        self._reporter.play_ended(PlayEnd(time=time(), subject=self._play, outcome=outcome))

    def run_ended(
        self, stats: Mapping[str, HostStats], custom: Mapping[str, Any], stopped: Sequence[StoppedTask] = ()
    ) -> None:
        """Announce the recap. `stopped` are the tasks that an interrupt has left without a result."""
        tasks = tuple(
            InterruptedTask(t.host, self._name_of(t.task_id), t.state, t.changed)
            for t in sorted(stopped, key=lambda task: task.host)
        )
        self._reporter.run_ended(
            RunEnd(
                time=time(),
                subject=self._run,
                stats=stats,
                custom=custom,
                real_custom=Unmasked(custom),
                interrupted=tasks,
            )
        )

    def playbook_changed(self, stats: Mapping[str, HostStats], custom: Mapping[str, Any]) -> None:
        """Announce that one playbook has ended and the next begins."""
        if self._detailed:
            self._reporter.playbook_changed(
                RunEnd(time=time(), subject=self._run, stats=stats, custom=custom, real_custom=Unmasked(custom))
            )

    def prompted(self, entry: Mapping[str, Any]) -> None:
        """Announce a question of `vars_prompt`."""
        if self._detailed:
            self._reporter.prompted(Prompt(time=time(), subject=self._run, entry=entry))

    def task_sent(self, task_id: int, hosts: Sequence[str]) -> None:
        """Announce that a task is handed to the workers of `hosts`."""
        if self._detailed:
            self._reporter.task_sent(ForHosts(time=time(), subject=self._subject_of(task_id), hosts=tuple(hosts)))

    def include_resolved(self, result: TaskResult, *, action: str) -> None:
        """Announce that an include has been resolved for a host."""
        if self._detailed:
            self._reporter.include_resolved(self._host_end(result, action))

    def notified(self, task_id: int, host: str, handlers: Sequence[Task], withdrawn: Sequence[Task] = ()) -> None:
        """Announce that a task has notified `handlers`, in place of `withdrawn`."""
        if self._detailed:
            ids, gone = (tuple(handler.id for handler in group) for group in (handlers, withdrawn))
            self._reporter.notified(
                Notification(time=time(), subject=self._subject_of(task_id), host=host, handlers=ids, withdrawn=gone)
            )

    def handlers_flushed(self, hosts: Sequence[str]) -> None:
        """Announce that `hosts` have reached the end of a section of the play."""
        if self._detailed:
            self._reporter.handlers_flushed(ForHosts(time=time(), subject=self._play, hosts=tuple(hosts)))

    def warn(self, diagnostic: Diagnostic) -> None:
        """Send a warning to the reporter."""
        self._reporter.warned(Warned(time=time(), subject=self._task, diagnostic=diagnostic))

    def caught_up(self) -> None:
        """Let reporters flush their buffered output."""
        self._reporter.caught_up()

    def _name_of(self, task_id: int) -> str:
        task = self._tasks.get(task_id)
        return self._names.get(task_id) or ("" if task is None else task.label)

    def _subject_of(self, task_id: int) -> Subject:
        """Return the run, play and task that an event about `task_id` belongs to. The last one is cached."""
        if task_id != self._task.task:
            task = self._tasks.get(task_id)
            self._task = Subject(self._run.run, self._play.play, task_id, "" if task is None else task.address)
        return self._task


def redact_task_result(original: TaskResult) -> TaskResult:
    """Return the `no_log` result `original` with its status, but without its values."""
    result = _status_only(original.result)
    if original.looped and "results" in original.result:
        result["results"] = [_status_only(item) for item in original.result["results"] if is_map(item)]
    return replace(original.without_requests(), result=result, label=None)


def redact_item_result(original: ItemResult) -> ItemResult:
    """Return `original` without its item and values."""
    return replace(original, result=_status_only(original.result), label=None)


def _status_only(result: ResultView) -> dict[str, Any]:
    redacted: dict[str, Any] = {
        key: value if isinstance(value, int) else bool(value) for key, value in result.items() if key in _STATUS_KEYS
    }
    redacted |= {key: [_HIDDEN] for key in _NOTICE_KEYS if result.get(key)}
    redacted |= {key: result[key] for key in ("_ansible_origin", "ansible_loop_var") if key in result}
    return {**redacted, "exception": _HIDDEN} if "exception" in result else redacted
