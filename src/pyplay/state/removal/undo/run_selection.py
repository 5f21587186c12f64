"""Find the run that `pyplay undo` is to revert, and refuse one that it cannot."""

import os
from collections.abc import Collection, Iterator, Sequence
from contextlib import closing

from pyplay.base.diagnostics.errors import OptionsError
from pyplay.base.state import is_before
from pyplay.history.queries import later_changes
from pyplay.ledger.kinds.moves import moves_since
from pyplay.ledger.kinds.run import RUN, RunRecord, read_runs
from pyplay.ledger.location import is_other_project, root_of
from pyplay.ledger.model import ACTION
from pyplay.ledger.moves import apply_moves
from pyplay.ledger.projects import other_projects
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names
from pyplay.run.opening import open_quietly
from pyplay.run.project import Project
from pyplay.run.request import Caller, RunRequest
from pyplay.state.recording.api import open_ledger, project_of, stack_of
from pyplay.state.removal.undo.resource_undo import changes_among

_LIST_HINT = "specify a run ID; `pyplay runs applied` lists them"


def find_run(ledger: Ledger, name: str, *, skips_undos: bool = False) -> tuple[RunRecord, str]:
    """Return the run that `name` selects, and what its stack is called now. Raises OptionsError unless there is one.

    With `skips_undos`, `last` is the newest run that is no undo.
    """
    runs = list(read_runs(ledger))
    if skips_undos and name == "last":
        runs = [run for run in runs if run.operation != "undo"]
    # If the last run is an undo that was cut short, `last` means the run that it was undoing, so that it is finished.
    if name == "last" and runs:
        name = runs[-1].partly_undoes or name
    matching = _last_run(runs) if name == "last" else [run for run in runs if run.has_name(name)]
    # A prune records its changes under the name of its apply, so it `stands_for` that run.
    if len(names := {run.stands_for for run in matching}) == 1:
        run = RUN.read(ledger, names.pop())
        return run, apply_moves(run.stack, "stack", moves_since(ledger, run.name))
    suggested = (matching or _with_changes(runs))[-5:]
    if newest := ", ".join(run.name for run in reversed(suggested)):
        hint = f"the most recent runs are {newest}"
    else:
        hint = "only `pyplay apply` records runs by default; check --workspace"
    message = f"the ledger has {'several runs' if matching else 'no run'} '{name}'"
    raise OptionsError.of("unknown-run", message, help=hint)


def playbooks_of_run(name: str, request: RunRequest, caller: Caller) -> list[str]:
    """Return the playbooks of the run `name`, from its stack's name, such as `db.yml+web.yml`. Raises AuthorError."""
    project, _ = open_quietly(RunRequest(workspace=request.workspace), caller)  # so that no prompt appears twice
    with closing(open_ledger(project)) as ledger:
        _, stack = find_run(ledger, name)
    paths = [root_of(project.settings, request) / part for part in stack.split("+")]
    if not all(path.is_file() for path in paths):
        hint = f"add the playbook's path: pyplay undo {name} PLAYBOOK, with the same options"
        raise OptionsError.of("missing-file", f"the playbook of the stack {stack} is not known", help=hint)
    return list(map(os.path.relpath, paths))


def _last_run(runs: Sequence[RunRecord]) -> Sequence[RunRecord]:
    """Return the run that `last` stands for, if any.

    Before 0.5, a replacement's prune was recorded as a separate run. `last` then means the apply before it.
    """
    ends_with_replacement = len(runs) > 1 and runs[-2].replaced and runs[-1].operation == "prune"
    return runs[-2:-1] if ends_with_replacement else runs[-1:]


def _with_changes(runs: Sequence[RunRecord]) -> list[RunRecord]:
    """Return the runs that are worth suggesting: they may have changed something, and have a record of it."""
    names = {run.stands_for for run in runs if run.has_records and run.may_have_changed}
    return [run for run in runs if run.name in names]


def advice_to_undo_another(ledger: Ledger, run: RunRecord) -> str:
    """Return advice that names the last run whose changes are not undone, or "" if that is `run` or there is none."""
    candidates = [other for other in _with_changes(read_runs(ledger)) if not other.undone]
    candidates = [other for other in candidates if other.stack == run.stack] or candidates
    if not candidates or candidates[-1].name == run.name:
        return ""
    return f"to undo another run, specify its ID; the latest with changes is {candidates[-1].name}"


