"""The default reporter, which matches the output of `ansible-playbook` line for line."""

from collections.abc import Iterable, Mapping, Sequence
from itertools import groupby

from pyplay.base.diagnostics.model import PLUGIN_MESSAGE
from pyplay.base.source.shapes import ResultView
from pyplay.report.display_options import OutputOptions
from pyplay.report.failures import FailureFormatter
from pyplay.report.lines import (
    arguments_text,
    has_failed_items,
    host_and_delegate,
    item_label,
    meta_lines,
    without_item,
)
from pyplay.report.output import Output, format_banner
from pyplay.report.places import line_of
from pyplay.report.recap import custom_lines, interrupted_line, recap_line, with_equal_hosts_joined
from pyplay.report.result_text import result_text
from pyplay.report.shown import censor, is_debug, is_gathered_facts, is_verbose, one_line
from pyplay.report.warner import Warner
from pyplay.tasks.contract.events import (
    CommandOutput,
    Event,
    HostEnd,
    HostStart,
    HostStats,
    Include,
    ItemEnd,
    JobPoll,
    MetaAction,
    PlayStart,
    Reporter,
    RunEnd,
    RunStart,
    TaskStart,
    Warned,
)
from pyplay.tasks.contract.messages import FileChange, ItemResult, JobState, TaskResult

_MAX_FILES = 30  # for one task and host


