"""The protocol through which the scheduler runs tasks. The forked pool implements it, and tests supply their own."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from typing import Literal, Protocol

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.diagnostics.model import Diagnostic
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.tasks.contract.messages import (
    Activity,
    ItemResult,
    JobReport,
    LoopStart,
    OutputLines,
    Round,
    TaskResult,
)


@dataclass(frozen=True, slots=True)
class Progress:
    """A worker has started a task on a host."""

    host: str
    task_id: int


@dataclass(frozen=True, slots=True)
class Notice:
    """A worker's diagnostic that belongs to no particular task."""

    diagnostic: Diagnostic


@dataclass(frozen=True, slots=True)
class WorkerLost:
    """A worker died and was replaced. `hosts` holds the (host, task id) pairs that will get no result.

    `reason` tells the user how the process ended. The worker's connections are gone, and its modules run to their
    end unobserved. The next task for its hosts goes to the new worker.
    """

    hosts: tuple[tuple[str, int], ...]
    reason: str


StopState = Literal["cancelled", "still running", "may still be running", "finished"]


@dataclass(frozen=True, slots=True)
class StoppedTask:
    """What became of a task whose result the scheduler had not received when the run was interrupted.

    `changed` says whether the task, or one of its loop items, is known to have changed something.

    `begun` counts the items from the first to the last that may have reached the host; a task without a loop has one
    item. It is None if the worker has not said. `items` are the results that arrived after the interrupt.
    """

    host: str
    task_id: int
    state: StopState
    changed: bool = False
    begun: int | None = None
    items: tuple[ItemResult, ...] = ()


class Executor(Protocol):
    """Runs tasks for the scheduler and returns their results. All methods are synchronous and called from one thread.

    A *round* is one task for a set of hosts. Each host of a dispatched round gets exactly one final answer: a
    TaskResult, or an entry in a WorkerLost. Any number of other answers may come
    before it. The answers of different hosts arrive in any order.
    """

    def define(self, tasks: Sequence[Task]) -> None:
        """Register tasks that were created during the run, such as included tasks.

        Call this before dispatching them.
        """
        ...

    def dispatch(self, work: Round) -> None:
        """Start one task on the round's hosts concurrently, without waiting. The scheduler limits hosts in flight."""
        ...

    @property
    def has_answers(self) -> bool:
        """Whether `receive` would return an answer without blocking."""
        ...

    def receive(
        self, timeout: float | None = None
    ) -> Iterable[
        ItemResult | JobReport | Notice | TaskResult | WorkerLost | Progress | Activity | OutputLines | LoopStart
    ]:
        """Wait for an answer, and return all available answers. If `timeout` seconds pass first, return nothing."""
        ...

    def release(self, hosts: Iterable[str]) -> None:
        """Close the connections of hosts that have no play left."""
        ...

    def reset_connection(self, host: str) -> None:
        """Close the host's connections in every worker. The next task reopens them."""
        ...

    def cancel(self) -> Sequence[StoppedTask]:
        """Cancel all running tasks, and return what became of them. They get no result; only `close` may follow."""
        ...

    def close(self) -> None:
        """Stop the workers, and close their connections. Commands that were not cancelled run to their end."""
        ...
