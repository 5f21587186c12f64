"""The reporter `null`, which prints only warnings."""

from pyplay.report.warner import Warner
from pyplay.tasks.contract.events import HostEnd, Reporter, TaskStart, Warned
lazy from pyplay.report.output import Output


class QuietReporter(Reporter):
    """Writes warnings to standard error, including the warnings in task results."""

    def __init__(self, output: Output) -> None:
        self.output = output
        self._warner = Warner(output)
        self._path = ""

    def task_started(self, task: TaskStart) -> None:
        """Record the task's location, for its warnings."""
        self._path = task.path

    def host_ended(self, event: HostEnd) -> None:
        """Write the warnings that came with the result."""
        self._warner.of_result(event.result.result, self._path, private=event.result.private)

    def warned(self, event: Warned) -> None:
        """Write a warning to standard error, once per message and source location."""
        self._warner.warn(event.diagnostic)
