"""The reporter `minimal`, which ad-hoc commands use: one entry per host and task."""

from pyplay.base.source.shapes import ResultView
from pyplay.language.playbook.action_table import traits_of
from pyplay.report.display_options import OutputOptions
from pyplay.report.failures import FailureFormatter
from pyplay.report.reporters.quiet import QuietReporter
from pyplay.report.result_text import result_text
from pyplay.report.shown import censor
from pyplay.tasks.contract.events import HostEnd, TaskStart
lazy from pyplay.report.output import Output
lazy from pyplay.tasks.contract.messages import TaskResult


class MinimalReporter(QuietReporter):
    """Writes `host | STATE => {...}`. For a command, writes `host | STATE | rc=N >>` followed by its output."""

    def __init__(self, output: Output, display_options: OutputOptions = OutputOptions()) -> None:  # noqa: B008  # a frozen value
        super().__init__(output)
        self._display_options, self._failures = display_options, FailureFormatter(output.safe)

    def task_started(self, task: TaskStart) -> None:
        """Record the current task."""
        super().task_started(task)
        self._failures.start(task.path)

    def host_ended(self, event: HostEnd) -> None:
        """Write the host's entry."""
        super().host_ended(event)
        self._write_entry(event.result, event.action)

    def _write_entry(self, result: TaskResult, action: str) -> None:
        if result.diff and not result.private:
            text = self.output.diff(result.result.get("diff"))
            if text:
                self.output.out(self.output.mask(text))
        state, colour = host_state(result)
        self.output.line(self.output.safe(f"{result.host} | {self.entry(result, state, action)}"), colour)
        hint = self._failures.hint(result.result, private=result.private) if result.failed else ""
        if hint:
            self.output.line(hint, colour)

    def entry(self, result: TaskResult, state: str, action: str) -> str:
        """Return the text after the host name: the state, and the result or the output."""
        if result.skipped:
            return state
        if is_command(result, action):
            return f"{state.rstrip('!')} | rc={result.result['rc']} >>\n{_command_output(result)}"
        return f"{state} => {self._format_values(result, action)}"

    def _format_values(self, result: TaskResult, action: str) -> str:
        shown = censor(result.result, private=result.private, looped=result.looped)
        return result_text(shown, action, self._display_options.format, verbosity=self.output.verbosity, pretty=True)


def _command_output(result: TaskResult) -> str:
    shown: ResultView = result.result
    text = f"{shown.get('stdout') or ''}{shown.get('stderr') or ''}"
    if result.failed:
        text += str(shown.get("msg") or "")
    return text.removesuffix("\n")


def is_command(result: TaskResult, action: str) -> bool:
    """Whether `result` comes from a module such as `command`, and should be shown as plain output instead of JSON."""
    shown = result.result
    return (
        traits_of(action).shown == "output"
        and "rc" in shown
        and "module_stdout" not in shown
        and "ansible_job_id" not in shown  # async results are shown in full
        and not result.unreachable
        and not result.private
    )


def host_state(result: TaskResult) -> tuple[str, str]:
    """Return the label for a task's outcome, such as `CHANGED`, and the label's colour."""
    if result.unreachable:
        return "UNREACHABLE!", "unreachable"
    if result.failed:
        return "FAILED!", "error"
    if result.skipped:
        return "SKIPPED", "skip"
    return ("CHANGED", "changed") if result.changed else ("SUCCESS", "ok")
