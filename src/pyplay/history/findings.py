"""Work out from a run's log what the run says about each of its hosts, for each of its playbooks.

A *finding* is about one aspect of a host, and the newest finding of each aspect makes up the host's status. These
follow from the host's results, and from the stage that its attempt has reached (see `attempts`):

- `START`: a run that has not reported its end is meant for the host;
- `RUN`: the result of a real run, and the number of tasks that changed something;
- `SUCCESS`, `FAILURE`: the same, if the host has completed the whole playbook, or now needs to;
- `UNDO`: an undo has reverted one apply, which mends no failure of another run;
- `UNDOING` and that apply's run: how the undo has ended. It counts as a failure until the undo is finished;
- `ERROR`: the run has ended before it reached the host;
- `CHECK`: the number of tasks that would change something, according to a plan or check mode.

The log states the others as they are, in its `notes`:

- `ERROR` with the result `error`: the run might have been meant for the host, or without one, for its inventory;
- `DRIFT`: the number of resources that have drifted;
- `UNMANAGED`: the number of unmanaged changes, which only the next check for drift ends;
- `DRIFTED` and a task's address: 1 until a run has looked at the task's drifted resource. The result says if it loops;
- `PROBE`: 1 if a check for drift could not reach the host, or a read has failed there;
- `LOGIN`: 1 if the host has refused a new login after a change, with the reason as the result;
- `HANDLER` and the key of a `PendingWork`: its name as the result, and a count of 1 while it is pending;
- `UPDATE`: 1 while a `pull` cannot update its checkout;
- `IDLE`: a `pull` has found nothing new;
- `RETIRED`: the row is hidden until the next run, and all earlier results are void;
- `ROLLBACK`: the run was a rollback, to the run in the result;
- `MOVED`: the host, or else the playbook, has the new name in the result.

These are about a playbook, and have no host:

- `SELECTS`, `EXPECTS`: the host patterns of its plays (see `selections`);
- `STACK`: it has run with the `--stack` in the result;
- `SHARED`: 1 if its run belongs to a shared history.

A finding without a playbook counts for all playbooks of its project, or without that, of all projects.
"""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import Any, NamedTuple

from pyplay.history.attempts import BEGUN, FINISHED, INTENDED, REVERTED, UNTOLD, WITHDRAWN
from pyplay.history.journal import Tables, results_by_playbook
from pyplay.language.playbook.addresses import Address
lazy from pyplay.history.old_logs import upgraded

START, RUN, SUCCESS, FAILURE, ERROR, CHECK = "start", "run", "success", "failure", "error", "check"
DRIFT, HANDLER, UPDATE, IDLE, RETIRED, MOVED = "drift", "handler ", "update", "idle", "retired", "moved"
UNDO, PROBE, SELECTS, EXPECTS, STACK, SHARED = "undo", "probe", "selects", "expects", "stack", "shared"
DRIFTED, IN_LOOP, UNDOING, LOGIN = "drifted ", "item", "undoing ", "login"
ROLLBACK, UNMANAGED = "rollback", "unmanaged"
NOT_REACHED, UNREAD = "not reached", "unread source"
_BAD_RESULTS = ("unreachable", "failed", "interrupted")
_STAGES = (BEGUN, INTENDED, UNTOLD, REVERTED, FINISHED, WITHDRAWN)
"""If the machine of a `pull` takes part under two names, the first of these counts."""


class Finding(NamedTuple):
    """`address` is the host's `HostIdentity`, as text."""

    project: str
    playbook: str
    host: str
    address: str
    aspect: str
    result: str
    number: int


def findings_of(tables: Tables, outcome: str) -> Iterator[Finding]:
    """Yield the findings of the run whose log has these `tables`. A later one replaces an earlier one."""
    if "version" not in tables:
        tables = upgraded(tables, outcome)
    log, results = _Log(tables, outcome), results_by_playbook(tables)
    addresses: dict[str, str] = {row[0]: row[1] for row in tables.get("addresses", ())}
    for path, project, playbook in tables.get("playbooks", ()):
        for host, aspect, result, number in log.findings_for(path, results[path]):
            yield Finding(project, playbook, host, addresses.get(host, ""), aspect, result, number)
    if outcome != "running":
        for note in map(Finding._make, tables.get("notes", ())):
            yield note._replace(host=log.name(note.host))


