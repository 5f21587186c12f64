"""Log in to a Galaxy server: with a fixed header, or with tokens from an OAuth 2.0 server such as Keycloak.

Source: the Ansible documentation, "Configuring the ansible-galaxy client"; RFC 6749, sections 4.4, 5 and 6.
"""

from __future__ import annotations

import threading
import time
from collections.abc import Callable, Mapping
from typing import Protocol

from pyplay.base.dataclass import dataclass
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import is_map
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.credentials import bearer
from pyplay.galaxy.network.urls import display_url, host_key, may_send_secrets, origin_of_url
lazy from pyplay.galaxy.network.web import HttpWeb

_DEFAULT_CLIENT = "cloud-services"  # the client for which Red Hat's SSO issues offline tokens
_SERVICE_SCOPE = "api.console"  # what ansible-galaxy asks for, so that Automation Hub accepts a service account
_USED_LIFETIME = 0.9  # an access token is renewed after this part of its lifetime


class Login(Protocol):
    """The source of one server's Authorization header."""

    def header(self) -> str:
        """Return the header's value. Raises ContentError."""
        ...

    def renew(self) -> bool:
        """Forget the value, which the server has refused. Return whether `header` can get another."""
        ...


@dataclass(frozen=True, slots=True)
class FixedLogin:
    """A login whose header is always `value`."""

    value: str

    def header(self) -> str:
        """Return the header's value."""
        return self.value

    def renew(self) -> bool:
        """Return False: there is no other value."""
        return False


class OAuthLogin:
    """Gets access tokens from the token endpoint `url`, when the first is needed and whenever one expires.

    With a `client_secret`, it logs in as that client. Otherwise it uses `refresh_token`.
    """

    def __init__(
        self, url: str, web: HttpWeb, *, client_id: str = "", client_secret: str = "", refresh_token: str = "",
        clock: Callable[[], float] = time.monotonic,
    ) -> None:  # fmt: skip
        self._url, self._web, self._clock, self._lock = url, web, clock, threading.Lock()
        self._grant = {"client_id": client_id or _DEFAULT_CLIENT} | (
            {"grant_type": "client_credentials", "client_secret": client_secret, "scope": _SERVICE_SCOPE}
            if client_secret
            else {"grant_type": "refresh_token", "refresh_token": refresh_token}
        )
        self._header, self._expires = "", 0.0

    def header(self) -> str:
        """Return the header with a current access token. Raises ContentError."""
        with self._lock:
            if not self._header or self._clock() >= self._expires:
                self._request_token()
            return self._header

    def renew(self) -> bool:
        """Forget the access token, and return True."""
        with self._lock:
            self._header = ""
        return True

    def _request_token(self) -> None:
        if self._grant.get("refresh_token") == "":
            raise self._error("there is neither a token nor a client secret")
        started, answer = self._clock(), self._web.post_form(self._url, self._grant)
        fields = answer if is_map(answer) else {}
        if not isinstance(token := fields.get("access_token"), str) or not token:
            reason = ": ".join(str(fields[key]) for key in ("error", "error_description") if key in fields)
            for secret in filter(None, map(self._grant.get, ("refresh_token", "client_secret"))):
                reason = reason.replace(secret, "…")
            raise self._error(shorten(reason, 200) or "its answer has no access_token")
        lifetime = fields.get("expires_in")
        self._header = bearer(token, display_url(self._url), None)
        self._expires = started + _USED_LIFETIME * (lifetime if isinstance(lifetime, int | float) else float("inf"))
        if "refresh_token" in self._grant and isinstance(successor := fields.get("refresh_token"), str):
            self._grant["refresh_token"] = successor or self._grant["refresh_token"]  # the old one may be revoked

    def _error(self, reason: str) -> ContentError:
        hint = "check `token`, `client_id` and `client_secret` of this server in ansible.cfg"
        return ContentError.of("refused", f"cannot log in at {display_url(self._url)}: {reason}", help=hint)


@dataclass(frozen=True, slots=True)
class ServerCredentials:
    """The credentials for the requests that are made for a Galaxy server, or for an archive at a URL.

    Only the origin of `url` gets the `login`. Any other host gets its entry in `netrc()`, which holds a header for
    each `host` or `host:port`.
    """

    netrc: Callable[[], Mapping[str, str]]
    url: str = ""
    login: Login | None = None

    def authorization(self, url: str) -> str:
        """Return the Authorization header for `url`, or "" if it gets none. Raises ContentError."""
        if login := self._login_for(url):
            return login.header()
        entries: Mapping[str, str] = self.netrc() if may_send_secrets(url) else {}
        return entries.get(host_key(url)) or entries.get(origin_of_url(url)[1], "")

    def renew(self, url: str) -> bool:
        """Whether a request for `url`, which was refused, is worth repeating with a new header."""
        return (login := self._login_for(url)) is not None and login.renew()

    def _login_for(self, url: str) -> Login | None:
        return self.login if self.login and origin_of_url(url) == origin_of_url(self.url) else None
