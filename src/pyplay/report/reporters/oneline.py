"""The reporter `oneline`: one line per host and task."""

from pyplay.report.dump import dump
from pyplay.report.failures import without_contradiction
from pyplay.report.reporters.minimal import MinimalReporter, is_command
from pyplay.report.shown import censor, clean
lazy from pyplay.tasks.contract.messages import TaskResult


class OneLineReporter(MinimalReporter):
    """Writes `host | STATE | rc=N | (stdout) …` for commands, `host | STATE => {...}` for others."""

    def entry(self, result: TaskResult, state: str, action: str) -> str:
        """Return the text after the host name."""
        shown = without_contradiction(result.result)
        if result.skipped:
            return state
        if is_command(result, action):
            output, errors = _one_line(shown.get("stdout")), _one_line(shown.get("stderr"))
            tail = f" (stderr) {errors}" if errors else ""
            return f"{state.rstrip('!')} | rc={shown['rc']} | (stdout) {output}{tail}"
        values = clean(
            censor(shown, private=result.private, looped=result.looped),
            verbosity=self.output.verbosity,
            action=action,
        )
        if result.unreachable:
            return f"{state}: {_one_line(values.get('msg') or dump(values))}"
        return f"{state} => {dump(values, separators=(',', ': '))}"


def _one_line(text: object) -> str:
    return str(text or "").replace("\n", "\\n").replace("\r", "\\r")
