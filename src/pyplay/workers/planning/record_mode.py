"""The mode in which workers run tasks plainly, and note what they do."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from pyplay.workers.planning.lifecycle.item import RuledItem
from pyplay.workers.planning.recording import NotedTask, RecordedItem
from pyplay.workers.task.mode import PLAIN, RunMode
from pyplay.workers.task.task_run import OPEN, TaskGate, TaskRun

if TYPE_CHECKING:
    from pyplay.playbook.model import Task
    from pyplay.workers.task.context import TaskContext


class RecordMode(RunMode):
    """The mode of a plain run that has a ledger, and of those tasks in any plain run that have lifecycle rules."""

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = OPEN) -> TaskRun:
        """Return the run of `task` on `host`; its result carries notes for the ledger."""
        return NotedTask(context, task, host, gate, partial(RuledItem, mode=PLAIN) if task.lifecycle else RecordedItem)
