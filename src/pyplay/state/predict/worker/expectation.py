"""Work out an item's *expectation*: what it does if the host stays as it is now.

After a command, nothing on a host is certain any more, and every later step is unsettled or undecided. The apply must
allow for that, but "may change" tells a reader nothing. So each such item is evaluated once more, with present values
in place of the unknown ones. The text of a plan then only counts the steps that are expected to do nothing.

Say that a `stat` follows the command, and then a `file` with `when: not result.stat.exists`. The `stat` is unsettled,
as the command may create or remove the path. So the `file` is undecided. If the path exists now, the `file` is expected
to be skipped.

`Reevaluation` finds out for each loop item whether it would run, and previews what it would do. `ExpectedItem` makes
the step's expectation from that, and the present values that later tasks see.

An expectation never changes a step's verdict, arguments or calls. If it is wrong, the apply still checks and does the
same, and names the unexpected change in its summary.
"""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.blocking import BlockingLookup
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.unknowns.present import Assumptions, Flaw, Present
from pyplay.language.templating.unknowns.value import Unknown, unknown_in
from pyplay.ledger.resources.model import Change
from pyplay.state.plan.model.conditions import any_of, truth_of
from pyplay.state.plan.model.forecast import OPAQUE, REFRESHED, UNSEEN, Effect
from pyplay.state.plan.model.packed_diffs import packed
from pyplay.state.plan.model.read_only_tasks import is_declared, suggested_declaration
from pyplay.state.plan.model.steps import WHOLE_TASK, Expectation, Outlook, Step, Verdict
from pyplay.state.plan.model.traits import refresh_options, restarts
from pyplay.state.predict.worker.forecast_log import unlisted_files_of
from pyplay.state.predict.worker.predicted_results import facts_changed_by
from pyplay.state.predict.worker.present_values import present_result, with_loop_variables
from pyplay.state.predict.worker.previewer import Preview, Previewer, is_read_outdated, may_appear
from pyplay.state.predict.worker.probes import has_new_source
from pyplay.state.recording.worker.claiming import may_destroy
from pyplay.state.recording.worker.item_recorder import contacts_host
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.loops import evaluate_loop

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from pyplay.base.source.shapes import ModuleOptions, Result, Variables
    from pyplay.language.templating.templar import Templar
    from pyplay.ledger.resources.model import ResourceId
    from pyplay.state.predict.worker.item_probe import ItemProbe
    from pyplay.state.predict.worker.predicted_results import ResultShape


