"""Choose, for each step of one host, which old resources are removed to make way for its new ones.

`ForcedReplacements` handles a resource that is recreated under the same name, as with `--replace`. Removing a
directory takes the files in it, too. So that is allowed only if later steps create all of them again. Otherwise the
step is just applied again, with a note that says why.

`Successors` handles a task that now names another resource, as when `dest: /srv/v1` becomes `dest: /srv/v2`. The old
one is removed only if a prune could remove it, and if the task is certain to be the one that made it.
"""

from __future__ import annotations

from collections import Counter
from functools import cache, partial
from typing import TYPE_CHECKING

from pyplay.ledger.claims import by_claimant
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.planning.model.removals import Disposition, Removal
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM, Replacement
from pyplay.planning.model.reports import claimant_of, key_of
from pyplay.planning.model.steps import Step, Verdict
from pyplay.planning.remove.dispositions import describe, other_claims, own_disposition
from pyplay.planning.remove.order import in_order
from pyplay.planning.remove.replacements.extent import extent_of, outermost
from pyplay.source.prefixes import short_name
from pyplay.startup.dataclass import dataclass, replace
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterator, Mapping, Sequence

    from pyplay.planning.remove.dispositions import Rules

_NAMING_OPTIONS = frozenset({"all", "dest", "path", "name"})


@dataclass(frozen=True, slots=True, kw_only=True)
class ReplacementInputs:
    """The parts of the ledger and the playbook that replacements depend on.

    Attributes:
        stack: The stack (one playbook's share of the ledger) that is being planned.
        entries: Returns the ledger's entries for a scope (a machine or endpoint).
        orphans: By scope, the removals of the resources that no task manages any more.
        rules: Returns the undo rule of a resource.
        asks: Returns whether the task at an address has an `id` or lifecycle rules. Only tasks that have one replace
            their old resource when they name a new one.
        is_named: Returns whether an address ends with an id or a unique name, so that editing the playbook cannot
            make it refer to a different task.
        loops: Returns whether the task at an address has a loop.
    """

    stack: str
    entries: Callable[[str], Mapping[Key, LedgerEntry]]
    orphans: Mapping[str, Sequence[Removal]]
    rules: Rules
    asks: Callable[[str], bool]
    is_named: Callable[[str], bool]
    loops: Callable[[str], bool]


def choose_replacements(
    inputs: ReplacementInputs, host: str, steps: Sequence[Step], chosen_removals: dict[Key, Change]
) -> Iterator[Step]:
    """Yield `steps` with their `replacement` filled in. The removals have not been checked on the host yet.

    `chosen_removals` collects the resources to be removed, so that no two steps remove the same one.
    """
    successors = Successors(inputs, host, steps, chosen_removals)
    forced = ForcedReplacements(inputs, host, steps, chosen_removals)
    for number, step in enumerate(steps):
        chosen = step.replacement
        if step.verdict in (Verdict.NONE, Verdict.CHANGE) and step.managed:
            scope = key_of(host, step, step.managed[0]).scope
            chosen = chosen and forced.replacement(number, scope, chosen)
            if chosen is None or not chosen.removes_first:
                chosen = _combine(chosen, successors.replacement(number, scope))
        if chosen is not None:
            chosen_removals.update(dict.fromkeys((removal.key for removal in chosen.removals), chosen.change))
        yield step if chosen is None else replace(step, replacement=chosen)


def _combine(forced: Replacement | None, successor: Replacement | None) -> Replacement | None:
    """Combine a step's forced replacement with the replacement of its earlier, differently named resource."""
    if forced is None or successor is None:
        return forced or successor
    return replace(forced, removals=successor.removals, notes=(*forced.notes, *successor.notes))


def downgrade_to_reapply(replacement: Replacement, why: str) -> Replacement:
    """Downgrade a forced replacement, so that the step is applied again without removing anything first."""
    notes = (*replacement.notes, f"it is reapplied without being removed first: {why}")
    return replace(replacement, change=Change.UPDATE, removals=(), notes=notes)


