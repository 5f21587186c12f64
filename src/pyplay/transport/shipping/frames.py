"""Encode and decode *frames*, the messages between the controller and a Runner (pyplay's process on a host).

`remote.runner` is the other end, and describes the format. Hosts are not trusted, so the kind, size and header of every
frame from a host are checked.
"""

from __future__ import annotations

import json
from collections.abc import Iterator, Mapping
from enum import IntEnum
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import RunnerError

HEAD = 13
MAX_HEADER = 1 << 24
MAX_BODY = 1 << 28
MAX_HOST_HEADER = 1 << 16  # bytes in the header of a frame from a host
MAX_NAME = 1 << 12  # bytes in the name by which a module requests file content
MAX_FILES_REPORT = 1 << 25  # as in `remote.file_watch`


class FrameKind(IntEnum):
    """The type of a frame. docs/internals/runner.md explains each one."""

    SETUP = 1
    CALL = 2
    CANCEL = 3
    PING = 4
    CHUNK = 5
    NEED = 6
    RESULT = 7
    LINE = 8
    ACK = 9
    OUT = 10
    ERR = 11
    STREAM = 12
    RENEW = 13
    BARRED = 14
    CLOSE = 15
    PROCEED = 16
    CANCELLED = 17
    FILES = 18


@dataclass(frozen=True, slots=True)
class Frame:
    """One frame as it was received."""

    kind: int
    call: int
    header: dict[str, Any]
    body: bytes


def encode_frame(kind: FrameKind, call: int, header: Mapping[str, Any] | None = None, body: bytes = b"") -> bytes:
    """Return the bytes of a frame. Raises RunnerError if the other end would refuse its size."""
    head = b"" if header is None else json.dumps(header).encode()
    if len(head) > MAX_HEADER or len(body) > MAX_BODY:
        raise RunnerError(f"the arguments are too large to send ({len(head) + len(body)} bytes)")
    sizes = (call << 64 | len(head) << 32 | len(body)).to_bytes(12, "big")
    return b"".join((bytes((kind,)), sizes, head, body))


@dataclass(frozen=True, slots=True)
class FrameShape:
    """What a valid frame of one kind looks like.

    `body` is the maximum size of its body. `headers` lists the allowed headers, each as a mapping from key to type. If
    `headers` is empty, the frame must not have a header.
    """

    body: int = 0
    headers: tuple[Mapping[str, type], ...] = ()


HOST_FRAMES: Mapping[int, FrameShape] = {
    FrameKind.PING: FrameShape(),
    FrameKind.NEED: FrameShape(body=MAX_NAME),
    FrameKind.RESULT: FrameShape(body=MAX_BODY, headers=({"rc": int, "out": int, "used": bool}, {"error": str})),
    FrameKind.LINE: FrameShape(body=MAX_BODY),
    FrameKind.ACK: FrameShape(),
    FrameKind.OUT: FrameShape(body=MAX_BODY),
    FrameKind.ERR: FrameShape(body=MAX_BODY),
    FrameKind.STREAM: FrameShape(body=MAX_BODY),
    FrameKind.RENEW: FrameShape(),
    FrameKind.BARRED: FrameShape(),
    FrameKind.PROCEED: FrameShape(),
    FrameKind.CANCELLED: FrameShape(),
    FrameKind.FILES: FrameShape(body=MAX_FILES_REPORT),
}
"""The frames that a host may send. If it sends anything else, its Runner is abandoned at once."""


class FrameSplitter:
    """Splits the byte stream from a host into frames, and checks each against `HOST_FRAMES`."""

    def __init__(self) -> None:
        self._buffer = bytearray()

    def feed(self, data: bytes) -> Iterator[Frame]:
        """Yield the frames that `data` completes. Raises RunnerError for an invalid frame."""
        buffer = self._buffer
        buffer += data
        offset = 0
        try:
            while len(buffer) - offset >= HEAD:
                sizes = int.from_bytes(buffer[offset + 1 : offset + HEAD], "big")
                call, header_size, body_size = sizes >> 64, sizes >> 32 & 0xFFFFFFFF, sizes & 0xFFFFFFFF
                shape = HOST_FRAMES.get(buffer[offset])
                if shape is None or body_size > shape.body or header_size > (MAX_HOST_HEADER if shape.headers else 0):
                    raise RunnerError(
                        f"the host sent invalid data instead of frames: {bytes(buffer[offset : offset + 200])!r}"
                    )
                middle = offset + HEAD + header_size
                if len(buffer) < middle + body_size:
                    break
                header = _parse_header(bytes(buffer[offset + HEAD : middle]), shape, body_size) if shape.headers else {}
                frame = Frame(buffer[offset], call, header, bytes(buffer[middle : middle + body_size]))
                offset = middle + body_size
                yield frame
        finally:
            del buffer[:offset]


def _parse_header(text: bytes, shape: FrameShape, body_size: int) -> dict[str, Any]:
    """Parse the header of a frame whose body has `body_size` bytes. Raises RunnerError if it does not match `shape`."""
    try:
        header: Any = json.loads(text)
    except ValueError, RecursionError:
        header = None
    if isinstance(header, dict) and any(_has_exactly(header, keys) for keys in shape.headers):  # pyright: ignore[reportUnknownArgumentType]  # JSON
        out: Any = header.get("out", 0)  # pyright: ignore[reportUnknownMemberType, reportUnknownVariableType]  # JSON
        if 0 <= out <= body_size:
            return header  # pyright: ignore[reportUnknownVariableType]  # JSON
    raise RunnerError(f"the host sent an answer with an invalid header: {text[:200]!r}")


def _has_exactly(header: Mapping[str, Any], keys: Mapping[str, type]) -> bool:
    return header.keys() == keys.keys() and all(type(header[key]) is type_ for key, type_ in keys.items())