def interrupted_before(ledger: Ledger, run: RunRecord) -> Iterator[str]:
    """Yield a note if `run` has followed a run that did not finish, and whose changes this undo leaves."""
    earlier = [each for each in read_runs(ledger) if is_before(each.name, run.name) and each.stack == run.stack]
    if not earlier:
        return
    previous = earlier[-1]
    # `records_as` is set for a prune or destroy, and names the run that has its changes.
    if not previous.ended and previous.records_as:
        yield f"The previous run was interrupted. To restore what it removed, undo {previous.records_as} next."
    elif previous.unfinished and previous.may_have_changed and not previous.undone:
        yield f"The previous run did not finish, and its changes remain. To roll them back, undo {previous.name} next."


def unrecorded_after(ledger: Ledger, run: RunRecord, hosts: Collection[str]) -> Iterator[str]:
    """Yield a note if the history has a later change of `hosts` that the ledger lacks, such as a regular run's."""
    recorded = {each.name for each in read_runs(ledger)}
    later = {host: name for host, name in (later_changes(run.name, hosts) or {}).items() if name not in recorded}
    if later:
        yield (
            f"The later run {max(later.values())} also changed {join_names(sorted(later))}. "
            "That run is not in the ledger, so it is not undone."
        )


def check_own_run(project: Project, ledger: Ledger, run: RunRecord, stack: str) -> None:
    """Raise OptionsError if `run`, whose stack is now called `stack`, belongs to another project or playbook."""
    settings = project.settings
    # Older releases did not record a run's project. In a shared ledger, any project that uses the stack may own it.
    if run.project is None:
        others = other_projects(ledger, stack, project_of(project)) if settings.ledger_url else ()
    else:
        others = [run.project] if is_other_project(settings, project.request, run.project, run.directory) else []
    if others:
        where = "" if settings.ledger_url else f" (in {run.directory})"
        message = f"the last run belongs to another project, {others[-1]}{where}"
        raise OptionsError.of("other-project", message, help=_LIST_HINT)
    # If the user has named playbooks that have resources in the ledger, one of them must be in the run's stack.
    named = stack_of(project) if project.request.playbooks else stack
    if set(named.split("+")).isdisjoint(stack.split("+")) and ledger.scopes(named):
        raise OptionsError.of("other-project", f"the last run belongs to {stack}, not to {named}", help=_LIST_HINT)


def check_can_be_undone(ledger: Ledger, name: str, *, is_last: bool) -> RunRecord:
    """Return the run `name`. Raises OptionsError if it cannot be undone, or `is_last` and has changed nothing.

    If the last run cannot be undone, that is an error. Taking an earlier one would revert what the user did not mean.
    """
    run = RUN.read(ledger, name)
    if not run.has_records:  # it is an undo, or a prune or destroy from before release 0.5
        article = "an" if run.operation == "undo" else "a"
        message = f"run {name} cannot be undone: it is itself {article} {run.operation}"
        hint = (
            "to get back what this run removed, apply the playbook that created it; "
            "to undo an earlier run instead, choose one from `pyplay runs applied`"
        )
    elif run.purged:
        message = f"run {name} cannot be undone: `pyplay ledger purge` has deleted its undo data"
        hint = "apply the previous version of the playbook"
    elif run.trimmed:
        message = f"run {name} cannot be undone: its undo data has expired"
        hint = "use `pyplay rollback`, or apply the previous version; `undo_runs` sets how many runs can be undone"
    elif run.replaced:
        message = f"run {name} cannot be undone: the resources that it replaced no longer exist"
        hint = "use `pyplay rollback`, or apply the previous version of the playbook"
    elif is_last and not run.may_have_changed and not changes_among(records := list(ledger.changes(name))):
        message, hint = f"the last run, {name}, changed no resource; commands and handlers cannot be undone", ""
        if tasks := [each.entry.claims[0].shown_name for each in records if each.entry.key.kind == ACTION]:
            message += f": {join_names([*dict.fromkeys(tasks)])}"
    else:
        return run
    # If the user has only said `last`, suggest the newest run that can be undone.
    if is_last and (run.operation == "prune" or run.has_records) and (advice := advice_to_undo_another(ledger, run)):
        hint = f"{hint}; {advice}" if hint else advice
    raise OptionsError.of("unknown-run", message, help=hint or _LIST_HINT)
