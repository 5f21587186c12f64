"""`RunMode`, through which a worker starts each task. Plans, applies and recorded runs have modes of their own."""

from collections.abc import Callable
from typing import Any, Protocol

from pyplay.base.config.settings import Settings
from pyplay.language.playbook.model import Task
from pyplay.language.templating.read_hook import Call, read_plainly
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract.messages import Round, TaskResult
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskRun
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.tasks.lookahead.early_answers import EarlyAnswers


class RunnableTask(Protocol):
    """One task on one host, as the worker sees it: a `TaskRun`, or a mode's wrapper around one."""

    def skipped(self) -> TaskResult | None:
        """Return the task's result if it can be told at once that `when` skips it."""
        ...

    async def run(self) -> TaskResult:
        """Run the task. Errors are returned in the result; only cancellation is raised."""
        ...


class RunMode:
    """Decides how a worker runs tasks. This class runs them as they are; `state` has the other modes.

    Each worker has its own copy. That of a plan or an apply has `early_answers`.
    """

    early_answers: EarlyAnswers | None = None

    def read(self, call: Call, compute: Callable[[], Any]) -> Any:
        """Return the result of a lookup, filter or test. See `read_hook.Reader`."""
        return read_plainly(call, compute)

    def begin(self, work: Round) -> None:
        """Called with each request from the scheduler, before its task runs."""

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the run of `task` on `host`. The worker may discard it unfinished and request another."""
        return TaskRun(context, task, host, gate)


REGULAR_MODE = RunMode()


def reads_ahead(settings: Settings, options: RunOptions) -> bool:
    """Whether a plan or an apply contacts hosts before their tasks are reached."""
    return settings.send_ahead and settings.executor == "local" and not options.step
