"""The linear strategy: no host starts a task until every active host has finished the previous one."""

from collections.abc import Mapping, Sequence

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task, TaskKind
from pyplay.scheduler.interactive.debugger import DebuggerChoice
from pyplay.scheduler.state import HostState
from pyplay.scheduler.strategy.base import BaseStrategy
from pyplay.tasks.contract.executor import WorkerLost
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.missed_hosts import check_condition


class Linear(BaseStrategy):
    """Runs a batch in rounds. Each round sends one task to all hosts that have reached it, and waits for them."""

    def __init__(self, batch: Batch) -> None:
        super().__init__(batch)
        self._sharers: Sequence[str] = ()  # the hosts that share the result under run_once
        self._represented: Sequence[str] = ()  # those of them that have reached the task

    def run(self) -> None:
        """Run until no host has a task left."""
        batch = self.batch
        batch.publish_hosts()
        while batch.live:
            step = batch.iterator.next_round(batch.live)
            if step.ended:
                batch.end(step.ended)
            if step.task is not None:
                self.advance(step.task, step.hosts)
            self._barrier()

    def advance(self, task: Task, states: Mapping[str, HostState]) -> None:
        """Run `task` on the hosts that have reached it. `states` maps each host to its state after dispatch."""
        self._run_round(task, self.commit(task, states))
        self.expand_includes(task)

    def _run_round(self, task: Task, hosts: Sequence[str]) -> None:
        if task.kind is TaskKind.META:
            self.run_meta(task, hosts)
            return
        if not self.confirm_step(task, hosts[0]):
            return
        self.announce(task, hosts[0])
        if not (hosts := self.admit(task, hosts)):
            return
        try:
            once = self._runs_once(task, hosts[0])
            limit = self.limit(task, hosts[0])
        except AuthorError as error:
            self.fail_task(task, hosts, error)
            return
        self._represented = hosts if once else ()
        if once:
            hosts = (self.context.observer.run_once_host(task, hosts),)
        self._sharers = self._hosts_sharing_result(task, hosts[0]) if once else ()
        ordered = traits_of(task.resolved_action).ordered or task.delegate_facts not in (None, False)
        self.dispatcher.run(task, hosts, limit, ordered=ordered)

    def _runs_once(self, task: Task, host: str) -> bool:
        renderer = self.batch.renderer
        if traits_of(task.resolved_action).once_per_batch or renderer.flag(task.run_once, "run_once", host, task):
            return True
        value = task.run_once and renderer.keyword(task.run_once, "run_once", host, task)
        if value and isinstance(value, str):
            message = f"run_once is the text '{value}': the task runs on every host, but ansible-core would run it once"
            hint = "make the value a boolean with `| bool`"
            self.context.reporter.warn(
                Diagnostic("run-once-text", message, task.origin, help=hint, severity=Severity.WARNING)
            )
        return False

    def _hosts_sharing_result(self, task: Task, host: str) -> Sequence[str]:
        """Return the hosts that receive the result of `task`: all under run_once, otherwise only `host`."""
        if self.batch.renderer.flag(task.run_once, "run_once", host, task):
            return tuple(self.batch.live)
        return (host,)

    def on_result(self, task: Task, result: TaskResult) -> None:
        """Process a host's result. Under run_once, the result applies to all hosts, even if it is a failure."""
        choice = self.debug_result(task, result)
        if choice is DebuggerChoice.REDO:
            return
        result = self.results.take(task, result, self._sharers, shown=choice is not None)
        if result.skipped and task.when and len(self._represented) > 1:
            check_condition(self.batch, task, list(dict.fromkeys((result.host, *self._represented))))
        if result.retried:
            for host in self._represented:
                if host != result.host and host in self._sharers:
                    self.batch.fail(host)
        elif self._sharers and (result.failed or result.unreachable) and not result.ignored:
            self.results.fatal.add(result.host)

    def on_lost(self, task: Task, lost: WorkerLost, host: str) -> None:
        """Handle the death of the worker that was running `task` on `host`."""
        self.results.fail_lost_host(task, lost, host, self._sharers)
        if self._sharers:
            self.results.fatal.add(host)

    def _barrier(self) -> None:
        """Apply the effects that wait until every host has finished the round."""
        batch, results = self.batch, self.results
        results.apply_deferred()
        batch.read_variable_files(list(batch.live))
        if results.fatal:
            batch.fail_all(host for host in list(batch.live) if host not in results.fatal)
            results.fatal.clear()
        if self.publish_departures():
            self._check_fail_percentage()

    def _check_fail_percentage(self) -> None:
        """Abort the run if more of the batch's hosts have failed than max_fail_percentage allows."""
        raw = self.batch.play.max_fail_percentage
        if raw is None:
            return
        if self.batch.failed_percentage > self.batch.renderer.number(raw, "max_fail_percentage"):
            self.context.reporter.no_hosts_remaining()
            self.batch.abort()


class Debug(Linear):
    """The debug strategy. It enters the debugger on failure, unless the task's `debugger` keyword says otherwise."""

    debugger = "on_failed"
