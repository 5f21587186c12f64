"""One encrypted document per machine, with the files that changed while commands ran. See `ledger.observed_files`."""

from __future__ import annotations

from typing import Any, NamedTuple, override

from pyplay.base.source.shapes import is_map
from pyplay.ledger.kinds.base import DocumentKind, Stored
from pyplay.ledger.kinds.renaming import Naming, Renaming
from pyplay.ledger.model import Document
from pyplay.ledger.moves import apply_moves
lazy from pyplay.ledger.store.sql import Ledger


class ObservedFile(NamedTuple):
    """The file `path`, and the task during which it last changed. If `is_hidden`, the path contains a secret."""

    path: str
    exists: bool
    stack: str
    host: str
    address: str
    task: str
    binding: str
    is_hidden: bool


class Observed(NamedTuple):
    """What was observed on one machine, oldest first. It is empty if it was encrypted with another key.

    Attributes:
        files: The observed files.
        secret: The paths that ever changed during a task with a secret or `no_log`.
        created: The paths that commands and handlers have created.
        homes: The homes that remain of removed users, each with its user's name.
    """

    files: tuple[ObservedFile, ...] = ()
    secret: tuple[str, ...] = ()
    created: tuple[str, ...] = ()
    homes: tuple[tuple[str, str], ...] = ()


_MAX_FILES = 5000  # for one machine; the oldest are dropped


class _ObservedKind(DocumentKind[Observed]):
    @override
    def decode(self, body: Any, name: str, ledger: Ledger) -> Observed:
        lists = body and ledger.codec.decrypt(body)
        if not is_map(lists):
            return Observed()
        files = tuple(map(_observed_file, lists["files"]))
        created = lists.get("created", [file.path for file in files])  # ledger 9 does not tell them from changed ones
        homes = tuple((home, user) for home, user in lists.get("homes", ()))
        return Observed(files, tuple(lists["secret"]), tuple(created), homes)

    @override
    def encode(self, value: Observed, ledger: Ledger) -> object:
        return ledger.codec.encrypt({name: items[-_MAX_FILES:] for name, items in value._asdict().items()})

    @override
    def renamed(self, stored: Stored[Observed], renaming: Renaming) -> Document:
        kept = (file for file in stored.value.files if renaming.keeps(file.stack, file.host))
        return stored.changed_to(stored.value._replace(files=tuple(_renamed_file(file, renaming) for file in kept)))


def _observed_file(row: Any) -> ObservedFile:
    if len(row) > len(ObservedFile._fields):  # ledger 9 has the file's attributes, and a route
        path, attributes, *task, _route, binding, is_hidden = row
        row = path, attributes is not None, *task, binding, is_hidden
    return ObservedFile(*row)


def _renamed_file(file: ObservedFile, renaming: Renaming) -> ObservedFile:
    address = apply_moves(file.address, "address", renaming.moves)
    return file._replace(stack=renaming.stack(file.stack), host=renaming.host(file.host), address=address)


OBSERVED = _ObservedKind("observed", Naming.HOST)
