"""The journal: what each host of a plain run has done so far. `progress_log` writes it down.

The journal observes the scheduler. It adds an entry (`SentTask`) when a task is sent, and completes it with the result.
An entry without a result is thus a task that may or may not have run.

Every plain run pays for this, and most never stop. So the journal computes no fingerprints, and keeps a whole result
only if later tasks may read it, as after `register`.
"""

from __future__ import annotations

import time
from collections import defaultdict
from contextlib import suppress
from typing import TYPE_CHECKING, Any, cast

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.reads import is_credential
from pyplay.language.playbook.addresses import SEPARATOR
from pyplay.language.playbook.model import Repeat
from pyplay.language.playbook.walk import tasks_of
from pyplay.run.history.owed import Owing
from pyplay.run.resume.pending_handlers import PendingHandlers, handler_key, name_key, task_key
from pyplay.run.resume.pending_store import StoredHandlers
from pyplay.run.resume.sent_task import SentTask
from pyplay.run.stack_names import playbook_name
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.render import flattened
from pyplay.scheduler.state import Phase
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import TaskResult

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Mapping, Sequence

    from pyplay.language.playbook.model import Attempt, Block, Play, Task
    from pyplay.run.history.recorder import HistoryRecorder
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_store import PendingStore
    from pyplay.run.resume.places import Stage
    from pyplay.scheduler.batch import Batch
    from pyplay.scheduler.context import RunContext
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.scheduler.run import LoadedPlaybook
    from pyplay.scheduler.state import HostState
    from pyplay.tasks.contract.executor import StoppedTask
    from pyplay.tasks.contract.messages import ItemResult, LoopStart, Round

MAX_NAMED_HOSTS = 5


class ProgressListener:
    """Is told of each change to the journal. This one ignores them; see `progress_log`."""

    def note(self, *event: Any) -> None:
        """Called with an event of `recovery`, and its values."""

    def entry_changed(self, host: str, entry: SentTask) -> None:
        """Called when `entry` is new or has changed."""

    def item_changed(self, host: str, entry: SentTask, position: int) -> None:
        """Called when an item of the entry's loop has ended."""

    def pending_changed(self, host: str) -> None:
        """Called when the pending handlers of `host` have changed."""

    def flush(self) -> None:
        """Called before a task is sent."""

    def close(self) -> None:
        """Called when the run has ended."""


