"""Adapt a user's connection plugin to pyplay's `Connection` interface. This is the worker's side.

The plugin's code runs in a separate process (see `connection_guest`). Most plugins can only run a command to
completion, with all input given up front. They therefore cannot keep a Runner (pyplay's process on the host) alive
between module calls.
"""

from __future__ import annotations

import asyncio
import io
import os
import posixpath
import secrets
import shlex
import signal
from collections.abc import Callable, Mapping, Sequence
from contextlib import closing, suppress
from dataclasses import field
from functools import partial
from typing import Any, cast

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import BecomeError, HostUnreachable, PyplayError, RunnerError
from pyplay.plugins.isolation.containment import PluginLostError
from pyplay.plugins.isolation.process import EXIT_SECONDS, PluginProcess
from pyplay.plugins.isolation.threads import PluginThreads, ThreadError
from pyplay.plugins.tasks.connection_guest import MAX_GROWTH, Guest, Prompts, marker, summary
from pyplay.plugins.tasks.host_files import private_file
from pyplay.plugins.tasks.options import check_user_and_port, read_options
from pyplay.tasks.hosts.option_sources import OptionSources, first
from pyplay.transport.connection.base import DEFAULT_SHELL, BecomeOptions, Completed, ConnectionOptions
from pyplay.transport.connection.become.start import BecomeMethod, method_for
from pyplay.transport.connection.local import LocalProcess
lazy from pyplay.plugins.tasks.plugin_code import PluginCode

_CLOSE_SECONDS = 10
_STATUS_BYTES = 16


def with_connection_plugin(
    route: ConnectionOptions, plugin: PluginCode, sources: OptionSources, threads: PluginThreads
) -> ConnectionOptions:
    """Return `route`, changed to connect through `plugin` with the plugin's options. Raises OptionsError."""
    configured = _ConfiguredConnection(read_options(plugin, sources, connection_keywords(sources)), plugin, threads)
    return replace(route, kind=plugin.file.name, plugin=configured)


def connection_keywords(sources: OptionSources) -> dict[str, Any]:
    """Return the options that the task and the command line give to a connection plugin. Raises OptionsError."""
    task, options = sources.task, sources.options
    check_user_and_port(sources)
    return {
        "remote_user": first(sources.keyword(task.remote_user), options.user),
        "port": sources.keyword(task.port),
        "password": options.connection_password,
        "private_key_file": options.private_key_file,
        "timeout": options.timeout,
        "ssh_common_args": options.ssh_common_args or None,
        "ssh_extra_args": options.ssh_extra_args or None,
        "sftp_extra_args": options.sftp_extra_args or None,
        "scp_extra_args": options.scp_extra_args or None,
    }


@dataclass(frozen=True, slots=True, repr=False)
class _ConfiguredConnection:
    """Implements `ConnectionPlugin`."""

    values: Mapping[str, Any]
    plugin: PluginCode = field(compare=False)
    threads: PluginThreads = field(compare=False)

    def __hash__(self) -> int:
        return hash(self.plugin.file.path)  # `values` is not hashed, because it may contain lists

    async def connect(self, options: ConnectionOptions) -> PluginConnection:
        connection = PluginConnection(options, self.plugin, self.threads)
        await connection.open(self.values)
        return connection


class _WorkerCallbacks:
    """The methods that the plugin's process may call in the worker.

    They show warnings, check output for password prompts, and report that the process has used too much memory. The
    attribute `method` is the become method of the current command.
    """

    def __init__(self, warning: Callable[[Any], None], on_overflow: Callable[[], None]) -> None:
        self.warning, self.on_overflow = warning, on_overflow
        self.method: Any = None

    def asks(self, output: bytes, key: str) -> bool:
        return self.method.has_prompt(output, key)

    def is_refused(self, output: bytes) -> bool:
        return self.method.refusal(output) is not None


class _Program:
    """The part of `Popen` that `LocalProcess` needs, for a program that the plugin's process started.

    The program is not a child of the worker, so its exit status arrives through a pipe. `status` is the file descriptor
    of that pipe.
    """

    def __init__(self, pid: int, status: int) -> None:
        os.set_blocking(status, False)
        self.pid, self._status = pid, io.FileIO(status)
        self.returncode: int | None = None

    def poll(self) -> int | None:
        if self.returncode is None and (status := self._status.read(_STATUS_BYTES)) is not None:
            self.returncode = int(status or -signal.SIGKILL)
            self._status.close()
        return self.returncode


