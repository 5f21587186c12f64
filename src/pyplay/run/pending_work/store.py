"""Store pending work, for runs, plans, applies and removals alike.

Pending work is known by its playbook, its host (see `history.identity`) and its key. It is kept in the ledger by
commands that write there. The others keep their handlers in the user's files. Every command reads both, and clears both
when the work is done. Each change also goes into the run's log, from which `status` shows it.
"""

import os
from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress
from functools import cached_property
from typing import Protocol

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import state_directory
from pyplay.history.pending_work import PendingKind, PendingWork, handler_key, handler_work, notification_work
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.run.pending_work.files import PendingFiles
lazy from pyplay.history import database, findings, rows
lazy from pyplay.history.recorder import HistoryRecorder
lazy from pyplay.history.rows import Playbook
lazy from pyplay.run.project import Project


class Backend(Protocol):
    """One place from which pending work is read."""

    def of(self, host: str) -> Mapping[str, PendingWork]:
        """Return the work that is pending on `host`, by key."""
        ...

    def delete(self, host: str, key: str) -> None:
        """Clear pending work."""


class LedgerBackend(Backend, Protocol):
    """The pending work in the ledger, which a higher package provides."""

    def put(self, host: str, work: PendingWork) -> None:
        """Make `work` pending."""

    def save(self) -> None:
        """Write the changes."""


_HOSTS_IN_HISTORY = "SELECT DISTINCT host FROM latest WHERE aspect GLOB ? AND number"


class PendingStore:
    """The pending work of `playbooks`. `on_error` is told if a file cannot be written.

    New work goes to `ledger` if the command `writes_ledger`. Otherwise the caller saves `ledger` at its end.

    Attributes:
        playbook: The one that is running, to which new handlers belong.
    """

    def __init__(
        self,
        project: Project,
        playbooks: Sequence[Playbook],
        ledger: LedgerBackend | None = None,
        history: HistoryRecorder | None = None,
        *,
        writes_ledger: bool = False,
        on_error: Callable[[OSError], None] = lambda _: None,
    ) -> None:
        self.playbook = playbooks[0]
        self._project, self._history = project, history
        self._ledger = ledger
        self._own_ledger = ledger if writes_ledger else None
        self._files = {playbook: PendingFiles(project, playbook, on_error) for playbook in playbooks}
        self._backends: list[Backend] = [*filter(None, [ledger]), *self._files.values()]
        # By host and key, the work that this command has added, and whether it was pending before.
        self._added: dict[tuple[str, str], bool] = {}

    def include_history(self) -> None:
        """Also read the handlers that only `status` knows of, such as those of a colleague's regular run."""
        self._backends.insert(0, _HistoryHandlers(self._project, self.playbook))

    def handlers(self, host: str) -> list[PendingWork]:
        """Return the handlers and the notified names that are pending on `host`."""
        by_key = {key: work for backend in self._backends for key, work in backend.of(host).items()}
        return [work for work in by_key.values() if work.is_handler]

    def other_work(self, host: str) -> list[PendingWork]:
        """Return the pending work of `host` that is no handler. Only the ledger has such work."""
        return [work for work in self._ledger.of(host).values() if not work.is_handler] if self._ledger else []

    def resolved_handlers(self, host: str) -> dict[str, PendingWork]:
        """Return the `handlers` by key, each with its name, and with the loaded handlers in place of notified names."""
        resolved = (each for work in self.handlers(host) for each in self._resolved(work))
        return {work.key: work._replace(name=self.name_of(host, work)) for work in resolved}

    def keys_in_ledger(self, host: str) -> set[str]:
        """Return the keys of those `resolved_handlers` that the ledger has."""
        stored = self._ledger.of(host).values() if self._ledger else ()
        return {each.key for work in stored for each in self._resolved(work)}

    def name_of(self, host: str, work: PendingWork) -> str:
        """Return the name of `work` for messages."""
        for each in (work, *(backend.of(host).get(work.key) for backend in self._backends)):
            if each and each.name:
                return each.name
        handler = self._loaded.get(work.key)
        return str(handler.label) if handler else "(a handler of an included or removed role)"

    def add(self, host: str, work: PendingWork) -> None:
        """Make `work` pending. The history learns of a handler at once, and of other work through `log_other_work`."""
        backend = self._own_ledger or self._files[self.playbook]
        stored = backend.of(host).get(work.key)
        if (host, work.key) not in self._added:
            self._added[host, work.key] = stored is not None
            backend.put(host, work)
            if work.is_handler:
                self._log([self.playbook], host, work, is_pending=True)
        elif backend is self._own_ledger and stored != work:  # a file is not written again for each notification
            backend.put(host, work)

    def adopt(self, host: str, handlers: Iterable[PendingWork]) -> None:
        """Treat the `handlers` of earlier commands as if this one had added them."""
        for work in handlers:
            self._added[host, work.key] = False
            if self._own_ledger and work.key not in self._own_ledger.of(host):
                self._own_ledger.put(host, work)

    def withdraw(self, host: str, work: PendingWork) -> None:
        """Reverse `add`: discard `work`, unless it was pending before this command."""
        if self._added.get((host, work.key)) is False:
            self.discard(host, work)

    def discard(self, host: str, work: PendingWork) -> None:
        """Clear `work`, whoever had added it. A regular run leaves the handlers of applies to the next apply."""
        if work.is_handler:
            kept = None if self._own_ledger else self._ledger
            self._clear_handler(host, work, [backend for backend in self._backends if backend is not kept])
        elif self._ledger and work.key in self._ledger.of(host):
            self._ledger.delete(host, work.key)
            if self._added.pop((host, work.key), True):  # otherwise the history has never heard of it
                self._log(self._files, host, work, is_pending=False)

    def complete(self, host: str, handler: Task) -> None:
        """Clear a handler that has run on `host`, whoever had left it pending."""
        work = handler_work(handler, "")
        if (ledger := self._ledger) is not None:
            for name in _names_of(handler):
                notification = ledger.of(host).get(notification_work(name, "").key)
                if notification and work.key in self._loaded:
                    for listener in self._resolved(notification):  # the other listeners stay pending
                        ledger.put(host, listener)
                        self._log([self.playbook], host, listener, is_pending=True)
                    self._clear_handler(host, notification, [ledger])
        self._clear_handler(host, work, self._backends)

    def _clear_handler(self, host: str, work: PendingWork, backends: Iterable[Backend]) -> None:
        self._added.pop((host, work.key), None)
        for backend in backends:
            if work.key in backend.of(host):
                backend.delete(host, work.key)
        if not any(work.key in backend.of(host) for backend in self._backends):
            self._log(self._files, host, work, is_pending=False)

    def save(self) -> None:
        """Write the changes to the ledger, if the command writes there. Files are written at once."""
        if self._own_ledger is not None:
            self._own_ledger.save()

    def log_handlers(self, host: str, in_play: Collection[str]) -> None:
        """Log the handlers of `host` that the history may lack, because a job's log was lost or the host has moved.

        Of a stack that several playbooks share, only the keys `in_play` are known to belong to this one.
        """
        is_own_stack = len(self._project.request.playbooks) == 1 and not self._project.settings.stack
        in_ledger = self._ledger.of(host).values() if self._ledger else ()
        of_applies = [work for work in in_ledger if work.is_handler and (is_own_stack or work.key in in_play)]
        for work in (*of_applies, *self._files[self.playbook].taken_over(host)):
            self._log([self.playbook], host, work, is_pending=True)

    def log_other_work(self, hosts: Iterable[str]) -> None:
        """Log the `other_work` of `hosts`. Most of it ends within its run, so it is logged only at the run's end."""
        for host in hosts:
            for work in self.other_work(host):
                self._added.pop((host, work.key), None)
                self._log(self._files, host, work, is_pending=True)

    def _log(self, playbooks: Iterable[Playbook], host: str, work: PendingWork, *, is_pending: bool) -> None:
        if self._history is not None:
            for playbook in playbooks:
                self._history.handler_changed(playbook, host, work.key, self.name_of(host, work), is_pending=is_pending)

    @cached_property
    def _loaded(self) -> dict[str, Task]:
        """The handlers of the loaded plays and roles, by key."""
        loader = self._project.loader
        blocks = [block for holder in (*loader.plays.values(), *loader.roles.values()) for block in holder.handlers]
        return {handler_key(handler): handler for handler in tasks_of(blocks)}

    @cached_property
    def _listeners(self) -> dict[str, list[Task]]:
        """The `_loaded` handlers, by each name that notifies them."""
        listeners: dict[str, list[Task]] = {}
        for handler in self._loaded.values():
            for name in _names_of(handler):
                listeners.setdefault(name, []).append(handler)
        return listeners

    def _resolved(self, work: PendingWork) -> list[PendingWork]:
        """Return the work of the loaded handlers that a notified name stands for, or else `work` itself."""
        if work.kind is PendingKind.NOTIFICATION and work.subject in self._listeners:
            return [work.for_handler(handler) for handler in self._listeners[work.subject]]
        return [work]


