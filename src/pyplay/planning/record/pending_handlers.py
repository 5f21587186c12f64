"""Keep the *pending* handlers of applies in the ledger: those that were notified, but have not run.

Say that an apply changes `nginx.conf`, and fails before "Restart nginx". The next apply finds the file right and
notifies nothing, so nginx would keep its old configuration. With this record, it runs the handler, whoever starts it.
`resume.pending_handlers` decides when; this module stores them.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.documents import update
from pyplay.ledger.model import Transaction
from pyplay.planning.record.attachments import steps_of
from pyplay.playbook.addresses import stable_address
from pyplay.playbook.walk import tasks_of
from pyplay.resume.pending_files import PendingFiles
from pyplay.resume.pending_handlers import PendingHandlers, handler_key, name_digest
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from pyplay.contract.messages import TaskResult
    from pyplay.engine.batch import Batch
    from pyplay.engine.iterator import PlayIterator
    from pyplay.ledger.store.sql import Ledger
    from pyplay.playbook.model import Task
    from pyplay.run.project import Project

PENDING = "owed"
"""The kind of the ledger's JSON documents that hold pending handlers. There is one document per stack and host.

It maps the digest of each handler's name to the digest of the notifying task's address. Where the handlers were not
known, as after a crash, the key is `notify:` and the name that the task notifies.
"""
NOTIFY = "notify:"


class PendingNotifications(PendingHandlers):
    """Observes a run, and tracks its pending handlers, some of which are known only by the name that was notified.

    The base class has them by host in `_pending`. Those that earlier runs have left are also in `_carried_over`.
    """

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Keep the handlers of a network device's call that got no answer. No later check shows if it made a change."""
        is_on_device = result.uncommitted is not None
        if is_on_device and result.in_doubt:
            names = (name for step in steps_of(result) for name in step.notify)
            self.add_keys(result.host, notifications(names, task.address), task.address)
        super().result_received(iterator, task, result)

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Iterable[object]
    ) -> None:
        """Replace the names that the play knows by their handlers, and notify those that are due."""
        for host in hosts:
            self._resolve_names(host)
        super().meta_reached(iterator, task, hosts, handlers)

    def _resolve_names(self, host: str) -> None:
        notified_keys = [key for key in self._carried_over.get(host, ()) if key.startswith(NOTIFY)]
        for key in notified_keys:
            if handlers := self._batch.handlers.find(key.removeprefix(NOTIFY)):
                notifier = self._carried_over[host].pop(key)
                del self._pending[host][key]
                self.carry_over(host, {handler_key(handler): notifier for handler in handlers})
                self._unsaved_hosts.add(host)


def handler_labels(batch: Batch) -> dict[str, str]:
    """Return the names of the handlers of `batch`, by key."""
    return {handler_key(handler): str(handler.label) for handler in tasks_of([batch.handlers.block])}


def notifications(names: Iterable[str], address: str) -> dict[str, str]:
    """Return the pending handlers for the `names` that the task at `address` has notified."""
    notifier = name_digest(stable_address(address))
    return {NOTIFY + name: notifier for name in names}


def add_pending(ledger: Ledger, stack: str, added: Mapping[str, Mapping[str, str]]) -> None:
    """Add to the pending handlers of `stack`. Raises LedgerError."""
    earlier = read_pending(ledger, stack) if added else {}
    write_pending(ledger, stack, {host: {**added[host], **earlier.get(host, {})} for host in added})


def read_pending(ledger: Ledger, stack: str) -> dict[str, dict[str, str]]:
    """Return the pending handlers of `stack`, by host."""
    prefix = name_digest(stack)
    return {document.name.removeprefix(prefix): document.body for document in ledger.documents(PENDING, prefix)}


def with_those_of_runs(project: Project, pending: Mapping[str, dict[str, str]]) -> dict[str, dict[str, str]]:
    """Return the `pending` handlers by host, and those that the user's plain runs of the playbooks have left."""
    merged = dict(pending)
    for path in project.request.playbooks:
        files = PendingFiles(path, project.inventory)
        for host in map(str, (*project.inventory.hosts, "localhost")):
            if handlers := files.earlier(host):
                merged[host] = handlers | merged.get(host, {})
    return merged


def write_pending(ledger: Ledger, stack: str, pending: Mapping[str, Mapping[str, str]]) -> None:
    """Store `pending`, which holds the pending handlers by host. Raises LedgerError."""

    def transaction() -> Transaction:
        prefix = name_digest(stack)
        documents = [replace(ledger.document(PENDING, prefix + host), body=dict(pending[host])) for host in pending]
        # A document has a version only if it is stored.
        emptied = (document for document in documents if document.version and not document.body)
        return Transaction(put=[document for document in documents if document.body], remove=[*emptied])

    if pending:
        update(ledger, transaction)
