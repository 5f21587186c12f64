"""The fork servers, which start the warm processes of all workers.

The zygote forks the first server when a worker first needs it. That one serves the plugins that import only the
standard library, the shims and what pyplay has loaded.

For any other plugin it forks a further server, which imports the plugin's libraries. An import that hangs or crashes
therefore affects no other plugin. If the imports change the process, as by setting an environment variable, that server
exits, and each call imports them by itself. If they do not, the next plugin's server is forked from it, so shared
libraries load only once.

A server's *listener* is one end of a socket pair. A worker connects by sending a new socket through the other end, the
server's *address*. No other program can reach it, and the server ends when the last copy of its address is closed.
"""

from __future__ import annotations

import gc
import os
import selectors
import signal
import socket
from collections.abc import Callable
from contextlib import suppress
from functools import cache
from typing import NamedTuple

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.plugins.isolation.channel import Channel
from pyplay.plugins.isolation.forking import kill_and_wait
from pyplay.plugins.loading.class_plugins import PluginFile
from pyplay.plugins.tasks.plugin_code import PluginCode
from pyplay.plugins.tasks.warm.process import WarmProcess
lazy from pyplay.plugins.tasks.warm.replica import Replica

_COMMON_SHIMS = ("plugins.action", "plugins.loader", "utils.display")


def serve(listener: socket.socket, replica: Replica) -> None:
    """Be the first fork server, until the zygote and all workers have ended."""
    os.setsid()  # plugins have no terminal
    null = os.open(os.devnull, os.O_WRONLY)
    os.dup2(null, 1)
    os.dup2(null, 2)
    for name in _COMMON_SHIMS:
        replica.plugins.plugin_env().importer.import_module(f"ansible.{name}")
    _Server(listener, replica, None).run()


class _Branch(NamedTuple):
    """A server that this one has forked."""

    pid: int
    address: socket.socket

    def is_ready(self) -> bool:
        """Whether it has imported its libraries, which it announces with one byte."""
        with suppress(OSError):
            return bool(self.address.recv(1, socket.MSG_PEEK | socket.MSG_DONTWAIT))
        return False


class _Server:
    """A fork server that has the libraries of the plugin `file`. `client` has the other side of the protocol."""

    def __init__(self, listener: socket.socket, replica: Replica, file: PluginFile | None) -> None:
        self._listener, self._replica, self._file = listener, replica, file
        self._selector = selectors.PollSelector()  # unlike epoll, a fork does not share it
        self._selector.register(listener, selectors.EVENT_READ)
        self._branches: dict[PluginFile, _Branch] = {}
        self._serves = cache(self._adopt)
        self._pids: dict[Channel, int] = {}  # the warm process that each connection has asked for

    def run(self) -> None:
        gc.freeze()
        while self._selector.get_map():
            for key, _ in self._selector.select():
                if key.data is None:
                    self._accept()
                    continue
                try:
                    self._answer(key.data)
                except EOFError, OSError:
                    self._disconnect(key.data)
        for branch in set(self._branches.values()):
            if not branch.is_ready():
                os.kill(branch.pid, signal.SIGKILL)
            branch.address.close()
            os.waitpid(branch.pid, 0)

    def _accept(self) -> None:
        data, descriptors = b"", list[int]()
        with suppress(ConnectionError):
            data, descriptors, _, _ = socket.recv_fds(self._listener, 1, 1)
        if not data:
            self._selector.unregister(self._listener)
        for descriptor in descriptors:
            client = Channel(socket.socket(fileno=descriptor))
            self._selector.register(client.socket, selectors.EVENT_READ, client)
            with suppress(OSError):
                client.send(len(self._replica.definitions))

    def _disconnect(self, client: Channel) -> None:
        self._selector.unregister(client.socket)
        client.socket.close()
        if pid := self._pids.pop(client, None):  # its worker is gone, perhaps in the middle of a call
            with suppress(OSError):
                os.killpg(pid, signal.SIGKILL)
            kill_and_wait(pid)

    def _answer(self, client: Channel) -> None:
        if client in self._pids:
            client.receive()
            client.send(kill_and_wait(self._pids.pop(client)))
            return
        verb, file, update = client.receive()
        update.apply(self._replica)
        try:
            if verb == "start":
                channel, output = client.descriptors
                self._pids[client] = self._fork(lambda: WarmProcess(file, self._replica, channel, output).serve())
                client.send(self._pids[client])
            else:
                client.send(None, [] if self._serves(file) else [self._branch_for(file).address.fileno()])
        except OSError as error:
            client.send(error)
        finally:
            while client.descriptors:
                os.close(client.descriptors.pop())

    def _adopt(self, file: PluginFile) -> bool:
        """Prepare to start the processes of `file`. Return False if they need another server."""
        if self._file is not None:
            return file == self._file
        with suppress(AuthorError):  # each call of the plugin will report it
            code = PluginCode(file, self._replica.plugins.plugin_env())
            code.compiled()
            if code.has_foreign_imports():
                return False
            code.import_libraries()
        return True

    def _branch_for(self, file: PluginFile) -> _Branch:
        """Return the server that has the libraries of `file`, or that knows which one has."""
        if file not in self._branches:
            ready = next((branch for branch in self._branches.values() if branch.is_ready()), None)
            self._branches[file] = ready or self._new_branch(file)
        return self._branches[file]

    def _new_branch(self, file: PluginFile) -> _Branch:
        address, listener = socket.socketpair()

        def run() -> None:
            address.close()
            replica = self._replica
            with suppress(AuthorError):  # each call of the plugin will report it
                code = PluginCode(file, replica.plugins.plugin_env())
                code.compiled()
                if code.imports_are_harmless(replica.settings.plugin_timeout):
                    listener.send(b".")
                    _Server(listener, replica, file).run()

        with listener:
            return _Branch(self._fork(run), address)

    def _fork(self, run: Callable[[], None]) -> int:
        """Call `run` in a child that has none of this server's sockets. Return its pid. Raises OSError."""
        if pid := os.fork():
            return pid
        try:
            self._listener.close()
            for branch in self._branches.values():
                branch.address.close()
            for key in self._selector.get_map().values():
                if key.data is not None:
                    key.data.socket.close()
            run()
        finally:
            os._exit(1)
