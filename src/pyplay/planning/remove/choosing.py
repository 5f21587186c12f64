"""Choose the run that `undo` reverts. No run is ever chosen in place of one that cannot be undone."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.errors import OptionsError
from pyplay.ledger.documents import RUN
from pyplay.ledger.location import is_other_project
from pyplay.ledger.projects import other_projects
from pyplay.planning.record.opening import project_of

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project

_REVERTING_OPERATIONS = ("prune", "destroy", "undo")
_LIST_HINT = "give the run's name; `pyplay ledger runs` lists them"


def find_run(ledger: Ledger, name: str) -> Document:
    """Return the record of the run that `name` selects. Raises OptionsError unless there is exactly one."""
    runs = ledger.documents(RUN)
    if name == "last" and runs:  # repeating the command finishes an undo that was cut short
        name = runs[-1].body.get("partly_undoes", name)
    matching = runs[-1:] if name == "last" else [run for run in runs if run.name.startswith(name)]
    if name == "last" and len(runs) > 1 and runs[-2].body.get("replaced") and runs[-1].body["operation"] == "prune":
        matching = runs[-2:-1]  # one apply made both runs, and neither can be undone
    if len(matching) == 1:
        return matching[0]
    newest = ", ".join(run.name for run in reversed((matching or _with_changes(runs))[-5:]))
    hint = (
        f"the most recent runs are {newest}"
        if newest
        else "only `pyplay apply` records runs by default; check --workspace"
    )
    raise OptionsError.of(
        "unknown-run",
        f"the ledger has {'several runs' if matching else 'no run'} '{name}'",
        help=hint,
    )


def _with_changes(runs: Sequence[Document]) -> list[Document]:
    return [run for run in runs if run.body["operation"] not in _REVERTING_OPERATIONS and run.body.get("changed", True)]


def check_own_run(project: Project, ledger: Ledger, run: Document, stack: str) -> None:
    """Raise OptionsError if `run`, whose stack is now called `stack`, belongs to another project."""
    settings, owner = project.settings, run.body.get("project")
    if owner is None:
        others = other_projects(ledger, stack, project_of(project)) if settings.ledger_url else ()
    else:
        others = [owner] if is_other_project(settings, project.request, owner, run.body.get("directory")) else []
    if others:
        where = "" if settings.ledger_url else f" (in {run.body['directory']})"
        message = f"the last run belongs to another project, {others[-1]}{where}"
        raise OptionsError.of("other-project", message, help=_LIST_HINT)


def check_can_be_undone(ledger: Ledger, run: Document, *, is_last: bool) -> None:
    """Raise OptionsError if `run` cannot be undone. If it `is_last`, it must also have changed something."""
    operation = run.body["operation"]
    if operation in _REVERTING_OPERATIONS:
        message, hint = (
            f"the {operation} of run {run.name} cannot be undone",
            "apply a playbook that declares those resources",
        )
    elif run.body.get("replaced"):
        message = f"run {run.name} cannot be undone: the resources that it replaced are gone"
        hint = "apply the previous version of the playbook"
    elif is_last and not run.body.get("changed", True) and not any(ledger.changes(run.name)):
        message, hint = f"the last run, {run.name}, changed no resource; commands and handlers cannot be undone", ""
    else:
        return
    earlier = [other for other in _with_changes(ledger.documents(RUN)) if other.name < run.name]
    if is_last and earlier and operation not in ("destroy", "undo"):
        hint += f"{hint and '; '}to undo an earlier run, name it: the one before with changes is {earlier[-1].name}"
    raise OptionsError.of("unknown-run", message, help=hint or _LIST_HINT)
