"""Call modules on a host through a long-lived Runner, which is replaced when necessary."""

from __future__ import annotations

import asyncio
import json
import shlex
from typing import TYPE_CHECKING, Any

from pyplay.connection.become.start import NotStarted, start_program
from pyplay.diagnostics.errors import HostUnreachable, RunnerError
from pyplay.shipping.bytecode import BYTECODE
from pyplay.shipping.interpreter import (
    CANDIDATES,
    explain_early_exit,
    explain_no_process,
    explain_refused,
    hit_process_limit,
    interpreter_command,
    never_ran,
    new_marker,
    parse_hello,
)
from pyplay.shipping.payload import runner_payload
from pyplay.shipping.session import LIMITS, ModuleCall, RunnerSession, RunnerStale, SessionLimits
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.connection.base import BecomeOptions, Connection
    from pyplay.shipping.build import BuiltModule
    from pyplay.shipping.interpreter import Interpreter
    from pyplay.shipping.result import CallResult
    from pyplay.shipping.session import Blob

START_TIMEOUT = 30.0
SHARED = 1 << 14  # bytes of arguments; larger calls get their own process, which frees the memory
MAX_RENEWALS = 8  # the number of consecutive Runners that may report being stale
FRESH = ("LD_", "PYTHON")  # these variables take effect only at program start


@dataclass(frozen=True, slots=True)
class AsyncJob:
    """The parameters of a call that continues in the background (`async`).

    The call answers at once with `started`, `finished`, `ansible_job_id`, `results_file`; the module keeps running for
    at most `limit` seconds (0: no limit), even if Runner and connection end. `directory`/`jid` on the host holds
    `{"started": 1, "finished": 0, …}` while it runs, then the module's result with `finished` and `elapsed`, or
    `failed` with `msg` ("Timeout exceeded" after `limit`). Without `directory` it is the host's ANSIBLE_ASYNC_DIR, or
    ~/.ansible_async.
    """

    jid: str
    limit: int
    directory: str | None = None


