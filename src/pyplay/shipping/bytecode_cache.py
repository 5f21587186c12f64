"""Cache data derived from our source files next to Python's own bytecode cache.

The file is `NAME.cpython-311.opt-pyplay.pyc` in `__pycache__` (or under `PYTHONPYCACHEPREFIX`), and is as trustworthy
as the compiled files there: it is used only if it belongs to us, root or the source's owner, and nobody else can write
to it. As in Python, nothing is written if the directory is read-only or `PYTHONDONTWRITEBYTECODE` is set.
"""

from __future__ import annotations

import marshal
import os
import stat
import sys
from contextlib import suppress
from importlib.util import cache_from_source
from typing import TYPE_CHECKING, Any
from zlib import crc32

if TYPE_CHECKING:
    from collections.abc import Callable
    from os import PathLike

_SUM = 4
"""The size of the checksum that detects a file truncated by a crash, which `marshal` could misread."""


def cached(source: str | PathLike[str], key: str, make: Callable[[], Any]) -> Any:
    """Return the result of `make`, cached per `key` of the file `source`. It must be data that `marshal` supports.

    The key must cover everything that the result depends on: the file's content and how it is processed. Returns None
    without calling `make` if the cache is empty and unwritable, since every process would repeat the work.
    """
    try:
        place = cache_from_source(source, optimization="pyplay")
    except NotImplementedError:  # this Python has no bytecode cache
        return None
    head = key.encode() + b"\n"
    with suppress(OSError, EOFError, ValueError, TypeError):
        with open(place, "rb", opener=_no_link) as file:  # twenty of these are read at start-up
            content = file.read() if _is_trusted(os.fstat(file.fileno()), source) else b""
        start = len(head) + _SUM
        if content.startswith(head) and crc32(content[start:]) == int.from_bytes(content[len(head) : start], "big"):
            return marshal.loads(content[start:])  # noqa: S302  # as trusted as Python's own cache files
    if sys.dont_write_bytecode or not _may_write(os.path.dirname(place)):  # noqa: PTH120  # as above
        return None
    value = make()
    data = marshal.dumps(value)
    _write(place, head + crc32(data).to_bytes(_SUM, "big") + data)
    return value


def _no_link(path: str, flags: int) -> int:
    return os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK)


def _is_trusted(status: os.stat_result, source: str | PathLike[str]) -> bool:
    """Whether only users who may change the source can write the cache file."""
    if not stat.S_ISREG(status.st_mode) or status.st_mode & stat.S_IWOTH:
        return False
    return status.st_uid in (0, os.geteuid()) or status.st_uid == os.stat(source).st_uid  # noqa: PTH116  # as above


def _may_write(directory: str) -> bool:
    """Whether `directory` is writable, creating it if necessary."""
    with suppress(OSError):
        os.makedirs(directory, exist_ok=True)  # noqa: PTH103  # as above
    return os.access(directory, os.W_OK)


def _write(place: str, data: bytes) -> None:
    """Write a file atomically, because other processes may be reading or writing it."""
    beside = f"{place}.{os.getpid()}"
    with suppress(OSError):
        descriptor = os.open(beside, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o644)
        try:
            with open(descriptor, "wb") as file:  # noqa: PTH123
                file.write(data)
            os.replace(beside, place)  # noqa: PTH105
        except OSError:
            os.unlink(beside)  # noqa: PTH108