class ProgressJournal(ForwardingObserver):
    """An observer of a plain run, which wraps the observer of `context`. It also keeps the pending handlers.

    Attributes:
        entries: By host, in the order in which the tasks were sent.
        plays: The plays that have begun, each with its hosts.
        batch: The latest batch.
        batched: The hosts of the latest play whose batch has begun.
        answers: The answers to `vars_prompt`, by play address and name.
        private_answers: The keys of the `answers` that must not be stored.
        orders: The order of the hosts of each play that has `order` or `serial`, by play address.
        delegates: The hosts that tasks were delegated to.
        stages: Those of the graph strategy, each with its hosts.
        log, history: Where the progress is written, for `resume` and for `status`.
        files, pending: The pending handlers of the current playbook.
    """

    def __init__(self, project: Project, playbooks: Sequence[LoadedPlaybook], context: RunContext) -> None:
        super().__init__(context.observer)
        self.project, self.playbooks, self.context = project, playbooks, context
        self.entries: defaultdict[str, list[SentTask]] = defaultdict(list)
        self.plays: list[tuple[Play, Sequence[str]]] = []
        self.batch: Batch | None = None
        self.batched: set[str] = set()
        self.answers: dict[tuple[str, str], Any] = {}
        self.private_answers: set[tuple[str, str]] = set()
        self.orders: dict[str, list[str]] = {}
        self.delegates: set[str] = set()
        self.was_interrupted, self.began = False, time.time()
        self.stages: list[tuple[Stage, Sequence[str]]] = []
        self.log = ProgressListener()
        self.history: HistoryRecorder | None = None
        self._applies: PendingStore | None = None
        self._open: dict[tuple[str, str], SentTask] = {}  # by host and address
        self._batch_count, self._has_warned = 0, False
        self._runs_earlier = project.request.run_pending_handlers or project.settings.run_pending_handlers
        self._playbook_of = {play.id: name for name, plays in playbooks for play in plays}
        self._begin_playbook(playbooks[0][0])

    def attach(self, history: HistoryRecorder | None, applies: PendingStore | None) -> None:
        """Before the first play, connect a real run with the history and the ledger. A rehearsal has neither."""
        self.history, self._applies = history, applies
        self._begin_playbook(self._playbook)

    def _begin_playbook(self, name: str) -> None:
        self._playbook = name
        self._earlier: dict[str, dict[str, str]] = {}  # of the hosts that the playbook has met
        history = None if self.is_dry else self.history
        playbook = playbook_name(self.project, name)
        self.files = StoredHandlers(self.project, [playbook], self._applies, history, on_error=self._warn_not_stored)
        if history is not None and self._runs_earlier:
            self.files.add_those_of_status()
        save = None if self.is_dry else self._save_pending
        self.pending = PendingHandlers(
            self.context.observer, {}, save, on_run=self._clear_handler, warn=self._warn_of_earlier
        )

    def _save_pending(self, pending: Mapping[str, Mapping[str, str]]) -> None:
        self.files.save(pending)
        for host in pending:
            self.log.pending_changed(host)

    def without_passwords(self, secrets: Iterable[str]) -> list[str]:
        """Return those of the run's `secrets` that may be stored. A resumed run asks for the others again."""
        project = self.project
        passwords = (
            project.options.connection_password,
            project.options.become_password,
            *(self.answers.get(key) for key in self.private_answers),
            *project.settings.secret_texts(),
            *project.vault.masked_passwords(),
        )
        return [text for text in secrets if text not in passwords]

    def takes_part(self, host: str) -> bool:
        """Whether the run is to do anything on `host`, which is in one of its plays."""
        del host
        return True

    @property
    def is_dry(self) -> bool:
        """Whether the run must leave nothing behind."""
        return self.project.request.check or self.project.request.planning

    def held_hosts(self) -> set[str]:
        """Return the unfinished hosts of an earlier run that this one leaves for later."""
        return set()

    def end_playbook(self, unfinished: Collection[str] = ()) -> None:
        """Drop the pending handlers that the finished hosts have not met. One that was passed by keeps them."""
        ended = [host for host in self._earlier if host not in unfinished]
        self.pending.end_includes(ended)
        finished = [host for host in ended if host not in self.pending.passed_by]
        options = self.context.options
        is_whole = options.tags == ("all",) and not options.skip_tags and options.start_at_task is None
        unmet = {
            host: [key for key in self.pending.never_notified(host) if not self.files.is_of_an_apply(host, key)]
            for host in finished
            if is_whole and not self.is_dry
        }
        self.pending.write(ended)
        hint = "if it was renamed, do its work by hand or make a task notify it"
        self._warn_of(unmet, "the pending handler '{}' has not run on {}, and is now forgotten", hint)
        for host, keys in unmet.items():
            for key in self._earlier[host] if self._runs_earlier else keys:
                self.files.remove_earlier(host, key)
            self._settle_debts(host)

    def _settle_debts(self, host: str) -> None:
        """End the debts that a whole run on `host` has met. It has loaded only what it has changed itself."""
        if debts := self.files.debts(host):
            results = ((entry.task, entry.outcome) for entry in self.entries[host])
            changed = tuple(
                task_key(task.address) for task, each in results if isinstance(each, TaskResult) and each.changed
            )
            for debt in debts:
                if debt.kind is Owing.CUT_OFF or (debt.kind is Owing.LOAD and debt.subject.startswith(changed)):
                    self.files.settle(host, debt)

    def prompt(self, play: Play, entry: Mapping[str, Any], ask: Callable[[], Any]) -> Any:
        """Ask, and remember the answer."""
        key = (play.address, str(entry["name"]))
        if read_boolean(entry.get("private", True)) is not False or is_credential(key[1]):
            self.private_answers.add(key)
        self.answers[key] = ask()
        if key not in self.private_answers:
            self.log.note("answer", key, self.answers[key])
        return self.answers[key]

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        """Remember the order, which may be random, and decides the batches."""
        if play.order is not None or play.serial:
            self.orders[play.address] = hosts
            self.log.note("order", play.address, [*map(str, hosts)])
        return hosts

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Look for the handlers that earlier runs left pending on `hosts`."""
        if self._playbook_of[play.id] != self._playbook:
            self.end_playbook()
            self._begin_playbook(self._playbook_of[play.id])
        self.plays.append((play, hosts))
        self.log.note("play", play.address, [*map(str, hosts)])
        self.batch, self.batched = None, set()
        earlier = {host: self.files.earlier(host) for host in hosts if host not in self._earlier}
        self._earlier |= earlier
        self._take_earlier_handlers({host: handlers for host, handlers in earlier.items() if handlers})
        self._warn_of_debts(earlier)
        self.pending.play_began(play, hosts)

    def _warn_of_debts(self, hosts: Iterable[str]) -> None:
        owed: defaultdict[str, list[str]] = defaultdict(list)  # the hosts, by what they are owed
        for host in () if self.project.caller.core_form else hosts:
            for text in dict.fromkeys(debt.text for debt in self.files.debts(host)):
                owed[text].append(host)
        for text, names in owed.items():
            self.context.reporter.warn(Diagnostic("owed", f"on {some_of(names)}, {text}", severity=Severity.WARNING))

    def _take_earlier_handlers(self, earlier: Mapping[str, Mapping[str, str]]) -> None:
        """Carry the handlers of earlier runs over if the user has asked for that. Otherwise warn about them."""
        if self._runs_earlier:
            for host, handlers in earlier.items():
                self.pending.carry_over(host, handlers)
        elif not self.project.caller.core_form:
            hint = "add --run-pending-handlers to run it"
            self._warn_of(earlier, "an earlier run left the handler '{}' pending on {}", hint)

    def _warn_of(self, keys_by_host: Mapping[str, Iterable[str]], text: str, hint: str) -> None:
        """Warn once for each handler. Its name and its hosts are filled into `text`."""
        hosts_by_key: dict[str, list[str]] = {}
        for host, keys in keys_by_host.items():
            for key in keys:
                hosts_by_key.setdefault(key, []).append(host)
        for key, hosts in hosts_by_key.items():
            message = text.format(self.files.labels.get(key, key), some_of(hosts))
            self.context.reporter.warn(Diagnostic("pending-handler", message, severity=Severity.WARNING, help=hint))

    def _warn_of_earlier(self, warning: Diagnostic) -> None:
        """Show a `warning` under `--run-pending-handlers`. The handlers that a resumed run carries over are its own."""
        if self._runs_earlier and not self.is_dry:
            self.context.reporter.warn(warning)

    def _warn_not_stored(self, error: OSError) -> None:
        if not self._has_warned and self.project.options.verbosity and not self.project.caller.core_form:
            self._has_warned = True
            message = f"pending handlers cannot be stored: {error}"
            self.context.reporter.warn(Diagnostic("pending-handler", message, severity=Severity.WARNING))

    def batch_made(self, batch: object) -> None:
        """Remember the batch."""
        self.batch = batch = cast("Batch", batch)
        self.batched.update(batch.hosts)
        self._batch_count += 1
        self.pending.batch_made(batch)
        if self.history is not None:
            self.history.hosts_began(batch.play.id, filter(self.takes_part, batch.hosts))
            for host in filter(self._earlier.get, batch.hosts):
                self.files.tell_status(host, {*map(handler_key, tasks_of([batch.handlers.block]))})

    def stage_began(self, units: Sequence[Task | Block], rescued: Collection[Task], hosts: Sequence[str]) -> None:
        """Remember the blocks of the stage, which the hosts' states do not show."""
        from pyplay.run.resume.places import stage_of  # noqa: PLC0415  # only under the graph strategy

        self.stages.append((stage_of(units, rescued, self.project.loader.plays), [*map(str, hosts)]))
        self.log.note("stage", *self.stages[-1])

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Notify the handlers of earlier runs that are due."""
        self.pending.meta_reached(iterator, task, hosts, handlers)

    def filter_meta_hosts(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Let the pending handlers know whom the run passes by."""
        return self.pending.filter_meta_hosts(iterator, task, hosts)

    def run_once_host(self, task: Task, hosts: Sequence[str]) -> str:
        """Let the pending handlers know who shares `task`."""
        return self.pending.run_once_host(task, hosts)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Add an entry for each host, and log those before the task is sent."""
        rounds = self._add_entries(iterator, task, rounds)
        self.log.flush()
        return rounds

    def _add_entries(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        last_state, flags = None, (False, False, False)
        for host in [host for work in rounds for host in work.hosts]:
            state = iterator.state(host)
            if state is not last_state:  # most hosts share one state
                last_state, flags = state, _flags_of(state)
            if (host, task.address) not in self._open:  # the debugger may send a task again
                entry = self._open[host, task.address] = SentTask(task, self._batch_count, flags)
                self.entries[host].append(entry)
                self.log.entry_changed(host, entry)
        return self.context.observer.rounds(iterator, task, self.pending.with_earlier_changes(rounds))

    def _entry_of(self, host: str, task_id: int) -> SentTask | None:
        task = self.context.loader.tasks.get(task_id)
        return task and self._open.get((host, task.address))

    def loop_began(self, start: LoopStart) -> None:
        """Remember the loop's items."""
        if entry := self._entry_of(start.host, start.task_id):
            entry.loop = entry.loop.carried_over(start.digests) if entry.loop else LoopProgress(start.digests)
            entry.answered = set()
            self.log.entry_changed(start.host, entry)

    def item_received(self, task: Task, item: ItemResult) -> None:
        """Remember how a loop item has ended. The first change makes the handlers pending: the loop may never end."""
        entry, result = self._open.get((item.host, task.address)), item.result
        if entry is None or entry.loop is None or entry.answered is None or item.retry:
            return
        loop = entry.loop
        entry.answered.add(item.index)
        entry.uncommitted |= item.uncommitted or {}
        if item.in_doubt:
            loop.in_doubt.add(item.index)
            entry.doubt = "unknown"
        elif not result.get("unreachable"):
            loop.in_doubt.discard(item.index)
            if not result.get("skipped") and (item.ignored or not result.get("failed")):
                changes = (earlier.result.get("changed") for earlier in reversed(loop.finished.values()))
                if task.notify and result.get("changed") and not result.get("failed") and not any(changes):
                    self.notify_for(item.host, task)
                loop.finished[item.index] = item
        self.log.item_changed(item.host, entry, item.index)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Complete the task's entry."""
        host = result.host
        has_failed = (result.failed or result.unreachable) and not result.ignored
        entry = self._open.pop((host, task.address), None)
        if entry is None:  # the controller has failed the task, before it was sent or after an include was resolved
            entries = self.entries[host]
            if not (entries and entries[-1].task is task):
                entries.append(SentTask(task, self._batch_count, _flags_of(iterator.state(host))))
            entry = entries[-1]
        entry.outcome = result if _is_needed_whole(result) else (result.changed, result.skipped, result.notify)
        entry.ended = time.time()
        entry.uncommitted |= result.uncommitted or {}
        entry.has_failed = has_failed
        if not (has_failed or result.includes):  # the host cannot stop within this loop any more
            entry.loop = None
        # A doubt from the stopped run ends only when the host has answered for the task, or for all items in doubt.
        if result.in_doubt and has_failed:
            entry.leave_unanswered("unknown")
        elif not (entry.loop.in_doubt if entry.loop else has_failed and result.unreachable):
            entry.doubt = ""
        entry.answered = None
        self.log.entry_changed(host, entry)
        if has_failed and task.attempt is not None and not (result.retried or result.unreachable):
            self._void_attempts(host, task.attempt)
        if result.delegate:
            self.delegates.add(result.delegate)
        self.pending.result_received(iterator, task, result)
        if result.notify and result.changed and not result.failed and self._misspelt(result.notify):
            self.notify_for(host, task, result.notify)  # the run is about to end with an error

    def _void_attempts(self, host: str, attempt: Attempt) -> None:
        """Have a resumed run begin the block again whose attempts `host` has used up."""
        for entry in reversed(self.entries[host]):
            if entry.task.repeat is Repeat.BLOCK and attempt.address.startswith(entry.task.address + SEPARATOR):
                return
            entry.is_void = True
            self.log.entry_changed(host, entry)

    def _clear_handler(self, host: str, handler: Task) -> None:
        """Forget `handler`, which has run on `host`."""
        self.pending.write()
        if not self.is_dry:
            self.files.has_run(host, handler_key(handler))

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Store the pending handlers at once, since another host may keep the next task waiting for a long time."""
        self._learn_labels(handlers)
        self.pending.notified(result, handlers)
        self.pending.write()

    def handlers_hidden(self, host: str, hidden: Sequence[Task], handlers: Sequence[Task]) -> None:
        """Store `handlers` in place of the `hidden` ones."""
        self._learn_labels(handlers)
        self.pending.handlers_hidden(host, hidden, handlers)

    def notify_for(self, host: str, task: Task, names: Sequence[str] = ()) -> None:
        """Make the handlers of `task`, or those of `names`, pending. It may have changed `host` without notifying.

        A name that no handler has is kept too, so that a resumed run finds the handler once the name is corrected.
        """
        names = names or self._notifications(host, task)
        labels = {handler_key(handler): str(handler.label) for handler in self._handlers_of(host, task, names)}
        for name in self._misspelt(names):  # a rendered name may hold a secret
            labels[name_key(name)] = name if name in task.notify else ", ".join(map(str, task.notify))
        if labels:
            self.files.labels.update(labels)
            self.pending.add_keys(host, labels, task.address)
        self.pending.write()

    def _misspelt(self, names: Iterable[str]) -> list[str]:
        """Return those of the notified `names` that end the run, because no handler has them."""
        if self.batch is None or not self.context.settings.error_on_missing_handler:
            return []
        return [name for name in names if not self.batch.handlers.has_handler(name)]

    def _notifications(self, host: str, task: Task) -> list[str]:
        """Return the names that `task` notifies on `host`, except those that depend on a loop item."""
        batch, names = self.batch, list[str]()
        for raw in task.notify:
            with suppress(AuthorError):
                names += map(str, flattened(batch.renderer.value(raw, host, task)) if batch else ())
        return names

    def _handlers_of(self, host: str, task: Task, names: Sequence[str] = ()) -> list[Task]:
        batch, names = self.batch, names or self._notifications(host, task)
        return [handler for name in names for handler in batch.handlers.find(name)] if batch else []

    def _learn_labels(self, handlers: Iterable[Task]) -> None:
        self.files.labels.update((handler_key(handler), str(handler.label)) for handler in handlers)

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Remember what became of the running tasks."""
        self.was_interrupted = True
        tasks = {(task.host, task.task_id): task for task in stopped}
        for (host, _), entry in self._open.items():
            task = tasks.get((host, entry.task.id))
            for item in task.items if task else ():
                self.item_received(entry.task, item)
            entry.leave_unanswered(task.state if task else "unknown", task.begun if task else None)
        self._open.clear()

    def abandon_running(self) -> list[tuple[str, Task]]:
        """Return the hosts and tasks that will get no answer because an error has ended the run, and record that."""
        for entry in self._open.values():
            entry.leave_unanswered("unknown")
        return [(host, entry.task) for (host, _), entry in self._open.items() if entry.doubt]


