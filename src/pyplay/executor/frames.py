"""Messages between controller and worker: a length (4 bytes, big-endian), then one encoded value."""

import struct
from collections.abc import Iterator

_LENGTH = struct.Struct(">I")


def frame(payload: bytes) -> bytes:
    """Return `payload` with its length in front."""
    return _LENGTH.pack(len(payload)) + payload


class FrameReader:
    """Reassembles complete messages from a byte stream."""

    def __init__(self) -> None:
        self._data = bytearray()

    def feed(self, data: bytes) -> Iterator[bytes]:
        """Yield the payloads that `data` completes."""
        self._data += data
        offset = 0
        while len(self._data) - offset >= _LENGTH.size:
            (size,) = _LENGTH.unpack_from(self._data, offset)
            end = offset + _LENGTH.size + size
            if len(self._data) < end:
                break
            yield bytes(self._data[offset + _LENGTH.size : end])
            offset = end
        if offset:
            del self._data[:offset]
