"""The append-only log of changes to variables. The controller writes it, and any number of forked processes read it.

The log lives in a memfd, or in an unlinked temporary file if the system has no memfd. Workers inherit it and map the
same pages, so more workers take no more memory. A position is a length in bytes. A reader sees the entries before the
position that it is given, and decodes a host's values on first use.

An entry is a header (lengths of host and payload, number of the layer), the host's name and the encoded values. An
entry with the same values as the previous one holds a reference instead, so values shared by all hosts are stored once.
"""

from __future__ import annotations

import mmap
import os
import struct
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.startup.dataclass import dataclass
from pyplay.variables import codec

if TYPE_CHECKING:
    from collections.abc import Iterator, Mapping

LAYERS = ("facts", "set_facts", "include_vars", "vars_files", "prompts", "play", "play_start", "inventory", "reset")
"""The kinds of change.

`facts`, `set_facts` (with registered results), `include_vars` and `vars_files` belong to a host and are merged by name.
If the host is empty, `vars_files`, `prompts` and `play` apply to all hosts. `play_start` clears what the previous play
left in those three. `inventory` changes hosts and groups. `reset` clears the host's layers named in its values.
"""

_NUMBERS = {layer: number for number, layer in enumerate(LAYERS)}
_HEADER = struct.Struct("<IHB")
_REFERENCE = struct.Struct("<QI")
_REFERS = 0x80  # a flag in the layer number: the payload is a reference
_STEP = 1 << 22  # the file grows by this much, so that readers rarely remap it


@dataclass(frozen=True, slots=True)
class Delta:
    """One change: `values` of `host` in `layer`. See LAYERS."""

    host: str
    layer: str
    values: Mapping[str, Any]


class LogEntry(NamedTuple):
    """One log entry. Its payload spans `start` to `end`, and if `shared`, other hosts refer to it too."""

    host: str
    layer: str
    start: int
    end: int
    shared: bool


def open_memory() -> int:
    """Return the descriptor of a new anonymous file, in memory if the system supports that."""
    if hasattr(os, "memfd_create"):
        return os.memfd_create("pyplay-variables")
    import tempfile  # noqa: PLC0415  # rarely needed, and slow to import

    with tempfile.TemporaryFile() as stream:
        return os.dup(stream.fileno())


class LogWriter:
    """Appends changes. Readers in forked processes use `fd`; `position` is the log's length."""

    def __init__(self) -> None:
        self.fd = open_memory()
        self.position = 0
        self._capacity = 0
        self._last: tuple[Mapping[str, Any], bytes] | None = None  # values and the reference to them

    def append(self, delta: Delta) -> int:
        """Write one change and return the length of the log after it.

        Values that are the same object as in the previous change are not written again.
        """
        host = delta.host.encode("utf-8", "surrogatepass")
        if self._last is not None and self._last[0] is delta.values:
            number, payload = _NUMBERS[delta.layer] | _REFERS, self._last[1]
        else:
            number, payload = _NUMBERS[delta.layer], codec.encode(delta.values)
            start = self.position + _HEADER.size + len(host)
            self._last = (delta.values, _REFERENCE.pack(start, len(payload)))
        return self._write(_HEADER.pack(len(payload), len(host), number) + host + payload)

    def _write(self, entry: bytes) -> int:
        end = self.position + len(entry)
        if end > self._capacity:
            self._capacity = (end // _STEP + 1) * _STEP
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
        """Yield the entries between the last position and `position`, oldest first; going back yields none.

        Exhaust the iterator: the position advances only as entries are consumed.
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
            if number & _REFERS:
                start, size = _REFERENCE.unpack_from(self._map, start)
            yield LogEntry(host, LAYERS[number & ~_REFERS], start, start + size, shared=bool(number & _REFERS))

    def values(self, entry: LogEntry) -> dict[str, Any]:
        """Return the values of `entry`; those that hosts share are decoded once. Do not change them."""
        if entry.shared and self._shared is not None and self._shared[0] == entry.start:
            return self._shared[1]
        assert self._map is not None  # noqa: S101  # entries come from the mapping
        values: dict[str, Any] = codec.decode(self._map[entry.start : entry.end])
        if entry.shared:
            self._shared = (entry.start, values)
        return values
