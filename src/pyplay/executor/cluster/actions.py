"""Run a worker's action, become and connection plugins on the controller, where their files and programs are.

The task stays in its session, and so does what a plan knows about its host. An action plugin runs in a warm process of
the relay, which passes each of its requests to the task's `TaskHost`. For the other kinds, the session reads the
options, and holds only references to the plugin. Options that it sends to the relay arrive with the plugin itself.
"""

from __future__ import annotations

import asyncio
import contextvars
import io
from collections.abc import Awaitable, Callable, Sequence
from dataclasses import field
from itertools import count
from typing import Any, cast

from pyplay.base.blocking import require_thread
from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source import inputs
from pyplay.executor.cluster.calls import Shared
from pyplay.plugins.isolation.channel import PluginPickler
from pyplay.plugins.isolation.forking import attempt, unwrap_outcome
from pyplay.transport.connection.base import BecomeOptions
from pyplay.transport.connection.become.start import method_for
lazy from pyplay.executor.cluster.files import ControllerView
lazy from pyplay.executor.inherited import WorkerSetup
lazy from pyplay.language.variables.codec import ValueCodec
lazy from pyplay.plugins.isolation.threads import PluginThreads
lazy from pyplay.plugins.loading.class_plugins import PluginFile
lazy from pyplay.plugins.loading.environment import PluginEnvironment
lazy from pyplay.plugins.tasks.action_host import TaskHost
lazy from pyplay.plugins.tasks.runtime import PluginRuntime
lazy from pyplay.plugins.tasks.warm.client import Work
lazy from pyplay.plugins.tasks.warm.pool import Pools


class ForwardedPools:
    """Stands for `warm.pool.Pools` in a session. `relay` passes its calls to an `ActionService`."""

    def __init__(self, relay: Any, view: ControllerView, codec: ValueCodec) -> None:
        self._relay, self._view, self._codec, self._numbers = relay, view, codec, count()
        self._loaded: dict[PluginFile, tuple[Any, Any]] = {}

    def load(self, file: PluginFile, plugin_env: PluginEnvironment) -> tuple[Any, Any]:
        """Return references to the result of `PluginRuntime.load`, with all that `read_options` needs."""
        if file not in self._loaded:
            require_thread()
            code, threads = self._relay.action("load", file)
            code.plugin_env = plugin_env
            self._loaded.setdefault(file, (code, threads))
        return self._loaded[file]

    def on_controller(self, become: BecomeOptions) -> BecomeOptions:
        """Return `become` with a plugin that has the relay do its work."""
        return replace(become, plugin=_ForwardedBecome(become, self._relay))

    async def run(self, file: PluginFile, work: Work, host: TaskHost, printed: io.StringIO) -> dict[str, Any]:
        """See `Pools`."""
        number, served = next(self._numbers), _ServedHost(host, self._view)
        try:
            encoded = self._codec.encode(work, PluginPickler)
            result, text = await self._relay.action.later("run", number, file, encoded, Shared(served))
        except asyncio.CancelledError:
            self._relay.action.cast("cancel", number)
            raise
        finally:
            served.end()
        printed.write(text)
        return result


@dataclass(frozen=True, slots=True, repr=False)
class _ForwardedBecome:
    """Implements `BecomePlugin`. It arrives in the relay as the plugin of `become`."""

    become: BecomeOptions
    relay: Any = field(compare=False)

    async def method(self, become: BecomeOptions, argv: Sequence[str]) -> Any:
        return await self.relay.action.later("become_method", become, list(argv))

    def __reduce__(self) -> tuple[Any, ...]:
        return getattr, (self.become, "plugin")


class _ServedHost:
    """Makes the plugin's requests in the context of its task."""

    def __init__(self, host: TaskHost, view: ControllerView) -> None:
        self._host, self._view, self._context = host, view, contextvars.copy_context()
        self._copies: list[str] = []

    def call(self, method: str, args: tuple[Any, ...], options: dict[str, Any]) -> Any:
        self._view.forget()  # the plugin may have written files
        value, error = self._context.copy().run(attempt, getattr(self._host, method), *args, **options)
        if method == "make_copy" and error is None:
            self._view.decrypted[value] = args[0]
            self._copies.append(value)
        return value, error

    def end(self) -> None:
        self._view.forget()
        while self._copies:
            del self._view.decrypted[self._copies.pop()]


class _HostInSession:
    """Stands for the `TaskHost` in the relay."""

    def __init__(self, served: Any) -> None:
        self._served = served

    def __getattr__(self, method: str) -> Callable[..., Any]:
        return lambda *args, **options: unwrap_outcome(self._served.call(method, args, options))

    def learn(self, secrets: Any, notices: Any, records: Any) -> None:
        inputs.view().add_records(records or {})  # they hold the controller's files
        if secrets or notices:
            unwrap_outcome(self._served.call("learn", (secrets, notices, None), {}))


class ActionService:
    """Runs the plugins of one session. `catch_up` brings the variables of `setup` up to date."""

    def __init__(self, setup: WorkerSetup, catch_up: Callable[[], None]) -> None:
        self._codec, self._catch_up, self._pools = setup.codec, catch_up, Pools(setup, PluginThreads())
        self._runtime, self._seconds = PluginRuntime(setup), setup.settings.plugin_timeout
        self._running: dict[int, asyncio.Task[Any]] = {}

    def load(self, file: PluginFile) -> Awaitable[tuple[Shared, Shared]]:
        """Load a become or connection plugin."""

        def load() -> tuple[Shared, Shared]:
            code, threads = self._runtime.load(file, self._seconds)
            return Shared(code, file=file, definitions=code.definitions), Shared(threads)

        return asyncio.to_thread(load)

    async def become_method(self, become: BecomeOptions, argv: Sequence[str]) -> Shared:
        """Return the `BecomeMethod` of a plugin that starts `argv`."""
        method = await method_for(become, argv)
        return Shared(method, name=method.name, pty=method.pty)

    def run(self, number: int, file: PluginFile, work: bytes, served: Any) -> asyncio.Task[Any]:
        """Start the call `number`. Its task gives the plugin's result and what it has printed."""

        async def call() -> tuple[dict[str, Any], str]:
            self._catch_up()
            host, printed = cast("TaskHost", _HostInSession(served)), io.StringIO()
            return await self._pools.run(file, self._codec.decode(work), host, printed), printed.getvalue()

        task = self._running[number] = asyncio.create_task(call())
        task.add_done_callback(lambda _: self._running.pop(number))
        return task

    def cancel(self, number: int) -> None:
        """Kill the process of a call, unless it has ended."""
        if task := self._running.get(number):
            task.cancel()
