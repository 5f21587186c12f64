"""One item of a task that has lifecycle rules. Plans and applies mix this class into their own."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.actions.base import NO_JOB_KEY, ActionRefused, Remote
from pyplay.diagnostics.errors import AuthorError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.model import ON_DESTROY, Entry, Key
from pyplay.plan.replacements.model import CREATE_FIRST, Replacement
from pyplay.playbook.action_table import DATA, traits_of
from pyplay.playbook.lifecycle.rules import FLAGS, TRIGGERED_BY, Rules, Trigger
from pyplay.resources.model import Change, Resource
from pyplay.startup.dataclass import replace
from pyplay.templating.compiler.codegen import SELF
from pyplay.templating.unknowns.value import Unknown, UnknownUseError
from pyplay.workers.contract import outcome
from pyplay.workers.contract.messages import ItemResult, TaskResult
from pyplay.workers.contract.values import author_failure
from pyplay.workers.planning.examine import JOB_STATUS, Finding, Terms, examine
from pyplay.workers.planning.lifecycle import ignoring, triggers
from pyplay.workers.planning.lifecycle.checks import run_checks
from pyplay.workers.planning.lifecycle.data import data_finding
from pyplay.workers.planning.lifecycle.on_destroy import rendered_actions
from pyplay.workers.planning.recording import RecordedItem
from pyplay.workers.task.keywords import flag

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.plan.model import Step, Verdict
    from pyplay.workers.task.task_run import RunMode


_TELLS_MODULE = {"PYPLAY_CREATE_BEFORE_DESTROY": "1"}
_MAKING = (Change.CREATE, Change.REPLACE, Change.CREATE_THEN_REMOVE)
_EVENTS = {"create": _MAKING, "update": (Change.UPDATE,), "destroy": (Change.REMOVE, Change.REPLACE)}


class _StopError(Exception):
    """An action failed; `result` is that of the item."""

    def __init__(self, result: dict[str, Any]) -> None:
        self.result = result
        super().__init__(result.get("msg"))


class RuledItem(RecordedItem):
    """An item under lifecycle rules. `mode` runs the actions of its triggers."""

    replaces = False
    """Whether this kind of run replaces resources: plain runs do not."""

    def __init__(self, *args: Any, mode: RunMode, **options: Any) -> None:
        super().__init__(*args, **options)
        self._mode = mode
        self._rules: Rules = self._task.lifecycle or Rules()
        self._recorded: dict[str, Any] = {}  # what the ledger keeps of the rules
        self._events: Mapping[str, bool | Unknown] = {}  # whether it is a `create`, an `update`, a `destroy`
        self._renews: bool | Unknown = False  # whether its resources are replaced, or applied again as new ones
        self._replacement: Replacement | None = None
        self._steps_after: list[Step] = []
        self._notified: list[str] = []
        self._tainted = False

    def _step(self, verdict: Verdict, **fields: Any) -> Step:
        fields.setdefault("replacement", self._replacement)
        return super()._step(verdict, lifecycle=dict(self._recorded), tainted=self._tainted, **fields)

    def _steps(self) -> tuple[Step, ...]:
        return (*super()._steps(), *self._steps_after)

    async def _result(self) -> dict[str, Any]:
        result: dict[str, Any] = {}
        try:
            result = await super()._result()
            if not any(result.get(state) for state in ("failed", "skipped", "unreachable")):
                await self._afterwards(result)
            elif result.get("failed") and self._task.lifecycle:  # as by failed_when: checks and actions are still owed
                self._tainted = self._has_made()
        except _StopError as stop:
            return {**stop.result, "changed": bool(result.get("changed"))}
        except AuthorError as error:
            return author_failure(error)
        self._outcome.notify += tuple(self._notified)
        return result

    async def _attempts(self, attempts: int) -> dict[str, Any]:
        await self._check("precondition", {})
        await self._context.evaluator.run(self._read_rules)
        if self._recorded.get(CREATE_FIRST) and not traits_of(self._task.resolved_action).name:
            self._task = replace(self._task, environment=(*self._task.environment, _TELLS_MODULE))
        return await super()._attempts(attempts)

    async def _afterwards(self, result: dict[str, Any]) -> None:
        own: dict[str, Any] = dict.fromkeys(("self", SELF), self._seen_as_self(result))
        if self._rules.action_trigger and self._witness and any(call.resources for call in self._calls):
            await self._record_actions(own)
        if not (self._pretends and result.get("changed")):  # in check mode, the change has not happened
            self._tainted = self._has_made()
            await self._check("postcondition", own)
            self._tainted = False
        await self._trigger("after", own)

    def _has_made(self) -> bool:
        made = any(each.change in _MAKING and not each.implied for call in self._calls for each in call.resources)
        return made or self._renews is True

    async def _record_actions(self, own: Mapping[str, Any]) -> None:
        request = replace(self._request(), templar=self.templar().with_vars(own), overlay={**self._overlay(), **own})
        if actions := await rendered_actions(self._context, request):
            self._recorded[ON_DESTROY] = actions

    def _seen_as_self(self, result: dict[str, Any]) -> Any:
        return outcome.public(result)

    async def _check(self, kind: str, variables: Mapping[str, Any]) -> None:
        if checks := getattr(self._rules, kind):
            checked = await self._context.evaluator.run(run_checks, self.templar().with_vars(variables), checks, kind)
            self._recorded[kind] = list(checked.results)
            if checked.failure is not None:
                raise _StopError(checked.failure)

    def _read_rules(self) -> None:
        rules, templar = self._rules, self.templar()
        for name in (name for name in FLAGS if getattr(rules, name) is not None):
            try:
                self._recorded[name] = flag(templar, getattr(rules, name), name, default=name == "destroy")
            except UnknownUseError:
                self._recorded[name] = name != "destroy"  # whichever keeps the resource
        if rules.prevent_destroy is not None:
            self._recorded["place"] = str(rules.places["prevent_destroy"])
        for name in (*FLAGS, TRIGGERED_BY):
            lacks = "an apply" if name in (CREATE_FIRST, TRIGGERED_BY) and not self.replaces else ""
            if name in rules.places and (lacks or self._witness is None):
                message = f"'{name}' has no effect without {lacks or 'a ledger'}"
                warning = Diagnostic("no-ledger", message, rules.places[name], severity=Severity.WARNING)
                templar.notices.append(replace(warning, help="use `pyplay apply`"))
        if rules.ignore_changes is not None:
            self._recorded["ignore_changes"] = ignoring.ignored_options(templar, self._task, rules)

    # -- around each call ----------------------------------------------------------------------------------------

    async def _module(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> dict[str, Any]:
        ignored: Sequence[str] = self._recorded.get("ignore_changes", ())
        if not (ignored or self._rules.action_trigger) or name == JOB_STATUS or "check_mode" in how or "sink" in how:
            return await super()._module(remote, name, args, **how)
        seen = await self._look(remote, name, args, how)
        entries = self._entries(_managed(seen))
        if ignored and not seen.result.get("failed") and self._exists(_managed(seen), entries):
            if ignoring.covers(ignored, _managed(seen)):
                seen = how["answer"] = _unchanged(seen, {NO_JOB_KEY: True} if self._task.async_seconds else {})
                args = ignoring.as_applied(ignored, args, self._applied(entries))
            else:
                name, args = ignoring.call_without(ignored, name, args, _managed(seen)[0], self._applied(entries))
                seen = await self._look(remote, name, args, how) if self._rules.action_trigger else seen
        if not self._events and (events := self._events_of(seen, entries)):
            self._events = events
            await self._trigger("before", {})
        return await super()._module(remote, name, args, **how)

    async def _examine(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> Finding:
        if name == DATA:
            return how.get("answer") or self._data(args)
        return how.get("answer") or await super()._examine(remote, name, args, **how)

    async def _look(self, remote: Remote, name: str, args: Mapping[str, Any], how: Mapping[str, Any]) -> Finding:
        if name == DATA:
            return self._data(args)
        return await examine(remote, name, args, Terms(), blobs=how.get("blobs"), check_mode=True)

    def _data(self, args: Mapping[str, Any]) -> Finding:
        """Answer for `pyplay.builtin.data`. A plain run records nothing, so that the next apply sees the change."""
        if self._witness is None or not self.replaces:
            return Finding({"changed": False})
        address, key, machine, stack = self._task.address, self._key(), self._machine(), self._witness.stack
        if self._item_vars and not key.strip("[]"):
            raise ActionRefused(f"the items of {DATA} need names: set loop_control.label, and remove no_log")
        name = address + key if address.startswith(f"{stack} > ") else f"{stack}: {address}{key}"
        recorded = self._witness.lifecycle.claimed(machine, self._host, address, key)
        name = name if machine == self._host else f"{name} for {self._host}"
        return data_finding(args["input"], name, recorded)

    def _lifts_protection(self) -> bool:
        return self._recorded.get("prevent_destroy") is False

    def _entries(self, resources: Sequence[Resource]) -> list[Entry]:
        keys = [Key(each.endpoint or self._machine(), *each.id) for each in resources]
        return list(self._witness.ledger.find(keys).values()) if self._witness and keys else []

    def _exists(self, resources: Sequence[Resource], entries: Sequence[Entry]) -> bool:
        """Whether the call neither creates nor removes.

        For third-party modules, the ledger may have to confirm that.
        """
        ours = bool(traits_of(self._task.resolved_action).name)
        if not ours and not (resources and self._witness):
            raise ActionRefused(f"ignore_changes on {self._task.action} needs a ledger and an entry in resources.yml")
        stays = all(each.before is not None and each.after is not None for each in resources)
        return bool(resources and stays and (ours or entries))

    def _applied(self, entries: Sequence[Entry]) -> Mapping[str, Any] | None:
        """Return the arguments with which the resource was applied last; those of this task, if it has a claim."""
        claims = [claim for entry in entries for claim in entry.claims if claim.action == self._task.resolved_action]
        claims.sort(key=lambda claim: (claim.address == self._task.address, claim.order))
        return self._witness.ledger.arguments(claims[-1].arguments) if self._witness and claims else None

    # -- triggers ------------------------------------------------------------------------------------------------

    def _events_of(self, seen: Finding, entries: Sequence[Entry]) -> Mapping[str, bool | Unknown]:
        """Return what is about to happen. A tainted resource is applied again, which counts as creating it."""
        changes = {each.change for each in _managed(seen)}
        renews = self._renews is True or (self.replaces and any(entry.tainted for entry in entries))
        if renews and any(each.after is not None for each in _managed(seen)):
            return {"create": True}
        return {event: True for event, causes in _EVENTS.items() if changes.intersection(causes)}

    async def _trigger(self, moment: str, own: Mapping[str, Any]) -> None:
        happening = {f"{moment}_{event}": happens for event, happens in self._events.items()}
        for trigger in self._rules.action_trigger if happening else ():
            fires = triggers.fires(self.templar(), trigger, happening)
            for action in () if fires is False else trigger.actions:
                variables = {**self._loop_state.overlay, **self._item_vars, **own, triggers.FIRES: fires}
                ended = await triggers.run_action(
                    self._mode, self._context, self._host, trigger, action, variables=variables
                )
                self._take_action(ended, moment, action.label)
                if (ended.failed or ended.unreachable) and not ended.ignored:
                    self._action_failed(trigger, ended, action.label)

    def _take_action(self, ended: TaskResult, moment: str, name: str) -> None:
        if moment == "before":
            self._outcome.steps += ended.steps
        else:
            self._steps_after += ended.steps
        values = {ended.register: outcome.public(ended.result)} if ended.register else ended.projected or {}
        self._loop_state.store.merge(ended.store)
        self._loop_state.store.merge({"set_facts": {self._host: values}})
        self._loop_state.overlay.update(ended.store.get("set_facts", {}).get(self._host, {}), **values)
        self._notified += ended.notify
        if not self._context.options.planning and not ended.skipped:
            shown = ItemResult(host=self._host, task_id=self._task.id, result=ended.result, label=f"{moment}: {name}")
            self._context.emit(replace(shown, private=ended.private or self._outcome.private, action=ended.action))

    def _action_failed(self, trigger: Trigger, ended: TaskResult, name: str) -> None:
        if ended.halts or ended.unreachable:
            self._outcome.halts = ended.halts
            self._outcome.private |= ended.private
            raise _StopError(ended.result["results"][-1] if ended.looped else dict(ended.result))
        consequence = triggers.on_failure(self.templar(), trigger)
        if consequence != "continue":
            self._tainted = consequence == "taint"
            why = "" if ended.private else f": {ended.result.get('msg')}"
            raise _StopError(outcome.failure(f"The action '{name}' failed{why}"))


def _managed(finding: Finding) -> list[Resource]:
    return [each for each in finding.resources if each.change is not Change.READ and not each.implied]


def _unchanged(finding: Finding, more: Mapping[str, Any]) -> Finding:
    resources = [
        replace(each, change=Change.NONE, after=each.before, unknown=(), moving=()) for each in _managed(finding)
    ]
    result = {key: value for key, value in finding.result.items() if key != "diff"}
    return replace(finding, result={**result, **more, "changed": False}, resources=tuple(resources))
