"""Login timeouts. As in ssh, ConnectTimeout applies only until the key exchange is complete.

Authentication gets more time. sshd may have to query a directory or name service for it, and that delay must not be
mistaken for a dead host.

Source: ssh_config(5), ConnectTimeout; sshd_config(5), LoginGraceTime.
"""

import asyncio
from collections.abc import Callable, Coroutine
from typing import Any

LOGIN_TIMEOUT = 60.0
"""The total time allowed for a login, in seconds."""


class SlowLogin(TimeoutError):  # noqa: N818  # named like HostUnreachable
    """The host accepted the connection but the login timed out. The message names the port and the time."""


async def await_login[T](login: Coroutine[Any, Any, T], keys_exchanged: Callable[[], bool], seconds: float) -> T:
    """Await `login`, and return its result.

    Raises TimeoutError if, after `seconds`, the login is still running and `keys_exchanged()` is false.
    """
    login_task = asyncio.ensure_future(login)
    try:
        done, _ = await asyncio.wait({login_task}, timeout=seconds)
        if done or keys_exchanged():
            return await login_task
    except asyncio.CancelledError:
        await _cancel_and_wait(login_task)
        raise
    await _cancel_and_wait(login_task)
    raise TimeoutError


async def _cancel_and_wait(login_task: asyncio.Future[Any]) -> None:
    login_task.cancel()
    await asyncio.gather(login_task, return_exceptions=True)
