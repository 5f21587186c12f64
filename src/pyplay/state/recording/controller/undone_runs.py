"""Record that a run has been undone, and restore the read records that its resources had before it."""

from collections import defaultdict
from collections.abc import Iterable
from functools import partial
from itertools import takewhile

from pyplay.history.pending_work import task_key
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.moves import moves_since
from pyplay.ledger.kinds.renewals import RENEWALS, claims_of, restricted_to
from pyplay.ledger.kinds.run import RunRecord, amend, read_runs
from pyplay.ledger.kinds.superseded import SUPERSEDED
from pyplay.ledger.model import Claim, Transaction
from pyplay.ledger.moves import apply_moves
lazy from pyplay.ledger.store.sql import Ledger


def record_undone(ledger: Ledger, stack: str, name: str) -> None:
    """Record that all changes of the run `name` of `stack` have been undone. Raises LedgerError.

    A run with `-e sites=…` leaves that option in the records of its playbook's resources (see
    `recording.controller.read_records`), and a prune without it keeps them. An undo restores the records that they had
    before the run.

    That waits until all later runs of the playbook are undone, too: a run that is still in effect may have had the same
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


def restored_tasks(ledger: Ledger, run: RunRecord) -> set[tuple[str, str]]:
    """Return the `restored_task` of each task of `run` whose observed files an undo has restored."""
    moves = moves_since(ledger, run.name)
    return {(apply_moves(host, "host", moves), task) for host, tasks in run.restored_tasks.items() for task in tasks}


def restored_task(claim: Claim) -> tuple[str, str]:
    """Return the host and the digest of the task of `claim`."""
    return claim.host, task_key(claim.address)


def record_restored(ledger: Ledger, run: RunRecord, claims: Iterable[Claim]) -> None:
    """Record that the observed files of the tasks of `claims` have been restored. Raises LedgerError."""
    by_host: defaultdict[str, list[str]] = defaultdict(list)
    for host, task in sorted(restored_tasks(ledger, run).union(map(restored_task, claims))):
        by_host[host].append(task)
    amend(ledger, run.name, restored_tasks=dict(by_host))


def _restoring_records(ledger: Ledger, run: str) -> Transaction:
    """Return the writes that restore the read records which `run` has superseded."""
    superseded = SUPERSEDED.stored(ledger, run)
    if not superseded.exists:
        return Transaction()
    transaction = Transaction(remove=[superseded.document])
    for name, earlier in superseded.value.items():
        current = RENEWALS.stored(ledger, name)
        others = restricted_to(current.value, claims_of(current.value) - claims_of(earlier))
        current.write([*earlier, *others], transaction)
    return transaction
