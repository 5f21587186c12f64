"""The main loop of a worker process.

It reads messages from the controller. For each round (one task for some hosts), it starts one coroutine per host, and
sends each result back as soon as it is ready.
"""

import asyncio
import os
import signal
import socket
import threading
import time
import traceback
from collections.abc import Awaitable, Callable, Coroutine, Sequence
from contextlib import suppress
from typing import Any, Literal, cast

from pyplay.base.blocking import NotAhead
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.bugs import describe_crash
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.executor.frames import FrameReader
from pyplay.executor.outbox import Outbox
from pyplay.executor.wire import (
    WAITING,
    Bug,
    CancelAll,
    CloseDown,
    CloseSpare,
    Define,
    Disturbed,
    NewVariables,
    PromptAnswer,
    PromptRequest,
    Release,
    Reset,
    RunRound,
    Secrets,
    SetAside,
    Stopped,
)
from pyplay.language.playbook.model import Task
from pyplay.language.templating.secrecy.hidden import IS_UNSHOWN
from pyplay.tasks.actions.base import ActionFailed, Prompter, Remote
from pyplay.tasks.context import RemoteRequest, TaskContext
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.executor import Notice, Progress, StoppedTask
from pyplay.tasks.contract.messages import (
    Activity,
    HeldRound,
    ItemResult,
    JobReport,
    LoginRound,
    LoopStart,
    OutputLines,
    Round,
    TaskResult,
)
from pyplay.tasks.contract.values import author_failure
from pyplay.tasks.evaluate import Evaluator
from pyplay.tasks.hand_over import HandOver
from pyplay.tasks.hosts.access import HostAccess
from pyplay.tasks.lookahead.guard import run_without_suspending, running_ahead
from pyplay.tasks.lookahead.items import LoopGate, may_run_synchronously
from pyplay.tasks.remote import TaskPlugins, TaskRemote
from pyplay.tasks.run_mode import RunMode, reads_ahead
lazy from pyplay.executor.inherited import WorkerSetup
lazy from pyplay.plugins.tasks.runtime import PluginRuntime
lazy from pyplay.tasks.lookahead.logins import log_in_early

type NextSetup = Callable[[int, int], WorkerSetup]

_READ_SIZE = 1 << 18
_BUG_EXIT_STATUS = 70
_TICK_SECONDS = 1.0


class SuspendableLoop(asyncio.SelectorEventLoop):
    """The event loop of a worker, whose clock stands still while the process is stopped.

    After Ctrl-Z and `fg`, no time limit has run out, so a login or a poll that was under way simply goes on.
    A stopped process learns only when it continues, not when it was stopped. The loop therefore notes the time every
    second, and at SIGCONT discounts what has passed since the next such tick was due.
    """

    def __init__(self) -> None:
        super().__init__()
        self._seconds_stopped = 0.0
        self._tick()
        signal.signal(signal.SIGCONT, self._on_continue)

    def time(self) -> float:
        """Return the seconds of a monotonic clock that leaves out the time for which the process was stopped."""
        return time.monotonic() - self._seconds_stopped

    def _tick(self) -> None:
        self._next_tick = self.call_later(_TICK_SECONDS, self._tick).when()

    def _on_continue(self, *_: object) -> None:
        self._seconds_stopped += max(0.0, self.time() - self._next_tick)


def run_worker(channel: socket.socket, setup: WorkerSetup, next_setup: NextSetup | None = None) -> None:
    """Run a worker until the controller closes it or exits. `channel` is the worker's end of the socket.

    With `next_setup`, the worker can serve further runs (see `spare`). It takes the file descriptors that they send.
    """
    signal.signal(signal.SIGINT, signal.SIG_IGN)
    with asyncio.Runner(loop_factory=SuspendableLoop) as runner:
        runner.run(_serve_runs(channel, setup, next_setup))


async def _serve_runs(channel: socket.socket, setup: WorkerSetup, next_setup: NextSetup | None) -> None:
    prompter = RemotePrompter(lambda _: None, interactive=False)  # a kept connection may prompt in a later run
    if next_setup is None:
        await _work(channel, setup, prompter, None)
        return
    access: HostAccess | None = None
    with channel:
        # Each run has a task, so that its context variables end with it, and a descriptor for its streams to close.
        while access := await asyncio.create_task(_work(channel.dup(), setup, prompter, access)):
            if not (fds := await _next_inputs(channel)):
                await access.close()
                return
            if setup.log is not None:
                os.close(setup.log)
            setup = next_setup(*fds)


