"""Convert plays, tasks, results and statistics to the mappings (*records*) that the JSON reporters print.

The keys match those of Ansible's callbacks `json` and `jsonl`, so that existing parsers keep working.
"""

from collections.abc import Mapping, Sequence
from datetime import UTC, datetime
from typing import Any

from pyplay.report.places import line_of
from pyplay.report.shown import NO_TRACEBACK, censor
lazy from pyplay.base.source.shapes import ResultView
lazy from pyplay.tasks.contract.events import HostStats, PlayStart, RunEnd, TaskStart
lazy from pyplay.tasks.contract.messages import ItemResult, TaskResult

_STATE_KEYS = ("failed", "skipped")
"""Keys that a task's record has only if they are true. The records of loop items never have them."""
_CALLBACK_KEYS = ("_ansible_verbose_always", "_ansible_verbose_override")
"""Internal keys that `register` drops, but that callbacks receive."""


def identifier(number: int) -> str:
    """Return the task or play id `number` in the form of a UUID. It is unique only within a run."""
    return f"00000000-0000-4000-8000-{number:012x}"


def play_record(play: PlayStart, number: int, duration: Mapping[str, str]) -> dict[str, Any]:
    """Return the record of a play. `number` is its position in the run, starting at 1."""
    return {
        "duration": duration,
        "id": identifier(number),
        "name": play.name,
        "path": line_of(play.path),
    }


def task_record(task: TaskStart, duration: Mapping[str, str]) -> dict[str, Any]:
    """Return the record of a task."""
    return {"duration": duration, "id": identifier(task.id), "name": task.name, "path": line_of(task.path)}


class LoopLabels:
    """The labels of loop items by host, kept until the host's loop ends."""

    def __init__(self) -> None:
        self._labels: dict[str, list[Any]] = {}

    def add(self, item: ItemResult) -> None:
        """Store the label of a finished loop item. Without `loop_control.label`, the label is the item itself."""
        if not item.retry:
            value = item.result.get(str(item.result.get("ansible_loop_var", "item")))
            self._labels.setdefault(item.host, []).append(value if item.label is None else item.label)

    def pop_for(self, host: str) -> list[Any]:
        """Remove and return the labels of the loop that has just ended on `host`."""
        return self._labels.pop(host, [])


def included_record(action: str) -> dict[str, Any]:
    """Return the record of a task that included a file."""
    return {"changed": False, "action": action}


def result_record(ended: TaskResult, action: str, labels: Sequence[Any], *, verbosity: int) -> dict[str, Any]:
    """Return the record of a task's result: the values that `register` would store, plus `action`.

    `action` is the module's name as written in the playbook, and `labels` are the labels of the loop items.
    """
    result = censor(ended.result, private=ended.private, looped=ended.looped)
    record = _filter_keys(result, verbosity, private=ended.private)
    if ended.looped:
        items = result.get("results") or ()
        record["results"] = [_filter_keys(item, verbosity, private=ended.private) for item in items]
        for item, label in zip(record["results"], () if ended.private else labels, strict=False):
            item["_ansible_item_label"] = label
    if ended.delegate and not ended.private:
        address = {"ansible_host": ended.delegate_address} if ended.delegate_address else {}
        record["_ansible_delegated_vars"] = {"ansible_delegated_host": ended.delegate, **address}
    record.update({key: True for key, is_set in zip(_STATE_KEYS, (ended.failed, ended.skipped), strict=True) if is_set})
    record["action"] = action
    return record


def _filter_keys(result: ResultView, verbosity: int, *, private: bool) -> dict[str, Any]:
    record = {
        key: value
        for key, value in result.items()
        if key not in _STATE_KEYS and (key in _CALLBACK_KEYS or not str(key).startswith("_ansible_"))
    }
    if verbosity < 3:
        record.pop("invocation", None)
        if "exception" in record:
            record["exception"] = NO_TRACEBACK
    if private:
        record["_ansible_no_log"] = True
    return record


def _stats_record(stats: Mapping[str, HostStats]) -> dict[str, dict[str, int]]:
    """Return the statistics of each host."""
    return {
        host: {
            "changed": s.changed,
            "failures": s.failed,
            "ignored": s.ignored,
            "ok": s.ok,
            "rescued": s.rescued,
            "skipped": s.skipped,
            "unreachable": s.unreachable,
        }
        for host, s in sorted(stats.items())
    }


def recap_records(event: RunEnd, *, custom_stats: bool) -> dict[str, Any]:
    """Return the records of the run's end. `interrupted` is present only if a task was left without a result."""
    records = {**_custom_records(event.custom, shown=custom_stats), "stats": _stats_record(event.stats)}
    if event.interrupted:
        records["interrupted"] = [
            {"changed": task.changed, "host": task.host, "state": task.state, "task": task.name}
            for task in event.interrupted
        ]
    return dict(sorted(records.items()))


def _custom_records(custom: Mapping[str, Any], *, shown: bool) -> dict[str, Any]:
    """Return the `set_stats` values per host and for the run. If `shown` is false, both are empty."""
    if not shown:
        return {"custom_stats": {}, "global_custom_stats": {}}
    per_host = {host: values for host, values in custom.items() if host != "_run"}
    return {"custom_stats": per_host, "global_custom_stats": custom.get("_run", {})}


def utc_text(time: float) -> str:
    """Return seconds since the epoch as `2026-01-31T12:00:00.000000Z`."""
    return datetime.fromtimestamp(time, UTC).strftime("%Y-%m-%dT%H:%M:%S.%fZ")
