"""`Diagnostic`, an error or warning for the user, and `Origin`, the source location that it points at.

These are plain data. `source.diagnostic_text` turns them into text.
"""

from __future__ import annotations

from enum import StrEnum
from typing import Any, NamedTuple

from pyplay.base.dataclass import dataclass

_new: Any = tuple.__new__  # pyright: ignore[reportUnknownMemberType, reportUnknownVariableType]


class Severity(StrEnum):
    """How much a diagnostic matters. Only errors stop a run."""

    ERROR = "error"
    WARNING = "warning"
    DEPRECATION = "deprecation"
    NOTE = "note"  # shown only with -v


PLUGIN_MESSAGE = "plugin-message"
"""The diagnostic code for a message from a user's plugin.

The message is shown unchanged, and repeats are not dropped.
"""

AD_HOC = "<adhoc>"
"""The `Origin.path` of the play that is generated for an ad-hoc command. Locations in that play are not shown."""


class Origin(NamedTuple):
    """The location at which a piece of user-written text starts.

    `path` is a file, or a name in angle brackets such as `<command line>`. `line` and `column` count from 1, and are 0
    if unknown. Every string in every parsed file has an origin, so creating one must be cheap.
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
        """Pickle the origin three times faster than `NamedTuple` does. Thousands of origins are sent to the workers."""
        return _unpickle_origin, tuple(self)

    @property
    def shown(self) -> str:
        """The location as it is displayed, or "" for a location in the generated play of an ad-hoc command."""
        return "" if self.path == AD_HOC else str(self)


def _unpickle_origin(*fields: Any) -> Origin:
    """Rebuild an origin with `tuple.__new__`, which is faster than calling the class."""
    return _new(Origin, fields)


@dataclass(frozen=True, slots=True)
class Diagnostic:
    """An error, warning or note about something that the user wrote.

    Attributes:
        code: A stable identifier that users can search for, such as `unknown-keyword`.
        message: One sentence that can be understood by itself.
        origin: Where the problem starts.
        length: How many characters to underline, starting at `origin`.
        label: A short text to show next to the underline.
        help: A suggested fix.
        severity: Whether this is an error, a warning, a deprecation or a note.
        key: The option or key that is wrong. Code that does not know the location sets this instead of `origin`,
            and its caller looks the location up.
        notes: Additional remarks, each shown on its own line.
        source: The source line to show. None means to read it from the file at `origin`, and "" means to show no
            line, because it may contain a secret.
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
