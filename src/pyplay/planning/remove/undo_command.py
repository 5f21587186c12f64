"""The command `pyplay undo`, which reverts the changes that the ledger has recorded for one run.

It locks the hosts, has `undoing` choose the removals, *probes* them by trying them in check mode, shows them, gets
approval, and carries them out.

A *stack* is one playbook's share of the ledger, and a *scope* is the machine or server that has a resource.
"""

from __future__ import annotations

import os
from contextlib import closing
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.ledger.documents import MOVES, RENEWALS, RUN, SUPERSEDED, update
from pyplay.ledger.location import is_other_project, root_of
from pyplay.ledger.model import ACTION, Transaction
from pyplay.ledger.moves import Move, apply_moves, move_change
from pyplay.ledger.projects import other_projects
from pyplay.planning.model.removals import Disposition, Orphans, Removal
from pyplay.planning.record.opening import open_ledger, project_of, stack_of
from pyplay.planning.record.protection import check_removals, refuse
from pyplay.planning.record.read_records import restricted_to
from pyplay.planning.record.recorded_runs import OPEN_ACTIONS
from pyplay.planning.remove.actions import with_actions
from pyplay.planning.remove.notifying import RemovalHandlers, left_pending, with_all_handlers
from pyplay.planning.remove.probing import probe
from pyplay.planning.remove.remover import Remover
from pyplay.planning.remove.reverting import (
    conclude,
    confirm,
    end_command,
    lock_scopes,
    not_undone,
    open_command,
    report_unsettled,
    settle_applies,
)
from pyplay.planning.remove.undoing import RunUndo, changes_among
from pyplay.report.shown import join_names
from pyplay.run.opening import open_quietly
from pyplay.run.request import RunRequest

if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence

    from pyplay.base.diagnostics.model import Diagnostic
    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project
    from pyplay.run.request import Caller


_UNTRIED = "What comes back cannot all be tried beforehand. If some of it fails, the rest is still restored."
REVERTING_OPERATIONS = ("prune", "destroy", "undo")
_LIST_HINT = "give the run's name; `pyplay ledger runs` lists them"


def undo(name: str, request: RunRequest, caller: Caller, *, auto_approve: bool, run_handlers: bool = False) -> int:
    """Undo the changes of the run `name`, and return the exit code. Raises AuthorError."""
    if run_handlers and not request.playbooks:
        request = replace(request, playbooks=_playbooks_of(name, request, caller))
    with open_command(request, caller, "undo", name, auto_approve=auto_approve) as (project, console, ledger, history):
        run, stack, moves = _find(ledger, name)
        if name == "last":
            check_own_run(project, ledger, run, stack)
        playbooks = list(project.load_plays()) if run_handlers else []
        settle_applies(project, ledger, stack, waits=not request.check)
        run = ledger.document(RUN, run.name)  # it may have ended meanwhile
        check_can_be_undone(ledger, run, is_last=name == "last")
        changes = RunUndo(ledger, run.name, (move_change(record, moves) for record in ledger.changes(run.name)))
        remover = Remover(project, console, ledger, changes.entry_after_undo)
        with lock_scopes(remover, changes.scopes, changes.claims_in, stack, "undo", takes=not request.check) as covered:
            check_can_be_undone(ledger, ledger.document(RUN, run.name), is_last=False)  # it may have been trimmed
            removals = _undo_removals(remover, changes, covered, with_data=request.with_data)
            remover.print_line(f"Run {run.name} of {stack}, by {run.body['who']}.")
            probed = list(map(changes.as_shown, probe(remover, remover.spare_shared(removals), diff=request.diff)))
            actions = [each for scope in covered for each in changes.actions_in(scope) if remover.covers(each.claim)]
            probed = changes.keeping_last_copies(probed, not_undone(probed))
            probed = with_actions(with_all_handlers(probed), undoing=True)
            undone = changes.undone_before(removals)
            pending = left_pending(remover, stack, undone)
            shown = (*probed, *(actions if pending or not run.body.get("undone") else ()))
            notes = (*remover.notes(), *[_UNTRIED] * any(each.returns and each.changes for each in probed))
            cut_off = _cut_off_lines(run, shown)
            notes += (*interrupted_before(ledger, run), *cut_off)
            if pending:
                when = "they run now" if run_handlers else "--run-handlers or the next apply runs them"
                notes += (f"An earlier undo has left handlers pending on {join_names(sorted(pending))}; {when}.",)
            elif not run_handlers and not auto_approve and any(removal.handlers for removal in probed):
                notes += ("To run the handlers at once, give this command --run-handlers instead.",)
            orphans = Orphans(removals=shown, prunes=True, notes=notes, defers_handlers=not playbooks)
            code = confirm(remover, orphans, "undo", ask=not auto_approve, runs_handlers=run_handlers and bool(pending))
            is_approved, handlers_code = code is None, 0
            if code is None:
                waiting = [removal for removal in undone if removal.claim.host in pending]
                with remover.as_run(stack, "undo", (*shown, *waiting), run.name):
                    handlers = RemovalHandlers(remover, stack, playbooks)
                    handlers.take_over(waiting, pending)
                    handlers_code = handlers.around(probed)
                    remover.report_left(not_undone(shown))
                for line in cut_off:
                    remover.print_line(line)
                code = conclude(remover, shown, "undo")
            unsettled_code = report_unsettled(remover, stack, run.name)
            code = code or unsettled_code
            claims = (claim for scope in changes.scopes for claim in changes.claims_in(scope))
            has_reverted_all = not (remover.code or unsettled_code or not_undone(probed))
            if is_approved and has_reverted_all and all(map(remover.covers, claims)):
                record_undone(ledger, stack, run.name)
            return end_command(history, code or handlers_code)


