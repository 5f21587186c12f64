"""Which revision each apply of a stack has had, and to which one a rollback returns.

The records of the runs name their revisions, and `ledger.revisions` has the files. A rollback is an apply whose record
names the run that it `rolls_back_to`.
"""

from __future__ import annotations

import shlex
from itertools import accumulate, islice, takewhile
from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.ledger.documents import MOVES
from pyplay.ledger.model import CONTROLLER
from pyplay.ledger.moves import Move, apply_moves
from pyplay.ledger.revisions import added_sizes, drop_revisions, has_revision
from pyplay.ledger.runs import RunRecord, read_runs

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from pyplay.ledger.store.sql import Ledger

KEPT_REVISIONS = 20
"""How many revisions of each stack are kept. The newest one that has succeeded is kept in any case."""
_KEPT_OF_ANY_SIZE = 3
_MAX_OLDER_BYTES = 100 << 20  # for the files that only the older revisions have


def runs_by_stack(ledger: Ledger) -> dict[str, list[RunRecord]]:
    """Return the runs that have recorded their changes, oldest first, with the names that stacks and hosts have now."""
    renamings = ledger.documents(MOVES)
    stacks: dict[str, list[RunRecord]] = {}
    for run in read_runs(ledger):
        if run.operation in ("apply", "run") and not (run.rolls_back_to and run.undone):
            moves = [Move(*move) for later in renamings if later.name > run.name for move in later.body]
            renamed = _renamed(run, moves) if moves else run
            stacks.setdefault(renamed.stack, []).append(renamed)
    return stacks


def _renamed(run: RunRecord, moves: Sequence[Move]) -> RunRecord:
    return replace(
        run,
        stack=apply_moves(run.stack, "stack", moves),
        seen={apply_moves(host, "host", moves): count for host, count in run.seen.items()},
        incomplete=[apply_moves(host, "host", moves) for host in run.incomplete],
    )


def expire_revisions(ledger: Ledger, stack: str, undo_runs: int) -> None:
    """Delete the old revisions of `stack`. `undo_runs` is that setting, which may keep fewer. Raises LedgerError."""
    kept = min(undo_runs + 1, KEPT_REVISIONS) if undo_runs else KEPT_REVISIONS
    runs = [run for run in reversed(runs_by_stack(ledger).get(stack, ())) if run.revision]
    last_good = next((run.revision for run in runs if run.succeeded), "")
    names = [*dict.fromkeys(run.revision for run in runs)]
    older_sizes = islice(added_sizes(ledger, names), _KEPT_OF_ANY_SIZE, None)
    affordable = _KEPT_OF_ANY_SIZE + sum(total <= _MAX_OLDER_BYTES for total in accumulate(older_sizes))
    drop_revisions(ledger, set(names[min(kept, affordable) :]) - {last_good})


class Target(NamedTuple):
    """The apply `run` to which a rollback returns, among the `runs` of its stack."""

    run: RunRecord
    runs: Sequence[RunRecord]

    @property
    def later(self) -> list[RunRecord]:
        """The runs that have followed it."""
        return [run for run in self.runs if run.name > self.run.name]

    @property
    def hosts(self) -> set[str]:
        """The hosts that its revision was meant for. Other hosts of the stack may have had other options."""
        runs = (run for run in self.runs if run.revision == self.run.revision)
        return {host for run in runs for host in (*run.seen, *run.incomplete)}

    def reached_hosts(self) -> set[str]:
        """Return those of `hosts` that a later run has reached, and the new hosts that it has reached with them."""
        own = self.hosts
        others = {host for run in self.runs if run.name <= self.run.name for host in run.seen} - own
        related = (run for run in self.later if not own.isdisjoint(_managed(_reached_by(run))))
        return {host for run in related for host in _reached_by(run)} - others

    def pending_hosts(self) -> set[str]:
        """Return those of the `reached_hosts` that last got the newest other revision, or one that did not succeed."""
        newest = next((run.revision for run in reversed(self.later) if run.revision != self.run.revision), None)
        pending: set[str] = set()
        for run in self.later:
            if run.succeeded and not run.selection and run.revision not in (newest, self.run.revision):
                pending -= _reached_by(run)
            else:
                pending = (pending | _reached_by(run)) - self._completed_in(run)
        return pending & self.reached_hosts()

    def _completed_in(self, run: RunRecord) -> set[str]:
        is_same = run.revision == self.run.revision and run.selection in ({}, self.run.selection)
        return set(run.seen).difference(run.incomplete) if is_same else set()

    def baselines(self, hosts: Sequence[str]) -> dict[str, str]:
        """Return for each host the run after which its changes are newer. `--limit` may have spread the revision."""
        earlier = (run for run in self.runs if run.name <= self.run.name)
        last = {host: run.name for run in earlier for host in self._completed_in(run)}
        return {host: last.get(host, self.run.name) for host in hosts}


