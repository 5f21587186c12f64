"""Buffer bytes between an asyncio transport, which pushes them, and a reader, which awaits them.

The limits here keep a host from filling the controller's memory. At most HIGH_WATER bytes plus one transport window
wait for the reader. A host may write at most MAX_STARTUP_OUTPUT bytes before a program's marker, which is the line that
shows that the program has started.
"""

import asyncio
from collections import deque
from collections.abc import Callable

MAX_STARTUP_OUTPUT = 1 << 20  # bytes of both outputs before a program's marker: greetings, lectures, prompts
WINDOW = 1 << 21  # bytes that an SSH server may send before a window adjustment: asyncssh's default
LOW_WATER = 1 << 18
HIGH_WATER = LOW_WATER + WINDOW
"""The queue size at which the transport is paused. The transport resumes below LOW_WATER.

When it resumes, asyncssh lets the server send a whole WINDOW again, although most of the buffered data is still unread.
So the two limits must be a whole window apart.
"""


def line_around(output: bytes, offset: int) -> bytes:
    """Return the line of `output` that contains the offset `offset`."""
    end = output.find(b"\n", offset)
    return output[output.rfind(b"\n", 0, offset) + 1 : end if end >= 0 else len(output)]


class FlowControl:
    """Stops a transport while any of the queues that it fills is full."""

    __slots__ = ("_full", "_pause", "_resume")

    def __init__(self, pause: Callable[[], object], resume: Callable[[], object]) -> None:
        self._pause, self._resume = pause, resume
        self._full = 0

    def hold(self) -> None:
        """Record that one more queue is full. The first one pauses the transport."""
        self._full += 1
        if self._full == 1:
            self._pause()

    def release(self) -> None:
        """Record that a full queue has room again. The last one resumes the transport."""
        self._full -= 1
        if self._full == 0:
            self._resume()


class ByteQueue:
    """A buffer of bytes for one reader. The transport is paused while more than HIGH_WATER bytes are waiting.

    A `read` may be cancelled without losing data.
    """

    __slots__ = ("_ended", "_error", "_flow_control", "_full", "_pieces", "_size", "_waiter")

    def __init__(self) -> None:
        self._pieces: deque[bytes] = deque()
        self._size = 0
        self._ended = False
        self._error: Exception | None = None
        self._waiter: asyncio.Future[None] | None = None
        self._flow_control: FlowControl | None = None
        self._full = False

    def set_flow_control(self, flow_control: FlowControl) -> None:
        """Set the flow control that pauses the transport; the queues of one transport share it."""
        self._flow_control = flow_control

    def feed(self, data: bytes) -> None:
        """Take bytes from the transport."""
        self._pieces.append(data)
        self._size += len(data)
        if self._size > HIGH_WATER and self._flow_control is not None and not self._full and not self._ended:
            self._full = True
            self._flow_control.hold()
        self._wake()

    def end(self, error: Exception | None = None) -> None:
        """End the stream. The reader gets `error`, if any, once the buffer is empty."""
        if not self._ended:
            self._ended, self._error = True, error
            self._wake()

    async def read(self, size: int) -> bytes:
        """Return up to `size` bytes, b"" at the end. Raises the error passed to `end`."""
        while not self._pieces:
            if self._ended:
                if self._error is not None:
                    raise self._error
                return b""
            self._waiter = asyncio.get_running_loop().create_future()
            try:
                await self._waiter
            finally:
                self._waiter = None
        return self._take(size)

    def _take(self, size: int) -> bytes:
        """Remove and return up to `size` bytes. Resume the transport if the queue now has room."""
        taken: list[bytes] = []
        while self._pieces and size > 0:
            piece = self._pieces.popleft()
            if len(piece) > size:
                self._pieces.appendleft(piece[size:])
                piece = piece[:size]
            taken.append(piece)
            size -= len(piece)
        data = taken[0] if len(taken) == 1 else b"".join(taken)
        self._size -= len(data)
        if self._full and self._size < LOW_WATER and self._flow_control is not None:
            self._full = False
            if not self._ended:
                self._flow_control.release()
        return data

    def _wake(self) -> None:
        if self._waiter is not None and not self._waiter.done():
            self._waiter.set_result(None)
