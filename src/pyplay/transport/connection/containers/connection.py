"""Run programs through an engine such as `docker exec`, with one engine process for each program.

A shell inside the target (the container, pod or directory) prints a random *marker* line, and then executes the
program. Any output before the marker comes from the engine, not from the program. If the marker never comes, the host
is unreachable, and the engine's output gives the reason.
"""

import asyncio
import os
import re
import secrets
import shutil
from collections.abc import Sequence

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.portable import anonymous_file
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.containers.base import PRIVATE_FILE, CommandPrefix, EngineTarget
from pyplay.transport.connection.containers.registry import ENGINES
from pyplay.transport.connection.local import LocalConnection, LocalProcess
from pyplay.transport.connection.relayed import RelayedProcess
from pyplay.transport.connection.shells import with_arguments
from pyplay.transport.connection.stream import MAX_STARTUP_OUTPUT

EXTRA_START_SECONDS = 20.0
"""Seconds added to the connect timeout: an engine may have to log in, or to start a container."""

TAIL_BYTES = 4096
SHOWN_LINES = 3  # lines of engine output to show
_LOG_LINE = re.compile(r"[EWIF]\d{4} \d\d:|time=\S+ level=(?:debug|info|warning)")  # kubectl and podman log lines
MARKER_SCRIPT = 'echo "$1"; shift; exec "$@"'
MARKER_SCRIPT_FOR_PTY = f"stty raw -echo; {MARKER_SCRIPT}"  # a raw terminal without echo


def command_prefix_for(options: ConnectionOptions, *, pty: bool = False) -> CommandPrefix:
    """Return the command prefix for the engine and target in `options`."""
    engine_options = dict(options.engine_options)
    return ENGINES[options.kind].prefix_for(
        EngineTarget(address=options.address, user=options.user, options=engine_options, pty=pty)
    )


class EngineConnection:
    """Starts programs in one container, pod or directory."""

    def __init__(self, options: ConnectionOptions, grace: float = EXTRA_START_SECONDS) -> None:
        self._options, self._grace = options, grace
        self._local = LocalConnection(options)

    @property
    def alive(self) -> bool:
        """Whether the connection is open. There is nothing else to check, since each program starts separately."""
        return self._local.alive

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> EngineProcess:
        """Start `argv` in the target. Raises HostUnreachable, with the engine's message, if the engine fails."""
        if not self.alive:
            raise self._unreachable("the connection was closed")
        prefix = command_prefix_for(self._options, pty=pty)
        if shutil.which(prefix.argv[0]) is None:
            problem = (
                f"{self._options.kind} needs the program `{prefix.argv[0]}`, which was not found on the controller"
            )
            raise self._unreachable(f"{problem}; install it, or add its directory to PATH")
        marker = f"PYPLAY-{secrets.token_hex(8)}"
        shell = with_arguments(
            self._options.shell_executable, "-c", MARKER_SCRIPT_FOR_PTY if pty else MARKER_SCRIPT, "sh", marker
        )
        process = await self._start([*prefix.argv, *shell, *argv], prefix, pty=pty)
        return await self._wait_for_marker(process, marker.encode())

    @property
    def has_high_latency(self) -> bool:
        """False, because engines are usually local or nearby."""
        return False

    async def close(self) -> None:
        """Close the streams of all started programs. A program that reads its standard input then exits."""
        await self._local.close()

    async def _start(self, argv: Sequence[str], prefix: CommandPrefix, *, pty: bool) -> LocalProcess:
        if prefix.private is None:
            environment = {**os.environ, **prefix.environment} if prefix.environment else None
            return await self._local.start(argv, pty=pty, environment=environment)
        file = _private_file(prefix.private)
        try:
            path = f"/dev/fd/{file}"
            variables = {name: value.replace(PRIVATE_FILE, path) for name, value in prefix.environment.items()}
            return await self._local.start(argv, pty=pty, environment={**os.environ, **variables}, descriptors=(file,))
        finally:
            os.close(file)

    async def _wait_for_marker(self, local: LocalProcess, marker: bytes) -> EngineProcess:
        """Wait for the marker from the shell inside. Output after it belongs to the program."""
        output = bytearray()
        stderr_task = asyncio.ensure_future(_collect_stderr(local, output))
        seconds = self._options.timeout + self._grace
        try:
            async with asyncio.timeout(seconds):
                before, rest = await _read_until_marker(local, marker)
        except TimeoutError:
            await _close_and_reap(local)
            raise self._unreachable(f"no answer within {seconds:g} s{_last_lines(output, '; last output: ')}") from None
        except _NoMarker:
            await _close_and_reap(local)
            raise self._unreachable(
                f"it wrote more than {MAX_STARTUP_OUTPUT} bytes before the program started"
            ) from None
        except BaseException:
            local.close()
            raise
        finally:
            stderr_task.cancel()
            await asyncio.gather(stderr_task, return_exceptions=True)
        if rest is not None:
            return EngineProcess(local, rest, bytes(output))
        await _collect_stderr(local, output)
        status = await local.wait()
        local.close()
        output[:0] = before
        reason = _last_lines(output) or f"it exited with status {status} and no output"
        raise self._unreachable(
            f"{self._options.kind} cannot start {self._options.shell_executable} on the host: {reason}"
        )

    def _unreachable(self, reason: str) -> HostUnreachable:
        return HostUnreachable(self._options.host, self._options.address, reason)


