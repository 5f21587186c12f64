"""Limit a worker's concurrent logins: start with a few, allow more as they succeed, and fewer if they are slow.

A login here includes starting the Runner. If all ran at once, none would finish early, and hosts that share one machine
would time out together. If they ran one at a time, distant hosts would wait for each other's round trips. So, as in TCP
slow start, each quick login widens the window by two. If a login takes longer than a nearby host would, its host is
taken to be distant or dead, and it no longer blocks others. If a responding host takes very long, the window is halved.
"""

from __future__ import annotations

import asyncio
from collections import deque
from contextlib import asynccontextmanager
from typing import TYPE_CHECKING

from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import AsyncGenerator

FIRST = 2
"""The initial and minimum window size, in hosts."""

MOST = 40
"""The maximum number of concurrent logins; more are no faster (see docs/optimizations.md)."""

GROWTH = 2
"""The number of slots that a quick login adds."""

COUNTED_SECONDS = 0.1
"""Seconds after which a login no longer counts against the window. A nearby, idle host is ready by then."""

UNCOUNTED = 18
"""The maximum number of uncounted logins. Their delay may be due to our own load rather than the network."""

QUICK, LONG = 2.0, 10.0
"""A login faster than QUICK seconds grows the window; one slower than LONG shrinks it. A Runner has 30 s to answer."""


@dataclass(slots=True)
class LoginWindow:
    """The window: `hosts` concurrent logins, plus up to `uncounted` late ones."""

    hosts: int = FIRST
    uncounted: int = UNCOUNTED

    def has_place(self, under_way: int, late: int) -> bool:
        """Whether another login may start while `under_way` are in progress, `late` of them late."""
        return under_way < MOST and under_way - min(late, self.uncounted) < self.hosts

    def learn(self, seconds: float, beside: int, *, answered: bool) -> None:
        """Adjust the window after a login that took `seconds`. `beside` logins were in progress when it started.

        `answered` means that the host responded, however slowly. A host that never responds says nothing about load.
        """
        if seconds < QUICK:
            self.hosts = min(MOST, self.hosts + GROWTH)
        elif seconds > LONG and answered:
            self.hosts = max(FIRST, min(self.hosts, beside // 2))
            self.uncounted = 0


@dataclass(eq=False, slots=True)
class LoginSlot:
    """One host's slot in the window. `silent` means that the host was reached but then timed out."""

    beside: int  # logins in progress when this one started, including itself
    silent: bool = False

    def note_silence(self) -> None:
        """Record that the host timed out."""
        self.silent = True

    @property
    def crowded(self) -> bool:
        """Whether enough logins were in progress to explain a delay."""
        return self.beside > FIRST


class LoginLimiter:
    """Grants login slots in arrival order. For use on one event loop."""

    def __init__(self) -> None:
        self._window = LoginWindow()
        self._under_way = 0
        self._late: set[LoginSlot] = set()
        self._waiting: deque[asyncio.Future[None]] = deque()

    @asynccontextmanager
    async def turn(self) -> AsyncGenerator[LoginSlot]:
        """Wait for a slot and hold it for the duration of the context."""
        await self._begin()
        loop = asyncio.get_running_loop()
        turn, began, answered = LoginSlot(self._under_way), loop.time(), False
        quiet = not turn.crowded and not self._window.uncounted  # there is no load now, and the window admits none
        timer = loop.call_later(COUNTED_SECONDS, self._outlast, turn)
        try:
            yield turn
            answered = True
        finally:
            timer.cancel()
            self._late.discard(turn)
            self._window.learn(loop.time() - began, turn.beside, answered=answered or turn.silent)
            if turn.silent and quiet:
                self._window.uncounted = UNCOUNTED  # frozen, not busy: more such hosts must not time out two by two
            self._end()

    async def _begin(self) -> None:
        """Wait for a free slot and take it."""
        if not self._waiting and self._has_place():
            self._under_way += 1
            return
        mine: asyncio.Future[None] = asyncio.get_running_loop().create_future()
        self._waiting.append(mine)
        try:
            await mine
        except asyncio.CancelledError:
            if mine.done() and not mine.cancelled():  # the slot had already been granted
                self._end()
            raise

    def _end(self) -> None:
        self._under_way -= 1
        self._admit()

    def _outlast(self, turn: LoginSlot) -> None:
        self._late.add(turn)
        self._admit()

    def _admit(self) -> None:
        """Grant the free slots to waiting hosts."""
        while self._waiting and self._has_place():
            first = self._waiting.popleft()
            if not first.done():
                self._under_way += 1
                first.set_result(None)

    def _has_place(self) -> bool:
        return self._window.has_place(self._under_way, len(self._late))
