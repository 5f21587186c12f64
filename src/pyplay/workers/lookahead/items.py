"""Sending items of a loop ahead: the next item's call goes to the host before the last one's result is back.

This saves one round trip per item. The host still runs the items in order (in a Runner *lane*), and results are
processed in order, so the change is not observable. It applies only if an item cannot depend on an earlier result. That
is checked twice: statically (`rules`), and during evaluation, which raises `NotAhead` as soon as the item reads the
registered variable, calls a lookup, or has a different destination. That item and all later ones then run in turn.
"""

from __future__ import annotations

import asyncio
from collections import deque
from contextlib import aclosing
from itertools import count
from typing import TYPE_CHECKING, Any

from pyplay.startup.dataclass import dataclass
from pyplay.workers.lookahead.guard import NotAhead, is_ahead, watching
from pyplay.workers.lookahead.lanes import ItemTurn, ItemTurns, Lane
from pyplay.workers.lookahead.rules import WINDOW, may_send_items_ahead
from pyplay.workers.task.item_run import ItemOutcome, LoopState
from pyplay.workers.task.task_run import Outcomes, TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.source.settings import Settings
    from pyplay.workers.task.loops import Loop

MANY = 2
"""Loops of more items than this are worth the trouble of sending ahead."""


@dataclass(slots=True)
class _SentItem:
    """An item that was begun before its turn."""

    item_vars: dict[str, Any]
    running: asyncio.Task[ItemOutcome]
    turn: ItemTurn
    loop_state: LoopState
    noticed: int = 0  # the number of earlier notices, about the loop itself, that are reported with this item

    @property
    def refused(self) -> bool:
        """Whether the item must wait for the earlier ones to finish."""
        return self.running.done() and not self.running.cancelled() and isinstance(self.running.exception(), NotAhead)


class LoopGate(TaskGate):
    """The gate of tasks whose turn has come: it sends their items ahead. `lanes` numbers all lanes of the worker."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self.lanes = count(1)

    def items(self, run: TaskRun, loop: Loop) -> Outcomes:
        """Run the items of `loop`, ahead of their turn where that is allowed and worthwhile."""
        if len(loop.items) > MANY and may_send_items_ahead(run.task, self._settings):
            return items_ahead(run, loop, Lane(next(self.lanes), run.task))
        return super().items(run, loop)


async def items_ahead(run: TaskRun, loop: Loop, turns: ItemTurns) -> Outcomes:
    """Run the items of `loop`, as many as possible ahead of their turn. No outcome comes before the task is due."""
    waiting = loop.variables()
    for item_vars in waiting if turns.opens else ():
        turn = turns.item_turn()
        yield item_vars, await run.item(item_vars, turn).run()
        if turn.was_sent:
            break
    for part in (_sent_ahead(run, waiting, turns), run.one_by_one(waiting)):
        async with aclosing(part) as outcomes:
            async for pair in outcomes:
                await turns.due()
                yield pair


async def _sent_ahead(run: TaskRun, waiting: Iterator[dict[str, Any]], turns: ItemTurns) -> Outcomes:
    """Run items ahead of their turn, stopping at the first that must wait. The rest stay in `waiting`."""
    sent: deque[_SentItem] = deque()
    going = True
    try:
        while True:
            going = going and await _fill(sent, run, waiting, turns)
            if not sent:
                return
            first = sent.popleft()
            try:
                outcome = await first.running
            except NotAhead:
                going = False
                turns.items_sent(whole=False)
                await turns.due()
                yield first.item_vars, await run.item(first.item_vars).run()
                continue
            del run.base.notices[: first.noticed]
            run.loop_state.overlay.update(first.loop_state.overlay)
            run.loop_state.store.merge(first.loop_state.store.layers)
            if outcome.result.get("unreachable") and going:
                going = False
                turns.items_sent(whole=False)
            yield first.item_vars, outcome
    finally:
        for item in sent:
            item.running.cancel()
        await asyncio.gather(*(item.running for item in sent), return_exceptions=True)


async def _fill(sent: deque[_SentItem], run: TaskRun, waiting: Iterator[dict[str, Any]], turns: ItemTurns) -> bool:
    """Start items until the window is full. Returns whether more may follow."""
    while len(sent) < WINDOW:
        item_vars = next(waiting, None)
        if item_vars is None:
            turns.items_sent(whole=True)
            return False
        sent.append(_start(run, turns.item_turn(), item_vars, first=not sent))
        for item in sent:
            await item.turn.moved()
        if sent[-1].refused:
            turns.items_sent(whole=False)
            return False
    return True


def _start(run: TaskRun, turn: ItemTurn, item_vars: dict[str, Any], *, first: bool) -> _SentItem:
    """Start an item that cannot see the results that earlier items register."""
    hidden = () if run.task.register is None else (str(run.task.register),)
    overlay = {name: value for name, value in run.loop_state.overlay.items() if name not in hidden}
    loop_state = LoopState(overlay, lost=run.loop_state.lost)
    base = watching(run.base, hidden)
    noticed = run.base.notices if first else []
    base.notices.extend(noticed)
    item = run.item(item_vars, turn, base=base, loop_state=loop_state)

    async def run_ahead() -> ItemOutcome:
        turn.begin()
        outcome = await item.run()
        if is_ahead() and (outcome.result.get("failed") or outcome.result.get("unreachable")):
            raise NotAhead  # nothing was sent, but earlier results could change that
        return outcome

    running = asyncio.get_running_loop().create_task(run_ahead())
    running.add_done_callback(turn.ended)
    return _SentItem(item_vars, running, turn, loop_state, len(noticed))
