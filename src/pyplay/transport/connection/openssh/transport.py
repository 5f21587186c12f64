"""Reach a host through the system's ssh, with one ssh process and login per program.

This is used if the built-in client (asyncssh) cannot reach a host, or if the user selects the `openssh` connection. ssh
itself handles arguments, files, keys, agents and known hosts. The module `askpass` answers ssh's prompts, and the
module `failures` interprets its errors.
"""

import asyncio
import os
import random
import shutil
import tempfile
from collections.abc import Awaitable, Callable, Sequence
from functools import partial
from itertools import count
from pathlib import Path

from pyplay.base.diagnostics.errors import HostUnreachable, NoAnswer
from pyplay.base.source.paths import is_socket
from pyplay.transport.connection.base import SUBSYSTEM, ConnectionOptions
from pyplay.transport.connection.local import LocalProcess
from pyplay.transport.connection.login.config import SshConfig, SshConfigError
from pyplay.transport.connection.login.host_key_texts import HostKeyQuestion
from pyplay.transport.connection.login.queues import DroppedBeforeBanner, LoginQueues, first_hop
from pyplay.transport.connection.login.table import SSH_KEYWORDS
from pyplay.transport.connection.login.target import LoginPlan, plan_login
from pyplay.transport.connection.login.texts import PASSPHRASE_ATTEMPTS, AskPassphrase
from pyplay.transport.connection.openssh.askpass import Askpass, PromptAnswerer, write_program
from pyplay.transport.connection.openssh.failures import (
    SHOWN_LINES,
    SSH_ERROR_STATUS,
    LoginFailure,
    explain_exit,
    relevant_lines,
)
from pyplay.transport.connection.openssh.log import SshLog
from pyplay.transport.connection.openssh.process import OpensshProcess, spawn
from pyplay.transport.connection.peer import HostKey
from pyplay.transport.connection.shells import command_line
from pyplay.transport.connection.stream import MAX_STARTUP_OUTPUT
lazy from pyplay.transport.connection.login_trace import LoginTrace

MAX_CONCURRENT_LOGINS = 20  # per worker
LOGIN_TIMEOUT = 60.0  # seconds, in addition to the connect timeout
MAX_DIRECTORY_LENGTH = 60  # a socket path is limited to 104 bytes on macOS and the BSDs


_INSTALL_HINT = "install the OpenSSH client, or set ansible_ssh_executable"
# Always set, so that no master process stays behind. An existing master is still used.
_FORCED_OPTIONS = ("ControlMaster=no", "ControlPersist=no", "EscapeChar=none")
# Each override is added only if the user's arguments or files use its keyword, because older releases of ssh reject
# these keywords.
_OVERRIDES = {
    "remotecommand": "RemoteCommand=none",
    "sessiontype": "SessionType=default",
    "stdinnull": "StdinNull=no",
    "forkafterauthentication": "ForkAfterAuthentication=no",
    "batchmode": "BatchMode=no",
}


class OpensshTransport:
    """Creates the ssh connections of one worker.

    It owns a private directory for the askpass program and for each login's socket and log.
    """

    def __init__(
        self,
        config: Callable[[str | None], SshConfig],
        *,
        ask: Callable[[HostKeyQuestion], Awaitable[bool]] | None = None,
        ask_passphrase: AskPassphrase | None = None,
        warn: Callable[[str], None] = lambda _: None,
        trace: LoginTrace | None = None,
        login_queues: LoginQueues | None = None,
    ) -> None:
        self._config, self._warn = config, warn
        self.ask, self.ask_passphrase = ask, ask_passphrase
        self.trace = trace
        self.slots = asyncio.Semaphore(MAX_CONCURRENT_LOGINS)
        self.login_queues = login_queues or LoginQueues()
        self._directory: Path | None = None
        self._numbers = count(1)

    def connect(self, options: ConnectionOptions, fallback_reason: str = "") -> OpensshConnection:
        """Return a connection without starting anything. `fallback_reason` explains in messages why ssh is used.

        Raises HostUnreachable if ssh is not installed or the options are unsupported.
        """
        if options.private_key:
            reason = "ansible_private_key cannot be passed to ssh: use ansible_private_key_file or an agent"
            raise HostUnreachable(
                options.host, options.address, f"{reason} ({fallback_reason})" if fallback_reason else reason
            )
        if shutil.which(options.ssh_executable) is None:
            needed = f" (it is needed: {fallback_reason})" if fallback_reason else ""
            reason = f"the program `{options.ssh_executable}` was not found on the controller{needed}; {_INSTALL_HINT}"
            raise HostUnreachable(options.host, options.address, reason)
        try:
            plan = plan_login(options, self._config)
        except SshConfigError as error:
            raise HostUnreachable(options.host, options.address, str(error)) from error
        for warning in plan.warnings:
            self._warn(warning)
        return OpensshConnection(options, plan, self, fallback_reason)

    def new_path(self, kind: str) -> Path:
        """Return a new path in the private directory."""
        return self.directory() / f"{next(self._numbers)}.{kind}"

    def directory(self) -> Path:
        """Return the private directory, creating it on first use."""
        if self._directory is None:
            default = tempfile.gettempdir()
            parent = default if len(os.fsencode(default)) <= MAX_DIRECTORY_LENGTH else "/tmp"  # noqa: S108  # mkdtemp makes it private
            self._directory = Path(tempfile.mkdtemp(prefix="pyplay-ssh-", dir=parent))
            write_program(self._directory)
        return self._directory

    def close(self) -> None:
        """Remove the directory."""
        if self._directory is not None:
            shutil.rmtree(self._directory, ignore_errors=True)
            self._directory = None


