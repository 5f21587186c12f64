"""Run a plugin in a long-lived child process, and call its methods from the parent.

The plugin keeps its state between calls. If it crashes, hangs or changes global state, the calling process is not
affected.
"""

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
from collections.abc import Callable, Sequence
from contextlib import suppress
from typing import Any, NamedTuple, NoReturn

from pyplay.base.diagnostics.model import Origin
from pyplay.base.source import inputs
from pyplay.plugins.api.ansible.utils.display import redirect
from pyplay.plugins.isolation.containment import PluginError, PluginLostError, timeout_error
from pyplay.plugins.isolation.forking import ChildEndedError, Parent, attempt, fork, unwrap_outcome
from pyplay.plugins.loading.class_plugins import PluginFile, describe_exception
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.plugins.loading.environment import PluginEnvironment

EXIT_SECONDS = 2
"""The default time that a plugin's threads and exit handlers get to finish."""
_GRACE_SECONDS = 1  # extra time for the plugin's process to notice the timeout itself and report the line


class WithDescriptors(NamedTuple):
    """The result of a call that hands file descriptors to the caller."""

    value: Any
    descriptors: Sequence[int]


class PluginProcess:
    """A forked process that runs one plugin. Raises PluginLostError if the process cannot be started.

    In the child, `make(parent)` creates the object whose methods `call` invokes. That object can call back into the
    parent with `parent.call` and `parent.tell`. These run methods of `self.served`, which must have a `warning` method.

    `session` is passed to `forking.fork`. The plugin's standard output is redirected to standard error, unless
    `may_print` is true. Calls must not overlap.
    """

    def __init__(
        self, file: PluginFile, plugin_env: PluginEnvironment, make: Callable[[Parent], Any], *,
        session: bool = False, may_print: bool = False,
    ) -> None:  # fmt: skip
        self.file, self._parent_pid, self._is_busy = file, os.getpid(), False
        self.served: Any = plugin_env.display
        self._secrets = plugin_env.secrets
        try:
            side = fork(session=session)
        except OSError as error:
            raise self._lost_error(f"cannot be started: {error.strerror}") from error
        if isinstance(side, Parent):
            redirect(plugin_env.display, lambda diagnostic: side.tell("warning", diagnostic))
            _run_child(side, make, file, self._secrets, session=session, may_print=may_print)
        self._child, self._alive = side, True

    @property
    def alive(self) -> bool:
        """Whether the plugin's process accepts calls.

        This is false in any later fork of the parent, such as a worker. A fork must start a plugin process of its own.
        """
        return self._alive and os.getpid() == self._parent_pid

    def call(self, step: str, method: str, *args: Any, seconds: float = 0) -> Any:
        """Call `method` in the plugin's process. Return its result, or raise its exception.

        The process is killed shortly after `seconds` (0: no limit). Raises PluginLostError if it ends or times out;
        `step` describes the call in that message.
        """
        child, deadline = self._child, time.monotonic() + seconds + _GRACE_SECONDS if seconds > 0 else None
        if not self._finish_interrupted_call():
            raise self._lost_error(f"exited before {step}")
        try:
            self._is_busy = True
            with suppress(ConnectionError):  # a dead child is detected by the read below
                child.channel.send((method, args), deadline=deadline)
            (value, records, secrets), error = child.outcome(self.served, deadline)
            self._is_busy = False
        except ChildEndedError as ending:
            self._alive = False
            raise self._lost_error(f"{ending} in {step}") from None
        except TimeoutError:
            self.kill()
            raise timeout_error(self.file, step, seconds, Origin(self.file.path)) from None
        inputs.view().add_records(records or {})
        for secret in secrets:
            self._secrets.add(secret)
        descriptors, child.channel.descriptors = child.channel.descriptors, []
        return WithDescriptors(value, descriptors) if descriptors else unwrap_outcome((value, error))

    def kill(self) -> None:
        """End the process at once. Any thread may call this."""
        self._alive = False
        self._child.kill()

    def close(self, seconds: float) -> None:
        """Wait up to `seconds` (0: no limit) for the plugin's threads and exit handlers, then end the process."""
        if self.alive and self._finish_interrupted_call():
            self._alive = False
            deadline = time.monotonic() + seconds if seconds > 0 else None
            with suppress(ChildEndedError, OSError):
                self._child.channel.socket.shutdown(socket.SHUT_WR)
                self._child.outcome(self.served, deadline)
        self._child.close()

    def close_at_exit(self) -> None:
        """Let the plugin clean up when pyplay exits."""
        atexit.register(self.close, EXIT_SECONDS)

    def _finish_interrupted_call(self) -> bool:
        """Wait briefly for a call that Ctrl-C has interrupted, if any. Return whether the process is still alive."""
        if self._alive and self._is_busy:
            self._is_busy = False
            try:
                self._child.outcome(self.served, time.monotonic() + EXIT_SECONDS)
            except ChildEndedError, TimeoutError:
                self.kill()
        return self._alive

    def _lost_error(self, what: str) -> PluginLostError:
        file = self.file
        return PluginLostError.of("plugin-failed", f"the {file.kind} plugin '{file.name}' {what}", Origin(file.path))


