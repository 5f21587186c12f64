"""The state of a running apply (`ApplyProgress`), and the interface through which features attach to it.

`Failures` records where each host failed, because a prune may fix a failure that comes after all tasks.

For example, `gzip.conf` is renamed to `compress.conf`. Until the prune, the host has both, and the handler's `nginx -t`
refuses that. If a failed handler always stopped the prune, no apply could ever succeed.
"""

from __future__ import annotations

from collections.abc import Callable, Collection, Generator, Iterable, Sequence
from contextlib import contextmanager
from itertools import takewhile
from typing import NamedTuple, cast

from pyplay.base.dataclass import replace
from pyplay.language.playbook.model import Play, Task
from pyplay.resume.unfinished import RunProgress, unfinished_hosts
from pyplay.run.console import Console
from pyplay.run.project import Project
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import Observer, RunContext
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.state import Phase
from pyplay.state.apply.controller.pending_work_tracker import PendingWorkTracker
from pyplay.state.lockout.login_guard import LoginGuard
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.removals import Removal
from pyplay.state.plan.model.steps import Plan
from pyplay.state.removal.api import Reverts, restricting_option
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.run.worker_session import WorkerSession
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.apply.controller.apply_observer import ApplyObserver
lazy from pyplay.state.apply.controller.stale_plan import ApplyRecording
lazy from pyplay.state.inspection.baseline_update import BaselineUpdate
lazy from pyplay.state.plan.snapshot.revision import Revision
lazy from pyplay.state.recording.api import Recording


class NewRevision(NamedTuple):
    """The `revision` of an ordinary apply, and its `Revision.identity`.

    `read_contents` yields the contents of the revision's files that the plan and the apply have read so far.
    """

    revision: Revision
    identity: Sequence[object]
    read_contents: Callable[[], Iterable[bytes]]


class ApplyProgress(RunProgress):
    """The state of an apply. As an observer, it forwards each event to `pending`, which forwards it to `observer`.

    It also tells the history which hosts have begun and finished. A regular run does that in `resume.journal`.

    Attributes:
        is_partial: Whether the apply has an option such as `--tags`.
        code: The exit code so far. Features may change it.
        unfinished: The hosts that failed, or did not reach their last task.
        succeeded: The planned hosts that completed all their tasks.
        retried: The hosts whose failed handlers run again after the prune.
        has_run_all_tasks: Whether nothing has failed, except for the handlers of the `retried` hosts.
        removed: The removals that have been made, once the feature `Removals` has ended.
        edits: The edits of files that the removals have made (`RemovalRecorder.edits`), for the new readings.
        scans: The scans of the hosts that were made before the removals.
        before_disconnecting: What a feature does with the workers of the tasks, after the logins were checked.
        source: Where the apply's revision comes from. None if it stores none.
        unreverted: In a rollback, the hosts that have missed a revert.
        working: The hosts of the plan that are not skipped. In a rollback, only those that it rolls back.
        revert_hint: The line of the summary that suggests a rollback or an undo, if any.
    """

    def __init__(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        observer: ApplyObserver,
        *,
        guard: LoginGuard,
        recording: Recording | None,
        source: NewRevision | Reverts | None = None,
    ) -> None:
        self.pending = PendingWorkTracker(project, console, playbooks, observer, recording)
        super().__init__(self.pending, playbooks)
        self.project = project
        self.console = console
        self.history = console.history() if console.history else None
        self.plan = observer.plan
        self.observer = observer
        self.guard = guard
        self.source = source
        self.working = set(self.plan.hosts).difference(self.plan.skipped_hosts)
        if isinstance(source, Reverts):
            self.working &= source.holding.roles.affected  # `Reverts` is the source of a rollback
        self.is_partial = bool(restricting_option(project))

        self.code = 0
        self.failures = Failures(self.plan)
        self.unfinished: set[str] = set()
        self.succeeded: list[str] = []
        self.retried: Collection[str] = ()
        self.has_run_all_tasks = False
        self.unreverted: set[str] = set()
        self.revert_hint = ""
        self.removed: list[Removal] = []
        self.edits: list[tuple[str, ...]] = []
        self.scans: list[BaselineUpdate] = []
        self.before_disconnecting: Callable[[WorkerSession], None] | None = None

    @property
    def is_whole_run(self) -> bool:
        """Whether every task of the playbooks was selected, and has run."""
        return self.has_run_all_tasks and not self.is_partial

    def batch_made(self, batch: object) -> None:
        """Record that the hosts of `batch` have begun."""
        super().batch_made(batch)
        batch = cast("Batch", batch)
        if self.history is not None:
            self.history.hosts_began(batch.play.id, batch.hosts)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Note a failure."""
        self.failures.result_received(self.plays[-1][0], iterator, result)
        super().result_received(iterator, task, result)

    @contextmanager
    def tracking(self, context: RunContext) -> Generator[RunContext]:
        """After the scheduler's run, set `unfinished` and `succeeded`, and tell the history."""
        yield context
        # A host that `--skip-unchanged` skips counts as working only if it has failed all the same.
        self.working.update(set(self.plan.skipped_hosts).intersection(context.failed_hosts.hosts))
        only_compared = set(self.plan.skipped_hosts) - self.working
        self.unfinished = set(unfinished_hosts(self, context)) - only_compared
        finished = self.working - self.unfinished
        self.succeeded = [host for host, _ in planned_hosts(self.plan) if host in finished]
        if self.history is not None:
            self.history.attempts.finish(only_compared)
            self.history.concluded(self.unfinished)

    def handlers_succeeded(self, hosts: Collection[str]) -> None:
        """Record that the failed handlers of `hosts` have succeeded after the prune."""
        self.unfinished.difference_update(hosts)
        self.succeeded += hosts
        if self.history is not None:
            self.history.mended(hosts)
            self.history.concluded(self.unfinished)


