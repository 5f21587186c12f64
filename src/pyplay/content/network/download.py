"""Resumable downloads, also across runs.

NAME.resume, next to a partial file, records its URL and the server's validator; a download resumes only if the content
is the same. Source: RFC 9110, sections 8.8 (validators), 13.1.5 (If-Range) and 14.
"""

from __future__ import annotations

import errno
import hashlib
import http.client
import json
import re
import time
from contextlib import contextmanager
from email.utils import parsedate_to_datetime
from typing import TYPE_CHECKING, Any

from pyplay.content.faults import ContentError
from pyplay.content.network.retries import SlowError
from pyplay.content.network.urls import shown

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Iterator
    from pathlib import Path

CHUNK = 1 << 18
LEAST_PER_SECOND = 1 << 10
_DISK_ERRORS = frozenset({
    errno.ENOSPC, errno.EDQUOT, errno.EACCES, errno.EROFS, errno.EFBIG, errno.EIO, errno.ENOENT, errno.ENOTDIR,
    errno.EISDIR, errno.EPERM,
})  # fmt: skip
_PART = re.compile(r"bytes ([0-9]{1,18})-([0-9]{1,18})/([0-9]{1,18})", re.ASCII)


class Download:
    """One file that is fetched from `url` to `target`, in one answer or several."""

    def __init__(self, url: str, target: Path, *, max_bytes: int, progress: Callable[[int, int | None], None]) -> None:
        self._url, self._target, self._max_bytes, self._progress = url, target, max_bytes, progress
        self._notes = target.with_name(target.name + ".resume")
        self._validator = self._known()
        self._digest: Any = None

    @property
    def size(self) -> int:
        """The number of bytes downloaded so far."""
        try:
            return self._target.stat().st_size
        except OSError:
            return 0

    @property
    def headers(self) -> dict[str, str]:
        """The headers that request the missing range; empty if the download cannot be resumed."""
        if not self._validator or not self.size:
            return {}
        return {"Range": f"bytes={self.size}-", "If-Range": self._validator}

    def forget(self) -> None:
        """Discard the resume state."""
        self._validator = ""
        self._notes.unlink(missing_ok=True)

    def take(self, answer: Any, *, timeout: float, clock: Callable[[], float]) -> None:
        """Write the response body. Raise IncompleteRead where it ends too early."""
        start, total = self._place(answer)
        if total is not None and total > self._max_bytes:
            raise self._too_large()
        with _writing(self._target), self._target.open("r+b" if start else "wb") as stream:
            self._digest = hashlib.sha256()
            if start:
                while chunk := stream.read(CHUNK):
                    self._digest.update(chunk)
            else:
                self._note(answer)
        size = start
        self._progress(size, total)
        with _writing(self._target), self._target.open("ab") as stream:
            for chunk in chunks(answer, timeout=timeout, clock=clock):
                size += len(chunk)
                if size > self._max_bytes:
                    raise self._too_large()
                stream.write(chunk)
                self._digest.update(chunk)
                self._progress(size, total)
        if total is not None and size != total:
            raise http.client.IncompleteRead(b"", abs(total - size))

    def finish(self) -> str:
        """Discard the resume state and return the SHA-256 of the complete file."""
        self._notes.unlink(missing_ok=True)
        return str(self._digest.hexdigest())

    def _place(self, answer: Any) -> tuple[int, int | None]:
        """Return where the answer begins in the file, and the size of the file, or None if the server does not say."""
        length = answer.headers.get("Content-Length", "")
        count = int(length) if length.isascii() and length.isdecimal() and len(length) < 19 else None
        if answer.status != 206:
            return 0, count
        match = _PART.fullmatch(answer.headers.get("Content-Range", ""))
        if match is None or int(match[1]) != self.size or int(match[2]) + 1 != int(match[3]):
            self.forget()
            raise http.client.HTTPException("the server sent a different range than requested")
        return int(match[1]), int(match[3])

    def _note(self, answer: Any) -> None:
        self._validator = _validator(answer.headers)
        if self._validator:
            self._notes.write_text(json.dumps({"url": self._url, "validator": self._validator}))
        else:
            self._notes.unlink(missing_ok=True)

    def _known(self) -> str:
        try:
            data = json.loads(self._notes.read_bytes())
            return str(data["validator"]) if data["url"] == self._url else ""
        except (OSError, ValueError, KeyError, TypeError, RecursionError):
            return ""

    def _too_large(self) -> ContentError:
        message = f"{shown(self._url)} is larger than {self._max_bytes >> 20} MB"
        return ContentError.of("too-large", message, help="check that this is the right file")


@contextmanager
def _writing(path: Path) -> Generator[None]:
    """Turn errors of the disk into ContentError, so that they are not retried like network errors."""
    try:
        yield
    except OSError as error:
        if error.errno not in _DISK_ERRORS:
            raise
        message = f"cannot write {path}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="free some space, or check the permissions") from error


def chunks(
    answer: Any, *, timeout: float, clock: Callable[[], float] = time.monotonic, total: float = float("inf")
) -> Iterator[bytes]:
    """Yield the response body. Raises SlowError if it only trickles in, or takes more than `total` seconds."""
    first = began = clock()
    received = 0
    while chunk := answer.read1(CHUNK):
        yield chunk
        received += len(chunk)
        now = clock()
        if now - began > timeout:
            if received < LEAST_PER_SECOND * (now - began):
                raise SlowError(f"it sends less than {LEAST_PER_SECOND} bytes per second")
            began, received = now, 0
        if now - first > total:
            raise SlowError(f"it takes more than {total:.0f} seconds")


def _validator(headers: Any) -> str:
    """Return a validator for exactly this content: a strong ETag, or a modification time well before the response."""
    tag = str(headers.get("ETag", ""))
    if tag.startswith('"') and tag.isascii() and tag.isprintable():
        return tag
    changed = str(headers.get("Last-Modified", ""))
    try:
        age = parsedate_to_datetime(str(headers.get("Date", ""))) - parsedate_to_datetime(changed)
    except (ValueError, TypeError, OverflowError):
        return ""
    return changed if age.total_seconds() >= 60 and changed.isprintable() else ""
