"""`pyplay drift`, and the drift checks that follow an undo, a destroy or a prune."""

from collections.abc import Iterable, Sequence
from contextlib import closing, suppress
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.inventory.patterns import select_names
from pyplay.ledger.errors import ONLY_APPLY_RECORDS, LedgerError
from pyplay.ledger.kinds.host_record import edit_records
from pyplay.ledger.kinds.projects import PROJECTS
from pyplay.ledger.lock_names import conflicting_locks, scope_lock
from pyplay.ledger.locks import describe, locks_of_others
from pyplay.ledger.model import CONTROLLER
from pyplay.ledger.store.sql import Ledger
from pyplay.run.console import Console
from pyplay.run.fleet import drifted_hosts
from pyplay.run.project import Project
from pyplay.run.status_notes import of_drift
from pyplay.state.inspection.drift_check import DriftCheck
from pyplay.state.recording.api import (
    Refresh,
    is_given_up,
    key_problem,
    locks_of,
    open_ledger,
    replacing_command_paths,
    resolve_intents,
    stack_of,
)
lazy from pyplay.state.removal.api import Remover


def masked_drift(project: Project, *, accepted: Sequence[str] | None, diffs: bool) -> dict[str, Any]:
    """Return the drift of the project's hosts, as `DriftCheck.for_display` does. Raises AuthorError."""
    with closing(open_ledger(project)) as ledger:
        project.check_limit()
        stack = stack_of(project) if project.request.playbooks else project.request.stack
        hosts = set(select_names(project.inventory, ["all", CONTROLLER], limit=project.options.limit))
        resolve_intents(project, ledger, hosts)
        check = DriftCheck(project, ledger, stack, hosts, is_given_up)
        if check.is_empty:
            message = f"the ledger's workspace {ledger.workspace} has no entries for these hosts"
            hint = f"{ONLY_APPLY_RECORDS}\notherwise, check -i, --limit, --stack, --workspace and the current directory"
            raise LedgerError.of("empty-ledger", message, help=hint)
        if problem := key_problem(ledger):
            project.warn(replace(problem, severity=Severity.WARNING))
        with locks_of(project, ledger, "drift --accept") as locks:
            names = {scope_lock(scope) for scopes in check.scopes.values() for scope in scopes}
            if accepted is not None:
                locks.take(names)
            elif busy := conflicting_locks(names, locks_of_others(ledger)):
                hint = "that command's changes may be reported as drift"
                project.warn(Diagnostic("ledger-locked", describe(busy), help=hint, severity=Severity.WARNING))
            return check.for_display(accepted=accepted, diffs=diffs)


def read_after_removals(remover: Remover, stack: str) -> None:
    """Let the readings of the resources that stay follow the files that an undo or a destroy has changed.

    The paths of commands may have gone with those files, so they are not checked until the next apply.
    """
    edit_records(
        remover.ledger, stack, replacing_command_paths({removal.claim.host for removal in remover.recorder.done}, ())
    )
    reading = Refresh(remover.project, remover.ledger, stack)
    reading.read_after_removals(remover.recorder.done, [remover.baselines], remover.guard)
    for note in reading.record():
        remover.console.write_note(note)


def check_drift_again(project: Project, console: Console, ledger: Ledger, stack: str, reverted: Iterable[str]) -> None:
    """Tell the status what is left of the drift that it has for the `reverted` hosts."""
    history = console.history
    with suppress(AuthorError):  # the status then keeps the drift
        if history is None or not (hosts := sorted(drifted_hosts(project, reverted))):
            return
        document = DriftCheck(project, ledger, stack, hosts, is_given_up).for_status()
        for finding in of_drift(project, document, hosts, owners_of_stacks(project), [stack]):
            history().add_finding(finding)


def owners_of_stacks(project: Project) -> dict[str, Sequence[str]]:
    """Return by stack the projects that have applied it. Raises AuthorError."""
    with closing(open_ledger(project)) as ledger:
        return PROJECTS.read_all(ledger)
