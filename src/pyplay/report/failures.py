"""Format the message, source line and hint of a failed task.

When a task fails in the same way on many hosts, the text reporters show these details only for the first host.
"""

import re
from collections.abc import Callable

from pyplay.report.places import excerpt, origin_at
lazy from pyplay.base.source.shapes import ResultView

_NON_ZERO = "The command exited with a non-zero return code. Its status was"  # playbooks test these words
EXITED_WITH = "The command exited with status"
NO_LONGER_MATCHES = "The host no longer matches the plan, so this task and the remaining ones are not applied."
SEE_BELOW = "The host stops here. The reason follows at the end of the apply."
_MAX_MESSAGE_LINES = 12
"""How many lines of a failure message are shown. The rest are replaced by "(N more lines)"."""


class FailureFormatter:
    """Formats the details of failures, and remembers which details were already shown.

    `safe` escapes text from hosts for the output stream. If `core_form` is true, messages start with ansible-core's
    prefix `[ERROR]:` instead of `error[task-failed]`.
    """

    def __init__(self, safe: Callable[[str], str], *, core_form: bool = False) -> None:
        self._safe = safe
        self._prefix = "[ERROR]: Task failed" if core_form else "error[task-failed]"
        self._shown_failures: set[str] = set()
        self._shown_hints: set[str] = set()
        self._path = ""

    def start(self, path: str) -> None:
        """Record that the task at `path` has started."""
        self._path = path
        self._shown_failures.clear()

    def text(self, result: ResultView, *, private: bool) -> str:
        """Return the message and source excerpt of a failed `result`.

        Return "" if the same message was already shown for another host. `private` means that the task has `no_log`.
        """
        message = "" if private else failure_reason(result)
        if message in self._shown_failures or not self._path:
            return ""
        self._shown_failures.add(message)
        summary = self._truncate(message.strip().removeprefix("Task failed: "))
        head = f"{self._prefix}: {summary}" if summary else f"{self._prefix}: the task failed"
        below = (self._source_excerpt(result, private=private), self.hint(result, private=private))
        return "\n".join([head, *(part for part in below if part)])

    def place(self, result: ResultView, *, private: bool) -> str:
        """Return the source excerpt and hint to print below the output line of a failed `result`.

        The output line already contains the result's `msg`, so the failure message is repeated in only two cases: if it
        differs from `msg`, or if it has several lines, which are hard to read inside JSON. Text that was already shown
        for another host is left out.
        """
        message = "" if private else failure_reason(result).strip()
        repeats = "\n" not in message and message == str(result.get("msg") or "").strip()  # already in the output line
        lines = [] if repeats or private else self._truncate(message.removeprefix("Task failed: ")).split("\n")
        source_excerpt = self._source_excerpt(result, private=private)
        text = "\n".join([*(f"  {line}" for line in lines), *([source_excerpt] if source_excerpt else [])])
        new_text = "" if text in self._shown_failures else text
        self._shown_failures.add(text)
        return "\n".join(part for part in (new_text, self.hint(result, private=private)) if part)

    def source(self, result: ResultView, path: str, *, private: bool) -> str:
        """Return the source excerpt and hint of a failed `result` of the task at `path`, unless they were shown."""
        text = excerpt(origin_at(str(result.get("_ansible_origin") or path)), private=private)
        new_text = "" if text in self._shown_failures else text
        self._shown_failures.add(text)
        return "\n".join(part for part in (new_text, self.hint(result, private=private)) if part)

    def hint(self, result: ResultView, *, private: bool) -> str:
        """Return the hint for a failed `result`, or "" if there is none or it was already shown in this run."""
        text = "" if private else str(result.get("_ansible_hint") or "")
        if not text or text in self._shown_hints:
            return ""
        self._shown_hints.add(text)
        return f"  = help: {self._safe(text)}"

    def _source_excerpt(self, result: ResultView, *, private: bool) -> str:
        return excerpt(origin_at(str(result.get("_ansible_origin") or self._path)), private=private)

    def _truncate(self, message: str) -> str:
        """Return `message` escaped and cut to `_MAX_MESSAGE_LINES`. The printed result still has the full message."""
        lines = message.split("\n")
        more = [f"({len(lines) - _MAX_MESSAGE_LINES} more lines)"] if len(lines) > _MAX_MESSAGE_LINES else []
        return "\n".join(self._safe(line.rstrip()) for line in [*lines[:_MAX_MESSAGE_LINES], *more])


def plain_message(message: str, host: str = "") -> str:
    """Return a failure's `message` for a person who already reads that it is a failure, and on which `host`."""
    message = message.removeprefix("Task failed: ").replace(_NON_ZERO, EXITED_WITH, 1)
    return re.sub(rf"^{re.escape(host)} \((\S+)\): ", r"\1: ", message) if host else message


def without_contradiction(result: ResultView) -> ResultView:
    """Return `result` for a person. If an apply has stopped the host, its summary says why, so this does not."""
    if result.get("msg") != NO_LONGER_MATCHES:
        return result
    shown = {key: value for key, value in result.items() if key != "contradiction"}
    return shown | {"msg": SEE_BELOW}


def failure_reason(result: ResultView) -> str:
    """Return why `result` failed. Normally that is its `msg`.

    If `failed_when` was true or a condition raised an error, `msg` does not explain the failure. The condition's
    outcome is then returned instead.
    """
    if result.get("failed_when_result") is True:
        return "failed_when is true"
    for keyword in ("failed_when", "changed_when", "break_when"):
        error = result.get(f"{keyword}_result")
        if isinstance(error, str) and f"{keyword}_suppressed_exception" not in result:
            return error
    return str(result.get("msg") or "")
