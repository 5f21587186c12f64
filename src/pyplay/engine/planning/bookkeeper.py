"""Writes the tasks' resource reports to the ledger during the run."""

from __future__ import annotations

import time
from collections import Counter, defaultdict
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any, cast

from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.ledger import machines
from pyplay.ledger.documents import INTENT, update
from pyplay.ledger.errors import LockedError
from pyplay.ledger.writer import Writer, file_of
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Mapping, Sequence

    from pyplay.engine.context import Observer
    from pyplay.engine.iterator import PlayIterator
    from pyplay.ledger.base import Ledger
    from pyplay.ledger.claims import Report
    from pyplay.ledger.locks import Locks
    from pyplay.ledger.model import Claim, Key
    from pyplay.plan.model import Step
    from pyplay.playbook.model import Task
    from pyplay.workers.contract.messages import Round, TaskResult

_MOST_WAITING = 1000  # reports
_LONGEST_WAIT = 0.5  # seconds


class Follower:
    """Collects the machines that a run contacts, which is all a plan needs. `witness` is sent to the workers."""

    def __init__(self, witness: Any) -> None:
        self.witness = witness
        self.machines: dict[str, Mapping[str, Any]] = {}

    @contextmanager
    def following(self, observer: Observer) -> Generator[Observer]:
        """Yield an observer that passes results to both `observer` and this follower."""
        try:
            yield cast("Observer", _Both(observer, self))
        finally:
            self.flush()

    def took(self, result: TaskResult) -> None:
        """Process a result."""
        for name, machine in result.notes.machines.items() if result.notes else ():
            self.machines[name] = {**self.machines.get(name, {}), **machine}

    def flush(self) -> None:
        """Write the pending reports."""


class Bookkeeper(Follower):
    """Records `run`. Reports are written before the next task is sent. An apply passes its `locks`.

    Attributes:
        seen: By host, how many tasks ran; `changed` counts the resources that were changed.
        confirmed: The keys of the changed ones.
        unsure: The hosts on which more may have happened than was reported.
        broken: Host and address of the tasks that were cut off; `detached`, of those left in the background.
        awaited: The claims of the planned changes of such tasks.
    """

    def __init__(
        self, witness: Any, ledger: Ledger, run: str, warn: Callable[[Diagnostic], None], locks: Locks | None = None
    ) -> None:
        super().__init__(witness)
        self._ledger, self._warn, self._locks = ledger, warn, locks
        self._writer = Writer(ledger, run, untaints=locks is not None)
        self._waiting: list[Report] = []
        self._unwritten: set[str] = set()
        self._written = time.monotonic()
        self._overwritten: defaultdict[str, dict[Key, tuple[Any, str]]] = defaultdict(dict)
        self.seen: Counter[str] = Counter()
        self.changed = 0
        self.confirmed: set[Key] = set()
        self.unsure: set[str] = set()
        self.broken: set[tuple[str, str]] = set()
        self.detached: set[tuple[str, str]] = set()
        self.awaited: dict[Key, Claim] = {}

    def took(self, result: TaskResult) -> None:
        """Process a result. Raises LedgerError."""
        self.seen[result.host] += not result.skipped
        if not (result.notes or result.steps or result.failed or result.unreachable):
            return
        super().took(result)
        for step in result.steps:
            if step.cut_off:
                self.broken.add((result.host, step.address))
            elif step.detached:
                self._await(result.host, step)
        if result.unreachable or (result.failed and not result.steps) or any(step.cut_off for step in result.steps):
            self.unsure.add(result.host)
        if result.notes is None:
            return
        self._unwritten.update(result.notes.machines)
        for report in result.notes.reports:
            self._take(report)
        if len(self._waiting) >= _MOST_WAITING or time.monotonic() - self._written > _LONGEST_WAIT:
            self.flush()

    def _await(self, host: str, step: Step) -> None:
        """Record that a job makes the intended changes of `step`; the task that asks for its status reports them."""
        if (host, step.address) in self.detached:
            return
        self.detached.add((host, step.address))
        for body in self._ledger.document(INTENT, step.scope or host).body or ():
            entry = self._ledger.codec.read_change(body).entry
            if (entry.claims[0].host, entry.claims[0].address) == (host, step.address):
                self.awaited[entry.key] = entry.claims[0]

    def _take(self, report: Report) -> None:
        if report.key in self.awaited and report.claim.module.endswith("async_status"):
            report = replace(report, claim=self.awaited[report.key], blob=b"")
        self._waiting.append(report)
        if report.resource.changes:
            self.changed += 1
            self.confirmed.add(report.key)
            self._watch_for_pair(report)

    def _watch_for_pair(self, report: Report) -> None:
        """Warn if a partial edit restores file content that an earlier task of this run overwrote."""
        resource, overwritten = report.resource, self._overwritten[report.claim.host]
        if report.key.kind == "path" and resource.before and "content" in report.claim.watched:
            overwritten[report.key] = resource.before.get("content"), report.claim.name
        elif (file := file_of(report)) and file in overwritten and overwritten[file][0] == resource.edit[-1]:
            message = f"'{overwritten[file][1]}' and '{report.claim.name}' undo each other's changes in every run"
            hint = "move the edit into the task that writes the whole file"
            self._warn(Diagnostic("file-and-part", message, help=hint, severity=Severity.WARNING))

    def flush(self) -> None:
        """Write the pending reports. Raises LedgerError, also if the locks are gone."""
        if self._unwritten:
            met = {name: self.machines[name] for name in self._unwritten}
            update(self._ledger, lambda: machines.recording_batch(self._ledger, met))
            self._unwritten.clear()
        waiting, self._waiting = self._waiting, []
        self._writer.write(waiting)
        self._written = time.monotonic()
        if self._locks is not None and self._locks.lost:
            message = "the apply has lost its locks and is stopping: they were unlocked, or their lease expired"
            raise LockedError.of("ledger-lock-lost", message, help="make a new plan")


class _Both:
    """Combines an observer and a follower."""

    def __init__(self, observer: Observer, follower: Follower) -> None:
        self._observer, self._follower = observer, follower

    def __getattr__(self, name: str) -> Any:
        return getattr(self._observer, name)

    def took(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        self._follower.took(result)
        self._observer.took(iterator, task, result)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        self._follower.flush()
        return self._observer.rounds(iterator, task, rounds)
