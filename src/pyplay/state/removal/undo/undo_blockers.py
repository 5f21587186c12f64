"""The rules by which an undo keeps a change, instead of reverting it.

A rule gets the removal that would revert one change. It returns the reason to keep the change, which the user reads,
or None if it has no objection. There are three lists of rules, at the end of this file:

    BEFORE_PROBE    what the ledger alone shows
    HOST_ANSWERS    what the host has declined in the probe, the trial in check mode
    AFTER_PROBE     what would do harm, now that it is known what else stays

In each list, the first rule that objects gives the reason. A rule sees what those before it have kept.

The rules read three fields of a removal. `changes` means that the undo would change the host. `returns` means that the
run removed the resource, so the undo restores it. `gone` means that the host has nothing left to revert.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import field
from functools import cached_property

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.shapes import ModuleOptions
from pyplay.ledger.model import Key, LedgerEntry, Ownership
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.dispositions import describe, lost_as_a_whole
from pyplay.state.removal.common.needs import needs_of
from pyplay.state.removal.common.paths import is_within
from pyplay.state.removal.common.undo_data import undo_data_of
lazy from pyplay.ledger.store.sql import Ledger


@dataclass(frozen=True, slots=True, kw_only=True)
class RunFacts:
    """What the rules know about the run that is undone.

    Attributes:
        stacks: For each resource that the run has changed, the stack that has done so.
        pruned: The resources whose last change was made by a prune or destroy, and not by a task.
        named_by_actions: The changed resources that a later action, such as `shell`, names. Each has that action.
        before_command: What the run has changed before a task such as `command` or `shell` has reported a change.
        overwritten: The files and lines that a tree, such as an archive, has overwritten before a task set them again.
            Each has that tree.
        lost_paths: After the probe, by scope, the files and links whose former state is not restored.
        sources: After the probe, the present attributes of the paths from which files in `before_command` were copied.
    """

    ledger: Ledger
    name: str
    stacks: dict[Key, str] = field(default_factory=dict[Key, str])
    pruned: set[Key] = field(default_factory=set[Key])
    named_by_actions: dict[Key, LedgerEntry] = field(default_factory=dict[Key, LedgerEntry])
    before_command: set[Key] = field(default_factory=set[Key])
    overwritten: dict[Key, LedgerEntry] = field(default_factory=dict[Key, LedgerEntry])
    lost_paths: dict[str, set[str]] = field(default_factory=dict[str, set[str]])
    sources: Mapping[Key, Attributes | None] = field(default_factory=dict[Key, "Attributes | None"])

    def arguments_of(self, removal: Removal) -> ModuleOptions:
        """Return the arguments of the task that has made the change."""
        return self.ledger.arguments(removal.claim.arguments) or {}

    def source_of(self, removal: Removal) -> Key | None:
        """If the task of `removal` has copied or linked a path on its host, return that path."""
        arguments: ModuleOptions = self.arguments_of(removal) if removal.key.kind == "path" else {}
        if not (arguments.get("remote_src") or arguments.get("state") == "hard"):
            return None
        return Key(removal.key.scope, "path", posixpath.normpath(str(arguments.get("src"))))


class Undo:
    """The undo of `run`, with its `removals` as the earlier rules have left them."""

    def __init__(self, run: RunFacts, removals: Mapping[Key, Removal]) -> None:
        self.run = run
        self.removals = removals

    @cached_property
    def trees_over_settings(self) -> set[Key]:
        """The trees that have overwritten a setting which the undo would change."""
        changing = (key for key, removal in self.removals.items() if removal.changes)
        return {self.run.overwritten[key].key for key in changing if key in self.run.overwritten}

    @cached_property
    def staying_by_task(self) -> dict[tuple[str, ...], Removal]:
        """For each task or loop item with a change that is not undone, the first such change."""
        changes_by_task: defaultdict[tuple[str, ...], list[Removal]] = defaultdict(list)
        for removal in self.removals.values():
            if not (removal.returns or removal.gone):
                changes_by_task[_task_of(removal)].append(removal)
        staying: dict[tuple[str, ...], Removal] = {}
        for task, changes in changes_by_task.items():
            if first := _first_staying(changes):
                staying[task] = first
        return staying


type Rule = Callable[[Removal, Undo], str | None]


def kept_by(rules: Sequence[Rule], removals: Mapping[Key, Removal], run: RunFacts) -> dict[Key, Removal]:
    """Return those of `removals` to which one of `rules` objects, changed to keep their resources."""
    kept: dict[Key, Removal] = {}
    for rule in rules:
        undo = Undo(run, {**removals, **kept})
        for key, removal in removals.items():
            is_restored_already = removal.returns and removal.gone
            if key in kept or is_restored_already:
                continue
            reason = rule(removal, undo)
            if reason is not None:
                kept[key] = replace(removal, disposition=Disposition.KEEP, reason=reason).with_probe(diff=None)
    return kept


# -- before the probe ------------------------------------------------------------------------------------------------


def changed_by_later_run(removal: Removal, undo: Undo) -> str | None:
    """Undoing this change would lose the later one, too."""
    if removal.entry.run == undo.run.name:
        return None
    return f"run {removal.entry.run} changed this resource later; undo that run first"


def shared_with_other_stack(removal: Removal, undo: Undo) -> str | None:
    """The run has created the resource, but another playbook declares it, too."""
    was_created = removal.entry.ownership is Ownership.OWNED
    others = {claim.stack for claim in removal.entry.claims if claim.present} - {undo.run.stacks[removal.key]}
    if was_created and others:
        return f"the stack {min(others)} also manages it"
    return None


def cannot_be_made_again(removal: Removal, undo: Undo) -> str | None:
    """The run has removed the resource, and a new one would not be the same: a database would be empty."""
    was_removed = removal.returns and removal.entry.attributes is None
    # pyplay's own code restores a saved file (`restore` is True), and `roll_back` installs a package's former version.
    is_saved = removal.rule.restore is True or removal.rule.roll_back
    if not was_removed or is_saved or removal.sealed:  # a `sealed` removal is kept already: it cannot be decrypted
        return None
    if lost := lost_as_a_whole(removal, undo.run.arguments_of(removal)):
        return f"cannot be undone: {lost}"
    # A pruned resource is made again by repeating the call that created it. If a task removed the resource, there is no
    # such call. The former attributes must then describe it in full, as they do for kinds that have `returns_with`.
    can_repeat_its_task = removal.key in undo.run.pruned
    has_all_attributes = removal.rule.restore and kind_of(removal.key.kind).returns_with is not None
    if can_repeat_its_task or has_all_attributes:
        return None
    return f"cannot be undone: {removal.claim.module} does not support restoring it"


def named_by_action(removal: Removal, undo: Undo) -> str | None:
    """A task such as `command: register /etc/app.key` is not undone, so the key that the run has made stays."""
    action = undo.run.named_by_actions.get(removal.key)
    if action and removal.disposition is Disposition.REMOVE:
        return f"the task '{action.claims[0].shown_name}' is not undone, and may need this resource"
    return None


def tree_over_settings(removal: Removal, undo: Undo) -> str | None:
    """`setting_in_overwritten_file` keeps the settings in a new archive's files, so the archive has to stay, too."""
    if removal.changes and removal.key in undo.trees_over_settings:
        return "cannot be undone: overwritten files were not backed up; apply the earlier version"
    return None


