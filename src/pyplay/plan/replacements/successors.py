"""Replacing a resource by one of another identity. The old one must be an orphan."""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import TYPE_CHECKING

from pyplay.ledger.model import Entry, Key
from pyplay.plan.removals.fates import describe
from pyplay.plan.removals.model import Fate, Removal
from pyplay.plan.replacements.extent import extent_of, outermost
from pyplay.plan.replacements.model import CREATE_FIRST, SPREAD_FROM, Replacement, change_for
from pyplay.plan.reports import claimant_of
from pyplay.resources.model import Change, Resource, ResourceId
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from pyplay.plan.model import Step
    from pyplay.plan.replacements.grounds import ReplacementInputs

_NAMING = frozenset({"all", "dest", "path", "name"})


class Successors:
    """Finds the `steps` of `host` whose resource has a new identity. `taken` holds the removals already chosen."""

    def __init__(
        self, grounds: ReplacementInputs, host: str, steps: Sequence[Step], taken: Mapping[Key, Change]
    ) -> None:
        self._grounds, self._steps, self._taken = grounds, steps, taken
        self._claimants = [claimant_of(grounds.stack, host, step) for step in steps]
        self._made: dict[str, Mapping[tuple[str, ...], list[Entry]]] = {}

    def replacement(self, number: int, scope: str) -> Replacement | None:
        """Return the replacement for step `number` in `scope`, or None if its resource's identity is unchanged."""
        step = self._steps[number]
        create_first = bool(step.lifecycle.get(CREATE_FIRST))
        if not (create_first or self._grounds.asks(step.address)):
            return None
        new, old = self._new_and_old(number, scope)
        if not old or not (create_first or any(each.change is Change.CREATE for each in new)):
            return None
        orphans = {each.key.id: each for each in self._grounds.orphans.get(scope, ())}
        stays = {each.key.id: self._why_it_stays(number, orphans.get(each.key.id)) for each in old}
        notes = [f"{describe(each)} is not replaced: {stays[each.key.id]}" for each in old if stays[each.key.id]]
        leaving = [orphans[name] for name, why in stays.items() if not why]
        removed = [each for each in leaving if each.changes and step.lifecycle.get("destroy") is not False]
        extent = extent_of(
            [each.key.id for each in removed],
            (each.entry for each in orphans.values() if each.fate is Fate.REMOVE),
            brought=True,
        )
        removals = [each for name, each in orphans.items() if name in extent]
        keys = {each.key for each in removed}
        removals += [_forgotten(each) for each in leaving if each.key not in keys]
        users = [each for name, each in orphans.items() if name not in extent and _needs_one_of(each, extent)]
        if stray := next((each for each in users if each.claim.claimant not in self._claimants), None):
            return Replacement(notes=(f"nothing is replaced: the orphan {describe(stray.entry)} needs the old one",))
        if why := self._why_last(number, removals, users):
            notes.append(f"the old one is removed last: {why}")
        change = change_for(
            exists=True, replaces=True, create_first=bool(create_first or why or not removed), differs=True
        )
        own = tuple(each for each in removals if each.key not in self._taken)
        return Replacement(
            resources=tuple(each.id for each in new if removed),
            change=self._taken[removed[0].key] if removed and not own else change,
            removals=own,
            notes=tuple(notes),
        )

    def _why_last(self, number: int, removals: Sequence[Removal], users: Sequence[Removal]) -> str:
        """Return why `removals` wait for all tasks although the step does not ask for it; empty if they need not."""
        step = self._steps[number]
        if SPREAD_FROM in step.lifecycle and removals:
            return f"it inherits {CREATE_FIRST} from '{step.lifecycle[SPREAD_FROM]}'"
        if step.lifecycle.get(CREATE_FIRST):
            return ""
        paths = {each.key.identity for each in removals if each.key.kind == "path"}
        for later in self._steps[number:]:
            if isinstance(source := (later.arguments or {}).get("src"), str) and source.rstrip("/") in paths:
                return f"'{later.name}' reads it"
        if any(each.key.kind == "user" for each in removals) and any(not each.changes for each in users):
            return "the new user could get its uid, and so own the files that it leaves behind"
        for removal in () if CREATE_FIRST in step.lifecycle else removals:
            if any(claim.lifecycle.get(CREATE_FIRST) and claim.address != step.address for claim in removal.claims):
                return f"{describe(removal.entry)} was applied with {CREATE_FIRST}"
        return ""

    def _new_and_old(self, number: int, scope: str) -> tuple[list[Resource], list[Entry]]:
        """Return a step's current and former resources; both are empty if it manages a list of things."""
        step = self._steps[number]
        wanted = {each.id: each for each in step.managed if each.after is not None}
        named = {each.id for each in step.resources}
        old = [each for each in self._made_by(scope).get(self._claimants[number], ()) if each.key.id not in named]
        outer = outermost([*wanted, *(each.key.id for each in old)] if old else (), wanted)
        tops = [each for name, each in wanted.items() if name in outer]
        counts = Counter(each.id.kind for each in tops)
        new = [each for each in tops if counts[each.id.kind] == 1]
        old = [each for each in old if counts[each.key.kind] == 1]
        return new, [each for each in old if each.key.id in outer]

    def _made_by(self, scope: str) -> Mapping[tuple[str, ...], list[Entry]]:
        if scope not in self._made:
            made = self._made[scope] = defaultdict[tuple[str, ...], list[Entry]](list)
            for entry in self._grounds.entries(scope).values():
                for claim in entry.claims:
                    if claim.present and not claim.implied and entry.attributes is not None:
                        made[claim.claimant].append(entry)
        return self._made[scope]

    def _why_it_stays(self, number: int, orphan: Removal | None) -> str:
        step = self._steps[number]
        if orphan is None:
            return "this plan cannot rule out that a task manages it"
        spared = any(claim.lifecycle.get("destroy") is False for claim in orphan.claims)
        reasons = {
            "another task manages it, or might": orphan.fate is Fate.RELEASE,
            "the task needs an id or a unique name": not self._grounds.is_named(step.address),
            "no_log hides which item created it": step.private and self._grounds.loops(step.address),
            "the loop's items need distinct labels": "[]" in step.address + step.key
            or self._claimants.count(self._claimants[number]) > 1,
            "the task ignores changes to its name": _NAMING.intersection(step.lifecycle.get("ignore_changes", ())),
            orphan.reason or "pyplay did not make it": orphan.fate is not Fate.REMOVE
            and not (spared and orphan.fate is Fate.FORGET),
        }
        return next((reason for reason, holds in reasons.items() if holds), "")


def _needs_one_of(orphan: Removal, resources: Collection[ResourceId]) -> bool:
    return orphan.fate is not Fate.RELEASE and any(each in resources for each in orphan.entry.needs)


def _forgotten(removal: Removal) -> Removal:
    return replace(removal, fate=Fate.FORGET, reason="its task has `destroy: false`")
