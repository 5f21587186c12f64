"""Limit a worker's concurrent logins: start with a few, allow more as they succeed, and fewer if they are slow.

A login here includes starting the Runner, the process on the host that runs modules. If all logins ran at once, none
would finish early, and hosts that share one machine would time out together. If logins ran one at a time, distant hosts
would wait for each other's round trips.

The limit is therefore a *window* that adapts, as in TCP slow start. Each quick login widens it by two, and a very slow
one halves it. A login that takes longer than a nearby host would need is *late*. Its host is assumed to be distant or
dead, so the login stops counting against the window.
"""

from __future__ import annotations

import asyncio
from collections import deque
from collections.abc import AsyncGenerator
from contextlib import asynccontextmanager

from pyplay.base.dataclass import dataclass

MIN_WINDOW = 2
"""The initial and minimum window size, in hosts."""

MAX_WINDOW = 40
"""The maximum number of concurrent logins; more are no faster (see docs/internals/workers.md)."""

GROWTH = 2
"""The number of slots that a quick login adds."""

COUNTED_SECONDS = 0.1
"""Seconds after which a login no longer counts against the window. A nearby, idle host is ready by then."""

MAX_UNCOUNTED = 18
"""How many late logins may be left out of the count. This is limited because our own load may be what delays them."""

QUICK_SECONDS, SLOW_SECONDS = 2.0, 10.0
"""A login faster than `QUICK_SECONDS` widens the window, and one slower than `SLOW_SECONDS` shrinks it.

For comparison, a Runner has 30 seconds to answer.
"""


@dataclass(slots=True)
class LoginWindow:
    """The current limit.

    `hosts` is the number of concurrent logins allowed, and `uncounted` that of extra late ones.
    """

    hosts: int = MIN_WINDOW
    uncounted: int = MAX_UNCOUNTED

    def has_room(self, in_progress: int, late: int) -> bool:
        """Whether another login may start.

        `in_progress` counts the current logins, and `late` the late ones among them.
        """
        return in_progress < MAX_WINDOW and in_progress - min(late, self.uncounted) < self.hosts

    def adjust(self, seconds: float, concurrent: int, *, answered: bool) -> None:
        """Adjust the window after a login that took `seconds`.

        `concurrent` is the number of logins that were in progress when this login started. `answered` means that the
        host responded, however slowly. A host that never responds is no evidence of load.
        """
        if seconds < QUICK_SECONDS:
            self.hosts = min(MAX_WINDOW, self.hosts + GROWTH)
        elif seconds > SLOW_SECONDS and answered:
            self.hosts = max(MIN_WINDOW, min(self.hosts, concurrent // 2))
            self.uncounted = 0


@dataclass(eq=False, slots=True)
class LoginSlot:
    """One host's slot in the window. `silent` means that the host was reached but then timed out."""

    concurrent: int  # logins in progress when this one started, including itself
    silent: bool = False

    def note_silence(self) -> None:
        """Record that the host timed out."""
        self.silent = True

    @property
    def crowded(self) -> bool:
        """Whether enough logins were in progress to explain a delay."""
        return self.concurrent > MIN_WINDOW


class LoginLimiter:
    """Grants login slots in arrival order. For use on one event loop."""

    def __init__(self) -> None:
        self._window = LoginWindow()
        self._in_progress = 0
        self._late: set[LoginSlot] = set()
        self._waiting: deque[asyncio.Future[None]] = deque()

    @asynccontextmanager
    async def turn(self) -> AsyncGenerator[LoginSlot]:
        """Wait for a slot and hold it for the duration of the context."""
        await self._begin()
        loop = asyncio.get_running_loop()
        turn, began, answered = LoginSlot(self._in_progress), loop.time(), False
        # Remember whether this login ran without load, at a time when earlier timeouts had set `uncounted` to zero.
        is_uncontended = not turn.crowded and not self._window.uncounted
        timer = loop.call_later(COUNTED_SECONDS, self._mark_late, turn)
        try:
            yield turn
            answered = True
        finally:
            timer.cancel()
            self._late.discard(turn)
            self._window.adjust(loop.time() - began, turn.concurrent, answered=answered or turn.silent)
            if turn.silent and is_uncontended:
                # The host timed out without load, so it is frozen, not busy. Stop counting late logins again.
                # Otherwise, other frozen hosts would have to time out two at a time.
                self._window.uncounted = MAX_UNCOUNTED
            self._end()

    async def _begin(self) -> None:
        """Wait for a free slot and take it."""
        if not self._waiting and self._has_room():
            self._in_progress += 1
            return
        ticket: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._waiting.append(ticket)
        try:
            await ticket
        except asyncio.CancelledError:
            if ticket.done() and not ticket.cancelled():  # the slot had already been granted
                self._end()
            raise

    def _end(self) -> None:
        self._in_progress -= 1
        self._admit()

    def _mark_late(self, turn: LoginSlot) -> None:
        self._late.add(turn)
        self._admit()

    def _admit(self) -> None:
        """Grant the free slots to waiting hosts."""
        while self._waiting and self._has_room():
            first = self._waiting.popleft()
            if not first.done():
                self._in_progress += 1
                first.set_result(None)

    def _has_room(self) -> bool:
        return self._window.has_room(self._in_progress, len(self._late))
