"""A plugin in its own process, which lives from call to call. Nothing that the plugin does reaches the caller."""

from __future__ import annotations

import atexit
import gc
import io
import os
import signal
import socket
import sys
import threading
import time
from contextlib import suppress
from typing import TYPE_CHECKING, Any, NamedTuple, NoReturn

from pyplay.diagnostics.model import Origin
from pyplay.source import outside
from pyplay.templating.plugins.class_plugins import describe_exception
from pyplay.templating.plugins.containment import PluginError, PluginLostError, timeout_error
from pyplay.templating.plugins.forking import ChildEndedError, Parent, attempt, fork, unwrap_outcome
from pyplay.templating.shims.display import redirect

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.templating.plugins.class_plugins import PluginFile
    from pyplay.templating.shims.environment import PluginEnvironment

EXIT_SECONDS = 2
"""How long the threads and exit handlers of a plugin usually get."""
_GRACE_SECONDS = 1  # for the plugin's process to notice the time limit itself, and to say where it was


class WithDescriptors(NamedTuple):
    """The result of a call that hands file descriptors to the caller."""

    value: Any
    descriptors: Sequence[int]


class PluginProcess:
    """Forks a process in which `make(parent)` returns the object whose methods `call` runs. Raises PluginLostError.

    `parent.call` and `parent.tell` reach `served`, which must have `warning`. `session` is as for `fork`.
    Printed text goes to standard error unless the plugin `may_print`. Calls must not overlap.
    """

    def __init__(
        self, file: PluginFile, plugin_env: PluginEnvironment, make: Callable[[Parent], Any], *,
        session: bool = False, may_print: bool = False,
    ) -> None:  # fmt: skip
        self._file, self._owner, self._is_busy = file, os.getpid(), False
        self.served: Any = plugin_env.display
        try:
            side = fork(session=session)
        except OSError as error:
            raise self._lost(f"cannot be started: {error.strerror}") from error
        if isinstance(side, Parent):
            redirect(plugin_env.display, lambda diagnostic: side.tell("warning", diagnostic))
            _live(side, make, file, session=session, may_print=may_print)
        self._child, self._alive = side, True

    @property
    def alive(self) -> bool:
        """Whether it takes calls. A process that was forked from the caller needs its own plugin process."""
        return self._alive and os.getpid() == self._owner

    def call(self, step: str, method: str, *args: Any, seconds: float = 0) -> Any:
        """Return what the method returns, or raise what it raises. Raises PluginLostError, which names `step`.

        The process is killed shortly after `seconds` (0: no limit).
        """
        child, deadline = self._child, time.monotonic() + seconds + _GRACE_SECONDS if seconds > 0 else None
        if not self._caught_up():
            raise self._lost(f"exited before {step}")
        try:
            self._is_busy = True
            with suppress(ConnectionError):  # the end of its channel is read next
                child.channel.send((method, args), deadline=deadline)
            (value, records), error = child.outcome(self.served, deadline)
            self._is_busy = False
        except ChildEndedError as ending:
            self._alive = False
            raise self._lost(f"{ending} in {step}") from None
        except TimeoutError:
            self.kill()
            raise timeout_error(self._file, step, seconds, Origin(self._file.path)) from None
        outside.view().add_records(records or {})
        descriptors, child.channel.descriptors = child.channel.descriptors, []
        return WithDescriptors(value, descriptors) if descriptors else unwrap_outcome((value, error))

    def kill(self) -> None:
        """End the process at once. Any thread may call this."""
        self._alive = False
        self._child.kill()

    def close(self, seconds: float) -> None:
        """Give the plugin's threads and exit handlers up to `seconds` (0: no limit), and end the process."""
        if self.alive and self._caught_up():
            self._alive = False
            deadline = time.monotonic() + seconds if seconds > 0 else None
            with suppress(ChildEndedError, OSError):
                self._child.channel.socket.shutdown(socket.SHUT_WR)
                self._child.outcome(self.served, deadline)
        self._child.close()

    def close_at_exit(self) -> None:
        """Let the plugin clean up when pyplay exits."""
        atexit.register(self.close, EXIT_SECONDS)

    def _caught_up(self) -> bool:
        """Whether it takes calls. If Ctrl-C has interrupted the last one, that gets a moment to end."""
        if self._alive and self._is_busy:
            self._is_busy = False
            try:
                self._child.outcome(self.served, time.monotonic() + EXIT_SECONDS)
            except (ChildEndedError, TimeoutError):
                self.kill()
        return self._alive

    def _lost(self, what: str) -> PluginLostError:
        file = self._file
        return PluginLostError.of("plugin-failed", f"the {file.kind} plugin '{file.name}' {what}", Origin(file.path))


def _live(
    parent: Parent, make: Callable[[Parent], Any], file: PluginFile, *, session: bool, may_print: bool
) -> NoReturn:
    """Be the plugin's process."""
    status = 1
    try:
        if not may_print:
            os.dup2(2, 1)
            sys.stdout = sys.stderr
        if not session:  # the caller gets these too, and then reports the end of the run
            for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
                signal.signal(number, _ignore)
        outside.view().take_records()
        guest = make(parent)  # never released: ansible-core runs no destructors of plugins at its exit either
        _serve(parent, guest, file)
        _finish()
        status = 0
    finally:
        os._exit(status)


def _ignore(*_: object) -> None:
    """Ignore a signal. Unlike SIG_IGN, this does not pass on to programs."""


def _serve(parent: Parent, guest: Any, file: PluginFile) -> None:
    while True:
        try:
            method, args = parent.next_request()
        except EOFError:
            return
        value, error = attempt(getattr(guest, method), *args)
        value, descriptors = value if isinstance(value, WithDescriptors) else (value, ())
        for stream in (sys.stdout, sys.stderr):
            with suppress(Exception):  # the plugin may have closed or replaced it
                stream.flush()
        if fault := attempt(parent.answer, ((value, outside.view().take_records()), error), descriptors)[1]:
            message = (
                f"the {file.kind} plugin '{file.name}' returned something that is not data: {describe_exception(fault)}"
            )
            parent.answer(((None, None), PluginError.of("plugin-failed", message, Origin(file.path))))
        for descriptor in descriptors:
            os.close(descriptor)


def _finish() -> None:
    """Do what Python does at its exit: wait for threads, run exit handlers, and flush files."""
    threading._shutdown()  # noqa: SLF001  # pyright: ignore[reportAttributeAccessIssue, reportUnknownMemberType]
    atexit._run_exitfuncs()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
    files = [each for each in gc.get_objects() if issubclass(type(each), io.IOBase)]  # the parent's are frozen
    for file in (*files, sys.stdout):
        attempt(file.flush)
