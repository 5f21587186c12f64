"""Render templates on the event loop, or in a thread if they call a lookup that may block.

A compiled template renders in about 20 µs, so nearly all rendering happens on the loop. However, a lookup that runs a
program or uses the network must not stall the connections of other hosts. The worker therefore wraps such lookups, so
that they raise `BlockingLookup` on the loop's thread. The `Evaluator` then repeats the whole rendering in a thread.
That is safe, because rendering has no side effects before its first lookup.

Some values, such as names, are rendered without the `Evaluator`. They cannot be retried, so their lookups run on the
loop.
"""

from __future__ import annotations

import asyncio
import functools
from collections.abc import Mapping
from typing import TYPE_CHECKING, Any, TypeVar

from pyplay.source import outside
from pyplay.source.blocking import BlockingLookup, must_not_block, without_blocking
from pyplay.source.prefixes import short_name
from pyplay.templating.marks import is_lazy

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator
    from concurrent.futures import ThreadPoolExecutor

T = TypeVar("T")

# Lookups that only compute or read one local file, and so may run on the event loop.
QUICK_LOOKUPS = frozenset({
    "config", "dict", "env", "file", "fileglob", "first_found", "indexed_items", "ini", "inventory_hostnames", "items",
    "list", "nested", "random_choice", "sequence", "subelements", "together", "varnames", "vars",
})  # fmt: skip


class GuardedLookups(Mapping[str, "Callable[..., Any]"]):
    """Wraps each of `lookups` in a `GuardedLookup` on first use. `before_call` is called before every lookup."""

    def __init__(self, lookups: Mapping[str, Callable[..., Any]], before_call: Callable[[], None]) -> None:
        self._lookups, self._before_call = lookups, before_call
        self._guarded: dict[str, GuardedLookup] = {}

    def __getitem__(self, name: str) -> Callable[..., Any]:
        run = self._guarded.get(name)
        if run is None:
            lookup = self._lookups[name]
            run = self._guarded[name] = GuardedLookup(
                lookup, self._before_call, quick=short_name(name) in QUICK_LOOKUPS
            )
        return run

    def __iter__(self) -> Iterator[str]:
        return iter(self._lookups)

    def __len__(self) -> int:
        return len(self._lookups)


class GuardedLookup:
    """Wraps the lookup `run`. Unless `quick` is set, using it inside `without_blocking` raises BlockingLookup."""

    def __init__(self, run: Callable[..., Any], before_call: Callable[[], None], *, quick: bool) -> None:
        functools.update_wrapper(self, run)
        self._run, self._before_call, self._quick = run, before_call, quick

    def __call__(self, *args: Any, **options: Any) -> Any:
        """Run the lookup and return its results."""
        self._before_call()
        self._require_thread()
        return self._run(*args, **options)

    @property
    def pyplay_lazy(self) -> bool:
        """Whether the lookup accepts undefined values. See `marks.lazy`."""
        self._require_thread()
        return is_lazy(self._run)

    @property
    def definitions(self) -> Any:
        """The options that the lookup documents, or None if it is built in."""
        self._require_thread()
        return getattr(self._run, "definitions", None)

    def _require_thread(self) -> None:
        if not self._quick and must_not_block():
            # Call the hook now. It checks a context variable of look-ahead, which the thread that repeats the rendering
            # does not inherit.
            self._before_call()
            raise BlockingLookup


class Evaluator:
    """Runs rendering functions on the event loop, or in one of at most `threads` threads if they may block."""

    def __init__(self, threads: int = 32) -> None:
        self._threads = threads
        self._executor: ThreadPoolExecutor | None = None

    async def run(self, function: Callable[..., T], *args: Any) -> T:
        """Return `function(*args)`. The function must have no side effects before its first blocking lookup."""
        try:
            return without_blocking(function, *args)
        except BlockingLookup:
            return await self.in_thread(function, *args)

    async def in_thread(self, function: Callable[..., T], *args: Any) -> T:
        """Return `function(*args)`, run in a thread. When cancelled, the thread is left to finish."""
        if self._executor is None:
            from concurrent.futures import ThreadPoolExecutor  # noqa: PLC0415  # rarely needed

            self._executor = ThreadPoolExecutor(self._threads, thread_name_prefix="render")
        return await asyncio.get_running_loop().run_in_executor(
            self._executor, outside.view().for_thread(function), *args
        )
