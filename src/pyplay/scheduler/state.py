"""A host's position in a play as a frozen value, and its pure transition functions.

A state is a stack of frames, outermost first. A frame records a block, the section of it that the host is in, and the
item (task or nested block) that comes next. Entering a block, including a file and flushing handlers each push a frame.
When that frame ends, the host resumes the frame below. An empty stack is COMPLETE.

    TASKS ──end──────────────▶ ALWAYS ──end──▶ leave the block (a pending failure propagates outwards)
      │ failure, has rescue       ▲
      ├──────────▶ RESCUE ──end───┤  (the failure is cleared)
      │              │ failure    │
      └──────────────┴────────────┘  (the failure is pending until always has run)
    HANDLERS: one pass over the play's handlers, running the pending ones; a failure propagates to the frame below.

This module runs no tasks and does not refer to hosts by name. Hosts with equal states run the same tasks next, so the
next task of 10,000 hosts can usually be computed once.
"""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from enum import IntEnum
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.language.playbook.model import Block, Role, Task

Position = tuple[int, ...]
"""A task's position in the play. Positions sort in written order, with included tasks after their include."""


class Phase(IntEnum):
    """The kind of section that a host is running, in the order of a block's sections."""

    TASKS = 0
    RESCUE = 1
    ALWAYS = 2
    HANDLERS = 3
    COMPLETE = 4


@dataclass(frozen=True, slots=True)
class Frame:
    """A position in one section of a block.

    Attributes:
        index: The number of items entered so far.
        failed: Whether a failure is pending. It propagates outwards when this section ends.
        route: The indexes of the items to visit, or None to visit all. A route is needed when hosts chose different
            files in one include, because all those files become items of one block.
    """

    block: Block
    phase: Phase = Phase.TASKS
    index: int = 0
    failed: bool = False
    route: tuple[int, ...] | None = None

    @property
    def items(self) -> Sequence[Task | Block]:
        """The items of the section, whether they are visited or not."""
        if self.phase is Phase.RESCUE:
            return self.block.rescue
        if self.phase is Phase.ALWAYS:
            return self.block.always
        return self.block.tasks

    @property
    def place(self) -> int:
        """The 1-based number of the last entered item, or 0 before the first.

        Items outside `route` are counted, too.
        """
        if self.route is None or not self.index:
            return self.index
        return self.route[self.index - 1] + 1

    def next_item(self) -> Task | Block | None:
        """Return the item that comes next, None at the end of the section."""
        items, number = self.items, self.index
        if self.route is not None:
            if number >= len(self.route):
                return None
            number = self.route[number]
        return items[number] if number < len(items) else None


@dataclass(frozen=True, slots=True)
class HostState:
    """The position of one host in a play.

    Attributes:
        pending_handlers: The handlers that were notified but have not run.
        used: The identities of the roles that ran a task.
        done: The identities of the completed roles, whose later uses are skipped.
        failed: Whether a failure has ended the play for this host.
    """

    frames: tuple[Frame, ...] = ()
    pending_handlers: frozenset[Task] = frozenset()
    used: frozenset[Any] = frozenset()
    done: frozenset[Any] = frozenset()
    failed: bool = False

    @property
    def phase(self) -> Phase:
        """The phase of the innermost frame."""
        return self.frames[-1].phase if self.frames else Phase.COMPLETE

    @property
    def in_handlers(self) -> bool:
        """Whether a flush of handlers is under way, at whatever depth."""
        return Phase.HANDLERS in [frame.phase for frame in self.frames]

    @property
    def guarded(self) -> bool:
        """Whether a failure at this point would be rescued, possibly after the `always` sections of inner blocks."""
        return any(frame.phase is Phase.TASKS and frame.block.rescue for frame in self.frames)

    @property
    def is_retried(self) -> bool:
        """Whether a failure at this point would lead to another attempt of a block, and not to a `rescue`."""
        guards = [frame.block for frame in self.frames if frame.phase is Phase.TASKS and frame.block.rescue]
        return bool(guards) and guards[-1].is_retried

    @property
    def position(self) -> Position:
        """The position of the task that was entered last."""
        numbers: list[int] = []
        for frame in self.frames:
            numbers += (frame.phase, frame.place)
        return tuple(numbers)


