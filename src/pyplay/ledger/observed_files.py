"""Record the files that changed on a machine while a command or a third-party module ran.

Such an *observed* file is not a resource that pyplay manages. It has no ledger entry, so no prune or destroy finds it.
The ledger records it in two places:

- The run gets a `ChangeRecord` with an `observation`, from which an undo can restore the file.
- The machine's document says during which task the file last changed, so that `drift` and removals can name that task.
  The document is encrypted.
"""

from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from functools import partial

from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.observed import OBSERVED, Observed, ObservedFile
from pyplay.ledger.model import ACTION, SECRET_TEXT, ChangeRecord, Claim, Document, LedgerEntry, Transaction
from pyplay.ledger.prefetch import in_groups, with_documents
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.store.sql import Ledger


def record_of_observation(report: Report, run: str, undo_data: str) -> ChangeRecord:
    """Return the change record for the `report` of an observed file. `undo_data` is a digest."""
    resource = report.resource
    entry = LedgerEntry(
        key=report.key, attributes=resource.after, claims=(report.claim,), secret=resource.secret, run=run
    )
    return ChangeRecord(
        change=resource.change, entry=entry, before=resource.before, kept=undo_data, observation=report.observation
    )


class ObservedFiles:
    """An editable copy of what is `Observed` on `machine`. The dicts keep the order, and hold each path once."""

    def __init__(self, ledger: Ledger, machine: str) -> None:
        self._stored = OBSERVED.stored(ledger, machine)
        observed = self._stored.value
        self.files = {file.path: file for file in observed.files}
        self.secret_paths: dict[str, None] = dict.fromkeys(observed.secret)
        self.created: dict[str, None] = dict.fromkeys(observed.created)
        self.left_homes = dict(observed.homes)
        self.effects = list(observed.effects)

    def documents(self) -> list[Document]:
        """Return the document to store, if it has changed."""
        observed = Observed(
            files=tuple(self.files.values()),
            secret=tuple(self.secret_paths),
            created=tuple(self.created),
            homes=tuple(self.left_homes.items()),
            effects=tuple(self.effects),
        )
        return [] if observed == self._stored.value else [self._stored.with_value(observed)]

    def drop(self, is_dropped: Callable[[ObservedFile], bool]) -> None:
        """Drop some of the `files`."""
        self.files = {path: file for path, file in self.files.items() if not is_dropped(file)}

    def drop_reverted(self, paths: Iterable[str], claims: Iterable[Claim]) -> None:
        """Drop `paths`, which a removal has changed, and the files of the tasks that it has reverted."""
        reverted_paths = set(paths)
        tasks = {(claim.stack, claim.host, claim.address) for claim in claims}
        self.drop(lambda file: file.path in reverted_paths or (file.stack, file.host, file.address) in tasks)


def record_left_home(ledger: Ledger, machine: str, home: str, user: str) -> None:
    """Record that `home` remains of the removed `user`. Raises LedgerError."""

    def transaction() -> Transaction:
        recorded = ObservedFiles(ledger, machine)
        recorded.left_homes[home] = user
        return Transaction(put=[*recorded.documents()])

    update(ledger, transaction)


def reveals_secret_path(report: Report) -> bool:
    """Whether `report` is of an observed file that may have got a secret. No crash may lose that."""
    return bool(report.observation) and SECRET_TEXT in report.resource.secret


def with_secret_paths(ledger: Ledger, reports: Iterable[Report]) -> list[Document]:
    """Return the documents to store together with `reports`."""
    by_machine: dict[str, ObservedFiles] = {}
    for key in (report.key for report in reports if reveals_secret_path(report)):
        if key.scope not in by_machine:
            by_machine[key.scope] = ObservedFiles(ledger, key.scope)
        by_machine[key.scope].secret_paths[key.identity] = None
    return [document for files in by_machine.values() for document in files.documents()]


class ObservedChanges:
    """What a run adds to the machines' documents. It is written at the end, so that no task pays for their size.

    Attributes:
        created: By machine, the paths that commands and handlers have created.
    """

    def __init__(self) -> None:
        # By machine and path, oldest first. None stands for a path that a task has deleted as its own resource.
        self._files: defaultdict[str, dict[str, ObservedFile | None]] = defaultdict(dict)
        self.created: defaultdict[str, list[str]] = defaultdict(list)

    def add(self, report: Report) -> None:
        """Note what `report` says about the files of commands."""
        (machine, kind, path), claim, resource = report.key, report.claim, report.resource
        if kind == ACTION and resource.writes:  # it `writes` what its option `creates` names
            self.created[machine] += resource.writes
        elif report.observation:
            is_hidden = LedgerEntry(key=report.key, secret=resource.secret).is_hidden
            task = claim.stack, claim.host, claim.address, claim.shown_name
            self._set(machine, path, ObservedFile(path, resource.after is not None, *task, claim.binding, is_hidden))
            if resource.before is None and (claim.handler or traits_of(claim.action).runs_command):
                self.created[machine].append(path)
        elif kind == "path" and resource.changes and resource.after is None:
            self._set(machine, path, None)

    def _set(self, machine: str, path: str, file: ObservedFile | None) -> None:
        self._files[machine].pop(path, None)
        self._files[machine][path] = file

    def write(self, ledger: Ledger) -> None:
        """Write what has been noted since the last call. Raises LedgerError."""
        for machines in in_groups({*self._files, *self.created}):
            update(ledger, partial(self._transaction, ledger, machines))
        self._files.clear()
        self.created.clear()

    def _transaction(self, ledger: Ledger, machines: Sequence[str]) -> Transaction:
        view, transaction = with_documents(ledger, OBSERVED, machines), Transaction()
        for machine in machines:
            recorded, changes = ObservedFiles(view, machine), self._files[machine]
            deleted = tuple(f"{path}/" for path, file in changes.items() if file is None)
            older = {path: file for path, file in recorded.files.items() if path not in changes}
            recorded.files = {path: file for path, file in (older | changes).items() if file is not None}
            recorded.drop(lambda file, deleted=deleted: file.path.startswith(deleted))
            recorded.created |= dict.fromkeys(self.created[machine])
            transaction.put.extend(recorded.documents())
        return transaction
