"""Turns events into the calls that callback plugins expect. Source of their order: observed with ansible-core 2.21."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.engine.render import Renderer
from pyplay.playbook.model import TaskKind
from pyplay.report.callbacks import views
from pyplay.report.callbacks.builtin import is_lock_step
from pyplay.report.callbacks.results import AggregateStats, CallbackTaskResult
from pyplay.report.events import Reporter
from pyplay.workers.contract.messages import ItemResult

if TYPE_CHECKING:
    from pyplay.report import events
    from pyplay.report.callbacks.dispatch import Callback
    from pyplay.report.callbacks.run_access import RunAccess
    from pyplay.workers.contract.messages import TaskResult

_PROMPT = (
    ("name", None), ("private", True), ("prompt", None), ("encrypt", None), ("confirm", False), ("salt_size", None),
    ("salt", None), ("default", None), ("unsafe", False),
)  # fmt: skip
"""The arguments of `v2_playbook_on_vars_prompt`, with their defaults."""


class CallbackReporter(Reporter):
    """Calls `callback` for each event of `run`."""

    def __init__(self, callback: Callback, run: RunAccess) -> None:
        self._send, self._run = callback.send, run
        self._plays = {play.id: views.Play(play, run) for play in run.plays}
        self._playbooks = iter(run.playbooks)
        self._started: set[int] = set()
        self._notified: dict[str, dict[int, None]] = {}  # by host: handlers that are announced at the next flush
        self._unused_start: int | None = None  # the task that was begun last, until a host takes it
        self._in_handlers: set[int] = set()

    def run_started(self, event: events.Event) -> None:
        """Begin the next playbook."""
        del event
        name, plays = next(self._playbooks)
        self._send("playbook_on_start", views.Playbook(name, [self._plays[play.id] for play in plays], self._run))

    def playbook_changed(self, event: events.RunEnd) -> None:
        """End one playbook and begin the next."""
        self.run_ended(event)
        self.run_started(event)

    def run_ended(self, event: events.RunEnd) -> None:
        """Send the statistics."""
        self._send("playbook_on_stats", AggregateStats(event.stats, event.custom))

    def prompted(self, event: events.Prompt) -> None:
        """Send a `vars_prompt` entry."""
        self._send("playbook_on_vars_prompt", *(event.entry.get(name, default) for name, default in _PROMPT))

    def play_started(self, play: events.PlayStart) -> None:
        """Begin a play, or its next batch."""
        view = self._plays[play.subject.play]
        view.begin(play)
        self._notified.clear()
        self._send("playbook_on_play_start", view)

    def no_hosts_matched(self, event: events.Event) -> None:
        """Announce that the play has no hosts."""
        del event
        self._send("playbook_on_no_hosts_matched")

    def no_hosts_remaining(self, event: events.Event) -> None:
        """Announce that too many hosts have failed."""
        del event
        self._send("playbook_on_no_hosts_remaining")

    def task_started(self, task: events.TaskStart) -> None:
        """Begin a task. Without lock-step this event only repeats a banner: there `task_sent` begins it."""
        view = self._task(task.id)
        if task.handler:
            self._in_handlers.add(task.id)
        if is_lock_step(view.play) or task.id not in self._started:
            vars(view).update(check_mode=task.check_mode, no_log=task.private)
            self._start(view, task.name)
            self._unused_start = task.id

    def task_sent(self, event: events.ForHosts) -> None:
        """Announce that hosts begin a task."""
        view = self._task(event.subject.task)
        for host in event.hosts:
            if not is_lock_step(view.play) and self._unused_start != view.source.id:
                renderer, task = Renderer(self._run.variables, view.play.source), view.source
                vars(view)["check_mode"] = renderer.may_be_set(
                    task, "check_mode", host, default=self._run.options.check
                )
                self._start(view, self._run.mask(renderer.name(task, host)))
            self._unused_start = None
            self._send("runner_on_start", self._run.host(host), view)
        if isinstance(view, views.Handler):
            view.notified_hosts.clear()

    def item_ended(self, event: events.ItemEnd) -> None:
        """Send the result of an item or an attempt."""
        self._item(event.item)

    def host_ended(self, event: events.HostEnd) -> None:
        """Send a host's result."""
        ended = event.result
        result = self._result(ended)
        if result.task.source.kind is TaskKind.META:
            self._meta_turn(result.task)
        if ended.unreachable:
            self._send("runner_on_unreachable", result)
        elif ended.failed:
            self._send("runner_on_failed", result, ignore_errors=ended.ignored)
        elif ended.skipped:
            self._send("runner_on_skipped", result)
        else:
            self._success("runner_on_ok", result)

    def include_resolved(self, event: events.HostEnd) -> None:
        """Send the result of an include, and those of its items."""
        ended = event.result
        for values in ended.result.get("results", ()) if ended.looped else ():
            if not values.get("skipped"):
                self._item(ItemResult(host=ended.host, task_id=ended.task_id, result=values, private=ended.private))
        self.host_ended(event)

    def included(self, event: events.Include) -> None:
        """Send what was included."""
        task = self._task(event.subject.task)
        file = views.IncludedFile(
            _filename=event.path,
            _hosts=list(map(self._run.host, event.hosts)),
            _task=task,
            _args={},
            _vars={} if event.label is None else {"item": event.label, "_ansible_item_label": event.label},
            _is_role=isinstance(task, views.IncludeRole),
        )
        self._send("playbook_on_include", file)

    def job_asked(self, event: events.JobPoll) -> None:
        """Send the status of a background job."""
        job = event.report
        values = {key: value for key, value in (job.result or {}).items() if key != "invocation"}
        item = ItemResult(host=job.host, task_id=job.task_id, result=values, private=job.result is None)
        self._send(f"runner_on_async_{job.state.value}", self._result(item))

    def notified(self, event: events.Notification) -> None:
        """Keep a notification until the flush; one by a handler is sent at once."""
        self._notified.setdefault(event.host, {}).update(dict.fromkeys(event.handlers))
        if event.subject.task in self._in_handlers:
            self._flush(event.host)

    def handlers_flushed(self, event: events.ForHosts) -> None:
        """Send the notifications of hosts that have reached the end of a section."""
        for host in event.hosts:
            self._flush(host)

    def meta_acted(self, event: events.MetaAction) -> None:
        """Begin a meta task again for each further host."""
        for host in event.hosts:
            self._meta_turn(self._task(event.subject.task))
            if event.action == "flush_handlers":
                self._flush(host)

    def _task(self, task_id: int) -> views.Task:
        task = self._run.tasks[task_id]
        return self._plays[task.play_id].view_of(task)

    def _start(self, view: views.Task, title: str = "") -> None:
        task = view.source
        if task.name and title:
            view.name = str(title).removeprefix(task.titled(""))
        self._started.add(task.id)
        if isinstance(view, views.Handler) or task.id in self._in_handlers:
            self._send("playbook_on_handler_task_start", view)
        else:
            self._send("playbook_on_task_start", view, is_conditional=False)

    def _meta_turn(self, view: views.Task) -> None:
        if self._unused_start != view.source.id:
            self._start(view)
        self._unused_start = None

    def _flush(self, host: str) -> None:
        for handler in map(self._task, self._notified.pop(host, ())):
            if isinstance(handler, views.Handler):
                handler.notified_hosts.append(self._run.host(host))
            self._send("playbook_on_notify", handler, self._run.host(host))

    def _result(self, ended: TaskResult | ItemResult) -> CallbackTaskResult:
        task = self._task(ended.task_id).copy(delegate_to=ended.delegate, no_log=ended.private)
        if ended.private:
            task.args = {}
        return CallbackTaskResult(self._run.host(ended.host), task, ended)

    def _item(self, item: ItemResult) -> None:
        result = self._result(item)
        if item.retry:
            self._send("runner_retry", result)
        elif result.is_failed() or result.is_unreachable():
            self._send("runner_item_on_failed", result)
        elif result.is_skipped():
            self._send("runner_item_on_skipped", result)
        else:
            self._success("runner_item_on_ok", result)

    def _success(self, moment: str, result: CallbackTaskResult) -> None:
        if result.ended.diff and (result.ended.result.get("diff") or isinstance(result.ended, ItemResult)):
            self._send("on_file_diff", result)
        self._send(moment, result)
