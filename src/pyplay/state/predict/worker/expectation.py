"""Work out an item's *expectation*: what it does if the host stays as it is now.

After a command, nothing on a host is certain any more, and every later step is unsettled or undecided. The apply must
allow for that, but "may change" tells a reader nothing. So each such item is evaluated once more, with present values
in place of the unknown ones. The text of a plan then only counts the steps that are expected to do nothing.

For example, a `stat` follows the command, and then a `file` with `when: not result.stat.exists`. The `stat` is
unsettled, as the command may create or remove the path. So the `file` is undecided. If the path exists now, the `file`
is expected to be skipped.

`reevaluation` makes the second evaluation. From that, `ItemExpectation` makes the step's expectation, and the present
values that later tasks see.

An expectation never changes a step's verdict, arguments or calls. If it is wrong, the apply still checks and does the
same, and names the unexpected change in its summary.
"""

from collections.abc import Sequence

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.unknowns.present import Assumptions, Flaw, Present
from pyplay.language.templating.unknowns.value import Unknown, unknown_in
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.state.plan.model.conditions import any_of
from pyplay.state.plan.model.forecast import OPAQUE, REFRESHED, UNSEEN, Effect
from pyplay.state.plan.model.packed_diffs import packed
from pyplay.state.plan.model.read_only_tasks import is_declared, suggested_declaration
from pyplay.state.plan.model.steps import WHOLE_TASK, Expectation, Outlook, Step, Verdict
from pyplay.state.plan.model.traits import refresh_options
from pyplay.state.predict.worker.predicted_results import ResultShape, facts_changed_by
from pyplay.state.predict.worker.present_values import present_result, with_loop_variables
from pyplay.state.predict.worker.previewer import Preview
from pyplay.state.predict.worker.reevaluation import Outcome, Reach, Reevaluation, facts_of
from pyplay.state.recording.worker.api import may_destroy
lazy from pyplay.state.predict.worker.item_probe import ItemProbe


