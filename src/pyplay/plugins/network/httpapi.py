"""`httpapi`: pass the plugin's HTTP requests through the gate, and hold them to the limits of a `Link`."""

# pyright: reportUnknownMemberType=false, reportUnknownVariableType=false, reportAttributeAccessIssue=false

from __future__ import annotations

import json
from contextlib import ExitStack, closing, suppress
from functools import partial
from http import HTTPStatus
from http.client import HTTPMessage
from io import BytesIO
from pathlib import Path
from typing import TYPE_CHECKING, Any
from urllib.error import HTTPError, URLError
from urllib.response import addinfourl

from pyplay.base.source import inputs
from pyplay.plugins.isolation.private_file import PrivateFile
from pyplay.plugins.network.http_requests import HttpMessage
from pyplay.plugins.network.link import UNANSWERED

if TYPE_CHECKING:
    from collections.abc import Callable

    from pyplay.plugins.network.gate import Gate
    from pyplay.plugins.network.link import Link

_FILE_OPTIONS = ("ca_path", "client_cert", "client_key")


class HttpConnection:
    """The methods that replace those of the plugin, which is the next base class."""

    gate: Gate

    def load_platform_plugins(self, *args: Any, **kwargs: Any) -> None:
        """Load the vendor's plugin, and open the gate for its login, which it may repeat at any time."""
        super().load_platform_plugins(*args, **kwargs)
        vendor: Any = self.httpapi
        vendor.login = self.gate.opened()(vendor.login)  # pyright: ignore[reportUnknownArgumentType]
        vendor.logout = self.gate.opened()(vendor.logout)  # pyright: ignore[reportUnknownArgumentType]

    def send(self, path: str, data: Any, *args: Any, **kwargs: Any) -> Any:
        """Send a request if the gate admits it, and return the response and its body."""
        if not self._connected:
            self._connect()
        message = HttpMessage(kwargs.get("method"), path, data)
        if not self.gate.admits(message.requests):
            body = json.dumps(message.assumed_answer(self.gate.dry_run.held)).encode()
            return _AssumedResponse(BytesIO(body), HTTPMessage(), f"{self._url}{path}", HTTPStatus.OK.value), BytesIO(
                body
            )
        with self.gate.opened():  # the plugin repeats the request after a new login
            response, body = super().send(path, data, *args, **kwargs)
        if not isinstance(response, HTTPError):
            message.track(self.gate.uncommitted)
        return response, body


class _AssumedResponse(addinfourl):
    msg = reason = "OK"


def open_within(link: Link, open_url: Callable[..., Any], url: str, **options: Any) -> Any:
    """Return `open_url(url, **options)`, a response whose `read` cannot go on for ever. Raises SessionLost."""
    try:
        with ExitStack() as copies:
            files = {name: _on_this_machine(options[name], copies) for name in _FILE_OPTIONS if options.get(name)}
            return _limited(link, open_url(url, **{**options, **files, "timeout": link.check()}))
    except HTTPError as error:
        _limited(link, error)
        raise
    except URLError as error:
        may_have_arrived = isinstance(error.reason, ConnectionResetError | TimeoutError)
        link.is_established |= may_have_arrived
        link.check()
        if may_have_arrived:
            link.fail(UNANSWERED)
        raise


def _on_this_machine(path: str, copies: ExitStack) -> str:
    """Return `path`, or in a worker that of a private copy of the controller's file, if there is one."""
    content = inputs.on_controller(_content, str.__str__(path)) if inputs.view().is_remote else None
    return path if content is None else copies.enter_context(closing(PrivateFile(content))).path()


def _content(path: str) -> bytes | None:
    with suppress(OSError):
        return Path(path).read_bytes()
    return None


def _limited(link: Link, response: Any) -> Any:
    link.is_established = True
    response.read = partial(_read, link, getattr(response, "read1", response.read))
    return response


def _read(link: Link, read: Callable[[int], bytes], size: int | None = None) -> bytes:
    body = bytearray()
    try:
        while (size is None or size < 0 or len(body) < size) and (
            data := read(1 << 16 if size is None or size < 0 else size - len(body))
        ):
            link.check(len(data))
            body += data
    except OSError:
        link.check()
        raise
    return bytes(body)
