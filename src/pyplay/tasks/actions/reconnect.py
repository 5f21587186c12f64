"""Retry until a host responds again. Used by the reboot and wait_for_connection actions."""

import asyncio
from collections.abc import Awaitable, Callable

from pyplay.base.diagnostics.errors import BecomeError, HostUnreachable, RunnerError

MIN_ATTEMPT_SECONDS = 5.0
"""The minimum time for one attempt, in seconds."""


class HostNotReadyError(Exception):
    """The host did not respond as expected in time; the message describes the last attempt."""


async def wait_until(
    attempt: Callable[[], Awaitable[None]],
    *,
    seconds: float,
    pause: float,
    attempt_timeout: float,
    min_attempt_timeout: float = MIN_ATTEMPT_SECONDS,
) -> None:
    """Retry `attempt` until it succeeds. Raises HostNotReadyError once `seconds` have passed.

    Attempts are `pause` seconds apart, and each may take `attempt_timeout` seconds. The last attempt is cut off at the
    deadline, but gets at least `min_attempt_timeout` seconds.
    """
    clock = asyncio.get_running_loop().time
    deadline = clock() + seconds
    last_error = ""
    while (remaining := deadline - clock()) > 0:
        limit = min(attempt_timeout, max(remaining, min_attempt_timeout))
        try:
            async with asyncio.timeout(limit):
                await attempt()
        except (HostUnreachable, BecomeError, RunnerError, HostNotReadyError) as error:
            last_error = str(error)
        except TimeoutError:
            # If the deadline cut this attempt short, keep the previous error, which is more informative.
            if limit == attempt_timeout or not last_error:
                last_error = f"no answer within {limit:.3g} seconds"
        else:
            return
        await asyncio.sleep(min(pause, max(0.0, deadline - clock())))
    raise HostNotReadyError(last_error or "no attempt was made")
