"""Run one task on one host, including its loop, and combine the item outcomes into one result.

The worker gets each task's run from its `RunMode`, and `item_run` runs each item. In a regular run, that is a
`TaskRun`. The modes of `state` wrap the `TaskRun`, and give it `TaskHooks`, which choose the `ItemParts` of each item.
"""

from collections.abc import AsyncGenerator, Awaitable, Callable, Iterator, Mapping
from contextlib import aclosing, suppress
from functools import partial
from time import time
from typing import Any, final

from pyplay.base.blocking import BlockingLookup, without_blocking
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, RunnerError
from pyplay.base.source.shapes import Result, Variables
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.language.templating.marks import TASK_STATE
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.scope import Stage
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.templar import Templar
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import Activity, LoopStart, TaskResult
from pyplay.tasks.contract.values import add_notices, author_failure, number
from pyplay.tasks.gate import Gate
from pyplay.tasks.hand_over import StartOver
from pyplay.tasks.includes import INCLUDES
from pyplay.tasks.item_outcome import ItemOutcome, merge_outcomes, touched_resources, unexpected_failure, with_requests
from pyplay.tasks.item_progress import ItemProgress
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.keywords import delegate_of, first_false, flag, lenient_flag
from pyplay.tasks.loop_control import LoopControl
from pyplay.tasks.loop_state import LoopState
from pyplay.tasks.loops import Loop, evaluate_loop, has_loop
from pyplay.tasks.parts import KNOWN, Conditions
from pyplay.tasks.projections import TASK, project, projections, reads_own_result, task_variable
from pyplay.transport.shipping.quota import ITEM_COST

type Outcomes = AsyncGenerator[tuple[dict[str, Any], ItemOutcome]]
"""The variables and the outcome of each item of a loop, in the order of the items."""


class TaskGate(Gate):
    """The hook (see `gate`) for a whole task. It also decides how the items of the task's loop are run."""

    def items(self, run: TaskRun, loop: Loop) -> Outcomes:
        """Run the items of `loop`."""
        return run.one_by_one(loop.variables())


NO_GATE = TaskGate()
"""The gate that does nothing."""


class TaskHooks:
    """What a mode adds to the loop of one task. The defaults are those of a regular run.

    Attributes:
        conditions: Evaluates the conditions that belong to no single item.
        is_live: Whether the loop makes its pauses, and reports each item when it ends.
    """

    conditions: Conditions = KNOWN
    is_live = True

    def evaluate_loop(self, proceed: Callable[[], Awaitable[Loop | None]]) -> Awaitable[Loop | None]:
        """Return the task's loop, if any. To end the task instead, add its only outcome and return None."""
        return proceed()

    def stand_ins(self, error: AuthorError) -> Mapping[str, Any]:
        """Return the loop variables that `when` sees if the loop cannot be evaluated because of `error`."""
        del error
        return {}

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        """Run `item` with the mode's parts. Look-ahead may discard an item unfinished and start it again."""
        return item.run()

    def item_ended(self) -> None:
        """Called for each item of a loop, in order, once its outcome has been added."""


_NO_HOOKS = TaskHooks()


