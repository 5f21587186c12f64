"""The events of a run, and the `Reporter` interface that receives them.

In the controller, `scheduler.announcer` creates the events and passes them to a `Fanout`. The `Fanout` masks secrets
(see `masking`) and calls each reporter. Events are immutable, and they are a reporter's only source of information.
"""

from __future__ import annotations

import errno
from collections.abc import Callable, Mapping, Sequence
from dataclasses import field
from time import time
from typing import Any, Protocol

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.shapes import JsonObject, ModuleOptions
from pyplay.language.playbook.addresses import loop_key
lazy from pyplay.tasks.contract.executor import StopState
lazy from pyplay.tasks.contract.messages import Activity, ItemResult, JobReport, TaskResult

type Prepare = Callable[[Any], Any]

CENSORED_ITEM = "(censored due to no_log)"


@dataclass(frozen=True, slots=True, kw_only=True)
class HostStats:
    """The recap's counts for one host."""

    ok: int = 0
    changed: int = 0
    unreachable: int = 0
    failed: int = 0
    skipped: int = 0
    rescued: int = 0
    ignored: int = 0


@dataclass(frozen=True, slots=True)
class InterruptedTask:
    """What became of the task `name` on `host` when the run was interrupted."""

    host: str
    name: str
    state: StopState
    changed: bool


@dataclass(frozen=True, slots=True)
class Subject:
    """Identifies the run, play and task that an event belongs to. `play` and `task` are 0 outside a play or task.

    The ids of plays and tasks are valid only within one run. `address` is a name for the task that stays the same from
    run to run (see `language.playbook.addresses`).
    """

    run: str = ""
    play: int = 0
    task: int = 0
    address: str = ""


_NO_SUBJECT = Subject()


@dataclass(frozen=True, slots=True, kw_only=True)
class Event:
    """The base class of events. `time` is in seconds since the epoch."""

    time: float = 0.0
    subject: Subject = _NO_SUBJECT


@dataclass(frozen=True, slots=True, kw_only=True)
class RunStart(Event):
    """The run begins."""

    playbooks: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class PlayStart(Event):
    """A play, or the next batch of a `serial` play, begins. `name` is rendered, and `path` is `file:line:column`."""

    name: str
    hosts: tuple[str, ...] = ()
    path: str = ""
    check_mode: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskStart(Event):
    """A task begins.

    The same task may start more than once: in another batch, or when a host reaches it later under a strategy such as
    `free`.

    Attributes:
        name: The rendered name, prefixed with the role's name.
        id: The number by which results refer to the task.
        action: The module's name as written in the playbook.
        path: The task's location, as `file:line:column`.
        args: The unrendered arguments. They must not be shown if the task is `private`.
        private: Whether the task has `no_log`.
    """

    name: str
    id: int = 0
    action: str = ""
    role: str = ""
    handler: bool = False
    path: str = ""
    check_mode: bool = False
    args: ModuleOptions = field(default_factory=dict[str, Any])
    private: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class HostStart(Event):
    """A host has begun the task. This event is sent only if there is a live view or `show_per_host_start` is on.

    Under some strategies it comes before the `TaskStart`, and `task_name` is then not rendered.
    """

    host: str
    task_name: str = ""


