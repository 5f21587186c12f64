"""Record what a task does while it runs. Plans, applies and runs with a ledger all use these recorders.

Each module call is routed through `examine`, so that the host reports the resources that the call manages. The calls of
one loop item are then summarized as a `Step`, which is returned with the task's result.

`ItemRecorder` does that for one item, and `TaskRecorder` collects the steps of a task. They decide nothing: a plan or
an apply passes in the function that makes each call, and so adds its predictions or checks.
"""

from __future__ import annotations

import asyncio
from contextlib import suppress
from operator import attrgetter
from typing import TYPE_CHECKING, Any, TypeAlias

from pyplay.actions.base import ActionRefused
from pyplay.connection.kinds import DEVICE_ACTIONS, DEVICE_KINDS
from pyplay.contract.values import variable
from pyplay.diagnostics.errors import AuthorError, HostUnreachable, RunnerEnded, RunnerError
from pyplay.ledger.model import ENVIRONMENT, Key
from pyplay.ledger.resources.bounds import cost_of_keeping
from pyplay.planning.model.steps import CONTROLLER, Call, Step, Verdict
from pyplay.planning.model.values import to_stored
from pyplay.planning.record.attachments import Attachments, steps_of
from pyplay.planning.record.claiming import Claimant, machine_behind, may_destroy
from pyplay.planning.record.examine import JOB_STATUS, Check, Finding, Terms, examine
from pyplay.planning.record.protection import destruction_of
from pyplay.planning.record.protocol import CANDIDATES, IDS
from pyplay.planning.record.secrecy import Secrecy, holds_secret
from pyplay.planning.record.traits import never_changed
from pyplay.planning.snapshot.replay_keys import ReplayKey
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.keywords import RESULT_READERS
from pyplay.playbook.model import Task, TaskKind
from pyplay.shipping.call_status import CallState
from pyplay.source.blocking import BlockingLookup, without_blocking
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import replace
from pyplay.tasks.context import RemoteRequest
from pyplay.tasks.keywords import notifications_of
from pyplay.tasks.parts import ActionOptions, ItemParts, RemoteCall, SendCall
from pyplay.tasks.task_run import NO_GATE, TaskHooks, TaskRun
from pyplay.templating.syntax import is_template

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Mapping, Sequence

    from pyplay.connection.base import ConnectionOptions
    from pyplay.contract.messages import TaskResult
    from pyplay.ledger.resources.model import Resource
    from pyplay.planning.model.replacements import Replacement
    from pyplay.planning.record.ledger_view import LedgerView
    from pyplay.planning.record.protection import Protections
    from pyplay.source.shapes import Result
    from pyplay.tasks.context import TaskContext
    from pyplay.tasks.item_outcome import ItemOutcome
    from pyplay.tasks.item_run import ItemRun
    from pyplay.templating.templar import Templar

Examiner: TypeAlias = "Callable[[RemoteCall], Awaitable[Finding]]"

KNOWN_FINDING = "known_finding"
"""The option of a call that needs no host. Its value is a function that returns the call's `Finding`."""

_result_readers = attrgetter(*RESULT_READERS)


def contacts_host(task: Task) -> bool:
    """Whether `task` may run something on a host. Actions such as `debug` and `include_tasks` do not."""
    traits = traits_of(task.resolved_action)
    return traits.contacts_host and not traits.statement


def _is_built_in(action: str) -> bool:
    return bool(traits_of(action).name)


def uses_result(task: Task) -> bool:
    """Whether anything reads the result of `task`, beyond `changed` and `failed`."""
    return any(_result_readers(task))


def replay_key_name(task: Task, host: str, item: int | None) -> tuple[Any, ...]:
    """Return the name of the replay key of an item, or of the task itself if `item` is None.

    Under its replay key, a plan stores what the item reads on the controller, such as lookup results. The apply uses
    the same key to replay those reads. Under `run_once`, the key does not depend on the host.
    """
    return "" if task.run_once is True else host, task.address, item


def _replay_key(run: TaskRun | ItemRun, item: int | None) -> ReplayKey:
    return ReplayKey(replay_key_name(run.task, run.host, item), run.base.environment.state)


