"""The journal: what each host of a regular run has done so far. `progress_log` writes it down.

The journal observes the scheduler. It adds an entry (`SentTask`) when a task is sent, and completes it with the result.
An entry without a result is thus a task that may or may not have run.

Every regular run pays for this, and most never stop. So the journal computes no fingerprints, and keeps a whole result
only if later tasks may read it, as after `register`.
"""

import time
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from typing import Any, cast

from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.reads import is_credential
from pyplay.history.pending_work import PendingWork
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Attempt, Block, Play, Repeat, Task
from pyplay.resume.sent_task import SentTask
from pyplay.resume.unfinished import RunProgress
from pyplay.run.pending_work.regular_runs import RegularRunTracker
from pyplay.run.pending_work.store import LedgerBackend
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import RunContext
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.state import HostState, Phase
from pyplay.tasks.contract.executor import StoppedTask
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import ItemResult, LoopStart, Round, TaskResult
lazy from pyplay.history.recorder import HistoryRecorder
lazy from pyplay.resume.places import Stage, stage_of
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.run import LoadedPlaybook


class ProgressListener:
    """Is told of each change to the journal. This one ignores them; see `progress_log`."""

    def note(self, *event: Any) -> None:
        """Called with an event of `recovery`, and its values."""

    def entry_changed(self, host: str, entry: SentTask) -> None:
        """Called when `entry` is new or has changed."""

    def item_changed(self, host: str, entry: SentTask, position: int) -> None:
        """Called when an item of the entry's loop has ended."""

    def flush(self) -> None:
        """Called before a task is sent."""

    def close(self) -> None:
        """Called when the run has ended."""


class ProgressJournal(RunProgress):
    """An observer of a regular run, which wraps the observer of `context`.

    Attributes:
        entries: By host, in the order in which the tasks were sent.
        answers: The answers to `vars_prompt`, by play address and name.
        private_answers: The keys of the `answers` that must not be stored.
        orders: The order of the hosts of each play that has `order` or `serial`, by play address.
        delegates: The hosts that tasks were delegated to.
        stages: Those of the graph strategy, each with its hosts.
        log, history: Where the progress is written, for `resume` and for `status`.
        handlers: The pending handlers.
    """

    def __init__(self, project: Project, playbooks: Sequence[LoadedPlaybook], context: RunContext) -> None:
        self.project, self.context = project, context
        self.handlers = RegularRunTracker(
            project, context, is_dry=self.is_dry, warn=self._warn, on_change=self._log_pending
        )
        super().__init__(self.handlers, playbooks)
        self.entries: defaultdict[str, list[SentTask]] = defaultdict(list)
        self.answers: dict[tuple[str, str], Any] = {}
        self.private_answers: set[tuple[str, str]] = set()
        self.orders: dict[str, list[str]] = {}
        self.delegates: set[str] = set()
        self.was_interrupted, self.began = False, time.time()
        self.stages: list[tuple[Stage, Sequence[str]]] = []
        self.log = ProgressListener()
        self.history: HistoryRecorder | None = None
        self._open: dict[tuple[str, str], SentTask] = {}  # by host and address
        self._batch_count = 0
        self._playbook_of = {play.id: name for name, plays in playbooks for play in plays}

    def _warn(self, warning: Diagnostic) -> None:
        self.context.reporter.warn(warning)

    def _log_pending(self, host: str, key: str, work: PendingWork | None) -> None:
        if work is None:
            self.log.note("handler_cleared", str(host), key)
        else:
            self.log.note("handler", str(host), key, work.value, work.name)

    def attach(self, history: HistoryRecorder | None, ledger: LedgerBackend | None) -> None:
        """Before the first play, connect a real run with the history and the ledger. A dry run has neither."""
        self.history = self.handlers.history = history
        self.handlers.ledger = ledger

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
        """End the current playbook. The `unfinished` hosts keep their pending handlers."""
        self.handlers.end_playbook(unfinished, self._changed_tasks)

    def _changed_tasks(self, host: str) -> Iterator[Task]:
        for entry in self.entries[host]:
            if isinstance(entry.outcome, TaskResult) and entry.outcome.changed:
                yield entry.task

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
        """Log the play, and look for the pending work of its hosts."""
        if self._playbook_of[play.id] != self.handlers.playbook:
            self.end_playbook()
            self.handlers.begin_playbook(self._playbook_of[play.id])
        self.log.note("play", play.address, [*map(str, hosts)])
        self.handlers.take_earlier_work(hosts, self._takes_over)
        super().play_began(play, hosts)

    def _takes_over(self, host: str, handler: PendingWork) -> bool:
        """Whether this run is responsible for a `handler` that an earlier run left pending on `host`."""
        del host, handler
        return True

    def batch_made(self, batch: object) -> None:
        """Count the batch, and tell the history of its hosts."""
        super().batch_made(batch)
        batch = cast("Batch", batch)
        self._batch_count += 1
        if self.history is not None:
            self.history.hosts_began(batch.play.id, filter(self.takes_part, batch.hosts))
            self.handlers.log_earlier_handlers(batch)

    def stage_began(self, units: Sequence[Task | Block], rescued: Collection[Task], hosts: Sequence[str]) -> None:
        """Remember the blocks of the stage, which the hosts' states do not show."""
        self.stages.append((stage_of(units, rescued, self.project.loader.plays), [*map(str, hosts)]))
        self.log.note("stage", *self.stages[-1])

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
        return self.handlers.rounds(iterator, task, rounds)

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
                    self.handlers.notify_for(item.host, task)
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
        if result.in_doubt and has_failed:
            entry.leave_unanswered("unknown")
        elif _is_outcome_known(entry, result):
            entry.doubt = ""
        entry.answered = None
        self.log.entry_changed(host, entry)
        if has_failed and task.attempt is not None and not (result.retried or result.unreachable):
            self._void_attempts(host, task.attempt)
        if result.delegate:
            self.delegates.add(result.delegate)
        super().result_received(iterator, task, result)
        has_notified = result.notify and result.changed and not result.failed
        if has_notified and self.handlers.misspelt(result.notify):
            self.handlers.notify_for(host, task, result.notify)  # the run is about to end with an error

    def _void_attempts(self, host: str, attempt: Attempt) -> None:
        """Have a resumed run begin the block again whose attempts `host` has used up."""
        for entry in reversed(self.entries[host]):
            if entry.task.repeat is Repeat.BLOCK and Address(attempt.address).is_inside(entry.task.address):
                return
            entry.is_failed_attempt = True
            self.log.entry_changed(host, entry)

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


def _is_outcome_known(entry: SentTask, result: TaskResult) -> bool:
    """Whether the host has answered for the task of `entry`, or for each of its items whose outcome was unknown."""
    if entry.loop:
        return not entry.loop.in_doubt
    return not (entry.has_failed and result.unreachable)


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
