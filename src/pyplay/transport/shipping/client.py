"""Start a Runner on a host and call modules through it.

The Runner is the Python process that stays on a host and runs modules there (`remote.runner`). A worker process has one
`RunnerClient` for each combination of connection, user and interpreter. A Runner becomes *stale* if a new login would
give it a different environment, for example after a task has changed the user's groups. The client then replaces it.
`session` implements the protocol.
"""

from __future__ import annotations

import asyncio
import json
import shlex
import sys
from collections.abc import Callable, Mapping, Sequence
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.base.source.shapes import ModuleOptions
from pyplay.remote.bootstrap import BOOTSTRAP
from pyplay.remote.module_utils.scratch import places_in
from pyplay.transport.connection.base import DEFAULT_SHELL, BecomeOptions, Connection
from pyplay.transport.connection.become.start import NotStarted, StartedProgram, start_program
from pyplay.transport.connection.local import LocalConnection
from pyplay.transport.connection.shells import command_line, with_arguments
from pyplay.transport.shipping.call_encoder import MAX_ATTACHED_BLOB
from pyplay.transport.shipping.interpreter import (
    CANDIDATES,
    Interpreter,
    describe_launcher,
    early_exit_error,
    explain_no_python,
    explain_process_limit,
    explain_restricted_login,
    hit_process_limit,
    interpreter_command,
    never_ran,
    new_marker,
    parse_hello,
)
from pyplay.transport.shipping.login import describe_login, is_blind_to_shell
from pyplay.transport.shipping.module_call import Blob, CallHeld, ModuleCall, RunnerStale
from pyplay.transport.shipping.payload import runner_payload
from pyplay.transport.shipping.prepared import BYTECODE
from pyplay.transport.shipping.quota import Quota
from pyplay.transport.shipping.result import CallResult
from pyplay.transport.shipping.session import LIMITS, RunnerSession, SessionLimits
lazy from pyplay.transport.shipping.build import BuiltModule

_PRINT_MARKER = "import sys; print(); print(sys.argv[1])"
START_TIMEOUT = 30.0
# A call whose arguments are larger than this many bytes gets its own process, so that the memory is freed afterwards.
MAX_SHARED_ARGS = 1 << 14
MAX_RENEWALS = 8  # give up after this many Runners in a row report being stale
# Prefixes of variables that take effect only in a new process.
STARTUP_VARIABLES = ("LD_", "PYTHON", "OPENSSL_", "CRYPTOGRAPHY_")
_SMALL_COPIES = -1
"""The pipeline in which the files of a tree wait for the shared child, which is faster than a fork for each."""


@dataclass(frozen=True, slots=True)
class AsyncJob:
    """The parameters of a call that continues in the background, for a task with `async`.

    The call returns at once, with `started`, `finished`, `ansible_job_id` and `results_file`. The module keeps running,
    even if the Runner exits or the connection closes.

    Attributes:
        jid: The job id, which is also the name of the job's status file on the host. That file contains
            `{"started": 1, "finished": 0, …}` while the module runs, and the module's result afterwards.
        limit: The seconds after which the job fails with "Timeout exceeded", or 0 for no limit.
        directory: The directory of the status file. None means the host's ANSIBLE_ASYNC_DIR, or ~/.ansible_async.
    """

    jid: str
    limit: int
    directory: str | None = None


