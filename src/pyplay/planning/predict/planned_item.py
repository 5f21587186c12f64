"""Plan one task or loop item: turn it into a `Step` of the plan, and predict its result for later tasks.

The item is *probed*, that is, run in check mode (see `probed_item`). If it depends on a value that is not known until
the plan is applied, it is left *undecided* instead. To leave an item undecided, the code calls `Unknown.refuse()`,
which raises an error.

An item has two results:

- The engine gets a plain result. In it, "may change" counts as changed, so that handlers are planned.
- Later tasks see the *predicted* result, which may be unknown in whole or in part.

The *forecast* holds what the tasks planned so far will change, including *marks* such as "may set any variable". A step
is *settled* if none of that can affect what its probe saw, and *harmless* if it changes nothing itself.

The item takes the path of an ordinary run, which three methods intercept, from the outside in: `_decide` wraps the
whole item with its `when`, `_attempt_once` replaces the `until` loop, and `_act` replaces the action.

Once the step is made, `expectation` adds what the item does if the host stays as it is now.
"""

from __future__ import annotations

from contextlib import suppress
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.actions.base import ActionCall, ActionFailed
from pyplay.actions.registry import action_of
from pyplay.contract import outcome
from pyplay.contract.uncertainty import Uncertainty
from pyplay.contract.values import author_failure
from pyplay.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError, UndefinedError
from pyplay.planning.model.forecast import (
    ABSENT,
    NEW_FACTS,
    OPEN_ENDED,
    REGROUPS,
    UNSEEN,
    Forecast,
)
from pyplay.planning.model.steps import CONTROLLER, WHOLE_TASK, Step, Verdict
from pyplay.planning.model.values import to_stored
from pyplay.planning.predict.effects import Effects
from pyplay.planning.predict.expectation import ExpectedItem, Reach
from pyplay.planning.predict.forecast_log import variables_of
from pyplay.planning.predict.planned_conditions import PlannedConditions
from pyplay.planning.predict.planned_lifecycle import PlannedLifecycle
from pyplay.planning.predict.predicted_results import (
    PREDICTED_RESULT_KEY,
    ResultShape,
    altered_facts,
    fact_names_in,
    predicted_facts,
)
from pyplay.planning.predict.present_values import value_before, with_present_values
from pyplay.planning.predict.probes import (
    Judgement,
    content_diffs,
    judge,
    overwriting_task,
    recreated,
    without_known_content,
    without_stale_values,
)
from pyplay.planning.predict.read_only_tasks import is_declared, is_reading_command
from pyplay.planning.predict.undecided import with_probes
from pyplay.planning.record import traits
from pyplay.planning.record.conditions import truth_of
from pyplay.planning.record.examine import find_unchanged
from pyplay.planning.record.recording import contacts_host, replay_key_name, uses_result
from pyplay.planning.snapshot.replay_keys import ReplayKey
from pyplay.playbook.action_table import traits_of
from pyplay.source.blocking import BlockingLookup, refuse_ahead, without_blocking
from pyplay.source.shapes import Result, is_map
from pyplay.startup.dataclass import replace
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.facts import facts_as_variables
from pyplay.tasks.includes import INCLUDES
from pyplay.tasks.keywords import lenient_flag, notifications_of
from pyplay.tasks.parts import ItemParts, RunAction, RunAttempts, RunItem
from pyplay.tasks.predictions import LACKS
from pyplay.tasks.projections import TASK
from pyplay.templating.syntax import is_template
from pyplay.templating.unknowns.value import Unknown, find_causing_unknown, unknown_in

if TYPE_CHECKING:
    from collections.abc import Awaitable, Mapping

    from pyplay.planning.lifecycle.triggers import TaskRunFactory
    from pyplay.planning.predict.probed_item import ItemProbe
    from pyplay.source.shapes import ModuleOptions, Result
    from pyplay.tasks.item_outcome import ItemOutcome


