"""Sort the newest findings into the rows of the status, following renames and leaving out what is retired."""

from __future__ import annotations

from collections import defaultdict
from functools import cache
from typing import TYPE_CHECKING

from pyplay.history.findings import CHECK, DRIFT, ERROR, HANDLER, MOVED, NOT_REACHED, RETIRED, RUN, START
from pyplay.history.identity import HostIdentity

if TYPE_CHECKING:
    import sqlite3
    from collections.abc import Mapping

    Aspects = dict[str, sqlite3.Row]  # the newest finding of each aspect

Playbook = tuple[str, str]
"""A project, and the path of a playbook in it."""

MOVE_SEPARATOR = " // "
"""Stands between the two parts of a `Playbook` in the result of a `MOVED` finding."""


class Rows:
    """The findings in `database` that are about `hosts`."""

    def __init__(self, database: sqlite3.Connection, hosts: Mapping[str, HostIdentity]) -> None:
        self._hosts, self._parse = hosts, cache(HostIdentity.parse)
        self._playbooks: dict[int, Playbook] = {row[0]: row[1:] for row in database.execute("SELECT * FROM playbooks")}
        self._moves = database.execute(
            "SELECT * FROM latest WHERE aspect = ? ORDER BY began, number", (MOVED,)
        ).fetchall()
        self._latest: defaultdict[str, defaultdict[Playbook, Aspects]] = defaultdict(lambda: defaultdict(dict))
        query = "SELECT latest.*, ended FROM latest LEFT JOIN runs USING (id) ORDER BY latest.began, id"
        for finding in database.execute(query):
            host, playbook = self.place_of(finding)
            if self.is_about(finding, host):
                self._latest[host][playbook][finding["aspect"]] = finding

    def place_of(self, finding: sqlite3.Row) -> tuple[str, Playbook]:
        """Return the host and playbook of `finding`, under their present names."""
        host, playbook = finding["host"], self._playbooks[finding["playbook"]]
        for move in self._moves:
            if move["began"] <= finding["began"]:
                continue
            if move["host"]:
                is_moved = move["host"] == host and self._parse(move["address"]).matches(
                    self._parse(finding["address"])
                )
                host = move["result"] if is_moved else host
            elif self._playbooks[move["playbook"]] == playbook:
                project, _, path = move["result"].partition(MOVE_SEPARATOR)
                playbook = project, path
        return host, playbook

    def is_about(self, finding: sqlite3.Row, host: str) -> bool:
        """Whether `finding` is about our `host`, and not about a namesake."""
        return host in self._hosts and self._hosts[host].matches(self._parse(finding["address"]))

    def of(self, host: str) -> dict[Playbook, Aspects]:
        """Return the rows of `host`. One that is retired is empty."""
        rows: dict[Playbook, Aspects] = {}
        for (project, path), own in sorted(self._latest[host].items()):
            if path and any(map(_makes_a_row, own.values())):
                since = own[RETIRED]["began"] if RETIRED in own else 0
                valid = [finding for finding in own.values() if finding["began"] >= since]
                rows[project, path] = self._with_common(host, project, valid) if any(map(_makes_a_row, valid)) else {}
        return rows

    def without_playbook(self, host: str) -> Aspects:
        """Return what is known of a `host` that has no row."""
        return self._with_common(host, "", [])

    def _with_common(self, host: str, project: str, own: list[sqlite3.Row]) -> Aspects:
        common = (finding for key in (("", ""), (project, "")) for finding in self._latest[host][key].values())
        return {finding["aspect"]: finding for finding in sorted((*common, *own), key=lambda row: row["began"])}


def _makes_a_row(finding: sqlite3.Row) -> bool:
    """Whether `finding` is evidence that its playbook is meant for its host."""
    aspect = finding["aspect"]
    if aspect == DRIFT or aspect.startswith(HANDLER):
        return bool(finding["number"])
    return aspect in (START, RUN, CHECK) or (aspect == ERROR and finding["result"] == NOT_REACHED)
