"""Implement the `lifecycle` keyword for one task or loop item, in this order.

1. Check its preconditions.
2. If it has `ignore_changes` or `action_trigger`, try its module call in check mode to learn what it would change.
3. Run the `before_*` actions of that change, and then the call, without the ignored options.
4. Check its postconditions, and run its `after_*` actions.

If the item fails after it has created its resource, that is marked as tainted, and the next apply replaces it.

The rules must work alike in regular runs, plans and applies. So they are middleware, which `ItemRules.around` puts
around whatever the item does anyway. What plans and applies add is in `predict.worker.planned_lifecycle` and
`apply.worker.replacements`.

The events in `action_trigger` are `create`, `update` and `destroy`. A `Finding` is a call's result together with its
resources. `DATA` is the module `pyplay.builtin.data`, which calls no host (see `data_resource`).
"""

from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, Protocol

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.shapes import ModuleOptions, Result, Variables
from pyplay.language.playbook.action_table import DATA, traits_of
from pyplay.language.playbook.lifecycle.rules import FLAGS, FORCE_DESTROY, TRIGGERED_BY, Rules
from pyplay.language.templating.compiler.codegen import SELF
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.value import Unknown, UnknownUseError
from pyplay.ledger.machines import may_use
from pyplay.ledger.model import ON_DESTROY, WATCHES, Claim, Key, LedgerEntry
from pyplay.ledger.resources.model import Change, Resource
from pyplay.state.calls.examine import JOB_STATUS, Finding, Terms, examine, find_unchanged
from pyplay.state.lifecycle import ignore_changes, triggers
from pyplay.state.lifecycle.condition_checks import run_checks
from pyplay.state.lifecycle.data_resource import data_finding
from pyplay.state.lifecycle.item_actions import ItemActions, StopError
from pyplay.state.plan.model.replacements import CREATE_FIRST
from pyplay.state.recording.worker.api import KNOWN_FINDING, ItemRecorder, RecordedTask
from pyplay.tasks.actions.base import NO_JOB_KEY, ActionRefused
from pyplay.tasks.contract.values import author_failure
from pyplay.tasks.keywords import flag
from pyplay.tasks.parts import ItemParts, RemoteCall, RunAttempts, RunItem, SendCall
from pyplay.tasks.run_mode import REGULAR_MODE, RunnableTask
from pyplay.tasks.task_run import TaskRun
lazy from pyplay.state.recording.worker.api import LedgerView

# This asks a third-party module that replaces its resource to create the new one first.
_CREATE_FIRST_ENVIRONMENT = {"PYPLAY_CREATE_BEFORE_DESTROY": "1"}
_CREATING_CHANGES = (Change.CREATE, Change.REPLACE, Change.CREATE_THEN_REMOVE)
_EVENTS = {"create": _CREATING_CHANGES, "update": (Change.UPDATE,), "destroy": (Change.REMOVE, Change.REPLACE)}


class Predictor(Protocol):
    """What lifecycle rules must know while a plan is made."""

    def is_uncertain(self) -> bool:
        """Whether the real run may not reach the item. Its checks are then left to the apply."""
        ...

    def unknown_events(self, finding: Finding | None) -> Mapping[str, Unknown]:
        """Return the events that the item may cause, or nothing if `finding` can be trusted to tell them.

        `finding` is None for an item that has succeeded without causing an event.
        """
        ...


def with_rules(run: TaskRun, ledger_view: LedgerView | None) -> RunnableTask:
    """Return `run` with its lifecycle rules, for a regular run. The controller gets ledger updates, but no steps."""

    def parts(recorder: ItemRecorder) -> ItemParts:
        if run.task.lifecycle is None:
            return replace(recorder.parts(), find_unchanged=find_unchanged)
        return ItemRules(recorder, REGULAR_MODE.task_run, replaces=False).around(recorder.parts())

    return RecordedTask(run, ledger_view, parts)


