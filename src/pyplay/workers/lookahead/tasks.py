"""Sending tasks ahead: the next tasks of a host go down its channel before the result of this one is back.

The invariant: a task that is sent ahead has the same effects and result as it would have had otherwise.
- The engine names only tasks that it will dispatch next if the earlier ones succeed (`engine.lookahead`).
- Early evaluation reads nothing that may change: `NotAhead` is raised as soon as a task reads a name that an earlier
  one registers, `hostvars`, all variables, a lookup, or a local file that changed since the stretch began.
- The Runner starts a call only after the earlier calls of its lane succeed; otherwise it rejects it (`CallHeld`).
- Evaluation after the answer waits until the engine has dispatched the task, so it sees the usual values.

A task that could not be sent ahead, or failed before its call was sent, is discarded and runs again in its turn.
"""

from __future__ import annotations

import asyncio
import pickle
import time
from collections import deque
from collections.abc import Mapping
from contextlib import suppress
from functools import cached_property
from typing import TYPE_CHECKING, Any

from pyplay.connection.kinds import LOCAL_KINDS
from pyplay.diagnostics.errors import AuthorError
from pyplay.playbook.action_table import traits_of
from pyplay.startup.dataclass import dataclass
from pyplay.workers.contract import outcome
from pyplay.workers.contract.messages import TaskResult
from pyplay.workers.lookahead.guard import NotAhead, at_once, count_ahead, counted_ahead, is_ahead, stamp, watching
from pyplay.workers.lookahead.items import LoopGate, items_ahead
from pyplay.workers.lookahead.lanes import CallTurn, ItemTurn
from pyplay.workers.lookahead.rules import WINDOW, computes, holds_secret, may_be_foreseen
from pyplay.workers.task.task_run import PLAIN, Outcomes, RunMode, TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Sequence

    from pyplay.playbook.model import Task
    from pyplay.shipping.build import BuiltModule
    from pyplay.shipping.session import ModuleCall, RunnerSession
    from pyplay.templating.templar import Templar
    from pyplay.workers.hosts.connection_options import Destination
    from pyplay.workers.task.context import TaskContext
    from pyplay.workers.task.loops import Loop

UNSURE = frozenset({"hostvars", "ansible_play_hosts", "ansible_play_batch", "play_hosts", "groups"})
"""Variables that other hosts change meanwhile: by setting values, failing, or joining groups."""

DISCOVERED = "discovered_interpreter_python"
SHOW_DISCOVERED = frozenset({"ansible_facts", DISCOVERED, f"ansible_{DISCOVERED}"})
"""Variables that expose the discovered interpreter, a fact that the first task sets."""

COMPUTE_SECONDS = 0.1
"""How long a finished result may wait while later results are computed, so that they can be sent together."""


class TaskLane:
    """The tasks of one host that are sent together. The first, the head, runs in its turn and opens the lane."""

    def __init__(self, number: int) -> None:
        self.number = number
        self.open = True  # whether more may be sent
        self.near = False  # whether the host is this machine: nothing to be gained
        self.destination: Destination | None = None
        self.way: RunnerSession | None = None  # the Runner that the head used
        self.began = time.time_ns()
        self.names = set(UNSURE)  # the variables that the next task must not read early

    def open_to(self, destination: Destination, *, fits: bool) -> None:
        """Record the head's destination. Other calls follow only if the head `fits` a lane and is not local."""
        self.destination, self.near = destination, destination.connection.kind in LOCAL_KINDS
        self.open = self.open and fits and not self.near

    def go_by(self, way: RunnerSession, *, discovers: bool) -> None:
        """Record the head's Runner. If the head `discovers` the host's Python, later tasks must not read that early."""
        self.way = way
        if discovers:
            self.names |= SHOW_DISCOVERED

    def close(self) -> None:
        """Stop sending calls in this lane."""
        self.open = False

    def takes(self, way: RunnerSession) -> bool:
        """Whether an early call may go to the Runner `way`."""
        return self.open and self.way is way

    def take(self, task: Task) -> None:
        """Guard the variable that `task` registers against early reads by later tasks."""
        if task.register is not None:
            self.names.add(str(task.register))

    def take_values(self, result: TaskResult) -> bool:
        """Guard the variables that `result` sets against early reads; return False if they cannot be tracked."""
        if result.store.keys() - {"set_facts"}:
            return False
        names = {name for values in result.store.get("set_facts", {}).values() for name in values}
        self.names |= names
        return not any(name.startswith("ansible_") for name in names)


