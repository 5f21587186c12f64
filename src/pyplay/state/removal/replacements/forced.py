"""Choose what is removed when a resource is recreated under the same name, as with `--replace`.

Removing a directory removes the files in it, too. So that is allowed only if later steps create all of them again.
Otherwise the step is just applied again, with a note that says why.
"""

from collections.abc import Collection, Iterable, Mapping, Sequence
from functools import cached_property

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import short_name
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, ResourceId
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.plan.model.replacements import CREATE_FIRST, SPREAD_FROM, Replacement
from pyplay.state.plan.model.reports import claimant_of, key_of
from pyplay.state.plan.model.steps import Step
from pyplay.state.removal.common.dispositions import describe, other_claims, own_disposition
from pyplay.state.removal.common.order import in_order
from pyplay.state.removal.replacements.contents import removed_with
lazy from pyplay.state.removal.replacements.inputs import ReplacementInputs


def downgrade_to_reapply(replacement: Replacement, why: str) -> Replacement:
    """Downgrade a forced replacement, so that the step is applied again without removing anything first."""
    notes = (*replacement.notes, f"reapplied without being removed first: {why}")
    return replace(replacement, change=Change.UPDATE, removals=(), notes=notes)


class ForcedReplacements:
    """Decides the forced replacements among the steps of one host.

    `chosen_removals` holds the resources that other replacements already remove. Steps are identified by their index,
    `number`.
    """

    def __init__(
        self, inputs: ReplacementInputs, host: str, steps: Sequence[Step], chosen_removals: Mapping[Key, Change]
    ) -> None:
        self._inputs = inputs
        self._host = host
        self._steps = steps
        self._chosen_removals = chosen_removals
        # The index of the last step of each task and loop item, keyed like `Claim.claimant`.
        self._last_steps = {claimant_of(inputs.stack, host, step): number for number, step in enumerate(steps)}

    def replacement(self, number: int, scope: str, requested: Replacement) -> Replacement:
        """Return the `requested` replacement with its removals filled in.

        If the resource cannot be removed, the result has a note that says why.
        """
        step = self._steps[number]
        entries = self._inputs.entries(scope)
        keys = [Key(scope, *name) for name in sorted(requested.resources)]
        if all(key in self._chosen_removals for key in keys):  # as for a file whose directory is replaced
            return replace(requested, change=Change.REPLACE)
        # `create_before_destroy` needs two resources at once. `SPREAD_FROM` names a task that has passed the rule on.
        if step.lifecycle.get(CREATE_FIRST):
            source = f" (from '{step.lifecycle[SPREAD_FROM]}')" if SPREAD_FROM in step.lifecycle else ""
            return downgrade_to_reapply(
                requested, f"the task has {CREATE_FIRST}{source}, but the old and new resources cannot coexist"
            )
        if step.lifecycle.get("destroy") is False:
            return downgrade_to_reapply(requested, "its task has `destroy: false`")
        # The roots are the step's own resources. `_with_removals` adds what lies inside them.
        roots = [key.id for key in keys if key in entries and self._can_recreate(number, entries[key])]
        if not roots:
            return downgrade_to_reapply(requested, "this task did not create the resource")
        return self._with_removals(number, scope, requested, roots, entries.values())

    def _with_removals(
        self, number: int, scope: str, requested: Replacement, roots: list[ResourceId], entries: Iterable[LedgerEntry]
    ) -> Replacement:
        """Return `requested` with the removals of `roots` and all inside them, unless one of those has to stay."""
        existing = [
            entry for entry in entries if entry.attributes is not None and entry.key not in self._chosen_removals
        ]
        removed = removed_with(roots, existing)
        removals = [
            own_disposition(entry, entry.claims, self._inputs.rules, with_data=False)
            for entry in existing
            if entry.key.id in removed and not _is_unchanged_part(entry)
        ]
        ending = {orphan.key: orphan.claims for orphan in self._inputs.orphans.get(scope, ())}
        for removal in removals:
            if obstacle := self._obstacle(number, removal, removed, ending.get(removal.key, ())):
                return downgrade_to_reapply(requested, obstacle)
        # A resource that stays may need one that goes, as a file needs its owner. Needed paths are not checked here,
        # since whatever lies inside a removed directory is in `removed` itself.
        non_paths = {name for name in removed if not kind_of(name.kind).is_container}
        for entry in existing:
            if entry.key.id not in removed and not non_paths.isdisjoint(entry.needs):
                return downgrade_to_reapply(requested, f"{describe(entry)} needs it")
        ordered = tuple(in_order(removals))
        return replace(requested, resources=frozenset(roots), change=Change.REPLACE, removals=ordered)

    def _can_recreate(self, number: int, entry: LedgerEntry) -> bool:
        """Whether a step can create the resource again.

        The step's module must have created the resource, and no earlier step may manage it.
        """
        step = self._steps[number]
        creator = min(entry.claims, key=lambda claim: (claim.implied, claim.order))  # the oldest that names it
        # `file` without a `state`, or with `state: file`, only sets attributes and cannot create its path.
        only_adjusts = short_name(step.action) == "file" and (step.arguments or {}).get("state") in (None, "file")
        is_first = self._first_steps.get(entry.key) == number
        return entry.ownership is Ownership.OWNED and creator.action == step.action and is_first and not only_adjusts

    @cached_property
    def _first_steps(self) -> Mapping[Key, int]:
        """The index of the first step that manages each resource."""
        first_steps: dict[Key, int] = {}
        for number, step in enumerate(self._steps):
            for resource in step.managed:
                first_steps.setdefault(key_of(self._host, step, resource), number)
        return first_steps

    def _obstacle(self, number: int, removal: Removal, removed: Collection[ResourceId], ending: Sequence[Claim]) -> str:
        """Return why a forced replacement must not remove this resource, or "".

        `removed` has all that the replacement removes, and `ending` the resource's claims that end anyway.
        """
        name = describe(removal.entry)
        key = removal.key
        is_reverted_part = removal.changes and kind_of(key.kind).is_part  # such as a line in a file that goes
        if not (removal.disposition is Disposition.REMOVE or is_reverted_part):
            return f"{name} is not removed: {removal.reason or 'pyplay did not create it'}"
        option = kind_of(key.kind).number_option  # such as `uid`
        if option and (self._steps[number].arguments or {}).get(option) is None:
            return f"without `{option}`, {name} could get a different ID and lose ownership of its files"
        staying = (claim for claim in other_claims(removal.entry, ending) if not claim.implied)
        if any(self._last_steps.get(claim.claimant, -1) < number for claim in staying):
            return f"another task also manages {name}, and would not run afterwards to recreate it"
        # An implied resource, such as a user's home, is recreated together with the resource that it came with.
        sources = (source for claim in removal.claims for source in claim.along)
        comes_along = removal.is_implied and any(source in removed for source in sources)
        is_recreated = comes_along or self._first_steps.get(key, -1) >= number
        return "" if is_recreated else f"no later task recreates {name}"


def _is_unchanged_part(entry: LedgerEntry) -> bool:
    """Whether `entry` is a line or block of a file that pyplay has never had to change."""
    return kind_of(entry.key.kind).is_part and entry.ownership is Ownership.OBSERVED
