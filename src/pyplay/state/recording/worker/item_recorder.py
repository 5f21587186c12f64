"""Record what one loop item of a task does while it runs. Plans, applies and runs with a ledger all do so.

Each module call is routed through `examine`, so that the host reports the resources that the call manages. The calls
are then summarized as a `Step`, which `task_recorder` returns with the task's result.

A plan or an apply passes in the function that makes each call, and so adds its predictions or checks. The recorder
itself intervenes in three cases. It enforces `prevent_destroy`, it lets a rollback hold a call (see `holding`), and it
reports `changed` for a pending load. That is a change of an earlier run on which the later tasks, such as a reload with
`when: conf is changed`, have yet to act.

The recorder hooks into the item's run through `ItemParts`, which are middleware around the item and its calls. With
look-ahead, the same item may be started twice. In this file, `str.__str__` turns a string from YAML, which carries its
origin, into plain data that can be stored.
"""

import asyncio
from collections.abc import Awaitable, Callable, Mapping, Sequence
from operator import attrgetter
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, HostUnreachable, RunnerEnded, RunnerError
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.keywords import RESULT_READERS
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.language.templating.templar import Templar
from pyplay.ledger.resources.bounds import cost_of_keeping
from pyplay.ledger.resources.model import Resource
from pyplay.state.calls.examine import JOB_STATUS, Check, Finding, Terms, examine
from pyplay.state.calls.protocol import CANDIDATES, IDS
from pyplay.state.plan.model.steps import CONTROLLER, Call, Ending, Step, TaskKeywords, Verdict
from pyplay.state.plan.model.values import to_stored
from pyplay.state.plan.snapshot.replay_keys import ReplayKey
from pyplay.state.recording.worker.attachments import Attachments
from pyplay.state.recording.worker.claim_metadata import step_fields, text_to_save, with_secrets_marked
from pyplay.state.recording.worker.claiming import Claimant, may_destroy
from pyplay.state.recording.worker.protected_calls import check_unprotected
from pyplay.tasks.context import RemoteRequest
from pyplay.tasks.contract.values import variable
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.parts import ActionOptions, ItemParts, RemoteCall, SendCall
from pyplay.tasks.task_run import NO_GATE, TaskRun
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.kinds import DEVICE_ACTIONS, DEVICE_KINDS
lazy from pyplay.state.plan.model.replacements import Replacement
lazy from pyplay.state.recording.worker.ledger_view import LedgerView

