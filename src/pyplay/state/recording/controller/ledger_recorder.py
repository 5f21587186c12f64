"""Write the resources that tasks report to the ledger while the run is in progress. This runs in the controller.

Workers attach their reports to task results (see `recording.worker.ledger_view`). The reports are collected here
and written together, at the latest before the next task is sent. Each write has two stages, in this order:

1. The identities of the machines that have answered. The ledger accepts a report only if it knows its binding.
2. The reports. In an apply, the same transaction deletes the intents whose outcome is now recorded. `intent_closer`
   decides which those are.

A plan writes nothing. It uses only the base class, `MachineTracker`, which notes the machines that answer.
"""

import time
from collections import Counter, defaultdict
from collections.abc import Callable, Collection, Generator, Iterable, Mapping, Sequence
from contextlib import contextmanager, suppress
from functools import cached_property, partial
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.source.read_log import LOG, ReadLog
from pyplay.base.source.shapes import JsonObject
from pyplay.language.playbook.addresses import with_hidden_keys
from pyplay.language.playbook.model import Task
from pyplay.ledger import machines
from pyplay.ledger.documents import update
from pyplay.ledger.errors import ConflictError, LedgerError, LockedError
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.locks import Locks
from pyplay.ledger.machine_records import recording_transaction
from pyplay.ledger.model import ACTION, Claim, Key
from pyplay.ledger.observed_files import ObservedChanges
from pyplay.ledger.prefetch import prefetched
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.state.calls.routes import identity_key
from pyplay.state.recording.worker.attachments import LedgerNotes, notes_of, steps_of
from pyplay.tasks.contract.interrupts import UNINTERRUPTED
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.ledger.writer import Writer, file_of
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.state.recording.controller import intent_closer
lazy from pyplay.state.recording.controller.intent_closer import IntentCloser
lazy from pyplay.state.recording.controller.read_records import Renewals
lazy from pyplay.state.recording.worker.ledger_view import LedgerView
lazy from pyplay.tasks.contract.executor import StoppedTask
lazy from pyplay.tasks.contract.messages import Round, TaskResult

_MAX_PENDING_REPORTS = 1000  # write once this many reports are pending
_MAX_WRITE_DELAY = 0.5  # seconds


