"""Log in to hosts with asyncssh, the built-in SSH client.

Each worker has one `SshTransport`, which `connection.open` creates. If a host needs a feature that asyncssh lacks, the
login raises NeedsSsh, and the caller falls back to the system's ssh.
"""

import asyncio
import logging
import random
import shlex
from collections.abc import Callable
from contextlib import nullcontext
from functools import partial
from typing import IO, Any

import asyncssh

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import HostUnreachable, NoAnswer, UntrustedHost
from pyplay.base.source.paths import is_socket
from pyplay.transport.connection.base import ConnectionOptions
from pyplay.transport.connection.login.config import SshConfigError
from pyplay.transport.connection.login.host_key_texts import changed_key_message, unknown_key_message
from pyplay.transport.connection.login.queues import DroppedBeforeBanner, LoginQueues, first_hop
from pyplay.transport.connection.login.table import NeedsSsh
from pyplay.transport.connection.login.target import Jump, SshTarget, collect_arguments
from pyplay.transport.connection.login.texts import TOO_MANY_FAILURES
from pyplay.transport.connection.ssh import internals
from pyplay.transport.connection.ssh.acks import acknowledge_at_once
from pyplay.transport.connection.ssh.algorithms import fit_algorithms, list_algorithms, quick_key_exchanges
from pyplay.transport.connection.ssh.coalesce import CoalescingTransport
from pyplay.transport.connection.ssh.connection import SshConnection
from pyplay.transport.connection.ssh.credentials import Credentials, LocalCredentials
from pyplay.transport.connection.ssh.failures import describe_key, explain_login, known_key_location, timeout_message
from pyplay.transport.connection.ssh.host_keys import KnownKeys, is_small
from pyplay.transport.connection.ssh.jumps import MAX_HOSTS_PER_JUMP, JumpPool, JumpSlot
from pyplay.transport.connection.ssh.keys import OfferedKeys
from pyplay.transport.connection.ssh.proxy_command import ProxyCommands, closed_error, error_file, missing_program
from pyplay.transport.connection.ssh.tcp import connect_socket
from pyplay.transport.connection.ssh.tickets import has_gssapi, may_have_tickets
from pyplay.transport.connection.ssh.time_limits import LOGIN_TIMEOUT, SlowLogin, await_login
lazy from pyplay.transport.connection.login_trace import LoginTrace

LOGIN_EXPIRED_MESSAGE = "Login timeout expired"
"""asyncssh's message when its `login_timeout` expires."""
NO_COMMON_ALGORITHM = "No matching "
"""The start of asyncssh's message when the two sides have no algorithm in common."""
_ALGORITHM_KEYWORDS = {"key exchange": "KexAlgorithms", "encryption": "Ciphers", "MAC": "MACs"}

# Prefer the cheapest widely offered algorithms; all others that asyncssh supports follow.
KEX = "^curve25519-sha256,curve25519-sha256@libssh.org,ecdh-sha2-nistp256"
CIPHERS = "^aes128-gcm@openssh.com,aes256-gcm@openssh.com,chacha20-poly1305@openssh.com,aes128-ctr"


