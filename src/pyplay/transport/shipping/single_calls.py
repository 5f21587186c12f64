"""Call modules over a connection that can only run a whole command and return its output.

Normally, one Runner (the program that runs modules) stays on a host and serves all calls. These connections cannot keep
a process running, so each call starts its own Runner through `remote.single_call`. `_BufferedProcess` makes that
command look like a normal process to `RunnerSession`.
"""

import asyncio
import base64
import binascii
import zlib
from collections.abc import Awaitable, Callable
from functools import cache
from typing import cast

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.remote.bootstrap import BOOTSTRAP, GREETING
from pyplay.transport.connection.base import CommandConnection, Completed
from pyplay.transport.shipping.call_encoder import CallEncoder
from pyplay.transport.shipping.client import RunnerClient
from pyplay.transport.shipping.frames import FrameKind, encode_frame
from pyplay.transport.shipping.interpreter import (
    Interpreter,
    early_exit_error,
    interpreter_command,
    new_marker,
    parse_hello,
)
from pyplay.transport.shipping.module_call import CallHeld, ModuleCall, PipelinePlace
from pyplay.transport.shipping.parts import REMOTE_DIRECTORY
from pyplay.transport.shipping.payload import runner_payload
from pyplay.transport.shipping.result import CallResult
from pyplay.transport.shipping.session import RunnerSession

_LOADER = "import sys,zlib,base64;exec(zlib.decompress(base64.b64decode(sys.stdin.buffer.readline())))"
_WEEK = 7 * 24 * 3600
_STDERR_TAIL = 300


class SingleCallClient(RunnerClient):
    """A `RunnerClient` over a `CommandConnection`. Starting it only finds the host's Python."""

    @property
    def alive(self) -> bool:
        """Whether the connection is usable."""
        return self.connection.alive

    async def session(self) -> RunnerSession:
        """Return a new session, which serves a single call."""
        return _SingleSession(self._execute, self.interpreter, self._host, self._address)

    async def _start_runner(self) -> RunnerSession:
        self.marker = new_marker()
        argv = interpreter_command(self._requested_interpreter, self.marker, self._candidates)
        completed = await self._run([GREETING if arg == BOOTSTRAP else arg for arg in argv], b"")
        _, found_marker, rest = f"\n{completed.out.decode('utf-8', 'replace')}".partition(f"\n{self.marker}")
        if not found_marker:
            raise early_exit_error(self._requested_interpreter, completed.status, _stderr_tail(completed))
        interpreter = parse_hello(rest.partition("\n")[0].strip(), self._requested_interpreter, self._candidates)
        return _SingleSession(self._execute, interpreter, self._host, self._address)

    async def _execute(self, frames: bytes) -> bytes:
        """Send protocol messages to a new Runner, and return the messages that it answers with."""
        argv = interpreter_command(self._requested_interpreter, self.marker, self._candidates)
        stdin = _program() + base64.encodebytes(BOOTSTRAP.encode() + b"\n" + runner_payload() + frames)
        completed = await self._run([_LOADER if arg == BOOTSTRAP else arg for arg in argv], stdin)
        text, terminator, _ = completed.out.partition(b".")
        try:
            answer = base64.b64decode(text) if terminator and not completed.status else b""
        except binascii.Error:
            answer = b""
        if not answer:
            raise RunnerError(f"the host did not answer (status {completed.status}): {_stderr_tail(completed)}")
        return answer

    async def _run(self, argv: list[str], stdin: bytes) -> Completed:
        return await cast("CommandConnection", self.connection).execute(argv, self._become, stdin)


class _BufferedProcess:
    """A `Process` that buffers its input. The first read of its output runs the command with that input."""

    def __init__(self, execute: Callable[[bytes], Awaitable[bytes]]) -> None:
        self._execute = execute
        self._input: list[bytes] = []
        self._ran = False

    def write(self, data: bytes) -> None:
        self._input.append(data)

    async def drain(self) -> None:
        """Do nothing: the input is only buffered."""

    def write_eof(self) -> None:
        """Do nothing: the input ends when the output is read."""

    async def read(self, size: int) -> bytes:
        del size  # the session takes any amount
        ran, self._ran = self._ran, True
        return b"" if ran else await self._execute(b"".join(self._input))

    async def read_error(self, size: int) -> bytes:
        del size
        return b""

    async def wait(self) -> int:
        return 0

    def close(self) -> None:
        """Do nothing."""


class _SingleSession(RunnerSession):
    """A session for one call. All file contents are sent with the call, and there is no heartbeat."""

    def __init__(
        self, execute: Callable[[bytes], Awaitable[bytes]], interpreter: Interpreter, host: str, address: str
    ) -> None:
        super().__init__(_BufferedProcess(execute), interpreter, host, address, login=None, compiled=False, rest=b"")
        self._heartbeat.stop()
        self._encoder = CallEncoder(compiled=False, watches_login=False, attaches_all=True)
        self._tasks[0].cancel()  # stop listening: nothing arrives before the call, and `send` listens again
        self._write(encode_frame(FrameKind.SETUP, 0, {"heartbeat": _WEEK}))

    async def send(self, request: ModuleCall, place: PipelinePlace | None = None) -> CallResult:
        if place is not None and place.follows is not None:
            raise CallHeld
        answer = super().send(request)
        self._tasks[0] = asyncio.create_task(self._listen(b""))
        self._tasks[0].add_done_callback(self._on_listener_done)
        try:
            return await answer
        finally:
            await self.close()


@cache
def _program() -> bytes:
    """Return `remote.single_call` as the line that `_LOADER` reads."""
    source = REMOTE_DIRECTORY / "single_call.py"
    return base64.b64encode(zlib.compress(source.read_bytes())) + b"\n"


def _stderr_tail(completed: Completed) -> str:
    """Return the end of stderr. Stdout is left out, because it may hold a result whose secrets would not be masked."""
    return completed.errors[-_STDERR_TAIL:].decode("utf-8", "replace").strip()
