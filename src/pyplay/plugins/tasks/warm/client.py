"""A worker's handles on a fork server and on a warm process. Their methods block, so they run in threads."""

import errno
import io
import os
import signal
import socket
import time
from collections.abc import Callable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Any, cast

from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.base.source.name_facts import CHECKED
from pyplay.plugins.isolation.channel import Channel, PluginPickler
from pyplay.plugins.isolation.forking import Child, unwrap_outcome
from pyplay.plugins.tasks.warm.replica import Replica, Update
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.plugins.loading.class_plugins import PluginFile
lazy from pyplay.plugins.tasks.action_host import TaskHost
lazy from pyplay.plugins.tasks.action_inputs import ActionInputs

Work = tuple[Any, ...]
LayerKey = tuple[int, int]
"""The version of the inventory, and the `id` of one of its layers of variables."""


class ForkServer:
    """The server that starts the processes of the plugin `file`. This waits until it has imported the libraries."""

    def __init__(self, file: PluginFile, worker: Replica) -> None:
        assert worker.fork_server is not None  # noqa: S101  # only a cluster's workers have none; their relays do
        self._file, self._worker, self._address = file, worker, worker.fork_server
        self._encoded: dict[
            LayerKey, tuple[Mapping[str, Any], bytes]
        ] = {}  # with the layer, so that its id stays unique
        self._encoding = ForkSafeLock()
        seconds = worker.settings.plugin_timeout
        deadline = time.monotonic() + seconds if seconds else None
        candidate: socket.socket | None = self._address
        with suppress(OSError):  # the imports have failed, so the last server that answered has to do
            while candidate is not None:
                connection, _ = self._ask(candidate, "locate", (), deadline)
                connection.socket.close()
                self._address = candidate
                candidate = socket.socket(fileno=connection.descriptors[0]) if connection.descriptors else None

    def start(self) -> Child:
        """Return a new warm process. Raises OSError."""
        ours, theirs = socket.socketpair()
        reading, writing = os.pipe()
        try:
            connection, pid = self._ask(self._address, "start", [theirs.fileno(), writing])
        except BaseException:
            ours.close()
            os.close(reading)
            raise
        finally:
            theirs.close()
            os.close(writing)
        return Child(pid, Channel(ours), partial(_reap, connection), reading)

    def encoded(self, key: LayerKey, layer: Mapping[str, Any]) -> bytes:
        """Return an inventory layer in the form for a process. A large one takes long, so all processes share that."""
        with self._encoding:
            if self._encoded and next(iter(self._encoded))[0] != key[0]:  # the inventory has changed
                self._encoded.clear()
            if key not in self._encoded:
                self._encoded[key] = layer, self._worker.codec.encode(layer, PluginPickler)
            return self._encoded[key][1]

    def _ask(
        self, address: socket.socket, verb: str, descriptors: Sequence[int], deadline: float | None = None
    ) -> tuple[Channel, Any]:
        """Connect to the server at `address`, and return the connection and the answer to `verb`. Raises OSError."""
        ours, theirs = socket.socketpair()
        connection = Channel(ours)
        try:
            with theirs:
                socket.send_fds(address, [b"."], [theirs.fileno()])
            definition_count = connection.receive(deadline)
            connection.send((verb, self._file, Update.since(definition_count, self._worker)), descriptors)
            answer = connection.receive()
        except EOFError, ConnectionError:
            answer = OSError(errno.ESRCH, "the process that forks plugins has exited")
        if isinstance(answer, OSError):
            ours.close()
            raise answer
        return connection, answer


def _reap(connection: Channel) -> int:
    """Have the server end the process that it started for `connection`, and return the exit code."""
    with connection.socket, suppress(EOFError, OSError):
        connection.send("reap")
        return connection.receive()
    return -signal.SIGKILL


