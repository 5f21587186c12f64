"""Choosing the database by its location."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.ledger.codec import RowCodec
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.store.sql import Ledger
from pyplay.ledger.store.sqlite import Sqlite

if TYPE_CHECKING:
    from pyplay.ledger.key import LedgerKey


def connect(location: str, workspace: str, key: LedgerKey) -> Ledger:
    """Return a workspace (a namespace) of the ledger at `location`, which is a path or a PostgreSQL URL.

    The database is not opened until it is first used.
    """
    scheme, is_url, _ = location.partition("://")
    if not is_url:
        return Ledger(Sqlite(location), workspace, RowCodec(key))
    if scheme not in ("postgresql", "postgres"):
        hint = "set `ledger_url` to a file path, or to postgresql://USER@HOST/DATABASE"
        raise LedgerError.of("ledger", f"unsupported ledger URL scheme {scheme}://", help=hint)
    try:
        from pyplay.ledger.store.postgres import Postgres  # noqa: PLC0415  # an optional dependency
    except ImportError as error:
        hint = "add 'psycopg[binary]' to pyplay's environment, as with: pipx inject pyplay 'psycopg[binary]'"
        raise LedgerError.of("ledger", "a PostgreSQL ledger needs the psycopg package", help=hint) from error
    return Ledger(Postgres(location), workspace, RowCodec(key))
