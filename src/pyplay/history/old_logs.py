"""Give a log from before version 4 the entries that `findings` reads. It has no intentions, only what has happened."""

import json
from collections.abc import Iterator
from pathlib import PurePath

from pyplay.history.attempts import BEGUN, FINISHED, REVERTED, UNTOLD
from pyplay.history.journal import Tables, results_by_playbook
from pyplay.history.origin import playbook_identity

_RESTRICTING_OPTIONS = ("--tags", "--skip-tags", "--start-at-task", "--target", "--step")


def upgraded(tables: Tables, outcome: str) -> Tables:
    """Return the `tables` of an old log as version 4 would have them."""
    tables = dict(tables)
    _, _, command, paths, directory, _, _, is_check, _ = tables["run"][0]
    if "scope" not in tables:  # before version 3, only the command tells; that of a saved plan has no options
        names = json.loads(paths)
        is_whole = all(name in command for name in names) and set(command.split()).isdisjoint(_RESTRICTING_OPTIONS)
        tables["scope"] = [[is_whole, "", ""]]
        tables["playbooks"] = [[name, *playbook_identity(str(PurePath(directory, name)))] for name in names]
    starts = [playbook for playbook, _ in tables.get("starts", ())]
    passed = set(starts) - set(starts[-1:])  # the run has gone on to another playbook
    tables["attempts"] = [] if is_check else [*_attempts(tables, outcome, passed)]
    tables["notes"] = [*_notes(tables, outcome, passed)]
    return tables


def _attempts(tables: Tables, outcome: str, passed: set[str]) -> Iterator[list[str]]:
    unfinished = {host for (host,) in tables.get("unfinished", ())}
    is_known = outcome in ("ok", "declined") or "concluded" in tables
    # The apply of a saved destroy has hosts, but no play and no recap.
    has_only_removals = tables.keys() & {"members", "reverted"} and not tables.keys() & {"starts", "hosts"}
    is_reverting = tables["run"][0][1] in ("destroy", "undo") or has_only_removals
    for path, results in results_by_playbook(tables).items():
        answered = {row[2] for row in results}
        for host in answered | {host for playbook, host in tables.get("members", ()) if playbook == path}:
            if is_reverting:
                has_finished = host not in unfinished if is_known else host in answered
                yield [path, host, REVERTED if has_finished else BEGUN]
            elif path in passed or (is_known and host not in unfinished):
                yield [path, host, FINISHED]
            else:
                yield [path, host, UNTOLD if outcome == "failed" and not is_known else BEGUN]


def _notes(tables: Tables, outcome: str, passed: set[str]) -> Iterator[list[object]]:
    addresses = {row[0]: row[1] for row in tables.get("addresses", ())}
    for path, *playbook in tables.get("playbooks", ()):
        for named, host, key, name, is_pending in tables.get("handlers", ()):
            if named == path:
                yield [*playbook, host, addresses.get(host, ""), f"handler {key}", name, int(is_pending)]
        for named, host, has_failed in tables.get("errors", ()):
            if named == path and path not in passed:
                yield [*playbook, host, addresses.get(host, ""), "error", "error", int(has_failed)]
        if (own_name := tables["scope"][0][2]) and outcome == "error" and path not in passed:
            for aspect in "run", "failure":
                yield [*playbook, own_name, addresses.get(own_name, ""), aspect, "failed", 0]
    for named, host, has_failed in tables.get("errors", ()):
        if not named:
            yield ["", "", host, "", "update", outcome, int(has_failed)]
    for host, result, number in tables.get("drift", ()):
        if number or result in ("ok", "replaced"):
            yield ["", "", host, addresses.get(host, ""), "drift", result, number]