def begin(blocks: Iterable[Block]) -> HostState:
    """Return the state of a host before the first task of `blocks`."""
    return HostState((Frame(Block(tasks=list(blocks))),))


def step(state: HostState) -> tuple[HostState, Task | None]:
    """Return the state after dispatching the next task, and that task. At the end of the play, the task is None."""
    frames, done = list(state.frames), state.done
    while frames:
        top = frames[-1]
        item = top.next_item()
        if item is None:
            frames.pop()
            outcome = _next_section(top)
            if outcome is not None:
                frames.append(outcome)
            elif top.failed:
                frames = list(_unwind(frames))
                if not frames:
                    return HostState((), state.pending_handlers, state.used, done, failed=True), None
            done = _completed_roles(top, state.used, done)
            continue
        frames[-1] = Frame(top.block, top.phase, top.index + 1, top.failed, top.route)
        if isinstance(item, Block):
            frames.append(Frame(item))
        elif _should_run(item, frames, state.pending_handlers, done):
            return HostState(tuple(frames), state.pending_handlers, state.used, done, state.failed), item
    return HostState((), state.pending_handlers, state.used, done, state.failed), None


def _should_run(task: Task, frames: Sequence[Frame], pending_handlers: Collection[Task], done: Collection[Any]) -> bool:
    """Whether a host at `frames` runs `task`, given its pending handlers and completed roles.

    Handlers run even if their role has completed.
    """
    if frames[-1].phase is Phase.HANDLERS:
        return task in pending_handlers
    role = task.role
    if role is None or role.allow_duplicates or role.identity not in done:
        return True
    return any(frame.phase is Phase.HANDLERS for frame in frames)


def _next_section(frame: Frame) -> Frame | None:
    """Return the next frame after a section ends without a new failure, or None to resume the outer frame."""
    if frame.phase in (Phase.TASKS, Phase.RESCUE) and frame.block.always:
        return Frame(frame.block, Phase.ALWAYS)
    return None


def _completed_roles(frame: Frame, used: Collection[Any], done: frozenset[Any]) -> frozenset[Any]:
    """Return the completed roles after `frame` has ended.

    Leaving the last block of a role completes the role, provided that at least one of its tasks ran.
    """
    block = frame.block
    if not block.ends_role or block.role is None or frame.failed or frame.phase is Phase.HANDLERS:
        return done
    if frame.phase is not Phase.ALWAYS and block.always:
        return done
    return done | {block.role.identity} if block.role.identity in used else done


def _unwind(frames: Sequence[Frame]) -> Sequence[Frame]:
    """Return the frames after a failure. They end at the nearest rescue or always; without one, they are empty."""
    for depth in range(len(frames) - 1, -1, -1):
        frame = frames[depth]
        if frame.phase is Phase.TASKS and frame.block.rescue:
            return [*frames[:depth], Frame(frame.block, Phase.RESCUE)]
        if frame.phase in (Phase.TASKS, Phase.RESCUE) and frame.block.always:
            return [*frames[:depth], Frame(frame.block, Phase.ALWAYS, failed=True)]
    return ()


def fail(state: HostState) -> HostState:
    """Return the state of a host whose task has failed.

    The host moves to the nearest rescue or always section. If there is none, its state is COMPLETE and failed.
    """
    frames = tuple(_unwind(state.frames))
    return replace(state, frames=frames, failed=not frames)


def give_up(state: HostState) -> HostState:
    """Return `state` without the attempts that a failure would lead to."""
    frames = (
        replace(frame, block=Block(tasks=frame.block.tasks))
        if frame.phase is Phase.TASKS and frame.block.is_retried
        else frame
        for frame in state.frames
    )
    return replace(state, frames=tuple(frames))


