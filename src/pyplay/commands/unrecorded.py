"""What a regular run does beside a ledger that does not record it.

It warns if it changes a stack that the ledger knows, because the ledger will take those changes for drift. And it uses
the pending work in the ledger: if an apply failed before "Restart nginx", `pyplay site.yml` can run that handler too.

A regular run must work even if the ledger's server is down. So it waits only briefly, and at most warns.
"""

from collections.abc import Generator
from contextlib import closing, contextmanager
from functools import partial

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Task
from pyplay.ledger.kinds.pending import PendingValues
from pyplay.ledger.locks import busy_warning
from pyplay.ledger.projects import has_resources, other_projects
from pyplay.ledger.store.sql import Ledger
from pyplay.run.timeouts import without_hanging
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.state.recording.api import LedgerWork, hosts_of, noting_secrets, open_ledger, project_of, stack_of
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.tasks.contract.messages import TaskResult


class _ChangeWatch(ForwardingObserver):
    """An observer that forwards to `observer`, and notes whether a task has changed a resource."""

    def __init__(self, observer: Observer) -> None:
        super().__init__(observer)
        self.has_changed = False

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        if result.changed and not result.check_mode and traits_of(task.resolved_action).may_manage:
            self.has_changed = True
        self._observer.result_received(iterator, task, result)


@contextmanager
def warning_of_unrecorded(project: Project, observer: Observer) -> Generator[Observer]:
    """Yield the observer to use in place of `observer`, and warn after the block if there is reason to."""
    watch = _ChangeWatch(observer)
    with noting_secrets(project, None, watch) as noting:
        yield noting
    if watch.has_changed and (stack := _known_stack(project)):
        message = f"this run changed resources of the stack {stack}, but was not recorded in the ledger"
        hint = (
            "until the next `pyplay apply`, the changes count as drift, and prune and destroy skip those resources; "
            "to record regular runs too, set `ledger = always` under [pyplay]"
        )
        project.warn(Diagnostic("unrecorded-run", message, help=hint, severity=Severity.WARNING))


def _known_stack(project: Project) -> str:
    """Return the run's stack if the ledger can be read and has resources of it, and otherwise ""."""

    def find() -> str:
        with _opened(project) as (ledger, stack):
            return stack if has_resources(ledger, stack) else ""

    try:
        return without_hanging(project, project.settings.ledger_url, find)
    except AuthorError:
        return ""


class OptionalLedgerWork(LedgerWork):
    """Opens the ledger only to read or write. One that cannot be used does not stop the run."""

    def __init__(self, project: Project) -> None:
        super().__init__(project, partial(_opened, project))

    def _read(self) -> dict[str, PendingValues]:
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

    def _read_if_ours(self) -> dict[str, PendingValues]:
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
