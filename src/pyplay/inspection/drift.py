"""Find *drift*: differences between the hosts and the state that the ledger recorded for them.

`DriftCheck` is the entry point. It selects what to read, has each machine read, and compares the answers with the
ledger. If the user accepts the drift, what it finds is written to the ledger.
"""

from __future__ import annotations

from collections import defaultdict
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.calls.direct_calls import DirectCallFailure, call_hosts
from pyplay.inspection.baseline_update import BaselineUpdate, headers_of
from pyplay.inspection.comparing import compare, with_drift_accepted
from pyplay.inspection.drift_report import MachineReport, document_of, masked
from pyplay.inspection.machine_state import MachineState
from pyplay.inspection.observed import observed_by_machine
from pyplay.inspection.readers import DriftReaders
from pyplay.inspection.scanning import Scanner
from pyplay.inspection.state_reader import Baseline, StateReader, deciding_claim
from pyplay.inspection.unmanaged import describe_changes
from pyplay.ledger.documents import OBSERVED
from pyplay.ledger.drift import EXISTS
from pyplay.ledger.host_records import Edit, edit_records, no_longer_rebuilt, read_records
from pyplay.ledger.model import CONTROLLER, SECRET_TEXT, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import GROUP_SIZE, prefetched, with_blobs
from pyplay.ledger.readings import manifest_digests
from pyplay.ledger.selection import Entries, Selection
from pyplay.ledger.writer import Writer

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Mapping

    from pyplay.executor.zygote import Zygote
    from pyplay.ledger.host_records import CommandPath, HostRecord
    from pyplay.ledger.model import Key, LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project

    IsGivenUp = Callable[[Ledger, LedgerEntry, bool], bool]
    _Answers = Mapping[str, MachineState | DirectCallFailure]  # by machine