class PlannedItem:
    """One item during planning.

    `uncertainty` is the reason why the real run may not reach the item, if there is one, and `reach` says whether it
    is expected to. `guarded` means that a `rescue` section would handle its failure. `action_run` runs the actions of
    lifecycle rules; it is None if the item needs no lifecycle handling.
    """

    def __init__(
        self,
        probe: ItemProbe,
        uncertainty: Uncertainty | None,
        reach: Reach,
        *,
        guarded: bool,
        action_run: TaskRunFactory | None,
    ) -> None:
        self._probe, self._recorder, self._item = probe, probe.recorder, probe.recorder.item
        self._conditions, self._guarded = PlannedConditions(uncertainty), guarded
        self._reach = reach
        self._answer: Result | None = None  # what the action has returned
        self._cause = ""  # the earlier task that may make that answer wrong
        self._unknown_variables: dict[str, Unknown] = {}  # those that the item sets
        self._planned: Step | None = None
        self._lifecycle: PlannedLifecycle | None = None
        if action_run is not None:
            self._lifecycle = PlannedLifecycle(probe, self._conditions, action_run, lambda: self._planned)

    def run(self) -> Awaitable[ItemOutcome]:
        """Plan the item, and return its outcome with its step attached."""
        ledger_view = self._recorder.ledger_view
        trusts_ledger = ledger_view and ledger_view.trusts  # `--no-refresh`
        parts = ItemParts(
            conditions=self._conditions,
            around_item=(self._decide,),
            around_attempts=(self._attempt_once,),
            action_options=self._probe.action_options,
            around_action=(self._act,),
            around_call=(self._probe.call,),
            find_unchanged=None if trusts_ledger else find_unchanged,
        )
        parts = self._lifecycle.around(parts) if self._lifecycle else parts
        return self._recorder.run(self._recorder.following_ids(parts), self._steps)

    def _step(self, verdict: Verdict, **fields: Any) -> Step:
        self._probe.machine()  # the forecast log must know the location of every machine that has a step
        return self._recorder.step(verdict, **fields)

    def _steps(self) -> tuple[Step, ...]:
        """Return the item's step, if it has one. A failed or unreachable item always has one, which is a failure."""
        result, planned = self._item.outcome.result, self._planned
        if result.get("failed") or result.get("unreachable"):
            answer = to_stored(result) if planned is None else planned.answer
            return (self._step(Verdict.FAILURE, reason=str(to_stored(result.get("msg"))), answer=answer),)
        return () if planned is None else (planned,)

    @property
    def _effects(self) -> Effects:
        return Effects(self._probe.journal, self._item.task, self._probe.machine(), self._item.play.basedir)

    @property
    def _variables_forecast(self) -> Forecast:
        """What earlier tasks may do to the host's variables, as opposed to its machine."""
        return self._probe.journal.forecast(variables_of(self._item.host))

    @property
    def _shape(self) -> ResultShape:
        """The builder of the task's predicted results."""
        task = self._item.task
        continues = (
            self._guarded or task.failed_when or lenient_flag(self._item.templar(), task.ignore_errors, "ignore_errors")
        )
        return ResultShape(task=task, survives=bool(continues), detached=self._recorder.detached)

    # -- whether it runs -----------------------------------------------------------------------------------------

    async def _decide(self, proceed: RunItem) -> Result:
        """Return the item's result. An error that the real run may not hit leaves the item undecided."""
        try:
            is_unknown_loop = self._recorder.position == WHOLE_TASK  # one step stands for all of its items
            if is_unknown_loop and self._conditions.uncertainty is not None:
                await self._item.evaluate_no_log(self._item.templar())
                result = self._leave_undecided(self._conditions.uncertainty)
            else:
                result = await proceed()
                if self._item.task.kind in INCLUDES and not self._conditions.skips:
                    self._check_include()
        except AuthorError as error:
            uncertainty = self._conditions.uncertainty or uncertainty_about(error, self._variables_forecast)
            if uncertainty is None:
                return author_failure(error)
            result = self._leave_undecided(uncertainty)
        step = self._planned
        if step and step.verdict is Verdict.UNDECIDED and not step.harmless and self._conditions.uncertainty:
            # Record the present state of its files, so that the apply notices if they are edited after the plan.
            self._planned = await with_probes(step, self._probe)
        await self._add_expectation(result.get(PREDICTED_RESULT_KEY))
        return result

    async def _add_expectation(self, predicted: Unknown | None) -> None:
        """Complete the step, the `predicted` result and the unknown variables with what holds as the host is now."""
        step = self._planned
        if step is None or (step.settled and predicted is None):
            return
        expected = ExpectedItem(step, self._probe, self._answer, self._reach, self._shape)
        if step.verdict not in (Verdict.CONTINGENT, Verdict.FAILURE):
            with self._second_evaluation():
                self._planned = await expected.completed_step(self._cause)
                if predicted is not None and (self._item.task.register or self._item.task.notify):
                    predicted.present = expected.result(predicted)
        for name, unknown in self._unknown_variables.items():
            unknown.present = expected.present_value(name, unknown.present)

    def _second_evaluation(self) -> ReplayKey:
        """Return a replay key under which templates get the same random values and times as in their first run."""
        item = self._item
        return ReplayKey(replay_key_name(item.task, item.host, self._recorder.position), item.base.environment.state)

    def _is_harmless(self, args: ModuleOptions) -> bool:
        return traits.is_harmless(self._item.task, args) or is_declared(self._item.task, self._item.context.settings)

    def _check_include(self) -> None:
        """Leave an include undecided if what it loads is unknown, or if it may not run."""
        call = self._item.outcome.include
        if call is not None and (unknown := unknown_in((call.args, call.apply))) is not None:
            self._item.outcome.include = None
            unknown.refuse()
        if self._conditions.uncertainty is not None:  # the engine then marks the included tasks as undecided
            self._planned = self._undecided_step(self._conditions.uncertainty, harmless=True)

    async def _attempt_once(self, _proceed: RunAttempts, attempts: int) -> Result:
        """Probe the item, unless it is uncertain. A plan does not retry."""
        if contacts_host(self._item.task) and (creator := self._probe.forecast.task_with_mark(ABSENT)):
            absent = Uncertainty(f"a host that cannot be used before '{creator}'")
            self._conditions.uncertainty = self._conditions.uncertainty or absent
        if self._conditions.uncertainty is not None:
            if traits_of(self._item.task.resolved_action).layer != "include_vars":
                return self._leave_undecided(self._conditions.uncertainty)
            # Read the file anyway, so that only the variables in it become unknown.
            self._answer = result = await self._read_variables_file()
            return self._leave_undecided(self._conditions.uncertainty, result.get("ansible_facts") or {})
        is_command_or_shell = traits_of(self._item.task.resolved_action).is_command_or_shell
        if is_command_or_shell and traits.never_changed(self._item.task):
            self._safe_arguments()  # the command line decides whether the plan runs it
        result, final = await self._item.attempt()
        if final:
            return result
        if PREDICTED_RESULT_KEY not in result:
            if attempts > 1:
                result["attempts"] = 1
            if await self._item.evaluate_conditions(result) or attempts == 1:
                return result
            result = self._still_waiting()
        return await self._item.context.evaluator.run(self._evaluate_predicted, result)

    async def _read_variables_file(self) -> Result:
        """Return the result of an `include_vars` that may not run, without letting the item see its variables."""
        overlay = dict(self._item.loop_state.overlay)
        result, _ = await self._item.call_catching_errors()
        self._item.loop_state.overlay.clear()
        self._item.loop_state.overlay.update(overlay)
        return result

    def _leave_undecided(self, uncertainty: Uncertainty, names: Mapping[str, Any] | None = None) -> dict[str, Any]:
        """Plan the item as undecided, and return its result. `names` are the variables that it would set."""
        refuse_ahead()  # effects must be recorded in item order
        task, action = self._item.task, traits_of(self._item.task.resolved_action)
        unknown = Unknown(uncertainty.reason, uncertainty.decided_by)
        args = self._safe_arguments()
        is_set_fact = action.is_set_fact
        if is_set_fact and not any(is_template(name) or name.startswith("_") for name in task.args):
            names = {name: None for name in task.args if name != "cacheable"}
        # An include that is not loaded, or variables whose names are unknown, may change any later task.
        open_ended = names is None and (action.is_include_or_meta or action.layer in ("set_facts", "include_vars"))
        affects_later_tasks = open_ended or action.regroups
        harmless = not affects_later_tasks and (not contacts_host(task) or self._is_harmless(args))

        gathers_facts = action.gathers_facts
        if gathers_facts:
            self._set_unknown(altered_facts(self._item.base.scope.get("ansible_facts"), self._probe.forecast), unknown)
        self._set_unknown([*(names or ()), *traits.fact_names(task, args)], unknown)

        self._recorder.calls.clear()
        self._planned = self._undecided_step(uncertainty, harmless=harmless, open_ended=open_ended)

        # Tell later tasks what this one may do. Of a host that does not exist yet, not even the facts' names are known.
        if open_ended or (gathers_facts and self._probe.forecast.task_with_mark(ABSENT)):
            self._effects.mark(variables_of(self._item.host), OPEN_ENDED)
            self._planned = replace(self._planned, open_ended=True)
        if action.regroups:
            self._effects.mark(CONTROLLER, REGROUPS)
        elif gathers_facts or action.is_third_party:  # a third-party module may return any fact
            self._effects.mark(variables_of(self._item.host), NEW_FACTS)
        if not uncertainty.contingent:  # the forecast leaves out what happens only after a failure, as in `rescue`
            if harmless:
                self._mark_unseen(args)
            elif action.contacts_host or open_ended:
                self._effects.add_possible(args)

        may_change = self._may_report_change(args, harmless=harmless)
        try:
            self._item.outcome.notify = notifications_of(self._item.templar(), task) if may_change else ()
        except AuthorError:  # the handler names are unknown, so any handler may run
            self._planned = replace(self._planned, open_ended=True)
        predicted = unknown.derived(defined=self._reach.is_certain)  # even a skipped task registers a result
        return {"changed": may_change, "failed": False, PREDICTED_RESULT_KEY: predicted}

    def _may_report_change(self, args: ModuleOptions, *, harmless: bool) -> bool:
        """Whether an undecided item may report `changed`, and so notify its handlers. Even a harmless one may."""
        task = self._item.task
        if traits.never_changed(task):
            return False
        # The setting `read_only_tasks` declares that a task changes nothing, but not that it reports so.
        declared = is_declared(task, self._item.context.settings)
        return bool(not harmless or declared or task.changed_when or traits.is_temporary(task, args))

    def _mark_unseen(self, args: ModuleOptions) -> None:
        """Note that a harmless task has not run, unless it is certain to leave nothing for a command to read.

        `shell: make > /tmp/log` with `changed_when: false` counts as harmless, yet a later `cat /tmp/log` needs it.
        """
        task = self._item.task
        if contacts_host(task) and not (
            traits.is_read(task)
            or traits.is_temporary(task, args)
            or is_reading_command(task, args)
            or is_declared(task, self._item.context.settings)
        ):
            self._effects.mark(self._probe.machine(), UNSEEN)

    def _undecided_step(self, uncertainty: Uncertainty, **fields: Any) -> Step:
        if self._lifecycle is not None:
            fields["replacement"] = self._lifecycle.undecided_replacement()
        verdict = Verdict.CONTINGENT if uncertainty.contingent else Verdict.UNDECIDED
        fields["condition"] = uncertainty.condition
        return self._step(
            verdict, settled=False, reason=uncertainty.reason, decided_by=uncertainty.decided_by, **fields
        )

    def _safe_arguments(self) -> Mapping[str, Any]:
        """Return the rendered arguments of a task that may not run.

        Return {} if they cannot be rendered, or if they need a lookup that may have side effects.
        """
        if self._item.arguments is None and self._recorder.position != WHOLE_TASK:
            with suppress(AuthorError, BlockingLookup):
                self._item.arguments = without_blocking(
                    render_arguments, self._item.task, self._item.templar(), self._item.context.names, repeatable=False
                )
        return self._item.arguments or {}

    def _set_unknown(self, names: list[str], unknown: Unknown) -> None:
        """Set each of the variables `names` to `unknown`, as if the task had returned them as facts."""
        if names:
            item = self._item
            # They keep their present values until `_add_expectation` knows better. The item's `when` may read them.
            facts = {name: unknown.derived(defined=unknown.defined, present=value_before(item, name)) for name in names}
            self._unknown_variables.update(facts)
            item.loop_state.store.take({"ansible_facts": facts}, item.task, item.host)
            variables = facts_as_variables(facts, item.task, item.templar(), lambda: item.base.scope, injects=True)
            item.loop_state.overlay.update(variables)

    # -- the probe -----------------------------------------------------------------------------------------------

    async def _act(self, _proceed: RunAction, call: ActionCall) -> Result:
        """Probe the action instead of running it, make the item's step, and return the predicted result."""
        if not contacts_host(call.task):
            return await self._compute(call)
        args = dict(call.args)
        try:
            if await self._probe.needs_no_probe(call):
                return self._conclude(args, {"skipped": True}, Judgement(Verdict.ACTION))
            answer = outcome.add_standard_keys(await self._probe.run_action(call))
        except (ActionFailed, HostUnreachable, BecomeError, RunnerError) as error:
            self._probe.defer_if_fixable(error)
            raise
        resources, forecast, probe = self._recorder.resources, self._probe.forecast, self._probe
        judgement = judge(
            call.task, args, answer, resources, forecast, read_only=probe.is_read_only_run, unsure=probe.unsure
        )
        answer.pop(LACKS, None)
        answer = self._conclude(args, answer, judgement)
        # Drop the stored answer, so that the apply runs the task again. A stored answer would not set the variables of
        # an action plugin.
        if call.store and self._planned is not None:
            self._planned = replace(self._planned, answer=None)
        return answer

    async def _compute(self, call: ActionCall) -> dict[str, Any]:
        """Run an action that needs no host, such as `set_fact`. It runs for real unless its arguments are unknown."""
        name = traits_of(call.task.resolved_action).name
        if name == "pause":
            return {PREDICTED_RESULT_KEY: self._shape.unknown(f"the answer to '{call.task.label}'", changed=False)}
        unknown = unknown_in(call.args)
        if unknown is not None and name != "set_fact":
            unknown.refuse()
        try:
            answer = await action_of(call.task.resolved_action)(call)
        except ActionFailed as error:
            if (unknown := find_causing_unknown(error)) is not None:
                unknown.refuse()
            if cause := self._variables_forecast.task_with_mark(OPEN_ENDED):
                Unknown(f"what '{cause}' installs or creates").refuse()
            raise
        if name == "set_fact" and unknown is not None:
            with self._second_evaluation():
                answer["ansible_facts"] = with_present_values(self._item, answer["ansible_facts"])
        return answer

    # -- the step and its effects --------------------------------------------------------------------------------

    def _conclude(self, args: ModuleOptions, answer: Result, judgement: Judgement) -> Result:
        """Call `_conclude_probe`, through the lifecycle rules if there are any. They may change the `judgement`."""
        conclude = partial(self._conclude_probe, args, answer)
        return self._lifecycle.conclude(conclude, answer, judgement) if self._lifecycle else conclude(judgement)

    def _conclude_probe(self, args: ModuleOptions, answer: Result, judgement: Judgement) -> Result:
        """Create the item's step from the probe's `answer`, record its effects, and return the item's result."""
        refuse_ahead()  # effects must be recorded in item order
        verdict, cause = judgement.verdict, judgement.cause
        self._answer, self._cause = answer, cause
        if verdict is Verdict.UNDECIDED:
            Unknown(f"what '{cause}' does; currently: {answer.get('msg')}").refuse()
        if verdict is Verdict.FAILURE:
            return self._conclude_failure(answer, judgement)
        if verdict is Verdict.READ:
            return self._conclude_read(args, answer, cause)

        reason = self._drop_unknown_values(cause)
        if answer.get("skipped") and verdict is Verdict.ACTION:  # the apply has nothing to compare
            self._recorder.calls.clear()
        harmless = verdict is Verdict.ACTION and self._is_harmless(args)
        self._planned = step = self._step(
            verdict, settled=not reason, reason=reason, harmless=harmless, diffs=content_diffs(answer.get("diff"))
        )
        if cause and (gone := recreated(step.resources, self._probe.forecast)):
            self._planned = step = replace(step, verdict=Verdict.CHANGE, recreated=gone)
        if harmless:
            self._mark_unseen(args)
        else:
            self._effects.add_planned(step, args)
        return self._result_of(step, verdict, args, answer)

    def _conclude_failure(self, answer: Result, judgement: Judgement) -> Result:
        """Create the step of an item that the real run would fail, too, and return its result."""
        failure = {**answer, "failed": True, "changed": False, "msg": judgement.problem}
        lacks = {LACKS: list(judgement.lacks)} if judgement.lacks else {}
        self._planned = self._step(Verdict.FAILURE, reason=judgement.problem, answer=to_stored(failure | lacks))
        return failure

    def _result_of(self, step: Step, verdict: Verdict, args: ModuleOptions, answer: Result) -> Result:
        """Return the result that later tasks see. The probe's `answer` holds only if there is surely nothing to do."""
        if verdict is Verdict.NONE and step.settled and not self._recorder.detached:
            if uses_result(self._item.task) or fact_names_in(answer):  # `apply --no-refresh` reuses it
                self._planned = replace(step, result=to_stored(answer))
            return answer
        unknown = self._shape.after(step, args, answer, could_run=not self._probe.forecast.first)
        if traits_of(self._item.task.resolved_action).is_third_party:  # a third-party module may return any fact
            self._effects.mark(variables_of(self._item.host), NEW_FACTS)
        self._set_unknown(fact_names_in(answer), unknown.derived())
        return {PREDICTED_RESULT_KEY: unknown}

    def _drop_unknown_values(self, cause: str) -> str:
        """Take from the recorded calls what cannot be known yet. Return why the step is unsettled, or ""."""
        probe, recorder = self._probe, self._recorder
        if probe.unknown_content is None:
            probe.unknown_content = probe.stale_source()
        if probe.unknown_content is not None:
            recorder.map_resources(without_known_content)
        if cause:
            recorder.map_resources(partial(without_stale_values, forecast=probe.forecast, unsure=probe.unsure))
        if probe.unknown_content is not None:
            return probe.unknown_content.reason
        if writer := overwriting_task(recorder.resources, probe.forecast):
            conflict = "it writes the whole file, so the two tasks may undo each other's changes in every run"
            return f"what '{writer}' does: {conflict}"
        if probe.unsure and cause == self._item.task.label:
            return "what the task itself does first, such as refreshing package lists"
        return f"what '{cause}' does" if cause else ""

    def _conclude_read(self, args: ModuleOptions, answer: dict[str, Any], cause: str) -> dict[str, Any]:
        """Create the step of an item that only reads. `cause` names an earlier task that may change what it reads."""
        facts: dict[str, Any] = answer["ansible_facts"] if is_map(answer.get("ansible_facts")) else {}
        gathers_facts = traits_of(self._item.task.resolved_action).gathers_facts
        if gathers_facts and facts:  # only the facts that earlier tasks may change become unknown
            answer["ansible_facts"] = predicted_facts(facts, self._probe.forecast, str(args.get("fact_path") or ""))
            if cause:
                self._effects.mark(variables_of(self._item.host), NEW_FACTS)
        elif cause:  # as for a `stat` of a file that an earlier task writes: the whole result is unknown
            self._planned = self._step(Verdict.READ, settled=False, reason=f"what '{cause}' does", calls=())
            changed = None if self._probe.is_read_only_run else False
            unknown = self._shape.unknown(f"what '{self._item.task.label}' reads after '{cause}'", changed=changed)
            names = fact_names_in(answer)
            self._set_unknown([*names, *traits.fact_names(self._item.task, args)], unknown.derived(defined=True))
            return {PREDICTED_RESULT_KEY: unknown}
        self._planned = self._step(Verdict.READ, answer=to_stored(answer), calls=())
        return answer

    def _still_waiting(self) -> dict[str, Any]:
        """Return the result of a task whose `until` is not true yet. A plan does not wait or retry."""
        reason = f"what '{self._item.task.label}' waits for"
        if self._planned is not None and self._planned.verdict is Verdict.FAILURE:
            Unknown(reason).refuse()
        if self._planned is not None:
            self._planned = replace(self._planned, settled=False, reason=reason, answer=None)
        return {"changed": False, "failed": False, PREDICTED_RESULT_KEY: self._shape.unknown(reason, changed=None)}

    def _evaluate_predicted(self, result: Result) -> dict[str, Any]:
        """Evaluate `changed_when` and `failed_when` on a partly unknown result."""
        task, predicted = self._item.task, result[PREDICTED_RESULT_KEY]
        if task.changed_when or task.failed_when:
            self._item.loop_state.overlay.setdefault(TASK, {})
        for key, conditions in (("changed", task.changed_when), ("failed", task.failed_when)):
            if conditions:
                self._item.expose_result({PREDICTED_RESULT_KEY: predicted})
                verdict = truth_of(self._item.templar(), conditions, f"{key}_when")
                predicted = predicted.derived(members={**predicted.members, key: verdict})
        if predicted["failed"] is True:
            outcome.set_failed(result, failed=True)
        return {**result, "changed": predicted["changed"] is not False, PREDICTED_RESULT_KEY: predicted}


def uncertainty_about(error: AuthorError, forecast: Forecast) -> Uncertainty | None:
    """Return why the real run may not hit `error`, or None if it is certain to.

    `forecast` describes the host's variables. For example, an undefined variable may yet be set by a task that the plan
    could not run.
    """
    unknown = find_causing_unknown(error)
    if unknown is not None:
        return Uncertainty(unknown.reason, unknown.decided_by)
    cause = forecast.task_with_mark(OPEN_ENDED, NEW_FACTS) if isinstance(error, UndefinedError) else ""
    return Uncertainty(f"the variables that '{cause}' sets; currently: {error}") if cause else None
