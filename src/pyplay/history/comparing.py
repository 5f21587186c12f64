"""Compare two runs: how they were started, and what each task did on each host."""

lazy import sqlite3

from pyplay.history.schema import STATUSES
lazy from pyplay.history.queries import Document, History

_FIELDS = ("kind", "command", "directory", "user", "revision", "check_mode", "outcome", "exit_code")
_NOTABLE_SECONDS = 1.0
_NOTABLE_RATIO = 1.5


def compare(history: History, first: sqlite3.Row, second: sqlite3.Row) -> Document:
    """Return how the run `second` differs from `first`. Tasks are paired by address, and only common hosts compared."""
    heads = history.head(first), history.head(second)
    old_hosts, new_hosts = history.recap(first).keys(), history.recap(second).keys()
    common_hosts = sorted(old_hosts & new_hosts)
    old, new = _by_address(history, first), _by_address(history, second)
    results: list[Document] = []
    times: list[Document] = []
    for address, task in (new | {address: task for address, task in old.items() if address not in new}).items():
        before, after = (side.get(address, {"hosts": {}}) for side in (old, new))
        named = {"play": task["play"], "task": task["name"]}
        states = ((host, before["hosts"].get(host), after["hosts"].get(host)) for host in common_hosts)
        results += (named | {"host": host, "from": was, "to": now} for host, was, now in states if was != now)
        if address in old and address in new and _is_notable(before["seconds"], after["seconds"]):
            times.append(named | {"from": before["seconds"], "to": after["seconds"]})
    return {
        "from": heads[0],
        "to": heads[1],
        "differs": [field for field in _FIELDS if heads[0][field] != heads[1][field]],
        "hosts_added": sorted(new_hosts - old_hosts),
        "hosts_removed": sorted(old_hosts - new_hosts),
        "results": results,
        "times": sorted(times, key=lambda row: -abs(row["to"] - row["from"])),
    }


def _by_address(history: History, run: sqlite3.Row) -> dict[str, Document]:
    """Return the tasks with their status and resources by host. Several results on one host are merged."""
    tasks: dict[str, Document] = {}
    for task in history.tasks(run, outputs=False):
        merged = tasks.setdefault(task["address"] or task["name"], task | {"hosts": {}})
        merged["seconds"] = max(merged["seconds"], task["seconds"])
        for result in task["results"]:
            entry = merged["hosts"].setdefault(result["host"], {"status": result["status"], "resources": []})
            entry["status"] = min(entry["status"], result["status"], key=STATUSES.index)
            names = (f"{resource['kind']} {resource['name']}" for resource in result.get("resources", ()))
            entry["resources"] = sorted({*entry["resources"], *names})
    return tasks


def _is_notable(before: float, after: float) -> bool:
    return abs(after - before) >= _NOTABLE_SECONDS and max(before, after) >= _NOTABLE_RATIO * min(before, after)