class ExpectedItem:
    """The item of `probe`, which has been planned as `step`. `answer` is what its action has returned, if it ran."""

    def __init__(self, step: Step, probe: ItemProbe, answer: Result | None, reach: Reach, shape: ResultShape) -> None:
        self._step = step
        self._probe = probe
        self._shape = shape
        self._reevaluation = Reevaluation(step, probe, answer, reach)
        self._item = probe.recorder.item
        self._task = self._item.task
        self._outcomes: Sequence[Outcome] | None = None  # None if the items of the loop are unknown

    # -- the step ------------------------------------------------------------------------------------------------

    async def completed_step(self, cause: str) -> Step:
        """Return the step with its expectation and preview. `cause` is the task that has unsettled its probe."""
        assumptions = Assumptions()
        self._outcomes = await self._reevaluation.outcomes(assumptions)
        shown = self._outcomes
        is_outdated = not assumptions.refused.isdisjoint((Flaw.OUTDATED, Flaw.REPLACED))
        step = replace(self._step, outlook=Outlook(expected=self._expectation(), is_outdated=is_outdated))
        may_change = not (step.is_expected_idle or step.harmless)
        if may_change and Flaw.OUTDATED in assumptions.refused:
            # The item reads a value that an earlier task is expected to change. The expectation was made without that
            # value, which might wrongly hide the step. But a preview that uses it is better than none.
            assumptions = Assumptions(Flaw.OUTDATED)
            with_outdated = await self._reevaluation.outcomes(assumptions)
            if with_outdated and any(each.preview.changes is not False for each in with_outdated):
                shown = with_outdated
        if step.outlook.expected is Expectation.RUNS:
            self._add_to_forecast()  # after all previews, which would take the item's own change for an earlier one
        # A preview is shown only if it tells more than the step's own calls. `revised` has the resources to which the
        # item will do something else than its probe has reported, because earlier items change them first.
        if step.is_uncertain or assumptions.is_used or self._probe.expected_work.revised:
            step = _with_previews(step, [each.preview for each in shown or ()])
        if shown is None and self._task.args.get("state") == "absent":  # the plan shows no arguments that say so
            step = replace(step, reason=f"{step.reason}; the task removes every item in its loop at apply time")
        outlook = replace(
            step.outlook,
            declared=_declared(shown or ()) if step.verdict is Verdict.UNDECIDED else (),
            assumed=assumptions.is_used,
            follows=self._followed_task(cause) if step.is_expected_idle else "",
            removes=step.is_uncertain and (step.may_write or not step.harmless) and self._may_remove(step),
            declaration=self._declaration(step),
        )
        return replace(step, outlook=outlook)

    def _expectation(self) -> Expectation | None:
        """Return what the step's items are expected to do as a whole, or None if that is unknown or one fails."""
        if self._outcomes is None:
            return None
        running = [each for each in self._outcomes if each.runs is not False]
        if not running:
            return Expectation.SKIPPED
        if any(self._fails(each.preview) for each in running):
            return None
        if all(each.preview.changes is False for each in running):
            return Expectation.UNCHANGED
        return Expectation.RUNS if all(each.runs for each in running) else None

    def _fails(self, preview: Preview) -> bool:
        """Whether a read fails now, and its task does not handle that. The host would then stop."""
        return bool(preview.answer and preview.answer.get("failed")) and not self._shape.continues_on_failure

    def _add_to_forecast(self) -> None:
        """Tell later tasks of the changes that the previews have found, as expected but not certain."""
        for outcome in self._outcomes or ():
            if outcome.preview.changes:
                self._probe.expect(outcome.preview.resources)
        if self._step.is_uncertain and refresh_options(self._item.arguments or {}):
            self._probe.forecasts.add(self._probe.machine(), Effect(task=self._task.label, marks=(REFRESHED,)))

    def _followed_task(self, cause: str) -> str:
        """Return the earlier task because of which the step is not certain. The plan's text names it."""
        forecast = self._probe.forecast
        candidates = (
            cause,
            forecast.task_with_mark(OPAQUE),  # it may change anything
            self._step.undecided.decided_by,  # the step needs its result
            forecast.first,  # the first that may change something
            forecast.task_with_mark(UNSEEN),  # it counts as no change, but the plan has not run it
        )
        earlier = (name for name in candidates if name and name != self._task.label)
        return str.__str__(next(earlier, ""))  # a plain `str`, even from a subclass

    def _may_remove(self, step: Step) -> bool:
        """Whether the step may remove something. Such a step is listed even if it is expected to do nothing."""
        probed = [resource for call in step.undecided.probes for resource in call.resources]
        args = self._item.arguments or self._task.args
        if unknown_in((args.get("state"), args.get("force"))) is not None or is_template(args.get("state")):
            return True
        return may_destroy(args) or any(each.change is Change.REMOVE for each in (*step.outlook.preview, *probed))

    def _declaration(self, step: Step) -> str:
        """Return the line of the setting `read_only_tasks` to suggest, if running the task would tell the plan more."""
        is_candidate = step.harmless and not step.is_expected_idle
        may_run_already = any(each.preview.only_reads for each in self._outcomes or ())
        if not is_candidate or may_run_already or is_declared(self._task, self._item.context.settings):
            return ""
        return suggested_declaration(self._task)

    # -- what later tasks see; call these after `completed_step` -------------------------------------------------

    def result(self, predicted: Unknown) -> Present | None:
        """Return the present value of the item's result, of which `predicted` is certain."""
        if self._outcomes is None:
            return None
        results = [
            with_loop_variables(present_result(predicted, self._shape, templar, preview, runs=runs), item_vars)
            for runs, preview, templar, item_vars in self._outcomes
        ]
        if self._step.item != WHOLE_TASK:
            return Present(results[0])
        changed = any_of([each["changed"] for each in results])
        failed = any_of([each["failed"] for each in results])
        if any(each.runs is None for each in self._outcomes):
            skipped = predicted.derived()  # unknown, for the same reason
        else:
            skipped = not any(each.runs for each in self._outcomes)
        return Present({"changed": changed, "failed": failed, "skipped": skipped, "results": results})

    def present_value(self, name: str, before: Present | None) -> Present | None:
        """Return the present value of the variable `name`, which the item may set. `before` is that before the item."""
        if self._outcomes is None:
            return None
        running = [each for each in self._outcomes if each.runs is not False]
        if not running:
            return before
        if traits_of(self._task.resolved_action).gathers_facts:  # gathering them again would give the same now
            fact_path = self._task.args.get("fact_path")
            changed = facts_changed_by(self._probe.forecast.expected, str(fact_path or ""))
            is_changed = name.removeprefix("ansible_") in changed
            if before and is_changed:
                return before._replace(flaw=Flaw.OUTDATED)
            return before
        if not all(each.runs and name in _facts_of(each.preview) for each in running):
            return None
        last = running[-1].preview  # it overwrites what the earlier items have set
        if self._probe.has_changing_source():
            return Present(_facts_of(last)[name], Flaw.REPLACED)
        flaw = Flaw.OUTDATED if last.is_outdated or last.changes else Flaw.NONE
        return Present(_facts_of(last)[name], flaw)


