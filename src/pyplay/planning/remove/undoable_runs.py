"""Choose the run that `pyplay undo` reverts.

If the last run cannot be undone, that is an error. Taking an earlier one would revert what the user did not mean.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.ledger.documents import RUN
from pyplay.ledger.location import is_other_project
from pyplay.ledger.model import ACTION
from pyplay.ledger.projects import other_projects
from pyplay.planning.record.opening import project_of
from pyplay.planning.remove.undoing import changes_among
from pyplay.report.shown import join_names

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project

REVERTING_OPERATIONS = ("prune", "destroy", "undo")
_LIST_HINT = "give the run's name; `pyplay ledger runs` lists them"


def find_run(ledger: Ledger, name: str) -> Document:
    """Return the record of the run that `name` selects. Raises OptionsError unless there is exactly one."""
    runs = ledger.documents(RUN)
    if name == "last" and runs:  # repeating the command finishes an undo that was cut short
        name = runs[-1].body.get("partly_undoes", name)
    matching = _last_run(runs) if name == "last" else [run for run in runs if run.name.startswith(name)]
    # A prune stands for its apply.
    if len(names := {run.body.get("records_as", run.name) for run in matching}) == 1:
        return ledger.document(RUN, names.pop())
    suggestions = matching or _with_changes(runs)
    if newest := ", ".join(run.name for run in reversed(suggestions[-5:])):
        hint = f"the most recent runs are {newest}"
    else:
        hint = "only `pyplay apply` records runs by default; check --workspace"
    message = f"the ledger has {'several runs' if matching else 'no run'} '{name}'"
    raise OptionsError.of("unknown-run", message, help=hint)


def _last_run(runs: Sequence[Document]) -> Sequence[Document]:
    """Return the one run that `last` stands for, or none if there are no `runs`."""
    if len(runs) > 1:
        previous, last = runs[-2:]
        # Before release 0.5, the prune of replaced resources did not name its apply.
        if previous.body.get("replaced") and last.body["operation"] == "prune":
            return [previous]
    return runs[-1:]


def _with_changes(runs: Sequence[Document]) -> list[Document]:
    """Return the runs that are worth suggesting: they may have changed something, and have a record of it."""
    changing = (run for run in runs if _has_records(run) and run.body.get("changed", True))
    names = {run.body.get("records_as", run.name) for run in changing}
    return [run for run in runs if run.name in names]


def _has_records(run: Document) -> bool:
    """Whether the changes of `run` were recorded. Those of an undo are not, nor removals before release 0.5."""
    return run.body["operation"] not in REVERTING_OPERATIONS or "records_as" in run.body


def interrupted_before(ledger: Ledger, run: Document) -> tuple[str, ...]:
    """Return a note if `run` has followed an interrupted prune or destroy, whose removals it does not bring back."""
    earlier = [
        each for each in ledger.documents(RUN) if each.name < run.name and each.body["stack"] == run.body["stack"]
    ]
    if not earlier or "ended" in earlier[-1].body or not (name := earlier[-1].body.get("records_as")):
        return ()
    return (f"The run before it was interrupted. To bring back what that has removed, then undo {name} too.",)


def check_own_run(project: Project, ledger: Ledger, run: Document, stack: str) -> None:
    """Raise OptionsError if `run`, whose stack is now called `stack`, belongs to another project."""
    settings, owner = project.settings, run.body.get("project")
    if owner is None:  # the run does not name its project, so go by who else uses the stack in a shared ledger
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
    if not _has_records(run):
        message = f"the {operation} of run {run.name} cannot be undone"
        hint = "apply a playbook that declares those resources"
    elif run.body.get("trimmed"):
        message = f"run {run.name} cannot be undone: its records have been trimmed"
        hint = "apply the previous version of the playbook; `undo_runs` sets how many runs keep theirs"
    elif run.body.get("replaced"):
        message = f"run {run.name} cannot be undone: the resources that it replaced are gone"
        hint = "apply the previous version of the playbook"
    elif is_last and not run.body.get("changed", True) and not changes_among(ledger.changes(run.name)):
        message = f"the last run, {run.name}, changed no resource; commands and handlers cannot be undone"
        if tasks := [
            *dict.fromkeys(
                record.entry.claims[0].shown_name
                for record in ledger.changes(run.name)
                if record.entry.key.kind == ACTION
            )
        ]:
            message += f": {join_names(tasks)}"
        hint = ""
    else:
        return
    earlier = [other for other in _with_changes(ledger.documents(RUN)) if other.name < run.name]
    if is_last and earlier and (operation == "prune" or _has_records(run)):
        advice = f"to undo an earlier run, name it: the one before with changes is {earlier[-1].name}"
        hint = f"{hint}; {advice}" if hint else advice
    raise OptionsError.of("unknown-run", message, help=hint or _LIST_HINT)
