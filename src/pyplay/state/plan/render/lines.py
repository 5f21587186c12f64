"""The lines of a plan, of drift or of a list of removals, before those of several hosts are merged.

They form paragraphs: a title, such as `~ path /etc/motd  [Greet]`, with its details and remarks below it. Each line
knows its `Kind`, by which `merging` and `sections` decide what they may join or omit.
"""

from __future__ import annotations

from collections.abc import Iterator
from enum import Enum, auto
from typing import NamedTuple

from pyplay.report.shown import one_line, printable
lazy from pyplay.report.output import Output

INDENT = " " * 8


class Kind(Enum):
    """What a line says."""

    TITLE = auto()
    CHANGE = auto()  # an attribute, an argument, or a changed line of a file
    NEW_TEXT = auto()  # a line of a new file
    POSITION = auto()  # the line numbers in a diff
    CONTEXT = auto()  # an explanation, or an unchanged line of a file


class Line(NamedTuple):
    """An indented line of output. `task` is printed after it, in brackets.

    An `exact` line is never shortened. But if it `may_be_grouped`, a placeholder may replace its host's name.
    """

    text: str
    kind: Kind = Kind.CHANGE
    colour: str = ""
    task: str = ""
    exact: bool = False
    may_be_grouped: bool = False

    def printed(self, output: Output) -> str:
        """Return the line as it is written to `output`."""
        text = one_line(self.text)
        indent = INDENT if text.startswith(INDENT) else ""
        text = indent + output.painted(text.removeprefix(indent), self.colour)
        return f"{text}  [{one_line(self.task)}]" if self.task else text


def title(sign: str, subject: str, colour: str, task: str = "") -> Line:
    """Return the first line of a paragraph. The title of a removal is `exact`."""
    return Line(f"{sign:>5} {subject}", Kind.TITLE, colour, task, exact="-" in sign)


def detail(text: str) -> Line:
    """Return a line that says what a paragraph changes."""
    return Line(INDENT + text)


def remark(text: str) -> Line:
    """Return a line that explains a paragraph."""
    return Line(INDENT + text, Kind.CONTEXT)


def diff_lines(text: str, resources: int = 1, *, is_brief: bool = False) -> Iterator[Line]:
    """Yield the lines of a unified diff. `resources` is the number of titles above it.

    If `is_brief` is true, a file that is new or was empty is shown by its `+` lines alone.
    """
    lines = text.rstrip("\n").split("\n") if text.strip() else []
    file_count = sum(line.startswith("--- before") for line in lines)
    if resources <= 1 and file_count == 1 and lines[0].startswith("--- before"):
        lines = lines[2:]  # drop the diff's header: the resource's line already names the file
    is_new_file = False
    for line in lines:
        if not line.startswith(("+", "\\")):
            is_new_file = line.startswith("@@ -0,0 ")
        if is_brief and is_new_file and not line.startswith("+"):
            continue
        if line.startswith("@@ "):
            kind = Kind.POSITION
        elif line.startswith(" "):
            kind = Kind.CONTEXT
        else:
            kind = Kind.NEW_TEXT if is_new_file else Kind.CHANGE
        colour = f"diff{line[0]}" if line.startswith(("+", "-", "@")) else ""
        yield Line(INDENT + printable(line), kind, colour)
