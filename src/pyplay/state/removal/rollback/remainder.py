"""List the changes that a rollback has not reverted, with the reasons.

Each is a `Leftover`, and makes the rollback fail unless it is a harmless by-product, such as a backup file.

A `Goal` describes one resource that the release changed. Its `state` has the attributes to restore, or is None if the
resource did not exist before. `planned` is the plan of the earlier revision, and `planned.uses` has the steps of that
plan by the resource that they manage.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence
from typing import NamedTuple

from pyplay.base.source.booleans import read_boolean
from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes
from pyplay.report.shown import join_names
from pyplay.state.plan.model.removals import Removal
from pyplay.state.removal.common.dispositions import describe
from pyplay.state.removal.common.retention import stable_task_of
from pyplay.state.removal.execute.reading import read_states
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.recording.api import Goal
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.state.removal.rollback.revision_plan import RevisionPlan

_MAX_LISTED = 20


class Leftover(NamedTuple):
    """Something that the task of `claim` leaves after a rollback. A by-product does not fail the rollback."""

    claim: Claim
    name: str
    reason: str
    is_by_product: bool = False


def remaining_lines(left: Iterable[Leftover]) -> list[str]:
    """Return a line for each item of `left`, with all hosts that have it."""
    hosts: defaultdict[tuple[str, str], set[str]] = defaultdict(set)
    for claim, name, reason, is_by_product in left:
        heading = "Left" if is_by_product else "Not rolled back"
        host = claim.host if claim.machine in ("", "localhost") else claim.machine
        hosts[heading, f"{name}, because {reason}"].add(host)
    return [f"{heading} on {join_names(sorted(own))}: {text}." for (heading, text), own in hosts.items()]


def leftover_of(goal: Goal, reason: str) -> Leftover:
    """Return the item for the resource of `goal`. A by-product came with another resource, as a user's home does."""
    came_along = goal.claim.implied and bool(goal.claim.along) and not goal.claim.is_of_member
    is_by_product = goal.state is None and came_along
    return Leftover(goal.claim, _name_of(goal), reason, is_by_product)


def _name_of(goal: Goal) -> str:
    return describe(goal.records[-1].entry)


def unrecorded(goals: Iterable[Goal], emptied: Iterable[Goal], planned: RevisionPlan) -> Iterator[Leftover]:
    """Yield the directories whose files the reverted runs have changed or deleted without a record of each file.

    An `emptied` directory was deleted and created again. It does not count if the revision deletes it, too.
    """

    def is_removed_by_revision(goal: Goal) -> bool:
        return not all(use.resource.after for use in planned.uses.get(goal.key, ()))

    lost = (goal for goal in emptied if not is_removed_by_revision(goal))
    for goal in (*goals, *lost):
        if (goal.state or {}).get("type") != "directory":
            continue
        if goal.has_lost_contents or _keeps_recursive_change(goal, planned):
            yield Leftover(goal.claim, f"the contents of {_name_of(goal)}", "their earlier state was not recorded")


def _keeps_recursive_change(goal: Goal, planned: RevisionPlan) -> bool:
    """Whether a task with `recurse` changed owners or modes, and the revision does not recursively reset them all."""
    if not any("recursive" in each for each in goal.undo_data):  # this key marks a change below the directory
        return False
    changed = {each for record in goal.records for each in record.entry.claims[0].watched}
    repeated = (use for use in planned.uses.get(goal.key, ()) if (use.step.arguments or {}).get("recurse"))
    options = {option for use in repeated for option, value in (use.step.arguments or {}).items() if value}
    return not (options and options.issuperset(changed & {"owner", "group", "mode"}))


def _is_missing(key: Key, states: Mapping[Key, Attributes | None]) -> bool:
    """Whether the resource was read and does not exist. One that could not be read is not in `states`."""
    return key in states and states[key] is None


def lost_data(goals: Iterable[Goal], remover: Remover) -> Iterator[Leftover]:
    """Yield the resources with data, such as databases, that the runs have removed. They are recreated empty."""
    for goal in goals:
        if goal.state is None or goal.key.kind == "path" or not remover.rules.declaration(goal.claim):
            continue
        removed = (each.entry for each in goal.records if each.entry.attributes is None)
        if any(remover.rules.rule(entry, goal.claim).data for entry in removed):
            yield Leftover(goal.claim, f"the data of {_name_of(goal)}", "the release deleted it")


