"""Choose the right kind of connection for a host, open it, and share it among the tasks of one worker."""

import asyncio
from collections.abc import Awaitable, Callable
from functools import cached_property
from importlib import import_module
from types import ModuleType
from typing import cast

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.portable import name_the_user
from pyplay.transport.connection.kinds import KINDS, LOCAL_KINDS, OPENSSH_KINDS, SSH_KINDS
from pyplay.transport.connection.local import LocalConnection
from pyplay.transport.connection.login.queues import LoginQueues
from pyplay.transport.connection.login.shared_file import shared_file
from pyplay.transport.connection.login.shared_state import SharedState
from pyplay.transport.connection.login.table import NeedsSsh
lazy from pyplay.transport.connection.base import Connection, ConnectionOptions
lazy from pyplay.transport.connection.containers.connection import EngineConnection
lazy from pyplay.transport.connection.containers.registry import ALL_ENGINES, ENGINES
lazy from pyplay.transport.connection.login.config import SshConfig, SshConfigs
lazy from pyplay.transport.connection.login.host_key_texts import HostKeyQuestion
lazy from pyplay.transport.connection.login.texts import AskPassphrase
lazy from pyplay.transport.connection.login_trace import LoginTrace
lazy from pyplay.transport.connection.openssh.transport import OpensshTransport
lazy from pyplay.transport.connection.ssh.credentials import Credentials, LocalCredentials
lazy from pyplay.transport.connection.ssh.transport import SshTransport

STANDARD_SSH_PROGRAMS = frozenset({"ssh", "/usr/bin/ssh", "/bin/ssh"})


def load_ssh() -> ModuleType:
    """Return the module `ssh.transport`. It imports asyncssh, which is slow to load and which not every run needs."""
    return import_module("pyplay.transport.connection.ssh.transport")


class Connector:
    """Opens and caches the connections of one worker process. Create it inside the worker's event loop.

    Equal options get the same connection for as long as it is alive. All SSH connections share the configuration files,
    known hosts, keys, agents and jump hosts.

    Args:
        ask_host_key: Asks the user whether to trust an unknown host key. If None, unknown keys are refused.
        ask_passphrase: Asks the user for the passphrase of a key.
        report: Receives warnings about unknown ssh keywords, and a note whenever a host falls back to the system's ssh.
        trace: Shows the steps of each login.
    """

    def __init__(
        self,
        *,
        ask_host_key: Callable[[HostKeyQuestion], Awaitable[bool]] | None = None,
        ask_passphrase: AskPassphrase | None = None,
        report: Callable[[Diagnostic], None] = lambda _: None,
        trace: LoginTrace | None = None,
    ) -> None:
        self._ask_host_key, self._ask_passphrase, self._report = ask_host_key, ask_passphrase, report
        self._trace = trace
        name_the_user()  # a cluster's worker does not start through `cli`
        self._login_queues = LoginQueues(shared=SharedState(shared_file()))
        self._configs: SshConfigs | None = None
        self._ssh: SshTransport | None = None
        self._openssh: OpensshTransport | None = None
        self._fallback_reasons: dict[ConnectionOptions, str] = {}  # for the hosts that fell back to the system's ssh
        self._connections: dict[ConnectionOptions, asyncio.Task[Connection]] = {}

    async def open(self, options: ConnectionOptions) -> Connection:
        """Return a live connection for `options`. Raises HostUnreachable."""
        task = self._connections.get(options)
        if task is None or _is_dead(task):
            task = self._connections[options] = asyncio.create_task(self._connect(options))
        try:
            return await asyncio.shield(task)
        except BaseException:
            if task.done() and self._connections.get(options) is task:
                del self._connections[options]
            raise

    async def release(self, options: ConnectionOptions) -> None:
        """Close the connection of `options`, if there is one."""
        task = self._connections.pop(options, None)
        if task is not None:
            await _close(task)

    async def close(self) -> None:
        """Close every connection, jump hosts last."""
        tasks = list(self._connections.values())
        self._connections.clear()
        await asyncio.gather(*(_close(task) for task in tasks))
        if self._ssh is not None:
            await self._ssh.close()
            self._ssh = None
        if self._openssh is not None:
            self._openssh.close()
            self._openssh = None

    async def _connect(self, options: ConnectionOptions) -> Connection:
        if options.plugin is not None:
            return await options.plugin.connect(options)
        if options.kind in LOCAL_KINDS:
            return LocalConnection(options)
        if options.kind in OPENSSH_KINDS:
            return self._system_ssh().connect(options)
        if options.kind in SSH_KINDS:
            return await self._connect_ssh(options)
        return _engine_connection(options)

    async def _connect_ssh(self, options: ConnectionOptions) -> Connection:
        """Connect with asyncssh, or with the system's ssh if necessary."""
        reason = self._fallback_reasons.get(options) or reason_for_system_ssh(options)
        if reason is None:
            try:
                return await self._builtin_ssh().connect(options)
            except NeedsSsh as need:
                reason = need.reason
        connection = self._system_ssh().connect(options, reason)
        if options not in self._fallback_reasons:
            self._fallback_reasons[options] = reason
            message = f"{options.host} is reached through {options.ssh_executable}: {reason}"
            self._report(Diagnostic("through-ssh", message, severity=Severity.NOTE))
        return connection

    def _builtin_ssh(self) -> SshTransport:
        if self._ssh is None:
            transport = load_ssh().SshTransport(self.credentials, trace=self._trace, login_queues=self._login_queues)
            self._ssh = cast("SshTransport", transport)
        return self._ssh

    @cached_property
    def credentials(self) -> Credentials:
        """The SSH configuration, known hosts and keys of the built-in client."""
        return LocalCredentials(
            ask=self._ask_host_key, ask_passphrase=self._ask_passphrase, config=self._config, warn=self._warn
        )

    def _system_ssh(self) -> OpensshTransport:
        if self._openssh is None:
            self._openssh = OpensshTransport(
                self._config,
                ask=self._ask_host_key,
                ask_passphrase=self._ask_passphrase,
                warn=self._warn,
                trace=self._trace,
                login_queues=self._login_queues,
            )
        return self._openssh

    def _config(self, file: str | None) -> SshConfig:
        if self._configs is None:
            self._configs = SshConfigs()
        return self._configs.get(file)

    def _warn(self, text: str) -> None:
        self._report(Diagnostic("ssh-word", text, severity=Severity.WARNING))


def _engine_connection(options: ConnectionOptions) -> Connection:
    if options.kind not in ENGINES:
        choices = ", ".join(sorted((*set(KINDS.values()), *(engine.name for engine in ALL_ENGINES))))
        raise HostUnreachable(
            options.host, options.address, f"unknown connection `{options.kind}`; choose from {choices}"
        )
    return EngineConnection(options)


def reason_for_system_ssh(options: ConnectionOptions) -> str | None:
    """Return why the options need the system's ssh, or None if they do not. ssh_config is not consulted here."""
    if options.ssh_executable not in STANDARD_SSH_PROGRAMS:
        return f"ssh_executable is {options.ssh_executable}"
    if options.pkcs11_provider:
        return "the built-in client does not support PKCS#11 providers"
    return None


def _is_dead(task: asyncio.Task[Connection]) -> bool:
    if not task.done():
        return False
    return task.cancelled() or task.exception() is not None or not task.result().alive


async def _close(task: asyncio.Task[Connection]) -> None:
    if not task.done():
        task.cancel()
        await asyncio.gather(task, return_exceptions=True)
    if not task.cancelled() and task.exception() is None:
        await task.result().close()
