"""Dispatch a task to hosts and collect the results, limiting the number of hosts in flight.

A host is *in flight* from the moment its task is sent to a worker until the task's result arrives. An *answer* is any
message about a running task: the result of a loop item, the status of an async job, or the final result.
"""

from collections import OrderedDict, deque
from collections.abc import Callable, Iterable, Iterator, Sequence

from pyplay.base.dataclass import replace
from pyplay.tasks.contract.executor import Notice, Progress, WorkerLost
from pyplay.tasks.contract.messages import Activity, ItemResult, JobReport, LoopStart, OutputLines, Round, TaskResult
lazy from pyplay.base.source.shapes import ResultView
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.scheduler.context import RunContext
lazy from pyplay.scheduler.hidden_values import BlockSecrecy

LOST = "worker_lost"
"""The key that marks a result of `run_quietly` for a host whose worker has died."""


class Dispatcher:
    """Tracks the hosts of one batch that are in flight. `in_flight` maps each of them to its task.

    `on_result` is called with each final result, and `on_lost` with each host whose worker died.
    """

    def __init__(
        self,
        context: RunContext,
        rounds: Callable[[Task, Sequence[str], int], Sequence[Round]],
        on_result: Callable[[Task, TaskResult], None],
        on_lost: Callable[[Task, WorkerLost, str], None],
        before_answer: Callable[[Task, str], None],
        *,
        secrecy: BlockSecrecy,
    ) -> None:
        self._context, self._on_result, self._on_lost = context, on_result, on_lost
        self._rounds = rounds  # builds the messages that tell workers to run a task on given hosts
        self.in_flight: dict[str, Task] = {}
        self._host_order: OrderedDict[str, None] = OrderedDict()  # answers are processed in this host order
        self._buffered: dict[str, list[TaskResult | ItemResult | JobReport]] = {}  # answers that arrived out of order
        self._before_answer = before_answer  # called before a host's answer is displayed
        self._secrecy = secrecy

    def run(self, task: Task, hosts: Sequence[str], limit: int, *, ordered: bool = False) -> None:
        """Run `task` on `hosts`, at most `limit` at a time, and wait for all of them.

        If `ordered` is set, answers are processed in the order of `hosts`. That is needed for tasks whose effects
        depend on the order.
        """
        waiting = deque(hosts)
        if self._host_order or ordered:
            self._host_order = OrderedDict.fromkeys(hosts if ordered else ())
        position = self._context.recorder.position
        while waiting or self.in_flight:
            free_slots = min(limit - len(self.in_flight), len(waiting))
            if free_slots > 0:
                self.send(task, [waiting.popleft() for _ in range(free_slots)], position)
            self.receive()

    def send(self, task: Task, hosts: Sequence[str], position: int | None = None) -> None:
        """Start `task` on `hosts`.

        `position` is a position in the log of variable changes (see `record`). The task sees the changes up to there.
        By default, it sees all changes so far.
        """
        log_position = self._context.recorder.position if position is None else position
        self.in_flight.update(dict.fromkeys(hosts, task))
        self._context.reporter.task_sent(task.id, hosts)
        for work in self._rounds(task, hosts, log_position):
            self._context.pool.dispatch(work)

    def receive(self) -> None:
        """Wait for an answer, then process all available ones."""
        reporter, pool = self._context.reporter, self._context.pool
        if not pool.has_answers:
            reporter.caught_up()
        for event in pool.receive(self._context.beat):
            if isinstance(event, (TaskResult, ItemResult, JobReport)):
                for answer in self._in_order(event) if event.host in self._host_order else (event,):
                    self._process_answer(answer)
            elif isinstance(event, Progress):
                reporter.host_started(event.host, event.task_id)
            elif isinstance(event, (Activity, OutputLines)):
                reporter.task_advanced(event)
            elif isinstance(event, LoopStart):
                self._context.observer.loop_began(event)
            elif isinstance(event, Notice):
                reporter.warn(event.diagnostic)
            else:
                self._handle_lost_worker(event)

    def _process_answer(self, answer: TaskResult | ItemResult | JobReport) -> None:
        is_final = isinstance(answer, TaskResult)
        task = self.in_flight.pop(answer.host, None) if is_final else self.in_flight.get(answer.host)
        if task is None:
            return
        self._before_answer(task, answer.host)
        if is_final:
            self._on_result(task, answer)
        elif isinstance(answer, ItemResult):
            if task.repeat is not None and self._secrecy.hides(task, answer.result):
                answer = replace(answer, private=True)
            self._context.observer.item_received(task, answer)
            item = self._context.changes.take_item(answer)
            self._context.reporter.item_ended(item, action=item.action or task.resolved_action)
        else:
            self._context.reporter.job_asked(answer)

    def _in_order(self, answer: TaskResult | ItemResult | JobReport) -> Iterator[TaskResult | ItemResult | JobReport]:
        """Buffer `answer`, and yield all buffered answers that can now be processed in host order.

        A host's answers are released only after every earlier host has delivered its final result.
        """
        self._buffered.setdefault(answer.host, []).append(answer)
        while self._host_order and (answers := self._buffered.pop(next(iter(self._host_order)), None)) is not None:
            if isinstance(answers[-1], TaskResult):
                self._host_order.popitem(last=False)  # before yielding: the debugger may dispatch the host again
                yield from answers
            else:
                yield from answers
                return

    def _handle_lost_worker(self, lost: WorkerLost) -> None:
        """Process all buffered answers, then fail the hosts of the dead worker. Host order is no longer kept."""
        buffered = [self._buffered.get(host, ()) for host in self._host_order]
        self._host_order, self._buffered = OrderedDict(), {}
        for answers in buffered:
            for answer in answers:
                self._process_answer(answer)
        for host, _ in lost.hosts:
            if (task := self.in_flight.pop(host, None)) is not None:
                self._before_answer(task, host)
                self._on_lost(task, lost, host)


def run_quietly(context: RunContext, rounds: Iterable[Round], throttle: int = 0) -> Iterator[tuple[str, ResultView]]:
    """Run `rounds`, each for one host, and yield their hosts and results. Reporters see only warnings."""
    forks = max(1, context.options.forks)
    waiting, running = deque(rounds), set[tuple[str, int]]()
    while waiting or running:
        while waiting and len(running) < min(forks, throttle or forks):
            work = waiting.popleft()
            running.add((work.hosts[0], work.task_id))
            context.pool.dispatch(work)
        for answer in context.pool.receive():
            if isinstance(answer, Notice):
                context.reporter.warn(answer.diagnostic)
            elif isinstance(answer, WorkerLost):
                lost, running = running.intersection(answer.hosts), running.difference(answer.hosts)
                yield from ((host, {"failed": True, "msg": answer.reason, LOST: True}) for host, _ in lost)
            elif isinstance(answer, TaskResult) and (answer.host, answer.task_id) in running:
                running.remove((answer.host, answer.task_id))
                yield answer.host, answer.result
