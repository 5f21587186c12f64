"""The free and host_pinned strategies: each host runs its tasks without waiting for the other hosts.

There are `forks` slots, and a host needs one to run a task. `free` gives a slot to the host that has waited longest.
`host_pinned` lets a host keep its slot until it finishes the play, so at most `forks` hosts are in progress.
"""

from collections import Counter, deque

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.scheduler.interactive.debugger import DebuggerChoice
from pyplay.scheduler.strategy.base import BaseStrategy
from pyplay.tasks.contract.executor import WorkerLost
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.scheduler.batch import Batch


class Free(BaseStrategy):
    """Runs each host of a batch independently."""

    pinned = False

    def __init__(self, batch: Batch) -> None:
        super().__init__(batch)
        self._ready: deque[str] = deque(batch.hosts)
        self._waiting: dict[int, deque[str]] = {}  # hosts that a throttle holds back, by task
        self._running: Counter[int] = Counter()  # hosts in flight, by task
        self._announced_task: Task | None = None
        self._warned = False

    def run(self) -> None:
        """Run until no host has a task left or in progress."""
        self.batch.publish_hosts()
        while True:
            self._fill_slots()
            if not self.dispatcher.in_flight:
                return
            self.dispatcher.receive()
            self.publish_departures()

    def _fill_slots(self) -> None:
        """Dispatch tasks to ready hosts while slots are free."""
        rounds: dict[Task, list[str]] = {}
        free_slots = self.forks - len(self.dispatcher.in_flight)
        while free_slots > 0 and self._ready:
            host = self._ready.popleft()
            task = self._next_task(host) if host in self.batch.live else None
            if task is not None:
                rounds.setdefault(task, []).append(host)
                free_slots -= 1
        self.publish_departures()  # some hosts may have finished meanwhile
        for task, hosts in rounds.items():
            self.dispatcher.send(task, hosts)

    def _next_task(self, host: str) -> Task | None:
        """Return the next task to dispatch to `host`. Meta tasks on the way are run here, in the controller."""
        iterator = self.batch.iterator
        if host in self.batch.live:
            self.batch.read_variable_files((host,))
        while host in self.batch.live:
            state, task = iterator.peek(host)
            if task is None:
                self.batch.end({host: state})
                return None
            if task.kind is not TaskKind.META and self._is_throttled(task, host):
                return None
            self.commit(task, {host: state})
            if task.kind is TaskKind.META:
                self._run_meta_on_host(task, host)
            elif self.confirm_step(task, host) and self.admit(task, (host,)):
                self._warn_about_lockstep(task)
                self._running[task.id] += 1
                return task
        return None

    def _run_meta_on_host(self, task: Task, host: str) -> None:
        before = len(self.batch.live)
        self.run_meta_unannounced(task, (host,), self.before_answer)
        self.results.apply_deferred()
        if len(self.batch.live) > before:  # clear_host_errors brought hosts back
            scheduled = {
                *self._ready,
                *self.dispatcher.in_flight,
                host,
                *(h for throttled in self._waiting.values() for h in throttled),
            }
            self._ready.extend(other for other in self.batch.live if other not in scheduled)

    def _is_throttled(self, task: Task, host: str) -> bool:
        """Whether `throttle` keeps `host` from starting `task` now. If so, the host is queued to continue later."""
        if task.throttle is None:
            return False
        try:
            limit = self.limit(task, host)
        except AuthorError as error:
            self.commit(task, {host: self.batch.iterator.peek(host)[0]})
            self.before_answer(task, host)
            self.fail_task(task, (host,), error)
            self._ready.append(host)
            return True
        if self._running[task.id] < limit:
            return False
        self._waiting.setdefault(task.id, deque()).append(host)
        return True

    def before_answer(self, task: Task, host: str) -> None:
        """Announce `task` again if the last result shown belonged to another task."""
        if task is not self._announced_task:
            self._announced_task = task
            self.announce(task, host)

    def on_result(self, task: Task, result: TaskResult) -> None:
        """Process a host's result and let the host continue."""
        choice = self.debug_result(task, result)
        if choice is DebuggerChoice.REDO:
            return
        self.results.take(task, result, shown=choice is not None)
        self._finish_task(task, result.host)

    def on_lost(self, task: Task, lost: WorkerLost, host: str) -> None:
        """Handle the death of the worker that was running `task` on `host`."""
        self.results.fail_lost_host(task, lost, host)
        self._finish_task(task, host)

    def _finish_task(self, task: Task, host: str) -> None:
        self.results.apply_deferred()
        self.expand_includes(task, keep=True)
        self.results.fatal.clear()
        self._running[task.id] -= 1
        if throttled := self._waiting.get(task.id):
            self._ready.appendleft(throttled.popleft())
        if self.pinned:
            self._ready.appendleft(host)
        else:
            self._ready.append(host)

    def _warn_about_lockstep(self, task: Task) -> None:
        """Warn once about keywords that need lock-step execution. Source: Ansible's free strategy."""
        names = [name for name in ("run_once", "any_errors_fatal") if getattr(task, name)]
        if self.batch.play.max_fail_percentage is not None:
            names.append("max_fail_percentage")
        if names and not self._warned:
            self._warned = True
            message = f"{' and '.join(names)} has no effect under this strategy, because hosts run independently"
            self.context.reporter.warn(Diagnostic("no-lock-step", message, task.origin, severity=Severity.WARNING))


class HostPinned(Free):
    """The host_pinned strategy: a host keeps its slot until it has finished the play."""

    pinned = True