def _names_of(handler: Task) -> set[str]:
    """Return the names that notify `handler`, as far as they are known without variables."""
    return {name for name in (handler.name, handler.label, *handler.listen) if isinstance(name, str)}


class _HistoryHandlers:
    """The `Backend` in this machine's copy of the history.

    The history has no notifying tasks, so these handlers run at the end of their play.
    """

    def __init__(self, project: Project, playbook: Playbook) -> None:
        self._pending: defaultdict[str, dict[str, PendingWork]] = defaultdict(dict)
        # Python can be built without SQLite.
        with suppress(ImportError, AuthorError), database.reading(state_directory(os.environ)) as connection:
            names = [host for (host,) in connection.execute(_HOSTS_IN_HISTORY, (f"{findings.HANDLER}*",))]
            hosts = [host for host in names if host in project.inventory.hosts or host == "localhost"]
            latest = rows.Rows(connection, {host: project.identities.of(host) for host in hosts})
            for host in hosts:
                for aspect, finding in latest.of(host).get(playbook, {}).items():
                    key = aspect.removeprefix(findings.HANDLER)
                    if key != aspect and key.isalnum() and finding["number"]:  # other kinds are the ledger's
                        self._pending[host][key] = PendingWork(PendingKind.HANDLER, key, finding["result"])

    def of(self, host: str) -> Mapping[str, PendingWork]:
        return self._pending[host]

    def delete(self, host: str, key: str) -> None:
        del self._pending[host][key]  # the run's log tells the history
