"""Look-ahead messages between the controller and its workers."""

from __future__ import annotations

from pyplay.startup.dataclass import dataclass
from pyplay.workers.contract.messages import Round, TaskResult


@dataclass(frozen=True, slots=True)
class RoundAhead(Round):
    """A round that also names the tasks that its hosts will get next, as long as each succeeds.

    The worker looks past a task in `skip_only` only if its conditions skip it. `skip_only` may include `task_id`
    itself. An executor that treats this message as a plain `Round` loses only time.
    """

    ahead: tuple[int, ...] = ()
    skip_only: tuple[int, ...] = ()


@dataclass(frozen=True, slots=True)
class Foretold:
    """Worker to controller, in the same frame as a result: the results of the round's upcoming tasks.

    They answer rounds that the engine has not dispatched yet, so those rounds need not be sent to the worker.
    """

    results: tuple[TaskResult, ...]
