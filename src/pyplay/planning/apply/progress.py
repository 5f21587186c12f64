"""Record what an apply leaves undone: its pending handlers, and the hosts that it has not finished.

A handler is *pending* if it was notified but has not run. The next apply runs it, and `pyplay status` shows both. A
plain run keeps the same records in `resume.journal`. An apply cannot be resumed, so it needs only this part.
"""

from __future__ import annotations

from contextlib import contextmanager
from typing import TYPE_CHECKING

from pyplay.planning.record.pending_handlers import NOTIFY, PendingNotifications, handler_labels
from pyplay.resume.pending_files import PendingFiles
from pyplay.resume.pending_handlers import handler_key
from pyplay.resume.unfinished import unfinished_hosts

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Iterable, Sequence

    from pyplay.engine.batch import Batch
    from pyplay.engine.context import Observer, RunContext
    from pyplay.engine.run import LoadedPlaybook
    from pyplay.playbook.model import Play, Task
    from pyplay.resume.pending_handlers import ByHost
    from pyplay.run.console import Console
    from pyplay.run.project import Project


class ApplyProgress(PendingNotifications):
    """Keeps the pending handlers of an apply, and tells the history of them and of its hosts.

    `save` writes them to the ledger. Without a ledger, they are kept where plain runs keep theirs. A handler that
    has run is cleared in both places. `earlier` holds the handlers that earlier applies have left pending.
    """

    def __init__(
        self,
        project: Project,
        console: Console,
        playbooks: Sequence[LoadedPlaybook],
        observer: Observer,
        *,
        earlier: ByHost,
        save: Callable[[ByHost], None] | None,
    ) -> None:
        super().__init__(observer, earlier, self._store, on_run=self._has_run, warn=console.warn)
        self.playbooks, self._save_in_ledger = playbooks, save
        # `unfinished_hosts` reads how far the run has got from `playbooks` and these three.
        self.plays: list[tuple[Play, Sequence[str]]] = []
        self.batch: Batch | None = None
        self.batched: set[str] = set()  # the hosts of the current play that have been in a batch
        self._history = console.history() if console.history else None
        self._files = {name: PendingFiles(name, project.inventory, history=self._history) for name, _ in playbooks}
        self._playbook, _ = playbooks[0]  # the name of the playbook that is running
        # By host, the handlers that were last saved. Only the changes to them are logged.
        self._stored = {host: set(handlers) for host, handlers in earlier.items()}

    @contextmanager
    def tracking(self, context: RunContext) -> Generator[RunContext]:
        """After the engine's run, record the hosts that it has left unfinished."""
        yield context
        if self._history is not None and context.failed_hosts.exit_code:
            self._history.concluded(unfinished_hosts(self, context))

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Remember the play and its playbook."""
        self.write()
        self._playbook = next(name for name, plays in self.playbooks if _contains(plays, play))
        self.plays.append((play, hosts))
        self.batch, self.batched = None, set()
        super().play_began(play, hosts)

    def batch_made(self, batch: object) -> None:
        """Remember the batch, and record its hosts."""
        super().batch_made(batch)
        self.batch = self._batch
        self.batched.update(self._batch.hosts)
        if self._history is not None:
            self._history.hosts_began(self._playbook, self._batch.hosts)

    def add(self, host: str, handlers: Iterable[Task], address: str) -> None:
        """Record that `handlers` are pending, and learn their names."""
        labels = {handler_key(handler): str(handler.label) for handler in handlers}
        self._files[self._playbook].labels.update(labels)
        self.add_keys(host, labels, address)

    def _store(self, pending: ByHost) -> None:
        """Save the pending handlers, and log each one that was added or cleared."""
        files = self._files[self._playbook]
        if self._save_in_ledger is None:
            # Each playbook has files of its own, which get only the handlers that it has notified.
            of_playbook: ByHost = {}
            for host, handlers in pending.items():
                of_playbook[host] = {key: handlers[key] for key in handlers if key in files.labels}
            files.save(of_playbook)
            return
        self._save_in_ledger(pending)
        if pending and self.batch is not None:
            files.labels.update(handler_labels(self.batch))
        for host, handlers in pending.items():
            added_or_cleared = self._stored.get(host, set[str]()).symmetric_difference(handlers)
            for key in added_or_cleared:
                if not key.startswith(NOTIFY):  # such a key is only a notified name, whose handlers are not known yet
                    files.log(host, key, is_pending=key in handlers)
            self._stored[host] = set(handlers)

    def _has_run(self, host: str, handler: Task) -> None:
        self._files[self._playbook].has_run(host, handler_key(handler))


def _contains(plays: Iterable[Play], play: Play) -> bool:
    return any(other.id == play.id for other in plays)
