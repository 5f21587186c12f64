"""Retry transient network errors, and explain permanent ones.

Source: RFC 9110, section 10.2.3 (Retry-After, in seconds or as a date); GitHub's documentation, "Rate limits for the
REST API". The CDN in front of galaxy.ansible.com answers 520 to a client that asks too often.

urllib3's `Retry` is not used, because it ends with the headers, and so cannot repeat or resume a body that breaks off.
"""

from __future__ import annotations

import http.client
import socket
import ssl
import time
from collections.abc import Callable, Mapping
from contextlib import closing
from email.utils import parsedate_to_datetime

from urllib3 import BaseHTTPResponse

from pyplay.base.dataclass import dataclass
from pyplay.galaxy.errors import ContentError, NotFoundError
from pyplay.galaxy.network.transport import CONNECTION_ERRORS, StatusError, cause_of, proxy_for
from pyplay.galaxy.network.urls import display_url, host_key, origin_of_url

ATTEMPTS, RATE_LIMITED_ATTEMPTS = 5, 8  # without Retry-After, the waits add up to 15 s and 127 s
LONGEST_WAIT = 120.0
_SECONDARY_LIMIT_WAIT = 60.0  # GitHub asks for a minute or more, and for longer waits if the limit persists
_MIN_PROGRESS_BYTES = 1 << 16
_RETRYABLE_STATUSES = frozenset({408, 500, 502, 503, 504})
_RATE_LIMIT_STATUSES = frozenset({429, 520})
_PROXY_REFUSALS = ("Tunnel connection failed: 403", "Tunnel connection failed: 407")  # as http.client reports them
_TLS_EOF_REASONS = frozenset({"UNEXPECTED_EOF_WHILE_READING", "EOF_OCCURRED"})
_NOT_TLS_REASONS = frozenset({"WRONG_VERSION_NUMBER", "HTTP_REQUEST", "UNKNOWN_PROTOCOL", "RECORD_LAYER_FAILURE"})


class SlowError(TimeoutError):
    """A server keeps sending data, but so slowly that the transfer would never finish."""


@dataclass(frozen=True, slots=True)
class RetryPolicy:
    """Retries requests with exponential backoff. Tests replace `sleep` and `now`, which returns the Unix time."""

    sleep: Callable[[float], None] = time.sleep
    now: Callable[[], float] = time.time

    def run[T](self, url: str, request: Callable[[], T], bytes_done: Callable[[], int] = lambda: 0) -> T:
        """Return the result of `request()`, retrying after transient errors. Raises ContentError if the retries fail.

        `bytes_done` returns how much has been downloaded so far. Progress of 64 KiB or more resets the count of
        attempts.
        """
        failures, last_bytes_done = 0, bytes_done()
        while True:
            try:
                return request()
            except StatusError as error:
                with closing(error.response) as response:
                    requested_wait = self._requested_wait(response.headers)
                    if requested_wait is None and _is_secondary_limit(response):
                        requested_wait = _SECONDARY_LIMIT_WAIT * 2**failures
                if error.status in _RATE_LIMIT_STATUSES or (error.status == 403 and requested_wait is not None):
                    failure, attempts = _rate_limit_error(url, error.status), RATE_LIMITED_ATTEMPTS
                else:
                    failure, attempts = (
                        _status_error(url, error.status),
                        ATTEMPTS * (error.status in _RETRYABLE_STATUSES),
                    )
            except CONNECTION_ERRORS as error:
                failure, attempts, requested_wait = _connection_error(url, error), ATTEMPTS * _is_retryable(error), None
            if bytes_done() >= last_bytes_done + _MIN_PROGRESS_BYTES:
                failures, last_bytes_done = 0, bytes_done()
            failures += 1
            if failures >= attempts:
                raise failure
            self.sleep(self._wait(url, requested_wait, failures))

    def _wait(self, url: str, requested_wait: float | None, failures: int) -> float:
        wait = 0.5 * 2**failures if requested_wait is None else requested_wait
        if wait > LONGEST_WAIT:
            message = f"{host_key(url)} asks to retry in {wait:.0f} seconds"
            raise ContentError.of("busy", message, help="try again later")
        return wait

    def _requested_wait(self, headers: Mapping[str, str]) -> float | None:
        """Return the seconds that a response asks the client to wait, or None if it does not say."""
        text, reset = (headers.get(name, "").strip() for name in ("Retry-After", "X-RateLimit-Reset"))
        if not text and headers.get("X-RateLimit-Remaining") == "0" and reset.isascii() and reset.isdecimal():
            return max(1.0, float(reset[:12]) - self.now())
        if text.isascii() and text.isdecimal():
            return float(text[:12])
        try:
            return max(0.0, parsedate_to_datetime(text).timestamp() - self.now())
        except ValueError, OverflowError:
            return None


