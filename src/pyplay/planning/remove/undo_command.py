"""The command `pyplay undo`, which reverts the changes that the ledger has recorded for one run.

It locks the hosts, has `undoing` choose the removals, *probes* them by trying them in check mode, shows them, gets
approval, and carries them out.

A *stack* is one playbook's share of the ledger, and a *scope* is the machine or server that has a resource.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.documents import MOVES, RUN
from pyplay.ledger.moves import Move, apply_moves, move_change
from pyplay.planning.model.removals import Disposition, Removal
from pyplay.planning.record.protection import check_removals, refuse
from pyplay.planning.remove.actions import with_actions
from pyplay.planning.remove.notifying import naming_handlers
from pyplay.planning.remove.probing import probe
from pyplay.planning.remove.remover import Remover
from pyplay.planning.remove.reverting import (
    carry_out,
    confirm,
    end_command,
    lock_scopes,
    open_command,
    report_unsettled,
)
from pyplay.planning.remove.undoing import RunUndo, check_can_be_undone, check_own_run, find_run
from pyplay.planning.remove.undone_sources import record_undone
from pyplay.planning.remove.unfinished import settle_applies
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.diagnostics.model import Diagnostic
    from pyplay.run.request import Caller, RunRequest


def undo(name: str, request: RunRequest, caller: Caller, *, auto_approve: bool) -> int:
    """Undo the changes of the run `name`, and return the exit code. Raises AuthorError."""
    with open_command(request, caller, "undo", name, auto_approve=auto_approve) as (project, console, ledger, history):
        run = find_run(ledger, name)
        # What has been renamed in the ledger since that run is undone under its new name.
        moves = [Move(*move) for later in ledger.documents(MOVES) if later.name > run.name for move in later.body]
        stack = apply_moves(run.body["stack"], "stack", moves)
        if name == "last":
            check_own_run(project, ledger, run, stack)
        settle_applies(project, ledger, stack, waits=not request.check)
        run = ledger.document(RUN, run.name)  # it may have ended meanwhile
        check_can_be_undone(ledger, run, is_last=name == "last")
        changes = RunUndo(run.name, (move_change(record, moves) for record in ledger.changes(run.name)))
        remover = Remover(project, console, ledger, changes.entry_after_undo)
        with lock_scopes(remover, changes.scopes, stack, "undo", takes=not request.check) as covered:
            removals = _undo_removals(remover, changes, covered, with_data=request.with_data)
            who = run.body["who"]
            remover.print_line(f"Run {run.name} of {stack}, by {who}. Commands and handlers cannot be undone.")
            probed = probe(remover, remover.spare_shared(removals), diff=request.diff)
            probed = with_actions(naming_handlers(map(_kept_instead_of_forgotten, probed)), undoing=True)
            code = confirm(remover, probed, "undo", ask=not auto_approve)
            is_approved = code is None
            if code is None:
                code = carry_out(remover, probed, stack, "undo", run.name)
            unsettled_code = report_unsettled(remover, stack, run.name)
            code = code or unsettled_code
            if is_approved and code == 0 and all(map(remover.covers, changes.claims())):
                record_undone(ledger, stack, run.name)
            return end_command(history, code)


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


def _kept_instead_of_forgotten(removal: Removal) -> Removal:
    """Keep a resource in the ledger if an undo leaves it on its host, since the playbook still manages it."""
    stays_on_host = removal.former or not removal.gone
    if removal.disposition is Disposition.FORGET and stays_on_host:
        return replace(removal, disposition=Disposition.KEEP)
    return removal
