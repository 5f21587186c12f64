"""`TaskRemote`, through which an action runs modules and commands on its host. Implements `actions.base.Remote`.

Every attempt at a task or loop item gets its own `TaskRemote`. Many tasks never contact a host (`debug`, for example),
so the code for connections is imported on first use.

A *Runner* is the Python process on the host that runs modules. A *destination* says where and as whom a task runs.
"""

import asyncio
from collections.abc import Awaitable, Callable, Collection, Mapping, Sequence
from contextlib import AbstractAsyncContextManager, AbstractContextManager, nullcontext
from functools import partial
from typing import Any, Protocol, cast

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import (
    AuthorError,
    BecomeError,
    HostUnreachable,
    OldPythonError,
    OptionsError,
    PyplayError,
    RunnerEnded,
    RunnerError,
)
from pyplay.base.source.prefixes import BUILTIN_PREFIX, LEGACY_PREFIX
from pyplay.base.source.shapes import JsonObject, ModuleOptions, Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.tasks.call_results import check_facts, fact_rule, note_interpreter, parse_answer, raw_result, suggest_fix
from pyplay.tasks.call_secrets import learn_url_logins
from pyplay.tasks.contract.hints import add_shell_hint
from pyplay.tasks.contract.values import explain
from pyplay.tasks.destination_resolver import DestinationResolver
from pyplay.tasks.hand_over import LINUX, OLD_PYTHON, StartOver
from pyplay.tasks.hosts.departures import blocking_users
from pyplay.tasks.hosts.option_sources import RoutePlugins
from pyplay.tasks.module_arguments import arguments_for_host, for_json, internal_arguments
from pyplay.transport.connection.base import (
    DEFAULT_SHELL,
    BecomeOptions,
    CommandConnection,
    Completed,
    Connection,
    ConnectionOptions,
    Process,
)
from pyplay.transport.connection.kinds import DEVICE_ACTIONS
from pyplay.transport.connection.peer import Peer, host_key_of
from pyplay.transport.shipping.call_status import CallState, CallStatus
from pyplay.transport.shipping.quota import Quota, cost_of
from pyplay.transport.shipping.result import CallResult
from pyplay.transport.shipping.sanitizer import add_deprecators
lazy from pyplay.language.collections.finder import ResolvedPlugin
lazy from pyplay.ledger.resources.declarations import Declaration
lazy from pyplay.tasks.actions.base import Action, ActionCall
lazy from pyplay.tasks.activity import reporting
lazy from pyplay.tasks.ansible_core.action import run
lazy from pyplay.tasks.ansible_core.remote import CoreRemote
lazy from pyplay.tasks.background import Background
lazy from pyplay.tasks.context import RemoteRequest, TaskContext
lazy from pyplay.tasks.file_watch import FileWatch
lazy from pyplay.tasks.hosts.access import HostAccess
lazy from pyplay.tasks.hosts.connection_options import Destination, OptionReader
lazy from pyplay.tasks.kept_files import keep_files
lazy from pyplay.tasks.launchers import runner_under
lazy from pyplay.tasks.live_output import HOST_SIDE, LiveOutput
lazy from pyplay.tasks.raw_commands import RawCommand, named_shell
lazy from pyplay.transport.connection.shells import exports, with_arguments
lazy from pyplay.transport.shipping.build import BuiltModule
lazy from pyplay.transport.shipping.client import RunnerClient
lazy from pyplay.transport.shipping.module_call import ModuleCall
lazy from pyplay.transport.shipping.search import ModuleFile

_CONTROLLER = ConnectionOptions(kind="local", host="localhost", address="localhost")
_CARRIER = "ansible.builtin.ping"  # carries the calls that identify a machine, read resources or remove them


class Examiner(Protocol):
    """Extends a module so that it also reports the resources that it manages (see `state.calls.examine`)."""

    def __call__(self, module: BuiltModule, access: HostAccess) -> tuple[BuiltModule, dict[str, Any] | None]:
        """Return the extended module, and the extra instructions for the host (None for a plain call)."""
        ...


type EarlyAnswer = Callable[[RunnerClient, ModuleCall], Awaitable[CallResult | None]]
"""Returns the answer to a call that was sent before its task was reached, if any (see `state.calls.read_ahead`)."""