class ItemRecorder:
    """Records the module calls of `item`, and makes its step. `position` is its index in the loop.

    Attributes:
        calls: The calls that have been recorded.
        claimant: Knows the item's key, machine and route, under which the ledger records its resources.
        detached: Whether the item leaves a job running, with `poll: 0`.
        identified_machine: The name of the item's machine, once that has reported its identity.
        job: Validates the resources of the async job that the last call started.
        only_shown: Whether the step is for a plan that will not be saved or applied, and so never reaches the ledger.
        rules: The evaluated lifecycle rules. Like `tainted` and `replacement`, they become a field of the step.
        steps_before: The steps of the actions that the item has triggered before its call. See also `steps_after`.
    """

    def __init__(
        self, item: ItemRun, ledger_view: LedgerView | None, position: int = 0, claimant: Claimant | None = None
    ) -> None:
        self.item, self.ledger_view, self.position = item, ledger_view, position
        self.claimant = claimant or Claimant(item)
        self.calls: list[Call] = []
        self.job: Check | None = None
        self.is_check_mode = self.detached = self.only_shown = self.tainted = False
        self._cut_off = False  # the last call got no answer, so it may or may not have changed the host
        self.rules: dict[str, Any] = {}
        self.replacement: Replacement | None = None
        self.steps_before: tuple[Step, ...] = ()
        self.steps_after: tuple[Step, ...] = ()
        self.identified_machine = ""
        self._environment: Mapping[str, str] = {}
        self._machines: dict[str, str] = {}  # a cache by target host, which changes once `delegate_to` is rendered

    def parts(self) -> ItemParts:
        """Return the parts of an item that runs normally, and is only recorded."""
        return ItemParts(action_options=self.note_options, around_call=(self._call,))

    def following_ids(self, parts: ItemParts) -> ItemParts:
        """Return `parts`, changed so that a call keeps the cloud resources that the ledger records for the item.

        A cloud chooses the id of what it creates, so the arguments alone may not say which resource the item has made.
        The recorded ids are therefore sent along as `CANDIDATES`.
        """
        if self.ledger_view is None or _is_built_in(self.item.task.resolved_action):
            return parts
        return replace(parts, around_call=(self._add_recorded_ids, *parts.around_call))

    async def _add_recorded_ids(self, proceed: SendCall, call: RemoteCall) -> Result:
        declaration = None if _is_built_in(call.name) else call.remote.declaration(call.name)
        if self.ledger_view and not self.is_check_mode and declaration and declaration.tracks_ids(call.args):
            candidates = self.ledger_view.ids.candidates(declaration, call.args, self.item, self.claimant.key())
            call = call._replace(args={**call.args, CANDIDATES: candidates})
        return await proceed(call)

    async def run(self, parts: ItemParts, steps: Callable[[], Sequence[Step]]) -> ItemOutcome:
        """Run the item under its replay key, and attach to its outcome what `steps` then returns."""
        with _replay_key(self.item, self.position):
            ended = await self.item.run(parts)
            ended.attachments = Attachments((*self.steps_before, *steps(), *self.steps_after))
        return ended

    # -- its step ------------------------------------------------------------------------------------------------

    def verdict(self) -> Verdict | None:
        """Return what the finished item has done, or None if it was skipped or needed no host."""
        result = self.item.outcome.result
        if result.get("failed") or result.get("unreachable"):
            return Verdict.FAILURE
        if self.item.arguments is None or not contacts_host(self.item.task):
            return None
        if any(resource.changes for resource in self.resources):
            return Verdict.CHANGE
        return Verdict.ACTION if result.get("changed") else Verdict.NONE

    def steps(self) -> tuple[Step, ...]:
        """Return the step of the finished item, if it has one."""
        verdict = self.verdict()
        if verdict is Verdict.FAILURE:
            return (self.step(verdict, reason=str(self.item.outcome.result.get("msg"))),)
        return () if verdict is None else (self.step(verdict),)

    def step(self, verdict: Verdict, **fields: Any) -> Step:
        """Return a step for the item as it is now, with these additional `fields`."""
        item, task, machine = self.item, self.item.task, self.machine()
        key, route = self.claimant.key(), self.claimant.route
        fields.setdefault("calls", tuple(self.calls))
        fields.setdefault("replacement", self.replacement)
        if self.only_shown:
            fields["secret"] = True  # skips the search for secrets
        elif self.ledger_view is not None and any(call.resources for call in fields["calls"]):
            fields["secret"] = holds_secret([task.address, task.label, key, route], item.base.environment.secrets)
            fields |= self._title_and_notifications()
        elif self.ledger_view is not None and any(status.state is CallState.BROKEN_OFF for status in item.sent):
            fields |= self._title_and_notifications()  # its handlers stay pending
        return Step(
            arguments=to_stored(item.arguments),
            route=route,
            cut_off=self._cut_off,
            detached=self.detached,
            unexpected_facts=tuple(sorted(item.unexpected_facts)),
            address=task.address,
            key=key,
            item=self.position,
            name=str.__str__(task.label),
            place=task.origin.shown,
            action=str.__str__(task.resolved_action),
            scope="" if machine == item.host else machine,
            verdict=verdict,
            private=item.outcome.private,
            once=task.run_once not in (None, False),
            handler=task.kind is TaskKind.HANDLER,
            lifecycle=dict(self.rules),
            tainted=self.tainted,
            **fields,
        )

    def _title_and_notifications(self) -> dict[str, Any]:
        """Return the step's `title` and `notify`, as far as they can be rendered and are no secret."""
        item, task = self.item, self.item.task
        fields: dict[str, Any] = {}
        if is_template(task.name) and not item.outcome.private:
            with suppress(AuthorError, BlockingLookup):
                fields["title"] = task.titled(str(without_blocking(item.base.resolve, task.name, repeatable=False)))
        if task.notify and not never_changed(task):
            with suppress(AuthorError, BlockingLookup):
                fields["notify"] = without_blocking(notifications_of, item.templar(), task, repeatable=False)
        if not fields or holds_secret(list(fields.values()), item.base.environment.secrets):
            return {}
        return {
            "title": str.__str__(fields.get("title", "")),
            "notify": tuple(map(str.__str__, fields.get("notify", ()))),
        }

    def predicted_step(self, call: RemoteCall, probe: Finding) -> Step:
        """Return the step that is predicted by `probe`, the outcome of `call` in check mode."""
        return self.step(Verdict.CHANGE, calls=(self._for_ledger(_call_of(call, probe), probe, call.options),))

    def machine(self) -> str:
        """Return the name of the machine on which the item runs. For every local connection, that is CONTROLLER."""
        if self.claimant.machine:
            return self.claimant.machine
        target = self.item.target
        if target not in self._machines:
            self._machines[target] = self._machine_of(target)
        return self._machines[target]

    def _machine_of(self, target: str) -> str:
        context, task = self.item.context, self.item.task
        try:
            templar = context.variables.templar(target, self.item.play, task)
            kind = variable(templar, "ansible_connection") or templar.resolve(task.connection)
        except AuthorError:
            return str.__str__(target)
        kind = short_name(str(kind or context.options.connection or context.settings.transport))
        # A network device runs no Python, so an ordinary module runs on the controller instead.
        runs_on_controller = kind in DEVICE_KINDS and traits_of(task.resolved_action).name not in DEVICE_ACTIONS
        return CONTROLLER if kind == "local" or runs_on_controller else str.__str__(target)

    # -- its calls -----------------------------------------------------------------------------------------------

    def note_options(self, _templar: Templar, options: ActionOptions) -> ActionOptions:
        """Note whether the action runs in check mode, or leaves a job running. Return `options` unchanged."""
        self.is_check_mode = options.check_mode
        self.detached = options.background is not None and not options.background.poll
        return options

    async def _call(self, _proceed: SendCall, call: RemoteCall) -> Result:
        return await self.call(call)

    async def call(self, call: RemoteCall, examiner: Examiner | None = None) -> Result:
        """Send `call`, record it, and return its result. Raises as `Remote.module` does."""
        finding = await self.send(call, examiner or self._examine)
        self.record(call, finding)
        return finding.result

    def _examine(self, call: RemoteCall) -> Awaitable[Finding]:
        terms = Terms(job=self.job, tracks_ids=self.ledger_view is not None and not self.is_check_mode)
        return examine(call.remote, call.name, call.args, terms, **call.options)

    async def send(self, call: RemoteCall, examiner: Examiner) -> Finding:
        """Make `call` with `examiner`. With a ledger, note where and as whom it ran, and whether it was interrupted."""
        answer: Callable[[], Finding] | None = call.options.get(KNOWN_FINDING)
        if self.ledger_view is None:
            return answer() if answer else await examiner(call)
        connection, become = await call.remote.route()
        self.claimant.take_route(connection, become)
        self._environment = call.remote.environment
        if self.ledger_view.records and may_destroy(call.args) and not self.is_check_mode:
            request, protections = self.probe_request(), self.ledger_view.protections
            await check_unprotected(self.item.context, request, call, protections, lifts=self.lifts_protection)
        try:
            finding = answer() if answer else await examiner(call._replace(options={**call.options, "identify": True}))
        except (HostUnreachable, RunnerError, asyncio.CancelledError) as error:
            self._cut_off = True
            if isinstance(error, HostUnreachable) and not isinstance(error, RunnerEnded):
                self.ledger_view.disconnected.add((self.item.host, self.item.task.address))
            raise
        # A failure with raw output means that the module was killed before it could answer.
        self._cut_off = bool(finding.result.get("failed")) and "module_stdout" in finding.result
        self.note_machine(finding, connection)
        return finding

    def record(self, call: RemoteCall, finding: Finding) -> None:
        """Append a finished call to `calls`. Raises RunnerError if the host has reported too much."""
        if finding.resources and not finding.is_as_approved:
            self.item.context.quota_of(self.item.host).keep(cost_of_keeping(finding.resources))
        made = _call_of(call, finding)
        if call.name == JOB_STATUS and self.job is not None:  # the outcome belongs to the call that started the job
            if not finding.result.get("finished"):
                return
            made = replace(self.calls.pop(), changed=made.changed, failed=made.failed, resources=made.resources)
        else:
            self.job = finding.check if call.name != JOB_STATUS and "ansible_job_id" in finding.result else None
        self.calls.append(self._for_ledger(made, finding, call.options))

    @property
    def resources(self) -> list[Resource]:
        """The resources of all recorded calls."""
        return [resource for call in self.calls for resource in call.resources]

    def map_resources(self, change: Callable[[Resource], Resource]) -> None:
        """Replace each resource of the recorded calls by what `change` makes of it."""
        self.calls = [replace(call, resources=tuple(map(change, call.resources))) for call in self.calls]

    def note_machine(self, finding: Finding, connection: ConnectionOptions) -> None:
        """Tell the ledger which machine has answered, if `finding` says so."""
        if finding.machine and self.ledger_view is not None:
            machine = self.identified_machine = self.claimant.machine
            self.ledger_view.note_machine(machine, finding.machine, connection, self.item.base.environment.secrets)

    @property
    def lifts_protection(self) -> bool:
        """Whether the item has `prevent_destroy: false`."""
        return self.rules.get("prevent_destroy") is False

    def probe_request(self) -> RemoteRequest:
        """Return a request for additional check-mode calls. These bypass look-ahead, unlike the item's own calls."""
        item = self.item
        return RemoteRequest(
            owner=item.host, target=item.target, task=item.task, play=item.play, templar=item.templar(),
            overlay=item.overlay(), check_mode=True, diff=False, private=item.outcome.private, gate=NO_GATE,
        )  # fmt: skip

    def _for_ledger(self, call: Call, finding: Finding, call_options: Mapping[str, Any]) -> Call:
        """With a ledger, return `call` with its secrets marked, and bound to the machine that has answered it.

        If the run writes to the ledger and the call was made in check mode, its resources are dropped instead.
        """
        ledger_view, item, task = self.ledger_view, self.item, self.item.task
        if ledger_view is None or (self.only_shown and not any(each.changes for each in call.resources)):
            return call
        if ledger_view.records and (self.is_check_mode or call_options.get("check_mode")):
            return replace(call, resources=())
        if not call.resources and self.job is None:
            return call
        if ledger_view.records and finding.machine:
            call = replace(call, binding=finding.machine["binding"])
        declared = (*call.secret, *finding.secret_options) if _is_built_in(task.resolved_action) else None
        if declared is None and self._environment:
            # A third-party module may find its server or credentials there, and a removal must repeat the call.
            call = replace(call, args={**call.args, ENVIRONMENT: to_stored(self._environment)})
        secrets = item.base.environment.secrets
        secrecy = Secrecy(task.args, secrets, private=item.outcome.private, shows_diff=task.diff is not False)
        blobs: Mapping[str, bytes | str] = call_options.get("blobs") or {}
        return secrecy.mark_secrets(call, declared, blobs.get("src"))


