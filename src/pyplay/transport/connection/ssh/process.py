"""A program started over SSH: adapts the callbacks of an asyncssh channel to the `Process` protocol."""

import asyncio
import signal
from collections.abc import Callable
from contextlib import suppress
from typing import Any

import asyncssh
from asyncssh import constants

from pyplay.transport.connection.stream import ByteQueue, FlowControl
lazy from pyplay.base.diagnostics.errors import HostUnreachable

RAW_TERMINAL_MODES = {
    constants.PTY_ECHO: 0,
    constants.PTY_ICANON: 0,
    constants.PTY_ISIG: 0,
    constants.PTY_IEXTEN: 0,
    constants.PTY_OPOST: 0,
    constants.PTY_ONLCR: 0,
    constants.PTY_ICRNL: 0,
    constants.PTY_IXON: 0,
    constants.PTY_IXANY: 0,
    constants.PTY_ISTRIP: 0,
    constants.PTY_CS8: 1,
}  # a raw terminal without echo


class SshProcess(asyncssh.SSHClientSession[bytes]):
    """A program started over an SSH channel."""

    def __init__(self, lost: Callable[[Exception], HostUnreachable], *, has_terminal: bool) -> None:
        self._lost, self._has_terminal = lost, has_terminal
        self._channel: Any = None
        self._out = ByteQueue()
        self._error = ByteQueue()
        self._writable = asyncio.Event()
        self._writable.set()
        self._status = -1
        self._ended = asyncio.Event()

    # -- asyncssh callbacks -----------------------------------------------------------------------------------------

    def connection_made(self, chan: Any) -> None:
        """The channel is open."""
        self._channel = chan
        flow_control = FlowControl(chan.pause_reading, chan.resume_reading)
        self._out.set_flow_control(flow_control)
        self._error.set_flow_control(flow_control)

    def data_received(self, data: bytes, datatype: int | None) -> None:
        """Data has arrived on standard output or standard error."""
        (self._error if datatype == constants.EXTENDED_DATA_STDERR else self._out).feed(data)

    def eof_received(self) -> bool:
        """Both outputs have ended; the input stays open until we close it."""
        self._out.end()
        self._error.end()
        return True

    def exit_status_received(self, status: int) -> None:
        """The program exited."""
        self._status = status

    def exit_signal_received(self, signal: str, core_dumped: bool, msg: str, lang: str) -> None:  # noqa: ARG002, FBT001  # asyncssh's names
        """A signal ended the program."""
        self._status = -_signal_number(signal)

    def pause_writing(self) -> None:
        """The channel's window is full."""
        self._writable.clear()

    def resume_writing(self) -> None:
        """The channel's window has room again."""
        self._writable.set()

    def connection_lost(self, exc: Exception | None) -> None:
        """The channel closed, either normally or because the connection was lost."""
        error = self._lost(exc) if exc is not None else None
        self._out.end(error)
        self._error.end(error)
        self._writable.set()
        self._ended.set()

    # -- Process ----------------------------------------------------------------------------------------------------

    def write(self, data: bytes) -> None:
        """Queue `data` for standard input; it is ignored once the channel is closed."""
        if not self._ended.is_set() and not self._channel.is_closing():
            self._channel.write(data)

    async def drain(self) -> None:
        """Wait until the window has room."""
        await self._writable.wait()

    def write_eof(self) -> None:
        """Close standard input, unless it is a terminal: OpenSSH ignores that, and Dropbear 2024 hangs up."""
        if not self._has_terminal and not self._ended.is_set() and not self._channel.is_closing():
            self._channel.write_eof()

    async def read(self, size: int) -> bytes:
        """Read up to `size` bytes of standard output, b"" at its end."""
        return await self._out.read(size)

    async def read_error(self, size: int) -> bytes:
        """Read up to `size` bytes of standard error, b"" at its end."""
        return await self._error.read(size)

    async def wait(self) -> int:
        """Return the exit status, -N if signal N killed the program, or -1 if the server reported neither."""
        await self._ended.wait()
        return self._status

    def close(self) -> None:
        """Close the channel, and send SIGHUP to a program that still runs, as a closing terminal does."""
        if self._channel is not None:
            if not self._ended.is_set():
                with suppress(OSError):  # the channel is closed already
                    self._channel.send_signal("HUP")
            self._channel.close()
        self._out.end()
        self._error.end()


def _signal_number(name: str) -> int:
    return int(getattr(signal, f"SIG{name}", signal.SIGKILL))