class TextReporter(Reporter):
    """Writes the run as text to `output`."""

    def __init__(self, output: Output, display_options: OutputOptions = OutputOptions()) -> None:  # noqa: B008  # a frozen value
        self._output, self._display_options = output, display_options
        self._warner = Warner(output)
        self._failures = FailureFormatter(output.safe_error if display_options.failed_stderr else output.safe)
        self._task = TaskStart(name="")
        self._pending_banner = self._pending_play = ""
        self._items_shown: set[str] = set()  # hosts for which a loop item of the current task was printed

    # -- the run -------------------------------------------------------------------------------------------------

    def run_started(self, event: RunStart) -> None:
        """Write the playbooks' names at -vv and above, and the DRY RUN banner if it is enabled."""
        if self._display_options.dry_run:
            self._write_line(f"\n{format_banner('DRY RUN', self._output.width)}")
        if self._output.verbosity >= 2:
            for playbook in event.playbooks:
                self._write_line(f"\n{format_banner(self._output.safe(f'PLAYBOOK: {playbook}'), self._output.width)}")

    def play_started(self, play: PlayStart) -> None:
        """Write the play's banner. If the previous task's banner is still delayed, it is discarded."""
        self._pending_banner = ""
        title = self._output.safe(f"PLAY [{play.name}]") if play.name else "PLAY"
        self._pending_play = f"\n{format_banner(title + self._check_mode_marker(play), self._output.width)}"
        if not self._display_options.brief:
            self._flush_banner()

    def no_hosts_matched(self, event: Event) -> None:
        """Report that the play is skipped."""
        del event
        self._write_line("skipping: no hosts matched", "skip")

    def no_hosts_remaining(self, event: Event) -> None:
        """Report that no host is left."""
        del event
        self._write_line(f"\n{format_banner('NO MORE HOSTS LEFT', self._output.width)}")

    def task_started(self, task: TaskStart) -> None:
        """Write the task's banner. If ok or skipped results are hidden, delay the banner until a result is shown."""
        self._task = task
        self._failures.start(task.path)
        kind = "RUNNING HANDLER" if task.handler else "TASK"
        # Like ansible-core, add the space even if there are no arguments.
        arguments = f" {arguments_text(task)}" if self._display_options.arguments and not task.private else ""
        title = self._output.safe(f"{kind} [{task.name}{arguments}]") + self._check_mode_marker(task)
        self._pending_banner = f"\n{format_banner(title, self._output.width)}"
        if self._output.verbosity >= 2 and task.path:
            self._pending_banner += f"\ntask path: {line_of(task.path)}"
        if self._display_options.skipped and self._display_options.ok:
            self._flush_banner()

    def host_started(self, event: HostStart) -> None:
        """Report that a host starts a task, if `show_per_host_start` is enabled."""
        host = event.host
        if self._display_options.host_start:
            kind = "HANDLER" if self._task.handler else "TASK"
            self._write_line(self._output.safe(f" [started {kind}: {self._task.name} on {host}]"))

    def command_wrote(self, event: CommandOutput) -> None:
        """Write a delayed banner, since another reporter prints the command's lines next."""
        del event
        self._flush_banner()

    def included(self, event: Include) -> None:
        """Write the name of the included file and the hosts that include it."""
        path, hosts, label = event.path, event.hosts, event.label
        if self._display_options.included:
            text = self._output.safe(f"included: {path} for {', '.join(hosts)}")
            self._write_line(f"{text} => (item={self._output.safe(str(label))})" if label else text, "included")

    def meta_acted(self, event: MetaAction) -> None:
        """Write what a meta action did, at -vv and above."""
        if self._output.verbosity >= 2:
            for line in meta_lines(event.action, event.hosts):
                self._write_line(self._output.safe(line), "verbose")

    def run_ended(self, event: RunEnd) -> None:
        """Write the recap, one line per host in order of name. The brief form joins equal hosts."""
        self._pending_banner = self._pending_play = ""
        is_brief = self._display_options.brief
        if is_brief and not (event.stats or event.interrupted):
            return
        self._write_line(f"\n{format_banner('PLAY RECAP', self._output.width)}")
        for line in self._recap_lines(with_equal_hosts_joined(event.stats) if is_brief else event.stats):
            self._write_line(line)
        self._write_line("")
        if event.interrupted:
            for task in event.interrupted:
                self._write_line(interrupted_line(task, self._output))
            self._write_line("")
        if event.custom and self._display_options.custom_stats:
            self._write_line(f"{format_banner('CUSTOM STATS:', self._output.width)}")
            for line in custom_lines(event.custom, self._output.safe):
                self._write_line(line)
            self._write_line("")
        if self._display_options.dry_run:
            self._write_line(f"\n{format_banner('DRY RUN', self._output.width)}")

    def _recap_lines(self, stats: Mapping[str, HostStats]) -> Iterable[str]:
        return (recap_line(host, stats[host], self._output) for host in sorted(stats))

    # -- results -------------------------------------------------------------------------------------------------

    def item_ended(self, event: ItemEnd) -> None:
        """Write the line of a loop item, or of an `until` attempt that failed."""
        item, action = event.item, event.action
        host = host_and_delegate(item, self._output.safe)
        result = item.result
        if item.retry:
            retries_left = int(result.get("retries") or 0) - int(result.get("attempts") or 0)
            text = f"FAILED - RETRYING: [{host}]: {self._task.name} ({retries_left} retries left)."
            self._write_line(text + self._format_attempt(item), "verbose")
            return
        self._items_shown.add(item.host)
        self._warner.of_result(result, self._task.path, private=item.private)
        label = item_label(item, self._output.safe)
        shown = without_item(result) if item.label is not None and not self._output.verbosity else result
        shown = censor(result, private=True) if item.private else shown
        if result.get("failed") or result.get("unreachable"):
            self._write_failed(item, shown, action)
        elif result.get("skipped"):
            if self._display_options.skipped:
                self._write_line(
                    f"skipping: [{host}] => (item={label}) {self._values_suffix(shown, action, always=False)}", "skip"
                )
        else:
            if item.diff:
                self._show_diff(result, private=item.private)
            state = "changed" if result.get("changed") else "ok"
            if state == "changed" or self._shows_ok(action):
                always = not item.private and is_verbose(result)
                self._write_line(
                    f"{state}: [{host}] => (item={label}){self._values_suffix(shown, action, always=always)}", state
                )

    def _format_attempt(self, item: ItemResult) -> str:
        """Return `Result was: …` for a failed `until` attempt.

        Below -vvv, return "" unless the result is always shown, like that of `debug`.
        """
        result = item.result
        if self._output.verbosity < 3 and (item.private or not is_verbose(result)):
            return ""
        result = censor(result, private=item.private)
        return f"Result was: {self._format_values(result, '', pretty=True)}"

    def job_asked(self, event: JobPoll) -> None:
        """Write the status of an async task."""
        report = event.report
        line = f"ASYNC {report.state.name} on {self._output.safe(report.host)}: jid={self._output.safe(report.job)}"
        if report.state is JobState.POLL:
            line += f" started={report.started} finished={report.finished}"
        self._write_line(line, "verbose" if report.state is not JobState.FAILED else "error")

    def host_ended(self, event: HostEnd) -> None:
        """Write a host's result line. For a loop, write only what the lines of its items have not shown."""
        result, action = event.result, event.action
        host = host_and_delegate(result, self._output.safe)
        shown = censor(result.result, private=result.private, looped=result.looped)
        shown_by_items = result.looped and result.host in self._items_shown
        # Reset here and not in `task_started`: other hosts may start other tasks while this host is still in its loop.
        self._items_shown.discard(result.host)
        if not shown_by_items:
            self._warner.of_result(result.result, self._task.path, private=result.private)
        if result.unreachable:
            self._write_failed(result, shown, action, with_details=not shown_by_items)
        elif result.failed:
            # ansible-core prints a final line for a failed `debug` loop, but not for other loops.
            if shown_by_items and has_failed_items(result.result) and is_debug(action) and not result.private:
                self._write_failed(result, shown, action, with_details=False)
            elif not shown_by_items or not has_failed_items(result.result):
                self._write_failed(result, shown, action)
        elif result.skipped:
            if self._display_options.skipped:
                rest = {key: value for key, value in shown.items() if key != "results"} if result.looped else shown
                skip_reason = result.upstream and f" (upstream failed: {self._output.safe(result.upstream)})"
                self._write_line(
                    f"skipping: [{host}]{skip_reason or self._values_suffix(rest, action, always=False)}", "skip"
                )
        elif not shown_by_items and not result.includes:
            self._write_success(host, result, shown, action)
        self._write_ending(result)
        self._write_files(result.files)

    def _write_files(self, files: Sequence[FileChange]) -> None:
        """List the files that changed while a task ran, and then write their diffs."""
        for host, group in groupby(files, lambda file: file.host):
            changes = list(group)
            shown = changes if self._output.verbosity else changes[:_MAX_FILES]
            self._write_line(one_line(f"files changed on {host} while this task ran:"), "changed")
            for file in shown:
                self._write_line("  " + one_line(f"{file.change} {file.path} {file.detail}".rstrip()), "changed")
            if len(changes) > len(shown):
                self._write_line(f"  and {len(changes) - len(shown)} more; -v lists them", "changed")
        if self._display_options.diffs:
            for file in files:
                if file.diff:
                    self._output.out(self._output.mask(self._output.diff(file.diff)))

    def _write_ending(self, result: TaskResult) -> None:
        if result.ignored:
            self._write_line("...ignoring", "skip")
        elif result.retried:
            self._write_line("...retrying the block", "skip")

    def _write_success(self, host: str, result: TaskResult, shown: ResultView, action: str) -> None:
        if result.diff:
            self._show_diff(result.result, private=result.private)
        state = "changed" if result.changed else "ok"
        if state == "changed" or self._shows_ok(action):
            always = not result.private and is_verbose(result.result)
            self._write_line(f"{state}: [{host}]{self._values_suffix(shown, action, always=always)}", state)

    def warned(self, event: Warned) -> None:
        """Write a warning to standard error, once per message and location.

        A message that a plugin prints during a task goes to standard output instead, below the task's banner.
        """
        diagnostic = event.diagnostic
        if diagnostic.code == PLUGIN_MESSAGE and self._task.name:
            self._write_line(self._output.safe(diagnostic.message))
        else:
            self._warner.warn(diagnostic)

    # -- helpers -------------------------------------------------------------------------------------------------

    def _shows_ok(self, action: str) -> bool:
        return self._display_options.ok or (self._display_options.brief and is_debug(action))

    def _check_mode_marker(self, event: PlayStart | TaskStart) -> str:
        return " [CHECK MODE]" if self._display_options.check_mode_markers and event.check_mode else ""

    def _write_failed(
        self, ended: ItemResult | TaskResult, shown: ResultView, action: str, *, with_details: bool = True
    ) -> None:
        """Write the failure of an item or a task. `shown` is the part of its result that may be shown."""
        host, values = host_and_delegate(ended, self._output.safe), self._format_values(shown, action)
        if isinstance(ended, ItemResult):
            self._write_failure(f"failed: [{host}] (item={item_label(ended, self._output.safe)}) => {values}", "error")
        elif ended.unreachable:
            self._write_failure(f"fatal: [{host}]: UNREACHABLE! => {values}", "unreachable")
        else:
            self._write_failure(f"fatal: [{host}]: FAILED! => {values}", "error")
        if with_details and (text := self._failures.place(ended.result, private=ended.private)):
            self._write_failure_line(text, "error")

    def _write_failure(self, text: str, colour: str) -> None:
        """Write a failure line, preceded by the task's location if that is enabled."""
        if self._display_options.task_path_on_failure and self._output.verbosity < 2 and self._task.path:
            self._write_line(f"task path: {line_of(self._task.path)}", "error")
        self._write_failure_line(text, colour)

    def _write_failure_line(self, text: str, colour: str) -> None:
        if self._display_options.failed_stderr:
            self._flush_banner()
            self._output.error(self._output.safe_error(text), colour)
        else:
            self._write_line(text, colour)

    def _show_diff(self, result: ResultView, *, private: bool) -> None:
        if private or not self._display_options.diffs or not result.get("diff") or not result.get("changed"):
            return
        text = self._output.diff(result["diff"])
        if text:
            self._flush_banner()
            self._output.out(self._output.mask(text))

    def _values_suffix(self, result: ResultView, action: str, *, always: bool) -> str:
        if (not always and self._output.verbosity < 1) or is_gathered_facts(result, action):
            return ""
        return f" => {self._format_values(result, action, pretty=always)}"

    def _format_values(self, result: ResultView, action: str, *, pretty: bool | None = None) -> str:
        values = result_text(
            result, action, self._display_options.format, verbosity=self._output.verbosity, pretty=pretty
        )
        return self._output.safe(values)

    def _flush_banner(self) -> None:
        for banner in filter(None, (self._pending_play, self._pending_banner)):
            self._write_banner(banner)
        self._pending_banner = self._pending_play = ""

    def _write_banner(self, banner: str) -> None:
        self._output.line(banner)

    def _write_line(self, text: str, colour: str = "") -> None:
        self._flush_banner()
        self._output.line(text, colour)
