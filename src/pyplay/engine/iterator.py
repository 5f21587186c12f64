"""PlayIterator: where each host of a batch is in the play, as one frozen HostState per host.

The cursor marks the task that the batch is at, and keeps the hosts in lock-step. `peek` returns a host's next task and
next state, but does not move the host; `commit` does that.

Hosts that took the same path share one state object, so a peek at the whole batch costs one step per distinct state,
not per host.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.engine import state as states
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence

    from pyplay.engine.state import HostState
    from pyplay.playbook.model import Block, Role, Task


# Limits on the caches of steps and changes. `next_round` clears them early, but some strategies never call it.
_KEPT = 50_000  # for each cache, under any strategy
_KEPT_BY_ROUNDS = 256  # for steps, in `next_round`: a step computed in advance is used within a few rounds


@dataclass(frozen=True, slots=True)
class Lockstep:
    """The task at the cursor and the hosts that run it, each with the state to commit on dispatch.

    `ended` holds the hosts with no tasks left, with their final states. `task` is None if all hosts have finished.
    """

    task: Task | None
    hosts: dict[str, HostState]
    ended: dict[str, HostState]


class PlayIterator:
    """Walks hosts through `blocks`. `handlers` holds the play's handlers; a host walks through them on a flush."""

    def __init__(self, blocks: Iterable[Block], hosts: Iterable[str], handlers: Block) -> None:
        self.start = states.begin(blocks)
        self._states: dict[str, HostState] = dict.fromkeys(hosts, self.start)
        self._handlers = handlers
        self._cursor: HostState = self.start  # the state just after the cursor's task
        # Cached by the id of the state object. Each entry keeps the object alive, so that its id is not reused.
        self._steps: dict[int, tuple[HostState, HostState, Task | None]] = {}
        self._changes: dict[tuple[int, Hashable], tuple[HostState, HostState]] = {}

    def state(self, host: str) -> HostState:
        """Return the current state of `host`."""
        return self._states[host]

    def peek(self, host: str) -> tuple[HostState, Task | None]:
        """Return the next task of `host` and the state to commit on dispatch."""
        return self.step(self._states[host])

    def step(self, state: HostState) -> tuple[HostState, Task | None]:
        """Return `states.step(state)`, cached for other hosts that reach `state`."""
        known = self._steps.get(id(state))
        if known is None:
            if len(self._steps) > _KEPT:
                self._steps.clear()
            known = self._steps[id(state)] = state, *states.step(state)
        return known[1], known[2]

    def commit(self, host: str, state: HostState) -> None:
        """Set the state of `host`."""
        self._states[host] = state

    def commit_all(self, states: Mapping[str, HostState]) -> None:
        """Set the state of each host."""
        self._states.update(states)

    def next_round(self, hosts: Collection[str]) -> Lockstep:
        """Advance the cursor, and return its task and which of `hosts` run it. Host states do not change.

        The cursor moves to the nearest later task that some host is at. Hosts restored to an earlier position by
        clear_host_errors are picked up when it wraps around.
        """
        if len(self._steps) > _KEPT_BY_ROUNDS:
            self._steps.clear()
        self._changes.clear()
        now = [*map(self._states.__getitem__, hosts)]
        if len(set(map(id, now))) == 1:  # fast path: usually all hosts share one state
            after, task = self.step(now[0])
            if task is None:
                return Lockstep(None, {}, dict.fromkeys(hosts, after))
            self._steps.pop(id(now[0]))  # no host will reach this state again
            self._cursor = after
            return Lockstep(task, dict.fromkeys(hosts, after), {})
        places = dict(zip(map(id, now), now, strict=True))
        peeks = {key: self.step(state) for key, state in places.items()}
        distinct = {id(after): (after, task) for after, task in peeks.values() if task is not None}
        task = self._advance_cursor(list(distinct.values())) if distinct else None
        on_task: dict[str, HostState] = {}
        ended: dict[str, HostState] = {}
        for host, state in zip(hosts, now, strict=True):
            after, candidate = peeks[id(state)]
            if candidate is None:
                ended[host] = after
            elif candidate is task:
                on_task[host] = after
        return Lockstep(task, on_task, ended)

    def move_cursor(self, host: str) -> None:
        """Move the cursor to the position of `host`."""
        self._cursor = self._states[host]

    def _advance_cursor(self, peeks: Sequence[tuple[HostState, Task]]) -> Task:
        """Move the cursor to the nearest of these places and return the task there."""
        at, places = self._cursor.position, [(after.position, number) for number, (after, _) in enumerate(peeks)]
        ahead = [place for place in places if place[0] > at]
        self._cursor, task = peeks[min(ahead or places)[1]]
        return task

    def _change(self, hosts: Iterable[str], key: Hashable, change: Callable[[HostState], HostState]) -> None:
        """Apply `change`, cached under `key`, to each host. Hosts that shared a state share the new one."""
        changes = self._changes
        if len(changes) > _KEPT:
            changes.clear()
        known: tuple[HostState, HostState] | None = None
        for host in hosts:
            state = self._states[host]
            if known is None or known[0] is not state:  # most hosts have the same state as the previous one
                known = changes.get((id(state), key))
                if known is None:
                    known = changes[id(state), key] = state, change(state)
            self._states[host] = known[1]

    def mark_failed(self, host: str) -> bool:
        """Fail the host's current task; return whether a rescue will handle it, now or after an `always`."""
        rescued = self._states[host].guarded
        self.fail_all((host,))
        return rescued

    def fail_all(self, hosts: Iterable[str]) -> None:
        """Fail the current task of all `hosts` (any_errors_fatal, run_once)."""
        self._change(hosts, "fail", states.fail)

    def finish(self, hosts: Iterable[str]) -> None:
        """End the play for `hosts`; a pending failure makes a host fail."""
        self._change(hosts, "finish", states.finish)

    def forgive(self, hosts: Iterable[str]) -> None:
        """Forget the failures that are pending for `hosts` (clear_host_errors)."""
        self._change(hosts, "forgive", states.forgive)

    def abort(self, hosts: Iterable[str]) -> None:
        """Fail `hosts`, bypassing rescue and always (max_fail_percentage)."""
        self._change(hosts, "abort", states.abort)

    def insert(self, block: Block, routes: Mapping[str, tuple[int, ...]]) -> None:
        """Make each host run items of `block` before its next task. `routes` gives the items' indexes by host."""
        for host, route in routes.items():
            self._change((host,), (block, route), lambda state, route=route: states.insert(state, block, route))

    def flush(self, hosts: Iterable[str]) -> None:
        """Make `hosts` run their pending handlers next."""
        self._change(hosts, "flush", lambda state: states.flush(state, self._handlers))

    def notify(self, hosts: Iterable[str], handlers: tuple[Task, ...]) -> None:
        """Mark `handlers` as pending on `hosts`."""
        self._change(hosts, ("notify", handlers), lambda state: states.notify(state, handlers))

    def settle(self, hosts: Iterable[str], handler: Task) -> None:
        """Remove the dispatched `handler` from the pending handlers of `hosts`."""
        self._change(hosts, ("settle", handler), lambda state: states.settle(state, handler))

    def use_role(self, hosts: Iterable[str], role: Role) -> None:
        """Record that a task of `role` ran on `hosts`."""
        self._change(hosts, ("use", role), lambda state: states.use_role(state, role))

    def end_role(self, hosts: Iterable[str], role: Role) -> None:
        """Skip the rest of this use of `role` on `hosts`."""
        self._change(hosts, ("end", role), lambda state: states.end_role(state, role))

    def failed(self, host: str) -> bool:
        """Whether a failure ended the walk of `host`."""
        return self._states[host].failed

    def start_at(self, wanted: Callable[[Task], bool]) -> bool:
        """Put every host before the first task that is `wanted`; False (and nothing changes) if there is none."""
        state = self.start
        while True:
            after, task = states.step(state)
            if task is None:
                return False
            if not task.implicit and wanted(task):
                self._states = dict.fromkeys(self._states, state)
                return True
            state = after
