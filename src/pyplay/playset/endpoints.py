"""Sending JSON to a program or a URL, for plugin generators and notifications."""

import json
import os
import re
import time
from collections.abc import Mapping
from typing import Any
lazy from pathlib import Path

from pyplay.base.shortening import shorten
from pyplay.base.source import inputs
from pyplay.base.source.text import origin_of
from pyplay.base.source.vault import VaultSecrets
from pyplay.base.source.yaml import read_text
from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.network.download import chunks
from pyplay.galaxy.network.transport import CONNECTION_ERRORS, StatusError, Transport, cause_of
from pyplay.galaxy.network.urls import display_url
from pyplay.galaxy.network.web import HttpWeb
from pyplay.playset.definition.parse import seconds
from pyplay.playset.errors import PlaysetError
from pyplay.playset.programs import LimitError, run_limited
from pyplay.remote.module_utils.no_log import MASK

MAX_RESPONSE_BYTES = 32 << 20


class Endpoint:
    """A program or HTTP server to which a playset sends JSON.

    `options` is the part of the playset that configures it. Relative paths are resolved against `directory`.
    """

    def __init__(
        self, options: Mapping[str, Any], directory: Path, vault: VaultSecrets | None, environ: Mapping[str, str]
    ) -> None:
        self._options, self._directory, self._vault, self._environ = options, directory, vault, environ
        self.timeout = seconds(options.get("timeout", 30))

    def web(self) -> HttpWeb:
        """Return a client for GET requests, with this endpoint's time limit."""
        return HttpWeb(self.timeout)

    def headers(self) -> dict[str, str]:
        """Return the Authorization header, or no headers if there is no token.

        The token is read again on each call. Raises AuthorError.
        """
        token = self._token()
        return {"Authorization": f"Bearer {token}"} if token else {}

    def send(self, document: Any, route: str = "") -> bytes:
        """Send `document` as JSON and return the response. `route` is appended to the URL. Raises AuthorError."""
        body = json.dumps(document).encode() + b"\n"
        answer = self._run(body) if "command" in self._options else self._post(body, route)
        if len(answer) > MAX_RESPONSE_BYTES:
            raise self._error(f"the response is larger than {MAX_RESPONSE_BYTES >> 20} MB", "make it return less data")
        return answer

    def _token(self) -> str:
        if "token" in self._options:
            token = self._options["token"].reveal().strip()
        elif "token_file" in self._options:
            path = self._directory / os.path.expanduser(self._options["token_file"])  # noqa: PTH111  # pathlib's can raise
            token = read_text(inputs.named_by_user(str(path)), vault=self._vault)[0].strip()
        else:
            return ""
        if not (token and token.isascii() and token.isprintable()):
            raise self._error("the token is not a single line of ASCII text", "store only the token")
        return token

    def _post(self, body: bytes, route: str) -> bytes:
        url = self._options["url"].rstrip("/") + route if route else self._options["url"]
        server = "/".join(display_url(url).split("/")[:3])  # the path of a webhook is often its secret
        headers = {"Content-Type": "application/json", **self.headers()}
        answer = bytearray()
        try:
            with Transport(self.timeout, verify=True, https_only=False).post(url, headers, body) as response:
                for chunk in chunks(response, timeout=self.timeout, clock=time.monotonic, total=self.timeout):
                    answer += chunk
                    if len(answer) > MAX_RESPONSE_BYTES:
                        break
        except StatusError as error:
            error.response.close()
            hint = "check the token" if error.status in (401, 403) else "check `url` and the server's log"
            raise self._error(f"{server} returned status {error.status}", hint) from error
        except ContentError as error:
            diagnostic = error.diagnostics[0]
            raise self._error(re.sub(r"https?://\S+", lambda _: server, diagnostic.message), diagnostic.help) from error
        except CONNECTION_ERRORS as error:
            reason = shorten(str(cause_of(error)), 200)
            raise self._error(f"{server} did not answer: {reason}", "check `url`, or raise `timeout`") from error
        return bytes(answer)

    def _run(self, body: bytes) -> bytes:
        argv, token = self._options["command"], self._token()
        environ = {**self._environ, **({"PYPLAY_TOKEN": token} if token else {})}
        try:
            process = run_limited(
                argv, body, cwd=self._directory, environ=environ, timeout=self.timeout, max_bytes=MAX_RESPONSE_BYTES
            )
        except LimitError as error:
            raise self._error(f"{argv[0]} {error}", "run it by hand; if it is only slow, raise `timeout`") from error
        except OSError as error:
            hint = "use a program on the PATH, or ./NAME for one beside the playset file"
            raise self._error(f"cannot run {argv[0]}: {error.strerror}", hint) from error
        if process.returncode:
            reason = process.stderr.decode(errors="replace").strip().rpartition("\n")[2]
            reason = reason.replace(token, MASK) if token else reason
            raise self._error(
                f"{argv[0]} exited with status {process.returncode}: {shorten(reason, 300)}", "run it by hand"
            )
        return process.stdout

    def _error(self, message: str, hint: str) -> PlaysetError:
        return PlaysetError.of("playset-endpoint", message, origin_of(self._options), help=hint)
