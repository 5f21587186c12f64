"""Continue a loop of which a stopped run has finished some items."""

from __future__ import annotations

from collections.abc import Container, Mapping
from functools import partial
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import ItemResult, Round
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.keywords import notifications_of
from pyplay.tasks.loops import Loop
from pyplay.tasks.task_run import NO_GATE, Outcomes, TaskGate, TaskRun
lazy from pyplay.tasks.parallel.items import ParallelLoop


class RepeatedWork(TaskGate):
    """The gate of a task or item that the stopped run may have carried out in part."""

    is_repeated = True

    def items(self, run: TaskRun, loop: Loop) -> Outcomes:
        """Run all items of `loop`, any of which may be the one in doubt."""
        return _items(run, loop, {}, range(len(loop.items)))


class FinishedItems(TaskGate):
    """A gate that answers with the results of the finished items of `progress` instead of running them.

    If it is unclear which items those are, the host stops, unless the user has accepted that (`is_confirmed`).
    """

    def __init__(self, progress: LoopProgress, *, is_confirmed: bool) -> None:
        self._progress, self._is_confirmed = progress, is_confirmed

    def items(self, run: TaskRun, loop: Loop) -> Outcomes:
        """Run the other items of `loop`. Raises AuthorError."""
        digests = loop.digests()
        if not self._is_confirmed and self._progress.match(digests, uses_positions=loop.shows_positions).is_unclear:
            run.outcomes.append(ItemOutcome({}, halts=True))  # nothing has failed that a `rescue` could mend
            message = "the items of this loop changed, so pyplay cannot tell which ones finished; no item was run"
            raise AuthorError.of(
                "resume-loop", message, run.task.origin, help="resume with --auto-approve to continue anyway"
            )
        progress = self._progress.carried_over(digests)
        return _items(run, loop, progress.finished, progress.in_doubt)


def _items(run: TaskRun, loop: Loop, finished: Mapping[int, ItemResult], in_doubt: Container[int]) -> Outcomes:
    if loop.parallel == 1:
        return _in_turn(run, loop, finished, in_doubt)
    recalls = {position: partial(_outcome_of, item, run) for position, item in finished.items()}
    return ParallelLoop(run, loop, recalls, in_doubt).outcomes()


async def _in_turn(run: TaskRun, loop: Loop, finished: Mapping[int, ItemResult], in_doubt: Container[int]) -> Outcomes:
    has_run = False
    for position, item_vars in enumerate(loop.variables()):
        if position in finished:
            yield item_vars, await _outcome_of(finished[position], run, item_vars)
            continue
        if has_run:
            await run.pause()
        has_run = True
        yield item_vars, await run.run_item(item_vars, RepeatedWork() if position in in_doubt else NO_GATE)


async def _outcome_of(item: ItemResult, run: TaskRun, item_vars: dict[str, Any]) -> ItemOutcome:
    """Return the outcome of the finished `item`, and pass its result and facts on to the later items."""
    task, state, result = run.task, run.loop_state, dict(item.result)
    notify: tuple[str, ...] = ()
    if result.get("changed") and task.notify:
        templar = run.base.with_vars({**state.overlay, **item_vars})
        notify = await run.context.evaluator.run(notifications_of, templar, task)
    state.store.take(result, task, item.delegate if item.delegate and task.delegate_facts is True else run.host)
    if isinstance(task.register, str):
        state.overlay[task.register] = item.result
    return ItemOutcome(
        result,
        private=item.private,
        delegate=item.delegate,
        notify=notify,
        action=item.action,
        ignore_errors=item.ignored,
        was_reported=True,
    )


@dataclass(frozen=True, slots=True)
class ResumedRound(Round):
    """A round for one host, whose task runs through `gate`."""

    gate: FinishedItems | RepeatedWork
