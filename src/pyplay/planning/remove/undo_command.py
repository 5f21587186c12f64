"""The command `pyplay undo`, which reverts the changes that the ledger has recorded for one run.

It locks the hosts, has `undoing` choose the removals, *probes* them by trying them in check mode, shows them, gets
approval, and carries them out.

A *stack* is one playbook's share of the ledger, and a *scope* is the machine or server that has a resource.
"""

from __future__ import annotations

import os
from contextlib import closing
from functools import partial
from itertools import takewhile
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.ledger.documents import RENEWALS, SUPERSEDED, update
from pyplay.ledger.location import is_other_project, root_of
from pyplay.ledger.model import ACTION, Transaction
from pyplay.ledger.moves import apply_moves, move_change
from pyplay.ledger.projects import other_projects
from pyplay.ledger.runs import RunRecord, amend, moves_since, read_run, read_runs
from pyplay.planning.model.removals import Disposition, Orphans, Removal
from pyplay.planning.record.opening import open_ledger, project_of, stack_of
from pyplay.planning.record.protection import check_removals, refuse
from pyplay.planning.record.read_records import restricted_to
from pyplay.planning.remove.actions import with_actions
from pyplay.planning.remove.notifying import RemovalHandlers, left_pending, with_all_handlers
from pyplay.planning.remove.probing import probe
from pyplay.planning.remove.remover import Remover
from pyplay.planning.remove.reverting import (
    conclude,
    confirm,
    end_command,
    lock_scopes,
    open_command,
    report_unsettled,
    settle_applies,
)
from pyplay.planning.remove.undoing import RunUndo, changes_among, not_undone
from pyplay.report.shown import join_names
from pyplay.run.opening import open_quietly
from pyplay.run.request import RunRequest

if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator, Sequence

    from pyplay.base.diagnostics.model import Diagnostic
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project
    from pyplay.run.request import Caller
    from pyplay.scheduler.run import LoadedPlaybook


_UNTRIED = "What comes back cannot all be tried beforehand. If some of it fails, the rest is still restored."


def undo(name: str, request: RunRequest, caller: Caller, *, auto_approve: bool, run_handlers: bool = False) -> int:
    """Undo the changes of the run `name`, and return the exit code. Raises AuthorError."""
    if run_handlers and not request.playbooks:
        request = replace(request, playbooks=_playbooks_of(name, request, caller))
    with open_command(request, caller, "undo", name, auto_approve=auto_approve) as (project, console, ledger, history):
        run, stack = find_run(ledger, name)
        if name == "last":
            check_own_run(project, ledger, run, stack)
        playbooks = list(project.load_plays()) if run_handlers else []
        settle_applies(project, ledger, stack, waits=not request.check)
        run = check_can_be_undone(ledger, run.name, is_last=name == "last")  # it may have ended meanwhile
        moves = moves_since(ledger, run.name)  # it is undone under the new names
        changes = RunUndo(ledger, run.name, (move_change(record, moves) for record in ledger.changes(run.name)))
        remover = Remover(project, console, ledger, changes.entry_after_undo)
        with lock_scopes(remover, changes.scopes, changes.claims_in, stack, "undo", takes=not request.check) as covered:
            check_can_be_undone(ledger, run.name, is_last=False)  # it may have been trimmed
            undoing = _Undoing(remover, run, stack, changes, covered, playbooks)
            code = undoing.confirm(ask=not auto_approve)
            if code is None:
                return end_command(history, undoing.carry_out())
            unsettled_code = report_unsettled(remover, stack, run.name)
            return end_command(history, code or unsettled_code)


