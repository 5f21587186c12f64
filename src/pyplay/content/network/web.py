"""Fetch JSON documents and archives with retries and size limits, without leaking credentials."""

from __future__ import annotations

import http.client
import json
import time
import urllib.error
from typing import TYPE_CHECKING, Any, Protocol

from pyplay.content.faults import ContentError
from pyplay.content.network.download import Download, chunks
from pyplay.content.network.retries import RetryPolicy
from pyplay.content.network.transport import Transport
from pyplay.content.network.urls import shown
from pyplay.diagnostics.render import escape

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping
    from pathlib import Path

    from pyplay.content.network.credentials import Credentials

MAX_JSON = 32 << 20
MAX_ARCHIVE = 4 << 30
_LONGEST_DOCUMENT = 300.0


class Web(Protocol):
    """The interface for fetching documents and archives."""

    def json(self, url: str, *, headers: Mapping[str, str] | None = None) -> tuple[Any, str]:
        """Return the JSON document at `url`, and its URL after redirects. Raises NotFoundError for 404."""
        ...

    def download(
        self, url: str, target: Path, *, headers: Mapping[str, str] | None = None,
        progress: Callable[[int, int | None], None] | None = None,
    ) -> str:  # fmt: skip
        """Download `url` to `target` and return its SHA-256 in hexadecimal.

        `progress` receives the bytes so far, and the total if the server reports it.
        """
        ...


class HttpWeb:
    """HTTP by the standard library.

    `timeout` is how long a server may be silent, in seconds. `verify` enables certificate checks. `https_only` rejects
    other schemes, and `json_type` rejects documents without a JSON content type. `credentials` are sent for documents,
    never for archives. `sleep`, `now` and `clock` correspond to the functions of `time`.
    """

    def __init__(  # keywords but one
        self, timeout: float = 60, *, verify: bool = True, https_only: bool = False, json_type: bool = False,
        credentials: Credentials | None = None, sleep: Callable[[float], None] = time.sleep,
        now: Callable[[], float] = time.time, clock: Callable[[], float] = time.monotonic,
    ) -> None:  # fmt: skip
        self.timeout, self.verify = timeout, verify
        self._json_type, self._credentials, self._clock = json_type, credentials, clock
        self._transport = Transport(timeout, verify=verify, https_only=https_only)
        self._retries = RetryPolicy(sleep, now)

    def json(self, url: str, *, headers: Mapping[str, str] | None = None) -> tuple[Any, str]:
        """Return the JSON document at `url`, and its URL after redirects. Raises NotFoundError for 404."""
        words = {"Accept": "application/json", **(headers or {})}
        body, where, kind = self._retries.ask(url, lambda: self._body(url, words, MAX_JSON, self._authorization))
        if self._json_type and kind != "application/json":
            message = f"{shown(url)} has the content type {escape(kind)[:100]}, not application/json"
            raise ContentError.of("bad-answer", message, help="configure the server to send .json as application/json")
        return _parsed(body, url), where

    def content(self, url: str, max_bytes: int) -> bytes:
        """Fetch `url` without credentials. More than `max_bytes` is an error."""
        return self._retries.ask(url, lambda: self._body(url, {}, max_bytes, _nobody))[0]

    def download(
        self, url: str, target: Path, *, headers: Mapping[str, str] | None = None,
        progress: Callable[[int, int | None], None] | None = None,
    ) -> str:  # fmt: skip
        """Download `url` to `target` and return its SHA-256. Only credentials in `headers` are sent.

        An interrupted download, even from an earlier run, is resumed if the server supports that.
        """
        whole = Download(url, target, max_bytes=MAX_ARCHIVE, progress=progress or _silent)
        self._retries.ask(url, lambda: self._part(whole, url, headers or {}), lambda: whole.size)
        return whole.finish()

    def _part(self, whole: Download, url: str, headers: Mapping[str, str]) -> None:
        try:
            answer = self._transport.open(url, {**headers, **whole.headers}, _nobody)
        except urllib.error.HTTPError as error:
            if error.code != 416:
                raise
            error.close()
            whole.forget()
            answer = self._transport.open(url, headers, _nobody)
        with answer:
            _check_encoding(answer, url)
            whole.take(answer, timeout=self.timeout, clock=self._clock)

    def _body(
        self, url: str, headers: Mapping[str, str], max_bytes: int, authorization: Callable[[str], str]
    ) -> tuple[bytes, str, str]:
        """Return the content of `url`, its URL after redirects, and its type."""
        with self._transport.open(url, headers, authorization) as answer:
            _check_encoding(answer, url)
            expected = answer.headers.get("Content-Length", "")
            count = int(expected) if expected.isascii() and expected.isdecimal() and len(expected) < 19 else None
            body = bytearray()
            if count is None or count <= max_bytes:
                for chunk in chunks(answer, timeout=self.timeout, clock=self._clock, total=_LONGEST_DOCUMENT):
                    body += chunk
                    if len(body) > max_bytes:
                        break
            if len(body) > max_bytes or (count or 0) > max_bytes:
                message = f"the response from {shown(url)} is larger than {max_bytes >> 20} MB"
                raise ContentError.of("bad-answer", message, help="check the address")
            if count is not None and count != len(body):
                raise http.client.IncompleteRead(b"", abs(count - len(body)))
            return bytes(body), str(answer.url), str(answer.headers.get_content_type())

    def _authorization(self, url: str) -> str:
        return self._credentials.authorization(url) if self._credentials else ""


def _parsed(body: bytes, url: str) -> Any:
    try:
        return json.loads(body)
    except RecursionError as error:
        message = f"{shown(url)} returned JSON that is nested too deeply"
        raise ContentError.of("bad-answer", message, help="report this to the server's maintainer") from error
    except ValueError as error:
        begin = body[:60].decode(errors="replace")
        message = f"{shown(url)} did not return JSON: {begin!r}"
        raise ContentError.of(
            "bad-answer", message, help="check that the address points to the right kind of server"
        ) from error


def _check_encoding(answer: Any, url: str) -> None:
    encoding = answer.headers.get("Content-Encoding", "identity")
    if encoding.lower() not in {"identity", ""}:
        message = f"{shown(url)} was sent with the unexpected encoding {escape(encoding)[:100]}"
        raise ContentError.of("bad-answer", message, help="report this to the server's maintainer")


def _nobody(_url: str) -> str:
    """Return no credentials."""
    return ""


def _silent(_done: int, _total: int | None) -> None:
    pass
