"""Running a task so that its result carries a `Step` for each item. Plans and applies build on this."""

from __future__ import annotations

import asyncio
from functools import cache, partial
from operator import attrgetter
from typing import TYPE_CHECKING, Any, cast

from pyplay.diagnostics.errors import AuthorError, HostUnreachable, RunnerError
from pyplay.ledger.model import ENVIRONMENT
from pyplay.plan.model import CONTROLLER, Call, Step, Verdict
from pyplay.plan.snapshot.occasions import Occasion
from pyplay.plan.values import to_stored
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.addresses import loop_key
from pyplay.playbook.keywords import RESULT_READERS
from pyplay.playbook.model import Task, TaskKind
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import replace
from pyplay.workers.contract.values import variable
from pyplay.workers.planning.examine import JOB_STATUS, Check, Finding, Terms, examine
from pyplay.workers.task.context import RemoteRequest
from pyplay.workers.task.item_run import ItemOutcome, ItemRun
from pyplay.workers.task.task_run import OPEN, TaskGate, TaskRun

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Mapping

    from pyplay.actions.base import Remote
    from pyplay.connection.base import BecomeOptions, ConnectionOptions
    from pyplay.templating.templar import Templar
    from pyplay.workers.contract.messages import TaskResult
    from pyplay.workers.planning.ledger.witness import StackObserver
    from pyplay.workers.task.background import Background
    from pyplay.workers.task.context import TaskContext
    from pyplay.workers.task.remote import TaskRemote


ABSENT_STATES = ("absent", "removed", "absent_from_fstab")

_result_readers = attrgetter(*RESULT_READERS)


def talks(task: Task) -> bool:
    """Whether `task` may do something on a host."""
    traits = traits_of(task.resolved_action)
    return traits.talks and not traits.statement


@cache
def may_manage(action: str) -> bool:
    """Whether `action` may have resources for the ledger: commands and reads have none."""
    return traits_of(action).may_manage


def may_destroy(args: Mapping[str, Any]) -> bool:
    """Whether a call with these arguments may remove a resource, or put a link in its place."""
    state = args.get("state")
    return state in ABSENT_STATES or (state == "link" and bool(args.get("force")))


def uses_result(task: Task) -> bool:
    """Whether anything reads the result of `task`, beyond `changed` and `failed`."""
    return any(_result_readers(task))


def _occasion(templar: Templar, task: Task, host: str, item: int | None) -> Occasion:
    """Return a new occasion for an item, or for the task itself. For `run_once`, it does not depend on the host."""
    return Occasion(("" if task.run_once is True else host, task.address, item), templar.environment.state)


class ExaminedRemote:
    """A `Remote` whose calls of modules go through `module`; all else goes to the `plain` one."""

    def __init__(self, remote: Remote, module: Callable[..., Awaitable[dict[str, Any]]]) -> None:
        self.plain, self.module = remote, partial(module, remote)

    def __getattr__(self, name: str) -> Any:
        return getattr(self.plain, name)