def setting_in_overwritten_file(removal: Removal, undo: Undo) -> str | None:
    """Restoring this setting would give it the new release's default, with which the host has never run."""
    tree = undo.run.overwritten.get(removal.key)
    if tree and removal.changes:
        return f"cannot be undone: the task '{tree.claims[0].shown_name}' overwrote the file with the previous value"
    return None


# -- the host's answers, which have their reasons already ------------------------------------------------------------


def content_not_saved(removal: Removal, undo: Undo) -> str | None:
    """A removed file was too large to save. It stays, even if the probe only reported a missing directory."""
    if not removal.returns:
        return None
    undo_data = undo_data_of(undo.run.ledger, removal)
    if undo_data.get("loss") and undo_data.get("content") is False:
        return removal.reason
    return None


def files_not_saved(removal: Removal, _undo: Undo) -> str | None:
    """An archive was unpacked over files, of which pyplay has no copy."""
    is_update = removal.changes and removal.former and not removal.returns
    if is_update and kind_of(removal.key.kind).saves_nothing:
        return removal.reason
    return None


def left_on_host(removal: Removal, _undo: Undo) -> str | None:
    """The host has declined to revert the change, for example because somebody has edited the file since.

    The probe marks that as `FORGET`, which suits a prune. After an undo, the playbook still manages the resource.
    """
    is_on_host = removal.former or not removal.gone
    if removal.disposition is Disposition.FORGET and is_on_host:
        return removal.reason
    return None