class PluginConnection:
    """Implements `CommandConnection` with one plugin object, which runs in its own process. Calls are serialized."""

    has_high_latency = True

    def __init__(self, options: ConnectionOptions, code: PluginCode, threads: PluginThreads) -> None:
        self._options, self._code, self._threads = options, code, threads
        self._process: PluginProcess | None = None
        self._callbacks = _WorkerCallbacks(code.plugin_env.display.warning, self._on_overflow)
        self._lock = asyncio.Lock()
        self._programs: list[LocalProcess] = []
        self._resets = self._exposes_processes = False
        self.alive = True

    async def open(self, values: Mapping[str, Any]) -> None:
        """Create the plugin object and connect. Raises HostUnreachable, RunnerError."""
        self._exposes_processes = await self._call("connect", values)

    def keeps_processes(self, become: BecomeOptions | None) -> bool:
        """Whether `start` can be used to run a long-lived program.

        For that, the plugin must expose the processes that it starts, and become must need no terminal.
        """
        return self._exposes_processes and (become is None or become.method in ("sudo", "su"))

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> LocalProcess:
        """Start `argv`, and return it with its streams."""
        if pty:
            raise RunnerError(
                f"become needs a terminal, which the connection plugin {self._options.kind} does not provide"
            )
        pid, (*ends, status) = await self._call("start", shlex.join(argv))
        process = LocalProcess(cast("Any", _Program(pid, status)))
        await process.connect(*ends)
        self._programs = [*(program for program in self._programs if not program.ended), process]
        return process

    async def execute(self, argv: Sequence[str], become: BecomeOptions | None, stdin: bytes) -> Completed:
        """Run `argv` to its end. Raises HostUnreachable, BecomeError, RunnerError.

        `stdin` is piped if the plugin supports that and become reads no password. Otherwise it is uploaded as a file.
        The command prints a marker first, which shows that the login and become succeeded.
        """
        key = secrets.token_hex(8)
        plain = become is None or (become.method == "sudo" and become.password is None)
        pipes = plain and bool(stdin) and await self._call("takes_input")
        file = await self._upload(stdin, None if plain else become) if stdin and not pipes else ""
        redirect = f" < {file or os.devnull}" if file or not stdin else ""
        inside, outside = ("", redirect) if plain else (redirect, "")  # become may read the password from its input
        full_argv = [DEFAULT_SHELL, "-c", f"echo; echo {marker(key)}; exec {shlex.join(argv)}{inside}"]
        method, prompts = None, None
        if become is not None:
            method = await method_for(become, full_argv)
            full_argv = method.command(become, full_argv, key)
            prompts = Prompts(method.name, become.user, become.password, key, method.pty)
        line = (
            shlex.join(full_argv)
            + outside
            + (f"; status=$?; rm -rf {posixpath.dirname(file)}; exit $status" if file else "")
        )
        done: Completed = await self._call("execute", line, stdin if pipes else b"", prompts, become=method)
        _, marker_found, out = (b"\n" + done.out).partition(f"\n{marker(key)}".encode())
        if marker_found:
            return done._replace(out=out.partition(b"\n")[2])
        if become is None or method is None:
            raise self._unreachable(summary(done))
        reason = method.refusal(done.out + done.errors) or summary(done, become.password)
        raise BecomeError(become.method, become.user, reason)

    def reset_on_close(self) -> None:
        """Make `close` call the plugin's `reset` first."""
        self._resets = True

    async def close(self) -> None:
        """Stop the programs that `start` started, then close the plugin and its process."""
        for program in self._programs:
            program.close()
        await asyncio.gather(*(program.reap() for program in self._programs))
        for step in ("reset", "close") if self._resets else ("close",):
            with suppress(PyplayError, TimeoutError):
                async with asyncio.timeout(_CLOSE_SECONDS):
                    await self._call(step)
        self.alive = False
        if (process := self._process) is not None:
            await self._threads.run(lambda: process.close(EXIT_SECONDS))

    async def _upload(self, data: bytes, reader: BecomeOptions | None) -> str:
        """Copy `data` to a file on the host, and return its path. The become user in `reader` may read the file.

        The worker creates and removes the local copy, because the plugin's process may be killed.
        """
        name, file = private_file(data)
        with closing(file):
            return await self._call("upload", name, reader.user if reader else "root")

    async def _call(self, method: str, *args: Any, become: BecomeMethod | None = None) -> Any:
        """Call `method` of the `Guest` in the plugin's process, one call at a time.

        The connection counts as dead once the host is unreachable, the process has died, or a call was cancelled.
        """
        async with self._lock:
            if not self.alive and method not in ("reset", "close"):
                raise self._unreachable("the connection was closed")
            self._callbacks.method = become
            try:
                return await self._threads.run(
                    lambda: self._ensure_process().call("a call to the host", "run", method, args)
                )
            except asyncio.CancelledError:
                self.alive = False
                if self._process is not None:
                    self._process.kill()
                raise
            except ThreadError as error:
                raise self._failure(error.raised) from None
            finally:
                self._callbacks.method = None

    def _ensure_process(self) -> PluginProcess:
        if self._process is None:
            code = self._code
            self._process = PluginProcess(code.file, code.plugin_env, partial(Guest, code, self._options), session=True)
            self._process.served = self._callbacks
        return self._process

    def _on_overflow(self) -> None:
        """Kill the plugin's process, and fail the call that waits for it."""
        self.alive = False
        self._ensure_process().kill()
        raise RunnerError(
            f"the connection plugin '{self._code.file.name}' was stopped because it took more than "
            f"{MAX_GROWTH >> 20} MiB of memory; write large output to a file on the host"
        )

    def _failure(self, error: BaseException) -> BaseException:
        if isinstance(error, HostUnreachable):  # the plugin is still asked to close
            self.alive = False
        if isinstance(error, PluginLostError):
            self.alive = False
            return RunnerError(f"{error} ({self._code.file.path})")
        return error

    def _unreachable(self, reason: str) -> HostUnreachable:
        self.alive = False
        return HostUnreachable(self._options.host, self._options.address, reason)