class ForcedReplacements:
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
            if item.key.id in extent
            and (not kind_of(item.key.kind).is_part or item.ownership is not Ownership.OBSERVED)
        ]
        needed = {item for item in extent if not kind_of(item.kind).is_container}
        ending = {item.key: item.claims for item in self._inputs.orphans.get(scope, ())}
        obstacles = [self._obstacle(number, item, extent, ending.get(item.key, ())) for item in removals]
        obstacles += [f"{describe(e)} needs it" for e in present if e.key.id not in extent and needed & set(e.needs)]
        if why := next(filter(None, obstacles), ""):
            return downgrade_to_reapply(requested, why)
        ordered = tuple(in_order(removals))
        return replace(requested, resources=frozenset(roots), change=Change.REPLACE, removals=ordered)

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
        if removal.disposition is not Disposition.REMOVE and not (removal.changes and kind_of(key.kind).is_part):
            return f"{name} is kept: {removal.reason or 'pyplay did not create it'}"
        option = kind_of(key.kind).number_option
        if option and (self._steps[number].arguments or {}).get(option) is None:
            return f"without `{option}`, {name} could get another number and lose its files"
        own = [claim for claim in removal.claims if not claim.implied]
        staying = (claim for claim in other_claims(removal.entry, ending) if not claim.implied)
        if any(self._last_steps.get(claim.claimant, -1) < number for claim in staying):
            return f"another task manages {name} and does not run after this one"
        comes_along = not own and any(item in extent for claim in removal.claims for item in claim.along)
        return "" if comes_along or self._first_steps.get(key, -1) >= number else f"no later task recreates {name}"


