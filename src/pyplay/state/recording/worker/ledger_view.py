"""A worker's access to the ledger: what it looks up there, and what it asks the controller to record.

The controller writes the ledger (`ledger_recorder`), from the `LedgerNotes` that workers attach to task results.
`LedgerView.notes` makes those. It omits what the ledger already holds, since most runs change little, and the
controller would otherwise have to process every resource of every host.

`LedgerView` is the one object that a worker gets for the ledger. So it also holds the helpers that answer the worker's
other questions, each with its own cache and in a module of its own.
"""

from collections.abc import Mapping, Sequence
from functools import cached_property
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.shapes import ModuleOptions
from pyplay.ledger.claims import Report
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.machines import bindings_of
from pyplay.ledger.model import IDENTITY, Key
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.resources.model import Resource
from pyplay.ledger.selection import Entries
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.user_directories import left_homes, user_directories
from pyplay.state.plan.model.reports import action_report, reports_of
from pyplay.state.plan.model.steps import Step
from pyplay.state.recording.worker.attachments import LedgerNotes
from pyplay.state.recording.worker.known_claims import KnownClaims, entries_in
from pyplay.state.recording.worker.round_reads import RoundReads
from pyplay.state.recording.worker.seen_machines import SeenMachines
lazy from pyplay.history.pending_work import name_digest, task_key
lazy from pyplay.state.inspection.file_texts import SentText, blobs_for
lazy from pyplay.state.recording.worker import intent_writer, last_calls, recorded_answers, recorded_ids, rule_records
lazy from pyplay.state.recording.worker.holding import Holding
lazy from pyplay.state.recording.worker.intent_writer import IntentWriter
lazy from pyplay.state.recording.worker.last_calls import LastCalls
lazy from pyplay.state.recording.worker.protection import Protections
lazy from pyplay.state.recording.worker.recorded_answers import RecordedAnswers
lazy from pyplay.state.recording.worker.recorded_ids import RecordedIds
lazy from pyplay.state.recording.worker.rule_records import RuleRecords


class _RunningTask:
    """What a task has gathered on one host, for the notes that go with its result."""

    def __init__(self) -> None:
        self.intent_scopes: set[str] = set()  # the scopes for which it has written intents
        self.confirmed: list[tuple[Key, tuple[str, ...]]] = []  # its resources that are recorded already, and for whom
        self.was_disconnected = False
        self.error: tuple[Diagnostic, ...] = ()  # why its intents could not be written
        self.texts: dict[str, SentText] = {}  # what it has sent to files, by digest