class ProcessHandle:
    """One warm process. `on_cpu` is told the CPU seconds that it uses.

    Attributes:
        is_reusable: Whether its last call has ended and left nothing behind.
    """

    def __init__(self, server: ForkServer, worker: Replica, on_cpu: Callable[[float], None]) -> None:
        self._server, self._worker, self.report_cpu = server, worker, on_cpu
        self._child: Child | None = None
        self._host: TaskHost | None = None
        self._definitions_sent, self._secrets_sent = len(worker.definitions), 0
        self._layers_sent: dict[LayerKey, Mapping[str, Any]] = {}  # kept, so that their ids stay unique
        self.is_reusable = False

    def is_running(self) -> bool:
        """Whether it has been started, and is still there. The system may kill an idle process."""
        return self._child is not None and self._child.is_connected()

    def start(self) -> None:
        """Start the process, and wait until it is ready. Raises ChildEndedError or OSError."""
        self._secrets_sent, self._layers_sent, self.is_reusable = 0, {}, False
        self._child = self._server.start()
        self._child.outcome(self)

    def call(self, work: Work, host: TaskHost, printed: io.StringIO) -> dict[str, Any]:
        """Run the plugin, and return its result. Raises its error, ChildEndedError or OSError."""
        self._host, self.is_reusable = host, False
        child, codec = cast("Child", self._child), self._worker.codec
        try:
            update = Update.since(self._definitions_sent, self._worker)
            self._definitions_sent += len(update.definitions)
            task = codec.encode(work, PluginPickler)
            with suppress(ConnectionError):  # `outcome` tells how it ended
                child.channel.send((update, self._new_secrets(), task))
            outcome, self.is_reusable = unwrap_outcome(child.outcome(self))
        except BaseException:
            child.kill()
            raise
        finally:
            self._host = None
            printed.write(child.take_printed().decode("utf-8", "replace"))
            if not self.is_reusable:
                child.close()
        return unwrap_outcome(codec.decode(outcome))

    def kill(self) -> None:
        """End the running call, and the programs that it has started. Any thread may call this."""
        if self._child is not None:
            self._child.kill()

    def close(self) -> None:
        """End the idle process."""
        if self._child is not None:
            self._child.close()

    def _new_secrets(self) -> Sequence[str]:
        secrets = self._worker.variables.environment.secrets.since(self._secrets_sent)
        self._secrets_sent += len(secrets)
        return secrets

    # The process calls the rest, and `report_cpu`.

    def call_host(self, method: str, /, *args: Any, **kwargs: Any) -> Any:
        """Call a method of the running call's `TaskHost`."""
        return getattr(self._host, method)(*args, **kwargs)

    def inventory_layers(
        self, host: str, roots: tuple[str, ...]
    ) -> tuple[list[LayerKey], dict[LayerKey, bytes], Sequence[str]]:
        """Return a key for each inventory layer of `host`, the encoded layers not sent before, and new secrets."""
        variables = self._worker.variables
        layers = variables.inventory_layers(host, roots)
        keys = [(variables.inventory.version, id(layer)) for layer in layers]
        new_layers = {key: layer for key, layer in zip(keys, layers, strict=True) if key not in self._layers_sent}
        encoded = {key: self._server.encoded(key, layer) for key, layer in new_layers.items()}
        self._layers_sent |= new_layers
        return keys, encoded, self._new_secrets()

    def facts(self, host: str) -> dict[str, Any]:
        """Return the facts of `host`, in the form of a fact cache."""
        return {**self._worker.variables.store.facts(host), CHECKED: True}


def work_of(action: ActionInputs, templar: Templar) -> Work:
    """Return what a process needs for one call, apart from its copy of the run."""
    return action, _overlays(templar), inputs.view().continuation()


def _overlays(templar: Templar) -> list[Mapping[str, Any]]:
    """Return the variables that `templar` has on top of its task's, such as a loop item, lowest precedence first."""
    overlays: list[Mapping[str, Any]] = []
    scope: Any = templar.scope
    while hasattr(scope, "parts"):
        extra, scope = scope.parts
        overlays.insert(0, extra)
    return overlays
