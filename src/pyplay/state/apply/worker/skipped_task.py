"""Run a task for a host that `--skip-unchanged` skips: give it the variables that it had in the plan, and nothing else.

See `predict.controller.host_dependencies`.
"""

from functools import partial

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.model import Task
from pyplay.state.plan.model.values import to_stored
from pyplay.state.recording.worker.api import ItemRecorder, RecordedTask, contacts_host
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract import outcome
from pyplay.tasks.parts import ItemParts, RunAction, RunAttempts
from pyplay.tasks.task_run import TaskRun
lazy from pyplay.state.plan.model.approvals import Approvals
lazy from pyplay.tasks.run_mode import RunnableTask


def skipped_task(context: TaskContext, task: Task, host: str, approvals: Approvals) -> RunnableTask:
    """Return the run of `task` for the skipped `host`. `approvals` has all its planned steps."""
    skipped = approvals.host(host).skipped
    if skipped is None or task.address not in skipped.replayed:
        never_runs = replace(task, when=(False,), loop=None, loop_with=None, register=None)
        return TaskRun(context, never_runs, host)
    return _ReplayedTask(TaskRun(context, replace(task, notify=()), host), None, partial(_replaying_parts, approvals))


class _ReplayedTask(RecordedTask):
    is_live = False  # its loop neither pauses nor reports its items


def _replaying_parts(approvals: Approvals, recorder: ItemRecorder) -> ItemParts:
    """Return the hooks that answer an item from the plan, without retries."""
    item = recorder.item

    async def attempt_once(proceed: RunAttempts, _attempts: int) -> Result:
        return await proceed(1)

    async def answer(proceed: RunAction, call: ActionCall) -> Result:
        for step in approvals.own_steps(item.host, item.task.address, recorder.position):
            item.unexpected_facts.update(step.unexpected_facts)
            return to_stored(step.answer or step.result)
        if contacts_host(call.task):
            return outcome.failure("the plan has no result of this task; apply without --skip-unchanged")
        return await proceed(call)

    return ItemParts(around_attempts=(attempt_once,), around_action=(answer,))