class ItemRules:
    """The lifecycle rules of the item of `recorder`, in which it stores what the ledger must know of them.

    `task_run` runs the actions of `action_trigger`. `replaces` says whether this kind of run replaces resources;
    regular runs do not.

    Attributes:
        is_recreated: Whether the item's resources are replaced under the same name, or are applied again as if they
            were new, as with `--replace`. An apply sets it.
    """

    def __init__(self, recorder: ItemRecorder, task_run: triggers.TaskRunFactory, *, replaces: bool) -> None:
        self._recorder = recorder
        self._item = recorder.item
        self._replaces = replaces
        self._rules: Rules = self._item.task.lifecycle or Rules()
        self._actions = ItemActions(recorder, self._rules.action_trigger, task_run)
        self._predictor: Predictor | None = None
        self.is_recreated = False

    def around(self, parts: ItemParts, predictor: Predictor | None = None) -> ItemParts:
        """Return `parts` with the rules around them. A plan passes its `predictor`."""
        self._predictor = predictor
        return replace(
            parts,
            around_item=(self._run_with_rules, *parts.around_item),
            around_attempts=(self._before_attempts, *parts.around_attempts),
            around_call=(self._call_with_rules, *parts.around_call),
        )

    async def _run_with_rules(self, proceed: RunItem) -> Result:
        """Run the item and what follows its success. A failed check or action becomes the item's result."""
        result: Result = {}
        try:
            try:
                result = await proceed()
            except AuthorError as error:
                result = author_failure(error)
            if not any(result.get(state) for state in ("failed", "skipped", "unreachable")):
                await self._after_success(result)
            # The item failed (through failed_when, for example) before its postconditions and actions could run.
            elif result.get("failed") and self._item.task.lifecycle:
                self._recorder.tainted = self._must_taint()
        except StopError as stop:
            return {**stop.result, "changed": bool(result.get("changed"))}
        except AuthorError as error:
            return {**author_failure(error), "changed": bool(result.get("changed"))}
        self._item.outcome.notify += tuple(self._actions.notified)
        return result

    async def _before_attempts(self, proceed: RunAttempts, attempts: int) -> Result:
        """Check the preconditions and evaluate the rules, once for all retries."""
        await self._check("precondition", {})
        await self._item.context.evaluator.run(self._read_rules)
        task = self._item.task
        if self._recorder.rules.get(CREATE_FIRST) and not self._is_built_in():
            self._item.task = replace(task, environment=(*task.environment, _CREATE_FIRST_ENVIRONMENT))
        return await proceed(attempts)

    def _is_built_in(self) -> bool:
        return bool(traits_of(self._item.task.resolved_action).name)

    async def _after_success(self, result: Result) -> None:
        """Record the item's destroy actions, check its postconditions, and run its `after_*` actions."""
        if not self._actions.events and self._predictor is not None:
            # No call has shown an event, but the real run may cause one. The plan must then list its actions.
            self._actions.events = self._predictor.unknown_events(None)
            await self._actions.run("before", {})
        # Postconditions and actions read the item's result as `self`. Jinja reserves that name, so `SELF` is an alias.
        self_vars: dict[str, Any] = dict.fromkeys(("self", SELF), self._item.visible(result))
        if self._rules.action_trigger and self._recorder.ledger_view and self._recorder.resources:
            await self._record_actions(self_vars)
        # `tainted` is set in advance and cleared at the end, so that it stays set if a check or an action raises.
        if not (self._recorder.is_check_mode and result.get("changed")):  # in check mode, the change has not happened
            self._recorder.tainted = self._must_taint()
            await self._check("postcondition", self_vars)
        self._recorder.tainted = self._recorder.has_tainting_action
        await self._actions.run("after", self_vars)
        self._recorder.tainted = False

    def _must_taint(self) -> bool:
        """Whether a failure now must taint the item's resources: they are new, or changed with `on_failure: taint`."""
        if self._has_created():
            return True
        return self._recorder.has_tainting_action and any(each.changes for each in self._recorder.resources)

    def _has_created(self) -> bool:
        """Whether the item has created a resource that it names, and not just a parent directory, for example."""
        named = (each for each in self._recorder.resources if not each.implied)
        return self.is_recreated or any(each.change in _CREATING_CHANGES for each in named)

    async def _record_actions(self, self_vars: Variables) -> None:
        """Render the actions for a later removal, so that the ledger stores them with the item's rules."""
        request = replace(
            self._recorder.probe_request(),
            templar=self._item.templar().with_vars(self_vars),
            overlay={**self._item.overlay(), **self_vars},
        )
        with suppress(UnknownUseError):  # a plan renders the actions only to find errors in them
            if actions := await triggers.render_destroy_actions(self._item.context, request):
                self._recorder.rules[ON_DESTROY] = actions

    async def _check(self, kind: str, variables: Variables) -> None:
        """Evaluate the checks of `kind`, "precondition" or "postcondition". Raises StopError if one fails."""
        checks = getattr(self._rules, kind)
        if not checks or (self._predictor and self._predictor.is_uncertain()):
            return
        templar = self._item.templar().with_vars(variables)
        checked = await self._item.context.evaluator.run(run_checks, templar, checks, kind)
        self._recorder.rules[kind] = list(checked.results)
        if checked.failure is not None:
            raise StopError(checked.failure)

    def _read_rules(self) -> None:
        """Evaluate the item's rules for the recorder, and warn about those that have no effect in this run."""
        rules = self._rules
        evaluated = self._recorder.rules
        templar = self._item.templar()
        for name in FLAGS:
            raw_value = getattr(rules, name)
            if raw_value is not None:
                evaluated[name] = _evaluate_flag(templar, name, raw_value)
        if rules.prevent_destroy is not None:
            evaluated["place"] = str(rules.places["prevent_destroy"])  # a refusal says where the rule was set
        # `WATCHES` holds the tasks that `replace_triggered_by` names, which only a plan resolves. The value None tells
        # the ledger to keep the ones that it has recorded.
        if rules.replace_triggered_by is not None:
            evaluated.setdefault(WATCHES, None)
        for name in (*FLAGS, TRIGGERED_BY):
            if name in rules.places and (requirement := self._unmet_requirement(name)):
                message = f"'{name}' has no effect without {requirement}"
                warning = Diagnostic("no-ledger", message, rules.places[name], severity=Severity.WARNING)
                hint = "use `pyplay apply`"
                # The next plan cannot always tell that a regular run has fired the trigger.
                if name == TRIGGERED_BY:
                    hint += "; if this run should trigger a replacement but the next plan has none, add --replace"
                templar.notices.append(replace(warning, help=hint))
        if rules.ignore_changes is not None:
            evaluated["ignore_changes"] = ignore_changes.ignored_options(templar, self._item.task, rules)

    def _unmet_requirement(self, rule: str) -> str:
        """Return what this run lacks for `rule` to have an effect: "an apply", "a ledger", or ""."""
        # `force_destroy` and `prevent_destroy: false` forbid nothing, so nothing is lost if they have no effect.
        only_permits = rule == FORCE_DESTROY or (rule == "prevent_destroy" and self._recorder.lifts_protection)
        if only_permits:
            return ""
        if rule in (CREATE_FIRST, TRIGGERED_BY) and not self._replaces:
            return "an apply"
        return "a ledger" if self._recorder.ledger_view is None else ""

    # -- around each call ----------------------------------------------------------------------------------------

    async def _call_with_rules(self, proceed: SendCall, call: RemoteCall) -> Result:
        """Make a module call, applying `ignore_changes` and running the `before_*` actions.

        Both need to know what the call will change, so the call is first made in check mode.
        """
        ignored: Sequence[str] = self._recorder.rules.get("ignore_changes", ())
        call = self._answering_data(call)
        # An auxiliary call polls a job, sets its own check mode, or downloads into a `sink`. No rule applies to it.
        is_auxiliary = call.name == JOB_STATUS or {"check_mode", "sink"} & call.options.keys()
        if is_auxiliary or not (ignored or self._rules.action_trigger):
            return await proceed(call)
        finding = await self._in_check_mode(call)
        managed = _managed(finding)
        entries = self._ledger_entries(managed)
        if ignored and not finding.result.get("failed") and self._already_exists(managed, entries):
            call, finding = await self._without_ignored(ignored, call, finding, entries)
        # An item may make several calls. Only the first one that causes an event runs the actions.
        if not self._actions.events and (events := self._events_of(finding, entries)):
            self._actions.events = events
            self._recorder.has_tainting_action = self._actions.may_taint()
            await self._actions.run("before", {})
        return await proceed(call)

    async def _without_ignored(
        self, ignored: Sequence[str], call: RemoteCall, finding: Finding, entries: Sequence[LedgerEntry]
    ) -> tuple[RemoteCall, Finding]:
        """Return `call` and its `finding` from check mode, changed so that the `ignored` options cause no update."""
        managed = _managed(finding)
        applied = self._last_applied_arguments(entries, finding)
        if ignore_changes.covers(ignored, managed):  # nothing else differs, so the call is recorded but not sent
            no_job = {NO_JOB_KEY: True} if self._item.task.async_seconds else {}
            unchanged = _as_unchanged(finding, no_job)
            call = call._replace(args=ignore_changes.as_applied(ignored, call.args, applied))
            return _with_finding(call, lambda: unchanged), unchanged
        name, args = ignore_changes.call_without(ignored, call.name, call.args, managed[0], applied)
        call = self._answering_data(call._replace(name=name, args=args))
        if self._rules.action_trigger:  # only triggers need to know what the rewritten call changes
            finding = await self._in_check_mode(call)
        return call, finding

    def _answering_data(self, call: RemoteCall) -> RemoteCall:
        """Return `call`, changed so that the ledger answers it if its module is DATA."""
        return _with_finding(call, partial(self._data_finding, call.args)) if call.name == DATA else call

    async def _in_check_mode(self, call: RemoteCall) -> Finding:
        if call.name == DATA:
            return self._data_finding(call.args)
        blobs = call.options.get("blobs")
        return await examine(call.remote, call.name, call.args, Terms(identify=True), blobs=blobs, check_mode=True)

    def _data_finding(self, args: ModuleOptions) -> Finding:
        return data_finding(self._recorder, args, replaces=self._replaces, is_recreated=self.is_recreated)

    def _ledger_entries(self, resources: Sequence[Resource]) -> list[LedgerEntry]:
        """Return the ledger's entries for those of `resources` that it records."""
        keys = [Key(each.endpoint or self._recorder.machine(), *each.id) for each in resources]
        ledger_view = self._recorder.ledger_view
        return list(ledger_view.ledger.find(keys).values()) if ledger_view and keys else []

    def _already_exists(self, resources: Sequence[Resource], entries: Sequence[LedgerEntry]) -> bool:
        """Whether `resources` exist both before and after the call, so that `ignore_changes` applies.

        For a third-party module, the resources must also be in the ledger, so `entries` must not be empty.
        """
        is_builtin = self._is_built_in()
        if not is_builtin and not (resources and self._recorder.ledger_view):
            raise ActionRefused(
                f"ignore_changes on {self._item.task.action} needs a ledger and an entry in resources.yml"
            )
        stays = all(each.before is not None and each.after is not None for each in resources)
        return bool(resources and stays and (is_builtin or entries))

    def _last_applied_arguments(self, entries: Sequence[LedgerEntry], probe: Finding) -> Mapping[str, Any] | None:
        """Return the arguments with which the resource was last applied, preferring those of this task.

        The machine's own entries count only if the machine that answered `probe` has reported them.
        """
        if self._recorder.ledger_view is None:
            return None
        task = self._item.task
        machine = self._recorder.machine()
        identity = probe.machine
        machine_record = self._recorder.ledger_view.machines.record_of(machine)
        claims: list[Claim] = []
        for entry in entries:
            # After a reinstall, the name leads to another machine, which must not get the old one's arguments.
            needs_proof = entry.key.scope == machine and identity
            for claim in entry.claims:
                if claim.action != task.resolved_action:
                    continue
                if not needs_proof or may_use(machine_record, identity, entry.key, claim):
                    claims.append(claim)
        claims.sort(key=lambda claim: (claim.address == task.address, claim.order))  # the best one comes last
        return self._recorder.ledger_view.ledger.arguments(claims[-1].arguments) if claims else None

    def _events_of(self, finding: Finding, entries: Sequence[LedgerEntry]) -> Mapping[str, bool | Unknown]:
        """Return the events that the call will cause. Applying a tainted resource again counts as `create`."""
        if self._predictor is not None and (unknown := self._predictor.unknown_events(finding)):
            return unknown
        changes = {each.change for each in _managed(finding)}
        counts_as_new = self.is_recreated or (self._replaces and any(entry.tainted for entry in entries))
        if counts_as_new and any(each.after is not None for each in _managed(finding)):
            return {"create": True}
        return {event: True for event, causes in _EVENTS.items() if changes.intersection(causes)}


