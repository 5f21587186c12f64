"""The mode in which workers run a playbook without a plan, and report its resources for the ledger.

The ledger is the database of applied resources. Tasks behave exactly as in a run without a ledger. To keep this cheap,
a call that the ledger already records takes a fast path. On that path, the host reports the call's resources only if
the call changes them.
"""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING, Any

from pyplay.plan.model import Step
from pyplay.workers.lookahead.lanes import CallTurn
from pyplay.workers.planning.examine import RecordedCalls
from pyplay.workers.planning.recording import ExaminedRemote, NotedTask, RecordedItem, may_destroy, may_manage
from pyplay.workers.task.item_run import ItemOutcome, ItemRun
from pyplay.workers.task.task_run import NO_GATE, PLAIN_MODE, RunMode, TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.playbook.model import Task
    from pyplay.shipping.build import BuiltModule
    from pyplay.workers.contract.messages import TaskResult
    from pyplay.workers.task.context import RemoteRequest, TaskContext
    from pyplay.workers.task.remote import TaskRemote


class RecordMode(RunMode):
    """The mode of a plain run with a ledger. Runs without a ledger also use it for tasks with lifecycle rules."""

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> TaskRun:
        """Return a run of `task` on `host` whose result carries the updates for the ledger."""
        if task.lifecycle:
            from pyplay.workers.planning.lifecycle.item import LifecycleItem  # noqa: PLC0415  # few tasks have rules

            return NotedTask(context, task, host, gate, partial(LifecycleItem, mode=PLAIN_MODE))
        run = (_PlainTask if may_manage(task.resolved_action) else TaskRun)(context, task, host, gate)
        if (play := context.plays[task.play_id]).vars_prompt:
            context.ledger_view.protect_prompt_answers(play, run.base)
        return run


class _PlainItem(RecordedItem):
    """An item that creates a `Step` (a summary of its calls) only if it may have something new for the ledger."""

    async def run(self) -> ItemOutcome:
        """Run the item. `RecordedItem.run` is bypassed, because only plans and applies need to record lookups."""
        await ItemRun.run(self)
        if self._calls or self._context.ledger_view.is_unreported(self._machine_name):
            self._outcome.steps = self._steps() if self._calls else (Step(address="", scope=self._machine_name),)
        return self._outcome

    def _remote_for(self, request: RemoteRequest) -> Any:
        return ExaminedRemote(self._context.remote(request), self._call_module)

    def _needs_full_call(self, args: Mapping[str, Any]) -> bool:
        """Whether the call cannot take the fast path: it starts an async job, or may remove a protected resource."""
        removes = may_destroy(args)
        return bool(
            self._task.async_seconds
            or (removes and self._context.ledger_view.lifecycle.protections(self._machine_name))
        )

    async def _call_module(
        self, remote: TaskRemote, name: str, args: Mapping[str, Any], **call_options: Any
    ) -> dict[str, Any]:
        ledger_view, (connection, become) = self._context.ledger_view, await remote.route()
        self._take_route(ledger_view, connection, become)
        if (
            self._needs_full_call(args)
            or not self._has_receipt(name, args)
            or not _has_survey(module := remote.build(name))
        ):
            return await self._module(remote, name, args, **call_options)
        # With look-ahead, later calls may already have been sent. The call must not be repeated then, because it would
        # run after them.
        in_lane = isinstance(self._gate, CallTurn)
        examiner = _examiner(identify=not ledger_view.is_identified(self._machine_name), may_repeat=not in_lane)
        result = await remote.module(name, args, examiner=examiner, **call_options)
        if examiner.must_repeat(result):
            return await self._module(remote, name, args, **call_options)
        if finding := examiner.finding(module, args, result):
            ledger_view.record_machine(self._machine_name, finding.marks, connection, self._base.environment.secrets)
            if finding.resources:
                self._record_call(name, args, finding, call_options)
        return result


_examiner = cache(RecordedCalls)


def _has_survey(module: BuiltModule) -> bool:
    """Whether `module` is built in and has code that reads the state of its resources."""
    return module.builtin and "resource" in (module.options or ())


class _PlainTask(TaskRun):
    """A task whose steps are converted to updates for the ledger."""

    def _item_class(self, item_vars: Mapping[str, Any]) -> Callable[..., ItemRun]:
        del item_vars
        return _PlainItem

    async def _finish(self, result: dict[str, Any], label: Any, **fields: Any) -> TaskResult:
        steps = [step for ended in self._outcomes for step in ended.steps]
        notes = self._context.ledger_view.notes(str.__str__(self._host), steps) if steps else None
        return await super()._finish(result, label, notes=notes, **fields)
