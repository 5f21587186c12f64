"""The mode in which workers run a playbook without a plan, and report its resources for the ledger.

This is the setting `ledger = always`. Tasks behave exactly as in a run without a ledger. To keep this cheap, a module
call takes one of two paths:

- The *fast path* is for a call that has a *receipt*: the ledger shows that the same task has made it before. The host
  then reports the call's resources only if the call changes them.
- Any other call goes through an `ItemRecorder`, and the host always reports. That code is imported only when it is
  needed, so a run that changes nothing does not load it.

Receipts are void once a host has been reinstalled. So the first call to each machine also asks for its machine id.
"""

from __future__ import annotations

from contextlib import suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.model import CONTROLLER
from pyplay.planning.calls.protocol import EXAMINERS, FOR_CHANGES, NOT_RUN, RESOURCES, STATE_READERS, take_marks
from pyplay.planning.calls.routes import machine_identity_of
from pyplay.planning.record.attachments import Attachments
from pyplay.planning.record.claiming import Claimant, may_destroy, may_manage
from pyplay.tasks.lookahead.pipelines import CallPosition
from pyplay.tasks.parts import PREFETCHED, ItemParts, RemoteCall, SendCall
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskHooks, TaskRun

if TYPE_CHECKING:
    from collections.abc import Awaitable, Mapping, Sequence

    from pyplay.base.source.shapes import ModuleOptions, Result
    from pyplay.language.playbook.model import Task
    from pyplay.planning.record.item_recorder import ItemRecorder
    from pyplay.planning.record.ledger_view import LedgerView
    from pyplay.tasks.context import TaskContext
    from pyplay.tasks.contract.messages import TaskResult
    from pyplay.tasks.item_outcome import ItemOutcome
    from pyplay.tasks.item_run import ItemRun
    from pyplay.tasks.remote import TaskRemote
    from pyplay.transport.shipping.build import BuiltModule, ModuleBuilder


