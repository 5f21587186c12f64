"""Record in the ledger what a run's tasks report about their resources.

`claims.apply_report` updates the entry of the reported resource. This module adds what goes with that:

- the change record and the undo data, from which `pyplay undo` and removals work;
- the effects on other entries: a new line changes its file's digest, and a removed directory takes its files along;
- taints, and a note of which users other than root have reported the resource.

The controller writes many reports at once. It needs no lock for that, because the write is retried after a conflict.
"""

import time
from collections import defaultdict
from collections.abc import Mapping, Sequence
from pathlib import PurePosixPath

from pyplay.base.dataclass import replace
from pyplay.ledger.claims import (
    MANY_CLAIMS,
    ClaimIndex,
    Report,
    apply_report,
    displaced_by,
    only_claimant,
    own_attributes,
    record_of_claims,
    undo_data_without_drift,
)
from pyplay.ledger.codec import RowCodec, dumps
from pyplay.ledger.documents import update
from pyplay.ledger.fired_triggers import FiredTriggers
from pyplay.ledger.kinds.machine import MACHINE
from pyplay.ledger.kinds.observed import OBSERVED
from pyplay.ledger.machine_records import admitted
from pyplay.ledger.model import ACTION, IDENTITY, SELECTOR, ChangeRecord, Key, LedgerEntry, Ownership, Transaction
from pyplay.ledger.observed_files import record_of_observation, reveals_secret_path, with_secret_paths
from pyplay.ledger.prefetch import prefetched
from pyplay.ledger.resources.kept import (
    has_lost_original,
    merge_undo_data,
    parse_undo_data,
    with_references,
    without_keys,
    without_secrets,
)
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.resources.model import Change, Resource
from pyplay.ledger.resources.path_index import PathIndex
from pyplay.ledger.resources.undo_data import UndoData
from pyplay.ledger.selection import Entries, Selection
lazy from pyplay.ledger.store.sql import Ledger


class EditChain:
    """The edits of one file in one run. Each leads from one digest of the file to the next.

    Hosts that share a delegate report their edits in any order. If B -> C arrives before A -> B, it waits. When A -> B
    arrives, the recorded digest A becomes C.
    """

    def __init__(self) -> None:
        self._waiting: dict[str, str] = {}  # the new digest, by the old one
        self._passed: set[str] = set()
        self._end = ""

    def add(self, old: str, new: str) -> None:
        """Add an edit."""
        self._waiting[old] = new

    def follow(self, digest: str) -> str:
        """Return the digest to which the edits lead from `digest`. Each edit is followed only once."""
        if digest in self._passed:  # the report that gave this digest was late, or is being recorded again
            digest = self._end
        while digest in self._waiting:
            self._passed.add(digest)
            digest = self._waiting.pop(digest)
            self._end = digest
        return digest


def store_undo_data(codec: RowCodec, undo_data: UndoData, secret: Sequence[str], transaction: Transaction) -> str:
    """Add `undo_data` to `transaction`, and return its digest. If it is empty, add nothing and return ""."""
    if not undo_data:
        return ""
    undo_data = with_references(codec, undo_data, transaction)
    in_clear = without_secrets(undo_data, secret)
    digest, blob = codec.content(dumps(undo_data).encode(), dumps(in_clear).encode())
    transaction.blobs[digest] = blob
    return digest


def file_of(report: Report) -> Key | None:
    """If `report` is about a changed part of a file, such as a line, return the file's key. Otherwise None.

    A report about an endpoint affects no other entry, because that entry may be another host's.
    """
    resource = report.resource
    if resource.changes and resource.writes and resource.edit and not resource.endpoint:
        return Key(report.key.scope, "path", resource.writes[0])
    return None


