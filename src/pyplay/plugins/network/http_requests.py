"""What an HTTP request does to a device, and how its API says that it has succeeded.

GET reads. Several APIs send everything with POST, so their bodies are read too.
"""

from __future__ import annotations

import hashlib
import json
import re
from contextlib import suppress
from typing import TYPE_CHECKING, Any

from pyplay.base.source.shapes import is_map
from pyplay.plugins.network.commands import assumed_output, command_request
from pyplay.plugins.network.gate import Effect, Request

if TYPE_CHECKING:
    from collections.abc import Sequence

_METHODS = {"GET": Effect.READ, "HEAD": Effect.READ, "OPTIONS": Effect.READ, "PUT": Effect.REPLACE}
_TOKEN = re.compile(r"(?<=[?&])access_token=[^&]*&?")
_CHECK_POINT = re.compile(r"(?:/[\w-]+)?/(?:web_api|gaia_api)/(?:gaia-api/)?(?:v[\d.]+/)?([\w-]+)")
_CHECK_POINT_READ = re.compile(r"show-.*|equals|where-used|keepalive")
_JSON_RPC_READ = re.compile(r"(?:\w+\.)?get|apiinfo\.version|configuration\.(?:export|importcompare)")
_WORKSPACE = re.compile(r"/workspace/(lock|unlock)\b")
_MAX_SHOWN = 1 << 16  # characters of a body that is not JSON


class HttpMessage:
    """One HTTP request. `requests` describe it for the gate."""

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
