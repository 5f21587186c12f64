"""Report the items of a task, and know how far those have got that are not reported yet.

A stopped run depends on this: `resume` may repeat an item by itself only if none of its calls has left for the host.
"""

from __future__ import annotations

from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.action_table import traits_of
from pyplay.tasks.contract.messages import ItemResult
from pyplay.transport.shipping.call_status import CallState, CallStatus
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.tasks.context import TaskContext
lazy from pyplay.tasks.item_outcome import ItemOutcome


@dataclass(slots=True, eq=False)
class _OpenItem:
    """An item that has begun and is not reported yet. Several are open if items are sent ahead or run at once."""

    variables: Variables
    sent: list[CallStatus]


class ItemProgress:
    """The progress of one task on one host."""

    def __init__(self, context: TaskContext, task: Task, host: str) -> None:
        self._context, self._task, self._host = context, task, host
        self._reported = 0
        self._open: list[_OpenItem] = []

    def begin(self, item_vars: Variables, sent: list[CallStatus]) -> None:
        """Note that an item begins, or begins again. It will add its calls to `sent`."""
        if item := self._find(item_vars):
            item.sent = sent
        else:
            self._open.append(_OpenItem(item_vars, sent))

    def _find(self, item_vars: Variables) -> _OpenItem | None:
        return next((item for item in self._open if item.variables is item_vars), None)  # two items may be equal

    def retry(self, item_vars: Variables, attempt: ItemOutcome) -> None:
        """Report an `attempt` that will be repeated."""
        self._emit(attempt, item_vars.get(str(item_vars.get("ansible_loop_var"))), retry=True)

    def end(self, item_vars: Variables, ended: ItemOutcome, label: Any, *, is_live: bool) -> None:
        """Note that the next item of the loop has ended, and report it if the loop `is_live`."""
        if item := self._find(item_vars):
            self._open.remove(item)
        if ended.include is None and is_live and not ended.was_reported:
            self._emit(ended, label, sent=item.sent if item else [])
        self._reported += 1

    def end_out_of_turn(self, position: int, item_vars: Variables, ended: ItemOutcome) -> None:
        """Report the item at `position`, which has ended before an earlier one. It stays open, to count as begun."""
        if (item := self._find(item_vars)) and not ended.was_reported:
            self._emit(ended, None, sent=item.sent, position=position)

    def is_in_doubt(self, ended: ItemOutcome) -> bool:
        """Whether it is unknown how far an unreported item has got, in a task that has `ended` like this."""
        return any(_is_in_doubt(ended, item.sent) for item in self._open)

    def uncommitted(self) -> dict[str, bool] | None:
        """Return `TaskResult.uncommitted` for the unreported items."""
        return _uncommitted([status for item in self._open for status in item.sent])

    def count_begun(self) -> int:
        """Return how many items there are up to the last one that may have had an effect."""
        is_one_call = traits_of(self._task.resolved_action).ahead  # other actions may also work on the controller
        begun = [number for number, item in enumerate(self._open, 1) if not is_one_call or _has_left(item.sent)]
        return self._reported + max(begun, default=0)

    def _emit(
        self,
        ended: ItemOutcome,
        label: Any,
        *,
        retry: bool = False,
        sent: list[CallStatus] | None = None,
        position: int | None = None,
    ) -> None:
        self._context.emit(
            ItemResult(
                host=self._host,
                task_id=self._task.id,
                result=ended.result,
                label=label,
                retry=retry,
                delegate=ended.delegate,
                delegate_address=ended.delegate_address,
                private=ended.private,
                ignored=bool(ended.result["failed"]) and not retry and ended.ignore_errors,
                diff=ended.diff,
                action=ended.action,
                index=self._reported if position is None else position,
                in_doubt=sent is not None and _is_in_doubt(ended, sent),
                uncommitted=_uncommitted(sent or []),
            )
        )


def _uncommitted(sent: list[CallStatus]) -> dict[str, bool] | None:
    return {session: is_left for status in sent for session, is_left in (status.uncommitted or {}).items()} or None


def _is_in_doubt(ended: ItemOutcome, sent: list[CallStatus]) -> bool:
    """Whether it is unknown how far the calls of an item have got."""
    return _has_left(sent) if ended.was_cut_off else any(status.state is CallState.BROKEN_OFF for status in sent)


def _has_left(sent: list[CallStatus]) -> bool:
    """Whether one of these calls has left for the host, and is not known to have been refused there."""
    return any(status.state is not CallState.NOT_STARTED for status in sent)
