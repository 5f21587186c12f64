"""Fetching a URL with the standard library: proxies, certificates, passwords, redirects, Unix sockets."""

from __future__ import annotations

import base64
import http.client
import netrc
import socket
import ssl
import urllib.error
import urllib.request
from dataclasses import field
from typing import IO, TYPE_CHECKING, Any
from urllib.parse import unquote, urlsplit, urlunsplit

from pyplay.remote.module_utils.no_log import mask_logins
from pyplay.remote.module_utils.urls import OriginPasswords, drop_credentials
from pyplay.source import inputs
from pyplay.startup.dataclass import dataclass
from pyplay.templating.lookups.base import LookupFailed

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence
    from http.client import HTTPMessage

REDIRECTS = {"all": "all", "yes": "all", "none": "none", "no": "none", "safe": "safe", "urllib2": "urllib2"}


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


def _read_body(response: http.client.HTTPResponse) -> bytes:
    """Return the body of `response`, which may come from a managed host. Raises ValueError if it is too large."""
    content = bytearray()
    while block := response.read(1 << 18):
        content += block
        if len(content) > inputs.MAX_READ:
            raise ValueError(f"the response has more than {inputs.MAX_READ >> 20} MiB")
    if missing := getattr(response, "length", None):
        raise http.client.IncompleteRead(bytes(content), missing)
    return bytes(content)


def fetch(url: str, options: Request) -> bytes:
    """Return the content of `url`. Raises LookupFailed with the status or the connection error."""
    clean_url, user, password = _credentials(url, options)
    request = _build_request(clean_url, user, password, options)
    try:
        with _opener(clean_url, user, password, options).open(request, timeout=options.timeout) as response:
            return _read_body(response)
    except urllib.error.HTTPError as error:
        with error:
            raise LookupFailed(f"lookup 'url': {clean_url} returned {error.code} {error.reason}") from error
    except urllib.error.URLError as error:
        raise LookupFailed(
            f"lookup 'url': {clean_url}: {error.reason}", help=_certificate_help(error.reason)
        ) from error
    except (OSError, http.client.HTTPException, ValueError) as error:
        raise LookupFailed(f"lookup 'url': {clean_url}: {error}") from error


def _certificate_help(reason: object) -> str:
    if not isinstance(reason, ssl.SSLCertVerificationError):
        return ""
    is_expired = "expired" in reason.verify_message
    return "renew the certificate, or check the clock" if is_expired else "set ca_path to the CA certificate to trust"


def _credentials(url: str, options: Request) -> tuple[str, str | None, str]:
    """Return `(URL without credentials, user, password)`.

    The user and password come from the options, or else from the URL, or else from ~/.netrc.
    """
    try:
        parts = urlsplit(url)
        host = parts.hostname or ""
    except ValueError as error:
        raise LookupFailed(f"lookup 'url': {mask_logins(url)!r} is not a valid URL: {error}") from error
    if not parts.scheme:
        raise LookupFailed(f"lookup 'url': {url!r} is not a valid URL", help="start it with https://")
    clean_url = urlunsplit(parts._replace(netloc=parts.netloc.rpartition("@")[2]))
    if options.username:
        return clean_url, options.username, options.password or ""
    if parts.username is not None:
        return clean_url, unquote(parts.username), unquote(parts.password or "")
    netrc_entry = _from_netrc(host) if options.use_netrc and host else None
    return (clean_url, netrc_entry[0], netrc_entry[1]) if netrc_entry else (clean_url, None, "")


def _from_netrc(host: str) -> tuple[str, str] | None:
    try:
        entry = netrc.netrc().authenticators(host)
    except (OSError, netrc.NetrcParseError):
        return None
    return (entry[0], entry[2] or "") if entry else None


