"""Call an action in the way that its task asks for: plainly, in check mode, or as an async job."""

import asyncio
from collections.abc import Awaitable, Callable, Mapping
from functools import partial
from typing import Any

from pyplay.base.diagnostics.errors import BecomeError
from pyplay.base.source.shapes import Result
from pyplay.tasks.actions.base import NO_JOB_KEY, ActionCall
from pyplay.tasks.actions.registry import action_of
from pyplay.tasks.background import GRACE_SECONDS, JOB_START_SECONDS, Background, start_job, wait_for_job
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import JobReport, JobState
from pyplay.tasks.hand_over import own_action
from pyplay.tasks.predictions import LACKS, unpredictable_message
lazy from pyplay.tasks.context import TaskContext

_CORE_GRACE_SECONDS = 60.0


class ActionRunner:
    """Runs the action of one attempt.

    `private` is the value of no_log. `expects_failure` tells whether the task's `failed_when` accepts a failed result.
    """

    def __init__(
        self,
        context: TaskContext,
        background: Background | None,
        expects_failure: Callable[[Result], Awaitable[bool]],
        *,
        private: bool,
    ) -> None:
        self._context, self._background = context, background
        self._expects_failure, self._private = expects_failure, private

    async def run(self, call: ActionCall) -> Result:
        """Run the action and return its raw result. For an async task with `poll`, wait for the job."""
        action = self._run_in_check_mode if call.check_mode else action_of(call.task.resolved_action)
        background = self._background
        if background is None:
            return await action(call)
        clock = asyncio.get_running_loop().time
        began = clock()
        answer = await start_job(action(call), background.seconds + JOB_START_SECONDS)
        if not answer.pop(NO_JOB_KEY, False) and background.poll and not answer.get("failed"):
            # A poll costs about as much as the start. Through ansible-core, it may also need a new login.
            is_handed_over = own_action(call.task) != call.task.resolved_action
            grace = (_CORE_GRACE_SECONDS if is_handed_over else GRACE_SECONDS) + 2 * (clock() - began)
            report = partial(self._report_job, call)
            answer = await wait_for_job(call.remote, answer, background, self._context.sleep, report, grace=grace)
        return answer

    async def _run_in_check_mode(self, call: ActionCall) -> Result:
        """Run the action in check mode, allowing for objects that earlier tasks would have created."""
        module, predictions = call.task.resolved_action, self._context.predictions
        target = call.delegate or call.host
        try:
            answer = await action_of(module)(call)
        except BecomeError as error:
            if not (error.no_such_user and predictions.may_exist(target, "user", error.user)):
                raise
            answer = {"skipped": True, "msg": unpredictable_message("user", error.user)}
        if LACKS in answer and await self._expects_failure(answer):
            del answer[LACKS]
        return predictions.adjust_result(target, module, call.args, answer)

    def _report_job(self, call: ActionCall, state: JobState, status: Mapping[str, Any]) -> None:
        """Report the status of the async job to the controller."""
        self._context.emit(
            JobReport(
                host=call.host,
                task_id=call.task.id,
                state=state,
                job="None" if self._private else str(status.get("ansible_job_id")),
                started=bool(status.get("started")),
                finished=bool(status.get("finished")),
                result=None if self._private else outcome.add_standard_keys(dict(status)),
            )
        )
