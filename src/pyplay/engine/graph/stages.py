"""Stages: the units from one fence to the next, which are walked as one graph.

Between stages, hosts have a `HostState` as under linear. So fences, and blocks around them, need no rules of their own.
"""

from __future__ import annotations

from itertools import pairwise
from typing import TYPE_CHECKING, Any

from pyplay.engine.state import HostState, step
from pyplay.graph.profiles import Profiles, fence_of, may_return_facts
from pyplay.graph.units import Unit, members_of, tasks_of
from pyplay.playbook.model import Block, Role, Task
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator


def next_stage(
    states: Iterable[HostState], profiles: Profiles, awaited: Collection[Task | None], cuts: Collection[Unit]
) -> list[Unit]:
    """Return the units that come next for all `states`; empty at a fence.

    The stage ends before an `awaited` task, at which other hosts are waiting, and before any unit in `cuts`.
    """
    distinct = {(each.frames, each.done, each.used): each for each in {id(one): one for one in states}.values()}
    units: dict[Unit, None] = {}
    for unit, *others in zip(*(_upcoming(state, profiles) for state in distinct.values()), strict=False):
        if unit in units or (units and unit in cuts) or any(other is not unit for other in others):
            break
        if any(task in awaited for task in tasks_of([unit])):
            break
        units[unit] = None
    return list(units)


def behind_new_facts(units: Iterable[Unit]) -> list[Unit]:
    """Return the units after a barrier that may return facts. Their paths are known only once it has run."""
    return [
        unit
        for before, unit in pairwise(units)
        if any(may_return_facts(task) and not task.depends_on for task in tasks_of([before]))
    ]


def behind(state: HostState, units: Iterable[Unit]) -> HostState:
    """Return `state` advanced past `units`, which must be its next ones."""
    for unit in units:
        state = step(state)[0]
        if isinstance(unit, Block):
            state = _outside(state, unit)
    return state


def _upcoming(state: HostState, profiles: Profiles) -> Iterator[Unit]:
    roles: dict[Any, Role] = {}
    first_enclosure: list[object] | None = None
    while True:
        entered = {frame.block for frame in state.frames}
        state, task = step(state)
        if task is None or state.in_handlers or fence_of(task):
            return
        blocks = (frame.block for frame in state.frames if frame.block.guarded and frame.block not in entered)
        block = next((block for block in blocks if _has_no_fence(block, profiles)), None)
        if block is not None:
            state = _outside(state, block)
        enclosure, role = _enclosure(state), task.role
        if first_enclosure not in (None, enclosure) or profiles[task].fence:
            return
        if role is not None and not role.allow_duplicates and roles.setdefault(role.identity, role) is not role:
            return  # whether it runs again depends on which of its tasks ran the first time
        first_enclosure = enclosure
        yield block or task


def _has_no_fence(block: Block, profiles: Profiles) -> bool:
    return not any(each.ends_role if isinstance(each, Block) else profiles[each].fence for each in members_of([block]))


def _outside(state: HostState, block: Block) -> HostState:
    return replace(state, frames=state.frames[: [frame.block for frame in state.frames].index(block)])


def _enclosure(state: HostState) -> list[object]:
    """Return the sections and includes around a unit. A plan walks a `rescue` as the last block of the tasks."""
    rescues = {id(frame.block.rescue) for frame in state.frames}
    return [
        (frame.block, frame.phase)
        for frame in state.frames
        if frame.block.guarded or frame.route is not None or id(frame.block.tasks) in rescues
    ]
