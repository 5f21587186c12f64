"""PlayIterator: where each host of a batch is in the play, as one frozen HostState per host.

`peek` returns a host's next task and next state without moving the host; `commit` moves it. For the linear strategy, a
*cursor* marks the task that the batch has reached, and `next_round` returns the hosts that run the next task together.

Hosts that took the same path share one state object. Finding the next task for the whole batch therefore costs one step
per distinct state, not one per host.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Hashable, Iterable, Mapping, Sequence

from pyplay.base.dataclass import dataclass
from pyplay.language.playbook.model import Block, Role, Task
from pyplay.scheduler import state as states
from pyplay.scheduler.state import HostState

# Size limits for the caches `_steps` and `_changes`.
_MAX_CACHE_SIZE = 50_000  # applies to both caches; needed for strategies that never call `next_round`
_MAX_LOCKSTEP_CACHE_SIZE = (
    256  # applies to `_steps` in `next_round`; a cached step is used within a few rounds or never
)


@dataclass(frozen=True, slots=True)
class Lockstep:
    """The task at the cursor, and the hosts that run it.

    Attributes:
        task: The task, or None if all hosts have finished.
        hosts: Maps each host that runs the task to the state to commit when the task is dispatched.
        ended: Maps each host that has no tasks left to its final state.
    """

    task: Task | None
    hosts: dict[str, HostState]
    ended: dict[str, HostState]


class PlayIterator:
    """Tracks the position of each host in `blocks`. `handlers` is the block of handlers that a flush runs."""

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
        """Return the state to commit when the next task of `host` is dispatched, and that task."""
        return self.step(self._states[host])

    def step(self, state: HostState) -> tuple[HostState, Task | None]:
        """Return `states.step(state)`, cached for other hosts that reach `state`."""
        cached = self._steps.get(id(state))
        if cached is None:
            if len(self._steps) > _MAX_CACHE_SIZE:
                self._steps.clear()
            cached = self._steps[id(state)] = state, *states.step(state)
        return cached[1], cached[2]

    def commit(self, host: str, state: HostState) -> None:
        """Set the state of `host`."""
        self._states[host] = state

    def commit_all(self, states: Mapping[str, HostState]) -> None:
        """Set the state of each host."""
        self._states.update(states)

    def next_round(self, hosts: Collection[str]) -> Lockstep:
        """Advance the cursor, and return its task together with those `hosts` that run it. Host states do not change.

        The cursor moves forward to the nearest task that is some host's next task. If no host has a task ahead of the
        cursor, the cursor wraps around. This picks up hosts that `clear_host_errors` restored to an earlier position.
        """
        if len(self._steps) > _MAX_LOCKSTEP_CACHE_SIZE:
            self._steps.clear()
        self._changes.clear()
        current_states = [*map(self._states.__getitem__, hosts)]
        if len(set(map(id, current_states))) == 1:  # fast path: usually all hosts share one state
            after, task = self.step(current_states[0])
            if task is None:
                return Lockstep(None, {}, dict.fromkeys(hosts, after))
            self._steps.pop(id(current_states[0]))  # no host will reach this state again
            self._cursor = after
            return Lockstep(task, dict.fromkeys(hosts, after), {})
        places = dict(zip(map(id, current_states), current_states, strict=True))
        peeks = {key: self.step(state) for key, state in places.items()}
        distinct = {id(after): (after, task) for after, task in peeks.values() if task is not None}
        task = self._advance_cursor(list(distinct.values())) if distinct else None
        on_task: dict[str, HostState] = {}
        ended: dict[str, HostState] = {}
        for host, state in zip(hosts, current_states, strict=True):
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
        """Move the cursor to the nearest of the (state, task) pairs in `peeks`, and return that task."""
        cursor_position, places = (
            self._cursor.position,
            [(after.position, number) for number, (after, _) in enumerate(peeks)],
        )
        ahead = [place for place in places if place[0] > cursor_position]
        self._cursor, task = peeks[min(ahead or places)[1]]
        return task

    def _change(self, hosts: Iterable[str], key: Hashable, change: Callable[[HostState], HostState]) -> None:
        """Replace the state of each host with `change(state)`. Hosts that shared a state also share the new state.

        `key` identifies the change in the cache.
        """
        changes = self._changes
        if len(changes) > _MAX_CACHE_SIZE:
            changes.clear()
        cached: tuple[HostState, HostState] | None = None
        for host in hosts:
            state = self._states[host]
            if cached is None or cached[0] is not state:  # most hosts have the same state as the previous one
                cached = changes.get((id(state), key))
                if cached is None:
                    cached = changes[id(state), key] = state, change(state)
            self._states[host] = cached[1]

    def mark_failed(self, host: str) -> bool:
        """Fail the host's current task; return whether a rescue will handle it, now or after an `always`."""
        rescued = self._states[host].guarded
        self.fail_all((host,))
        return rescued

    def fail_all(self, hosts: Iterable[str]) -> None:
        """Fail the current task of all `hosts` (any_errors_fatal, run_once)."""
        self._change(hosts, "fail", states.fail)

    def give_up(self, hosts: Iterable[str]) -> None:
        """Make the attempts that `hosts` are in their last ones."""
        self._change(hosts, "give up", states.give_up)

    def end_loop(self, hosts: Iterable[str]) -> None:
        """Skip the remaining items of the innermost block that loops on `hosts`."""
        self._change(hosts, "end loop", states.end_loop)

    def finish(self, hosts: Iterable[str]) -> None:
        """End the play for `hosts`. A host whose failure has not been rescued yet ends as failed."""
        self._change(hosts, "finish", states.finish)

    def clear_failures(self, hosts: Iterable[str]) -> None:
        """Forget the failures of `hosts` that have not been rescued yet (clear_host_errors)."""
        self._change(hosts, "forgive", states.clear_failures)

    def abort(self, hosts: Iterable[str]) -> None:
        """Fail `hosts`, bypassing rescue and always (max_fail_percentage)."""
        self._change(hosts, "abort", states.abort)

    def insert(self, block: Block, routes: Mapping[str, tuple[int, ...]]) -> None:
        """Make hosts run items of `block` before their next task.

        `routes` maps each host to the indexes of its items.
        """
        for host, route in routes.items():
            self._change((host,), (block, route), lambda state, route=route: states.insert(state, block, route))

    def flush(self, hosts: Iterable[str]) -> None:
        """Make `hosts` run their pending handlers next."""
        self._change(hosts, "flush", lambda state: states.flush(state, self._handlers))

    def notify(self, hosts: Iterable[str], handlers: tuple[Task, ...]) -> None:
        """Mark `handlers` as pending on `hosts`."""
        self._change(hosts, ("notify", handlers), lambda state: states.notify(state, handlers))

    def remove_pending(self, hosts: Iterable[str], handler: Task) -> None:
        """Remove the dispatched `handler` from the pending handlers of `hosts`."""
        self._change(hosts, ("settle", handler), lambda state: states.remove_pending(state, handler))

    def use_role(self, hosts: Iterable[str], role: Role) -> None:
        """Record that a task of `role` ran on `hosts`."""
        self._change(hosts, ("use", role), lambda state: states.use_role(state, role))

    def end_role(self, hosts: Iterable[str], role: Role) -> None:
        """Skip the rest of this use of `role` on `hosts`."""
        self._change(hosts, ("end", role), lambda state: states.end_role(state, role))

    def failed(self, host: str) -> bool:
        """Whether a failure has ended the play for `host`."""
        return self._states[host].failed

    def start_at(self, is_start: Callable[[Task], bool]) -> bool:
        """Move every host to just before the first task for which `is_start` is true. Return False if there is none."""
        state = self.start
        while True:
            after, task = states.step(state)
            if task is None:
                return False
            if not task.implicit and is_start(task):
                self._states = dict.fromkeys(self._states, state)
                return True
            state = after