class OpensshConnection:
    """Starts programs on one host, each through its own ssh process."""

    def __init__(
        self, options: ConnectionOptions, plan: LoginPlan, transport: OpensshTransport, fallback_reason: str
    ) -> None:
        self._options, self._plan, self._transport, self._fallback_reason = options, plan, transport, fallback_reason
        self.patience = plan.target.patience
        self._running: set[OpensshProcess] = set()
        self._fingerprints: set[str] = set()  # the host keys that the logs of all logins name
        self._has_terminals: bool | None = None
        self._closed = False

    @property
    def host_key(self) -> HostKey | None:
        """The host key of all logins so far. None if they differ, or if ssh has reused a control master."""
        if len(self._fingerprints) != 1:
            return None
        return HostKey(min(self._fingerprints), self._plan.target.checks_keys)

    @property
    def alive(self) -> bool:
        """Whether the connection is open. There is nothing else to check, since each program starts separately."""
        return not self._closed

    async def start(self, argv: Sequence[str], *, pty: bool = False) -> OpensshProcess:
        """Log in and start `argv`, quoted for the login shell. Raises HostUnreachable."""
        if self._closed:
            raise self._unreachable("the connection was closed")
        if not argv or argv[0] == SUBSYSTEM:
            return await self._start("".join(argv), pty=pty)
        return await self._start(
            command_line(argv, self._options.shell_type), pty=pty and await self._grants_terminal()
        )

    async def _grants_terminal(self) -> bool:
        """Whether the server gives terminals. If it does not, ssh exits, and the command may have started."""
        if self._has_terminals is None:
            process = await self._start("exit", pty=True)
            try:
                async with asyncio.timeout(LOGIN_TIMEOUT):
                    while await process.read(65536):
                        pass
                self._has_terminals = True
            except TimeoutError:
                self._has_terminals = True
            except HostUnreachable as error:
                if "PTY allocation" not in error.reason:
                    raise
                self._has_terminals = False
            finally:
                process.close()
        return self._has_terminals

    async def _start(self, command: str, *, pty: bool) -> OpensshProcess:
        for attempt in range(self._options.retries + 1):
            outcome = await self._transport.login_queues.enter(
                first_hop(self._plan.target, shares_jumps=False),
                partial(self._log_in, command, pty=pty),
                self._plan.target.connect_timeout,
            )
            if isinstance(outcome, OpensshProcess):
                self._running = {process for process in self._running if not process.ended}
                self._running.add(outcome)
                return outcome
            if not outcome.transient or attempt == self._options.retries:
                raise self._unreachable(outcome.reason, outcome.kind)
            await asyncio.sleep(min(2**attempt, 30) * random.uniform(0.5, 1))  # noqa: S311  # jitter, not cryptography
        raise AssertionError

    async def _log_in(self, command: str, *, pty: bool) -> OpensshProcess | LoginFailure:
        """Try to log in once, and return the running program or the reason for the failure.

        If the first hop may have dropped the connection because it is busy, this raises HostUnreachable instead. The
        login queue decides by its cause whether to retry.
        """
        async with self._transport.slots:
            login = _Login(self._options, self._plan, self._transport, self._lost)
            outcome = await login.run(command, self._fingerprints, pty=pty)
        target = self._plan.target
        if not isinstance(outcome, LoginFailure):
            return outcome
        if target.jumps or target.proxy_command:
            if cause := outcome.on_route:
                kind = NoAnswer if isinstance(cause, DroppedBeforeBanner) else HostUnreachable
                raise self._unreachable(f"jump host: {cause}", kind) from cause
        elif outcome.before_banner:
            cause = DroppedBeforeBanner()
            raise self._unreachable(f"port {target.port}: {cause}", NoAnswer) from cause
        return outcome

    @property
    def has_high_latency(self) -> bool:
        """True, because ssh does not report the latency."""
        return True

    async def close(self) -> None:
        """Close the streams of all started programs, and wait briefly for their ssh processes to exit."""
        self._closed = True
        running, self._running = self._running, set()
        for process in running:
            process.close()
        await asyncio.gather(*(process.reap() for process in running))

    def _lost(self, lines: Sequence[str]) -> HostUnreachable:
        return self._unreachable(f"the connection was lost: {'; '.join(lines[-SHOWN_LINES:])}")

    def _unreachable(self, reason: str, kind: type[HostUnreachable] = HostUnreachable) -> HostUnreachable:
        because = f" (through ssh, since {self._fallback_reason})" if self._fallback_reason else ""
        return kind(self._options.host, self._plan.target.address, reason + because)


