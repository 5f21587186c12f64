"""Work out from a run's log what the run says about each of its hosts, for each of its playbooks.

A *finding* is about one aspect of a host, and the newest finding of each aspect makes up the host's status:

- `RUN`: the result of a real run, and the number of tasks that changed something;
- `SUCCESS`, `FAILURE`: the same, if the host has completed the whole playbook, or has not finished what it was to run;
- `CHECK`: the number of tasks that would change something, according to a plan or check mode;
- `DRIFT`: the number of resources that have drifted, whatever their playbook;
- `ERROR`: 1 if an error has ended a run that might have reached the host. Without a playbook, it is about the update of
  a `pull`, and 0 once that works again. Without a host, the run could not even tell its hosts;
- `HANDLER` and a handler's key: its name as the result, and a count of 1 while it is pending.

A success needs evidence: the run has succeeded, or it has named its unfinished hosts and this is none of them.
"""

from __future__ import annotations

import json
from collections import Counter
from pathlib import PurePath
from typing import TYPE_CHECKING, NamedTuple

from pyplay.history.origin import playbook_identity

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.history.journal import Tables

RUN, SUCCESS, FAILURE, CHECK, DRIFT, HANDLER = "run", "success", "failure", "check", "drift", "handler "
ERROR = "error"
_BAD_RESULTS = ("unreachable", "failed", "interrupted")
_RESTRICTING_OPTIONS = ("--tags", "--skip-tags", "--start-at-task", "--target", "--step")


class Finding(NamedTuple):
    """`address` is a digest of the host's `ansible_host`, which tells it from a namesake in another inventory."""

    project: str
    playbook: str
    host: str
    address: str
    aspect: str
    result: str
    number: int


def findings_of(tables: Tables, outcome: str) -> Iterator[Finding]:
    """Yield the findings of the run whose log has these `tables`."""
    log = _Log(tables, outcome)
    for path, project, playbook in log.playbooks:
        for host, aspect, result, number in (*log.results_of(path), *log.handlers_of(path), *log.errors_of(path)):
            yield Finding(project, playbook, host, log.addresses.get(host, ""), aspect, result, number)
    for host, aspect, result, number in log.errors_of(""):
        yield Finding("", "", host, "", aspect, result, number)
    for host, result, number in tables.get("drift", ()):
        if number or result in ("ok", "replaced"):  # a host that was not checked in full keeps the drift that is known
            yield Finding("", "", host, log.addresses.get(host, ""), DRIFT, result, number)


class _Log:
    def __init__(self, tables: Tables, outcome: str) -> None:
        self._tables, self._outcome = tables, outcome
        _, self._kind, command, paths, directory, _, _, self._is_check, _ = tables["run"][0]
        self.addresses: dict[str, str] = {row[0]: row[1] for row in tables.get("addresses", ())}
        if "scope" in tables:
            self._is_whole, _, self._own_name = tables["scope"][0]
            self.playbooks = tables.get("playbooks", [])
        else:  # before version 3, only the command tells; that of a saved plan or a resumed run has no options
            words, names = command.split(), json.loads(paths)
            self._is_whole = all(name in command for name in names) and set(words).isdisjoint(_RESTRICTING_OPTIONS)
            self._own_name = ""
            self.playbooks = [[name, *playbook_identity(str(PurePath(directory, name)))] for name in names]

    def _name(self, host: str) -> str:
        """Return the name under which the team knows `host`. A `pull` is about its own machine alone."""
        return self._own_name if self._own_name and host in ("localhost", "127.0.0.1", "") else host

    def handlers_of(self, path: str) -> Iterator[tuple[str, str, str, int]]:
        for playbook, host, key, name, is_pending in self._tables.get("handlers", ()):
            if playbook == path:
                yield self._name(host), HANDLER + key, name, int(is_pending)

    def errors_of(self, path: str) -> Iterator[tuple[str, str, str, int]]:
        has_ended = path and self._span(path)[1]
        for playbook, host, has_failed in () if has_ended else self._tables.get("errors", ()):
            if playbook == path:
                yield self._name(host), ERROR, "error" if path else self._outcome, int(has_failed)

    def results_of(self, path: str) -> Iterator[tuple[str, str, str, int]]:
        """Yield the host, aspect, result and number of each finding about the playbook at `path`."""
        tables = self._tables
        numbers, has_ended = self._span(path)
        members = (host for playbook, host in tables.get("members", ()) if playbook == path)
        failures = dict.fromkeys(map(self._name, members), "")
        if self._own_name and self._outcome == "error" and not has_ended:  # such as a playbook that cannot be parsed
            failures[self._own_name] = "failed"
        changes = {row[0] for row in tables.get("changes", ()) if bool(row[4]) == bool(self._is_check)}
        changed = Counter[str]()
        for number, _, name, status, *_ in tables.get("results", ()):
            if number in numbers:
                host = self._name(name)
                failures[host] = failures.get(host) or (status if status in _BAD_RESULTS else "")
                changed[host] += number in changes
        unreached = {self._name(host) for (host,) in tables.get("unreached", ())}
        unfinished = {self._name(host) for (host,) in tables.get("unfinished", ())}
        is_known = self._outcome in ("ok", "declined") or "concluded" in tables
        for host, failure in failures.items():
            if self._is_reverting() and not is_known:
                has_finished = host in changed  # a machine's removals are recorded together, when they have ended
            else:
                has_finished = has_ended or (is_known and host not in unfinished)
            result = failure or ("unreachable" if host in unreached else self._result(has_finished=has_finished))
            for aspect in self._aspects(result, changed[host]):
                yield host, aspect, result, changed[host]

    def _span(self, path: str) -> tuple[range, bool]:
        """Return the numbers of the results of a playbook, and whether the run has gone on to another one."""
        end = len(self._tables.get("results", ())) + 1
        starts = self._tables.get("starts") or [[path, 0]]
        for position, (playbook, earlier) in reversed([*enumerate(starts, 1)]):
            if playbook == path:
                return range(earlier + 1, end), position < len(starts)
            end = earlier + 1
        return range(0), False

    def _is_reverting(self) -> bool:
        """Whether the run is a destroy or undo. The apply of a saved destroy has hosts, but no play and no recap."""
        has_hosts = "members" in self._tables or "reverted" in self._tables
        has_played = "starts" in self._tables or "hosts" in self._tables
        return self._kind in ("destroy", "undo") or (has_hosts and not has_played)

    def _result(self, *, has_finished: bool) -> str:
        """Return the result of a host on which no task has failed."""
        if self._is_reverting():
            return "reverted" if has_finished else "interrupted"
        if has_finished:
            return "ok" if self._is_whole else "partial"
        # In a plan or an old log, another host has failed, and nothing says whether that has stopped this one.
        return "partial" if self._outcome == "failed" and "concluded" not in self._tables else "interrupted"

    def _aspects(self, result: str, changed: int) -> tuple[str, ...]:
        if self._is_check:  # a check of some tasks that finds nothing says nothing about the others
            return () if result == "partial" and not changed else (CHECK,)
        if result in _BAD_RESULTS:
            return RUN, FAILURE
        return (RUN, SUCCESS) if result == "ok" else (RUN,)
