"""Collect what a module writes, within the limit for one call and the quota of its host."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.transport.shipping.frames import FrameKind
from pyplay.transport.shipping.quota import cost_of

if TYPE_CHECKING:
    from pyplay.transport.shipping.frames import Frame
    from pyplay.transport.shipping.quota import Quota

MIN_FRAME_COST = 64  # an output frame counts as at least this many bytes, since storing it takes memory


class CallOutput:
    """The output of one call, of at most `limit` bytes."""

    def __init__(self, limit: int, quota: Quota | None) -> None:
        self._limit, self._quota = limit, quota
        self._out: list[bytes] = []
        self._err: list[bytes] = []
        self._size = 0
        self._cost = 0  # what the call has taken from the quota

    def add(self, frame: Frame) -> None:
        """Keep an OUT or ERR frame. A LINE frame only counts. Raises RunnerError if there is too much output."""
        self._size += max(len(frame.body), MIN_FRAME_COST)
        if self._size > self._limit:
            raise RunnerError(f"the module wrote more than {self._limit} bytes")
        if frame.kind != FrameKind.LINE:
            self._charge(frame.body)
            (self._out if frame.kind == FrameKind.OUT else self._err).append(frame.body)

    def finish(self, frame: Frame) -> tuple[bytes, bytes]:
        """Return standard output and error, whose ends are in the RESULT `frame`. Raises like `add`."""
        self._charge(frame.body)
        boundary = frame.header["out"]
        out, err = [*self._out, frame.body[:boundary]], [*self._err, frame.body[boundary:]]
        self._out, self._err = [], []
        return b"".join(out), b"".join(err)

    def discard(self) -> None:
        """Throw the output away, and give its cost back to the host's quota."""
        self._out, self._err = [], []
        if self._quota is not None:
            self._quota.give_back(self._cost)

    def _charge(self, data: bytes) -> None:
        if self._quota is not None:
            cost = cost_of(data)
            self._quota.take(cost)
            self._cost += cost
