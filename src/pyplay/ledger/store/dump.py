"""Export and import a whole workspace, for `pyplay ledger pull` and `push`.

A dump is in JSON Lines format: a header, one line for each row, and the number of rows. Secrets stay encrypted. The
header holds the workspace's random id (`lineage`) and its count of writes (`serial`). By those, `push` notices a dump
from another ledger, or an outdated one.
"""

# ruff: noqa: S608  # only constants are formatted into statements

import base64
import json
from collections.abc import Iterable, Iterator
from itertools import chain, groupby, islice
from typing import IO, Any

from pyplay.ledger.codec import dumps
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.model import Key
from pyplay.ledger.store.database import ROWS, Row, Statement
from pyplay.ledger.store.statements import RAISE_VERSION
lazy from pyplay.ledger.store.sql import Ledger

FORMAT = 10

TABLES = {
    "entries": ("scope", "kind", "name", "version", "body"),
    "stacks": ("stack", "scope"),
    "documents": ("kind", "name", "version", "body"),
    "changes": ("run", "serial", "position", "body"),
    "blobs": ("digest", "data"),
}
_ROWS_PER_INSERT = 500
_BATCH_BYTES, _BATCH_GROUPS = 1 << 22, 500


def pull(ledger: Ledger, file: IO[str]) -> None:
    """Write a consistent dump of the workspace. Raises LedgerError."""
    count = 0
    with ledger.database.transaction(ledger.workspace):
        file.write(dumps({"pyplay_ledger": FORMAT, "lineage": ledger.lineage(), "serial": ledger.serial()}) + "\n")
        for table, columns in TABLES.items():
            for row in chain.from_iterable(row_batches(ledger, table)):
                line = {name: _to_json(name, value) for name, value in zip(columns, row, strict=True)}
                file.write(dumps({"table": table, **line}) + "\n")
                count += 1
    file.write(dumps({"rows": count}) + "\n")


def row_batches(ledger: Ledger, table: str) -> Iterator[list[Row]]:
    """Yield the sorted rows of `table`, in batches that limit memory use. Rows with the same first column share one."""
    columns, database = TABLES[table], ledger.database
    sizes = f"SELECT {columns[0]}, sum(length({columns[-1]})) FROM pyplay_{table} WHERE workspace = ? GROUP BY 1"
    batches: list[list[Row]] = [[]]
    batch_bytes = 0
    for value, size in sorted(database.query(sizes, ledger.workspace)):
        if batch_bytes + size > _BATCH_BYTES or len(batches[-1]) == _BATCH_GROUPS:
            batches.append([])
            batch_bytes = 0
        batches[-1].append((ledger.workspace, value))
        batch_bytes += size
    statement = f"SELECT {', '.join(columns)} FROM pyplay_{table} WHERE (workspace, {columns[0]}) IN {ROWS}"
    for batch in batches:
        yield sorted(database.select([Statement(statement, rows=batch)])[0])


def _to_json(column: str, value: Any) -> Any:
    if column == "body":
        return json.loads(value)
    if column == "data":
        return base64.b64encode(value).decode()
    return value


def _from_json(column: str, value: Any) -> Any:
    if column == "body":
        return dumps(value)
    if column == "data":
        return base64.b64decode(value)
    return value


def push(ledger: Ledger, lines: Iterable[bytes | str], *, force: bool = False) -> None:
    """Atomically replace the workspace with a dump from `pull`. Raises LedgerError if the dump is damaged.

    Unless `force` is true, LedgerError is also raised in these cases:

    - The dump comes from a ledger with another lineage.
    - The ledger has been written to since the dump was made.
    """
    database = ledger.database
    rows = map(json.loads, lines)
    try:
        header = next(rows)
        with database.transaction(ledger.workspace, durable=True):
            _check_header(ledger, header, force=force)
            database.run(RAISE_VERSION)
            serial = max(header["serial"], ledger.serial() + 1)
            for table in (*TABLES, "workspaces"):
                database.run([Statement(f"DELETE FROM pyplay_{table} WHERE workspace = ?", [ledger.workspace])])
            workspace_row = ledger.workspace, header["lineage"], serial
            database.run([Statement("INSERT INTO pyplay_workspaces VALUES (?, ?, ?)", workspace_row)])
            for table, group in groupby(_validate_rows(ledger, rows), lambda row: row["table"]):
                _insert(ledger, table, group)
    except (ValueError, LookupError, TypeError, AttributeError, StopIteration) as error:
        message = "this is not the complete output of `pyplay ledger pull`; nothing was written"
        raise LedgerError.of("bad-ledger-file", message, help="pull it again") from error


def _check_header(ledger: Ledger, header: Any, *, force: bool) -> None:
    if header["pyplay_ledger"] not in range(1, FORMAT + 1):
        raise LedgerError.of(
            "bad-ledger-file", "this version of pyplay does not support the file's format", help="upgrade pyplay"
        )
    hint = "push to another --workspace, or overwrite this one with --force"
    if not force and ledger.lineage() not in ("", header["lineage"]):
        raise LedgerError.of("ledger-lineage", "the file is from another ledger: their lineages differ", help=hint)
    if not force and header["serial"] < ledger.serial():
        raise LedgerError.of("ledger-older", "the ledger has changed since the file was pulled", help=hint)


def _validate_rows(ledger: Ledger, rows: Iterable[Any]) -> Iterator[Any]:
    """Yield the rows of a dump, up to the final line with the count.

    Raises ValueError if rows are missing. An invalid entry raises whatever error decoding it causes.
    """
    for count, row in enumerate(rows):
        if row == {"rows": count}:
            return
        if row["table"] == "entries":
            ledger.codec.read_entry(Key(row["scope"], row["kind"], row["name"]), row["body"])  # it must be readable
        yield row
    raise ValueError("the count is missing")


def _insert(ledger: Ledger, table: str, rows: Iterator[Any]) -> None:
    columns = TABLES[table]
    while chunk := list(islice(rows, _ROWS_PER_INSERT)):
        values = [(ledger.workspace, *(_from_json(name, row[name]) for name in columns)) for row in chunk]
        statement = f"INSERT INTO pyplay_{table} (workspace, {', '.join(columns)}) VALUES {ROWS}"
        ledger.database.run([Statement(statement, rows=values)])
