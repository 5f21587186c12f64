"""Forced replacements: remove a resource, and create it again under the same name.

This happens if an earlier change to the resource failed, or if `replace_triggered_by` fires. It is allowed only if
later steps (planned tasks or loop items) recreate everything that is removed along with the resource.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.ledger.resources.undo import PARTS
from pyplay.planning.model.removals import Disposition, Removal
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM, Replacement, change_for
from pyplay.planning.model.reports import claimant_of, key_of
from pyplay.planning.remove.dispositions import describe, other_claims, own_disposition
from pyplay.planning.remove.order import in_order
from pyplay.planning.remove.replacements.extent import extent_of
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import replace
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from pyplay.planning.model.steps import Step
    from pyplay.planning.remove.replacements.inputs import ReplacementInputs


def downgrade_to_reapply(replacement: Replacement, why: str) -> Replacement:
    """Downgrade a forced replacement, so that the step is applied again without removing anything first."""
    notes = (*replacement.notes, f"it is reapplied without being removed first: {why}")
    return replace(replacement, change=Change.UPDATE, removals=(), notes=notes)


class Renewals:
    """Decides the forced replacements among the steps of one host.

    `chosen_removals` holds the resources that other replacements already remove. Steps are identified by their index,
    `number`.
    """

    def __init__(
        self, inputs: ReplacementInputs, host: str, steps: Sequence[Step], chosen_removals: Mapping[Key, Change]
    ) -> None:
        self._inputs, self._host, self._steps, self._chosen_removals = inputs, host, steps, chosen_removals
        self._last_steps = {claimant_of(inputs.stack, host, step): number for number, step in enumerate(steps)}

    def replacement(self, number: int, scope: str, requested: Replacement) -> Replacement:
        """Return the `requested` replacement with its removals filled in.

        If the resource cannot be removed, the result has a note that says why.
        """
        step, entries = self._steps[number], self._inputs.entries(scope)
        keys = [Key(scope, *item) for item in sorted(requested.resources)]
        if all(key in self._chosen_removals for key in keys):
            return replace(requested, change=Change.REPLACE)
        if step.lifecycle.get(CREATE_FIRST):
            source = f" (from '{step.lifecycle[SPREAD_FROM]}')" if SPREAD_FROM in step.lifecycle else ""
            return downgrade_to_reapply(requested, f"it has {CREATE_FIRST}{source}, but cannot exist twice")
        if step.lifecycle.get("destroy") is False:
            return downgrade_to_reapply(requested, "its task has `destroy: false`")
        roots = [key.id for key in keys if key in entries and self._can_recreate(number, entries[key])]
        if not roots:
            return downgrade_to_reapply(requested, "this task did not create it")
        present = [
            item for item in entries.values() if item.attributes is not None and item.key not in self._chosen_removals
        ]
        extent = extent_of(roots, present)
        removals = [
            own_disposition(item, item.claims, self._inputs.rules, with_data=False)
            for item in present
            if item.key.id in extent and (item.key.kind not in PARTS or item.ownership is not Ownership.OBSERVED)
        ]
        needed = {item for item in extent if item.kind not in ("path", "checkout")}
        ending = {item.key: item.claims for item in self._inputs.orphans.get(scope, ())}
        obstacles = [self._obstacle(number, item, extent, ending.get(item.key, ())) for item in removals]
        obstacles += [f"{describe(e)} needs it" for e in present if e.key.id not in extent and needed & set(e.needs)]
        if why := next(filter(None, obstacles), ""):
            return downgrade_to_reapply(requested, why)
        change = change_for(exists=True, replaces=True, create_first=False, differs=False)
        return replace(requested, resources=frozenset(roots), change=change, removals=tuple(in_order(removals)))

    def _can_recreate(self, number: int, entry: LedgerEntry) -> bool:
        """Whether a step can create the resource again.

        The step's module must have created the resource, and no earlier step may manage it.
        """
        step, first = self._steps[number], min(entry.claims, key=lambda claim: (claim.implied, claim.order))
        only_adjusts = short_name(step.action) == "file" and (step.arguments or {}).get("state") in (None, "file")
        is_first = self._first_steps.get(entry.key) == number
        return entry.ownership is Ownership.OWNED and first.action == step.action and is_first and not only_adjusts

    @cached_property
    def _first_steps(self) -> Mapping[Key, int]:
        """The position of the first step that manages each resource."""
        steps = reversed(list(enumerate(self._steps)))
        return {key_of(self._host, step, item): number for number, step in steps for item in step.managed}

    def _obstacle(self, number: int, removal: Removal, extent: Collection[ResourceId], ending: Sequence[Claim]) -> str:
        """Return why a forced replacement must not remove this resource, or "". `ending` are its claims that end."""
        name, key = describe(removal.entry), removal.key
        if removal.fate is not Disposition.REMOVE and not (removal.changes and key.kind in PARTS):
            return f"{name} is kept: {removal.reason or 'pyplay did not create it'}"
        option = {"user": "uid", "group": "gid"}.get(key.kind)
        if option and (self._steps[number].arguments or {}).get(option) is None:
            return f"without `{option}`, {name} could get another number and lose its files"
        own = [claim for claim in removal.claims if not claim.implied]
        staying = (claim for claim in other_claims(removal.entry, ending) if not claim.implied)
        if any(self._last_steps.get(claim.claimant, -1) < number for claim in staying):
            return f"another task manages {name} and does not run after this one"
        comes_along = not own and any(item in extent for claim in removal.claims for item in claim.along)
        return "" if comes_along or self._first_steps.get(key, -1) >= number else f"no later task recreates {name}"