def without_rescues(state: HostState) -> HostState:
    """Return `state` without the `rescue` sections and further attempts that a failure would lead to."""
    frames = (
        replace(frame, block=replace(frame.block, rescue=[])) if frame.phase is Phase.TASKS else frame
        for frame in give_up(state).frames
    )
    return replace(state, frames=tuple(frames))


def end_loop(state: HostState) -> HostState:
    """Return the state after the innermost include, with all its remaining items."""
    depth = max(number for number, frame in enumerate(state.frames) if frame.route is not None)
    return replace(state, frames=state.frames[:depth])


def finish(state: HostState) -> HostState:
    """Return the state of a host that ends early (end_host, end_batch, end_play).

    A host that leaves an `always` with a pending failure has failed, unless an outer rescue would have handled it.
    Source: observed in ansible-core 2.21.
    """
    return replace(state, frames=(), failed=_has_unrescued_failure(state.frames))


def _has_unrescued_failure(frames: Iterable[Frame]) -> bool:
    """Whether any of `frames` has a pending failure that no enclosing rescue would handle."""
    guarded = unrescued = False
    for frame in frames:
        unrescued = unrescued or (frame.failed and not guarded)
        guarded = guarded or (frame.phase is Phase.TASKS and bool(frame.block.rescue) and not frame.block.is_retried)
    return unrescued


def abort(state: HostState) -> HostState:
    """Return the state of a host that fails, bypassing rescue and always (max_fail_percentage)."""
    return replace(state, frames=(), failed=True)


def clear_failures(state: HostState) -> HostState:
    """Return `state` with pending failures cleared, so that the host continues after its `always`."""
    if not any(frame.failed for frame in state.frames):
        return state
    return replace(state, frames=tuple(replace(frame, failed=False) for frame in state.frames))


def insert(state: HostState, block: Block, route: tuple[int, ...] | None = None) -> HostState:
    """Return the state in which `block` runs next. If `route` is given, only the items at those indexes run."""
    return replace(state, frames=(*state.frames, Frame(block, route=route)))


def flush(state: HostState, handlers: Block) -> HostState:
    """Return the state in which the host runs its pending `handlers` and then resumes.

    A flush requested by a handler has no effect, because one is already in progress.
    """
    if not state.pending_handlers or state.in_handlers:
        return state
    return replace(state, frames=(*state.frames, Frame(handlers, Phase.HANDLERS)))


def notify(state: HostState, handlers: Iterable[Task]) -> HostState:
    """Return `state` with `handlers` added to the pending ones."""
    pending_handlers = state.pending_handlers | frozenset(handlers)
    return (
        state
        if len(pending_handlers) == len(state.pending_handlers)
        else replace(state, pending_handlers=pending_handlers)
    )


def remove_pending(state: HostState, handler: Task) -> HostState:
    """Return `state` with the dispatched `handler` removed from the pending ones."""
    return (
        replace(state, pending_handlers=state.pending_handlers - {handler})
        if handler in state.pending_handlers
        else state
    )


def use_role(state: HostState, role: Role) -> HostState:
    """Return the state of a host that ran a task of `role`."""
    return state if role.identity in state.used else replace(state, used=state.used | {role.identity})


def end_role(state: HostState, role: Role) -> HostState:
    """Return the state after skipping the rest of this use of `role`.

    A failure pending in an `always` propagates outwards, unless a rescue in the role would have handled it.
    """
    depth = next((n for n, frame in enumerate(state.frames) if frame.block.role is role), None)
    if not depth:
        return state
    if _has_unrescued_failure(state.frames[depth:]):
        return fail(replace(state, frames=state.frames[:depth]))
    outer = state.frames[depth - 1]
    while isinstance(item := outer.next_item(), Block) and item.role is role:
        outer = replace(outer, index=outer.index + 1)
    done = state.done | {role.identity} if role.identity in state.used else state.done
    return replace(state, frames=(*state.frames[: depth - 1], outer), done=done)
