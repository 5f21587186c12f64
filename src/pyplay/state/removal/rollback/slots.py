"""Decide when each revert of a rollback is made. All are made in their host's own batch.

A rollback runs the tasks of an earlier revision. There are three times for a revert:

- If a task of the revision manages the resource, the revert is made just before that task.
- Otherwise it is made `EARLY`, right after the `pre_tasks`. For example, a broken file that the bad release has added
  to `conf.d` must be gone before the revision's tasks restart the service.
- A resource that is still in use is reverted `LATE`, at the end of the play.
"""

from __future__ import annotations

import sys
from collections import defaultdict
from collections.abc import Iterator, Mapping, Sequence
from typing import NamedTuple

from pyplay.language.playbook.addresses import Address
from pyplay.ledger.model import Claim, Key, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
from pyplay.state.plan.model.removals import Disposition, Removal, by_machine
from pyplay.state.recording.worker.api import at_and_above, file_of
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.execute.notified_handlers import read_by_handlers
from pyplay.state.removal.rolling_prune import IN_USE_UNTIL_RESTART
lazy from pyplay.state.recording.api import Goal
lazy from pyplay.state.removal.common.batches import Schedule
lazy from pyplay.state.removal.rollback.revision_plan import RevisionPlan

EARLY, LATE = -1, sys.maxsize


class Slot(NamedTuple):
    """A point in a host's run of the plays. Slots of one host compare by time.

    Attributes:
        number: The number of the play among those of the host.
        position: `EARLY`, `LATE`, or the position of the step before which the revert is made.
        play: The address of the play.
        task: The address of that step, if there is one.
    """

    number: int
    position: int
    play: str = ""
    task: str = ""


def slots_of(
    removals: Sequence[Removal],
    goals: Mapping[Key, Goal],
    entries: Mapping[Key, LedgerEntry],
    planned: RevisionPlan,
    schedule: Schedule,
) -> dict[Key, Slot]:
    """Return the slot of each of `removals` that changes its host. `entries` are those of the ledger."""
    changing = [each for each in removals if each.changes]
    slots = {each.key: _own_slot(each.claim, goals[each.key], planned, schedule) for each in changing}
    # The slots that are just before a task, by the claimant of the reverted resource.
    in_place = {each.claim.claimant: slots[each.key] for each in changing if slots[each.key].task}
    late = read_by_handlers(changing).union(_in_use_through_links(changing, entries, planned))
    for removal in changing:
        if removal.is_implied and removal.claim.claimant in in_place:  # a dependency goes with its package
            slots[removal.key] = in_place[removal.claim.claimant]
        # A service may use a user, group or mount until its restart. Without a `former` state, the revert deletes it.
        may_break_service = removal.key.kind in IN_USE_UNTIL_RESTART and not removal.former
        if removal.key in late or may_break_service:
            slots[removal.key] = slots[removal.key]._replace(position=LATE, task="")
    for group in by_machine(changing).values():
        _wait_for_later(group, slots)
        _wait_for_parts(group, slots)
    return slots


def _own_slot(claim: Claim, goal: Goal, planned: RevisionPlan, schedule: Schedule) -> Slot:
    """Return the slot of the task that manages the resource of `goal`, or else the `EARLY` slot of a play.

    The play is that of the task, or of `claim`. If the host has no such play, its first rolling play is used, or else
    its first play.
    """
    host = planned.hosts[claim.host]
    positions = (use.position for use in planned.uses_of(goal) if use.host == claim.host)
    position = next(positions, None)
    # The resource was managed before the bad release, but no step names it. Its task may be undecided in the plan.
    if position is None and goal.earlier_claim is not None:
        position = planned.undecided_position(claim)
    task = "" if position is None else host.steps[position].address
    own = (play for play in host.plays if Address(task or claim.address).is_inside(play))
    rolling = (play for play in host.plays if schedule.rollout_at(play).is_rolling)
    play = next(iter((*own, *rolling, *host.plays)), "")
    return Slot(host.plays.index(play) if play else 0, EARLY if position is None else position, play, task)


def _wait_for_later(removals: Sequence[Removal], slots: dict[Key, Slot]) -> None:
    """Move each of one machine's `removals` to the slot of the latest one that it has to wait for."""
    by_slot: defaultdict[Slot, list[Removal]] = defaultdict(list)
    for removal in removals:
        by_slot[slots[removal.key]].append(removal)
    graph = RemovalOrder(removals)
    # `waits_for` returns the first removal passed to `hold_up` that blocks the given one. So pass the latest first.
    for slot in sorted(by_slot, reverse=True):
        for removal in by_slot[slot]:
            graph.hold_up(removal)
    for removal in removals:
        if (cause := graph.waits_for(removal)) and cause.claim.host == removal.claim.host:
            slots[removal.key] = max(slots[removal.key], slots[cause.key])


def _wait_for_parts(removals: Sequence[Removal], slots: dict[Key, Slot]) -> None:
    """Revert no file earlier than those of its parts that precede it in `removals`: first content, then mode."""
    of_parts: defaultdict[Key, list[Slot]] = defaultdict(list)
    for key in (removal.key for removal in removals):
        if kind_of(key.kind).is_part:
            of_parts[file_of(key)].append(slots[key])
        else:
            slots[key] = max([slots[key], *of_parts[key]])


def _in_use_through_links(
    removals: Sequence[Removal], entries: Mapping[Key, LedgerEntry], planned: RevisionPlan
) -> Iterator[Key]:
    """Yield the paths to be deleted that are in use until the revision switches one of its links.

    For example, `current` points to `releases/2/app`. Then all of `releases/2` is in use, if that is to be deleted.
    """
    deleted = {each.key for each in removals if each.disposition is Disposition.REMOVE}
    in_use: set[Key] = set()  # the links' targets, and the deleted directories around them
    for key in planned.uses.keys() & entries.keys():
        if (link_target := entries[key].link_target) is not None:
            target = Key(key.scope, *link_target)
            in_use.update((target, *deleted.intersection(at_and_above(target))))
    return (key for key in deleted if not in_use.isdisjoint(at_and_above(key)))
