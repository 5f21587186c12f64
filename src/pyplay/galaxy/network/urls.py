"""Validate request URLs, format them for display, and derive their credential keys."""

import re
from urllib.parse import SplitResult, quote, urljoin, urlsplit, urlunsplit

from pyplay.base.addresses import shown_address
from pyplay.base.shortening import shorten
from pyplay.base.source.diagnostic_text import escape
from pyplay.galaxy.errors import ContentError

_DEFAULT_PORTS = {"https": 443, "http": 80}
_FORBIDDEN_CHARACTERS = re.compile(r"[\x00-\x20\x7f\\]")
_LOOPBACK = frozenset({"localhost", "127.0.0.1", "::1"})
_MAX_LENGTH = 4096
_MAX_SHOWN_LENGTH = 300


def checked_url(url: str, *, https_only: bool = False) -> str:
    """Return `url` in ASCII form. Raises ContentError if it is invalid or not allowed."""
    parts = _split(url)
    if parts.scheme not in _DEFAULT_PORTS or (https_only and parts.scheme != "https"):
        problem = "is not https" if https_only else "is neither https nor http"
        raise ContentError.of("bad-url", f"{display_url(url)!r} {problem}", help="use an https:// URL")
    if parts.username is not None or parts.password is not None:
        raise ContentError.of(
            "bad-url", f"{display_url(url)} contains a user name or a password",
            help="move the credentials from the URL to a .netrc file",
        )  # fmt: skip
    host = parts.hostname or ""
    try:
        if not host.isascii():
            host = host.encode("idna").decode()
    except UnicodeError as error:
        raise _invalid_url_error(url) from error
    netloc = f"[{host}]" if ":" in host else host
    if parts.port is not None:
        netloc += f":{parts.port}"
    path, query = (_ascii(text, url) for text in (parts.path or "/", parts.query))
    return urlunsplit((parts.scheme, netloc, path, query, ""))


def resolve_link(base: str, link: str) -> str:
    """Resolve `link` relative to the document at `base`. Raises ContentError if it is invalid."""
    if _FORBIDDEN_CHARACTERS.search(link):
        raise _invalid_url_error(link)
    try:
        return urljoin(base, link)
    except ValueError as error:
        raise _invalid_url_error(link) from error


def origin_of_url(url: str) -> tuple[str, str, int]:
    """Return the scheme, host and port of `url`. URLs with the same origin may share credentials."""
    parts = _split(url)
    return parts.scheme, (parts.hostname or "").lower(), parts.port or _DEFAULT_PORTS.get(parts.scheme, 0)


def may_send_secrets(url: str) -> bool:
    """Whether a request for `url` is encrypted, or stays on this machine."""
    scheme, host, _ = origin_of_url(url)
    return scheme == "https" or host in _LOOPBACK


def host_key(url: str) -> str:
    """Return the key under which credentials for `url` are stored: `host`, or `host:port` for a non-default port."""
    scheme, host, port = origin_of_url(url)
    host = f"[{host}]" if ":" in host else host
    return host if port == _DEFAULT_PORTS.get(scheme) else f"{host}:{port}"


def display_url(url: str) -> str:
    """Return `url` for messages, without possible secrets (passwords, queries) or control characters."""
    text = escape(shown_address(url)).replace("\n", "\\n").replace("\t", "\\t")
    return shorten(text, _MAX_SHOWN_LENGTH) + ("?…" if "?" in url else "")


def _split(url: str) -> SplitResult:
    """Return the parts of `url`. Raises ContentError if it is invalid."""
    if len(url) > _MAX_LENGTH or _FORBIDDEN_CHARACTERS.search(url):
        raise _invalid_url_error(url)
    try:
        parts = urlsplit(url)
        port = parts.port
    except ValueError as error:
        raise _invalid_url_error(url) from error
    if parts.scheme in _DEFAULT_PORTS and (not parts.hostname or port == 0 or parts.netloc.endswith(":")):
        raise _invalid_url_error(url)
    return parts


def _ascii(text: str, url: str) -> str:
    try:
        return quote(text, safe="!#$%&'()*+,/:;=?@[]~")
    except UnicodeError as error:
        raise _invalid_url_error(url) from error


def _invalid_url_error(url: str) -> ContentError:
    return ContentError.of(
        "bad-url", f"{display_url(url)!r} is not a valid URL", help="write a URL with https://, a host and a path"
    )
