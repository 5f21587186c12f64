"""Find *drift*: differences between the hosts and the state that the ledger recorded for them.

`DriftCheck` is the entry point. It selects what to read, has each machine read, and compares the answers with the
ledger. If the user accepts the drift, what it finds is written to the ledger.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Mapping, Sequence
from functools import partial
from typing import Any

from pyplay.base.source.shapes import JsonObject
from pyplay.executor.zygote import Zygote
from pyplay.ledger.baselines import crontab_paths
from pyplay.ledger.drift import EXISTS
from pyplay.ledger.kinds.host_record import CommandPath, Edit, HostRecord, edit_records, no_longer_rebuilt, read_records
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.model import CONTROLLER, SECRET_TEXT, Key, LedgerEntry, Transaction
from pyplay.ledger.observed_files import ObservedFiles
from pyplay.ledger.prefetch import GROUP_SIZE, each_scope, prefetched, with_blobs
from pyplay.ledger.readings import manifest_digests
from pyplay.ledger.selection import Entries, Selection
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.writer import Writer
from pyplay.run.project import Project
from pyplay.state.calls.direct_calls import DirectCallFailure, call_hosts
from pyplay.state.inspection.acceptance import Acceptance
from pyplay.state.inspection.baseline_update import BaselineUpdate, headers_of
from pyplay.state.inspection.causes import PackageCauses, RegularRuns, Upgrade
from pyplay.state.inspection.comparing import Comparison, compare, with_drift_accepted
from pyplay.state.inspection.drift_report import MachineReport, document_of, masked
from pyplay.state.inspection.finding_report import FindingReport
from pyplay.state.inspection.findings import Compared, Finding, grouped, take_side_effects, without_declared
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.observed import observed_by_machine
from pyplay.state.inspection.readers import DriftReaders
from pyplay.state.inspection.run_times import RunTimes
from pyplay.state.inspection.scanning import Scanner, becomes_root, login_route
from pyplay.state.inspection.state_reader import ComparedWith, StateReader, deciding_claim

type IsGivenUp = Callable[[Ledger, LedgerEntry, bool], bool]
type _Answers = Mapping[str, MachineState | DirectCallFailure]  # by machine


class DriftCheck:
    """One check of what `ledger` records for `hosts`, in `stack` or in all stacks. The methods raise AuthorError.

    `is_given_up` tells whether a changed entry is obsolete, so that its change is not drift. See
    `recording.controller.last_declared.is_given_up`.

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
        # The paths that commands name in `creates` or `removes`. It is drift if such a command would run again.
        self._command_paths = defaultdict[str, list["CommandPath"]](list)  # by machine
        for record in self._records:
            for command_path in record.command_paths:
                self._command_paths[command_path.machine].append(command_path)
        observed = observed_by_machine(ledger, stack, self._hosts)
        self.scopes: dict[str, list[str]] = {machine: [] for machine in (*self._command_paths, *observed)}
        self._not_in_inventory: list[str] = []
        for scope in ledger.scopes(stack):
            self._assign(scope)
        # By machine, the header that says how its baseline was taken, or None if the machine has no baseline.
        self._headers = headers_of(ledger, {*self._hosts, *self.scopes} if project.settings.watched_directories else ())
        # A machine with a baseline is scanned even if it has no resources.
        applied = self._hosts if stack is None else {record.host for record in self._records}
        self.scopes = {machine: [] for machine in applied if self._headers.get(machine)} | self.scopes
        self._reports: dict[str, MachineReport] = {}
        self._given_up: set[Key] = set()
        self._acceptance = Acceptance(None)

    def _assign(self, scope: str) -> None:
        """Decide which machines read `scope`, if it belongs to the hosts."""
        if scope in self._hosts:
            self.scopes.setdefault(scope, []).append(scope)
        # The scope is an endpoint, a delegate, or a host that has left the inventory. The machines that made its calls
        # read it.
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

    def for_display(self, *, accepted: Sequence[str] | None, diffs: bool) -> dict[str, Any]:
        """Check the hosts, and return the data that `drift --json` prints, with secrets masked.

        What the patterns `accepted` select is written to the ledger (see `Acceptance`). With `diffs`, an edited file
        has a `diff`.
        """
        project = self._project
        acceptance = self._acceptance = Acceptance(accepted)
        self._check(self._scanners(), diffs=diffs, zygote=project.caller.zygote)
        document = document_of(self._reports, accepted=acceptance.takes_all)
        if accepted:
            document["unmatched"] = [project.secrets.mask(pattern) for pattern in acceptance.unmatched]
        if self._not_in_inventory and not self._is_inventory_reliable():
            document |= {"complete": False, "not_in_inventory": self._not_in_inventory}
        elif not project.options.limit:
            document["not_in_inventory"] = self._not_in_inventory
        return masked(project, document)

    def _is_inventory_reliable(self) -> bool:
        """Whether a recorded host that the inventory lacks can be taken as retired, so that the check is complete.

        It cannot if a source was unreadable. Without `--limit`, it also cannot if the inventory has none of the checked
        machines, since it may then be the wrong inventory.
        """
        inventory = self._project.inventory
        is_related = self._project.options.limit or not inventory.hosts.keys().isdisjoint(self._reports)
        return bool(is_related and all(inventory.parsed.values()))

    def for_status(self) -> dict[str, Any]:
        """Check the hosts after another command, and return the same data for counting. Secrets are not masked."""
        self._check({}, diffs=False, zygote=None)
        return document_of(self._reports, accepted=False)

    def _scanners(self) -> dict[str, Scanner]:
        """Return each machine's scanner. It uses the route of the baseline, or without one, that of the resources."""
        settings = self._project.settings
        headers = {name: header for name, header in self._headers.items() if header or name != CONTROLLER}
        routes: dict[str, JsonObject] = {name: header.route if header else {} for name, header in headers.items()}
        # Another playbook may have taken the baseline as root. If this stack never becomes root on the machine, scan as
        # the login user instead.
        of_root = [name for name, route in routes.items() if self._stack is not None and route.get("ansible_become")]
        for machine, view in each_scope(self._ledger, of_root, Entries.WITHOUT_MEMBERS):
            claims = (claim for entry in view.entries_without_members(machine).values() for claim in entry.claims)
            if not any(becomes_root(claim.route) for claim in claims if claim.stack == self._stack):
                routes[machine] = login_route(routes[machine])
        watched = {name: header.watched for name, header in headers.items() if header}
        return {name: Scanner.of(settings, route, watched.get(name, ())) for name, route in routes.items()}

    def _check(self, scanners: Mapping[str, Scanner], *, diffs: bool, zygote: Zygote | None) -> None:
        """Read all machines, and fill `_reports`. What the user accepts is written to the ledger."""
        ledger = self._ledger
        size = self._project.settings.max_diff_size if diffs else None
        readers = DriftReaders(ledger, self._stack, self._hosts)
        calls: dict[str, Any] = {}
        for machine, scopes in self.scopes.items():
            paths, scanner = self._command_paths[machine], scanners.get(machine)
            reader = StateReader(ledger, machine, ComparedWith.READINGS, (), paths, scanner, max_diff_size=size)
            calls[machine] = partial(readers.run, reader, scopes)

        unreported: dict[str, MachineState | DirectCallFailure] = {}

        def add_answer(machine: str, answer: MachineState | DirectCallFailure) -> None:
            unreported[machine] = answer
            # Answers are reported in groups, to save reads of the ledger. But accepting writes to it, and after each
            # write the whole group would be read again.
            if self._acceptance.is_requested or len(unreported) >= GROUP_SIZE:
                self._add_reports(unreported)
                unreported.clear()

        answers = call_hosts(self._project, ledger, calls, on_answer=add_answer, zygote=zygote)
        self._add_reports({name: answers[name] for name in answers if name not in self._reports})
        self._add_stacks()
        for record in self._records:
            self._add_host_record(record)

    def _add_reports(self, answers: _Answers) -> None:
        """Make the reports on `answers`, whose rows are read from the ledger together."""
        ledger = self._ledger
        states = [answer for answer in answers.values() if isinstance(answer, MachineState)]
        # Do this first: accepting drift replaces the recorded digests that tell where a file's secrets are.
        self._note_secret_files(states)
        trees = ledger.find([key for state in states for key in state.trees]).values()
        changed = [state.machine for state in states if state.evidence.changes]
        scopes = {scope for machine in answers for scope in self.scopes[machine]}.union(changed)
        selection = Selection(scopes, Entries.WITHOUT_MEMBERS, documents={OBSERVED.key(machine) for machine in changed})
        view = with_blobs(prefetched(ledger, selection), manifest_digests(trees))
        with RunTimes(self._project.settings) as history:
            for machine, answer in answers.items():
                report = self._reports[machine] = MachineReport()
                if isinstance(answer, DirectCallFailure):
                    report.status = "unreachable" if answer.unreachable else "failed"
                    report.reason = answer.reason
                    continue
                self._add_state(view, history, answer, report)
                answer.forget_details()  # saves memory: all answers are held until the last one arrives

    def _add_state(self, view: Ledger, history: RunTimes, answer: MachineState, report: MachineReport) -> None:
        """Add to `report` what has changed on one machine, and accept what the user has selected."""
        machine, acceptance = answer.machine, self._acceptance
        compared = self._compare_entries(view, answer)
        drifted = [each for each in compared if each.comparison.has_drifted]
        findings, upgrades, describer = self._explain(view, history, answer, drifted)
        accepted = acceptance.select(drifted, findings, upgrades, answer.commands)
        # If the user accepts all drift, the report lists it as usual. If patterns select a part, the report only names
        # the accepted changes, and lists the others as drift.
        if not acceptance.takes_all:
            report.accepted = [each.entry.label for each in accepted.resources]
            report.accepted += [*map(describer.shown, accepted.names), *(each.path for each in accepted.command_paths)]
            findings, upgrades = accepted.other_findings, accepted.other_upgrades
            answer.commands |= dict.fromkeys(accepted.command_paths, True)  # True means no drift
        no_longer_drifted = () if acceptance.takes_all else {each.entry.key for each in accepted.resources}
        for each in compared:
            comparison = Comparison() if each.entry.key in no_longer_drifted else each.comparison
            report.add_entry(each.entry, comparison, answer.diffs.get(each.entry.key, {}), each.run)
        report.add_other_findings(answer, self._project.settings, accepts_all=acceptance.takes_all)
        if findings or upgrades:
            report.add_unmanaged(describer.findings(findings), list(map(describer.upgrade, upgrades)))
        for finding in findings:
            report.add_run(finding.run)

        # Write the accepted changes to the machine's entries, its host records and its baseline.
        self._accept_resources(view, answer, accepted.resources)
        self._forget_paths(accepted.command_paths)
        baselines = BaselineUpdate(self._project.settings, self._ledger)
        if answer.scan and acceptance.takes_all:
            list(baselines.record({machine: answer.scan}, accepts_all=True))
        elif answer.scan and accepted.changes:
            baselines.accept(machine, answer.scan, accepted.changes)

    def _explain(
        self, view: Ledger, history: RunTimes, answer: MachineState, drifted: Sequence[Compared]
    ) -> tuple[list[Finding], list[Upgrade], FindingReport]:
        """Attribute each change of a machine to its cause: a `drifted` resource, a package, or a run.

        Returns the unmanaged changes, the package upgrades, and the object that describes both. The `drifted` resources
        gain their side effects, and the regular run that caused them, if any.
        """
        machine, evidence = answer.machine, answer.evidence  # `evidence` is how the scan differs from the baseline
        recorded = view.entries_without_members(machine).values() if evidence.changes else ()
        entries = [entry for entry in recorded if entry.is_named and entry.key not in self._given_up]
        hosts = {machine}
        if machine == CONTROLLER:  # a host with a local connection has its own name in the history
            known = (*entries, *(each.entry for each in drifted))
            hosts.update(claim.host for entry in known for claim in entry.claims)
        # A `creates` or `removes` path that no longer skips its command is already reported as drift of that command.
        command_paths = {each.path for each, is_done in answer.commands.items() if is_done is False}
        changes = [change for change in evidence.changes if change.name not in command_paths]
        # The baseline lacks the changes of an `open_run`, which scanned the machine only at its start. Omit them, too.
        if changes and (header := self._headers.get(machine)) and header.open_run:
            open_run = history.with_end(header.open_run, hosts)
            changes = [change for change in changes if not open_run.has_changed(change.name, change.time)]
        own_drifted = [each for each in drifted if each.entry.key.scope == machine]
        packages = PackageCauses(evidence)
        undeclared = without_declared(take_side_effects(changes, own_drifted), entries)
        findings = packages.remaining(grouped(undeclared), own_drifted, entries)
        if answer.scan is not None:
            runs = RegularRuns(self._ledger, history, hosts, evidence, answer.scan.skew)
            for finding in findings:
                finding.run = runs.of_finding(finding)
            for resource in own_drifted:
                resource.run = runs.of_resource(resource)
        observed = ObservedFiles(view, machine).files if evidence.changes else {}
        return findings, packages.upgrades, FindingReport(entries, observed, evidence.packaged)

    def _note_secret_files(self, states: Collection[MachineState]) -> None:
        """Learn from the ledger what the diffs in `states` may show."""
        files = self._project.secret_files
        diffs = {key: diff for state in states for key, diff in state.diffs.items()}
        files.add_recorded(self._ledger, [state.machine for state in states if state.diffs])
        for key, entry in self._ledger.find(diffs).items():
            if SECRET_TEXT not in entry.secret:
                files.add_public(diffs[key].get("before", ""))
        files.add_old_secrets(self._ledger)

    def _compare_entries(self, view: Ledger, answer: MachineState) -> list[Compared]:
        """Return how each entry differs from `answer`, if at all. Obsolete ones go into `_given_up` instead."""
        scopes = [scope for scope in self.scopes[answer.machine] if scope != answer.machine or not answer.is_replaced]
        recorded = (entry for scope in scopes for entry in view.entries_without_members(scope).values())
        entries = (entry for entry in recorded if entry.key in answer.versions)  # those that the check covered
        compared: list[Compared] = []
        for entry in sorted(entries, key=lambda entry: entry.shown):
            comparison = compare(view, entry, answer)
            # A missing resource, or one that only its task would change, matters only while a task declares it.
            needs_task = comparison.is_gone or EXISTS in comparison.names or entry.key in answer.unmet
            if comparison.has_drifted and self._is_given_up(view, entry, needs_task):
                self._given_up.add(entry.key)
                continue
            tree = answer.trees.get(entry.key)
            files = crontab_paths(entry.key.id.file) if entry.key.kind == "cron" else [entry.key.id.file]
            compared.append(Compared(entry, comparison, [*files, *(tree.states if tree else ())]))
        return compared

    def _accept_resources(self, view: Ledger, answer: MachineState, resources: Sequence[Compared]) -> None:
        """Update the entries of `resources` to the state in `answer`."""
        if not resources:
            return
        transaction = Transaction(durable=True)
        writer = Writer(view, "")
        for resource in resources:
            entry = resource.entry
            claim = deciding_claim(entry, None)
            # A user without full rights could have forged the answer, so the entry notes which user has given it.
            user = claim.limited_user if claim else ""
            accepted = with_drift_accepted(view, entry, answer, resource.comparison, transaction)
            transaction.put.append(writer.with_note_of_user(user, entry, accepted, transaction, changes=False))
        view.write(transaction)

    def _forget_paths(self, drifted: Collection[CommandPath]) -> None:
        """Stop checking the `creates` and `removes` paths in `drifted`, which the user has accepted."""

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

    def _add_host_record(self, record: HostRecord) -> None:
        """Report what only `record` knows: that its host was rebuilt, or has trees that rsync copied.

        If the user accepts all drift, this also clears the mark of the rebuilt host.
        """
        if record.rebuilt_since or record.trees:
            self._reports.setdefault(record.host, MachineReport()).add_record(record)
        if record.rebuilt_since and self._acceptance.takes_all:
            edit_records(self._ledger, record.stack, no_longer_rebuilt([record.host]))
