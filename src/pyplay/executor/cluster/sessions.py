"""The sessions of a node: fork one for each `pyplay.open`, and pass each task to its session at most once.

A session is forked from a *fork server* that has imported the workers' code, so it starts quickly and shares nothing
with Celery. The node sees only encrypted data.
"""

import logging
import multiprocessing
import os
import tempfile
import threading
import time
from collections import deque
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from pathlib import Path
from typing import Any
lazy from multiprocessing.connection import Connection

from pyplay.executor.cluster.responses import Request
from pyplay.executor.cluster.session import serve
from pyplay.executor.cluster.store import ContentStore, StoreError
from pyplay.executor.worker_setup import HOST_ACCESS_MODULES

_PRELOADED = ("pyplay.executor.cluster.session", "pyplay.executor.cluster.logins", "pyplay.plugins.api.standard")
_log = logging.getLogger("pyplay")


class Answers:
    """The answers of the session at the other end of `pipe`. Each is kept until the controller has confirmed it."""

    def __init__(self, pipe: Connection, lease: float, began: float = 0) -> None:
        self._pipe, self._lease, self._lock = pipe, lease, threading.Lock()
        self._answers: dict[int, Future[bytes | None]] = {}
        self._confirmed, self.has_ended, self.began = 0, False, began
        self._is_closed = threading.Event()

    def to(self, request: Request) -> bytes | None:
        """Wait for the answer to `request`, which may be a repeat. Return None if the session has ended without one."""
        with self._lock:
            self._confirmed = max(self._confirmed, request.confirmed)
            if request.number < self._confirmed:
                return None
            self._answers = {number: each for number, each in self._answers.items() if number >= self._confirmed}
            if request.number not in self._answers:
                if self.has_ended:
                    return None
                self._answers[request.number] = Future()
                with suppress(OSError):  # `read` notices it
                    self._pipe.send(request)
            answer = self._answers[request.number]
        with suppress(TimeoutError):
            return answer.result(self._lease)
        return None

    def read(self) -> None:
        """Take the session's answers. Return once it has ended, and the controller cannot want any of them again."""
        with suppress(EOFError, OSError):
            while answer := self._pipe.recv():
                self._answers[answer[0]].set_result(answer[1])
        with self._lock:
            self.has_ended = True
            self._pipe.close()
        for waiting in self._answers.values():
            with suppress(InvalidStateError):
                waiting.set_result(None)
        self._is_closed.wait(self._lease)

    def close(self) -> None:
        """End the session."""
        self._is_closed.set()
        with self._lock, suppress(OSError):
            self._pipe.send(None)


class Sessions:
    """The sessions by name, which is `RUN-NUMBER`. Their directory of contents is made in `parent`. Raises OSError."""

    def __init__(self, parent: str | None) -> None:
        self._store = ContentStore(Path(tempfile.mkdtemp(prefix="pyplay-worker-", dir=parent)).absolute())
        self._open: dict[str, Answers] = {}
        self._ended = deque[str](maxlen=10_000)
        self._change = threading.Condition()
        self.is_stopping = False
        self._context = multiprocessing.get_context("forkserver")
        self._context.set_forkserver_preload([*_PRELOADED, *HOST_ACCESS_MODULES])
        (first := self._context.Process()).start()
        first.join()

    @property
    def runs(self) -> list[str]:
        """The runs that have a session here."""
        return sorted({name.partition("-")[0] for name in list(self._open)})

    def open(self, name: str, lease: float, hold: float) -> None:
        """Start a session, unless it was started before, or this node is stopping and has no part in its run."""
        with self._change:
            if name in self._open or name in self._ended:
                return
            if self.is_stopping and name.partition("-")[0] not in self.runs:
                return
            if not self._open:
                self._store.trim()
            _log.info("Starting session %s", name)
            now, running = time.time(), (each for each in self._open.values() if not each.has_ended)
            self._store.needed_since = min((each.began for each in running), default=now)
            ours, theirs = self._context.Pipe()
            with theirs:
                self._start(target=serve, args=(theirs, lease, hold, self._store), name=name)
            self._open[name] = Answers(ours, lease, now)
            threading.Thread(target=self._follow, args=(name,), daemon=True).start()

    def _start(self, **process: Any) -> None:
        """Start a process, even if a cleaner of old files has removed what `multiprocessing` needs for that."""
        try:
            Path.cwd()
        except FileNotFoundError:
            os.chdir("/")
        try:
            self._context.Process(**process).start()
        except FileNotFoundError:
            _log.warning("The socket in %s was removed, so runs start slowly until a restart", tempfile.gettempdir())
            multiprocessing.get_context("spawn").Process(**process).start()

    def fault(self) -> str:
        """Return what keeps this node from running tasks, as in "it …", or "" if nothing does."""
        try:
            self._store.create()
        except StoreError as error:
            return str(error.strerror).removeprefix("a worker ")
        return ""

    def _follow(self, name: str) -> None:
        self._open[name].read()
        _log.info("Session %s has ended", name)
        with self._change:
            self._ended.append(name)
            del self._open[name]
            self._change.notify_all()

    def answer(self, name: str, request: Request) -> bytes | None:
        """See `Answers.to`."""
        return answers.to(request) if (answers := self._open.get(name)) else None

    def close(self, name: str) -> None:
        """End a session, if it is open."""
        if answers := self._open.get(name):
            answers.close()

    def drain(self) -> None:
        """Take no new run, and wait until the others have ended."""
        with self._change:
            self.is_stopping = True
            if self._open:
                _log.warning("Stopping once these runs have ended: %s. Ctrl-C stops at once.", ", ".join(self.runs))
            self._change.wait_for(lambda: not self._open)

    def close_all(self) -> None:
        """Make the sessions let go of their hosts, and remove the contents."""
        self.is_stopping = True
        for name in list(self._open):
            self.close(name)
        self._store.remove()
