"""Track how far the replay of a checkpoint has brought one host.

The checkpoint has the host's finished tasks (its *steps*), and the tasks at which it stopped (its *places*). For each
task that the scheduler comes to, the cursor says whether a step answers it or the host has to run it. Steps are found
by their task's address, not by position, because the user may have edited the playbook.

The hard case is a host that stopped inside a looped include, whose list the user has then corrected. `Cursor.revise`
keeps the steps of the items that are still there, and drops the others.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Collection, Sequence

from pyplay.base.dataclass import dataclass, replace
from pyplay.language.playbook.addresses import Address
from pyplay.resume.fingerprints import item_digest
from pyplay.tasks.contract.loop_progress import LoopProgress, match
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.resume.model import Doubt, Step, StepKey, Stop
lazy from pyplay.tasks.contract.messages import IncludeCall, TaskResult


@dataclass(frozen=True, slots=True)
class Revision:
    """What a changed list means for the looped include in which a host has stopped.

    Attributes:
        result: The include's result: first the items that the host had begun, and then the others.
        fresh: The items that would run from their start.
        is_unclear: See `loop_progress.Match`.
        has_lost_place: Whether the item in which the host stopped is gone.
    """

    result: TaskResult
    fresh: Sequence[IncludeCall]
    is_unclear: bool
    has_lost_place: bool


class Cursor:
    """The position of one host in its `steps`. `stop` is None if the host had finished.

    Attributes:
        replayed: The task that each step has answered so far, by the step's index.
        places: The tasks that have to run again and have not been reached yet.
        dropped: The indexes of the steps that ran for an item which its include no longer has.
        dropped_places: The places in such an item.
        is_rewound: Whether `--from` has made the host forget its remaining steps.
    """

    def __init__(self, steps: Sequence[Step], stop: Stop | None, *, is_live: bool = False) -> None:
        self.steps, self.stop, self.is_live, self.is_rewound = [*steps], stop, is_live, False
        self.dropped: set[int] = set()
        self.dropped_places: set[StepKey] = set()
        self._last = len(steps) - 1
        self.replayed: dict[int, Task] = {}
        self.places = {step.key: step for step in (stop.places if stop else ())}
        self._remaining: dict[StepKey, deque[int]] = {}
        for index, step in enumerate(steps):
            self._remaining.setdefault(step.key, deque()).append(index)

    @property
    def is_past_steps(self) -> bool:
        """Whether the last step has been replayed."""
        return self._last < 0 or self._last in self.replayed

    def ends_in(self, address: str) -> bool:
        """Whether the host has stopped at the task at `address`, or among the tasks that it includes."""
        ends = [*self.places.values(), *self.steps[-1:]] if self.stop else []
        return any(Address(end.address).is_at_or_inside(address) for end in ends)

    def has_step(self, key: StepKey) -> bool:
        """Whether a step is left for the task with this `key`."""
        return bool(self._remaining.get(key))

    def knows(self, key: StepKey) -> bool:
        """Whether the host has a step for the task with this `key`, replayed or not."""
        return key in self._remaining

    def doubt_at(self, key: StepKey) -> Doubt:
        """Return the doubt in which the stopped run has left the task with this `key`. `--from` does not lift it."""
        places = self.stop.places if self.stop else ()
        place = next((place for place in places if place.doubt and place.key == key), None)
        return place.doubt if place else ""

    def valid_steps(self) -> list[Step]:
        """Return the steps that have been replayed or still may be."""
        valid = self.replayed if self.is_rewound else set(range(len(self.steps))) - self.dropped
        return [step for index, step in enumerate(self.steps) if index in valid]

    def take(self, key: StepKey, task: Task) -> int:
        """Return the index of the step that answers `task`."""
        index = self._remaining[key].popleft()
        self.replayed[index] = task
        return index

    def may_run(self, key: StepKey) -> bool:
        """Whether the host runs a task that has no step. It does not if it had already come past that point."""
        if self.is_live or self.stop is None:
            return self.is_live
        return key in self.places or key[0] in self.stop.unstarted or self.is_past_steps

    def rewind(self) -> None:
        """Forget the steps that have not been replayed."""
        self.is_rewound = True
        self._remaining.clear()
        self.places.clear()

    def is_inside(self, index: int) -> bool:
        """Whether the host has stopped within the loop of the include whose step, just taken, has this `index`."""
        include = self.steps[index]
        if self.stop is None or self.has_step(include.key):
            return False
        ends = self.places.values() or [self.steps[self._last]]
        return any(end is include or _is_included_by(end, include) for end in ends)

    def revise(self, index: int, old: TaskResult, new: TaskResult, digests: Sequence[str]) -> Revision:
        """Give the include at `index` its `new` result, and forget what has run for the items that are gone.

        `digests` are those of its list now.
        """
        before, after = ([item_digest(call.item_vars) for call in result.includes] for result in (old, new))
        begun: dict[int, list[int]] = {}  # by position in `before`
        for item, indexes in self._iterations(index):
            unused = (position for position, value in enumerate(before) if value == item and position not in begun)
            if (position := next(unused, None)) is not None:
                begun[position] = indexes
        item_vars = new.includes[0].item_vars if new.includes else {}
        uses_positions = "ansible_index_var" in item_vars or "ansible_loop" in item_vars
        # The last item that was begun is the one in which the host stopped. Those before it are finished.
        found = match(before, after, [*begun][:-1], uses_positions=uses_positions)
        kept = {found.positions[position]: old.includes[position] for position in begun if position in found.positions}
        fresh = [call for position, call in enumerate(new.includes) if position not in kept]
        self._drop(
            [index for position, indexes in begun.items() if position not in found.positions for index in indexes]
        )
        result = replace(new, includes=(*kept.values(), *fresh))
        self.steps[index] = replace(self.steps[index], outcome=result, loop=LoopProgress(digests))
        return Revision(result, fresh, found.is_unclear, bool(begun) and [*begun][-1] not in found.positions)

    def _iterations(self, index: int) -> list[tuple[str, list[int]]]:
        """Return the digest of each item that the include at `index` has begun, and the indexes of its steps.

        The places count as further steps.
        """
        include, first, iterations = self.steps[index], None, list[tuple[str, list[int]]]()
        for number, step in enumerate([*self.steps[index + 1 :], *self.places.values()], index + 1):
            if _is_included_by(step, include):
                item = step.include_items[len(include.include_items)]
                if not iterations or item != iterations[-1][0] or step.key == first:
                    iterations.append((item, []))
                    first = step.key
            if iterations and number not in self.dropped:
                iterations[-1][1].append(number)
        return iterations

    def _drop(self, indexes: Collection[int]) -> None:
        places = [*self.places]
        for index in indexes:
            if index >= len(self.steps):
                self.dropped_places.add(self.places.pop(places[index - len(self.steps)]).key)
            else:
                self._remaining[self.steps[index].key].remove(index)
                self.dropped.add(index)
        while self._last in self.dropped:
            self._last -= 1


def _is_included_by(step: Step, include: Step) -> bool:
    """Whether `step` ran for an item of the looped `include`."""
    depth = len(include.include_items)
    has_item = len(step.include_items) > depth and step.include_items[:depth] == include.include_items
    return has_item and Address(step.address).is_inside(include.address)
