"""Send loop items ahead: an item's module call goes to the host before the previous item's result is back.

This saves one round trip per item. The calls form a *pipeline*, which the host runs in order. A *position* is one
item's place in the pipeline (see `pipelines`). Results are also processed in order, so the user cannot observe a
difference.

An item is sent ahead only if it cannot depend on an earlier result. `may_send_items_ahead` checks the task statically.
In addition, evaluating the item raises `NotAhead` as soon as the item does one of these things:

- It reads the registered variable.
- It calls a lookup, or a third party's filter or test.
- It needs a different connection, user or interpreter.

That item and all later items then run one by one.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import Iterator
from contextlib import aclosing
from itertools import count
from operator import attrgetter
from typing import Any

from pyplay.base.blocking import NotAhead
from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.keywords import TASK_FIELDS
from pyplay.language.playbook.model import Task
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.lookahead.guard import is_ahead, with_guarded_names
from pyplay.tasks.lookahead.pipelines import CallPosition, Pipeline
from pyplay.tasks.loop_state import LoopState
from pyplay.tasks.loops import Loop, has_loop
from pyplay.tasks.projections import reads_own_result
from pyplay.tasks.task_run import Outcomes, TaskGate, TaskRun
lazy from pyplay.tasks.parallel.items import ParallelLoop

WINDOW = 16
"""The maximum number of items in flight. It hides a 20 ms round trip without buffering much content."""
BATCH = 8
"""The least number of items that are sent together. In an apply, they share one write to the ledger."""

_SHORT_LOOP_SIZE = 2
"""Items are sent ahead only in loops that have more items than this."""


_RESTRICTING_KEYWORDS = tuple(row for row in TASK_FIELDS if "items_ahead" not in row.allows)
_restricting_values = attrgetter(*(row.field for row in _RESTRICTING_KEYWORDS))


def may_send_items_ahead(task: Task, settings: Settings) -> bool:
    """Whether the task calls one module once, and none of its keywords forbids sending its items ahead."""
    return bool(traits_of(task.resolved_action).ahead) and _never_waits(task, settings)


def may_run_synchronously(task: Task, settings: Settings) -> bool:
    """Whether `task` needs no host and has no loop, so that only a lookup could make it wait."""
    return traits_of(task.resolved_action).computes and not has_loop(task) and _never_waits(task, settings)


def _never_waits(task: Task, settings: Settings) -> bool:
    """Whether no keyword of `task` makes an item wait for anything but its own call."""
    for row, value in zip(_RESTRICTING_KEYWORDS, _restricting_values(task), strict=True):
        if value is not None and value != () and not row.harmless(value):
            return False
    has_plain_register = task.register is None or isinstance(task.register, str)
    return not settings.task_timeout and has_plain_register and not reads_own_result(task)


@dataclass(slots=True)
class _SentItem:
    """An item that was begun before its turn."""

    item_vars: dict[str, Any]
    running: asyncio.Task[ItemOutcome]
    position: CallPosition
    loop_state: LoopState
    notice_count: int = 0  # how many of the loop's own warnings were handed to this item to report

    @property
    def must_wait(self) -> bool:
        """Whether the item must wait for the earlier ones to finish."""
        return self.running.done() and not self.running.cancelled() and isinstance(self.running.exception(), NotAhead)


_pipeline_numbers = count(1)  # a Runner remembers the pipelines that it has blocked, and may outlast a run


class LoopGate(TaskGate):
    """The hook (see `tasks.gate`) that sends loop items ahead. One serves a whole worker."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings

    def items(self, run: TaskRun, loop: Loop) -> Outcomes:
        """Run the items of `loop` at once if it asks for that, or else ahead where that is allowed and worthwhile."""
        if loop.parallel > 1:
            return ParallelLoop(run, loop).outcomes()
        settings = self._settings
        if settings.send_ahead and len(loop.items) > _SHORT_LOOP_SIZE and may_send_items_ahead(run.task, settings):
            return _items_ahead(run, loop, Pipeline(next(_pipeline_numbers), run.task))
        return super().items(run, loop)


async def _items_ahead(run: TaskRun, loop: Loop, pipeline: Pipeline) -> Outcomes:
    """Run the items of `loop`. The first call runs alone: it opens the connection and discovers the interpreter."""
    waiting = loop.variables()
    for item_vars in waiting:
        position = CallPosition(pipeline)
        yield item_vars, await run.run_item(item_vars, position)
        if position.was_sent:
            break
    for part in (_run_ahead(run, waiting, pipeline), run.one_by_one(waiting)):
        async with aclosing(part) as outcomes:
            async for pair in outcomes:
                yield pair


async def _run_ahead(run: TaskRun, waiting: Iterator[dict[str, Any]], pipeline: Pipeline) -> Outcomes:
    """Run items early, up to the first that must wait for its turn. The remaining items stay in `waiting`."""
    sent: deque[_SentItem] = deque()
    may_send_more = True
    try:
        while True:
            if may_send_more and len(sent) <= WINDOW - BATCH:
                may_send_more = await _fill_window(sent, run, waiting, pipeline)
                await pipeline.release()
            if not sent:
                return
            first = sent.popleft()
            try:
                outcome = await first.running
            except NotAhead:
                may_send_more = False
                yield first.item_vars, await run.run_item(first.item_vars)
                continue
            del run.base.notices[: first.notice_count]
            run.loop_state.overlay.update(first.loop_state.overlay)
            run.loop_state.store.merge(first.loop_state.store.layers)
            if outcome.result.get("unreachable"):
                may_send_more = False
            yield first.item_vars, outcome
    finally:
        for item in sent:
            item.running.cancel()
        await asyncio.gather(*(item.running for item in sent), return_exceptions=True)


async def _fill_window(
    sent: deque[_SentItem], run: TaskRun, waiting: Iterator[dict[str, Any]], pipeline: Pipeline
) -> bool:
    """Start items until `WINDOW` of them are in flight. Return whether more items may be sent ahead later."""
    while len(sent) < WINDOW:
        item_vars = next(waiting, None)
        if item_vars is None:
            return False
        sent.append(_start(run, CallPosition(pipeline), item_vars, first=not sent))
        await sent[-1].position.wait_held()
        if sent[-1].must_wait:
            return False
    return True


def _start(run: TaskRun, position: CallPosition, item_vars: dict[str, Any], *, first: bool) -> _SentItem:
    """Start an item early.

    The variable that the task registers is hidden from the item, because it is not final yet.
    """
    hidden = () if run.task.register is None else (str(run.task.register),)
    overlay = {name: value for name, value in run.loop_state.overlay.items() if name not in hidden}
    loop_state = LoopState(overlay, lost=run.loop_state.lost)
    base = with_guarded_names(run.base, hidden)
    loop_notices = run.base.notices if first else []
    base.notices.extend(loop_notices)

    async def run_ahead() -> ItemOutcome:
        position.begin()
        outcome = await run.run_item(item_vars, position, base=base, loop_state=loop_state)
        if is_ahead() and (outcome.result.get("failed") or outcome.result.get("unreachable")):
            # The item failed before its call was sent. It might succeed once the earlier results are in.
            raise NotAhead
        return outcome

    running = asyncio.get_running_loop().create_task(run_ahead())
    running.add_done_callback(position.ended)
    return _SentItem(item_vars, running, position, loop_state, len(loop_notices))
