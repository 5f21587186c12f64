"""Make asyncssh build its connection options directly on the event loop.

asyncssh normally does that in a thread, so that reading keys and configuration files does not block the loop. pyplay
passes in keys and settings that are already read, so building the options takes only 0.3 ms. A thread would double
that, and make the loop wait for the GIL.
"""

from __future__ import annotations

import asyncio
from typing import Any

from asyncssh import SSHClientConnectionOptions

from pyplay.connection.ssh import internals


def build_options_on_loop() -> None:
    """Make clients in this process build their options without a thread."""
    if hasattr(SSHClientConnectionOptions, internals.CONSTRUCT):
        setattr(SSHClientConnectionOptions, internals.CONSTRUCT, classmethod(_construct))


async def _construct(kind: Any, options: Any = None, **settings: Any) -> Any:
    return kind(options, loop=asyncio.get_running_loop(), **settings)
