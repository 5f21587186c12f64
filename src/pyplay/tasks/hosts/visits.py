"""Where and as whom the tasks of one worker have gone to each machine. `tasks.login_check` repeats those logins."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Mapping

from pyplay.base.dataclass import dataclass
lazy from pyplay.base.diagnostics.errors import PyplayError
lazy from pyplay.base.source.shapes import Variables
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.tasks.context import RemoteRequest
lazy from pyplay.tasks.hosts.connection_options import Destination


@dataclass(slots=True)
class Visit:
    """The latest use of one destination, by `task` with the variables of `overlay`.

    Attributes:
        turn: Grows with each use of any destination.
        has_worked: Whether a Runner has ever started there.
        error: Why none has started for this use.
    """

    task: Task
    overlay: Variables
    turn: int
    has_worked: bool = False
    error: PyplayError | None = None


class Visits:
    """The visits of one worker.

    `held` are the machines that refuse new logins. Their calls go to the Runners that are open, and those are kept.
    """

    def __init__(self) -> None:
        self._by_machine: defaultdict[str, dict[Destination, Visit]] = defaultdict(dict)
        self._turn = 0
        self.held: Collection[str] = ()

    def note(self, request: RemoteRequest, destination: Destination) -> Visit:
        """Record that `request` is about to use `destination`."""
        visits, self._turn = self._by_machine[request.target], self._turn + 1
        has_worked = destination in visits and visits[destination].has_worked
        visit = visits[destination] = Visit(request.task, request.overlay, self._turn, has_worked)
        return visit

    def of(self, machine: str) -> Mapping[Destination, Visit]:
        """Return the visits of `machine` in the order of their first use. Local ones count only if it has no others."""
        visits = {place: visit for place, visit in self._by_machine[machine].items() if not place.is_device}
        return {place: visit for place, visit in visits.items() if place.connection.kind != "local"} or visits

    def open_instead(self, machine: str, wanted: Destination, is_open: Callable[[Destination], bool]) -> Destination:
        """Return a destination of `machine` that runs as the `wanted` user and `is_open`, or else `wanted`."""
        is_local = wanted.connection.kind == "local"
        places = (place for place in self.of(machine) if (place.connection.kind == "local") == is_local)
        return next((place for place in (wanted, *places) if place.user == wanted.user and is_open(place)), wanted)
