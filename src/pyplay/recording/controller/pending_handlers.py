"""Keep the pending handlers of applies in the ledger.

Say that an apply changes `nginx.conf`, and fails before "Restart nginx". The next apply finds the file right and
notifies nothing, so nginx would keep its old configuration. With this record, it runs the handler, whoever starts it.
`run.resume.pending_handlers` decides when; this module stores them. The same documents hold each host's debts, and
follow the renames of stacks and hosts.
"""

from __future__ import annotations

from collections import defaultdict
from contextlib import nullcontext
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.fork_safety import cached_property
from pyplay.language.playbook.walk import tasks_of
from pyplay.ledger.documents import update
from pyplay.ledger.locks import running_elsewhere
from pyplay.ledger.model import Document, Holder, Transaction
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.selection import Fetched, Selection
from pyplay.recording.worker.attachments import steps_of
from pyplay.run.resume.pending_handlers import PendingHandlers, handler_key, is_of_play, name_digest, task_key
from pyplay.run.resume.pending_store import NOTIFY, StoredHandlers
from pyplay.run.stack_names import declared_moves, playbooks_of_command
from pyplay.tasks.contract.messages import TaskResult

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence
    from contextlib import AbstractContextManager

    from pyplay.language.playbook.model import Task
    from pyplay.ledger.moves import Move
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.console import Console
    from pyplay.run.history.owed import Debt
    from pyplay.run.project import Project
    from pyplay.scheduler.batch import Batch
    from pyplay.scheduler.iterator import PlayIterator

PENDING = "owed"
"""The kind of the ledger's documents that hold pending handlers. There is one document per stack and host.

A handler is stored under its key, a newline, and a text that says which host it is owed to, since several inventories
may have a host of that name (see `HostIdentities.owes`). Before schema 5, there was only the key. The value is the
digest of the notifying task's address. Since schema 7, a document also maps the key of each `Debt` to its name.
"""