type Examiner = Callable[[RemoteCall], Awaitable[Finding]]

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

    That is its host, its task's address and its position in the loop. Under `run_once`, the key does not depend on the
    host. A task that is repeated has no address in its key, and so reads its values again.
    """
    owner = "" if task.run_once is True else host
    is_repeated = task.attempt is not None and task.attempt.is_repeated
    address = "" if is_repeated else task.address
    return owner, address, item


def replay_key_of(run: TaskRun | ItemRun, item: int | None) -> ReplayKey:
    """Return the replay key that `replay_key_name` names, as a context to run under."""
    return ReplayKey(replay_key_name(run.task, run.host, item), run.base.environment.state)


class ItemRecorder:
    """Records the module calls of `item`, and makes its step. `position` is its index in the loop.

    Attributes:
        calls: The calls that have been recorded.
        claimant: Knows the item's key, machine and route, under which the ledger records its resources.
        detached: Whether the item leaves a job running, with `poll: 0`.
        is_check_mode: Whether the item's action runs in check mode.
        job: Validates the resources of the async job that the last call started.
        only_shown: Whether the step is for a plan that will not be saved or applied, and so never reaches the ledger.
        rules: The evaluated lifecycle rules. Like `tainted` and `replacement`, they become a field of the step.
        steps_before: The steps of the actions that the item has triggered before its call. See also `steps_after`.
    """

    def __init__(self, item: ItemRun, ledger_view: LedgerView | None, position: int = 0) -> None:
        self.item = item
        self.ledger_view = ledger_view
        self.position = position
        self.claimant = Claimant(item)
        self.calls: list[Call] = []
        self.job: Check | None = None
        self.is_check_mode = False
        self.detached = False
        self.only_shown = False
        self.tainted = False  # whether the next apply must replace the item's resources, after a failure
        self.has_tainting_action = False  # whether one of its `after_*` actions has `on_failure: taint`
        self._is_unanswered = False  # the last call got no answer, so it may or may not have changed the host
        self._is_restored = False  # whether a rollback restores one of its resources from the record instead
        self.rules: dict[str, Any] = {}
        self.replacement: Replacement | None = None
        self.steps_before: tuple[Step, ...] = ()
        self.steps_after: tuple[Step, ...] = ()
        self._environment: Mapping[str, str] = {}  # the task's rendered `environment`
        self._machines: dict[str, str] = {}  # a cache by target host, which changes once `delegate_to` is rendered

    def parts(self) -> ItemParts:
        """Return the middleware for an item that runs normally, and is only recorded."""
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
        with replay_key_of(self.item, self.position):
            ended = await self.item.run(parts)
            ended.attachments = Attachments((*self.steps_before, *steps(), *self.steps_after))
        return ended

    # -- its step ------------------------------------------------------------------------------------------------

    def verdict(self) -> Verdict | None:
        """Return what the finished item has done, or None if it was skipped or needed no host."""
        result = self.item.outcome.result
        if result.get("failed") or result.get("unreachable"):
            return Verdict.FAILURE
        if self.item.arguments is None or not contacts_host(self.item.task):  # a skipped item has no arguments
            return None
        if any(resource.changes for resource in self.resources):
            return Verdict.CHANGE
        if result.get("changed") and not self._has_only_pending_change():
            return Verdict.ACTION
        return Verdict.NONE

    def _has_only_pending_change(self) -> bool:
        """Whether the item has changed nothing, but must report `changed` so that later tasks act.

        That is so if it has a pending load, or if a rollback has restored its resource from the ledger.
        """
        item = self.item
        view = self.ledger_view
        # `view.loads` has the items with a pending load. Only a task with `register` can tell others that it changed.
        may_be_pending = self._is_restored or (view is not None and view.loads and item.task.register)
        if view is None or not may_be_pending or any(each.changes for each in self.resources):
            return False
        return self._is_restored or view.has_pending_load(item.host, item.task.address, self.claimant.key())

    def with_pending_load(self, answer: Result) -> Result:
        """Return the `answer` of the item's action, with `changed` set if a pending load or a rollback needs that."""
        has_succeeded = not (answer.get("failed") or answer.get("skipped") or answer.get("unreachable"))
        if has_succeeded and self._has_only_pending_change():
            return {**answer, "changed": True}
        return answer

    def steps(self) -> tuple[Step, ...]:
        """Return the step of the finished item, if it has one."""
        verdict = self.verdict()
        if verdict is Verdict.FAILURE:
            return (self.step(verdict, reason=str(self.item.outcome.result.get("msg"))),)
        return () if verdict is None else (self.step(verdict),)

    def step(self, verdict: Verdict, **fields: Any) -> Step:
        """Return a step for the item as it is now, with these additional `fields`."""
        item = self.item
        task = item.task
        machine = self.machine()
        key = self.claimant.key()
        fields.setdefault("calls", tuple(self.calls))
        fields.setdefault("replacement", self.replacement)
        if self.only_shown:
            fields["secret"] = True  # the safe value, which saves the search for secrets
        elif self.ledger_view is not None:
            has_run = self.ledger_view.is_recording and not (self.is_check_mode or self._has_only_pending_change())
            fields |= step_fields(item, key, self.claimant.route, fields["calls"], has_run=has_run)
        return Step(
            arguments=to_stored(item.arguments),
            route=self.claimant.route,
            ending=Ending(tainted=self.tainted, cut_off=self._is_unanswered, detached=self.detached),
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
            keywords=TaskKeywords(
                is_private_item=item.outcome.private and bool(item.item_vars),
                hides_diff=task.diff not in (None, True),
                once=task.run_once not in (None, False),
                handler=task.kind is TaskKind.HANDLER,
            ),
            lifecycle=dict(self.rules),
            **fields,
        )

    def predicted_step(self, call: RemoteCall, probe: Finding) -> Step:
        """Return the step that is predicted by `probe`, the outcome of `call` in check mode."""
        predicted_call = self._for_ledger(_call_of(call, probe), probe, call.options)
        return self.step(Verdict.CHANGE, calls=(predicted_call,))

    def machine(self) -> str:
        """Return the name of the machine on which the item runs. For every local connection, that is CONTROLLER."""
        if self.claimant.machine:
            return self.claimant.machine
        target = self.item.target
        if target not in self._machines:
            self._machines[target] = self._machine_of(target)
        return self._machines[target]

    def _machine_of(self, target: str) -> str:
        """Derive the machine from the variables of `target`, for an item whose connection is not known yet."""
        kind = self._connection_kind(target)
        action = traits_of(self.item.task.resolved_action)
        # A network device runs no Python, so an ordinary module runs on the controller instead.
        runs_on_controller = kind in DEVICE_KINDS and action.name not in DEVICE_ACTIONS
        return CONTROLLER if kind == "local" or runs_on_controller else str.__str__(target)

    def may_reach_device(self) -> bool:
        """Whether the item's module may talk to a network device."""
        is_third_party = traits_of(self.item.task.resolved_action).is_third_party
        return is_third_party and self._connection_kind(self.item.target) in DEVICE_KINDS

    def _connection_kind(self, target: str) -> str:
        """Return the kind of connection that the variables of `target` select, or "" if they cannot be read."""
        context = self.item.context
        task = self.item.task
        try:
            templar = context.variables.templar(target, self.item.play, task)
            kind = variable(templar, "ansible_connection") or templar.resolve(task.connection)
        except AuthorError:
            return ""
        return short_name(str(kind or context.options.connection or context.settings.transport))

    # -- its calls -----------------------------------------------------------------------------------------------

    def note_options(self, _templar: Templar, options: ActionOptions) -> ActionOptions:
        """Note whether the action runs in check mode, or leaves a job running. Return `options` unchanged."""
        self.is_check_mode = options.check_mode
        self.detached = options.background is not None and not options.background.poll
        return options

    async def _call(self, _proceed: SendCall, call: RemoteCall) -> Result:
        """The innermost middleware. It sends the call itself, through `examine`."""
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
        """Make `call` with `examiner`, and return its outcome.

        With a ledger, this also refuses a call that would destroy a protected resource, and lets a rollback hold it. It
        notes where and as whom the call ran, and whether it got an answer.
        """
        known_finding: Callable[[], Finding] | None = call.options.get(KNOWN_FINDING)
        if self.ledger_view is None:
            return known_finding() if known_finding else await examiner(call)
        connection, become = await call.remote.route()
        self.claimant.set_route(connection, become)
        self._environment = call.remote.environment
        if self.ledger_view.is_recording and may_destroy(call.args) and not self.is_check_mode:
            request = self.probe_request()
            protections = self.ledger_view.protections
            await check_unprotected(self.item.context, request, call, protections, lifts=self.lifts_protection)
        identifying_call = call._replace(options={**call.options, "identify": True})  # the host adds its machine id
        # A plan that asks its hosts also sends the calls that later tasks are expected to make, to save round trips.
        # One with `--no-refresh` has no need for that. `early_answers` stores the replies.
        if self.item.context.early_answers and not (self.ledger_view.is_recording or self.ledger_view.replaces_probes):
            last_calls = self.ledger_view.last_calls
            identifying_call = await last_calls.reading_ahead(self.item, self.claimant, identifying_call)
        try:
            finding = known_finding() if known_finding else await self._unless_held(identifying_call, examiner)
        except (HostUnreachable, RunnerError, asyncio.CancelledError) as error:
            self._is_unanswered = True
            has_lost_connection = isinstance(error, HostUnreachable) and not isinstance(error, RunnerEnded)
            if has_lost_connection:  # the call may never have reached the host
                self.ledger_view.note_disconnected(self.item.host, self.item.task.address)
            raise
        # A failure with raw output means that the module was killed before it could answer.
        self._is_unanswered = bool(finding.result.get("failed")) and "module_stdout" in finding.result
        self.note_machine(finding, connection)
        return finding

    async def _unless_held(self, call: RemoteCall, examiner: Examiner) -> Finding:
        """Make `call`, unless a rollback holds it. Note if the rollback restores its resource from the ledger."""
        view = self.ledger_view
        if view is None or view.holding is None:
            return await examiner(call)
        finding, is_restored = await view.holding.send(self.item, self.claimant, call, examiner)
        self._is_restored |= is_restored
        return finding

    def record(self, call: RemoteCall, finding: Finding) -> None:
        """Append a finished call to `calls`. Raises RunnerError if the host has reported too much."""
        if finding.resources and not finding.is_as_approved:  # if as approved, the plan has them already
            # Each host has a quota, so that its resources cannot use up the controller's memory.
            self.item.context.quota_of(self.item.host).keep(cost_of_keeping(finding.resources))
        recorded = _call_of(call, finding)
        polls_job = call.name == JOB_STATUS
        if polls_job and self.job is not None:
            if not finding.result.get("finished"):
                return
            # The outcome of an async job belongs to the call that started it.
            start = self.calls.pop()
            recorded = replace(start, changed=recorded.changed, failed=recorded.failed, resources=recorded.resources)
        else:
            starts_job = not polls_job and "ansible_job_id" in finding.result
            self.job = finding.check if starts_job else None
        self.calls.append(self._for_ledger(recorded, finding, call.options))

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
            self.ledger_view.machines.note(self.claimant.machine, finding.machine, connection, self.item)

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
            core=item.core,
        )  # fmt: skip

    def _for_ledger(self, call: Call, finding: Finding, call_options: Mapping[str, Any]) -> Call:
        """With a ledger, return `call` with its secrets marked, and bound to the machine that has answered it.

        If the run writes to the ledger, this also passes on the text that a `copy` has sent, for later diffs. A call
        that such a run makes in check mode has changed nothing, so its resources are dropped.
        """
        ledger_view = self.ledger_view
        if ledger_view is None:
            return call
        if self.only_shown and not any(resource.changes for resource in call.resources):
            return call
        if ledger_view.is_recording and (self.is_check_mode or call_options.get("check_mode")):
            return replace(call, resources=())
        if not call.resources and self.job is None:  # a job reports its resources only when it ends
            return call
        if ledger_view.is_recording and finding.machine:
            # By the binding, the ledger tells a reinstalled host from the old one.
            call = replace(call, binding=finding.machine["binding"])
        if ledger_view.is_recording and (text := text_to_save(self.item, call, call_options)):
            ledger_view.note_text(self.item.host, self.item.task.address, call.args["checksum"], text)
        return with_secrets_marked(self.item, call, finding, call_options, self._environment)


def _call_of(call: RemoteCall, finding: Finding) -> Call:
    """Return `call` as a step stores it: with the cloud ids that were found, in place of the candidates."""
    changed = bool(finding.result.get("changed"))
    failed = bool(finding.result.get("failed"))
    name = to_stored(call.name)
    args = to_stored(call.args)
    if finding.ids or CANDIDATES in args:
        args = {option: value for option, value in args.items() if option != CANDIDATES}
    if finding.ids:
        args[IDS] = sorted(finding.ids)
    return Call(module=name, args=args, changed=changed, failed=failed, resources=finding.resources)
