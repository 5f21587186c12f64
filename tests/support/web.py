"""A web server for tests, with or without TLS. It echoes requests, redirects, delays, compresses and needs logins."""

from __future__ import annotations

import contextlib
import gzip
import io
import json
import socketserver
import ssl
import subprocess
import tarfile
import threading
import time
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Iterator
    from pathlib import Path

KEY = "ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIFlnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dnZ2dn me@x"


def archive() -> bytes:
    """Return an archive with the file `packed`."""
    stream = io.BytesIO()
    with tarfile.open(fileobj=stream, mode="w:gz") as tar:
        tar.addfile(tarfile.TarInfo("packed"))
    return stream.getvalue()


class Handler(BaseHTTPRequestHandler):
    """Answers by the last part of the path; what it does not know is `echo`."""

    def log_message(self, format: str, *args: Any) -> None:  # noqa: A002  # the library's name
        """Log nothing."""

    def address_string(self) -> str:
        """Return no name: a client by a Unix socket has none."""
        return ""

    def answer(self, status: int, body: bytes, kind: str = "text/plain", **headers: str) -> None:
        """Send an answer."""
        self.send_response(status)
        for name, value in {"Content-Type": kind, "Content-Length": str(len(body)), **headers}.items():
            self.send_header(name.replace("_", "-"), value)
        self.end_headers()
        if self.command != "HEAD":
            self.wfile.write(body)

    def read_body(self) -> bytes:
        """Return the body of the request, which may come in chunks."""
        if self.headers.get("Transfer-Encoding") != "chunked":
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = b""
        while chunk := self.rfile.read(int(self.rfile.readline(), 16) + 2)[:-2]:
            body += chunk
        return body

    def do_GET(self) -> None:
        """Answer any request."""
        body = self.read_body().decode()
        what = self.path.rpartition("/")[2]
        if what == "moved":
            self.answer(302, b"", Location="echo")
        elif what in ("endless", "endless-redirect"):
            self.send_response(200 if what == "endless" else 302)
            self.send_header("Location", "echo")
            self.end_headers()
            with contextlib.suppress(OSError):
                while True:
                    self.wfile.write(bytes(1 << 20))
        elif what == "large":
            self.answer(200, gzip.compress(bytes(1 << 20)) * 129, Content_Encoding="gzip")
        elif what == "status-headers":
            self.answer(200, b"", Unreachable="1", Failed="1")
        elif what == "kept":
            self.answer(307, b"", Location="echo")
        elif what == "round":
            self.answer(302, b"", Location="round")
        elif what == "named":
            self.answer(200, b'{"named": true}', "application/json", Set_Cookie="a=1; Path=/", X_Many="x y")
        elif what == "private" and "Authorization" not in self.headers:
            self.answer(401, b"who?", WWW_Authenticate='Basic realm="here"')
        elif what == "same" and "If-Modified-Since" in self.headers:
            self.answer(304, b"")
        elif what == "list":
            self.answer(200, b"[1, null]", "application/json; charset=utf-8")
        elif what == "broken":
            self.answer(200, b"{not json", "application/json")
        elif what == "missing":
            self.answer(404, b"no")
        elif what == "packed":
            self.answer(200, gzip.compress(b"unpacked text"), Content_Encoding="gzip")
        elif what == "attachment":
            self.answer(200, b"attached", Content_Disposition='attachment; filename="../given.txt"')
        elif what == "problem":
            self.answer(200, b'{"a": 1}', "application/problem+json")
        elif what == "short":
            self.answer(200, b"less", **{"Content-Length": "10"})
        elif self.path.endswith("/empty/"):
            self.answer(200, b"")
        elif what == "key":
            self.answer(200, KEY.encode())
        elif what == "a.tar.gz":
            self.answer(200, archive())
        else:
            if what == "slow":
                time.sleep(3)  # the client under test has a real timeout of one second
            tls = self.connection if isinstance(self.connection, ssl.SSLSocket) else None
            told = {
                "method": self.command,
                "path": self.path,
                "headers": dict(self.headers),
                "body": body,
                "cipher": tls.cipher() if tls else None,
                "client": str(tls.getpeercert()) if tls else None,
            }
            self.answer(200, json.dumps(told).encode(), "application/json")

    do_POST = do_PUT = do_PATCH = do_DELETE = do_HEAD = do_GET  # noqa: N815  # the library's names


class Server(ThreadingHTTPServer):
    """Serves on loopback; clients that go away are not an error."""

    daemon_threads = True

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore errors: some clients are meant to disconnect."""


class SocketServer(socketserver.ThreadingUnixStreamServer):
    """Serves on a Unix socket."""

    daemon_threads = True


def certificates(directory: Path) -> None:
    """Create the self-signed `server.pem`, and a trusted `client.pem`, also split as `client.crt` and `client.key`."""
    for name, subject, more in (
        ("server", "/CN=127.0.0.1", ["-addext", "subjectAltName=IP:127.0.0.1"]),
        ("client", "/CN=the-client", []),
    ):
        key, certificate = directory / f"{name}.key", directory / f"{name}.crt"
        words = ["openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", "-subj", subject, *more]
        subprocess.run([*words, "-keyout", key, "-out", certificate], check=True, capture_output=True)
        (directory / f"{name}.pem").write_text(certificate.read_text() + key.read_text())


@contextlib.contextmanager
def serving(server: socketserver.BaseServer) -> Iterator[None]:
    """Run a server in a thread."""
    thread = threading.Thread(target=server.serve_forever, args=(0.02,))
    thread.start()
    try:
        yield
    finally:
        server.shutdown()
        server.server_close()
        thread.join()


@contextlib.contextmanager
def plain_web() -> Iterator[str]:
    """Serve without TLS; yields the address."""
    server = Server(("127.0.0.1", 0), Handler)
    with serving(server):
        yield f"http://127.0.0.1:{server.server_address[1]}"


@contextlib.contextmanager
def web(directory: Path) -> Iterator[dict[str, str]]:
    """Run the servers, and yield the placeholders `%http`, `%https`, `%socket` and `%pki` (the certificates)."""
    certificates(directory)
    plain, secure = Server(("127.0.0.1", 0), Handler), Server(("127.0.0.1", 0), Handler)
    context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    context.load_cert_chain(directory / "server.pem")
    context.maximum_version = ssl.TLSVersion.TLSv1_2
    context.verify_mode = ssl.CERT_OPTIONAL
    context.load_verify_locations(directory / "client.crt")
    secure.socket = context.wrap_socket(secure.socket, server_side=True)
    local = SocketServer(str(directory / "socket"), Handler)
    with serving(plain), serving(secure), serving(local):
        yield {
            "%https": f"https://127.0.0.1:{secure.server_address[1]}",
            "%http": f"http://127.0.0.1:{plain.server_address[1]}",
            "%socket": str(directory / "socket"),
            "%pki": str(directory),
        }
