"""What a login takes from the user's machine: the SSH configuration, the known hosts and the keys."""

import asyncio
from collections.abc import Awaitable, Callable
from typing import Protocol

import asyncssh

from pyplay.base.diagnostics.errors import HostUnreachable
from pyplay.transport.connection.login.config import SshConfig, SshConfigError, SshConfigs
from pyplay.transport.connection.login.host_key_texts import HostKeyQuestion
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.login.target import SshTarget, plan_login
from pyplay.transport.connection.login.texts import AskPassphrase
from pyplay.transport.connection.ssh.host_keys import KnownHosts, KnownKeys
from pyplay.transport.connection.ssh.keys import KeyStore, OfferedKeys
lazy from pyplay.transport.connection.base import ConnectionOptions


class Credentials(Protocol):
    """The answers that `SshTransport` needs for a login. A cluster's worker gets them from the controller."""

    async def target(self, options: ConnectionOptions) -> SshTarget:
        """Return the parameters of the login. Raises HostUnreachable, NeedsSsh."""
        ...

    async def known_keys(self, target: SshTarget) -> KnownKeys:
        """Return the keys that the host may present."""
        ...

    async def offer(self, target: SshTarget, options: ConnectionOptions) -> OfferedKeys:
        """Return the keys to offer to the host. Raises NeedsSsh."""
        ...

    async def decide_trust(self, options: ConnectionOptions, target: SshTarget, key: asyncssh.SSHKey) -> bool:
        """Return whether to trust an unknown host key, asking the user if needed. Save it if it is trusted."""
        ...

    async def close(self) -> None:
        """Close the agents."""
        ...


class LocalCredentials:
    """Reads this machine's files and agents. Implements `Credentials`."""

    def __init__(
        self,
        *,
        ask: Callable[[HostKeyQuestion], Awaitable[bool]] | None = None,
        ask_passphrase: AskPassphrase | None = None,
        config: Callable[[str | None], SshConfig] | None = None,
        warn: Callable[[str], None] = lambda _: None,
    ) -> None:
        self._ask_host_key, self._warn = ask, warn
        self._config = config or SshConfigs().get
        self._known_hosts_cache: dict[tuple[str, ...], KnownHosts] = {}
        self._keys = KeyStore(ask_passphrase)
        self._prompt_lock = asyncio.Lock()

    async def target(self, options: ConnectionOptions) -> SshTarget:
        """See `Credentials`."""
        try:
            plan = plan_login(options, self._config)
        except SshConfigError as error:
            raise HostUnreachable(options.host, options.address, str(error)) from error
        if plan.fallback_reason is not None:
            raise NeedsSsh(plan.fallback_reason)
        for warning in plan.warnings:
            self._warn(warning)
        return plan.target

    async def known_keys(self, target: SshTarget) -> KnownKeys:
        """See `Credentials`."""
        return self._known_hosts(target).lookup(target.key_name, target.key_port)

    async def offer(self, target: SshTarget, options: ConnectionOptions) -> OfferedKeys:
        """See `Credentials`."""
        return await self._keys.offer(target, options)

    async def decide_trust(self, options: ConnectionOptions, target: SshTarget, key: asyncssh.SSHKey) -> bool:
        """See `Credentials`."""
        known = self._known_hosts(target)
        async with self._prompt_lock:
            if key in known.lookup(target.key_name, target.key_port).trusted:
                return True
            if target.checking == "yes" or (target.checking == "ask" and self._ask_host_key is None):
                return False
            if target.checking == "ask" and self._ask_host_key is not None:
                fingerprint = key.get_fingerprint()
                question = HostKeyQuestion(options.host, target.address, target.port, key.get_algorithm(), fingerprint)
                if not await self._ask_host_key(question):
                    return False
            try:
                known.remember(
                    target.key_name, target.key_port, key, target.known_hosts_file, hashed=target.hash_known_hosts
                )
            except OSError:
                return True  # trusted for this run, as ssh does when it cannot write
            return True

    async def close(self) -> None:
        """See `Credentials`."""
        await self._keys.close()

    def _known_hosts(self, target: SshTarget) -> KnownHosts:
        known = self._known_hosts_cache.get(target.known_hosts)
        if known is None:
            known = self._known_hosts_cache[target.known_hosts] = KnownHosts(target.known_hosts)
        return known
