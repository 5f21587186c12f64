"""The worker's entry point to look-ahead. Without it, tasks produce the same results, only more slowly."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.workers.lookahead.guard import NotAhead, at_once, counted_ahead
from pyplay.workers.lookahead.items import LoopGate
from pyplay.workers.lookahead.messages import Foretold, RoundAhead
from pyplay.workers.lookahead.rules import may_be_done_at_once, may_be_foreseen
from pyplay.workers.lookahead.tasks import TaskLookAhead

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from pyplay.playbook.model import Task
    from pyplay.workers.contract.messages import Round, TaskResult
    from pyplay.workers.task.context import TaskContext
    from pyplay.workers.task.task_run import RunMode


class LookAhead:
    """The look-ahead state of one worker. `gate` is for the tasks that the worker runs itself."""

    def __init__(self, context: TaskContext, tasks: Mapping[int, Task], mode: RunMode) -> None:
        self._context, self._tasks, self._mode = context, tasks, mode
        self.gate = LoopGate(context.settings)
        self._stretches: dict[str, TaskLookAhead] = {}
        self._computing: dict[Task, bool] = {}

    def takes(self, work: Round, host: str) -> bool:
        """Whether the round must go through `run`: it names later tasks, or its task may be under way already."""
        return host in self._stretches or (isinstance(work, RoundAhead) and bool(work.ahead))

    async def run(self, work: Round, host: str) -> Sequence[TaskResult | Foretold]:
        """Return the result of the round's task on `host`, followed by any foretold results."""
        stretch = self._stretches.get(host)
        if stretch is None:
            stretch = self._stretches[host] = TaskLookAhead(self._context, host, self.gate, self._mode)
        ahead, skip_only = (work.ahead, work.skip_only) if isinstance(work, RoundAhead) else ((), ())
        result, *later = await stretch.run(
            self._tasks[work.task_id], [self._tasks[number] for number in ahead], skip_only
        )
        return (result, Foretold(tuple(later))) if later else (result,)

    def at_once(self, work: Round, host: str) -> TaskResult | None:
        """Return the result of a task that is skipped or only computes, without a coroutine; None for other tasks."""
        task = self._tasks[work.task_id]
        if not may_be_foreseen(task) or self.takes(work, host):
            return None
        try:
            run = self._mode.task_run(self._context, task, host)
            result = run.skipped()
            if result is None and self._computes(task):
                with counted_ahead():  # a lookup may block
                    result = at_once(run.run())
        except (AuthorError, NotAhead):
            return None
        return result

    def release(self, hosts: Iterable[str]) -> None:
        """Forget hosts that have no play left."""
        for host in hosts:
            self._stretches.pop(host, None)

    def cancel(self) -> None:
        """Stop everything that is ahead of its turn."""
        for stretch in self._stretches.values():
            stretch.end()

    def _computes(self, task: Task) -> bool:
        only_computes = self._computing.get(task)
        if only_computes is None:
            only_computes = self._computing[task] = may_be_done_at_once(task, self._context.settings)
        return only_computes
