"""Validate request URLs, format them for display, and derive their credential keys."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING
from urllib.parse import quote, urljoin, urlsplit, urlunsplit

from pyplay.content.faults import ContentError
from pyplay.diagnostics.render import escape

if TYPE_CHECKING:
    from urllib.parse import SplitResult

_PORTS = {"https": 443, "http": 80}
_BEYOND_URLS = re.compile(r"[\x00-\x20\x7f\\]")
_LONGEST = 4096
_LONGEST_SHOWN = 300


def checked_url(url: str, *, https_only: bool = False) -> str:
    """Return `url` in ASCII form. Raises ContentError if it is invalid or not allowed."""
    parts = _split(url)
    if parts.scheme not in _PORTS or (https_only and parts.scheme != "https"):
        what = "is not https" if https_only else "is neither https nor http"
        raise ContentError.of("bad-url", f"{shown(url)!r} {what}", help="use an https:// URL")
    if parts.username is not None or parts.password is not None:
        raise ContentError.of(
            "bad-url", f"{shown(url)} contains a user name or a password",
            help="move the credentials from the URL to a .netrc file",
        )  # fmt: skip
    host = parts.hostname or ""
    try:
        if not host.isascii():
            host = host.encode("idna").decode()
    except UnicodeError as error:
        raise _no_url(url) from error
    netloc = f"[{host}]" if ":" in host else host
    if parts.port is not None:
        netloc += f":{parts.port}"
    path, query = (_ascii(text, url) for text in (parts.path or "/", parts.query))
    return urlunsplit((parts.scheme, netloc, path, query, ""))


def resolved(base: str, link: str) -> str:
    """Resolve `link` relative to the document at `base`. Raises ContentError if it is invalid."""
    if _BEYOND_URLS.search(link):
        raise _no_url(link)
    try:
        return urljoin(base, link)
    except ValueError as error:
        raise _no_url(link) from error


def origin_of_url(url: str) -> tuple[str, str, int]:
    """Return scheme, host and port: where secrets for one URL may be sent."""
    parts = _split(url)
    return parts.scheme, (parts.hostname or "").lower(), parts.port or _PORTS.get(parts.scheme, 0)


def host_key(url: str) -> str:
    """Return the credential key of `url`: its host, with the port unless that is the default."""
    scheme, host, port = origin_of_url(url)
    host = f"[{host}]" if ":" in host else host
    return host if port == _PORTS.get(scheme) else f"{host}:{port}"


def shown(url: str) -> str:
    """Return `url` for messages, without possible secrets (passwords, queries) or control characters."""
    head, mark, _ = url.partition("?")
    scheme, colon, rest = head.partition("://")
    if colon:
        netloc, slash, path = rest.partition("/")
        head = scheme + colon + netloc.rpartition("@")[2] + slash + path
    text = escape(head).replace("\n", "\\n").replace("\t", "\\t")
    return (text if len(text) <= _LONGEST_SHOWN else text[:_LONGEST_SHOWN] + "…") + ("?…" if mark else "")


def _split(url: str) -> SplitResult:
    """Return the parts of `url`. Raises ContentError if it is invalid."""
    if len(url) > _LONGEST or _BEYOND_URLS.search(url):
        raise _no_url(url)
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError as error:
        raise _no_url(url) from error
    if parts.scheme in _PORTS and (not parts.hostname or port == 0 or parts.netloc.endswith(":")):
        raise _no_url(url)
    return parts


def _ascii(text: str, url: str) -> str:
    try:
        return quote(text, safe="!#$%&'()*+,/:;=?@[]~")
    except UnicodeError as error:
        raise _no_url(url) from error


def _no_url(url: str) -> ContentError:
    return ContentError.of(
        "bad-url", f"{shown(url)!r} is not a valid URL", help="write a URL with https://, a host and a path"
    )
