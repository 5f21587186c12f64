"""Let a run take on the pending handlers that `status` shows, wherever their files are."""

from __future__ import annotations

import os
from contextlib import suppress
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import state_directory
from pyplay.run.history.database import reading
from pyplay.run.history.findings import HANDLER
from pyplay.run.history.rows import Rows

if TYPE_CHECKING:
    from pyplay.run.history.rows import Playbook
    from pyplay.run.project import Project

_HOSTS = "SELECT DISTINCT host FROM latest WHERE aspect GLOB ? AND number"


class HistoryHandlers:
    """The `PendingStore` in this machine's copy of the history. It adds the handlers' names to `labels`.

    The history has no notifying tasks, so these handlers run at the end of their play.
    """

    def __init__(self, project: Project, playbook: Playbook, labels: dict[str, str]) -> None:
        self._pending: dict[str, dict[str, str]] = {}
        with suppress(AuthorError), reading(state_directory(os.environ)) as database:
            names = [host for (host,) in database.execute(_HOSTS, (f"{HANDLER}*",))]
            hosts = [host for host in names if host in project.inventory.hosts or host == "localhost"]
            rows = Rows(database, {host: project.identities.of(host) for host in hosts})
            for host in hosts:
                for aspect, finding in rows.of(host).get(playbook, {}).items():
                    key = aspect.removeprefix(HANDLER)
                    if key != aspect and key.isalnum() and finding["number"]:  # a notified name is the ledger's
                        self.of(host)[key], labels[key] = "", finding["result"]

    def of(self, host: str) -> dict[str, str]:
        """Return the handlers that are pending on `host`."""
        return self._pending.setdefault(host, {})

    def put(self, host: str, key: str, notifier: str | None) -> None:
        """Clear a handler. New ones go to another store."""
        if notifier is None:
            self.of(host).pop(key, None)

    def save(self) -> None:
        """Do nothing, since the run's log tells the history."""