def _run_child(
    parent: Parent,
    make: Callable[[Parent], Any],
    file: PluginFile,
    secrets: SecretTexts,
    *,
    session: bool,
    may_print: bool,
) -> NoReturn:
    """The main function of the plugin's process: serve calls until the parent closes the channel, then exit."""
    status = 1
    try:
        if not may_print:
            os.dup2(2, 1)
            sys.stdout = sys.stderr
        if not session:  # the parent also receives these signals, and still calls the plugin afterwards
            for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
                signal.signal(number, _ignore)
        inputs.view().take_records()  # discard a plan's records that were inherited from the parent
        inherited = len(secrets)
        target = make(parent)  # kept alive: ansible-core does not run plugins' destructors either
        _serve(parent, target, file, secrets, inherited)
        _finish()
        status = 0
    finally:
        os._exit(status)


def _ignore(*_: object) -> None:
    """Ignore a signal. Unlike SIG_IGN, a handler is not inherited by the programs that the plugin starts."""


def _serve(parent: Parent, target: Any, file: PluginFile, secrets: SecretTexts, known: int) -> None:
    """Answer calls. Each answer also has the plan's records and the `secrets` after the first `known` ones."""
    while True:
        try:
            method, args = parent.next_request()
        except EOFError:
            return
        value, error = attempt(getattr(target, method), *args)
        value, descriptors = value if isinstance(value, WithDescriptors) else (value, ())
        for stream in (sys.stdout, sys.stderr):
            with suppress(Exception):  # the plugin may have closed or replaced it
                stream.flush()
        new_secrets, known = list(secrets)[known:] if len(secrets) > known else [], len(secrets)
        answer = (value, inputs.view().take_records(), new_secrets), error
        if send_error := attempt(parent.answer, answer, descriptors)[1]:
            reason = describe_exception(send_error)
            message = f"the {file.kind} plugin '{file.name}' returned something that is not data: {reason}"
            parent.answer(((None, None, new_secrets), PluginError.of("plugin-failed", message, Origin(file.path))))
        for fd in descriptors:
            os.close(fd)


def _finish() -> None:
    """Do what Python does at its exit: wait for threads, run exit handlers, and flush files."""
    threading._shutdown()  # noqa: SLF001  # pyright: ignore[reportAttributeAccessIssue, reportUnknownMemberType]
    atexit._run_exitfuncs()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]
    # This finds only the plugin's files, because `fork` called gc.freeze() on the parent's objects.
    files = [candidate for candidate in gc.get_objects() if issubclass(type(candidate), io.IOBase)]
    for file in (*files, sys.stdout):
        attempt(file.flush)
