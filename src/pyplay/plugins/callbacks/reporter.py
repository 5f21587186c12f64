"""Translate pyplay's events into calls of a callback plugin's `v2_*` methods. This runs in the plugin's own process.

To *announce* a task is to call the plugin's `v2_playbook_on_task_start`. Plugins receive *views*, which are objects
that imitate Ansible's plays and tasks (see `views`).

Source of the order of the calls: observed with ansible-core 2.21.
"""

from pyplay.language.playbook.model import TaskKind
from pyplay.plugins.callbacks import views
from pyplay.plugins.callbacks.builtin import is_lock_step
from pyplay.plugins.callbacks.results import AggregateStats, CallbackTaskResult
from pyplay.scheduler.render import Renderer
from pyplay.tasks.contract import events
from pyplay.tasks.contract.events import Reporter
from pyplay.tasks.contract.messages import ItemResult, TaskResult
lazy from pyplay.plugins.callbacks.dispatch import Callback
lazy from pyplay.plugins.callbacks.run_access import RunAccess

_PROMPT_ARGUMENTS = (
    ("name", None), ("private", True), ("prompt", None), ("encrypt", None), ("confirm", False), ("salt_size", None),
    ("salt", None), ("default", None), ("unsafe", False),
)  # fmt: skip
"""The arguments of `v2_playbook_on_vars_prompt`, with their defaults."""


