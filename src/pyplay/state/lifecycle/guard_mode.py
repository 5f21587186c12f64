"""The mode of a regular run in a project that has a ledger: it records nothing, but enforces `prevent_destroy`.

A database that an apply has protected must not be removed by `state: absent` just because somebody runs the playbook
without a plan. So each module call that may remove something is first checked by `ledger_guard`.

The ledger, and the code that reads it, are loaded only when a call may remove something.
"""

from collections.abc import Sequence
from functools import partial
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.model import Task
from pyplay.state.lifecycle.regular_mode import RegularMode
from pyplay.state.recording.worker.api import may_destroy, may_manage
from pyplay.tasks.actions.base import Remote
from pyplay.tasks.context import RemoteRequest, TaskContext
from pyplay.tasks.interception import InterceptedRemote
from pyplay.tasks.parts import RemoteCall, SendCall
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskRun
lazy from pyplay.state.lifecycle.ledger_guard import LedgerGuard


class GuardMode(RunMode):
    """Runs the tasks of `playbooks`, and refuses to remove what the ledger protects."""

    def __init__(self, playbooks: Sequence[str]) -> None:
        self._playbooks = playbooks
        self._regular = RegularMode()
        self._guarded: TaskContext | None = None
        self._guard: LedgerGuard | None = None

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return the run of `task` on `host`."""
        if task.lifecycle is None and not may_manage(task.resolved_action):
            return TaskRun(context, task, host, gate)
        if self._guarded is None:  # a worker has one context
            self._guarded = replace(context, remote=partial(self._remote, context))
        return self._regular.task_run(self._guarded, task, host, gate)

    def _remote(self, context: TaskContext, request: RemoteRequest) -> Remote:
        """Return the `Remote` through which an action calls its modules, with the guard in front of each call."""

        async def guard(proceed: SendCall, call: RemoteCall) -> Result:
            if may_destroy(call.args):
                await self._guard_of(context).check(request, call)
            return await proceed(call)

        return cast("Remote", InterceptedRemote(context.remote(request), [guard]))

    def _guard_of(self, context: TaskContext) -> LedgerGuard:
        self._guard = self._guard or LedgerGuard(context, self._playbooks)
        return self._guard
