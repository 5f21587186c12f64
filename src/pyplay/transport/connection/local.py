"""Programs on the controller itself: `ansible_connection: local`."""

from __future__ import annotations

import asyncio
import errno
import fcntl
import os
import signal
import subprocess
import termios
import tty
from collections.abc import Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import IO

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.portable import restore_users_limits
from pyplay.transport.connection.stream import ByteQueue, FlowControl
lazy from pyplay.transport.connection.base import ConnectionOptions

REAP_SECONDS = 2.0


class _PipeReader(asyncio.Protocol):
    """Fills a ByteQueue from a pipe, pausing the pipe's transport for backpressure."""

    def __init__(self, queue: ByteQueue) -> None:
        self.queue = queue

    def connection_made(self, transport: asyncio.BaseTransport) -> None:
        assert isinstance(transport, asyncio.ReadTransport)  # noqa: S101  # the type that connect_read_pipe returns
        self.queue.set_flow_control(FlowControl(transport.pause_reading, transport.resume_reading))

    def data_received(self, data: bytes) -> None:
        self.queue.feed(data)

    def connection_lost(self, exc: Exception | None) -> None:  # noqa: ARG002  # a broken pipe is an end like any other
        self.queue.end()


class _PipeWriter(asyncio.BaseProtocol):
    """Tracks whether the pipe to a program's standard input has room for more data."""

    def __init__(self) -> None:
        self.writable = asyncio.Event()
        self.writable.set()

    def pause_writing(self) -> None:
        self.writable.clear()

    def resume_writing(self) -> None:
        self.writable.set()

    def connection_lost(self, exc: Exception | None) -> None:  # noqa: ARG002  # the reader reports the end
        self.writable.set()


class LocalProcess:
    """A program on the controller, in its own session, so that Ctrl-C at the terminal does not reach it."""

    def __init__(self, child: subprocess.Popen[bytes]) -> None:
        self._child = child
        self._out = ByteQueue()
        self._error = ByteQueue()
        self._transports: list[asyncio.BaseTransport] = []
        self._writer = _PipeWriter()
        self._stdin: asyncio.WriteTransport | None = None

    @property
    def ended(self) -> bool:
        """Whether the program has ended and was reaped."""
        return self._child.poll() is not None

    async def connect(self, stdin: int, stdout: int, stderr: int | None) -> None:
        """Take ownership of our ends of the program's streams, and attach them to the event loop.

        `stderr` is None for a program on a terminal, which has only one output.
        """
        loop = asyncio.get_running_loop()
        self._stdin, _ = await loop.connect_write_pipe(lambda: self._writer, os.fdopen(stdin, "wb", 0))
        self._transports.append(self._stdin)
        for descriptor, queue in ((stdout, self._out), (stderr, self._error)):
            if descriptor is None:
                queue.end()
                continue
            transport, _ = await loop.connect_read_pipe(lambda q=queue: _PipeReader(q), os.fdopen(descriptor, "rb", 0))
            self._transports.append(transport)

    def write(self, data: bytes) -> None:
        """Queue `data` for standard input."""
        if self._stdin is not None and not self._stdin.is_closing():
            self._stdin.write(data)

    async def drain(self) -> None:
        """Wait until the pipe has room."""
        await self._writer.writable.wait()

    def write_eof(self) -> None:
        """Close standard input."""
        if self._stdin is not None:
            self._stdin.close()

    async def read(self, size: int) -> bytes:
        """Read up to `size` bytes of standard output, b"" at its end."""
        return await self._out.read(size)

    async def read_error(self, size: int) -> bytes:
        """Read up to `size` bytes of standard error, b"" at its end."""
        return await self._error.read(size)

    async def wait(self) -> int:
        """Return the exit status, or -N if signal N killed the program."""
        if self._child.poll() is None:
            await _wait_for_exit(self._child)
        return self._child.returncode

    def close(self) -> None:
        """Close the streams at once and send SIGHUP to the program, as a closing terminal does."""
        for transport in self._transports:
            transport.close()
        self._out.end()
        self._error.end()
        if self._child.poll() is None:
            with suppress(OSError):
                os.killpg(self._child.pid, signal.SIGHUP)

    async def reap(self) -> None:
        """Wait briefly for the program to exit. If it does not, stop waiting and leave it running."""
        try:
            async with asyncio.timeout(REAP_SECONDS):
                await self.wait()
        except TimeoutError:
            self._child.returncode = -1


@dataclass(frozen=True, slots=True)
class _ProcessInputs:
    """The environment and file descriptors passed to a program."""

    environment: Mapping[str, str] | None
    descriptors: tuple[int, ...]