class TaskTurn(CallTurn, TaskGate):
    """One task's turn in a lane, `ahead` or as its head. Implements `ItemTurns`."""

    def __init__(
        self, of: TaskLane, task: Task, *, ahead: bool, on_sent: Callable[[TaskTurn], None] | None = None
    ) -> None:
        self.of, self._task, self._ahead = of, task, ahead
        self.was_sent = self.item_was_sent = False
        self._on_sent = on_sent
        self._templar: Templar | None = None
        self._stamps: list[list[object]] = []
        self._names = frozenset(of.names)
        of.take(task)

    @cached_property
    def _moved(self) -> asyncio.Event:
        """Set when the call is sent, or will not be. Created lazily, because most tasks are foretold."""
        return asyncio.Event()

    @cached_property
    def _due(self) -> asyncio.Event:
        """Set when the engine has dispatched the task."""
        return asyncio.Event()

    @property
    def lane(self) -> int:
        """The lane number, or 0 if nothing follows, so that the task's calls can run concurrently."""
        return self.of.number if self.of.open else 0

    @property
    def follows(self) -> list[list[object]] | None:
        """The stamps of the local files that the call uses, or None if it is not sent ahead."""
        return self._stamps if self._ahead else None

    @property
    def group(self) -> int:
        """The task's id. Calls of the same task do not block each other."""
        return self._task.id

    @property
    def opens(self) -> bool:
        """Whether this is the head, whose first call opens the lane."""
        return not self._ahead

    def items(self, run: TaskRun, loop: Loop) -> Outcomes:
        """Run the items of its loop in its lane."""
        return items_ahead(run, loop, self)

    def item_turn(self) -> ItemTurn:
        """Return the turn for the loop's next item."""
        return TaskItemTurn(self)

    def item_sent(self) -> None:
        """Record that an item was sent."""
        self.item_was_sent = True

    def items_sent(self, *, whole: bool) -> None:
        """Allow the next task once all items are sent; close the lane if an item has to wait.

        Raises NotAhead if no item was sent, so that the task can send its items later as a head.
        """
        if whole:
            self.sent()
            return
        self.of.close()
        if self.waits and not self.item_was_sent:
            raise NotAhead

    @property
    def waits(self) -> bool:
        """Whether the engine has not dispatched the task yet."""
        return self._ahead and not self._due.is_set()

    def admit(self, module: BuiltModule, destination: Destination) -> None:
        """Open the lane with the head's first call; raise NotAhead for a later call that does not fit the lane."""
        self.admit_call(module, destination, opens=not self._ahead, again=self.was_sent)

    def admit_call(self, module: BuiltModule, destination: Destination, *, opens: bool, again: bool) -> None:
        """Open the lane if the call `opens` it; otherwise raise NotAhead if the call does not fit the lane.

        `again` means that the call's task or item has sent a call before.
        """
        lane = self.of
        fits = module.builtin and module.name == traits_of(self._task.resolved_action).ahead and not again
        if opens:
            lane.open_to(destination, fits=fits)
        elif not (fits and lane.open and destination == lane.destination):
            raise NotAhead

    def withhold_secrets(self, call: ModuleCall) -> None:
        """Raise NotAhead if `call` holds a secret, and an earlier task may still fail."""
        if self._ahead and self._templar and holds_secret(self._task, call, self._templar) and self.waits:
            raise NotAhead

    def made_of(self, path: str) -> None:
        """Record the stamp of a local file. Raises NotAhead if it changed recently."""
        if self._ahead:
            self._stamps.append(stamp(path, self.of.began))

    def view(self, templar: Templar) -> Templar:
        """Return `templar`, guarded against reading values that may depend on earlier tasks."""
        self._templar = templar
        return watching(templar, self._names) if self._ahead else templar

    def goes(self, way: RunnerSession) -> bool:
        """Whether the call may go to the Runner `way`: it must follow the head's call to the same Runner."""
        if not self._ahead:
            self.of.go_by(way, discovers=way.interpreter.discovered and not self._knows_interpreter())
            return True
        return self.of.takes(way)

    def _knows_interpreter(self) -> bool:
        facts = self._templar.scope.get("ansible_facts") if self._templar is not None else None
        return isinstance(facts, Mapping) and DISCOVERED in facts

    def sent(self) -> None:
        """Allow the next task to be sent."""
        again, self.was_sent = self.was_sent, True
        count_ahead(ahead=False)
        self.ended()
        if not again and self._on_sent is not None:
            self._on_sent(self)

    def withdrawn(self) -> None:
        """Close the lane, because the Runner was replaced."""
        self.of.close()

    def ended(self) -> None:
        """Signal that nothing more will be sent for the task."""
        self._moved.set()

    async def moved(self) -> None:
        """Wait until the call is sent, or will not be."""
        await self._moved.wait()

    def come(self) -> None:
        """Signal that the engine has dispatched the task."""
        self._due.set()

    async def due(self) -> None:
        """Wait until the engine has dispatched the task; after that it no longer counts as ahead."""
        if self._ahead:
            await self._due.wait()
            count_ahead(ahead=False)


