"""The messages that the scheduler and the workers exchange. All are plain, serialisable data.

The scheduler sends a `Round` to make some hosts run a task. A worker answers with an `ItemResult` for each finished
loop item, and then one `TaskResult` per host.

Checkpoints store results by the names of their fields. A field keeps its name, and a new one has a default.
"""

from __future__ import annotations

from dataclasses import field
from enum import Enum
from typing import Any, Literal

from pyplay.base.dataclass import dataclass, replace
lazy from pyplay.base.source.shapes import JsonObject, ResultView


@dataclass(frozen=True, slots=True)
class Round:
    """A request to run one task on some hosts.

    Workers learn of variable changes by reading a log that the controller writes. `position` says how far to read it,
    so that all hosts of the round see the same values.
    """

    task_id: int
    hosts: tuple[str, ...]
    position: int


@dataclass(frozen=True, slots=True)
class HeldRound(Round):
    """A round that brings its own `RunMode`, for workers that were started for something else.

    The machines in `held` refuse new logins, so calls go to the Runners that are open.
    """

    mode: Any
    held: frozenset[str]


@dataclass(frozen=True, slots=True)
class LoginRound(Round):
    """A request to log in to the hosts as the task will, without running it. It gets no answer."""


@dataclass(frozen=True, slots=True)
class LoopStart:
    """The `loop_progress.digest` of each item of a loop that is about to run. It precedes the loop's results."""

    host: str
    task_id: int
    digests: tuple[str, ...]


@dataclass(frozen=True, slots=True, kw_only=True)
class ItemResult:
    """The result of one loop item, or of an `until` attempt that will be retried.

    For an attempt, `retry` is true and the result has the key `attempts`.
    """

    host: str
    task_id: int
    result: ResultView
    label: Any = None
    retry: bool = False
    delegate: str | None = None
    delegate_address: str | None = None
    private: bool = False  # no_log: reporters must not show item and result
    ignored: bool = False
    diff: bool = False  # whether to show the result's diff
    action: str = ""  # the full name of the module that ran; if empty, use the task's action
    index: int = 0  # the item's position in its loop
    in_doubt: bool = False  # it was sent to the host, and its answer has not come
    uncommitted: dict[str, bool] | None = None  # see `TaskResult`


class JobState(Enum):
    """The state of an async job: running, finished or failed."""

    POLL = "poll"
    OK = "ok"
    FAILED = "failed"


@dataclass(frozen=True, slots=True, kw_only=True)
class JobReport:
    """The result of polling an async task. `job` is the job id, or "None" under no_log."""

    host: str
    task_id: int
    state: JobState
    job: str
    started: bool = True
    finished: bool = False
    result: ResultView | None = None  # the job's status; None under no_log


ActivityKind = Literal["items", "sent", "received", "silent"]


@dataclass(frozen=True, slots=True)
class Activity:
    """How far a running task has come, for the live view. It is sent only if `RunOptions.reports_activity` is set.

    Depending on `kind`, `done` counts loop items, the bytes of a transfer, or the seconds for which the host has not
    answered. A `done` of 0 withdraws the report. `total` is 0 if it is unknown.
    """

    host: str
    task_id: int
    kind: ActivityKind
    done: int
    total: int = 0


@dataclass(frozen=True, slots=True)
class OutputLines:
    """Whole lines that a running command has written, for `--live`. `text` does not end with a line break."""

    host: str
    task_id: int
    text: str
    is_stderr: bool


