"""Correct the recorded former state of a file for an undo, if an earlier task of the run has written a whole tree.

A task that unpacks an archive, clones a repository or sets `recurse` saves nothing about the single files. For example,
it unpacks a new release over `app.conf`, and a `lineinfile` then sets the port again. The ledger has the line that
`lineinfile` has found, but that is only the release's default, and not what the host had before the run.

`without_partly_restored_archives` keeps an undo from reporting a pruned archive as restored while some of its files are
not.
"""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.base.source.prefixes import short_name
from pyplay.ledger.model import ACTION, ChangeRecord, Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kept import stored_undo_data
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, text_digest
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.dispositions import keeps_change
from pyplay.state.removal.common.paths import is_within
lazy from pyplay.ledger.store.sql import Ledger


def without_states_from_clones(ledger: Ledger, changes: Iterable[ChangeRecord]) -> list[ChangeRecord]:
    """Return a run's `changes`, without a former state for the paths that it has cloned and then deleted again.

    If a run clones a repository and deletes its `docs/`, an undo must not restore `docs/`.
    """
    records = list(changes)
    clones = defaultdict[str, dict[str, bool]](dict)  # by scope and path: whether the directory itself is new
    cloned_indexes = defaultdict[str, list[int]](list)  # by scope: where `records` has the changes to cloned paths
    for index, record in enumerate(records):
        scope, kind, path = record.entry.key
        if kind == "checkout" and record.before is None:
            former_directory = stored_undo_data(ledger, record.kept).get("directory")
            # The undo data has "used" if the directory held files before the clone, and nothing if it did not exist.
            if former_directory != "used":
                clones[scope][path] = former_directory is None
        elif kind == "path":
            is_made_for_clone = clones[scope].get(path)  # the checkout's own directory, if it did not exist before
            if is_made_for_clone or any(path.startswith(top + "/") for top in clones[scope]):
                cloned_indexes[scope].append(index)
            if record.change is Change.REMOVE and (record.before or {}).get("type") == "directory":
                for earlier in cloned_indexes[scope]:
                    records[earlier] = _gone_with(records[earlier], path)
    return records


def _gone_with(record: ChangeRecord, directory: str) -> ChangeRecord:
    """If the path of `record` is in the deleted `directory`, return it as absent both before and after the run."""
    if not is_within(record.entry.key.identity, directory):
        return record
    return replace(record, before=None, kept="", entry=replace(record.entry, attributes=None))


def overwritten_settings(ledger: Ledger, changes: Iterable[ChangeRecord]) -> list[tuple[Key, LedgerEntry]]:
    """Return the resources that a run has overwritten with a tree and then set again, each with that tree.

    Reverting the second change would leave the default settings of the new archive, with which the host has never run.
    If a tree has overwritten one setting, all settings in its files are returned, including the new ones.
    """
    trees = defaultdict[str, list["ChangeRecord"]](list)  # by scope
    settings: list[tuple[Key, LedgerEntry]] = []
    have_overwritten: set[Key] = set()  # the trees
    for record in changes:
        key = record.entry.key
        if _may_be_setting(record):
            for tree in trees[key.scope]:
                if _has_written(ledger, tree, record.entry):
                    settings.append((key, tree.entry))
                    # The task found another state than the ledger had, so the tree has just overwritten it.
                    if _was_not_as_recorded(record):
                        have_overwritten.add(tree.entry.key)
        if record.change is Change.UPDATE and not record.is_removal and _saves_no_files(ledger, record):
            trees[key.scope].append(record)
    return [(key, tree) for key, tree in settings if tree.key in have_overwritten]


def _may_be_setting(record: ChangeRecord) -> bool:
    """Whether `record` may be a setting in a tree's file: a task has named the resource, and it is no new path."""
    if record.is_removal or record.entry.key.kind == ACTION or record.entry.claims[0].implied:
        return False
    is_new_path = record.entry.key.kind == "path" and record.before is None and record.previous is None
    return not is_new_path


