"""The former interface, until its importers use `pending_work` and `run.pending_work.tracker`."""

# ruff: noqa: D101, D102, D103

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.language.playbook.walk import tasks_of
from pyplay.recording.controller import pending_work
from pyplay.recording.controller.pending_work import move_pending, pending_store
from pyplay.run.history.pending_work import PendingWork, from_stored_form, handler_key, notification_work, stored_form
from pyplay.run.pending_work.tracker import PendingTracker
from pyplay.run.resume.pending_store import StoredHandlers

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.language.playbook.model import Task

__all__ = ["PendingNotifications", "handler_labels", "in_ledger", "move_pending", "notifications", "stored_handlers"]


class PendingNotifications(PendingTracker):
    def __init__(self, observer: Any, earlier: Any, save: Any = None, *, on_run: Any = None, warn: Any) -> None:
        super().__init__(observer, None, warn)
        self._save, self._on_run, self._unsaved = save, on_run, set[str]()
        for host, handlers in earlier.items():
            self.carry_over(host, from_stored_form(handlers))

    def _set(self, host: str, key: str, work: PendingWork | None) -> None:
        super()._set(host, key, work)
        self._unsaved.add(host)

    def complete(self, host: str, handler: Task) -> None:
        super().complete(host, handler)
        if self._on_run is not None:
            self._on_run.__self__._stored.store.complete(host, handler)  # noqa: SLF001

    def of(self, host: str) -> Any:
        return stored_form(super().of(host).values())

    def save(self) -> None:
        if self._save is not None:
            self._save({str.__str__(host): self.of(host) for host in self._unsaved})
        self._unsaved.clear()

    write = save


def handler_labels(batch: Any) -> dict[str, str]:
    return {handler_key(handler): str(handler.label) for handler in tasks_of([batch.handlers.block])}


def notifications(names: Iterable[str], address: str) -> dict[str, str]:
    return stored_form(notification_work(name, address) for name in names)


class _InLedger:
    def __init__(self, work: pending_work.LedgerWork) -> None:
        self._work, self.save = work, work.save

    def put(self, host: str, key: str, notifier: str) -> None:
        self._work.put(host, PendingWork.parse(key, notifier))


def in_ledger(project: Any, ledger: Any, stack: str) -> _InLedger:
    return _InLedger(pending_work.in_ledger(project, ledger, stack))


def stored_handlers(project: Any, console: Any, ledger: Any, stack: str) -> StoredHandlers:
    return StoredHandlers(pending_store(project, console, ledger, stack))