def _evaluate_flag(templar: Templar, name: str, raw_value: Any) -> bool:
    """Evaluate a boolean rule. If a plan cannot know it yet, assume the value that is safest for the resource."""
    try:
        return flag(templar, raw_value, name, default=name == "destroy")  # only `destroy` is true by default
    except UnknownUseError:
        permits_removal = name in ("destroy", FORCE_DESTROY)  # the other rules protect the resource
        return not permits_removal


def _with_finding(call: RemoteCall, finding: Callable[[], Finding]) -> RemoteCall:
    """Return `call`, changed so that `finding` answers it instead of the host."""
    return call._replace(options={**call.options, KNOWN_FINDING: finding})


def _managed(finding: Finding) -> list[Resource]:
    """Return the resources that the call names, without those that it only reads or affects on the side."""
    return [each for each in finding.resources if each.change is not Change.READ and not each.implied]


def _as_unchanged(finding: Finding, more: Mapping[str, Any]) -> Finding:
    """Return `finding` as if its call had nothing to change. `more` is added to its result."""
    resources = [
        replace(each, change=Change.NONE, after=each.before, unknown=(), moving=()) for each in _managed(finding)
    ]
    result = {key: value for key, value in finding.result.items() if key != "diff"}
    return replace(finding, result={**result, **more, "changed": False}, resources=tuple(resources))
