"""The shared ledger: tables in a PostgreSQL database. Needs the extra `pyplay[postgres]`."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

import psycopg
from psycopg.conninfo import conninfo_to_dict

from pyplay.ledger.errors import LedgerError
from pyplay.ledger.store.database import Database

if TYPE_CHECKING:
    from collections.abc import Iterable

_WRITER_LOCK = int.from_bytes(b"pyplay")  # the advisory lock that makes writers take turns, as they do in SQLite


class Postgres(Database):
    """The database at the URL `location`. libpq's environment variables and password file apply as usual."""

    NOW = "extract(epoch FROM clock_timestamp())"
    BYTES = "BYTEA"
    JOIN_TEXTS = "string_agg"
    CLUSTERED = ""
    HAS_SCHEMA = "SELECT 1 FROM pg_tables WHERE tablename = 'pyplay_schema' AND schemaname = current_schema()"
    ERRORS = (psycopg.Error,)

    @property
    def shown(self) -> str:
        """The URL without user, password and parameters."""
        return re.sub(r"//.*@", "//", self.location).partition("?")[0]

    def _connect(self) -> Any:
        try:
            options: dict[str, Any] = {"connect_timeout": 10, **conninfo_to_dict(self.location)}
        except psycopg.Error:  # its message quotes the URL with the password
            hint = "write postgresql://USER@HOST/DATABASE, and put the password in PGPASSWORD or ~/.pgpass"
            raise LedgerError.of("ledger", "the setting `ledger_url` is not a valid URL", help=hint) from None
        options["client_encoding"] = "utf8"
        return psycopg.connect(autocommit=True, **options)

    def _adapt_placeholders(self, statement: str) -> str:
        return statement.replace("?", "%s")

    def _begin(self, *, durable: bool) -> Iterable[str]:
        del durable  # every commit is durable
        timeout = "SET LOCAL idle_in_transaction_session_timeout = '60s'"  # a dead controller must not block others
        return (f"BEGIN ISOLATION LEVEL READ COMMITTED; {timeout}; SELECT pg_advisory_xact_lock({_WRITER_LOCK})",)