def _environment(extra: Mapping[str, str] | None, directory: str | None) -> Mapping[str, str] | None:
    """Return the environment `extra`, with PWD set to `directory` as a shell would set it.

    As an argument and as the result, None stands for this process's own environment.
    """
    if directory is None:
        return extra
    base = os.environ if extra is None else extra
    with suppress(OSError):
        if os.path.samefile(base.get("PWD", ""), directory):  # noqa: PTH121  # plain strings
            return extra  # keep any symlinks in PWD
    return {**base, "PWD": os.path.realpath(directory)}


class LocalConnection:
    """Starts programs on the controller."""

    def __init__(self, options: ConnectionOptions) -> None:
        self._options = options
        self._children: set[LocalProcess] = set()
        self._closed = False

    async def start(
        self,
        argv: Sequence[str],
        *,
        pty: bool = False,
        environment: Mapping[str, str] | None = None,
        descriptors: Sequence[int] = (),
    ) -> LocalProcess:
        """Start `argv`. As in a shell, a program that cannot be started prints the reason and exits with 127.

        `environment` is the program's whole environment. If it is None, the program inherits ours. `descriptors` are
        extra file descriptors for the program to inherit.
        """
        if self._closed:
            raise HostUnreachable(self._options.host, "local", "the connection was closed")
        setup = _ProcessInputs(_environment(environment, self._options.directory), tuple(descriptors))
        process = await (self._start_pty(argv, setup) if pty else self._start_pipes(argv, setup))
        self._children = {child for child in self._children if not child.ended}
        self._children.add(process)
        return process

    @property
    def alive(self) -> bool:
        """Whether `close` has not been called yet."""
        return not self._closed

    @property
    def has_high_latency(self) -> bool:
        """False, because the host is the controller itself."""
        return False

    async def close(self) -> None:
        """Close the streams of all started programs. A program that reads its standard input then exits."""
        self._closed = True
        children, self._children = self._children, set()
        for process in children:
            process.close()
        await asyncio.gather(*(process.reap() for process in children))

    async def _start_pipes(self, argv: Sequence[str], setup: _ProcessInputs) -> LocalProcess:
        child = self._spawn(argv, setup, stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=subprocess.PIPE)
        descriptors = [detach_descriptor(stream) for stream in (child.stdin, child.stdout, child.stderr)]
        process = LocalProcess(child)
        await process.connect(*descriptors)
        return process

    async def _start_pty(self, argv: Sequence[str], setup: _ProcessInputs) -> LocalProcess:
        master, slave = os.openpty()
        tty.setraw(slave)
        try:
            child = self._spawn(argv, setup, stdin=slave, stdout=slave, stderr=slave, terminal=slave)
        finally:
            os.close(slave)
        process = LocalProcess(child)
        await process.connect(os.dup(master), master, None)
        return process

    def _spawn(
        self,
        argv: Sequence[str],
        setup: _ProcessInputs,
        *,
        stdin: int,
        stdout: int,
        stderr: int,
        terminal: int | None = None,
    ) -> subprocess.Popen[bytes]:
        directory = self._options.directory
        try:
            return subprocess.Popen(
                list(argv),
                stdin=stdin,
                stdout=stdout,
                stderr=stderr,
                cwd=directory,
                env=setup.environment,
                pass_fds=setup.descriptors,
                start_new_session=True,
                bufsize=0,
                preexec_fn=partial(_prepare_child, terminal),  # noqa: PLW1509  # it makes only system calls
            )
        except OSError as error:
            if error.errno not in (errno.ENOENT, errno.EACCES, errno.ENOTDIR, errno.ENOEXEC):
                raise
            failing_argv = ["sh", "-c", 'echo "$0" >&2; exit 127', f"{argv[0]}: {error.strerror}"]
            return subprocess.Popen(
                failing_argv, stdin=stdin, stdout=stdout, stderr=stderr, start_new_session=True, bufsize=0
            )


def detach_descriptor(stream: IO[bytes] | None) -> int:
    """Duplicate the file descriptor of a Popen stream, and close the stream."""
    assert stream is not None  # noqa: S101  # PIPE was asked for
    with stream:
        return os.dup(stream.fileno())


def _prepare_child(terminal: int | None) -> None:
    """Undo what pyplay has changed in its own process, and take the terminal if there is one."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    restore_users_limits()
    if terminal is not None:
        fcntl.ioctl(0, termios.TIOCSCTTY, 0)


async def _wait_for_exit(child: subprocess.Popen[bytes]) -> None:
    """Wait for a child without blocking the event loop. Use a pidfd if the kernel supports that, and poll otherwise."""
    loop = asyncio.get_running_loop()
    if hasattr(os, "pidfd_open"):
        with suppress(OSError):
            descriptor = os.pidfd_open(child.pid)
            ended = asyncio.Event()
            loop.add_reader(descriptor, ended.set)
            try:
                await ended.wait()
            finally:
                loop.remove_reader(descriptor)
                os.close(descriptor)
    pause = 0.001  # a child usually exits just after it has closed its output
    while child.poll() is None:
        await asyncio.sleep(pause)
        pause = min(2 * pause, 0.02)
