"""Diagnostics as values: the problem, its location, and a suggested fix."""

from __future__ import annotations

from enum import StrEnum
from typing import Any, NamedTuple

from pyplay.startup.dataclass import dataclass

_new: Any = tuple.__new__  # pyright: ignore[reportUnknownMemberType, reportUnknownVariableType]


class Severity(StrEnum):
    """How much a diagnostic matters. Only errors stop a run."""

    ERROR = "error"
    WARNING = "warning"
    DEPRECATION = "deprecation"
    NOTE = "note"  # shown only with -v


PLUGIN_MESSAGE = "plugin-message"
"""The code of text that a plugin displays: it is shown unchanged, and repeats are not suppressed."""

AD_HOC = "<adhoc>"
"""The `path` of the play generated for an ad-hoc command. Locations in it are not shown."""


class Origin(NamedTuple):
    """Where a piece of user-written text starts. Every string in every file has one, so it must be cheap to create.

    `path` is a file, or a name in angle brackets such as `<command line>`; `line` and `column` count from 1,
    0 says that they are not known.
    """

    path: str
    line: int = 0
    column: int = 0

    def __str__(self) -> str:
        """Return `path:line:column`, without the parts that are not known."""
        if not self.line:
            return self.path
        return f"{self.path}:{self.line}:{self.column}" if self.column else f"{self.path}:{self.line}"

    def __reduce__(self) -> tuple[Any, ...]:
        """Pickle in a third of `NamedTuple`'s time, since thousands of these are sent to workers."""
        return _placed, tuple(self)

    @property
    def shown(self) -> str:
        """The location for display, or "" for generated text."""
        return "" if self.path == AD_HOC else str(self)


def _placed(*place: Any) -> Origin:
    return _new(Origin, place)


@dataclass(frozen=True, slots=True)
class Diagnostic:
    """One fault in what a user wrote.

    `code` is stable and greppable (`unknown-keyword`); `message` is one self-contained sentence. `length` is the number
    of faulty characters from `origin`. `label` appears next to the caret, and `help` suggests a fix. `source` is the
    line at `origin` if it is not in a file, or "" if it may contain a secret. A checker that does not know the location
    leaves `origin` empty and names the faulty `key`; the caller adds the location.
    """

    code: str
    message: str
    origin: Origin | None = None
    length: int = 0
    label: str = ""
    help: str = ""
    severity: Severity = Severity.ERROR
    key: str = ""
    notes: tuple[str, ...] = ()
    source: str | None = None