class SshTransport:
    """Opens SSH connections. All of them share the configuration, known hosts, keys, agents and jump hosts."""

    def __init__(
        self,
        credentials: Credentials | None = None,
        *,
        trace: LoginTrace | None = None,
        login_timeout: float = LOGIN_TIMEOUT,
        login_queues: LoginQueues | None = None,
        hosts_per_jump: int = MAX_HOSTS_PER_JUMP,
    ) -> None:
        self._login_timeout = login_timeout
        self._credentials, self._trace = credentials or LocalCredentials(), trace
        self._proxies = ProxyCommands()
        self._jumps = JumpPool(self._login, hosts_per_jump)
        self._login_queues = login_queues or LoginQueues()
        # Failures are reported through exceptions; asyncssh's log would only duplicate them.
        logging.getLogger("asyncssh").setLevel(logging.DEBUG if trace else logging.CRITICAL)
        if trace:
            asyncssh.set_debug_level(2 if trace.protocol else 1)  # level 3 would log passwords
            logging.getLogger("asyncssh").addHandler(trace)
            logging.getLogger("asyncssh").propagate = False

    async def connect(self, options: ConnectionOptions) -> SshConnection:
        """Log in. Raises HostUnreachable, with a suggested fix if one is known, and NeedsSsh."""
        target = await self._credentials.target(options)
        first, again = await self._login(options, target), partial(self._login_again, options)
        return SshConnection(options, first, again, checks_keys=target.checks_keys, patience=target.patience)

    async def close(self) -> None:
        """Close jump hosts and agents."""
        if self._trace:
            logging.getLogger("asyncssh").removeHandler(self._trace)
        self._jumps.close()
        await self._credentials.close()
        await self._proxies.close()

    # -- logging in -------------------------------------------------------------------------------------------------

    async def _login(self, options: ConnectionOptions, known: SshTarget | None = None) -> asyncssh.SSHClientConnection:
        target = known or await self._credentials.target(options)
        account = replace(target, name=""), options.private_key, options.password is None
        login = partial(self._login_with_retries, options, target)
        return await self._login_queues.unless_ssh_is_needed(account, login, target.connect_timeout)

    async def _login_with_retries(self, options: ConnectionOptions, target: SshTarget) -> asyncssh.SSHClientConnection:
        server = first_hop(target, shares_jumps=True)
        attempts = max(1, target.attempts, options.retries + 1)
        for attempt in range(attempts):
            try:
                with self._trace.login(options, target) if self._trace else nullcontext():
                    return await self._login_queues.enter(
                        server, lambda: self._attempt(options, target), target.connect_timeout
                    )
            except HostUnreachable as error:
                _fall_back_if_ssh_may_work(error, target)
                if attempt + 1 == attempts or not _is_transient(error.__cause__):
                    raise
            await asyncio.sleep(min(2**attempt, 30) * random.uniform(0.5, 1))  # noqa: S311  # jitter, not cryptography
        raise AssertionError

    async def _login_again(self, options: ConnectionOptions) -> asyncssh.SSHClientConnection:
        """Open an additional connection to a host that is already connected. Raises HostUnreachable.

        NeedsSsh is converted to HostUnreachable, because it is too late to fall back to the system's ssh.
        """
        try:
            return await self._login(options)
        except NeedsSsh as need:
            raise HostUnreachable(options.host, options.address, need.reason) from need

    async def _attempt(self, options: ConnectionOptions, target: SshTarget) -> asyncssh.SSHClientConnection:
        """Log in once, prompting for an unknown host key if the run is interactive."""
        try:
            return await self._handshake(options, target)
        except _UnknownKey as unknown:
            if not await self._credentials.decide_trust(options, target, unknown.key):
                raise UntrustedHost(
                    options.host, target.address, unknown_key_message(target, describe_key(unknown.key))
                ) from None
        return await self._handshake(options, target)

    async def _handshake(self, options: ConnectionOptions, target: SshTarget) -> asyncssh.SSHClientConnection:
        """Connect and authenticate once. Raises _UnknownKey, HostUnreachable, NeedsSsh."""
        known = await self._credentials.known_keys(target)
        if known.authorities and target.ca_algorithms:
            raise NeedsSsh(
                f"CASignatureAlgorithms {target.ca_algorithms}: asyncssh does not check a certificate's signature "
                "algorithm"
            )
        known.drop_small(target.rsa_size)
        offered = await self._credentials.offer(target, options)
        if self._trace:
            self._trace.step(
                options, f"Known keys of the host: {', '.join(map(describe_key, known.trusted)) or 'none'}"
            )
            self._trace.step(options, f"Keys to offer: {', '.join(offered.tried) or 'none'}")
        jump_slot = await self._acquire_jump_slot(options, target)
        clients: list[_Client] = []

        def client_factory() -> _Client:
            clients.append(_Client(known, target, jump_slot))
            return clients[-1]

        with (
            jump_slot.release_on_error() if jump_slot else nullcontext(),
            error_file(target.proxy_command) as proxy_errors,
        ):
            try:
                login = self._open(options, target, known, offered, jump_slot, client_factory, proxy_errors)
                try:
                    connection = await await_login(
                        login, lambda: any(client.keys_exchanged for client in clients), target.connect_timeout
                    )
                    connection.set_extra_info(offered_keys=offered.keys)
                    return connection
                finally:
                    if clients and clients[-1].new_key is not None:  # this adds it to the known hosts
                        await self._credentials.decide_trust(options, target, clients[-1].new_key)
            except (OSError, asyncssh.Error, ValueError, EOFError) as error:
                client = clients[-1] if clients else None
                cause: Exception = error
                if client and client.disconnect_reason.startswith(NO_COMMON_ALGORITHM):
                    # The server may disconnect first, and `error` then does not mention the algorithms.
                    cause = asyncssh.KeyExchangeFailed(client.disconnect_reason)
                elif client and not client.has_banner and _was_closed_by_peer(error):
                    cause = (closed_error(proxy_errors) or error) if target.proxy_command else DroppedBeforeBanner()
                elif client and isinstance(error, TimeoutError):
                    cause = SlowLogin(timeout_message(target))
                elif client and client.keys_exchanged and str(error) == LOGIN_EXPIRED_MESSAGE:
                    cause = SlowLogin(f"port {target.port}: the login did not finish within {self._login_timeout:g} s")
                elif _is_rejection_of_only_key(error, offered):
                    cause = asyncssh.PermissionDenied(str(error))
                raise _login_error(cause, client, target, offered, options) from cause

    async def _open(  # noqa: PLR0917  # split from `_handshake` only because of its length
        self,
        options: ConnectionOptions,
        target: SshTarget,
        known: KnownKeys,
        offered: OfferedKeys,
        jump_slot: JumpSlot | None,
        client_factory: Callable[[], _Client],
        proxy_errors: IO[bytes] | None,
    ) -> asyncssh.SSHClientConnection:
        # These may raise NeedsSsh, so they come before the socket is opened.
        extra_options: dict[str, Any] = {
            "server_host_key_algs": _host_key_algorithms(target, known),
            "kex_algs": quick_key_exchanges(
                list_algorithms("KexAlgorithms", target.kex) or list_algorithms("KexAlgorithms", KEX)
            ),
            "encryption_algs": list_algorithms("Ciphers", target.ciphers) or list_algorithms("Ciphers", CIPHERS),
            "mac_algs": list_algorithms("MACs", target.macs),
            "signature_algs": list_algorithms("PubkeyAcceptedAlgorithms", target.signatures),
        }
        if jump_slot is not None:
            extra_options["tunnel"] = jump_slot.connection
        elif target.proxy_command:
            program = missing_program(target.proxy_command)
            if program:
                reason = (
                    f"the ProxyCommand program `{program}` was not found on the controller; install it, or add its "
                    "directory to PATH"
                )
                raise HostUnreachable(options.host, target.address, reason)
            extra_options["sock"] = self._proxies.start(target.proxy_command, proxy_errors)
        else:
            extra_options["sock"] = await connect_socket(target)
        if target.forward_agent and target.agent:
            extra_options["agent_forwarding"] = target.agent
        extra_options |= _rekey_options(target.rekey)
        return await asyncssh.connect(
            target.address,
            target.port,
            config=None,
            client_factory=client_factory,
            username=target.user,
            password=options.password,
            client_keys=offered.keys or None,
            agent_path=None,
            # Only revoked keys are passed. If asyncssh were given the trusted keys, it would negotiate only their
            # types. A changed key of another type could then not be reported. `_Client` checks the key instead.
            known_hosts=((), (), known.revoked),
            compression_algs=["zlib@openssh.com", "none"] if target.compression else ["none"],
            preferred_auth=target.preferred or (),
            public_key_auth=target.public_key,
            password_auth=target.password,
            kbdint_auth=target.keyboard,
            host_based_auth=False,
            gss_kex=False,
            gss_auth=target.gssapi,
            gss_delegate_creds=target.gssapi_delegate,
            x509_trusted_certs=None,
            connect_timeout=None,
            login_timeout=self._login_timeout,
            keepalive_interval=target.keepalive,
            keepalive_count_max=target.keepalive_count,
            tcp_keepalive=target.tcp_keepalive,
            env=dict(target.environment) or None,
            **extra_options,
        )

    # -- shared state -----------------------------------------------------------------------------------------------

    async def _acquire_jump_slot(self, options: ConnectionOptions, target: SshTarget) -> JumpSlot | None:
        """Return a slot on the connection to the last jump host, shared by all hosts with the same route."""
        if not target.jumps:
            return None
        try:
            return await self._jumps.acquire(jump_host_options(options, target.jumps))
        except HostUnreachable as error:
            kind = NoAnswer if isinstance(error, NoAnswer) else HostUnreachable  # its sshd may be restarting
            raise kind(options.host, target.address, f"jump host {error.address}: {error.reason}") from error


