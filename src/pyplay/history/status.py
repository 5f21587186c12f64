"""How each host stands with each playbook, from the newest `findings`. The result is what `status --json` prints."""

from __future__ import annotations

import os
from collections.abc import Callable, Collection, Mapping, Sequence
from fnmatch import fnmatchcase
from functools import cache, partial
lazy import sqlite3

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.history.causes import Causes
from pyplay.history.findings import ERROR, EXPECTS, LOGIN, RUN, SELECTS, SHARED, STACK, START
from pyplay.history.identity import HostIdentity, source_identity
from pyplay.history.namesakes import Aspects, identity_of
from pyplay.history.origin import playbook_identity
from pyplay.history.row_states import PROBLEMS, STATES, Document, last_results_of, row_document, run_document
from pyplay.history.rows import Playbook, Rows
from pyplay.report.shown import one_line
lazy from pyplay.history.selections import Selection

type Select = Callable[[Rows, str], Mapping[Playbook, Selection]]

FORMAT_VERSION = 1
RECENT_RUNS = 20


@dataclass(frozen=True, slots=True, kw_only=True)
class StatusFilter:
    """What to show.

    Attributes:
        playbooks: Paths, which may hold wildcards. By default, all playbooks.
        states: Only the rows that have one of these `STATES`. By default, all rows.
        stale_before: A host is stale without a complete success since this time, in seconds since the epoch.
        with_recent: Whether each row lists its `RECENT_RUNS`.
    """

    playbooks: Sequence[str] = ()
    states: Sequence[str] = ()
    stale_before: float | None = None
    with_recent: bool = False


class _RowChoice:
    """Decides which rows a host has. `select` returns the playbooks' selections of an aspect."""

    def __init__(self, database: sqlite3.Connection, findings: Rows, wanted: StatusFilter, select: Select) -> None:
        self._findings, self._stale_before = findings, wanted.stale_before
        self._last_results, self._causes = cache(partial(last_results_of, database)), Causes(database)
        self._is_named = cache(partial(_is_chosen, wanted.playbooks))
        self._stacks = {("", row["result"]) for name, row in findings.about_playbooks(STACK) if self._is_named(name)}
        self._selected = {name: each for name, each in select(findings, SELECTS).items() if self.is_chosen(name)}
        self._expected = self._selected if wanted.playbooks else select(findings, EXPECTS)
        self._are_all_hosts_known = bool(wanted.playbooks) and all(
            any(_is_chosen([pattern], name) for name in self._selected) for pattern in wanted.playbooks
        )

    def is_chosen(self, playbook: Playbook) -> bool:
        return self._is_named(playbook) or playbook in self._stacks

    def aspects_of(self, host: str) -> dict[Playbook, Aspects]:
        """Return the findings of each row. A playbook that was only planned gets one if the host has no other."""
        selecting = (name for name, selection in self._selected.items() if host in selection.hosts)
        expected = [name for name in selecting if name in self._expected and host in self._expected[name].hosts]
        rows = self._chosen(host, expected) or self._chosen(host, self._findings.planned(host))
        reached = max((aspects[RUN]["began"] for aspects in rows.values() if RUN in aspects), default=0)
        for aspects in rows.values():  # a later run of any playbook says whether the login works
            if LOGIN in aspects and aspects[LOGIN]["began"] < reached:
                del aspects[LOGIN]
        return rows if rows or self._are_all_hosts_known else {("", ""): self._findings.without_playbook(host)}

    def _chosen(self, host: str, expected: Collection[Playbook]) -> dict[Playbook, Aspects]:
        return {name: aspects for name, aspects in self._findings.of(host, expected).items() if self.is_chosen(name)}

    def rows_of(self, host: str, latest: Mapping[Playbook, Aspects], *, is_listed: bool) -> dict[Playbook, Document]:
        """Return the rows to show. Retired ones show only if the host has no others."""
        if not is_listed:
            rows = {name: self._document(aspects, None) for name, aspects in latest.items() if RUN in aspects}
            return {name: row for name, row in rows.items() if row["states"][0] in PROBLEMS}
        rows = {name: self._row(host, aspects, self._selected.get(name)) for name, aspects in latest.items()}
        return {name: row for name, row in rows.items() if row["states"] != ["retired"]} or rows

    def _row(self, host: str, aspects: Aspects, selection: Selection | None) -> Document:
        """Return a row. Leaving the plays mends nothing, since the run that says so may have had an old checkout."""
        attempted = max((aspects[name]["began"] for name in (START, RUN) if name in aspects), default=0)
        if not selection or host in selection.hosts or selection.finding["began"] <= attempted:
            return self._document(aspects, self._stale_before)
        row = self._document({name: each for name, each in aspects.items() if name != ERROR}, None)
        problems = [state for state in row["states"] if state in PROBLEMS and state != "never"]
        left = run_document(selection.finding) | {"result": "left"}
        return row | {"states": problems or ["retired"], "left": left}

    def _document(self, aspects: Aspects, stale_before: float | None) -> Document:
        return row_document(aspects, self._last_results, self._causes, stale_before)


