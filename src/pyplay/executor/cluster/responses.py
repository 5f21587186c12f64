"""A session's end of its tasks (see `requests`): take their messages in order, answer them, and keep the lease.

Each task says how many answers the controller has received. The *lease* counts from the moment when the last of those
was sent, and the controller's patience from when it arrived. So the lease ends first, however long a task was delayed
on its way, and the two machines need no common clock.
"""

from __future__ import annotations

import queue
import threading
import time
from collections.abc import Callable
from contextlib import suppress
from queue import SimpleQueue
from typing import NamedTuple
lazy from multiprocessing.connection import Connection

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.executor.cluster.cipher import Cipher
from pyplay.executor.frames import FrameReader, frame

BATCH_BYTES = 1 << 18
_CLOCK = getattr(time, "CLOCK_BOOTTIME", time.CLOCK_MONOTONIC)  # it also runs while the machine is suspended
_DEFERRED_ROUND_TRIPS, _MAX_DEFERRED_SECONDS = 8, 1.0
NODE_IS_GONE = "the node has exited"
_EXPIRED = "the worker's lease has ended"


class Request(NamedTuple):
    """A task, as the node passes it on. `confirmed` is the number of answers that the controller has received.

    `limit` is the size of the largest answer that it wants.
    """

    number: int
    data: bytes
    confirmed: int
    limit: int = BATCH_BYTES


class Deferred(bytes):
    """A message that is not worth a round trip of its own."""

    __slots__ = ()


class Responses:
    """Answers the `Request`s from `pipe` with (number, data). None on the pipe means that its sender has finished.

    `lease` is in seconds, and so is `hold`, the longest time that a task waits for something to say.
    """

    def __init__(self, pipe: Connection, lease: float, hold: float, clock: Callable[[], float] | None = None) -> None:
        self._pipe, self._lease, self._hold = pipe, lease, hold
        self._clock = clock or (lambda: time.clock_gettime(_CLOCK))
        self._events = SimpleQueue[bytes | Request | str]()  # messages, tasks, and reasons to end
        self._cipher, self._frames, self._unsent = Cipher(), FrameReader(), bytearray()
        self._early: dict[int, Request] = {}  # tasks that have overtaken another
        self._taken = self._answered = 0
        self._limits: dict[int, int] = {}  # of the tasks that wait
        self._is_urgent, self._deferral = False, min(hold, _MAX_DEFERRED_SECONDS)
        self._answered_at: dict[int, float] = {}
        self._expiry = self._hold_until = self._clock() + lease
        self._is_closing, self._has_ended = False, threading.Event()

    def start(self, on_message: Callable[[bytes], object], on_end: Callable[[str], object]) -> None:
        """Start the threads that call the callbacks. `on_end` gets the reason once, which is "" after `close`."""

        def run() -> None:
            reason = "an internal error"
            try:
                reason = self._answer_all(on_message)
            except OSError:
                reason = NODE_IS_GONE
            finally:
                self._expiry = 0
                on_end(reason)
                with suppress(OSError):
                    self._pipe.send(None)
                self._has_ended.set()

        for work in (self._read, run):
            threading.Thread(target=work, daemon=True).start()

    def send(self, message: bytes, *, can_wait: bool = False) -> None:
        """Queue a message. This is safe in any thread, and in a finalizer."""
        self._events.put(Deferred(frame(message)) if can_wait else frame(message))

    def close(self) -> None:
        """Send what is queued, tell the controller that nothing follows, and wait for that."""
        self._events.put("")
        self._has_ended.wait()

    def check_lease(self) -> None:
        """Raise HostUnreachable if the controller may have given up on this session."""
        if self._clock() > self._expiry:
            raise HostUnreachable("cluster", "cluster", _EXPIRED)

    def _read(self) -> None:
        try:
            while request := self._pipe.recv():
                self._events.put(request)
            self._events.put("the session was closed")
        except EOFError, OSError:
            self._events.put(NODE_IS_GONE)

    def _answer_all(self, on_message: Callable[[bytes], object]) -> str:
        while not (reason := self._take_events()):
            if self._clock() > self._expiry:
                return _EXPIRED
            while request := self._early.pop(self._taken, None):
                self._take(request, on_message)
            while self._limits and self._is_answer_due():
                limit = self._limits.pop(self._answered)
                is_last = self._is_closing and len(self._unsent) <= limit
                self._answer(self._cipher.encrypt(self._answered, bytes([is_last]) + self._unsent[:limit]))
                del self._unsent[:limit]
                self._is_urgent &= bool(self._unsent)
                if is_last:
                    return ""
        return reason

    def _is_answer_due(self) -> bool:
        """Whether to answer the oldest task. After the last, the session can say nothing for a round trip."""
        if len(self._limits) > 1 or self._is_urgent or self._is_closing:
            return True
        return len(self._unsent) >= self._limits[self._answered] or self._clock() >= self._hold_until

    def _take_events(self) -> str:
        """Wait for an event, and take all that have come. Return the reason to end, if there is one."""
        seconds = self._hold_until - self._clock() if self._taken > self._answered else self._hold
        with suppress(queue.Empty):
            event = self._events.get(timeout=max(0, seconds))
            while True:
                if isinstance(event, bytes):
                    self._unsent += event
                    self._is_urgent |= not isinstance(event, Deferred)
                    self._hold_until = min(self._hold_until, self._clock() + self._deferral)
                elif isinstance(event, Request):
                    self._early[event.number] = event
                elif event:
                    return event
                else:
                    self._is_closing = True
                event = self._events.get(timeout=0)
        return ""

    def _take(self, request: Request, on_message: Callable[[bytes], object]) -> None:
        self._taken, self._hold_until = (
            self._taken + 1,
            self._clock() + (self._deferral if self._unsent else self._hold),
        )
        if request.number == 0:
            self._cipher.agree(request.data)
            self._answer(self._cipher.public)
            return
        self._limits[request.number] = request.limit
        batch = self._cipher.decrypt(request.number, request.data)
        for number in [number for number in self._answered_at if number < request.confirmed]:
            sent = self._answered_at.pop(number)
            self._expiry = sent + self._lease
            self._deferral = min(self._deferral, _DEFERRED_ROUND_TRIPS * (self._clock() - sent))
        for message in self._frames.feed(batch):
            on_message(message)

    def _answer(self, data: bytes) -> None:
        self._answered_at[self._answered] = self._clock()
        self._pipe.send((self._answered, data))
        self._answered += 1