async def _next_inputs(channel: socket.socket) -> list[int]:
    """Wait for the file descriptors of the next run's inputs. Return none if no run follows."""
    loop, is_readable = asyncio.get_running_loop(), asyncio.Event()
    loop.add_reader(channel, is_readable.set)
    await is_readable.wait()
    loop.remove_reader(channel)
    with suppress(ConnectionError):
        return socket.recv_fds(channel, 1, 2)[1]
    return []


async def _work(
    channel: socket.socket, setup: WorkerSetup, prompter: RemotePrompter, earlier: HostAccess | None
) -> HostAccess | None:
    """Serve one run, with the connections of an `earlier` one. Return its own access if the worker is to wait."""
    reader, writer = await asyncio.open_unix_connection(sock=channel)
    outbox = Outbox(writer, setup.shared_tasks.codec, setup.environment.secrets)
    outbox.before_send = setup.before_send
    prompter.redirect(outbox.put, interactive=setup.interactive)
    context, access = _assemble(setup, outbox.put, prompter)
    if earlier is not None:
        access.take_over(earlier)
    worker = Worker(setup, context, access, outbox, prompter)
    loop = asyncio.get_running_loop()
    for number in (signal.SIGTERM, signal.SIGHUP):  # a supervisor or a closing terminal signals the whole process group
        if signal.getsignal(number) != signal.SIG_IGN:
            signal.signal(number, lambda caught, _: loop.call_soon_threadsafe(worker.terminate, caught))
    frames = FrameReader()
    try:
        with context.evaluator.watching():
            while data := await _receive(reader):
                for payload in frames.feed(data):
                    message = setup.codec.decode(payload)
                    if isinstance(message, Define):
                        setup.definitions.append(bytes(payload))
                    if not await worker.take(message):
                        waits = cast("CloseDown", message).may_wait and worker.can_wait
                        await worker.close(keeps_connections=waits)
                        await outbox.close(WAITING if waits else b"")
                        return access if waits else None
            await worker.close()
    except Exception as error:  # noqa: BLE001  # the process's top-level handler
        await exit_after_bug(outbox, error, setup.options.verbosity)
    return None


def _assemble(
    setup: WorkerSetup,
    emit: Callable[[ItemResult | JobReport | Notice | TaskResult | Activity | OutputLines | LoopStart], None],
    prompter: Prompter,
) -> tuple[TaskContext, HostAccess]:
    """Create the objects that this worker's tasks share. Call on the worker's event loop."""

    def report(diagnostic: Diagnostic) -> None:
        if diagnostic.severity is not Severity.NOTE or setup.options.verbosity > 0:
            emit(Notice(diagnostic))

    loop, loop_thread = asyncio.get_running_loop(), threading.get_ident()

    def report_from_any_thread(diagnostic: Diagnostic) -> None:
        if threading.get_ident() == loop_thread:
            report(diagnostic)
        else:
            loop.call_soon_threadsafe(report, diagnostic)

    setup.notices.listen(report_from_any_thread)
    access = HostAccess(
        setup.search, setup.settings, prompter, report, setup.options.verbosity, transport=setup.transport
    )
    access.before_call, access.run_key = setup.before_call, setup.run_key

    runtimes: list[TaskPlugins] = []
    runtime_lock = ForkSafeLock()

    def plugins() -> TaskPlugins:
        with runtime_lock:
            if not runtimes:
                runtimes.append(PluginRuntime(setup))
        return runtimes[0]

    def remote(request: RemoteRequest) -> Remote:
        return TaskRemote(request, context, access, plugins)

    context = TaskContext(
        options=setup.options,
        settings=setup.settings,
        variables=setup.variables,
        vault=setup.vault,
        plays=setup.shared_tasks.plays,
        tasks=setup.shared_tasks.tasks,
        early_answers=setup.mode.early_answers if reads_ahead(setup.settings, setup.options) else None,
        evaluator=Evaluator(setup.settings.template_timeout),
        remote=remote,
        emit=emit,
        prompter=prompter,
        sleep=asyncio.sleep,
        names=setup.search,
        hand_over=HandOver(setup.search, lambda kind, name, among: setup.plugins.classes.find(kind, name, among)),  # noqa: PLW0108  # on first use
    )
    return context, access


async def _receive(reader: asyncio.StreamReader) -> bytes:
    """Read from the controller, and return b"" once it has exited.

    A controller that exits with unread messages causes a connection reset instead of end-of-file.
    """
    try:
        return await reader.read(_READ_SIZE)
    except ConnectionError:
        return b""


async def exit_after_bug(outbox: Outbox, error: BaseException, verbosity: int) -> None:
    """Exit after an internal error. The controller gets the report's path; the traceback is printed only at -vvv."""
    outbox.put(Bug("; ".join(describe_crash(error))))
    if verbosity >= 3:
        traceback.print_exception(error)
    await outbox.close()
    raise SystemExit(_BUG_EXIT_STATUS)