def _is_secondary_limit(response: BaseHTTPResponse) -> bool:
    """Whether the response is GitHub's secondary rate limit, which only its text may reveal."""
    try:
        return response.status in {403, 429} and b"secondary rate limit" in response.read1(4096).lower()
    except CONNECTION_ERRORS:
        return False


def _is_retryable(error: BaseException) -> bool:
    """Whether a retry may help. It cannot help with certificate errors, unknown host names or closed ports."""
    reason = cause_of(error)
    if isinstance(reason, ssl.SSLError):
        return isinstance(reason, (ssl.SSLEOFError, ssl.SSLZeroReturnError)) or str(reason.reason) in _TLS_EOF_REASONS
    if isinstance(reason, (ConnectionRefusedError, http.client.InvalidURL, http.client.UnknownProtocol)):
        return False
    if isinstance(reason, socket.gaierror):
        return reason.errno == socket.EAI_AGAIN
    return not str(reason).startswith(_PROXY_REFUSALS)


def _connection_error(url: str, error: BaseException) -> ContentError:
    reason = cause_of(error)
    if isinstance(reason, ssl.SSLCertVerificationError):
        message = f"the certificate of {host_key(url)} is not trusted: {reason.verify_message}"
        return ContentError.of("tls", message, help="set SSL_CERT_FILE to its CA certificate")
    if isinstance(reason, ssl.SSLError) and str(reason.reason) in _NOT_TLS_REASONS:
        message = f"{host_key(url)} does not use TLS on that port"
        return ContentError.of("tls", message, help="check the port: https needs a server with TLS")
    message = f"cannot fetch {display_url(url)}: {_describe(reason)}"
    scheme = origin_of_url(url)[0]
    if proxy_for(url):
        hint = f"the request went to the proxy in {scheme}_proxy: check it, or add the server to no_proxy"
        return ContentError.of("unreachable", message, help=hint)
    return ContentError.of("unreachable", message, help="check the address, and that the server is running")


def _describe(reason: BaseException) -> str:
    if isinstance(reason, http.client.IncompleteRead):
        return "the connection was closed early"
    if isinstance(reason, ssl.SSLError):
        is_eof = isinstance(reason, ssl.SSLEOFError) or str(reason.reason) in _TLS_EOF_REASONS
        return "the connection was lost" if is_eof else f"TLS error: {str(reason.reason).lower().replace('_', ' ')}"
    if isinstance(reason, SlowError):
        return str(reason)
    if isinstance(reason, TimeoutError):
        return "the request timed out"
    if isinstance(reason, (http.client.BadStatusLine, http.client.LineTooLong)) and not isinstance(
        reason, http.client.RemoteDisconnected
    ):
        return "the response is not HTTP"
    return getattr(reason, "strerror", None) or str(reason) or type(reason).__name__


def _rate_limit_error(url: str, code: int) -> ContentError:
    message = f"{display_url(url)} returned {code}: the server limits the rate of requests"
    return ContentError.of("busy", message, help="try again later; a token often raises the limit")


def _status_error(url: str, code: int) -> ContentError:
    message = f"{display_url(url)} returned {code} {http.client.responses.get(code, '')}".rstrip()
    if code == 404:
        return NotFoundError.of("not-found", message, help="check the name and the server")
    if code in {401, 403}:
        return ContentError.of("refused", message, help=f"provide a valid token for {host_key(url)}")
    return ContentError.of("server", message, help="try again later, or contact the server's maintainer")