class DriftCheck:
    """One check of what `ledger` records for `hosts`, in `stack` or in all stacks. The methods raise AuthorError.

    `is_given_up` says of a changed entry, and of whether only a task could object to the change, that no task wants
    it as it was.

    Attributes:
        scopes: The scopes whose entries each machine reads.
    """

    def __init__(
        self, project: Project, ledger: Ledger, stack: str | None, hosts: Collection[str], is_given_up: IsGivenUp
    ) -> None:
        self._project = project
        self._ledger = ledger
        self._stack = stack
        self._hosts = set(hosts)
        self._is_given_up = is_given_up
        self._records = [record for record in read_records(ledger, stack) if record.host in self._hosts]
        self._command_paths = defaultdict[str, list["CommandPath"]](list)  # by machine
        for record in self._records:
            for command_path in record.command_paths:
                self._command_paths[command_path.machine].append(command_path)
        observed = observed_by_machine(ledger, stack, self._hosts)
        self.scopes: dict[str, list[str]] = {machine: [] for machine in (*self._command_paths, *observed)}
        self._not_in_inventory: list[str] = []
        for scope in ledger.scopes(stack):
            self._assign(scope)
        self._headers = headers_of(ledger, {*self._hosts, *self.scopes} if project.settings.watched_directories else ())
        applied = self._hosts if stack is None else {record.host for record in self._records}
        self.scopes = {machine: [] for machine in applied if self._headers.get(machine)} | self.scopes
        self._reports: dict[str, MachineReport] = {}
        self._given_up: set[Key] = set()

    def _assign(self, scope: str) -> None:
        """Decide which machines read `scope`, if it belongs to the hosts."""
        if scope in self._hosts:
            self.scopes.setdefault(scope, []).append(scope)
        # an endpoint, a delegate, or a host that has left the inventory
        elif scope not in self._project.inventory.hosts or scope == CONTROLLER:
            recorded = self._ledger.entries_without_members(scope).values()
            entries = [entry for entry in recorded if any(claim.host in self._hosts for claim in entry.claims)]
            for machine in {claim.machine for entry in entries if (claim := deciding_claim(entry, self._stack))}:
                self.scopes.setdefault(machine, []).append(scope)
            if not entries:
                self._not_in_inventory.append(scope)

    @property
    def is_empty(self) -> bool:
        """Whether the ledger has nothing to check."""
        return not (self.scopes or any(record.rebuilt_since for record in self._records))

    def for_display(self, *, accepts: bool, diffs: bool) -> dict[str, Any]:
        """Check the hosts, and return the data that `drift --json` prints, with secrets masked.

        With `accepts`, also write the drift to the ledger. With `diffs`, an edited file has a `diff`.
        """
        project = self._project
        self._check(self._scanners(), accepts=accepts, diffs=diffs, zygote=project.caller.zygote)
        document = document_of(self._reports, accepted=accepts)
        # A host that the inventory lacks may have been retired. Only a whole inventory of these machines can say so.
        is_related = project.options.limit or not project.inventory.hosts.keys().isdisjoint(self._reports)
        if self._not_in_inventory and not (is_related and all(project.inventory.parsed.values())):
            document |= {"complete": False, "not_in_inventory": self._not_in_inventory}
        elif not project.options.limit:
            document["not_in_inventory"] = self._not_in_inventory
        return masked(project, document)

    def for_status(self) -> dict[str, Any]:
        """Check the hosts after another command, and return the same data for counting. Secrets are not masked."""
        self._check({}, accepts=False, diffs=False, zygote=None)
        return document_of(self._reports, accepted=False)

    def _scanners(self) -> dict[str, Scanner]:
        """Return the scanners by machine. One without a route takes that of the machine's resources."""
        settings = self._project.settings
        return {
            machine: Scanner.of(settings, header.route if header else {})
            for machine, header in self._headers.items()
            if header or machine != CONTROLLER
        }

    def _check(self, scanners: Mapping[str, Scanner], *, accepts: bool, diffs: bool, zygote: Zygote | None) -> None:
        ledger = self._ledger
        size = self._project.settings.max_diff_size if diffs else None
        readers = DriftReaders(ledger, self._stack, self._hosts)
        calls: dict[str, Any] = {}
        for machine, scopes in self.scopes.items():
            paths, scanner = self._command_paths[machine], scanners.get(machine)
            reader = StateReader(ledger, machine, Baseline.READINGS, (), paths, scanner, max_diff_size=size)
            calls[machine] = partial(readers.run, reader, scopes)

        unreported: dict[str, MachineState | DirectCallFailure] = {}

        def add_answer(machine: str, answer: MachineState | DirectCallFailure) -> None:
            unreported[machine] = answer
            if accepts or len(unreported) >= GROUP_SIZE:  # after a write, a view would read all its scopes again
                self._add_reports(unreported, accepts=accepts)
                unreported.clear()

        answers = call_hosts(self._project, ledger, calls, on_answer=add_answer, zygote=zygote)
        self._add_reports({name: answers[name] for name in answers if name not in self._reports}, accepts=accepts)
        self._add_stacks()
        for record in self._records:
            self._add_unreadable(record, accepts=accepts)

    def _add_reports(self, answers: _Answers, *, accepts: bool) -> None:
        """Make the reports on `answers`, whose rows are read from the ledger together."""
        ledger = self._ledger
        states = [answer for answer in answers.values() if isinstance(answer, MachineState)]
        self._note_secret_files(states)  # before accepting replaces the digests of the layouts
        trees = ledger.find([key for state in states for key in state.trees]).values()
        changed = [state.machine for state in states if state.changed_files]
        scopes = {scope for machine in answers for scope in self.scopes[machine]}.union(changed)
        selection = Selection(scopes, Entries.WITHOUT_MEMBERS, documents={(OBSERVED, machine) for machine in changed})
        view = with_blobs(prefetched(ledger, selection), manifest_digests(trees))
        for machine, answer in answers.items():
            report = self._reports[machine] = MachineReport()
            if isinstance(answer, DirectCallFailure):
                report.status = "unreachable" if answer.unreachable else "failed"
                report.reason = answer.reason
                continue
            self._compare_entries(view, answer, report, accepts=accepts)
            report.add_other_findings(answer, accepts=accepts)
            if answer.changed_files:
                recorded = view.entries_without_members(machine).values()
                entries = [entry for entry in recorded if entry.key not in self._given_up]
                observed = ObservedFiles(view, machine).files
                report.add_unmanaged(*describe_changes(answer.changed_files, entries, report.drifted_files, observed))
            if accepts:
                scans = {machine: answer.scan} if answer.scan else {}
                list(BaselineUpdate(self._project.settings, ledger).record(scans, accepts_all=True))
                self._forget_drifted_paths(answer)
            answer.scan = None
            for results in (answer.observed, answer.versions, answer.differences, answer.trees):
                results.clear()  # saves memory: all answers are held until the last one arrives

    def _note_secret_files(self, states: Collection[MachineState]) -> None:
        """Learn from the ledger what the diffs in `states` may show."""
        files = self._project.secret_files
        diffs = {key: diff for state in states for key, diff in state.diffs.items()}
        files.add_recorded(self._ledger, [state.machine for state in states if state.diffs])
        for key, entry in self._ledger.find(diffs).items():
            if SECRET_TEXT not in entry.secret:
                files.add_public(diffs[key].get("before", ""))
        files.add_old_secrets(self._ledger)

    def _compare_entries(self, view: Ledger, answer: MachineState, report: MachineReport, *, accepts: bool) -> None:
        """Add to `report` how the entries differ from `answer`. If `accepts` is true, also update them."""
        scopes = [scope for scope in self.scopes[answer.machine] if scope != answer.machine or not answer.is_replaced]
        recorded = (entry for scope in scopes for entry in view.entries_without_members(scope).values())
        entries = (entry for entry in recorded if entry.key in answer.versions)
        transaction = Transaction(durable=True)
        writer = Writer(view, "")
        for entry in sorted(entries, key=lambda entry: entry.shown):
            comparison = compare(view, entry, answer)
            # Only a task can want a resource to exist, to be absent, or to have what a repeated call would give it.
            needs_task = comparison.is_gone or EXISTS in comparison.names or entry.key in answer.unmet
            if comparison.has_drifted and self._is_given_up(view, entry, needs_task):
                self._given_up.add(entry.key)
                continue
            report.add_entry(entry, comparison, answer.diffs.get(entry.key, {}))
            if comparison.has_drifted:
                tree = answer.trees.get(entry.key)
                report.drifted_files.update((entry.key.id.file, *(tree.states if tree else ())))
            if comparison.has_drifted and accepts:
                user = claim.limited_user if (claim := deciding_claim(entry, None)) else ""  # who has observed it
                accepted = with_drift_accepted(view, entry, answer, comparison, transaction)
                transaction.put.append(writer.with_note_of_user(user, entry, accepted, transaction, changes=False))
        if accepts:
            view.write(transaction)

    def _forget_drifted_paths(self, answer: MachineState) -> None:
        """Stop checking the paths in `answer` that no longer make their commands unnecessary."""
        drifted = {path for path, is_done in answer.commands.items() if is_done is False}

        def without_drifted(record: HostRecord) -> HostRecord:
            return record._replace(command_paths=tuple(path for path in record.command_paths if path not in drifted))

        for stack in {path.stack for path in drifted}:
            edit_records(self._ledger, stack, Edit({path.host for path in drifted}, without_drifted))

    def _add_stacks(self) -> None:
        """Add to each report the stacks that have something on its machine."""
        for stack in [self._stack] if self._stack else self._ledger.stacks():
            scopes = set(self._ledger.scopes(stack))
            for machine, report in self._reports.items():
                if not scopes.isdisjoint(self.scopes[machine]):
                    report.stacks.add(stack)
        for machine, report in self._reports.items():
            report.stacks.update(path.stack for path in self._command_paths[machine])

    def _add_unreadable(self, record: HostRecord, *, accepts: bool) -> None:
        """Report what `record` says about things that cannot be read: a stack that its host lacks, and copied trees."""
        if record.rebuilt_since or record.trees:
            self._reports.setdefault(record.host, MachineReport()).add_record(record)
        if record.rebuilt_since and accepts:
            edit_records(self._ledger, record.stack, no_longer_rebuilt([record.host]))