class RemotePrompter:
    """Forwards prompts to the controller, which owns the terminal. Implements `tasks.actions.base.Prompter`."""

    def __init__(self, send: Callable[[PromptRequest], None], *, interactive: bool) -> None:
        self._send, self._interactive = send, interactive
        self._pending: dict[int, asyncio.Future[PromptAnswer]] = {}
        self._count = 0

    def redirect(self, send: Callable[[PromptRequest], None], *, interactive: bool) -> None:
        """Forward later prompts through `send`."""
        self._send, self._interactive = send, interactive

    @property
    def interactive(self) -> bool:
        """Whether the controller has a terminal."""
        return self._interactive

    async def ask(self, text: str, *, echo: bool, keep: bool = False) -> str | None:
        """Return the line typed at the controller."""
        return (await self._request(text, "ask", echo=echo, keep=keep)).text

    async def pause(self, text: str, *, echo: bool, seconds: float | None) -> str | None:
        """Return the line typed at the controller within `seconds`. Raises ActionFailed if the user aborts."""
        answer = await self._request(text, "pause", echo=echo, seconds=seconds)
        if answer.aborted:
            raise ActionFailed("user requested abort!")
        return answer.text

    async def show(self, text: str) -> None:
        """Show a line on the controller's output."""
        await self._request(text, "show")

    def answer(self, message: PromptAnswer) -> None:
        """Deliver the controller's answer to the waiting prompt."""
        future = self._pending.pop(message.number, None)
        if future is not None and not future.done():
            future.set_result(message)

    async def _request(self, text: str, purpose: Literal["show", "ask", "pause"], **options: Any) -> PromptAnswer:
        self._count += 1
        future: asyncio.Future[PromptAnswer] = asyncio.get_running_loop().create_future()
        self._pending[self._count] = future
        self._send(PromptRequest(self._count, text, purpose, **options))
        return await future


