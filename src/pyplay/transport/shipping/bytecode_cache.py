"""A disk cache for data that is derived from pyplay's own source files, such as their bytecode.

The data for `NAME.py` is stored next to Python's own bytecode, as `NAME.cpython-311.opt-pyplay.pyc` in `__pycache__` or
under `PYTHONPYCACHEPREFIX`. Like Python, this module writes nothing if the directory is read-only or
`PYTHONDONTWRITEBYTECODE` is set.

A cache file is ignored if it is world-writable. It must also belong to the current user, root or the owner of the
source.
"""

import marshal
import os
import stat
import sys
from collections.abc import Callable
from contextlib import suppress
from importlib.util import cache_from_source
from os import PathLike
from typing import Any
from zlib import crc32

_CHECKSUM_SIZE = 4
"""The size of a cache file's checksum. The checksum detects a truncated file, which `marshal` could misread."""


def cached(source: str | PathLike[str], key: str, make: Callable[[], Any]) -> Any:
    """Return `make()`, caching the result for the file at `source`. The result must be data that `marshal` supports.

    The cache is valid only for the same `key`, so the key must cover the file's content and how it is processed.

    If nothing is cached and the cache cannot be written, this returns None without calling `make`. The work is not
    worth doing if every process has to repeat it.
    """
    try:
        cache_path = cache_from_source(source, optimization="pyplay")
    except NotImplementedError:  # this Python has no bytecode cache
        return None
    head = key.encode() + b"\n"
    with suppress(OSError, EOFError, ValueError, TypeError):
        # `open` is faster than pathlib, and about twenty of these files are read at start-up.
        with open(cache_path, "rb", opener=_open_nofollow) as file:
            content = file.read() if _is_trusted(os.fstat(file.fileno()), source) else b""
        start = len(head) + _CHECKSUM_SIZE
        if content.startswith(head) and crc32(content[start:]) == int.from_bytes(content[len(head) : start], "big"):
            return marshal.loads(content[start:])  # noqa: S302  # as trusted as Python's own cache files
    if sys.dont_write_bytecode or not _may_write(os.path.dirname(cache_path)):  # noqa: PTH120
        return None
    value = make()
    data = marshal.dumps(value)
    _write(cache_path, head + crc32(data).to_bytes(_CHECKSUM_SIZE, "big") + data)
    return value


def _open_nofollow(path: str, flags: int) -> int:
    return os.open(path, flags | os.O_NOFOLLOW | os.O_NONBLOCK)


def _is_trusted(file_stat: os.stat_result, source: str | PathLike[str]) -> bool:
    """Whether only users who may change the source can write the cache file."""
    if not stat.S_ISREG(file_stat.st_mode) or file_stat.st_mode & stat.S_IWOTH:
        return False
    return file_stat.st_uid in (0, os.geteuid()) or file_stat.st_uid == os.stat(source).st_uid  # noqa: PTH116


def _may_write(directory: str) -> bool:
    """Whether `directory` is writable, creating it if necessary."""
    with suppress(OSError):
        os.makedirs(directory, exist_ok=True)  # noqa: PTH103
    return os.access(directory, os.W_OK)


def _write(cache_path: str, data: bytes) -> None:
    """Write a file atomically, because other processes may be reading or writing it."""
    temporary = f"{cache_path}.{os.getpid()}"
    with suppress(OSError):
        fd = os.open(temporary, os.O_WRONLY | os.O_CREAT | os.O_EXCL, 0o644)
        try:
            with open(fd, "wb") as file:  # noqa: PTH123
                file.write(data)
            os.replace(temporary, cache_path)  # noqa: PTH105
        except OSError:
            os.unlink(temporary)  # noqa: PTH108
