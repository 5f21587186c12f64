"""Track, while a play is planned, why each host may not reach a task. `planner` sends the reason to the workers."""

from collections import defaultdict
from collections.abc import Sequence

from pyplay.base.dataclass import replace
from pyplay.language.playbook.model import Block, Task
from pyplay.scheduler.state import Frame, HostState, Phase, Position
from pyplay.tasks.contract.uncertainty import Uncertainty

_EARLIER_FAILURE = Uncertainty("whether an earlier task fails", contingent=True)


class Uncertainties:
    """The reasons why the hosts of one play may not reach a task.

    Planning still runs through these tasks. However, workers do not predict their changes, and mark them as
    undecided. This applies to:

    - the tasks of an include that is itself undecided,
    - the tasks of a `rescue` section,
    - a handler that may not be notified,
    - all tasks after an undecided `meta: end_host`, `end_play` or similar.

    An uncertainty's `expected` says whether the task is reached if the host stays as it is now; None means unknown. A
    `HostState` says where a host is in the play. It has one `Frame` for each block around it.
    """

    def __init__(self) -> None:
        # uncertainties about the rest of the play, by host; the key None means all hosts
        self._rest: dict[str | None, Uncertainty] = {}
        self._includes: defaultdict[str, list[tuple[Position, Uncertainty]]] = defaultdict(list)  # outermost first
        # By host, the notified handlers. None means that the handler is certain to run.
        self._handlers: defaultdict[str, dict[Task, Uncertainty | None]] = defaultdict(dict)
        self._extended: dict[Block, Block] = {}  # for each block, its copy from `_with_rescue`
        self._rescues: set[Block] = set()  # the `rescue` sections that those copies have appended

    def at(self, host: str, state: HostState) -> Uncertainty | None:
        """Return why `host` may not reach the task at `state`, or None if the host is certain to reach it."""
        if any(frame.block in self._rescues for frame in state.frames):
            return _EARLIER_FAILURE
        includes = self._includes[host]
        # Drop the includes that the host has left.
        while includes:
            innermost, _ = includes[-1]
            if state.position[: len(innermost)] == innermost:
                break
            includes.pop()
        reasons: list[Uncertainty | None] = [uncertainty for _, uncertainty in includes]
        if (handler := _handler_at(state)) is not None:
            reasons.append(self._handlers[host].get(handler))
        reasons += (self._rest.get(host), self._rest.get(None))
        return _combined([reason for reason in reasons if reason is not None])

    def add_rest(self, host: str | None, uncertainty: Uncertainty) -> None:
        """Mark the rest of the play as uncertain for `host`, or for all hosts, after a task that may end it."""
        # The reason of the first such task stays. `uncertainty.expected` says whether this task runs and ends the play.
        # Unless that is False, it is unknown whether the rest of the play runs.
        first = self._rest.get(host, replace(uncertainty, expected=True))
        is_expected_to_continue = uncertainty.expected is False
        self._rest[host] = first if is_expected_to_continue else replace(first, expected=None)

    def add_include(self, host: str, state: HostState, uncertainty: Uncertainty) -> None:
        """Mark the tasks of the include at `state` as uncertain."""
        self._includes[host].append((state.position, uncertainty))

    def notify(self, host: str, handlers: Sequence[Task], uncertainty: Uncertainty | None) -> None:
        """Record that `host` notifies `handlers`. `uncertainty` is None if the notification is certain.

        If a handler is notified several times, the most certain notification counts.
        """
        pending = self._handlers[host]
        for handler in handlers:
            if handler not in pending or _likelihood(uncertainty) > _likelihood(pending[handler]):
                pending[handler] = uncertainty

    def clear_handler(self, host: str, state: HostState) -> None:
        """If the task at `state` is a handler, clear its notifications for `host`."""
        if (handler := _handler_at(state)) is not None:
            self._handlers[host].pop(handler, None)

    def with_rescues(self, state: HostState) -> HostState:
        """Return `state`, changed so that each enclosing `rescue` section runs after its block's tasks.

        This is used after a task that may fail, so that the plan covers both the remaining tasks and the rescue.
        """
        frames = tuple(map(self._with_rescue, state.frames))
        return state if frames == state.frames else replace(state, frames=frames)

    def _with_rescue(self, frame: Frame) -> Frame:
        """Return `frame` with a copy of its block, in which the `rescue` section is appended to the tasks."""
        block = frame.block
        if frame.phase is not Phase.TASKS or not block.rescue or block.is_retried:
            return frame
        if block not in self._extended:
            rescue = Block(tasks=block.rescue)
            self._rescues.add(rescue)
            extended = replace(block, tasks=[*block.tasks, rescue])
            self._extended[block] = extended
            self._extended[extended] = extended  # so that the section is not appended twice
        return replace(frame, block=self._extended[block])


def _combined(uncertainties: Sequence[Uncertainty]) -> Uncertainty | None:
    """Return the first of the `uncertainties` about one task. The task is expected to run only if all agree on that."""
    if not uncertainties:
        return None
    expectations = {each.expected for each in uncertainties}
    if False in expectations:
        return replace(uncertainties[0], expected=False)
    return replace(uncertainties[0], expected=None if None in expectations else True)


def _likelihood(uncertainty: Uncertainty | None) -> int:
    """Rank a notification, from one that needs a failure up to a certain one."""
    if uncertainty is None:
        return 4
    if uncertainty.contingent:
        return 0
    return {False: 1, None: 2, True: 3}[uncertainty.expected]


def _handler_at(state: HostState) -> Task | None:
    """Return the handler that a host in `state` is running, or None."""
    if state.phase is not Phase.HANDLERS:
        return None
    frame = state.frames[-1]
    handler = frame.items[frame.place - 1]  # the item that the host has entered last
    return handler if isinstance(handler, Task) else None
