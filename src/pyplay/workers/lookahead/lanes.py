"""Lanes: calls that are sent together and that the host runs one after another. Each call has a turn in its lane."""

from __future__ import annotations

import asyncio
import time
from abc import ABC, abstractmethod
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.connection.kinds import LOCAL_KINDS
from pyplay.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.playbook.action_table import traits_of
from pyplay.startup.late_modules import late_modules
from pyplay.workers.lookahead.guard import NotAhead, count_ahead, is_ahead, stamp
from pyplay.workers.task.gate import Gate

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.playbook.model import Task
    from pyplay.shipping.build import BuiltModule
    from pyplay.shipping.client import RunnerClient
    from pyplay.shipping.result import CallResult
    from pyplay.shipping.session import ModuleCall, RunnerSession
    from pyplay.workers.hosts.connection_options import Destination

with late_modules("pyplay.shipping.session"):
    from pyplay.shipping import session as runner_session


class CallTurn(Gate, ABC):
    """The gate of a task or an item whose call has a place in a lane; see `shipping.session.LanePlace`."""

    @property
    @abstractmethod
    def lane(self) -> int:
        """The number of the lane, 0 for none."""

    @property
    @abstractmethod
    def group(self) -> int:
        """The number of its task."""

    @property
    @abstractmethod
    def follows(self) -> list[list[object]] | None:
        """The stamps of the local files that the call uses, or None if it is not sent ahead."""

    @abstractmethod
    def admit(self, module: BuiltModule, destination: Destination) -> None:
        """Raise NotAhead unless the call may join the earlier calls of its lane."""

    @abstractmethod
    def made_of(self, path: str) -> None:
        """Record the stamp of a local file. Raises NotAhead if it changed recently."""

    @abstractmethod
    def goes(self, way: RunnerSession) -> bool:
        """Whether the call may go to the Runner `way`, which must be the one that got the earlier calls."""

    @abstractmethod
    def sent(self) -> None:
        """Allow the next call of the lane to be sent."""

    @abstractmethod
    def withdrawn(self) -> None:
        """Make the next call wait: this one must be sent again, to another Runner."""

    @abstractmethod
    async def due(self) -> None:
        """Wait until the engine has dispatched the task."""

    def withhold_secrets(self, call: ModuleCall) -> None:
        """Raise NotAhead if `call` holds a secret, and an earlier task may still fail."""

    def before_call(self, module: BuiltModule, destination: Destination, args: Mapping[str, Any]) -> None:
        """Raise NotAhead unless the call may join the earlier calls of its lane."""
        self.admit(module, destination)
        if "_source" in args:
            self.made_of(str(args["_source"]))

    async def call(self, runner: RunnerClient, call: ModuleCall) -> CallResult:
        """Send the call in its lane, and keep its answer until it is due. Raises NotAhead if it was not started."""
        self.withhold_secrets(call)
        try:
            answer = await self._send(runner, call)
        except runner_session.CallHeld:
            raise NotAhead from None
        except (HostUnreachable, RunnerError):
            await self.due()
            raise
        await self.due()
        return answer

    async def _send(self, runner: RunnerClient, call: ModuleCall) -> CallResult:
        place = runner_session.LanePlace(self.lane, self.group, self.follows)
        refusals = 0
        while self.goes(way := await runner.session()):
            try:
                answer = way.send(call, place)
                self.sent()
                return await answer
            except runner_session.RunnerStale:
                self.withdrawn()
                if place.follows is not None:
                    break
                refusals += 1
                await runner.replace_stale(way, refusals)
        raise NotAhead


class ItemTurns(Protocol):
    """Assigns turns to one loop's items. Implemented by a dedicated `Lane`, and by the turn of a task in a stretch."""

    @property
    def opens(self) -> bool:
        """Whether the first call must finish before others are sent."""
        ...

    def item_turn(self) -> ItemTurn:
        """Return the turn for the loop's next item."""
        ...

    def items_sent(self, *, whole: bool) -> None:
        """Signal that sending has ended. If `whole`, all items were sent; otherwise one must wait until it is due.

        Raises NotAhead if the whole task should be restarted instead.
        """
        ...

    async def due(self) -> None:
        """Wait until the engine has dispatched the task."""
        ...


