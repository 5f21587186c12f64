"""Choose, for each step of one host, which old resources are removed to make way for its new ones.

`ForcedReplacements` handles a resource that is recreated under the same name, as with `--replace`. Removing a
directory takes the files in it, too. So that is allowed only if later steps create all of them again. Otherwise the
step is just applied again, with a note that says why.

`Successors` handles a task that now names another resource, as when `dest: /srv/v1` becomes `dest: /srv/v2`. The old
one is removed only if a prune could remove it, and if the task is certain to be the one that made it.

A *step* is the plan's entry for one task or loop item. The ledger has a *claim* for each step that manages a resource,
and that step is its *claimant*. An *orphan* has no claims left. An *implied* resource came without being named.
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
    from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence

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
            if chosen is not None:  # the step has asked for a forced replacement
                chosen = forced.replacement(number, scope, chosen)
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
        keys = [Key(scope, *name) for name in sorted(requested.resources)]
        if all(key in self._chosen_removals for key in keys):  # as for a file whose directory is replaced
            return replace(requested, change=Change.REPLACE)
        if step.lifecycle.get(CREATE_FIRST):
            source = f" (from '{step.lifecycle[SPREAD_FROM]}')" if SPREAD_FROM in step.lifecycle else ""
            return downgrade_to_reapply(requested, f"it has {CREATE_FIRST}{source}, but cannot exist twice")
        if step.lifecycle.get("destroy") is False:
            return downgrade_to_reapply(requested, "its task has `destroy: false`")
        roots = [key.id for key in keys if key in entries and self._can_recreate(number, entries[key])]
        if not roots:
            return downgrade_to_reapply(requested, "this task did not create it")
        return self._with_removals(number, scope, requested, roots, entries.values())

    def _with_removals(
        self, number: int, scope: str, requested: Replacement, roots: list[ResourceId], entries: Iterable[LedgerEntry]
    ) -> Replacement:
        """Return `requested` with the removals of `roots` and all inside them, unless one of those has to stay."""
        existing = [
            entry for entry in entries if entry.attributes is not None and entry.key not in self._chosen_removals
        ]
        extent = extent_of(roots, existing)
        removals = [
            own_disposition(entry, entry.claims, self._inputs.rules, with_data=False)
            for entry in existing
            if entry.key.id in extent and not _is_unchanged_part(entry)
        ]
        ending = {orphan.key: orphan.claims for orphan in self._inputs.orphans.get(scope, ())}
        obstacles = [self._obstacle(number, removal, extent, ending.get(removal.key, ())) for removal in removals]
        # A resource that stays may need one that goes, as a file needs its owner. Needed paths do not count.
        non_paths = {name for name in extent if not kind_of(name.kind).is_container}
        staying = (entry for entry in existing if entry.key.id not in extent)
        obstacles += [f"{describe(entry)} needs it" for entry in staying if non_paths & set(entry.needs)]
        if why := next(filter(None, obstacles), ""):
            return downgrade_to_reapply(requested, why)
        ordered = tuple(in_order(removals))
        return replace(requested, resources=frozenset(roots), change=Change.REPLACE, removals=ordered)

    def _can_recreate(self, number: int, entry: LedgerEntry) -> bool:
        """Whether a step can create the resource again.

        The step's module must have created the resource, and no earlier step may manage it.
        """
        step = self._steps[number]
        creator = min(entry.claims, key=lambda claim: (claim.implied, claim.order))  # the oldest that names it
        only_adjusts = short_name(step.action) == "file" and (step.arguments or {}).get("state") in (None, "file")
        is_first = self._first_steps.get(entry.key) == number
        return entry.ownership is Ownership.OWNED and creator.action == step.action and is_first and not only_adjusts

    @cached_property
    def _first_steps(self) -> Mapping[Key, int]:
        """The position of the first step that manages each resource."""
        first_steps: dict[Key, int] = {}
        for number, step in enumerate(self._steps):
            for resource in step.managed:
                first_steps.setdefault(key_of(self._host, step, resource), number)
        return first_steps

    def _obstacle(self, number: int, removal: Removal, extent: Collection[ResourceId], ending: Sequence[Claim]) -> str:
        """Return why a forced replacement must not remove this resource, or "". `ending` are its claims that end."""
        name, key = describe(removal.entry), removal.key
        if removal.disposition is not Disposition.REMOVE and not (removal.changes and kind_of(key.kind).is_part):
            return f"{name} is kept: {removal.reason or 'pyplay did not create it'}"
        option = kind_of(key.kind).number_option  # such as `uid`
        if option and (self._steps[number].arguments or {}).get(option) is None:
            return f"without `{option}`, {name} could get another number and lose its files"
        staying = (claim for claim in other_claims(removal.entry, ending) if not claim.implied)
        if any(self._last_steps.get(claim.claimant, -1) < number for claim in staying):
            return f"another task manages {name} and does not run after this one"
        comes_along = removal.is_implied and any(source in extent for claim in removal.claims for source in claim.along)
        is_recreated = comes_along or self._first_steps.get(key, -1) >= number
        return "" if is_recreated else f"no later task recreates {name}"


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
        if not old or not (create_first or any(resource.change is Change.CREATE for resource in new)):
            return None
        orphans = {orphan.key.id: orphan for orphan in self._inputs.orphans.get(scope, ())}
        notes: list[str] = []
        leaving: dict[ResourceId, Removal] = {}
        for entry in old:
            if why := self._reason_to_keep(number, orphans.get(entry.key.id)):
                notes.append(f"{describe(entry)} is not replaced: {why}")
            else:
                leaving[entry.key.id] = orphans[entry.key.id]

        # An old resource goes with the orphans inside it. With `destroy: false`, it only leaves the ledger.
        may_destroy = step.lifecycle.get("destroy") is not False
        removed = [orphan for orphan in leaving.values() if orphan.changes and may_destroy]
        forgotten = [_forget(orphan) for orphan in leaving.values() if not (orphan.changes and may_destroy)]
        removable = (orphan.entry for orphan in orphans.values() if orphan.disposition is Disposition.REMOVE)
        extent = extent_of([orphan.key.id for orphan in removed], removable, with_implied=True)
        removals = [orphan for name, orphan in orphans.items() if name in extent] + forgotten

        dependents = [
            orphan for name, orphan in orphans.items() if name not in extent and _needs_one_of(orphan, extent)
        ]
        for dependent in dependents:
            if dependent.claim.claimant not in self._claimant_counts:  # it has no step here that could replace it, too
                note = f"nothing is replaced: the orphan {describe(dependent.entry)} needs the old one"
                return Replacement(notes=(note,))
        if why_last := self._reason_to_remove_last(number, removals, dependents):
            notes.append(f"the old one is removed last: {why_last}")

        own_removals = tuple(removal for removal in removals if removal.key not in self._chosen_removals)
        if removed and not own_removals:  # another step removes all of it, and so decides when
            change = self._chosen_removals[removed[0].key]
        elif create_first or why_last or not removed:
            change = Change.CREATE_THEN_REMOVE
        else:
            change = Change.REPLACE
        successors = [resource.id for resource in new] if removed else []
        return Replacement(resources=frozenset(successors), change=change, removals=own_removals, notes=tuple(notes))

    def _reason_to_remove_last(self, number: int, removals: Sequence[Removal], dependents: Sequence[Removal]) -> str:
        """Return why `removals` must wait until all tasks have run, or "".

        If the task itself has `create_before_destroy`, no reason is needed, and the result is "".
        """
        step = self._steps[number]
        if SPREAD_FROM in step.lifecycle and removals:
            return f"it inherits {CREATE_FIRST} from '{step.lifecycle[SPREAD_FROM]}'"
        if step.lifecycle.get(CREATE_FIRST):
            return ""
        paths = {removal.key.identity for removal in removals if removal.key.kind == "path"}
        for later in self._steps[number:]:
            if isinstance(source := (later.arguments or {}).get("src"), str) and source.rstrip("/") in paths:
                return f"'{later.name}' reads it"
        removes_user = any(removal.key.kind == "user" for removal in removals)
        if removes_user and any(not dependent.changes for dependent in dependents):
            return "the new user could get its uid, and so own the files that it leaves behind"
        if CREATE_FIRST in step.lifecycle:  # an explicit `false` overrides what the ledger has recorded
            return ""
        for removal in removals:
            if any(claim.lifecycle.get(CREATE_FIRST) and claim.address != step.address for claim in removal.claims):
                return f"{describe(removal.entry)} was applied with {CREATE_FIRST}"
        return ""

    def _new_and_old(self, number: int, scope: str) -> tuple[list[Resource], list[LedgerEntry]]:
        """Return the resources that a step manages now, and those that it managed before.

        If the step has several resources of one kind, they are left out. In a list of packages, for example, no new
        package replaces a particular old one.
        """
        step = self._steps[number]
        wanted = {resource.id: resource for resource in step.managed if resource.after is not None}
        named = {resource.id for resource in step.resources}
        claimed = self._entries_by_claimant(scope).get(self._claimants[number], ())
        old = [entry for entry in claimed if entry.key.id not in named]
        if not old:
            return [], []
        # What lies inside one of the step's directories neither replaces anything nor is replaced.
        outer = outermost([*wanted, *(entry.key.id for entry in old)], wanted)
        top_level = [resource for name, resource in wanted.items() if name in outer]
        count_by_kind = Counter(resource.id.kind for resource in top_level)
        new = [resource for resource in top_level if count_by_kind[resource.id.kind] == 1]
        return new, [entry for entry in old if count_by_kind[entry.key.kind] == 1 and entry.key.id in outer]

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


def _is_unchanged_part(entry: LedgerEntry) -> bool:
    """Whether `entry` is a line or block of a file that pyplay has never had to change."""
    return kind_of(entry.key.kind).is_part and entry.ownership is Ownership.OBSERVED


def _claimed_in(inputs: ReplacementInputs, scope: str) -> Mapping[tuple[str, ...], list[LedgerEntry]]:
    return by_claimant(inputs.entries(scope).values())


def _needs_one_of(orphan: Removal, resources: Collection[ResourceId]) -> bool:
    return orphan.disposition is not Disposition.RELEASE and any(need in resources for need in orphan.entry.needs)


def _forget(removal: Removal) -> Removal:
    return replace(removal, disposition=Disposition.FORGET, reason="its task has `destroy: false`")
