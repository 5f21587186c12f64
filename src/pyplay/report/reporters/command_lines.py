"""The reporter for `--live`, which prints the lines of running commands."""

from pyplay.report.shown import printable
from pyplay.tasks.contract.events import CommandOutput, Reporter, TaskStart
lazy from pyplay.report.output import Output


class CommandLinesReporter(Reporter):
    """Writes `[host] line` or `[host stderr] line`. A task other than the last one to start is named, too."""

    def __init__(self, output: Output) -> None:
        self._output, self._task_id = output, 0

    def task_started(self, task: TaskStart) -> None:
        """Record the task whose banner is shown."""
        self._task_id = task.id

    def command_wrote(self, event: CommandOutput) -> None:
        """Write the lines. They are escaped in a pipe, too, since a CI log or `tee` shows them on a terminal."""
        task = "" if event.subject.task == self._task_id else f": {event.task_name}"
        label = printable(f"[{event.host}{' stderr' if event.is_stderr else ''}{task}]").replace("\n", " ")
        prefix = self._output.painted(self._output.mask(label), "deprecate" if event.is_stderr else "skip")
        self._output.line("\n".join(f"{prefix} {line}" for line in printable(event.text).split("\n")))
