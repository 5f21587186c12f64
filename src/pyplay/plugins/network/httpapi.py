"""`httpapi`: pass the plugin's HTTP requests through the gate, and hold them to the limits of a `Link`."""

# pyright: reportUnknownMemberType=false, reportUnknownVariableType=false, reportAttributeAccessIssue=false

import hashlib
import json
import re
from collections.abc import Callable, Sequence
from contextlib import ExitStack, closing, suppress
from functools import partial
from http import HTTPStatus
from http.client import HTTPMessage
from io import BytesIO
from pathlib import Path
from typing import Any
from urllib.error import HTTPError, URLError
from urllib.response import addinfourl

from pyplay.base.source import inputs
from pyplay.base.source.shapes import is_map
from pyplay.plugins.isolation.private_file import PrivateFile
from pyplay.plugins.network.commands import assumed_output, command_request
from pyplay.plugins.network.gate import Effect, Gate, Request
from pyplay.plugins.network.link import UNANSWERED, Link

_FILE_OPTIONS = ("ca_path", "client_cert", "client_key")
_METHODS = {"GET": Effect.READ, "HEAD": Effect.READ, "OPTIONS": Effect.READ, "PUT": Effect.REPLACE}
_TOKEN = re.compile(r"(?<=[?&])access_token=[^&]*&?")
_CHECK_POINT = re.compile(r"(?:/[\w-]+)?/(?:web_api|gaia_api)/(?:gaia-api/)?(?:v[\d.]+/)?([\w-]+)")
_CHECK_POINT_READ = re.compile(r"show-.*|equals|where-used|keepalive")
_JSON_RPC_READ = re.compile(r"(?:\w+\.)?get|apiinfo\.version|configuration\.(?:export|importcompare)")
_WORKSPACE = re.compile(r"/workspace/(lock|unlock)\b")
_MAX_SHOWN = 1 << 16  # characters of a body that is not JSON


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


class HttpMessage:
    """One HTTP request. `requests` describe it for the gate.

    GET reads. Several APIs send everything with POST, so their bodies are read too.
    """

    def __init__(self, method: str | None, path: str, data: object) -> None:
        self._method = (method or ("GET" if data is None else "POST")).upper()
        self._path = _TOKEN.sub("", path).rstrip("?&")
        self._text = data.decode("utf-8", "backslashreplace") if isinstance(data, bytes) else str(data or "")
        self._body: Any = None
        with suppress(ValueError):
            self._body = json.loads(self._text)
        self._api, self.requests = "", [self._described(_METHODS.get(self._method, Effect.WRITE), self._body)]
        if self._method == "POST":
            with suppress(LookupError, TypeError, AttributeError):  # a body of another form stays a write
                self._api, self.requests = self._posted()

    def _posted(self) -> tuple[str, list[Request]]:
        """Return the API that a POST belongs to, and what it asks for."""
        body = self._body
        if self._path == "/command-api":
            return "eapi", list(map(_eapi_request, body["params"]["cmds"]))
        if self._path == "/ins" and body["ins_api"]["type"].startswith("cli_"):
            return "nxapi", list(map(command_request, body["ins_api"]["input"].split(" ;")))
        if self._path.endswith(("/jsonrpc", "/api_jsonrpc.php")):  # FortiManager and Zabbix
            effect = Effect.READ if _JSON_RPC_READ.fullmatch(body["method"]) else Effect.WRITE
            return "jsonrpc", [self._described(effect, {body["method"]: body["params"]})]
        if command := _CHECK_POINT.fullmatch(self._path):
            effect = Effect.READ if _CHECK_POINT_READ.fullmatch(command[1]) else Effect.WRITE
            return "checkpoint", [self._described(effect, body)]
        return "", self.requests

    def _described(self, effect: Effect, body: Any) -> Request:
        content = self._text if body is None else json.dumps(body, sort_keys=True, ensure_ascii=False)
        if body is None and len(content) > _MAX_SHOWN:
            content = f"(content with the SHA-256 {hashlib.sha256(content.encode(errors='replace')).hexdigest()})"
        return Request(effect, f"{self._method} {self._path} {content}".strip())

    def assumed_answer(self, held: Sequence[Request]) -> object:
        """Return the body with which the API reports a success."""
        if self._api == "eapi":
            return {"result": [{"output": assumed_output(request, held)} for request in self.requests]}
        if self._api == "nxapi":
            outputs = [{"code": "200", "msg": "Success", "body": ""} for _ in self.requests]
            return {"ins_api": {"outputs": {"output": outputs}}}
        if self._api == "jsonrpc":
            return {"result": [{"status": {"code": 0, "message": "OK"}, "url": ""}]}
        if self._path.startswith("/api/v2/"):  # FortiOS
            return {"status": "success", "http_status": 200, "http_method": self._method}
        return {"imdata": [], "totalCount": "0"} if self._path.startswith("/api/mo/") else {}  # ACI

    def track(self, uncommitted: set[str]) -> None:
        """Update what the session holds, now that the device has accepted the request."""
        if self._api == "checkpoint" and self._path.endswith(("/publish", "/discard")):
            uncommitted.discard("unpublished")
        elif self._api == "checkpoint" and self._path.rpartition("/")[2].startswith(("add-", "set-", "delete-")):
            uncommitted.add("unpublished")
        elif self._api == "jsonrpc" and (workspace := _WORKSPACE.search(self._text)):
            (uncommitted.add if workspace[1] == "lock" else uncommitted.discard)("workspace")


def _eapi_request(command: Any) -> Request:
    if not is_map(command):
        return command_request(command)
    if command["cmd"] == "enable":  # part of the login; its input is the password
        return Request(Effect.READ, "enable")
    return command_request(f"{command['cmd']}\n{command.get('input') or ''}")
