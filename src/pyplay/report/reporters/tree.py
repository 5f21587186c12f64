"""The reporter `tree`: writes each host's last result to a file named after the host."""

from collections.abc import Callable
from pathlib import Path

from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.report.atomic_files import write_atomically
from pyplay.report.dump import dump
from pyplay.report.shown import censor, clean
from pyplay.tasks.contract.events import HostEnd, Reporter, RunEnd
lazy from pyplay.report.output import Output


class TreeReporter(Reporter):
    """When the run ends, writes each host's last result to a JSON file in `directory`.

    The directory is created if necessary. Write errors are reported to `warn`.
    """

    def __init__(self, output: Output, directory: str, warn: Callable[[Diagnostic], None]) -> None:
        self._output, self._directory, self._warn = output, Path(directory).expanduser(), warn
        self._last: dict[str, str] = {}

    def host_ended(self, event: HostEnd) -> None:
        """Store the host's result, replacing its previous one."""
        result = event.result
        if result.skipped:  # testinfra takes a missing file to mean that its command did not run
            return
        shown = clean(censor(result.result, private=result.private, looped=result.looped), action=event.action)
        self._last[result.host] = dump(shown)

    def run_ended(self, event: RunEnd) -> None:
        """Write the collected results."""
        del event
        try:
            self._directory.mkdir(parents=True, exist_ok=True)
            for host, text in self._last.items():
                write_atomically(self._directory / host.replace("/", "_"), [self._output.masked_json(text)])
        except OSError as error:
            text = f"cannot write results to {self._directory}: {error.strerror or error}"
            self._warn(Diagnostic("tree", text, severity=Severity.WARNING, help="choose a writable directory"))