class Lane:
    """The items of one loop on one host that were sent ahead. `number` tells the Runner which calls belong together."""

    def __init__(self, number: int, task: Task) -> None:
        self.number = number
        self._module = traits_of(task.resolved_action).ahead
        self._destination: Destination | None = None
        self._way: RunnerSession | None = None
        self.began = time.time_ns()

    @property
    def opens(self) -> bool:
        """Always true: the first call opens the connection and discovers the interpreter."""
        return True

    def item_turn(self) -> ItemTurn:
        """Return the turn for the loop's next item."""
        return _LaneItem(self)

    def items_sent(self, *, whole: bool) -> None:
        """Do nothing: no task follows in this lane."""

    async def due(self) -> None:
        """Return at once: the task has been dispatched."""

    def admit(self, module: BuiltModule, destination: Destination) -> None:
        """Raise NotAhead unless the call runs one of our modules on the same remote destination as earlier calls."""
        if self._destination is None:
            self._destination = destination
        if not is_ahead():
            return
        near = destination.connection.kind in LOCAL_KINDS  # the next item may read files that this one changes
        if near or not module.builtin or module.name != self._module or destination != self._destination:
            raise NotAhead

    def goes(self, way: RunnerSession, *, ahead: bool) -> bool:
        """Whether a call may go to the Runner `way`. If `ahead`, it must be the one that got the earlier calls."""
        if not ahead:
            self._way = way
        return self._way is way


class ItemTurn(CallTurn):
    """One item's turn in a lane that `began` at that time (ns)."""

    def __init__(self, began: int) -> None:
        self._began = began
        self._stamps: list[list[object]] | None = None  # of local files, if it is sent ahead
        self.was_sent = False
        self._moved = asyncio.Event()

    @property
    def follows(self) -> list[list[object]] | None:
        """The stamps of the local files that the call uses, or None if it is not sent ahead."""
        return self._stamps

    def made_of(self, path: str) -> None:
        """Record the stamp of a local file. Raises NotAhead if it changed recently."""
        if self._stamps is not None:
            self._stamps.append(stamp(path, self._began))

    def begin(self) -> None:
        """Mark the current asyncio task as ahead of its turn until its call is sent."""
        self._stamps = []
        count_ahead(ahead=True, item=True)

    def sent(self) -> None:
        """Allow the next item to be sent."""
        self.was_sent = True
        count_ahead(ahead=False)
        self._moved.set()

    def withdrawn(self) -> None:
        """Make the next item wait until this one is sent again."""
        self._moved.clear()

    async def moved(self) -> None:
        """Wait until the call is sent, or will not be."""
        await self._moved.wait()

    def ended(self, _task: asyncio.Task[Any]) -> None:
        """Signal that the item has finished, with or without a call."""
        self._moved.set()


class _LaneItem(ItemTurn):
    """The turn of one item in its loop's dedicated lane."""

    def __init__(self, of: Lane) -> None:
        super().__init__(of.began)
        self._of = of

    @property
    def lane(self) -> int:
        """The lane number, or 0 for the first item, whose calls may run concurrently while the others wait."""
        return 0 if self.follows is None else self._of.number

    @property
    def group(self) -> int:
        """Always 0: all items of the lane belong to one task."""
        return 0

    def admit(self, module: BuiltModule, destination: Destination) -> None:
        """Raise NotAhead unless the call may join the earlier calls of its lane."""
        self._of.admit(module, destination)

    def goes(self, way: RunnerSession) -> bool:
        """Whether the call may go to the Runner `way`."""
        return self._of.goes(way, ahead=self.follows is not None)

    async def due(self) -> None:
        """Return at once: the task has been dispatched."""
