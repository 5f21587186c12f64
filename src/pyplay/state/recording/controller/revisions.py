"""List the applies of a stack with their revisions, and delete the revisions that are too old.

The records of the runs name their revisions, and `ledger.revisions` has the files. A rollback is an apply whose record
names the run that it `rolls_back_to`.
"""

from collections.abc import Sequence
from itertools import accumulate, islice

from pyplay.base.dataclass import replace
from pyplay.base.state import is_before
from pyplay.ledger.kinds.moves import MOVES, moves_after
from pyplay.ledger.kinds.run import RunRecord, read_runs
from pyplay.ledger.moves import Move, apply_moves
from pyplay.ledger.revisions import added_sizes, drop_revisions
lazy from pyplay.ledger.store.sql import Ledger

KEPT_REVISIONS = 20
"""How many revisions of each stack are kept. The newest one that has succeeded is kept in any case."""
_KEPT_OF_ANY_SIZE = 3
_MAX_OLDER_BYTES = 100 << 20  # for the files that only the older revisions have


def runs_by_stack(ledger: Ledger) -> dict[str, list[RunRecord]]:
    """Return the runs that have recorded their changes, oldest first, with the names that stacks and hosts have now."""
    renamings = MOVES.read_all(ledger)
    stacks: dict[str, list[RunRecord]] = {}
    for run in read_runs(ledger):
        if run.operation in ("apply", "run") and not (run.rolls_back_to and run.undone):
            moves = moves_after(renamings, run.name)
            renamed = _renamed(run, moves) if moves else run
            stacks.setdefault(renamed.stack, []).append(renamed)
    return stacks


def _renamed(run: RunRecord, moves: Sequence[Move]) -> RunRecord:
    return replace(
        run,
        stack=apply_moves(run.stack, "stack", moves),
        seen={apply_moves(host, "host", moves): count for host, count in run.seen.items()},
        incomplete=[apply_moves(host, "host", moves) for host in run.incomplete],
        failures={apply_moves(host, "host", moves): result for host, result in run.failures.items()},
        returned=[apply_moves(host, "host", moves) for host in run.returned],
    )


def expire_revisions(ledger: Ledger, stack: str, undo_runs: int) -> None:
    """Delete the old revisions of `stack`. `undo_runs` is that setting, which may keep fewer. Raises LedgerError."""
    kept = min(undo_runs + 1, KEPT_REVISIONS) if undo_runs else KEPT_REVISIONS
    runs = [run for run in reversed(runs_by_stack(ledger).get(stack, ())) if run.revision]
    last_good = next((run.revision for run in runs if run.succeeded), "")
    names = [*dict.fromkeys(run.revision for run in runs)]
    older_sizes = islice(added_sizes(ledger, names), _KEPT_OF_ANY_SIZE, None)
    fitting = _KEPT_OF_ANY_SIZE + sum(total <= _MAX_OLDER_BYTES for total in accumulate(older_sizes))
    expired = names[min(kept, fitting) :]
    drop_revisions(ledger, set(expired) - {last_good})


def rolled_back(runs: Sequence[RunRecord]) -> RunRecord | None:
    """If the newest of `runs` is a rollback, return the apply that it has reverted."""
    if not (runs and runs[-1].rolls_back_to):
        return None
    later = (run for run in reversed(runs) if is_before(runs[-1].rolls_back_to, run.name))
    return next((run for run in later if run.revision not in ("", runs[-1].revision)), None)
