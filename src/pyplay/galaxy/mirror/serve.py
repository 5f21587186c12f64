"""A small HTTPS server for a mirror, with content types, range requests and ETags. For tests and small sites.

Source: RFC 9110, sections 8.8.3 (ETag), 13.1.2 (If-None-Match), 14.2 (Range).
"""

import os
import re
import socket
import ssl
from collections.abc import Callable
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from typing import Any, BinaryIO
from urllib.parse import parse_qs, unquote, urlsplit

from pyplay.galaxy.errors import ContentError
from pyplay.galaxy.mirror.layout import CONTENT
from pyplay.galaxy.site import NO_ROLE, ROLES, ROLES_API

_RANGE = re.compile(r"bytes=([0-9]{0,18})-([0-9]{0,18})", re.ASCII)
_CONTENT_TYPES = {".json": "application/json", ".zip": "application/zip"}
_CHUNK = 1 << 18


class MirrorHttpServer(ThreadingHTTPServer):
    """Serves the directory `root`.

    Each TLS handshake runs in its connection's thread, so that a slow client cannot block the others.
    """

    daemon_threads = True
    request_queue_size = 128

    def __init__(
        self, root: Path, bind_address: tuple[str, int], context: ssl.SSLContext, print_line: Callable[[str], None]
    ) -> None:
        self.root, self.print_line, self._context = root.resolve(), print_line, context
        if ":" in bind_address[0]:
            self.address_family = socket.AF_INET6
        super().__init__(bind_address, _Handler)

    def get_request(self) -> tuple[Any, Any]:
        """Accept a connection and wrap it in TLS. The handshake is deferred until the first read."""
        connection, peer = super().get_request()
        connection.settimeout(60)
        return self._context.wrap_socket(connection, server_side=True, do_handshake_on_connect=False), peer

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore connections that clients aborted."""


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    # Headers and body are written separately, so Nagle's algorithm would delay the body by 40 ms.
    disable_nagle_algorithm = True
    server: MirrorHttpServer  # pyright: ignore[reportIncompatibleVariableOverride]

    def do_GET(self) -> None:
        self._respond(body=True)

    def do_HEAD(self) -> None:
        self._respond(body=False)

    def log_message(self, format: str, *args: Any) -> None:  # noqa: A002  # http.server defines this signature
        self.server.print_line(format % args)

    def _respond(self, *, body: bool) -> None:
        path = self._requested_path()
        if path is not None and path.is_dir() and not urlsplit(self.path).path.endswith("/"):
            self._redirect_to_directory()
            return
        path = path and self._document(path)
        try:
            if path is None or not path.is_file():
                self.send_error(HTTPStatus.NOT_FOUND)
                return
            stream = path.open("rb")
        except OSError:
            self.send_error(HTTPStatus.NOT_FOUND)
            return
        with stream:
            self._send_file(stream, path, body=body)

    def _redirect_to_directory(self) -> None:
        parts = urlsplit(self.path)
        self.send_response(HTTPStatus.MOVED_PERMANENTLY)
        self.send_header("Location", parts.path + "/" + ("?" + parts.query if parts.query else ""))
        self.send_header("Content-Length", "0")
        self.end_headers()

    def _document(self, path: Path) -> Path:
        """Return the file to serve for `path`: a directory's `index.json`, or the role document for a query."""
        content = self.server.root / CONTENT
        if path == content / "api":
            return content / ROLES_API
        if path == content / ROLES:
            parameters = parse_qs(urlsplit(self.path).query)
            name = ".".join(parameters.get(key, [""])[0] for key in ("owner__username", "name"))
            role_file = path / name / "index.json"
            return role_file if "/" not in name and role_file.is_file() else content / NO_ROLE
        return path / "index.json" if path.is_dir() else path

    def _send_file(self, stream: BinaryIO, path: Path, *, body: bool) -> None:
        stat_result = os.fstat(stream.fileno())
        size, tag = stat_result.st_size, f'"{stat_result.st_mtime_ns:x}-{stat_result.st_size:x}"'
        if tag in self.headers.get("If-None-Match", ""):
            self.send_response(HTTPStatus.NOT_MODIFIED)
            self.send_header("ETag", tag)
            self.end_headers()
            return
        range_header = self.headers.get("Range") if self.headers.get("If-Range", tag) == tag else None
        first, end = _parse_range(range_header, size)
        if first >= end and range_header and size:
            self.send_response(HTTPStatus.REQUESTED_RANGE_NOT_SATISFIABLE)
            self.send_header("Content-Range", f"bytes */{size}")
            self.send_header("Content-Length", "0")
            self.end_headers()
            return
        is_partial = (first, end) != (0, size)
        self.send_response(HTTPStatus.PARTIAL_CONTENT if is_partial else HTTPStatus.OK)
        self.send_header("Content-Type", _CONTENT_TYPES.get(path.suffix, "application/octet-stream"))
        self.send_header("Content-Length", str(end - first))
        self.send_header("Accept-Ranges", "bytes")
        self.send_header("ETag", tag)
        if is_partial:
            self.send_header("Content-Range", f"bytes {first}-{end - 1}/{size}")
        self.end_headers()
        if body:
            stream.seek(first)
            _send(stream, self.wfile, end - first)

    def _requested_path(self) -> Path | None:
        """Return the requested file, or None if it is hidden or outside the root."""
        parts = unquote(urlsplit(self.path).path).split("/")[1:]
        if any(part.startswith(".") or "\0" in part for part in parts):
            return None
        path = self.server.root.joinpath(*filter(None, parts)).resolve()
        return path if path.is_relative_to(self.server.root) else None


def _parse_range(text: str | None, size: int) -> tuple[int, int]:
    """Return the start and end offsets that the `Range` header `text` requests.

    A missing or unsupported header selects the whole file.
    """
    match = _RANGE.fullmatch(text or "")
    if match is None or match[0] == "bytes=-":
        return 0, size
    if not match[1]:
        return max(0, size - int(match[2])), size
    return int(match[1]), min(size, int(match[2]) + 1) if match[2] else size


def _send(source: BinaryIO, target: Any, size: int) -> None:
    while size > 0 and (chunk := source.read(min(_CHUNK, size))):
        target.write(chunk)
        size -= len(chunk)


def make_tls_context(cert: Path, key: Path) -> ssl.SSLContext:
    """Return a TLS context with this certificate and key. Raises ContentError if they are invalid."""
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    try:
        context.load_cert_chain(cert, key)
    except (OSError, ssl.SSLError) as error:
        message = f"{cert} and {key} are not a matching certificate and key: {error}"
        raise ContentError.of("tls", message, help="pass PEM files to --cert and --key") from error
    return context
