"""The append-only log through which the controller passes variable changes to its worker processes.

The log is a memfd, or an unlinked temporary file if the system has no memfd. Workers inherit it and map the same pages,
so more workers take no more memory. A *position* is an offset in bytes. The controller sends the current position with
each task, and the worker reads the log up to there (see `store`).

An entry has three parts: a header, the host's name, and the *payload*, which is the encoded values. The header holds
the lengths of the other two parts, and the kind of change as an index into `LAYERS`.
If the values are the same object as in the previous entry, the payload is only a reference to that entry's payload. So
values that are set on all hosts are stored once.
"""

from __future__ import annotations

import mmap
import os
import struct
from collections.abc import Iterator, Mapping
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass
from pyplay.base.portable import anonymous_file
from pyplay.language.variables import codec

LAYERS = (
    "facts", "set_facts", "include_vars", "vars_files", "prompts", "play", "play_start", "inventory", "reset",
    "versions",
)  # fmt: skip
"""The kinds of change that the log records.

- `facts`, `set_facts` (which includes registered results), `include_vars`, `vars_files`: variables of one host. They
  replace earlier variables of the same name.
- `vars_files`, `prompts`, `play`, with "" as the host: variables of all hosts in the current play.
- `play_start`: clears the previous play's `vars_files`, `prompts` and `play`.
- `inventory`: a change to hosts or groups (see `changes`).
- `reset`: clears some layers of one host. The keys of the values name the layers.
- `versions`: in an apply, the other versions of one host's variables (see `versions`).
"""

_LAYER_NUMBERS = {layer: number for number, layer in enumerate(LAYERS)}
_HEADER = struct.Struct("<IHB")
_REFERENCE = struct.Struct("<QI")
_REFERENCE_FLAG = 0x80  # a flag in the layer number: the payload is a reference
_GROWTH_BYTES = 1 << 22  # the file grows by this much, so that readers rarely remap it


@dataclass(frozen=True, slots=True)
class Delta:
    """One change: `values` are added to `layer` for `host`. See `LAYERS` for the special kinds."""

    host: str
    layer: str
    values: Mapping[str, Any]


class LogEntry(NamedTuple):
    """One log entry, not yet decoded. Its payload is at offsets `start` to `end` in the log.

    `shared` is whether the entry refers to an earlier entry's payload.
    """

    host: str
    layer: str
    start: int
    end: int
    shared: bool


class LogWriter:
    """Appends changes. Readers in forked processes use `fd`; `position` is the log's length."""

    def __init__(self) -> None:
        self.fd = anonymous_file("pyplay-variables")
        self.position = 0
        self._capacity = 0
        # the last values written, and a packed reference to their payload
        self._last: tuple[Mapping[str, Any], bytes] | None = None

    def append(self, delta: Delta) -> int:
        """Write one change and return the length of the log after it.

        Values that are the same object as in the previous change are not written again.
        """
        host = delta.host.encode("utf-8", "surrogatepass")
        if self._last is not None and self._last[0] is delta.values:
            number, payload = _LAYER_NUMBERS[delta.layer] | _REFERENCE_FLAG, self._last[1]
        else:
            number, payload = _LAYER_NUMBERS[delta.layer], codec.encode(delta.values)
            start = self.position + _HEADER.size + len(host)
            self._last = (delta.values, _REFERENCE.pack(start, len(payload)))
        return self._write(_HEADER.pack(len(payload), len(host), number) + host + payload)

    def _write(self, entry: bytes) -> int:
        end = self.position + len(entry)
        if end > self._capacity:
            self._capacity = (end // _GROWTH_BYTES + 1) * _GROWTH_BYTES
            os.ftruncate(self.fd, self._capacity)
        written = 0
        while written < len(entry):
            written += os.pwrite(self.fd, entry[written:] if written else entry, self.position + written)
        self.position = end
        return end

    def close(self) -> None:
        """Close the log. Its memory is freed once every reader has closed it too."""
        os.close(self.fd)


class LogReader:
    """Reads the log at `fd` up to a given position."""

    def __init__(self, fd: int) -> None:
        self._fd = fd
        self.position = 0
        self._map: mmap.mmap | None = None
        self._size = 0
        self._shared: tuple[int, dict[str, Any]] | None = None

    def advance(self, position: int) -> Iterator[LogEntry]:
        """Yield the entries from the current position up to `position`, oldest first.

        An earlier `position` yields nothing. The caller must exhaust the iterator, because the current position
        advances only as entries are consumed.
        """
        if position > self._size:
            self._size = os.fstat(self._fd).st_size
            self._map = mmap.mmap(self._fd, self._size, access=mmap.ACCESS_READ)
        while self.position < position:
            assert self._map is not None  # noqa: S101  # position is beyond 0 here
            size, host_size, number = _HEADER.unpack_from(self._map, self.position)
            start = self.position + _HEADER.size + host_size
            host = self._map[start - host_size : start].decode("utf-8", "surrogatepass")
            self.position = start + size
            if number & _REFERENCE_FLAG:
                start, size = _REFERENCE.unpack_from(self._map, start)
            yield LogEntry(
                host, LAYERS[number & ~_REFERENCE_FLAG], start, start + size, shared=bool(number & _REFERENCE_FLAG)
            )

    def payload(self, entry: LogEntry) -> bytes:
        """Return the encoded values of `entry`."""
        assert self._map is not None  # noqa: S101  # entries come from the mapping
        return self._map[entry.start : entry.end]

    def values(self, entry: LogEntry) -> dict[str, Any]:
        """Decode the values of `entry`. A shared payload is decoded only once, so do not modify the result."""
        if entry.shared and self._shared is not None and self._shared[0] == entry.start:
            return self._shared[1]
        values: dict[str, Any] = codec.decode(self.payload(entry))
        if entry.shared:
            self._shared = (entry.start, values)
        return values
