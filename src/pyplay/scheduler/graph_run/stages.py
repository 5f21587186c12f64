"""Split a play into stages for the graph strategy.

- A *fence* is a task at which all hosts must synchronize, such as an include, a meta task or a `run_once` task.
- A *unit* is a task, or a whole block that has a `rescue` or `always` section.
- A *stage* is the sequence of units between two fences. It runs as one graph.

Between stages, each host has an ordinary `HostState`. Fences, and the blocks that contain them, therefore run exactly
as under the linear strategy.
"""

from collections.abc import Collection, Iterable, Iterator
from itertools import pairwise
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.language.playbook.model import Block, Role, Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.graph.profiles import Profiles, fence_of, may_return_facts
from pyplay.scheduler.graph.units import Unit, members_of
from pyplay.scheduler.state import HostState, step


def next_stage(
    states: Iterable[HostState], profiles: Profiles, awaited: Collection[Task | None], cuts: Collection[Unit]
) -> list[Unit]:
    """Return the units that the hosts in all `states` run next, or an empty list if the next task is a fence.

    The stage also ends before any task in `awaited`, because other hosts are waiting at that task. It ends before any
    unit in `cuts`, too.
    """
    distinct = {
        (unique.frames, unique.done, unique.used): unique for unique in {id(state): state for state in states}.values()
    }
    units: dict[Unit, None] = {}
    for unit, *others in zip(*(_upcoming_units(state, profiles) for state in distinct.values()), strict=False):
        if unit in units or (units and unit in cuts) or any(other is not unit for other in others):
            break
        if any(task in awaited for task in tasks_of([unit])):
            break
        units[unit] = None
    return list(units)


def units_after_new_facts(units: Iterable[Unit]) -> list[Unit]:
    """Return each unit that directly follows a task that may return facts, such as a third-party module.

    The stage must end before such a unit, because the paths that the unit touches may depend on the new facts.
    """
    return [
        unit
        for before, unit in pairwise(units)
        if any(may_return_facts(task) and not task.depends_on for task in tasks_of([before]))
    ]


def advance_past(state: HostState, units: Iterable[Unit]) -> HostState:
    """Return `state` advanced past `units`. They must be the next units for a host in that state."""
    for unit in units:
        state = step(state)[0]
        if isinstance(unit, Block):
            state = _leave_block(state, unit)
    return state


def _upcoming_units(state: HostState, profiles: Profiles) -> Iterator[Unit]:
    """Yield the units that follow `state`, up to the next fence or the end of the enclosing section or include."""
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
            state = _leave_block(state, block)
        enclosure, role = _enclosure(state), task.role
        if first_enclosure not in (None, enclosure) or profiles[task].fence:
            return
        if role is not None and not role.allow_duplicates and roles.setdefault(role.identity, role) is not role:
            return  # whether a repeated role runs again depends on which of its tasks ran the first time
        first_enclosure = enclosure
        yield block or task


def _has_no_fence(block: Block, profiles: Profiles) -> bool:
    return not any(
        member.ends_role if isinstance(member, Block) else profiles[member].fence for member in members_of([block])
    )


def _leave_block(state: HostState, block: Block) -> HostState:
    return replace(state, frames=state.frames[: [frame.block for frame in state.frames].index(block)])


def _enclosure(state: HostState) -> list[object]:
    """Return the block sections and includes that enclose `state`. They must be the same for all units of a stage.

    During planning, a `rescue` section is appended to its block's tasks as a nested block. That nested block counts as
    an enclosing section, too.
    """
    rescues = {id(frame.block.rescue) for frame in state.frames}
    return [
        (frame.block, frame.phase)
        for frame in state.frames
        if frame.block.guarded or frame.route is not None or id(frame.block.tasks) in rescues
    ]
