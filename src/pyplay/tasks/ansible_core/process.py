"""One `ansible-playbook` that executes the tasks of one host, one at a time.

A message is a line: a letter for its kind, and JSON. pyplay sends the setup, and then each request. ansible-core sends
`H` with its version at the start, `.` when it has taken a request and each second after that, `P` with the id of the
task's process, `T` to have a template rendered, and `R` with the result.
"""

from __future__ import annotations

import asyncio
import json
import os
import shutil
import signal
import socket
import tempfile
from contextlib import suppress
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import RunnerError
from pyplay.tasks.ansible_core.programs import OLDEST
from pyplay.tasks.deadline import uncounted
from pyplay.transport.shipping.call_status import CallState

if TYPE_CHECKING:
    from collections.abc import Awaitable, Callable, Collection, Mapping

    from pyplay.base.config.settings import Settings
    from pyplay.base.source.shapes import JsonObject
    from pyplay.transport.shipping.call_status import CallStatus

    Render = Callable[[int], Awaitable[JsonObject]]

_PLAYBOOK = Path(__file__).with_name("playbook") / "serve.yml"
_NOWHERE = str(_PLAYBOOK)  # no directory, so it holds no plugins
_ONLY_EXECUTING = {
    **dict.fromkeys(("ASK_PASS", "ASK_VAULT_PASS", "BECOME_ASK_PASS", "ENABLE_TASK_DEBUGGER", "TASK_TIMEOUT"), "0"),
    **dict.fromkeys(("DEPRECATION_WARNINGS", "RETRY_FILES_ENABLED", "DEBUG"), "0"),
    **dict.fromkeys(("CALLBACKS_ENABLED", "STDOUT_CALLBACK"), "default"),
    **dict.fromkeys(("CALLBACK_PLUGINS", "VARS_PLUGINS"), _NOWHERE),
    "CACHE_PLUGIN": "memory",
    "INVENTORY_ENABLED": "host_list",
    "LOG_PATH": os.devnull,
    "VARS_ENABLED": "",
}
"""The settings that switch off what pyplay does itself. All others come from the same ansible.cfg and environment."""
_MAX_LINE = 1 << 31
_MAX_REASON = 2000
_MAX_CONTROL_DIRECTORY = 70  # characters; the path of a socket has about 100 at most
_EXIT_SECONDS = 2


