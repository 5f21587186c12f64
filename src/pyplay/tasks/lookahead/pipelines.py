"""Pipelines: the module calls of one loop, which are sent without waiting for each other and run in order.

A *position* is the place of one item in a pipeline. It is also the hook (see `tasks.gate`) through which the item makes
its module call. It checks that the call may join the pipeline, holds it until the pipeline releases a batch of calls,
and sends it.

A *stamp* is the ctime, size and inode of a local file, which show whether the file has changed. The *Runner* is the
process on the host that runs the calls.
"""

import asyncio
import time
from collections.abc import Awaitable, Callable
from typing import Any

from pyplay.base.blocking import NotAhead
from pyplay.base.diagnostics.errors import PyplayError
from pyplay.language.playbook.action_table import traits_of
from pyplay.tasks.gate import Gate
from pyplay.tasks.lookahead.guard import file_stamp, is_ahead, set_ahead
from pyplay.transport.connection.kinds import LOCAL_KINDS
from pyplay.transport.shipping.module_call import CallHeld, ModuleCall, PipelinePlace, RunnerStale
lazy from pyplay.base.source.shapes import ModuleOptions
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.tasks.hosts.connection_options import Destination
lazy from pyplay.transport.shipping.build import BuiltModule
lazy from pyplay.transport.shipping.client import RunnerClient
lazy from pyplay.transport.shipping.result import CallResult
lazy from pyplay.transport.shipping.session import RunnerSession


class Pipeline:
    """The pipeline for the items of one loop on one host. `number` identifies the pipeline to the Runner."""

    def __init__(self, number: int, task: Task) -> None:
        self.number = number
        self._module = traits_of(task.resolved_action).ahead
        self._destination: Destination | None = None
        self._session: RunnerSession | None = None
        self._held: list[CallPosition] = []
        self.began = time.time_ns()

    def admit(self, module: BuiltModule, destination: Destination) -> None:
        """Raise NotAhead if an early call may not join the pipeline.

        The call must run the task's built-in module. It must also have the same destination as the pipeline's first
        call, and that destination must not be local.
        """
        if self._destination is None:
            self._destination = destination
        if not is_ahead():
            return
        is_local = destination.connection.kind in LOCAL_KINDS  # the next item may read files that this one changes
        if is_local or not module.builtin or module.name != self._module or destination != self._destination:
            raise NotAhead

    def may_send_to(self, session: RunnerSession, *, ahead: bool) -> bool:
        """Whether a call may be sent to `session`. An early call must use the same Runner as the calls before it."""
        if not ahead:
            self._session = session
        return self._session is session

    def close(self) -> None:
        """Send no further call early, because it would overtake one that could not be sent."""
        self._session = None

    def hold(self, position: CallPosition) -> None:
        """Add the call of `position` to the next batch."""
        self._held.append(position)

    async def release(self) -> None:
        """Make the preparations of the held calls together, and then let the calls be sent, in order."""
        held, self._held = self._held, []
        try:
            await asyncio.gather(*(each.preparation() for each in held if each.preparation and self._session))
        except PyplayError:  # each item meets the error again, in its turn
            self.close()
        for each in held:
            each.released.set()


class CallPosition(Gate):
    """One item's position in `pipeline`. `shipping.module_call.PipelinePlace` is the part that is sent to the host.

    An early item may set `preparation`. It is awaited just before the call is sent, and may raise PyplayError.
    """

    def __init__(self, pipeline: Pipeline) -> None:
        self._pipeline = pipeline
        # the stamps of the local files that the call uses; None unless it is sent ahead
        self._stamps: list[list[object]] | None = None
        self.was_sent = False
        self.preparation: Callable[[], Awaitable[None]] | None = None
        self.released, self._held_or_ended = asyncio.Event(), asyncio.Event()

    def begin(self) -> None:
        """Mark the current asyncio task as ahead of its turn until its call is sent."""
        self._stamps = []
        set_ahead(ahead=True)

    def before_call(self, module: BuiltModule, destination: Destination, args: ModuleOptions) -> None:
        """Raise NotAhead unless the call may join the earlier calls of its pipeline."""
        self._pipeline.admit(module, destination)
        if "_source" in args and self._stamps is not None:
            self._stamps.append(file_stamp(str(args["_source"]), self._pipeline.began))

    async def hold(self) -> None:
        """Keep an early call back until its batch is released."""
        if is_ahead():
            self._pipeline.hold(self)
            self._held_or_ended.set()
            await self.released.wait()

    async def call(self, runner: RunnerClient, call: ModuleCall) -> CallResult:
        """Send the call in its pipeline, and return its answer. Raises NotAhead if an early call was not started."""
        ahead = self._stamps is not None  # the first item runs alone, so its calls need not be ordered
        number = self._pipeline.number if ahead else call.options.get("pipeline", 0)
        try:
            return await self._send(runner, call, number, ahead=ahead)
        finally:
            if is_ahead():
                self._pipeline.close()

    async def _send(self, runner: RunnerClient, call: ModuleCall, number: int, *, ahead: bool) -> CallResult:
        refusals = 0
        while self._pipeline.may_send_to(session := await runner.session(), ahead=ahead):
            try:
                answer = session.send(call, PipelinePlace(number, self._stamps))
                self.was_sent = True
                set_ahead(ahead=False)
                return await answer
            except RunnerStale:
                if ahead:
                    break
                refusals += 1
                await runner.replace_stale(session, refusals)
            except CallHeld:
                if ahead:  # otherwise the Runner has ended while the call waited, and `send` will say so
                    break
        raise NotAhead

    async def wait_held(self) -> None:
        """Wait until the call is ready to be sent, or the item has finished without one."""
        await self._held_or_ended.wait()

    def ended(self, _task: asyncio.Task[Any]) -> None:
        """Signal that the item has finished, with or without a call."""
        self._held_or_ended.set()
