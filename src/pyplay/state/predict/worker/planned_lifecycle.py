"""Lifecycle rules during planning: predict replacements and triggered actions.

`lifecycle.item_rules` has what the rules do in every kind of run. A plan adds two things:

- A resource may have to be replaced although its module finds nothing to change: its last change failed, `--replace`
  names it, or its `replace_triggered_by` fires. The step then requests a replacement, and later tasks are told what may
  be removed with it. The controller chooses the removals afterwards (see the package `removal`).
- It may be unknown whether the task creates or updates its resource, and so which actions of `action_trigger` run.

A `Classification` is the verdict on the item's probe (see `probes`). Its `cause` names what may yet make it wrong,
usually an earlier task.
"""

from collections.abc import Callable, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import Result
from pyplay.language.playbook.action_table import DATA, traits_of
from pyplay.language.playbook.lifecycle.rules import TRIGGERED_BY, asks_for_replacement
from pyplay.language.templating.syntax import is_template
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.ledger.model import WATCHES, Key
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.calls.examine import Finding
from pyplay.state.calls.secrecy import holds_secret
from pyplay.state.lifecycle.item_rules import ItemRules
from pyplay.state.lifecycle.triggers import TaskRunFactory
from pyplay.state.plan.model.forecast import OPAQUE
from pyplay.state.plan.model.replacements import CREATE_FIRST, Replacement
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.plan.model.values import to_stored
from pyplay.state.predict.worker.predicted_results import PREDICTED_RESULT_KEY
from pyplay.state.recording.worker.api import ABSENT_STATES, contacts_host
from pyplay.state.removal.replacements.contents import effect_of_removing
from pyplay.tasks.parts import ItemParts, RunAttempts
lazy from pyplay.state.lifecycle.replace_triggered_by import triggered_replacement, watches_of
lazy from pyplay.state.predict.worker.item_probe import ItemProbe
lazy from pyplay.state.predict.worker.planned_conditions import PlannedConditions
lazy from pyplay.state.predict.worker.probes import Classification
lazy from pyplay.state.recording.worker.api import LedgerView