@dataclass(frozen=True, slots=True, kw_only=True)
class Running(Event):
    """The tasks that the graph strategy is currently running. This event is sent only if there is a live view.

    `jobs` holds the host and task id of each.
    """

    names: tuple[str, ...]
    jobs: tuple[tuple[str, int], ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class HostActivity(Event):
    """A running task has come further. This event is sent only if there is a live view."""

    activity: Activity


@dataclass(frozen=True, slots=True, kw_only=True)
class CommandOutput(Event):
    """A running command has written the lines in `text`. This event is sent only with `--live`."""

    host: str
    task_name: str
    text: str
    is_stderr: bool


@dataclass(frozen=True, slots=True, kw_only=True)
class ItemEnd(Event):
    """A loop item or an `until` attempt has ended. `action` is the full name of the action that ran."""

    item: ItemResult
    action: str

    @property
    def address(self) -> str:
        """The task's address, followed by a key for the loop item.

        Under `no_log` or without a loop, there is no key.
        """
        result, label = self.item.result, self.item.label
        if self.item.private or "ansible_loop_var" not in result:
            return self.subject.address
        return self.subject.address + loop_key(result.get(result["ansible_loop_var"]) if label is None else label)


@dataclass(frozen=True, slots=True, kw_only=True)
class HostEnd(Event):
    """The task has ended on a host. `action` is the full name of the action that ran (`ansible.builtin.copy`)."""

    result: TaskResult
    action: str


@dataclass(frozen=True, slots=True, kw_only=True)
class JobPoll(Event):
    """An async task was polled."""

    report: JobReport


@dataclass(frozen=True, slots=True, kw_only=True)
class Include(Event):
    """A file or role was included for `hosts`; `label` is the loop item's label."""

    path: str
    hosts: tuple[str, ...]
    label: object


@dataclass(frozen=True, slots=True, kw_only=True)
class MetaAction(Event):
    """A meta action has run on `hosts`. For actions that apply to the whole play, `hosts` is empty."""

    action: str
    hosts: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class ForHosts(Event):
    """An event that carries only a list of hosts. The `Reporter` method that receives it determines its meaning."""

    hosts: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class Notification(Event):
    """The task has notified handlers on `host`. `handlers` holds their task ids.

    `withdrawn` are handlers that were notified before, and that those of an included role now hide.
    """

    host: str
    handlers: tuple[int, ...]
    withdrawn: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True, kw_only=True)
class Prompt(Event):
    """The user is about to be prompted. `entry` is the unrendered entry of `vars_prompt`."""

    entry: JsonObject


@dataclass(frozen=True, slots=True, kw_only=True)
class Warned(Event):
    """A warning or deprecation.

    `subject` identifies the current task. It is empty if the warning came from outside the scheduler.
    """

    diagnostic: Diagnostic


@dataclass(frozen=True, slots=True)
class PlayOutcome:
    """How a play ended: whether the run continues, and the hosts that failed or became unreachable in it."""

    goes_on: bool
    failed: frozenset[str]
    unreachable: frozenset[str]


@dataclass(frozen=True, slots=True, kw_only=True)
class PlayEnd(Event):
    """A play has ended, with all its batches."""

    outcome: PlayOutcome


class Unmasked:
    """Values that a program needs whole. Masking does not look inside, and no dump of an event shows them."""

    def __init__(self, values: JsonObject) -> None:
        self.values = values


@dataclass(frozen=True, slots=True, kw_only=True)
class RunEnd(Event):
    """The run has ended. `stats` holds the recap's counts by host, and `custom` the values from `set_stats`.

    After an interrupt, `interrupted` holds the tasks that have no result.
    """

    stats: Mapping[str, HostStats]
    custom: JsonObject
    real_custom: Unmasked | None = None  # for callback plugins, which pass it on to later jobs
    interrupted: Sequence[InterruptedTask] = ()


