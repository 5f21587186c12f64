"""Messages between the controller and its workers: plain serialisable data.

A `Round` says "these hosts run this task now, reading the store at this position". Workers answer with `ItemResult`s
as loop items end and one `TaskResult` per host. The forked pool is the first executor that carries them.
"""

from __future__ import annotations

from dataclasses import field
from enum import Enum
from typing import TYPE_CHECKING, Any

from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plan.model import Step
    from pyplay.plan.reports import Notes


@dataclass(frozen=True, slots=True)
class Round:
    """One task for some hosts. `position` is the length of the store's log that the hosts may see."""

    task_id: int
    hosts: tuple[str, ...]
    position: int


@dataclass(frozen=True, slots=True, kw_only=True)
class ItemResult:
    """The end of a loop item, or of an `until` attempt.

    For an attempt, `retry` is true and the result has `attempts`.
    """

    host: str
    task_id: int
    result: Mapping[str, Any]
    label: Any = None
    retry: bool = False
    delegate: str | None = None
    delegate_address: str | None = None
    private: bool = False  # no_log: reporters must not show item and result
    ignored: bool = False
    diff: bool = False  # show result's diff
    action: str = ""  # full name of the module that ran; empty: the task's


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
    result: Mapping[str, Any] | None = None  # the job's status; None under no_log


@dataclass(slots=True, kw_only=True)
class IncludeCall:
    """An include requested by one host: one per loop item whose `when` held.

    `args` are the templated arguments of include_tasks / include_role, `item_vars` the loop's variables for this item.
    `apply` is the rendered `apply`, if it differs from the written one.
    """

    args: dict[str, Any]
    item_vars: dict[str, Any] = field(default_factory=dict[str, Any])
    vars: dict[str, Any] = field(default_factory=dict[str, Any])
    apply: dict[str, Any] | None = None


@dataclass(frozen=True, slots=True, kw_only=True)
class TaskResult:
    """How one task ended on one host.

    `result` is what `register` stores, with Ansible's keys (changed, failed, skipped, unreachable, msg, results …).
    `failed` and `changed` already reflect failed_when and changed_when.

    `ignored` says that ignore_errors (or ignore_unreachable) covers the failure. For add_host and group_by it is set in
    advance, because only the controller detects their failures.

    `store` holds values for the variable store, by layer: `facts`, `set_facts` and `include_vars`. Each layer is
    {host: {name: value}}, because delegate_facts may name another host. `notify` are the rendered notifications of a
    changed task. `private` is no_log: reporters must not show the result.
    """

    host: str
    task_id: int
    result: Mapping[str, Any]
    failed: bool = False
    changed: bool = False
    skipped: bool = False
    unreachable: bool = False
    ignored: bool = False
    private: bool = False
    name: str = ""  # the task's name, rendered
    register: str | None = None
    projected: dict[str, Any] | None = None  # the variables computed by a `register` mapping
    delegate: str | None = None  # inventory name of the delegate, where one was used
    delegate_address: str | None = None  # its ansible_host, if it has one
    store: dict[str, dict[str, dict[str, Any]]] = field(default_factory=dict[str, dict[str, dict[str, Any]]])
    notify: tuple[str, ...] = ()
    includes: tuple[IncludeCall, ...] = ()
    add_hosts: tuple[dict[str, Any], ...] = ()
    add_groups: tuple[dict[str, Any], ...] = ()
    stats: tuple[dict[str, Any], ...] = ()  # set_stats calls
    any_errors_fatal: bool = False
    debugger: Any = None
    looped: bool = False
    label: Any = None
    diff: bool = False  # show result's diff
    action: str = ""  # full name of the module that ran; empty: the task's
    upstream: str = ""  # the name of the task whose failure skipped this one, under the graph strategy
    halts: bool = False  # the failure ends the host's run: no rescue, always or handler follows
    steps: tuple[Step, ...] = ()  # what was planned or applied; a plain run has none
    notes: Notes | None = None  # for the ledger

    def without_requests(self) -> TaskResult:
        """Return a copy without the values that only the engine acts on."""
        return replace(
            self, store={}, projected=None, includes=(), add_hosts=(), add_groups=(), stats=(), steps=(), notes=None
        )
