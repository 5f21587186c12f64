"""Planning one item of one task: it is probed in check mode, or left undecided.

The engine gets a plain result, in which "may change" counts as changed, so that handlers are planned. Later tasks see
the *foreseen* result, which may be unknown in whole or in part.
"""

from __future__ import annotations

import os
from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionCall, ActionFailed, Remote
from pyplay.actions.copy import put_content
from pyplay.actions.files import Content
from pyplay.actions.registry import action_of
from pyplay.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError, UndefinedError
from pyplay.plan.forecast import (
    ABSENT,
    NEW_FACTS,
    OPAQUE,
    OPEN_ENDED,
    PROVISIONS,
    REGROUPS,
    Effect,
    Forecast,
    first_cause,
)
from pyplay.plan.model import CONTROLLER, WHOLE_TASK, Call, Step, Verdict
from pyplay.playbook.action_table import traits_of
from pyplay.resources.model import Change, Resource
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import replace
from pyplay.templating.syntax import is_template
from pyplay.templating.unknowns.value import Unknown, UnknownUseError, unknown_behind, unknown_in
from pyplay.workers.contract import outcome
from pyplay.workers.contract.doubts import Doubt
from pyplay.workers.contract.values import author_failure
from pyplay.workers.planning import traits
from pyplay.workers.planning.conditions import truth_of, weigh
from pyplay.workers.planning.examine import Finding, Terms, examine
from pyplay.workers.planning.facts import foreseen_facts
from pyplay.workers.planning.probes import Judgement, judge, rewriter, unsettled
from pyplay.workers.planning.recording import RecordedItem, stored, talks, uses_result
from pyplay.workers.task.arguments import render_arguments
from pyplay.workers.task.evaluate import BlockingLookup, without_blocking
from pyplay.workers.task.facts import visible
from pyplay.workers.task.keywords import Refused, flag, lenient_flag, notifications_of
from pyplay.workers.task.predictions import LACKS
from pyplay.workers.task.projections import TASK

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.templating.templar import Templar
    from pyplay.workers.planning.journal import Journal
    from pyplay.workers.task.background import Background

FORESEEN = "_ansible_foreseen"
"""The key under which a result holds the unknown that later tasks see in its place."""

_FILE_OPTIONS = ("dest", "owner", "group", "mode", "force", "follow")