class TaskItemTurn(ItemTurn):
    """The turn of one item of a task in a stretch: in the stretch's lane, among the calls of its task."""

    def __init__(self, of: TaskTurn) -> None:
        super().__init__(of.of.began)
        self._turn = of

    @property
    def lane(self) -> int:
        """The number of the lane."""
        return self._turn.lane

    def admit(self, module: BuiltModule, destination: Destination) -> None:
        """Open the lane with the head's first call; raise NotAhead for a later call that does not fit the lane."""
        opens = self._turn.opens and not is_ahead()
        self._turn.admit_call(module, destination, opens=opens, again=self.was_sent)

    def withhold_secrets(self, call: ModuleCall) -> None:
        """Raise NotAhead if `call` holds a secret, and an earlier task may still fail."""
        self._turn.withhold_secrets(call)

    @property
    def group(self) -> int:
        """The number of its task."""
        return self._turn.group

    def goes(self, way: RunnerSession) -> bool:
        """Whether the call may go to the Runner `way`."""
        return self._turn.goes(way) if self.follows is None else self._turn.of.takes(way)

    def view(self, templar: Templar) -> Templar:
        """Return `templar`, guarded against reading values that may depend on earlier tasks."""
        return self._turn.view(templar)

    def begin(self) -> None:
        """Mark the current asyncio task as ahead of its turn until its call is sent."""
        super().begin()
        count_ahead(ahead=True, item=not self._turn.waits)

    def sent(self) -> None:
        """Allow the next item to be sent."""
        self._turn.item_sent()
        super().sent()

    async def due(self) -> None:
        """Wait until the engine has dispatched the task."""
        await self._turn.due()


@dataclass(slots=True)
class _SentTask:
    """A task started ahead of its turn. `foretold` is its result, if it has already finished."""

    task: Task
    turn: TaskTurn
    running: asyncio.Task[TaskResult] | None = None
    foretold: TaskResult | None = None


