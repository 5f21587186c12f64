"""Look up in the history which runs were active on a host at a given time."""

from __future__ import annotations

import json
import os
from collections.abc import Collection, Iterator
from contextlib import ExitStack, suppress
from functools import cache, cached_property
from typing import Any, NamedTuple
lazy import sqlite3

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.state import state_directory
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.history.sharing import reading_shared
lazy from pyplay.ledger.baselines import OpenRun

_RUNS = """
    SELECT run, id, kind, playbooks, user, began, ended FROM runs
    WHERE began <= ?1 AND ?1 <= ended AND NOT check_mode AND kind NOT IN ('drift', 'plan') ORDER BY began DESC"""
_RESULTS = """
    SELECT host, min(start_ms), max(start_ms + duration_ms) FROM (
        SELECT host, start_ms, duration_ms FROM results WHERE run = ?1
        UNION ALL
        SELECT changes.host, start_ms, duration_ms FROM changes JOIN results USING (run, result) WHERE run = ?1
    ) GROUP BY host"""


class Visit(NamedTuple):
    """The work of one run on one host, in the controller's time. `changed` has the names of what it changed there.

    A run of ansible-core has no `playbooks` and no `user`.
    """

    id: str
    kind: str
    playbooks: list[str]
    user: str
    began: float
    ended: float
    changed: Collection[str]


class RunTimes(ExitStack):
    """Opens the history on first use, and closes it after the `with` block. An unreadable history has no runs."""

    def __init__(self, settings: Settings) -> None:
        super().__init__()
        self._settings = settings
        self._visits_of = cache(self._read_visits)

    @cached_property
    def _database(self) -> sqlite3.Connection | None:
        with suppress(AuthorError):
            return self.enter_context(reading_shared(state_directory(os.environ), self._settings, lambda _: None))[0]
        return None

    def visits(self, moment: float, hosts: Collection[str] | None) -> Iterator[Visit]:
        """Yield the visits to `hosts`, or to any host, by the runs that were running at `moment`."""
        if not self._database:
            return
        for row in self._database.execute(_RUNS, (moment,)).fetchall():
            visits = self._visits_of(tuple(row))
            selected = visits if hosts is None else hosts
            yield from (visits[host] for host in selected if host in visits)

    def with_end(self, run: OpenRun, hosts: Collection[str] | None) -> OpenRun:
        """Return `run` with an end, if it has none and the history has its last result on `hosts`."""
        if run.ended is not None:
            return run
        ends = [visit.ended for visit in self.visits(run.began - run.skew, hosts)]
        return run._replace(ended=min(ends) + run.skew) if ends else run

    def _read_visits(self, run: tuple[Any, ...]) -> dict[str, Visit]:
        number, name, kind, playbooks, user, began, ended = run

        def rows(query: str) -> list[sqlite3.Row]:
            return self._database.execute(query, (number,)).fetchall() if self._database else []

        spans = {host: (began + start / 1000, began + end / 1000) for host, start, end in rows(_RESULTS)}
        if not spans:  # a colleague's run may come without its results
            spans = {host: (began, ended) for (host,) in rows("SELECT host FROM findings WHERE run = ?")}
        changed = {host: set[str]() for host in spans}
        for host, resource in rows("SELECT host, name FROM changes WHERE run = ?"):
            changed.setdefault(host, set()).add(resource)
        head = name, kind, json.loads(playbooks), user
        return {host: Visit(*head, *span, changed[host]) for host, span in spans.items()}
