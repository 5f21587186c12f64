"""Record that a run has been undone, and give its resources back the sources that they had before it."""

from __future__ import annotations

from functools import partial
from itertools import takewhile
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import RENEWALS, SUPERSEDED, update
from pyplay.ledger.model import Transaction
from pyplay.ledger.moves import apply_moves
from pyplay.ledger.runs import amend, moves_since, read_runs
from pyplay.planning.record.read_records import restricted_to

if TYPE_CHECKING:
    from pyplay.ledger.runs import RunRecord
    from pyplay.ledger.store.sql import Ledger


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


def undone_hosts(ledger: Ledger, run: RunRecord) -> list[str]:
    """Return the hosts on which an undo of `run` is complete, by the names that they have now."""
    moves = moves_since(ledger, run.name)
    return [apply_moves(host, "host", moves) for host in run.undone_hosts]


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