class EngineProcess(RelayedProcess):
    """A program in the target.

    `rest` is the part of its standard output that was already read, and `output` is the same for its standard error.
    """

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
        """Close the streams at once, and send SIGHUP to the engine."""
        self._rest = b""
        super().close()


class _NoMarker(Exception):  # noqa: N818  # control flow, not an error
    """A program produced too much output without the marker."""


async def _read_until_marker(local: LocalProcess, marker: bytes) -> tuple[bytes, bytes | None]:
    """Return the output before and after the marker's line; the latter is None if the marker never came.

    Raises _NoMarker after more than MAX_STARTUP_OUTPUT bytes without the marker.
    """
    out, total_bytes, marker_offset = bytearray(), 0, -1
    while data := await local.read(65536):
        searched_up_to = len(out)
        out += data
        total_bytes += len(data)
        if total_bytes > MAX_STARTUP_OUTPUT:
            raise _NoMarker
        if marker_offset < 0:
            marker_offset = out.find(marker)
            searched_up_to = marker_offset
        end = out.find(b"\n", searched_up_to) if marker_offset >= 0 else -1
        if end >= 0:
            return bytes(out[:marker_offset]), bytes(out[end + 1 :])
        if marker_offset < 0:
            del out[:-TAIL_BYTES]
    return bytes(out), None


async def _collect_stderr(local: LocalProcess, output: bytearray) -> None:
    while len(output) < MAX_STARTUP_OUTPUT and (data := await local.read_error(65536)):
        output += data  # later output is left for the program's reader


async def _close_and_reap(local: LocalProcess) -> None:
    local.close()
    await local.reap()


def _last_lines(output: bytes | bytearray, lead: str = "") -> str:
    """Return the last lines of an engine's output, joined into one and preceded by `lead`; "" if there are none."""
    nonblank = [line.strip() for line in bytes(output).decode("utf-8", "replace").splitlines() if line.strip()]
    lines = [line for line in nonblank if not _LOG_LINE.match(line)] or nonblank
    return lead + "; ".join(lines[-SHOWN_LINES:]) if lines else ""


def _private_file(text: str) -> int:
    """Return the file descriptor of an anonymous file that holds `text`, in memory if possible."""
    file = anonymous_file("private")
    os.write(file, text.encode())
    os.lseek(file, 0, os.SEEK_SET)
    return file