def _reached_by(run: RunRecord) -> set[str]:
    """Return the hosts that `run` has reached. After a crash, those are all that it was meant for."""
    return set(run.seen if run.ended else run.incomplete)


def _managed(hosts: set[str]) -> set[str]:
    """Return `hosts` without the controller, which all deployments share, unless it is the only one."""
    return hosts - {CONTROLLER} or hosts


def default_target(runs: Sequence[RunRecord]) -> Target | None:
    """Return the last apply that succeeded with another revision than the newest of `runs`, and was not reverted.

    Its revision must have been on the hosts of the newest one, apart from those that have had no good revision.
    If the newest is a rollback that some host still lacks, return its target again.
    """
    if not runs:
        return None
    current = runs[-1]
    for run in runs:
        if run.name == current.rolls_back_to and Target(run, runs).pending_hosts():
            return Target(run, runs)
    good = [Target(run, runs) for run in _good_before(runs)]
    with_current = takewhile(lambda run: run.revision == current.revision, reversed(runs))
    reached = _managed({host for run in with_current for host in _reached_by(run)} or set(current.incomplete))
    wanted = reached & {host for target in good for host in (*target.run.seen, *target.run.incomplete)}
    return next((target for target in good if wanted and wanted <= target.hosts), None)


def _good_before(runs: Sequence[RunRecord]) -> Iterator[RunRecord]:
    """Yield the applies that a rollback of the newest of `runs` might return to, newest first."""
    current = runs[-1]
    taken_back = [(run.rolls_back_to, run) for run in runs if run.rolls_back_to]
    for run in reversed(runs):
        is_taken_back = any(
            target < run.name < rollback.name and not _managed(set(run.seen)).isdisjoint(rollback.seen)
            for target, rollback in taken_back
        )
        # An apply with `--tags` says nothing about the tasks that it has not run.
        is_good = run.succeeded and not (run.undone or is_taken_back) and run.selection in ({}, current.selection)
        if is_good and run.revision != current.revision:
            yield run


def rollback_command(ledger: Ledger, stack: str, run: str, workspace: str | None) -> str:
    """Return the command that returns to the last good revision before `run`, or "" if the ledger has none."""
    target = default_target([each for each in runs_by_stack(ledger).get(stack, ()) if each.name <= run])
    if target is None or not has_revision(ledger, target.run.revision):
        return ""
    return shlex.join(("pyplay", "rollback", target.run.name, *(("--workspace", workspace) if workspace else ())))


def rolled_back(runs: Sequence[RunRecord]) -> RunRecord | None:
    """If the newest of `runs` is a rollback, return the apply that it has reverted."""
    if not (runs and runs[-1].rolls_back_to):
        return None
    later = (run for run in reversed(runs) if run.name > runs[-1].rolls_back_to)
    return next((run for run in later if run.revision not in ("", runs[-1].revision)), None)
