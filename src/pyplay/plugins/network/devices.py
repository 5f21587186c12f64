"""A worker's devices: their options, their sessions, and the calls of one task."""

from __future__ import annotations

import asyncio
import io
import re
import shlex
import zlib
from contextlib import asynccontextmanager, nullcontext
from dataclasses import field
from functools import cache, partial
from importlib.util import find_spec
from typing import TYPE_CHECKING, Any, TypeVar

from pyplay.actions.base import NO_JOB_KEY, ActionRefused
from pyplay.connection.kinds import DEVICE_KINDS
from pyplay.content.collection_homes import home_hint
from pyplay.contract.comparison import COMMANDS, DEVICE_STATE, commands_in
from pyplay.diagnostics.errors import HostUnreachable, OptionsError
from pyplay.plugins.api.ansible.module_utils.connection import SocketPath
from pyplay.plugins.isolation.threads import ThreadError
from pyplay.plugins.network.importing import PrivateImporter
from pyplay.plugins.network.link import Link
from pyplay.plugins.network.loading import DevicePlugins
from pyplay.plugins.network.modules import is_for_devices, run_module
from pyplay.plugins.network.probing import NetconfProbe, WouldWrite, only_shows, unchecked_commands, write_no_backup
from pyplay.plugins.network.session import Session, TaskOptions
from pyplay.shipping.call_status import CallState, CallStatus
from pyplay.shipping.sanitizer import add_deprecators
from pyplay.source.booleans import read_boolean
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass, replace
from pyplay.tasks.lookahead.guard import refuse_ahead

if TYPE_CHECKING:
    from collections.abc import AsyncGenerator, Awaitable, Callable, Collection, Hashable

    from pyplay.connection.base import BecomeOptions, ConnectionOptions
    from pyplay.plugins.api.ansible.playbook.play_context import PlayContext
    from pyplay.plugins.isolation.threads import PluginThreads
    from pyplay.plugins.loading.class_plugins import ClassPlugins, LoadedPlugin, PluginFile
    from pyplay.shipping.search import ModuleFile, ModuleSearch
    from pyplay.source.shapes import JsonObject, ModuleOptions, Result
    from pyplay.tasks.hosts.access import HostAccess
    from pyplay.tasks.remote import TaskRemote

T = TypeVar("T")

_SECRET_OPTION = re.compile(r"(pass|password|passphrase|token|session_key)$")
_SSH_KEYWORDS = {
    "proxy_command": "ProxyCommand",
    "key_exchange_algorithms": "KexAlgorithms",
    "hostkeys": "HostKeyAlgorithms",
    "publickey_accepted_algorithms": "PubkeyAcceptedAlgorithms",
}
"""The options of the plugins that have a keyword in ssh_config."""
_NOT_CONFIGURING = ("_command", "_rpc", "_get", "_facts", "_ping")
_NO_UNDO = "(undo and destroy cannot revert this)"


@dataclass(slots=True)
class _Seat:
    """The place of one session, which tasks take in turn. `owners` are the hosts of those tasks."""

    host: str
    session: Session | None = None
    lock: asyncio.Lock = field(default_factory=asyncio.Lock)
    owners: set[str] = field(default_factory=set[str])


class Devices:
    """The devices of one worker. Implements `hosts.access.Sessions`."""

    def __init__(self, classes: ClassPlugins, threads: PluginThreads, search: ModuleSearch, access: HostAccess) -> None:
        self.plugins, self.threads, self.search, self.access = DevicePlugins(classes), threads, search, access
        self.is_for_devices: Callable[[ModuleFile], bool] = cache(
            partial(is_for_devices, collections=search.collections)
        )
        self._seats: dict[Hashable, _Seat] = {}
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
            raise OptionsError.of("missing-library", message, help="install pyplay with its extra: pyplay[network]")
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
    async def session(self, device: Device, owner: str) -> AsyncGenerator[Session]:
        """Hold the session of `device`, which is a new one if the last has ended."""
        seat = self._seats.setdefault(device.key, _Seat(device.route.host))
        seat.owners.add(owner)
        async with seat.lock:
            if seat.session is None or not seat.session.is_usable:
                await self._end(seat)
                seat.session = Session(self.plugins, device.file, Link(self.access.connections, device.route))
            session = seat.session
            try:
                yield session
            except asyncio.CancelledError:
                await session.link.end()
                raise
            if not session.is_usable:
                await session.link.end()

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
    seconds = values["persistent_connect_timeout"]
    port = values["port"] if plugin.file.name.endswith(("httpapi", "netconf")) else None
    return replace(
        route,
        port=port if plugin.file.name.endswith("httpapi") else route.port or port,
        password=given.get("password", route.password),
        passphrase=route.passphrase or given.get("private_key_passphrase"),
        host_key_checking=route.host_key_checking and values.get("host_key_checking", True),
        ssh_extra_args=f"{route.ssh_extra_args} {shlex.join(words)}".strip(),
        timeout=route.timeout if seconds == plugin.definitions["persistent_connect_timeout"]["default"] else seconds,
    )


def _checksum(state: object) -> int:
    """Return a checksum that ignores the order of keys and members. It is too short to reveal a secret in `state`."""

    def text_of(value: object) -> str:
        members = map(list, value.items()) if is_map(value) else value if is_list(value) else None
        return repr(value) if members is None else f"[{','.join(sorted(map(text_of, members)))}]"

    return zlib.crc32(text_of(state).encode()) & 0xFFFF


def _not_probed(commands: list[str], args: ModuleOptions) -> Result:
    """Return the result of a call that a plan only lists."""
    return {"skipped": True, "diff": [{"prepared": "\n".join([*commands, _NO_UNDO])}] * args["_ansible_diff"]}