class ItemExpectation:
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
        """Return the step with its expectation and preview, and add its expected changes to the forecast.

        `cause` is the earlier task that may make the answer of the item's probe wrong, or "".
        """
        # 1. Find the expectation. `Assumptions` supplies present values, but refuses those that a planned change
        # affects (OUTDATED), or whose file it rewrites (REPLACED). It notes what it has used and refused.
        assumptions = Assumptions()
        self._outcomes = await self._reevaluation.outcomes(assumptions)
        shown = self._outcomes  # the outcomes that the preview is made from
        is_outdated = not assumptions.refused.isdisjoint((Flaw.OUTDATED, Flaw.REPLACED))
        step = replace(self._step, outlook=Outlook(expected=self._expectation(), is_outdated=is_outdated))
        # 2. Choose the preview. `is_expected_idle`: the step is expected to be skipped, or to change nothing.
        may_change = not (step.is_expected_idle or step.harmless)
        if may_change and Flaw.OUTDATED in assumptions.refused:
            # The expectation had to do without an OUTDATED value, which might wrongly hide the step. But a preview that
            # uses the value is better than none, so evaluate again with it. A REPLACED value is never shown.
            assumptions = Assumptions(Flaw.OUTDATED)
            with_outdated = await self._reevaluation.outcomes(assumptions)
            if with_outdated and any(each.preview.changes is not False for each in with_outdated):
                shown = with_outdated
        if step.outlook.expected is Expectation.RUNS:
            self._add_to_forecast()  # only now, or a preview would mistake the item's change for an earlier one
        # A preview is shown only if it tells more than the step's own calls. `revised` has the resources to which the
        # item will do something else than its probe has reported, because earlier items change them first.
        if step.is_uncertain or assumptions.is_used or self._probe.expected_work.revised:
            step = _with_previews(step, [each.preview for each in shown or ()])
        if shown is None and self._task.args.get("state") == "absent":  # the plan shows no arguments that say so
            step = replace(step, reason=f"{step.reason}; the task removes every item in its loop at apply time")
        # 3. Add what the plan's text says about the step.
        if self._probe.withholding.is_withheld and step.verdict is Verdict.ACTION and self._task.register:
            step = replace(step, reason=step.reason or "ansible_check_mode, so the plan cannot run it for its result")
        may_run_and_write = step.is_uncertain and (step.may_write or not step.harmless)
        outlook = replace(
            step.outlook,
            declared=_declared(shown or ()) if step.verdict is Verdict.UNDECIDED else (),
            assumed=assumptions.is_used,
            follows=self._followed_task(cause) if step.is_expected_idle else "",
            removes=may_run_and_write and self._may_remove(step),
            declaration=self._read_only_suggestion(step),
        )
        return replace(step, outlook=outlook)

    def _expectation(self) -> Expectation | None:
        """Return what the step's items are expected to do as a whole, or None if that is unknown or one fails."""
        if self._outcomes is None:
            return None
        running = _not_skipped(self._outcomes)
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
            forecast.first_writer,  # the first that may change something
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

    def _read_only_suggestion(self, step: Step) -> str:
        """Return the line of the setting `read_only_tasks` to suggest, if running the task would tell the plan more."""
        is_candidate = step.harmless and not (step.is_expected_idle or self._probe.withholding.is_withheld)
        may_run_already = any(each.preview.only_reads for each in self._outcomes or ())
        if not is_candidate or may_run_already or is_declared(self._task, self._item.context.settings):
            return ""
        return suggested_declaration(self._task)

    # -- what later tasks see; call these after `completed_step` -------------------------------------------------

    def result(self, predicted: Unknown) -> Present | None:
        """Return the present value of the item's result, or None if the items of its loop are unknown.

        `predicted` is the result that later tasks get: an `Unknown` with only those keys that are certain.
        """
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
        running = _not_skipped(self._outcomes)
        if not running:
            return before
        if traits_of(self._task.resolved_action).gathers_facts:  # gathering them again would give the same now
            fact_path = self._task.args.get("fact_path")
            changed = facts_changed_by(self._probe.forecast.expected, str(fact_path or ""))
            is_changed = name.removeprefix("ansible_") in changed
            if before and is_changed:
                return before._replace(flaw=Flaw.OUTDATED)
            return before
        if not all(each.runs and name in facts_of(each.preview) for each in running):
            return None
        last = running[-1].preview  # it overwrites what the earlier items have set
        if self._probe.has_changing_source():  # an earlier task rewrites the file that `include_vars` has read
            return Present(facts_of(last)[name], Flaw.REPLACED)
        flaw = Flaw.OUTDATED if last.is_outdated or last.changes else Flaw.NONE
        return Present(facts_of(last)[name], flaw)


def _not_skipped(outcomes: Sequence[Outcome]) -> list[Outcome]:
    """Return the outcomes of the items that are expected to run, or may run."""
    return [each for each in outcomes if each.runs is not False]


def _declared(outcomes: Sequence[Outcome]) -> tuple[ResourceId, ...]:
    """Return the resources of the `outcomes` that are not skipped, if all of those run and have reported theirs."""
    running = _not_skipped(outcomes)
    if not all(each.runs and each.preview.resources for each in running):
        return ()
    declared = tuple(resource.id for each in running for resource in each.preview.resources)
    # The kind "module" is a placeholder for a third-party module that names no resources.
    return () if any(resource.kind == "module" for resource in declared) else declared


def _with_previews(step: Step, previews: Sequence[Preview]) -> Step:
    """Return `step` with the resources and diffs of `previews`."""
    resources = tuple(each for preview in previews for each in preview.resources)
    if step.is_uncertain and any(preview.changes is not False for preview in previews):
        # A resource that looks right says nothing if the preview was made without an option or an earlier change.
        resources = tuple(each for each in resources if each.changes)
    diffs = tuple(each for preview in previews for each in preview.diffs)
    # Without a new diff the old one stays, since an apply shows from it how a file was edited after the plan.
    return replace(step, outlook=replace(step.outlook, preview=resources), diffs=packed(diffs) or step.diffs)
