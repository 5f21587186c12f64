"""Answer the scheduler with a checkpoint's results, until each host has reached the place where it stopped.

A host is *live* from then on, and really runs its tasks. A host that had finished never becomes live, unless `--from`
sends it back. A host that `--limit` leaves out is *held*: it replays its steps, and leaves the run at its place.

The scheduler starts at the first task, as in any run. `Replay.rounds` takes each task that a host has finished out of
what is sent to the workers, and `_AnsweringPool` returns its stored result instead. The scheduler thus rebuilds its
variables, includes and notifications itself, and none of its state has to be stored.

The output and the recap show only what a resumed run really does. The scheduler cannot tell a replayed result from a
real one, so it gets `_QuietReporter` and `_QuietStats` in place of its announcer and its statistics.
"""

from __future__ import annotations

from collections.abc import Callable, Container, Iterable, Iterator, Mapping, Sequence
from contextlib import suppress
from dataclasses import field
from functools import partial
from typing import Any, cast

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.history.pending_work import PendingWork, handler_key, task_key
from pyplay.language.inventory.model import Inventory
from pyplay.language.inventory.patterns import names_within
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.language.templating.syntax import is_template
from pyplay.resume.cursor import Cursor, Revision
from pyplay.resume.fingerprints import Fingerprints, include_items, step_address
from pyplay.resume.journal import ProgressJournal, may_report_change
from pyplay.resume.model import Checkpoint, Step, StepKey, Stop
from pyplay.scheduler.announcer import Announcer
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import RunContext
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.outcome import skip
from pyplay.scheduler.stats import HostCounts, Stats
from pyplay.tasks.contract.executor import Executor, StoppedTask
from pyplay.tasks.contract.loop_progress import LoopProgress
from pyplay.tasks.contract.messages import ItemResult, LoopStart, Round, TaskResult
from pyplay.tasks.finished_items import FinishedItems, RepeatedWork, ResumedRound
from pyplay.tasks.keywords import notifications_of
from pyplay.tasks.loops import Loop, evaluate_loop, has_loop
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.run import LoadedPlaybook

type Reviser = Callable[[TaskResult, Sequence[str]], TaskResult]

_DONE = "The task was marked as finished with --done. Its result is unknown"


@dataclass(frozen=True, slots=True, kw_only=True)
class Choices:
    """What the user has decided.

    Attributes:
        start: The address of the task from which the hosts run again.
        limit: The pattern of the hosts that go on.
        done: The pattern of the hosts on which the task in doubt has finished.
        answers: The known answers to `vars_prompt`.
        is_confirmed: Whether to go on in any loop whose finished items are unclear.
        confirmed_loops: Otherwise, the hosts and addresses at which to do that.
    """

    start: str | None = None
    limit: str | None = None
    done: str | None = None
    answers: Mapping[tuple[str, str], Any] = field(default_factory=dict[tuple[str, str], Any])
    is_confirmed: bool = False
    confirmed_loops: frozenset[tuple[str, str]] = frozenset()


class _MatchingHosts:
    """The hosts that `pattern` matches, also among those that the run adds to `inventory`."""

    def __init__(self, inventory: Inventory, pattern: str) -> None:
        self._inventory, self._pattern = inventory, pattern
        self._matches: dict[str, bool] = {}

    def __contains__(self, host: str) -> bool:
        if host not in self._matches:
            names = names_within(self._inventory, self._pattern)
            self._matches = {name: name in names for name in (host, *self._inventory.hosts)} | self._matches
        return self._matches[host]


