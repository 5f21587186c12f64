"""`netconf`: an ncclient session over a `Link`, without a thread of its own. Source: RFC 6242."""

# pyright: basic

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from ncclient import manager
from ncclient.capabilities import Capabilities
from ncclient.transport.session import HelloHandler, Session
from ncclient.xml_ import parse_root

from pyplay.connection.base import SUBSYSTEM

if TYPE_CHECKING:
    from pyplay.plugins.network.link import Link

_PAUSE_AFTER_HELLO = 0.1  # seconds; netconfd overlooks a request that it reads together with the hello
_CHUNKED = "urn:ietf:params:netconf:base:1.1"
_END = b"]]>]]>"
_CHUNK_HEAD = re.compile(rb"\s*#(#|[1-9]\d{0,9})\n")
_MAX_HEAD = 64


def connect(link: Link, *, device_params: Any, timeout: int, **_: Any) -> Any:
    """Stand in for `ncclient.manager.connect`."""
    handler = manager.make_device_handler(device_params)
    link.open((SUBSYSTEM, handler.get_ssh_subsystem_names()[0]))
    return manager.Manager(_Session(link, handler), handler, timeout=timeout)


class _Session(Session):
    """Reads the reply to each request as soon as it is sent."""

    def __init__(self, link: Link, handler: Any) -> None:
        super().__init__(Capabilities(handler.get_capabilities()))
        self._link, self._device_handler, self._unread, self._is_chunked = link, handler, bytearray(), False
        self._write(HelloHandler.build(self.client_capabilities, handler))
        hello = self._read()
        try:
            self._id, self._server_capabilities = HelloHandler.parse(hello[max(0, hello.find("<")) :])
        except SyntaxError:
            link.fail("the device's greeting is not NETCONF; check ansible_port")
        self._is_chunked = _CHUNKED in self._server_capabilities and _CHUNKED in self.client_capabilities
        self._unread += link.poll(_PAUSE_AFTER_HELLO)
        self._connected = link.is_established = True

    def send(self, message: str) -> None:
        self._write(message)
        while True:
            reply = self._read()
            try:
                tag = parse_root(reply)[0]  # pyright: ignore[reportOptionalSubscript]
            except SyntaxError:  # the device's handler may be able to mend it
                tag = "rpc-reply"
            if tag.endswith("rpc-reply"):
                self._dispatch_message(reply)
                return

    def close(self) -> None:
        self._connected = False
        self._link.close()

    def _write(self, message: str) -> None:
        data = message.encode()
        self._link.write(b"\n#%d\n%s\n##\n" % (len(data), data) if self._is_chunked else data + _END)

    def _read(self) -> str:
        return (self._read_chunks() if self._is_chunked else self._read_delimited()).decode("utf-8", "replace").strip()

    def _read_delimited(self) -> bytes:
        searched = 0
        while (end := self._unread.find(_END, searched)) < 0:
            searched = max(0, len(self._unread) - len(_END))
            self._unread += self._link.read()
        return self._take(end + len(_END))[:end]

    def _read_chunks(self) -> bytes:
        chunks: list[bytes] = []
        while True:
            while not (head := _CHUNK_HEAD.match(bytes(self._unread[:_MAX_HEAD]))):
                if len(self._unread) >= _MAX_HEAD:
                    self._link.fail("the device's reply is not framed as NETCONF 1.1 demands")
                self._unread += self._link.read()
            self._take(head.end())
            if head[1] == b"#":
                return b"".join(chunks)
            chunks.append(self._take(int(head[1])))

    def _take(self, size: int) -> bytes:
        while len(self._unread) < size:
            self._unread += self._link.read()
        data = bytes(self._unread[:size])
        del self._unread[:size]
        return data
