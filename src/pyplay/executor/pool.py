"""The controller's side of the worker pool: send tasks to workers, collect results, replace dead workers.

Each host is assigned to one worker for the whole run, so that its connections can stay open. Workers are forked by a
helper process, the *zygote*. Each worker communicates with the controller over its own socket.
"""

from __future__ import annotations

import os
import selectors
import socket
import time
from collections import deque
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.portable import usable_cpus
from pyplay.base.source import inputs
from pyplay.executor.frames import FrameReader, frame
from pyplay.executor.spare import CLOSE_SECONDS, SpareWorkers, WaitingWorkers
from pyplay.executor.wire import (
    WAITING,
    Bug,
    CancelAll,
    CloseDown,
    CloseSpare,
    Disturbed,
    PromptAnswer,
    PromptRequest,
    Records,
    Release,
    Reset,
    RunRound,
    Secrets,
    SetAside,
    Stopped,
    VariablesRead,
)
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.secrets import Derived, Hidden, SecretTexts
from pyplay.tasks.contract.executor import Notice, Progress, StoppedTask, WorkerLost
from pyplay.tasks.contract.interrupts import UNINTERRUPTED
from pyplay.tasks.contract.messages import (
    Activity,
    ItemResult,
    JobReport,
    LoginRound,
    LoopStart,
    OutputLines,
    Round,
    TaskResult,
)
from pyplay.tasks.contract.terminal import Aborted, ControllerTerminal, Terminal
lazy from pyplay.executor.shared_tasks import SharedTasks
lazy from pyplay.executor.zygote import WorkerHandle, Zygote
lazy from pyplay.language.playbook.model import Task

Answer = ItemResult | JobReport | Notice | TaskResult | WorkerLost | Progress | Activity | OutputLines | LoopStart

_READ_SIZE = 1 << 18
_CANCEL_SECONDS = 30.0  # for a busy worker to report what it has cancelled


@dataclass(slots=True)
class _Worker:
    handle: WorkerHandle
    reader: FrameReader = field(default_factory=FrameReader)
    bug: str = ""  # the worker's crash message
    # by host and task id, whether a loop item has changed something
    running: dict[tuple[str, int], bool] = field(default_factory=dict[tuple[str, int], bool])
    stopped: Sequence[StoppedTask] | None = None  # its answer to CancelAll

    def stopped_tasks(self) -> Iterable[StoppedTask]:
        """Return what became of the worker's tasks after CancelAll, including those that it has said nothing about."""
        tasks = {key: StoppedTask(*key, "may still be running") for key in self.running}
        tasks |= {(task.host, task.task_id): task for task in self.stopped or ()}
        return [replace(task, changed=task.changed or self.running.get(key, False)) for key, task in tasks.items()]


