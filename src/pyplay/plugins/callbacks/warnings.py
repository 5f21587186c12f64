"""Show pyplay's warnings when a callback plugin is the stdout callback.

The warnings are passed to Ansible's `Display` object, because tools such as ansible-runner patch it to capture them.
"""

from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import PLUGIN_MESSAGE, Diagnostic, Severity
from pyplay.base.source.shapes import ResultView
from pyplay.report.reporters.quiet import QuietReporter
from pyplay.tasks.contract.events import Warned
lazy from pyplay.report.output import Output


class DisplayWarnings(QuietReporter):
    """A reporter for the warnings that the stdout callback plugin has not shown itself.

    It takes effect only after `activate` has been called.
    """

    def __init__(self, output: Output, display: Any) -> None:
        def write(text: str) -> None:
            display.display(text, stderr=True)

        super().__init__(replace(output, err=write, exact_err=True, repeats=None))
        self._display, self.active = display, False

    def activate(self) -> None:
        """Start showing warnings, because a plugin now owns standard output."""
        self.active = True

    def warned(self, event: Warned) -> None:
        """Pass the diagnostic to the matching `Display` method.

        It may be a warning, a deprecation, or a message that another plugin printed in a worker.
        """
        diagnostic = event.diagnostic
        if diagnostic.code == PLUGIN_MESSAGE:
            self._display.display(diagnostic.message)
        elif diagnostic.severity is Severity.DEPRECATION:
            self._display.deprecated(diagnostic)
        elif diagnostic.severity is Severity.NOTE:
            self.write(diagnostic)
        else:
            self._display.warning(diagnostic)

    def write(self, diagnostic: Diagnostic) -> None:
        """Print a warning. `Display.warning` and `Display.deprecated` are redirected to this method."""
        self._warner.warn(diagnostic)

    def of_result(self, result: ResultView) -> None:
        """Print the warnings in `result`. Called when the plugin calls `_handle_warnings`."""
        if self.active:
            self._warner.of_result(result, self._path, private=False)
