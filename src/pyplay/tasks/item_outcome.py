"""The outcome of one loop item, and how the outcomes of a task's items add up."""

from __future__ import annotations

import traceback
from collections.abc import Sequence
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.tasks.actions.base import REQUEST_KEY, group_request
from pyplay.tasks.contract import outcome
lazy from pyplay.base.source.shapes import Result
lazy from pyplay.tasks.contract.messages import IncludeCall, TaskResult


@dataclass(slots=True)
class ItemOutcome:
    """The outcome of one item: its result with Ansible's keys, and its requests to the controller."""

    result: Result
    private: bool = False
    delegate: str | None = None
    delegate_address: str | None = None
    include: IncludeCall | None = None
    notify: tuple[str, ...] = ()
    diff: bool = False
    action: str = ""  # full name of the module, for tasks that name it by a template
    ignore_errors: bool = False
    ignore_unreachable: bool = False
    halts: bool = False  # the failure stops the host, with no rescue, always or handlers
    was_cut_off: bool = False  # a lost connection, a lost Runner or the timeout has ended the item
    was_reported: bool = False  # a stopped run has finished and reported the item
    attachments: Any = None  # what the mode has recorded about the item
    replaced_result: Result | None = None  # the action's own result, if an error in `until` replaced it
    check_mode: bool = False
    touched: Sequence[tuple[str, str]] = ()  # the kind and name of each resource that the item changed

    def fail_condition(self, keyword: str, reason: str) -> None:
        """Fail the item because the condition `keyword` cannot be evaluated. A failed item includes nothing."""
        outcome.fail_condition(self.result, keyword, reason)
        self.include = None


class HaltError(Exception):
    """Raised by middleware inside an attempt to stop the host. `result` says why."""

    def __init__(self, result: Result) -> None:
        self.result = result
        super().__init__(result["msg"])


def unexpected_failure(error: Exception) -> Result:
    """Return the result of a task that raised `error`, which no code expected. Call it while handling `error`."""
    return outcome.failure(f"Task failed: unexpected {type(error).__name__}: {error}", exception=traceback.format_exc())


def merge_outcomes(outcomes: Sequence[ItemOutcome]) -> ItemOutcome:
    """Merge the display and notification fields of `outcomes`. The last delegate is the one shown."""
    delegated = next((item_outcome for item_outcome in reversed(outcomes) if item_outcome.delegate), None)
    return ItemOutcome(
        {},
        private=any(item_outcome.private for item_outcome in outcomes),
        delegate=delegated.delegate if delegated else None,
        delegate_address=delegated.delegate_address if delegated else None,
        notify=tuple(name for item_outcome in outcomes for name in item_outcome.notify),
        diff=any(item_outcome.diff for item_outcome in outcomes),
        halts=any(item_outcome.halts for item_outcome in outcomes),
    )


def touched_resources(host: str, changed: list[ItemOutcome], *, private: bool) -> tuple[tuple[str, str, str], ...]:
    """Return the host, kind and name of each resource of the `changed` items. A `private` task names none."""
    touched = (
        (ended.delegate or host, kind, name)
        for ended in changed
        for kind, name in (ended.touched if ended.touched and not private else [("", "")])
    )
    return tuple(dict.fromkeys(touched))


def with_requests(finished: TaskResult, outcomes: Sequence[ItemOutcome]) -> TaskResult:
    """Return the result with the requests of add_host, group_by and set_stats attached."""
    requests = [(item.result[REQUEST_KEY], item.result) for item in outcomes if REQUEST_KEY in item.result]
    # Requests from results that an error in `until` replaced come last, because the controller pairs the first
    # requests with the items' results.
    requests += [
        (replaced[REQUEST_KEY], replaced)
        for item in outcomes
        if (replaced := item.replaced_result) and REQUEST_KEY in replaced
    ]
    if not requests:
        return finished
    stats = tuple(result["ansible_stats"] for kind, result in requests if kind == "stats" and not result["failed"])
    hosts = tuple(result["add_host"] for kind, result in requests if kind == "add_host")
    groups = tuple(group_request(result) for kind, result in requests if kind == "add_group")
    may_fail = hosts or groups  # the controller may find that the change cannot be made
    ignored = any(item.ignore_errors for item in outcomes) if may_fail else finished.ignored
    return replace(finished, stats=stats, add_hosts=hosts, add_groups=groups, ignored=ignored)