def missing_handlers(removals: Iterable[Removal]) -> Iterator[Leftover]:
    """Yield each handler that a reverted resource should notify, but that the revision lacks."""
    for removal in (each for each in removals if each.changes):
        for name in removal.notifications.unnotified:
            yield Leftover(removal.claim, f"what the handler '{name}' loaded", "the revision lacks that handler")


def unmet_settings(remover: Remover, settings: Sequence[Removal]) -> Iterator[Leftover]:
    """Read the files that third-party modules have changed, and yield those that were not restored.

    Each of `settings` describes one such file, with the `former` state that the revision's task should give it.
    """
    states = read_states(remover, {each.key: each.claim for each in settings})
    for each in settings:
        state, former = states.get(each.key), each.former
        # Without a `former` state, the file is restored only if it no longer exists.
        differs = former.items() - (state or {}).items() if former else state
        if each.key not in states or differs:
            name = f"what the task '{each.claim.shown_name}' changed in {each.entry.label}"
            yield Leftover(each.claim, name, "the revision's task did not restore that file")


def created_files(
    remover: Remover, records: Sequence[ChangeRecord], rollbacks: Collection[str], known: Collection[Key]
) -> Iterator[Leftover]:
    """Read the files that commands and third-party modules have created, and yield those that remain.

    `records` has the changes of the release and of its rollbacks, whose run names are in `rollbacks`. The files in
    `known` are omitted, because they are reported elsewhere.

    A file is a by-product if the revision writes it as well, or if its task creates new files in every run, as
    `ufw reset` does with its backups.
    """
    first: dict[Key, ChangeRecord] = {}
    for record in records:
        first.setdefault(record.entry.key, record)
    # A record has an `observation` if its file is no resource, but changed while a command or such a module ran.
    created = {key: record.entry for key, record in first.items() if record.observation and record.before is None}
    scopes = {key.scope for key in created}
    managed = {key for scope in scopes for key, entry in remover.ledger.entries(scope).items() if entry.claims}
    claims = {key: entry.claims[0] for key, entry in created.items() if key not in known and key not in managed}
    states = read_states(remover, claims)
    remaining = {key for key in claims if not _is_missing(key, states)}

    of_rollbacks = [record for record in records if record.observation and record.entry.run in rollbacks]
    rewritten = {record.entry.key for record in of_rollbacks}
    creating_tasks = {stable_task_of(record.entry.claims[0]) for record in of_rollbacks if record.before is None}
    groups: defaultdict[tuple[str, str, bool], list[Key]] = defaultdict(list)
    for key in sorted(remaining):
        if key._replace(identity=posixpath.dirname(key.identity)) not in remaining:  # a directory stands for its files
            is_by_product = key in rewritten or stable_task_of(claims[key]) in creating_tasks
            groups[key.scope, claims[key].shown_name, is_by_product].append(key)
    for (_, task, is_by_product), keys in groups.items():
        names = join_names([created[key].label for key in keys], _MAX_LISTED)
        yield Leftover(claims[keys[0]], names, f"no rollback deletes what the task '{task}' created", is_by_product)


def backups(goals: Iterable[Goal], ledger: Ledger) -> Iterator[Leftover]:
    """Yield the copies that tasks with `backup: true` have made of the files of `goals`."""
    for goal in goals:
        entry = goal.records[-1].entry
        arguments = ledger.arguments(entry.claims[0].arguments) or {}
        has_old_text = kind_of(goal.key.kind).is_part or "content" in goal.altered
        if has_old_text and goal.key.id.file.startswith("/") and read_boolean(arguments.get("backup")):
            name = describe(entry) if entry.is_hidden else goal.key.id.file
            yield Leftover(goal.claim, f"the backups of {name}", "its task has `backup: true`", is_by_product=True)