class ApplyFeature:
    """Something that an apply with a ledger does besides running its tasks.

    `run_apply` lists the features, and calls each hook on all of them in that order. Any hook may raise LedgerError,
    after which no other is called.
    """

    def __init__(self, apply: ApplyProgress, recording: ApplyRecording) -> None:
        self.apply = apply
        self.recording = recording

    def begin(self) -> None:
        """Called before the first task, once the hosts are locked and the plan is known to be current."""

    def observing(self, observer: Observer) -> Observer:
        """Return the observer that the scheduler gets in place of `observer`."""
        return observer

    def result_received(self, result: TaskResult) -> None:
        """Called with each result, before the ledger records it."""

    def tasks_aborted(self) -> None:
        """Called instead of the later hooks if an error or Ctrl-C has ended the tasks without an exit code."""

    def tasks_ended(self) -> None:
        """Called after the tasks and the check of the logins, before the summary."""

    def end(self) -> None:
        """Called after the summary."""


class Failures:
    """The failures in the apply of `plan`.

    Attributes:
        hosts: The hosts on which a task or handler has failed, even if it was rescued.
        after_all_tasks: Those on which only handlers have failed, when no task was left to run.
    """

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self.hosts: set[str] = set()
        self.after_all_tasks: set[str] = set()

    def result_received(self, play: Play, iterator: PlayIterator, result: TaskResult) -> None:
        """Note `result` if it is a failure."""
        if result.ignored or result.retried or not (result.failed or result.unreachable):
            return
        host = result.host
        if result.unreachable or result.halts:  # no orphan is the cause, so a prune would not fix it
            self.hosts.discard(host)
            self.after_all_tasks.discard(host)
            return
        self.hosts.add(host)
        planned = self._plan.hosts.get(host)
        is_last_play = planned is not None and planned.plays[-1:] == (play.address,)
        if is_last_play and _is_in_last_handlers(iterator, host):
            self.after_all_tasks.add(host)


def _is_in_last_handlers(iterator: PlayIterator, host: str) -> bool:
    """Whether `host` runs handlers, has no task left in its play, and has not failed before."""
    state = iterator.state(host)
    if not state.in_handlers or state.guarded:  # `guarded`: a `rescue` would handle the failure
        return False
    # Step a copy of the host's state past the handlers, and past the tasks that pyplay itself has added.
    outside_handlers = takewhile(lambda frame: frame.phase is not Phase.HANDLERS, state.frames)
    state, task = iterator.step(replace(state, frames=tuple(outside_handlers)))
    while task is not None and task.implicit:
        state, task = iterator.step(state)
    return task is None and not state.failed  # under `force_handlers`, handlers also follow a failed task
