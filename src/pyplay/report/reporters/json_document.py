"""The reporter `json`: prints the whole run as one JSON document when the run ends."""

from __future__ import annotations

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import field

from pyplay.base.dataclass import dataclass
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


@dataclass(slots=True)
class _Task:
    start: TaskStart
    duration: dict[str, str]
    hosts: dict[str, str] = field(default_factory=dict[str, str])  # each host's result, already encoded as JSON


@dataclass(slots=True)
class _Play:
    start: PlayStart
    number: int
    duration: dict[str, str]
    tasks: dict[int, _Task] = field(default_factory=dict[int, _Task])


class JsonReporter(QuietReporter):
    """Encodes each result as JSON when it arrives, and writes the whole document when the run ends.

    Encoding early saves memory, because Python objects are many times larger than their JSON text.
    """

    def __init__(self, output: Output, *, indent: int = 4, custom_stats: bool = False) -> None:
        super().__init__(output)
        self._indent, self._custom_stats = indent or None, custom_stats
        self._plays: list[_Play] = []
        self._task: _Task | None = None
        self._labels = LoopLabels()

    def play_started(self, play: PlayStart) -> None:
        """Begin the play's entry."""
        self._plays.append(_Play(play, len(self._plays) + 1, {"start": utc_text(play.time)}))
        self._task = None

    def task_started(self, task: TaskStart) -> None:
        """Begin the task's entry, or reuse it if other hosts reached the task earlier."""
        super().task_started(task)
        tasks = self._plays[-1].tasks
        self._task = tasks.setdefault(task.id, _Task(task, {"start": utc_text(task.time)}))

    def item_ended(self, event: ItemEnd) -> None:
        """Store the item's label."""
        super().item_ended(event)
        self._labels.add(event.item)

    def host_ended(self, event: HostEnd) -> None:
        """Store the host's result."""
        result = event.result
        super().host_ended(event)
        labels = self._labels.pop_for(result.host)
        task = self._plays[-1].tasks.get(result.task_id, self._task)
        if task is not None:
            record = result_record(result, task.start.action, labels, verbosity=self.output.verbosity)
            self._store_result(event, task, result.host, record)

    def included(self, event: Include) -> None:
        """Record the include task as done on its hosts."""
        if self._task is not None:
            for host in event.hosts:
                self._store_result(event, self._task, host, included_record(self._task.start.action))

    def _store_result(self, event: Event, task: _Task, host: str, record: JsonObject) -> None:
        task.hosts[host] = dump_utf8(record, indent=self._indent)
        task.duration["end"] = self._plays[-1].duration["end"] = utc_text(event.time)

    def run_ended(self, event: RunEnd) -> None:
        """Write the document."""
        records = recap_records(event, custom_stats=self._custom_stats)
        entries = {key: [dump_utf8(value, indent=self._indent)] for key, value in records.items()}
        for chunk in self._encode_object(
            [*entries.items(), ("plays", self._encode_array(map(self._encode_play, self._plays)))]
        ):
            self.output.out(self.output.masked_json(chunk))
        self.output.out("\n")

    def _encode_play(self, play: _Play) -> Iterator[str]:
        record = dump_utf8(play_record(play.start, play.number, play.duration), indent=self._indent)
        tasks = self._encode_array(map(self._encode_task, play.tasks.values()))
        return self._encode_object([("play", [record]), ("tasks", tasks)])

    def _encode_task(self, task: _Task) -> Iterator[str]:
        record = dump_utf8(task_record(task.start, task.duration), indent=self._indent)
        hosts = self._encode_object([(host, [task.hosts[host]]) for host in sorted(task.hosts)])
        return self._encode_object([("hosts", hosts), ("task", [record])])

    def _encode_object(self, entries: Sequence[tuple[str, Iterable[str]]]) -> Iterator[str]:
        """Yield a JSON object in chunks. Each entry is a key and the chunks of its encoded value."""
        return self._encode_container(
            "{}", ((f"{dump_utf8(key)}: ", value) for key, value in sorted(entries, key=lambda entry: entry[0]))
        )

    def _encode_array(self, values: Iterable[Iterable[str]]) -> Iterator[str]:
        return self._encode_container("[]", (("", value) for value in values))

    def _encode_container(self, brackets: str, entries: Iterable[tuple[str, Iterable[str]]]) -> Iterator[str]:
        blanks, newline = (" " * self._indent, "\n") if self._indent else ("", "")
        separator = newline
        yield brackets[0]
        for key, value in entries:
            yield f"{separator}{blanks}{key}"
            separator = f",{newline or ' '}"
            for chunk in value:
                yield chunk.replace("\n", f"\n{blanks}")  # JSON strings contain no literal newlines
        yield newline * (separator != newline) + brackets[1]