@final
class TaskRun:
    """One task on one host. `run` sends ItemResults as items end and returns the TaskResult.

    Attributes:
        base: The task's templar, without loop variables. A mode may wrap it before the task runs.
        loop_state: The state that earlier items have passed on.
        templates: The entries of a `register` mapping.
        progress: Reports the items, and knows which have begun.
        outcomes: The outcomes of the items that have ended.
        last_item_vars: The loop variables of the item that ended last.
    """

    def __init__(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> None:
        self.context, self.task, self.host = context, task, host
        self.play = context.plays[task.play_id]
        self._gate, self._hooks = gate, _NO_HOOKS
        self.base = context.variables.templar(host, self.play, task)
        self.loop_state = LoopState()
        self.templates = projections(task)
        if self.templates or reads_own_result(task):
            self.loop_state.overlay[TASK] = {}
        self.outcomes: list[ItemOutcome] = []
        self._began, self.progress = time(), ItemProgress(context, task, host)
        self._register: str | None = None
        self.last_item_vars: Variables = {}
        self._delegate: str | None = None  # the delegate to report if the loop cannot be evaluated
        self._private: bool | None = None  # the value of no_log, once `skipped` has found that `when` is true

    def skipped(self) -> TaskResult | None:
        """If the task has no loop and `when` skips it, return its result. Otherwise return None, and `run` decides.

        This fast path avoids creating an `ItemRun` and awaiting it, which would be most of a skipped task's cost.
        """
        task = self.task
        if (
            self._private is not None
            or self.loop_state.overlay
            or not task.when
            or "no_log" in task.outer
            or not _can_skip_quickly(task)
        ):
            return None
        TASK_STATE.set({})
        try:
            private = self.context.settings.no_log
            if task.no_log is not None:
                private = without_blocking(flag, self.base, task.no_log, "no_log", private, side_effects=False)
            false_condition = without_blocking(first_false, self.base, task.when, "when", side_effects=False)
        except AuthorError, BlockingLookup:
            return None
        if false_condition is None:
            self._private = private
            return None
        result = outcome.skipped(false_condition.condition)
        if self.context.settings.gives_old_values:
            outcome.use_old_keys(result, looped=False)
        task_result = TaskResult(
            host=self.host,
            task_id=task.id,
            result=result,
            skipped=True,
            private=private,
            name=self._shown_name(),
            register=None if task.register is None else str(task.register),
            any_errors_fatal=bool(task.any_errors_fatal),
            debugger=task.debugger,
            action=task.resolved_action,
            began=self._began,
            ended=time(),
        )
        add_notices(result, self.base.take_notices())
        return task_result

    async def run(self) -> TaskResult:
        """Run the task. Errors are returned in the result; only cancellation is raised."""
        return self.skipped() or await self.run_items(_NO_HOOKS)

    async def run_items(self, hooks: TaskHooks) -> TaskResult:
        """Run the task with the `hooks` of a mode, and without the fast path of `skipped`."""
        self._hooks = hooks
        TASK_STATE.set({})
        self.context.items_begun[self.host, self.task.id] = self.progress.count_begun
        used_before = (quota := self.context.quota_of(self.host)).used
        try:
            self._register = self._rendered_name(self.task.register)
            result = await self._run()
        except AuthorError as error:
            result = author_failure(error)
        except Exception as error:  # noqa: BLE001  # a host's data may cause it, and must not end the worker's other hosts
            result = unexpected_failure(error)
        finally:
            del self.context.items_begun[self.host, self.task.id]
        finished = await self.finish(result)
        stored = {name for hosts in finished.store.values() for values in hosts.values() for name in values}
        if stored <= {"discovered_interpreter_python"}:  # other facts go on counting, since they are merged
            quota.end_task(used_before, self._register or " ".join(self.templates) or None)
        self._hooks = _NO_HOOKS  # they refer to this object, and the cycle would wait for the garbage collector
        return finished

    async def _run(self) -> Result:
        loop = await self._hooks.evaluate_loop(self._loop)
        if loop is not None:
            return await self._items(loop)
        if not self.outcomes:
            self.outcomes.append(await self.run_item({}, self._gate))
        return self.outcomes[0].result

    async def _loop(self) -> Loop | None:
        """Return the evaluated loop, if any. If it cannot be evaluated but `when` skips the task, add that outcome."""
        if not has_loop(self.task):
            return None
        evaluate = self.context.evaluator.run
        try:
            return await evaluate(evaluate_loop, self.task, self.base)
        except AuthorError as error:
            false_condition = await self._skip_without_items(error)
            if false_condition is None:
                with suppress(AuthorError):  # delegate_to may use the loop item, which does not exist here
                    self._delegate = await evaluate(delegate_of, self.base, self.task)
                raise
            self.outcomes.append(ItemOutcome(false_condition, private=self.is_private_without_items()))
            return None

    async def _skip_without_items(self, error: AuthorError) -> Result | None:
        """Return the skipped result if `when` is false without reading an item; otherwise None."""
        stand_ins = self._hooks.stand_ins(error)
        templar = self._item_templar(stand_ins) if stand_ins else self.base
        try:
            false_condition = await self.context.evaluator.run(self._hooks.conditions.when, templar, self.task.when)
        except AuthorError:
            return None
        return None if false_condition is None else outcome.skipped(false_condition.condition)

    async def _items(self, loop: Loop) -> Result:
        if not loop.items:
            return outcome.empty_loop()
        try:
            self.context.quota_of(self.host).take(ITEM_COST * len(loop.items))
        except RunnerError as error:
            return outcome.failure(f"Task failed: {error}")
        reads_results = TASK in self.loop_state.overlay
        results: list[dict[str, Any]] = self.loop_state.keep_results() if reads_results else []
        if reads_results:
            self.loop_state.overlay[TASK] = task_variable(None, results)
        control = LoopControl(self.context, self.task, loop, self.base, self.loop_state.overlay)
        if not self._hooks.is_live or len(loop.items) == 1:  # a plan predicts each item from those before it
            loop = replace(loop, parallel=1)
        is_in_turn = loop.parallel == 1
        async with aclosing(self._gate.items(self, loop)) as outcomes:
            if self._hooks.is_live and (
                traits_of(self.task.resolved_action).contacts_host or self.task.kind in INCLUDES
            ):
                self.context.emit(LoopStart(self.host, self.task.id, loop.digests()))
            async for item_vars, item_outcome in outcomes:
                ended = replace(item_outcome, result=control.with_item(item_outcome.result, item_vars))
                self.outcomes.append(ended)
                self.last_item_vars = item_vars
                if loop.warnings and not results:  # the loop's warnings are shown with the first item
                    ended.result["warnings"] = [*loop.warnings, *ended.result.get("warnings", ())]
                label = await control.label(ended, item_vars, self._register, len(results))
                # After a halt, a parallel loop still hands back the items that were running.
                stop = (ended.halts and is_in_turn) or await control.should_break(
                    ended, item_vars, self._hooks.conditions
                )
                results.append(ended.result)
                if reads_results:
                    self.loop_state.overlay[TASK] = task_variable(ended.result, results)
                self._hooks.item_ended()
                if self.context.options.reports_activity and is_in_turn:
                    self.context.emit(Activity(self.host, self.task.id, "items", len(results), len(loop.items)))
                self.progress.end(item_vars, ended, label, is_live=self._hooks.is_live)
                if stop:
                    break
        return outcome.combine_items(results)

    def report_out_of_turn(self, position: int, item_vars: Variables, ended: ItemOutcome, loop: Loop) -> None:
        """Report an item of a parallel `loop` that has ended, although an earlier one never will."""
        control = LoopControl(self.context, self.task, loop, self.base, {})
        self.progress.end_out_of_turn(
            position, item_vars, replace(ended, result=control.with_item(ended.result, item_vars))
        )

    async def one_by_one(self, items: Iterator[dict[str, Any]]) -> Outcomes:
        """Run an item for each of these sets of loop variables, with the loop's pause between them."""
        for index, item_vars in enumerate(items):
            if index and self._hooks.is_live:
                await self.pause()
            yield item_vars, await self.run_item(item_vars)

    async def run_item(
        self,
        item_vars: Variables,
        gate: Gate = NO_GATE,
        *,
        base: Templar | None = None,
        loop_state: LoopState | None = None,
    ) -> ItemOutcome:
        """Run one item.

        By default, the item uses the task's templar and loop state. Look-ahead and parallel loops pass their own as
        `base` and `loop_state`.
        """
        while True:
            item = ItemRun(
                self.context,
                self.task,
                self.play,
                self.host,
                base=base or self.base,
                item_vars=item_vars,
                loop_state=loop_state or self.loop_state,
                register=self._register,
                on_retry=partial(self.progress.retry, item_vars),
                gate=gate,
                private=self._private,
            )
            self.progress.begin(item_vars, item.sent)
            with suppress(StartOver):  # at most once, since the item is then handed over
                return await self._hooks.run_item(item)

    async def pause(self) -> None:
        """Wait for the loop's pause between two items."""
        control = self.task.loop_control
        if control is None or not control.pause:
            return
        pause = await self.context.evaluator.run(self.base.at(Stage.UNCONNECTED).resolve, control.pause)
        seconds = 0 if pause is OMIT else number(pause, "pause")
        if seconds > 0:
            await self.context.sleep(seconds)

    def _item_templar(self, item_vars: Variables) -> Templar:
        return self.base.with_vars({**self.loop_state.overlay, **item_vars})

    async def finish(self, result: Result) -> TaskResult:
        """Return the `TaskResult` for `result` and the outcomes so far."""
        task = self.task
        if self.context.settings.gives_old_values:
            outcome.use_old_keys(result, looped=has_loop(task))
        failed, unreachable = bool(result.get("failed")), bool(result.get("unreachable"))
        merged = self.outcomes[0] if len(self.outcomes) == 1 else merge_outcomes(self.outcomes)
        private = merged.private or self.is_private_without_items()
        changed = [ended for ended in self.outcomes if ended.result.get("changed")]
        for host in (ended.delegate or self.host for ended in changed):
            self.context.changes[host] = self.context.changes.get(host, 0) + 1
        finished = TaskResult(
            host=self.host,
            task_id=task.id,
            result=result,
            failed=failed,
            changed=bool(result.get("changed")),
            skipped=bool(result.get("skipped")),
            unreachable=unreachable,
            ignored=(failed or unreachable) and self._is_ignored(unreachable=unreachable),
            private=private,
            name=self._shown_name(),
            register=self._register,
            delegate=merged.delegate or self._delegate,
            delegate_address=merged.delegate_address,
            store={} if failed else self.loop_state.store.layers,  # a task that failed sets nothing
            notify=tuple(dict.fromkeys(merged.notify)),
            includes=tuple([ended.include for ended in self.outcomes if ended.include is not None]),
            any_errors_fatal=self._lenient_flag(task.any_errors_fatal, "any_errors_fatal"),
            debugger=task.debugger,
            looped=has_loop(task),
            diff=merged.diff,
            action=self._action(),
            began=self._began,
            ended=time(),
            touched=touched_resources(self.host, changed, private=private) if changed else (),
            check_mode=bool(changed) and all(ended.check_mode for ended in changed),
            in_doubt=self.progress.is_in_doubt(merged),
            uncommitted=self.progress.uncommitted(),
        )
        if self.templates:
            finished = await self._with_projections(finished, result)
        finished = with_requests(finished, self.outcomes)
        add_notices(result, self.base.take_notices())
        return replace(finished, halts=True, ignored=False) if merged.halts else finished

    async def _with_projections(self, finished: TaskResult, result: Result) -> TaskResult:
        """Add the variables of a `register` mapping to the result. If one cannot be rendered, the task fails."""
        for ended in self.outcomes:
            if (unknown := self._hooks.conditions.prediction(ended.result)) is not None:
                return replace(finished, register_vars=dict.fromkeys(self.templates, unknown.derived(defined=True)))
        last_result = self.outcomes[-1].result if self.outcomes else result
        task_value: dict[str, Any] = {
            "result": outcome.without_internal_keys(last_result),
            "polymorphic_result": outcome.without_internal_keys(result),
        }
        if finished.looped:
            task_value["loop_result"] = outcome.without_internal_keys(result)
        templar = self._item_templar({**self.templates, **self.last_item_vars, TASK: task_value})
        register_vars, errors = await self.context.evaluator.run(
            project, templar.at(Stage.ACTION, finished.delegate), self.templates
        )
        if errors:
            result.pop("skipped", None)
            result.update(failed=True, msg="; ".join(errors))
            finished = replace(finished, failed=True, skipped=False, ignored=self._is_ignored(unreachable=False))
        return replace(finished, register_vars=register_vars)

    def _action(self) -> str:
        """Return the full name of the module that ran. It differs from the task's action if that is a template."""
        return self.outcomes[-1].action if self.outcomes else self.task.resolved_action

    def _is_ignored(self, *, unreachable: bool) -> bool:
        """Whether the failure is ignored. As in ansible-core, one item that ignores it covers the whole loop."""
        keyword = "ignore_unreachable" if unreachable else "ignore_errors"
        if self.outcomes:
            return any(getattr(ended, keyword) for ended in self.outcomes)
        return self._lenient_flag(getattr(self.task, keyword), keyword)

    def is_private_without_items(self) -> bool:
        """Whether `no_log` hides the result, in case no item has run and evaluated it.

        A `no_log` that cannot be rendered hides the result. In a loop, any templated `no_log` hides the result, as in
        ansible-core. The template may depend on the items, and an error message may quote them.
        """
        if self.outcomes:
            return False
        if has_loop(self.task) and isinstance(self.task.no_log, str) and is_template(self.task.no_log):
            return True
        try:
            return flag(self.base, self.task.no_log, "no_log", self.context.settings.no_log)
        except AuthorError:
            return True

    def _lenient_flag(self, raw: Any, keyword: str) -> bool:
        return raw is not None and lenient_flag(self.base.with_vars(self.loop_state.overlay), raw, keyword)

    def _rendered_name(self, raw: Any) -> str | None:
        return None if raw is None or isinstance(raw, Mapping) else str(self.base.resolve(raw))

    def _shown_name(self) -> str:
        name = self.task.name
        if name is None or not is_template(name):
            return name or ""
        try:
            return str(self.base.at(Stage.UNCONNECTED).resolve(name))
        except AuthorError:
            return name


def _can_skip_quickly(task: Task) -> bool:
    """Whether skipping `task` requires evaluating only `when`, no_log and its name."""
    name = task.register
    if (
        has_loop(task)
        or task.delegate_to is not None
        or not (name is None or (isinstance(name, str) and not is_template(name)))
    ):
        return False
    flags = (task.ignore_errors, task.ignore_unreachable, task.any_errors_fatal)
    return all(value is None or isinstance(value, bool) for value in flags)
