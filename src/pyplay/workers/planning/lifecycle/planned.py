"""Lifecycle rules in a plan."""

from __future__ import annotations

from contextlib import suppress
from typing import TYPE_CHECKING, Any

from pyplay.plan.forecast import OPAQUE
from pyplay.plan.model import Step, Verdict
from pyplay.plan.replacements.extent import effect_of_removing
from pyplay.plan.replacements.model import CREATE_FIRST, Replacement
from pyplay.playbook.action_table import DATA, traits_of
from pyplay.playbook.lifecycle.rules import TRIGGERED_BY, asks_for_replacement
from pyplay.resources.model import Change, Resource, ResourceId
from pyplay.startup.dataclass import replace
from pyplay.templating.syntax import is_template
from pyplay.templating.unknowns.value import Unknown, UnknownUseError
from pyplay.workers.planning.foreseen import FORESEEN
from pyplay.workers.planning.lifecycle.item import RuledItem
from pyplay.workers.planning.planned_item import PlannedItem
from pyplay.workers.planning.recording import ABSENT_STATES, talks

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from pyplay.ledger.model import Entry
    from pyplay.workers.contract.doubts import Doubt
    from pyplay.workers.planning.examine import Finding
    from pyplay.workers.planning.probes import Judgement


class RuledPlannedItem(RuledItem, PlannedItem):
    """In a plan, the triggers of a change that is not settled are undecided."""

    replaces = True

    def __init__(self, *args: Any, **options: Any) -> None:
        super().__init__(*args, **options)
        self._triggered: Replacement | None = None  # what `replace_triggered_by` asks for

    def _read_rules(self) -> None:
        super()._read_rules()
        if self._rules.replace_triggered_by is not None and self._witness is not None:
            from pyplay.workers.planning.lifecycle.watching import triggered  # noqa: PLC0415  # the package `graph`

            self._triggered = triggered(self.templar(), self._task, self._play, self._host, self._witness.lifecycle)
            self._renews = bool(self._triggered and self._triggered.sure)

    def _undecided_step(self, doubt: Doubt, **fields: Any) -> Step:
        wish = self._triggered
        if wish is not None and talks(self._task):
            why = "it is reapplied without being removed first, because the plan cannot show what would be removed"
            fields["replacement"] = replace(wish, notes=(*wish.notes, why))
        return super()._undecided_step(doubt, **fields)

    def _conclude(self, args: Mapping[str, Any], answer: dict[str, Any], judgement: Judgement) -> dict[str, Any]:
        managed = [each for call in self._calls for each in call.resources if each.change is not Change.READ]
        if self._witness is None or not managed or judgement.verdict not in (Verdict.NONE, Verdict.CHANGE):
            return super()._conclude(args, answer, judgement)
        records, scope = self._witness.lifecycle, managed[0].endpoint or self._machine()
        if self._task.resolved_action == DATA:  # nothing on a host can alter it
            judgement = replace(judgement, cause="")
        wish = self._forced(managed, {key.id for key in records.tainted(scope)})
        if wish is not None and wish.sure:
            judgement = replace(judgement, verdict=Verdict.CHANGE)
        elif wish is not None:
            judgement = replace(judgement, cause=judgement.cause or TRIGGERED_BY)
        self._replacement, leaving = wish, set[ResourceId](wish.resources if wish else ())
        if asks_for_replacement(self._task) and any(each.change is Change.CREATE for each in managed):
            former = records.claimed(scope, self._host, self._task.address, self._key())
            leaving |= {entry.key.id for entry in former} - {each.id for each in managed}
        concluded = super()._conclude(args, answer, judgement)
        if leaving and not self._recorded.get(CREATE_FIRST):
            effect = effect_of_removing(self._task.label, leaving, records.entries(scope).values())
            self._journal.add(self._machine(), effect)
        if self._task.resolved_action == DATA and FORESEEN in concluded:
            members = {**concluded[FORESEEN].members, "output": answer["output"]}
            return {FORESEEN: concluded[FORESEEN].derived(members=members)}
        return concluded

    def _forced(self, resources: Sequence[Resource], tainted: Collection[ResourceId]) -> Replacement | None:
        """Return a request to replace the `resources` that exist and stay; the controller decides the removals."""
        staying = [each for each in resources if each.change in (Change.NONE, Change.UPDATE) and each.after is not None]
        names = tuple(each.id for each in staying if not each.implied)
        if self._renews is not True and (broken := tuple(name for name in names if name in tainted)):
            return Replacement(resources=broken, forced=True, notes=("it is tainted",))
        return replace(self._triggered, resources=names) if self._triggered and names else None

    async def _record_actions(self, own: Mapping[str, Any]) -> None:
        with suppress(UnknownUseError):  # a plan only looks for mistakes in them
            await super()._record_actions(own)

    def _seen_as_self(self, result: dict[str, Any]) -> Any:
        return result[FORESEEN] if FORESEEN in result else super()._seen_as_self(result)

    async def _check(self, kind: str, variables: Mapping[str, Any]) -> None:
        if self._doubt is None:
            await super()._check(kind, variables)

    def _events_of(self, seen: Finding, entries: Sequence[Entry]) -> Mapping[str, bool | Unknown]:
        forecast = self._forecast
        disturbed = forecast.marked(OPAQUE) or any(map(forecast.disturbs, seen.resources))
        if self._renews is True and seen.resources:
            return super()._events_of(seen, entries)
        disturbed = disturbed and self._task.resolved_action != DATA
        if self._triggered or disturbed or seen.unsure or seen.result.get("failed") or self._content is not None:
            return self._unknown_events()
        return super()._events_of(seen, entries)

    async def _afterwards(self, result: dict[str, Any]) -> None:
        step = self._planned
        if not self._events and step is not None and not step.settled and step.verdict is not Verdict.READ:
            self._events = self._unknown_events()
            await self._trigger("before", {})
        await super()._afterwards(result)

    def _unknown_events(self) -> Mapping[str, Unknown]:
        state = (self._arguments or self._task.args).get("state")
        known = not isinstance(state, Unknown) and not is_template(state)
        events = ("destroy",) if known and state in ABSENT_STATES else ("create", "update")
        if not known or not traits_of(self._task.resolved_action).name:
            events = ("create", "update", "destroy")
        return dict.fromkeys(events, Unknown(f"what '{self._task.label}' changes", defined=True))