def _declared(outcomes: Sequence[Outcome]) -> tuple[ResourceId, ...]:
    """Return the resources of the `outcomes` that are not skipped, if all of those run and have reported theirs."""
    running = [each for each in outcomes if each.runs is not False]
    if not all(each.runs and each.preview.resources for each in running):
        return ()
    declared = tuple(resource.id for each in running for resource in each.preview.resources)
    return () if any(resource.kind == "module" for resource in declared) else declared


def _with_previews(step: Step, previews: Sequence[Preview]) -> Step:
    resources = tuple(each for preview in previews for each in preview.resources)
    if step.is_uncertain and any(preview.changes is not False for preview in previews):
        # A resource that looks right says nothing if the preview was made without an option or an earlier change.
        resources = tuple(each for each in resources if each.changes)
    diffs = tuple(each for preview in previews for each in preview.diffs)
    # Without a new diff the old one stays, since an apply shows from it how a file was edited after the plan.
    return replace(step, outlook=replace(step.outlook, preview=resources), diffs=packed(diffs) or step.diffs)


class Reach(NamedTuple):
    """Whether the run gets as far as an item's own `when`: for certain, and if the host stays as it is now."""

    is_certain: bool
    expected: bool | None


class Outcome(NamedTuple):
    """What one loop item is expected to do. `runs` is None if that is unknown even with present values."""

    runs: bool | None
    preview: Preview
    templar: Templar
    item_vars: Variables