class TaskLookAhead:
    """The tasks of one host that are under way: the one whose turn it is, and those ahead of theirs."""

    def __init__(
        self, context: TaskContext, host: str, loops: LoopGate, mode: RunMode = PLAIN, budget: float = COMPUTE_SECONDS
    ) -> None:
        self._budget = budget  # seconds that computing ahead may delay a result
        self._context, self._host, self._loops, self._mode = context, host, loops, mode
        self._lane = TaskLane(0)
        self._flying: deque[_SentTask] = deque()
        self._coming: deque[Task] = deque()
        self._skip_only: Collection[int] = ()
        self._launcher: asyncio.Task[None] | None = None
        self._spent = 0.0  # seconds spent computing ahead since the last result was returned

    async def run(self, task: Task, ahead: Sequence[Task], skip_only: Collection[int] = ()) -> list[TaskResult]:
        """Return the result of the dispatched `task`, followed by any results already known for later tasks.

        `ahead` lists the tasks that come next, assuming that all succeed and that those in `skip_only` (by id) are
        skipped. Returned results are not kept here.
        """
        self._skip_only = skip_only
        began = time.monotonic()
        result = await self._adopted(task, ahead)
        if result is None:
            result = await self._as_head(task, ahead)
        if result.failed or result.unreachable:
            self.end()
            return [result]
        results = [result]
        while self._flying and (foretold := self._flying[0].foretold) is not None:
            self._flying.popleft()
            results.append(foretold)
        if not self._flying and (result.skipped or task.id not in skip_only):
            if result.skipped or computes(task):  # other tasks spend time waiting, during which other hosts compute
                self._spent += time.monotonic() - began
            results += self._foresee(task, results, ahead)
        self._spent = 0.0
        return results

    def end(self) -> None:
        """Discard all work that is ahead of its turn."""
        self._spent = 0.0
        self._lane.close()
        self._coming.clear()
        for one in self._flying:
            if one.running is not None:
                one.running.cancel()
        self._flying.clear()
        if self._launcher is not None:
            self._launcher.cancel()
            self._launcher = None

    async def _adopted(self, task: Task, ahead: Sequence[Task]) -> TaskResult | None:
        """Return the result of `task` if it went ahead, else None."""
        if not self._flying or self._flying[0].task is not task:
            return None
        first = self._flying.popleft()
        last = self._flying[-1].turn if self._flying else first.turn
        self._launch(last, ahead)
        first.turn.come()
        if first.running is None:
            return first.foretold
        try:
            return await first.running
        except NotAhead:
            return None

    async def _as_head(self, task: Task, ahead: Sequence[Task]) -> TaskResult:
        self.end()
        if not ahead or self._lane.near or task.id in self._skip_only:
            return await self._mode.task_run(self._context, task, self._host, self._loops).run()
        self._lane = TaskLane(next(self._loops.lanes))
        turn = TaskTurn(self._lane, task, ahead=False, on_sent=lambda head: self._launch(head, ahead))
        try:
            return await self._mode.task_run(self._context, task, self._host, turn).run()
        except NotAhead:  # a part of it may have run, so it cannot be run again
            result = outcome.failure("Task failed: the host did not start a queued call when it was due")
            return TaskResult(host=self._host, task_id=task.id, result=result, failed=True)

    def _launch(self, last: TaskTurn, ahead: Sequence[Task]) -> None:
        """Start the tasks of `ahead` that are not running yet, after `last`."""
        known = len(self._flying)
        fits = all(one.task is task for one, task in zip(self._flying, ahead, strict=False))
        self._coming = deque(ahead[known:WINDOW] if fits else ())
        if self._coming and self._lane.open and (self._launcher is None or self._launcher.done()):
            self._launcher = asyncio.get_running_loop().create_task(self._launch_all(self._lane, last))

    async def _launch_all(self, lane: TaskLane, last: TaskTurn) -> None:
        count_ahead(ahead=True)
        while True:
            await last.moved()
            if not lane.open or not self._coming or self._spent > self._budget:
                return
            began = time.monotonic()
            task = self._coming.popleft()
            last = TaskTurn(lane, task, ahead=True)
            try:
                self._flying.append(self._begun(task, last))
            except NotAhead:
                lane.close()
            self._spent += time.monotonic() - began

    def _begun(self, task: Task, turn: TaskTurn) -> _SentTask:
        """Run a task ahead of its turn. Raises NotAhead if that is impossible, which also stops all later tasks."""
        run = self._run_of(task, turn)
        foretold = self._foreseen(run, task, turn)
        if foretold is not None:
            turn.ended()
            return _SentTask(task, turn, foretold=foretold)
        if task.id in self._skip_only or computes(task):
            raise NotAhead
        running = asyncio.get_running_loop().create_task(self._fly(run, turn))
        running.add_done_callback(_heard)
        return _SentTask(task, turn, running)

    def _run_of(self, task: Task, turn: TaskTurn) -> TaskRun:
        try:
            return self._mode.task_run(self._context, task, self._host, turn)
        except AuthorError:  # one of the host's vars files cannot be read
            raise NotAhead from None

    async def _fly(self, run: TaskRun, turn: TaskTurn) -> TaskResult:
        """Run a task ahead of its turn. Raises NotAhead if that is impossible, which also stops all later tasks."""
        try:
            result = await run.run()
        except NotAhead:
            turn.of.close()
            raise
        finally:
            turn.ended()
        if is_ahead() and (result.failed or result.unreachable):
            turn.of.close()
            raise NotAhead
        return result

    def _foresee(self, task: Task, results: Sequence[TaskResult], ahead: Sequence[Task]) -> list[TaskResult]:
        """Return early results for the tasks in `ahead`. They follow `results`, whose first entry is for `task`.

        The controller is still waiting for those earlier results, so computing stops when the budget is spent.
        """
        lane = TaskLane(0)
        foreseen: list[TaskResult] = []
        for known, result in zip((task, *ahead), results, strict=False):
            lane.take(known)
            if not lane.take_values(result):
                return foreseen
        until = time.monotonic() + self._budget - self._spent
        with counted_ahead(), suppress(NotAhead):
            for following in ahead[len(results) - 1 :]:
                if not may_be_foreseen(following) or time.monotonic() > until:
                    break
                turn = TaskTurn(lane, following, ahead=True)
                result = self._foreseen(self._run_of(following, turn), following, turn)
                if result is None:
                    break
                foreseen.append(result)
        return foreseen

    def _foreseen(self, run: TaskRun, task: Task, turn: TaskTurn) -> TaskResult | None:
        """Return the early result of a task that is skipped or only computes; None for other tasks.

        Raises NotAhead if the task would fail or may depend on earlier tasks.
        """
        result = run.skipped()
        if result is not None:
            return result
        if task.id in self._skip_only or not computes(task):
            return None
        result = at_once(run.run())
        if result is None or result.failed or result.unreachable or not turn.of.take_values(result):
            raise NotAhead
        try:
            pickle.dumps(result.result)
        except Exception:  # noqa: BLE001  # plugins may return values that cannot be serialized, which is a failure
            raise NotAhead from None
        return result


def _heard(running: asyncio.Task[Any]) -> None:
    """Retrieve the exception of an asyncio task that may never be awaited."""
    if not running.cancelled():
        running.exception()