def _call_of(call: RemoteCall, finding: Finding) -> Call:
    """Return `call` as a step stores it: with the cloud ids that were found, in place of the candidates."""
    changed, failed = bool(finding.result.get("changed")), bool(finding.result.get("failed"))
    name, args = to_stored(call.name), to_stored(call.args)
    if finding.ids or CANDIDATES in args:
        args = {option: value for option, value in args.items() if option != CANDIDATES}
        args |= {IDS: sorted(finding.ids)} if finding.ids else {}
    return Call(module=name, args=args, changed=changed, failed=failed, resources=finding.resources)


class TaskRecorder:
    """Gives each item of `run` its recorder, and attaches their steps to the task's result.

    Attributes:
        positions: The position and the variables of each item. The key is the id of the variables, because look-ahead
            may start the same item twice.
    """

    def __init__(self, run: TaskRun, ledger_view: LedgerView | None) -> None:
        self._run, self._ledger_view = run, ledger_view
        self.positions: dict[int, tuple[int, Mapping[str, Any]]] = {}
        if ledger_view is not None:
            ledger_view.protect_prompt_answers(run.play, run.base)
            ledger_view.lifecycle.tasks[run.task.play_id][run.task] = None

    def replay_key(self) -> ReplayKey:
        """Return the task's own replay key, under which it must run."""
        return _replay_key(self._run, None)

    def skipped(self) -> TaskResult | None:
        """Evaluate `when` under the replay key of item 0, so that its reads match those of a task that runs."""
        if not self._run.task.when:
            return None
        with _replay_key(self._run, 0):
            return self._run.skipped()

    def recorder_of(self, item: ItemRun) -> ItemRecorder:
        """Return a new recorder for `item`."""
        position, _ = self.positions.setdefault(id(item.item_vars), (len(self.positions), item.item_vars))
        return ItemRecorder(item, self._ledger_view, position)

    async def run_items(self, hooks: TaskHooks, *, sends_steps: bool = True) -> TaskResult:
        """Run the task's items, and return its result with the updates for the ledger and the steps attached."""
        finished = await self._run.run_items(hooks)
        steps = tuple(step for ended in self._run.outcomes for step in steps_of(ended))
        if not steps:
            return finished
        host, notes = str.__str__(self._run.host), None
        if self._ledger_view is not None:
            notes = self._ledger_view.notes(host, steps)
            self._ledger_view.lifecycle.result_received(host, steps)
        return replace(finished, attachments=Attachments(steps if sends_steps else (), notes))