class RecordMode(RunMode):
    """The mode of a plain run with a ledger. Runs without a ledger also use it for tasks with lifecycle rules."""

    def __init__(self, ledger_view: LedgerView | None) -> None:
        self._ledger_view = ledger_view

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return a run of `task` on `host` whose result carries the updates for the ledger."""
        run = TaskRun(context, task, host, gate)
        if task.lifecycle is not None or self._ledger_view is None:
            from pyplay.planning.lifecycle.item import with_rules  # noqa: PLC0415  # few tasks have rules

            return with_rules(run, self._ledger_view)
        if run.play.vars_prompt:
            from pyplay.planning.calls.secrecy import protect_prompt_answers  # noqa: PLC0415  # few plays prompt

            protect_prompt_answers(run.play, run.base)
        return _ReportingTask(run, self._ledger_view) if may_manage(task.resolved_action) else run


class _ReportingTask(TaskHooks):
    """A task that attaches to its result what its items have found for the ledger."""

    def __init__(self, run: TaskRun, ledger_view: LedgerView) -> None:
        self._run, self._ledger_view = run, ledger_view

    def skipped(self) -> TaskResult | None:
        return self._run.skipped()

    async def run(self) -> TaskResult:
        finished = self._run.skipped() or await self._run.run_items(self)
        attached: list[Attachments] = [ended.attachments for ended in self._run.outcomes if ended.attachments]
        if not attached:
            return finished
        steps = [step for attachments in attached for step in attachments.steps]
        machines = [attachments.machine for attachments in attached]
        notes = self._ledger_view.notes(str.__str__(finished.host), steps, machines)
        return replace(finished, attachments=Attachments(notes=notes)) if notes else finished

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        return _ReportingItem(item, self._ledger_view).run()


class _NeedsRecording(Exception):  # noqa: N818  # a normal outcome, not an error
    """A call cannot take the fast path. It has not been sent."""


class _ReportingItem:
    """One loop item, or a task without a loop. It gets a recorder only if it may have something new for the ledger."""

    _recorder: ItemRecorder | None = None
    _identified_machine = ""  # the machine that has sent its id on the fast path
    _identifies: bool  # whether the current call asks the host for its machine id
    _may_repeat: bool  # whether the current call may be sent a second time

    def __init__(self, item: ItemRun, ledger_view: LedgerView) -> None:
        self._item, self._ledger_view, self._claimant = item, ledger_view, Claimant(item)

    async def run(self) -> ItemOutcome:
        parts = ItemParts(around_call=(self._call,), find_unchanged=_find_unchanged)
        ended = await self._item.run(parts)
        recorder = self._recorder
        steps = recorder.steps() if recorder and recorder.calls else ()
        machine = self._identified_machine or (recorder.identified_machine if recorder else "")
        if steps or machine:
            ended.attachments = Attachments(steps, machine=machine)
        return ended

    async def _call(self, _proceed: SendCall, call: RemoteCall) -> Result:
        """Make `call` on the fast path if possible, and otherwise through the recorder."""
        result = await self._try_fast_path(call)
        if result is None:
            result = await self._recorder_for(call).call(call)
        return result

    async def _try_fast_path(self, call: RemoteCall) -> Result | None:
        """Return the result of `call`, or None if it has changed nothing yet and needs the recorder."""
        if PREFETCHED in call.options:
            # A recursive `copy` has already found this file unchanged. Its call for the top of the tree has identified
            # the machine, and told the claimant how the item connects.
            return {"changed": False} if self._claimant.has_receipt(self._ledger_view, call) else None
        try:
            examiner = partial(self._prepare_fast_call, call)
            result = await call.remote.module(call.name, call.args, examiner=examiner, **call.options)
        except _NeedsRecording:
            return None
        if self._may_repeat and result.get(RESOURCES) == NOT_RUN:  # see `_FastPathExaminer`
            return None
        if RESOURCES in result:
            self._take_report(call, result)
        elif self._identifies and (marks := take_marks(result)):
            await self._take_identity(call, marks)
        return result

    def _prepare_fast_call(
        self, call: RemoteCall, module: BuiltModule, builder: ModuleBuilder
    ) -> tuple[BuiltModule, dict[str, Any] | None]:
        """Return the module and the host's instructions for the fast path, or raise _NeedsRecording.

        `Remote.module` calls this just before it sends `call`, when the module and the connection are known.
        """
        destination = call.remote.destination
        self._claimant.take_route(destination.connection, destination.become)
        if not self._may_take_fast_path(call, module):
            raise _NeedsRecording
        self._identifies = not self._ledger_view.machines.has_seen(self._claimant.machine)
        # With look-ahead, later calls may already have been sent. The call must not be repeated then, because it would
        # run after them.
        gate = self._item.gate
        looks_ahead = gate is not NO_GATE and isinstance(gate, CallPosition)
        self._may_repeat = not looks_ahead
        examiner = _shared_examiner(identify=self._identifies, may_repeat=self._may_repeat)
        return examiner(module, builder)

    def _may_take_fast_path(self, call: RemoteCall, module: BuiltModule) -> bool:
        declares_resources = "resource" in (module.options or ())
        if not module.builtin or not declares_resources or self._item.task.async_seconds:
            return False
        if may_destroy(call.args) and self._ledger_view.lifecycle.protections(self._claimant.machine):
            return False  # the recorder enforces `prevent_destroy`
        return self._claimant.has_receipt(self._ledger_view, call)

    def _take_report(self, call: RemoteCall, result: Result) -> None:
        """Remove the host's report from the `result` of a finished call, and record the call."""
        from pyplay.planning.calls.examine import finding_in  # noqa: PLC0415

        recorder = self._recorder_for(call)
        finding = finding_in(call.remote, call.name, call.args, result)
        recorder.note_machine(finding, call.remote.destination.connection)
        if finding.resources:
            recorder.record(call, finding)

    async def _take_identity(self, call: RemoteCall, marks: Mapping[str, str]) -> None:
        """Note which machine has answered a call that changed nothing. `marks` has its machine id and host key."""
        ledger_view, machine, peer = self._ledger_view, self._claimant.machine, call.remote.peer
        identity = machine_identity_of(peer, marks)
        # A delegate need not be in the inventory. If it were not reported, it would look like a host's former name.
        is_delegate = machine not in (self._item.host, CONTROLLER)
        ledger_view.machines.note(machine, identity, peer.options, self._item, only_if_changed=not is_delegate)
        self._identified_machine = machine
        if ledger_view.machines.is_replaced(machine):
            await self._record_on_new_machine(call)

    async def _record_on_new_machine(self, call: RemoteCall) -> None:
        """Repeat `call` in check mode to learn its resources, since its receipt was that of the former machine.

        Later tasks may already have run. If the call would now change something, or fails, the next run records it.
        """
        from pyplay.planning.calls.examine import Terms, examine  # noqa: PLC0415

        remote = self._item.context.remote(replace(call.remote.request, gate=NO_GATE, check_mode=True, diff=False))
        with suppress(HostUnreachable, RunnerError):
            finding = await examine(remote, call.name, call.args, Terms(identify=True), blobs=call.options.get("blobs"))
            if not any(finding.result.get(status) for status in ("changed", "failed", "skipped")):
                self._recorder_for(call).record(call, finding)

    def _recorder_for(self, call: RemoteCall) -> ItemRecorder:
        if self._recorder is None:
            from pyplay.planning.record.item_recorder import ItemRecorder  # noqa: PLC0415

            self._recorder = ItemRecorder(self._item, self._ledger_view, claimant=self._claimant)
            self._recorder.is_check_mode = call.remote.request.check_mode
        return self._recorder


