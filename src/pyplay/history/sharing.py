"""Exchange logs with the team's history.

A run that was made with the setting `history_url` waits in the local table `outbox` until the server has it. Runs of
other projects therefore never reach that server. Readers import the logs that have arrived since they last looked.

A run also sends its start, as a row of its own, since it may have no right but to insert. Readers replace that by the
whole log. If none follows, as when a CI job is killed, the hosts stay unfinished.
"""

import json
import sqlite3
from collections.abc import Callable, Generator, Iterable, Iterator
from contextlib import AbstractContextManager, contextmanager
from functools import partial

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.libraries import library_command
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.history import trimming
from pyplay.history.database import Writing, reading, writing
from pyplay.history.importing import import_log
from pyplay.history.journal import VERSION, Tables
from pyplay.history.origin import destination_of, shared_url
from pyplay.history.shared_logs import pack, unpack
from pyplay.report.shown import one_line
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.history.postgres import Arrival, SharedHistory

_OVERLAP_SECONDS = 600
"""How far a reader looks back. A row gets its time before it is committed, so rows may appear out of order."""
_LOGS_AT_ONCE, _BYTES_AT_ONCE = 50, 256 * 1024
_START = ".start"
_MEGABYTE = 1024 * 1024


class Sharing:
    """Connects the history in the state directory `state` with the shared one. All methods raise AuthorError."""

    def __init__(self, state: str, settings: Settings, transaction: Writing | None = None) -> None:
        self._writing = transaction or partial(writing, state)
        self._settings, self.url = settings, shared_url(settings)
        self._destination = destination_of(settings)
        if not self.url.startswith(("postgresql://", "postgres://")):
            hint = "set `history_url` to postgresql://USER@HOST/DATABASE, or to `ledger` if `ledger_url` is such a URL"
            raise AuthorError.of("shared-history", "the setting `history_url` names no PostgreSQL database", help=hint)
        try:
            from pyplay.history.postgres import connected  # noqa: PLC0415  # an extra
        except ImportError as error:
            hint = f"run {library_command('psycopg[binary]')}"
            raise AuthorError.of("shared-history", "a shared history needs psycopg", help=hint) from error
        self._connected = connected

    def server(self) -> AbstractContextManager[SharedHistory]:
        """Connect to the shared history."""
        return self._connected(self.url)

    def announce(self, tables: Tables) -> None:
        """Send the start of a run's log."""
        run_id, *_, began = tables["run"][0]
        with self.server() as server:
            server.add(run_id + _START, pack(tables | {"end": [[began, "running", None, ""]]}))

    def delete(self, run_ids: Iterable[str]) -> None:
        """Delete these runs for the whole team."""
        with self.server() as server:
            server.delete(_with_starts(run_ids))

    def edit_logs(self, edit: Callable[[str, bytes], bytes]) -> None:
        """Replace each shared log with the result of `edit`, which gets the run's id and the log."""
        with self.server() as server:
            for part in _in_parts(server.arrivals(0)):
                for name, log in server.logs(part).items():
                    if log is not None and (new_log := edit(name.removesuffix(_START), log)) != log:
                        server.replace(name, new_log)

    def upload(self, server: SharedHistory) -> None:
        """Send the logs that are waiting, newest first. If that is cut short, a log is at worst sent twice."""
        query = "SELECT id, log FROM outbox JOIN runs USING (run) WHERE destination = ? ORDER BY began DESC LIMIT 1"
        sent = None
        while True:
            with self._writing() as database:
                database.execute("DELETE FROM outbox WHERE run = (SELECT run FROM runs WHERE id = ?)", (sent,))
                waiting = database.execute(query, (self._destination,)).fetchone()
            if waiting is None:
                return
            sent, log = waiting
            server.add(sent, log)

    def download(self, server: SharedHistory, warn: Callable[[Diagnostic], object]) -> None:
        """Import what is new. A log that cannot be read is left out, with a warning."""
        source = f"{self._destination} {VERSION}"  # a newer pyplay looks again at the logs that this one leaves out
        with self._writing() as database:
            row = database.execute("SELECT seen FROM sources WHERE source = ?", (source,)).fetchone()
        seen: dict[str, float] = json.loads(row[0]) if row else {}
        arrivals = server.arrivals(max(seen.values(), default=0) - _OVERLAP_SECONDS)
        arrivals = [arrival for arrival in arrivals if seen.get(arrival.run_id) != arrival.received]
        limits = self._settings.history_max_days, self._settings.history_max_size * _MEGABYTE
        for part in _in_parts(arrivals):
            logs = server.logs(part)
            with self._writing() as database:
                for run_id, received, version, _ in part:
                    seen[run_id] = received
                    if run_id in logs and (problem := _import(database, run_id, received, version, logs[run_id])):
                        message = f"the shared run {one_line(run_id)} was skipped: {problem}"
                        warn(Diagnostic("shared-history", message, severity=Severity.WARNING))
                    trimming.set_limits(database, run_id.removesuffix(_START), *limits)
                seen = {run_id: time for run_id, time in seen.items() if time >= part[-1].received - _OVERLAP_SECONDS}
                database.execute("INSERT OR REPLACE INTO sources VALUES (?, ?)", (source, json.dumps(seen)))
                trimming.trim(database)

    def trim(self, before: float, warn: Callable[[Diagnostic], object]) -> int:
        """Drop the shared runs from `before` on which no host's status rests, and return their number."""
        with self.server() as server:
            self.download(server, warn)
            self.upload(server)
            with self._writing() as database:
                kept = [run_id for (run_id,) in database.execute("SELECT DISTINCT id FROM latest")]
            return len({name.removesuffix(_START) for name in server.trim(before, _with_starts(kept))})


