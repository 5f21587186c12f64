"""Slots and notes that all workers of a controller share, because sshd counts their logins together.

A slot is a lock on one byte of the shared file, so the system releases it if its worker dies. A note is a line of JSON.
"""

import asyncio
import fcntl
import hashlib
import json
import os
import random
import time
from collections.abc import AsyncGenerator, Hashable
from contextlib import asynccontextmanager, suppress

_POLL_SECONDS = 0.05
_NOTE_SECONDS = 600.0  # a controller may run for weeks, and servers change
_MAX_SLOTS = 256


class SharedState:
    """The state in the file `descriptor`. With None, it is shared only within this worker.

    A key must have the same `repr` in all workers.
    """

    def __init__(self, descriptor: int | None = None) -> None:
        self._descriptor = descriptor
        self._held: set[int] = set()  # a process does not conflict with its own locks
        self._notes: dict[int, tuple[float, str]] = {}  # with the time of writing
        self._bytes_read = 0

    @asynccontextmanager
    async def slot(self, key: Hashable, count: int, seconds: float) -> AsyncGenerator[None]:
        """Wait for one of the `count` slots of `key`. Hold it for the block, but for at most `seconds`."""
        first = _number_of(key) * _MAX_SLOTS
        while (offset := next(filter(self._try_lock, range(first, first + count)), None)) is None:  # noqa: ASYNC110
            await asyncio.sleep(_POLL_SECONDS * random.random())  # noqa: S311  # jitter, not cryptography
        held = [offset]

        def release() -> None:
            if held:
                self._unlock(held.pop())

        timer = asyncio.get_running_loop().call_later(seconds, release)
        try:
            yield
        finally:
            timer.cancel()
            release()

    def note(self, key: Hashable) -> str | None:
        """Return the latest note under `key`, or None if there is no recent one."""
        self._read_notes()
        written, text = self._notes.get(_number_of(key), (0.0, None))
        return text if time.monotonic() - written < _NOTE_SECONDS else None

    def write_note(self, key: Hashable, text: str) -> None:
        """Store `text` under `key`."""
        number = _number_of(key)
        self._notes[number] = time.monotonic(), text
        if self._descriptor is not None:
            with suppress(OSError):
                os.write(self._descriptor, json.dumps([number, *self._notes[number]]).encode() + b"\n")

    def _read_notes(self) -> None:
        if self._descriptor is None:
            return
        unread = os.pread(self._descriptor, os.fstat(self._descriptor).st_size - self._bytes_read, self._bytes_read)
        *lines, unfinished = unread.split(b"\n")
        self._bytes_read += len(unread) - len(unfinished)
        for line in lines:
            with suppress(ValueError):  # a full disk may have cut a line off
                number, written, text = json.loads(line)
                self._notes[number] = written, text

    def _try_lock(self, offset: int) -> bool:
        if offset in self._held:
            return False
        try:
            if self._descriptor is not None:
                fcntl.lockf(self._descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB, 1, offset)
        except BlockingIOError, PermissionError:
            return False
        except OSError:
            pass  # the file system has no locks, so only this worker's logins are counted
        self._held.add(offset)
        return True

    def _unlock(self, offset: int) -> None:
        self._held.remove(offset)
        if self._descriptor is not None:
            with suppress(OSError):
                fcntl.lockf(self._descriptor, fcntl.LOCK_UN, 1, offset)


def _number_of(key: Hashable) -> int:
    return int.from_bytes(hashlib.sha256(ascii(key).encode()).digest()[:6])
