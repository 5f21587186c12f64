"""Look-ahead messages between the controller and its workers."""

from __future__ import annotations

from pyplay.startup.dataclass import dataclass
from pyplay.workers.contract.messages import Round, TaskResult


@dataclass(frozen=True, slots=True)
class RoundAhead(Round):
    """A round that also lists, in `ahead`, the ids of the tasks that its hosts will run next if each succeeds.

    The tasks in `skip_only` are never sent early, and the worker continues past one only if its `when` is false.
    `skip_only` may include `task_id` itself. Treating this message as a plain `Round` is correct, only slower.
    """

    ahead: tuple[int, ...] = ()
    skip_only: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class EarlyResults:
    """Worker to controller, in the same frame as a result: the results of the round's upcoming tasks.

    They answer rounds that the engine has not dispatched yet, so those rounds need not be sent to the worker.
    """

    results: tuple[TaskResult, ...]
