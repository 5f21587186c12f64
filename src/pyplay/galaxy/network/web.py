"""Fetch JSON documents and archives with retries and size limits, without leaking credentials."""

import io
import json
import time
from collections.abc import Callable, Mapping
from functools import partial
from typing import Any, Protocol
from urllib.parse import urlencode
lazy from pathlib import Path

from urllib3 import BaseHTTPResponse

from pyplay.base.source.diagnostic_text import escape
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.download import Download, chunks, unpacking
from pyplay.galaxy.network.retries import RetryPolicy
from pyplay.galaxy.network.transport import StatusError, Transport, check_encrypted
from pyplay.galaxy.network.urls import display_url

MAX_JSON = 32 << 20
MAX_ARCHIVE = 4 << 30
_MAX_DOCUMENT_SECONDS = 300.0
_GZIP = ("gzip", "x-gzip")  # an object store sends a file as it is stored, whatever the client accepts


class Web(Protocol):
    """The interface for fetching documents and archives."""

    def json(self, url: str) -> tuple[Any, str]:
        """Return the JSON document at `url`, and its URL after redirects. Raises NotFoundError for 404."""
        ...

    def download(self, url: str, target: Path, *, progress: Callable[[int, int | None], None] | None = None) -> str:
        """Download `url` to `target` and return its SHA-256 in hexadecimal.

        `progress` receives the bytes so far, and the total if the server reports it.
        """
        ...


class Authorizer(Protocol):
    """The source of the Authorization header for each request."""

    def authorization(self, url: str) -> str:
        """Return the header for `url`, or "" if it gets none."""
        ...

    def renew(self, url: str) -> bool:
        """Whether a request for `url`, which was refused, is worth repeating with a new header."""
        ...


