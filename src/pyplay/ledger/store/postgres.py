"""The shared ledger: tables in a PostgreSQL database. Needs the extra `postgres`."""

from __future__ import annotations

import os
import re
from typing import TYPE_CHECKING, Any

import psycopg
from psycopg.conninfo import conninfo_to_dict

from pyplay.base.addresses import shown_address
from pyplay.ledger.errors import LedgerError
from pyplay.ledger.store.database import Database

if TYPE_CHECKING:
    from collections.abc import Iterable

_WRITER_LOCK = int.from_bytes(b"pyplay")  # the advisory lock that makes writers take turns, as they do in SQLite
# Keepalives notice a dead server only while nothing is being sent. After a write, only `tcp_user_timeout` does.
_LIVENESS = {"keepalives_idle": 30, "keepalives_interval": 10, "keepalives_count": 3, "tcp_user_timeout": 60_000}
STANDBY = "the server is a standby or read-only, as after a failover; name the primary in the URL, or list both hosts"
_OWN_SCHEMA = "choose a schema with ALTER ROLE … SET search_path, or with ?options=-csearch_path%3DNAME in the URL"
_TABLE = re.compile(r"\bpyplay_")
SCHEMAS = """
    SELECT nspname, array_position(current_schemas(false), nspname) FROM pg_class
    JOIN pg_namespace ON relnamespace = pg_namespace.oid
    WHERE relname = %s AND (nspname = ANY (current_schemas(false))
        OR current_setting('search_path') = '"$user", public' AND nspname IN (SELECT rolname FROM pg_roles))
    ORDER BY 2, 1"""
"""The schemas with a table: those on the search path, and then, unless that was changed, the roles' own."""


def options_of(url: str) -> dict[str, Any]:
    """Return the connection options in `url`, over pyplay's defaults. Raises psycopg.Error.

    After an unescaped `@` or `/`, libpq takes a part of the login for the host or port, which its errors then quote.
    """
    options = conninfo_to_dict(url)
    hosts = [host for host in str(options.get("host", "")).split(",") if not host.startswith(("/", "@"))]  # no sockets
    has_odd_host = any(sign in host for host in hosts for sign in "@&=?")
    has_odd_port = bool(str(options.get("port", "")).strip("0123456789,"))
    if has_odd_host or has_odd_port:
        raise psycopg.ProgrammingError("the login is not escaped")
    defaults: dict[str, Any] = dict(_LIVENESS)
    if not os.environ.get("PGCONNECT_TIMEOUT"):
        defaults["connect_timeout"] = 10
    has_several_hosts = "," in str(options.get("host") or options.get("hostaddr") or os.environ.get("PGHOST"))
    if has_several_hosts and not os.environ.get("PGTARGETSESSIONATTRS"):
        defaults["target_session_attrs"] = "read-write"  # libpq would take the first that answers, even a standby
    return defaults | options | {"client_encoding": "utf8"}


def is_from_standby(error: Exception) -> bool:
    """Whether `error` says that the server takes no writes."""
    return isinstance(error, psycopg.errors.ReadOnlySqlTransaction)


class Postgres(Database):
    """The database at the URL `location`. libpq's environment variables and password file apply as usual."""

    NOW = "extract(epoch FROM clock_timestamp())"
    BYTES = "BYTEA"
    CLUSTERED = ""
    ERRORS = (psycopg.Error,)
    _prefix = ""  # the quoted schema of the tables, with its dot

    @property
    def shown(self) -> str:
        """The URL without user, password and parameters."""
        return shown_address(self.location)

    def _connect(self) -> Any:
        try:
            options = options_of(self.location)
        except psycopg.Error:  # its message quotes the URL with the password
            hint = "write postgresql://USER@HOST/DATABASE, and put the password in PGPASSWORD or ~/.pgpass"
            raise LedgerError.of("ledger", "the setting `ledger_url` is not a valid URL", help=hint) from None
        # No prepared statements and no session state: a pooler may give each transaction another server connection.
        return psycopg.connect(autocommit=True, prepare_threshold=None, **options)

    def has_schema(self) -> bool:
        """Whether the ledger's tables exist. This also finds their schema, which all roles must agree on."""
        schemas = self.query(SCHEMAS, "pyplay_schema")
        if len(schemas) > 1:  # reading creates the tables, so some may never have been written to
            schemas = [row for row in schemas if self._may_be_used(row[0])] or schemas[:1]
        if len(schemas) > 1 and schemas[0][1] is None:  # none of them is on the search path
            message = f"{self.shown} has a ledger in each of the schemas {', '.join(name for name, _ in schemas)}"
            raise LedgerError.of("ledger", message, help=_OWN_SCHEMA)
        self._prefix = _prefix_of(schemas[0][0]) if schemas else ""
        return bool(schemas)

    def _may_be_used(self, schema: str) -> bool:
        """Whether the ledger in `schema` has been written to, or this role is not allowed to find that out."""
        self._prefix = _prefix_of(schema)
        if not self.query("SELECT has_schema_privilege(?, 'USAGE')", schema)[0][0]:
            return True
        return bool(self.query("SELECT 1 FROM pyplay_workspaces LIMIT 1"))

    def _adapt(self, statement: str) -> str:
        return _TABLE.sub(lambda match: self._prefix + match[0], statement.replace("?", "%s"))

    def _hint(self, error: Exception) -> str:
        if isinstance(error, psycopg.errors.InsufficientPrivilege):
            return f"grant this role the use of the schema and of its pyplay_* tables; or {_OWN_SCHEMA}"
        if is_from_standby(error):
            return STANDBY
        if isinstance(error, psycopg.OperationalError):
            return "check the setting `ledger_url`, and that the server is running"
        return super()._hint(error)

    def _transaction_id(self) -> int | None:
        return self.query("SELECT txid_current_if_assigned()")[0][0]

    def _has_committed(self, transaction_id: int | None) -> bool:
        return self.query("SELECT txid_status(?)", transaction_id) == [("committed",)]

    def _begin(self, *, durable: bool) -> Iterable[str]:
        del durable  # every commit is durable
        timeout = "SET LOCAL idle_in_transaction_session_timeout = '60s'"  # a dead controller must not block others
        return (f"BEGIN ISOLATION LEVEL READ COMMITTED; {timeout}; SELECT pg_advisory_xact_lock({_WRITER_LOCK})",)


def _prefix_of(schema: str) -> str:
    return '"' + schema.replace('"', '""').replace("%", "%%") + '".'
