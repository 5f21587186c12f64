"""Name what a rollback leaves of the runs that it takes back. Any such line makes it exit with 2."""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.ledger.model import Key
from pyplay.ledger.resources.kinds import kind_of
from pyplay.removal.common.dispositions import describe
from pyplay.removal.execute.reading import read_states
from pyplay.report.shown import join_names

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator, Mapping, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.plan.model.removals import Removal
    from pyplay.recording.controller.net_changes import Goal
    from pyplay.removal.execute.remover import Remover
    from pyplay.removal.rollback.planned import Planned


def remaining_lines(left: Iterable[tuple[Claim, str]], heading: str = "Not rolled back") -> Iterator[str]:
    """Yield a line for each name in `left`, with all hosts whose claims have it."""
    hosts: defaultdict[str, set[str]] = defaultdict(set)
    for claim, name in left:
        hosts[name].add(claim.host if claim.machine in ("", "localhost") else claim.machine)
    return (f"{heading} on {join_names(sorted(own))}: {name}." for name, own in hosts.items())


def named(goal: Goal) -> tuple[Claim, str]:
    """Return the item of `remaining_lines` for the resource of `goal`."""
    return goal.claim, describe(goal.records[-1].entry)


def is_by_product(goal: Goal) -> bool:
    """Whether the resource has only come along with another one, as a new user's home does. It may stay."""
    return goal.state is None and goal.claim.implied and bool(goal.claim.along) and not goal.claim.is_of_member


def unrecorded(goals: Iterable[Goal], emptied: Iterable[Goal], planned: Planned) -> Iterator[tuple[Claim, str]]:
    """Yield the trees in which the runs have changed or deleted files of which the ledger has no record.

    An `emptied` directory does not count if the revision empties it, too.
    """
    lost = (goal for goal in emptied if all(use.resource.after for use in planned.uses.get(goal.key, ())))
    for goal in (*goals, *lost):
        if (goal.state or {}).get("type") != "directory":
            continue
        claim, name = named(goal)
        changed = {each for record in goal.records for each in record.entry.claims[0].watched}
        repeated = (use for use in planned.uses.get(goal.key, ()) if (use.step.arguments or {}).get("recurse"))
        options = {option for use in repeated for option, value in (use.step.arguments or {}).items() if value}
        is_set_again = changed & {"owner", "group", "mode"} <= options if options else False
        if goal.has_lost_contents or (any("recursive" in each for each in goal.undo_data) and not is_set_again):
            yield claim, f"the contents of {name}"


def lost_data(goals: Iterable[Goal], remover: Remover) -> Iterator[tuple[Claim, str]]:
    """Yield the resources with data, such as databases, that the runs have removed. Those return empty."""
    for goal in goals:
        if goal.state is None or goal.key.kind == "path" or not remover.is_declared(goal.claim):
            continue
        removed = (each.entry for each in goal.records if each.entry.attributes is None)
        if any(remover.rule(entry, goal.claim).data for entry in removed):
            claim, name = named(goal)
            yield claim, f"the data of {name}"


def missing_handlers(removals: Iterable[Removal]) -> Iterator[tuple[Claim, str]]:
    """Yield each handler that has loaded a reverted resource, and that the revision lacks."""
    for removal in removals:
        for name in removal.notifications.unnotified if removal.changes else ():
            yield removal.claim, f"what the handler '{name}' loaded, because the revision lacks that handler"


def unmet_settings(remover: Remover, settings: Sequence[Removal]) -> Iterator[tuple[Claim, str]]:
    """Read the files of `settings` after the rollback, and yield those that are not in their former state."""
    states = read_states(remover, {each.key: each.claim for each in settings})
    for each in settings:
        state, former = states.get(each.key), each.former
        if each.key not in states or (former.items() - (state or {}).items() if former else state):
            yield each.claim, f"what the task '{each.claim.shown_name}' changed in {each.entry.label}"


def unmet_goals(
    remover: Remover, goals: Sequence[Goal], planned: Planned, restored: Collection[Key], run: str
) -> Iterator[Goal]:
    """Read the hosts after the rollback `run`, and yield those of `goals` that they do not meet.

    The hosts have confirmed the reverts of the resources in `restored`.
    """
    scopes = {goal.key.scope for goal in goals}
    entries = {key: entry for scope in scopes for key, entry in remover.ledger.entries(scope).items()}
    visible = {goal.key: _reading_claim(goal, entries) for goal in goals if goal.is_visible}
    targets = dict(_declared_targets(visible, entries, planned))
    states = read_states(remover, {target: visible[key] for key, target in targets.items()} | visible)
    created = {goal.key.scope for goal in goals if goal.state is None and goal.key in restored}
    for goal in goals:
        if goal.key not in states:
            is_met = goal.key in restored or (not goal.is_visible and _is_set_again(goal, entries, planned, run))
        elif states[goal.key] is None and goal.key in restored and goal.records[0].previous is None:
            is_met = goal.key.scope in created or goal.state is None  # it has gone with the package that brought it
        else:
            is_met = planned.is_met(goal, states[goal.key])
        is_dangling = goal.key in targets and states.get(targets[goal.key], {}) is None  # as after a clean-up command
        if is_dangling or not is_met:
            yield goal


def _declared_targets(
    keys: Iterable[Key], entries: Mapping[Key, LedgerEntry], planned: Planned
) -> Iterator[tuple[Key, Key]]:
    """Yield each link among `keys` with its target, if the revision makes that."""
    for key in keys:
        link_target = entries[key].link_target if key in entries else None
        if (
            link_target
            and (uses := planned.uses.get(target := Key(key.scope, *link_target)))
            and uses[-1].resource.after
        ):
            yield key, target


def _reading_claim(goal: Goal, entries: Mapping[Key, LedgerEntry]) -> Claim:
    claims = entries[goal.key].claims if goal.key in entries else ()
    return claims[-1] if claims else goal.claim


def _is_set_again(goal: Goal, entries: Mapping[Key, LedgerEntry], planned: Planned, run: str) -> bool:
    """Whether a resource whose state cannot be read has got the arguments again that it had before."""
    earlier, entry = goal.earlier_claim, entries.get(goal.key)
    last, is_archive = goal.records[-1], kind_of(goal.key.kind).saves_nothing
    if is_archive and all(record.is_removal for record in goal.records):
        return True  # a prune removes only its members, which have goals of their own
    if not planned.uses_of(goal) or goal.key in planned.held:
        return False
    if earlier is None or entry is None or goal.key not in planned.uses:
        return True
    # An archive may have got other contents under its old name. Then only unpacking it again restores them.
    has_same_name = not last.is_removal and last.entry.claims[0].arguments == earlier.arguments
    is_unpacked = entry.run == run or not (is_archive and has_same_name)
    return is_unpacked and any(claim.arguments == earlier.arguments for claim in entry.claims)