def fleet_status(
    database: sqlite3.Connection,
    hosts: Mapping[str, HostIdentity],
    wanted: StatusFilter,
    select: Select = lambda _rows, _aspect: {},
    unlisted: Collection[str] = (),
    *,
    applies: Sequence[Document] = (),
) -> Document:
    """Return the status of `hosts`. Those that are `unlisted` in the inventory show only with a problem."""
    findings = Rows(database, {one_line(host): identity for host, identity in hosts.items()}, unlisted, applies)
    choice = _RowChoice(database, findings, wanted, select)
    latest: dict[str, dict[Playbook, Aspects]] = {}
    rows: dict[tuple[str, Playbook], Document] = {}
    for host in map(str, hosts):
        name = one_line(host)
        latest[name] = choice.aspects_of(name)
        for playbook, row in choice.rows_of(host, latest[name], is_listed=host not in unlisted).items():
            if not wanted.states or not set(wanted.states).isdisjoint(row["states"]):
                project, path = playbook
                rows[name, playbook] = {
                    "host": host,
                    "project": project or None,
                    "playbook": path or None,
                    "state": row["states"][0],
                    **row,
                }
    is_shared = {playbook: row["number"] for playbook, row in findings.about_playbooks(SHARED)}
    if wanted.with_recent:
        _add_recent(database, rows, findings)
    totals = {state: len({row["host"] for row in rows.values() if state in row["states"]}) for state in STATES}
    shows_errors = not wanted.states or "error" in wanted.states
    not_started = _not_started(findings, latest) if shows_errors else []
    return {
        "format_version": FORMAT_VERSION,
        "has_problems": bool(not_started) or any(totals[state] for state in PROBLEMS),
        "shared": any(is_shared.get(playbook) for of_host in latest.values() for playbook in of_host),
        "hosts": len({host for host, _ in rows}),
        "totals": totals,
        "not_started": not_started,
        "rows": [*rows.values()],
    }


def _not_started(findings: Rows, latest: Mapping[str, Mapping[Playbook, Aspects]]) -> list[Document]:
    """Return the playbooks that have failed to start since they last ran on any of the hosts in `latest`.

    A playbook that has never run there, such as a mistyped one, is none of them.
    """
    errors: dict[Playbook, sqlite3.Row] = {}
    for playbook, error in findings.about_playbooks(ERROR):
        of_hosts = (rows.get(playbook, {}) for host, rows in latest.items() if findings.is_about(error, host))
        times = [aspects[RUN]["began"] for aspects in of_hosts if RUN in aspects]
        if times and max(times) < error["began"]:
            errors[playbook] = error
    return [
        {"project": project or None, "playbook": path, "run": run_document(errors[project, path])}
        for project, path in sorted(errors)
    ]


def unknown_playbooks(database: sqlite3.Connection, patterns: Sequence[str]) -> dict[str, str]:
    """Return the `patterns` that name neither a file nor a playbook that has run, each with a suggestion."""
    query = "SELECT DISTINCT project, path FROM latest JOIN playbooks USING (playbook) WHERE host != ''"
    known: list[Playbook] = [tuple(row) for row in database.execute(query)] if patterns else []
    return {
        pattern: did_you_mean(pattern, [path for _, path in known])
        for pattern in patterns
        if not (os.path.lexists(pattern) or any(_is_chosen([pattern], playbook) for playbook in known))
    }


def has_workspace(database: sqlite3.Connection, name: str) -> bool:
    """Whether any run has used the workspace `name`."""
    wanted = source_identity("", name).workspace
    findings = database.execute("SELECT DISTINCT address FROM latest")
    return not wanted or any(identity_of(finding).workspace == wanted for finding in findings)


def _is_chosen(patterns: Sequence[str], playbook: Playbook) -> bool:
    """Whether one of `patterns` names `playbook`. A file stands for that playbook of its project."""
    for pattern in patterns:
        if os.path.isfile(pattern):  # noqa: PTH113  # never raises
            if playbook == tuple(map(one_line, playbook_identity(pattern))):
                return True
        elif fnmatchcase(f"/{playbook[1]}", f"*/{pattern}"):
            return True
    return not patterns


def _add_recent(database: sqlite3.Connection, rows: Mapping[tuple[str, Playbook], Document], findings: Rows) -> None:
    """Give each row its `recent` real runs, newest first."""
    for row in rows.values():
        row["recent"] = []
    unfilled = {key: row["recent"] for key, row in rows.items() if row["last_run"]}
    query = (  # the CROSS JOIN makes SQLite go by the index of times, so that older runs need not be read
        "SELECT host, playbook, address, result, number, id, began, revision, user, job "
        "FROM runs CROSS JOIN findings USING (run) WHERE aspect = ? ORDER BY began DESC"
    )
    for finding in database.execute(query, (RUN,)):
        place = findings.place_of(finding)
        if place in unfilled and findings.is_about(finding, place[0]):
            unfilled[place].append(run_document(finding))
            if len(unfilled[place]) == RECENT_RUNS:
                del unfilled[place]
        if not unfilled:
            return
