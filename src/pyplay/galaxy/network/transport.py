"""Send one HTTP request, handling TLS, proxies and redirects.

A redirect never downgrades https to http, and credentials are sent only to the server that they belong to.

urllib3 makes each request, but does not follow redirects. It would follow one to http, read the redirect's body however
long that is, and keep the first URL's proxy.
"""

import http.client
import re
import ssl
import threading
from base64 import b64encode
from collections.abc import Callable, Mapping
from typing import Any
from urllib.parse import unquote, urlsplit
from urllib.request import getproxies, proxy_bypass

import urllib3
from urllib3 import BaseHTTPResponse
from urllib3.exceptions import HTTPError, InsecureRequestWarning, LocationValueError, ProxyError

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.urls import checked_url, display_url, may_send_secrets, origin_of_url, resolve_link

MAX_REDIRECTS = 5
CONNECTION_ERRORS = (OSError, HTTPError, http.client.HTTPException)
"""What a request, or the reading of its response, raises if the connection fails. See `cause_of`."""
_SECRET_HEADERS = frozenset({"authorization", "proxy-authorization", "cookie"})
_HEADERS = {"User-Agent": "pyplay", "Accept-Encoding": "identity", "Connection": "close"}


class StatusError(Exception):
    """A server answered with a status other than 2xx. Whoever handles the error closes `response`."""

    def __init__(self, response: BaseHTTPResponse) -> None:
        super().__init__(response.status)
        self.response, self.status = response, response.status


class Transport:
    """Sends requests. `verify` enables certificate checks. If `https_only` is true, http URLs are rejected."""

    def __init__(self, timeout: float, *, verify: bool, https_only: bool) -> None:
        self._timeout, self._verify, self._https_only = timeout, verify, https_only
        self._thread = threading.local()

    def open(self, url: str, headers: Mapping[str, str], authorization: Callable[[str], str]) -> BaseHTTPResponse:
        """GET `url`, follow redirects, and return the response.

        Secret `headers`, such as Authorization, are sent only to the server of `url`. If a request then has no
        Authorization header, `authorization` is called with the request's URL. It returns the header's value, or "" for
        no header.

        Raises StatusError, ContentError and `CONNECTION_ERRORS`.
        """
        url = first_url = checked_url(url, https_only=self._https_only)
        for _ in range(MAX_REDIRECTS + 1):
            request_headers = self._headers(
                url, headers, same_origin=origin_of_url(url) == origin_of_url(first_url), authorization=authorization
            )
            try:
                return self._send(url, request_headers)
            except StatusError as error:
                if not (location := error.response.get_redirect_location()):
                    raise
                error.response.close()
                url = self._redirect_target(url, location)
        raise ContentError.of(
            "redirects",
            f"{display_url(first_url)} redirects more than {MAX_REDIRECTS} times",
            help="report this to the server's maintainer",
        )

    def post(self, url: str, headers: Mapping[str, str], body: bytes) -> BaseHTTPResponse:
        """POST `body` to `url` and return the response.

        Raises the same errors as `open`. A redirect is not followed, and counts as an error response.
        """
        url = checked_url(url, https_only=self._https_only)
        return self._send(url, self._headers(url, headers, same_origin=True, authorization=lambda _: ""), body)

    def _headers(
        self, url: str, headers: Mapping[str, str], *, same_origin: bool, authorization: Callable[[str], str]
    ) -> dict[str, str]:
        request_headers = {
            name: value for name, value in headers.items() if same_origin or name.lower() not in _SECRET_HEADERS
        }
        if not any(name.lower() == "authorization" for name in request_headers) and (value := authorization(url)):
            request_headers["Authorization"] = value
        if any(name.lower() in _SECRET_HEADERS for name in request_headers):
            check_encrypted(url)
        return _HEADERS | request_headers

    def _redirect_target(self, url: str, location: str) -> str:
        """Return the target of a redirect. Raises ContentError if it is not allowed."""
        # Browsers and ansible-galaxy accept spaces and raw bytes here. A header's text is its bytes as Latin-1.
        target = resolve_link(url, re.sub("[ \x80-\xff]", lambda byte: f"%{ord(byte[0]):02X}", location.strip(" ")))
        if url.startswith("https:") and not target.startswith("https:"):
            raise ContentError.of(
                "insecure-redirect", f"{display_url(url)} redirects from https to {display_url(target)}",
                help="report this to the server's maintainer",
            )  # fmt: skip
        return checked_url(target, https_only=self._https_only)

    def _send(self, url: str, headers: Mapping[str, str], body: bytes | None = None) -> BaseHTTPResponse:
        proxy = proxy_for(url)
        try:
            return self._request(url, proxy, headers, body)
        except ProxyError as error:
            cause = cause_of(error)
            has_no_tls = isinstance(cause, ssl.SSLError) and not isinstance(cause, ssl.SSLCertVerificationError)
            if not (has_no_tls and proxy and proxy.startswith("https://") and url.startswith("https:")):
                raise
            if "@" in proxy:
                message = f"the proxy {proxy.rpartition('@')[2]} does not speak TLS, so its password was not sent"
                hint = "to send it unencrypted, write http:// in https_proxy"
                raise ContentError.of("tls", message, help=hint) from None
        # Many write https://HOST for a proxy without TLS. There is no password to protect, and the tunnel is encrypted.
        return self._request(url, "http" + proxy.removeprefix("https"), headers, body)

    def _request(self, url: str, proxy: str | None, headers: Mapping[str, str], body: bytes | None) -> BaseHTTPResponse:
        manager = self._manager(url, proxy)
        _send_as_given(manager.connection_from_url(url), url)
        response = manager.request(
            "GET" if body is None else "POST",
            url,
            body=body,
            headers=headers,
            timeout=self._timeout,
            retries=False,
            redirect=False,
            preload_content=False,
            decode_content=False,
        )
        response.url = url
        if not 200 <= response.status < 300:
            raise StatusError(response)
        return response

    def _manager(self, url: str, proxy: str | None) -> urllib3.PoolManager:
        """Return what connects to the server of `url`, or to its proxy."""
        # The context trusts the system's authorities, SSL_CERT_FILE and SSL_CERT_DIR. Threads cannot share one, since
        # urllib3 changes it for each connection.
        if not hasattr(self._thread, "context"):
            self._thread.context = ssl.create_default_context()
            self._thread.context.check_hostname = self._verify
        context = self._thread.context
        options: dict[str, Any] = {"ssl_context": context, "cert_reqs": "REQUIRED" if self._verify else "NONE"}
        if not self._verify:
            urllib3.disable_warnings(InsecureRequestWarning)  # the user has asked for it
        if not proxy:
            return urllib3.PoolManager(**options)
        scheme, _, rest = (proxy if "://" in proxy else f"http://{proxy}").partition("://")
        login, _, address = rest.rpartition("@")
        user, _, password = map(unquote, login.partition(":"))
        basic = b64encode(f"{user}:{password}".encode()).decode()
        headers = {"Proxy-Authorization": f"Basic {basic}"} if user and password else {}
        if url.startswith("https:") and scheme in ("http", "https"):
            address = address.partition("/")[0]
            address = address if address.rpartition(":")[2].isdecimal() else f"{address}:443"  # as urllib does
        return urllib3.ProxyManager(
            f"{scheme}://{address}", proxy_headers=headers, proxy_ssl_context=context, **options
        )


