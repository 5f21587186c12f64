"""Track the pending handlers of a run, and notify those that earlier runs have left.

A handler that is carried over runs at the first flush after the task that had notified it, so that it does not come
before that task. If the host does not reach the task, the handler runs at the end of the play. In a rolling play, that
would be after the host has returned to service, so it runs before the `post_tasks` (see `_restart_points`).
"""

import re
from collections import defaultdict
from collections.abc import Callable, Iterable, Mapping, Sequence
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.shapes import is_map
from pyplay.history.pending_work import (
    DIGEST_LENGTH,
    PendingKind,
    PendingWork,
    handler_key,
    handler_work,
    name_digest,
    task_key,
)
from pyplay.language.playbook.compile import compile_play
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.playbook.walk import tasks_of
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.selection import flushes_handlers
from pyplay.scheduler.state import Phase
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.run.pending_work.store import PendingStore
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.iterator import PlayIterator

_MAX_REMOVED, _MAX_SEARCHED = 50, 4000
_ARGUMENT = "argument "  # marks the last part of a path, which counts only as the argument of a command


class _HostHandlers:
    """The pending handlers of one host."""

    def __init__(self) -> None:
        self.pending: dict[str, PendingWork] = {}  # by key
        self.including: Task | None = None  # the handler whose included tasks are running

        # About the handlers of earlier runs.
        self.unnotified: dict[str, PendingWork] = {}  # those that this run has yet to notify, by key
        self.left_over: set[str] = set()  # the keys of those that have not run yet
        self.of_prune: set[str] = set()  # the keys of those that this run's own prune has notified instead
        self.notifiers: set[str] = set()  # the `task_key` of each task that had notified one
        self.reached: set[str] = set()  # the `task_key` of each task that has a result in this run

        # See `PendingTracker._with_earlier_changes`.
        self.changed_results: set[str] = set()  # the names of the registered results that count as changed
        self.real_results: dict[str, object] = {}  # by name, while a handler runs