def _find_unchanged(remote: TaskRemote, name: str, calls: Sequence[ModuleOptions]) -> Awaitable[Mapping[int, object]]:
    """Ask the host about all files of a recursive `copy` at once. This wrapper only delays the import."""
    from pyplay.planning.calls.examine import find_unchanged  # noqa: PLC0415

    return find_unchanged(remote, name, calls)


class _FastPathExaminer:
    """Adds the host's code for the fast path to a built-in module.

    The host reports the resources of such a call only if the call changes something. If the module's check mode is
    exact, the call is first *rehearsed*, that is, run in check mode.

    If `may_repeat` is set, a rehearsed module is sent without the code that finds resources. If the rehearsal then
    shows a change, the host answers NOT_RUN, and the worker repeats the call with that code.
    """

    def __init__(self, *, identify: bool, may_repeat: bool) -> None:
        self._identify, self._may_repeat = identify, may_repeat
        self._prepared: dict[str, tuple[BuiltModule, dict[str, Any] | None]] = {}

    def __call__(self, module: BuiltModule, builder: ModuleBuilder) -> tuple[BuiltModule, dict[str, Any] | None]:
        """Return the module with the additional code that it needs, and the instructions for the host."""
        if module.digest not in self._prepared:
            self._prepared[module.digest] = self._prepare(module, builder)
        return self._prepared[module.digest]

    def _prepare(self, module: BuiltModule, builder: ModuleBuilder) -> tuple[BuiltModule, dict[str, Any]]:
        short_name = module.name.rpartition(".")[2]
        rehearse = traits_of(short_name).exact_check
        instructions: dict[str, Any] = {"recorded": "rehearse" if rehearse else "run"}
        if self._identify:
            instructions["identify"] = True
        fast_path_code = EXAMINERS + "recorded"
        if rehearse and self._may_repeat:
            return builder.with_parts(module, fast_path_code), instructions
        # "survey" is the host's name for the class that reads the state of a module's resources.
        reader_class = STATE_READERS + (module.options or {})["resource"]["survey"]
        reader_module = reader_class.rpartition(".")[0]
        reporting_code = EXAMINERS + "examination", reader_module, *FOR_CHANGES
        # After a rehearsal, the host needs that code only if something changes, and so imports it late.
        preloaded = () if rehearse else reporting_code
        extended = builder.with_parts(module, fast_path_code, *preloaded, late=reporting_code)
        return extended, {**instructions, "survey": reader_class}


_shared_examiner = cache(_FastPathExaminer)  # so that a worker prepares a module once, and not for each call
