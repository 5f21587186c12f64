"""The reporter `unixy`: one short line per host, with the output and message after the host name."""

import os

from pyplay.report.display_options import OutputOptions
from pyplay.report.dump import dump
from pyplay.report.failures import FailureFormatter
from pyplay.report.recap import interrupted_line, recap_line
from pyplay.report.reporters.quiet import QuietReporter
from pyplay.report.shown import clean, is_verbose
from pyplay.tasks.contract.events import CENSORED_ITEM, Event, HostEnd, Include, PlayStart, RunEnd, RunStart, TaskStart
lazy from pyplay.report.output import Output
lazy from pyplay.tasks.contract.messages import TaskResult

_MAX_NAMED_HOSTS = 4  # a play with more hosts shows only their number


class UnixyReporter(QuietReporter):
    """Writes `task...`, and `  host ok|done|skipped|failed | msg: … | stdout: …` below it."""

    def __init__(self, output: Output, display_options: OutputOptions = OutputOptions()) -> None:  # noqa: B008  # a frozen value
        super().__init__(output)
        self._display_options, self._failures = display_options, FailureFormatter(output.safe)

    def run_started(self, event: RunStart) -> None:
        """Write the playbooks' names."""
        for playbook in event.playbooks:
            self.output.line(self.output.safe(f"Executing playbook {os.path.basename(playbook)}"))  # noqa: PTH119  # str paths

    def play_started(self, play: PlayStart) -> None:
        """Write the play's line."""
        hosts = ", ".join(play.hosts) if len(play.hosts) <= _MAX_NAMED_HOSTS else f"{len(play.hosts)} of them"
        self.output.line(self.output.safe(f"\n- {play.name} on hosts: {hosts} -"))

    def no_hosts_matched(self, event: Event) -> None:
        """Report that the play is skipped."""
        del event
        self.output.line("  no hosts matched", "skip")

    def task_started(self, task: TaskStart) -> None:
        """Write the task's line."""
        super().task_started(task)
        self._failures.start(task.path)
        via = " (via handler)" if task.handler else ""
        mode = " (check mode)" if task.check_mode and self._display_options.check_mode_markers else ""
        self.output.line(self.output.safe(f"{task.name.rpartition(' : ')[2]}{via}{mode}..."))

    def included(self, event: Include) -> None:
        """Write the name of the included file and the hosts that include it."""
        path, hosts = event.path, event.hosts
        if self._display_options.included:
            self.output.line(self.output.safe(f"included: {path} for {', '.join(hosts)}"), "skip")

    def host_ended(self, event: HostEnd) -> None:
        """Write the host's line."""
        result = event.result
        super().host_ended(event)
        failure_details = ""
        if result.failed or result.unreachable:
            failure_details = self._failures.place(result.result, private=result.private)
        elif result.skipped:
            if self._display_options.skipped:
                self._write_host_line(result.host, "skipped", "", "skip")
            return
        elif result.diff and result.changed and not result.private and self._display_options.diffs:
            self.output.out(self.output.mask(self.output.diff(result.result.get("diff"))))
        state, colour = _state_and_colour(result)
        if state != "ok" or self._display_options.ok:
            self._write_host_line(result.host, state, self._details(result, event.action), colour)
        if failure_details:
            self.output.line(failure_details, "error")

    def _write_host_line(self, host: str, state: str, details: str, colour: str) -> None:
        self.output.line(self.output.safe(f"  {host} {state}{details}"), colour)

    def _details(self, result: TaskResult, action: str) -> str:
        if result.private:
            return f" | {CENSORED_ITEM}"
        if is_verbose(result.result) and not result.failed:
            return f": {dump(clean(result.result, action=action), indent=self._display_options.format.indent)}"
        names = ("msg", "stdout", "stderr") if result.failed or result.unreachable else ("stdout", "stderr")
        return "".join(f" | {name}: {result.result[name]}" for name in names if result.result.get(name))

    def run_ended(self, event: RunEnd) -> None:
        """Write the recap."""
        stats = event.stats
        self.output.line("\n- Play recap -")
        for host in sorted(stats):
            self.output.line(f"  {recap_line(host, stats[host], self.output)}")
        for task in event.interrupted:
            self.output.line(f"  {interrupted_line(task, self.output)}")


def _state_and_colour(result: TaskResult) -> tuple[str, str]:
    if result.unreachable:
        return "unreachable", "unreachable"
    if result.failed:
        return "failed", "error"
    return ("done", "changed") if result.changed else ("ok", "ok")