class Device:
    """One call's access to its device. Implements `tasks.remote.Device`.

    Attributes:
        key: Tasks with equal keys share a session.
        values: The options of the device's plugins.
    """

    def __init__(  # noqa: PLR0917
        self,
        devices: Devices,
        remote: TaskRemote,
        file: PluginFile,
        route: ConnectionOptions,
        become: BecomeOptions | None,
        values: dict[str, Any],
        context: PlayContext,
    ) -> None:
        self._devices, self._request, self._accept = devices, remote.request, remote.accept
        self.file, self.route, self.become, self.values = file, route, become, values
        context.network_os = values.get("network_os")
        self.key = replace(route, kind=file.name), context.network_os, values.get("use_ssl")
        self._options = TaskOptions((self._request.owner, self._request.task.id), context, values)
        self._secrets = self._request.templar.environment.secrets
        secret = [value for name, value in values.items() if _SECRET_OPTION.search(name)]
        for value in (route.password, route.passphrase, route.private_key, become and become.password, *secret):
            for text in value.values() if is_map(value) else (value,):
                if isinstance(text, str) and text and text not in self._secrets:
                    self._secrets.add(text)

    def importer(self) -> PrivateImporter:
        """Return a new importer, for one call of a module or an action plugin."""
        return PrivateImporter(self._devices.plugins.code)

    def module_file(self, name: str) -> ModuleFile | None:
        """Return the module `name`, or None if it does not use the device. Raises PlaybookError."""
        task, search = self._request.task, self._devices.search
        file = search.find(name, roles=task.role_paths, collections=task.collections)
        search.rejected.check(name, file.name)
        is_only_action = file.action is not None and file.action.path == file.place
        return file if not is_only_action and self._devices.is_for_devices(file) else None

    async def run(self, file: ModuleFile, args: ModuleOptions, *, main: bool, terms: JsonObject | None) -> Result:
        """Run a module. `args` includes the internal arguments, and `terms` are those of a plan or the ledger."""
        request, printed = self._request, io.StringIO()
        background = request.background if main else None
        if background and not background.poll:
            raise ActionRefused("a task on a network device cannot have `poll: 0`, because it needs the only session")
        is_probe = terms is not None and args["_ansible_check_mode"]
        is_guarded = is_probe and self.file.name.endswith("netconf")
        if terms and terms.get("measure") and is_probe and (unchecked := unchecked_commands(file.name, args)):
            return _not_probed(unchecked, args)

        def work(session: Session) -> Any:
            keep_secret = partial(self._secrets.add, derived=True)
            plain = partial(session.answer, self._options)
            try:
                with NetconfProbe(plain) if is_guarded else nullcontext(plain) as answer:
                    socket = SocketPath(self.route.host, answer)
                    return run_module(self.importer(), file, {**args, "_ansible_socket": socket}, printed, keep_secret)
            except WouldWrite as write:
                return write

        if isinstance(ended := await self._in_session(work, printed), WouldWrite):
            return _not_probed([str(ended)], args)
        result = await self._accept(ended)
        if is_guarded and read_boolean(args.get("commit", True)) is False and not result.get("failed"):
            return _not_probed(["edit-config of the candidate, without a commit"], args)  # it never reports a change
        add_deprecators(result.get("deprecations", []), file.name)
        commands, diff = commands_in(result), result.get("diff")
        has_own_diff = any(diff.values()) if is_map(diff) else diff
        if args["_ansible_diff"] and commands and (is_probe or not has_own_diff):  # its own may predict nothing
            diff = result["diff"] = {"prepared": "\n".join(commands)}
        if is_probe and not file.name.endswith(_NOT_CONFIGURING):
            note = {"prepared": _NO_UNDO} if terms and terms.get("measure") and result.get("changed") else {}
            state = {DEVICE_STATE: _checksum(result["before"])} if commands and "before" in result else {}
            result["diff"] = [*([diff] if is_map(diff) else diff or ()), {COMMANDS: commands, **state, **note}]
        return result | {NO_JOB_KEY: True} if background else result

    write_no_backup = staticmethod(write_no_backup)

    @staticmethod
    def only_reads(method: str, kwargs: JsonObject) -> bool:
        """Whether a call that an action plugin makes by itself is known to change nothing."""
        return method in ("get_option", "set_option") or (method == "get" and only_shows(str(kwargs.get("command"))))

    async def request(self, method: str, args: Any, kwargs: Any) -> JsonObject:
        """Return the answer to one call that an action plugin makes by itself."""
        return await self._in_session(lambda session: session.answer(self._options, method, args, kwargs))

    async def reconnect(self) -> None:
        """End the session, and begin a new one. Raises HostUnreachable."""
        await self._devices.reset(self.route.host)
        if reason := await self._in_session(lambda session: session.reach(self._options)):
            raise HostUnreachable(self.route.host, self.route.address, reason)

    async def _in_session(self, work: Callable[[Session], T], printed: io.StringIO | None = None) -> T:
        refuse_ahead()
        devices, request, status = self._devices, self._request, CallStatus(CallState.SENT)
        async with devices.session(self, request.owner) as session:
            devices.access.before_call()
            request.sent.append(status)
            broken_off = session.broken_off
            try:
                with devices.access.calls.tracking(request.owner, request.task.id, status):
                    result = await devices.threads.run(partial(work, session), printed or io.StringIO())
            except ThreadError as error:
                raise error.raised from None
            status.state = CallState.BROKEN_OFF if session.broken_off > broken_off else CallState.FINISHED
        return result
