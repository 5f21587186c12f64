"""How far a module call has come, which is what a run can say about it after an interrupt."""

from __future__ import annotations

from enum import Enum, auto
from typing import Protocol
lazy import asyncio

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable
lazy from pyplay.transport.shipping.result import CallResult


class CallState(Enum):
    """What is known about a call."""

    NOT_STARTED = auto()
    SENT = auto()  # nothing has been heard of it since
    RUNNING = auto()  # the host has been told to cancel it, and it goes on
    CANCELLED = auto()
    FINISHED = auto()
    BROKEN_OFF = auto()  # it has failed on a network device, which may have carried out any part of it


class Stoppable(Protocol):
    """What others may do with a `session.RunnerSession` while it has calls."""

    @property
    def host(self) -> str:
        """The name of the Runner's host."""
        ...

    @property
    def alive(self) -> bool:
        """Whether the Runner is alive, as far as is known."""
        ...

    def patience_left(self) -> float:
        """Return after how many more seconds of silence the Runner is given up."""
        ...

    def silence(self) -> float:
        """Return for how many seconds the Runner has left a ping unanswered."""
        ...

    def interrupt(self) -> asyncio.Event:
        """Cancel the calls. The event is set once their statuses are final."""
        ...

    def detach(self) -> None:
        """Let the running calls run to their end, and start no other."""
        ...


@dataclass(slots=True)
class CallStatus:
    """The status of one call. The `session` that sends the call keeps it up to date."""

    state: CallState = CallState.NOT_STARTED
    session: Stoppable | None = None
    result: CallResult | None = None
    sent: int = 0  # bytes of the blob that is being sent, or was sent last
    blob_size: int = 0
    received: int = 0  # bytes that the module has streamed
    uncommitted: dict[str, bool] | None = None  # see `TaskResult`


def with_running_command(error: HostUnreachable) -> HostUnreachable:
    """Return the error for a connection that was lost during a command, which does not stop the command."""
    extended = HostUnreachable(error.host, error.address, f"{error.reason}; the command may still be running there")
    extended.__cause__ = error
    return extended
