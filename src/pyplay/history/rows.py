"""Sort the newest findings into the rows of the status, following renames and leaving out what is retired."""

from bisect import insort
from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from operator import itemgetter
from typing import Any, cast
lazy import sqlite3

from pyplay.history.findings import CHECK, DRIFT, ERROR, HANDLER, MOVED, NOT_REACHED, RETIRED, RUN, START
from pyplay.history.identity import HostIdentity
from pyplay.history.namesakes import Aspects, identity_of, merged

Playbook = tuple[str, str]
"""A project, and the path of a playbook in it."""

MOVE_SEPARATOR = " // "
"""Stands between the two parts of a `Playbook` in the result of a `MOVED` finding."""


class Rows:
    """The findings in `database` that may be about `hosts`. For `unlisted` ones, they must certainly be.

    `others` are findings from the ledger, each with its `Playbook`. They count for the runs that the history lacks.
    """

    def __init__(
        self,
        database: sqlite3.Connection,
        hosts: Mapping[str, HostIdentity],
        unlisted: Collection[str] = (),
        others: Sequence[Mapping[str, Any]] = (),
    ) -> None:
        self._hosts, self._unlisted = hosts, unlisted
        self._playbooks: dict[int, Playbook] = {row[0]: row[1:] for row in database.execute("SELECT * FROM playbooks")}
        self._moves = database.execute(
            "SELECT * FROM latest WHERE aspect = ? ORDER BY began, number", (MOVED,)
        ).fetchall()
        self._latest: defaultdict[str, dict[Playbook, list[sqlite3.Row]]] = defaultdict(dict)
        query = "SELECT latest.*, ended FROM latest LEFT JOIN runs USING (id) ORDER BY latest.began, id"
        for finding in database.execute(query):
            host, playbook = self.place_of(finding)
            if not host or self.is_about(finding, host):
                self._latest[host].setdefault(playbook, []).append(finding)
        known = {run_id for (run_id,) in database.execute("SELECT id FROM runs")} if others else set[str]()
        for other in others:
            if other["host"] in hosts and other["id"] not in known:
                finding = cast("sqlite3.Row", {**other, "address": str(hosts[other["host"]])})
                insort(self._latest[other["host"]].setdefault(other["playbook"], []), finding, key=itemgetter("began"))

    def place_of(self, finding: sqlite3.Row) -> tuple[str, Playbook]:
        """Return the host and playbook of `finding`, under their present names."""
        host, playbook = finding["host"], self._playbooks[finding["playbook"]]
        for move in self._moves:
            if move["began"] <= finding["began"]:
                continue
            if move["host"]:
                is_moved = move["host"] == host and identity_of(move).matches(identity_of(finding))
                host = move["result"] if is_moved else host
            elif self._playbooks[move["playbook"]] == playbook:
                project, _, path = move["result"].partition(MOVE_SEPARATOR)
                playbook = project, path
        return host, playbook

    def is_about(self, finding: sqlite3.Row, host: str) -> bool:
        """Whether `finding` is about our `host`, and not about a namesake."""
        if (ours := self._hosts.get(host)) is None:
            return False
        return ours.is_same(identity_of(finding)) if host in self._unlisted else ours.matches(identity_of(finding))

    def about_playbooks(self, aspect: str) -> list[tuple[Playbook, sqlite3.Row]]:
        """Return the findings of `aspect` that have no host. Those of one playbook are in the order of time."""
        return [(name, row) for name, rows in self._latest[""].items() for row in rows if row["aspect"] == aspect]

    def of(self, host: str, expected: Collection[Playbook] = ()) -> dict[Playbook, Aspects]:
        """Return the rows of `host`, also for the `expected` playbooks. One that is retired has only that aspect."""
        rows: dict[Playbook, Aspects] = {}
        for playbook in sorted(name for name in {*self._latest[host], *expected} if name[1]):
            own = self._latest[host].get(playbook, [])
            retired = next((row for row in reversed(own) if row["aspect"] == RETIRED), None)
            since = retired["began"] if retired else 0
            if any(_makes_a_row(row) for row in own if row["began"] >= since) or (playbook in expected and not retired):
                valid = [row for row in own if row["began"] >= since or row["aspect"].startswith(HANDLER)]
                rows[playbook] = self._with_common(host, playbook[0], valid)
            elif retired:
                rows[playbook] = {RETIRED: retired}
        return rows

    def planned(self, host: str) -> list[Playbook]:
        """Return the playbooks that have been planned or checked for `host`."""
        return [name for name, rows in self._latest[host].items() if any(row["aspect"] == CHECK for row in rows)]

    def without_playbook(self, host: str) -> Aspects:
        """Return what is known of a `host` that has no row."""
        common = self._latest[host].get(("", ""))
        return {RETIRED: common[-1]} if common and common[-1]["aspect"] == RETIRED else self._with_common(host, "", [])

    def _with_common(self, host: str, project: str, own: list[sqlite3.Row]) -> Aspects:
        common = (row for key in {("", ""), (project, "")} for row in self._latest[host].get(key, ()))
        findings = (row for row in (*common, *own) if row["aspect"] != RETIRED)
        return merged(self._hosts[host], sorted(findings, key=lambda row: row["began"]))


def _makes_a_row(finding: sqlite3.Row) -> bool:
    """Whether `finding` is evidence that its playbook is meant for its host."""
    aspect = finding["aspect"]
    if aspect == DRIFT or aspect.startswith(HANDLER):
        return bool(finding["number"])
    return aspect in (START, RUN) or (aspect == ERROR and finding["result"] == NOT_REACHED)
