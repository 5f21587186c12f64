"""Stand-ins for the servers that plugins talk to. They answer from `answers.yml`, and record requests."""

from __future__ import annotations

import gzip
import json
import re
import threading
import xmlrpc.client
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path
from socketserver import DatagramRequestHandler, StreamRequestHandler, TCPServer, UDPServer, UnixStreamServer
from typing import Any

import yaml


class Services:
    """Listens on the loopback address until the process ends."""

    def __init__(self) -> None:
        self._received: list[str] = []
        answers = yaml.safe_load(Path("answers.yml").read_text())
        for server in (
            ThreadingHTTPServer(("127.0.0.1", 80), Http), UnixStreamServer("http.socket", Http),
            TCPServer(("127.0.0.1", 25), Mail), TCPServer(("127.0.0.1", 5000), Stream),
            UDPServer(("127.0.0.1", 514), Datagram),
        ):  # fmt: skip
            vars(server).update(keep=lambda data: self._received.append(data.decode(errors="replace")), answers=answers)
            threading.Thread(target=server.serve_forever, daemon=True).start()

    def take(self) -> list[str]:
        """Return what has arrived since the last call."""
        received, self._received = self._received, []
        return received


class Http(BaseHTTPRequestHandler):
    server: Any

    def do_GET(self) -> None:
        body = self.rfile.read(int(self.headers.get("Content-Length", 0)))
        body = gzip.decompress(body) if self.headers.get("Content-Encoding") == "gzip" else body
        if body:
            self.server.keep(body)
        request = f"{self.path} {body.decode(errors='replace')}"
        answer = next(answer for pattern, answer in self.server.answers.items() if re.search(pattern, request))
        text = xmlrpc.client.dumps((answer,), methodresponse=True) if b"<methodCall>" in body else json.dumps(answer)
        self.send_response(200)
        self.send_header("Content-Type", "application/json")
        self.send_header("Content-Length", str(len(text)))
        self.end_headers()
        self.wfile.write(text.encode())

    do_POST = do_PUT = do_GET  # noqa: N815

    def log_message(self, *_: Any) -> None:
        """Log nothing."""


class Mail(StreamRequestHandler):
    server: Any

    def handle(self) -> None:
        self.wfile.write(b"220 ready\r\n")
        for line in self.rfile:
            if line.upper().startswith(b"DATA"):
                self.wfile.write(b"354 go on\r\n")
                self.server.keep(b"".join(iter(self.rfile.readline, b".\r\n")))
            self.wfile.write(b"250 ok\r\n")


class Stream(StreamRequestHandler):
    server: Any

    def handle(self) -> None:
        for line in self.rfile:
            self.server.keep(line)


class Datagram(Stream, DatagramRequestHandler):
    setup, finish = DatagramRequestHandler.setup, DatagramRequestHandler.finish
