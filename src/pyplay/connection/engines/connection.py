"""Run programs through an engine, with one engine process per program and plain streams.

A shell inside prints a marker before it executes the program, so the engine's own output and exit status are never
mistaken for the program's. Without the marker, the host is unreachable, with the engine's message as the reason.
"""

from __future__ import annotations

import asyncio
import os
import re
import secrets
import shutil
import tempfile
from typing import TYPE_CHECKING

from pyplay.connection.engines.base import PRIVATE, Target
from pyplay.connection.engines.registry import ENGINES
from pyplay.connection.local import LocalConnection
from pyplay.connection.relayed import RelayedProcess
from pyplay.connection.stream import GREETING
from pyplay.diagnostics.errors import HostUnreachable

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.connection.base import ConnectionOptions
    from pyplay.connection.engines.base import CommandPrefix
    from pyplay.connection.local import LocalProcess

GRACE = 20.0
"""Seconds added to the connect timeout: an engine may have to log in, or to start a container."""

TAIL = 4096
LAST = 3  # lines of engine output to show
_LOGGED = re.compile(r"[EWIF]\d{4} \d\d:|time=\S+ level=(?:debug|info|warning)")  # kubectl and podman log lines
ARRIVED = 'echo "$1"; shift; exec "$@"'
ARRIVED_RAW = f"stty raw -echo; {ARRIVED}"  # a raw terminal without echo


def entry_of(options: ConnectionOptions, *, pty: bool = False) -> CommandPrefix:
    """Return the command prefix for the engine and target in `options`."""
    engine_options = dict(options.engine_options)
    return ENGINES[options.kind].entry(
        Target(address=options.address, user=options.user, options=engine_options, pty=pty)
    )


class EngineConnection:
    """Starts programs in one container, pod or directory."""

    def __init__(self, options: ConnectionOptions, grace: float = GRACE) -> None:
        self._options, self._grace = options, grace
        self._local = LocalConnection(options)

    @property
    def alive(self) -> bool:
        """Whether the connection is open. There is nothing else to check, since each program starts separately."""
        return self._local.alive

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> EngineProcess:
        """Start `argv` in the target. Raises HostUnreachable with the engine's message if it cannot be entered."""
        if not self.alive:
            raise self._unreachable("the connection was closed")
        entry = entry_of(self._options, pty=pty)
        if shutil.which(entry.words[0]) is None:
            what = f"{self._options.kind} needs the program `{entry.words[0]}`, which was not found on the controller"
            raise self._unreachable(f"{what}; install it, or add its directory to PATH")
        marker = f"PYPLAY-{secrets.token_hex(8)}"
        shell = [self._options.shell_executable, "-c", ARRIVED_RAW if pty else ARRIVED, "sh", marker]
        process = await self._start([*entry.words, *shell, *argv], entry, pty=pty)
        return await self._arrived(process, marker.encode())

    @property
    def far(self) -> bool:
        """False, because engines are usually local or nearby."""
        return False

    async def close(self) -> None:
        """Close the streams of all started programs, which makes Runners exit."""
        await self._local.close()

    async def _start(self, argv: Sequence[str], entry: CommandPrefix, *, pty: bool) -> LocalProcess:
        if entry.private is None:
            environment = {**os.environ, **entry.environment} if entry.environment else None
            return await self._local.start(argv, pty=pty, environment=environment)
        file = _private_file(entry.private)
        try:
            path = f"/dev/fd/{file}"
            variables = {name: value.replace(PRIVATE, path) for name, value in entry.environment.items()}
            return await self._local.start(argv, pty=pty, environment={**os.environ, **variables}, descriptors=(file,))
        finally:
            os.close(file)

    async def _arrived(self, local: LocalProcess, marker: bytes) -> EngineProcess:
        """Wait for the marker from the shell inside. Output after it belongs to the program."""
        output = bytearray()
        hearing = asyncio.ensure_future(_hear(local, output))
        seconds = self._options.timeout + self._grace
        try:
            async with asyncio.timeout(seconds):
                before, rest = await _until(local, marker)
        except TimeoutError:
            await _let_go(local)
            raise self._unreachable(f"no answer within {seconds:g} s{_last(output, '; last output: ')}") from None
        except _NoMarker:
            await _let_go(local)
            raise self._unreachable(f"it wrote more than {GREETING} bytes before the program started") from None
        except BaseException:
            local.close()
            raise
        finally:
            hearing.cancel()
            await asyncio.gather(hearing, return_exceptions=True)
        if rest is not None:
            return EngineProcess(local, rest, bytes(output))
        await _hear(local, output)
        status = await local.wait()
        local.close()
        output[:0] = before
        why = _last(output) or f"it exited with status {status} and no output"
        raise self._unreachable(
            f"{self._options.kind} cannot start {self._options.shell_executable} on the host: {why}"
        )

    def _unreachable(self, reason: str) -> HostUnreachable:
        return HostUnreachable(self._options.host, self._options.address, reason)


class EngineProcess(RelayedProcess):
    """A program in the target. `rest` and `said` hold the standard output and error already read."""

    def __init__(self, local: LocalProcess, rest: bytes, output: bytes) -> None:
        super().__init__(local, output)
        self._rest = rest

    async def read(self, size: int) -> bytes:
        """Read up to `size` bytes of standard output, b"" at its end."""
        if self._rest:
            data, self._rest = self._rest[:size], self._rest[size:]
            return data
        return await self._local.read(size)

    def close(self) -> None:
        """Close the streams at once, and hang up on the engine."""
        self._rest = b""
        super().close()


class _NoMarker(Exception):  # noqa: N818  # control flow, not an error
    """A program produced too much output without the marker."""


async def _until(local: LocalProcess, marker: bytes) -> tuple[bytes, bytes | None]:
    """Return the output before and after the marker's line; the latter is None if the marker never came.

    Raises _NoMarker after more than GREETING bytes without the marker.
    """
    out, heard, at = bytearray(), 0, -1
    while data := await local.read(65536):
        passed = len(out)
        out += data
        heard += len(data)
        if heard > GREETING:
            raise _NoMarker
        if at < 0:
            at = out.find(marker)
            passed = at
        end = out.find(b"\n", passed) if at >= 0 else -1
        if end >= 0:
            return bytes(out[:at]), bytes(out[end + 1 :])
        if at < 0:
            del out[:-TAIL]
    return bytes(out), None


async def _hear(local: LocalProcess, output: bytearray) -> None:
    while len(output) < GREETING and (data := await local.read_error(65536)):
        output += data  # later output is left for the program's reader


async def _let_go(local: LocalProcess) -> None:
    local.close()
    await local.reap()


def _last(output: bytes | bytearray, lead: str = "") -> str:
    """Return the last lines of an engine's output, joined into one."""
    nonblank = [line.strip() for line in bytes(output).decode("utf-8", "replace").splitlines() if line.strip()]
    lines = [line for line in nonblank if not _LOGGED.match(line)] or nonblank
    return lead + "; ".join(lines[-LAST:]) if lines else ""


def _private_file(text: str) -> int:
    """Return the descriptor of an anonymous file that holds `text`, in memory if possible."""
    if hasattr(os, "memfd_create"):
        file = os.memfd_create("private")
    else:
        with tempfile.TemporaryFile() as unnamed:
            file = os.dup(unnamed.fileno())
    os.write(file, text.encode())
    os.lseek(file, 0, os.SEEK_SET)
    return file