class CoreProcess:
    """The `program` of `host`. It starts with its first task, and again after it was stopped. Implements `Stoppable`.

    Attributes:
        directory: A private directory for the files of tasks, which goes when the process is closed.
    """

    def __init__(self, program: str, host: str, settings: Settings, starts: asyncio.Semaphore) -> None:
        self.program, self.host, self._settings, self._starts = program, host, settings, starts
        self.directory = Path(tempfile.mkdtemp(prefix="pyplay-"))
        self._process: asyncio.subprocess.Process | None = None
        self._turn, self._stopped, self._is_detached = asyncio.Lock(), asyncio.Event(), False
        self._errors, self._heard = b"", 0.0
        self._must_reset = False
        self._task_pid: int | None = None  # since 2.19, the running task leads a process group of its own
        self._render_own: Render | None = None  # of the last task that was not delegated, whose variables a reset reads

    async def execute(
        self,
        request: JsonObject,
        status: CallStatus,
        render: Render,
        setup: Callable[[], JsonObject],
    ) -> bytes:
        """Return the result of `request` as JSON. `render` answers for a template. Raises RunnerError."""
        async with self._turn:
            try:
                await self._reset()
                if not self.alive:
                    with uncounted():
                        async with self._starts:
                            await self._start(setup())
                self._errors, status.session, status.state = b"", self, CallState.SENT
                self._render_own = self._render_own if request["delegate"] else render
                result = await self._ask(request, render)
            except BaseException as error:
                await self._stop(at_once=not self._is_detached)
                if isinstance(error, asyncio.CancelledError) and status.state is CallState.SENT:
                    status.state = CallState.CANCELLED
                raise
            finally:
                self._stopped.set()
            status.state = CallState.FINISHED
            return result

    def reset(self) -> Awaitable[None]:
        """Make the next task log in anew, even if it starts before the result is awaited."""
        self._must_reset = True
        return self._reset_in_turn()

    async def _reset_in_turn(self) -> None:
        async with self._turn:
            await self._reset()

    async def _reset(self) -> None:
        must_reset, self._must_reset = self._must_reset, False
        if must_reset and self.alive and self._render_own:
            with suppress(RunnerError):  # the next task starts another process
                await self._ask({"reset": True}, self._render_own)

    async def close(self) -> None:
        """End the process and its connections, and remove its files."""
        async with self._turn:
            await self._stop(at_once=False)
            shutil.rmtree(self.directory, ignore_errors=True)

    @property
    def alive(self) -> bool:
        """Whether the process runs."""
        return self._process is not None and self._process.returncode is None

    def silence(self) -> float:
        """Return for how many seconds nothing has been heard of the process."""
        return asyncio.get_running_loop().time() - self._heard

    def patience_left(self) -> float:
        """Return after how many more seconds of silence the process is given up."""
        return (self._settings.plugin_timeout or float("inf")) - self.silence()

    def interrupt(self) -> asyncio.Event:
        """Return an event that is set once the cancelled task has stopped the process."""
        self._stopped.clear()
        return self._stopped

    def detach(self) -> None:
        """Let the running task run to its end, even if it is cancelled."""
        self._is_detached = True

    async def _start(self, setup: JsonObject) -> None:
        await self._stop(at_once=True)
        if not self.directory.exists():  # a process that ends removes it
            self.directory = Path(tempfile.mkdtemp(prefix="pyplay-"))
        ours, theirs = socket.socketpair()
        overrides = {f"ANSIBLE_{name}": value for name, value in _ONLY_EXECUTING.items()}
        overrides |= {"ANSIBLE_LOCAL_TEMP": str(self.directory), "PYPLAY_CHANNEL": str(theirs.fileno())}
        (unused := self.directory / "unused").write_text("the passwords come with the setup")  # no script is run again
        overrides |= dict.fromkeys(("ANSIBLE_VAULT_IDENTITY_LIST", "ANSIBLE_VAULT_PASSWORD_FILE"), str(unused))
        overrides |= setup["settings"]
        self._reader, self._writer = await asyncio.open_unix_connection(sock=ours, limit=_MAX_LINE)
        try:
            with theirs:
                self._process = await asyncio.create_subprocess_exec(
                    self.program, "-i", "pyplay,", "-f", "1", _PLAYBOOK, env=os.environ | overrides,
                    stdin=asyncio.subprocess.DEVNULL, stdout=asyncio.subprocess.DEVNULL, stderr=asyncio.subprocess.PIPE,
                    pass_fds=[theirs.fileno()], start_new_session=True,
                )  # fmt: skip
        except OSError as error:
            self._writer.close()
            raise RunnerError(f"cannot start {self.program}: {error.strerror}") from error
        self._errors, self._collecting = b"", asyncio.create_task(self._collect_errors(self._process))
        version: str = json.loads((await self._receive())[1:])
        if tuple(map(int, version.split(".")[:2])) < OLDEST:
            raise RunnerError(f"{self.program} is ansible-core {version}, and 2.16 or newer is needed")
        has_short_path = len(str(self.directory)) <= _MAX_CONTROL_DIRECTORY
        self._send({
            "vault": setup["vault"],
            "directory": str(self.directory),
            "defaults": {"ansible_control_path_dir": str(self.directory)} if has_short_path else {},
            "environment": {name: os.environ.get(name) for name in overrides},
        })  # fmt: skip

    async def _ask(self, request: JsonObject, render: Render) -> bytes:
        self._send(request)
        while (message := await self._receive())[:1] != b"R":
            if message[:1] == b"T":
                self._send(await render(json.loads(message[1:])))
            elif message[:1] == b"P":
                self._task_pid = int(message[1:])
        self._task_pid = None
        return message[1:]

    async def _collect_errors(self, process: asyncio.subprocess.Process) -> None:
        while process.stderr and (data := await process.stderr.read(_MAX_REASON)):
            self._errors = (self._errors + data)[-_MAX_REASON:]

    def _send(self, message: Mapping[str, Any]) -> None:
        self._writer.write(json.dumps(message).encode() + b"\n")

    async def _receive(self) -> bytes:
        """Return the next message. Raises RunnerError if the process has ended or hangs."""
        seconds, self._heard = self._settings.plugin_timeout, asyncio.get_running_loop().time()
        process, line = self._process, b""
        try:
            async with asyncio.timeout(seconds or None):
                with suppress(ConnectionError):
                    line = await self._read_line()
        except TimeoutError:
            await self._stop(at_once=True)
            message = f"{self.program} has not answered for {seconds:g} s (plugin_timeout), and was stopped"
            raise RunnerError(message) from None
        if line.endswith(b"\n"):
            return line
        await self._stop(at_once=False)
        reason = self._errors.decode("utf-8", "replace").strip() or "it gave no reason"
        raise RunnerError(f"{self.program} has ended with status {process and process.returncode}: {reason}")

    async def _read_line(self) -> bytes:
        """Return the next line, or b"" once the process has ended. Its task's process may keep the socket open."""
        while True:
            with suppress(TimeoutError):
                async with asyncio.timeout(_EXIT_SECONDS):
                    return await self._reader.readline()
            if not self.alive:
                return b""

    async def _stop(self, *, at_once: bool) -> None:
        """End the process with all that it has started. Unless that is `at_once`, it gets the time to clean up."""
        process, self._process = self._process, None
        task_pid, self._task_pid = self._task_pid, None
        if process is None:
            return
        if self._is_detached:
            self._writer.close()
            await process.wait()
            return
        await self._close_ssh_masters()
        self._writer.close()
        if task_pid:
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(task_pid, signal.SIGTERM)
        for number in (signal.SIGTERM, signal.SIGKILL) if at_once else (0, signal.SIGKILL):
            with suppress(ProcessLookupError, PermissionError):
                os.killpg(process.pid, number)
            await asyncio.wait([self._collecting], timeout=_EXIT_SECONDS)  # the pipe ends with the last process
            if self._collecting.done() and not at_once:
                break  # a daemon that a local task has started stays
        await process.wait()

    async def _close_ssh_masters(self) -> None:
        for path in self.directory.glob("*"):
            if path.is_socket():
                with suppress(OSError):
                    ssh = await asyncio.create_subprocess_exec(
                        self._settings.ssh_executable, "-F", "none", "-S", path, "-O", "exit", "host",
                        stdin=asyncio.subprocess.DEVNULL, stderr=asyncio.subprocess.DEVNULL,
                    )  # fmt: skip
                    await ssh.wait()


class CoreProcesses:
    """The processes of one worker's hosts. Implements `hosts.access.Sessions`."""

    def __init__(self, settings: Settings) -> None:
        self._settings = settings
        self._processes: dict[tuple[str, str], CoreProcess] = {}
        self._starts = asyncio.Semaphore(2)  # a start takes a second of CPU time, and there is a worker for each core

    def of(self, host: str, program: str) -> CoreProcess:
        """Return the process in which `program` executes the tasks of `host`."""
        if (host, program) not in self._processes:
            self._processes[host, program] = CoreProcess(program, host, self._settings, self._starts)
        return self._processes[host, program]

    def release(self, hosts: Collection[str]) -> Awaitable[object]:
        """End the processes of `hosts`."""
        return asyncio.gather(*(self._processes.pop(key).close() for key in list(self._processes) if key[0] in hosts))

    def reset(self, host: str | None = None) -> Awaitable[object]:
        """End the connections of `host`, or all processes."""
        if host is None:
            return self.release({name for name, _ in self._processes})
        return asyncio.gather(*(process.reset() for process in self._processes.values() if process.host == host))
