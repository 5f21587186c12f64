"""Print warnings and deprecations, without repeating any within a run. Further ones of a kind are only counted."""

import re
from collections.abc import Mapping
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.deprecated import OLD_FORMS, ONCE_PER_LOCATION, ONCE_PER_RUN, SPELLINGS
from pyplay.base.diagnostics.model import PLUGIN_MESSAGE, Diagnostic, Severity
from pyplay.report.places import origin_at, without_password
lazy from pyplay.base.source.diagnostic_text import CORE_TAGS, render_text
lazy from pyplay.base.source.shapes import ResultView
lazy from pyplay.report.output import Output

_COLOURS = {Severity.DEPRECATION: "deprecate", Severity.NOTE: "verbose"}
_NO_LOG_NOTICE = "this task's warnings are hidden by no_log"
# Quoted words, and places. A quoted condition may have quotes of its own, as in 'name | search('a')'.
_PARTICULARS = re.compile(r"""(?<!\w)'.*?'(?=[\s.,:;]|$)|"[^"\n]*"|`[^`\n]*`|\(\S+:\d+:\d+\)""")


def warning_text(diagnostic: Diagnostic, *, core_form: bool = False) -> str:
    """Format a warning: message, location, notes and help. `core_form` adds the prefix `[WARNING]: `."""
    tag = f"[{CORE_TAGS.get(diagnostic.severity, diagnostic.severity.upper())}]"
    head = tag if core_form else f"{diagnostic.severity}[{diagnostic.code}]"
    if (origin := diagnostic.origin) and not origin.line and origin.path in diagnostic.message:
        diagnostic = replace(diagnostic, origin=None)
    below = render_text(without_password(diagnostic)).split("\n")[diagnostic.message.count("\n") + 1 :]
    return "\n".join([f"{head}: {diagnostic.message}", *below])


class Warner:
    """Writes warnings to standard error, once per message and source location.

    There are two exceptions, chosen by the warning's code. `ONCE_PER_RUN` ignores the location, and `ONCE_PER_LOCATION`
    ignores the message.
    """

    def __init__(self, output: Output) -> None:
        self._output = output
        self._warned = set(output.warned)

    def warn(self, diagnostic: Diagnostic) -> None:
        """Write a warning, unless it was written before, or the settings mute it."""
        if diagnostic.code == PLUGIN_MESSAGE:
            self._output.error(self._output.safe_error(diagnostic.message))
            return
        identity = diagnostic.code if diagnostic.code in ONCE_PER_LOCATION and diagnostic.origin else diagnostic.message
        key = (identity, "" if diagnostic.code in ONCE_PER_RUN else str(diagnostic.origin or ""))
        if key in self._warned or not self._output.muted.isdisjoint((diagnostic.code, diagnostic.severity.value)):
            return
        if diagnostic.code != "ssh":  # SSH debug messages are shown for every login
            self._warned.add(key)
            self._output.warned.add(key)
        colour = _COLOURS.get(diagnostic.severity, "warn")
        text = warning_text(diagnostic, core_form=self._output.core_form)
        repeats = self._output.repeats
        if repeats is not None and (kind := _kind_of(diagnostic)) and repeats.is_repeat(kind):
            repeats.log(self._output.mask(self._output.safe_error(text)) + "\n")
        else:
            self._output.error(self._output.safe_error(text), colour)

    def of_result(self, result: ResultView, path: str, *, private: bool) -> None:
        """Write the warnings in `result`, which comes from the task at `path`.

        If `private` is true, the task has `no_log`, so report only that there are warnings.
        """
        if private:
            if result.get("warnings") or result.get("deprecations"):
                self.warn(
                    Diagnostic("task-warning", _NO_LOG_NOTICE, origin_at(path), source="", severity=Severity.WARNING)
                )
            return
        for text in result.get("warnings") or ():
            self.warn(Diagnostic("task-warning", str(text), origin_at(path), severity=Severity.WARNING))
        for entry in result.get("deprecations") or ():
            self.warn(_deprecation(entry, path))


def _kind_of(diagnostic: Diagnostic) -> tuple[str, str] | None:
    """Return the heading of a warning and its message without particulars. None if it has no place to count."""
    if diagnostic.origin is None or diagnostic.severity not in (Severity.WARNING, Severity.DEPRECATION):
        return None
    has_one_meaning = diagnostic.code in SPELLINGS or diagnostic.code in OLD_FORMS
    message = "" if has_one_meaning else _PARTICULARS.sub("…", diagnostic.message)
    return f"{diagnostic.severity}[{diagnostic.code}]", message


def _deprecation(entry: Any, path: str) -> Diagnostic:
    """Convert one `entry` of a result's `deprecations` to a Diagnostic.

    The location is the task's `path`, unless the entry has its own origin. Deprecations in templates have one.
    """
    fields: Mapping[str, Any] = cast("Mapping[str, Any]", entry) if isinstance(entry, dict) else {"msg": entry}
    return Diagnostic(
        str(fields.get("code") or "task-deprecation"),
        str(fields.get("msg")),
        origin_at(str(fields.get("origin") or path)),
        help=str(fields.get("help") or ""),
        severity=Severity.DEPRECATION,
    )