# -- after the probe -------------------------------------------------------------------------------------------------


def link_to_broken_release(removal: Removal, undo: Undo) -> str | None:
    """`current` would point back to a release that lacks one of its files."""
    if not removal.changes or removal.returns:
        return None
    target = replace(removal.entry, attributes=removal.former).link_target
    lost = undo.run.lost_paths.get(removal.key.scope, ())
    if target and any(is_within(path, target.identity) for path in lost):
        return "the link's previous target cannot be fully restored"
    return None


def last_copy(removal: Removal, undo: Undo) -> str | None:
    """The run has copied a file on the host, and the original may be lost. The copy is then the only backup."""
    run = undo.run
    key = removal.key
    lost = run.lost_paths.get(key.scope, ())
    precedes_command = key.kind == "path" and key in run.before_command
    if not removal.changes or removal.returns or not (lost or precedes_command):
        return None
    if (source := run.source_of(removal)) is None:
        return None
    is_lost = any(is_within(source.identity, path) or is_within(path, source.identity) for path in lost)
    # A later task such as `shell` may have overwritten the original. If the run has no recorded change of the original,
    # the undo cannot restore it. The copy then stays, unless the original still has the same content.
    content = (run.sources.get(source) or {}).get("content")
    is_intact = content is not None and content == (removal.entry.attributes or {}).get("content")
    is_recorded = source in run.stacks
    if is_lost or (precedes_command and not is_recorded and not is_intact):
        return "this may be the only remaining copy of the source file"
    return None


def rest_of_task(removal: Removal, undo: Undo) -> str | None:
    """Another change of the same task or loop item stays, and undoing only some would mix the old and new versions."""
    if not removal.changes or removal.returns or removal.gone:
        return None
    if staying := undo.staying_by_task.get(_task_of(removal)):
        return f"none of this task's changes are undone, because {describe(staying.entry)} is not undone"
    return None


def _task_of(removal: Removal) -> tuple[str, ...]:
    return removal.key.scope, *removal.claim.claimant, removal.claim.place


def _first_staying(changes: Sequence[Removal]) -> Removal | None:
    """Return the first of one task's `changes` that is not undone, and because of which the others stay, too.

    Data, such as a user's home, does not count. Nor does a directory or file that only contains the others.
    """
    staying = [each for each in changes if not (each.changes or each.rule.data or is_by_product(each))]
    if not staying:
        return None
    containers = {need for each in changes if not each.is_implied for need in needs_of(each.key.id, ())}
    return next((each for each in staying if each.key.id not in containers), None)


def is_by_product(removal: Removal) -> bool:
    """Whether the resource has only come along with another one, as a package's dependency does."""
    return removal.is_implied and any(claim.along for claim in removal.claims)


BEFORE_PROBE: tuple[Rule, ...] = (
    changed_by_later_run,
    shared_with_other_stack,
    cannot_be_made_again,
    named_by_action,
    tree_over_settings,
    setting_in_overwritten_file,
)
HOST_ANSWERS: tuple[Rule, ...] = (content_not_saved, files_not_saved, left_on_host)
AFTER_PROBE: tuple[Rule, ...] = (link_to_broken_release, last_copy, rest_of_task)
