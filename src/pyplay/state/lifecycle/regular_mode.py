"""The mode in which workers run tasks without a plan.

A task is recorded only if it has a `lifecycle` keyword, or under the setting `ledger = always`. The code for that is
slow to import, so all other tasks run directly.
"""

from pyplay.language.playbook.model import Task
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract.messages import Round
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskRun
lazy from pyplay.state.lifecycle.item_rules import with_rules
lazy from pyplay.state.recording.worker.api import LedgerView


class RegularMode(RunMode):
    """Runs tasks with their lifecycle rules. With a `ledger_view`, their results carry the updates for the ledger."""

    def __init__(self, ledger_view: LedgerView | None = None) -> None:
        self._ledger_view = ledger_view

    def begin(self, work: Round) -> None:
        """Let the hosts of `work` read the ledger together."""
        if self._ledger_view is not None:
            self._ledger_view.reads.begin(work.hosts)

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the run of `task` on `host`."""
        run = TaskRun(context, task, host, gate)
        if task.lifecycle is None and self._ledger_view is None:
            return run
        return with_rules(run, self._ledger_view)
