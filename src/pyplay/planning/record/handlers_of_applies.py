"""Let a plain run see the handlers that applies have left pending in the ledger, and clear those that it runs.

Say that an apply changes `nginx.conf`, and fails before "Restart nginx". A later plain run finds the file right and
notifies nothing, so it must learn of the restart from here. `resume.pending_files` defines the interface, because that
package cannot import this one.

A host's pending handlers map a *key*, the digest of a handler's name, to the task that notified it. If the apply did
not know the handler, as after a crash, the key is `notify:` and the name that was notified.
"""

from __future__ import annotations

from contextlib import closing
from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import AuthorError
from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.projects import other_projects
from pyplay.planning.record.opening import open_ledger, project_of, stack_of
from pyplay.planning.record.pending_handlers import NOTIFY, read_pending, write_pending
from pyplay.playbook.walk import tasks_of
from pyplay.resume.pending_handlers import handler_key
from pyplay.run.patience import without_hanging
from pyplay.startup.fork_safety import cached_property

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.playbook.model import Task
    from pyplay.run.project import Project


class LedgerHandlers:
    """The `HandlersOfApplies` of the project's stack. A ledger that cannot be used does not stop the run."""

    def __init__(self, project: Project) -> None:
        self._project = project
        self._done: dict[str, set[str]] = {}  # by host, the keys of the pending handlers that have now run

    @cached_property
    def _pending(self) -> dict[str, dict[str, str]]:
        """The pending handlers by host. The ledger is read only when they are first needed."""
        project = self._project
        try:
            stored = without_hanging(project, project.settings.ledger_url, self._read)
        except AuthorError as error:
            if project.request.run_pending_handlers or project.settings.run_pending_handlers:
                self._warn(f"the handlers that applies have left pending are unknown: {error}")
            return {}
        return {host: self._resolved(handlers) for host, handlers in stored.items()}

    def _read(self) -> dict[str, dict[str, str]]:
        project, settings = self._project, self._project.settings
        with closing(open_ledger(project)) as ledger:
            stack = stack_of(project)
            pending = read_pending(ledger, stack)
            # In a shared ledger, another project may have a playbook of the same name. Its handlers are not ours.
            may_be_namesake = pending and settings.ledger_url and not (project.request.stack or settings.stack)
            return {} if may_be_namesake and other_projects(ledger, stack, project_of(project)) else pending

    @cached_property
    def _handlers(self) -> dict[str, Task]:
        """The handlers of the loaded plays and roles, by key."""
        loader = self._project.loader
        blocks = [block for holder in (*loader.plays.values(), *loader.roles.values()) for block in holder.handlers]
        return {handler_key(handler): handler for handler in tasks_of(blocks)}

    def _resolved(self, pending: Mapping[str, str]) -> dict[str, str]:
        """Return `pending` with the handlers in place of the names that were notified, as far as they are loaded."""
        resolved: dict[str, str] = {}
        for key, notifier in pending.items():
            name = key.removeprefix(NOTIFY)
            listeners = [
                listener for listener, task in self._handlers.items() if name in (task.name, task.label, *task.listen)
            ]
            resolved |= dict.fromkeys(listeners or [key], notifier)
        return resolved

    def of(self, host: str) -> Mapping[str, str]:
        """Return the handlers that are pending on `host`."""
        return self._pending.get(host, {})

    def label(self, key: str) -> str:
        """Return a handler's name. The ledger has only its digest."""
        if key in self._handlers:
            return str(self._handlers[key].label)
        return key.removeprefix(NOTIFY) if key.startswith(NOTIFY) else "(of an included or former role)"

    def has_run(self, host: str, key: str) -> None:
        """Note that a handler has run on `host`."""
        if self._pending.get(host, {}).pop(key, None) is not None:
            self._done.setdefault(str(host), set()).add(key)

    def save(self) -> None:
        """Clear the handlers that have run. If the run is killed before, they are at worst run once more."""
        try:
            if self._done:
                without_hanging(self._project, self._project.settings.ledger_url, self._clear)
        except AuthorError as error:
            self._warn(f"handlers that have run are still pending in the ledger: {error}")

    def _clear(self) -> None:
        with closing(open_ledger(self._project)) as ledger:
            stack = stack_of(self._project)
            stored = read_pending(ledger, stack)
            remaining: dict[str, dict[str, str]] = {}
            for host, done in self._done.items():
                pending = self._resolved(stored.get(host, {}))
                remaining[host] = {key: notifier for key, notifier in pending.items() if key not in done}
            write_pending(ledger, stack, remaining)

    def _warn(self, message: str) -> None:
        self._project.warn(Diagnostic("pending-handler", message, severity=Severity.WARNING))
