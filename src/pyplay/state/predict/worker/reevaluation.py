"""Evaluate a planned item a second time, with present values in place of the unknown ones.

This finds out for each loop item whether it would run, and previews what it would do. `expectation` explains why.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from contextlib import suppress
from typing import Any, NamedTuple

from pyplay.base.blocking import BlockingLookup
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import ModuleOptions, Result, Variables, is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.unknowns.present import Assumptions
from pyplay.language.templating.unknowns.value import Unknown, unknown_in
from pyplay.state.plan.model.conditions import truth_of
from pyplay.state.plan.model.steps import WHOLE_TASK, Step, Verdict
from pyplay.state.plan.model.traits import restarts
from pyplay.state.predict.worker.forecast_log import unlisted_files_of
from pyplay.state.predict.worker.previewer import Preview, Previewer, is_read_outdated, may_appear
from pyplay.state.predict.worker.probes import has_new_source
from pyplay.state.recording.worker.api import contacts_host
from pyplay.tasks.arguments import render_arguments
from pyplay.tasks.loops import evaluate_loop
lazy from pyplay.state.predict.worker.item_probe import ItemProbe


class Reach(NamedTuple):
    """Whether the real run gets as far as an item's own `when`.

    Attributes:
        is_certain: It does in any case.
        expected: Whether it does if the host stays as it is now. None if that is unknown.
    """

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
            facts.update(facts_of(preview))
            outcomes.append(Outcome(runs, preview, templar, item_vars))
        return outcomes

    def _from_probe(self) -> Preview | None:
        """Return a preview from the check-mode run that planned the item, or None if it must be evaluated again."""
        step = self._step
        answer = self._answer
        if answer is None or step.is_uncertain or step.harmless:
            return None
        if step.verdict is Verdict.READ:
            return Preview(answer, changes=False, is_outdated=self._is_answer_outdated(answer), only_reads=True)
        # The probe has found nothing to do, and no expected change of an earlier item is known to alter that.
        if step.verdict is Verdict.NONE and not self._probe.expected_work.changes:
            if self._may_get_work():
                return Preview(answer, is_outdated=True)
            return Preview(answer, changes=False)
        return self._preview_of_work(answer)

    def _is_answer_outdated(self, answer: Result) -> bool:
        """Whether an expected change of an earlier task may make the `answer` of a reading task wrong."""
        forecast = self._probe.forecast
        read = (each for call in self._probe.recorder.calls for each in call.resources)  # with links resolved
        return (
            is_read_outdated(self._task, self._item.arguments or {}, forecast)
            or any(map(forecast.expected.may_affect, read))
            or may_appear(answer, forecast)
        )

    def _preview_of_work(self, answer: Result) -> Preview | None:
        """Like `_from_probe`, for an item that has something to do, either now or after the earlier tasks."""
        step = self._step
        expected_work = self._probe.expected_work
        # The probe wrote a placeholder for unknown text, so it found a change. The real text may equal the file's.
        if self._probe.unknown_content is not None and not (step.replacement or step.recreated):
            return None
        if answer.get("skipped"):  # the module has no check mode
            is_command = traits_of(step.action).runs_command
            return Preview(changes=True if is_command else None)
        # Earlier items change the `revised` resources first, so the probe's report on those resources is outdated.
        if expected_work.revised and step.verdict is not Verdict.ACTION and not step.replacement:
            changes = restarts(self._item.arguments or {}) or expected_work.changes
            return Preview(None if answer.get("failed") else answer, changes, expected_work.revised, is_outdated=True)
        return Preview(answer, changes=True)

    def _may_get_work(self) -> bool:
        """Whether the plan's changes probably give work to a step whose probe has found nothing to do."""
        step = self._step
        expected = self._probe.forecast.expected
        # Its resource is to be replaced, its `src` is rewritten, or a task such as `fetch` overwrites its file.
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
        if unknown is None or unknown.present is not None:  # the item is known, or has a present value
            return [{}]
        # An item such as "/srv/{{ ansible_fqdn }}" has no present value until the loop is evaluated again.
        with suppress(AuthorError, BlockingLookup, IndexError):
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


def facts_of(preview: Preview) -> Mapping[str, Any]:
    """Return the variables that the item of `preview` sets."""
    facts = (preview.answer or {}).get("ansible_facts")
    return facts if is_map(facts) else {}