class Successors:
    """Finds the steps of one host whose resource has a new identity.

    `chosen_removals` holds the resources that other replacements already remove. Steps are identified by their index,
    `number`.
    """

    def __init__(
        self, inputs: ReplacementInputs, host: str, steps: Sequence[Step], chosen_removals: Mapping[Key, Change]
    ) -> None:
        self._inputs, self._steps, self._chosen_removals = inputs, steps, chosen_removals
        self._claimants = [claimant_of(inputs.stack, host, step) for step in steps]
        self._claimant_counts = Counter(self._claimants)
        self._entries_by_claimant = cache(partial(_claimed_in, inputs))

    def replacement(self, number: int, scope: str) -> Replacement | None:
        """Return the replacement for step `number` in `scope`, or None if its resource's identity is unchanged."""
        step = self._steps[number]
        create_first = bool(step.lifecycle.get(CREATE_FIRST))
        if not (create_first or self._inputs.asks(step.address)):
            return None
        new, old = self._new_and_old(number, scope)
        if not old or not (create_first or any(item.change is Change.CREATE for item in new)):
            return None
        orphans = {item.key.id: item for item in self._inputs.orphans.get(scope, ())}
        keep_reasons = {item.key.id: self._reason_to_keep(number, orphans.get(item.key.id)) for item in old}
        notes = [f"{describe(item)} is not replaced: {why}" for item in old if (why := keep_reasons[item.key.id])]
        leaving = [orphans[name] for name, why in keep_reasons.items() if not why]
        removed = [item for item in leaving if item.changes and step.lifecycle.get("destroy") is not False]
        removable = (item.entry for item in orphans.values() if item.disposition is Disposition.REMOVE)
        extent = extent_of([item.key.id for item in removed], removable, with_implied=True)
        removals = [item for name, item in orphans.items() if name in extent]
        keys = {item.key for item in removed}
        removals += [_forget(item) for item in leaving if item.key not in keys]
        dependents = [item for name, item in orphans.items() if name not in extent and _needs_one_of(item, extent)]
        if unrelated := next((item for item in dependents if item.claim.claimant not in self._claimant_counts), None):
            note = f"nothing is replaced: the orphan {describe(unrelated.entry)} needs the old one"
            return Replacement(notes=(note,))
        if why := self._reason_to_remove_last(number, removals, dependents):
            notes.append(f"the old one is removed last: {why}")
        change = Change.CREATE_THEN_REMOVE if create_first or why or not removed else Change.REPLACE
        own = tuple(item for item in removals if item.key not in self._chosen_removals)
        return Replacement(
            resources=frozenset(item.id for item in new if removed),
            change=self._chosen_removals[removed[0].key] if removed and not own else change,
            removals=own,
            notes=tuple(notes),
        )

    def _reason_to_remove_last(self, number: int, removals: Sequence[Removal], dependents: Sequence[Removal]) -> str:
        """Return why `removals` must wait until all tasks have run, or "".

        If the task itself has `create_before_destroy`, no reason is needed, and the result is "".
        """
        step = self._steps[number]
        if SPREAD_FROM in step.lifecycle and removals:
            return f"it inherits {CREATE_FIRST} from '{step.lifecycle[SPREAD_FROM]}'"
        if step.lifecycle.get(CREATE_FIRST):
            return ""
        paths = {item.key.identity for item in removals if item.key.kind == "path"}
        for later in self._steps[number:]:
            if isinstance(source := (later.arguments or {}).get("src"), str) and source.rstrip("/") in paths:
                return f"'{later.name}' reads it"
        if any(item.key.kind == "user" for item in removals) and any(not item.changes for item in dependents):
            return "the new user could get its uid, and so own the files that it leaves behind"
        for removal in () if CREATE_FIRST in step.lifecycle else removals:
            if any(claim.lifecycle.get(CREATE_FIRST) and claim.address != step.address for claim in removal.claims):
                return f"{describe(removal.entry)} was applied with {CREATE_FIRST}"
        return ""

    def _new_and_old(self, number: int, scope: str) -> tuple[list[Resource], list[LedgerEntry]]:
        """Return the resources that a step manages now, and those that it managed before.

        If the step has several resources of one kind, they are left out. In a list of packages, for example, no new
        package replaces a particular old one.
        """
        step = self._steps[number]
        wanted = {item.id: item for item in step.managed if item.after is not None}
        named = {item.id for item in step.resources}
        claimed = self._entries_by_claimant(scope).get(self._claimants[number], ())
        old = [item for item in claimed if item.key.id not in named]
        outer = outermost([*wanted, *(item.key.id for item in old)] if old else (), wanted)
        top_level = [item for name, item in wanted.items() if name in outer]
        counts = Counter(item.id.kind for item in top_level)
        new = [item for item in top_level if counts[item.id.kind] == 1]
        old = [item for item in old if counts[item.key.kind] == 1]
        return new, [item for item in old if item.key.id in outer]

    def _reason_to_keep(self, number: int, orphan: Removal | None) -> str:
        """Return why step `number` must not remove its old resource, or "". `orphan` is what a prune would do to it."""
        step = self._steps[number]
        if orphan is None:
            return "this plan cannot rule out that a task manages it"
        is_removable = orphan.disposition is Disposition.REMOVE or (
            orphan.is_spared and orphan.disposition is Disposition.FORGET
        )
        is_unlabelled = "[]" in step.address + step.key or self._claimant_counts[self._claimants[number]] > 1
        ignores_name = not _NAMING_OPTIONS.isdisjoint(step.lifecycle.get("ignore_changes", ()))
        reasons = {
            "another task manages it, or might": orphan.disposition is Disposition.RELEASE,
            "the task needs an id or a unique name": not self._inputs.is_named(step.address),
            "no_log hides which item created it": step.private and self._inputs.loops(step.address),
            "the loop's items need distinct labels": is_unlabelled,
            "the task ignores changes to its name": ignores_name,
            orphan.reason or "pyplay did not make it": not is_removable,
        }
        return next((reason for reason, applies in reasons.items() if applies), "")


def _claimed_in(inputs: ReplacementInputs, scope: str) -> Mapping[tuple[str, ...], list[LedgerEntry]]:
    return by_claimant(inputs.entries(scope).values())


def _needs_one_of(orphan: Removal, resources: Collection[ResourceId]) -> bool:
    return orphan.disposition is not Disposition.RELEASE and any(item in resources for item in orphan.entry.needs)


def _forget(removal: Removal) -> Removal:
    return replace(removal, disposition=Disposition.FORGET, reason="its task has `destroy: false`")