class RecordedItem(ItemRun):
    """The item at `position` of its loop. It runs as in a plain run, and notes the calls that it makes."""

    def __init__(self, *args: Any, position: int = 0, **options: Any) -> None:
        super().__init__(*args, **options)
        self._position = position
        self._calls: list[Call] = []
        self._job: Check | None = None  # if the last call started one
        self._witness: StackObserver | None = self._context.witness
        self._route: Mapping[str, Any] = {}
        self._environment: Mapping[str, str] = {}
        self._ran_on = ""
        self._machines: dict[str, str] = {}  # by target, which changes when the delegate is known
        self._pretends = self._detached = self._cut_off = False

    async def run(self) -> ItemOutcome:
        """Run the item to its end, and add its steps to the outcome."""
        with _occasion(self._base, self._task, self._host, self._position):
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
        fields.setdefault("arguments", to_stored(self._arguments))
        fields.setdefault("calls", tuple(self._calls))
        if self._witness is not None and "secret" not in fields and any(call.resources for call in fields["calls"]):
            sensitive = [task.address, task.label, self._key(), self._route]
            fields["secret"] = self._witness.holds_secret(sensitive, self._base.environment.secrets)
        return Step(
            route=self._route,
            cut_off=self._cut_off,
            detached=self._detached,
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
        if self._ran_on:
            return self._ran_on
        if self._target not in self._machines:
            self._machines[self._target] = self._machine_of_target()
        return self._machines[self._target]

    def _machine_of_target(self) -> str:
        context = self._context
        try:
            there = context.variables.templar(self._target, self._play, self._task)
            kind = variable(there, "ansible_connection") or there.resolve(self._task.connection)
            local = short_name(str(kind or context.options.connection or context.settings.transport)) == "local"
        except AuthorError:
            local = False
        return CONTROLLER if local else str.__str__(self._target)

    def _modes(self, templar: Templar) -> tuple[bool, bool, Background | None]:
        self._pretends, diff, background = super()._modes(templar)
        self._detached = background is not None and not background.poll
        return self._pretends, diff, background

    def _remote_for(self, request: RemoteRequest) -> Any:
        """Return a remote that notes each call of a module."""
        return ExaminedRemote(self._context.remote(request), self._module)

    async def _module(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> dict[str, Any]:
        if self._witness is None:
            finding = await self._examine(remote, name, args, **how)
        else:
            finding = await self._witnessed(self._witness, remote, name, args, how)
        self._note(name, args, finding, how)
        return finding.result

    def _note(self, name: str, args: Mapping[str, Any], finding: Finding, how: Mapping[str, Any]) -> None:
        """Add a call that was made to those of the item."""
        call = _call_of(name, args, finding)
        if name == JOB_STATUS and self._job is not None:  # the outcome belongs to the call that started the job
            if not finding.result.get("finished"):
                return
            call = replace(self._calls.pop(), changed=call.changed, failed=call.failed, resources=call.resources)
        else:
            self._job = finding.check if name != JOB_STATUS and "ansible_job_id" in finding.result else None
        self._calls.append(call if self._witness is None else self._for_ledger(self._witness, call, finding, how))

    async def _witnessed(
        self, witness: StackObserver, remote: Remote, name: str, args: Mapping[str, Any], how: Mapping[str, Any]
    ) -> Finding:
        """Make a call, and note where and as whom it ran, and whether it was interrupted."""
        connection, become = await remote.route()
        self._take_route(witness, connection, become)
        self._environment = cast("TaskRemote", remote).environment
        if witness.records and may_destroy(args) and not self._pretends:
            from pyplay.workers.planning.lifecycle.protecting import check_unprotected  # noqa: PLC0415  # if it removes

            lifts = self._lifts_protection()
            await check_unprotected(self._context, self._request(), self._ran_on, name, args, lifts=lifts)
        try:
            finding = await self._examine(remote, name, args, identify=not witness.knows(self._ran_on), **how)
        except (HostUnreachable, RunnerError, asyncio.CancelledError):
            self._cut_off = True
            raise
        self._cut_off = bool(finding.result.get("failed")) and "module_stdout" in finding.result  # it was killed
        witness.meet(self._ran_on, finding.marks, connection, self._base.environment.secrets)
        return finding

    def _take_route(self, witness: StackObserver, connection: ConnectionOptions, become: BecomeOptions | None) -> None:
        self._route = witness.route_of(self._task, connection, become)
        self._ran_on = CONTROLLER if connection.kind == "local" else str.__str__(self._target)

    def _has_receipt(self, name: str, args: Mapping[str, Any]) -> bool:
        """Whether the ledger holds this call of the item already."""
        witness, task = self._witness, self._task
        if witness is None:
            return False
        claimant = self._host, task.address, self._key()
        caller = *claimant, task.label, task.resolved_action, self._route, self._outcome.private
        return witness.has_receipt(self._ran_on, caller, name, args)

    def _intended(
        self, witness: StackObserver, name: str, args: Mapping[str, Any], probe: Finding, how: Mapping[str, Any]
    ) -> Step:
        """Return the step that the `probe` of a call predicts."""
        return self._step(Verdict.CHANGE, calls=(self._for_ledger(witness, _call_of(name, args, probe), probe, how),))

    def _lifts_protection(self) -> bool:
        """Whether the item has `prevent_destroy: false`."""
        return False

    def _request(self) -> RemoteRequest:
        """Return the request for probes beside the item's own calls, which may be sent ahead."""
        return RemoteRequest(
            owner=self._host, target=self._target, task=self._task, play=self._play, templar=self.templar(),
            overlay=self._overlay(), check_mode=True, diff=False, private=self._outcome.private, gate=OPEN,
        )  # fmt: skip

    def _for_ledger(self, witness: StackObserver, call: Call, finding: Finding, how: Mapping[str, Any]) -> Call:
        """Return `call` with its secrets marked; without resources if it ran in check mode."""
        if witness.records and (self._pretends or how.get("check_mode")):
            return replace(call, resources=())
        if not call.resources and self._job is None:
            return call
        declared = (*call.secret, *finding.secret_options) if traits_of(self._task.resolved_action).name else None
        if declared is None and self._environment:
            call = replace(call, args={**call.args, ENVIRONMENT: to_stored(self._environment)})
        secrecy = witness.secrecy(self._task.args, self._base.environment.secrets, private=self._outcome.private)
        blobs: Mapping[str, bytes | str] = how.get("blobs") or {}
        return secrecy.marked(call, declared, blobs.get("src"))

    async def _examine(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> Finding:
        return await examine(remote, name, args, Terms(job=self._job), **how)


def _call_of(name: str, args: Mapping[str, Any], finding: Finding) -> Call:
    changed, failed = bool(finding.result.get("changed")), bool(finding.result.get("failed"))
    return Call(
        module=to_stored(name), args=to_stored(args), changed=changed, failed=failed, resources=finding.resources
    )


class RecordedTask(TaskRun):
    """One task on one host. `make_item` creates its items, as `RecordedItem` or a subclass."""

    sends_steps = True

    def __init__(
        self, context: TaskContext, task: Task, host: str, gate: TaskGate, make_item: Callable[..., RecordedItem]
    ) -> None:
        super().__init__(context, task, host, gate)
        self._make_item = make_item
        self._positions: dict[int, tuple[int, Mapping[str, Any]]] = {}  # by identity: an item may be begun twice
        self._witness: StackObserver | None = context.witness
        if self._witness is not None:
            self._witness.begin(self._play, self._base)
            self._witness.lifecycle.tasks[task.play_id][task] = None

    def skipped(self) -> TaskResult | None:
        """See `TaskRun`. The condition gets the same recorded answers as it would in the task's only item."""
        if not self._task.when:
            return None
        with _occasion(self._base, self._task, self._host, 0):
            return super().skipped()

    async def run(self) -> TaskResult:
        """See `TaskRun`."""
        with _occasion(self._base, self._task, self._host, None):
            return await super().run()

    def _item_class(self, item_vars: Mapping[str, Any]) -> Callable[..., ItemRun]:
        position, _ = self._positions.setdefault(id(item_vars), (len(self._positions), item_vars))
        return partial(self._make_item, position=position)

    async def _finish(self, result: dict[str, Any], label: Any, **fields: Any) -> TaskResult:
        halts = any(ended.halts for ended in self._outcomes)
        steps = tuple(step for ended in self._outcomes for step in ended.steps)
        notes = self._witness.notes(str.__str__(self._host), steps) if self._witness and steps else None
        if self._witness is not None:
            self._witness.lifecycle.took(str.__str__(self._host), steps)
        finished = await super()._finish(result, label, steps=steps if self.sends_steps else (), notes=notes, **fields)
        return replace(finished, halts=True, ignored=False) if halts else finished


class NotedTask(RecordedTask):
    """A task of a plain run: its steps stay in the worker."""

    sends_steps = False
