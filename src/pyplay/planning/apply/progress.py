"""Record what an apply leaves undone: its pending handlers, and the hosts that it has not finished.

A handler is *pending* if it was notified but has not run. The next apply runs it, and `pyplay status` shows both. A
plain run keeps the same records in `run.resume.journal`. An apply cannot be resumed, so it needs only this part.
"""

from __future__ import annotations

from contextlib import contextmanager
from typing import TYPE_CHECKING

from pyplay.planning.record.pending_handlers import PendingNotifications, handler_labels, stored_handlers
from pyplay.run.resume.pending_handlers import handler_key
from pyplay.run.resume.unfinished import unfinished_hosts
from pyplay.run.stack_names import playbook_name

if TYPE_CHECKING:
    from collections.abc import Generator, Iterable, Sequence

    from pyplay.language.playbook.model import Play, Task
    from pyplay.planning.model.steps import Plan
    from pyplay.planning.record.recorded_runs import Recording
    from pyplay.run.console import Console
    from pyplay.run.project import Project
    from pyplay.run.resume.pending_handlers import ByHost
    from pyplay.scheduler.batch import Batch
    from pyplay.scheduler.context import Observer, RunContext
    from pyplay.scheduler.run import LoadedPlaybook


class ApplyProgress(PendingNotifications):
    """Keeps the pending handlers of an apply, and tells the history of them and of its hosts.

    Make it before the apply can be refused, so that a refusal counts for its hosts.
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
        self.playbooks, self._project, self._console, self._plan = playbooks, project, console, plan
        # `unfinished_hosts` reads how far the run has got from `playbooks` and these three.
        self.plays: list[tuple[Play, Sequence[str]]] = []
        self.batch: Batch | None = None
        self.batched: set[str] = set()  # the hosts of the current play that have been in a batch
        self._history = console.history() if console.history else None
        if self._history is not None:
            self._history.intend()
            self._history.attempts.held.update(_hosts_with_removals(plan))

    def begin(self, recording: Recording | None) -> None:
        """Take over the pending handlers. Without a ledger, they are kept where plain runs keep theirs."""
        ledger, stack = (recording.ledger, recording.stack) if recording else (None, "")
        self._stored = stored_handlers(self._project, self._console, ledger, stack)
        self._stored.adopt(self._plan.owed)

    def removals_ended(self) -> None:
        """Record that the hosts with removals are through, unless one of those has failed."""
        if self._history is not None:
            self._history.attempts.release()

    @contextmanager
    def tracking(self, context: RunContext) -> Generator[RunContext]:
        """After the scheduler's run, record the hosts that it has left unfinished."""
        yield context
        if self._history is not None:
            self._history.concluded(unfinished_hosts(self, context))

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Remember the play and its playbook."""
        self.write()
        path = next(name for name, plays in self.playbooks if _contains(plays, play))
        self._stored.playbook = playbook_name(self._project, path)
        self.plays.append((play, hosts))
        self.batch, self.batched = None, set()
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


def _hosts_with_removals(plan: Plan) -> set[str]:
    pruned = {removal.claim.host for removal in plan.orphans.removals if plan.orphans.prunes and removal.changes}
    return pruned | {host for host, _, each in plan.replacements if each.removals and not each.removes_first}


def _contains(plays: Iterable[Play], play: Play) -> bool:
    return any(other.id == play.id for other in plays)