def _send_as_given(pool: urllib3.HTTPConnectionPool, url: str) -> None:
    """Make `pool` ask for exactly `url`. urllib3 would normalize its escapes, and so break a signature in it."""
    base: Any = pool.ConnectionCls
    path = "/" + url.split("/", 3)[3]

    class Connection(base):
        def request(self, method: str, target: str, *args: Any, **options: Any) -> None:
            base.request(self, method, path if target.startswith("/") else url, *args, **options)

    pool.ConnectionCls = Connection


def proxy_for(url: str) -> str | None:
    """Return the proxy that `https_proxy` or `http_proxy` names for `url`, unless `no_proxy` excludes its server."""
    parts = urlsplit(url)
    proxy = getproxies().get(parts.scheme)
    return proxy if proxy and not proxy_bypass(parts.netloc) else None


def cause_of(error: BaseException) -> BaseException:
    """Return the error of the socket, of TLS or of HTTP that urllib3 has wrapped in `error`."""
    if isinstance(error, LocationValueError):  # its text may hold the URL's secrets
        return http.client.InvalidURL("the address of the server or of its proxy is not valid")
    causes = [cause for cause in (*error.args, error.__cause__) if isinstance(cause, BaseException)]
    return cause_of(causes[0]) if causes and isinstance(error, HTTPError) else error


def check_encrypted(url: str) -> None:
    """Raise ContentError if a secret that is sent to `url` would cross the network unencrypted."""
    if not may_send_secrets(url):
        message = f"the token for {display_url(url)} would be sent unencrypted"
        raise ContentError.of("clear-token", message, help="use https:// in the server's url")