def _has_written(ledger: Ledger, tree: ChangeRecord, entry: LedgerEntry) -> bool:
    """Whether `tree` has written the file of `entry`.

    The tree's undo data may list the overwritten files, each as the first 12 digits of the digest of its path.
    Without that list, any file in the tree's directory counts, apart from those that another task has created.
    """
    file = entry.key.id.file
    if (entry.attributes or {}).get("type") == "directory":  # a tree also sets owner and mode of existing directories
        return is_within(file, tree.entry.key.id.file)
    if overwritten := stored_undo_data(ledger, tree.kept).get("overwritten"):
        return text_digest(file)[:12] in str(overwritten)
    is_added = entry.key.kind == "path" and entry.ownership is Ownership.OWNED
    return is_within(file, tree.entry.key.id.file) and not is_added


def _was_not_as_recorded(record: ChangeRecord) -> bool:
    """Whether the task of `record` has found its resource in another state than the ledger had for it."""
    if record.previous is None:
        return False
    recorded = record.previous.attributes
    found = record.before
    if recorded is None or found is None:
        return recorded is not found
    return any(recorded.get(name, value) != value for name, value in found.items())


def _saves_no_files(ledger: Ledger, update: ChangeRecord) -> bool:
    """Whether `update` has overwritten files without saving their former content.

    That is so for a checkout that had local modifications, for an archive, and for a `copy` of a whole directory.
    """
    was_modified = update.entry.key.kind == "checkout" and bool((update.before or {}).get("modified"))
    return was_modified or kind_of(update.entry.key.kind).saves_nothing or _is_recursive(ledger, update, "copy")


def _is_recursive(ledger: Ledger, record: ChangeRecord, module: str) -> bool:
    """Whether `module` has changed a directory together with what it holds."""
    if (record.before or {}).get("type") != "directory" or short_name(record.entry.claims[0].module) != module:
        return False
    return "recursive" in stored_undo_data(ledger, record.kept)


def without_partly_restored_archives(removals: Sequence[Removal]) -> Iterator[Removal]:
    """Yield `removals`. If some files of a pruned archive are not restored, restore only the archive's ledger entry.

    An undo unpacks nothing. It restores the files that the prune has deleted, but not those of the old release
    which the new one has overwritten.
    """
    kept = list(filter(keeps_change, removals))
    newer_trees = [each.key for each in kept if kind_of(each.key.kind).is_tree]  # the trees that the undo leaves
    # `returns` marks a deleted resource that the undo should recreate. If its removal is kept, it stays deleted.
    tasks_with_lost_files = {each.claim.claimant for each in kept if each.returns}

    def is_restored(archive: Removal) -> bool:
        top = archive.key.id.file
        others = (tree.id.file for tree in newer_trees if tree.scope == archive.key.scope)
        is_overwritten = any(is_within(top, other) or is_within(other, top) for other in others)
        return not is_overwritten and archive.claim.claimant not in tasks_with_lost_files

    for removal in removals:
        recreates_archive = removal.key.kind == "archive" and removal.returns and removal.changes
        if recreates_archive and not is_restored(removal):
            yield replace(removal, disposition=Disposition.RELEASE, gone=True)
        else:
            yield removal


def with_states_before_recurse(ledger: Ledger, changes: Iterable[ChangeRecord]) -> Iterator[ChangeRecord]:
    """Yield a run's `changes`, with a corrected former state for the paths below a `file` task with `recurse`.

    For example, `recurse` gives all of `/srv/app` to `www`, and a later task edits `/srv/app/conf`. That task reports
    `www` as the former owner. The real one is in `record.previous`, the file's ledger entry from before the run.
    """
    trees = defaultdict[str, list["LedgerEntry"]](list)  # by scope
    for record in changes:
        scope, kind, path = record.entry.key
        recorded = record.previous.attributes if record.previous and kind == "path" else None
        above = (tree for tree in trees[scope] if is_within(path, tree.key.identity))
        names = {name for tree in above for name in tree.claims[0].watched} & {"owner", "group", "mode"}
        if names and recorded and record.before:
            former = {name: recorded[name] for name in names.intersection(recorded, record.before)}
            yield replace(record, before={**record.before, **former})
        else:
            yield record
        if _is_recursive(ledger, record, "file"):
            trees[scope].append(record.entry)
