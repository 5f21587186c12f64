"""The reporter `jsonl`: each event as one line of JSON, when it happens."""

from collections.abc import Mapping
from typing import Any

from pyplay.base.source.shapes import JsonObject
from pyplay.report.dump import dump_utf8
from pyplay.report.records import (
    LoopLabels,
    included_record,
    play_record,
    recap_records,
    result_record,
    task_record,
    utc_text,
)
from pyplay.report.reporters.quiet import QuietReporter
from pyplay.tasks.contract.events import Event, HostEnd, Include, ItemEnd, PlayStart, RunEnd, TaskStart
lazy from pyplay.report.output import Output


class JsonLinesReporter(QuietReporter):
    """Writes events under the names and with the keys of Ansible's callback `jsonl`."""

    def __init__(self, output: Output, *, indent: int = 0, custom_stats: bool = False) -> None:
        super().__init__(output)
        self._indent, self._custom_stats = indent or None, custom_stats
        self._plays = 0
        self._tasks: dict[int, tuple[TaskStart, str]] = {}
        self._task_id = 0
        self._labels = LoopLabels()

    def play_started(self, play: PlayStart) -> None:
        """Write that a play begins."""
        self._plays += 1
        self._tasks.clear()
        record = play_record(play, self._plays, {"start": utc_text(play.time)})
        self._write(play, "v2_playbook_on_play_start", {"play": record, "tasks": []})

    def task_started(self, task: TaskStart) -> None:
        """Write that a task begins."""
        super().task_started(task)
        started = utc_text(task.time)
        self._tasks[task.id], self._task_id = (task, started), task.id
        name = "handler_task" if task.handler else "task"
        self._write(task, f"v2_playbook_on_{name}_start", {"task": task_record(task, {"start": started}), "hosts": {}})

    def item_ended(self, event: ItemEnd) -> None:
        """Store the item's label."""
        super().item_ended(event)
        self._labels.add(event.item)

    def host_ended(self, event: HostEnd) -> None:
        """Write how the task ended on a host."""
        result = event.result
        super().host_ended(event)
        state = "unreachable" if result.unreachable else "failed" if result.failed else "skipped"
        state = state if result.unreachable or result.failed or result.skipped else "ok"
        task, started = self._tasks.get(result.task_id) or self._tasks[self._task_id]
        labels = self._labels.pop_for(result.host)
        record = result_record(result, task.action, labels, verbosity=self.output.verbosity)
        self._write_result(event, state, (task, started), result.host, record)

    def included(self, event: Include) -> None:
        """Write an `ok` result of the include task for each host that included the file."""
        task, started = self._tasks[self._task_id]
        for host in event.hosts:
            self._write_result(event, "ok", (task, started), host, included_record(task.action))

    def _write_result(
        self, event: Event, state: str, task_and_start: tuple[TaskStart, str], host: str, record: JsonObject
    ) -> None:
        task, started = task_and_start
        ended = task_record(task, {"start": started, "end": utc_text(event.time)})
        self._write(event, f"v2_runner_on_{state}", {"hosts": {host: record}, "task": ended})

    def run_ended(self, event: RunEnd) -> None:
        """Write the statistics."""
        self._write(event, "v2_playbook_on_stats", recap_records(event, custom_stats=self._custom_stats))

    def _write(self, event: Event, name: str, values: Mapping[str, Any]) -> None:
        line = {"_event": name, "_timestamp": utc_text(event.time), **values}
        self.output.out(self.output.masked_json(dump_utf8(line, indent=self._indent, separators=(",", ":"))) + "\n")