class _Undoing:
    """The undo of `run` in the locked `scopes`. Making it probes the hosts. With `playbooks`, it runs handlers."""

    def __init__(
        self,
        remover: Remover,
        run: RunRecord,
        stack: str,
        changes: RunUndo,
        scopes: Sequence[str],
        playbooks: Sequence[LoadedPlaybook],
    ) -> None:
        self._remover, self._run, self._stack, self._changes, self._playbooks = remover, run, stack, changes, playbooks
        request = remover.project.request
        removals = _undo_removals(remover, changes, scopes, with_data=request.with_data)
        remover.print_line(f"Run {run.name} of {stack}, by {run.who}.")
        probed = changes.completed(probe(remover, remover.spare_shared(removals), diff=request.diff))
        self._removals = with_actions(with_all_handlers(probed), undoing=True)
        self._undone = changes.undone_before(removals)
        self._pending = left_pending(remover, stack, self._undone)
        actions = [each for scope in scopes for each in changes.actions_in(scope) if remover.covers(each.claim)]
        self._shown = (*self._removals, *(actions if self._pending or not run.undone else ()))

    def _cut_off_lines(self) -> Iterator[str]:
        """Yield a line with the actions that the run may have begun without recording them, if there are any."""
        recorded = {removal.claim.name for removal in self._shown if removal.is_action}
        if names := [name for name in self._run.open_actions if name not in recorded]:
            yield f"The run was cut off. Not undone, if they have begun: {join_names(names, 20)}."

    def _notes(self, *, ask: bool) -> Iterator[str]:
        yield from self._remover.notes()
        if any(each.returns and each.changes for each in self._removals):
            yield _UNTRIED
        yield from interrupted_before(self._remover.ledger, self._run)
        yield from self._cut_off_lines()
        if self._pending:
            when = "they run now" if self._playbooks else "--run-handlers or the next apply runs them"
            yield f"An earlier undo has left handlers pending on {join_names(sorted(self._pending))}; {when}."
        elif ask and not self._playbooks and any(removal.handlers for removal in self._removals):
            yield "To run the handlers at once, give this command --run-handlers instead."

    def confirm(self, *, ask: bool) -> int | None:
        """Show the undo. Return None if it is to be carried out, and otherwise the exit code."""
        notes = tuple(self._notes(ask=ask))
        orphans = Orphans(removals=self._shown, prunes=True, notes=notes, defers_handlers=not self._playbooks)
        return confirm(self._remover, orphans, "undo", ask=ask, runs_handlers=bool(self._playbooks and self._pending))

    def carry_out(self) -> int:
        """Revert the changes, run or store their handlers, and return the exit code."""
        remover, stack, changes = self._remover, self._stack, self._changes
        waiting = [removal for removal in self._undone if removal.claim.host in self._pending]
        with remover.as_run(stack, "undo", (*self._shown, *waiting), self._run.name):
            handlers = RemovalHandlers(remover, stack, self._playbooks)
            handlers.take_over(waiting, self._pending)
            handlers_code = handlers.around(self._removals)
            remover.report_left(not_undone(self._shown))
        for line in self._cut_off_lines():
            remover.print_line(line)
        code = conclude(remover, self._shown, "undo")
        unsettled_code = report_unsettled(remover, stack, self._run.name)
        claims = (claim for scope in changes.scopes for claim in changes.claims_in(scope))
        if not (remover.code or unsettled_code or not_undone(self._removals)) and all(map(remover.covers, claims)):
            record_undone(remover.ledger, stack, self._run.name)
        return code or unsettled_code or handlers_code


def _playbooks_of(name: str, request: RunRequest, caller: Caller) -> list[str]:
    """Return the playbooks after which the stack of the run `name` is called. Raises AuthorError."""
    project, _ = open_quietly(RunRequest(workspace=request.workspace), caller)  # so that nothing is asked for twice
    with closing(open_ledger(project)) as ledger:
        _, stack = find_run(ledger, name)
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
    amend(ledger, name, undone=True)
    runs = (run for run in reversed(read_runs(ledger)) if run.stack == stack and not run.reverts)
    for run in takewhile(lambda run: run.undone, runs):
        update(ledger, partial(_restoring_records, ledger, run.name))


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


_LIST_HINT = "give the run's name; `pyplay ledger runs` lists them"


def find_run(ledger: Ledger, name: str) -> tuple[RunRecord, str]:
    """Return the run that `name` selects, and what its stack is called now. Raises OptionsError unless there is one."""
    runs = read_runs(ledger)
    if name == "last" and runs:  # repeating the command finishes an undo that was cut short
        name = runs[-1].partly_undoes or name
    matching = _last_run(runs) if name == "last" else [run for run in runs if run.name.startswith(name)]
    if len(names := {run.stands_for for run in matching}) == 1:  # a prune stands for its apply
        run = read_run(ledger, names.pop())
        return run, apply_moves(run.stack, "stack", moves_since(ledger, run.name))
    if newest := ", ".join(run.name for run in reversed((matching or _with_changes(runs))[-5:])):
        hint = f"the most recent runs are {newest}"
    else:
        hint = "only `pyplay apply` records runs by default; check --workspace"
    message = f"the ledger has {'several runs' if matching else 'no run'} '{name}'"
    raise OptionsError.of("unknown-run", message, help=hint)


