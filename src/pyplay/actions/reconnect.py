"""Retry until a host responds again. Used by the reboot and wait_for_connection actions."""

from __future__ import annotations

import asyncio
import time
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import BecomeError, HostUnreachable, RunnerError

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable

MIN_ATTEMPT_SECONDS = 5.0
"""The minimum time for one attempt, in seconds."""


class StillAwayError(Exception):
    """The host did not respond as expected in time; the message describes the last attempt."""


async def wait_until(
    attempt: Callable[[], Awaitable[None]],
    *,
    seconds: float,
    pause: float,
    each: float,
    least: float = MIN_ATTEMPT_SECONDS,
) -> None:
    """Retry `attempt` until it succeeds, waiting `pause` seconds in between. An attempt may take `each` seconds.

    The last attempt is cut off at the deadline, but gets at least `least` seconds.
    Raises StillAwayError once `seconds` have passed.
    """
    deadline = time.monotonic() + seconds
    last_error = ""
    while (remaining := deadline - time.monotonic()) > 0:
        limit = min(each, max(remaining, least))
        try:
            async with asyncio.timeout(limit):
                await attempt()
        except (HostUnreachable, BecomeError, RunnerError, StillAwayError) as error:
            last_error = str(error)
        except TimeoutError:
            if (
                limit == each or not last_error
            ):  # an attempt that was cut short is less informative than the previous one
                last_error = f"no answer within {limit:.3g} seconds"
        else:
            return
        await asyncio.sleep(min(pause, max(0.0, deadline - time.monotonic())))
    raise StillAwayError(last_error or "no attempt was made")
