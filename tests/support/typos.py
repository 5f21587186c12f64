"""Typos made in good playbooks, and the fixes that messages propose, applied to the text as a user would."""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterator

    from pyplay.base.diagnostics.model import Diagnostic

NOT_MENDED = "no hint that can be followed"


@dataclass(frozen=True)
class Typo:
    """A text with one typo. `kind` says which, and `line` (from 1) where."""

    kind: str
    line: int
    text: str

    def __str__(self) -> str:
        return f"{self.kind} in line {self.line}"


def typos(text: str) -> Iterator[Typo]:
    """Yield copies of `text` with one typo each."""
    lines = text.split("\n")
    for index, line in enumerate(lines):
        for kind, changed in _of_line(line):
            if changed != line:
                yield Typo(kind, index + 1, "\n".join([*lines[:index], changed, *lines[index + 1 :]]))


def _of_line(line: str) -> Iterator[tuple[str, str]]:
    stripped = line.lstrip(" ")
    indent = line[: len(line) - len(stripped)]
    if not stripped or stripped.startswith("#"):
        return
    yield "one space more", " " + line
    if indent:
        yield "one space less", line[1:]
        yield "a tab", "\t" + stripped
    yield "two spaces more", "  " + line
    for number, at in enumerate(m.start() for m in re.finditer(r"""["']""", line)):
        yield f"quote {number} left out", line[:at] + line[at + 1 :]
    for at in (m.start() for m in re.finditer(r": ", line)):
        yield "colon without a space", line[: at + 1] + line[at + 2 :]
        yield "no colon", line[:at] + line[at + 1 :]
    if stripped.startswith("- "):
        yield "dash without a space", f"{indent}-{stripped[2:]}"
        yield "no dash", f"{indent}{stripped[2:]}"
    for at in (m.start() for m in re.finditer(r"[\[\]{}]", line)):
        yield f"'{line[at]}' left out", line[:at] + line[at + 1 :]
    if match := re.fullmatch(r"""(.*?: )"(\{\{.*\}\}.*)"(.*)""", line):
        yield "template not quoted", "".join(match.groups())
    for match in re.finditer(r"[A-Za-z_]{5,}", line):
        word, at = match[0], match.start()
        middle = len(word) // 2
        swapped = word[: middle - 1] + word[middle] + word[middle - 1] + word[middle + 1 :]
        yield f"letters swapped in '{word}'", line[:at] + swapped + line[match.end() :]
        yield f"a letter left out of '{word}'", line[:at] + word[:middle] + word[middle + 1 :] + line[match.end() :]


def fixed(text: str, fault: Diagnostic) -> str:
    """Return `text` after following the hint of `fault`. Raises ValueError if the hint proposes nothing."""
    if fault.origin is None or not fault.origin.line:
        raise ValueError(NOT_MENDED)
    lines = text.split("\n")
    row, column = fault.origin.line - 1, max(fault.origin.column - 1, 0)
    line = lines[row]
    for pattern, follow in _HINTS:
        if match := re.search(pattern, fault.help, re.DOTALL):
            lines[row] = follow(line, column, fault.length, match)
            return "\n".join(lines)
    raise ValueError(NOT_MENDED)


def _word(line: str, column: int, length: int, match: re.Match[str]) -> str:
    end = column + length if length else column + len(re.match(r"[\w.]*", line[column:])[0])  # pyright: ignore[reportOptionalSubscript]
    return line[:column] + match[1] + line[end:]


def _indent(line: str, column: int, length: int, match: re.Match[str]) -> str:
    del column, length
    return " " * int(match[1]) + line.lstrip(" \t")


def _whole(line: str, column: int, length: int, match: re.Match[str]) -> str:
    """Replace the line as the hint says, keeping its indentation unless the hint gives one."""
    del column, length
    width = int(match[1]) if match[1] else len(line) - len(line.lstrip(" "))
    return " " * width + match[2]


_HINTS = (
    (r"did you mean '([^']+)'\?", _word),
    (r"indent it by (\d+) space", _indent),
    (r"^(?:do )(n)ot indent it", lambda line, _c, _l, _m: line.lstrip()),
    (r"^close it: (.+)", lambda line, column, _l, match: line[:column] + match[1]),
    (r"write(?:, indented by (\d+) spaces?)?: (.+)", _whole),
)
