"""The anonymous file through which the workers of one controller coordinate their logins (see `shared_state`).

The controller opens it before it forks, so the workers of both a plan and its apply inherit it.
"""

import fcntl
import os
from contextlib import suppress

from pyplay.base.portable import anonymous_file

_opened: list[int] = []


def open_shared_file() -> None:
    """Open the file, unless it is open. If that fails, each worker coordinates only its own logins."""
    if not _opened:
        with suppress(OSError):
            descriptor = anonymous_file("pyplay-logins")
            fcntl.fcntl(descriptor, fcntl.F_SETFL, os.O_APPEND)
            _opened.append(descriptor)


def shared_file() -> int | None:
    """Return the file's descriptor, if this process or one of its ancestors has opened it."""
    return _opened[0] if _opened else None