class WorkerPool:
    """The pool of workers. Implements `executor.Executor`.

    At most `size` workers are used, by default one per core. Each is forked when it gets its first host.

    `shared_tasks` holds the plays and tasks that both the controller and the workers have. The secrets that workers
    decrypt are added to `secrets`. `terminal` shows the workers' prompts.

    If the pool `relays_secrets`, every worker learns the secrets of the others, since variables pass between hosts.

    A task that `needs_one_worker` runs in the first, whatever its hosts.
    """

    def __init__(
        self,
        shared_tasks: SharedTasks,
        secrets: SecretTexts,
        *,
        size: int | None = None,
        terminal: Terminal | None = None,
        relays_secrets: bool = False,
        needs_one_worker: Callable[[Task], bool] = lambda _: False,
    ) -> None:
        self._needs_one_worker = needs_one_worker
        self._relays_secrets = relays_secrets
        self._shared, self._codec, self._secrets = shared_tasks, shared_tasks.codec, secrets
        self._size = max(1, size or usable_cpus())
        self._terminal = terminal or ControllerTerminal()
        self._selector = selectors.DefaultSelector()
        self._workers: list[_Worker] = []
        self._worker_indexes: dict[str, int] = {}
        self._host_counts: list[int] = []
        self._definitions: list[bytes] = []
        self._pending: list[Answer] = []
        # Prompts from workers. Each is shown only after all earlier answers have been processed.
        self._prompt_requests: deque[tuple[_Worker, PromptRequest]] = deque()
        self._cached_answers: dict[str, str | None] = {}  # answers to questions that are asked only once
        self._zygote: Zygote | None = None
        self._disturbances = 0  # see `tasks.lookahead.early_answers`

        self._spare: SpareWorkers | None = None
        self._may_be_kept = False  # until a worker is cancelled or dies
        self._keeps_connections = False
        self._has_spare_connections = False
        self._first_change: int | None = None  # the first task that may have changed a host since they became spare
        self._inputs: int | None = None  # a file descriptor. macOS can lose one in transit if the sender closes it

    def start(self, zygote: Zygote) -> None:
        """Set the `zygote` that forks the workers, and request the first worker in the background.

        Raises WorkerError if the system refuses a socket, or if the zygote has exited.
        """
        self._zygote = zygote
        zygote.expect()

    def join(self, spare: SpareWorkers, *, may_be_kept: bool, is_preview: bool) -> None:
        """Make this one of several runs of a command. If the workers `may_be_kept`, `close` leaves them to `spare`.

        A run that `is_preview` then releases no host, since the next run needs the same ones.
        """
        spare.begin_run()
        self._spare, self._may_be_kept, self._keeps_connections = spare, may_be_kept, may_be_kept and is_preview

    def take_over(self, waiting: WaitingWorkers, log: int, inputs_fd: int) -> None:
        """Like `start`, with the workers of an earlier run. The pool closes `inputs_fd`, which has the new inputs."""
        self._zygote, self._inputs = waiting.zygote, inputs_fd
        self._worker_indexes, self._host_counts = waiting.indexes, waiting.host_counts
        self._workers = [_Worker(handle) for handle in waiting.handles]
        for worker in self._workers:
            self._selector.register(worker.handle.socket, selectors.EVENT_READ, worker)
        self._has_spare_connections = True
        waiting.send_setup([log, inputs_fd])

    def define(self, tasks: Sequence[Task]) -> None:
        """Register tasks created after `start`."""
        definition = self._shared.announce(tuple(tasks))
        message = self._encode(definition)
        self._shared.learn(definition)
        self._definitions.append(message)
        self._send_to_all(message)

    def dispatch(self, work: Round) -> None:
        """Start one task on the round's hosts concurrently."""
        if self._has_spare_connections and self._first_change not in (None, work.task_id):
            # A new login may now differ from an old one: the user may have other groups, or the name another address.
            self._has_spare_connections = False
            self._send_to_all(self._encode(CloseSpare()))
        hosts_by_worker: dict[int, list[str]] = {}
        for host in work.hosts:
            hosts_by_worker.setdefault(self._worker_index_of(host), []).append(host)
        if (task := self._shared.tasks.get(work.task_id)) and self._needs_one_worker(task):
            for index in hosts_by_worker:
                self._worker(index)  # the hosts' own workers must exist from their first task on
            hosts_by_worker = {0: [*work.hosts]}
        for index, hosts in hosts_by_worker.items():
            worker = self._worker(index)  # forking here lets one worker start its hosts while the next is forked
            for host in () if isinstance(work, LoginRound) else hosts:
                worker.running[host, work.task_id] = False
            worker_round = work if len(hosts) == len(work.hosts) else replace(work, hosts=tuple(hosts))
            self._send(worker, self._encode(RunRound(worker_round, self._secrets.hidden_names, self._disturbances)))

    @property
    def has_answers(self) -> bool:
        """Whether `receive` would return an answer without blocking."""
        return bool(self._pending)

    def receive(self, timeout: float | None = None) -> Iterable[Answer]:
        """Wait for an answer, and return all available answers. If `timeout` seconds pass first, return nothing."""
        deadline = None if timeout is None else time.monotonic() + timeout
        while not self._pending:
            if self._prompt_requests:
                worker, request = self._prompt_requests.popleft()
                self._send(worker, self._encode(self._prompt(request)))
                continue
            remaining = None if deadline is None else max(0.0, deadline - time.monotonic())
            ready = self._selector.select(remaining)
            for key, _ in ready:
                if not self._read(key.data):
                    self._replace_dead_worker(key.data)
            if not ready and deadline is not None:
                break
        answers, self._pending = self._pending, []
        return answers

    def release(self, hosts: Iterable[str]) -> None:
        """Close the connections of hosts that have no play left."""
        if self._keeps_connections:
            return
        hosts_by_worker: dict[int, list[str]] = {}
        for host in hosts:
            if host in self._worker_indexes:
                hosts_by_worker.setdefault(self._worker_indexes[host], []).append(host)
        for index, names in hosts_by_worker.items():
            self._send(self._workers[index], self._encode(Release(tuple(names))))

    def set_aside(self) -> None:
        """Prepare the connections for a pause of any length, such as the wait for approval."""
        self._has_spare_connections, self._first_change = True, None
        self._send_to_all(self._encode(SetAside()))

    def reset_connection(self, host: str) -> None:
        """Close the host's connections in every worker."""
        self._send_to_all(self._encode(Reset(host)))

    def cancel(self) -> Sequence[StoppedTask]:
        """Cancel the running tasks on every host, and return what became of them. Ctrl-C ends the wait for that."""
        self._may_be_kept = False
        self._send_to_all(self._encode(CancelAll()))
        deadline = time.monotonic() + _CANCEL_SECONDS
        with suppress(KeyboardInterrupt):
            while any(worker.stopped is None for worker in self._workers) and time.monotonic() < deadline:
                for key, _ in self._selector.select(deadline - time.monotonic()):
                    if not self._read(key.data):
                        self._forget(key.data)
                        key.data.stopped = key.data.stopped or ()
        results = [answer for answer in self._pending if isinstance(answer, TaskResult)]
        finished = [StoppedTask(result.host, result.task_id, "finished", result.changed) for result in results]
        stopped = [*finished, *(task for worker in self._workers for task in worker.stopped_tasks())]
        items: dict[tuple[str, int], list[ItemResult]] = {}
        for item in (answer for answer in self._pending if isinstance(answer, ItemResult)):
            items.setdefault((item.host, item.task_id), []).append(item)
        return [replace(task, items=tuple(items.get((task.host, task.task_id), ()))) for task in stopped]

    def close(self) -> None:
        """End the workers. They first stop pyplay's processes on the hosts, so that nothing is left behind."""
        if self._zygote is None:
            return
        spare, self._spare = self._spare, None
        is_idle = bool(self._workers) and not any(worker.running for worker in self._workers)
        if spare is not None and spare.end_run() and self._may_be_kept and is_idle:
            self._leave_workers_to(spare, self._zygote)
        else:
            self._send_to_all(self._encode(CloseDown()))
            self._drain(time.monotonic() + CLOSE_SECONDS)
            self._zygote.close()
        self._workers.clear()
        self._selector.close()
        self._zygote = None
        if self._inputs is not None:
            os.close(self._inputs)

    def _leave_workers_to(self, spare: SpareWorkers, zygote: Zygote) -> None:
        """Ask the workers to wait for the next run. If one of them exits instead, end them all."""
        self._send_to_all(self._encode(CloseDown(may_wait=True)))
        deadline = time.monotonic() + CLOSE_SECONDS
        waiting_count = 0
        while self._selector.get_map() and (remaining := deadline - time.monotonic()) > 0:
            for key, _ in self._selector.select(remaining):
                worker: _Worker = key.data
                data = _receive(worker.handle.socket)
                is_waiting = WAITING in list(worker.reader.feed(data))
                waiting_count += is_waiting
                if is_waiting or not data:
                    self._selector.unregister(worker.handle.socket)
        handles = [worker.handle for worker in self._workers]
        workers = WaitingWorkers(zygote, handles, self._worker_indexes, self._host_counts)
        if waiting_count == len(handles):
            spare.keep(workers)
        else:
            workers.close()

    def _drain(self, deadline: float) -> None:
        """Read until every worker has closed its socket or `deadline` has passed, then stop the remaining workers."""
        while self._selector.get_map() and (remaining := deadline - time.monotonic()) > 0:
            for key, _ in self._selector.select(remaining):
                worker: _Worker = key.data
                if not _receive(worker.handle.socket):
                    self._forget(worker)
        for worker in self._workers:
            if worker.handle.socket.fileno() >= 0:
                self._forget(worker)
                self._reap(worker)

    def _worker_index_of(self, host: str) -> int:
        """Return the index of the worker that runs `host`.

        A new host is assigned to the worker with the fewest hosts. `localhost` usually has plays of its own, so it does
        not count, and no worker is forked for it alone.
        """
        if host == "localhost":
            return self._worker_indexes.setdefault(host, 0)
        index = self._worker_indexes.get(host)
        if index is None:
            if len(self._host_counts) < self._size:
                index = len(self._host_counts)
                self._host_counts.append(0)
            else:
                index = self._host_counts.index(min(self._host_counts))
            self._worker_indexes[host] = index
            self._host_counts[index] += 1
        return index

    def _worker(self, index: int) -> _Worker:
        if index == len(self._workers):
            self._workers.append(self._fork())
        return self._workers[index]

    def _fork(self) -> _Worker:
        if self._zygote is None:
            raise RuntimeError("the pool is not started")
        worker = _Worker(self._zygote.fork())
        self._selector.register(worker.handle.socket, selectors.EVENT_READ, worker)
        for message in self._definitions:
            self._send(worker, message)
        return worker

    def _encode(self, message: Any) -> bytes:
        return frame(self._codec.encode(message))

    def _send_to_all(self, message: bytes) -> None:
        for worker in self._workers:
            self._send(worker, message)

    def _send(self, worker: _Worker, message: bytes) -> None:
        """Send a message to a worker.

        Errors are ignored, because a dead worker is detected when `_read` gets end-of-file.
        """
        with UNINTERRUPTED, suppress(OSError):  # after half a message, the worker could not read `CancelAll`
            worker.handle.socket.sendall(message)

    def _read(self, worker: _Worker) -> bool:
        """Handle what the worker has sent. Return False if it has exited."""
        with UNINTERRUPTED:  # or results would be lost, and `cancel` might start to read in the middle of a message
            data = _receive(worker.handle.socket)
            for payload in worker.reader.feed(data):
                for message in self._codec.decode(payload):
                    self._handle_message(worker, message)
        return bool(data)

    def _learn_secrets(self, texts: Sequence[str]) -> None:
        # A host can choose a derived secret, and must not decide what is masked for others, unless `no_log` says so.
        shared = (text for text in texts if isinstance(text, Hidden) or not isinstance(text, Derived))
        new = tuple(text for text in shared if text not in self._secrets)
        for text in texts:
            self._secrets.add(text)
        if new and self._relays_secrets:
            self._definitions.append(message := self._encode(Secrets(new)))
            self._send_to_all(message)

    def _handle_message(self, worker: _Worker, message: Any) -> None:
        if isinstance(message, PromptRequest):
            self._prompt_requests.append((worker, message))
        elif isinstance(message, Bug):
            worker.bug = message.message
        elif isinstance(message, Records):
            inputs.view().add_records(message.records)
        elif isinstance(message, VariablesRead):
            inputs.variables_read.update(message.names)
        elif isinstance(message, Secrets):
            self._learn_secrets(message.texts)
        elif isinstance(message, Disturbed):
            self._disturbances += 1
        elif isinstance(message, Stopped):
            worker.stopped = message.tasks
        else:
            if isinstance(message, ItemResult) and message.result.get("changed") is True:
                worker.running[message.host, message.task_id] = True
            if isinstance(message, TaskResult):
                worker.running.pop((message.host, message.task_id), None)
                if self._has_spare_connections and self._first_change is None and self._may_have_changed(message):
                    self._first_change = message.task_id
            self._pending.append(message)

    def _may_have_changed(self, result: TaskResult) -> bool:
        """Whether a task may have changed something. A command may have, whatever its `changed_when` says."""
        runs_command = traits_of(self._shared.tasks[result.task_id].resolved_action).runs_command
        return not (result.skipped or result.check_mode) and (result.changed or result.failed or runs_command)

    def _prompt(self, request: PromptRequest) -> PromptAnswer:
        if request.purpose == "show":
            self._terminal.show(request.text)
            return PromptAnswer(request.number, None)
        if request.purpose == "pause":
            try:
                typed = self._terminal.pause(
                    self._secrets.mask(request.text), echo=request.echo, seconds=request.seconds
                )
            except Aborted:
                return PromptAnswer(request.number, None, aborted=True)
            return PromptAnswer(request.number, typed)
        if request.text in self._cached_answers:
            return PromptAnswer(request.number, self._cached_answers[request.text])
        typed = self._terminal.ask(request.text, echo=request.echo)
        if request.keep:
            self._cached_answers[request.text] = typed
        return PromptAnswer(request.number, typed)

    def _replace_dead_worker(self, worker: _Worker) -> None:
        """Replace a dead worker and report its unanswered tasks."""
        self._may_be_kept = False
        self._disturbances += 1
        self._forget(worker)
        self._prompt_requests = deque(entry for entry in self._prompt_requests if entry[0] is not worker)
        end = self._reap(worker)
        reason = worker.bug or f"the worker process {worker.handle.pid} died: {end}"
        self._pending.append(WorkerLost(tuple(worker.running), reason))
        self._workers[self._workers.index(worker)] = self._fork()

    def _forget(self, worker: _Worker) -> None:
        with suppress(KeyError):  # Ctrl-C may have interrupted `_leave_workers_to`
            self._selector.unregister(worker.handle.socket)
        worker.handle.socket.close()

    def _reap(self, worker: _Worker) -> str:
        return "" if self._zygote is None else self._zygote.reap(worker.handle.pid)


def _receive(channel: socket.socket) -> bytes:
    try:
        return channel.recv(_READ_SIZE)
    except OSError:
        return b""
