"""Decide when each revert of a rollback is made. All are made in their host's own batch.

A resource that the revision manages is restored in the place of its task. Any other revert comes right after the
`pre_tasks`, since a broken drop-in would fail the revision's tasks. Only what is still in use goes at the end.
"""

from __future__ import annotations

import sys
from collections import defaultdict
from typing import TYPE_CHECKING, NamedTuple

from pyplay.language.playbook.addresses import Address
from pyplay.ledger.model import Key
from pyplay.ledger.resources.kinds import kind_of
from pyplay.state.plan.model.removals import Disposition, by_machine
from pyplay.state.recording.worker.holding import at_and_above, file_of
from pyplay.state.removal.common.order import RemovalOrder
from pyplay.state.removal.execute.removal_handlers import read_by_handlers
from pyplay.state.removal.rolling_prune import IN_USE_UNTIL_RESTART

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping, Sequence

    from pyplay.ledger.model import Claim, LedgerEntry
    from pyplay.state.plan.model.removals import Removal
    from pyplay.state.recording.controller.net_changes import Goal
    from pyplay.state.removal.common.batches import Schedule
    from pyplay.state.removal.rollback.revision_plan import RevisionPlan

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
    # The reverts that take the place of a task, by their claimant.
    in_place = {each.claim.claimant: slots[each.key] for each in changing if slots[each.key].task}
    late = read_by_handlers(changing).union(_in_use_through_links(changing, entries, planned))
    for removal in changing:
        if removal.is_implied and removal.claim.claimant in in_place:  # as the dependencies of a package
            slots[removal.key] = in_place[removal.claim.claimant]
        # A file that a handler reads goes last. So does a new user, group or mount, which a service may still use.
        if removal.key in late or (removal.key.kind in IN_USE_UNTIL_RESTART and not removal.former):
            slots[removal.key] = slots[removal.key]._replace(position=LATE, task="")
    for group in by_machine(changing).values():
        _wait_for_later(group, slots)
        _wait_for_parts(group, slots)
    return slots


def _own_slot(claim: Claim, goal: Goal, planned: RevisionPlan, schedule: Schedule) -> Slot:
    """Return the slot of the task that manages the resource of `goal`, or else the start of a play."""
    host = planned.hosts[claim.host]
    positions = (use.position for use in planned.uses_of(goal) if use.host == claim.host)
    position = next(positions, None)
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
    for slot in sorted(by_slot, reverse=True):
        for removal in by_slot[slot]:
            graph.hold_up(removal)
    for removal in removals:
        if (cause := graph.waits_for(removal)) and cause.claim.host == removal.claim.host:
            slots[removal.key] = max(slots[removal.key], slots[cause.key])


def _wait_for_parts(removals: Sequence[Removal], slots: dict[Key, Slot]) -> None:
    """Move each file's slot behind those of its lines that precede it, so that its mode follows its content."""
    of_parts: defaultdict[Key, list[Slot]] = defaultdict(list)
    for key in (removal.key for removal in removals):
        if kind_of(key.kind).is_part:
            of_parts[file_of(key)].append(slots[key])
        else:
            slots[key] = max([slots[key], *of_parts[key]])


def _in_use_through_links(
    removals: Sequence[Removal], entries: Mapping[Key, LedgerEntry], planned: RevisionPlan
) -> Iterator[Key]:
    """Yield what stays in use until one of the revision's links is switched, as a release behind `current` does."""
    deleted = {each.key for each in removals if each.disposition is Disposition.REMOVE}
    in_use: set[Key] = set()  # the links' targets, and the deleted directories around them
    for key in planned.uses.keys() & entries.keys():
        if (link_target := entries[key].link_target) is not None:
            target = Key(key.scope, *link_target)
            in_use.update((target, *deleted.intersection(at_and_above(target))))
    return (key for key in deleted if not in_use.isdisjoint(at_and_above(key)))
