"""The default reporter on a terminal. It differs from `text` only in its failures, and in how the run ends.

The first failure of a task is printed at once. Equal failures on other hosts are *folded* into it: one line names those
hosts when the task ends.
"""

from __future__ import annotations

import re
from collections import Counter
from collections.abc import Collection, Iterable, Iterator, Mapping
from dataclasses import field

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import ResultView
from pyplay.report.display_options import OutputOptions
from pyplay.report.lines import host_and_delegate, item_label
from pyplay.report.live.rows import format_duration
from pyplay.report.output import Output, format_banner
from pyplay.report.places import line_of
from pyplay.report.recap import fitted_recap_lines
from pyplay.report.reporters.text import TextReporter
from pyplay.report.shown import join_names, one_line
from pyplay.tasks.contract.events import Event, HostStats, PlayStart, RunEnd, RunStart, TaskStart
from pyplay.tasks.contract.messages import ItemResult, TaskResult
lazy from pyplay.report.failure_text import failure_text

MAX_NAMED_HOSTS = 6
MAX_SUMMARY_ENTRIES = 20
_MAX_SUMMARY_WIDTH = 200
UNFOLDED_VERBOSITY = 2
_OUTCOMES = ("ok", "changed", "interrupted", "failed", "unreachable")


@dataclass(slots=True, eq=False)
class _Failure:
    """A failure that was printed for the host `first`. `folded` holds the hosts that are not named yet."""

    first: str
    prefix: str  # the word before the host
    state: str  # the text after the host
    reason: str  # for the summary
    colour: str
    ignored: bool
    private: bool
    folded: dict[str, bool] = field(default_factory=dict[str, bool])  # see `likeness_text`