def drift_looked_at(
    tables: Tables, runs: Iterable[Finding], open_drift: Mapping[tuple[str, str], str]
) -> Iterator[Finding]:
    """Yield a finding that ends each `open_drift`, by host and aspect, whose task this run has carried out.

    `runs` are its findings of the aspect RUN. A loop may have skipped the item, and `--no-refresh` the whole task.
    There, only a change is evidence. An address that starts with no playbook of this run has that one's former name.
    """
    log, aspects = _Log(tables, ""), {row[0]: DRIFTED + row[3] for row in tables.get("tasks", ())}
    playbooks = {Address(aspect).steps[0] for aspect in aspects.values()}
    today: defaultdict[tuple[str, str], list[str]] = defaultdict(list)
    for host, aspect in open_drift:
        playbook, rest = Address(aspect).split_first()
        for each in [playbook] if playbook in playbooks else playbooks:
            today[host, Address(each).prefix + rest].append(aspect)
    ended: defaultdict[str, set[str]] = defaultdict(set)
    for _, task, name, status, *_ in tables.get("results", ()):
        host = log.name(name)
        for aspect in today.get((host, aspects[task]), ()):
            has_looked = status == "ok" and open_drift[host, aspect] != IN_LOOP and "unrefreshed" not in tables
            ended[host].update([aspect] if has_looked or status == "changed" else ())
    for run in runs:
        yield from (run._replace(aspect=aspect, result="", number=0) for aspect in ended[run.host])


class _Log:
    def __init__(self, tables: Tables, outcome: str) -> None:
        self._tables, self._outcome, self._is_check = tables, outcome, bool(tables["run"][0][7])
        is_whole, _, self._own_name = tables["scope"][0]
        self._results = {FINISHED: "ok" if is_whole else "partial", REVERTED: "reverted", UNTOLD: "partial"}

    def name(self, host: str) -> str:
        """Return the name under which the team knows `host`. A `pull` is about its own machine alone."""
        return self._own_name if self._own_name and host in ("localhost", "127.0.0.1") else host

    def findings_for(self, path: str, results: Sequence[Sequence[Any]]) -> Iterator[tuple[str, str, str, int]]:
        """Yield the host, aspect, result and number of each finding about the playbook at `path`."""
        stages = self._stages(path)
        if self._outcome == "running":
            yield from ((host, START, "unfinished", 0) for host in stages)
            return
        failures, changed = self._tally(results)
        if self._is_check:
            yield from self._checks(failures, changed)
        else:  # a host may fail before it begins, as at its `vars_files`, or in a prune after it has left the plays
            stages |= dict.fromkeys(failures.keys() & changed.keys(), BEGUN)
        for host, stage in stages.items():
            if stage == INTENDED:
                yield host, ERROR, NOT_REACHED, 1
                continue
            result = failures.get(host) or self._results.get(stage, "interrupted")
            if result == "ok" and "unrefreshed" in self._tables and not changed[host]:
                result = "partial"  # it may have taken all its answers from the plan
            yield host, RUN, result, changed[host]
            yield from ((host, UNDOING + run, result, changed[host]) for (run,) in self._tables.get("undoes", ()))
            if result == "reverted" and self._tables["run"][0][1] == "undo":
                yield host, UNDO, result, changed[host]
            elif result != "partial" and "undoes" not in self._tables:
                yield host, SUCCESS if result == "ok" else FAILURE, result, changed[host]

    def _stages(self, path: str) -> dict[str, str]:
        last = {host: stage for playbook, host, stage in self._tables.get("attempts", ()) if playbook == path}
        named = {self.name(host): stage for stage in reversed(_STAGES) for host in last if last[host] == stage}
        return {host: stage for host, stage in named.items() if stage != WITHDRAWN}

    def _tally(self, results: Sequence[Sequence[Any]]) -> tuple[dict[str, str], Counter[str]]:
        """Return by host its first bad result, and the number of tasks that changed something."""
        changes = {row[0] for row in self._tables.get("changes", ()) if bool(row[4]) == self._is_check}
        failures, changed = dict[str, str](), Counter[str]()
        for number, _, host, status, *_ in results:
            changed[self.name(host)] += number in changes
            if status in _BAD_RESULTS:
                failures.setdefault(self.name(host), status)
        return {self.name(host): "unreachable" for (host,) in self._tables.get("unreached", ())} | failures, changed

    def _checks(self, failures: dict[str, str], changed: Counter[str]) -> Iterator[tuple[str, str, str, int]]:
        stage = {"ok": FINISHED, "declined": FINISHED, "failed": UNTOLD}.get(self._outcome, BEGUN)
        for host, count in changed.items():
            result = failures.get(host) or self._results.get(stage, "interrupted")
            if count or result != "partial":  # a check of some tasks that finds nothing says nothing about the others
                yield host, CHECK, result, count