class _Login:
    """One ssh process, from its start until it has logged in or failed."""

    def __init__(
        self,
        options: ConnectionOptions,
        plan: LoginPlan,
        transport: OpensshTransport,
        lost: Callable[[Sequence[str]], HostUnreachable],
    ) -> None:
        self._options, self._plan, self._transport, self._lost = options, plan, transport, lost
        self._answers = PromptAnswerer(options, plan.target, transport.ask, transport.ask_passphrase)
        self._early_errors = b""

    async def run(self, command: str, fingerprints: set[str], *, pty: bool) -> OpensshProcess | LoginFailure:
        """Start ssh. Return the running program once ssh has logged in, or else the reason for the failure."""
        trace = self._transport.trace
        level = "DEBUG3" if trace and trace.protocol else "DEBUG1"  # DEBUG1 names the host key
        show = partial(trace.openssh_record, self._options) if trace else None
        log = SshLog(self._transport.new_path("log"), fingerprints, show)
        askpass = Askpass(self._transport.new_path("ask"), self._answers)
        await log.open()
        await askpass.open()
        try:
            can_prompt = self._answers.ask_passphrase is not None
            argv = ssh_command(
                self._options, self._plan, log.path, command, pty=pty, can_prompt=can_prompt, level=level
            )
            environment = askpass.environment(self._transport.directory() / "askpass")
            local = await spawn(argv, environment, pty=pty)
            return await self._wait_for_login(local, log)
        finally:
            await askpass.close()

    async def _wait_for_login(self, local: LocalProcess, log: SshLog) -> OpensshProcess | LoginFailure:
        """Wait until ssh says that it has logged in, until the program produces output, or until ssh ends."""
        if self._has_control_master():
            log.authenticated.set()  # ssh reuses an open connection, so it reports no login
        first = asyncio.ensure_future(local.read(65536))
        stderr_task = asyncio.ensure_future(self._collect_stderr(local))
        ended, authenticated = asyncio.ensure_future(local.wait()), asyncio.ensure_future(log.authenticated.wait())
        limit = self._plan.target.connect_timeout * max(1, self._plan.target.attempts) + LOGIN_TIMEOUT
        try:
            async with asyncio.timeout(limit):
                await asyncio.wait({first, ended, authenticated}, return_when=asyncio.FIRST_COMPLETED)
                if not authenticated.done() and not (first.done() and first.result()):
                    await ended
                    await log.drain()
        except TimeoutError:
            return await self._fail_timed_out(local, log, first, limit)
        except BaseException:
            await _abort_login(local, log, first)
            raise
        finally:
            for task in (stderr_task, ended, authenticated):
                task.cancel()
            await asyncio.gather(stderr_task, return_exceptions=True)
        if log.authenticated.is_set() or not ended.done() or ended.result() != SSH_ERROR_STATUS:
            return OpensshProcess(local, log, first, self._early_errors, self._lost)
        await _abort_login(local, log, first)
        return explain_exit(self._lines(log), SSH_ERROR_STATUS, self._answers)

    async def _fail_timed_out(
        self, local: LocalProcess, log: SshLog, first: asyncio.Future[bytes], limit: float
    ) -> LoginFailure:
        await _abort_login(local, log, first)
        last = "; ".join(relevant_lines(self._lines(log))[-SHOWN_LINES:])
        return LoginFailure(f"the login did not finish within {limit:g} s" + (f"; last output: {last}" if last else ""))

    async def _collect_stderr(self, local: LocalProcess) -> None:
        while len(self._early_errors) < MAX_STARTUP_OUTPUT and (data := await local.read_error(65536)):
            self._early_errors += data  # later output is left for the program's reader

    def _lines(self, log: SshLog) -> list[str]:
        return [*log.lines, *self._early_errors.decode("utf-8", "replace").splitlines()]

    def _has_control_master(self) -> bool:
        path = self._plan.target.control_path
        return path is not None and is_socket(path)


