"""The base class of all strategies, with the operations that they share.

It moves hosts to a task, announces the task, runs meta tasks, processes results and expands includes. A subclass
decides which hosts run which task next.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.model import Block, Repeat, Task, TaskKind
from pyplay.scheduler import meta
from pyplay.scheduler.dispatcher import Dispatcher
from pyplay.scheduler.includes import Includes
from pyplay.scheduler.interactive.debugger import Debugger, DebuggerChoice, should_debug
from pyplay.scheduler.results import Results
from pyplay.scheduler.state import HostState, Phase
from pyplay.tasks.contract.executor import WorkerLost
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.scheduler.batch import Batch


class BaseStrategy(ABC):
    """The base class of strategies, for one batch. `debugger` is the default condition for entering the debugger."""

    debugger = "never"

    def __init__(self, batch: Batch) -> None:
        self.batch, self.context = batch, batch.context
        self.results = Results(batch)
        self.includes = Includes(batch, self.results, self.on_included)
        self.forks = max(1, batch.context.options.forks)
        self.dispatcher = Dispatcher(
            batch.context, self._rounds, self.on_result, self.on_lost, self.before_answer, secrecy=batch.secrecy
        )
        self._departure_count = 0

    @abstractmethod
    def run(self) -> None:
        """Run until no host has a task left."""

    def publish_departures(self) -> bool:
        """Update the variables that list the remaining hosts. Return whether a host has left or failed."""
        self.batch.publish_added_hosts()
        if (count := self.batch.departure_count) == self._departure_count:
            return False
        self._departure_count = count
        self.batch.publish_hosts()
        return True

    def _rounds(self, task: Task, hosts: Sequence[str], position: int) -> Sequence[Round]:
        """Return the messages that make workers run `task` on `hosts`. Plans may split or extend them."""
        return self.context.observer.rounds(self.batch.iterator, task, [Round(task.id, tuple(hosts), position)])

    def before_answer(self, task: Task, host: str) -> None:  # noqa: B027  # optional
        """Called before a result from `host` is displayed. By default, `task` has already been announced by then."""

    def on_included(self, include: Task, blocks: Sequence[Block], hosts: Sequence[str]) -> None:  # noqa: B027  # optional
        """Inspect the `blocks` that `include` loaded for `hosts`, before they run."""

    @abstractmethod
    def on_result(self, task: Task, result: TaskResult) -> None:
        """Process the result of `task` on a host."""

    @abstractmethod
    def on_lost(self, task: Task, lost: WorkerLost, host: str) -> None:
        """Handle the death of the worker that was running `task` on `host`."""

    def debug_result(self, task: Task, result: TaskResult) -> DebuggerChoice | None:
        """If the debugger applies, show `result` and enter the debugger, which may dispatch the task again.

        Returns the user's decision, or None if the debugger does not apply.
        """
        settings = self.context.settings
        default = "on_failed" if settings.enable_task_debugger else self.debugger
        if (task.debugger is None and default == "never") or self.context.options.planning or result.halts:
            return None
        if not should_debug(task, result, default=default, ignored_too=not settings.task_debugger_ignore_errors):
            return None
        self.context.reporter.host_ended(result, action=result.action or task.resolved_action)
        session = Debugger(self.batch, task, result)
        choice = session.run()
        if choice is DebuggerChoice.REDO:
            self.dispatcher.send(session.task, (result.host,))
        return choice

    def commit(self, task: Task, states: Mapping[str, HostState]) -> list[str]:
        """Move each host to its state in `states`, and return the hosts.

        If `task` is a handler, it is no longer pending.
        """
        iterator = self.batch.iterator
        iterator.commit_all(states)
        hosts = list(states)
        if states[hosts[0]].phase is Phase.HANDLERS:
            iterator.remove_pending(hosts, task)
        return hosts

    def confirm_step(self, task: Task, host: str) -> bool:
        """Whether to run `task`. Under --step, ask the user, showing the name as rendered for `host`."""
        stepper = self.context.stepper
        is_written = task.repeat in (None, Repeat.BLOCK)  # to skip a retry or an `until` would hide a failure
        return not (stepper.active and is_written) or stepper.confirm(self.batch.renderer.name(task, host))

    def announce(self, task: Task, host: str, name: str | None = None) -> None:
        """Tell the reporter that `task` begins. If `name` is not given, it is rendered with the variables of `host`."""
        self.context.reporter.task_started(
            task.id,
            name=name or self.batch.renderer.name(task, host),
            action=task.action,
            role=task.role.fqcn if task.role else "",
            handler=task.kind is TaskKind.HANDLER or self.batch.iterator.state(host).in_handlers,
            path=task.origin.shown,
            check_mode=self.batch.renderer.may_be_set(task, "check_mode", host, default=self.context.options.check),
            args=task.args,
            private=self.batch.renderer.may_be_set(task, "no_log", host, default=self.context.settings.no_log),
        )

    def run_meta(self, task: Task, hosts: Sequence[str]) -> None:
        """Announce and run a meta task for hosts that reach it together."""
        if not task.implicit:
            self.announce(task, hosts[0])
        self.run_meta_unannounced(task, hosts, _already_announced)

    def run_meta_unannounced(self, task: Task, hosts: Sequence[str], announce: Callable[[Task, str], None]) -> None:
        """Run a meta task; `announce` is called before hosts are reported as skipped or failed."""
        self.context.observer.meta_reached(self.batch.iterator, task, hosts, self.batch.handlers.block.tasks)
        if task.implicit:  # always a handler flush, because `select` has removed all other implicit meta tasks
            self.batch.iterator.flush(hosts)
            self.context.reporter.handlers_flushed(hosts)
            return
        self.context.reporter.caught_up()
        meta.run_meta(self.batch, self.results, task, hosts, announce)

    def limit(self, task: Task, host: str) -> int:
        """Return how many hosts may run `task` at a time: the smaller of forks and throttle."""
        if task.throttle is None:
            return self.forks
        throttle = self.batch.renderer.integer(task.throttle, "throttle", host, task)
        return min(self.forks, throttle) if throttle > 0 else self.forks

    def admit(self, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Return the `hosts` that may run `task`, and fail those that lack one of their `vars_files`."""
        files = self.batch.vars_files
        if files is None or not files.varying:
            return hosts
        for host in hosts:
            if refusal := files.refusal(task, host):
                self.before_answer(task, host)
                self.results.take(task, refusal)
        return [host for host in hosts if host in self.batch.live]

    def fail_task(self, task: Task, hosts: Sequence[str], error: AuthorError) -> None:
        """Fail `task` on `hosts` because of a keyword that the controller could not evaluate."""
        for host in hosts:
            self.results.fail(task, host, error)

    def expand_includes(self, task: Task, *, keep: bool = False) -> None:
        """Load the includes that hosts requested in `task`, in batch order."""
        requests = self.results.take_includes()
        if requests:
            hosts = self.context.observer.include_order(task, self.batch.hosts) if len(requests) > 1 else requests
            calls = {host: requests[host] for host in hosts if host in requests}
            self.includes.expand(task, calls, keep=keep)


def _already_announced(_task: Task, _host: str) -> None:
    """Do nothing: the task has already been announced."""