class CallbackReporter(Reporter):
    """Calls `callback` for each event of `run`."""

    def __init__(self, callback: Callback, run: RunAccess) -> None:
        self._send, self._call, self._run = callback.send, callback.call, run
        self._plays = {play.id: views.Play(play, run) for play in run.plays}
        self._playbooks = iter(run.playbooks)
        self._started_task_ids: set[int] = set()
        # host → the ids of its notified handlers, sent at the next flush
        self._notified: dict[str, dict[int, None]] = {}
        # The id of the task that was announced last, as long as no host has begun it. Meta tasks and tasks under `free`
        # are announced once per host. This attribute keeps the first host from getting a second announcement.
        self._unclaimed_start: int | None = None
        self._handler_task_ids: set[int] = set()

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
        custom = event.real_custom.values if event.real_custom else event.custom
        self._send("playbook_on_stats", AggregateStats(event.stats, custom))

    def prompted(self, event: events.Prompt) -> None:
        """Send a `vars_prompt` entry."""
        self._send("playbook_on_vars_prompt", *(event.entry.get(name, default) for name, default in _PROMPT_ARGUMENTS))

    def play_started(self, play: events.PlayStart) -> None:
        """Begin a play, or its next batch."""
        view = self._plays[play.subject.play]
        view.begin(play)
        self._notified.clear()
        if play.hosts:
            self._call("set_play_context", self._run.play_context(_edits=self._run.edits))
        self._send("playbook_on_play_start", view)

    def play_uuid(self, play: events.PlayStart) -> str:
        """Return the identifier under which the plugin knows a play."""
        return self._plays[play.subject.play]._uuid  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]  # Ansible's name

    def no_hosts_matched(self, event: events.Event) -> None:
        """Announce that the play has no hosts."""
        del event
        self._send("playbook_on_no_hosts_matched")

    def no_hosts_remaining(self, event: events.Event) -> None:
        """Announce that too many hosts have failed."""
        del event
        self._send("playbook_on_no_hosts_remaining")

    def task_started(self, task: events.TaskStart) -> None:
        """Announce the start of a task.

        Under a strategy such as `free`, this event is repeated whenever the task's banner must be printed again. The
        repeats are ignored here. Instead, `task_sent` announces the task once per host.
        """
        view = self._task_view(task.id)
        if task.handler:
            self._handler_task_ids.add(task.id)
        if is_lock_step(view.play) or task.id not in self._started_task_ids:
            vars(view).update(check_mode=task.check_mode, no_log=task.private)
            self._send_start(view, task.name)
            self._unclaimed_start = task.id

    def task_sent(self, event: events.ForHosts) -> None:
        """Announce that hosts begin a task."""
        view = self._task_view(event.subject.task)
        for host in event.hosts:
            if not is_lock_step(view.play) and self._unclaimed_start != view.source.id:
                renderer, task = Renderer(self._run.variables, view.play.source), view.source
                vars(view)["check_mode"] = renderer.may_be_set(
                    task, "check_mode", host, default=self._run.options.check
                )
                self._send_start(view, self._run.mask(renderer.name(task, host)))
            self._unclaimed_start = None
            self._send("runner_on_start", self._run.host(host), view)
        if isinstance(view, views.Handler):
            view.notified_hosts.clear()

    def item_ended(self, event: events.ItemEnd) -> None:
        """Send the result of an item or an attempt."""
        self._send_item(event.item)

    def host_ended(self, event: events.HostEnd) -> None:
        """Send a host's result."""
        ended = event.result
        result = self._make_result(ended)
        if result.task.source.kind is TaskKind.META:
            self._start_meta_for_host(result.task)
        if ended.unreachable:
            self._send("runner_on_unreachable", result)
        elif ended.failed:
            self._send("runner_on_failed", result, ignore_errors=ended.ignored)
        elif ended.skipped:
            self._send("runner_on_skipped", result)
        else:
            self._send_success("runner_on_ok", result)

    def include_resolved(self, event: events.HostEnd) -> None:
        """Send the result of an include, and those of its items."""
        ended = event.result
        for values in ended.result.get("results", ()) if ended.looped else ():
            if not values.get("skipped"):
                self._send_item(
                    ItemResult(host=ended.host, task_id=ended.task_id, result=values, private=ended.private)
                )
        self.host_ended(event)

    def included(self, event: events.Include) -> None:
        """Announce an included file or role."""
        task = self._task_view(event.subject.task)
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
        self._send(f"runner_on_async_{job.state.value}", self._make_result(item))

    def notified(self, event: events.Notification) -> None:
        """Store a notification until handlers are flushed. A notification from a handler is sent at once."""
        waiting = [handler for handler in self._notified.get(event.host, ()) if handler not in event.withdrawn]
        self._notified[event.host] = dict.fromkeys((*waiting, *event.handlers))
        if event.subject.task in self._handler_task_ids:
            self._send_notifications(event.host)

    def handlers_flushed(self, event: events.ForHosts) -> None:
        """Send the stored notifications of hosts that have finished `pre_tasks`, `tasks` or `post_tasks`."""
        for host in event.hosts:
            self._send_notifications(host)

    def meta_acted(self, event: events.MetaAction) -> None:
        """Announce a meta task once for each host that ran it. For `flush_handlers`, also send the notifications."""
        for host in event.hosts:
            self._start_meta_for_host(self._task_view(event.subject.task))
            if event.action == "flush_handlers":
                self._send_notifications(host)

    def _task_view(self, task_id: int) -> views.Task:
        task = self._run.tasks[task_id]
        return self._plays[task.play_id].view_of(task)

    def _send_start(self, view: views.Task, title: str = "") -> None:
        task = view.source
        if task.name and title:
            view.name = str(title).removeprefix(task.titled(""))
        self._started_task_ids.add(task.id)
        if isinstance(view, views.Handler) or task.id in self._handler_task_ids:
            self._send("playbook_on_handler_task_start", view)
        else:
            self._send("playbook_on_task_start", view, is_conditional=False)

    def _start_meta_for_host(self, view: views.Task) -> None:
        if self._unclaimed_start != view.source.id:
            self._send_start(view)
        self._unclaimed_start = None

    def _send_notifications(self, host: str) -> None:
        for handler in map(self._task_view, self._notified.pop(host, ())):
            if isinstance(handler, views.Handler):
                handler.notified_hosts.append(self._run.host(host))
            self._send("playbook_on_notify", handler, self._run.host(host))

    def _make_result(self, ended: TaskResult | ItemResult) -> CallbackTaskResult:
        task = self._task_view(ended.task_id).copy(delegate_to=ended.delegate, no_log=ended.private)
        if ended.private:
            task.args = {}
        return CallbackTaskResult(self._run.host(ended.host), task, ended)

    def _send_item(self, item: ItemResult) -> None:
        result = self._make_result(item)
        if item.retry:
            self._send("runner_retry", result)
        elif result.is_failed() or result.is_unreachable():
            self._send("runner_item_on_failed", result)
        elif result.is_skipped():
            self._send("runner_item_on_skipped", result)
        else:
            self._send_success("runner_item_on_ok", result)

    def _send_success(self, event_name: str, result: CallbackTaskResult) -> None:
        if result.ended.diff and (result.ended.result.get("diff") or isinstance(result.ended, ItemResult)):
            self._send("on_file_diff", result)
        self._send(event_name, result)
