"""Read an apply's resources once more at its end, and record how it leaves them (see `ledger.readings`).

For example, a task writes `app.conf`, and a later `shell` task appends a line. If the ledger knew only what the task
wrote, every drift check would list that line. So the file is read again, and its final state is the expected one.

The command's change looks the same as a manual edit at the same time. So the apply lists, once, whatever differs from a
task's own result. From then on it is not drift.

What a failed run leaves behind, such as a dead service, does not become the expected state.

`Refresh` works in three phases. `add` notes what each task has done. `read_in` or `read_after_removals` then reads
the hosts. `record` writes the new readings, which `new_readings` computes.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
from functools import partial
from typing import Any, NamedTuple

from pyplay.base.config.settings import WATCHED_BY_DEFAULT
from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import JsonObject
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.claims import Report, own_attributes
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import update
from pyplay.ledger.drift import drifted_attributes
from pyplay.ledger.kinds.host_record import CommandPath, Edit
from pyplay.ledger.kinds.secret_runs import SECRET_RUNS
from pyplay.ledger.model import ACTION, AS_RECORDED, CONTROLLER, Claim, Key, LedgerEntry, Transaction
from pyplay.ledger.prefetch import in_groups, prefetched, with_blobs
from pyplay.ledger.readings import Reading, expected_state, manifest_digests, manifest_of, store_manifest
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Attributes, Resource, resource_name
from pyplay.ledger.selection import Entries, Selection
from pyplay.ledger.store.sql import Ledger
from pyplay.report.shown import join_names, one_line
from pyplay.run.project import Project
from pyplay.state.calls.direct_calls import DirectCallFailure, call_hosts
from pyplay.state.calls.direct_mode import ANSWER, DirectMode, on_open_machines
from pyplay.state.inspection.baseline_update import BaselineUpdate
from pyplay.state.inspection.differences import Override
from pyplay.state.inspection.machine_state import MachineState
from pyplay.state.inspection.readers import apply_readers, digests_of_directories
from pyplay.state.inspection.scanning import Scanner
from pyplay.state.inspection.state_reader import Request, StateReader, deciding_claim
from pyplay.state.inspection.trees import recursive_aspects
from pyplay.state.plan.model.removals import Removal
from pyplay.state.recording.controller.done_commands import Conditions, command_paths_of, replacing_command_paths
from pyplay.state.recording.controller.new_readings import (
    Intact,
    OwnChanges,
    TreeTasks,
    altered_files,
    managed_in_tree,
    new_manifest,
    new_state,
    state_after_failure,
)
from pyplay.state.recording.controller.secret_writes import SecretWrites
from pyplay.state.recording.worker.attachments import notes_of, steps_of
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.run.worker_session import WorkerSession
lazy from pyplay.state.lockout.login_guard import LoginGuard

_MAX_NAMES = 20
_NO_DRIFT = "these resources changed after their tasks ran; a change during the run does not count as drift"


class _Contact(NamedTuple):
    """A task of `host` has connected to a machine under the name `target`. The same connection can read it."""

    host: str
    target: str
    task_id: int


class Refresh:
    """Collects what one apply or removal of `stack` has done, and takes the readings at its end.

    `refreshes` is false under `--no-refresh`, where the apply does not check the resources that it reports unchanged.
    `intact` says what had not drifted when the apply began (see `first_reading`). `baselines` collects the scans of the
    watched directories, beginning with those before the run's changes (see `first_scans`).
    """

    def __init__(self, project: Project, ledger: Ledger, stack: str, *, refreshes: bool = True) -> None:
        self._project = project
        self._ledger = ledger
        self._stack = stack
        self._refreshes = refreshes
        self.intact: Mapping[Key, Intact] = {}
        self.baselines = BaselineUpdate(project.settings, ledger)

        # Filled by `add`, while the tasks run.
        # For each resource, the claimants (tasks) that have changed or verified it. The value for a claimant is the
        # `Resource.listing` that it has reported for a tree, or "".
        self._ran: defaultdict[Key, dict[tuple[str, ...], str]] = defaultdict(dict)
        self._own: defaultdict[str, OwnChanges] = defaultdict(OwnChanges)  # by machine
        # By machine: the tasks that have changed something without saying what, as after a hand-over to ansible-core.
        self._unreported: defaultdict[str, set[tuple[str, ...]]] = defaultdict(set)
        self._before_failure: dict[Key, Attributes] = {}  # the former values of what a failed call has changed
        # By machine: the paths that commands name in `creates` or `removes`. Drift checks them later.
        self._command_paths: defaultdict[str, list[CommandPath]] = defaultdict(list)
        self._conditions = Conditions()
        # By machine: the routes that steps have used, by their host and text.
        self._routes: defaultdict[str, dict[tuple[str, str], JsonObject]] = defaultdict(dict)
        self._written_trees: set[Key] = set()  # the archives and checkouts whose files this run has written
        self._contacts: dict[tuple[str, str], _Contact] = {}  # the latest one, by scope and host
        self._busy: set[str] = set()  # the machines on which a task may still be running
        self._has_acted = False  # whether the run may have changed anything at all
        self._secrets = SecretWrites(project, ledger, stack)

        # Filled while the machines are read.
        self._chosen_contacts: dict[str, _Contact] = {}  # by machine: the one through which it is read
        self._tasks: dict[Key, TreeTasks] = {}  # for each directory, what its tasks manage in it
        self._answers: dict[str, object] = {}  # by machine: its `MachineState`, or a failure

        # Filled by `record`.
        self._succeeded: Collection[str] = ()  # the hosts that have completed all their tasks
        self._altered: dict[str, list[str]] = {}  # by machine: the names of what has changed after its task

    # -- what the run has done -----------------------------------------------------------------------------------

    def add(self, result: TaskResult) -> None:
        """Note what a task has done on one host."""
        self._has_acted |= result.changed
        self._secrets.add(result)
        if result.in_doubt:
            self._busy.update((result.host, result.delegate or result.host))
        contact = _Contact(result.host, result.delegate or result.host, result.task_id)
        is_conditional = self._conditions.may_turn_false(self._project.loader.tasks.get(result.task_id), result)
        for step in steps_of(result):
            machine = step.scope or result.host
            if traits_of(step.action).runs_command:
                self._contacts[machine, result.host] = contact
                # The command may have changed an `intact` resource, even if the task has `changed_when: false`.
                self._has_acted |= bool(self.intact)
            if step.route and not result.unreachable:
                self._contacts.setdefault((machine, result.host), contact)
                self._routes[machine][result.host, dumps(step.route)] = step.route
            # If a condition may skip the command next time, a missing `creates` path does not mean that it would run.
            if not is_conditional:
                for path in command_paths_of(self._stack, result.host, step, self._project.secrets):
                    self._command_paths[path.machine].append(path)
        if (notes := notes_of(result)) is None:
            return
        if self._refreshes:
            for key, claimant in notes.confirmed:
                self._ran[key].setdefault(claimant, "")
                self._contacts[key.scope, result.host] = contact
        for report in notes.reports:
            self._contacts[report.key.scope, result.host] = contact
            self._add_report(report)
            if report.resource.changes and report.resource.before:
                is_broken = result.failed and report.tainted
                self._before_failure[report.key] = _former_values(report.resource) if is_broken else {}

    def _add_report(self, report: Report) -> None:
        """Note which task has changed or verified the resource of `report`, and which files it has written."""
        key = report.key
        resource = report.resource
        self._has_acted |= resource.changes or key.kind == ACTION
        if key.kind == ACTION:  # the report is of work that cannot be undone, and names no resource
            if not traits_of(report.claim.module).runs_command:
                self._unreported[key.scope].add(_task_of(report.claim))
            return
        if not (self._refreshes or resource.changes):
            return
        if key.kind == "cron" and resource.changes:
            self.baselines.crontabs[key.scope].add(key.id.file)
        if not resource.endpoint:
            self._own[key.scope].add(report)
        if not report.claim.implied:
            self._ran[key][report.claim.claimant] = resource.listing
        if resource.listing and resource.changes:
            self._written_trees.add(key)

    def follow_edits(self, edits: Iterable[tuple[str, ...]]) -> None:
        """Note the removals' edits after the tasks, so that a file's new content does not count as a command's."""
        for scope, path, old_digest, new_digest in edits:
            contents = self._own[scope].contents
            if contents.get(path) == old_digest:
                contents[path] = new_digest

    # -- reading -------------------------------------------------------------------------------------------------

    def read_in(self, run: WorkerSession, may_read: Callable[[str], bool]) -> None:
        """Read the machines through the workers of `run`, which still have them open."""
        by_host: defaultdict[str, dict[str, tuple[str, StateReader]]] = defaultdict(dict)
        for machine, reader in self._readers(may_read).items():
            if contact := self._chosen_contacts.get(machine):
                by_host[contact.host][machine] = contact.target, reader
        loader = self._project.loader
        rounds: list[Any] = []
        for host, calls in by_host.items():
            first_machine = next(iter(calls))
            task = loader.tasks.get(self._chosen_contacts[first_machine].task_id)
            play = loader.plays[task.play_id] if task else None
            rounds.append(run.round_for(host, play, DirectMode({host: partial(on_open_machines, calls)})))
        for host, result in run.answers(rounds):
            failure = DirectCallFailure(str(result.get("msg")).removeprefix("Task failed: "))
            self._answers |= result.get(ANSWER) or dict.fromkeys(by_host[host], failure)

    def read_after_removals(
        self, removals: Iterable[Removal], scans: Iterable[BaselineUpdate], guard: LoginGuard | None
    ) -> None:
        """Read the machines over new connections, after the `scans` and `removals`."""
        for scan in scans:
            for machine, earlier in scan.earlier.items():
                self.baselines.earlier[machine] += earlier
        for removal in removals:
            key = removal.key
            self._has_acted = True
            for link in removal.own_links:
                self._own[key.scope].add_removed(link.path)
            if key.kind == "cron":
                self.baselines.crontabs[key.scope].add(key.id.file)
            if key.kind in ("path", "acl", "patch") or kind_of(key.kind).is_part:
                self._own[key.scope].add_removed(key.id.file)
        readers = self._readers(lambda machine: guard is None or guard.may_read(machine))
        try:
            self._answers = call_hosts(self._project, self._ledger, readers)
        except AuthorError as error:  # the run itself is complete
            self._answers = dict.fromkeys(readers, DirectCallFailure(str(error)))

    def _readers(self, may_read: Callable[[str], bool]) -> dict[str, StateReader]:
        """Return a direct call for each machine that has something to read, and choose the connection for it.

        A machine on which a task may still be running is omitted.
        """
        requests: defaultdict[str, list[Request]] = defaultdict(list)
        changed = [name for name, own in self._own.items() if own]
        scopes = {key.scope for key in (*self._ran, *self.intact)}.union(changed, self._unreported)
        for group in in_groups(scopes):
            view = prefetched(self._ledger, Selection(scopes=group, entries=Entries.NAMED))
            entries = [entry for scope in group for entry in view.named_entries(scope).values()]
            view = with_blobs(view, digests_of_directories(entries))
            for entry in entries:
                self._count_unreported_as_run(entry)
                if request := self._request_for(view, entry):
                    requests[request.claim.machine].append(request)
        command_paths = {machine: list(dict.fromkeys(paths)) for machine, paths in self._command_paths.items()}
        for machine, paths in command_paths.items():
            self._choose_contact(machine, machine, paths[0].host)
        scanners = self._scanners(requests)
        candidates = sorted({*requests, *command_paths, *scanners})
        machines = [name for name in candidates if may_read(name) and name not in self._busy]
        # If nothing was changed, a repeated call would only find what its task has just found.
        readers = apply_readers(self._ledger, {name: requests[name] for name in machines}, probes=self._has_acted)
        return {
            name: replace(reader, command_paths=command_paths.get(name, ()), scanner=scanners.get(name))
            for name, reader in readers.items()
        }

    def _scanners(self, requests: Mapping[str, Sequence[Request]]) -> dict[str, Scanner]:
        """Return the scans of the watched directories, for the machines that have `requests` or that a step reached.

        This also adds the files of managed authorized keys to `baselines`, and chooses a connection for each machine.
        """
        for machine, own in requests.items():
            keys = (each.entry for each in own if each.entry.key.kind == "authorized_key" and not each.entry.is_hidden)
            self.baselines.key_files[machine].update(entry.key.id.file for entry in keys)
        routes = defaultdict(list, {name: [each.claim.route for each in own] for name, own in requests.items()})
        for machine, used in self._routes.items():
            routes[machine] += used.values()
            last_host, _ = next(reversed(used))
            self._choose_contact(machine, machine, last_host)
        is_watched = self._watches_controller(requests.get(CONTROLLER, ()))
        return self.baselines.last_scanners(routes, passing=() if is_watched else [CONTROLLER])

    def _watches_controller(self, requests: Iterable[Request]) -> bool:
        """Whether the controller gets a baseline. Most playbooks use it only to reach other things, such as an API."""
        watched = self._project.settings.watched_directories
        contacts = (contact for (scope, _), contact in self._contacts.items() if scope == CONTROLLER)
        # The user has chosen the watched directories, and a play runs on the controller without `delegate_to`.
        if watched != WATCHED_BY_DEFAULT and any(contact.target == contact.host for contact in contacts):
            return True
        if self.baselines.key_files.get(CONTROLLER):
            return True
        directories = tuple(f"{path.rstrip('/')}/" for path in watched)
        return any(f"{request.entry.key.id.file}/".startswith(directories) for request in requests)

    def _choose_contact(self, machine: str, scope: str, host: str) -> None:
        """Read `machine` through the connection with which `host` has worked on `scope`, unless it has one already."""
        if contact := self._contacts.get((scope, host)):
            # Each item of a loop may have its own delegate. Only the controller is also reached under other names.
            is_local = machine == CONTROLLER and contact.target == contact.host
            self._chosen_contacts.setdefault(machine, contact if is_local else contact._replace(target=machine))

    def _count_unreported_as_run(self, entry: LedgerEntry) -> None:
        """Have `entry` read if one of its tasks has run, but has not said what it changed."""
        unreported = self._unreported.get(entry.key.scope)
        if not unreported:
            return
        for claim in entry.claims:
            if _task_of(claim) in unreported and not claim.implied:
                self._ran[entry.key].setdefault(claim.claimant, "")

    def _request_for(self, view: Ledger, entry: LedgerEntry) -> Request | None:
        """Return what to ask the host about `entry`, or None if its reading stays as it is.

        This also chooses the connection to its machine, and notes in `_tasks` what its tasks manage in its tree.
        """
        key = entry.key
        own = self._own[key.scope]
        if not (key in self._ran or entry.reading) or not entry.is_readable:
            return None
        ran = self._claims_that_ran(entry)
        claim = deciding_claim(entry, None)  # the claim whose call and route are used to read the resource
        if claim is None:
            return None
        if not (ran or key in self.intact):  # read it only if another task changed its file, or one in its tree
            is_affected = own and (own.may_concern(key.id.file) or self._has_changed_file_in(view, entry))
            if not is_affected:
                return None
        if entry.override and not entry.reading and len(ran) < _count_of_tasks(entry):
            # pyplay 0.7 had no readings, and noted the harmless differences of all tasks in `override`. A reading after
            # only some of the tasks would replace that, and the differences of the skipped tasks would become drift.
            return None
        if ran and claim not in ran:
            claim = ran[-1]
        self._choose_contact(claim.machine, key.scope, claim.host)
        tasks = self._tasks[key] = self._tree_tasks(view, entry, ran)
        needs_content = self._has_acted and self._secrets.are_in_use and key.id.file in own.contents
        return Request(entry, claim, tasks.listings, below=bool(tasks.below), content=needs_content)

    def _has_changed_file_in(self, view: Ledger, entry: LedgerEntry) -> bool:
        """Whether the run may have changed a file in the manifest of `entry`."""
        if not Reading.of(entry).manifest:
            return False
        if any(key.scope == entry.key.scope for key in self._written_trees):  # only the host knows their files
            return True
        manifest = manifest_of(entry, view.content) or {}
        return any(map(self._own[entry.key.scope].may_concern, manifest))

    def _claims_that_ran(self, entry: LedgerEntry) -> list[Claim]:
        claimants = self._ran.get(entry.key, ())
        return [claim for claim in entry.claims if claim.claimant in claimants and not claim.implied]

    def _tree_tasks(self, view: Ledger, entry: LedgerEntry, ran: Sequence[Claim]) -> TreeTasks:
        """Return what the tasks that `ran` manage below the directory of `entry`.

        An `unarchive` manages the files in its listing, a packed list of their names. A `file` task with `recurse`
        manages some attributes, such as the owner, of everything below.
        """
        is_tree = kind_of(entry.key.kind).is_tree
        if not ran or not (is_tree or (entry.attributes or {}).get("type") == "directory"):
            return TreeTasks()
        listing_of = self._ran[entry.key]
        writers = [claim for claim in ran if managed_in_tree(claim) and (is_tree or listing_of[claim.claimant])]
        listings = {listing_of[claim.claimant] for claim in writers} - {""}
        below = (recursive_aspects(claim, view.arguments(claim.arguments) or {}) for claim in ran)
        return TreeTasks(
            listings=tuple(sorted(listings)),
            listed=frozenset[str]().union(*map(managed_in_tree, writers)),
            below=frozenset[str]().union(*below),
            are_all=len(ran) == _count_of_tasks(entry),
        )

    # -- recording -----------------------------------------------------------------------------------------------

    def record(self, succeeded: Collection[str] = ()) -> list[str]:
        """Write what has been read to the ledger. Return the lines that the operator must see.

        `succeeded` are the hosts that have completed all their tasks.
        """
        self._succeeded = set(succeeded)
        notes = defaultdict[str, list[str]](list)
        answers = dict(sorted(self._answers.items()))
        states = [answer for answer in answers.values() if isinstance(answer, MachineState) and not answer.is_replaced]
        for group in in_groups(states):
            try:
                update(self._ledger, partial(self._transaction_for, group))
            except AuthorError as error:  # the run itself is complete
                answers |= dict.fromkeys((state.machine for state in group), DirectCallFailure(str(error)))
        for machine, phrase in self._record_baselines(states):
            notes[f"{phrase}. See the setting watched_directories."].append(machine)
        for machine, answer in answers.items():
            if isinstance(answer, DirectCallFailure):
                note = f"the final state check failed, so this run's changes may be reported as drift: {answer.reason}"
                notes[note].append(machine)
            elif names := self._altered.get(machine):
                notes[f"{_NO_DRIFT}: {join_names(names, _MAX_NAMES)}"].append(machine)
        mask = self._project.secrets.mask
        return [f"On {join_names(names)}, {one_line(mask(note))}\n" for note, names in notes.items()]

    def _record_baselines(self, states: Sequence[MachineState]) -> Iterator[tuple[str, str]]:
        """Update the baselines, and yield each machine with what is wrong with its watched directories."""
        scans = {state.machine: state.scan for state in states if state.scan is not None}
        yield from ((state.machine, phrase) for state in states for phrase in state.unwatched)
        try:
            yield from self.baselines.record(scans)
        except AuthorError as error:  # the run itself is complete
            yield from ((machine, f"the baseline was not updated: {error}") for machine in scans)

    def command_paths_edit(self, succeeded: Collection[str], *, is_partial: bool) -> Edit:
        """Return the edit that records the `creates` and `removes` paths of the commands of the hosts in `succeeded`.

        A path is recorded unless its command would run again. `is_partial` says that the run has omitted tasks, whose
        recorded paths must stay.
        """
        states = {machine: answer for machine, answer in self._answers.items() if isinstance(answer, MachineState)}
        unread = {
            each.host for machine, paths in self._command_paths.items() if machine not in states for each in paths
        }
        done = [each for state in states.values() for each, is_done in state.commands.items() if is_done is not False]
        return replacing_command_paths(set(succeeded) - unread, done, keeps_others=is_partial)

    def _transaction_for(self, answers: Sequence[MachineState]) -> Transaction:
        scopes = {key.scope for answer in answers for key in answer.versions}
        secret_runs = {SECRET_RUNS.key(answer.machine) for answer in answers}
        view = prefetched(self._ledger, Selection(scopes=scopes, entries=Entries.NAMED, documents=secret_runs))
        trees = [key for answer in answers for key in answer.trees]
        view = with_blobs(view, manifest_digests(self._ledger.find(trees).values()))
        transaction = Transaction()
        for answer in answers:
            self._add_readings(view, answer, transaction)
        return transaction

    def _add_readings(self, view: Ledger, answer: MachineState, transaction: Transaction) -> None:
        """Add one machine's new readings to `transaction`, and note in `_altered` what has changed after its task."""
        altered: set[str] = set()
        own = self._own[answer.machine]
        for key in self._written_trees.intersection(answer.trees):
            written = {path for paths in answer.trees[key].listed for path in paths}
            own.add_written_tree(written)
            if key.kind != "checkout":  # git keeps local edits
                self.baselines.unpacked[answer.machine] |= written
        for scope in {key.scope for key in answer.versions}:
            entries = view.named_entries(scope)
            for entry in (entry for key, entry in entries.items() if key in answer.versions):
                read = self._with_reading(view, entry, answer, transaction, altered)
                if read != entry:
                    transaction.put.append(read)
            if scope == answer.machine and self._ran:
                transaction.put += self._secrets.with_checked(view, scope, entries.values(), self._has_checked)
        self._altered[answer.machine] = sorted(altered)

    def _has_checked(self, key: Key, claim: Claim) -> bool:
        return claim.claimant in self._ran.get(key, ())

    def _with_reading(
        self, view: Ledger, entry: LedgerEntry, answer: MachineState, transaction: Transaction, altered: set[str]
    ) -> LedgerEntry:
        """Return `entry` with its new reading, which says what a later drift check must expect.

        A reading has the attributes that were found, and for a tree its manifest. A new manifest is added to
        `transaction`, and the names of what has changed after its task to `altered`.
        """
        key = entry.key
        ran = self._claims_that_ran(entry)
        own = self._own[key.scope]
        was_read = key in answer.observed
        has_read_failed = key in answer.unprobed
        if not was_read and not has_read_failed:  # no read was tried, since the run has changed nothing
            return replace(entry, reading=AS_RECORDED, override="") if ran else entry
        old = Reading.of(entry)
        expected = expected_state(entry)
        # If no task of the entry has run, it may still have been read before the apply. This stack's claims then count.
        claims = ran or [claim for claim in entry.claims if claim.stack == self._stack and key in self.intact]
        has_failed = any(claim.host not in self._succeeded for claim in claims)
        intact = Intact() if has_failed else self.intact.get(key, Intact())
        state = expected
        if was_read:
            state = new_state(entry, own_attributes(answer.observed[key]), ran, own, intact)
        if has_failed and ran:
            state = state_after_failure(entry, state, self._before_failure.get(key, {}))
        # `is_unmet`: the task would change the resource even now, or that is unknown. A drift check must then not
        # conclude anything from a change that the task's call predicts.
        is_unmet = key in answer.unmet or has_read_failed
        if not ran or has_failed:
            is_unmet = old.is_unmet
        elif not self._has_acted and len(ran) < _count_of_tasks(entry):  # only some of its tasks were checked
            is_unmet |= old.is_unmet
        reading = Reading.between(entry.attributes, state)._replace(is_unmet=is_unmet)
        if claims and state != expected and drifted_attributes(entry, state):
            altered.add(_name_of(entry))
        if tree := answer.trees.get(key):
            earlier = manifest_of(entry, view.content)
            tasks = self._tasks[key]
            is_altered, paths = altered_files(earlier, tree, tasks, own, intact)  # `paths` are those to report
            if has_failed and not all(own.has_reported(path, tree.states.get(path)) for path in paths):
                # A failed run has changed files that no task accounts for, so they must not become the expected state.
                return replace(entry, reading="")  # drift then compares the files with what the task declares
            altered.update(_names_of_files(entry, paths))
            if not tasks.listings:  # no task has rewritten the files, so an earlier alteration is still there
                is_altered |= old.is_altered
            manifest = new_manifest(earlier or {}, tree, tasks, own, intact)
            digest = old.manifest if manifest == earlier else store_manifest(view.codec, manifest, transaction)
            if tasks.are_all and not (tasks.listed or tasks.below):  # no task manages the files any more
                digest = ""
            reading = reading._replace(manifest=digest, is_altered=is_altered)
        elif has_read_failed:
            reading = reading._replace(manifest=old.manifest, is_altered=old.is_altered)
        # What the tasks' calls would still change right after a successful apply is not drift later.
        override = entry.override
        if ran and not has_failed:
            override = Override.text(self._ledger.codec, answer.differences.get(key, ()))
        secret = entry.secret
        if self._has_acted and (key in self._ran or key in self.intact):
            secret = self._secrets.markers_of(entry, answer.observed.get(key), own)
        return replace(entry, reading=reading.text, override=override, secret=secret)


def _former_values(resource: Resource) -> Attributes:
    after = resource.after or {}
    return {name: value for name, value in (resource.before or {}).items() if after.get(name, value) != value}


def _count_of_tasks(entry: LedgerEntry) -> int:
    return sum(not claim.implied for claim in entry.claims)


def _task_of(claim: Claim) -> tuple[str, ...]:
    return claim.claimant[:-1]  # without the loop item


def _names_of_files(tree: LedgerEntry, paths: Collection[str]) -> Collection[str]:
    """Return how to report the files `paths` of `tree`. If their names may be secret, only the tree is named."""
    is_secret = tree.is_hidden or any(claim.secret for claim in tree.claims)
    return [_name_of(tree)] if paths and is_secret else paths


def _name_of(entry: LedgerEntry) -> str:
    """Return the path of a file or of the file around a line, and otherwise the kind and the name."""
    is_in_file = entry.key.kind == "path" or kind_of(entry.key.kind).is_part
    if is_in_file and not entry.is_hidden and entry.key.identity.startswith("/"):
        return entry.key.id.file
    return resource_name(entry.key.kind, entry.label)