def _cut_off_lines(run: Document, shown: Iterable[Removal]) -> list[str]:
    """Return a line with the actions that `run` may have begun without recording them, if there are any."""
    recorded = {removal.claim.name for removal in shown if removal.key.kind == ACTION}
    names = [name for name in run.body.get(OPEN_ACTIONS, ()) if name not in recorded]
    return [f"The run was cut off. Not undone, if they have begun: {join_names(names, 20)}."] if names else []


def _find(ledger: Ledger, name: str) -> tuple[Document, str, list[Move]]:
    """Return the run `name`, its stack, and what has been renamed since. It is undone under the new names."""
    run = find_run(ledger, name)
    moves = [Move(*move) for later in ledger.documents(MOVES) if later.name > run.name for move in later.body]
    return run, apply_moves(run.body["stack"], "stack", moves), moves


def _playbooks_of(name: str, request: RunRequest, caller: Caller) -> list[str]:
    """Return the playbooks after which the stack of the run `name` is called. Raises AuthorError."""
    project, _ = open_quietly(RunRequest(workspace=request.workspace), caller)  # so that nothing is asked for twice
    with closing(open_ledger(project)) as ledger:
        _, stack, _ = _find(ledger, name)
    paths = [root_of(project.settings, request) / part for part in stack.split("+")]
    if not all(path.is_file() for path in paths):
        hint = f"name it: pyplay undo {name} PLAYBOOK --run-handlers"
        raise OptionsError.of("missing-file", f"the playbook of the stack {stack} is not known", help=hint)
    return list(map(os.path.relpath, paths))


def _undo_removals(remover: Remover, changes: RunUndo, scopes: Iterable[str], *, with_data: bool) -> list[Removal]:
    """Return the removals that undo `changes` in `scopes`, not yet probed. Raises ProtectedError."""
    removals: list[Removal] = []
    errors: list[Diagnostic] = []
    for scope in scopes:
        entries = remover.ledger.entries(scope)
        decided = changes.decide(scope, entries, remover.rule, with_data=with_data)
        decided = [removal for removal in decided if remover.covers(removal.claim)]
        removals += decided
        removed = (removal for removal in decided if removal.disposition is Disposition.REMOVE)
        errors += check_removals(removed, entries, "undo")
    refuse(errors)
    return removals


def record_undone(ledger: Ledger, stack: str, name: str) -> None:
    """Record that all changes of the run `name` of `stack` have been undone. Raises LedgerError.

    A run with `-e sites=…` leaves that option in the records of its playbook's resources (see `record.read_records`),
    and a prune without it keeps them. After an undo, they get the records back that they had before the run.

    That waits until all later runs of the playbook are undone, too: a run that still stands may have had the same
    inputs.
    """
    update(ledger, partial(_marking_undone, ledger, name))
    for run in reversed(ledger.documents(RUN)):
        if run.body["stack"] != stack or run.body["operation"] in REVERTING_OPERATIONS:
            continue
        if not run.body.get("undone"):
            break
        update(ledger, partial(_restoring_records, ledger, run.name))


def _marking_undone(ledger: Ledger, name: str) -> Transaction:
    run = ledger.document(RUN, name)
    return Transaction(put=[replace(run, body={**run.body, "undone": True})])


def _restoring_records(ledger: Ledger, run: str) -> Transaction:
    """Return the writes that bring back the records which `run` has superseded."""
    superseded = ledger.document(SUPERSEDED, run)
    if superseded.body is None:
        return Transaction()
    transaction = Transaction(remove=[superseded])
    for name, earlier in superseded.body.items():
        current = ledger.document(RENEWALS, name)
        others = restricted_to(current.body, _claims_of(current.body) - _claims_of(earlier))
        transaction.put.append(replace(current, body=[*earlier, *others]))
    return transaction


def _claims_of(records: list[Any]) -> set[int]:
    return {order for record in records for order in record["claims"]}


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
    """Raise OptionsError if `run`, whose stack is now called `stack`, belongs to another project or playbook."""
    settings, owner = project.settings, run.body.get("project")
    if owner is None:  # the run does not name its project, so go by who else uses the stack in a shared ledger
        others = other_projects(ledger, stack, project_of(project)) if settings.ledger_url else ()
    else:
        others = [owner] if is_other_project(settings, project.request, owner, run.body.get("directory")) else []
    if others:
        where = "" if settings.ledger_url else f" (in {run.body['directory']})"
        message = f"the last run belongs to another project, {others[-1]}{where}"
        raise OptionsError.of("other-project", message, help=_LIST_HINT)
    named = stack_of(project) if project.request.playbooks else stack
    if set(named.split("+")).isdisjoint(stack.split("+")) and ledger.scopes(named):
        message = f"the last run is one of {stack}, not of {named}"
        raise OptionsError.of("other-project", message, help=_LIST_HINT)


def check_can_be_undone(ledger: Ledger, run: Document, *, is_last: bool) -> None:
    """Raise OptionsError if `run` cannot be undone. If it `is_last`, it must also have changed something.

    If the last run cannot be undone, that is an error. Taking an earlier one would revert what the user did not mean.
    """
    operation = run.body["operation"]
    if not _has_records(run):
        message = f"the {operation} of run {run.name} cannot be undone"
        hint = "apply a playbook that declares those resources, or name an earlier run; `pyplay ledger runs` lists them"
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
