"""Record the files that changed on a machine while a command or a third-party module ran.

Such an *observed* file is not a resource that pyplay manages. It has no ledger entry, so no prune or destroy finds it.
The ledger records it in two places:

- The run gets a `ChangeRecord` with an `observation`, from which an undo can restore the file.
- The machine's document has the file's latest known state, which `drift` compares. The document is encrypted.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import OBSERVED, update
from pyplay.ledger.model import ACTION, SECRET_TEXT, ChangeRecord, Claim, Document, LedgerEntry, Transaction

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from pyplay.ledger.claims import Report
    from pyplay.ledger.resources.model import Attributes
    from pyplay.ledger.store.sql import Ledger

_MAX_FILES = 5000  # for one machine; the oldest are dropped


class ObservedFile(NamedTuple):
    """The file `path`, and the task during which it last changed. `state` is None if the file was deleted.

    `route` is `Claim.route` as JSON. If `is_hidden`, the path contains a secret.
    """

    path: str
    state: Attributes | None
    stack: str
    host: str
    address: str
    task: str
    route: str
    binding: str
    is_hidden: bool

    def difference(self, found: Attributes | None) -> str:
        """Return what has happened to the file if it now has the attributes `found`, or ""."""
        if self.state is None:
            return "" if found is None else "created again"
        if found is None:
            return "deleted"
        names = [name for name, value in self.state.items() if found.get(name, value) != value]
        return f"{', '.join(names)} changed" if names else ""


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
    """The document of one machine. One that was encrypted with another key counts as empty.

    Attributes:
        files: The files that `drift` compares, by path, oldest first.
        secret_paths: The files that ever changed during a task with a secret or `no_log`.
        created: The paths that commands and handlers have created.
        left_homes: The homes that remain of removed users, each with its user's name.
    """

    def __init__(self, ledger: Ledger, machine: str, document: Document | None = None) -> None:
        self._codec = ledger.codec
        self._document = document or ledger.document(OBSERVED, machine)
        body = self._document.body and self._codec.decrypt(self._document.body)
        stored: Any = body if is_map(body) else {"files": [], "secret": []}
        self.files = {row[0]: ObservedFile(*row) for row in stored["files"]}
        self.secret_paths: dict[str, None] = dict.fromkeys(stored["secret"])
        # Ledger 9 does not tell created files from changed ones.
        self.created: dict[str, None] = dict.fromkeys(stored.get("created", self.files))
        self.left_homes: dict[str, str] = dict(stored.get("homes", ()))
        self._stored = dumps(self._body())

    def _body(self) -> dict[str, Any]:
        lists = {
            "files": self.files.values(),
            "secret": self.secret_paths,
            "created": self.created,
            "homes": self.left_homes.items(),
        }
        return {name: [*items][-_MAX_FILES:] for name, items in lists.items()}

    def documents(self) -> list[Document]:
        """Return the document to store, if it has changed."""
        body = self._body()
        return [] if dumps(body) == self._stored else [replace(self._document, body=self._codec.encrypt(body))]

    def add(self, report: Report) -> None:
        """Add the `report` of an observed file."""
        claim, path = report.claim, report.key.identity
        self.files.pop(path, None)
        self.files[path] = ObservedFile(
            path=path,
            state=report.resource.after,
            stack=claim.stack,
            host=claim.host,
            address=claim.address,
            task=claim.shown_name,
            route=dumps(claim.route),
            binding=claim.binding,
            is_hidden=LedgerEntry(key=report.key, secret=report.resource.secret).is_hidden,
        )
        if report.resource.before is None and (claim.handler or traits_of(claim.action).runs_command):
            self.created[path] = None
        if SECRET_TEXT in report.resource.secret:
            self.secret_paths[path] = None

    def follow(self, report: Report) -> None:
        """Update the files that the task of `report` has changed as its own resources, so that they get no note."""
        resource = report.resource
        path = resource.writes[0] if resource.edit and resource.writes else report.key.identity
        if resource.removes_directory:
            self.drop(lambda file: file.path.startswith(path + "/"))
        if (file := self.files.get(path)) is None:
            return
        state, before, after = file.state, resource.before, resource.after
        if resource.edit and state is not None:
            if state.get("content") == resource.edit[0]:
                self.files[path] = file._replace(state={**state, "content": resource.edit[-1]})
        elif state and before and after and state.get("type") == after.get("type"):
            altered = {name: value for name, value in after.items() if before.get(name) != value}
            self.files[path] = file._replace(state={**state, **altered})
        else:
            del self.files[path]

    def drop(self, is_dropped: Callable[[ObservedFile], bool]) -> None:
        """Stop comparing some files."""
        self.files = {path: file for path, file in self.files.items() if not is_dropped(file)}

    def drop_reverted(self, paths: Iterable[str], claims: Iterable[Claim]) -> None:
        """Stop comparing `paths`, which a removal has changed, and the files of the tasks that it has reverted."""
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


def changes_file(report: Report) -> bool:
    """Whether `report` is about a change of a file on its machine, or of a part of one."""
    resource = report.resource
    if report.key.kind == ACTION:  # it `writes` what its option `creates` names
        return bool(resource.writes)
    is_file = report.key.kind == "path" or bool(resource.edit and resource.writes)
    return resource.changes and is_file and not resource.endpoint


def following(ledger: Ledger, reports: Iterable[Report]) -> list[Document]:
    """Return the documents to store after `reports`."""
    by_machine: dict[str, ObservedFiles] = {}
    for report in filter(changes_file, reports):
        machine = report.key.scope
        if machine not in by_machine:
            by_machine[machine] = ObservedFiles(ledger, machine)
        if report.key.kind == ACTION:
            by_machine[machine].created |= dict.fromkeys(report.resource.writes)
        elif report.observation:
            by_machine[machine].add(report)
        else:
            by_machine[machine].follow(report)
    return [document for files in by_machine.values() for document in files.documents()]