class _UnknownKey(Exception):  # noqa: N818  # leads to a prompt, and is not an error yet
    """The host presented an unknown key."""

    def __init__(self, key: asyncssh.SSHKey) -> None:
        self.key = key
        super().__init__("unknown host key")


class _Client(asyncssh.SSHClient):
    """Checks the host's key or certificate, and records why a key was rejected."""

    def __init__(self, known: KnownKeys, target: SshTarget, jump_slot: JumpSlot | None) -> None:
        self._known, self._target, self._jump_slot = known, target, jump_slot
        self.key_error: Exception | None = None
        self.new_key: asyncssh.SSHKey | None = None  # an unknown key that the options accept
        self.disconnect_reason = ""  # the reason that our side sent when it disconnected
        self._connection: asyncssh.SSHClientConnection | None = None

    @property
    def has_banner(self) -> bool:
        """Whether the server has sent its version banner."""
        return self._connection is not None and bool(self._connection.get_extra_info("server_version"))

    @property
    def keys_exchanged(self) -> bool:
        """Whether the key exchange is complete."""
        return self._connection is not None and bool(self._connection.get_extra_info("send_cipher"))

    @property
    def ssh_may_accept_host(self) -> bool:
        """Whether ssh may accept a host whose certificate was rejected.

        ssh compares the principals with the HostKeyAlias, and treats a certificate that fails as a plain key.
        """
        known, target = self._known, self._target
        accepts_plain_key = bool(known.trusted or known.portless) or target.checking in ("no", "accept-new")
        has_alias = target.key_name != target.address
        return self.key_error is None and bool(known.authorities) and (accepts_plain_key or has_alias)

    def connection_made(self, conn: asyncssh.SSHClientConnection) -> None:
        """Patch the connection to combine writes and to record our disconnect reason, since asyncssh has no hooks."""
        self._connection = conn
        conn.set_extra_info(server_version="", send_cipher="")  # otherwise asyncssh returns the jump host's values
        transport: Any = getattr(conn, internals.TRANSPORT, None)
        if isinstance(transport, asyncio.Transport):
            acknowledge_at_once(conn)
            setattr(conn, internals.TRANSPORT, CoalescingTransport(transport))
        send: Any = getattr(conn, internals.SEND_DISCONNECT, None)

        def hang_up(code: int, reason: str, lang: str) -> None:
            self.disconnect_reason = reason
            send(code, reason, lang)

        if send is not None:
            setattr(conn, internals.SEND_DISCONNECT, hang_up)

    def validate_host_public_key(
        self,
        host: str,  # noqa: ARG002  # the protocol's argument
        addr: str,  # noqa: ARG002  # the protocol's argument
        port: int,  # noqa: ARG002  # the protocol's argument
        key: asyncssh.SSHKey,
    ) -> bool:  # asyncssh's names
        """Whether to accept this key."""
        if key in self._known.trusted:
            return True
        if not self._known.trusted:
            if key in self._known.portless:
                return True
            # Disconnecting to ask costs a penalty, so it is done only if there is something to decide.
            if self._target.checking in ("no", "accept-new") and not is_small(key, self._target.rsa_size):
                self.new_key = key
                return True
            self.key_error = _UnknownKey(key)
            return False
        if self._target.checking == "no":
            return True
        self.key_error = SshConfigError(
            changed_key_message(self._target, known_key_location(self._known, key), describe_key(key))
        )
        return False

    def validate_host_ca_key(self, host: str, addr: str, port: int, key: asyncssh.SSHKey) -> bool:  # noqa: ARG002  # asyncssh's names
        """Whether to accept a host certificate that this key has signed."""
        return key in self._known.authorities

    def connection_lost(self, exc: Exception | None) -> None:  # noqa: ARG002  # asyncssh's names
        """Release the jump host slot. The reason is reported by the exception that connect raises."""
        if self._jump_slot is not None:
            self._jump_slot.release()