class MachineTracker:
    """Collects the machines that a run contacts, without writing to the ledger. Planning uses this class directly.

    Attributes:
        ledger_view: The ledger as the workers see it.
        machines: By host name, the identity of the first machine that answered. If another one has answered under the
            same name, its binding is `MIXED`, which matches no record in the ledger.
        renewals: Receives every result, and writes the run's read records.

    `log` receives what the controller itself reads during the run.
    """

    def __init__(self, ledger_view: LedgerView, log: ReadLog | None = None) -> None:
        self.ledger_view = ledger_view
        self._log = log
        self.renewals: Renewals | None = None
        self.machines: dict[str, Mapping[str, Any]] = {}

    @contextmanager
    def observing(self, observer: Observer) -> Generator[Observer]:
        """Yield an observer that passes results to both `observer` and this object. Flush when the block ends."""
        token = LOG.set(self._log)
        try:
            yield _CombinedObserver(observer, self)
        finally:
            LOG.reset(token)
            self.flush()
            self._write_last()

    def _write_last(self) -> None:
        """Write what is recorded only when the plays have ended."""
        if self.renewals is not None:
            self.renewals.write()

    def result_received(self, result: TaskResult) -> None:
        """Collect the machines that `result` reports."""
        if (notes := notes_of(result)) is None:
            return
        for name, identity in notes.machines:
            first = self.machines.setdefault(name, identity)
            is_same = first is identity or (machines.is_proven(first, identity) and first["id"] == identity["id"])
            if not is_same:
                self.machines[name] = {**first, "binding": machines.MIXED}

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Do nothing. Subclasses deal with the tasks that will get no result here."""

    def flush(self) -> None:
        """Do nothing. Subclasses write their pending reports here."""


class LedgerRecorder(MachineTracker):
    """Records the run named `run` in `ledger`. An apply also passes the `locks` that it holds.

    Attributes:
        earlier_machines: The ledger's machine records from before this run. None until the run reports a machine.
        seen: The number of tasks that ran, by host.
        changed: The number of resources that were changed.
        reported: The keys of all resources that were reported.
        is_partial: Whether an apply has an option such as `--tags`.
        on_waking: Called when an apply has retaken its locks after a suspension. It may raise LedgerError.
        result_listeners: Called with each result.
        revised: Gets a host and one of its reports. Returns the report to record.
        before_closing: Called before intents are deleted. Until then, only the intents record the pending handlers.
        items_from: Gets a host, a task's id and a loop position. Returns the address and key of the items from there.
        awaited: The claims for the changes that async jobs with `poll: 0` are expected to make, by resource key.
    """

    def __init__(
        self,
        ledger_view: LedgerView,
        ledger: Ledger,
        run: str,
        warn: Callable[[Diagnostic], None],
        locks: Locks | None = None,
        *,
        log: ReadLog | None = None,
        renewals: Renewals | None = None,
    ) -> None:
        super().__init__(ledger_view, log)
        self.renewals = renewals
        self._ledger = ledger
        self._run = run
        self._warn = warn
        self._locks = locks

        # What waits for the next write.
        self._pending_reports: list[Report] = []
        self._pending_texts: dict[str, bytes] = {}  # what tasks have sent to files, by digest
        self._identities: set[tuple[str, ...]] = set()  # the name and `identity_key` of each that was ever queued
        # The identities that are not written yet: the first one under each name, and any further ones.
        self._first_identities: dict[str, Mapping[str, Any]] = {}
        self._later_identities: list[dict[str, Mapping[str, Any]]] = []
        self._closer: IntentCloser | None = None  # for the next write; only an apply has intents
        self._last_write = time.monotonic()

        # Collected over the whole run.
        # By host and file: the digest of the content that a task has overwritten, and that task's name.
        self._overwritten: defaultdict[str, dict[Key, tuple[Any, str]]] = defaultdict(dict)
        self.earlier_machines: Mapping[str, Any] | None = None
        self.seen: Counter[str] = Counter()
        self.changed = 0
        self.has_observed_files = False
        self.observed = ObservedChanges()
        self.reported: set[Key] = set()
        self.is_partial = False
        self.has_all_results = True  # false if a task got no result, whose work may then be missing from the ledger

        # Hooks, which the caller may set.
        self.on_waking: Callable[[], None] = lambda: None
        self.result_listeners: Sequence[Callable[[TaskResult], None]] = ()
        self.revised: Callable[[str, Report], Report] = lambda _host, report: report
        self.before_closing: Callable[[], None] = lambda: None
        self.items_from: Callable[[str, int, int], Iterable[tuple[str, str]]] = lambda _host, _task, _position: ()

        # Filled when a task with `poll: 0` ends.
        self.awaited: dict[Key, Claim] = {}

    @property
    def _intents(self) -> IntentCloser:
        if self._closer is None:
            self._closer = intent_closer.IntentCloser(self._ledger, self._run)
        return self._closer

    @cached_property
    def _writer(self) -> Writer:
        is_apply = self._locks is not None
        # Only an apply replaces tainted resources, so only an apply clears that mark.
        return Writer(self._ledger, self._run, untaints=is_apply, is_partial=self.is_partial)

    def taint_triggered(self, decided: Collection[Key] = ()) -> None:
        """Taint the resources whose `replace_triggered_by` this run has fired. Raises LedgerError.

        The resources in `decided` are excluded: the apply has already decided whether to replace them.
        """
        if self.reported:
            update(self._ledger, partial(self._writer.triggers.tainting_transaction, decided))

    def result_received(self, result: TaskResult) -> None:
        """Queue the reports of `result`, and write the queue if it is full or overdue. Raises LedgerError.

        This also calls the `result_listeners`, and notes which intents the next write can delete.
        """
        self.seen[result.host] += 0 if result.skipped else 1  # a host is listed even if it skips every task
        self.has_all_results &= not result.in_doubt
        for listener in self.result_listeners:
            listener(result)
        if (notes := notes_of(result)) is None:
            return
        for name, identity in notes.machines:
            self._queue_identity(name, identity)
        super().result_received(result)
        for report in notes.reports:
            self._queue_report(self.revised(result.host, report))
        self._pending_reports += notes.observed
        for report in (*notes.reports, *notes.observed):
            self.observed.add(report)
        self.has_observed_files |= bool(notes.observed)
        self._pending_texts.update(notes.texts)
        if notes.intent_scopes:  # the task has written intents
            self._note_ended(result, notes)
        if notes.error:
            self.has_all_results = False
            raise LedgerError(list(notes.error))
        if result.notify and not result.failed and notes.intent_scopes:
            return  # the scheduler has yet to notify the handlers, and until then only the intents record them
        is_full = len(self._pending_reports) >= _MAX_PENDING_REPORTS
        is_overdue = time.monotonic() - self._last_write > _MAX_WRITE_DELAY
        has_failed_intents = result.failed and notes.intent_scopes  # a crash must not leave those behind
        if is_full or is_overdue or has_failed_intents:
            self.flush()

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Note which items never started. Hosts that have not answered count as disconnected. Raises LedgerError."""
        self.has_all_results = False
        if self._locks is None:  # it is no apply, and so has no intents
            return
        for task in stopped:
            if task.state == "may still be running":
                self._intents.disconnected.add(task.host)
            if task.begun is not None:  # how many of its items may have reached the host
                self._note_unstarted(task.host, task.task_id, task.begun)
        self._intents.scopes.update(INTENT.names(self._ledger))

    def _note_ended(self, result: TaskResult, notes: LedgerNotes) -> None:
        """Note how the items of a task with intents have ended."""
        steps = steps_of(result)
        self._intents.scopes.update(notes.intent_scopes)
        self._intents.ended |= {(result.host, step.address, step.key): step for step in steps}
        if result.halts:  # the host stops here, in the middle of its loop if it has one
            last_position = max(step.item for step in steps)
            self._note_unstarted(result.host, result.task_id, last_position + 1)
        if notes.disconnected:
            self._intents.disconnected.add(result.host)
        if any(step.ending.detached for step in steps):  # `poll: 0`
            self.awaited.update(self._intents.left_to_jobs(notes.intent_scopes))  # for a later `async_status`

    def _note_unstarted(self, host: str, task_id: int, position: int) -> None:
        """Note that the loop items from `position` on have not started. Look-ahead may have written their intents."""
        self._intents.unstarted.update((host, *item) for item in self.items_from(host, task_id, position))

    def _queue_identity(self, name: str, identity: JsonObject) -> None:
        """Queue a new machine identity. Only the first one under a name can replace the recorded machine."""
        key = name, *identity_key(identity)
        if key in self._identities:
            return
        self._identities.add(key)
        if name in self.machines or name in self._first_identities:
            self._later_identities.append({name: identity})
        else:
            self._first_identities[name] = identity

    def _queue_report(self, report: Report) -> None:
        """Queue `report` and count it. The outcome of an async job is recorded for the task that started the job."""
        job_claim = self.awaited.get(report.key)
        # `may_speak_for`: the polling user is root or the job's own user. Any other user could forge the report.
        if job_claim and report.claim.module.endswith("async_status") and report.claim.may_speak_for(job_claim):
            # The resource belongs to the task that started the job, and not to the one that has polled it.
            report = replace(report, claim=replace(job_claim, binding=report.claim.binding), blob=b"")
        self._pending_reports.append(report)
        if report.key.kind != ACTION:
            self.reported.add(report.key)
        if report.resource.changes:
            self.changed += 1
            if job_claim:
                self._intents.finished_jobs.add(report.key)
                self._intents.scopes.add(report.key.scope)
            self._warn_if_undone(report)

    def _warn_if_undone(self, report: Report) -> None:
        """Warn if an edit, as by `lineinfile`, restores the content that an earlier `copy` of this run overwrote."""
        resource = report.resource
        overwritten = self._overwritten[report.claim.host]
        manages_whole_file = report.key.kind == "path" and "content" in report.claim.watched
        if manages_whole_file and resource.before:
            overwritten[report.key] = resource.before.get("content"), report.claim.name
        elif (file := file_of(report)) and file in overwritten:
            old_digest, overwriting_task = overwritten[file]
            digest_after_edit = resource.edit[-1]
            if old_digest != digest_after_edit:
                return
            message = f"'{overwriting_task}' and '{report.claim.name}' undo each other's changes in every run"
            hint = "move the edit into the task that writes the whole file"
            self._warn(Diagnostic("file-and-part", message, help=hint, severity=Severity.WARNING))

    def flush(self) -> None:
        """Write the pending reports. Raises LedgerError if that fails, or if the apply has lost its locks.

        After a suspension, the locks are taken again first. What the tasks have done is written even if that fails.
        """
        try:
            if self._locks is not None and self._locks.retake_if_suspended():
                self.on_waking()
        finally:
            with UNINTERRUPTED:
                self._write_pending()
        if self._locks is not None and self._locks.lost:
            message = "the apply is stopping, because its ledger locks were released or expired"
            raise LockedError.of("ledger-lock-lost", message, help="make a new plan")

    def _write_last(self) -> None:
        self.observed.write(self._ledger)
        super()._write_last()

    def _write_pending(self) -> None:
        """Write the machines and the reports. No intent is closed before its report is written."""
        if self._first_identities or self._later_identities:
            if self.earlier_machines is None:
                self.earlier_machines = MACHINE.read_all(self._ledger)
            update(self._ledger, partial(recording_transaction, self._ledger, self._first_identities))
            for later in self._later_identities:
                update(self._ledger, partial(recording_transaction, self._ledger, later, replaces=False))
            self._first_identities = {}
            self._later_identities = []
        # If the write fails, the closer is dropped with the reports. So no later flush deletes their intents.
        closer, self._closer = self._closer, None
        reports, self._pending_reports = self._pending_reports, []
        texts, self._pending_texts = self._pending_texts, {}
        if closer is not None and closer.scopes:
            self.before_closing()
            self._write_and_close(reports, texts, closer)
        elif reports:
            self._writer.write(reports, texts)
        self._last_write = time.monotonic()

    def _write_and_close(self, reports: Sequence[Report], texts: Mapping[str, bytes], closer: IntentCloser) -> None:
        """Write `reports` and delete their intents: in one transaction or, after a conflict, in two."""
        selection = self._writer.selection_for(reports)
        view = prefetched(self._ledger, selection._replace(documents=closer.documents.union(selection.documents)))
        try:
            view.write(closer.add_closing(view, self._writer.transaction_for(reports, texts, view)))
        except ConflictError:
            # Workers may keep adding intents to a shared scope. A short transaction is more likely to fit in between.
            self._writer.write(reports, texts)
            closer.close()


class _CombinedObserver(ForwardingObserver):
    """An observer that forwards to `observer`, and also passes results to `ledger_tracker`."""

    def __init__(self, observer: Observer, ledger_tracker: MachineTracker) -> None:
        super().__init__(observer)
        self._tracker = ledger_tracker

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        if self._tracker.renewals is not None:
            self._tracker.renewals.add(task, result)
        try:
            self._tracker.result_received(result)
        finally:  # the summary counts the result even if the ledger cannot take it
            self._observer.result_received(iterator, task, result)

    def hidden_key(self, key: str) -> str:
        return with_hidden_keys(key, self._tracker.ledger_view.ledger.codec.item_digest)

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        self._observer.interrupted(stopped)
        with suppress(LedgerError):  # the recap comes first; the last flush reports the error
            self._tracker.interrupted(stopped)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """The scheduler is about to send `task`, so write what the earlier ones have reported."""
        self._tracker.flush()
        return self._observer.rounds(iterator, task, rounds)
