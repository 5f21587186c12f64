"""Drop the change records of old runs, and delete the blobs that nothing refers to any more.

Each apply that rewrites `app.conf` saves the former content as a blob, so that it can be undone. Without trimming, the
ledger would grow for ever. With the setting `undo_runs = 2`, the third such apply drops the change records of the
first. The content that the first has saved goes too, unless something else needs it, such as the file's entry.

The unused blobs are found as a garbage collector would find them. A blob is in use if its digest occurs in a row, in an
encrypted value of a row, or in another blob that is in use. The search goes through the stored text, and knows no
field names, so a new field needs no change here.

The search is slow, so it runs before the transaction that deletes. If anybody has written in between, it is repeated
within that transaction. That is safe, because each writer stores a blob together with the row that refers to it.
"""

# ruff: noqa: S608  # only constants are formatted into statements

import re
from base64 import b64decode
from collections.abc import Collection, Iterator, Mapping, Sequence

from pyplay.base.dataclass import replace
from pyplay.ledger.codec import is_arguments
from pyplay.ledger.drift import text_blob
from pyplay.ledger.kinds.intent import INTENT
from pyplay.ledger.kinds.moves import MOVES, moves_after
from pyplay.ledger.kinds.run import RunRecord, amended, read_runs
from pyplay.ledger.locks import locks_of_others
from pyplay.ledger.model import Transaction
from pyplay.ledger.moves import Move, apply_moves
from pyplay.ledger.prefetch import in_groups
from pyplay.ledger.revisions import BLOB_PREFIX
from pyplay.ledger.store.database import ROWS, Statement
lazy from pyplay.ledger.store.sql import Ledger

_NAME_LENGTH = 32  # the hex digits of the digest that names a blob
# The name of a file's saved text is derived from the file's digest. One within a longer string needs no text.
_FILE_DIGEST = re.compile(r'"([0-9a-f]{40})"')
_HEX = re.compile(r"[0-9a-f]{32,}")
_MAY_BE_ENCRYPTED = re.compile(r'"([A-Za-z0-9+/]{64,}+={0,2})"')  # base64; a shorter text has no room for a digest
# To limit memory use, each table is read in groups of rows that have the same value in this column.
_GROUPING_COLUMNS = {"entries": "scope", "documents": "kind", "changes": "run"}


def trim(ledger: Ledger, stack: str, keep: int) -> None:
    """Drop the change records of all but the newest `keep` runs of `stack`. If `keep` is 0, drop nothing.

    While another process holds locks for the stack, nothing is trimmed: an undo may be about to restore an old entry,
    and with it the references to old blobs. Raises LedgerError.
    """
    if keep <= 0:
        return
    searched_runs = _runs_to_trim(ledger, stack, keep)
    if not searched_runs:
        return
    search = _BlobSearch(ledger)
    searched_serial = ledger.serial()
    unused_at_first = search.unused_blobs({run.name for run in searched_runs})

    def delete() -> None:
        runs = _runs_to_trim(ledger, stack, keep)
        if not runs:
            return
        if ledger.serial() == searched_serial and runs == searched_runs:
            unused = unused_at_first
        else:  # another process has come in between
            unused = search.unused_blobs({run.name for run in runs})
        _drop_records(ledger, [run.name for run in runs], unused)

    def delete_exclusively() -> None:  # if it is repeated after its commit, it finds nothing to trim
        with ledger.database.transaction(ledger.workspace):
            delete()

    ledger.database.repeating(delete_exclusively)


def purge_runs(ledger: Ledger, runs: Collection[str], removals: Transaction) -> bool:
    """Write `removals`, drop the change records of `runs`, and delete all unused blobs, in one transaction.

    Return whether blobs may have stayed because some are encrypted with another key. Raises LedgerError.
    """
    search = _BlobSearch(ledger)
    with ledger.database.transaction(ledger.workspace, durable=True):
        marked = [amended(ledger, name, purged=True) for name in runs]
        ledger.write_within(replace(removals, put=[*removals.put, *marked]))
        _drop_records(ledger, runs_with_records(ledger).intersection(runs), search.unused_blobs(runs))
    return bool(search.unreadable_blobs)


def _drop_records(ledger: Ledger, runs: Collection[str], unused_blobs: list[str]) -> None:
    rows = [(ledger.workspace, name) for name in runs]
    ledger.database.run([Statement(f"DELETE FROM pyplay_changes WHERE (workspace, run) IN {ROWS}", rows=rows)])
    marked = [amended(ledger, name, trimmed=True) for name in runs]
    ledger.write_within(Transaction(put=[*marked], removed_blobs=unused_blobs))


def runs_with_records(ledger: Ledger) -> set[str]:
    """Return the names of the runs that have change records."""
    return _distinct_values(ledger, "changes", "run")


