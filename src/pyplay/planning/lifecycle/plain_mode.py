"""The mode in which workers run tasks when there is neither a plan nor a ledger.

A task may still have a `lifecycle` keyword, such as a precondition. That needs the code that records module calls,
which is slow to import. So only such a task is handed to `record_mode`, and all others run directly.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskRun

if TYPE_CHECKING:
    from pyplay.language.playbook.model import Task
    from pyplay.tasks.context import TaskContext


class PlainMode(RunMode):
    """Runs tasks with their lifecycle rules."""

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the run of `task` on `host`."""
        if task.lifecycle is not None:
            from pyplay.planning.lifecycle.record_mode import RecordMode  # noqa: PLC0415

            return RecordMode(None).task_run(context, task, host, gate)
        return TaskRun(context, task, host, gate)
