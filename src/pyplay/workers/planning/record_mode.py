"""The mode in which workers run tasks plainly, and note what they do."""

from __future__ import annotations

from functools import cache, partial
from typing import TYPE_CHECKING, Any

from pyplay.plan.model import Step
from pyplay.workers.lookahead.lanes import CallTurn
from pyplay.workers.planning.examine import RecordedCalls
from pyplay.workers.planning.recording import ExaminedRemote, NotedTask, RecordedItem, may_destroy, may_manage
from pyplay.workers.task.item_run import ItemOutcome, ItemRun
from pyplay.workers.task.task_run import OPEN, PLAIN, RunMode, TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    from pyplay.playbook.model import Task
    from pyplay.shipping.build import BuiltModule
    from pyplay.workers.contract.messages import TaskResult
    from pyplay.workers.task.context import RemoteRequest, TaskContext
    from pyplay.workers.task.remote import TaskRemote


class RecordMode(RunMode):
    """The mode of a plain run that has a ledger, and of those tasks in any plain run that have lifecycle rules."""

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = OPEN) -> TaskRun:
        """Return the run of `task` on `host`; its result carries notes for the ledger."""
        if task.lifecycle:
            from pyplay.workers.planning.lifecycle.item import LifecycleItem  # noqa: PLC0415  # few tasks have rules

            return NotedTask(context, task, host, gate, partial(LifecycleItem, mode=PLAIN))
        run = (_PlainTask if may_manage(task.resolved_action) else TaskRun)(context, task, host, gate)
        if (play := context.plays[task.play_id]).vars_prompt:
            context.witness.begin(play, run.base)
        return run


class _PlainItem(RecordedItem):
    """An item that has a step only if the ledger may learn something from it."""

    async def run(self) -> ItemOutcome:
        """Run the item to its end. No plan replays what it reads, so it needs no occasion."""
        await ItemRun.run(self)
        if self._calls or self._context.witness.has_news_of(self._ran_on):
            self._outcome.steps = self._steps() if self._calls else (Step(address="", scope=self._ran_on),)
        return self._outcome

    def _remote_for(self, request: RemoteRequest) -> Any:
        return ExaminedRemote(self._context.remote(request), self._call_module)

    def _needs_full_call(self, args: Mapping[str, Any]) -> bool:
        """Whether the call starts a job, or may remove what is under `prevent_destroy`."""
        removes = may_destroy(args)
        return bool(self._task.async_seconds or (removes and self._context.witness.lifecycle.protections(self._ran_on)))

    async def _call_module(self, remote: TaskRemote, name: str, args: Mapping[str, Any], **how: Any) -> dict[str, Any]:
        witness, (connection, become) = self._context.witness, await remote.route()
        self._take_route(witness, connection, become)
        if (
            self._needs_full_call(args)
            or not self._has_receipt(name, args)
            or not _has_survey(module := remote.build(name))
        ):
            return await self._module(remote, name, args, **how)
        in_lane = isinstance(self._gate, CallTurn)  # later calls may be under way, and would overtake a second one
        examiner = _examiner(identify=not witness.knows(self._ran_on), may_repeat=not in_lane)
        result = await remote.module(name, args, examiner=examiner, **how)
        if examiner.must_repeat(result):
            return await self._module(remote, name, args, **how)
        if finding := examiner.finding(module, args, result):
            witness.meet(self._ran_on, finding.marks, connection, self._base.environment.secrets)
            if finding.resources:
                self._note(name, args, finding, how)
        return result


_examiner = cache(RecordedCalls)


def _has_survey(module: BuiltModule) -> bool:
    return module.builtin and "resource" in (module.options or ())


class _PlainTask(TaskRun):
    """A task whose steps become notes for the ledger."""

    def _item_class(self, item_vars: Mapping[str, Any]) -> Callable[..., ItemRun]:
        del item_vars
        return _PlainItem

    async def _finish(self, result: dict[str, Any], label: Any, **fields: Any) -> TaskResult:
        steps = [step for ended in self._outcomes for step in ended.steps]
        notes = self._context.witness.notes(str.__str__(self._host), steps) if steps else None
        return await super()._finish(result, label, notes=notes, **fields)