class RecordedTask(TaskHooks):
    """A task that is recorded, but neither planned nor checked against a plan. `parts` returns those of an item."""

    def __init__(
        self,
        run: TaskRun,
        ledger_view: LedgerView | None,
        parts: Callable[[ItemRecorder], ItemParts] = ItemRecorder.parts,
        *,
        sends_steps: bool = True,
    ) -> None:
        self._recorder, self._parts, self._sends_steps = TaskRecorder(run, ledger_view), parts, sends_steps

    def skipped(self) -> TaskResult | None:
        """Return the task's result if it can be told at once that `when` skips it."""
        return self._recorder.skipped()

    async def run(self) -> TaskResult:
        """Run the task."""
        with self._recorder.replay_key():
            return self.skipped() or await self._recorder.run_items(self, sends_steps=self._sends_steps)

    def run_item(self, item: ItemRun) -> Awaitable[ItemOutcome]:
        """Run and record `item`."""
        recorder = self._recorder.recorder_of(item)
        return recorder.run(self._parts(recorder), recorder.steps)


async def check_unprotected(
    context: TaskContext,
    request: RemoteRequest,
    call: RemoteCall,
    protections: Callable[[str], Awaitable[Protections]],
    *,
    lifts: bool,
) -> None:
    """Raise ActionRefused if the call would remove a resource that `prevent_destroy` protects.

    A plan normally checks that in advance. This covers plain runs, and the tasks that a plan could not predict.

    `lifts` means that the task has `prevent_destroy: false`. That lifts the protection of the task's own resource only.
    `protections` returns those of a scope, and `request` is that of the probe.
    """
    task = request.task
    connection, _become = await call.remote.route()
    machine = machine_behind(connection, request.target)
    # A built-in module changes only resources on `machine` itself. If none of those is protected, the call is safe.
    if _is_built_in(task.resolved_action) and not await protections(machine):
        return
    probe = await examine(context.remote(request), call.name, call.args, Terms())
    for resource in filter(destruction_of, probe.resources):
        key = Key(resource.endpoint or machine, *resource.id)
        attempt = f"'{task.label}' would {destruction_of(resource)}"
        for diagnostic in (await protections(key.scope)).against(key, attempt, lifts=lifts):
            raise ActionRefused(f"{diagnostic.message}; {diagnostic.help}")
