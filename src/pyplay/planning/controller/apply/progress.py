"""Save the pending handlers and other debts of an apply as it goes on, so that the next apply can run them."""

from __future__ import annotations

from contextlib import contextmanager
from typing import TYPE_CHECKING

from pyplay.plan.model.basis import planned_hosts
from pyplay.planning.controller.apply.debts import ApplyDebts
from pyplay.planning.controller.apply.failures import Failures
from pyplay.recording.controller.pending_handlers import PendingNotifications, handler_labels, stored_handlers
from pyplay.run.resume.pending_handlers import handler_key
from pyplay.run.resume.unfinished import unfinished_hosts
from pyplay.run.stack_names import playbook_name

if TYPE_CHECKING:
    from collections.abc import Collection, Generator, Iterable, Sequence

    from pyplay.language.playbook.model import Play, Task
    from pyplay.plan.model.steps import Plan
    from pyplay.recording.controller.recorded_runs import Recording
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_handlers import ByHost
    from pyplay.scheduler.batch import Batch
    from pyplay.scheduler.context import Observer, RunContext
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.scheduler.run import LoadedPlaybook
    from pyplay.tasks.contract.executor import StoppedTask
    from pyplay.tasks.contract.messages import Round, TaskResult


class ApplyProgress(PendingNotifications):
    """Keeps the pending handlers of an apply, and reports them and the progress of the hosts to the history.

    The next apply runs the pending handlers, and `pyplay status` shows them and the hosts. A plain run keeps the same
    records in `run.resume.journal`, along with its checkpoint. An apply cannot be resumed, so it needs no checkpoint.

    Create this object before the apply can fail, so that an early error counts for the apply's hosts.
    """

    def __init__(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        observer: Observer,
        plan: Plan,
    ) -> None:
        super().__init__(observer, plan.owed, self._store, on_run=self._has_run, warn=console.warn)
        self.playbooks = playbooks
        self._project = project
        self._console = console
        self._plan = plan
        # `unfinished_hosts` reads how far the run has got from `playbooks` and these three.
        self.plays: list[tuple[Play, Sequence[str]]] = []
        self.batch: Batch | None = None
        self.batched: set[str] = set()  # the hosts of the current play that have been in a batch
        self.unfinished: set[str] = set()  # the hosts that have failed, or have not come to their end
        self.succeeded: list[str] = []  # the planned hosts that have come through all their tasks
        self.failures = Failures(plan)
        self._history = console.history() if console.history else None
        if self._history is not None:
            self._history.intend()
            # The history counts hosts with later removals as finished only at `removals_ended`.
            self._history.attempts.held.update(pruned_hosts(plan), replaced_later(plan))

    def begin(self, recording: Recording | None) -> None:
        """Take over the pending handlers. Without a ledger, they are kept where plain runs keep theirs."""
        ledger = recording.ledger if recording else None
        stack = recording.stack if recording else ""
        self._stored = stored_handlers(self._project, self._console, ledger, stack)
        self._stored.adopt(self._plan.owed)
        self._debts = ApplyDebts(self._project, self._plan, recording, self._stored) if recording else None

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Save what the hosts are owed before `task` is sent."""
        if self._debts is not None:
            self._debts.sending(task, (host for work in rounds for host in work.hosts))
        return super().rounds(iterator, task, rounds)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Note a failure, and update what the host is owed."""
        self.failures.result_received(self.plays[-1][0], iterator, result)
        super().result_received(iterator, task, result)
        if self._debts is not None:
            self._debts.result_received(task, result)

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Save which tasks are cut off. After a signal, the process ends with the run."""
        super().interrupted(stopped)
        if self._debts is not None:
            self._debts.interrupted(stopped)
            self.end(finished=())

    def end(self, finished: Collection[str], keeping_handlers: Collection[str] = ()) -> None:
        """Save what the hosts are still owed. Those that are `finished` have run all tasks of the playbook."""
        if self._debts is not None:
            # A host that is `passed_by` has left a play early, through `end_host` or the like.
            self._debts.end([host for host in finished if host not in self.passed_by])
        self.write([host for host in finished if host not in keeping_handlers])

    def mended(self, hosts: Collection[str]) -> None:
        """Record that the failed handlers of `hosts` have succeeded after the prune."""
        self.unfinished.difference_update(hosts)
        self.succeeded += hosts
        if self._history is not None:
            self._history.mended(hosts)
            self._history.concluded(self.unfinished)

    def removals_ended(self) -> None:
        """Record that the hosts with removals have succeeded, unless a removal has failed."""
        if self._history is not None:
            self._history.attempts.release()

    @contextmanager
    def tracking(self, context: RunContext) -> Generator[RunContext]:
        """After the scheduler's run, record the hosts that it has left unfinished."""
        yield context
        self.unfinished = set(unfinished_hosts(self, context))
        self.succeeded = [host for host, _ in planned_hosts(self._plan) if host not in self.unfinished]
        if self._history is not None:
            self._history.concluded(self.unfinished)

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Remember the play and its playbook."""
        self.write()
        path = next(name for name, plays in self.playbooks if _contains(plays, play))
        self._stored.playbook = playbook_name(self._project, path)
        self.plays.append((play, hosts))
        self.batch = None
        self.batched = set()
        super().play_began(play, hosts)

    def batch_made(self, batch: object) -> None:
        """Remember the batch, and record its hosts."""
        super().batch_made(batch)
        self.batch = self._batch
        self.batched.update(self._batch.hosts)
        if self._history is not None:
            self._history.hosts_began(self._batch.play.id, self._batch.hosts)

    def add(self, host: str, handlers: Iterable[Task], address: str) -> None:
        """Record that `handlers` are pending, and learn their names."""
        labels = {handler_key(handler): str(handler.label) for handler in handlers}
        self._stored.labels.update(labels)
        self.add_keys(host, labels, address)

    def _store(self, pending: ByHost) -> None:
        if pending and self.batch is not None:
            self._stored.labels.update(handler_labels(self.batch))
        self._stored.save(pending)

    def _has_run(self, host: str, handler: Task) -> None:
        self._stored.has_run(host, handler_key(handler))


def pruned_hosts(plan: Plan) -> set[str]:
    """Return the hosts that the prune of `plan` changes."""
    return {removal.claim.host for removal in plan.orphans.removals if plan.orphans.prunes and removal.changes}


def replaced_later(plan: Plan) -> set[str]:
    """Return the hosts with old resources that go only after all tasks."""
    return {host for host, _, each in plan.replacements if each.removals and not each.removes_first}


def _contains(plays: Iterable[Play], play: Play) -> bool:
    return any(other.id == play.id for other in plays)
