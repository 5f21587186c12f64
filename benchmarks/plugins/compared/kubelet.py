"""A proxy for the API server that fakes a running pod: it serves its log, and runs its commands locally."""

import base64
import hashlib
import json
import ssl
import subprocess
import threading
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from urllib.parse import parse_qs
from urllib.request import Request, urlopen

TLS = ssl._create_unverified_context()


class Handler(BaseHTTPRequestHandler):
    def do_GET(self):
        path, _, query = self.path.partition("?")
        if path.endswith("/exec"):
            return self.execute(parse_qs(query)["command"])
        request = Request(f"https://127.0.0.1:6443{self.path}", headers={"Authorization": "Bearer token"})
        body = b"a line\n" if path.endswith("/log") else urlopen(request, context=TLS).read()
        if path.endswith("/pods/web"):
            body = json.dumps({**json.loads(body), "status": {"containerStatuses": [STATUS]}}).encode()
        self.wfile.write(b"HTTP/1.0 200 OK\r\nContent-Type: application/json\r\n\r\n" + body)

    def execute(self, command):
        """Speak the WebSocket protocol (RFC 6455), for short messages only."""
        key = self.headers["Sec-WebSocket-Key"] + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11"
        head = b"HTTP/1.1 101 OK\r\nUpgrade: websocket\r\nConnection: Upgrade\r\nSec-WebSocket-Accept: %s\r\n\r\n"
        self.wfile.write(head % base64.b64encode(hashlib.sha1(key.encode()).digest()))
        child = subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0)
        threading.Thread(target=self.feed, args=(child.stdin,), daemon=True).start()
        out, status = child.stdout.read(), "Failure" if child.wait() else "Success"
        for message in (b"\1" + out, b"\3" + json.dumps({"status": status}).encode()):
            self.wfile.write(bytes([0x82, len(message)]) + message)
        self.wfile.write(b"\x88\0")

    def feed(self, stdin):
        while (head := self.rfile.read(2)) and head[0] != 0x88:
            size = int.from_bytes(self.rfile.read(2)) if head[1] == 0xFE else head[1] & 0x7F
            mask = self.rfile.read(4)
            stdin.write(bytes(byte ^ mask[at % 4] for at, byte in enumerate(self.rfile.read(size)))[1:])


STATUS = {"name": "web", "image": "web", "imageID": "", "ready": True, "restartCount": 0}
ThreadingHTTPServer(("127.0.0.1", 10250), Handler).serve_forever()