@dataclass(slots=True, kw_only=True)
class IncludeCall:
    """An include that one host requests. A loop produces one call for each item whose `when` is true.

    Attributes:
        args: The rendered arguments of include_tasks or include_role.
        item_vars: The loop variables of this item.
        apply: The rendered `apply` option, if it differs from the one in the playbook.
    """

    args: dict[str, Any]
    item_vars: dict[str, Any] = field(default_factory=dict[str, Any])
    vars: dict[str, Any] = field(default_factory=dict[str, Any])
    apply: dict[str, Any] | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class FileChange:
    """A file that changed on `host` while a task ran there.

    Attributes:
        detail: A link's target, or the old and new owner, group or mode.
        diff: The old and new text, in the form of a result's `diff`, if they may be shown.
        is_secret: Whether the task has `no_log` or uses a secret, which the file may now contain.
    """

    host: str
    path: str
    change: Literal["created", "changed", "deleted"]
    detail: str = ""
    diff: JsonObject | None = None
    is_secret: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskResult:
    """The result of one task on one host.

    Attributes:
        result: The value that `register` stores, with Ansible's keys (changed, failed, skipped, msg, results …).
        failed: Whether the task failed, after `failed_when`.
        changed: Whether the task changed something, after `changed_when`.
        ignored: Whether `ignore_errors` or `ignore_unreachable` covers the failure. For add_host and group_by it is set
            even without a failure, because the failure of those tasks is detected later, in the controller.
        private: Whether `no_log` is set, so that reporters must not show the result.
        store: New variables, as {layer: {host: {name: value}}}. The layers are `facts`, `set_facts` and `include_vars`.
            With `delegate_facts`, the host is the delegate.
        notify: The rendered names of the handlers to notify, if the task changed something.
        began: When the worker took up the task, in seconds since the epoch, or 0 if that is unknown.
        touched: The host, kind and name of each resource that the task changed. Kind and name are empty if they are
            unknown or private.
        files: In an apply, the files in the watched directories that changed while the task ran.
        in_doubt: Whether the task was sent to the host, and its answer has not come. In a loop, this is about the items
            that have no `ItemResult`.
        rescued: Whether a `rescue` handles the failure. The scheduler sets it.
        retried: Whether the failure leads to another attempt of a block, and so counts as none. It is `rescued`, too.
        uncommitted: By session with a network device, whether the task has left something there that ends with the
            session, such as a lock. False means that nothing of earlier tasks is left either.
    """

    host: str
    task_id: int
    result: ResultView
    failed: bool = False
    changed: bool = False
    skipped: bool = False
    unreachable: bool = False
    ignored: bool = False
    private: bool = False
    name: str = ""  # the task's name, rendered
    register: str | None = None
    register_vars: dict[str, Any] | None = None  # the variables computed by a `register` mapping
    delegate: str | None = None  # the inventory name of the delegate, if the task was delegated
    delegate_address: str | None = None  # the delegate's ansible_host, if it has one
    store: dict[str, dict[str, dict[str, Any]]] = field(default_factory=dict[str, dict[str, dict[str, Any]]])
    notify: tuple[str, ...] = ()
    includes: tuple[IncludeCall, ...] = ()
    add_hosts: tuple[JsonObject, ...] = ()
    add_groups: tuple[JsonObject, ...] = ()
    stats: tuple[dict[str, Any], ...] = ()  # set_stats calls
    any_errors_fatal: bool = False
    debugger: object = None
    looped: bool = False
    label: Any = None
    diff: bool = False  # whether to show the result's diff
    action: str = ""  # the full name of the module that ran; if empty, use the task's action
    upstream: str = ""  # the name of the task whose failure skipped this one, under the graph strategy
    halts: bool = False  # the failure ends the host's run: no rescue or handler follows; see `runs_always`
    attachments: Any = None  # what the workers' mode sends to its observers in the controller
    began: float = field(default=0.0, compare=False)
    ended: float = field(default=0.0, compare=False)
    touched: tuple[tuple[str, str, str], ...] = ()
    files: tuple[FileChange, ...] = ()
    check_mode: bool = False  # whether every item that reports a change ran in check mode
    in_doubt: bool = False
    rescued: bool = False
    retried: bool = False
    uncommitted: dict[str, bool] | None = None

    def without_requests(self) -> TaskResult:
        """Return a copy without the values that only the scheduler acts on."""
        return replace(
            self, store={}, register_vars=None, includes=(), add_hosts=(), add_groups=(), stats=(), attachments=None
        )
