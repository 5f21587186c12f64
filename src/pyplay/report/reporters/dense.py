"""The reporter `dense`: one line per play and task, in which the hosts' colours show the outcome."""

from pyplay.report.failures import FailureFormatter
from pyplay.report.reporters.quiet import QuietReporter
from pyplay.tasks.contract.events import HostEnd, Include, PlayStart, RunEnd, TaskStart
lazy from pyplay.report.output import Output


class DenseReporter(QuietReporter):
    """Writes one line per task, such as `task 3: web1 web2`.

    If the task changed something or failed, its name is added. Failures are shown with their location. Without colours,
    `*` after a host marks a change, and `!` marks a failure. Hosts that skip the task are left out.
    """

    def __init__(self, output: Output) -> None:
        super().__init__(output)
        self._failures = FailureFormatter(output.safe, core_form=output.core_form)
        self._plays = self._tasks = self._handlers = 0
        self._label = self._name = ""
        self._hosts: list[str] = []
        self._changed_or_failed = False

    def play_started(self, play: PlayStart) -> None:
        """Write the play's line."""
        self._write_task_line()
        self._plays += 1
        self._tasks = self._handlers = 0
        self.output.line(self.output.safe(f"PLAY {self._plays}: {play.name.upper()}"), "highlight")

    def task_started(self, task: TaskStart) -> None:
        """Write the previous task's line, and start collecting hosts for this task."""
        super().task_started(task)
        self._write_task_line()
        self._failures.start(task.path)
        if task.handler:
            self._handlers += 1
            self._label = f"handler {self._handlers}"
        else:
            self._tasks += 1
            self._label = f"task {self._tasks}"
        self._name = task.name

    def included(self, event: Include) -> None:
        """Add the hosts that included a file to the current task's line."""
        self._hosts += [self.output.painted(self.output.safe(host), "ok") for host in event.hosts]

    def host_ended(self, event: HostEnd) -> None:
        """Record the task's outcome on a host."""
        result = event.result
        super().host_ended(event)
        has_failed = result.failed or result.unreachable
        if has_failed:
            text = self._failures.text(result.result, private=result.private)
            if text:
                self.output.line(text, "error")
        elif result.skipped:
            return
        mark, colour = ("!", "error") if has_failed else ("*", "changed") if result.changed else ("", "ok")
        self._changed_or_failed = self._changed_or_failed or bool(mark)
        shown = self.output.safe(result.host)
        self._hosts.append(self.output.painted(shown, colour) if self.output.colour else shown + mark)

    def run_ended(self, event: RunEnd) -> None:
        """Write the line of the last task, and the hosts that failed."""
        self._write_task_line()
        failed_hosts = [host for host, s in sorted(event.stats.items()) if s.failed or s.unreachable]
        if failed_hosts:
            self.output.line(self.output.safe(f"FAILED: {' '.join(failed_hosts)}"), "error")

    def _write_task_line(self) -> None:
        if self._hosts:
            name = f" ({self.output.safe(self._name)})" if self._changed_or_failed else ""
            self.output.line(f"{self._label}{name}: {' '.join(self._hosts)}")
        self._hosts, self._changed_or_failed = [], False
