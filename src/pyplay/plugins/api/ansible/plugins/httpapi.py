"""The base of httpapi plugins, which know how to log in to a platform's API and how to send it a request."""

from http import HTTPStatus
from typing import Any

from pyplay.plugins.api.resolved_options import ResolvedOptions


class HttpApiBase(ResolvedOptions):
    """Plugins define `send_request`. Without their own `login`, a request has Basic authentication or a cookie."""

    _become, _become_pass = False, ""

    def __init__(self, connection: Any) -> None:
        self.connection = connection

    def set_become(self, become_context: Any) -> None:
        """Note whether requests are to be privileged."""
        self._become, self._become_pass = become_context.become, become_context.become_pass or ""

    def login(self, username: str, password: str) -> None:
        """Get a token, before the first request."""

    def logout(self) -> None:
        """Give the token back."""

    def update_auth(self, response: Any, response_text: Any) -> dict[str, str] | None:
        """Return the headers that authenticate later requests, if `response` brings any."""
        return {"Cookie": cookie} if (cookie := response.headers.get("Set-Cookie")) else None

    def handle_httperror(self, exc: Any) -> Any:
        """Return True to repeat the request, False to raise `exc`, or else the response to go on with."""
        if exc.code != HTTPStatus.UNAUTHORIZED:
            return exc
        has_expired, self.connection._auth = bool(self.connection._auth), None
        if has_expired:
            self.login(*map(self.connection.get_option, ("remote_user", "password")))
        return has_expired
