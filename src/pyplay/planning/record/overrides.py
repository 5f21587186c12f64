"""Record how an apply leaves the resources that its own later steps have *overridden*, so that this is no drift.

A task may edit a file of a checkout, or set the owner of a whole tree. The earlier task's resource then differs from
its entry. So the apply reads such resources once more at its end, and stores a digest of the difference.
"""

from __future__ import annotations

from collections import defaultdict
from contextlib import suppress
from functools import partial
from pathlib import PurePosixPath
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.documents import update
from pyplay.ledger.model import ACTION, Transaction
from pyplay.ledger.resources.kinds import kind_of
from pyplay.planning.calls.direct_calls import call_hosts
from pyplay.planning.drift.state_reader import Difference, MachineState, StateReader

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator

    from pyplay.ledger.claims import Report
    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.record.attachments import LedgerNotes
    from pyplay.run.project import Project


class Overlaps:
    """Which steps of an apply have worked on the same files of one machine. Steps are numbered in their order."""

    def __init__(self) -> None:
        self._settled: dict[Key, int] = {}  # the last step that has made the resource right, or found it so
        self._ran: set[tuple[str, ...]] = set()  # the claimants of those steps
        self._trees: dict[str, int] = {}  # by directory: the last step that has changed all of it
        self._named: dict[str, int] = {}  # by path: the last step that has changed it, or run a command on it
        self._touched: dict[str, int] = {}  # by path: the last step that has changed it, or something below it
        self._unreported: set[tuple[str, ...]] = set()  # the tasks whose module has not said what it has changed

    def settle(self, step: int, key: Key, claimant: tuple[str, ...]) -> None:
        """Note that `step` has found a resource right."""
        self._settled[key] = step
        self._ran.add(claimant)

    def add(self, step: int, report: Report) -> None:
        """Note what `step` has done."""
        resource, claim = report.resource, report.claim
        paths = resource.writes if resource.changes and not claim.implied else ()
        if report.key.kind == ACTION:
            paths = [need.identity for need in resource.needs]
            if not traits_of(claim.module).runs_command:
                self._unreported.add(_task_of(claim.claimant))
        elif not claim.implied:
            self.settle(step, report.key, claim.claimant)
        for path in paths:
            self._named[str(PurePosixPath(path))] = step
            self._touched.update(dict.fromkeys(_up_from(path), step))
            if path.endswith("/") and resource.changes and resource.after is not None:
                self._trees[str(PurePosixPath(path))] = step

    def overridden(self, ledger: Ledger, machine: str) -> Iterator[Key]:
        """Yield the resources that the apply may have changed without a report about them."""
        inside, around = set["Key"](), set["Key"]()
        for key, step in self._settled.items() if self._touched else ():
            if self._trees and any(self._trees.get(path, 0) > step for path in _up_from(key.id.file)):
                inside.add(key)
            elif self._touched.get(key.id.file, 0) > step and not kind_of(key.kind).is_part:
                around.add(key)
        for key, entry in ledger.entries(machine).items() if inside or around or self._unreported else ():
            # All its tasks must have run. One that has not may have left an edit by hand unrepaired.
            claimants = {claim.claimant for claim in entry.claims if not claim.implied}
            if key not in self._settled:  # as after a hand-over to ansible-core
                if claimants and all(_task_of(each) in self._unreported for each in claimants):
                    yield key
            elif claimants <= self._ran and (key in inside or (key in around and _manages_files_below(ledger, entry))):
                yield key

    def explains(self, key: Key, file: str) -> bool:
        """Whether a step after that of `key` may have changed `file`. If not, somebody has edited it meanwhile."""
        steps = self._touched.get(file, 0), *(self._named.get(path, 0) for path in _up_from(file))
        return max(steps) > self._settled.get(key, -1)


def _task_of(claimant: tuple[str, ...]) -> tuple[str, ...]:
    return claimant[:-1]  # without the loop item


def _up_from(path: str) -> Iterator[str]:
    return map(str, (PurePosixPath(path), *PurePosixPath(path).parents))


def _manages_files_below(ledger: Ledger, entry: LedgerEntry) -> bool:
    """Whether `entry` is an archive or the like, or a directory whose task has an option such as `recurse`."""
    if entry.attributes is None or entry.attributes.get("type", "directory") != "directory":
        return False
    claims = (claim for claim in entry.claims if not claim.implied)
    return not all(traits_of(claim.module).is_observed(ledger.arguments(claim.arguments) or {}) for claim in claims)


class Overrides:
    """Follows one apply. Unless it `refreshes`, a resource that it calls unchanged may have been edited by hand."""

    def __init__(self, *, refreshes: bool) -> None:
        self._refreshes, self._step = refreshes, 0
        self._machines: defaultdict[str, Overlaps] = defaultdict(Overlaps)

    def add(self, notes: LedgerNotes) -> None:
        """Note what a task has done on one host."""
        self._step += 1
        for key, claimant in notes.confirmed if self._refreshes else ():
            self._machines[key.scope].settle(self._step, key, claimant)
        for report in notes.reports:
            self._step += 1
            is_seen = self._refreshes or report.resource.changes or report.key.kind == ACTION
            if is_seen and not report.resource.endpoint:
                self._machines[report.key.scope].add(self._step, report)

    def record(self, project: Project, ledger: Ledger, may_log_in: Callable[[str], bool]) -> None:
        """Read and record the overridden resources. Those of a machine that does not answer will show as drift."""
        readers = {
            machine: StateReader(ledger, machine, [machine], overridden=keys)
            for machine, overlaps in self._machines.items()
            if may_log_in(machine) and (keys := set(overlaps.overridden(ledger, machine)))
        }
        with suppress(AuthorError):  # the apply itself is complete
            for answer in call_hosts(project, ledger, readers).values():
                if isinstance(answer, MachineState) and not answer.is_replaced:
                    update(ledger, partial(_batch_of, ledger, answer, self._machines[answer.machine]))


def _batch_of(ledger: Ledger, answer: MachineState, overlaps: Overlaps) -> Transaction:
    transaction = Transaction()
    for key, entry in ledger.entries(answer.machine).items():
        digest, files = answer.differences.get(key, Difference())
        override = digest if all(overlaps.explains(key, file) for file in files) else ""
        if entry.version == answer.versions.get(key) and entry.override != override:
            transaction.put.append(replace(entry, override=override))
    return transaction