def _flags_of(state: HostState) -> tuple[bool, bool, bool]:
    """Return `is_guarded`, `is_recovering` and `is_failing` for an entry."""
    is_failing = any(frame.failed for frame in state.frames)
    is_rescuing = any(frame.phase is Phase.RESCUE and not frame.block.is_retried for frame in state.frames)
    return state.guarded, is_failing or is_rescuing, is_failing


def _is_needed_whole(result: TaskResult) -> bool:
    """Whether later tasks may depend on more than the status of `result` and its notifications."""
    return bool(
        result.register
        or result.store
        or result.failed
        or result.unreachable
        or result.includes
        or result.register_vars
        or result.add_hosts
        or result.add_groups
        or result.stats
    )


def names_set_by(outcome: object) -> set[str]:
    """Return the names of the variables that a task with this `outcome` has set, on whichever host."""
    if not isinstance(outcome, TaskResult):
        return set()
    stored = (name for by_host in outcome.store.values() for values in by_host.values() for name in values)
    return {*filter(None, [outcome.register]), *(outcome.register_vars or ()), *stored}


def may_report_change(task: Task) -> bool:
    """Whether `changed_when` leaves it open that `task` notifies its handlers."""
    return not any(condition is False for condition in task.changed_when)


def some_of(hosts: Sequence[str], most: int | None = MAX_NAMED_HOSTS) -> str:
    """Return the first `most` of `hosts` for a message. A host's data may have chosen a name, through `add_host`."""
    names = [host if host.isprintable() else repr(host) for host in hosts[:most]]
    return ", ".join(names) + (f" and {len(hosts) - len(names)} more" if len(hosts) > len(names) else "")
