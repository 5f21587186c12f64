"""A worker's devices: their options, logins and sessions."""

from __future__ import annotations

import asyncio
import io
import shlex
from collections.abc import AsyncGenerator, Awaitable, Callable, Collection, Hashable
from contextlib import asynccontextmanager
from dataclasses import field
from functools import cache, partial
from importlib.util import find_spec
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.diagnostics.libraries import library_command
from pyplay.base.source.booleans import read_boolean
from pyplay.language.collections.homes import home_hint
from pyplay.plugins.loading.class_plugins import ClassPlugins, LoadedPlugin, PluginFile
from pyplay.plugins.network.link import Link
from pyplay.plugins.network.loading import DevicePlugins
from pyplay.plugins.network.modules import is_for_devices
from pyplay.plugins.network.session import Session
from pyplay.tasks.actions.base import ActionRefused
from pyplay.transport.connection.kinds import DEVICE_KINDS
lazy from pyplay.plugins.isolation.threads import PluginThreads
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.transport.connection.base import BecomeOptions, ConnectionOptions
lazy from pyplay.transport.shipping.search import ModuleFile, ModuleSearch

_PASSWORD_FIRST = "-oPreferredAuthentications=password,keyboard-interactive,publickey"  # noqa: S105
_SSH_KEYWORDS = {
    "proxy_command": "ProxyCommand",
    "key_exchange_algorithms": "KexAlgorithms",
    "hostkeys": "HostKeyAlgorithms",
    "publickey_accepted_algorithms": "PubkeyAcceptedAlgorithms",
}
"""The options of the plugins that have a keyword in ssh_config."""


@dataclass(slots=True)
class _Seat:
    """The place of one session, which tasks take in turn.

    Attributes:
        owners: The hosts of those tasks.
        uncommitted: What finished calls have left in the session for later ones.
        failed_task: The task that has failed because the session has ended.
    """

    host: str
    session: Session | None = None
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)
    owners: set[str] = field(default_factory=set[str])
    uncommitted: Collection[str] = ()
    failed_task: Hashable = None

    def report_lost_work(self, task: Hashable) -> None:
        """Fail one task, with its remaining items and retries, if work has ended with the session.

        In a new session, its commit would succeed and commit nothing. A later task, such as a rescue, may log in.
        """
        if self.uncommitted and self.failed_task in (None, task):
            self.failed_task = task
            raise ActionRefused(
                f"the session has ended with uncommitted work ({', '.join(self.uncommitted)}), so nothing more "
                "was sent; repeat the tasks or items since the last commit"
            )