def _login_error(
    error: Exception, client: _Client | None, target: SshTarget, offered: OfferedKeys, options: ConnectionOptions
) -> Exception:
    """Return the exception to raise for a login that failed with `error`.

    `client` is None if the TCP connection was never made.
    """
    if client and isinstance(client.key_error, _UnknownKey):
        return client.key_error
    if isinstance(error, asyncssh.PermissionDenied) and (unused := offered.unused_identity()):
        return NeedsSsh(unused)
    if isinstance(error, asyncssh.HostKeyNotVerifiable) and client and client.ssh_may_accept_host:
        return NeedsSsh(f"the built-in client cannot accept the host's certificate: {error.reason}")
    if client and client.key_error:
        return UntrustedHost(options.host, target.address, str(client.key_error))
    has_answered = client is not None and (client.keys_exchanged or isinstance(error, PermissionError))
    kind = HostUnreachable if has_answered else NoAnswer
    return kind(options.host, target.address, explain_login(error, target, offered, options))


def _is_transient(error: BaseException | None) -> bool:
    """Whether another attempt may succeed. A refused login is not repeated, because servers ban clients for that."""
    if isinstance(error, asyncssh.DisconnectError):
        is_refusal = isinstance(error, (asyncssh.PermissionDenied, asyncssh.HostKeyNotVerifiable))
        return not is_refusal and TOO_MANY_FAILURES not in error.reason
    return isinstance(error, OSError) and not isinstance(error, PermissionError)


