"""Replace a task's old resource when the task now names a different one, for example after `dest` was edited.

The old resource is removed only if it is an orphan, which means that no task manages it any more. A *step* is a
planned task or loop item, and a *scope* is a machine or remote service.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from typing import TYPE_CHECKING

from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.planning.model.removals import Disposition, Removal
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM, Replacement, change_for
from pyplay.planning.model.reports import claimant_of
from pyplay.planning.remove.dispositions import describe
from pyplay.planning.remove.replacements.extent import extent_of, outermost
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Collection, Mapping, Sequence

    from pyplay.planning.model.steps import Step
    from pyplay.planning.remove.replacements.inputs import ReplacementInputs

_NAMING_OPTIONS = frozenset({"all", "dest", "path", "name"})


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
        self._entries_cache: dict[str, Mapping[tuple[str, ...], list[LedgerEntry]]] = {}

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
        notes = [
            f"{describe(item)} is not replaced: {keep_reasons[item.key.id]}"
            for item in old
            if keep_reasons[item.key.id]
        ]
        leaving = [orphans[name] for name, why in keep_reasons.items() if not why]
        removed = [item for item in leaving if item.changes and step.lifecycle.get("destroy") is not False]
        extent = extent_of(
            [item.key.id for item in removed],
            (item.entry for item in orphans.values() if item.fate is Disposition.REMOVE),
            with_implied=True,
        )
        removals = [item for name, item in orphans.items() if name in extent]
        keys = {item.key for item in removed}
        removals += [_forget(item) for item in leaving if item.key not in keys]
        users = [item for name, item in orphans.items() if name not in extent and _needs_one_of(item, extent)]
        if unrelated := next((item for item in users if item.claim.claimant not in self._claimant_counts), None):
            return Replacement(
                notes=(f"nothing is replaced: the orphan {describe(unrelated.entry)} needs the old one",)
            )
        if why := self._reason_to_remove_last(number, removals, users):
            notes.append(f"the old one is removed last: {why}")
        change = change_for(
            exists=True, replaces=True, create_first=bool(create_first or why or not removed), differs=True
        )
        own = tuple(item for item in removals if item.key not in self._chosen_removals)
        return Replacement(
            resources=frozenset(item.id for item in new if removed),
            change=self._chosen_removals[removed[0].key] if removed and not own else change,
            removals=own,
            notes=tuple(notes),
        )

    def _reason_to_remove_last(self, number: int, removals: Sequence[Removal], users: Sequence[Removal]) -> str:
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
        if any(item.key.kind == "user" for item in removals) and any(not item.changes for item in users):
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
        old = [
            item
            for item in self._entries_by_claimant(scope).get(self._claimants[number], ())
            if item.key.id not in named
        ]
        outer = outermost([*wanted, *(item.key.id for item in old)] if old else (), wanted)
        top_level = [item for name, item in wanted.items() if name in outer]
        counts = Counter(item.id.kind for item in top_level)
        new = [item for item in top_level if counts[item.id.kind] == 1]
        old = [item for item in old if counts[item.key.kind] == 1]
        return new, [item for item in old if item.key.id in outer]

    def _entries_by_claimant(self, scope: str) -> Mapping[tuple[str, ...], list[LedgerEntry]]:
        if scope not in self._entries_cache:
            by_claimant = self._entries_cache[scope] = defaultdict[tuple[str, ...], list[LedgerEntry]](list)
            for entry in self._inputs.entries(scope).values():
                for claim in entry.claims:
                    if claim.present and not claim.implied and entry.attributes is not None:
                        by_claimant[claim.claimant].append(entry)
        return self._entries_cache[scope]

    def _reason_to_keep(self, number: int, orphan: Removal | None) -> str:
        step = self._steps[number]
        if orphan is None:
            return "this plan cannot rule out that a task manages it"
        spared = any(claim.lifecycle.get("destroy") is False for claim in orphan.claims)
        reasons = {
            "another task manages it, or might": orphan.fate is Disposition.RELEASE,
            "the task needs an id or a unique name": not self._inputs.is_named(step.address),
            "no_log hides which item created it": step.private and self._inputs.loops(step.address),
            "the loop's items need distinct labels": "[]" in step.address + step.key
            or self._claimant_counts[self._claimants[number]] > 1,
            "the task ignores changes to its name": _NAMING_OPTIONS.intersection(
                step.lifecycle.get("ignore_changes", ())
            ),
            orphan.reason or "pyplay did not make it": orphan.fate is not Disposition.REMOVE
            and not (spared and orphan.fate is Disposition.FORGET),
        }
        return next((reason for reason, applies in reasons.items() if applies), "")


def _needs_one_of(orphan: Removal, resources: Collection[ResourceId]) -> bool:
    return orphan.fate is not Disposition.RELEASE and any(item in resources for item in orphan.entry.needs)


def _forget(removal: Removal) -> Removal:
    return replace(removal, fate=Disposition.FORGET, reason="its task has `destroy: false`")