class Reevaluation:
    """The item of `probe`, which has been planned as `step`. `answer` is what its action has returned, if it ran.

    This evaluates it a second time. Templates see present values only inside `Assumptions.call`.
    """

    def __init__(self, step: Step, probe: ItemProbe, answer: Result | None, reach: Reach) -> None:
        self._step = step
        self._probe = probe
        self._answer = answer
        self._reach = reach
        self._item = probe.recorder.item
        self._task = self._item.task

    async def outcomes(self, assumptions: Assumptions) -> list[Outcome] | None:
        """Return the outcome of each loop item that the step stands for, or None if the items are unknown."""
        base = self._item.templar()
        if (probed := self._from_probe()) is not None:
            return [Outcome(runs=True, preview=probed, templar=base, item_vars={})]
        try:
            items = assumptions.call(self._loop_variables, base)
        except AuthorError, BlockingLookup:
            is_skipped = self._runs_without_items(base, assumptions) is False
            return [] if is_skipped else None
        outcomes: list[Outcome] = []
        facts: dict[str, Any] = {}  # each item of a `set_fact` sees what the earlier ones have set
        for item_vars in items:
            templar = base.with_vars({**facts, **item_vars})
            runs = self._runs(templar, assumptions)
            preview = Preview()
            has_own_step = self._step.item != WHOLE_TASK
            if runs is not False or has_own_step:
                with suppress(AuthorError, BlockingLookup):
                    preview = await self._preview(templar, assumptions, runs=bool(runs))
            facts.update(_facts_of(preview))
            outcomes.append(Outcome(runs, preview, templar, item_vars))
        return outcomes

    def _from_probe(self) -> Preview | None:
        """Return what the item's own probe has found, unless present values or a run of the task would tell more."""
        step = self._step
        answer = self._answer
        forecast = self._probe.forecast
        if answer is None or step.is_uncertain or step.harmless:
            return None
        if step.verdict is Verdict.READ:
            read = (each for call in self._probe.recorder.calls for each in call.resources)  # with links resolved
            is_outdated = (
                is_read_outdated(self._task, self._item.arguments or {}, forecast)
                or any(map(forecast.expected.may_affect, read))
                or may_appear(answer, forecast)
            )
            return Preview(answer, changes=False, is_outdated=is_outdated, only_reads=True)
        expected_work = self._probe.expected_work
        # The probe has found nothing to do, and no expected change of an earlier item is known to alter that.
        if step.verdict is Verdict.NONE and not expected_work.changes:
            if self._may_get_work():
                return Preview(answer, is_outdated=True)
            return Preview(answer, changes=False)
        if self._probe.unknown_content is not None and not (step.replacement or step.recreated):
            return None  # it was probed with a placeholder text, and the real one may be what the file has
        if answer.get("skipped"):  # it has no check mode
            is_command = traits_of(step.action).runs_command
            return Preview(changes=True if is_command else None)
        # Earlier items change its resources first, so the item will do something else than the probe has reported.
        if expected_work.revised and step.verdict is not Verdict.ACTION and not step.replacement:
            changes = restarts(self._item.arguments or {}) or expected_work.changes
            return Preview(None if answer.get("failed") else answer, changes, expected_work.revised, is_outdated=True)
        return Preview(answer, changes=True)

    def _may_get_work(self) -> bool:
        """Whether the plan's changes probably give work to a step whose probe has found nothing to do."""
        step = self._step
        expected = self._probe.forecast.expected
        if step.replacement or self._probe.has_changing_source() or self._probe.is_overwritten(step.resources):
            return True
        if self._probe.may_find_upgrades(self._item.arguments or {}, step.resources):
            return True
        if not any(step.resources):  # only its arguments tell what it depends on
            return is_read_outdated(self._task, self._item.arguments or {}, self._probe.forecast)
        # A path that is missing now may be among the files that an earlier task leaves, as in a new user's home.
        unlisted = self._probe.forecasts.forecast(unlisted_files_of(self._probe.machine()))
        missing_paths = [each.id.identity for each in step.managed if each.id.kind == "path" and not each.before]
        if any(map(unlisted.writes, missing_paths)):
            return True
        return self._probe.expected_work.may_change_unpredictably or any(
            has_new_source(each, expected) for each in step.resources
        )

    def _loop_variables(self, templar: Templar) -> Sequence[Variables]:
        """Return the variables of each loop item that the step stands for. `[{}]` keeps the item's own variables."""
        position = self._step.item
        unknown = unknown_in(self._item.item_vars)
        if position == WHOLE_TASK:
            return list(evaluate_loop(self._task, templar).variables())
        if unknown is None or unknown.present is not None:
            return [{}]
        with suppress(AuthorError, BlockingLookup, IndexError):  # an item such as "/srv/{{ ansible_fqdn }}"
            all_items = list(evaluate_loop(self._task, templar).variables())
            return [all_items[position]]
        return [{}]

    def _runs_without_items(self, templar: Templar, assumptions: Assumptions) -> bool | None:
        """Like `_runs`, with unknown loop variables. A false `when` often guards a loop that cannot be evaluated."""
        control = self._task.loop_control
        custom_names = (control.loop_var, control.index_var) if control else ()
        names = ("item", "ansible_loop", *custom_names)
        unknown = Unknown(self._step.reason, defined=True)
        return self._runs(templar.with_vars({str(name): unknown for name in names if name}), assumptions)

    def _runs(self, templar: Templar, assumptions: Assumptions) -> bool | None:
        """Whether the item runs if the host stays as it is now, or None if that is unknown."""
        if not self._step.is_uncertain:
            return True
        if self._reach.expected is False:
            return False
        with suppress(AuthorError, BlockingLookup):
            holds = assumptions.call(truth_of, templar, self._task.when, "when")
            if not isinstance(holds, Unknown):
                return self._reach.expected if holds else False
        return None

    async def _preview(self, templar: Templar, assumptions: Assumptions, *, runs: bool) -> Preview:
        """Return what one item would do now. Arguments with unknown values are rendered again with present ones."""
        task = self._task
        args = self._item.arguments
        if args is None or unknown_in(args) is not None:
            args = assumptions.call(render_arguments, task, templar, self._item.context.names)
        if not contacts_host(task):
            return self._computed(templar, args, assumptions) if runs else Preview()
        previewer = Previewer(self._step, self._probe, assumptions, is_reached=self._reach.is_certain)
        preview = await previewer.preview(templar, self._probe.temporary_paths.resolved(args), runs=runs)
        # A replacement is a change even where the module finds none.
        return replace(preview, answer=None, changes=None) if self._step.replacement else preview

    def _computed(self, templar: Templar, args: ModuleOptions, assumptions: Assumptions) -> Preview:
        """Return the outcome of an action that needs no host."""
        name = traits_of(self._task.resolved_action).name
        success = {"changed": False, "failed": False}
        if name == "set_fact":
            return Preview({**success, "ansible_facts": dict(args)}, changes=False)
        if name == "assert":
            that = args.get("that")
            conditions = that if is_list(that) else [that]
            if assumptions.call(truth_of, templar, conditions, "that") is True:
                return Preview(success, changes=False)
        if name == "include_vars" and self._answer is not None:
            return Preview(self._answer, changes=False, is_outdated=self._probe.has_changing_source())
        return Preview()


def _facts_of(preview: Preview) -> Mapping[str, Any]:
    """Return the variables that the item of `preview` sets."""
    facts = (preview.answer or {}).get("ansible_facts")
    return facts if is_map(facts) else {}
