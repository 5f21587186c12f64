"""A program on a host, run by its own process of the system's ssh."""

import asyncio
import os
import re
import subprocess
import tty
from collections.abc import Callable, Mapping, Sequence

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.local import LocalProcess, detach_descriptor
from pyplay.transport.connection.openssh.failures import SSH_ERROR_STATUS, relevant_lines
from pyplay.transport.connection.relayed import RelayedProcess
lazy from pyplay.transport.connection.openssh.log import SshLog

EXIT_SECONDS = 1.0  # seconds that ssh gets to exit after its output ends


async def spawn(argv: Sequence[str], environment: Mapping[str, str], *, pty: bool) -> LocalProcess:
    """Start ssh in a new session, so that it cannot use our terminal.

    If `pty` is true, its stdin and stdout are a terminal. That terminal is raw, since ssh copies its modes to the host.
    """
    master, slave = os.openpty() if pty else (-1, -1)
    try:
        if pty:
            tty.setraw(slave)
        child = subprocess.Popen(  # noqa: ASYNC220  # forking is too quick to need a thread
            list(argv),
            stdin=slave if pty else subprocess.PIPE,
            stdout=slave if pty else subprocess.PIPE,
            stderr=subprocess.PIPE,
            env=dict(environment),
            start_new_session=True,
            bufsize=0,
        )
    except BaseException:
        if pty:
            os.close(master)
        raise
    finally:
        if pty:
            os.close(slave)
    stdin, stdout = (
        (os.dup(master), master) if pty else (detach_descriptor(child.stdin), detach_descriptor(child.stdout))
    )
    process = LocalProcess(child)
    await process.connect(stdin, stdout, detach_descriptor(child.stderr))
    return process


class OpensshProcess(RelayedProcess):
    """A program on the host, whose streams are those of the local ssh process.

    Args:
        local: The ssh process.
        log: The log that ssh writes.
        first: The first read from standard output, which was started during the login.
        early_errors: The standard error that was read during the login.
        lost: Builds the exception for a lost connection from ssh's messages.
    """

    def __init__(
        self,
        local: LocalProcess,
        log: SshLog,
        first: asyncio.Future[bytes],
        early_errors: bytes,
        lost: Callable[[Sequence[str]], HostUnreachable],
    ) -> None:
        super().__init__(local, early_errors)
        self._log, self._lost = log, lost
        self._first_read: asyncio.Future[bytes] | None = first
        self._buffered = b""
        self._stderr_tail = b""  # the tail of standard error, which holds ssh's final message
        self._closed = False
        self._exit_task = asyncio.ensure_future(self._wait_for_exit())

    @property
    def ended(self) -> bool:
        """Whether ssh has ended."""
        return self._local.ended

    async def read(self, size: int) -> bytes:
        """Read up to `size` bytes of standard output, b"" at its end. Raises HostUnreachable if ssh lost the host."""
        data = await self._read(size)
        if not data and not self._closed:
            await self._check_ssh_exit()
        return data

    async def _read(self, size: int) -> bytes:
        if self._first_read is not None:
            self._buffered = await asyncio.shield(self._first_read)
            self._first_read = None
        if not self._buffered:
            return await self._local.read(size)
        data, self._buffered = self._buffered[:size], self._buffered[size:]
        return data

    async def _check_ssh_exit(self) -> None:
        """Raise HostUnreachable if the output ended because ssh failed, not because the program exited."""
        try:
            async with asyncio.timeout(EXIT_SECONDS):
                status = await asyncio.shield(self._exit_task)
        except TimeoutError:
            return
        if status != SSH_ERROR_STATUS:
            return
        closed_message = re.search(rb"Connection to \S+ closed by remote host\.\s*$", self._stderr_tail)
        messages = relevant_lines(self._log.after_login()) + (
            [closed_message[0].decode("utf-8", "replace").strip()] if closed_message else []
        )
        if messages:
            raise self._lost(messages)

    async def read_error(self, size: int) -> bytes:
        """Read up to `size` bytes of standard error, b"" at its end."""
        data = await super().read_error(size)
        self._stderr_tail = (self._stderr_tail + data)[-1024:]
        return data

    def close(self) -> None:
        """Close the streams at once and send SIGHUP to ssh."""
        self._closed = True
        super().close()

    async def reap(self) -> None:
        """Wait a little for ssh to end."""
        await self._local.reap()
        self._exit_task.cancel()
        await asyncio.gather(self._exit_task, return_exceptions=True)
        await self._log.close()

    async def _wait_for_exit(self) -> int:
        """Wait for ssh, read the rest of its log, and return its exit status."""
        status = await self._local.wait()
        await self._log.close()
        return status
