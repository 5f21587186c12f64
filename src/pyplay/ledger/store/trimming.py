"""Drop the change records of old runs, and delete the blobs that nothing refers to any more.

A *reference* is any digest that occurs in a row, in an encrypted value of a row, or in a blob that has a reference. So
a new field needs no change here. Deleting excludes other writers, who store a blob in one transaction with its row.
"""

# ruff: noqa: S608  # only constants are formatted into statements
from __future__ import annotations

import re
from typing import TYPE_CHECKING

from pyplay.ledger.codec import dumps
from pyplay.ledger.documents import INTENT, MOVES
from pyplay.ledger.drift import text_blob
from pyplay.ledger.locks import is_dead, is_this_process
from pyplay.ledger.model import Transaction, Unreadable
from pyplay.ledger.moves import Move, apply_moves
from pyplay.ledger.runs import RunRecord, amended, read_runs

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from pyplay.ledger.store.sql import Ledger

_NAME_LENGTH, _SHA1_LENGTH = 32, 40
_HEX = re.compile(r"[0-9a-f]{32,}")
_MAY_BE_ENCRYPTED = re.compile(r'"([A-Za-z0-9+/]{64,}+={0,2})"')  # a shorter one has no room for a digest
_GROUPS = {"entries": "scope", "documents": "kind", "changes": "run"}  # rows are read by these, to limit memory use


def trim(ledger: Ledger, stack: str, keep: int) -> None:
    """Keep the change records of only the newest `keep` runs of `stack` that have any, or of all if it is 0.

    While another command holds locks for the stack, nothing is trimmed: an undo may be about to restore old references.
    Raises LedgerError.
    """
    if keep <= 0 or not (expected := _runs_to_trim(ledger, stack, keep)):
        return
    search, serial = _Search(ledger), ledger.serial()
    unused = search.unused_blobs({run.name for run in expected})  # the slow part, for which no writer has to wait

    def work() -> None:
        if not (runs := _runs_to_trim(ledger, stack, keep)):
            return
        is_current = ledger.serial() == serial and runs == expected
        blobs = unused if is_current else search.unused_blobs({run.name for run in runs})
        rows = [(ledger.workspace, run.name) for run in runs]
        ledger.database.execute_many("DELETE FROM pyplay_changes WHERE workspace = ? AND run = ?", rows)
        marked = (amended(ledger, run.name, trimmed=True) for run in runs)
        ledger.execute(Transaction(put=[*marked], removed_blobs=blobs))

    ledger.database.write(work)


def _runs_to_trim(ledger: Ledger, stack: str, keep: int) -> list[RunRecord]:
    with_changes = _distinct(ledger, "changes", "run")
    if len(with_changes) <= keep or _is_in_use(ledger, stack):
        return []
    renamings = ledger.documents(MOVES)

    def stack_of(run: RunRecord) -> str:
        moves = (Move(*move) for later in renamings if later.name > run.name for move in later.body)
        return apply_moves(run.stack, "stack", moves)

    own = [run for run in read_runs(ledger) if run.name in with_changes and stack_of(run) == stack]
    # Runs that have only actions are counted apart, or a nightly command would displace all that can be undone.
    changing = [run for run in own if run.may_have_changed]
    return changing[:-keep] + [run for run in own if not run.may_have_changed][:-keep]


def _is_in_use(ledger: Ledger, stack: str) -> bool:
    holders = {holder for holder in ledger.locks().values() if holder.operation.endswith(f" {stack}")}
    return not all(is_this_process(holder) or is_dead(holder) for holder in holders)


def _distinct(ledger: Ledger, table: str, column: str) -> set[str]:
    statement = f"SELECT DISTINCT {column} FROM pyplay_{table} WHERE workspace = ?"
    return {value for (value,) in ledger.database.query(statement, ledger.workspace)}


class _Search:
    """Finds the unused blobs of `ledger`. Blobs never change, so a second search reads only the new ones."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._references: dict[str, set[str]] = {}  # by blob
        self._arguments: set[str] = set()  # the blobs with the arguments of a call
        self._foreign: set[str] = set()  # the other blobs, if they are encrypted with another key

    def unused_blobs(self, without_runs: Collection[str]) -> list[str]:
        """Return the blobs that have no reference, other than from the change records of `without_runs`."""
        stored = _distinct(self._ledger, "blobs", "digest")
        for name in stored - self._references.keys():
            self._read(name)
        pending: set[str] = set()
        # A blob of another key may refer to others of that key and to arguments. A page of intents may refer to any.
        if self._foreign:
            if self._ledger.documents(INTENT):
                return []
            pending = self._foreign | self._arguments
        for body in self._bodies(without_runs):
            pending |= stored & self._names_in(body)
        while pending:
            stored.discard(name := pending.pop())
            pending |= stored.intersection(self._references.get(name, ()))
        return sorted(stored)

    def _bodies(self, without_runs: Collection[str]) -> Iterator[str]:
        ledger = self._ledger
        for table, column in _GROUPS.items():
            statement = f"SELECT body FROM pyplay_{table} WHERE workspace = ? AND {column} = ?"
            for value in _distinct(ledger, table, column).difference(without_runs if table == "changes" else ()):
                yield from (body for (body,) in ledger.database.query(statement, ledger.workspace, value))

    def _read(self, name: str) -> None:
        codec, blob = self._ledger.codec, self._ledger.blob(name)
        if blob is None:  # deleted since it was listed, so the search will be repeated
            return
        if codec.can_decrypt(blob):
            blob += b"\n" + (codec.read_content(blob) or b"")
        else:
            (self._arguments if blob.startswith(b"[{") and blob.isascii() else self._foreign).add(name)
        self._references[name] = self._names_in(blob.decode("latin-1"))

    def _names_in(self, text: str) -> set[str]:
        """Return all names of blobs that `text` may stand for."""
        codec, names = self._ledger.codec, set[str]()
        for digits in set(_HEX.findall(text)):
            names.update((digits[:_NAME_LENGTH], digits[-_NAME_LENGTH:]))  # a prefix or suffix may look like hex, too
            if len(digits) == _SHA1_LENGTH:
                names.add(text_blob(codec, digits))
        for sealed in (each for each in _MAY_BE_ENCRYPTED.findall(text) if len(each) % 4 == 0):
            if not isinstance(value := codec.decrypt(sealed), Unreadable):
                names |= self._names_in(dumps(value))
        return names
