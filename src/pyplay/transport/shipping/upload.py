"""Send the blobs that a running module requests, no faster than it reads them."""

import asyncio
from collections.abc import AsyncIterator, Awaitable, Callable
from typing import Any

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.base.source import inputs
from pyplay.transport.shipping.frames import FrameKind, encode_frame
lazy from pyplay.transport.shipping.module_call import Blob, ModuleCall

PIECE = 1 << 17
MAX_UNACKNOWLEDGED = 16  # chunks of file content that may be in transit for one call
EXTRA_BLOB_REQUESTS = 16  # a call may make two requests per blob, plus this many


class Upload:
    """The blobs of the call `number`. `write` sends a frame, and `drain` waits until the connection has taken it."""

    def __init__(
        self, number: int, call: ModuleCall, write: Callable[[bytes], None], drain: Callable[[], Awaitable[None]]
    ) -> None:
        self._number, self._blobs, self._status = number, call.blobs, call.status
        self._write, self._drain = write, drain
        self._permits = asyncio.Semaphore(MAX_UNACKNOWLEDGED)
        self._senders: set[asyncio.Task[None]] = set()
        self.requests = 0
        self.unacknowledged = 0  # chunks that the Runner has not acknowledged yet

    @property
    def takes_requests(self) -> bool:
        """Whether the host may request another blob. A hostile one would otherwise never stop."""
        return self.requests < 2 * len(self._blobs) + EXTRA_BLOB_REQUESTS

    def start(self, name: str, on_error: Callable[[RunnerError], None]) -> None:
        """Begin to send the blob `name`. `on_error` is called if its file cannot be read."""
        self.requests += 1
        sender = asyncio.create_task(self._send(name, on_error))
        self._senders.add(sender)
        sender.add_done_callback(self._senders.discard)

    def acknowledge(self) -> None:
        """Note that the module has read a chunk, which makes room for another."""
        self.unacknowledged -= 1
        self._permits.release()

    def cancel(self) -> None:
        """Stop sending."""
        for sender in self._senders:
            sender.cancel()

    async def _send(self, name: str, on_error: Callable[[RunnerError], None]) -> None:
        blob = self._blobs.get(name)
        if blob is None:
            self._send_chunk(b"", {"missing": True})
            return
        try:
            self._status.sent = 0
            self._status.blob_size = len(blob) if isinstance(blob, bytes) else inputs.stat(blob).st_size
            async for piece in _read_chunks(blob):
                await self._permits.acquire()
                self._status.sent += len(piece)
                self._send_chunk(piece)
                await self._drain()
        except OSError as error:
            on_error(RunnerError(f"{blob!r}: {error.strerror}"))
            return
        self._send_chunk(b"")  # an empty chunk ends the blob

    def _send_chunk(self, piece: bytes, header: dict[str, Any] | None = None) -> None:
        self.unacknowledged += 1
        self._write(encode_frame(FrameKind.CHUNK, self._number, header, piece))


async def _read_chunks(blob: Blob) -> AsyncIterator[bytes]:
    """Yield a blob in chunks, never loading a whole file."""
    if isinstance(blob, bytes):
        for offset in range(0, len(blob), PIECE):
            yield blob[offset : offset + PIECE]
        return
    with inputs.open_bytes(blob) as file:  # a blocking read from a local disk is faster than using a thread
        while piece := file.read(PIECE):
            yield piece