class Writer:
    """Records the reports of one run.

    If `untaints` is true, a taint from an earlier run is cleared when a task finds the resource in its desired state.
    If the run `is_partial`, as under `--tags`, that must be the resource's first task.
    """

    def __init__(self, ledger: Ledger, run: str, *, untaints: bool = False, is_partial: bool = False) -> None:
        self._ledger = ledger
        self._run = run
        self._untaints = untaints
        self._is_partial = is_partial
        self.triggers = FiredTriggers(ledger)
        self._tainters: dict[Key, tuple[str, ...]] = {}  # the task that tainted each resource in this run
        # by scope: the keys with a secret identity, which `Ledger.find` cannot look up
        self._hidden: dict[str, set[Key]] = {}
        self._edits: defaultdict[Key, EditChain] = defaultdict(EditChain)  # by file
        self._created: set[Key] = set()  # the paths that this run has created, and the directories above them
        self._undo_blobs: Mapping[str, bytes] = {}  # those that the current transaction may need
        self._order = 0

    def write(self, reports: Sequence[Report], texts: Mapping[str, bytes] | None = None) -> None:
        """Record `reports`, and the blobs with the `texts` of their files, in one transaction. Raises LedgerError."""
        if reports:
            update(self._ledger, lambda: self.transaction_for(reports, texts))

    def selection_for(self, reports: Sequence[Report]) -> Selection:
        """Return the rows that `transaction_for` reads."""
        machines = {MACHINE.key(report.claim.machine) for report in reports}
        documents = machines | {OBSERVED.key(report.key.scope) for report in reports if reveals_secret_path(report)}
        _, selection = self._needed_entries(reports)
        return selection._replace(documents=documents)

    def transaction_for(
        self, reports: Sequence[Report], texts: Mapping[str, bytes] | None = None, view: Ledger | None = None
    ) -> Transaction:
        """Return the writes that record `reports`. Those of a machine that the ledger does not know are left out.

        `texts` are further blobs. `view` is a `prefetched` ledger with at least the `selection_for` the reports.
        """
        view = view or prefetched(self._ledger, self.selection_for(reports))
        reports = admitted(view, reports)
        stored = self._read(view, reports)
        entries = dict(stored)
        transaction = Transaction(blobs=dict(texts or {}))
        needing_undo_data = (report.key for report in reports if report.resource.changes or report.claim.limited_user)
        self._undo_blobs = view.blobs({stored[key].kept for key in needing_undo_data if key in stored} - {""})
        # A loop that edits one file gives it thousands of claims. To keep each report fast, such an entry has only a
        # summary of its claims in the loop below, and an index has the real ones.
        indexes: dict[Key, ClaimIndex] = {}
        paths = None  # if directories are removed: the entries that may still exist, by their locations
        if any(_removes_directory(report.resource) for report in reports):
            paths = PathIndex((_location(key), key) for key in entries)
        for report in reports:
            key = report.key
            if key.kind == ACTION:
                transaction.changes.append(self._record_of_action(report))
                continue
            if report.observation:
                undo_data = store_undo_data(view.codec, report.resource.undo_data, report.resource.secret, transaction)
                transaction.changes.append(record_of_observation(report, self._run, undo_data))
                continue
            previous = entries.get(key)
            if previous is not None and len(previous.claims) > MANY_CLAIMS:
                indexes[key] = ClaimIndex(previous.claims)
            index = indexes.get(key)
            if previous is not None and index is not None:
                previous = index.condense(previous, report.claim.claimant)
            entries[key] = self._apply_report(previous, report, transaction)
            if _replaces_foreign_resource(report, entries):  # that is an upgrade under another name
                entries[key] = replace(entries[key], ownership=Ownership.ADOPTED)
            if index is not None:
                index.update(entries[key], report.claim.claimant)
            self._update_file_content(entries, report)
            if paths is not None:
                paths.add(_location(key), key)
                if _removes_directory(report.resource):  # whatever was in the directory is gone, too
                    for inner in paths.take(_location(key) + "/"):
                        entries[inner] = replace(entries[inner], attributes=None)
        for key, index in indexes.items():  # the real claims take the place of the summary
            entries[key] = replace(entries[key], claims=index.claims)
        transaction.put.extend(entry for key, entry in entries.items() if entry != stored.get(key))
        transaction.put.extend(with_secret_paths(view, reports))
        return transaction

    def _record_of_action(self, report: Report) -> ChangeRecord:
        """Return the record of an action. Its arguments may be secret, so it keeps only paths that the run has made."""
        needs = tuple(need for need in report.resource.needs if Key(report.key.scope, *need) in self._created)
        attributes = report.resource.after
        entry = LedgerEntry(key=report.key, attributes=attributes, needs=needs, claims=(report.claim,), run=self._run)
        return ChangeRecord(change=Change.NONE, entry=entry)

    def _needed_entries(self, reports: Sequence[Report]) -> tuple[set[Key], Selection]:
        """Return the keys that `reports` name, and the entries to read for them."""
        reports = [report for report in reports if not report.observation]
        keys: set[Key] = set()
        for report in reports:
            keys.update((report.key, *_predecessors(report)))
            if file := file_of(report):
                keys.add(file)
        # `Ledger.find` cannot look up secret identities, so their scopes are read in full. A scope is also read in
        # full the first time, to learn which of its keys are secret.
        scanned = {key.scope for key in keys if key.scope not in self._hidden or key in self._hidden[key.scope]}
        scanned.update(key.scope for key in _secret_keys(reports))
        # The removal of a directory may change any entry of its scope.
        with_removed_directory = {report.key.scope for report in reports if _removes_directory(report.resource)}
        scanned |= with_removed_directory
        if with_removed_directory or any(map(_has_secret_path, reports)):
            return keys, Selection(scanned, Entries.ALL, [key for key in keys if key.scope not in scanned])
        by_name = [key for key in keys if key.scope not in scanned or key.kind == "path"]  # a path may be a member
        return keys, Selection(scanned, Entries.WITHOUT_MEMBERS, by_name)

    def _read(self, view: Ledger, reports: Sequence[Report]) -> dict[Key, LedgerEntry]:
        """Read the entries that `reports` may change. The result may include other entries, too."""
        keys, selection = self._needed_entries(reports)
        stored = view.find(selection.keys)
        needs_all = selection.entries is Entries.ALL
        for scope in selection.scopes:
            entries = view.entries(scope) if needs_all else view.entries_without_members(scope)
            self._hidden[scope] = {key for key, entry in entries.items() if entry.alias}
            stored |= {key: entry for key, entry in entries.items() if needs_all or key in keys}
        for key in _secret_keys([report for report in reports if not report.observation]):
            self._hidden[key.scope].add(key)
        return stored

    def _apply_report(self, previous: LedgerEntry | None, report: Report, transaction: Transaction) -> LedgerEntry:
        """Return the entry after `report`. Add its blobs and change records to `transaction`."""
        resource = report.resource
        self._order = max(self._order + 1, time.time_ns() // 1000)  # the time in microseconds, but never twice the same
        entry = apply_report(previous, report, self._run, self._order)
        self.triggers.note(previous, report)
        if previous is not None and previous.tainted and not report.tainted:
            entry = replace(entry, tainted=self._stays_tainted(entry, report))
        elif report.tainted:
            self._tainters[report.key] = report.claim.claimant
        if report.blob and entry != previous:
            transaction.blobs[report.claim.arguments] = report.blob
        if previous is not None:
            self._record_former_claim(previous, entry, report, transaction)
        if resource.changes:
            entry = self._record_change(previous, entry, report, transaction)
        if resource.change is Change.CREATE and kind_of(entry.key.kind).is_container and not entry.is_hidden:
            path = PurePosixPath(entry.key.identity)
            self._created.update(Key(entry.key.scope, "path", str(each)) for each in (path, *path.parents[:-1]))
        return self.with_note_of_user(report.claim.limited_user, previous, entry, transaction, changes=resource.changes)

    def _record_change(
        self, previous: LedgerEntry | None, entry: LedgerEntry, report: Report, transaction: Transaction
    ) -> LedgerEntry:
        """Add the record of the change in `report` to `transaction`. Return `entry` with its new undo data.

        The record's undo data reverts this one change. The entry's is merged with that of all earlier changes.
        """
        codec = self._ledger.codec
        resource = report.resource
        if resource.undo_data:
            resource = replace(resource, undo_data=with_references(codec, resource.undo_data, transaction))
        older = self._read_undo_data(entry.kept, transaction)
        # Do not overwrite undo data that cannot be decrypted, because its key may be restored later.
        is_unreadable = (entry.kept and not older) or has_lost_original(older)
        newer = resource.undo_data
        if entry.ownership is Ownership.OBSERVED:  # no prune reverts this change, but it may revert a later one
            newer = without_keys(newer, newer.keys() - {"found"})
        elif newer and previous is not None and entry.ownership is Ownership.ADOPTED:
            newer = undo_data_without_drift(previous, resource, older)
        if newer and not is_unreadable:
            merged = merge_undo_data(older, newer)
            entry = replace(entry, kept=store_undo_data(codec, merged, entry.secret, transaction))

        is_first_of_run = previous is None or previous.run != self._run
        users = _note_of_user(report.claim.limited_user, previous, entry, is_first=is_first_of_run)
        record = ChangeRecord(
            change=resource.change,
            entry=only_claimant(entry, report.claim),
            previous=previous and displaced_by(replace(previous, secret=entry.secret), report.claim),
            before=own_attributes(resource.before),
            kept=store_undo_data(codec, resource.undo_data | users, entry.secret, transaction),
        )
        if not is_first_of_run:  # `undo` needs these only from the first change
            record = replace(record, entry=replace(record.entry, original=None), previous=None)
        transaction.changes.append(record)
        return entry

    def _record_former_claim(
        self, previous: LedgerEntry, entry: LedgerEntry, report: Report, transaction: Transaction
    ) -> None:
        """Record what the claim of `report` has replaced, so that an undo can bring that back.

        It is the same task's claim from an earlier run or, if the resource was left, the claims that it had before.
        """
        if report.resource.changes and previous.run != self._run:  # the record of the first change has it
            return
        former = tuple(
            claim
            for claim in only_claimant(previous, report.claim).claims
            if claim.run != self._run and claim not in entry.claims
        )
        # If the task has got a secret since, its old claim is not copied: the copy would not be encrypted.
        has_become_secret = report.claim.secret and not all(claim.secret for claim in former)
        if (former or previous.ended) and not has_become_secret:
            transaction.changes.append(record_of_claims(replace(previous, secret=entry.secret), former, self._run))

    def with_note_of_user(
        self, user: str, previous: LedgerEntry | None, entry: LedgerEntry, transaction: Transaction, *, changes: bool
    ) -> LedgerEntry:
        """Return `entry` with a note in its undo data that `user`, a `Claim.limited_user`, has reported its state.

        Such a user can forge a report, so a removal must not act on the entry with more rights than that user has.
        `changes` is true if the user has reported a change.
        """
        if not user or not (changes or _has_new_attributes(previous, entry)):
            return entry
        older = self._read_undo_data(entry.kept, transaction)
        if (entry.kept and not older) or "lost" in older:  # it cannot be decrypted, and must stay
            return entry
        is_first = entry.ownership is not Ownership.OBSERVED and (
            previous is None or previous.ownership is not entry.ownership
        )
        merged = merge_undo_data(older, _note_of_user(user, previous, entry, is_first=is_first))
        return replace(entry, kept=store_undo_data(self._ledger.codec, merged, entry.secret, transaction))

    def _stays_tainted(self, entry: LedgerEntry, report: Report) -> bool:
        """Whether a tainted entry stays tainted after a successful `report`.

        Another task that merely adjusts the resource, for example its mode, does not repair it.
        """
        if report.resource.change not in (Change.NONE, Change.UPDATE):  # it was made anew, or is gone
            return False
        failed_task = self._tainters.get(report.key)
        if failed_task:  # the taint is from this run
            is_successful_retry = failed_task == report.claim.claimant and report.resource.changes
            return not is_successful_retry
        if not self._untaints:
            return True
        if entry.run == self._run and not report.resource.changes:
            return True  # an earlier task of this run has changed it without ending the taint, and this one did nothing
        if not self._is_partial:
            return False
        # Under `--tags`, the task that made the resource may not run. Only that task, the first, can vouch for it.
        named = [claim for claim in entry.claims if not claim.implied] or entry.claims
        first = min(named, key=lambda claim: claim.order)
        return first.address != report.claim.address

    def _read_undo_data(self, digest: str, transaction: Transaction) -> UndoData:
        """Return the undo data with this `digest`, which may still be unwritten. It is empty if it is unreadable."""
        if digest in transaction.blobs:
            return parse_undo_data(self._ledger.codec.read_content(transaction.blobs[digest]))
        blob = self._undo_blobs.get(digest) or (self._ledger.blob(digest) if digest else None)
        stored = self._ledger.codec.read_content(blob) if blob else None
        return with_references(self._ledger.codec, parse_undo_data(stored), transaction)

    def _update_file_content(self, entries: dict[Key, LedgerEntry], report: Report) -> None:
        """Keep a file's recorded digest up to date when parts of the file, such as lines, are edited."""
        file = file_of(report)
        resource = report.resource
        if file is None and report.key.kind == "path" and resource.changes and report.claim.watched:
            self._edits.pop(report.key, None)  # a task has changed the file as a whole, so the chain starts anew
        if file is not None and resource.edit:
            self._edits[file].add(resource.edit[0], resource.edit[-1])
        entry = entries.get(file or report.key)
        if entry is None or not entry.attributes or entry.key not in self._edits:
            return
        recorded = entry.attributes.get("content")
        if not isinstance(recorded, str):
            return
        content = self._edits[entry.key].follow(recorded)
        if content == recorded:
            return
        secret = set(entry.secret)
        if "content" in resource.secret:
            secret.add("content")
        attributes = {**entry.attributes, "content": content}
        if entry.ownership is Ownership.OBSERVED:
            entry = replace(entry, original=entry.original or entry.attributes)
        entries[entry.key] = replace(entry, attributes=attributes, secret=tuple(sorted(secret)))


def _note_of_user(user: str, previous: LedgerEntry | None, entry: LedgerEntry, *, is_first: bool) -> UndoData:
    """Return the undo data that says how the report of `user`, a `Claim.limited_user`, has shaped `entry`.

    `state.removal.execute.trust` reads these keys, and limits a removal to the rights of the users in them:

    first_user   has reported the state that a removal returns to (`is_first`)
    users        have reported some state of the resource
    owners       have only edited their own file, which they can do anyway; they count only for a setuid program
    """
    if not user:
        return {}
    if is_first:
        return {"users": [user], "first_user": user}
    if entry.ownership is not Ownership.OBSERVED and _is_edit_by_owner(user, previous, entry):
        return {"owners": [user]}
    return {"users": [user]}


def _is_edit_by_owner(user: str, previous: LedgerEntry | None, entry: LedgerEntry) -> bool:
    """Whether `entry` is a file or directory of `user`, which still has the same type, owner and group."""
    if previous is None or entry.key.kind != "path":
        return False
    old = previous.attributes or {}
    new = entry.attributes or {}
    if any(old.get(name) != new.get(name) for name in ("type", "owner", "group")):
        return False
    return new.get("type") in ("file", "directory") and new.get("owner") == user


def _has_new_attributes(previous: LedgerEntry | None, entry: LedgerEntry) -> bool:
    """Whether a report has altered what a removal would restore. A file's digest only lets pyplay recognize it."""
    if previous is None:
        return True
    old = {**(previous.attributes or {}), "content": None}
    new = {**(entry.attributes or {}), "content": None}
    return old != new


def _secret_keys(reports: Sequence[Report]) -> list[Key]:
    return [report.key for report in reports if not {IDENTITY, SELECTOR}.isdisjoint(report.resource.secret)]


def _has_secret_path(report: Report) -> bool:
    """Whether `report` is about a file whose name must not be sent to the database."""
    return IDENTITY in report.resource.secret and (report.key.kind == "path" or file_of(report) is not None)


def _predecessors(report: Report) -> list[Key]:
    """Return the keys of the resources that the resource of `report` has made obsolete, as a renamed package does."""
    identities = str(report.resource.undo_data.get("replaces", "")).splitlines()
    return [Key(report.key.scope, report.key.kind, identity) for identity in identities]


def _replaces_foreign_resource(report: Report, entries: Mapping[Key, LedgerEntry]) -> bool:
    """Whether the resource of `report` has made one obsolete that pyplay did not create."""
    return any(key not in entries or entries[key].ownership is not Ownership.OWNED for key in _predecessors(report))


def _removes_directory(resource: Resource) -> bool:
    return resource.removes_directory and not resource.endpoint


def _location(key: Key) -> str:
    """Return the scope and path of a resource, for a `PathIndex`. An archive or a checkout is inside its directory."""
    kind = kind_of(key.kind)
    if kind.is_tree:
        return f"{key.scope}\0{key.identity if kind.is_container else key.id.file}/"
    return f"{key.scope}\0{key.identity}"
