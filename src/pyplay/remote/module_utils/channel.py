"""The channel over which a running module exchanges file content with the controller.

A *blob* is file content that the controller offers under a name. A module can request blobs, and it can stream data
back to the controller. The data travels in chunks through the Runner (the module's parent process), so large files are
never held in memory. A blob is usually sent only on request, but the controller may also attach it to the call.

If a module is run by hand, there is no channel. `request_blob` then raises KeyError, and `send_stream` discards its
data. For a call that `keep_remote_files` has kept, `PYPLAY_BLOBS` names a directory with its blobs.

A message to the Runner consists of its kind (1 byte), a length (4 bytes) and the data. The kinds are:

- `N`: request the blob with this name.
- `S`: a piece of the stream.
- `L`: a line to display.
- `U`: the module used a blob that was attached to the call.

A message from the Runner is a length (4 bytes) and a chunk of the blob. The length 0 ends the blob, and the length
`MISSING` means that there is no such blob.
"""

import os

MISSING = 0xFFFFFFFF
PIECE = 1 << 17


class Channel:
    """The module's end of the channel. `blobs` holds the blobs that were attached to the call, by name."""

    def __init__(self, source: int, target: int, blobs: dict) -> None:
        """Set up the channel to read from the file descriptor `source` and write to the file descriptor `target`."""
        self.source = source
        self.target = target
        self.blobs = blobs
        self.unread = False  # whether a requested blob was not read to its end

    def send(self, kind: bytes, data: bytes) -> None:
        """Write one message."""
        view = memoryview(kind + len(data).to_bytes(4, "big") + data)
        while view:
            view = view[os.write(self.target, view) :]

    def read(self, size: int) -> bytes:
        """Read exactly `size` bytes. Raises EOFError if the Runner is gone."""
        pieces = []
        while size:
            data = os.read(self.source, min(size, PIECE))
            if not data:
                raise EOFError("the connection to the controller was lost")
            pieces.append(data)
            size -= len(data)
        return b"".join(pieces)

    def request(self, name: str) -> object:
        """Yield the chunks of the blob `name`. Raises KeyError if there is no such blob."""
        if name in self.blobs:
            try:
                self.send(b"U", b"")
            except OSError:
                pass  # an async job has no channel
            yield self.blobs[name]
            return
        self.unread = True
        self.send(b"N", name.encode())
        while True:
            size = int.from_bytes(self.read(4), "big")
            if size == MISSING:
                self.unread = False
                raise KeyError(name)
            if not size:
                self.unread = False
                return
            yield self.read(size)


_attached = []


def attach(new_channel: object) -> None:
    """Set this process's `Channel`, or remove it if `new_channel` is None. This is called before the module runs."""
    _attached[:] = [] if new_channel is None else [new_channel]


def channel() -> object:
    """Return this process's channel, or None if the module was started by hand."""
    if not _attached and os.environ.get("PYPLAY_CHANNEL"):
        source, target = os.environ.pop("PYPLAY_CHANNEL").split(",")
        attach(Channel(int(source), int(target), {}))
    if not _attached and os.environ.get("PYPLAY_BLOBS"):
        null = os.open(os.devnull, os.O_RDWR)
        attach(Channel(null, null, {}))
        for entry in os.scandir(os.environ.pop("PYPLAY_BLOBS")):
            with open(entry.path, "rb") as file:
                _attached[0].blobs[entry.name.replace("%2F", "/")] = file.read()
    return _attached[0] if _attached else None


def connected() -> bool:
    """Whether a controller is at the other end."""
    return channel() is not None


def request_blob(name: str) -> object:
    """Return an iterator over the chunks of the blob `name`. Raises KeyError if there is no such blob or no channel."""
    current = channel()
    if current is None:
        raise KeyError(name)
    return current.request(name)


def send_stream(pieces: object) -> int:
    """Stream chunks to the controller and return the number of bytes.

    If there is no channel, the chunks are dropped.
    """
    current = channel()
    total = 0
    for piece in pieces:
        for offset in range(0, len(piece), PIECE):
            if current is not None:
                current.send(b"S", piece[offset : offset + PIECE])
        total += len(piece)
    return total


def send_line(text: str) -> None:
    """Ask the controller to show a line while the module runs."""
    current = channel()
    if current is not None:
        current.send(b"L", text.encode("utf-8", "surrogateescape"))
