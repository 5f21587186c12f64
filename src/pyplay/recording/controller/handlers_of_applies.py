"""Let a plain run use the pending handlers in the ledger, without depending on that ledger.

If an apply has failed before "Restart nginx", a later `pyplay site.yml` can run that handler too. But a plain run must
work even if the ledger's server is down. So it waits only briefly, and at most warns.
"""

from __future__ import annotations

from contextlib import closing, contextmanager
from functools import partial
from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.locks import busy_warning
from pyplay.ledger.projects import other_projects
from pyplay.recording.controller.hosts import hosts_of
from pyplay.recording.controller.opening import open_ledger, project_of, stack_of
from pyplay.recording.controller.pending_handlers import LedgerHandlers
from pyplay.run.timeouts import without_hanging

if TYPE_CHECKING:
    from collections.abc import Generator

    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project


class OptionalLedgerHandlers(LedgerHandlers):
    """Opens the ledger only to read or write. One that cannot be used does not stop the run."""

    def __init__(self, project: Project) -> None:
        super().__init__(project, partial(_opened, project))

    def _read(self) -> dict[str, dict[str, str]]:
        project = self._project
        try:
            pending = without_hanging(project, project.settings.ledger_url, self._read_if_ours)
        except AuthorError as error:
            if project.request.run_pending_handlers or project.settings.run_pending_handlers:
                self._warn(f"cannot read the pending handlers of earlier applies: {error}")
            return {}
        busy = hosts_of(project) & self.running.keys() if self.running and not project.caller.core_form else ()
        if holders := {host: self.running[host] for host in busy}:
            project.warn(busy_warning(holders, "that command is still running, and may change the same resources"))
        return pending

    def _read_if_ours(self) -> dict[str, dict[str, str]]:
        project = self._project
        settings = project.settings
        with _opened(project) as (ledger, stack):
            pending = self._read_from(ledger, stack)
            # In a shared ledger, another project may have a playbook of the same name. Its handlers are not ours.
            may_be_namesake = pending and settings.ledger_url and not (project.request.stack or settings.stack)
            return {} if may_be_namesake and other_projects(ledger, stack, project_of(project)) else pending

    def _write(self) -> None:
        """Clear the handlers that have run. If the run is killed before, they are at worst run once more."""
        try:
            without_hanging(self._project, self._project.settings.ledger_url, super()._write)
        except AuthorError as error:
            self._warn(f"handlers ran, but are still marked as pending in the ledger: {error}")

    def _warn(self, message: str) -> None:
        self._project.warn(Diagnostic("pending-handler", message, severity=Severity.WARNING))


@contextmanager
def _opened(project: Project) -> Generator[tuple[Ledger, str]]:
    with closing(open_ledger(project)) as ledger:
        yield ledger, stack_of(project)