class RunnerClient:
    """Modules on one host as one user under one interpreter. Calls may be made concurrently."""

    def __init__(
        self,
        connection: Connection,
        become: BecomeOptions | None,
        interpreter: str | None,
        *,
        host: str,
        address: str,
        timeout: float = START_TIMEOUT,
        candidates: Sequence[str] = CANDIDATES,
        share: bool = True,
        limits: SessionLimits = LIMITS,
    ) -> None:
        self._connection = connection
        self._share, self._limits = share, limits
        self._become = become
        self._wanted, self._candidates = interpreter, candidates
        self._host, self._address = host, address
        self._timeout = timeout
        self._session: RunnerSession | None = None
        self.marker = ""  # identifies the Runner's processes in their command line
        self._renewing = asyncio.Lock()
        self._outdated: RunnerSession | None = None  # takes no further calls
        self._old: set[asyncio.Task[None]] = set()

    @classmethod
    async def start(
        cls,
        connection: Connection,
        become: BecomeOptions | None = None,
        interpreter: str | None = None,
        *,
        host: str = "",
        address: str = "",
        timeout: float = START_TIMEOUT,  # noqa: ASYNC109  # raises its own error
        candidates: Sequence[str] = CANDIDATES,
        share: bool = True,
        limits: SessionLimits = LIMITS,
    ) -> RunnerClient:
        """Start a Runner over `connection`, as another user where `become` says so.

        `interpreter` is ansible_python_interpreter; None and the `auto` words select discovery among `candidates`.
        `host` and `address` are for messages, `timeout` bounds becoming and starting (seconds). `share`: modules that
        leave process state unchanged may use the shared child.
        Raises BecomeError, RunnerError (no usable Python), HostUnreachable.
        """
        client = cls(
            connection,
            become,
            interpreter,
            host=host,
            address=address,
            timeout=timeout,
            candidates=candidates,
            share=share,
            limits=limits,
        )
        client._session = await client._begin()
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
        """Whether no call runs in it."""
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
        args: Mapping[str, Any],
        *,
        timeout: float | None = None,  # noqa: ASYNC109  # enforced on the host too
        **options: Any,
    ) -> CallResult:
        """Prepare a call with `options` and run it. Raises TimeoutError after `timeout` seconds, and as `run` does."""
        async with asyncio.timeout(timeout):
            return await self.run(self.prepare(module, args, **options))

    def prepare(
        self,
        module: BuiltModule,
        args: Mapping[str, Any],
        *,
        blobs: Mapping[str, Blob] | None = None,
        sink: Callable[[bytes], None] | None = None,
        on_line: Callable[[str], None] | None = None,
        environment: Mapping[str, str] | None = None,
        interpreters: Mapping[str, str] | None = None,
        job: AsyncJob | None = None,
        terms: Mapping[str, Any] | None = None,
    ) -> ModuleCall:
        """Return the call of `module` with `args` (option values together with the `_ansible_*` ones).

        `blobs` are contents that the module may ask for by name: bytes, or the path of a local file. `sink` receives
        the data that it streams back, `on_line` lines to show while it runs. `environment` is the task's; `job` makes
        it an async job. `interpreters` overrides the shebang of programs in other languages (`ruby` → path). With
        `terms` the call is examined: a built-in module takes them itself, any other is wrapped.
        """
        if terms is not None and module.builtin:
            args = {**args, "_ansible_terms": terms}
        encoded = json.dumps({"ANSIBLE_MODULE_ARGS": args}).encode("utf-8", "surrogateescape")
        plain = _plain_arguments(module, args)
        options: dict[str, Any] = {"env": dict(environment)} if environment else {}
        if environment and module.style in ("pyplay", "python") and any(n.startswith(FRESH) for n in environment):
            options["fresh"] = True
        if self._share and not environment and job is None and _may_share(module, args, len(encoded)):
            options["shared"] = True
        if terms is not None and not module.builtin:
            options["terms"] = terms
            if plain:
                options["plain_check"] = _plain_arguments(module, {**args, "_ansible_check_mode": True}).decode()
        if interpreters:
            options["interpreters"] = dict(interpreters)
        if job is not None:
            options["job"] = {"jid": job.jid, "limit": job.limit, "dir": job.directory}
        return ModuleCall(module, encoded, plain, blobs or {}, sink, on_line, options)

    async def run(self, call: ModuleCall) -> CallResult:
        """Send a call and return its answer. Cancelling it ends the module's process group.

        Raises HostUnreachable if the Runner is lost, RunnerError if the host cannot run the module.
        """
        refusals = 0
        while True:
            session = await self.session()
            try:
                return await session.send(call)
            except RunnerStale:
                refusals += 1
                await self.replace_stale(session, refusals)

    async def replace_stale(self, session: RunnerSession, refusals: int) -> None:
        """Replace a Runner that refused a call; `refusals` counts the refusals so far.

        Raises RunnerError if there are too many, and the errors of `start`.
        """
        if refusals >= MAX_RENEWALS:
            raise RunnerError(f"the host did not start the call: {MAX_RENEWALS} Runners in a row asked to be restarted")
        await self._renew(session)

    def renew(self) -> None:
        """Make the next call start a new Runner. Running calls finish in the old one."""
        self._outdated = self._session

    async def close(self) -> None:
        """End the Runner and the calls that still run in it."""
        for task in self._old:
            task.cancel()
        if self._session is not None:
            await self._session.close()

    async def session(self) -> RunnerSession:
        """Return the Runner that takes the next call."""
        if self._session is None:
            raise RunnerError("the Runner was not started")
        if self._session is self._outdated:
            await self._renew(self._session)
        return self._session

    async def _renew(self, stale: RunnerSession) -> None:
        """Replace the `stale` Runner with a new one, letting its running calls finish."""
        async with self._renewing:
            if self._session is not stale:
                return
            self._session = await self._begin()
        task = asyncio.create_task(_retire(stale))
        self._old.add(task)
        task.add_done_callback(self._old.discard)

    async def _begin(self) -> RunnerSession:
        self.marker = marker = new_marker()
        argv = interpreter_command(self._wanted, marker, self._candidates)
        far = self._connection.far
        first = runner_payload() if far else b""
        try:
            started = await start_program(
                self._connection, self._become, argv, marker=marker, first=first, timeout=self._timeout
            )
        except NotStarted as error:
            if hit_process_limit(error.output):
                raise RunnerError(explain_no_process(error.output)) from error
            if error.status is not None and self._become is None and never_ran(self._wanted, error.status):
                raise HostUnreachable(self._host, self._address, explain_refused(error.status, error.output)) from error
            raise RunnerError(explain_early_exit(self._wanted, error.status, error.output)) from error
        try:
            interpreter = parse_hello(started.line, self._wanted, self._candidates)
        except BaseException:
            started.process.close()
            raise
        compiled = not far and interpreter.bytecode == BYTECODE
        if not far:
            started.process.write(runner_payload(compiled=compiled))
        return RunnerSession(
            started.process,
            interpreter,
            self._host,
            self._address,
            become=self._become is not None,
            compiled=compiled,
            rest=started.rest,
            limits=self._limits,
        )


async def _retire(session: RunnerSession) -> None:
    """Close a Runner once its calls have ended."""
    try:
        await session.wait_idle()
    finally:
        await session.close()


def _may_share(module: BuiltModule, args: Mapping[str, Any], size: int) -> bool:
    """Whether a call may run in a process that others have used: see `remote.shared_child`."""
    return (
        module.unshared_options is not None
        and size <= SHARED
        and not any(args.get(name) for name in module.unshared_options)
    )


def _plain_arguments(module: BuiltModule, args: Mapping[str, Any]) -> bytes:
    """Return the argument file's content, or b"" if it is the same JSON as on standard input."""
    match module.style:
        case "key_value":
            return " ".join(f"{name}={shlex.quote(str(value))}" for name, value in args.items()).encode()
        case "want_json" | "binary":
            return json.dumps(args).encode()
        case _:
            return b""
