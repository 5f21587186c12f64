"""Render templates on the event loop, or in a thread if they are slow or call a lookup that may block.

A compiled template renders in about 20 µs, so nearly all rendering happens on the loop. However, a lookup that runs a
program or uses the network must not stall the connections of other hosts. The worker therefore wraps such lookups, so
that they raise `BlockingLookup` on the loop's thread. The `Evaluator` then repeats the whole rendering in a thread.
A third party's filter or test has the same effect. That is safe, because nothing with side effects has run by then.
A rendering that computes for long is repeated in a thread, too (`language.templating.watch`).

Some values, such as names, are rendered without the `Evaluator`. They cannot be retried, so their lookups run on the
loop, and they have a lower time limit (`seconds_on_loop`).
"""

import asyncio
import functools
from collections.abc import Callable, Iterator, Mapping
from contextlib import AbstractContextManager
from functools import cached_property
from typing import Any, cast

from pyplay.base.blocking import BlockingLookup, SlowRendering, must_not_block, refuse_ahead, without_blocking
from pyplay.language.templating.effects import effects_of
from pyplay.language.templating.marks import is_lazy
from pyplay.language.templating.watch import RenderWatch
lazy from pyplay.tasks.threads import RenderThreads

_TICKS_PER_TURN = 2  # many quick renderings in a row let the event loop run after about 0.1 s
_PAUSE_SECONDS = 0.001


class GuardedLookups(Mapping[str, "Callable[..., Any]"]):
    """Wraps each of `lookups` that may wait or have side effects in a `GuardedLookup` on first use."""

    def __init__(self, lookups: Mapping[str, Callable[..., Any]]) -> None:
        self._lookups = lookups
        self._guarded: dict[str, Callable[..., Any]] = {}

    def __getitem__(self, name: str) -> Callable[..., Any]:
        run = self._guarded.get(name)
        if run is None:
            lookup = self._lookups[name]
            run = self._guarded[name] = GuardedLookup(lookup) if effects_of(name, lookup).acts else lookup
        return run

    def __iter__(self) -> Iterator[str]:
        return iter(self._lookups)

    def __len__(self) -> int:
        return len(self._lookups)


class GuardedLookup:
    """Wraps the lookup `run`. Using it inside `without_blocking` raises BlockingLookup."""

    def __init__(self, run: Callable[..., Any]) -> None:
        functools.update_wrapper(self, run)
        self._run = run

    def __call__(self, *args: Any, **options: Any) -> Any:
        """Run the lookup and return its results."""
        self._require_thread()
        return self._run(*args, **options)

    @cached_property
    def pyplay_lazy(self) -> bool:
        """Whether the lookup accepts undefined values. See `marks.lazy`."""
        self._require_thread()
        return is_lazy(self._run)

    @property
    def definitions(self) -> Any:
        """The options that the lookup documents, or None if it is built in."""
        self._require_thread()
        return getattr(self._run, "definitions", None)

    @property
    def option(self) -> Any:
        """The function that gives an option's value to the `config` lookup. A built-in lookup raises AttributeError."""
        self._require_thread()
        return cast("Any", self._run).option

    def _require_thread(self) -> None:
        if must_not_block():
            refuse_ahead()  # if look-ahead refuses the lookup, no thread is needed
            raise BlockingLookup


def seconds_on_loop(limit: float) -> float:
    """Return how long one template may hold up the event loop, if `template_timeout` is `limit`. 0 means no limit."""
    return max(min(limit, 5), limit / 24)


class Evaluator:
    """Runs rendering functions on the event loop, or in a thread if they may block or are slow.

    A template in a thread fails after computing for `limit` seconds (0: never).

    Attributes:
        is_overdue: Whether the event loop has not had a turn for a while, so that callers should `give_way`.
    """

    def __init__(self, limit: float = 0) -> None:
        self._limit = limit
        self._threads: RenderThreads | None = None
        self._ticks = 0  # since the event loop's last turn
        self._queue = asyncio.Lock()
        self.is_overdue = False

    def watching(self) -> AbstractContextManager[None]:
        """Notice slow renderings and a busy event loop during the block. Call this on the event loop."""
        loop = asyncio.get_running_loop()

        def on_position() -> None:
            self._ticks, self.is_overdue = 0, False

        def on_tick() -> None:
            if not self._ticks:
                loop.call_soon_threadsafe(on_position)
            self._ticks += 1
            self.is_overdue = self._ticks > _TICKS_PER_TURN

        return RenderWatch(seconds_on_loop(self._limit), on_tick=on_tick).watching()

    async def run[T](self, function: Callable[..., T], *args: Any) -> T:
        """Return `function(*args)`. The function may be aborted in a template or a lookup, and then called again."""
        if self.is_overdue:
            await self.give_way()
        try:
            return without_blocking(function, *args, side_effects=False)
        except BlockingLookup as reason:
            computes = isinstance(reason, SlowRendering)
        return await self.in_thread(function, *args, computes=computes)

    async def give_way(self) -> None:
        """Wait until the event loop has had a turn. Callers go on in the order in which they came."""
        async with self._queue:
            while self.is_overdue:  # noqa: ASYNC110  # the pause lets an answer pass through several callbacks
                await asyncio.sleep(_PAUSE_SECONDS)

    async def in_thread[T](self, function: Callable[..., T], *args: Any, computes: bool = False) -> T:
        """Return `function(*args)`, run in a thread. `computes` says that it is known to need much CPU time."""
        await asyncio.sleep(0)  # look-ahead drops a coroutine that suspends, and no thread should work for it then
        if self._threads is None:
            self._threads = RenderThreads(self._limit)
        return await self._threads.run(function, args, computes=computes)
