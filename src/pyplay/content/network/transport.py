"""One request: TLS, proxies, redirects, and which secrets go where.

A redirect never downgrades https to http, and credentials go only to their own server.
"""

from __future__ import annotations

import ssl
import urllib.error
import urllib.request
from functools import cached_property
from typing import TYPE_CHECKING, Any

from pyplay.content.faults import ContentError
from pyplay.content.network.urls import checked_url, origin_of_url, resolved, shown

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

MAX_REDIRECTS = 5
_REDIRECTS = frozenset({301, 302, 303, 307, 308})
_LOOPBACK = frozenset({"localhost", "127.0.0.1", "::1"})
_SECRETS = frozenset({"authorization", "proxy-authorization", "cookie"})


class Transport:
    """Sends requests. `verify` enables certificate checks; `https_only` rejects other URLs."""

    def __init__(self, timeout: float, *, verify: bool, https_only: bool) -> None:
        self._timeout, self._verify, self._https_only = timeout, verify, https_only

    def open(self, url: str, headers: Mapping[str, str], authorization: Callable[[str], str]) -> Any:
        """Return the answer of the server, after redirects.

        `headers` that hold secrets go only to the server of `url`; `authorization` returns the value of that header
        for any other URL, "" for none. Raises urllib's errors for error responses and failed connections.
        """
        url = first = checked_url(url, https_only=self._https_only)
        for _ in range(MAX_REDIRECTS + 1):
            words = self._headers(url, headers, own=origin_of_url(url) == origin_of_url(first), ask=authorization)
            try:
                return self._one(url, words)
            except urllib.error.HTTPError as error:
                location = error.headers.get("Location")
                if error.code not in _REDIRECTS or not location:
                    raise
                error.close()
                url = self._next(url, location)
        raise ContentError.of(
            "redirects",
            f"{shown(first)} redirects more than {MAX_REDIRECTS} times",
            help="report this to the server's maintainer",
        )

    def post(self, url: str, headers: Mapping[str, str], body: bytes) -> Any:
        """Return the answer of the server to a POST. Raises as `open`; a redirect is an error."""
        url = checked_url(url, https_only=self._https_only)
        return self._one(url, self._headers(url, headers, own=True, ask=lambda _: ""), body)

    def _headers(self, url: str, headers: Mapping[str, str], *, own: bool, ask: Callable[[str], str]) -> dict[str, str]:
        words = {name: value for name, value in headers.items() if own or name.lower() not in _SECRETS}
        if not any(name.lower() == "authorization" for name in words) and (value := ask(url)):
            words["Authorization"] = value
        secret = any(name.lower() in _SECRETS for name in words)
        if secret and not _may_tell(url):
            raise ContentError.of(
                "clear-token", f"the token for {shown(url)} would be sent unencrypted",
                help="use https:// in the server's url",
            )  # fmt: skip
        return {"User-Agent": "pyplay", "Accept-Encoding": "identity", **words}

    def _next(self, url: str, location: str) -> str:
        """Return the target of a redirect. Raises ContentError if it is not allowed."""
        following = resolved(url, location)
        if url.startswith("https:") and not following.startswith("https:"):
            raise ContentError.of(
                "insecure-redirect", f"{shown(url)} redirects from https to {shown(following)}",
                help="report this to the server's maintainer",
            )  # fmt: skip
        return checked_url(following, https_only=self._https_only)

    def _one(self, url: str, headers: Mapping[str, str], body: bytes | None = None) -> Any:
        request = urllib.request.Request(url, body, headers=dict(headers))  # noqa: S310  # as checked
        return self._opener.open(request, timeout=self._timeout)

    @cached_property
    def _opener(self) -> urllib.request.OpenerDirector:
        context = ssl.create_default_context()
        if not self._verify:
            context.check_hostname, context.verify_mode = False, ssl.CERT_NONE
        return urllib.request.build_opener(_NoRedirects(), urllib.request.HTTPSHandler(context=context))


class _NoRedirects(urllib.request.HTTPRedirectHandler):
    """Leaves redirects to the caller."""

    def redirect_request(  # noqa: PLR0917  # the standard library's
        self, req: urllib.request.Request, fp: Any, code: int, msg: str, headers: Any, newurl: str
    ) -> None:
        """Do not follow the redirect."""

    def http_error_302(self, req: urllib.request.Request, fp: Any, code: int, msg: str, headers: Any) -> None:
        """Do not follow the redirect. The standard library would first validate its target."""

    http_error_301 = http_error_303 = http_error_307 = http_error_308 = http_error_302


def _may_tell(url: str) -> bool:
    scheme, host, _ = origin_of_url(url)
    return scheme == "https" or host in _LOOPBACK