class Devices:
    """The devices of one worker. Implements `tasks.hosts.access.Sessions`."""

    def __init__(self, classes: ClassPlugins, threads: PluginThreads, search: ModuleSearch, access: HostAccess) -> None:
        self.plugins, self.threads, self.search, self.access = DevicePlugins(classes), threads, search, access
        self.is_for_devices: Callable[[ModuleFile], bool] = cache(
            partial(is_for_devices, collections=search.collections)
        )
        self._seats: dict[Hashable, _Seat] = {}
        self.changing: set[Hashable] = set()  # the keys of the devices for which a probe has found work
        access.sessions = self

    def read(
        self, route: ConnectionOptions, become: BecomeOptions | None, read: Callable[[LoadedPlugin], dict[str, Any]]
    ) -> tuple[PluginFile, ConnectionOptions, BecomeOptions | None, dict[str, Any]]:
        """Return a device's connection plugin, its login, its become options, and the options of all its plugins.

        `read` returns the task's values for the options of one plugin. Raises AuthorError.
        """
        kind = DEVICE_KINDS[route.kind]
        file = self._require("connection", f"ansible.netcommon.{kind}", route.host)
        if kind == "netconf" and find_spec("ncclient") is None:
            message = f"{route.host}: the connection netconf needs ncclient, which pyplay's Python lacks"
            raise OptionsError.of(
                "missing-library", message, help=f"run {library_command('ncclient', 'jxmlease', 'xmltodict')}"
            )
        connection = self.plugins.documented(file)
        values = read(connection)
        platform = values.get("network_os") or values.get("platform_type")
        if kind == "network_cli" and not platform:
            message = f"{route.host}: the connection network_cli needs ansible_network_os"
            raise OptionsError.of("plugin-option", message, help="set it to a name such as cisco.ios.ios")
        if platform and kind != "netconf":
            self._require("terminal" if kind == "network_cli" else kind, platform, route.host)
        if own := self.plugins.find("cliconf" if kind == "network_cli" else kind, platform or "default"):
            values = read(self.plugins.documented(own)) | values
        if become and become.password is None and (enable := self.plugins.find("become", "ansible.netcommon.enable")):
            become = replace(become, password=read(self.plugins.documented(enable)).get("become_pass"))
        libssh = self.plugins.find("connection", "ansible.netcommon.libssh") if kind == "network_cli" else None
        login = _login(route, values, read(self.plugins.documented(libssh)) if libssh else {}, connection)
        # Modules then come back to pyplay to be run, and the plugins start no proxy of their own.
        ours = {"import_modules": False, "proxy_command": "", "use_libssh": False}
        return file, login, become, values | ours

    def _require(self, kind: str, name: str, host: str) -> PluginFile:
        if file := self.plugins.find(kind, name):
            return file
        problem = (
            f"the connection {name} was not found" if kind == "connection" else f"network os {name} is not supported"
        )
        is_installed = self.search.collections.find(name.rpartition(".")[0])
        hint = (not is_installed and home_hint(kind, name)) or f"no {kind} plugin has that name"
        raise OptionsError.of("connection-unknown", f"{host}: {problem}", help=hint)

    @asynccontextmanager
    async def session(
        self, key: Hashable, file: PluginFile, route: ConnectionOptions, owner: str, task: Hashable
    ) -> AsyncGenerator[Session]:
        """Hold the session with this `key`, which is a new one if the last has ended. Raises ActionRefused."""
        seat = self._seats.setdefault(key, _Seat(route.host))
        seat.owners.add(owner)
        async with seat.lock:
            if seat.session is None or not seat.session.is_usable:
                await self._end(seat)
                seat.report_lost_work(task)
                seat.uncommitted, seat.failed_task = (), None
                seat.session = Session(self.plugins, file, Link(self.access.connections, route))
            session = seat.session
            try:
                yield session
            except asyncio.CancelledError:
                seat.failed_task = task
                await session.link.end()
                raise
            if session.is_broken_off and not session.is_usable:
                seat.failed_task = task
            else:
                seat.uncommitted = sorted(session.gate.uncommitted)
            if not session.is_usable:
                await session.link.end()

    def has_uncommitted(self, key: Hashable) -> bool:
        """Whether the session with this `key` holds something that would end with it."""
        seat = self._seats.get(key)
        return bool(seat and seat.session and seat.session.gate.uncommitted)

    def release(self, hosts: Collection[str]) -> Awaitable[object]:
        """End the sessions that only `hosts` used."""
        for seat in self._seats.values():
            seat.owners.difference_update(hosts)
        return self._remove([key for key, seat in self._seats.items() if not seat.owners])

    def reset(self, host: str | None = None) -> Awaitable[object]:
        """End the sessions with `host`, or all."""
        return self._remove([key for key, seat in self._seats.items() if host in (None, seat.host)])

    def _remove(self, keys: Collection[Hashable]) -> Awaitable[object]:
        return asyncio.gather(*[self._end(self._seats.pop(key)) for key in keys])

    async def _end(self, seat: _Seat) -> None:
        if (session := seat.session) is not None:
            try:
                if session.is_usable and not seat.lock.locked():
                    await self.threads.run(session.log_out, io.StringIO())
            finally:
                await session.link.end()


def _login(
    route: ConnectionOptions, values: dict[str, Any], libssh: dict[str, Any], plugin: LoadedPlugin
) -> ConnectionOptions:
    """Return `route` with the options of the collection's own SSH clients, in pyplay's terms."""
    given = {name: value for options in (libssh, values) for name, value in options.items() if value}
    words = [f"-o{keyword}={given[name]}" for name, keyword in _SSH_KEYWORDS.items() if name in given]
    config = given.get("config_file") or given.get("netconf_ssh_config")
    if config and read_boolean(config) is None:  # true stands for the usual file
        words += ["-F", config]
    has_key = route.private_key or route.private_key_file or given.get("private_key_file")
    looks_for_keys = plugin.file.name.endswith("netconf") and values.get("look_for_keys")
    if given.get("password", route.password) and not has_key:
        # Some devices end the login after a key that they do not know. ncclient offers those in ~/.ssh all the same.
        words.append("-oIdentityAgent=none" if looks_for_keys else _PASSWORD_FIRST)
    seconds = values["persistent_connect_timeout"]
    if seconds == plugin.definitions["persistent_connect_timeout"]["default"]:
        seconds = max(seconds, route.timeout)
    port = values["port"] if plugin.file.name.endswith(("httpapi", "netconf")) else None
    return replace(
        route,
        port=port if plugin.file.name.endswith("httpapi") else route.port or port,
        password=given.get("password", route.password),
        passphrase=route.passphrase or given.get("private_key_passphrase"),
        host_key_checking=route.host_key_checking and values.get("host_key_checking", True),
        ssh_extra_args=f"{route.ssh_extra_args} {shlex.join(words)}".strip(),
        timeout=seconds,
    )
