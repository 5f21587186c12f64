"""Downloads that resume after an interruption, even in a later run of pyplay.

A partial download `NAME` has a companion file, `NAME.resume`. The companion holds the URL and the server's *validator*
(an ETag or modification time). The download resumes only if the validator shows that the content has not changed.
Source: RFC 9110, sections 8.8 (validators), 13.1.5 (If-Range) and 14.
"""

import errno
import gzip
import hashlib
import http.client
import json
import re
import time
import zlib
from collections.abc import Callable, Generator, Iterator, Mapping
from contextlib import contextmanager
from email.utils import parsedate_to_datetime
from typing import Any, BinaryIO
lazy from pathlib import Path

from urllib3 import BaseHTTPResponse

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.retries import SlowError
from pyplay.galaxy.network.urls import display_url

CHUNK = 1 << 18
MIN_BYTES_PER_SECOND = 1 << 10
_DISK_ERRORS = frozenset({
    errno.ENOSPC, errno.EDQUOT, errno.EACCES, errno.EROFS, errno.EFBIG, errno.EIO, errno.ENOENT, errno.ENOTDIR,
    errno.EISDIR, errno.EPERM,
})  # fmt: skip
_COMPRESSED = (b"PK", b"\x1f\x8b")  # how a zip and a .tar.gz begin
_CONTENT_RANGE = re.compile(r"bytes ([0-9]{1,18})-([0-9]{1,18})/([0-9]{1,18})", re.ASCII)


class Download:
    """The download of `url` to `target`, which may take several HTTP responses.

    `is_gzipped` is whether the server has named gzip as the encoding.
    """

    def __init__(self, url: str, target: Path, *, max_bytes: int, progress: Callable[[int, int | None], None]) -> None:
        self._url, self._target, self._max_bytes, self._progress = url, target, max_bytes, progress
        self._resume_file = target.with_name(target.name + ".resume")
        self._validator = self._read_validator()
        self._digest: Any = None
        self.is_gzipped = False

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

    def discard_resume_state(self) -> None:
        """Forget the validator, so that the next request starts from the beginning."""
        self._validator = ""
        self._resume_file.unlink(missing_ok=True)

    def receive(self, response: BaseHTTPResponse, *, timeout: float, clock: Callable[[], float]) -> None:
        """Write the body of `response` to the file. Raises IncompleteRead if the body ends too early."""
        start, total = self._parse_range(response)
        if total is not None and total > self._max_bytes:
            raise self._too_large_error()
        with _translating_disk_errors(self._target), self._target.open("r+b" if start else "wb") as stream:
            self._digest = hashlib.sha256()
            if start:
                while chunk := stream.read(CHUNK):
                    self._digest.update(chunk)
            else:
                self._save_validator(response)
        size = start
        self._progress(size, total)
        with _translating_disk_errors(self._target), self._target.open("ab") as stream:
            for chunk in chunks(response, timeout=timeout, clock=clock):
                size += len(chunk)
                if size > self._max_bytes:
                    raise self._too_large_error()
                stream.write(chunk)
                self._digest.update(chunk)
                self._progress(size, total)
        if total is not None and size != total:
            raise http.client.IncompleteRead(b"", abs(total - size))

    def finish(self) -> str:
        """Discard the resume state and return the SHA-256 of the complete file."""
        self._resume_file.unlink(missing_ok=True)
        if self.is_gzipped:
            self._decode()
        return str(self._digest.hexdigest())

    def _decode(self) -> None:
        """Take off the encoding if an archive is inside. Otherwise the server has only labelled a .tar.gz like that."""
        with (
            _translating_disk_errors(self._target),
            self._target.open("rb") as file,
            unpacking(file, self._url) as inner,
        ):
            if not inner.peek(2).startswith(_COMPRESSED):
                return
            self._target.unlink()
            self._digest = hashlib.sha256()
            with self._target.open("wb") as stream:
                while chunk := inner.read(CHUNK):
                    stream.write(chunk)
                    self._digest.update(chunk)
                    if stream.tell() > self._max_bytes:
                        raise self._too_large_error()

    def _parse_range(self, response: BaseHTTPResponse) -> tuple[int, int | None]:
        """Return the file offset at which `response` begins, and the file's total size, or None if unknown."""
        if response.status != 206:
            return 0, response.length_remaining
        match = _CONTENT_RANGE.fullmatch(response.headers.get("Content-Range", ""))
        if match is None or int(match[1]) != self.size or int(match[2]) + 1 != int(match[3]):
            self.discard_resume_state()
            raise http.client.HTTPException("the server sent a different range than requested")
        return int(match[1]), int(match[3])

    def _save_validator(self, response: BaseHTTPResponse) -> None:
        self._validator = _validator_of(response.headers)
        if self._validator:
            self._resume_file.write_text(json.dumps({"url": self._url, "validator": self._validator}))
        else:
            self._resume_file.unlink(missing_ok=True)

    def _read_validator(self) -> str:
        try:
            data = json.loads(self._resume_file.read_bytes())
            return str(data["validator"]) if data["url"] == self._url else ""
        except OSError, ValueError, KeyError, TypeError, RecursionError:
            return ""

    def _too_large_error(self) -> ContentError:
        message = f"{display_url(self._url)} is larger than {self._max_bytes >> 20} MB"
        return ContentError.of("too-large", message, help="check that this is the right file")