async def _abort_login(local: LocalProcess, log: SshLog, first: asyncio.Future[bytes]) -> None:
    first.cancel()
    local.close()
    await local.reap()
    await log.close()


def ssh_command(
    options: ConnectionOptions,
    plan: LoginPlan,
    log: Path,
    command: str,
    *,
    pty: bool,
    can_prompt: bool = False,
    level: str = "DEBUG1",
) -> list[str]:
    """Return the argv that runs the shell line `command` on the host.

    ssh uses the first value that it finds for a keyword, so our options override the user's arguments and files.

    Source: ssh(1).

    ssh writes its own messages to `log` at the LogLevel `level`. The caller needs them to distinguish a failure of ssh
    from a command that exits with 255. `can_prompt` is whether the user can be prompted for passphrases.
    """
    settings = [
        f"LogLevel={level}",
        *_FORCED_OPTIONS,
        *_prompt_options(options, can_prompt=can_prompt),
        f"RequestTTY={'force' if pty else 'no'}",
    ]
    user_keywords = plan.settings.place_by_keyword
    settings += [override for keyword, override in _OVERRIDES.items() if keyword in user_keywords]
    if options.pkcs11_provider:
        settings += ["KbdInteractiveAuthentication=no", "PreferredAuthentications=publickey"]
        settings += ["PasswordAuthentication=no", f"PKCS11Provider={options.pkcs11_provider}"]
    unknown = ",".join(sorted(user_keywords.keys() - SSH_KEYWORDS.keys()))
    if unknown:  # The user was already warned. Without IgnoreUnknown, ssh would refuse to run.
        settings.append(f"IgnoreUnknown={unknown},{plan.settings.values.get('ignoreunknown', unknown)}")
    argv = [options.ssh_executable, "-E", str(log)]
    for setting in settings:
        argv += ["-o", setting]
    argv += ["-F", plan.arguments.config_file] if plan.arguments.config_file else []
    argv += plan.arguments.argv
    for keyword, value in (
        ("ServerAliveInterval", plan.target.keepalive),
        ("ServerAliveCountMax", plan.target.keepalive_count),
    ):
        if keyword.lower() not in user_keywords:
            argv += ["-o", f"{keyword}={value:.0f}"]
    argv += ["-s"] if command.startswith(SUBSYSTEM) else []
    return [*argv, "--", options.address or options.host, command.removeprefix(SUBSYSTEM)]


def _prompt_options(options: ConnectionOptions, *, can_prompt: bool) -> tuple[str, ...]:
    """Return the options that limit ssh's prompts.

    A configured secret gets one attempt. A passphrase that the user types gets ssh's usual number of attempts. Without
    a password, ssh must not try one: it would send an empty one, which the server counts as a failed login.
    """
    is_typed = can_prompt and options.password is None and options.passphrase is None
    attempts = f"NumberOfPasswordPrompts={PASSPHRASE_ATTEMPTS if is_typed else 1}"
    if options.password is not None:
        return (attempts,)
    return (attempts, "PasswordAuthentication=no", "KbdInteractiveAuthentication=no")