class PlannedItem(RecordedItem):
    """One item in a plan. `doubt` says why a run may not come to it; `guarded`: a rescue would take its failure."""

    def __init__(self, *args: Any, journal: Journal, doubt: Doubt | None, guarded: bool, **options: Any) -> None:
        super().__init__(*args, **options)
        self._journal, self._doubt, self._guarded = journal, doubt, guarded
        self._reached = doubt is None  # then it registers something, even if it is skipped
        self._planned: Step | None = None
        self._only_looks = False  # a run would do no more than the probe does
        self._own = Forecast()  # what its earlier calls will do: a tree is copied by one call for each path
        self._unsure = False  # as in Finding
        self._content: Unknown | None = None  # what a file will hold, if that is not known

    def _steps(self) -> tuple[Step, ...]:
        result, planned = self._outcome.result, self._planned
        if result.get("failed") or result.get("unreachable"):
            answer = stored(result) if planned is None else planned.answer
            return (self._step(Verdict.FAILURE, reason=str(stored(result.get("msg"))), answer=answer),)
        return () if planned is None else (planned,)

    @property
    def _forecast(self) -> Forecast:
        return self._journal.forecast(self._machine())

    def _mark(self, machine: str, *marks: str) -> None:
        self._journal.add(machine, Effect(task=self._task.label, marks=marks))

    # -- whether it runs -----------------------------------------------------------------------------------------

    async def _result(self) -> dict[str, Any]:
        try:
            if self._position == WHOLE_TASK and self._doubt is not None:
                await self._hide(self.templar())
                return self._undecided(self._doubt)
            return await self._run()
        except AuthorError as error:
            doubt = self._doubt or doubt_behind(error, self._journal.forecast(self._host))
            return author_failure(error) if doubt is None else self._undecided(doubt)

    def _refusal(self, templar: Templar) -> Refused | None:
        verdict = weigh(templar, self._task.when, "when")
        if not isinstance(verdict, Unknown):
            return verdict
        self._doubt = self._doubt or Doubt(verdict.reason, verdict.decided_by)
        return None

    async def _include(self, templar: Templar) -> dict[str, Any]:
        result = await super()._include(templar)
        call = self._outcome.include
        if call is not None and (unknown := unknown_in((call.args, call.apply))) is not None:
            self._outcome.include = None
            unknown.refuse()
        if self._doubt is not None:  # the engine plans what is inside as undecided
            self._planned = self._undecided_step(self._doubt, harmless=True)
        return result

    async def _attempts(self, attempts: int) -> dict[str, Any]:
        if talks(self._task) and (maker := self._forecast.marked(ABSENT)):
            self._doubt = self._doubt or Doubt(f"a host that cannot be used before '{maker}'")
        if self._doubt is not None:
            if traits_of(self._task.resolved_action).layer != "include_vars":
                return self._undecided(self._doubt)
            result, _ = await self._answered()  # for the names that it would set
            return self._undecided(self._doubt, result.get("ansible_facts") or {})
        result, final = await self._answered()
        if final:
            return result
        if FORESEEN not in result:
            if attempts > 1:
                result["attempts"] = 1
            if await self._judge(result) or attempts == 1:
                return result
            result = self._still_waiting()
        return await self._context.evaluator.run(self._judge_foreseen, result)

    def _undecided(self, doubt: Doubt, names: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Plan the item as undecided, and return its result. `names` are the variables that it would set."""
        task, row = self._task, traits_of(self._task.resolved_action)
        unknown = Unknown(doubt.reason, doubt.decided_by)
        args = self._quick_arguments()
        if row.layer == "set_facts" and not any(is_template(name) or name.startswith("_") for name in task.args):
            names = {name: None for name in task.args if name != "cacheable"}
        open_ended = names is None and (row.statement or row.layer in ("set_facts", "include_vars"))
        regroups = row.name in ("add_host", "group_by")
        harmless = not (open_ended or regroups) and (not talks(task) or traits.is_harmless(task, args))
        self._set_unknown([*(names or ()), *traits.fact_names(task, args), *self._regathered()], unknown)
        self._calls.clear()
        self._planned = self._undecided_step(doubt, harmless=harmless, open_ended=open_ended)
        if open_ended or (row.shown == "facts" and self._forecast.marked(ABSENT)):
            self._mark(self._host, OPEN_ENDED)
            self._planned = replace(self._planned, open_ended=True)
        if regroups:
            self._mark(CONTROLLER, REGROUPS)
        elif row.shown == "facts" or not row.name:
            self._mark(self._host, NEW_FACTS)
        if row.talks and not harmless and not doubt.contingent:
            self._note_possible_effect(args)
        may_change = not traits.never_changed(task) and bool(not harmless or task.changed_when)
        with suppress(AuthorError):
            self._outcome.notify = notifications_of(self.templar(), task) if may_change else ()
        return {"changed": may_change, "failed": False, FORESEEN: unknown.derived(defined=self._reached)}

    def _undecided_step(self, doubt: Doubt, **fields: Any) -> Step:
        verdict = Verdict.CONTINGENT if doubt.contingent else Verdict.UNDECIDED
        return self._step(verdict, settled=False, reason=doubt.reason, decided_by=doubt.decided_by, **fields)

    def _quick_arguments(self) -> Mapping[str, Any]:
        """Return the arguments of a task that may not run, if they need no lookup that could have an effect."""
        if self._arguments is None and self._position != WHOLE_TASK:
            with suppress(AuthorError, BlockingLookup):
                self._arguments = without_blocking(render_arguments, self._task, self.templar(), self._context.names)
        return self._arguments or {}

    def _regathered(self) -> list[str]:
        """Return the facts that may differ if this task gathers them again."""
        known = self._base.scope.get("ansible_facts")
        if traits_of(self._task.resolved_action).shown != "facts" or not is_map(known):
            return []
        facts = dict.fromkeys(f"ansible_{name.removeprefix('ansible_')}" for name in known)
        return [name for name, value in foreseen_facts(facts, self._forecast).items() if value is not None]

    def _set_unknown(self, names: list[str], unknown: Unknown) -> None:
        if names:
            facts = dict.fromkeys(names, unknown)
            self._loop_state.store.take({"ansible_facts": facts}, self._task, self._host)
            self._loop_state.overlay.update(visible(facts, self._task, self.templar(), self._base.scope, injects=True))

    def _note_possible_effect(self, args: Mapping[str, Any]) -> None:
        row, machine = traits_of(self._task.resolved_action), self._machine()
        if row.name == "fetch":
            dest = args.get("dest")
            tree = os.path.normpath(os.path.join(self._play.basedir, dest)) if isinstance(dest, str) else ""  # noqa: PTH118  # plain text
            self._journal.add(CONTROLLER, Effect(task=self._task.label, paths=(tree + "/",)))
            return
        self._journal.add(machine, traits.possible_effect(self._task, args))
        if machine == CONTROLLER and not row.name:
            self._mark(CONTROLLER, PROVISIONS)

    # -- the probe -----------------------------------------------------------------------------------------------

    def _modes(self, templar: Templar) -> tuple[bool, bool, Background | None]:
        task = self._task
        always_checks, _, background = super()._modes(templar)
        insists = not flag(templar, task.check_mode, "check_mode", default=True) and background is None
        looks = traits.is_read(task) or (traits.never_changed(task) and traits.is_harmless(task, task.args))
        runs = insists and looks and not self._forecast.first
        self._only_looks = always_checks or runs
        return not runs, flag(templar, task.diff, "diff", default=True) and not self._outcome.private, None

    def _remembered(self, args: Mapping[str, Any], how: Mapping[str, Any]) -> tuple[Resource, ...]:
        """Return the resources of a call that `--no-refresh` need not make: the ledger has it as it is."""
        witness, forecast = self._witness, self._forecast
        if witness is None or not witness.trusts or uses_result(self._task) or forecast.marked(OPAQUE):
            return ()
        if args.get("state") in ("restarted", "reloaded", "touch") or (how.get("blobs") and "checksum" not in args):
            return ()
        claimant = witness.stack, self._host, self._task.address, self._key()
        resources = witness.remembered(self._machine(), claimant, stored(args))
        return () if any(map(forecast.disturbs, resources)) else resources

    def _along(self, paths: list[str]) -> dict[str, Mapping[str, Any] | None]:
        return self._forecast.along(paths) | self._own.along(paths)

    async def _examine(self, remote: Remote, name: str, args: Mapping[str, Any], **how: Any) -> Finding:
        """Probe with the predicted paths; again if the host led `~` or a link to other predicted ones."""
        if resources := self._remembered(args, how):
            return Finding({"changed": False}, resources)
        forecast = self._forecast
        predicted = self._along(traits.paths_in(args)) | forecast.homes(args.values())
        finding = await examine(remote, name, args, Terms(predicted=predicted), **how)
        named = (key for each in finding.resources for key in (each.id, *each.missing))
        reached = self._along([key.identity for key in named if key.kind == "path"])
        if reached.keys() - predicted.keys():
            finding = await examine(remote, name, args, Terms(predicted=predicted | reached), **how)
        self._unsure |= finding.unsure
        if changing := tuple(each for each in finding.resources if each.changes):
            self._own.add(Effect(task=self._task.label, resources=changing))
        if not traits_of(self._task.resolved_action).name:  # an action plugin's call may build on those before it
            self._unsure |= any(made.changed for made in self._calls)
        return finding

    async def _act(self, call: ActionCall, background: Background | None) -> dict[str, Any]:
        del background  # a job is probed in the foreground
        if not talks(call.task):
            return await self._compute(call)
        args = dict(call.args)
        if traits.waits(call.task) or (traits.always_runs(call.task, args) and unknown_in(args) is not None):
            return self._conclude(args, {"skipped": True}, Judgement(Verdict.ACTION))
        try:
            answer = outcome.completed(await self._probe(self._examined(call)))
        except (ActionFailed, HostUnreachable, BecomeError, RunnerError) as error:
            self._excuse(error)
            raise
        resources = [resource for made in self._calls for resource in made.resources]
        judgement = judge(
            call.task, args, answer, resources, self._forecast, only_looks=self._only_looks, unsure=self._unsure
        )
        answer.pop(LACKS, None)
        answer = self._conclude(args, answer, judgement)
        if call.store and self._planned is not None:  # a replayed answer would not set an action plugin's variables
            self._planned = replace(self._planned, answer=None)
        return answer

    async def _compute(self, call: ActionCall) -> dict[str, Any]:
        """Plan an action that stays on the controller."""
        name = traits_of(call.task.resolved_action).name
        if name == "pause":
            return {FORESEEN: self._shaped(f"the answer to '{call.task.label}'", changed=False)}
        unknown = unknown_in(call.args)
        if unknown is not None and name != "set_fact":
            unknown.refuse()
        try:
            answer = await action_of(call.task.resolved_action)(call)
        except ActionFailed as error:
            if (unknown := unknown_behind(error)) is not None:
                unknown.refuse()
            if cause := self._journal.forecast(self._host).marked(OPEN_ENDED):
                Unknown(f"what '{cause}' brings").refuse()
            raise
        return answer

    async def _probe(self, call: ActionCall) -> dict[str, Any]:
        """Run the action. A file whose content is not known is probed with as much of the text as there is."""
        writes_text = traits_of(call.task.resolved_action).ahead == "copy"
        unknown = unknown_in({**call.args, "content": None} if writes_text else call.args)
        if unknown is not None:
            unknown.refuse()
        self._content = unknown_in(call.args)
        if self._content is None:
            try:
                return await action_of(call.task.resolved_action)(call)
            except UnknownUseError as use:
                if not writes_text:
                    raise
                self._content = use.unknown
        args = {name: call.args[name] for name in _FILE_OPTIONS if call.args.get(name, "preserve") != "preserve"}
        text = Content.of((self._content.text.removesuffix("\n") + "\n").encode("utf-8", "replace"))
        return await put_content(call, args, text, name=str(call.args.get("src", "")).rpartition("/")[2], source="")

    def _excuse(self, error: Exception) -> None:
        """Raise UnknownUseError if what was predicted so far may remove the cause of `error`."""
        forecast, controller = self._forecast, self._journal.forecast(CONTROLLER)
        if isinstance(error, ActionFailed):  # on the controller, a source may be still to come
            cause = controller.first if traits_of(self._task.resolved_action).local_file else ""
        elif isinstance(error, BecomeError):
            cause = forecast.marked(OPAQUE) or forecast.changes_kind("user", "group") or forecast.writes("/etc/")
        else:
            cause = forecast.marked(OPAQUE) or forecast.changes_kind("user") or controller.marked(PROVISIONS)
            if cause:
                self._journal.add(self._machine(), Effect(task=cause, marks=(ABSENT, OPAQUE)))
        if cause:
            Unknown(f"what '{cause}' does; for now: {error}").refuse()

    # -- what comes of it ----------------------------------------------------------------------------------------

    def _conclude(self, args: Mapping[str, Any], answer: dict[str, Any], judgement: Judgement) -> dict[str, Any]:
        """Plan the step, note its effect, and return the answer that the rest of the task sees."""
        verdict, cause = judgement.verdict, judgement.cause
        if verdict is Verdict.UNDECIDED:
            Unknown(f"what '{cause}' does; for now: {answer.get('msg')}").refuse()
        if verdict is Verdict.FAILURE:
            failure = {**answer, "failed": True, "changed": False, "msg": judgement.problem}
            self._planned = self._step(verdict, reason=judgement.problem, answer=stored(failure))
            return failure
        if verdict is Verdict.READ:
            return self._read(args, answer, cause)
        self._content = self._stale_source() if self._content is None else self._content
        reason = f"what '{cause}' does" if cause else ""
        if rival := rewriter((each for made in self._calls for each in made.resources), self._forecast):
            reason = f"what '{rival}' does: it writes the whole file, so the two may undo each other in every run"
        if self._content is not None:
            self._calls = [_without_content(made) for made in self._calls]
            reason = self._content.reason
        if cause:
            blur = partial(unsettled, forecast=self._forecast, unsure=self._unsure)
            self._calls = [replace(made, resources=tuple(map(blur, made.resources))) for made in self._calls]
        if answer.get("skipped") and verdict is Verdict.ACTION:  # there is nothing that a guard could compare
            self._calls.clear()
        harmless = verdict is Verdict.ACTION and traits.is_harmless(self._task, args)
        self._planned = step = self._step(
            verdict, settled=not reason, reason=reason, harmless=harmless, diffs=_content_diffs(answer.get("diff"))
        )
        if not harmless:
            self._note_effect(step, args)
        if verdict is Verdict.NONE and step.settled and not self._detached:
            if uses_result(self._task) or any(not name.startswith("discovered_") for name in _fact_names(answer)):
                self._planned = replace(step, result=stored(answer))
            return answer
        return self._foreseen_answer(step, args, answer)

    def _stale_source(self) -> Unknown | None:
        """Return the unknown content of a file on the controller that an earlier task may write."""
        controller = self._journal.forecast(CONTROLLER)
        sources = [str(made.args["_source"]) for made in self._calls if "_source" in made.args]
        built = controller.marked(OPAQUE) if sources and traits_of(self._task.resolved_action).name == "copy" else ""
        cause = built or first_cause(map(controller.writes, sources))
        return Unknown(f"a file on the controller after '{cause}'") if cause else None

    def _read(self, args: Mapping[str, Any], answer: dict[str, Any], cause: str) -> dict[str, Any]:
        facts: dict[str, Any] = answer["ansible_facts"] if is_map(answer.get("ansible_facts")) else {}
        if traits_of(self._task.resolved_action).shown == "facts" and facts:
            answer["ansible_facts"] = foreseen_facts(facts, self._forecast, str(args.get("fact_path") or ""))
            if cause:
                self._mark(self._host, NEW_FACTS)
        elif cause:
            self._planned = self._step(Verdict.READ, settled=False, reason=f"what '{cause}' does", calls=())
            unknown = self._shaped(
                f"what '{self._task.label}' reads after '{cause}'", changed=None if self._only_looks else False
            )
            names = [name for name in facts if not name.startswith("discovered_")]
            self._set_unknown([*names, *traits.fact_names(self._task, args)], unknown.derived(defined=True))
            return {FORESEEN: unknown}
        self._planned = self._step(Verdict.READ, answer=stored(answer), calls=())
        return answer

    def _note_effect(self, step: Step, args: Mapping[str, Any]) -> None:
        managed = [each for each in step.resources if each.change is not Change.READ]
        changing = tuple(each for each in managed if each.changes or not step.settled)
        refreshed = tuple(path for each in step.resources if each.change is Change.READ for path in each.writes)
        if refreshed:
            self._journal.add(self._machine(), Effect(task=step.name, paths=refreshed))
        if changing:
            marks = (OPAQUE,) if any(each.opaque for each in changing) else ()
            self._journal.add(self._machine(), Effect(task=step.name, resources=changing, marks=marks))
            if any(each.endpoint for each in changing):
                self._mark(CONTROLLER, PROVISIONS)
        elif (step.verdict is Verdict.ACTION and not refreshed) or not step.settled:
            self._note_possible_effect(args)

    def _foreseen_answer(self, step: Step, args: Mapping[str, Any], answer: Mapping[str, Any]) -> dict[str, Any]:
        """Return the answer of a task that surely runs. Of its values, only those that repeat its wishes are known."""
        row, label = traits_of(self._task.resolved_action), self._task.label
        if not step.settled or (answer.get("skipped") and row.text != "command" and not step.harmless):
            changed = None
        else:
            changed = row.text == "command" or not step.harmless
        known = {
            key: value
            for key, value in answer.items()
            if key in ("dest", "path", "name")
            and isinstance(args.get(key), str)
            and value == args[key]
            and step.settled
        }
        decides = step.harmless and not traits.waits(self._task) and self._task.check_mode is None
        unknown = self._shaped(f"the result of '{label}'", label if decides else "", changed=changed, **known)
        facts: Any = answer.get("ansible_facts")
        if not row.name:
            self._mark(self._host, NEW_FACTS)
        if is_map(facts):
            self._set_unknown([name for name in facts if not name.startswith("discovered_")], unknown.derived())
        return {FORESEEN: unknown}

    def _shaped(self, reason: str, decided_by: str = "", *, changed: bool | None, **known: Any) -> Unknown:
        """Return the unknown result of a task that surely runs. `changed` is None if that is unknown, too."""
        value, task = Unknown(reason, decided_by, defined=True), self._task
        survives = (
            self._guarded or task.failed_when or lenient_flag(self.templar(), task.ignore_errors, "ignore_errors")
        )
        members: dict[str, Any] = {
            "changed": value if changed is None else changed,
            "failed": value if survives else False,
        }
        if self._detached:
            return value.derived(members={**members, "changed": True, "ansible_job_id": value})
        sure = not survives or traits_of(task.resolved_action).text == "command"
        return value.derived(
            members={**dict.fromkeys(traits.result_keys(task) if sure else (), value), **known, **members}
        )

    def _still_waiting(self) -> dict[str, Any]:
        """Return the result of a task whose `until` does not hold yet: a plan does not wait for it."""
        reason = f"what '{self._task.label}' waits for"
        if self._planned is not None and self._planned.verdict is Verdict.FAILURE:
            Unknown(reason).refuse()
        if self._planned is not None:
            self._planned = replace(self._planned, settled=False, reason=reason, answer=None)
        return {"changed": False, "failed": False, FORESEEN: self._shaped(reason, changed=None)}

    def _verdict(self, result: dict[str, Any], conditions: Any, keyword: str) -> bool:
        with suppress(AuthorError):
            verdict = weigh(self.templar(), conditions, keyword)
            if isinstance(verdict, Unknown):
                result[FORESEEN] = verdict.derived(
                    members={**outcome.public(result), keyword.removesuffix("_when"): verdict}
                )
                result[keyword.removesuffix("_when")] = keyword == "changed_when"
                return True
        return super()._verdict(result, conditions, keyword)

    def _judge_foreseen(self, result: dict[str, Any]) -> dict[str, Any]:
        """Let `changed_when` and `failed_when` speak on a result that is not wholly known."""
        task, foreseen = self._task, result[FORESEEN]
        if task.changed_when or task.failed_when:
            self._loop_state.overlay.setdefault(TASK, {})
        for key, conditions in (("changed", task.changed_when), ("failed", task.failed_when)):
            if conditions:
                self._remember({FORESEEN: foreseen})
                verdict = truth_of(self.templar(), conditions, f"{key}_when")
                foreseen = foreseen.derived(members={**foreseen.members, key: verdict})
        if foreseen["failed"] is True:
            outcome.set_failed(result, failed=True)
        return {**result, "changed": foreseen["changed"] is not False, FORESEEN: foreseen}

    def _remember(self, result: dict[str, Any]) -> None:
        super()._remember(result)
        if FORESEEN in result and self._register:
            self._loop_state.overlay[self._register] = result[FORESEEN]
        if FORESEEN in result and TASK in self._loop_state.overlay:
            self._loop_state.overlay[TASK] = result[FORESEEN].derived(members={"result": result[FORESEEN]})


def doubt_behind(error: AuthorError, forecast: Forecast) -> Doubt | None:
    """Return why `error` may not happen in a run on the host with this `forecast`, None if it surely does."""
    unknown = unknown_behind(error)
    if unknown is not None:
        return Doubt(unknown.reason, unknown.decided_by)
    cause = forecast.marked(OPEN_ENDED, NEW_FACTS) if isinstance(error, UndefinedError) else ""
    return Doubt(f"the variables that '{cause}' sets; for now: {error}") if cause else None


def _fact_names(answer: Mapping[str, Any]) -> list[str]:
    return list(answer["ansible_facts"]) if is_map(answer.get("ansible_facts")) else []


def _without_content(call: Call) -> Call:
    def blurred(resource: Resource) -> Resource:
        if resource.after is None or "content" not in resource.after:
            return resource
        after = {name: value for name, value in resource.after.items() if name not in ("content", "size")}
        return replace(resource, after=after, unknown=(*resource.unknown, "content"))

    return replace(call, resources=tuple(map(blurred, call.resources)))


def _content_diffs(diff: Any) -> tuple[Mapping[str, Any], ...]:
    """Return those parts of a result's `diff` whose two sides differ."""
    parts = [part for part in (diff if is_list(diff) else [diff]) if is_map(part)]
    return tuple(stored(part) for part in parts if part and part.get("before", 0) != part.get("after"))
