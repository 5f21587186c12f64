"""Helpers for child processes: inheritable file locks, limits on time and output, and termination."""

import fcntl
import os
import selectors
import signal
import subprocess
import tempfile
import time
from collections.abc import Callable, Generator, Mapping, Sequence
from contextlib import contextmanager, suppress
from typing import IO, cast
lazy from pathlib import Path

_GRACE_SECONDS = 5
_CHUNK_BYTES = 1 << 16


class LimitError(OSError):
    """A program took too long or wrote too much. The caller puts the program's name in front of the message."""


@contextmanager
def file_lock(path: Path, wait: Callable[[], object] | None = None) -> Generator[int]:
    """Wait for the lock on `path`, and yield the file descriptor that holds it.

    If this process is killed, a child that inherited the file descriptor keeps the lock until the child exits. If
    `wait` is given, it is called between attempts to get the lock, and may raise an exception to give up.
    """
    path.parent.mkdir(parents=True, exist_ok=True)
    with path.open("a") as file:
        while wait and not _try_lock(file.fileno()):
            wait()
        fcntl.flock(file, fcntl.LOCK_EX)
        try:
            yield file.fileno()
        finally:
            fcntl.flock(file, fcntl.LOCK_UN)


def _try_lock(descriptor: int) -> bool:
    try:
        fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
    except BlockingIOError:
        return False
    return True


def run_limited(
    argv: Sequence[str], stdin: bytes, *, cwd: Path | None, environ: Mapping[str, str], timeout: float, max_bytes: int
) -> subprocess.CompletedProcess[bytes]:
    """Run a program without a terminal, and return its output. Raises LimitError, or OSError if it cannot start."""
    deadline = time.monotonic() + timeout
    with tempfile.TemporaryFile() as source:
        source.write(stdin)
        source.seek(0)
        with subprocess.Popen(
            argv, cwd=cwd, env=environ, stdin=source, stdout=subprocess.PIPE, stderr=subprocess.PIPE,
            start_new_session=True,
        ) as process:  # fmt: skip
            try:
                out, err = _output(process, deadline, max_bytes)
                return subprocess.CompletedProcess(argv, process.wait(deadline - time.monotonic()), out, err)
            except (TimeoutError, subprocess.TimeoutExpired) as error:
                raise LimitError(f"took more than {timeout:g} s") from error
            finally:
                if process.returncode is None:
                    terminate_group(process)


def _output(process: subprocess.Popen[bytes], deadline: float, max_bytes: int) -> tuple[bytes, bytes]:
    """Read stdout and stderr until the process has exited.

    Waiting for EOF is not enough: the process may start a daemon that keeps the pipes open, as ssh does.
    """
    out, err = bytearray(), bytearray()
    with selectors.DefaultSelector() as selector:
        for pipe, buffer in ((process.stdout, out), (process.stderr, err)):
            selector.register(cast("IO[bytes]", pipe), selectors.EVENT_READ, buffer)
        while selector.get_map():
            has_ended, ready = process.poll() is not None, selector.select(0.05)
            if has_ended and not ready:
                break
            for key, _ in ready:
                key.data.extend(chunk := os.read(key.fd, _CHUNK_BYTES))
                if not chunk:
                    selector.unregister(key.fileobj)
            if len(out) + len(err) > max_bytes:
                raise LimitError(f"wrote more than {max_bytes >> 20} MB")
            if time.monotonic() > deadline:
                raise TimeoutError
    return bytes(out), bytes(err)


def terminate_group(process: subprocess.Popen[bytes]) -> None:
    """Send SIGTERM and then SIGKILL to the process group of `process`, which must be a session leader."""
    for number in (signal.SIGTERM, signal.SIGKILL):
        # macOS raises PermissionError for a group whose members have all exited.
        with suppress(ProcessLookupError, PermissionError, subprocess.TimeoutExpired):
            os.killpg(process.pid, number)
            process.wait(_GRACE_SECONDS)
