"""Check an entry that has no reading, by repeating its calls in check mode.

Such an entry is from a release before 0.8, from a regular run or from an interrupted apply. The next apply reads it.

For an entry with a reading, `Replayer.ignore_unmanaged` only drops the differences that its task would leave alone.
"""

from collections.abc import Mapping, Sequence
from typing import Any

from pyplay.base.source.prefixes import short_name
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.claims import own_attributes
from pyplay.ledger.codec import dumps
from pyplay.ledger.drift import EXISTS, conflict_of_stacks, drifted_attributes, is_put_back
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.readings import expected_state
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, ResourceId
from pyplay.ledger.store.sql import Ledger
from pyplay.state.calls.protocol import IDS
from pyplay.state.inspection.differences import ATTRIBUTES, CONTENT, FILES, Difference, Override
from pyplay.state.inspection.prober import (
    MODIFIED,
    ONLY_A_PLAN,
    WOULD_CHANGE,
    NotProbed,
    Prober,
    calls_to_repeat,
    may_change_without_drift,
    repair_in,
)
from pyplay.state.inspection.trees import tree_request
lazy from pyplay.state.inspection.machine_state import MachineState

_REVERSED = "a later command in the playbook modified this resource, but the resource has changed since"


class Replayer:
    """Corrects `answer`, the attributes that the host has for `entries`, according to what their tasks would repair.

    A method reports its result by editing `answer`. Setting `answer.observed` to an entry's own attributes means "no
    drift". `answer.unmet` says what a task would change, and `answer.unprobed` why a resource could not be compared.
    In all methods, `deciding` is the claim of the last task that manages the resource.
    """

    def __init__(
        self, ledger: Ledger, entries: Mapping[Key, LedgerEntry], prober: Prober, answer: MachineState
    ) -> None:
        self._ledger = ledger
        self._entries = entries
        self._prober = prober
        self._answer = answer

    async def check(self, entry: LedgerEntry, deciding: Claim) -> None:
        """Correct `answer` for `entry`, which has no reading."""
        answer = self._answer
        key = entry.key
        # If one task removes lines that another adds again, their presence is not drift.
        if is_put_back(entry, answer.observed.get(key), self._entries, self._ledger.arguments):
            answer.observed[key] = None
            return
        # git refuses to report a checkout with local edits. That is drift, and not a failure to read it.
        if answer.unprobed.get(key) == MODIFIED:
            del answer.unprobed[key]
            answer.observed[key] = entry.attributes
            answer.unmet[key] = MODIFIED.reason
        await self._repeat_calls(entry, deciding)
        if entry.attributes is None and deciding.present:  # it was deleted with its directory
            answer.unmet.pop(key, None)
        if entry.override or key in answer.unmet or kind_of(key.kind).is_tree:
            await self._compare_override(entry, deciding)
        if key.kind == "checkout" and key in answer.unprobed and not entry.override:
            await self._compare_commit(entry, deciding)

    async def _compare_commit(self, entry: LedgerEntry, deciding: Claim) -> None:
        """Note in `answer` if a checkout is at another commit, which may be why its repeated call has failed."""
        key = entry.key
        recorded = entry.attributes or {}
        request = tree_request(key, deciding, self._ledger.arguments(deciding.arguments) or {}, {}, below=False)
        tree = (await self._prober.read(deciding, key.id, {"tree": request})).trees[key.id]
        commit = (tree.attributes or {}).get("commit") if tree else None
        if commit and commit != recorded.get("commit", commit):
            self._answer.observed[key] = {**recorded, "commit": commit}
            del self._answer.unprobed[key]

    async def ignore_unmanaged(self, entry: LedgerEntry, deciding: Claim) -> None:
        """Drop from `answer` a difference from the reading of `entry`, if it concerns nothing that the task sets.

        A line is read as all the lines that match its pattern, and a module may report more than its task declares.
        """
        key = entry.key
        answer = self._answer
        is_as_task_left_it = expected_state(entry) == entry.attributes
        if key not in answer.observed or key in answer.trees or not is_as_task_left_it:
            return
        # Only a line, or a resource that was read by repeating its call, can show more than the task sets.
        if not (key.kind == "part" or self._prober.has_probed(deciding)):
            return
        drifted = drifted_attributes(entry, own_attributes(answer.observed[key]))
        if drifted and await self._would_leave_alone(entry, deciding, drifted):
            answer.observed[key] = entry.attributes

    async def _would_leave_alone(self, entry: LedgerEntry, deciding: Claim, drifted: Sequence[str]) -> bool:
        """Whether the task of `deciding` would leave the `drifted` attributes alone, so that they are not drift."""
        is_only_call = sum(not claim.implied for claim in entry.claims) == 1
        if not self._can_overrule(deciding, entry.key, drifted, is_only_call=is_only_call):
            return False
        probe = await self._prober.probe(deciding)
        return not isinstance(probe, NotProbed) and entry.key.id in probe and not probe[entry.key.id].changes

    async def _differences_from_tasks(self, entry: LedgerEntry, deciding: Claim) -> set[Difference]:
        """Return what the tasks of `entry` would change, and how its attributes differ from the recorded ones."""
        key = entry.key
        prober = self._prober
        calls = [(claim, self._ledger.arguments(claim.arguments)) for claim in entry.claims if not claim.implied]
        differences: set[Difference] = set()
        for claim, _ in calls_to_repeat(entry, calls, deciding):
            differences.update(await prober.differences(claim))
        found = own_attributes(self._answer.observed.get(key, entry.attributes))
        names = set(drifted_attributes(entry, found))
        if differences and kind_of(key.kind).is_tree:
            names -= {EXISTS, "content", "modified"}  # these only sum up the files that `differences` names
        # A changed line counts as a difference of its whole file, because that is how a later task reports it.
        if names and kind_of(key.kind).is_part and key.id.file.startswith("/"):
            file = ResourceId("path", key.id.file)
            resource = (await prober.read(deciding, file, {})).resources.get(file)
            differences.add(Difference.of(key.id.file, CONTENT, resource.after if resource else None))
            names &= set(kind_of(key.kind).in_kernel)  # not in the file, such as the live value of a sysctl
        differences.update(_own_difference(key, name, found) for name in names)
        return differences

    async def _compare_override(self, entry: LedgerEntry, deciding: Claim) -> None:
        """Compare how the resource differs from its tasks with `entry.override`, the differences that are not drift.

        If they are the same, the resource counts as unchanged. Otherwise, with an `override`, it has drifted.
        """
        key = entry.key
        answer = self._answer
        differences = answer.differences[key] = await self._differences_from_tasks(entry, deciding)
        override = Override(entry.override, self._ledger.codec)
        # Every difference is recorded, and those that a command made on purpose are all still there (`is_intact`).
        is_as_left = all(map(override.has, differences)) and override.is_intact(differences)
        if is_as_left and differences:
            answer.observed[key] = entry.attributes
            answer.unmet.pop(key, None)
            answer.unprobed.pop(key, None)
        elif entry.override and not is_as_left and key not in answer.unprobed:
            answer.unmet[key] = WOULD_CHANGE if override.is_intact(differences) else _REVERSED

    async def _repeat_calls(self, entry: LedgerEntry, deciding: Claim) -> None:
        """Correct `answer` where the attributes of `entry` show more, or less, than its tasks would repair."""
        key = entry.key
        prober = self._prober
        answer = self._answer
        if key not in answer.observed or key in answer.unmet:
            return
        calls = [(claim, self._ledger.arguments(claim.arguments)) for claim in entry.claims if not claim.implied]
        if entry.attributes is not None:
            answer.observed[key] = _without_unrequested(key, answer.observed[key], [args for _, args in calls])

        # The attributes differ, but the task may accept them as they are.
        if drifted := drifted_attributes(entry, own_attributes(answer.observed[key])):
            if await self._would_leave_alone(entry, deciding, drifted):
                answer.observed[key] = entry.attributes
            return

        # The attributes are as they were applied, but a task may still find something to repair. Since the
        # attributes were compared, a call that cannot be repeated does not make the check incomplete (`missed=False`).
        if conflict := conflict_of_stacks(entry, self._ledger.arguments):
            answer.unprobed[key] = NotProbed(conflict, missed=False)
        for claim, args in calls_to_repeat(entry, calls, deciding):
            probe = await prober.probe(claim)
            if isinstance(probe, NotProbed):
                answer.unprobed[key] = probe._replace(missed=False)
                continue
            # A later task may override a change of attributes. It counts only for the last task, or with new content.
            rewrites = any(each.aspect == CONTENT for each in await prober.differences(claim))
            if repair := repair_in(probe, entry, claim, args, answer.versions, decides=claim is deciding or rewrites):
                if may_change_without_drift(claim, args):
                    answer.unprobed[key] = ONLY_A_PLAN
                else:
                    answer.unmet[key] = repair

    def _can_overrule(self, claim: Claim, key: Key, drifted: Sequence[str], *, is_only_call: bool) -> bool:
        """Whether a repeated call of `claim` can prove that the `drifted` attributes are not drift.

        Attributes may show more than a task manages, such as all lines that match, or the fstab line of a mount that
        only has to be unmounted.
        """
        module = short_name(claim.module)
        args = self._ledger.arguments(claim.arguments)
        if module == "lineinfile" and key.kind == "part" and drifted == ["content"]:
            return True
        # A call for recorded cloud ids proves nothing: it never makes another resource in place of one that is gone.
        if args is None or IDS in args:
            return False
        return is_only_call and not traits_of(module).is_observed(args)


def _own_difference(key: Key, name: str, found: Attributes | None) -> Difference:
    """Return the difference for the attribute `name` of a resource whose attributes are `found`."""
    if key.kind == "path":
        return Difference.of(key.identity, ATTRIBUTES if name in ("owner", "group", "mode") else CONTENT, found)
    value = found[name] if found and name != EXISTS else found
    return Difference(key.id.file, FILES if key.kind == "acl" else CONTENT, dumps([name, value]))


def _without_unrequested(
    key: Key, observed: Attributes | None, calls: Sequence[Mapping[str, Any] | None]
) -> Mapping[str, Any] | None:
    """Drop the attributes that none of `calls` sets. Claims from an older pyplay may list them as managed."""
    readable = [args for args in calls if args is not None]
    if observed is None or key.kind not in ("user", "service") or len(readable) < len(calls):
        return observed
    unset = {name for name in kind_of(key.kind).on_request if all(args.get(name) is None for args in readable)}
    return {name: value for name, value in observed.items() if name not in unset}