class LedgerView:
    """The ledger, as the tasks of `stack` see it. The controller creates it; each worker gets a copy.

    `is_recording` is false during planning. If the ledger `replaces_probes`, a plan may rely on it instead of asking
    the host (`--no-refresh`). `sources` is a digest of the run's inventory sources.
    """

    def __init__(
        self,
        ledger: Ledger,
        stack: str,
        *,
        is_recording: bool,
        replaces_probes: bool = False,
        run: str = "",
        sources: str = "",
    ) -> None:
        self.ledger = ledger
        self.stack = stack
        self.is_recording = is_recording
        self.replaces_probes = replaces_probes
        self.run = run
        self.sources = sources

        # Set from outside, if the run needs them.
        self.to_replace: set[Key] = set()  # in a plan, the resources that `--replace` names
        self.signs_steps = False  # in a plan, whether steps need their signatures (see `predict.worker.signatures`)
        self.notes_variable_reads = False  # in a plan with `--skip-unchanged`, or an apply that prunes paths
        self.loads: Mapping[str, set[str]] = {}  # by host, the items with a pending load; see `has_pending_load`
        self.holding: Holding | None = None  # in a rollback
        self.planned_machines: Mapping[str, Mapping[str, Any]] = {}  # in an apply, who answered its plan, by name

        # What this worker has learned.
        self.reads = RoundReads(ledger, Entries.WITHOUT_MEMBERS if is_recording else Entries.TAINTED_OR_PROTECTED)
        self.machines = SeenMachines(self.reads, records=is_recording)  # who has answered this worker
        self._claims = KnownClaims(self.reads, stack, self.machines)
        self._running: dict[tuple[str, str], _RunningTask] = {}  # by host and address
        self._saved_texts: set[str] = set()  # the digests of the file texts that this worker has passed on
        self._user_directories: dict[str, dict[str, str]] = {}  # by scope
        self._hidden_paths: dict[str, set[str]] = {}  # by machine

    # -- what a worker looks up ----------------------------------------------------------------------------------

    @cached_property
    def lifecycle(self) -> RuleRecords:
        """The ledger entries and task history that lifecycle rules need."""
        return rule_records.RuleRecords(self.ledger, self.reads, self.stack, is_planning=not self.is_recording)

    @cached_property
    def ids(self) -> RecordedIds:
        """The recorded ids of the stack's cloud resources."""
        return recorded_ids.RecordedIds(self.ledger, self.stack)

    @cached_property
    def _recorded_answers(self) -> RecordedAnswers:
        return recorded_answers.RecordedAnswers(self.ledger, self.stack)

    @cached_property
    def last_calls(self) -> LastCalls:
        """The calls that a plan expects its tasks to make."""
        return last_calls.LastCalls(self.ledger, self.reads, self.stack, self.machines)

    def recorded_resources(self, machine: str, claimant: tuple[str, ...], args: ModuleOptions) -> tuple[Resource, ...]:
        """For `--no-refresh`, return the resources that a task has last applied with `args`, if still valid."""
        return self._recorded_answers.resources_of(machine, claimant, args)

    def has_pending_load(self, host: str, address: str, item: str | None = None) -> bool:
        """Whether the task at `address` must report `changed`, for `item` or else for any item.

        It must if it has a pending load: an earlier run made its change, and ended before later tasks could act on it.
        """
        if not (subjects := self.loads.get(host)):
            return False
        if item is not None:
            return task_key(address) + name_digest(item) in subjects
        task = task_key(address)
        return any(subject.startswith(task) for subject in subjects)

    async def protections(self, scope: str) -> Protections:
        """Return the resources in `scope` that `prevent_destroy` protects."""
        return self.lifecycle.protections(scope)

    def user_directories(self, scope: str) -> Mapping[str, str]:
        """Return the owner's name for each recorded directory of a user in `scope`. They are read only once."""
        if scope not in self._user_directories:
            self._user_directories[scope] = user_directories(entries_in(self.reads.view_for(scope), scope))
        return self._user_directories[scope]

    def left_homes(self, scope: str) -> Mapping[str, str]:
        """Return the homes that remain of the removed users in `scope`, also of those that this run has replaced."""
        recorded = left_homes(entries_in(self.reads.view_for(scope), scope))
        return recorded | ObservedFiles(self.ledger, scope).left_homes

    def hidden_paths(self, machine: str) -> set[str]:
        """Return the files of `machine` whose names hold a secret. The caller adds those of this run."""
        if machine not in self._hidden_paths:
            files = ObservedFiles(self.ledger, machine).files.values()
            entries = self.ledger.entries_without_members(machine).values()
            managed = {entry.key.id.file for entry in entries if IDENTITY in entry.secret}
            self._hidden_paths[machine] = managed | {file.path for file in files if file.is_hidden}
        return self._hidden_paths[machine]

    def planned_binding(self, machine: str) -> str:
        """Return the binding for a planned call that the apply does not repeat.

        The ledger accepts a report only with the binding of the machine that it knows under that name, so that a
        reinstalled host is not taken for its predecessor. A call that is not sent has no answer to take it from.
        """
        if identity := self.planned_machines.get(machine):
            return identity.get("binding", "")
        # The plan did not contact the machine either, but took the call's resources from the ledger. Any binding that
        # is recorded for the machine is accepted. It has several if, for example, its address has changed.
        *_older, newest = bindings_of(self.machines.record_of(machine))
        return newest

    # -- what a worker has to record -----------------------------------------------------------------------------

    @cached_property
    def intent_writer(self) -> IntentWriter:
        """Writes the intents of an apply."""
        return intent_writer.IntentWriter(self.ledger, self.run)

    def _running_task(self, host: str, address: str) -> _RunningTask:
        # A `defaultdict` would not do: it reaches a cluster's worker as a plain dict.
        return self._running.setdefault((host, address), _RunningTask())

    def note_intents(self, host: str, address: str, reports: Sequence[Report]) -> None:
        """Note that the task at `address` writes intents for `reports`, which the controller must delete afterwards."""
        self._running_task(host, address).intent_scopes.update(report.key.scope for report in reports)

    def note_disconnected(self, host: str, address: str) -> None:
        """Note that the task at `address` has lost its connection, so its call may never have reached the host."""
        self._running_task(host, address).was_disconnected = True

    def note_error(self, host: str, address: str, error: LedgerError) -> None:
        """Note that the intents of the task at `address` could not be written."""
        self._running_task(host, address).error = tuple(error.diagnostics)

    def note_text(self, host: str, address: str, digest: str, text: SentText) -> None:
        """Note a text that the task at `address` has sent. It is saved if the task reports its file."""
        self._running_task(host, address).texts[digest] = text

    def notes(self, host: str, steps: Sequence[Step]) -> LedgerNotes | None:
        """Return what the controller must record for one task's `steps`, or None.

        Call this once, when the task has ended: it consumes what the `note_*` methods have gathered.
        """
        new_reports: list[Report] = []
        for step in steps:
            may_be_irreversible = step.irreversible or step.may_write
            if self.is_recording and may_be_irreversible:
                new_reports.append(action_report(self.stack, host, step, self.ledger.codec))
            if self.is_recording and not self.is_recorded(host, step):
                step_reports = self.reports_of(host, step)
                self._claims.invalidate(step_reports)
                new_reports += step_reports
        machine_names = [_machine_of(step, host) for step in steps]
        machines = self.machines.take_identities(machine_names, new_reports)
        # The steps have several addresses if the task has triggered lifecycle actions.
        tasks: list[_RunningTask] = []
        for step in steps:
            task = self._running.pop((host, step.address), None)
            if task is not None:
                tasks.append(task)
        intent_scopes = tuple(scope for task in tasks for scope in task.intent_scopes)
        confirmed = tuple(claim for task in tasks for claim in task.confirmed)
        was_disconnected = any(task.was_disconnected for task in tasks)
        error = next((task.error for task in tasks if task.error), ())
        if not (new_reports or machines or intent_scopes or confirmed or error):
            return None
        texts = ()
        sent = {digest: text for task in tasks for digest, text in task.texts.items()}
        if new_reports and sent:
            texts = tuple(blobs_for(new_reports, sent, self._saved_texts, self.ledger.codec))
        return LedgerNotes(
            tuple(new_reports), tuple(machines), intent_scopes, was_disconnected, confirmed, texts, error
        )

    def reports_of(self, host: str, step: Step) -> list[Report]:
        """Return what `step` reports to the ledger."""
        return list(reports_of(self.stack, host, step, self.ledger.codec, sources=self.sources))

    def is_recorded(self, host: str, step: Step) -> bool:
        """Whether `step` changes nothing, and the ledger already holds everything that it reports.

        Such resources go into the task's `notes` as confirmed, so the controller knows that they are still declared.
        """
        if self.machines.is_replaced(_machine_of(step, host)) or any(resource.changes for resource in step.resources):
            return False
        codec = self.ledger.codec
        for report in reports_of(self.stack, host, step, codec, sources=self.sources, with_blobs=False):
            if not self._claims.holds(report):
                return False
            self._running_task(host, step.address).confirmed.append((report.key, report.claim.claimant))
        return True


def _machine_of(step: Step, host: str) -> str:
    """Return where `step` ran. It names its machine only if that is not `host`, as with `delegate_to`."""
    return step.scope or host