class Replay(ProgressJournal):
    """The journal of a resumed run. Its entries are those of the tasks that really run."""

    def __init__(
        self,
        project: Project,
        playbooks: Sequence[LoadedPlaybook],
        context: RunContext,
        checkpoint: Checkpoint,
        choices: Choices,
    ) -> None:
        super().__init__(project, playbooks, context)
        self.checkpoint, self.choices = checkpoint, choices
        self.start: str | None = choices.start
        self.answers = dict(choices.answers)
        self.orders = {play: [*hosts] for play, hosts in checkpoint.orders.items()}
        self.private_answers = set(self.answers.keys() - checkpoint.answers.keys())
        self.cursors = {host: Cursor(steps, checkpoint.stops.get(host)) for host, steps in checkpoint.steps.items()}
        self._limit = None if choices.limit is None else _MatchingHosts(context.inventory, choices.limit)
        self._done = () if choices.done is None else _MatchingHosts(context.inventory, choices.done)
        self._left: set[str] = set()  # the held hosts that have come to their place
        self._keys: dict[int, StepKey] = {}  # by task id
        self._revised: set[tuple[str, int]] = set()  # by host and task id, the includes whose list has changed
        self._fingerprints = Fingerprints(context, project.loader.plays)
        self._pending_now: dict[str, dict[str, PendingWork]] = {}  # by host; see `_pending_of`
        self._pool = _AnsweringPool(context.pool)
        self._replayed: set[tuple[str, int]] = set()  # by host and task id, unless the task has run since
        self._reporter = _QuietReporter(context.reporter, self._replayed, self._is_live)
        self._stats = _QuietStats(context.stats)
        self.context = replace(context, reporter=self._reporter)

    def scheduler_context(self) -> RunContext:
        """Return the context in which the scheduler replays the checkpoint, and neither shows nor counts that."""
        return replace(self.context, observer=self, pool=self._pool, stats=self._stats)

    def waiting_hosts(self) -> set[str]:
        """Return the hosts that have not become live."""
        return {host for host, cursor in self.cursors.items() if not cursor.is_live}

    def is_held(self, host: str) -> bool:
        """Whether `--limit` leaves `host` out."""
        return self._limit is not None and host not in self._limit

    def takes_part(self, host: str) -> bool:
        """Whether `host` goes on, and is not merely replayed."""
        cursor = self._cursor(host)
        return (cursor.is_live or cursor.stop is not None) and not self.is_held(host)

    def held_hosts(self) -> set[str]:
        """Return the unfinished hosts that `--limit` leaves out."""
        return set(filter(self.is_held, self.checkpoint.stops))

    def kept_steps(self, host: str) -> list[tuple[Step, Task | None]]:
        """Return the checkpoint's steps that still hold for `host`, each with the task that it has answered."""
        cursor = self._cursor(host)
        last = len(cursor.steps) if cursor.is_rewound else max(cursor.replayed, default=-1)
        return [
            (step, cursor.replayed.get(index))
            for index, step in enumerate(cursor.steps)
            if index in cursor.replayed or (index > last and index not in cursor.dropped)
        ]

    def _cursor(self, host: str) -> Cursor:
        if host not in self.cursors:
            is_held = self.is_held(host)
            self.cursors[host] = Cursor((), Stop(description="") if is_held else None, is_live=not is_held)
        return self.cursors[host]

    def _is_live(self, host: str) -> bool:
        return self._cursor(host).is_live

    def _key(self, task: Task) -> StepKey:
        if task.id not in self._keys:
            self._keys[task.id] = step_address(task, self.project.loader.plays), include_items(task)
        return self._keys[task.id]

    def _takes_over(self, host: str, handler: PendingWork) -> bool:
        """Take the handlers of the hosts that begin the playbook only now. The others have theirs in the checkpoint."""
        cursor = self._cursor(host)
        if cursor.stop and handler.key in cursor.stop.pending:
            return False
        return cursor.is_live or bool(cursor.stop and cursor.is_past_steps and not self.is_held(host))

    def prompt(self, play: Play, entry: Mapping[str, Any], ask: Callable[[], Any]) -> Any:
        """Ask only if the answer is not known."""
        key = (play.address, str(entry["name"]))
        return self.answers[key] if key in self.answers else super().prompt(play, entry, ask)

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        """Keep the order of the stopped run, and with it the batches. A host that is gone keeps its place."""
        return super().host_order(play, list(dict.fromkeys([*self.orders.get(play.address, ()), *hosts])))

    def batch_made(self, batch: object) -> None:
        """Take the held hosts out of the batch that have nothing left to replay."""
        super().batch_made(batch)
        for host in filter(self.is_held, cast("Batch", batch).hosts):
            if host in self._left or (self._cursor(host).stop and not self._cursor(host).steps):
                self._leave(host)

    def _leave(self, host: str) -> None:
        """Take a held host out of the batch, without a failure. It stays in `ansible_play_hosts`."""
        self._left.add(host)
        if (batch := self.batch) is not None and host in batch.live:
            batch.end_early((host,))
            batch.size = max(1, batch.size - 1)  # the run stops if all the others fail

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Let the hosts go on that stopped at this meta task, or in the flush that it begins."""
        key = self._key(task)
        self._rewind_at(key, hosts)
        for host in hosts:
            cursor = self._cursor(host)
            if self.is_held(host):
                continue
            if cursor.places.pop(key, None):
                self._go_live(host)
            elif cursor.stop and cursor.is_past_steps and not cursor.is_live:
                # A handler that was left by a run before the stopped one has no replayed task to notify it.
                keys = {self._key(handler) for handler in handlers if isinstance(handler, Task)}
                pending = self._pending_of(host)
                if keys.issuperset(cursor.places):
                    self.handlers.carry_over(host, pending.values())
        super().meta_reached(iterator, task, hosts, handlers)

    def run_once_host(self, task: Task, hosts: Sequence[str]) -> str:
        """Choose the host that has run the task, or else the one that had begun it, or else one that may run it."""
        key = self._key(task)
        self._rewind_at(key, hosts)

        def priority(host: str) -> tuple[bool, ...]:
            cursor = self._cursor(host)
            return cursor.has_step(key), not self.is_held(host), key in cursor.places, cursor.may_run(key)

        chosen = max(hosts, key=priority)
        super().run_once_host(task, [host for host in hosts if not self.is_held(host)] or [chosen])
        if self._cursor(chosen).has_step(key):  # as a handler, it has answered what was notified before the stop
            for host in filter(self._is_live, hosts):
                if handler_key(task) in self._pending_of(host):
                    self.handlers.complete(host, task)
            for host in hosts:
                if not self._cursor(host).has_step(key):
                    self._cursor(host).places.pop(key, None)  # another host has run it while this one was held
        return chosen

    def include_order(self, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Put the hosts first whose list has changed. For the others, which only replay, the order matters less."""
        return sorted(hosts, key=lambda host: (host, task.id) not in self._revised) if self._revised else hosts

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Answer for the hosts that do not run `task`, and return the rounds of the others."""
        key, live = self._key(task), list["Round"]()
        for work in rounds:
            self._rewind_at(key, work.hosts)
            hosts = [host for host in work.hosts if not self._answer(host, key, task)]
            places = {host: place for host in hosts if (place := self._cursor(host).places.pop(key, None))}
            if hosts:
                live += self._run(iterator, task, replace(work, hosts=tuple(hosts)), places)
            if evaluating := tuple(host for host in work.hosts if (host, task.id) in self._pool.revisers):
                live.append(replace(work, hosts=evaluating))
        self.log.flush()
        return live

    def _answer(self, host: str, key: StepKey, task: Task) -> bool:
        """Answer for `host`, unless it has to run `task`. Return whether it was answered for."""
        cursor = self._cursor(host)
        self._replayed.discard((host, task.id))
        if cursor.has_step(key):
            self._replayed.add((host, task.id))
            self._replay(host, cursor.take(key, task), task)
        elif self.is_held(host):
            self._replayed.add((host, task.id))
            self._pool.answers.append(skip(task, host))
            if cursor.may_run(key):
                self._leave(host)
        elif cursor.may_run(key):
            self._go_live(host)
            return False
        else:
            self._pass_by(host, task)
        return True

    def _replay(self, host: str, index: int, task: Task) -> None:
        """Answer with the step at `index`, without the handler names that are gone.

        If the host has stopped in the loop of this include, a worker evaluates the include again first.
        """
        cursor, batch = self._cursor(host), self.batch
        result = _result_of(cursor.steps[index], host, task)
        if result.includes and has_loop(task) and not self.is_held(host) and cursor.is_inside(index):
            self._pool.revisers[host, task.id] = partial(self._revise, task, index, result)
            return
        if batch is not None and not all(map(batch.handlers.has_handler, result.notify)):
            names = dict.fromkeys([*result.notify, *(self.handlers.notifications(host, task) if cursor.stop else ())])
            result = replace(result, notify=tuple(filter(batch.handlers.has_handler, names)))
        self._pool.answers.append(result)

    def _revise(self, task: Task, index: int, old: TaskResult, new: TaskResult, digests: Sequence[str]) -> TaskResult:
        """Return the result with which a looped include goes on. `digests` are those of its list now."""
        cursor = self._cursor(old.host)
        loop = cursor.steps[index].loop
        if loop is not None and [*loop.digests] == [*digests]:
            return old
        if new.failed:
            self._check_revision(old.host, task, None)
            return old
        self._revised.add((old.host, task.id))
        revision = cursor.revise(index, old, new, digests)
        self._check_revision(old.host, task, revision)
        return revision.result

    def _check_revision(self, host: str, task: Task, revision: Revision | None) -> None:
        """Raise AuthorError unless the host may go on in a looped include. None means that its list is unknown."""
        if (revision is None or revision.is_unclear) and not self._is_confirmed(host, task):
            message = f"the items of this loop changed on {host}, so pyplay cannot tell which ones finished"
            raise AuthorError.of(
                "resume-loop", message, task.origin, help="resume with --auto-approve to continue anyway"
            )

    def _is_confirmed(self, host: str, task: Task) -> bool:
        return self.choices.is_confirmed or (host, self._key(task)[0]) in self.choices.confirmed_loops

    def _pass_by(self, host: str, task: Task) -> None:
        """Skip a task that is new to the part of the playbook that `host` had finished."""
        result = skip(task, host)
        values = {**result.result, "skip_reason": "This task was added before the resume point"}
        register = task.register if isinstance(task.register, str) else None
        self._pool.answers.append(replace(result, result=values, register=register))

    def _run(self, iterator: PlayIterator, task: Task, work: Round, places: Mapping[str, Step]) -> Sequence[Round]:
        """Return the rounds that really run `task`. `places` holds the hosts that had begun it."""
        self._reporter.task_runs(task.id, work.hosts)
        (work,) = self._add_entries(iterator, task, [work])
        rounds: dict[str, Round | None] = {}  # of the hosts that do not simply run the task
        for host, place in places.items():
            entry, is_done = self.entries[host][-1], bool(place.doubt) and host in self._done
            entry.loop, entry.doubt = place.loop, "" if is_done else place.doubt
            if place.loop is not None:
                self._notify_for_items(iterator, host, task, place.loop)
                progress = entry.loop = _with_done_item(place.loop, host, task) if is_done else place.loop
                if progress.finished:
                    gate = FinishedItems(progress, is_confirmed=self._is_confirmed(host, task))
                    rounds[host] = ResumedRound(task.id, (host,), work.position, gate)
            elif is_done:
                rounds[host] = None
                self._pool.answers.append(self._done_result(host, task))
        for host in work.hosts:
            if host not in rounds and self._cursor(host).doubt_at(self._key(task)):
                rounds[host] = ResumedRound(task.id, (host,), work.position, RepeatedWork())
        others = tuple(host for host in work.hosts if host not in rounds)
        return [*filter(None, rounds.values()), *([replace(work, hosts=others)] if others else ())]

    def _done_result(self, host: str, task: Task) -> TaskResult:
        changed, register = may_report_change(task), task.register if isinstance(task.register, str) else None
        result, notify = (
            {"changed": changed, "failed": False, "msg": _DONE},
            tuple(self.handlers.notifications(host, task)),
        )
        return TaskResult(host=host, task_id=task.id, result=result, changed=changed, register=register, notify=notify)

    def _loop_of(self, host: str, task: Task) -> Loop | None:
        """Return the loop of `task` as it is now, or None if it has none or it cannot be evaluated."""
        with suppress(AuthorError):
            templar = self.context.variables.templar(host, self.project.loader.plays[task.play_id], task)
            return evaluate_loop(task, templar) if has_loop(task) else None
        return None

    def _notify_for_items(self, iterator: PlayIterator, host: str, task: Task, progress: LoopProgress) -> None:
        """Notify the handlers of the items in doubt whose names depend on the item. The others are pending already."""
        is_needed = progress.in_doubt and may_report_change(task) and any(map(is_template, task.notify))
        if not is_needed or (loop := self._loop_of(host, task)) is None:
            return
        in_doubt = progress.carried_over(loop.digests()).in_doubt
        templar = self.context.variables.templar(host, self.project.loader.plays[task.play_id], task)
        for position, item_vars in enumerate(loop.variables()):
            with suppress(AuthorError):  # the item reports that when it runs
                if position in in_doubt and (names := notifications_of(templar.with_vars(item_vars), task)):
                    self.handlers.notify_for(host, task, names)
                    iterator.notify((host,), tuple(self.handlers.handlers_of(host, task, names)))

    def _rewind_at(self, key: StepKey, hosts: Iterable[str]) -> None:
        """If `key` is the task of `--from`, have `hosts` forget their remaining steps and run from here."""
        address, _ = key
        if address != self.start:
            return
        for host in hosts:
            if not (self._is_live(host) or self.is_held(host)):
                self._cursor(host).rewind()
                self._go_live(host)

    def _go_live(self, host: str) -> None:
        """Give `host` exactly the pending handlers that it had when it stopped."""
        cursor = self._cursor(host)
        if cursor.is_live or self.batch is None:
            return
        cursor.is_live, pending = True, self._pending_of(host)
        self.log.note("live", host, cursor.valid_steps(), [*cursor.places.values()])
        for handler in self.batch.iterator.state(host).pending_handlers:
            if handler_key(handler) not in pending:  # it ran after the failure, or after the task of `--from`
                self.batch.iterator.remove_pending((host,), handler)
        self.handlers.carry_over(host, pending.values())

    def _pending_of(self, host: str) -> Mapping[str, PendingWork]:
        """Return the pending handlers of `host`, with those that are gone replaced by their successors.

        The *successors* of a handler are those that its notifying task has now, and the stopped run did not notify.
        """
        cursor, batch, labels = self._cursor(host), self.batch, self.checkpoint.handler_labels
        if host in self._pending_now or cursor.stop is None or batch is None:
            return self._pending_now.get(host, {})
        stored = cursor.stop.pending.items()
        pending = {key: PendingWork.parse(key, value, labels.get(key, key)) for key, value in stored}
        self._pending_now[host] = pending
        tasks = self.context.loader.tasks.values()
        for key in sorted(pending.keys() - map(handler_key, tasks_of([batch.handlers.block]))):
            own = (task for task in tasks if task.play_id == batch.play.id)
            notifiers = [task for task in own if task_key(task.address) == pending[key].notifier]
            others = (handler_key(task) for task in tasks if task.play_id != batch.play.id)
            if not notifiers and (cursor.is_rewound or key in others):  # its play or include may be still to come
                continue
            handlers = (handler for task in notifiers for handler in self.handlers.handlers_of(host, task))
            gone = pending.pop(key)
            successors = {work.key: work for work in map(gone.for_handler, handlers) if work.key not in labels}
            pending |= successors
            cursor.places = {
                at: place
                for at, place in cursor.places.items()
                if place.label != gone.name or (place.loop and place.loop.finished)
            }
            self._replace_handler(host, gone, [*successors.values()])
        return pending

    def _replace_handler(self, host: str, gone: PendingWork, successors: Sequence[PendingWork]) -> None:
        """Store the `successors` in place of the pending handler that is `gone`."""
        self.handlers.replace_handler(host, gone, successors)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Record the result if the task has really run."""
        if result.failed and not self._pool.has_given(result):  # such as an include whose file is gone
            self._replayed.discard((result.host, task.id))
        is_replayed = (result.host, task.id) in self._replayed
        self._stats.mute(result.host, is_muted=is_replayed)
        if not is_replayed and self._is_live(result.host):
            super().result_received(iterator, task, result)
            self._notify_for_killed(iterator, task, result)
        elif (
            result.includes and not self.is_held(result.host) and self._is_in_last_include(iterator, task, result.host)
        ):
            self.handlers.follow_handler(iterator, task, result)

    def _notify_for_killed(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Notify for a task that the killed run had sent. If it made its change then, it reports none now."""
        host, may_notify = result.host, task.notify and may_report_change(task) and not result.skipped
        if may_notify and self._cursor(host).doubt_at(self._key(task)) == "killed":
            self.handlers.notify_for(host, task)
            iterator.notify((host,), tuple(self.handlers.handlers_of(host, task)))

    def _is_in_last_include(self, iterator: PlayIterator, task: Task, host: str) -> bool:
        """Whether `task` is a handler in whose included tasks `host` has stopped."""
        cursor, key = self._cursor(host), self._key(task)
        return cursor.ends_in(key[0]) and not cursor.has_step(key) and iterator.state(host).in_handlers

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Store the handlers, unless the stopped run has done that."""
        if (result.host, result.task_id) not in self._replayed:
            super().notified(result, handlers)

    def handlers_hidden(self, host: str, hidden: Sequence[Task], handlers: Sequence[Task]) -> None:
        """Store the change, unless the stopped run has done that."""
        if self._is_live(host):
            super().handlers_hidden(host, hidden, handlers)


def _result_of(step: Step, host: str, task: Task) -> TaskResult:
    if isinstance(step.outcome, TaskResult):
        return replace(step.outcome, task_id=task.id)
    changed, skipped, notify = step.outcome or (False, False, ())
    return TaskResult(host=host, task_id=task.id, result={}, changed=changed, skipped=skipped, notify=notify)


def _with_done_item(progress: LoopProgress, host: str, task: Task) -> LoopProgress:
    """Return `progress` with the item in doubt as finished."""
    result = {"changed": may_report_change(task), "failed": False, "msg": _DONE}
    done = {index: ItemResult(host=host, task_id=task.id, result=result, index=index) for index in progress.in_doubt}
    return replace(progress, finished=progress.finished | done, in_doubt=set())


class _AnsweringPool:
    """An executor that gives its own `answers` before those of `pool`.

    `revisers` holds a function for each host and task id that `pool` only evaluates. It takes the result and the
    digests of the loop, and returns the result to give.
    """

    def __init__(self, pool: Executor) -> None:
        self._pool = pool
        self._digests: dict[tuple[str, int], Sequence[str]] = {}
        self.answers: list[TaskResult] = []
        self.revisers: dict[tuple[str, int], Reviser] = {}
        self._given: dict[int, TaskResult] = {}  # by id

    def define(self, tasks: Sequence[Task]) -> None:
        self._pool.define(tasks)

    def dispatch(self, work: Round) -> None:
        self._pool.dispatch(work)

    def release(self, hosts: Iterable[str]) -> None:
        self._pool.release(hosts)

    def reset_connection(self, host: str) -> None:
        self._pool.reset_connection(host)

    def cancel(self) -> Sequence[StoppedTask]:
        return self._pool.cancel()

    def close(self) -> None:
        self._pool.close()

    @property
    def has_answers(self) -> bool:
        return bool(self.answers) or self._pool.has_answers

    def has_given(self, result: TaskResult) -> bool:
        """Whether `result` is one of the latest own answers."""
        return id(result) in self._given

    def receive(self, timeout: float | None = None) -> Iterable[Any]:
        if not self.answers:
            answers = self._pool.receive(timeout)
            return [*self._revised(answers)] if self.revisers else answers
        self._given, self.answers = {id(answer): answer for answer in self.answers}, []
        return [*self._given.values()]

    def _revised(self, answers: Iterable[Any]) -> Iterator[Any]:
        for answer in answers:
            key = getattr(answer, "host", ""), getattr(answer, "task_id", 0)
            if key not in self.revisers:
                yield answer
            elif isinstance(answer, LoopStart):
                self._digests[key] = answer.digests
            elif isinstance(answer, TaskResult):
                result = self.revisers.pop(key)(answer, self._digests.pop(key, ()))
                self._given[id(result)] = result
                yield result


class _QuietReporter(Announcer):
    """Takes the place of `announcer`. A task's banner is held back until there is something to show under it.

    `replayed` holds the pairs (host, task id) whose latest result was replayed.
    """

    def __init__(
        self, announcer: Announcer, replayed: Container[tuple[str, int]], is_live: Callable[[str], bool]
    ) -> None:
        super().__init__(announcer._reporter, announcer._tasks, detailed=announcer._detailed)  # noqa: SLF001  # its base
        self._replayed, self._is_live = replayed, is_live
        self._banner: tuple[int, dict[str, Any]] | None = None

    def _show_banner(self, task_id: int) -> None:
        if self._banner is not None and self._banner[0] == task_id:
            fields, self._banner = self._banner[1], None
            super().task_started(task_id, **fields)

    def _shows(self, host: str, task_id: int) -> bool:
        if (host, task_id) in self._replayed:
            return False
        self._show_banner(task_id)
        return True

    def task_started(self, task_id: int = 0, **fields: Any) -> None:
        """Hold the banner back."""
        self._banner = task_id, fields

    def task_sent(self, task_id: int, hosts: Sequence[str]) -> None:
        """Do nothing, since it is not yet known which of `hosts` run the task. `task_runs` follows for those."""

    def task_runs(self, task_id: int, hosts: Sequence[str]) -> None:
        """Announce that `hosts` really run the task."""
        self._show_banner(task_id)
        super().task_sent(task_id, hosts)

    def item_ended(self, item: ItemResult, *, action: str) -> None:
        """Announce an item that this run has run."""
        if self._shows(item.host, item.task_id):
            super().item_ended(item, action=action)

    def host_ended(self, result: TaskResult, *, action: str) -> None:
        """Announce a result that was not replayed."""
        if self._shows(result.host, result.task_id):
            super().host_ended(result, action=action)

    def include_resolved(self, result: TaskResult, *, action: str) -> None:
        """Announce an include that was not replayed."""
        if self._shows(result.host, result.task_id):
            super().include_resolved(result, action=action)

    def included(self, path: str, hosts: Sequence[str], label: Any, task_id: int = 0) -> None:
        """Announce an included file for the hosts that did not replay the include."""
        if shown := [host for host in hosts if self._shows(host, task_id)]:
            super().included(path, shown, label, task_id)

    def notified(self, task_id: int, host: str, handlers: Sequence[Task], withdrawn: Sequence[Task] = ()) -> None:
        """Announce a notification that was not replayed."""
        if (host, task_id) not in self._replayed:
            super().notified(task_id, host, handlers, withdrawn)

    def meta_acted(self, action: str, hosts: Sequence[str], task_id: int = 0) -> None:
        """Announce a meta action, unless it concerns only hosts that are still being replayed."""
        if not hosts or any(map(self._is_live, hosts)):
            self._show_banner(task_id)
            super().meta_acted(action, hosts, task_id)


class _QuietStats(Stats):
    """Counts into `stats`, except for the hosts that are muted."""

    def __init__(self, stats: Stats) -> None:
        self.hosts, self.custom = stats.hosts, stats.custom
        self._muted = set[str]()

    def mute(self, host: str, *, is_muted: bool) -> None:
        """Say whether the following results of `host` are left out."""
        if is_muted:
            self._muted.add(host)
        else:
            self._muted.discard(host)

    def interrupted(self, host: str, *, changed: bool = False) -> None:
        """List `host` in the recap, even if it was only replayed so far."""
        super()._counts_of(host).changed += changed

    def _counts_of(self, host: str) -> HostCounts:
        return HostCounts() if host in self._muted else super()._counts_of(host)