class HttpWeb:
    """The implementation of `Web` over HTTP.

    - `timeout` is how many seconds a server may stay silent.
    - `verify` enables certificate checks.
    - `https_only` rejects URLs with any other scheme.
    - `json_type` rejects JSON responses that have another content type.
    - `credentials` are sent with requests for JSON, and with other downloads only if `private_archives` is true.
    - `sleep`, `now` and `clock` are replaced in tests.
    """

    def __init__(
        self, timeout: float = 60, *, verify: bool = True, https_only: bool = False, json_type: bool = False,
        credentials: Authorizer | None = None, private_archives: bool = False,
        sleep: Callable[[float], None] = time.sleep, now: Callable[[], float] = time.time,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:  # fmt: skip
        self.timeout, self.verify = timeout, verify
        self._json_type, self._credentials, self._clock = json_type, credentials, clock
        self._archive_credentials = credentials if private_archives else None
        self._transport = Transport(timeout, verify=verify, https_only=https_only)
        self._retries = RetryPolicy(sleep, now)

    def json(self, url: str, *, headers: Mapping[str, str] | None = None) -> tuple[Any, str]:
        """Return the JSON document at `url`, and its URL after redirects. Raises NotFoundError for 404."""
        request_headers = {"Accept": "application/json", **(headers or {})}
        body, final_url, content_type = self._retries.run(
            url, lambda: self._read_body(url, request_headers, MAX_JSON, self._credentials)
        )
        if self._json_type and content_type != "application/json":
            message = f"{display_url(url)} has the content type {escape(content_type)[:100]}, not application/json"
            raise ContentError.of("bad-answer", message, help="configure the server to send .json as application/json")
        return _parse_json(body, url), final_url

    def content(self, url: str, max_bytes: int) -> bytes:
        """Return the body of `url`, fetched without credentials. A body larger than `max_bytes` is an error."""
        return self._retries.run(url, lambda: self._read_body(url, {}, max_bytes, None))[0]

    def post_form(self, url: str, fields: Mapping[str, str]) -> Any:
        """POST the secret `fields` as a form, and return the JSON answer, even with status 400 or 401."""
        check_encrypted(url)
        headers = {"Accept": "application/json", "Content-Type": "application/x-www-form-urlencoded"}

        def post() -> bytes:
            try:
                response = self._transport.post(url, headers, urlencode(fields).encode())
            except StatusError as error:
                if error.status not in (400, 401) or _content_type(error.response) != "application/json":
                    raise
                response = error.response
            with response:
                return self._read(response, url, MAX_JSON)

        return _parse_json(self._retries.run(url, post), url)

    def download(self, url: str, target: Path, *, progress: Callable[[int, int | None], None] | None = None) -> str:
        """Download `url` to `target` and return its SHA-256.

        An interrupted download, even from an earlier run, is resumed if the server supports that.
        """
        download = Download(url, target, max_bytes=MAX_ARCHIVE, progress=progress or (lambda _done, _total: None))
        self._retries.run(url, lambda: self._download_rest(download, url), lambda: download.size)
        return download.finish()

    def _download_rest(self, download: Download, url: str) -> None:
        try:
            response = self._open(url, download.headers, self._archive_credentials)
        except StatusError as error:
            if error.status != 416:
                raise
            error.response.close()
            download.discard_resume_state()
            response = self._open(url, {}, self._archive_credentials)
        with response:
            download.is_gzipped = _is_gzipped(response, url)
            download.receive(response, timeout=self.timeout, clock=self._clock)

    def _open(self, url: str, headers: Mapping[str, str], credentials: Authorizer | None) -> BaseHTTPResponse:
        """Return the response for `url`. If a token has expired early, get another once."""
        request = partial(
            self._transport.open, url, headers, credentials.authorization if credentials else lambda _: ""
        )
        try:
            return request()
        except StatusError as error:
            if error.status != 401 or not (credentials and credentials.renew(str(error.response.url))):
                raise
            error.response.close()
        return request()

    def _read_body(
        self, url: str, headers: Mapping[str, str], max_bytes: int, credentials: Authorizer | None
    ) -> tuple[bytes, str, str]:
        """Return the body of `url`, the final URL after redirects, and the content type."""
        with self._open(url, headers, credentials) as response:
            return self._read(response, url, max_bytes), str(response.url), _content_type(response)

    def _read(self, response: BaseHTTPResponse, url: str, max_bytes: int) -> bytes:
        is_gzipped, body, announced = _is_gzipped(response, url), bytearray(), response.length_remaining or 0
        if announced <= max_bytes:
            for chunk in chunks(response, timeout=self.timeout, clock=self._clock, total=_MAX_DOCUMENT_SECONDS):
                body += chunk
                if len(body) > max_bytes:
                    break
        if is_gzipped and max(announced, len(body)) <= max_bytes:
            body = _gunzipped(body, url, max_bytes + 1)
        if max(announced, len(body)) > max_bytes:
            message = f"the response from {display_url(url)} is larger than {max_bytes >> 20} MB"
            raise ContentError.of("bad-answer", message, help="check the address")
        return bytes(body)


def _content_type(response: BaseHTTPResponse) -> str:
    return response.headers.get("Content-Type", "text/plain").partition(";")[0].strip().lower()


def _parse_json(body: bytes, url: str) -> Any:
    try:
        return json.loads(body)
    except RecursionError as error:
        message = f"{display_url(url)} returned JSON that is nested too deeply"
        raise ContentError.of("bad-answer", message, help="report this to the server's maintainer") from error
    except ValueError as error:
        beginning = body[:60].decode(errors="replace")
        message = f"{display_url(url)} did not return JSON: {beginning!r}"
        raise ContentError.of(
            "bad-answer", message, help="check that the address points to the right kind of server"
        ) from error


def _is_gzipped(response: BaseHTTPResponse, url: str) -> bool:
    encoding = response.headers.get("Content-Encoding", "identity")
    if encoding.lower() not in {"identity", "", *_GZIP}:
        message = f"{display_url(url)} was sent with the unexpected encoding {escape(encoding)[:100]}"
        raise ContentError.of("bad-answer", message, help="report this to the server's maintainer")
    return encoding.lower() in _GZIP


def _gunzipped(body: bytearray, url: str, size: int) -> bytes:
    """Return the first `size` bytes of what `body` holds."""
    with unpacking(io.BytesIO(body), url) as stream:
        return stream.read(size)
