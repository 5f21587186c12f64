"""Helpers for child processes: a lock that they can inherit, and ending them with all that they started."""

from __future__ import annotations

import fcntl
import os
import signal
import subprocess
from contextlib import contextmanager, suppress
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Generator
    from pathlib import Path

_GRACE = 5


@contextmanager
def file_lock(path: Path) -> Generator[int]:
    """Wait for the lock on `path` and yield its descriptor. A child that inherits it holds the lock until it ends."""
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        try:
            yield file.fileno()
        finally:
            fcntl.flock(file, fcntl.LOCK_UN)


def end_group(process: subprocess.Popen[bytes]) -> None:
    """End a process that leads its own session, and its children: first by SIGTERM, then by SIGKILL."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        with suppress(ProcessLookupError, subprocess.TimeoutExpired):
            os.killpg(process.pid, number)
            process.wait(_GRACE)