def _build_request(url: str, user: str | None, password: str, options: Request) -> urllib.request.Request:
    request = urllib.request.Request(url)  # noqa: S310  # any scheme that urllib knows, as documented
    unredirected = {name.lower() for name in options.unredirected_headers}
    headers = {"User-agent": options.http_agent}
    if options.force:
        headers["Cache-control"] = "no-cache"
    if user is not None and options.force_basic_auth:
        headers["Authorization"] = "Basic " + base64.b64encode(f"{user}:{password}".encode()).decode()
    headers |= {str(name): str(value) for name, value in options.headers.items()}
    for name, value in headers.items():
        add = request.add_unredirected_header if name.lower() in unredirected else request.add_header
        add(name, value)
    return request


def _opener(url: str, user: str | None, password: str, options: Request) -> urllib.request.OpenerDirector:
    handlers: list[Any] = [_Redirects(options.follow_redirects), urllib.request.HTTPSHandler(context=_context(options))]
    # Only the environment names proxies: asking macOS for its own can crash a forked process.
    handlers.append(urllib.request.ProxyHandler(urllib.request.getproxies_environment() if options.use_proxy else {}))
    if options.unix_socket:
        handlers.append(_UnixHandler(options.unix_socket))
    if user is not None and not options.force_basic_auth:
        manager = OriginPasswords(url, user, password)
        handlers += [urllib.request.HTTPBasicAuthHandler(manager), urllib.request.HTTPDigestAuthHandler(manager)]
    return urllib.request.build_opener(*handlers)


def _context(options: Request) -> ssl.SSLContext:
    try:
        context = ssl.create_default_context(cafile=options.ca_path)
        if options.ciphers:
            context.set_ciphers(":".join(options.ciphers))
    except (OSError, ssl.SSLError) as error:
        raise LookupFailed(f"lookup 'url': cannot set up TLS: {error}", help="check ca_path and ciphers") from error
    if not options.validate_certs:
        context.check_hostname = False
        context.verify_mode = ssl.CERT_NONE
    return context


class _Redirects(urllib.request.HTTPRedirectHandler):
    """Follows redirects unless `follow` is "none". The other modes are alike here, because every request is a GET."""

    def __init__(self, follow: str) -> None:
        if follow not in REDIRECTS:
            raise LookupFailed(
                f"lookup 'url': unknown follow_redirects {follow!r}", help=f"one of {', '.join(REDIRECTS)}"
            )
        self.follow = REDIRECTS[follow]

    def redirect_request(  # noqa: PLR0917  # urllib's signature
        self, req: urllib.request.Request, fp: IO[bytes], code: int, msg: str, headers: HTTPMessage, newurl: str
    ) -> urllib.request.Request | None:
        """Return the next request, or None to treat the redirect as an error response."""
        if self.follow == "none":
            return None
        fp.close()  # urllib would read the redirect's body, which may be endless
        redirected = super().redirect_request(req, fp, code, msg, headers, newurl)
        if redirected is not None:
            drop_credentials(redirected, req.full_url)
        return redirected


class _UnixConnection(http.client.HTTPConnection):
    """HTTP over a Unix socket."""

    def __init__(self, host: str, *, path: str, timeout: float) -> None:
        super().__init__(host, timeout=timeout)
        self.path = path

    def connect(self) -> None:
        """Connect to the socket instead of the host."""
        self.sock = socket.socket(socket.AF_UNIX, socket.SOCK_STREAM)
        self.sock.settimeout(self.timeout)
        self.sock.connect(self.path)


class _UnixHandler(urllib.request.HTTPHandler):
    """Opens http: URLs over a Unix socket."""

    def __init__(self, path: str) -> None:
        super().__init__()
        self.path = path

    def http_open(self, req: urllib.request.Request) -> http.client.HTTPResponse:
        """Send the request over the socket."""

        def connect(host: str, *, timeout: float = 10.0, **_: Any) -> _UnixConnection:
            return _UnixConnection(host, path=self.path, timeout=timeout)

        return self.do_open(connect, req)
