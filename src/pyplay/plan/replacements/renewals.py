"""Replace a tainted or triggered resource under the same identity. The plan must recreate everything removed."""

from __future__ import annotations

from functools import cached_property
from typing import TYPE_CHECKING

from pyplay.ledger.model import Entry, Key, Ownership
from pyplay.plan.removals.fates import describe, own_fate
from pyplay.plan.removals.model import Fate, Removal
from pyplay.plan.removals.order import in_order
from pyplay.plan.replacements.extent import extent_of
from pyplay.plan.replacements.model import CREATE_FIRST, SPREAD_FROM, Replacement, change_for
from pyplay.plan.reports import claimant_of, key_of
from pyplay.resources.model import Change, ResourceId
from pyplay.resources.undo import PARTS
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from pyplay.plan.model import Step
    from pyplay.plan.replacements.grounds import ReplacementInputs


def applied_again(replacement: Replacement, why: str) -> Replacement:
    """Return a forced replacement that removes nothing."""
    notes = (*replacement.notes, f"it is reapplied without being removed first: {why}")
    return replace(replacement, change=Change.UPDATE, removals=(), notes=notes)


class Renewals:
    """Decides the forced replacements among the `steps` of `host`. `taken` holds the removals already chosen."""

    def __init__(
        self, grounds: ReplacementInputs, host: str, steps: Sequence[Step], taken: Mapping[Key, Change]
    ) -> None:
        self._grounds, self._host, self._steps, self._taken = grounds, host, steps, taken
        self._claimants = [claimant_of(grounds.stack, host, step) for step in steps]

    def replacement(self, number: int, scope: str, wish: Replacement) -> Replacement:
        """Complete the replacement `wish` of step `number` with its removals, or with the reason for having none."""
        step, entries = self._steps[number], self._grounds.entries(scope)
        keys = [Key(scope, *each) for each in wish.resources]
        if all(key in self._taken for key in keys):
            return replace(wish, change=Change.REPLACE)
        if step.lifecycle.get(CREATE_FIRST):
            source = f" (from '{step.lifecycle[SPREAD_FROM]}')" if SPREAD_FROM in step.lifecycle else ""
            return applied_again(wish, f"it has {CREATE_FIRST}{source}, but cannot exist twice")
        if step.lifecycle.get("destroy") is False:
            return applied_again(wish, "its task has `destroy: false`")
        roots = [key.id for key in keys if key in entries and self._is_maker(number, entries[key])]
        if not roots:
            return applied_again(wish, "this task did not create it")
        present = [each for each in entries.values() if each.attributes is not None and each.key not in self._taken]
        extent = extent_of(roots, present)
        removals = [
            own_fate(each, each.claims, self._grounds.rules, with_data=False)
            for each in present
            if each.key.id in extent and (each.key.kind not in PARTS or each.ownership is not Ownership.OBSERVED)
        ]
        needed = {each for each in extent if each.kind not in ("path", "checkout")}
        obstacles = [self._obstacle(number, each, extent) for each in removals]
        obstacles += [f"{describe(e)} needs it" for e in present if e.key.id not in extent and needed & set(e.needs)]
        if why := next(filter(None, obstacles), ""):
            return applied_again(wish, why)
        change = change_for(exists=True, replaces=True, create_first=False, differs=False)
        return replace(wish, resources=tuple(roots), change=change, removals=tuple(in_order(removals)))

    def _is_maker(self, number: int, entry: Entry) -> bool:
        """Whether the step at this position can make the resource again, as its task once did."""
        step, first = self._steps[number], min(entry.claims, key=lambda claim: (claim.implied, claim.order))
        adjusts = short_name(step.action) == "file" and (step.arguments or {}).get("state") in (None, "file")
        is_first = self._first_steps.get(entry.key) == number
        return entry.ownership is Ownership.OWNED and first.action == step.action and is_first and not adjusts

    @cached_property
    def _first_steps(self) -> Mapping[Key, int]:
        """The position of the first step that manages each resource."""
        steps = reversed(list(enumerate(self._steps)))
        return {key_of(self._host, step, each): number for number, step in steps for each in step.managed}

    def _obstacle(self, number: int, removal: Removal, extent: Collection[ResourceId]) -> str:
        """Return why a forced replacement must not remove this resource; empty if it may."""
        name, key = describe(removal.entry), removal.key
        if removal.fate is not Fate.REMOVE and not (removal.changes and key.kind in PARTS):
            return f"{name} is kept: {removal.reason or 'pyplay did not create it'}"
        option = {"user": "uid", "group": "gid"}.get(key.kind)
        if option and (self._steps[number].arguments or {}).get(option) is None:
            return f"without `{option}`, {name} could get another number and lose its files"
        ending = [one for each in self._grounds.orphans.get(key.scope, ()) if each.key == key for one in each.claims]
        own = [claim for claim in removal.claims if not claim.implied]
        if any(claim not in ending and claim.claimant not in self._claimants[number:] for claim in own):
            return f"another task manages {name} and does not run after this one"
        comes_along = not own and any(each in extent for claim in removal.claims for each in claim.along)
        return "" if comes_along or self._first_steps.get(key, -1) >= number else f"no later task recreates {name}"