def _is_rejection_of_only_key(error: Exception, offered: OfferedKeys) -> bool:
    """Whether the server disconnected with "too many failures" after our only key, and so rejected it."""
    return len(offered.keys) == 1 and isinstance(error, asyncssh.DisconnectError) and TOO_MANY_FAILURES in error.reason


def _was_closed_by_peer(error: BaseException) -> bool:
    """Whether the peer closed the connection, as opposed to not answering."""
    return isinstance(error, ConnectionError) or (
        isinstance(error, asyncssh.ConnectionLost) and str(error) not in ("", LOGIN_EXPIRED_MESSAGE)
    )


def _host_key_algorithms(target: SshTarget, known: KnownKeys) -> Any:
    """Return the host key algorithms: the host's known key types first, then others, so that a changed key is seen."""
    configured = fit_algorithms("HostKeyAlgorithms", target.host_key_algorithms)
    if configured:
        return configured
    known_types = [name.decode() for key in known.trusted or known.portless for name in key.sig_algorithms]
    certificates = internals.algorithms("certificates", default=True) if known.authorities else []
    return list(dict.fromkeys([*certificates, *known_types, *internals.algorithms("keys", default=True)]))


def jump_host_options(options: ConnectionOptions, jumps: tuple[Jump, ...]) -> ConnectionOptions:
    """Return the options for connecting to the last of `jumps`, through the earlier ones.

    As in ssh, the target host's arguments do not apply to a jump host, except for the `-F` file. So the result is equal
    for all hosts with the same route, which lets them share the connection.
    """
    last, file = jumps[-1], collect_arguments(options).config_file
    before = ",".join(_jump_text(jump) for jump in jumps[:-1])
    arguments = [*(["-F", shlex.quote(file)] if file else []), *(["-J", before] if before else [])]
    return ConnectionOptions(
        host=last.address,
        address=last.address,
        port=last.port,
        user=last.user,
        timeout=options.timeout,
        ssh_common_args=" ".join(arguments),
    )


def _jump_text(jump: Jump) -> str:
    address = f"[{jump.address}]" if ":" in jump.address else jump.address
    return f"{jump.user + '@' if jump.user else ''}{address}{f':{jump.port}' if jump.port else ''}"


def _rekey_options(limit: str | None) -> dict[str, Any]:
    """Read RekeyLimit: an amount of data and a time, each of which may be `default` or `none`."""
    size, seconds = [*(limit or "").split(), "none", "none"][:2]
    limits = {} if size.lower() in ("default", "none") else {"rekey_bytes": size}
    return limits if seconds.lower() in ("default", "none") else {**limits, "rekey_seconds": seconds}


def _fall_back_if_ssh_may_work(error: HostUnreachable, target: SshTarget) -> None:
    """Raise NeedsSsh if the system's ssh may be able to log in although asyncssh could not."""
    cause = error.__cause__
    if isinstance(cause, asyncssh.KeyExchangeFailed) and cause.reason.startswith(NO_COMMON_ALGORITHM):
        kind, _, offer = cause.reason.removeprefix(NO_COMMON_ALGORITHM).partition(" algorithm")
        offer = offer.rpartition("received ")[2]
        keyword = _ALGORITHM_KEYWORDS.get(kind.strip(), "HostKeyAlgorithms")
        raise NeedsSsh(
            f"asyncssh supports none of the {kind.strip()} algorithms that the host offers: {offer}; if they are old "
            f"ones, allow one with ansible_ssh_common_args: -o {keyword}=+NAME"
        ) from error
    if not isinstance(cause, asyncssh.PermissionDenied):
        return
    if target.gssapi and not has_gssapi() and may_have_tickets():
        raise NeedsSsh(f"{error.reason}; GSSAPIAuthentication is on, but python-gssapi is not installed") from error
    if target.control_path and is_socket(target.control_path):
        raise NeedsSsh(f"{error.reason}; there is an open connection at {target.control_path}") from error
