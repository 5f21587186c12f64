"""The former interface, until its importers use `run.pending_work.store`."""

# ruff: noqa: D101, D102

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.run.history.pending_work import PendingWork, from_stored_form, stored_form

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.run.history.rows import Playbook
    from pyplay.run.pending_work.store import PendingStore
    from pyplay.run.resume.pending_handlers import ByHost

NOTIFY = "notify:"


class StoredHandlers:
    def __init__(self, store: PendingStore) -> None:
        self.store = store
        self.playbook: Playbook = store.playbook
        self.labels: dict[str, str] = {}
        self._saved: dict[str, set[str]] = {}

    def _work(self, key: str, value: str = "") -> PendingWork:
        return PendingWork.parse(key, value, self.labels.get(key, ""))

    def debts(self, host: str) -> list[PendingWork]:
        return self.store.other_work(host)

    def owe(self, host: str, debt: PendingWork) -> None:
        self.store.add(host, debt)

    def settle(self, host: str, debt: PendingWork, *, is_in_status: bool = True) -> None:
        del is_in_status
        self.store.discard(host, debt)

    def tell_debts(self, hosts: Iterable[str]) -> None:
        self.store.log_other_work(hosts)

    def stored(self, host: str) -> dict[str, str]:
        return stored_form(self.store.handlers(host))

    def adopt(self, pending: ByHost) -> None:
        for host, handlers in pending.items():
            self._saved[host] = set(handlers)
            self.store.adopt(host, from_stored_form(handlers))

    def save(self, pending: ByHost) -> None:
        self.store.playbook = self.playbook
        for host, handlers in pending.items():
            for key, value in handlers.items():
                self.store.add(host, self._work(key, value))
            for key in self._saved.get(host, set()) - handlers.keys():
                self.store.withdraw(host, self._work(key))
            self._saved[host] = set(handlers)
        self.store.save()

    def remove_earlier(self, host: str, key: str) -> None:
        self.store.discard(host, self._work(key))

    def has_run(self, host: str, key: str) -> None:
        """Do nothing, because `PendingNotifications` has told the store."""

    def label(self, key: str) -> str:
        return self.store.name_of("", self._work(key))