class Device(Protocol):
    """One call's access to a network device (see `plugins.network`)."""

    route: ConnectionOptions
    become: BecomeOptions | None

    def module_file(self, name: str) -> ModuleFile | None:
        """Return the module `name`, or None if it does not use the device. Raises PlaybookError."""
        ...

    async def run(self, file: ModuleFile, args: ModuleOptions, *, main: bool, terms: JsonObject | None) -> Result:
        """Run a module. `args` includes the internal arguments, and `terms` are those of an `Examiner`."""
        ...

    async def reconnect(self) -> None:
        """End the session, and begin a new one. Raises HostUnreachable."""
        ...


class TaskPlugins(RoutePlugins, Protocol):
    """Runs the plugins of users and collections. It is created when the first plugin is needed (`plugins.tasks`)."""

    async def run_action(
        self, plugin: ResolvedPlugin, call: ActionCall, context: TaskContext, remote: TaskRemote
    ) -> Any:
        """Run an action plugin and return the task's result. Raises the same exceptions as built-in actions."""
        ...

    def device(self, reader: OptionReader, remote: TaskRemote, context: TaskContext, access: HostAccess) -> Device:
        """Return the network device that the task of `reader` runs on. Raises AuthorError."""
        ...


class TaskRemote:
    """One call's access to its host; variables are read and connections made when they are first needed."""

    def __init__(
        self,
        request: RemoteRequest,
        context: TaskContext,
        access: HostAccess,
        plugins: Callable[[], TaskPlugins] | None = None,
    ) -> None:
        self._plugins, self._secrets = plugins, request.templar.environment.secrets
        self._request, self._context, self._access = request, context, access
        self._resolver = DestinationResolver(request, context, plugins)
        self._device: Device | None = None
        self._answered: tuple[Destination, RunnerClient]  # of the last call that has returned
        self._lost = request.lost

    async def module(
        self,
        name: str,
        args: ModuleOptions,
        *,
        blobs: Mapping[str, bytes | str] | None = None,
        check_mode: bool | None = None,
        sink: Callable[[bytes], None] | None = None,
        main: bool = False,
        examiner: Examiner | None = None,
        early_answer: EarlyAnswer | None = None,
    ) -> Result:
        """Run module `name` and return its result. Raises HostUnreachable, BecomeError, RunnerError, PlaybookError."""
        if self._request.core:
            return await self._core().module(name, args, check_mode=check_mode, main=main)
        if not traits_of(name).name and (device := await self.device()) and (file := device.module_file(name)):
            terms = examiner(self.build(name), self._access)[1] if examiner else None
            self._check_lost()
            internal = internal_arguments(
                file.name, self._request, self._context, self.destination, check_mode=check_mode
            )
            return await device.run(file, for_json(args) | internal, main=main, terms=terms)
        is_carrier = examiner is not None and name == _CARRIER
        module = self.build(name, is_carrier=is_carrier)
        if keeps_files := self._context.settings.keep_remote_files and not is_carrier:
            refuse_ahead()
        destination = await self.resolve()
        module, terms = (module, None) if examiner is None else examiner(module, self._access)
        runs_command = module.builtin and module.name == "command" and self._request.background is None
        if live := self._live_output() if runs_command else None:
            module = self._access.builder.with_parts(module, HOST_SIDE)
            args = {**args, "_ansible_live": True}
        self._check_lost()
        gate = self._request.gate
        async with self._login_for_call(destination) as effect:
            gate.before_call(module, destination, args)
            runner, environment = await self._runner_and_environment(destination)
            gate.check_connection(destination, runner.connection)
            await self._close_blocking_runners(module.name, args, destination)
            internal = internal_arguments(module.name, self._request, self._context, destination, check_mode=check_mode)
            module_args = arguments_for_host(module, args, internal, self._request, self._resolver.open_files)
            interpreters = (
                await self._context.evaluator.run(self._resolver.interpreters, module, destination.connection.kind)
                if module.shebang_program
                else None
            )
            if keeps_files:
                module_args |= await keep_files(
                    module,
                    module_args,
                    blobs=blobs or {},
                    environment=self._resolver.environment,
                    interpreters=interpreters or {},
                    runner=runner,
                    request=self._request,
                    access=self._access,
                )
            job = self._request.background.job() if main and self._request.background is not None else None
            if job is not None:
                self._access.job_facts[job.jid] = fact_rule(self._request, self._access, name, module, args)
                self._access.calls.note_job(self._request.owner, self._request.task.id)
            watch = self._watch_for(args, blobs, check_mode=check_mode)
            call = self.prepare(
                runner,
                module,
                module_args,
                environment=environment,
                blobs=blobs,
                sink=sink,
                on_line=live.take_message if live else None,
                interpreters=interpreters,
                job=job,
                terms=terms,
                keeps_login=self._is_held or "ends" in watch,  # a new Runner could not end the watch
                watch=watch,
            )
            if runs_command:  # the next item may be sent before this one's result is here
                self._count_change()
            answer = await early_answer(runner, call) if early_answer else None
            result = await (self.accept(answer) if answer else self._send(call, module_args, runner, destination, live))
            effect.update(changed=result.get("changed") or result.get("failed"))
        if result.get("changed") and not runs_command:
            self._count_change()
        if "ansible_facts" in result:
            check_facts(self._request, result, fact_rule(self._request, self._access, name, module, args))
        add_deprecators(result.get("deprecations", []), _full_name(name, module))
        suggest_fix(result, destination)
        if runs_command:
            add_shell_hint(result, args)
        note_interpreter(self._request, self._access, result, runner.interpreter, destination)
        self._answered = destination, runner
        return result

    def prepare(self, runner: RunnerClient, module: BuiltModule, args: ModuleOptions, **options: Any) -> ModuleCall:
        """Return `runner.prepare(...)` with the options that all calls of this task have."""
        start = self.destination.start
        options.setdefault("environment", self._resolver.environment)
        return runner.prepare(
            module,
            args,
            terminal=start.use_tty and not start.pipelining,
            quota=self.quota,
            changes=self._context.changes.get(self._request.target, 0),
            **options,
        )

    def with_watch(self, watch: FileWatch) -> TaskRemote:
        """Return a remote whose calls are real ones, and have `watch`."""
        request = replace(self._request, check_mode=False, watch=watch)
        return TaskRemote(request, self._context, self._access, self._plugins)

    def _watch_for(self, args: ModuleOptions, blobs: object, *, check_mode: bool | None) -> Mapping[str, Any]:
        """Return the watch to send with a module call, or {}. An async job outlasts its call, and so has none."""
        request = self._request
        if request.watch is None or request.background or (request.check_mode if check_mode is None else check_mode):
            return {}
        request.watch.inputs.extend((args, self._resolver.environment, blobs))
        return request.watch.request

    def _send(
        self,
        call: ModuleCall,
        args: ModuleOptions,
        runner: RunnerClient,
        destination: Destination,
        live: LiveOutput | None,
    ) -> Awaitable[Result]:
        """Send a call with `args`. If it may change the host, the answers that were read ahead are discarded."""
        sending = self._send_through_gate(call, runner, destination, live)
        early_answers = self._context.early_answers
        return sending if early_answers is None else early_answers.watch(call.module, args, sending)

    async def _send_through_gate(
        self, call: ModuleCall, runner: RunnerClient, destination: Destination, live: LiveOutput | None
    ) -> Result:
        """Send a call once the gate lets it pass, and return its result."""
        await self._request.gate.hold()
        self._access.before_call()
        self._request.sent.append(call.status)
        try:
            with (
                self._access.calls.tracking(self._request.owner, self._request.task.id, call.status),
                self._reporting_activity(call.status),
                live or nullcontext(),
            ):
                answer = await self._request.gate.call(runner, call)
        except BecomeError as error:  # the Runner was to be renewed
            self._access.visits.note(self._request, destination).error = error
            raise
        except RunnerEnded as error:
            raise await self._diagnose_ended_runner(error, destination) from error
        call.status.result = None  # only an interrupt needs it, and the status outlives the call
        if self._request.watch is not None and answer.files:
            self._request.watch.reports.append(answer.files)
        return await parse_answer(answer, self._secrets, self._context.evaluator)

    @property
    def _is_held(self) -> bool:
        return self._request.target in self._access.visits.held

    async def resolve(self) -> Destination:
        """Return where and as whom calls run. A machine that refuses new logins is reached as it was before."""
        destination, access = await self._resolver.resolve(), self._access
        if not self._is_held:
            return destination
        return access.visits.open_instead(self._request.target, destination, access.connections.is_open)

    @property
    def access(self) -> HostAccess:
        """The worker's connections."""
        return self._access

    def _core(self) -> CoreRemote:
        self._check_lost()
        if self._context.early_answers is not None:
            self._context.early_answers.disturb()
        return CoreRemote(self._request, self._context, self._access, self._resolver)

    async def _runner_and_environment(self, destination: Destination) -> tuple[RunnerClient, Mapping[str, str]]:
        """Return the Runner for a module call, and the environment variables to send with it."""
        resolver = self._resolver
        if not resolver.environment:
            return await self._runner(destination), {}
        return await runner_under(resolver.interpreter, resolver.environment, destination, self._runner, self._access)

    async def _runner(self, destination: Destination) -> RunnerClient:
        """Return the Runner. Raises StartOver if its start shows that the task is for ansible-core."""
        visit = self._access.visits.note(self._request, destination)
        try:
            runner = await self._access.connections.runner(destination, self._request.owner)
        except (BecomeError, HostUnreachable) as error:
            visit.error = error
            raise
        except OldPythonError as error:
            try:
                await self._note_login(OLD_PYTHON)
            except OptionsError as no_core:
                raise OldPythonError(f"{error}. Or else: {explain(no_core)}") from error
            raise
        visit.has_worked = True
        if runner.interpreter.system != LINUX:
            await self._note_login(runner.interpreter.system)
        return runner

    async def _note_login(self, answer: str) -> None:
        request, context = self._request, self._context
        choice = await context.evaluator.run(
            context.hand_over.note_login, self._resolver.option_reader().sources, answer
        )
        # An action plugin may already have done something on the controller.
        if choice and request.may_start_over and not request.sent and not context.names.action_plugin(request.task):
            refuse_ahead()
            raise StartOver

    def _login_for_call(self, destination: Destination) -> AbstractAsyncContextManager[Result]:
        """Return the block in which a call uses its connection. See `FreshLogins.for_call`."""
        if not destination.start.has_own_login or self._is_held:
            return nullcontext({})
        return self._access.fresh_logins.for_call(destination.connection, self._request.owner)

    def _live_output(self) -> LiveOutput | None:
        """Return what shows the output of a command while it runs, or None if it is not shown. Raises NotAhead."""
        request = self._request
        if not self._context.options.live or request.private:
            return None
        if traits_of(request.task.resolved_action).shown != "output":  # such as the commands of `reboot`
            return None
        refuse_ahead()  # the lines would appear before the result of an earlier item
        return LiveOutput(request.owner, request.task.id, self._context.emit)

    def _reporting_activity(self, status: CallStatus) -> AbstractContextManager[None]:
        if not self._context.options.reports_activity:
            return nullcontext()
        return reporting(status, self._request.owner, self._request.task.id, self._context.emit)

    @property
    def peer(self) -> Peer:
        """The peer that has answered `module`. Read it before the next `await`, because calls may overlap."""
        destination, runner = self._answered
        return Peer(destination.connection, host_key_of(runner.connection))

    async def reach(self) -> Peer:
        """Connect without sending a call, and return the peer. Raises HostUnreachable."""
        destination = await self._resolver.resolve()
        return Peer(destination.connection, host_key_of(await self._connect(destination)))

    async def offered_keys(self) -> Collection[str] | None:
        """Return the fingerprints of the SSH keys that the login offered, if the connection knows them."""
        return getattr(await self._connect(await self._resolver.resolve()), "offered_keys", None)

    async def _connect(self, destination: Destination) -> Connection:
        connection = await self._access.connections.connection(destination.connection, self._request.owner)
        self._request.gate.check_connection(destination, connection)
        return connection

    async def start_runner(self) -> None:
        """Make the host ready for a call, without sending one. Raises HostUnreachable, BecomeError, RunnerError."""
        destination = await self._resolver.resolve()
        self._check_lost()
        await self._runner(destination)

    async def start(self, argv: Sequence[str], *, on_controller: bool = False) -> Process:
        """Start a program as the login user, on the host or else `on_controller`. Raises HostUnreachable."""
        if on_controller:
            connection = await self._access.connections.connection(_CONTROLLER, self._request.owner)
        else:
            connection = await self._connect(await self._resolver.resolve())
        self._access.before_call()
        return await connection.start(argv)

    async def accept(self, answer: CallResult) -> Result:
        """Count and parse the output of a module that was not sent by this remote. Raises RunnerError."""
        self.quota.take(cost_of(answer.stdout) + cost_of(answer.stderr))
        return await parse_answer(answer, self._secrets, self._context.evaluator)

    @property
    def request(self) -> RemoteRequest:
        """The request that this remote was created for."""
        return self._request

    @property
    def quota(self) -> Quota:
        """What the task's host may still take of the controller's memory."""
        return self._context.quota_of(self._request.owner)

    @property
    def destination(self) -> Destination:
        """Where and as whom the task runs. Read it only after a call has resolved it, as in an `Examiner`."""
        assert self._resolver.destination is not None  # noqa: S101  # see above
        return self._resolver.destination

    @property
    def environment(self) -> Mapping[str, str]:
        """The task's rendered `environment`.

        It is empty until `route` or another method has resolved the destination.
        """
        return self._resolver.environment

    def build(self, name: str, *, is_carrier: bool = False) -> BuiltModule:
        """Return the module that the task would run as `name`. Raises PlaybookError."""
        task = self._request.task
        return self._access.builder.build(
            name, roles=task.role_paths, collections=task.collections, is_carrier=is_carrier
        )

    def check_allowed(self, name: str) -> None:
        """Raise PlaybookError if an administrator has blocked the module `name`."""
        self._access.builder.search.rejected.check(name)

    def declares_resources(self, name: str) -> bool:
        """Whether the module `name` declares its resources, itself or in a `resources.yml`. Raises PlaybookError."""
        if self._request.core:
            return False
        return self.declaration(name) is not None or "resource" in (self.build(name).options or {})

    def declaration(self, name: str) -> Declaration | None:
        """Return what a `resources.yml` says about the third-party module `name`. Raises PlaybookError."""
        module = None if self._request.core else self.build(name)
        return None if module is None or module.builtin else self._access.declarations.get(module.name)

    async def device(self) -> Device | None:
        """Return the task's host if it is a network device. Raises AuthorError if its options are invalid."""
        try:
            is_device = (await self._resolver.resolve()).is_device
        except AuthorError:  # raised again if the host is contacted
            return None
        if is_device and self._device is None and (plugins := self._plugins) is not None:
            self._device = await self._context.evaluator.run(
                lambda: plugins().device(self._resolver.option_reader(), self, self._context, self._access)
            )
        return self._device

    def _count_change(self) -> None:
        """Make the next call check its login."""
        changes, request = self._context.changes, self._request
        if not request.check_mode:
            changes[request.target] = changes.get(request.target, 0) + 1

    def action_plugin(self) -> Action | None:
        """Return the action plugin of a user or a collection that runs the task, or None if it has none."""
        if self._request.core:
            return partial(run, core=self._core)
        plugin = self._context.names.action_plugin(self._request.task)
        if plugin is None or self._plugins is None:
            return None
        self.check_allowed(self._request.task.resolved_action)
        plugins = self._plugins()
        return lambda call: plugins.run_action(plugin, call, self._context, self)

    def adjust(self, environment: dict[str, str], *, check_mode: bool, background: Background | None) -> None:
        """Change the settings of later calls. This is for action plugins, which may modify their task."""
        self._resolver.environment = environment
        if (check_mode, background) != (self._request.check_mode, self._request.background):
            self._request = replace(self._request, check_mode=check_mode, background=background)

    async def _close_blocking_runners(self, module: str, args: ModuleOptions, destination: Destination) -> None:
        """Close the Runners that would block a call of `module`."""
        is_blocking_user = None if self._request.check_mode else blocking_users(module, args)
        if is_blocking_user is not None:
            await self._access.connections.close_blocking(destination, is_blocking_user)

    async def _diagnose_ended_runner(self, error: RunnerEnded, destination: Destination) -> PyplayError:
        """Return the error to raise after a Runner ended during a call.

        If a new Runner can be started, the old one was killed and only the task fails. Otherwise the host is
        unreachable.
        """
        try:
            await self._access.connections.runner(destination, self._request.owner)
        except PyplayError, OSError:
            return error
        return RunnerError(f"{error.reason}; it was killed on the host while the module was running")

    async def raw(
        self,
        command: str,
        *,
        executable: str | None = None,
        stdin: bytes = b"",
        terminal: bool = False,
        with_environment: bool = True,
    ) -> Result:
        """Run a shell command line on the host, without needing Python there. Return `rc`, `stdout` and `stderr`.

        Over SSH, the user's login shell normally runs the line, as with `ssh host 'line'`. The configured shell is used
        instead if it is not the default, or if the task uses become. `terminal` asks for one, if `use_tty` allows it.
        """
        destination = await self.resolve()
        self._check_lost()
        async with self._login_for_call(destination):
            connection = await self._connect(destination)
            await self._close_blocking_runners("raw", {"_raw_params": command}, destination)
            learn_url_logins(self._secrets, command)
            if self._request.watch is not None:
                self._request.watch.inputs.extend((command, stdin, self._resolver.environment))
            self._count_change()
            self._access.before_call()
            self._request.sent.append(CallStatus(CallState.SENT))
            live, shell = self._live_output(), executable or named_shell(destination)
            environment = self._resolver.environment if with_environment else {}
            if destination.connection.plugin is not None:
                argv = with_arguments(shell or DEFAULT_SHELL, "-c", exports(environment) + command)
                done = await cast("CommandConnection", connection).execute(argv, destination.become, stdin)
                return raw_result(*done, destination, self.quota)
            raw = RawCommand(command, shell, environment, stdin, terminal and destination.start.use_tty)
            started = await raw.start(connection, destination)
            if isinstance(started, Completed):
                return raw_result(*started, destination, self.quota)
            with live or nullcontext():
                done = await self._access.calls.command(
                    self._request.owner, self._request.task.id, asyncio.ensure_future(started.finish(live, self.quota))
                )
            return raw_result(*done, destination, self.quota)

    async def temporary_places(self) -> tuple[str, ...]:
        """Return `remote_tmp` as it is written, and then the `system_tmpdirs`."""
        start = (await self._resolver.resolve()).start
        return start.remote_tmp, *start.system_tmpdirs

    async def reset(self, connect_timeout: float | None = None) -> None:
        """Close the connection and its Runners. The next call reconnects, with `connect_timeout` if that is given."""
        self._lost = None
        if device := await self.device():
            await device.reconnect()
            return
        self._resolver.connect_timeout = connect_timeout
        await self._access.connections.drop((await self._resolver.resolve()).connection)
        self._resolver.destination = None

    async def route(self) -> tuple[ConnectionOptions, BecomeOptions | None]:
        """Return the task's connection options, and its become options (None if it runs as the login user)."""
        destination = await self._resolver.resolve()
        is_for_device = destination.is_device and traits_of(self._request.task.resolved_action).name in DEVICE_ACTIONS
        if is_for_device and (device := await self.device()):
            return device.route, device.become
        return destination.connection, destination.become

    async def is_local(self) -> bool:
        """Whether the task runs on the controller's own host."""
        return (await self._resolver.resolve()).connection.kind == "local"

    def _check_lost(self) -> None:
        """Raise HostUnreachable if the host is known to be unreachable."""
        if self._lost is not None:
            raise self._lost

    def prepare_without_lookups(self) -> None:
        """Resolve the destination. Raises BlockingLookup instead of running a lookup that may have side effects."""
        self._resolver.resolve_without_lookups()


def _full_name(name: str, module: BuiltModule) -> str:
    prefix = BUILTIN_PREFIX if module.builtin else LEGACY_PREFIX
    return name if "." in name else prefix + name
