"""Make an entry's new reading from its old one and from what its host has answered. Nothing here reads or writes.

Only a task that has run has made sure of its resource. So a reading takes from the host what those tasks manage, and
what the command has reported as its own change. Otherwise, an apply with `--tags` would accept every edit by hand.
`skipped_tasks` has the one exception.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.source.shapes import is_list
from pyplay.ledger.drift import groups_of, watched_groups
from pyplay.ledger.readings import ASPECTS, Reading, changed_members, expected_state
from pyplay.ledger.resources.kinds import kind_of

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.ledger.readings import Manifest, MemberState
    from pyplay.ledger.resources.model import Attributes
    from pyplay.planning.drift.trees import TreeState
    from pyplay.planning.record.own_changes import OwnChanges


class TreeTasks(NamedTuple):
    """What the tasks of an entry that have run manage below its directory.

    Attributes:
        listings: The `Resource.listing` of each task that has one.
        listed: The aspects that they manage of the listed members.
        below: The aspects that they set on all that is below the directory.
        are_all: Whether no other task manages members.
    """

    listings: tuple[str, ...] = ()
    listed: frozenset[str] = frozenset()
    below: frozenset[str] = frozenset()
    are_all: bool = False


def member_aspects(claim: Claim) -> frozenset[str]:
    """Return the aspects that `claim` manages of the members that its task writes."""
    ignored = claim.lifecycle.get("ignore_changes")
    if not claim.watched:
        return frozenset()
    return frozenset(ASPECTS).difference(ignored if is_list(ignored) else ())


def new_state(entry: LedgerEntry, found: Attributes | None, ran: Sequence[Claim], own: OwnChanges) -> Attributes | None:
    """Return the state to expect of `entry` from now on. `ran` has the claims whose tasks have run."""
    expected, file = expected_state(entry), entry.key.id.file
    names = {name for claim in ran for name in claim.watched}
    is_checked = bool(ran)
    if entry.key.kind == "path":
        names |= own.aspects_of(file, (expected or {}).get("content"))
        if file in own.removed:  # the entry follows a removal by itself, but the old reading does not
            names.update(Reading.of(entry).found or ())
        is_checked |= "type" in names
    elif kind_of(entry.key.kind).is_part and "content" in own.aspects_of(file, None):  # the whole file is new
        names.update(found or ())
        is_checked = True
    if expected is None or found is None or entry.attributes is None:
        return found if is_checked else expected
    if "type" in names and found.get("type") != expected.get("type"):
        return found
    state = {**expected, **{name: found[name] for name in names & found.keys()}}
    if ran and entry.key.kind == "user" and "groups" in found and "groups" not in names:
        state["groups"] = _groups(entry, expected, found, names)
    if "content" in names and found.get("type") == "file" and "content" not in found:
        state["content"] = None  # its user may not read it
    return state


def _groups(entry: LedgerEntry, expected: Attributes, found: Attributes, checked: Collection[str]) -> list[str]:
    """Return the groups of a user as they were `found`, apart from those that a task manages which has not run."""
    watched = {name for claim in entry.claims for name in claim.watched}
    if "groups" in watched:
        return sorted(groups_of(expected) | (watched_groups(checked) & groups_of(found)))
    unchecked = watched_groups(watched.difference(checked))
    return sorted(groups_of(found) | (groups_of(expected) & unchecked))


def new_manifest(old: Manifest, tree: TreeState, tasks: TreeTasks, own: OwnChanges) -> Manifest:
    """Return the manifest that follows `old`, now that the host has reported `tree`."""
    listed = {path for paths in tree.listed for path in paths}
    below = set(tree.below)
    is_listed_anew = tasks.are_all and bool(tasks.listings or not tasks.listed)
    manifest: Manifest = {}
    for path in listed.union(below, () if is_listed_anew else old):
        earlier = None if is_listed_anew else old.get(path)
        aspects: set[str] = set()
        if earlier is not None:
            compared = {name for name, value in zip(ASPECTS, earlier, strict=True) if value is not None}
            # A task that has nothing to do, as with `creates`, lists no members. They are still the same ones.
            is_checked = tasks.are_all or path in own.removed
            aspects = compared if is_checked else compared & own.aspects_of(path, earlier[1])
        if path in listed:
            aspects |= tasks.listed
        if path in below:
            aspects |= tasks.below
        if state := _member(earlier, tree, path, aspects):
            manifest[path] = state
    return manifest


def _member(earlier: MemberState | None, tree: TreeState, path: str, aspects: Collection[str]) -> MemberState | None:
    """Return the state of a member: `aspects` as the host has them, and the others as they were."""
    if not aspects or path not in tree.states:
        return earlier
    if (state := tree.states[path]) is None:
        return None
    kept = earlier or [None] * len(ASPECTS)
    return [new if name in aspects else old for name, old, new in zip(ASPECTS, kept, state, strict=True)]


def altered_members(old: Manifest | None, tree: TreeState, tasks: TreeTasks, own: OwnChanges) -> tuple[bool, list[str]]:
    """Return whether members have changed after their task, and those of them that no earlier apply has named."""
    if not tasks.listings:
        changed = changed_members(old or {}, tree.states) if tasks.are_all and tasks.listed else []
        return bool(changed), changed
    missing = [path for paths in tree.listed for path in paths if path in tree.states and tree.states[path] is None]
    # A task that sets the owner of a whole tree has shown that in the plan. Its thousands of files would hide an edit.
    later = [path for path, aspect in tree.later.items() if aspect == "content" or not own.may_concern(path)]
    if old is not None:
        news = set(changed_members(old, tree.states))
        later = [path for path in later if path in news or path not in old]
        return bool(missing or tree.later), [*later, *news.intersection(missing)]
    return bool(missing or tree.later), [*later, *missing]