def _runs_to_trim(ledger: Ledger, stack: str, keep: int) -> list[RunRecord]:
    """Return the runs of `stack` that still have change records, except the newest `keep`."""
    with_records = runs_with_records(ledger)
    if len(with_records) <= keep or _is_locked_by_others(ledger, stack):
        return []
    renamings = MOVES.read_all(ledger)
    runs = [run for run in read_runs(ledger) if run.name in with_records and present_stack(run, renamings) == stack]
    # Runs that have only actions are counted apart, or a nightly command would displace all that can be undone.
    with_changes = [run for run in runs if run.may_have_changed]
    with_only_actions = [run for run in runs if not run.may_have_changed]
    return with_changes[:-keep] + with_only_actions[:-keep]


def present_stack(run: RunRecord, renamings: Mapping[str, Sequence[Move]]) -> str:
    """Return the name that the stack of `run` has now."""
    return apply_moves(run.stack, "stack", moves_after(renamings, run.name))


def _is_locked_by_others(ledger: Ledger, stack: str) -> bool:
    """Whether another process, which may still be running, holds a lock for `stack`."""
    return any(holder.stack == stack for holder in locks_of_others(ledger).values())


def _distinct_values(ledger: Ledger, table: str, column: str) -> set[str]:
    statement = f"SELECT DISTINCT {column} FROM pyplay_{table} WHERE workspace = ?"
    return {value for (value,) in ledger.database.query(statement, ledger.workspace)}


class _BlobSearch:
    """Finds the unused blobs of `ledger`. Blobs never change, so a second search reads only the new ones.

    A blob is known by its name, which is its digest.
    """

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        self._references: dict[str, set[str]] = {}  # for each blob that has been read, the names that occur in it
        self._argument_blobs: set[str] = set()  # those with the arguments of a module call
        self.unreadable_blobs: set[str] = set()  # those that are encrypted with another key

    def unused_blobs(self, dropped_runs: Collection[str]) -> list[str]:
        """Return the blobs that nothing will refer to once the change records of `dropped_runs` are gone."""
        unused = _distinct_values(self._ledger, "blobs", "digest")  # those that are in use are taken out below
        unused = {name for name in unused if not name.startswith(BLOB_PREFIX)}  # revisions expire by themselves
        for names in in_groups(unused - self._references.keys()):
            # One that has been deleted since it was listed is missing, so the search will be repeated.
            for name, blob in self._ledger.blobs(names).items():
                self._read_blob(name, blob)

        in_use: set[str] = set()  # the blobs that are found to be in use, and whose own references are still to follow
        if self.unreadable_blobs:
            # Their references are unknown. If one is a page of intents (see `intents`), it may refer to any blob.
            if INTENT.names(self._ledger):
                return []
            # Otherwise they can refer only to one another and to arguments.
            in_use = self.unreadable_blobs | self._argument_blobs
        for text in self._texts_of_rows(dropped_runs):
            in_use |= unused & self._names_in(text)
        while in_use:
            name = in_use.pop()
            unused.discard(name)
            in_use |= unused.intersection(self._references.get(name, ()))
        return sorted(unused)

    def _texts_of_rows(self, dropped_runs: Collection[str]) -> Iterator[str]:
        """Yield the JSON of all entries, documents and change records, except the records of `dropped_runs`."""
        ledger = self._ledger
        for table, column in _GROUPING_COLUMNS.items():
            groups = _distinct_values(ledger, table, column)
            if table == "changes":
                groups.difference_update(dropped_runs)
            statement = f"SELECT body FROM pyplay_{table} WHERE (workspace, {column}) IN {ROWS}"
            for values in in_groups(groups):
                [bodies] = ledger.database.select([Statement(statement, rows=[(ledger.workspace, v) for v in values])])
                yield from (body for (body,) in bodies)

    def _read_blob(self, name: str, blob: bytes) -> None:
        """Note which names occur in the blob `name`, and whether it can be read."""
        codec = self._ledger.codec
        if codec.can_decrypt(blob):
            blob += b"\n" + (codec.read_content(blob) or b"")  # the blob itself may start with an unencrypted line
        elif is_arguments(blob):
            self._argument_blobs.add(name)
        else:
            self.unreadable_blobs.add(name)
        self._references[name] = self._names_in(blob.decode("latin-1"))  # this encoding accepts any bytes

    def _names_in(self, text: str) -> set[str]:
        """Return every name of a blob to which `text` may refer. A false match at worst keeps a blob."""
        codec = self._ledger.codec
        names: set[str] = set()
        for digits in set(_HEX.findall(text)):
            # The characters before or after a name may look like hex digits, too.
            names.add(digits[:_NAME_LENGTH])
            names.add(digits[-_NAME_LENGTH:])
        names.update(text_blob(codec, digest) for digest in set(_FILE_DIGEST.findall(text)))
        for encrypted in _MAY_BE_ENCRYPTED.findall(text):
            if len(encrypted) % 4 != 0:  # it is no base64 after all
                continue
            if decrypted := codec.key.decrypt(b64decode(encrypted)):
                names |= self._names_in(decrypted.decode("latin-1"))
        return names