class PendingTracker(ForwardingObserver):
    """An observer that wraps `observer`, and records each change to the pending handlers in `store`, if there is one.

    `warn` is told if a handler of an earlier run does not do its work.

    Attributes:
        passed_by: The hosts that have left a play through `end_host` or the like.
    """

    _batch: Batch

    def __init__(self, observer: Observer, store: PendingStore | None, warn: Callable[[Diagnostic], None]) -> None:
        super().__init__(observer)
        self.passed_by: set[str] = set()
        self._writable_store = store
        self._warn = warn
        self._hosts: defaultdict[str, _HostHandlers] = defaultdict(_HostHandlers)
        self._run_once_hosts: dict[int, Sequence[str]] = {}  # by the id of a `run_once` task

        # About the current play.
        self._last_flush: Task | None = None
        self._restart_points: dict[Task, set[str]] | None = None  # computed when they are needed
        self._waiting: set[str] = set()  # the hosts whose batch has not begun

        # About the result that is being processed.
        self._address = ""  # that of its task
        self._of_removal: PendingWork | None = None  # its work, if it is the handler of a removal

    def of(self, host: str) -> Mapping[str, PendingWork]:
        """Return the pending handlers of `host`, by key."""
        return self._hosts[host].pending

    def carry_over(self, host: str, handlers: Iterable[PendingWork]) -> None:
        """Have `host` run the `handlers` that an earlier run left pending."""
        state = self._hosts[host]
        for work in handlers:
            state.unnotified[work.key] = work
            state.left_over.add(work.key)
            state.notifiers.add(work.notifier)
            self._set(host, work.key, work)

    def _carry_over_new(self, host: str, handlers: Iterable[PendingWork]) -> None:
        """Store and carry over `handlers`."""
        for work in handlers:
            self.carry_over(host, [work])
            if self._writable_store is not None:
                self._writable_store.add(host, work)

    def add_for_prune(self, host: str, handlers: Mapping[str, PendingWork], changed_results: Iterable[str]) -> None:
        """Add the `handlers` of a prune in the host's batch, by key. They see the `changed_results` as changed."""
        state = self._hosts[host]
        state.changed_results.update(changed_results)
        state.of_prune.update(handlers.keys() - state.left_over)
        self._carry_over_new(host, handlers.values())

    def add(self, host: str, work: PendingWork) -> None:
        """Make a handler pending on `host`. The handler of a removal passes its cause on to those that it notifies."""
        if cause := self._of_removal:
            work = work._replace(play=cause.play, removed=cause.removed)
            self._hosts[host].left_over.add(work.key)
        self._set(host, work.key, work)
        if self._writable_store is not None:
            self._writable_store.add(host, work)

    def complete(self, host: str, handler: Task) -> None:
        """Record that `handler` has run for `host`."""
        state, key = self._hosts[host], handler_key(handler)
        state.unnotified.pop(key, None)
        state.left_over.discard(key)
        self._set(host, key, None)
        if self._writable_store is not None:
            self._writable_store.complete(host, handler)

    def _withdraw(self, host: str, work: PendingWork) -> None:
        """Stop tracking a handler that has not run."""
        self._set(host, work.key, None)
        if self._writable_store is not None:
            self._writable_store.withdraw(host, work)

    def _set(self, host: str, key: str, work: PendingWork | None) -> None:
        """Set or remove one pending handler. Every change passes through here."""
        if work is None:
            self._hosts[host].pending.pop(key, None)
        else:
            self._hosts[host].pending[key] = work

    def end_includes(self, finished: Iterable[str]) -> None:
        """Record that the `finished` hosts have run all the tasks that their handlers included."""
        for host in finished:
            state = self._hosts[host]
            if handler := state.including:
                state.including = None
                self.complete(host, handler)

    def drop_handlers(self, finished: Iterable[str]) -> None:
        """Drop the handlers of the `finished` hosts. A host that was `passed_by` keeps those of earlier runs."""
        for host in finished:
            state = self._hosts[host]
            for key, work in list(state.pending.items()):
                if not (host in self.passed_by and key in state.left_over):
                    self._withdraw(host, work)

    def save(self) -> None:
        """Write the changes that the store has buffered."""
        if self._writable_store is not None:
            self._writable_store.save()

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Remember the play's last flush, at which all remaining handlers of earlier runs are notified."""
        self._last_flush, self._waiting = play.flush_points[-1], set(hosts)
        self._restart_points = None
        super().play_began(play, hosts)

    def batch_made(self, batch: object) -> None:
        """Remember the batch, which knows its handlers and variables."""
        self._batch = cast("Batch", batch)
        self._waiting.difference_update(self._batch.hosts)
        super().batch_made(batch)

    def filter_meta_hosts(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Note the hosts that the meta `task` takes out of the play."""
        hosts = super().filter_meta_hosts(iterator, task, hosts)
        match hosts and str(task.args.get("_raw_params")).strip():
            case "end_host":
                self.passed_by.update(hosts)
            case "end_batch":
                self.passed_by.update(self._batch.live)
            case "end_play":
                self.passed_by.update(self._batch.live, self._waiting)
            case _:
                pass
        return hosts

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Notify the handlers of earlier runs that are due at this task."""
        for host in hosts:
            self._end_include(iterator, host)
        if waiting := [host for host in hosts if self._hosts[host].unnotified]:
            by_key = {handler_key(handler): handler for handler in handlers if isinstance(handler, Task)}
            for host in waiting:
                self._resolve_notifications(host)
                self._renumber(host, by_key)
                self._notify_due(iterator, host, task, by_key)
        super().meta_reached(iterator, task, hosts, handlers)

    def _resolve_notifications(self, host: str) -> None:
        """Replace the notified names that the play knows by their handlers."""
        for work in list(self._hosts[host].unnotified.values()):
            is_ours = work.kind is PendingKind.NOTIFICATION and not self._is_for_later_play(work)
            if is_ours and (handlers := self._batch.handlers.find(work.subject)):
                self._replace(host, work, handlers)

    def _is_for_later_play(self, work: PendingWork) -> bool:
        plays = self._batch.context.loader.plays.values() if work.play else ()
        return any(play.id > self._batch.play.id and name_digest(play.address) == work.play for play in plays)

    def _renumber(self, host: str, handlers: Mapping[str, Task]) -> None:
        """Give carried-over handlers the keys of the play's `handlers`, in case plays with their names came or went.

        A key without a number, as 0.4.0 has stored them all, belongs to the host's first play that has the name.
        """
        state = self._hosts[host]
        by_name = {key[:DIGEST_LENGTH]: key for key in handlers}
        for old, work in list(state.unnotified.items()):
            new = by_name.get(old[:DIGEST_LENGTH], old)
            if new != old and (old in by_name or work.notifier in state.reached):
                self._replace(host, work, [handlers[new]])

    def _replace(self, host: str, old: PendingWork, handlers: Iterable[Task]) -> None:
        """Carry `handlers` over in place of `old`."""
        state, new = self._hosts[host], list(map(old.for_handler, handlers))
        del state.unnotified[old.key]
        if old.key in state.of_prune:
            state.of_prune.update({work.key for work in new} - state.left_over)
        self._carry_over_new(host, new)
        self._withdraw(host, old)

    def _notify_due(self, iterator: PlayIterator, host: str, flush: Task, handlers: Mapping[str, Task]) -> None:
        unnotified = self._hosts[host].unnotified
        for key, work in list(unnotified.items()):
            if (handler := handlers.get(key)) and self._is_due(host, work, flush):
                del unnotified[key]
                iterator.notify((host,), (handler,))
                # A plan must know that the handler runs whatever the tasks report.
                self._observer.notified(TaskResult(host=host, task_id=handler.id, result={}), (handler,))

    def _is_due(self, host: str, work: PendingWork, flush: Task) -> bool:
        """Whether a handler of an earlier run is notified at `flush`."""
        if flush is self._last_flush or work.notifier in self._hosts[host].reached:
            return True
        if not self._batch.rollout.is_rolling:
            return False
        if self._restart_points is None:
            self._restart_points = _restart_points(self._batch.play)
        return flush in self._restart_points and work.notifier not in self._restart_points[flush]

    def run_once_host(self, task: Task, hosts: Sequence[str]) -> str:
        """Remember the `hosts` for which one of them runs `task`."""
        self._run_once_hosts[task.id] = hosts
        return super().run_once_host(task, hosts)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Save the pending work before the next task is sent."""
        self.save()
        return super().rounds(iterator, task, [self._with_earlier_changes(each) for each in rounds])

    def _with_earlier_changes(self, to_send: Round) -> Round:
        """Return a round in which handlers see the changes that have left some of them pending.

        A task with `register: conf` changes a file, and the host fails before the handler, which has `when: conf is
        changed`. The next run finds the file correct, so that condition would skip the handler. Therefore `conf` counts
        as changed while a handler runs. Ordinary tasks see the real result.
        """
        hosts = [
            host
            for host in to_send.hosts
            if self._hosts[host].changed_results and self._batch.iterator.state(host).in_handlers
        ]
        if not hosts:
            return to_send
        recorder = self._batch.context.recorder
        for host in hosts:
            state = self._hosts[host]
            for name in state.changed_results:
                if is_map(result := recorder.registered(host, name)) and result.get("changed") is not True:
                    state.real_results[name] = result
                    recorder.write(host, "set_facts", {name: {**result, "changed": True}})
        return replace(to_send, position=recorder.position)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Record that a notifying task was reached, or that a handler has run."""
        self._address, self._of_removal = task.address, None
        if self._hosts[result.host].notifiers:
            self._follow_earlier_handlers(iterator, task, result)
        self.follow_handler(iterator, task, result)
        super().result_received(iterator, task, result)

    def _follow_earlier_handlers(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        host, state = result.host, self._hosts[result.host]
        key = task_key(task.address)
        state.reached.add(key)
        if state.real_results:
            self._batch.context.recorder.write(host, "set_facts", state.real_results)
            state.real_results = {}
        if result.register and key in state.notifiers:
            state.changed_results.add(result.register)
        elif result.register:
            state.changed_results.discard(result.register)
        if iterator.state(host).phase is Phase.HANDLERS and handler_key(task) in state.left_over:
            work = state.pending.get(handler_key(task))
            if work and (work.play or work.removed):
                self._of_removal = work
            self._warn_unless_done(task, result)

    def fails_at_removed(self, iterator: PlayIterator, task: Task, result: TaskResult) -> bool:
        """Whether the failed `result` is that of a pending handler, and names something that `with_removed` added."""
        if iterator.state(result.host).phase is not Phase.HANDLERS:
            return False
        work = self._hosts[result.host].pending.get(handler_key(task))
        return work is not None and _names_removed(result, work)

    def _warn_unless_done(self, handler: Task, result: TaskResult) -> None:
        """Warn if `result` shows that a `handler` of an earlier run has not done its work."""
        if result.skipped and handler_key(handler) not in self._hosts[result.host].of_prune:
            message = f"the pending handler '{handler.label}' was skipped on {result.host}, and will not be retried"
            hint = "an earlier run notified this handler; if its action is still needed, perform it manually"
            self._warn(Diagnostic("pending-handler", message, severity=Severity.WARNING, help=hint))
        elif result.failed and self._of_removal and _names_removed(result, self._of_removal):
            self.complete(result.host, handler)
            message = f"the handler '{handler.label}' depends on a removed resource, and will not be retried"
            hint = "check that the removal took effect without this handler"
            self._warn(Diagnostic("handler-given-up", message, severity=Severity.WARNING, help=hint))
        elif result.failed and not result.ignored:
            message = f"the handler '{handler.label}' from an earlier run failed, and stays pending until it succeeds"
            hint = "fix the handler; to discard it instead, delete it or add `when: false` for one run"
            self._warn(Diagnostic("pending-handler", message, severity=Severity.WARNING, help=hint))

    def follow_handler(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Record what `result` says about a handler. One that includes tasks has run once those have succeeded."""
        host = result.host
        self._end_include(iterator, host)
        if (result.failed or result.unreachable) and not (result.ignored or result.retried):
            self._hosts[host].including = None
        elif iterator.state(host).phase is Phase.HANDLERS:
            if result.includes:
                self._hosts[host].including = task
            else:
                self.complete(host, task)
            for other in self._run_once_hosts.pop(task.id, ()):
                if other != host:
                    self.complete(other, task)

    def _end_include(self, iterator: PlayIterator, host: str) -> None:
        """If `host` has left the tasks that a handler included, record that the handler has run."""
        if self._hosts[host].including:
            state = iterator.state(host)
            if not state.in_handlers or state.phase is Phase.HANDLERS:
                self.end_includes((host,))

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Record the host's newly pending handlers."""
        for handler in handlers:
            self.add(result.host, handler_work(handler, self._address))
        super().notified(result, handlers)

    def handlers_hidden(self, host: str, hidden: Sequence[Task], handlers: Sequence[Task]) -> None:
        """Record that `handlers` are pending in place of the `hidden` ones."""
        for handler in handlers:
            self.add(host, handler_work(handler, self._address))
        for handler in hidden:
            if handler_key(handler) not in map(handler_key, handlers):
                self.complete(host, handler)
        super().handlers_hidden(host, hidden, handlers)


def with_removed(work: PendingWork, names: Sequence[str]) -> PendingWork:
    """Add the `names` of removed paths, packages and services to a pending handler.

    A handler that fails at one of those can never succeed, so it does not stay pending.
    """
    spellings = (text for name in names[:_MAX_REMOVED] for text in (name, _ARGUMENT + name.rpartition("/")[2]))
    return work._replace(removed=(*work.removed, *map(name_digest, spellings)))


def _names_removed(result: TaskResult, work: PendingWork) -> bool:
    """Whether a failure names something that `with_removed` has added to `work`."""
    texts = (str(result.result.get(key))[:_MAX_SEARCHED] for key in ("cmd", "msg", "stderr"))
    command, *messages = (re.findall(r"[\w.@+/-]*\w", text) for text in texts)
    words = {*command, *(_ARGUMENT + word for word in command[1:]), *(word for each in messages for word in each)}
    return not set(work.removed).isdisjoint(name_digest(word.removesuffix(".service")) for word in words)


def _restart_points(play: Play) -> dict[Task, set[str]]:
    """Return the flushes at which `play` runs the handlers of its last tasks, each with the digests of later tasks.

    One is the flush before `post_tasks`. A play that drains a host within `tasks` also has an explicit flush there. The
    last of those counts, unless an include follows, whose tasks are not known yet.
    """
    tasks = tasks_of(compile_play(play))
    start, end = tasks.index(play.flush_points[0]), tasks.index(play.flush_points[1])
    positions = [end]
    for position in reversed(range(start + 1, end)):
        if tasks[position].kind in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE):
            break
        if flushes_handlers(tasks[position]):
            positions.append(position)
            break
    return {tasks[position]: {task_key(task.address) for task in tasks[position:]} for position in positions}
