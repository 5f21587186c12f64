"""Compute an entry's new reading from its old one and from its host's answer. This module does no I/O.

A resource is verified only by a task that has run. So a reading takes from the host only what those tasks manage, and
what the run has reported as its own change. Otherwise, an apply with `--tags` would accept every manual edit.
It also takes what `first_reading` found intact, because any difference in that arose during the apply.

For example, one task manages the content of `app.conf`, and another its mode. If only the first has run, the new
reading has the content that was found, and the old mode. A manual `chmod` then still shows as drift.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Sequence
from typing import NamedTuple

from pyplay.base.source.shapes import is_list
from pyplay.ledger.claims import Report
from pyplay.ledger.drift import groups_of, watched_groups
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.ledger.readings import FILE_ATTRIBUTES, FileState, Manifest, Reading, changed_files, expected_state
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import FILE_CONTENT, Attributes
from pyplay.ledger.writer import file_of
lazy from pyplay.state.inspection.trees import TreeState

_ALL = frozenset({*FILE_ATTRIBUTES, "target"})
_ACCESS = frozenset({"owner", "group", "mode"})


class OwnChanges:
    """What the run has changed on one machine. It is false if that is nothing.

    A task may edit a file of an archive whose own task does not run, as under `--tags` or in another playbook. The
    archive's reading then takes over that one change. All else in it stays as it was, so that no edit by hand is
    accepted unseen.

    Attributes:
        contents: By path, the digest that a file had when a task last reported it.
        removed: The paths that a prune or an undo has removed or restored, in whole or in part.
    """

    def __init__(self) -> None:
        self.contents: dict[str, str] = {}
        self.removed: set[str] = set()
        self._changed: defaultdict[str, set[str]] = defaultdict(set)  # the changed attributes, by path
        self._changed_below: defaultdict[str, set[str]] = defaultdict(set)  # the same for all files below a directory
        self._edited_from: dict[str, str] = {}  # by path: the digest of the content that the first edit has found

    def __bool__(self) -> bool:
        return bool(self._changed or self._changed_below or self._edited_from or self.removed)

    def add(self, report: Report) -> None:
        """Note what a task has reported."""
        resource = report.resource
        kind = report.key.kind
        before = resource.before or {}
        after = resource.after or {}
        if digest := after.get("content" if kind == "path" else FILE_CONTENT):
            self.contents[report.key.id.file] = digest
        if not resource.changes:
            return
        if file := file_of(report):  # the task has edited a part of this file, such as a line
            digest_before, digest_after = resource.edit[0], resource.edit[-1]  # of the whole file
            self._edited_from.setdefault(file.identity, digest_before)
            self.contents[file.identity] = digest_after
        elif kind == "path":
            path = report.key.identity
            self._changed[path].update(name for name in _ALL if before.get(name) != after.get(name))
            if resource.removes_directory:
                self._changed_below[path].update(_ALL)
            elif path + "/" in resource.writes and not resource.listing:
                # A trailing slash in `writes` means all files below the path. A task that writes those without
                # listing them has used `recurse`.
                self._changed_below[path].update(_ACCESS.intersection(report.claim.watched))
        elif kind in ("acl", "patch"):  # these are no paths themselves, but they change the paths in `writes`
            names = {"mode"} if kind == "acl" else {"type", "content"}
            for written in resource.writes:
                self._changed[written.rstrip("/")].update(names)
                if written.endswith("/"):
                    self._changed_below[written.rstrip("/")].update(names)

    def add_written_tree(self, paths: Iterable[str]) -> None:
        """Note that the files at `paths` were rewritten in full."""
        for path in paths:
            self._changed[path].update(_ALL)

    def add_removed(self, path: str) -> None:
        """Note that a prune or an undo has removed or restored the file at `path`, or a part of it."""
        self.removed.add(path)

    def may_concern(self, path: str) -> bool:
        """Whether the file at `path` was changed in any way."""
        return path in self._edited_from or path in self.removed or bool(self.changed_attributes(path, None))

    def has_reported(self, path: str, state: FileState | None) -> bool:
        """Whether a task has reported the content that the file at `path` has in `state`."""
        content = state and state[FILE_ATTRIBUTES.index("content")]
        return bool(content) and self.contents.get(path, "").startswith(str(content))

    def changed_attributes(self, path: str, content: object) -> set[str]:
        """Return which attributes of the file at `path` the run has changed.

        `content` is the digest that the file should have had before the run, or the start of that digest. An edit such
        as `lineinfile` counts as a change of the content only if it has found that digest. Otherwise the file also has
        a manual change, which must remain drift.
        """
        names = set(self._changed.get(path, ()))
        if isinstance(content, str) and content and self._edited_from.get(path, "").startswith(content):
            names.add("content")
        if self._changed_below:
            for directory in _directories_above(path):
                names.update(self._changed_below.get(directory, ()))
        if "type" in names:  # the path was created, deleted, or replaced by another type, such as a link
            return set(_ALL)
        if "target" in names:  # a manifest has a link's target as its content
            names.add("content")
        return names


def _directories_above(path: str) -> Iterator[str]:
    while (parent := posixpath.dirname(path)) != path:
        yield parent
        path = parent


class TreeTasks(NamedTuple):
    """What the tasks of an entry that have run manage below its directory.

    Attributes:
        listings: The `Resource.listing` of each task that has one.
        listed: The names of the attributes, such as `mode`, that they manage of the files in those listings.
        below: The attributes that they set on all that is below the directory, as with `recurse`.
        are_all: Whether all tasks of the entry have run.
    """

    listings: tuple[str, ...] = ()
    listed: frozenset[str] = frozenset()
    below: frozenset[str] = frozenset()
    are_all: bool = False


class Intact(NamedTuple):
    """The `attributes` of a resource, and the `files` of its manifest, that had not drifted when the apply began.

    `is_whole` is true if no attribute had drifted, and `is_missing` if the host lacked the resource or all its files.
    """

    attributes: frozenset[str] = frozenset()
    files: frozenset[str] = frozenset()
    is_whole: bool = False
    is_missing: bool = False


def managed_in_tree(claim: Claim) -> frozenset[str]:
    """Return the attributes that `claim` manages of the files that its task writes into a tree."""
    ignored = claim.lifecycle.get("ignore_changes")
    if not claim.watched:  # the task manages no attribute of the tree itself
        return frozenset()
    return frozenset(FILE_ATTRIBUTES).difference(ignored if is_list(ignored) else ())


def new_state(
    entry: LedgerEntry, found: Attributes | None, ran: Sequence[Claim], own: OwnChanges, intact: Intact
) -> Attributes | None:
    """Return the state to expect of `entry` from now on. None means that the resource is absent.

    `found` is its state on the host, and `ran` has the claims whose tasks have run. The result is the state that was
    expected so far, in which the attributes that this run has verified or changed are taken from `found`.
    """
    expected = expected_state(entry)
    file = entry.key.id.file
    # The attributes to take from the host.
    names = {name for claim in ran for name in claim.watched} | intact.attributes
    # Whether the host's answer also decides if the resource is expected to exist.
    accepts_existence = bool(ran) or intact.is_whole
    if entry.key.kind == "path":
        names |= own.changed_attributes(file, (expected or {}).get("content"))
        # A removal updates the entry's attributes, but not its reading. So renew each attribute of the old reading.
        if file in own.removed:
            names.update(Reading.of(entry).found or ())
        accepts_existence |= "type" in names
    elif kind_of(entry.key.kind).is_part and "content" in own.changed_attributes(file, None):
        # The run has rewritten the whole file that holds this line or block, so accept whatever became of the part.
        names.update(found or ())
        accepts_existence = True
    if expected is None or found is None or entry.attributes is None:
        return found if accepts_existence else expected
    if "type" in names and found.get("type") != expected.get("type"):
        return found
    state = {**expected, **{name: found[name] for name in names & found.keys()}}
    if ran and entry.key.kind == "user" and "groups" in found and "groups" not in names:
        state["groups"] = _groups(entry, expected, found, names)
    if "content" in names and found.get("type") == "file" and "content" not in found:
        state["content"] = None  # the host gave no digest, because the user who read the state may not read the file
    return state


def state_after_failure(entry: LedgerEntry, state: Attributes | None, former: Attributes) -> Attributes | None:
    """Return the state to expect after a failed run, so that what the failure has left behind counts as drift.

    A value in `state` is accepted only if it was already expected. Otherwise the entry's own value is used. If a failed
    call has changed an attribute, the entry has the new value, so the one in `former` is used instead.
    """
    recorded, expected = entry.attributes, expected_state(entry)
    if state is None or recorded is None:
        return state if state in (recorded, expected) else recorded
    confirmed = {name: value for name, value in state.items() if value == (expected or {}).get(name)}
    return {**recorded, **confirmed, **former}


def _groups(entry: LedgerEntry, expected: Attributes, found: Attributes, checked: Collection[str]) -> list[str]:
    """Return the groups to expect of a user: those `found` on the host, except where a skipped task manages them.

    `checked` has the attributes whose tasks have run. `groups` is the whole list, and `groups:adm` one appended group.
    """
    watched = {name for claim in entry.claims for name in claim.watched}
    if "groups" in watched:
        # A skipped task sets the whole list. So accept only the groups that the tasks which ran have appended.
        return sorted(groups_of(expected) | (watched_groups(checked) & groups_of(found)))
    # Accept the groups that were found. A group that a skipped task appends stays expected, even if it is missing.
    unchecked = watched_groups(watched.difference(checked))
    return sorted(groups_of(found) | (groups_of(expected) & unchecked))


def new_manifest(old: Manifest, tree: TreeState, tasks: TreeTasks, own: OwnChanges, intact: Intact) -> Manifest:
    """Return the manifest that follows `old`, now that the host has reported `tree`.

    A file's state is a list in the order of `FILE_ATTRIBUTES`, with None for each attribute that is not managed.
    """
    listed = {path for paths in tree.listed for path in paths}  # the files that the tasks wrote, as from an archive
    below = set(tree.below)
    # Start from scratch if all tasks have run, and either have listed their files or manage no listed files.
    manages_listed_files = bool(tasks.listed)
    if tasks.are_all and (tasks.listings or not manages_listed_files):
        old = {}
    manifest: Manifest = {}
    for path in listed.union(below, old):
        earlier = old.get(path)
        names: set[str] = set()  # the attributes to take from the host
        if earlier is not None:
            names = {name for name, value in zip(FILE_ATTRIBUTES, earlier, strict=True) if value is not None}
            accepts_all = path in intact.files or path in own.removed
            if not accepts_all:  # the file may have drifted, so accept only what this run has changed
                names &= own.changed_attributes(path, earlier[FILE_ATTRIBUTES.index("content")])
        if path in listed:
            names |= tasks.listed
        if path in below:
            names |= tasks.below
        if state := _file_state(earlier, tree, path, names):
            manifest[path] = state
    return manifest


def _file_state(earlier: FileState | None, tree: TreeState, path: str, names: Collection[str]) -> FileState | None:
    """Return the state of a file: the attributes `names` as the host has them, and the others as they were."""
    if not names or path not in tree.states:
        return earlier
    state = tree.states[path]
    if state is None:  # the file is gone
        return None
    kept = earlier or [None] * len(FILE_ATTRIBUTES)
    return [new if name in names else old for name, old, new in zip(FILE_ATTRIBUTES, kept, state, strict=True)]


def altered_files(
    old: Manifest | None, tree: TreeState, tasks: TreeTasks, own: OwnChanges, intact: Intact
) -> tuple[bool, list[str]]:
    """Return whether the run has altered files of a tree after their task, and the paths to show to the user.

    For example, a command edits a file that `unarchive` has just unpacked. That path is shown only once: if the `old`
    manifest already has the file in its new state, an earlier apply has shown it.
    """
    if not tasks.listings:  # no task has listed the files, so compare those that were intact before the apply
        changed = [path for path in changed_files(old or {}, tree.states) if path in intact.files]
        return bool(changed), changed
    listed = [path for paths in tree.listed for path in paths]
    missing = [path for path in listed if path in tree.states and tree.states[path] is None]
    # `tree.later` has the files that have changed since their task listed them, each with the changed attribute.
    is_altered = bool(missing or tree.later)
    # Omit a new owner or mode that a task of this run has set. The plan has shown that, and the thousands of files of a
    # recursive change would hide a real edit.
    later = [path for path, name in tree.later.items() if name == "content" or not own.may_concern(path)]
    if old is None:
        return is_altered, [*later, *missing]
    since_last_apply = set(changed_files(old, tree.states))
    later = [path for path in later if path in since_last_apply or path not in old]
    return is_altered, [*later, *since_last_apply.intersection(missing)]