class TerminalReporter(TextReporter):
    """Writes the run for a person at a terminal. `summarized` has the hosts whose failures it has listed at the end."""

    def __init__(self, output: Output, display_options: OutputOptions) -> None:
        super().__init__(output, display_options)
        self.summarized: set[str] = set()
        self._start = 0.0
        self._tasks: dict[int, TaskStart] = {}
        self._printed: dict[tuple[object, ...], _Failure] = {}
        self._unnamed: dict[_Failure, None] = {}  # the failures that have folded hosts
        self._seen_failing: set[str] = set()  # the hosts whose current task has printed a failure
        # by task and reason, the hosts, each with the number of its tasks that had failed before
        self._summary: dict[tuple[str, str], dict[str, int]] = {}
        self._failed_tasks: dict[str, dict[int, int]] = {}  # by host and task, that number

    def run_started(self, event: RunStart) -> None:
        """Record the time."""
        self._start = event.time
        super().run_started(event)

    def play_started(self, play: PlayStart) -> None:
        """Name the folded hosts, then write the banner."""
        self._name_folded_hosts()
        super().play_started(play)

    def no_hosts_remaining(self, event: Event) -> None:
        """Name the folded hosts, then write the banner."""
        self._name_folded_hosts()
        super().no_hosts_remaining(event)

    def task_started(self, task: TaskStart) -> None:
        """Name the folded hosts, then write the banner."""
        self._name_folded_hosts()
        self._tasks[task.id] = task
        super().task_started(task)

    def run_ended(self, event: RunEnd) -> None:
        """Write the recap, the failures and the totals."""
        self._name_folded_hosts()
        super().run_ended(event)
        if lines := list(self._summary_lines(event.stats)):
            self._output.line(format_banner("FAILURES", self._output.width))
            for line, colour in lines:
                self._output.wrapping().line(line, colour)
            self._output.line("")
        if event.stats or event.interrupted:
            self._output.line(_totals(event, event.time - self._start))

    def _recap_lines(self, stats: Mapping[str, HostStats]) -> Iterable[str]:
        return fitted_recap_lines(stats, self._output)

    def _write_failed(
        self, ended: ItemResult | TaskResult, shown: ResultView, action: str, *, with_details: bool = True
    ) -> None:
        del shown
        if not with_details:  # its items have shown the failure
            return
        result, output = ended.result, self._output
        unreachable = bool(result.get("unreachable"))
        text = failure_text(result, action, ended.host, private=ended.private, verbosity=output.verbosity)
        is_item = isinstance(ended, ItemResult)
        state = ": UNREACHABLE!" if unreachable else ": FAILED!"
        state = f" (item={item_label(ended, str)}){state}" if is_item else state
        keys = [
            (ended.task_id, state, ended.ignored, likeness)
            for likeness in text.likeness(ended.host, unreachable=unreachable)
        ]
        failure = next(filter(None, map(self._printed.get, keys)), None)
        if failure is not None and failure.first != ended.host and output.verbosity < UNFOLDED_VERBOSITY:
            failure.folded[ended.host] = not unreachable and keys[0] not in self._printed
            self._unnamed[failure] = None
        else:
            failure = _Failure(
                first=ended.host,
                prefix="failed" if is_item else "fatal",
                state=state,
                reason=text.cause or text.message,
                colour="unreachable" if unreachable else "error",
                ignored=ended.ignored,
                private=ended.private,
            )
            self._printed.update(dict.fromkeys(keys, failure))
            self._seen_failing.add(ended.host)
            line = f"{failure.prefix}: [{host_and_delegate(ended, str)}]{state} {text.message}"
            self._write_failure(output.safe(line), failure.colour)
            if text.details:
                self._write_failure_line(output.safe("\n".join(text.details)), "")
            if place := self._failures.source(result, self._task_of(ended).path, private=ended.private):
                self._write_failure_line(place, "error")
        if not ended.ignored:
            task = self._task_of(ended)
            title = f"{task.name} ({line_of(task.path)})" if task.path else task.name
            failed = self._failed_tasks.setdefault(ended.host, {})
            number = failed.setdefault(ended.task_id, len(failed))
            self._summary.setdefault((title, failure.reason), {})[ended.host] = number

    def _write_banner(self, banner: str) -> None:
        """Write a banner. A name that is wider than the usual banner is wrapped."""
        replace(self._output, columns=self._output.width + 1).wrapping().line(banner)

    def _write_failure_line(self, text: str, colour: str) -> None:
        """Write a part of a failure, wrapped to the terminal."""
        if self._display_options.failed_stderr:
            super()._write_failure_line(text, colour)
        else:
            self._flush_banner()
            self._output.wrapping().line(text, colour)

    def _write_ending(self, result: TaskResult) -> None:
        """Write `...ignoring` only below a failure that was printed."""
        if result.retried:
            self._forget_failure(result)
        if result.host in self._seen_failing or not (result.failed or result.unreachable):
            super()._write_ending(result)
        self._seen_failing.discard(result.host)

    def _forget_failure(self, result: TaskResult) -> None:
        """Leave the task of `result` out of the summary."""
        number = self._failed_tasks.get(result.host, {}).pop(result.task_id, None)
        for numbers in self._summary.values():
            if number is not None and numbers.get(result.host) == number:
                del numbers[result.host]

    def _task_of(self, ended: ItemResult | TaskResult) -> TaskStart:
        return self._tasks.get(ended.task_id, self._task)

    def _name_folded_hosts(self) -> None:
        for failure in self._unnamed:
            likeness = failure.reason if failure.private else likeness_text(failure.first, failure.folded)
            line = f"{failure.prefix}: [{host_list(failure.folded, self._output.verbosity)}]{failure.state} {likeness}"
            self._write_failure_line(self._output.safe(line), failure.colour)
            if failure.ignored:
                self._write_line("...ignoring", "skip")
            failure.folded.clear()
        self._unnamed.clear()

    def _summary_lines(self, stats: Mapping[str, HostStats]) -> Iterator[tuple[str, str]]:
        """Yield lines and their colours. As many of a host's first failures as were rescued are left out."""

        def counts(host: str, number: int) -> bool:
            own = stats.get(host, HostStats())
            return bool(own.failed or own.unreachable) and number >= min(own.rescued, len(self._failed_tasks[host]) - 1)

        entries = [
            (key, hosts)
            for key, numbers in self._summary.items()
            if (hosts := [host for host in numbers if counts(host, numbers[host])])
        ]
        previous_title = None
        for (title, reason), hosts in entries[:MAX_SUMMARY_ENTRIES]:
            if title != previous_title:
                yield one_line(title), ""
            previous_title = title
            self.summarized.update(hosts)
            masked = self._output.mask(reason)
            if len(hosts) > 1 and re.search(rf"(?<!\w){re.escape(hosts[0])}(?!\w)", masked):
                masked = f"for example on {hosts[0]}: {masked}"
            short = shorten(masked, _MAX_SUMMARY_WIDTH)
            yield one_line(f"  [{host_list(hosts, self._output.verbosity)}] {short}"), "error"
        if len(entries) > MAX_SUMMARY_ENTRIES:
            yield f"and {len(entries) - MAX_SUMMARY_ENTRIES} more, shown above", ""


def likeness_text(first: str, folded: Mapping[str, bool]) -> str:
    """Say how the `folded` hosts have failed. Each maps to whether its text has its own name where `first` has its."""
    return f"the same as on {first}" + (", apart from the host's name" if any(folded.values()) else "")


def host_list(hosts: Collection[str], verbosity: int) -> str:
    """Return the names of `hosts`. Without `verbosity`, a long list is cut short."""
    names = sorted(hosts)
    return join_names(names, len(names) if len(names) <= MAX_NAMED_HOSTS or verbosity else MAX_NAMED_HOSTS - 1)


def _totals(event: RunEnd, seconds: float) -> str:
    """Return a line such as `3 hosts in 0:07: 3 changed, 2 failed`. A host that changed and failed counts as both."""
    interrupted = {task.host for task in event.interrupted}
    hosts = interrupted.union(event.stats)
    counts = Counter(
        _worst_outcome(event.stats.get(host, HostStats()), interrupted=bool(interrupted)) for host in hosts
    )
    counts["changed"] = len(
        {host for host, stats in event.stats.items() if stats.changed}
        | {task.host for task in event.interrupted if task.changed}
    )
    outcomes = ", ".join(f"{counts[outcome]} {outcome}" for outcome in _OUTCOMES if counts[outcome])
    return f"{len(hosts)} host{'s' * (len(hosts) != 1)} in {format_duration(seconds)}: {outcomes}"


def _worst_outcome(stats: HostStats, *, interrupted: bool) -> str:
    if stats.unreachable or stats.failed:
        return "unreachable" if stats.unreachable else "failed"
    return "interrupted" if interrupted else "changed" if stats.changed else "ok"
