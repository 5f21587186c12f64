"""A scripted HTTPS server for tests. It can answer wrongly, slowly or partly, and it records its requests."""

from __future__ import annotations

import contextlib
import datetime as dt
import ssl
import threading
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from ipaddress import ip_address
from typing import TYPE_CHECKING, Any

from cryptography import x509
from cryptography.hazmat.primitives import hashes
from cryptography.hazmat.primitives.asymmetric import ec
from cryptography.hazmat.primitives.serialization import Encoding, NoEncryption, PrivateFormat
from cryptography.x509.oid import NameOID

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping
    from pathlib import Path


def certificate(directory: Path, *names: str, days: int = 2) -> tuple[Path, Path]:
    """Return a self-signed certificate and its key. With negative `days` it has expired."""
    directory.mkdir(parents=True, exist_ok=True)
    key = ec.generate_private_key(ec.SECP256R1())
    name = x509.Name([x509.NameAttribute(NameOID.COMMON_NAME, "localhost")])
    now = dt.datetime.now(dt.UTC)
    known: list[x509.GeneralName] = [x509.DNSName(each) for each in names or ("localhost",)]
    cert = (
        x509.CertificateBuilder(name, name, key.public_key(), x509.random_serial_number())
        .not_valid_before(now - dt.timedelta(days=9))
        .not_valid_after(now + dt.timedelta(days=days))
        .add_extension(x509.SubjectAlternativeName([*known, x509.IPAddress(ip_address("127.0.0.1"))]), critical=False)
        .add_extension(x509.BasicConstraints(ca=True, path_length=None), critical=True)
        .sign(key, hashes.SHA256())
    )
    paths = directory / "cert.pem", directory / "key.pem"
    paths[0].write_bytes(cert.public_bytes(Encoding.PEM))
    paths[1].write_bytes(key.private_bytes(Encoding.PEM, PrivateFormat.PKCS8, NoEncryption()))
    return paths


@dataclass
class Answer:
    """What is sent for a path: `cut` bytes of the body at most, and no Content-Length with `length` None."""

    body: bytes = b""
    status: int = 200
    kind: str = "application/octet-stream"
    headers: Mapping[str, str] = field(default_factory=dict[str, str])
    cut: int | None = None
    length: int | None = -1
    ranges: bool = True


@dataclass
class Asked:
    path: str
    headers: dict[str, str]


class TlsSite:
    """The server. Each path has one answer, or a list whose last answer repeats. `asked` holds the requests."""

    def __init__(self, cert: Path | None, key: Path | None = None) -> None:
        self.answers: dict[str, Answer | list[Answer]] = {}
        self.asked: list[Asked] = []
        site = self

        class Handler(BaseHTTPRequestHandler):
            def do_GET(self) -> None:
                site.asked.append(Asked(self.path, dict(self.headers)))
                site.send(self, site.answer(self.path))

            def log_message(self, *words: Any) -> None:
                pass

        self._server = _Server(("127.0.0.1", 0), Handler)
        if cert is not None:
            context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            context.load_cert_chain(cert, key)
            self._server.socket = context.wrap_socket(
                self._server.socket, server_side=True, do_handshake_on_connect=False
            )
        self.port = self._server.server_address[1]
        self.base = f"http{'s' if cert else ''}://localhost:{self.port}/"

    def answer(self, path: str) -> Answer:
        answer = self.answers.get(path) or self.answers.get(path.partition("?")[0]) or Answer(b"no", 404)
        if isinstance(answer, list):
            return answer.pop(0) if len(answer) > 1 else answer[0]
        return answer

    def paths(self) -> list[str]:
        return [each.path for each in self.asked]

    def json(self, path: str, text: str | bytes, **more: Any) -> None:
        body = text.encode() if isinstance(text, str) else text
        self.answers[path] = Answer(body, kind="application/json", **more)

    def send(self, handler: BaseHTTPRequestHandler, answer: Answer) -> None:
        body, status, more = answer.body, answer.status, dict(answer.headers)
        wanted = handler.headers.get("Range")
        fits = handler.headers.get("If-Range", "") in {"", answer.headers.get("ETag", "")}
        if wanted and status == 200 and answer.ranges and fits:
            first = int(wanted.removeprefix("bytes=").partition("-")[0])
            more["Content-Range"] = f"bytes {first}-{len(body) - 1}/{len(body)}"
            body, status = body[first:], 206
        handler.send_response(status)
        handler.send_header("Content-Type", answer.kind)
        if answer.length is not None:
            handler.send_header("Content-Length", str(len(body) if answer.length < 0 else answer.length))
        for name, value in more.items():
            handler.send_header(name, value)
        handler.end_headers()
        with contextlib.suppress(OSError):
            handler.wfile.write(body if answer.cut is None else body[: answer.cut])


class _Server(ThreadingHTTPServer):
    daemon_threads = True

    def handle_error(self, request: Any, client_address: Any) -> None:
        """Ignore clients that disconnect."""


@contextlib.contextmanager
def serving(site: TlsSite) -> Iterator[TlsSite]:
    """Run the server in a thread."""
    thread = threading.Thread(target=site._server.serve_forever, args=(0.02,))
    thread.start()
    try:
        yield site
    finally:
        site._server.shutdown()
        site._server.server_close()
        thread.join()