@contextmanager
def unpacking(body: BinaryIO, url: str) -> Generator[gzip.GzipFile]:
    """Yield the content of a `body` that has the encoding gzip. Raises ContentError if it is damaged."""
    try:
        with gzip.GzipFile(fileobj=body) as stream:
            yield stream
    except (gzip.BadGzipFile, EOFError, zlib.error) as error:
        message = f"{display_url(url)} was sent with the encoding gzip, but cannot be unpacked"
        raise ContentError.of("bad-answer", message, help="report this to the server's maintainer") from error


@contextmanager
def _translating_disk_errors(path: Path) -> Generator[None]:
    """Turn disk errors into ContentError, so that they are not retried like network errors."""
    try:
        yield
    except OSError as error:
        if error.errno not in _DISK_ERRORS:
            raise
        message = f"cannot write {path}: {error.strerror}"
        raise ContentError.of("unwritable", message, help="free some space, or check the permissions") from error


def chunks(
    response: BaseHTTPResponse,
    *,
    timeout: float,
    clock: Callable[[], float] = time.monotonic,
    total: float = float("inf"),
) -> Iterator[bytes]:
    """Yield the response body in chunks.

    Raises SlowError if the transfer takes more than `total` seconds, or if its average rate over `timeout` seconds is
    below `MIN_BYTES_PER_SECOND`.
    """
    start_time = window_start = clock()
    received = 0
    while chunk := response.read1(CHUNK):
        yield chunk
        received += len(chunk)
        now = clock()
        if now - window_start > timeout:
            if received < MIN_BYTES_PER_SECOND * (now - window_start):
                raise SlowError(f"it sends less than {MIN_BYTES_PER_SECOND} bytes per second")
            window_start, received = now, 0
        if now - start_time > total:
            raise SlowError(f"it takes more than {total:.0f} seconds")


def _validator_of(headers: Mapping[str, str]) -> str:
    """Return a strong validator from response `headers`, or "" if there is none.

    That is a strong ETag, or else a `Last-Modified` time that is at least 60 seconds older than the response.
    """
    tag = headers.get("ETag", "")
    if tag.startswith('"') and tag.isascii() and tag.isprintable():
        return tag
    changed = headers.get("Last-Modified", "")
    try:
        age = parsedate_to_datetime(headers.get("Date", "")) - parsedate_to_datetime(changed)
    except ValueError, TypeError, OverflowError:
        return ""
    return changed if age.total_seconds() >= 60 and changed.isprintable() else ""
