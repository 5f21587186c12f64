"""The reporter of ad-hoc commands on a terminal. It differs from `minimal` only in that equal failures are folded."""

from pyplay.report.display_options import OutputOptions
from pyplay.report.reporters.minimal import MinimalReporter, host_state
from pyplay.tasks.contract.events import RunEnd, TaskStart
lazy from pyplay.report.failure_text import failure_text
lazy from pyplay.report.output import Output
lazy from pyplay.report.reporters.terminal import UNFOLDED_VERBOSITY, host_list, likeness_text
lazy from pyplay.tasks.contract.messages import TaskResult


class MinimalTerminalReporter(MinimalReporter):
    """Writes a failure at once. When the task ends, one line names the other hosts that have failed alike."""

    def __init__(self, output: Output, display_options: OutputOptions) -> None:
        super().__init__(output, display_options)
        self._printed: dict[tuple[bool, str], TaskResult] = {}  # by whether it is unreachable, and its likeness
        self._folded: dict[str, tuple[TaskResult, dict[str, bool]]] = {}  # by the host whose failure was printed

    def task_started(self, task: TaskStart) -> None:
        """Name the folded hosts of the task before."""
        self._name_folded_hosts()
        super().task_started(task)

    def run_ended(self, event: RunEnd) -> None:
        """Name the folded hosts."""
        del event
        self._name_folded_hosts()

    def _write_entry(self, result: TaskResult, action: str) -> None:
        if not ((result.failed or result.unreachable) and not result.private and self._folds(result, action)):
            super()._write_entry(result, action)

    def _folds(self, result: TaskResult, action: str) -> bool:
        """Fold the failed `result` into an equal one that was printed, and return whether there is one."""
        verbosity, unreachable = self.output.verbosity, result.unreachable
        text = failure_text(result.result, action, result.host, private=False, verbosity=verbosity)
        keys = [(unreachable, likeness) for likeness in text.likeness(result.host, unreachable=unreachable)]
        first = next(filter(None, map(self._printed.get, keys)), None)
        if first is None or first.host == result.host or verbosity >= UNFOLDED_VERBOSITY:
            self._printed.update(dict.fromkeys(keys, result))
            return False
        self._folded.setdefault(first.host, (first, {}))[1][result.host] = (
            not unreachable and keys[0] not in self._printed
        )
        return True

    def _name_folded_hosts(self) -> None:
        output = self.output
        for first, hosts in self._folded.values():
            state, colour = host_state(first)
            line = f"{host_list(hosts, output.verbosity)} | {state} {likeness_text(first.host, hosts)}"
            output.line(output.safe(line), colour)
        self._printed.clear()
        self._folded.clear()
