"""A remote program whose streams are relayed by a local process, such as `ssh` or `docker exec`."""

lazy from pyplay.transport.connection.local import LocalProcess


class RelayedProcess:
    """Forwards streams unchanged. `early_errors` is standard error that was already read; it is returned first."""

    def __init__(self, local: LocalProcess, early_errors: bytes) -> None:
        self._local, self._early_errors = local, early_errors

    def write(self, data: bytes) -> None:
        """Queue `data` for standard input."""
        self._local.write(data)

    async def drain(self) -> None:
        """Wait until the pipe has room."""
        await self._local.drain()

    def write_eof(self) -> None:
        """Close standard input."""
        self._local.write_eof()

    async def read_error(self, size: int) -> bytes:
        """Read up to `size` bytes of standard error, b"" at its end."""
        if self._early_errors:
            data, self._early_errors = self._early_errors[:size], self._early_errors[size:]
            return data
        return await self._local.read_error(size)

    async def wait(self) -> int:
        """Return the local process's exit status; OpenSSH reports 255 for any signal."""
        return await self._local.wait()

    def close(self) -> None:
        """Close the streams at once, and send SIGHUP to the local process."""
        self._early_errors = b""
        self._local.close()
