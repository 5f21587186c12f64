"""Give filters and lookups the event loop that `asyncio.get_event_loop()` creates for them under ansible-core.

There, a task has a main thread to itself, and Python creates a loop only for a main thread. Python 3.14 creates none.
"""

from __future__ import annotations

import asyncio
import sys
import weakref

from pyplay.language.templating.marks import TASK_STATE


class _Lease:
    """A task's use of one of the `idle` loops. It is not closed afterwards, because a library may have kept it."""

    def __init__(self, idle: list[asyncio.AbstractEventLoop]) -> None:
        try:
            self.loop = idle.pop()
        except IndexError:
            self.loop = asyncio.new_event_loop()
        if self.loop.is_closed():
            self.loop = asyncio.new_event_loop()
        weakref.finalize(self, idle.append, self.loop)


def provide_event_loops() -> None:
    """From now on, the current event loop belongs to the running task instead of the thread."""
    if sys.version_info >= (3, 14):
        return
    idle: list[asyncio.AbstractEventLoop] = []

    class Policy(asyncio.DefaultEventLoopPolicy):
        def get_event_loop(self) -> asyncio.AbstractEventLoop:
            if (state := TASK_STATE.get()) is None:
                return super().get_event_loop()
            if state.get(Policy) is None:
                lease = _Lease(idle)
                state.setdefault(_Lease, []).append(lease)
                state[Policy] = lease.loop
            return state[Policy]

        def set_event_loop(self, loop: asyncio.AbstractEventLoop | None) -> None:
            if (state := TASK_STATE.get()) is None:
                super().set_event_loop(loop)
            else:
                state[Policy] = loop

    asyncio.set_event_loop_policy(Policy())  # pyright: ignore[reportDeprecated]  # only from 3.14 on