def unmet_goals(
    remover: Remover, goals: Sequence[Goal], planned: RevisionPlan, restored: Collection[Key], run: str
) -> Iterator[tuple[Goal, str]]:
    """Read the hosts after the rollback `run`, and yield those of `goals` that they do not meet, each with a reason.

    The hosts have confirmed the reverts of the resources in `restored`. Only a goal that `is_visible` is read, since
    the attributes of the others, such as a database password, would not show the change.
    """
    scopes = {goal.key.scope for goal in goals}
    entries = {key: entry for scope in scopes for key, entry in remover.ledger.entries(scope).items()}
    visible = {goal.key: _reading_claim(goal, entries) for goal in goals if goal.is_visible}
    targets = dict(_declared_targets(visible, entries, planned))
    states = read_states(remover, {target: visible[key] for key, target in targets.items()} | visible)
    scopes_with_removals = {goal.key.scope for goal in goals if goal.state is None and goal.key in restored}
    for goal in goals:
        if goal.key not in states:  # the goal is not visible, or reading it failed
            is_met = goal.key in restored or (not goal.is_visible and _is_set_again(goal, entries, planned, run))
        elif states[goal.key] is None and goal.key in restored and goal.records[0].previous is None:
            # The resource is missing after its revert, and had no ledger entry before the release. It may have belonged
            # to a package that the rollback removed, so accept this if the rollback removed anything in that scope.
            is_met = goal.key.scope in scopes_with_removals or goal.state is None
        else:
            is_met = planned.is_met(goal, states[goal.key])
        if not is_met:
            yield goal, _difference(goal, states)
        # The link is right, but the target that the revision makes is gone, as after a clean-up command.
        elif goal.key in targets and _is_missing(targets[goal.key], states):
            yield goal, "its target is missing"


def _difference(goal: Goal, states: Mapping[Key, Attributes | None]) -> str:
    """Return how the resource differs from its unmet `goal`."""
    if goal.key not in states:
        return "it could not be read" if goal.is_visible else "no task of the revision restored it"
    actual, recorded = states[goal.key], goal.state
    if actual is None or recorded is None:
        return "it is missing" if actual is None else "it still exists"
    names = sorted(name for name in goal.altered if actual.get(name, recorded[name]) != recorded[name])
    return f"it differs from the recorded state in {join_names(names)}"


def _declared_targets(
    keys: Iterable[Key], entries: Mapping[Key, LedgerEntry], planned: RevisionPlan
) -> Iterator[tuple[Key, Key]]:
    """Yield each link among `keys` with its target, if a task of the revision declares that target present."""
    for key in keys:
        link_target = entries[key].link_target if key in entries else None
        if not link_target:
            continue
        target = Key(key.scope, *link_target)
        uses = planned.uses.get(target)
        if uses and uses[-1].resource.after:
            yield key, target


def _reading_claim(goal: Goal, entries: Mapping[Key, LedgerEntry]) -> Claim:
    """Return the claim over whose route the resource of `goal` is read."""
    claims = entries[goal.key].claims if goal.key in entries else ()
    return claims[-1] if claims else goal.claim


def _is_set_again(goal: Goal, entries: Mapping[Key, LedgerEntry], planned: RevisionPlan, run: str) -> bool:
    """Whether a resource whose state cannot be read was applied again with its earlier arguments."""
    earlier, entry = goal.earlier_claim, entries.get(goal.key)
    last = goal.records[-1]
    is_archive = kind_of(goal.key.kind).saves_nothing  # or a synchronized tree; neither has undo data of its own
    if is_archive and all(record.is_removal for record in goal.records):
        return True  # a prune removes only its members, which have goals of their own
    if not planned.uses_of(goal) or goal.key in planned.held:
        return False
    # A task of the revision has run, and there are no arguments to compare, so assume that it has succeeded.
    if earlier is None or entry is None or goal.key not in planned.uses:
        return True
    # An archive may have got other contents under its old name. Then only unpacking it again restores them.
    has_same_name = not last.is_removal and last.entry.claims[0].arguments == earlier.arguments
    if is_archive and has_same_name and entry.run != run:
        return False
    return any(claim.arguments == earlier.arguments for claim in entry.claims)