class PlannedLifecycle:
    """The lifecycle rules of the item of `probe`. Implements `Predictor`. `planned` returns the item's step so far.

    If an earlier task may affect the item's change, it is unknown which events (create, update, destroy) occur. The
    actions that those events trigger are then left undecided.
    """

    def __init__(
        self,
        probe: ItemProbe,
        conditions: PlannedConditions,
        action_run: TaskRunFactory,
        planned: Callable[[], Step | None],
    ) -> None:
        self._probe = probe
        self._recorder = probe.recorder
        self._item = probe.recorder.item
        self._task = self._item.task  # the play knows only this object, which the item may replace with a copy
        self._conditions = conditions
        self._planned = planned
        self._rules = ItemRules(probe.recorder, action_run, replaces=True)
        self._triggered: Replacement | None = None  # the replacement that `replace_triggered_by` requests

    def around(self, parts: ItemParts) -> ItemParts:
        """Return `parts` with the lifecycle rules added, and with `replace_triggered_by` evaluated first."""
        return self._rules.around(
            replace(parts, around_attempts=(self._evaluate_triggers, *parts.around_attempts)), self
        )

    async def _evaluate_triggers(self, proceed: RunAttempts, attempts: int) -> Result:
        """Evaluate `replace_triggered_by` before the item is probed."""
        item = self._item
        ledger_view = self._recorder.ledger_view
        if item.task.lifecycle and item.task.lifecycle.replace_triggered_by is not None and ledger_view is not None:
            # Imported late, because it loads all of `pyplay.scheduler.graph`.
            evaluate = item.context.evaluator.run
            records = ledger_view.lifecycle
            secrets = item.base.environment.secrets
            lineage = records.lineage(item.play)
            watches = await evaluate(watches_of, item.templar(), self._task, lineage, item.play.basedir)
            stored = (to_stored(list(watch)) for watch in watches)
            self._recorder.rules[WATCHES] = [watch for watch in stored if not holds_secret(watch, secrets)]
            self._triggered = await evaluate(triggered_replacement, watches, self._task, item.host, records)
            # A trigger that is `sure` to fire means that the resource is removed and created again.
            self._rules.is_recreated = bool(self._triggered and self._triggered.sure)
        return await proceed(attempts)

    def undecided_replacement(self) -> Replacement | None:
        """Return the replacement for the step of an item that is left undecided."""
        if self._triggered is None or not contacts_host(self._item.task):
            return self._recorder.replacement
        note = "reapplied without being removed first, because the plan cannot show what would be removed"
        return replace(self._triggered, notes=(*self._triggered.notes, note))

    def conclude(
        self, proceed: Callable[[Classification], Result], answer: Result, classification: Classification
    ) -> Result:
        """Make the item's step with `proceed`, as a replacement if it is one, and return the item's result."""
        managed = [resource for resource in self._recorder.resources if resource.change is not Change.READ]
        ledger_view = self._recorder.ledger_view
        if ledger_view is None or not managed or classification.verdict not in (Verdict.NONE, Verdict.CHANGE):
            return proceed(classification)
        scope = managed[0].endpoint or self._probe.machine()
        is_data = self._item.task.resolved_action == DATA  # like `terraform_data`
        if is_data:  # its value is in the ledger, so no earlier step affects it
            classification = replace(classification, cause="")

        replacement = self._forced_replacement(managed, _reasons_to_replace(managed, ledger_view, scope))
        if replacement is not None and replacement.sure:
            classification = replace(classification, verdict=Verdict.CHANGE)
        elif replacement is not None:  # only the apply can tell whether `replace_triggered_by` fires
            classification = replace(classification, cause=classification.cause or TRIGGERED_BY)
        self._recorder.replacement = replacement
        removed_ids = self._superseded(managed, ledger_view, scope)
        if replacement is not None:
            removed_ids.update(replacement.resources)

        result = proceed(classification)
        # Tell later tasks what is removed. Under `create_before_destroy`, that happens only after all tasks.
        if removed_ids and not self._recorder.rules.get(CREATE_FIRST):
            entries = ledger_view.lifecycle.entries(scope).values()
            effect = effect_of_removing(self._item.task.label, removed_ids, entries)
            self._probe.forecasts.add(self._probe.machine(), effect)
        if is_data and PREDICTED_RESULT_KEY in result:  # its `output` is known although the rest is not
            predicted = result[PREDICTED_RESULT_KEY]
            members = {**predicted.members, "output": answer["output"]}
            return {PREDICTED_RESULT_KEY: predicted.derived(members=members)}
        return result

    def _superseded(self, managed: Sequence[Resource], ledger_view: LedgerView, scope: str) -> set[ResourceId]:
        """Return the item's former resources that new ones replace, such as the old file after `dest` has changed."""
        task = self._item.task
        creates = any(resource.change is Change.CREATE for resource in managed)
        if not (creates and asks_for_replacement(task)):
            return set()
        former = ledger_view.lifecycle.claimed(scope, self._item.host, task.address, self._recorder.claimant.key())
        return {entry.key.id for entry in former} - {resource.id for resource in managed}

    def _forced_replacement(
        self, resources: Sequence[Resource], reasons: Mapping[ResourceId, str]
    ) -> Replacement | None:
        """Return a request to replace existing `resources`, or None if there is no reason to replace them.

        A resource is replaced if `reasons` has one for it, or if `replace_triggered_by` fires. The controller later
        decides which removals are needed.
        """
        existing = (each for each in resources if each.change in (Change.NONE, Change.UPDATE))
        # An implied resource, such as a parent directory, is not replaced.
        replaceable = frozenset(each.id for each in existing if each.after is not None and not each.implied)
        forced = replaceable.intersection(reasons)
        if forced and not self._rules.is_recreated:  # a trigger that is sure to fire replaces all of them anyway
            notes = sorted({reasons[resource_id] for resource_id in forced})
            return Replacement(resources=forced, forced=True, notes=tuple(notes))
        if self._triggered and replaceable:
            return replace(self._triggered, resources=replaceable)
        return None

    def is_uncertain(self) -> bool:
        """Whether the real run may not reach the item."""
        return self._conditions.uncertainty is not None

    def unknown_events(self, finding: Finding | None) -> Mapping[str, Unknown]:
        """Return the events (create, update, destroy) that the item may or may not cause.

        There are none if the prediction can be trusted. That is judged by the probe's `finding`, or without one, by the
        item's step.
        """
        if finding is None:
            step = self._planned()
            is_known = step is None or step.settled or step.verdict is Verdict.READ
        else:
            is_surely_replaced = self._rules.is_recreated and bool(finding.resources)
            is_known = is_surely_replaced or not self._may_differ(finding)
        return {} if is_known else self._possible_events()

    def _may_differ(self, finding: Finding) -> bool:
        """Whether the real call may do something else than its probe has found."""
        forecast = self._probe.forecast
        # An earlier task may change anything, as a command may, or it changes these very resources.
        may_be_affected = forecast.task_with_mark(OPAQUE) or any(map(forecast.may_affect, finding.resources))
        return bool(
            self._triggered
            or (may_be_affected and self._item.task.resolved_action != DATA)
            or finding.unsure
            or finding.result.get("failed")
            or self._probe.unknown_content is not None
        )

    def _possible_events(self) -> Mapping[str, Unknown]:
        """Return every event that the task may cause, each mapped to an `Unknown`."""
        state = (self._item.arguments or self._item.task.args).get("state")
        is_third_party = traits_of(self._item.task.resolved_action).is_third_party
        if isinstance(state, Unknown) or is_template(state) or is_third_party:
            events = ("create", "update", "destroy")
        elif state in ABSENT_STATES:
            events = ("destroy",)
        else:
            events = ("create", "update")
        return dict.fromkeys(events, Unknown(f"the changes that '{self._item.task.label}' makes", defined=True))


def _reasons_to_replace(managed: Sequence[Resource], ledger_view: LedgerView, scope: str) -> dict[ResourceId, str]:
    """Return, by resource, why it must be replaced whatever its task's rules say."""
    reasons = {key.id: "the resource is tainted" for key in ledger_view.lifecycle.tainted(scope)}
    for resource in managed:
        if Key(scope, *resource.id) in ledger_view.to_replace:
            reasons[resource.id] = "requested with --replace"
    return reasons
