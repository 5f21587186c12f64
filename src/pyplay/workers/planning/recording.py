"""Running a task so that its result carries a `Step` for each item. Plans and applies build on this."""

from __future__ import annotations

import datetime as dt
from functools import partial
from typing import TYPE_CHECKING, Any, cast

from pyplay.diagnostics.errors import AuthorError
from pyplay.plan.model import CONTROLLER, Call, Step, Verdict
from pyplay.plan.values import Pending
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.addresses import loop_key
from pyplay.playbook.model import Task, TaskKind
from pyplay.source.prefixes import short_name
from pyplay.source.shapes import is_map
from pyplay.startup.dataclass import replace
from pyplay.templating.unknowns.value import Unknown
from pyplay.workers.contract.values import variable
from pyplay.workers.planning.examine import JOB_STATUS, Check, Finding, Terms, examine
from pyplay.workers.task.item_run import ItemOutcome, ItemRun
from pyplay.workers.task.task_run import TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Mapping

    from pyplay.actions.base import ActionCall, Remote
    from pyplay.workers.contract.messages import TaskResult
    from pyplay.workers.task.background import Background
    from pyplay.workers.task.context import TaskContext


def stored(value: Any) -> Any:
    """Return `value` as a plan keeps it: JSON data, with `Pending` for unknowns."""
    if isinstance(value, str):
        return str.__str__(value)
    if isinstance(value, Unknown):
        return Pending(value.reason, value.text)
    if is_map(value):
        return {str.__str__(str(key)): stored(member) for key, member in value.items()}
    if isinstance(value, (list, tuple)):
        return [stored(member) for member in cast("list[Any]", value)]
    if isinstance(value, (dt.date, dt.time)):
        return value.isoformat()
    if isinstance(value, bytes):
        return value.decode("utf-8", "surrogateescape")
    return value if value is None or isinstance(value, (int, float)) else str(value)


def talks(task: Task) -> bool:
    """Whether `task` may do something on a host."""
    traits = traits_of(task.resolved_action)
    return traits.talks and not traits.statement


class _ExaminedRemote:
    """A `Remote` whose calls of modules go through `module`."""

    def __init__(self, remote: Remote, module: Callable[..., Awaitable[dict[str, Any]]]) -> None:
        self._remote, self.module = remote, partial(module, remote)

    def __getattr__(self, name: str) -> Any:
        return getattr(self._remote, name)


class RecordedItem(ItemRun):
    """The item at `position` of its loop. It runs as in a plain run, and notes the calls that it makes."""

    def __init__(self, *args: Any, position: int, **options: Any) -> None:
        super().__init__(*args, **options)
        self._position = position
        self._calls: list[Call] = []
        self._job: Check | None = None  # if the last call started one

    async def run(self) -> ItemOutcome:
        """Run the item to its end, and add its steps to the outcome."""
        await super().run()
        self._outcome.steps += self._steps()
        return self._outcome

    def _steps(self) -> tuple[Step, ...]:
        """Return what the item did: nothing if it was skipped or stayed on the controller."""
        result = self._outcome.result
        if result.get("failed") or result.get("unreachable"):
            return (self._step(Verdict.FAILURE, reason=str(result.get("msg"))),)
        if self._arguments is None or not talks(self._task):
            return ()
        if any(resource.changes for call in self._calls for resource in call.resources):
            return (self._step(Verdict.CHANGE),)
        return (self._step(Verdict.ACTION if result.get("changed") else Verdict.NONE),)

    def _step(self, verdict: Verdict, **fields: Any) -> Step:
        task, machine = self._task, self._machine()
        fields.setdefault("arguments", stored(self._arguments))
        fields.setdefault("calls", tuple(self._calls))
        return Step(
            address=task.address,
            key=self._key(),
            item=self._position,
            name=str.__str__(task.label),
            place=task.origin.shown,
            action=str.__str__(task.resolved_action),
            scope="" if machine == self._host else machine,
            verdict=verdict,
            private=self._outcome.private,
            once=task.run_once not in (None, False),
            handler=task.kind is TaskKind.HANDLER,
            **fields,
        )

    def _key(self) -> str:
        if not self._item_vars or self._outcome.private:
            return ""
        control, label = self._task.loop_control, self._item_vars[self._item_vars["ansible_loop_var"]]
        try:
            label = label if control is None or control.label is None else self.templar().resolve(control.label)
        except AuthorError:
            label = None
        return loop_key(label, self._task.role.path if self._task.role else self._play.basedir)

    def _machine(self) -> str:
        """Return the name of the machine on which the item runs; all local connections lead to one machine."""
        context = self._context
        try:
            there = context.variables.templar(self._target, self._play, self._task)
            kind = variable(there, "ansible_connection") or there.resolve(self._task.connection)
            local = short_name(str(kind or context.options.connection or context.settings.transport)) == "local"
        except AuthorError:
            local = False
        return CONTROLLER if local else str.__str__(self._target)

    async def _act(self, call: ActionCall, background: Background | None) -> dict[str, Any]:
        return await super()._act(self._examined(call), background)

    def _examined(self, call: ActionCall) -> ActionCall:
        """Return `call` with a remote that notes each call of a module."""
        return replace(call, remote=_ExaminedRemote(call.remote, self._module))

    async def _module(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> dict[str, Any]:
        finding = await self._examine(remote, name, args, **how)
        changed = bool(finding.result.get("changed"))
        if name == JOB_STATUS and self._job is not None:  # the outcome belongs to the call that started the job
            if finding.result.get("finished"):
                self._calls[-1] = replace(self._calls[-1], changed=changed, resources=finding.resources)
            return finding.result
        self._job = finding.check if name != JOB_STATUS and "ansible_job_id" in finding.result else None
        self._calls.append(Call(module=stored(name), args=stored(args), changed=changed, resources=finding.resources))
        return finding.result

    async def _examine(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> Finding:
        return await examine(
            remote,
            name,
            args,
            Terms(
                job=self._job,
            ),
            **how,
        )


class RecordedTask(TaskRun):
    """One task on one host, whose items `make_item` makes: a `RecordedItem` or a subclass."""

    def __init__(
        self, context: TaskContext, task: Task, host: str, gate: TaskGate, make_item: Callable[..., RecordedItem]
    ) -> None:
        super().__init__(context, task, host, gate)
        self._make_item = make_item
        self._positions: dict[int, tuple[int, Mapping[str, Any]]] = {}  # by identity: an item may be begun twice

    def _item_class(self, item_vars: Mapping[str, Any]) -> Callable[..., ItemRun]:
        position, _ = self._positions.setdefault(id(item_vars), (len(self._positions), item_vars))
        return partial(self._make_item, position=position)

    async def _finish(self, result: dict[str, Any], label: Any) -> TaskResult:
        finished = await super()._finish(result, label)
        halts = any(ended.halts for ended in self._outcomes)
        steps = tuple(step for ended in self._outcomes for step in ended.steps)
        return replace(finished, steps=steps, halts=halts, ignored=finished.ignored and not halts)
