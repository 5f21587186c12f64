"""Build asyncssh's connection options on the event loop.

asyncssh uses a thread, so that reading keys and configuration does not block other connections. Ours are already read,
and building the options takes 0.3 ms. The thread would double that and make the loop wait for the GIL.
"""

from __future__ import annotations

import asyncio
from typing import Any

from asyncssh import SSHClientConnectionOptions

_Options: Any = SSHClientConnectionOptions


def make_options_here() -> None:
    """Make clients in this process build their options without a thread."""
    _Options.construct = classmethod(_construct)


async def _construct(kind: Any, options: Any = None, **settings: Any) -> Any:
    return kind(options, loop=asyncio.get_running_loop(), **settings)
