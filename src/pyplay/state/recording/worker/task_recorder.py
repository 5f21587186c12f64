"""Record one task on one host, in a worker. Plans, applies and runs with a ledger all do so.

Each loop item gets an `ItemRecorder`, which sums up its module calls as a step. A task without a loop has one item. The
steps, and what the ledger is to learn from them, are attached to the task's result. That is how they reach the
controller, which makes the plan or writes the ledger.

The task runs under its replay key, so that an apply gets the same lookups and random values as its plan.
"""

from collections.abc import Awaitable, Callable, Mapping
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.state.calls.secrecy import protect_prompt_answers
from pyplay.state.plan.snapshot.replay_keys import ReplayKey
from pyplay.state.recording.worker.attachments import Attachments, steps_of
from pyplay.state.recording.worker.item_recorder import ItemRecorder, replay_key_of
from pyplay.state.recording.worker.loop_items import loop_items_of
from pyplay.tasks.contract.messages import TaskResult
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.parts import ItemParts
from pyplay.tasks.task_run import TaskHooks, TaskRun
lazy from pyplay.state.recording.worker.ledger_view import LedgerView


class TaskRecorder:
    """Gives each item of `run` its recorder, and attaches their steps to the task's result.

    Attributes:
        positions: The position and the variables of each item. The key is the id of the variables, because look-ahead
            may start the same item twice.
    """

    def __init__(self, run: TaskRun, ledger_view: LedgerView | None) -> None:
        self._run = run
        self._ledger_view = ledger_view
        self.positions: dict[int, tuple[int, Mapping[str, Any]]] = {}
        if ledger_view is not None:
            protect_prompt_answers(run.play, run.base)  # so that the ledger encrypts them
            ledger_view.lifecycle.task_started(run.task)

    def replay_key(self) -> ReplayKey:
        """Return the task's own replay key, under which it must run."""
        return replay_key_of(self._run, None)

    def skipped(self) -> TaskResult | None:
        """Evaluate `when` under the replay key of item 0, so that its reads match those of a task that runs."""
        if not self._run.task.when:
            return None
        with replay_key_of(self._run, 0):
            return self._run.skipped()

    def recorder_of(self, item: ItemRun) -> ItemRecorder:
        """Return a new recorder for `item`."""
        next_position = len(self.positions)
        position, _ = self.positions.setdefault(id(item.item_vars), (next_position, item.item_vars))
        return ItemRecorder(item, self._ledger_view, position)

    async def run_items(self, hooks: TaskHooks, *, sends_steps: bool = True) -> TaskResult:
        """Run the task's items, and return its result with the updates for the ledger and the steps attached."""
        finished = await self._run.run_items(hooks)
        run = self._run
        view = self._ledger_view
        # An interrupted run may have changed an item that has since left the loop. Later tasks must still react to it.
        if (
            view is not None
            and finished.looped
            and finished.register
            and view.has_pending_load(run.host, run.task.address)
        ):
            finished = replace(finished, result={**finished.result, "changed": True})
        steps = tuple(step for ended in run.outcomes for step in steps_of(ended))
        items = () if view is None else loop_items_of(run.task, (variables for _, variables in self.positions.values()))
        if not (steps or items):
            return finished
        host = str.__str__(run.host)
        notes = None
        if view is not None:
            notes = view.notes(host, steps)
            view.lifecycle.result_received(host, steps)
        return replace(finished, attachments=Attachments(steps if sends_steps else (), notes, loop_items=items))


class RecordedTask(TaskHooks):
    """A task that is recorded, but neither planned nor checked against a plan.

    `parts` returns the functions that wrap one item and its module calls.
    """

    def __init__(
        self, run: TaskRun, ledger_view: LedgerView | None, parts: Callable[[ItemRecorder], ItemParts]
    ) -> None:
        self._recorder = TaskRecorder(run, ledger_view)
        self._parts = parts

    def skipped(self) -> TaskResult | None:
        """Return the task's result if it can be told at once that `when` skips it."""
        return self._recorder.skipped()

    async def run(self) -> TaskResult:
        """Run the task."""
        with self._recorder.replay_key():
            return self.skipped() or await self._recorder.run_items(self, sends_steps=False)

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        """Run and record `item`."""
        recorder = self._recorder.recorder_of(item)
        return recorder.run(self._parts(recorder), recorder.steps)