def _in_parts(arrivals: Iterable[Arrival]) -> Iterator[list[Arrival]]:
    """Yield `arrivals` in small parts. Each is stored at once, so a command that is cut short has still got further."""
    part: list[Arrival] = []
    for arrival in arrivals:
        part.append(arrival)
        if len(part) == _LOGS_AT_ONCE or sum(each.size for each in part) >= _BYTES_AT_ONCE:
            yield part
            part = []
    if part:
        yield part


def _with_starts(run_ids: Iterable[str]) -> list[str]:
    return [run_id + suffix for run_id in run_ids for suffix in ("", _START)]


def _import(database: sqlite3.Connection, name: str, received: float, version: int, log: bytes | None) -> str:
    """Bring one run up to date, and return why that is impossible, if it is."""
    run_id = name.removesuffix(_START)
    known = database.execute("SELECT 1 FROM runs WHERE id = ? AND outcome != 'running'", (run_id,)).fetchone()
    if log is None:
        trimming.delete(database, run_id)
    elif version > VERSION:
        return "it was written by a newer version of pyplay"
    elif not known:
        if (tables := unpack(run_id, log)) is None:
            return "its log is damaged"
        # A run from a machine whose clock is far ahead would hide all later ones.
        head, end = tables["run"][0], tables["end"][0]
        if (ahead := head[-1] - received) > _OVERLAP_SECONDS:
            head[-1], end[0] = received, end[0] - ahead
        import_log(database, tables, is_own=False)
    return ""


def synchronize(
    state: str, settings: Settings, warn: Callable[[Diagnostic], object], transaction: Writing | None = None
) -> bool:
    """Exchange logs with the shared history, if there is one. Return whether the local one is now up to date."""
    if not settings.history_url:
        return True
    problems: list[AuthorError] = []
    try:
        sharing = Sharing(state, settings, transaction)
        with sharing.server() as server:
            try:
                sharing.upload(server)
            except AuthorError as error:  # a role may have the right to one direction alone
                problems.append(error)
            sharing.download(server, warn)
    except AuthorError as error:
        problems.append(error)
    if problems:
        warn(replace(problems[0].diagnostics[0], severity=Severity.WARNING))
    return not problems


@contextmanager
def reading_shared(
    state: str, settings: Settings, warn: Callable[[Diagnostic], object]
) -> Generator[tuple[sqlite3.Connection, bool]]:
    """Yield the history after `synchronize`, and what that has returned. Raises AuthorError."""
    is_complete = True

    def update(transaction: Writing) -> None:
        nonlocal is_complete
        is_complete = synchronize(state, settings, warn, transaction)

    with reading(state, update if settings.history_url else None) as database:
        yield database, is_complete