class RunnerClient:
    """Runs modules on one host, as one user and under one Python interpreter. Calls may be made concurrently.

    Args:
        connection: The connection to the host.
        become: How to become another user, or None to stay the login user.
        interpreter: The value of ansible_python_interpreter. None or a value such as `auto` asks for discovery.
        host: The host's name, for messages.
        address: The host's address, for messages.
        timeout: The time limit in seconds for becoming the user and starting Python.
        candidates: The Pythons that discovery tries, in order.
        share: Whether small built-in modules may reuse one process on the host, instead of forking for each call.
        limits: The limits on silence and output.
        shell: The command line of the shell that starts Python, such as `/bin/bash -l`.
        over_ssh: Whether the login user's shell starts each program, as sshd has it do.
    """

    def __init__(
        self,
        connection: Connection,
        become: BecomeOptions | None,
        interpreter: str | None,
        *,
        host: str = "",
        address: str = "",
        timeout: float = START_TIMEOUT,
        candidates: Sequence[str] = CANDIDATES,
        share: bool = True,
        limits: SessionLimits = LIMITS,
        shell: str = DEFAULT_SHELL,
        over_ssh: bool = False,
    ) -> None:
        self._login = describe_login(become, shell, over_ssh=over_ssh)
        self.connection, self._shell = connection, shell
        self._share, self._limits = share, limits
        self._become = become
        self._requested_interpreter, self._candidates = interpreter, candidates
        self._host, self._address = host, address
        self._timeout = timeout
        self._session: RunnerSession | None = None
        self.marker = ""  # identifies the Runner's processes in their command line
        self._renewing = asyncio.Lock()
        self._outdated: RunnerSession | None = None  # a Runner that must be replaced before the next call
        self._closing_tasks: set[asyncio.Task[None]] = set()
        # The Runner compares each call's count of changes with the last one, but each run counts from 0.
        self._earlier_changes = self._most_changes = 0

    @classmethod
    async def start(
        cls, connection: Connection, become: BecomeOptions | None = None, interpreter: str | None = None, **options: Any
    ) -> RunnerClient:
        """Start a Runner on a host, and return its client. The arguments are those of the class.

        Raises BecomeError, HostUnreachable, or RunnerError if the host has no usable Python.
        """
        client = cls(connection, become, interpreter, **options)
        client._session = await client._start_runner()
        return client

    @property
    def alive(self) -> bool:
        """Whether the Runner is alive, as far as is known without asking it."""
        return self._session is not None and self._session.alive

    @property
    def silent(self) -> bool:
        """Whether the Runner was abandoned because it stopped responding; the host or network may be down."""
        return self._session is not None and self._session.silent

    @property
    def idle(self) -> bool:
        """Whether no call is in progress."""
        return self._session is None or self._session.idle

    @property
    def interpreter(self) -> Interpreter:
        """The Python that runs on the host; `discovered` says whether it was searched for."""
        if self._session is None:
            raise RunnerError("the Runner was not started")
        return self._session.interpreter

    async def call(
        self,
        module: BuiltModule,
        args: ModuleOptions,
        *,
        timeout: float | None = None,  # noqa: ASYNC109  # enforced on the host too
        **options: Any,
    ) -> CallResult:
        """Run `module` with `args`. This is shorthand for calling `prepare` with `options`, and then `run`.

        Raises TimeoutError after `timeout` seconds, and whatever `run` raises.
        """
        async with asyncio.timeout(timeout):
            return await self.run(self.prepare(module, args, **options))

    def prepare(
        self,
        module: BuiltModule,
        args: ModuleOptions,
        *,
        blobs: Mapping[str, Blob] | None = None,
        sink: Callable[[bytes], None] | None = None,
        on_line: Callable[[str], None] | None = None,
        environment: Mapping[str, str] | None = None,
        interpreters: Mapping[str, str] | None = None,
        job: AsyncJob | None = None,
        terms: Mapping[str, Any] | None = None,
        quota: Quota | None = None,
        terminal: bool = False,
        changes: int = 0,
        keeps_login: bool = False,
        watch: Mapping[str, Any] | None = None,
    ) -> ModuleCall:
        """Encode a call of `module`, ready to be sent.

        Args:
            module: The module to run.
            args: The module's arguments, including the internal `_ansible_*` ones.
            blobs: File contents that the module may request by name. Each is bytes, or the path of a local file.
            sink: Receives the data that the module streams back.
            on_line: Receives lines that the module wants displayed while it runs.
            environment: The task's environment variables.
            interpreters: Overrides for a script's `#!` line, such as `{"ruby": "/opt/bin/ruby"}`.
            job: Makes the call an async job.
            terms: Instructions that make the call also report the resources that it manages, as plans and applies
                need. See `remote.module_utils.examining`.
            quota: Counts the module's output. The call fails if the output does not fit.
            terminal: Whether the programs that the module starts get a terminal. Those of an async job never do.
            changes: How many changes the host's tasks have reported. After one, the Runner checks its login closely.
            keeps_login: Whether this Runner takes the call even if a new login would differ, since that may be refused.
            watch: Makes the Runner report which files change during the call. See `remote.file_watch`.
        """
        if terms is not None and module.builtin:
            args = {**args, "_ansible_terms": terms}
        encoded = json.dumps({"ANSIBLE_MODULE_ARGS": args}).encode("utf-8", "surrogateescape")
        plain = plain_arguments(module, args)
        options: dict[str, Any] = {"env": dict(environment)} if environment else {}
        if (
            environment
            and module.style in ("pyplay", "python")
            and any(n.startswith(STARTUP_VARIABLES) for n in environment)
        ):
            options["fresh"] = True
        if not module.builtin and self._requested_interpreter == sys.executable:
            options["own_python"] = True
        if self._share and not (environment or watch) and job is None and _may_share(module, args, len(encoded)):
            options["shared"] = True
            if is_blind_to_shell(module.name, args):
                options["blind"] = True
            if module.name == "copy" and isinstance(size := args.get("_size"), int) and size <= MAX_ATTACHED_BLOB:
                options["pipeline"] = _SMALL_COPIES
        elif terminal and job is None:
            options["tty"] = True
        if "fresh" in options or module.style not in ("pyplay", "python"):
            options["tmp"] = places_in(dict(args))
        if terms is not None and not module.builtin:
            options["terms"] = terms
            if plain:
                options["plain_check"] = plain_arguments(module, {**args, "_ansible_check_mode": True}).decode()
        if changes := changes + self._earlier_changes:
            options["changes"] = changes
            self._most_changes = max(self._most_changes, changes)
        if keeps_login:
            options["keeps_login"] = True
        if watch:
            options["watch"] = watch
        if interpreters:
            options["interpreters"] = dict(interpreters)
        if job is not None:
            options["job"] = {"jid": job.jid, "limit": job.limit, "dir": job.directory}
        return ModuleCall(module, encoded, plain, blobs or {}, sink, on_line, options, quota)

    async def run(self, call: ModuleCall) -> CallResult:
        """Send a call and return its result. Cancelling this terminates the module's process group on the host.

        Raises HostUnreachable if the Runner is lost, and RunnerError if the host cannot run the module.
        """
        refusals = 0
        while True:
            session = await self.session()
            try:
                return await session.send(call)
            except RunnerStale:
                refusals += 1
                await self.replace_stale(session, refusals)
            except CallHeld:  # the Runner has ended while the call waited in its pipeline, and `send` will say so
                continue

    async def replace_stale(self, session: RunnerSession, refusals: int) -> None:
        """Replace a Runner that refused a call because it is stale. `refusals` counts this call's refusals so far.

        Raises RunnerError if there were too many refusals, and the errors of `start`.
        """
        if refusals >= MAX_RENEWALS:
            raise RunnerError(f"the host did not start the call: {MAX_RENEWALS} Runners in a row asked to be restarted")
        await self._renew(session)

    def renew(self) -> None:
        """Make the next call start a new Runner. Running calls finish in the old one."""
        self._outdated = self._session

    def expect_changes(self) -> None:
        """Make the Runner check its login closely at the next call, as it does after a task's change."""
        self._earlier_changes = self._most_changes = self._most_changes + 1

    async def answers_within(self, seconds: float) -> bool:
        """Whether the Runner answers a ping in time."""
        return self._session is not None and await self._session.answers_within(seconds)

    async def close(self) -> None:
        """End the Runner. Calls that still run in it go on to their end."""
        for task in self._closing_tasks:
            task.cancel()
        if self._session is not None:
            await self._session.close()

    async def session(self) -> RunnerSession:
        """Return the session to use for the next call, after replacing its Runner if that is due."""
        if self._session is None:
            raise RunnerError("the Runner was not started")
        if self._session is self._outdated or self._session.expired:
            await self._renew(self._session)
        return self._session

    async def _renew(self, stale: RunnerSession) -> None:
        """Replace the Runner of the session `stale` with a new Runner, and let its running calls finish."""
        async with self._renewing:
            if self._session is not stale:
                return
            self._session = await self._start_runner()
        task = asyncio.create_task(_close_when_idle(stale))
        self._closing_tasks.add(task)
        task.add_done_callback(self._closing_tasks.discard)

    async def try_python(self) -> None:
        """Start the Python that a Runner would use, but no Runner. Raises as `start` does."""
        started = await self._start_python(_PRINT_MARKER)
        started.process.close()
        if started.line:  # the search has found none
            raise RunnerError(explain_no_python(self._candidates))

    async def _start_python(self, code: str, first: bytes = b"") -> StartedProgram:
        self.marker = marker = new_marker()
        argv = interpreter_command(self._requested_interpreter, marker, self._candidates, code)
        if self._shell != DEFAULT_SHELL:
            argv = with_arguments(self._shell, "-c", f"exec {command_line(argv, 'sh')}")
        try:
            return await start_program(
                self.connection, self._become, argv, marker=marker, first=first, timeout=self._timeout
            )
        except NotStarted as error:
            if hit_process_limit(error.output):
                raise RunnerError(explain_process_limit(error.output)) from error
            if (
                error.status is not None
                and self._become is None
                and never_ran(self._requested_interpreter, error.status)
            ):
                raise HostUnreachable(
                    self._host, self._address, explain_restricted_login(error.status, error.output)
                ) from error
            raise early_exit_error(self._requested_interpreter, error.status, error.output) from error

    async def _start_runner(self) -> RunnerSession:
        # On a distant host, send the Runner's source at once. Waiting to learn whether the host can use our bytecode
        # would cost a round trip.
        is_distant = self.connection.has_high_latency
        started = await self._start_python(BOOTSTRAP, runner_payload() if is_distant else b"")
        try:
            interpreter = parse_hello(started.line, self._requested_interpreter, self._candidates)
        except BaseException:
            started.process.close()
            raise
        compiled = not is_distant and interpreter.bytecode == BYTECODE
        if not is_distant:
            started.process.write(runner_payload(compiled=compiled))
        return RunnerSession(
            started.process,
            interpreter,
            self._host,
            self._address,
            login={**self._login, "launcher": describe_launcher(self._requested_interpreter, interpreter)},
            compiled=compiled,
            rest=started.rest,
            limits=self._limits,
            is_local=isinstance(self.connection, LocalConnection),
        )


async def _close_when_idle(session: RunnerSession) -> None:
    """Close a Runner once its calls have ended."""
    try:
        await session.wait_idle()
    finally:
        await session.close()


def _may_share(module: BuiltModule, args: ModuleOptions, size: int) -> bool:
    """Whether a call may run in the shared child, a process that is reused for many calls (`remote.shared_child`)."""
    return (
        module.unshared_options is not None
        and size <= MAX_SHARED_ARGS
        and "_ansible_rlimit_nofile" not in args  # the limit would outlast the call
        and not any(args.get(name) for name in module.unshared_options)
    )


def plain_arguments(module: BuiltModule, args: ModuleOptions) -> bytes:
    """Return the content of the argument file that a script or binary module reads, or b"" for other modules."""
    match module.style:
        case "key_value":
            return " ".join(f"{name}={shlex.quote(str(value))}" for name, value in args.items()).encode()
        case "want_json" | "binary":
            return json.dumps(args).encode()
        case _:
            return b""