class Worker:
    """Tracks the tasks running in this process."""

    def __init__(
        self,
        setup: WorkerSetup,
        context: TaskContext,
        access: HostAccess,
        outbox: Outbox,
        prompter: RemotePrompter,
    ) -> None:
        self._setup, self._context, self._access = setup, context, access
        self._outbox, self._prompter = outbox, prompter
        self._running: dict[asyncio.Task[None], tuple[str, int] | None] = {}
        self._interruption: asyncio.Task[None] | None = None
        self._gate = LoopGate(context.settings)

    async def take(self, message: Any) -> bool:
        """Handle a message; return False if it asks the worker to exit."""
        match message:
            case RunRound(LoginRound() as work):
                self._log_in(work)
            case RunRound(work, hidden_names, disturbances):
                if self._context.early_answers is not None:
                    self._context.early_answers.reported_disturbances = disturbances
                self._setup.environment.secrets.hidden_names = hidden_names
                await self._begin(work)
            case Define():
                self._setup.shared_tasks.learn(message)
            case NewVariables():
                cast("Any", self._setup.variables).learn(message)
            case Secrets(texts):
                for text in texts:
                    self._setup.environment.secrets.add(text)
            case Release(hosts):
                self._spawn(self._access.release(hosts))
            case Reset(host):
                self._spawn(self._access.reset(host))
            case SetAside():
                self._spawn(self._access.set_aside())
            case CloseSpare():
                self._spawn(self._access.close_spare())
            case CancelAll():
                await self._interrupt()
            case PromptAnswer():
                self._prompter.answer(message)
            case CloseDown():
                return False
            case _:
                raise TypeError(f"unknown message {type(message).__name__}")
        return True

    @property
    def can_wait(self) -> bool:
        """Whether this process can serve another run. Plugins and ansible-core leave state that cannot be dropped."""
        return not (self._setup.plugins.may_have_run or self._access.sessions or self._access.cores)

    async def close(self, *, keeps_connections: bool = False) -> None:
        """Close every connection, or set it aside. Started commands run to their end, unless they were cancelled."""
        if self._interruption is not None:
            await self._interruption
        running = list(self._running)
        self._access.calls.detach()
        self._cancel()
        await asyncio.gather(*running, return_exceptions=True)
        await (self._access.set_aside() if keeps_connections else self._access.close())

    def terminate(self, number: int) -> None:
        """Cancel the running commands and close every connection, then die by the signal `number`."""

        async def die() -> None:
            await self._interrupt()
            await self._access.close()
            await asyncio.sleep(0)  # lets the outbox send
            signal.signal(number, signal.SIG_DFL)
            os.kill(os.getpid(), number)

        self._spawn(die())

    def _interrupt(self) -> asyncio.Task[None]:
        """Cancel the running commands, once. The returned task tells the controller what became of them."""
        begun = dict(self._context.items_begun)  # the cancelled tasks are about to withdraw theirs

        async def report(stopped: Awaitable[Sequence[StoppedTask]]) -> None:
            tasks = (
                replace(task, begun=count()) if (count := begun.get((task.host, task.task_id))) else task
                for task in await stopped
            )
            self._outbox.put(Stopped(tuple(tasks)))

        if self._interruption is None:
            stopped = self._access.calls.interrupt([key for key in self._running.values() if key is not None])
            self._cancel()
            self._interruption = asyncio.create_task(report(stopped))
        return self._interruption

    def _log_in(self, work: LoginRound) -> None:
        self._setup.follow(work.position)
        for host in work.hosts:
            log_in_early(self._context, self._access, self._setup.shared_tasks.tasks[work.task_id], host)

    async def _begin(self, work: Round) -> None:
        self._setup.follow(work.position)
        self._setup.before_round(work)
        mode: RunMode = self._setup.mode
        if isinstance(work, HeldRound):
            mode, self._access.visits.held = work.mode, work.held
        mode.begin(work)
        task = self._setup.shared_tasks.tasks[work.task_id]
        # The coroutines that start here keep this value. A block hides its items itself; see `hidden_values`.
        IS_UNSHOWN.set(task.no_log is True or task.repeat is not None)
        is_synchronous = may_run_synchronously(task, self._context.settings)
        for host in work.hosts:
            if self._context.evaluator.is_overdue:
                await self._context.evaluator.give_way()
            if self._interruption is not None:
                return
            if self._setup.progress:
                self._outbox.put(Progress(host, task.id))
            disturbances = self._own_disturbances
            may_end_now = task.when or is_synchronous
            if may_end_now and (result := self._run_now(mode, task, host, is_synchronous=is_synchronous)):
                self._send_result(task, result, disturbances)
            else:
                self._spawn(self._run(mode, task, host, work), (host, task.id))

    def _run_now(self, mode: RunMode, task: Task, host: str, *, is_synchronous: bool) -> TaskResult | None:
        """Return the result of a task that is skipped or need not wait, which saves creating an asyncio task."""
        try:
            run = mode.task_run(self._context, task, host)
            result = run.skipped()
            if result is None and is_synchronous:
                with running_ahead():  # makes lookups raise NotAhead, because they may block
                    result = run_without_suspending(run.run())
        except AuthorError, NotAhead:
            return None
        return result

    async def _run(self, mode: RunMode, task: Task, host: str, work: Round) -> None:
        """Run `task` on `host`, and send its result."""
        gate = getattr(work, "gate", self._gate)  # a `finished_items.ResumedRound` has its own
        disturbances = self._own_disturbances
        try:
            result = await mode.task_run(self._context, task, host, gate).run()
        except AuthorError as error:  # one of the host's vars files cannot be read
            result = TaskResult(host=host, task_id=task.id, result=author_failure(error), failed=True)
        self._send_result(task, result, disturbances)

    @property
    def _own_disturbances(self) -> int:
        early_answers = self._context.early_answers
        return 0 if early_answers is None else early_answers.own_disturbances

    def _send_result(self, task: Task, result: TaskResult, disturbances_before: int) -> None:
        """Send `result`. If a host may have changed while its task ran, say so first."""
        if self._context.early_answers is not None:
            self._context.early_answers.task_ended(task, result)
        if self._own_disturbances != disturbances_before:
            self._outbox.put(Disturbed())
        self._outbox.put(result)

    def _spawn(self, work: Coroutine[Any, Any, None], answer_for: tuple[str, int] | None = None) -> None:
        """Run the coroutine `work` in the background. If it runs a task, `answer_for` is the pair (host, task id)."""
        running = asyncio.get_running_loop().create_task(work)
        self._running[running] = answer_for
        running.add_done_callback(self._on_done)

    def _on_done(self, ended: asyncio.Task[None]) -> None:
        """Clean up after a finished coroutine. A host's task that was cancelled gets a failed result, or `Stopped`.

        An exception from the coroutine is a bug. The worker then exits, and the controller reports the lost tasks and
        the path of the crash report.
        """
        answer_for = self._running.pop(ended)
        if not ended.cancelled():
            error = ended.exception()
            if error is not None and not isinstance(error, SystemExit):
                self._spawn(exit_after_bug(self._outbox, error, self._context.options.verbosity))
        elif answer_for is not None and self._interruption is None:
            host, task_id = answer_for
            stopped = outcome.failure("Task failed: stopped by the controller")
            self._outbox.put(TaskResult(host=host, task_id=task_id, result=stopped, failed=True))

    def _cancel(self) -> None:
        for running, answer_for in self._running.items():
            if answer_for is not None:
                running.cancel()