class PendingNotifications(PendingHandlers):
    """Observes a run, and tracks its pending handlers, some of which are known only by the name that was notified.

    The base class has them by host in `_pending`. Those that earlier runs have left are also in `_carried_over`.
    """

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Keep the handlers of a failed task whose change the next apply would not see.

        That is a network device's call which got no answer, or a change after which a lifecycle rule has failed.
        """
        is_on_device = result.uncommitted is not None
        has_broken_rule = (
            task.lifecycle and result.notify and (result.failed or result.unreachable) and not result.ignored
        )
        if (is_on_device and result.in_doubt) or has_broken_rule:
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

    def _notify_due(self, iterator: PlayIterator, host: str, handler: Task) -> None:
        """Tell a plan, too, that `handler` runs whatever the tasks report."""
        super()._notify_due(iterator, host, handler)
        self._observer.notified(TaskResult(host=host, task_id=handler.id, result={}), (handler,))

    def _resolve_names(self, host: str) -> None:
        notified_keys = [key for key in self._carried_over.get(host, ()) if key.startswith(NOTIFY)]
        for key in notified_keys:
            if self._is_for_later_play(self._carried_over[host][key]):
                continue
            if handlers := self._batch.handlers.find(key.removeprefix(NOTIFY)):
                notifier = self._carried_over[host].pop(key)
                del self._pending[host][key]
                self.carry_over(host, {handler_key(handler): notifier for handler in handlers})
                self._unsaved_hosts.add(host)

    def _is_for_later_play(self, notifier: str) -> bool:
        plays = self._batch.context.loader.plays.values()
        return any(play.id > self._batch.play.id and is_of_play(notifier, play.address) for play in plays)


def handler_labels(batch: Batch) -> dict[str, str]:
    """Return the names of the handlers of `batch`, by key."""
    return {handler_key(handler): str(handler.label) for handler in tasks_of([batch.handlers.block])}


def notifications(names: Iterable[str], address: str) -> dict[str, str]:
    """Return the pending handlers for the `names` that the task at `address` has notified."""
    return {NOTIFY + name: task_key(address) for name in names}


class LedgerHandlers:
    """The `PendingStore` in the ledger and stack that `opening` yields. Its methods raise LedgerError."""

    def __init__(self, project: Project, opening: Callable[[], AbstractContextManager[tuple[Ledger, str]]]) -> None:
        self._project = project
        self._opening = opening
        self._unsaved: defaultdict[str, dict[str, str | None]] = defaultdict(dict)  # by host; None deletes
        self._written: dict[tuple[str, str], Document] = {}  # as they were stored, by kind and name
        self.running: dict[str, Holder] = {}  # by host, another process whose entries were omitted when they were read

    @cached_property
    def _bodies(self) -> dict[str, dict[str, str]]:
        return self._read()

    @cached_property
    def _moves(self) -> list[Move]:
        return [*declared_moves(self._project)]

    def _read(self) -> dict[str, dict[str, str]]:
        with self._opening() as (ledger, stack):
            return self._read_from(ledger, stack)

    def _read_from(self, ledger: Ledger, stack: str) -> dict[str, dict[str, str]]:
        """Return the bodies of the documents of `stack`, by host. A document is named by stack digest and host."""
        prefix = name_digest(stack)
        documents = ledger.documents(PENDING, "" if self._moves else prefix)  # a move may bring in another stack's
        bodies = _moved(documents, self._moves)
        by_host = {name.removeprefix(prefix): body for name, body in bodies.items() if name.startswith(prefix)}
        # A running apply records each action as cut off until it answers, and it runs its own handlers.
        holders = running_elsewhere(ledger, by_host) if by_host else {}
        self.running = {host: holder for host, holder in holders.items() if holder.stack == stack}
        return {host: body for host, body in by_host.items() if host not in self.running}

    def hosts(self) -> list[str]:
        """Return the hosts that may have pending handlers."""
        return [*self._bodies]

    def _keys(self, host: str) -> dict[str, str]:
        """Return the key of each handler that `host` is owed, by the name under which its document stores it."""
        keys: dict[str, str] = {}
        for stored_name in self._bodies.get(host, ()):
            key, _, owed_to = stored_name.partition("\n")
            if self._project.identities.owes(host, owed_to):  # and not another host of the same name
                keys[stored_name] = key
        return keys

    def of(self, host: str) -> dict[str, str]:
        """Return the handlers that are pending on `host`."""
        return {key: self._bodies[host][stored_name] for stored_name, key in self._keys(host).items()}

    def put(self, host: str, key: str, notifier: str | None) -> None:
        """Make a handler pending, or with None clear it."""
        identities = self._project.identities
        changes: dict[str, str | None] = {}
        for stored_name, stored_key in self._keys(host).items():
            if stored_key != key:
                continue
            changes[stored_name] = None
            # If it is not certain that `host` is the one that was notified, the handler stays pending for that one.
            _, _, owed_to = stored_name.partition("\n")
            if still_owed_to := identities.after_run(host, owed_to):
                changes[f"{key}\n{still_owed_to}"] = self._bodies[host][stored_name]
        changes[f"{key}\n{identities.mark(host)}"] = notifier
        self._unsaved[str.__str__(host)] |= changes
        self._bodies[host] = _changed(self._bodies.get(host), changes)

    def save(self) -> None:
        """Write the changes."""
        if self._unsaved:
            self._write()

    def _write(self) -> None:
        with self._opening() as (ledger, stack):
            move_pending(ledger, self._moves)
            changes = {(PENDING, name_digest(stack) + host): each for host, each in self._unsaved.items()}
            # An apply writes after many tasks. What it wrote last need not be read: a wrong version is a conflict.
            known = Fetched({}, {}, self._written) if changes.keys() <= self._written.keys() else None
            view = prefetched(ledger, Selection(documents=changes), rows=known)
            written: dict[tuple[str, str], Document] = {}

            def transaction() -> Transaction:
                old = {name: view.document(*name) for name in changes}
                new = {name: replace(old[name], body=_changed(old[name].body, changes[name])) for name in changes}
                for name, each in new.items():
                    written[name] = replace(each, version=each.version + 1) if each.body else Document(*name)
                return _writing(list(new.values()))

            update(view, transaction)
        self._written |= written
        self._unsaved.clear()


def in_ledger(project: Project, ledger: Ledger, stack: str) -> LedgerHandlers:
    """Return the pending handlers of `stack` in an open ledger."""
    return LedgerHandlers(project, lambda: nullcontext((ledger, stack)))


def stored_handlers(project: Project, console: Console | None, ledger: Ledger | None, stack: str) -> StoredHandlers:
    """Return the pending handlers of `stack`, which are kept in `ledger` if there is one."""
    history = console.history() if console and console.history else None
    store = None if ledger is None else in_ledger(project, ledger, stack)
    return StoredHandlers(project, playbooks_of_command(project, stack), store, history, writes_ledger=True)


def all_owed(
    project: Project, ledger: Ledger | None = None, stack: str = ""
) -> tuple[dict[str, dict[str, str]], dict[str, tuple[Debt, ...]]]:
    """Return by host the handlers and the debts that earlier runs have left for the project's playbooks."""
    record = stored_handlers(project, None, ledger, stack)
    added = () if ledger is None else in_ledger(project, ledger, stack).hosts()  # such as those of `add_host`
    hosts = list(map(str, (*project.inventory.hosts, "localhost", *added)))
    handlers: dict[str, dict[str, str]] = {}
    debts: dict[str, tuple[Debt, ...]] = {}
    for host in hosts:
        if host_handlers := record.stored(host):
            handlers[host] = host_handlers
        if host_debts := record.debts(host):
            debts[host] = tuple(host_debts)
    return handlers, debts


def move_pending(ledger: Ledger, moves: Sequence[Move]) -> None:
    """Let the pending handlers follow the renames of their stacks and hosts. Raises LedgerError."""

    def transaction() -> Transaction:
        old = {document.name: document for document in ledger.documents(PENDING)}
        new = _moved(old.values(), moves)
        changed: list[Document] = []
        for name in old.keys() | new.keys():
            document = old.get(name) or ledger.document(PENDING, name)
            if document.body != new.get(name):
                changed.append(replace(document, body=new.get(name)))
        return _writing(changed)

    if moves:
        update(ledger, transaction)


def _moved(documents: Iterable[Document], moves: Sequence[Move]) -> dict[str, dict[str, str]]:
    """Return the bodies of `documents` by the names that they have after `moves`."""
    bodies: dict[str, dict[str, str]] = {}
    length = len(name_digest(""))
    for document in documents:
        stack = document.name[:length]
        host = document.name[length:]
        for kind, old, new in moves:
            if kind == "stack" and stack == name_digest(old):
                stack = name_digest(new)
            elif kind == "host" and host == old:
                host = new
        bodies.setdefault(stack + host, {}).update(document.body)
    return bodies


def _changed(body: dict[str, str] | None, changes: dict[str, str | None]) -> dict[str, str]:
    merged = {**(body or {}), **changes}
    return {stored_name: notifier for stored_name, notifier in merged.items() if notifier is not None}


def _writing(documents: Sequence[Document]) -> Transaction:
    """Return the transaction that stores `documents`, and deletes those that have become empty."""
    emptied = [document for document in documents if document.version and not document.body]  # 0 if it is not stored
    absent = [document for document in documents if not (document.version or document.body)]
    return Transaction(put=[document for document in documents if document.body], remove=[*emptied], unchanged=absent)