class Reporter(Protocol):
    """Receives the events of one run, in order. Each method does nothing unless a subclass overrides it."""

    def run_started(self, event: RunStart) -> None:
        """Report that the run begins."""

    def play_started(self, play: PlayStart) -> None:
        """Report that a play, or the next batch of a serial play, begins."""

    def no_hosts_matched(self, event: Event) -> None:
        """Report that the play's pattern matched no host."""

    def no_hosts_remaining(self, event: Event) -> None:
        """Report that every host of the play has failed."""

    def task_started(self, task: TaskStart) -> None:
        """Report that a task begins."""

    def host_started(self, event: HostStart) -> None:
        """Report that a host has begun a task."""

    def tasks_running(self, event: Running) -> None:
        """Report which tasks run concurrently."""

    def host_advanced(self, event: HostActivity) -> None:
        """Report how far a running task has come."""

    def command_wrote(self, event: CommandOutput) -> None:
        """Report lines of a running command."""

    def item_ended(self, event: ItemEnd) -> None:
        """Report the result of a loop item or of an `until` attempt."""

    def host_ended(self, event: HostEnd) -> None:
        """Report the result of a task on a host."""

    def job_asked(self, event: JobPoll) -> None:
        """Report the status of an async task."""

    def included(self, event: Include) -> None:
        """Report an include."""

    def meta_acted(self, event: MetaAction) -> None:
        """Report a meta action."""

    def play_ended(self, event: PlayEnd) -> None:
        """Report how a play ended."""

    def caught_up(self) -> None:
        """Flush buffered output, because the next event may take a while."""

    def warned(self, event: Warned) -> None:
        """Report a warning or deprecation. Reporters show identical warnings only once per run."""

    def run_ended(self, event: RunEnd) -> None:
        """Report the recap."""

    # The following events are sent only in runs with callback plugins.

    def playbook_changed(self, event: RunEnd) -> None:
        """Report that one playbook has ended and the next begins. The event holds the recap's counts so far."""

    def prompted(self, event: Prompt) -> None:
        """Report a question of `vars_prompt`."""

    def task_sent(self, event: ForHosts) -> None:
        """Report that a task was handed to the workers of some hosts."""

    def result_withheld(self, event: HostEnd) -> None:
        """A task has ended on a host, but an error ends the run in place of its result. Output shows only the error."""

    def include_resolved(self, event: HostEnd) -> None:
        """Report that an include has been resolved for a host."""

    def notified(self, event: Notification) -> None:
        """Report that handlers were notified."""

    def handlers_flushed(self, event: ForHosts) -> None:
        """Report that hosts have reached the end of `pre_tasks`, `tasks` or `post_tasks`."""


EVENTS = tuple(name for name in vars(Reporter) if not name.startswith("_"))


class Fanout(Reporter):
    """A reporter that forwards every event to several reporters, in order.

    For speed, an event goes only to the reporters that override its method. Each event is first passed through
    `prepare`, which masks secrets.
    """

    def __init__(self, reporters: Sequence[Reporter] = (), prepare: Prepare | None = None) -> None:
        self._reporters, self._prepare = list(reporters), prepare
        self._bind()

    def add(self, *reporters: Reporter) -> None:
        """Append `reporters`."""
        self._reporters += reporters
        self._bind()

    def insert(self, position: int, reporter: Reporter) -> None:
        """Insert `reporter` at `position`."""
        self._reporters.insert(position, reporter)
        self._bind()

    def remove(self, reporter: Reporter) -> None:
        """Send `reporter` no more events."""
        self._reporters.remove(reporter)
        self._bind()

    def warn(self, diagnostic: Diagnostic) -> None:
        """Report a warning that belongs to no play or task."""
        self.warned(Warned(time=time(), diagnostic=diagnostic))

    def _bind(self) -> None:
        """Replace each event method of this instance with a function that calls the reporters that handle the event."""
        for name in EVENTS:
            default_method = getattr(Reporter, name)
            targets = [getattr(r, name) for r in self._reporters if getattr(type(r), name) is not default_method]
            target = targets[0] if len(targets) == 1 else _call_all(targets)
            if targets and self._prepare is not None:
                target = _wrap_with_prepare(target, self._prepare)
            setattr(self, name, target)


def is_output_closed(error: BaseException) -> bool:
    """Whether `error` says that the terminal is gone, or the reader of a pipe."""
    return isinstance(error, OSError) and error.filename is None and error.errno in (errno.EPIPE, errno.EIO)


def _call_all(targets: Sequence[Callable[..., None]]) -> Callable[..., None]:
    def call(*args: Any, **kwargs: Any) -> None:
        failure = None
        for target in targets:
            try:
                target(*args, **kwargs)
            except OSError as error:  # the history must get the event, even if the terminal is gone
                failure = failure or error
        if failure is not None:
            raise failure

    return call


def _wrap_with_prepare(call: Callable[..., None], prepare: Prepare) -> Callable[..., None]:
    def prepare_and_call(*args: Any) -> None:
        call(*map(prepare, args))

    return prepare_and_call
