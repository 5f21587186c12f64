"""Planning one item of one task: it is probed in check mode, or left undecided.

The engine gets a plain result, in which "may change" counts as changed, so that handlers are planned. Later tasks see
the *foreseen* result, which may be unknown in whole or in part.
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionCall, ActionFailed
from pyplay.actions.registry import action_of
from pyplay.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError, UndefinedError
from pyplay.plan.forecast import (
    ABSENT,
    NEW_FACTS,
    OPEN_ENDED,
    REGROUPS,
    Forecast,
)
from pyplay.plan.model import CONTROLLER, WHOLE_TASK, Step, Verdict
from pyplay.plan.values import to_stored
from pyplay.playbook.action_table import traits_of
from pyplay.source.shapes import is_map
from pyplay.startup.dataclass import replace
from pyplay.templating.syntax import is_template
from pyplay.templating.unknowns.value import Unknown, find_causing_unknown, unknown_in
from pyplay.workers.contract import outcome
from pyplay.workers.contract.doubts import Doubt
from pyplay.workers.contract.values import author_failure
from pyplay.workers.lookahead.guard import refuse_ahead
from pyplay.workers.planning import traits
from pyplay.workers.planning.conditions import truth_of, weigh
from pyplay.workers.planning.effects import Effects
from pyplay.workers.planning.facts import altered_facts, fact_names_in, foreseen_facts
from pyplay.workers.planning.foreseen import FORESEEN, ResultShape
from pyplay.workers.planning.journal import variables_of
from pyplay.workers.planning.probed_item import ProbedItem
from pyplay.workers.planning.probes import Judgement, content_diffs, judge, rewriter, unsettled, without_content
from pyplay.workers.planning.recording import talks, uses_result
from pyplay.workers.task.arguments import render_arguments
from pyplay.workers.task.evaluate import BlockingLookup, without_blocking
from pyplay.workers.task.facts import facts_as_variables
from pyplay.workers.task.keywords import FalseCondition, lenient_flag, notifications_of
from pyplay.workers.task.predictions import LACKS
from pyplay.workers.task.projections import TASK

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.templating.templar import Templar
    from pyplay.workers.task.background import Background


class PlannedItem(ProbedItem):
    """One item in a plan. `doubt` says why a run may not reach it; `guarded` means that a rescue encloses it."""

    def __init__(self, *args: Any, doubt: Doubt | None, guarded: bool, **options: Any) -> None:
        super().__init__(*args, **options)
        self._doubt, self._guarded = doubt, guarded
        self._reached = doubt is None  # then it registers something, even if it is skipped
        self._planned: Step | None = None

    def _steps(self) -> tuple[Step, ...]:
        result, planned = self._outcome.result, self._planned
        if result.get("failed") or result.get("unreachable"):
            answer = to_stored(result) if planned is None else planned.answer
            return (self._step(Verdict.FAILURE, reason=str(to_stored(result.get("msg"))), answer=answer),)
        return () if planned is None else (planned,)

    @property
    def _effects(self) -> Effects:
        return Effects(self._journal, self._task, self._machine(), self._play.basedir)

    @property
    def _shape(self) -> ResultShape:
        task = self._task
        goes_on = self._guarded or task.failed_when or lenient_flag(self.templar(), task.ignore_errors, "ignore_errors")
        return ResultShape(task=task, survives=bool(goes_on), detached=self._detached)

    # -- whether it runs -----------------------------------------------------------------------------------------

    async def _result(self) -> dict[str, Any]:
        try:
            if self._position == WHOLE_TASK and self._doubt is not None:
                await self._evaluate_no_log(self.templar())
                return self._undecided(self._doubt)
            return await self._run()
        except AuthorError as error:
            doubt = self._doubt or doubt_behind(error, self._journal.forecast(variables_of(self._host)))
            return author_failure(error) if doubt is None else self._undecided(doubt)

    def _false_condition(self, templar: Templar) -> FalseCondition | None:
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
            result, _ = await self._call_catching_errors()  # for the names that it would set
            return self._undecided(self._doubt, result.get("ansible_facts") or {})
        result, final = await self._call_catching_errors()
        if final:
            return result
        if FORESEEN not in result:
            if attempts > 1:
                result["attempts"] = 1
            if await self._evaluate_conditions(result) or attempts == 1:
                return result
            result = self._still_waiting()
        return await self._context.evaluator.run(self._judge_foreseen, result)

    def _undecided(self, doubt: Doubt, names: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Plan the item as undecided, and return its result. `names` are the variables that it would set."""
        refuse_ahead()  # effects are noted in the order of the items
        task, row = self._task, traits_of(self._task.resolved_action)
        unknown = Unknown(doubt.reason, doubt.decided_by)
        args = self._quick_arguments()
        if row.layer == "set_facts" and not any(is_template(name) or name.startswith("_") for name in task.args):
            names = {name: None for name in task.args if name != "cacheable"}
        open_ended = names is None and (row.statement or row.layer in ("set_facts", "include_vars"))
        harmless = not (open_ended or row.regroups) and (not talks(task) or traits.is_harmless(task, args))
        if row.shown == "facts":
            self._set_unknown(altered_facts(self._base.scope.get("ansible_facts"), self._forecast), unknown)
        self._set_unknown([*(names or ()), *traits.fact_names(task, args)], unknown)
        self._calls.clear()
        self._planned = self._undecided_step(doubt, harmless=harmless, open_ended=open_ended)
        if open_ended or (row.shown == "facts" and self._forecast.marked(ABSENT)):
            self._effects.mark(variables_of(self._host), OPEN_ENDED)
            self._planned = replace(self._planned, open_ended=True)
        if row.regroups:
            self._effects.mark(CONTROLLER, REGROUPS)
        elif row.shown == "facts" or not row.name:
            self._effects.mark(variables_of(self._host), NEW_FACTS)
        if (row.talks or open_ended) and not harmless and not doubt.contingent:
            self._effects.add_possible(args)
        may_change = not traits.never_changed(task) and bool(not harmless or task.changed_when)
        try:
            self._outcome.notify = notifications_of(self.templar(), task) if may_change else ()
        except AuthorError:  # it may bring any handler
            self._planned = replace(self._planned, open_ended=True)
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

    def _set_unknown(self, names: list[str], unknown: Unknown) -> None:
        if names:
            facts = dict.fromkeys(names, unknown)
            self._loop_state.store.take({"ansible_facts": facts}, self._task, self._host)
            self._loop_state.overlay.update(
                facts_as_variables(facts, self._task, self.templar(), lambda: self._base.scope, injects=True)
            )

    # -- the probe -----------------------------------------------------------------------------------------------

    async def _act(self, call: ActionCall, background: Background | None) -> dict[str, Any]:
        del background  # a job is probed in the foreground
        if not talks(call.task):
            return await self._compute(call)
        args = dict(call.args)
        try:
            if await self._needs_no_probe(call):
                return self._conclude(args, {"skipped": True}, Judgement(Verdict.ACTION))
            answer = outcome.completed(await self._probe(call))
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
            return {FORESEEN: self._shape.unknown(f"the answer to '{call.task.label}'", changed=False)}
        unknown = unknown_in(call.args)
        if unknown is not None and name != "set_fact":
            unknown.refuse()
        try:
            answer = await action_of(call.task.resolved_action)(call)
        except ActionFailed as error:
            if (unknown := find_causing_unknown(error)) is not None:
                unknown.refuse()
            if cause := self._journal.forecast(variables_of(self._host)).marked(OPEN_ENDED):
                Unknown(f"what '{cause}' installs or creates").refuse()
            raise
        return answer

    # -- what comes of it ----------------------------------------------------------------------------------------

    def _conclude(self, args: Mapping[str, Any], answer: dict[str, Any], judgement: Judgement) -> dict[str, Any]:
        """Plan the step, note its effect, and return the answer that the rest of the task sees."""
        refuse_ahead()  # as in `_undecided`
        verdict, cause = judgement.verdict, judgement.cause
        if verdict is Verdict.UNDECIDED:
            Unknown(f"what '{cause}' does; currently: {answer.get('msg')}").refuse()
        if verdict is Verdict.FAILURE:
            failure = {**answer, "failed": True, "changed": False, "msg": judgement.problem}
            self._planned = self._step(verdict, reason=judgement.problem, answer=to_stored(failure))
            return failure
        if verdict is Verdict.READ:
            return self._read(args, answer, cause)
        self._content = self._stale_source() if self._content is None else self._content
        reason = f"what '{cause}' does" if cause else ""
        if self._unsure and cause == self._task.label:
            reason = "what the task itself does first, such as refreshing package lists"
        if rival := rewriter((each for made in self._calls for each in made.resources), self._forecast):
            reason = (
                f"what '{rival}' does: it writes the whole file, so the two tasks may undo each other's changes in "
                "every run"
            )
        if self._content is not None:
            self._calls = [without_content(made) for made in self._calls]
            reason = self._content.reason
        if cause:
            blur = partial(unsettled, forecast=self._forecast, unsure=self._unsure)
            self._calls = [replace(made, resources=tuple(map(blur, made.resources))) for made in self._calls]
        if answer.get("skipped") and verdict is Verdict.ACTION:  # there is nothing that a guard could compare
            self._calls.clear()
        harmless = verdict is Verdict.ACTION and traits.is_harmless(self._task, args)
        self._planned = step = self._step(
            verdict, settled=not reason, reason=reason, harmless=harmless, diffs=content_diffs(answer.get("diff"))
        )
        if not harmless:
            self._effects.add_planned(step, args)
        if verdict is Verdict.NONE and step.settled and not self._detached:
            if uses_result(self._task) or fact_names_in(answer):
                self._planned = replace(step, result=to_stored(answer))
            return answer
        unknown = self._shape.after(step, args, answer, could_run=not self._forecast.first)
        if not traits_of(self._task.resolved_action).name:
            self._effects.mark(variables_of(self._host), NEW_FACTS)
        self._set_unknown(fact_names_in(answer), unknown.derived())
        return {FORESEEN: unknown}

    def _read(self, args: Mapping[str, Any], answer: dict[str, Any], cause: str) -> dict[str, Any]:
        facts: dict[str, Any] = answer["ansible_facts"] if is_map(answer.get("ansible_facts")) else {}
        if traits_of(self._task.resolved_action).shown == "facts" and facts:
            answer["ansible_facts"] = foreseen_facts(facts, self._forecast, str(args.get("fact_path") or ""))
            if cause:
                self._effects.mark(variables_of(self._host), NEW_FACTS)
        elif cause:
            self._planned = self._step(Verdict.READ, settled=False, reason=f"what '{cause}' does", calls=())
            unknown = self._shape.unknown(
                f"what '{self._task.label}' reads after '{cause}'", changed=None if self._only_looks else False
            )
            names = fact_names_in(answer)
            self._set_unknown([*names, *traits.fact_names(self._task, args)], unknown.derived(defined=True))
            return {FORESEEN: unknown}
        self._planned = self._step(Verdict.READ, answer=to_stored(answer), calls=())
        return answer

    def _still_waiting(self) -> dict[str, Any]:
        """Return the result of a task whose `until` does not hold yet: a plan does not wait for it."""
        reason = f"what '{self._task.label}' waits for"
        if self._planned is not None and self._planned.verdict is Verdict.FAILURE:
            Unknown(reason).refuse()
        if self._planned is not None:
            self._planned = replace(self._planned, settled=False, reason=reason, answer=None)
        return {"changed": False, "failed": False, FORESEEN: self._shape.unknown(reason, changed=None)}

    def _apply_condition(self, result: dict[str, Any], conditions: Any, keyword: str) -> bool:
        with suppress(AuthorError):
            verdict = weigh(self.templar(), conditions, keyword)
            if isinstance(verdict, Unknown):
                result[FORESEEN] = verdict.derived(
                    members={**outcome.public(result), keyword.removesuffix("_when"): verdict}
                )
                result[keyword.removesuffix("_when")] = keyword == "changed_when"
                return True
        return super()._apply_condition(result, conditions, keyword)

    def _judge_foreseen(self, result: dict[str, Any]) -> dict[str, Any]:
        """Evaluate `changed_when` and `failed_when` on a partly unknown result."""
        task, foreseen = self._task, result[FORESEEN]
        if task.changed_when or task.failed_when:
            self._loop_state.overlay.setdefault(TASK, {})
        for key, conditions in (("changed", task.changed_when), ("failed", task.failed_when)):
            if conditions:
                self._expose_result({FORESEEN: foreseen})
                verdict = truth_of(self.templar(), conditions, f"{key}_when")
                foreseen = foreseen.derived(members={**foreseen.members, key: verdict})
        if foreseen["failed"] is True:
            outcome.set_failed(result, failed=True)
        return {**result, "changed": foreseen["changed"] is not False, FORESEEN: foreseen}

    def _expose_result(self, result: dict[str, Any]) -> None:
        super()._expose_result(result)
        if FORESEEN in result and self._register:
            self._loop_state.overlay[self._register] = result[FORESEEN]
        if FORESEEN in result and TASK in self._loop_state.overlay:
            self._loop_state.overlay[TASK] = result[FORESEEN].derived(members={"result": result[FORESEEN]})


def doubt_behind(error: AuthorError, forecast: Forecast) -> Doubt | None:
    """Return why `error` may not happen in a run on the host with this `forecast`, or None if it certainly does."""
    unknown = find_causing_unknown(error)
    if unknown is not None:
        return Doubt(unknown.reason, unknown.decided_by)
    cause = forecast.marked(OPEN_ENDED, NEW_FACTS) if isinstance(error, UndefinedError) else ""
    return Doubt(f"the variables that '{cause}' sets; currently: {error}") if cause else None
