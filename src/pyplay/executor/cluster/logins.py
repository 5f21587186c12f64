"""Let a worker log in over SSH with the controller's configuration, known hosts and keys. No private key travels."""

import base64
import copy
import shlex
import struct
from collections.abc import Awaitable, Callable, Sequence
from contextlib import suppress
from typing import Any

import asyncssh

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable, UntrustedHost
from pyplay.executor.cluster.calls import Shared
from pyplay.executor.cluster.zones import DEFAULT_ZONE, check_worker_can_log_in
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.login.host_key_texts import append_command
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.login.target import SshTarget
from pyplay.transport.connection.ssh.credentials import Credentials
from pyplay.transport.connection.ssh.failures import describe_key
from pyplay.transport.connection.ssh.host_keys import KnownKeys
from pyplay.transport.connection.ssh.keys import KeyStore, OfferedKeys
from pyplay.transport.connection.ssh.tickets import has_gssapi, may_have_tickets
from pyplay.transport.connection.ssh.transport import jump_host_options

_KEY_LISTS = ("trusted", "portless", "authorities", "revoked")
_USERAUTH_REQUEST = b"\x32"
_HOST_BOUND = b"publickey-hostbound-v00@openssh.com"


class ForwardedCredentials:
    """Implements `Credentials`: `ask` calls a method of the `LoginService`. With an `own_key`, only that is offered."""

    def __init__(self, ask: Callable[..., Awaitable[Any]], own_key: str) -> None:
        self._ask, self._own_key, self._own_keys = ask, own_key, KeyStore()
        # The answers that came with a target. Each is used once: a second attempt may follow a newly trusted key.
        self._known: dict[SshTarget, Any] = {}
        self._offers: dict[ConnectionOptions, Any] = {}

    async def target(self, options: ConnectionOptions) -> SshTarget:
        """See `Credentials`."""
        target, known, self._offers[options] = await self._ask("prepare", options, not self._own_key)
        target = replace(target, gssapi=False, control_path=None, forward_agent=False)
        self._known[target] = known
        return target

    async def known_keys(self, target: SshTarget) -> KnownKeys:
        """See `Credentials`."""
        lists, places = self._known.pop(target, None) or await self._ask("known_keys", target)
        return KnownKeys(**{name: list(map(asyncssh.import_public_key, lists[name])) for name in lists}, places=places)

    async def offer(self, target: SshTarget, options: ConnectionOptions) -> OfferedKeys:
        """See `Credentials`."""
        if self._own_key:
            own = replace(target, identities=(self._own_key,), certificates=(), agent=None, keychain=False)
            return await self._own_keys.offer(own, replace(options, private_key=None, passphrase=None))
        signers, tried, skipped = self._offers.pop(options, None) or await self._ask("offer", options)
        return OfferedKeys([_ForwardedKey(signer) for signer in signers], tried, skipped)

    async def decide_trust(self, options: ConnectionOptions, target: SshTarget, key: asyncssh.SSHKey) -> bool:
        """See `Credentials`."""
        return await self._ask("decide_trust", options, target, key.export_public_key())

    async def close(self) -> None:
        """See `Credentials`."""


class _ForwardedKey(asyncssh.SSHKeyPair):
    """The public half of a key pair. `signer` is the controller's `_Signer`."""

    def __init__(self, signer: Any) -> None:
        algorithm, sig_algorithms, public_data, self._has_cert = signer.public
        super().__init__(algorithm, algorithm, sig_algorithms, sig_algorithms, public_data, None)
        self._signer = signer

    @property
    def has_cert(self) -> bool:
        return self._has_cert

    async def sign_async(self, data: bytes) -> bytes:
        return await self._signer.sign.later(self.sig_algorithm, data)


