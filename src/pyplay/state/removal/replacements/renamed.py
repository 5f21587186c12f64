"""Choose what is removed when a task names another resource than before, as when `/srv/v1` becomes `/srv/v2`.

The old one is removed only if a prune could remove it, and if the task is certain to be the one that made it.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from functools import cache, partial

from pyplay.base.dataclass import replace
from pyplay.ledger.claims import by_claimant
from pyplay.ledger.model import Key, LedgerEntry
from pyplay.ledger.resources.model import Change, Resource, ResourceId
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.plan.model.replacements import CREATE_FIRST, SPREAD_FROM, Replacement
from pyplay.state.plan.model.reports import claimant_of
from pyplay.state.plan.model.steps import Step
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.replacements.contents import outermost, removed_with
lazy from pyplay.state.removal.replacements.inputs import ReplacementInputs

_NAMING_OPTIONS = frozenset({"all", "dest", "path", "name"})  # the items of `ignore_changes` that cover a name


class RenamedResources:
    """Finds the steps of one host whose resource has a new identity.

    `chosen_removals` holds the resources that other replacements already remove. Steps are identified by their index,
    `number`.
    """

    def __init__(
        self, inputs: ReplacementInputs, host: str, steps: Sequence[Step], chosen_removals: Mapping[Key, Change]
    ) -> None:
        self._inputs = inputs
        self._steps = steps
        self._chosen_removals = chosen_removals
        self._tasks = [claimant_of(inputs.stack, host, step) for step in steps]  # the task and loop item of each step
        self._step_counts = Counter(self._tasks)
        self._entries_by_task = cache(partial(_claimed_in, inputs))

    def replacement(self, number: int, scope: str) -> Replacement | None:
        """Return the replacement for step `number` in `scope`, or None if its resource's identity is unchanged."""
        step = self._steps[number]
        create_first = bool(step.lifecycle.get(CREATE_FIRST))
        # Only a task with an `id` or lifecycle rules replaces anything.
        if not (create_first or self._inputs.may_replace(step.address)):
            return None
        new, old = self._new_and_old(number, scope)
        # There must be an old resource and, unless the task has `create_before_destroy`, a new one that is created.
        if not old or not (create_first or any(resource.change is Change.CREATE for resource in new)):
            return None
        orphans = {orphan.key.id: orphan for orphan in self._inputs.orphans.get(scope, ())}
        notes: list[str] = []
        leaving: dict[ResourceId, Removal] = {}  # the old resources that the task may give up
        for entry in old:
            if why := self._reason_to_keep(number, orphans.get(entry.key.id)):
                notes.append(f"the task's previous {describe(entry)} is not removed: {why}")
            else:
                leaving[entry.key.id] = orphans[entry.key.id]

        # Removing an old resource also removes the orphans that are inside it or came along with it. With
        # `destroy: false`, the old resource is only forgotten.
        may_destroy = step.lifecycle.get("destroy") is not False
        removed = [orphan for orphan in leaving.values() if orphan.changes and may_destroy]
        forgotten = [_forget(orphan) for orphan in leaving.values() if not (orphan.changes and may_destroy)]
        removable = (orphan.entry for orphan in orphans.values() if orphan.disposition is Disposition.REMOVE)
        all_removed = removed_with([orphan.key.id for orphan in removed], removable, with_implied=True)
        removals = [orphan for name, orphan in orphans.items() if name in all_removed] + forgotten

        remaining = (orphan for name, orphan in orphans.items() if name not in all_removed)
        dependents = [orphan for orphan in remaining if _needs_one_of(orphan, all_removed)]
        # An orphan that needs the old resource blocks the replacement, unless the orphan's task still has a step
        # in the plan. That step may replace the orphan, too.
        for dependent in dependents:
            if dependent.claim.claimant not in self._step_counts:
                note = f"nothing is replaced: the orphan {describe(dependent.entry)} needs the old resource"
                return Replacement(notes=(note,))
        if why_last := self._reason_to_remove_last(number, removals, dependents):
            notes.append(f"the old resource is removed last: {why_last}")

        own_removals = tuple(removal for removal in removals if removal.key not in self._chosen_removals)
        if removed and not own_removals:  # another step removes all of it, and so decides when
            change = self._chosen_removals[removed[0].key]
        elif create_first or why_last or not removed:
            change = Change.CREATE_THEN_REMOVE
        else:
            change = Change.REPLACE  # remove first, then create
        removed_kinds = {orphan.key.kind for orphan in removed}
        replacing = [resource.id for resource in new if resource.id.kind in removed_kinds]
        return Replacement(resources=frozenset(replacing), change=change, removals=own_removals, notes=tuple(notes))

    def _reason_to_remove_last(self, number: int, removals: Sequence[Removal], dependents: Sequence[Removal]) -> str:
        """Return why `removals` must wait until all tasks have run, or "".

        If the task itself has `create_before_destroy`, no reason is needed, and the result is "".
        """
        step = self._steps[number]
        if SPREAD_FROM in step.lifecycle and removals:  # see `replacing.spread`
            return f"the task inherits {CREATE_FIRST} from '{step.lifecycle[SPREAD_FROM]}'"
        if step.lifecycle.get(CREATE_FIRST):
            return ""
        paths = {removal.key.identity for removal in removals if removal.key.kind == "path"}
        for later in self._steps[number:]:
            source = (later.arguments or {}).get("src")
            if isinstance(source, str) and source.rstrip("/") in paths:
                return f"'{later.name}' reads it"
        removes_user = any(removal.key.kind == "user" for removal in removals)
        # A dependent that does not change is a file that stays, and still has the old user's UID.
        if removes_user and any(not dependent.changes for dependent in dependents):
            return "otherwise the new user could get the old user's UID, and become the owner of that user's files"
        if CREATE_FIRST in step.lifecycle:  # an explicit `false` overrides what the ledger has recorded
            return ""
        for removal in removals:
            if any(claim.lifecycle.get(CREATE_FIRST) and claim.address != step.address for claim in removal.claims):
                return f"{describe(removal.entry)} was applied with {CREATE_FIRST}"
        return ""

    def _new_and_old(self, number: int, scope: str) -> tuple[list[Resource], list[LedgerEntry]]:
        """Return the resources that a step manages now, and those that it managed before.

        If the step has several resources of one kind, they are omitted. In a list of packages, for example, no new
        package replaces a particular old one.
        """
        step = self._steps[number]
        declared = {resource.id: resource for resource in step.managed if resource.after is not None}
        named = {resource.id for resource in step.resources}
        claimed = self._entries_by_task(scope).get(self._tasks[number], ())
        old = [entry for entry in claimed if entry.key.id not in named]
        if not old:
            return [], []
        # What lies inside one of the step's directories neither replaces anything nor is replaced.
        outer = outermost([*declared, *(entry.key.id for entry in old)], declared)
        top_level = [resource for name, resource in declared.items() if name in outer]
        count_by_kind = Counter(resource.id.kind for resource in top_level)
        new = [resource for resource in top_level if count_by_kind[resource.id.kind] == 1]
        return new, [entry for entry in old if count_by_kind[entry.key.kind] == 1 and entry.key.id in outer]

    def _reason_to_keep(self, number: int, orphan: Removal | None) -> str:
        """Return why step `number` must not remove its old resource, or "". `orphan` is what a prune would do to it."""
        step = self._steps[number]
        if orphan is None:
            return "a task may still manage it"
        is_removable = orphan.disposition is Disposition.REMOVE or (
            orphan.has_destroy_false and orphan.disposition is Disposition.FORGET
        )
        # Loop items with an empty label (`[]`) or a repeated one cannot be told apart. The old resource may then
        # belong to another item.
        is_unlabelled = "[]" in step.address + step.key or self._step_counts[self._tasks[number]] > 1
        ignores_name = not _NAMING_OPTIONS.isdisjoint(step.lifecycle.get("ignore_changes", ()))
        reasons = {  # each message with its condition; the first that applies is returned
            "another task may manage it": orphan.disposition is Disposition.RELEASE,
            "the task needs an id or a unique name": not self._inputs.is_named(step.address),
            "no_log hides which loop item created it": step.private and self._inputs.loops(step.address),
            "the loop's items need distinct labels": is_unlabelled,
            "the task ignores changes to the resource's name": ignores_name,
            orphan.reason or "pyplay did not create it": not is_removable,
        }
        return next((reason for reason, applies in reasons.items() if applies), "")


def _claimed_in(inputs: ReplacementInputs, scope: str) -> Mapping[tuple[str, ...], list[LedgerEntry]]:
    return by_claimant(inputs.entries(scope).values())


def _needs_one_of(orphan: Removal, resources: Collection[ResourceId]) -> bool:
    """Whether `orphan` needs one of `resources`. It does not count if it only loses some of its claims (`RELEASE`)."""
    return orphan.disposition is not Disposition.RELEASE and any(need in resources for need in orphan.entry.needs)


def _forget(removal: Removal) -> Removal:
    return replace(removal, disposition=Disposition.FORGET, reason="its task has `destroy: false`")
