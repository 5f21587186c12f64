"""The output streams that reporters write to, with secret masking, escaping and colours."""

from __future__ import annotations

import re
from collections.abc import Callable, Mapping
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.wrapping import wrap
from pyplay.report.colour import PALETTE, paint
from pyplay.report.diffs import diff_text
from pyplay.report.shown import escape_for_file, printable
from pyplay.tasks.contract.events import Reporter, RunEnd
lazy from pyplay.base.diagnostics.repeated_warnings import RepeatedWarnings

_JSON_STRING = re.compile(r'"([^"\\]*(?:\\.[^"\\]*)*)"(:)?')  # with the colon that follows a key


@dataclass(frozen=True, slots=True)
class Output:
    """Standard output and standard error of a command, and the settings for writing to them.

    Attributes:
        out: Writes text, including its newline, to standard output. `err` writes to standard error.
        colour: Whether standard output gets colours. `colour_err` is the same for standard error.
        exact: Whether control characters from hosts are written unescaped, which is safe if standard output is not a
            terminal. `exact_err` is the same for standard error.
        verbosity: The number of `-v` options.
        width: The number of columns that banners fill.
        columns: The width of the terminal that `wrapping` wraps at, or None.
        mask: Removes secrets from text that was built from an event. It skips secrets that a host could have chosen.
            Those were already masked in the event, and a host could use them to hide pyplay's own words.
        mask_all: Removes all secrets. Use it for text that did not come from an event.
        muted: The codes and severities of the warnings to suppress.
        palette: The ANSI colour code for each kind of text.
        diff_context: The number of unchanged lines around each change in a diff.
        core_form: Whether warnings start with ansible-core's prefix, `[WARNING]:`.
        warned: The warnings shown so far. Reporters that are created later do not repeat them.
        repeats: Counts the warnings of a kind that was shown already. With None, each is shown.
    """

    out: Callable[[str], object]
    err: Callable[[str], object]
    colour: bool = False
    colour_err: bool = False
    exact: bool = False
    exact_err: bool = False
    verbosity: int = 0
    width: int = 79
    columns: int | None = None
    mask: Callable[[str], str] = str
    mask_all: Callable[[str], str] = str
    muted: frozenset[str] = frozenset()
    palette: Mapping[str, str] = field(default_factory=lambda: PALETTE)
    diff_context: int = 3
    core_form: bool = False
    warned: set[tuple[str, str]] = field(default_factory=set[tuple[str, str]])
    repeats: RepeatedWarnings | None = None

    def on_stderr(self) -> Output:
        """Return this output with standard error in place of standard output, which a program reads."""
        return replace(self, out=self.err, colour=self.colour_err, exact=self.exact_err)

    def wrapping(self) -> Output:
        """Return a variant that wraps long lines of standard output between words, if that is a terminal."""
        return replace(self, out=self._write_wrapped)

    def _write_wrapped(self, text: str) -> None:
        self.out(wrap(text, self.columns))

    def safe(self, text: str) -> str:
        """Escape `text`, which may come from a host, for standard output."""
        return escape_for_file(text) if self.exact else printable(text)

    def safe_error(self, text: str) -> str:
        """Escape `text`, which may come from a host, for standard error."""
        return escape_for_file(text) if self.exact_err else printable(text)

    def line(self, text: str, colour: str = "") -> None:
        """Write `text` and a newline to standard output."""
        text = self.mask(text)
        self.out(self.painted(text, colour) + "\n")

    def masked_json(self, text: str) -> str:
        """Return JSON `text` with its string values masked. A secret never replaces a key, a number or a keyword."""
        if self.mask(text) == text:
            return text
        return _JSON_STRING.sub(lambda found: found[0] if found[2] else f'"{self.mask(found[1])}"', text)

    def error(self, text: str, colour: str = "") -> None:
        """Write `text` and a newline to standard error."""
        text = self.mask(text)
        self.err((paint(text, self.palette[colour]) if colour and self.colour_err else text) + "\n")

    def banner(self, text: str) -> None:
        """Write an empty line and `text` as a banner."""
        self.line(f"\n{format_banner(text, self.width)}")

    def painted(self, text: str, colour: str) -> str:
        """Return `text` in the palette colour `colour`, or unchanged if standard output has no colours."""
        return paint(text, self.palette[colour]) if colour and self.colour else text

    def diff(self, diff: Any) -> str:
        """Return a result's `diff` as text, or "" if there is nothing to show."""
        return diff_text(diff, self.safe, context=self.diff_context, palette=self.palette if self.colour else None)


class Flusher(Reporter):
    """A reporter that flushes the output once per burst of events. Add it after the reporters that write."""

    def __init__(self, flush: Callable[[], object]) -> None:
        self._flush = flush

    def caught_up(self) -> None:
        """Flush before waiting for the next event."""
        self._flush()

    def run_ended(self, event: RunEnd) -> None:
        """Flush the remaining output."""
        del event
        self._flush()


def format_banner(text: str, width: int = 79) -> str:
    """Return `text` followed by at least three stars, filling `width` + 1 columns, as Ansible's banners do."""
    return f"{text} {'*' * max(3, width - len(text))}"
