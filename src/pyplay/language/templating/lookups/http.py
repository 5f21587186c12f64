"""Fetch a URL for the `url` lookup, with the client that modules use."""

from __future__ import annotations

import ssl
import urllib.error
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field
from typing import Any, cast
from urllib.parse import urlsplit

from pyplay.base.dataclass import dataclass
from pyplay.base.source import inputs
from pyplay.language.templating.lookups.base import LookupFailed
from pyplay.remote.module_utils.no_log import mask_logins
from pyplay.remote.module_utils.urls import Request as HostRequest
from pyplay.remote.module_utils.urls import RequestFailed, blocks, open_url

REDIRECTS = ("all", "yes", "none", "no", "safe", "urllib2")


@dataclass(frozen=True, slots=True)
class Request:
    """The options of an HTTP request, as the `url` lookup names them. `timeout` is in seconds."""

    validate_certs: bool = True
    ca_path: str | None = None
    ciphers: Sequence[str] = ()
    use_proxy: bool = True
    username: str | None = None
    password: str | None = None
    force_basic_auth: bool = False
    use_netrc: bool = True
    use_gssapi: bool = False
    headers: Mapping[str, Any] = field(default_factory=dict[str, Any])
    unredirected_headers: Sequence[str] = ()
    http_agent: str = "ansible-httpget"
    force: bool = False
    timeout: float = 10.0
    follow_redirects: str = "urllib2"
    unix_socket: str | None = None


def fetch(url: str, options: Request) -> bytes:
    """Return the content of `url`, which may come from a managed host. Raises LookupFailed."""
    request, content = _prepared(url, options), bytearray()
    try:
        with cast("Any", open_url(request)) as response:
            for block in cast("Iterable[bytes]", blocks(response)):
                content += block
                if len(content) > inputs.MAX_READ:
                    limit = f"{inputs.MAX_READ >> 20} MiB"
                    raise LookupFailed(f"lookup 'url': {request.url}: the response has more than {limit}")
    except (RequestFailed, OSError) as error:
        raise _failure(request.url, error) from error
    return bytes(content)


def _prepared(url: str, options: Request) -> HostRequest:
    if options.follow_redirects not in REDIRECTS:
        message = f"lookup 'url': unknown follow_redirects {options.follow_redirects!r}"
        raise LookupFailed(message, help=f"one of {', '.join(REDIRECTS)}")
    try:
        scheme = urlsplit(url).scheme
    except ValueError as error:
        raise LookupFailed(f"lookup 'url': {mask_logins(url)!r} is not a valid URL: {error}") from error
    if not scheme:
        raise LookupFailed(f"lookup 'url': {url!r} is not a valid URL", help="start it with https://")
    headers = {"Cache-Control": "no-cache"} if options.force else {}
    return HostRequest(
        url,
        headers=headers | {str(name): value for name, value in options.headers.items()},
        timeout=options.timeout,
        username=options.username or None,
        password=options.password,
        force_basic=options.force_basic_auth,
        validate_certs=options.validate_certs,
        use_proxy=options.use_proxy,
        use_netrc=options.use_netrc,
        agent=options.http_agent,
        ca_path=options.ca_path,
        ciphers=options.ciphers,
        follow=options.follow_redirects,
        unix_socket=options.unix_socket,
        unredirected=tuple(options.unredirected_headers),
    )


def _failure(url: str, error: Exception) -> LookupFailed:
    cause = error.__cause__
    if isinstance(cause, urllib.error.HTTPError):
        return LookupFailed(f"lookup 'url': {url} returned {cause.code} {cause.reason}")
    if isinstance(cause, urllib.error.URLError):
        return LookupFailed(f"lookup 'url': {url}: {cause.reason}", help=_certificate_help(cause.reason))
    return LookupFailed(f"lookup 'url': {url}: {error}")


def _certificate_help(reason: object) -> str:
    if not isinstance(reason, ssl.SSLCertVerificationError):
        return ""
    is_expired = "expired" in reason.verify_message
    return "renew the certificate, or check the clock" if is_expired else "set ca_path to the CA certificate to trust"