class LoginService:
    """Answers the `ForwardedCredentials` of a worker that serves `zones`.

    `zone_of` returns the zone of a host, or None if the run has no such host.
    """

    def __init__(self, credentials: Credentials, zones: Sequence[str], zone_of: Callable[[str], str | None]) -> None:
        self._credentials, self._zones, self._zone_of = credentials, zones, zone_of
        self._jump_hosts: set[ConnectionOptions] = set()
        self._targets: dict[ConnectionOptions, SshTarget] = {}  # the logins that the worker may make

    async def prepare(self, options: ConnectionOptions, needs_keys: bool) -> tuple[Any, ...]:  # noqa: FBT001  # see `Relay.login`
        """Return the results of `target`, `known_keys` and `offer` together."""
        target = await self.target(options)
        return target, await self.known_keys(target), await self.offer(options) if needs_keys else None

    async def target(self, options: ConnectionOptions) -> SshTarget:
        """Permit a login, and return its parameters. Raises NeedsSsh if the controller must make it instead."""
        if options not in self._jump_hosts and (zone := self._zone_of(options.host)) not in self._zones:
            if zone in (None, DEFAULT_ZONE):
                raise NeedsSsh("it is in the controller's zone")
            reason = f"it is in the zone '{zone}', which the delegating host's worker lacks in its --queues"
            raise HostUnreachable(options.host, options.address, reason)
        target = await self._credentials.target(options)
        check_worker_can_log_in(options, target)
        if target.gssapi and has_gssapi() and may_have_tickets():
            raise NeedsSsh("it uses GSSAPIAuthentication")
        if target.jumps:
            self._jump_hosts.add(jump_host_options(options, target.jumps))
        self._targets[options] = target
        return target

    async def known_keys(self, target: SshTarget) -> tuple[dict[str, list[bytes]], dict[str, str]]:
        """Return the keys that the host may present, as text, and their places."""
        known = await self._credentials.known_keys(target)
        return {name: [key.export_public_key() for key in getattr(known, name)] for name in _KEY_LISTS}, known.places

    async def offer(self, options: ConnectionOptions) -> tuple[list[Shared], list[str], str]:
        """Return a signer for each key to offer in a permitted login, and the texts of `OfferedKeys`."""
        if (target := self._targets.get(options)) is None:
            raise HostUnreachable(options.host, options.address, "the controller signs only for the run's own hosts")
        offered, known = await self._credentials.offer(target, options), await self._credentials.known_keys(target)
        signers = [
            Shared(
                _Signer(pair, options.host, target, known),
                public=(pair.algorithm, pair.sig_algorithms, pair.public_data, pair.has_cert),
            )
            for pair in offered.keys
        ]
        return signers, offered.tried, offered.skipped

    async def decide_trust(self, options: ConnectionOptions, target: SshTarget, key: bytes) -> bool:
        """Return True to trust an unknown host key. Else raise HostUnreachable, with advice for the controller."""
        if await self._credentials.decide_trust(options, target, parsed := asyncssh.import_public_key(key)):
            return True
        name = target.key_name if target.key_port == 22 else f"[{target.key_name}]:{target.key_port}"
        line = f"{name} {parsed.get_algorithm()} {base64.b64encode(parsed.public_data).decode()}"
        command = append_command(f"echo {shlex.quote(line)}", target.known_hosts_file)
        reason = (
            f"the host key is not known ({describe_key(parsed)}, as the worker sees it). "
            f"If you trust it, run on the controller: {command}"
        )
        raise UntrustedHost(options.host, target.address, reason)


class _Signer:
    """Signs the requests of one login with one key."""

    def __init__(self, pair: asyncssh.SSHKeyPair, host: str, target: SshTarget, known: KnownKeys) -> None:
        self._pair, self._host, self._target, self._known = pair, host, target, known

    async def sign(self, algorithm: bytes, data: bytes) -> bytes:
        """Sign `data`. Raises HostUnreachable unless it is a request for this login."""
        if not self._is_for_this_login(data):
            reason = f"the controller signs only a request to log in to this host as {self._target.user}"
            raise HostUnreachable(self._host, self._target.address, reason)
        pair: Any = copy.copy(self._pair)
        pair.set_sig_algorithm(algorithm)
        return await pair.sign_async(data) if hasattr(pair, "sign_async") else pair.sign(data)

    def _is_for_this_login(self, data: bytes) -> bool:
        """Source: RFC 4252 §7, and OpenSSH's PROTOCOL §3.1 for a request that also names the host's key."""
        request = data[4 + int.from_bytes(data[:4]) :]  # after the session's id
        for method in (b"publickey", _HOST_BOUND):
            start = _USERAUTH_REQUEST + _strings(self._target.user.encode(), b"ssh-connection", method) + b"\x01"
            _, own_key, host_key = request.partition(_strings(self._pair.public_data))
            if request.startswith(start) and own_key:
                return self._is_host_key(host_key[4:]) if method == _HOST_BOUND else not host_key
        return False

    def _is_host_key(self, blob: bytes) -> bool:
        known = self._known
        if self._target.checking == "no" or any(key.public_data == blob for key in (*known.trusted, *known.portless)):
            return True
        with suppress(asyncssh.KeyImportError):
            kind = blob[4 : 4 + int.from_bytes(blob[:4])]
            certificate: Any = asyncssh.import_certificate(kind + b" " + base64.b64encode(blob))
            return certificate.signing_key in known.authorities
        return False


def _strings(*values: bytes) -> bytes:
    return b"".join(struct.pack(">I", len(value)) + value for value in values)