def _last_run(runs: Sequence[RunRecord]) -> Sequence[RunRecord]:
    """Return the run that `last` stands for, if any. Before 0.5, the prune of a replacement did not name its apply."""
    return runs[-2:-1] if len(runs) > 1 and runs[-2].replaced and runs[-1].operation == "prune" else runs[-1:]


def _with_changes(runs: Sequence[RunRecord]) -> list[RunRecord]:
    """Return the runs that are worth suggesting: they may have changed something, and have a record of it."""
    names = {run.stands_for for run in runs if run.has_records and run.may_have_changed}
    return [run for run in runs if run.name in names]


def interrupted_before(ledger: Ledger, run: RunRecord) -> Iterator[str]:
    """Yield a note if `run` has followed an interrupted prune or destroy, whose removals it does not bring back."""
    earlier = [each for each in read_runs(ledger) if each.name < run.name and each.stack == run.stack]
    if earlier and not earlier[-1].ended and (name := earlier[-1].records_as):
        yield f"The run before it was interrupted. To bring back what that has removed, then undo {name} too."


def check_own_run(project: Project, ledger: Ledger, run: RunRecord, stack: str) -> None:
    """Raise OptionsError if `run`, whose stack is now called `stack`, belongs to another project or playbook."""
    settings = project.settings
    if run.project is None:  # go by who else uses the stack in a shared ledger
        others = other_projects(ledger, stack, project_of(project)) if settings.ledger_url else ()
    else:
        others = [run.project] if is_other_project(settings, project.request, run.project, run.directory) else []
    if others:
        where = "" if settings.ledger_url else f" (in {run.directory})"
        message = f"the last run belongs to another project, {others[-1]}{where}"
        raise OptionsError.of("other-project", message, help=_LIST_HINT)
    named = stack_of(project) if project.request.playbooks else stack
    if set(named.split("+")).isdisjoint(stack.split("+")) and ledger.scopes(named):
        raise OptionsError.of("other-project", f"the last run is one of {stack}, not of {named}", help=_LIST_HINT)


def check_can_be_undone(ledger: Ledger, name: str, *, is_last: bool) -> RunRecord:
    """Return the run `name`. Raises OptionsError if it cannot be undone, or `is_last` and has changed nothing.

    If the last run cannot be undone, that is an error. Taking an earlier one would revert what the user did not mean.
    """
    run = read_run(ledger, name)
    if not run.has_records:
        message = f"the {run.operation} of run {name} cannot be undone"
        hint = "apply a playbook that declares those resources, or name an earlier run; `pyplay ledger runs` lists them"
    elif run.trimmed:
        message = f"run {name} cannot be undone: its records have been trimmed"
        hint = "apply the previous version of the playbook; `undo_runs` sets how many runs keep theirs"
    elif run.replaced:
        message = f"run {name} cannot be undone: the resources that it replaced are gone"
        hint = "apply the previous version of the playbook"
    elif is_last and not run.may_have_changed and not changes_among(records := list(ledger.changes(name))):
        message, hint = f"the last run, {name}, changed no resource; commands and handlers cannot be undone", ""
        if tasks := [each.entry.claims[0].shown_name for each in records if each.entry.key.kind == ACTION]:
            message += f": {join_names([*dict.fromkeys(tasks)])}"
    else:
        return run
    earlier = [other for other in _with_changes(read_runs(ledger)) if other.name < name]
    if is_last and earlier and (run.operation == "prune" or run.has_records):
        advice = f"to undo an earlier run, name it: the one before with changes is {earlier[-1].name}"
        hint = f"{hint}; {advice}" if hint else advice
    raise OptionsError.of("unknown-run", message, help=hint or _LIST_HINT)
