"""The command `pyplay undo`, which reverts the changes that the ledger has recorded for one run.

It locks the hosts, has `undoing` choose the removals, *probes* them by trying them in check mode, shows them, gets
approval, and carries them out.

A *stack* is one playbook's share of the ledger, and a *scope* is the machine or server that has a resource.
"""

from __future__ import annotations

import os
from contextlib import closing
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import OptionsError
from pyplay.ledger.documents import MOVES, RUN
from pyplay.ledger.location import root_of
from pyplay.ledger.model import ACTION
from pyplay.ledger.moves import Move, apply_moves, move_change
from pyplay.planning.model.removals import Disposition, Orphans, Removal
from pyplay.planning.record.opening import open_ledger
from pyplay.planning.record.protection import check_removals, refuse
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
)
from pyplay.planning.remove.undoable_runs import check_can_be_undone, check_own_run, find_run, interrupted_before
from pyplay.planning.remove.undoing import RunUndo
from pyplay.planning.remove.undone_sources import record_undone
from pyplay.planning.remove.unfinished import settle_applies
from pyplay.report.shown import join_names
from pyplay.run.opening import open_quietly
from pyplay.run.request import RunRequest

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.base.diagnostics.model import Diagnostic
    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.request import Caller

_UNTRIED = "What comes back cannot all be tried beforehand. If some of it fails, the rest is still restored."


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
            probed = probe(remover, remover.spare_shared(removals), diff=request.diff)
            probed = with_actions(with_all_handlers(map(changes.as_shown, probed)), undoing=True)
            actions = (each for scope in covered for each in changes.actions_in(scope) if remover.covers(each.claim))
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
