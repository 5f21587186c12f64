"""Running pyplay's own commands as child processes."""

import subprocess
import sys
import threading
import time
from collections.abc import Mapping, Sequence
from typing import IO
lazy from pathlib import Path

from pyplay.playset.programs import terminate_group

_TAIL_BYTES = 1 << 20
_PLAIN_OUTPUT = {
    "ANSIBLE_STDOUT_CALLBACK": "default",
    "ANSIBLE_CALLBACK_RESULT_FORMAT": "json",
    "ANSIBLE_FORCE_COLOR": "0",
    "ANSIBLE_RETRY_FILES_ENABLED": "0",
}


class Children:
    """Starts each command in its own session, so that Ctrl-C reaches the playset controller but not the commands."""

    def __init__(self, environ: Mapping[str, str]) -> None:
        self._environ = {**environ, **_PLAIN_OUTPUT}
        self._running: set[subprocess.Popen[bytes]] = set()
        self._lock, self._cancelled = threading.Lock(), threading.Event()

    def run(
        self,
        args: Sequence[str],
        log: Path,
        *,
        lock: int,
        timeout: float,
        environ: Mapping[str, str],
        out: IO[bytes] | None = None,
    ) -> tuple[int, str]:
        """Run `pyplay` with `args`, and append its output to `log`. Return the exit code and the tail of that output.

        The child inherits the file descriptor `lock`. If `out` is given, standard output goes there instead of to
        `log`.
        Raises OSError if the child cannot start or exceeds `timeout`, or if `cancel` was called earlier.
        """
        with log.open("ab+") as file:
            start = file.tell()
            with self._lock:
                if self._cancelled.is_set():
                    raise InterruptedError("cancelled")
                process = subprocess.Popen(
                    [sys.executable, "-P", "-m", "pyplay", *args], env={**self._environ, **environ},
                    stdin=subprocess.DEVNULL, stdout=out or file, stderr=file, pass_fds=(lock,), start_new_session=True,
                )  # fmt: skip
                self._running.add(process)
            try:
                code = process.wait(timeout)
            except subprocess.TimeoutExpired as error:
                terminate_group(process)
                raise TimeoutError(f"`pyplay {args[0]}` took more than {timeout:g} s") from error
            finally:
                with self._lock:
                    self._running.remove(process)
            file.seek(max(start, log.stat().st_size - _TAIL_BYTES))
            return code, file.read().decode(errors="replace")

    def pause(self, deadline: float) -> None:
        """Sleep briefly between attempts to get a lock.

        Raises OSError once the monotonic time `deadline` has passed, or `cancel` has been called.
        """
        if self._cancelled.wait(0.1):
            raise InterruptedError("cancelled")
        if time.monotonic() > deadline:
            raise TimeoutError("an earlier run did not finish within `timeout`")

    def cancel(self) -> None:
        """End all children, and start no more."""
        with self._lock:
            self._cancelled.set()
            running = list(self._running)
        for process in running:
            terminate_group(process)
