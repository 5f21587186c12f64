"""The module calls and `raw` commands that a worker has under way, so that it can stop them and say how that went.

A call is *open* from just before it is sent until its item has taken the answer. A call that was sent ahead can
therefore have finished on the host and still be open.
"""

import asyncio
from collections.abc import Awaitable, Collection, Generator, Sequence
from contextlib import contextmanager, nullcontext, suppress

from pyplay.base.diagnostics.errors import HostUnreachable, PyplayError
from pyplay.tasks.contract.executor import StoppedTask, StopState
from pyplay.transport.shipping.call_status import CallState, CallStatus, with_running_command
from pyplay.transport.shipping.result import parse_result
lazy from pyplay.tasks.hosts.silence import SilenceWatch

TaskKey = tuple[str, int]  # host and task id

STOP_SECONDS = 3.0
"""How long an interrupt waits for cancelled commands to end."""


class OpenCalls:
    """The open calls of one worker. `watch` is told of each."""

    def __init__(self, watch: SilenceWatch | None = None) -> None:
        self._watch = watch
        self._open: dict[int, tuple[TaskKey, CallStatus]] = {}  # by the id of the status
        self._jobs: dict[str, int] = {}  # the last task that started an async job on each host
        self._detached = self._interrupted = False

    @contextmanager
    def tracking(self, host: str, task_id: int, status: CallStatus) -> Generator[None]:
        """Within the block, the call with this `status` is open.

        After an interrupt, a call that has yet to start is cancelled here. It may belong to a loop item or a file of a
        tree, which learns that its task is cancelled only a moment later.
        """
        if self._interrupted and status.state is CallState.NOT_STARTED:
            raise asyncio.CancelledError
        self._open[id(status)] = (host, task_id), status
        try:
            with self._watch.waiting(host, status) if self._watch else nullcontext():
                yield
        finally:
            del self._open[id(status)]

    def note_job(self, host: str, task_id: int) -> None:
        """Record that a task starts an async job, which no interrupt stops."""
        self._jobs[host] = task_id

    async def command[T](self, host: str, task_id: int, output: asyncio.Future[T]) -> T:
        """Wait for the `output` of a command that runs without a Runner.

        Such a command would die at its next write if nobody read it. After `detach`, cancelling therefore waits for it.
        """
        try:
            with self.tracking(host, task_id, CallStatus(CallState.SENT)):
                return await asyncio.shield(output)
        except HostUnreachable as error:
            raise with_running_command(error) from error
        except asyncio.CancelledError:
            if not self._detached:
                output.cancel()
            await asyncio.gather(output, return_exceptions=True)
            raise

    def detach(self) -> None:
        """Let the running commands run to their end, even if their tasks are cancelled, and start no other."""
        self._detached = True
        for _, status in self._open.values():
            if status.session is not None:
                status.session.detach()

    def interrupt(self, running: Collection[TaskKey]) -> Awaitable[Sequence[StoppedTask]]:
        """Cancel the open calls at once. The result says what became of their tasks, and of the `running` tasks."""
        self._interrupted = True
        calls: dict[TaskKey, list[CallStatus]] = {key: [] for key in running}
        for key, status in self._open.values():
            calls.setdefault(key, []).append(status)
        answers = [status.session.interrupt() for _, status in self._open.values() if status.session is not None]
        return self._outcomes(calls, set(running), answers)

    async def _outcomes(
        self, calls: dict[TaskKey, list[CallStatus]], running: set[TaskKey], answers: Sequence[asyncio.Event]
    ) -> list[StoppedTask]:
        with suppress(TimeoutError):
            async with asyncio.timeout(STOP_SECONDS):
                for answer in answers:
                    await answer.wait()
        tasks: list[StoppedTask] = []
        for (host, task_id), statuses in calls.items():
            states = {status.state for status in statuses} - {CallState.NOT_STARTED}
            if self._jobs.get(host) == task_id:
                states.add(CallState.SENT)
            if (host, task_id) in running:
                states.add(CallState.CANCELLED)  # even if its call has finished, the rest of the task does not run
            if states:
                tasks.append(StoppedTask(host, task_id, _stop_state(states), any(map(_has_changed, statuses))))
        return tasks


def _stop_state(states: Collection[CallState]) -> StopState:
    """Return the state of a task whose calls are in `states`."""
    if CallState.SENT in states:
        return "may still be running"
    if CallState.RUNNING in states:
        return "still running"
    return "cancelled" if CallState.CANCELLED in states else "finished"


def _has_changed(status: CallStatus) -> bool:
    try:
        return status.result is not None and parse_result(status.result).get("changed") is True
    except PyplayError:
        return False
