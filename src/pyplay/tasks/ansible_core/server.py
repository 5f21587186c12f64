"""One worker's link to the `ansible-playbook` that forks the processes for tasks.

The workers of a run meet in a private directory. The first to bind the socket there starts the server, and the others
connect. The server greets each with its version and process id. For each task, a worker then sends it a new socket.
When the last worker has left, even by a kill, and the last task has ended, the server removes the directory.
"""

import asyncio
import errno
import hashlib
import json
import os
import re
import shutil
import signal
import socket
import stat
import subprocess
import tempfile
import threading
from collections.abc import Callable, Mapping
from contextlib import ExitStack, suppress
from pathlib import Path

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.shapes import JsonObject
from pyplay.tasks.ansible_core.call import CoreCall
from pyplay.tasks.ansible_core.environment import PLAYBOOK, READ_AT_START, switched_off
from pyplay.tasks.ansible_core.programs import NEWEST, OLDEST

_MAX_REASON = 2000
_FIT_FOR_SOCKETS = re.compile(r"[\w/.-]{1,48}", re.ASCII)  # their paths have about 100 bytes, and ssh expands `%`
_EXIT_SECONDS = 5
_ATTEMPTS = 3


class CoreServer:
    """The `program` of the run that `run_key` stands for. It starts when it is first needed, and again after a crash.

    `settings` are its environment variables, and `seconds` is how long it may take to start or to fork; 0 is no limit.

    Attributes:
        directory: A private directory, which exists from `join` until the run or its last task has ended.
    """

    def __init__(
        self,
        program: str,
        run_key: str,
        settings: Mapping[str, str],
        seconds: float,
        warn: Callable[[Diagnostic], None],
    ) -> None:
        self._program, self._settings, self._seconds, self._warn = program, settings, seconds, warn
        parent = tempfile.gettempdir() if _FIT_FOR_SOCKETS.fullmatch(tempfile.gettempdir()) else "/tmp"  # noqa: S108  # see `_make_directory`
        self.directory = Path(parent, f"pyplay-{hashlib.sha256(os.fsencode(run_key + program)).hexdigest()[:10]}")
        self._joining: asyncio.Task[socket.socket] | None = None
        self._pid = 0
        self._forking = asyncio.Semaphore(8)  # so that the sockets on their way never fill the link

    async def join(self) -> socket.socket:
        """Return the link to the server. Raises RunnerError, once for all tasks that are waiting."""
        joining = self._joining = self._joining or asyncio.create_task(self._join())
        try:
            return await asyncio.shield(joining)
        except RunnerError:
            self._joining = None if self._joining is joining else self._joining
            raise

    async def fork(self, host: str, outline: JsonObject) -> CoreCall:
        """Return a new process for a task of `host`. Nothing has run yet, so a server that fails is replaced."""
        for _ in range(_ATTEMPTS):
            await self.join()
            async with self._forking:
                link, joining, pid = await self.join(), self._joining, self._pid
                try:
                    async with asyncio.timeout(self._seconds or None):
                        return await CoreCall.start(link, host, outline)
                except (OSError, EOFError) as error:
                    if self._joining is joining:
                        self._joining = None
                        if isinstance(error, TimeoutError):
                            _kill(pid)
                        link.close()
        raise RunnerError(f"{self._program} starts no process for the task: {self._last_words()}")

    async def close(self) -> None:
        """Leave the server. If this worker is the last, wait until it has exited."""
        is_served = False
        with suppress(RunnerError, OSError):
            if self._joining:
                with await self.join() as link:
                    is_served = not _has_ended(link)
                    link.shutdown(socket.SHUT_WR)
                    await asyncio.wait_for(asyncio.get_running_loop().sock_recv(link, 1), _EXIT_SECONDS)
        if not is_served:
            shutil.rmtree(self.directory, ignore_errors=True)

    async def _join(self) -> socket.socket:
        try:
            generation = 0
            while not (link := await self._connect(str(self.directory / f"server{generation}"))):
                generation += 1  # the socket of a server that has crashed stays, and refuses
        except TimeoutError:
            message = f"{self._program} has not answered for {self._seconds:g} s (plugin_timeout), and was stopped"
            raise RunnerError(message) from None
        except OSError as error:
            raise RunnerError(f"cannot start {self._program}: {error}") from error
        return link

    def _make_directory(self) -> None:
        self.directory.mkdir(0o700, exist_ok=True)
        found = self.directory.lstat()
        if not stat.S_ISDIR(found.st_mode) or found.st_uid != os.geteuid():
            raise PermissionError(f"{self.directory} belongs to another user")

    async def _connect(self, path: str) -> socket.socket | None:
        """Return a link to the server at `path`, or None if it has ended. If there has been none, start it."""
        self._make_directory()
        with ExitStack() as cleanup:
            link = cleanup.enter_context(socket.socket(socket.AF_UNIX))
            with socket.socket(socket.AF_UNIX) as listener:
                is_first = _listen(listener, path)
                if link.connect_ex(path):
                    return None
                started = self._start(listener) if is_first else None
            if not await self._is_greeted(link, started):
                return None
            cleanup.pop_all()
        return link

    async def _is_greeted(self, link: socket.socket, started: subprocess.Popen[bytes] | None) -> bool:
        link.setblocking(False)  # noqa: FBT003  # takes no keyword
        try:
            greeting = await asyncio.wait_for(asyncio.get_running_loop().sock_recv(link, 100), self._seconds or None)
        except ConnectionError:
            greeting = b""
        except TimeoutError:
            if started:
                _kill(started.pid)
            raise
        if greeting:
            version, pid = greeting.decode().split()
            self._pid = int(pid)
            self._check(version)
        elif started:
            status = await asyncio.to_thread(started.wait)
            raise RunnerError(f"{self._program} has ended with status {status}: {self._last_words()}")
        return bool(greeting)

    def _start(self, listener: socket.socket) -> subprocess.Popen[bytes]:
        overrides = switched_off(self.directory)
        setup = {
            "listener": listener.fileno(),
            "directory": str(self.directory),
            "environment": {name: os.environ.get(name) for name in (*overrides, *READ_AT_START)},
        }
        with (self.directory / "errors").open("wb") as errors:
            process = subprocess.Popen(
                [self._program, "-i", "pyplay,", "-f", "1", PLAYBOOK],
                env={**os.environ, **self._settings, **overrides, "PYPLAY_SERVER": json.dumps(setup)},
                stdin=subprocess.DEVNULL,
                stdout=subprocess.DEVNULL,
                stderr=errors,
                pass_fds=[listener.fileno()],
                start_new_session=True,
            )
        threading.Thread(target=process.wait, daemon=True).start()  # it may outlive this worker
        return process

    def _check(self, version: str) -> None:
        release = tuple(map(int, version.split(".")[:2]))
        if release < OLDEST:
            raise RunnerError(f"{self._program} is ansible-core {version}, and 2.16 or newer is needed")
        if release > NEWEST:
            newest = ".".join(map(str, NEWEST))
            said = f"{self._program} is ansible-core {version}, and pyplay was tested with releases up to {newest}"
            hint = f"if its tasks fail, upgrade pyplay, or set pyplay_ansible to the ansible-playbook of {newest}"
            self._warn(Diagnostic("untested-ansible-core", said, help=hint, severity=Severity.WARNING))

    def _last_words(self) -> str:
        text = ""
        with suppress(OSError):
            text = (self.directory / "errors").read_text("utf-8", "replace")
        return text[-_MAX_REASON:].strip() or "it gave no reason"


def _listen(listener: socket.socket, path: str) -> bool:
    """Listen at `path`, unless another worker has been first."""
    try:
        listener.bind(path)
    except OSError as error:
        if error.errno != errno.EADDRINUSE:
            raise
        return False
    listener.listen()
    return True


def _has_ended(link: socket.socket) -> bool:
    try:
        return not link.recv(1)
    except BlockingIOError:
        return False


def _kill(pid: int) -> None:
    with suppress(ProcessLookupError, PermissionError):
        os.kill(pid, signal.SIGKILL)
