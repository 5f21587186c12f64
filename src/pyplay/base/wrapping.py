"""Wrap text between words for a terminal, which would otherwise break lines at any character.

Mask secrets before wrapping: a secret that has been split over two lines is no longer recognized.
"""

from __future__ import annotations

import os
import re
import unicodedata
from collections.abc import Iterator
from typing import TextIO

from pyplay.base.dataclass import dataclass

_MIN_COLUMNS = 40  # in a narrower terminal, indented text would have no room
_HANGING_INDENT = 4
_COLOUR = re.compile(r"\x1b\[[0-9;]*m")
_WORD = re.compile(r"( *)([^ ]+)")
# A phrase stays on one line if it fits: a command in backticks or after a colon, or a label such as `  [Install]`.
_PHRASE = re.compile(r"( *)((?:`[^`]{0,200}`|(?<=: )pyplay .*|(?<=  )\[[^\]]{0,200}\]|[^ ])+)")
# The parts of a diagnostic. See `source.diagnostic_text`.
_FOOTER = re.compile(r" *= (?:help|note): ")
_SOURCE_LINE = re.compile(r"\d+ \| ")
_CARET_LINE = re.compile(r"( +\| +)(\^+)(.*)")


@dataclass(frozen=True, slots=True)
class _Row:
    """A part of a wrapped line. `start` is the column at which `text` began in that line."""

    start: int
    text: str


def terminal_columns(stream: TextIO) -> int | None:
    """Return the width of `stream`, or None unless it is a terminal that knows its width."""
    try:
        return os.get_terminal_size(stream.fileno()).columns or None
    except OSError, ValueError:
        return None


def wrap_for(stream: TextIO, text: str) -> str:
    """Return `text` wrapped to the width of `stream`. Text for a file or a pipe is returned unchanged."""
    return wrap(text, terminal_columns(stream))


def wrap(text: str, columns: int | None, indent: int | None = None) -> str:
    """Return `text` with each line that is wider than `columns` broken between words. Colours take no room.

    Continuation lines start at the column `indent`. By default, they are indented further than their first line.
    """
    if columns is None or columns < _MIN_COLUMNS:
        return text
    lines = text.split("\n")[::-1]
    wrapped: list[str] = []
    while lines:
        line = lines.pop()
        if _width(line.expandtabs()) <= columns:
            wrapped.append(line)
        elif _SOURCE_LINE.match(_plain(line)) and lines and (caret := _CARET_LINE.match(_plain(lines[-1]))):
            lines.pop()
            wrapped += _wrap_excerpt(line, caret, columns)
        else:
            wrapped += _wrap_line(line.expandtabs(), columns, indent)
    return "\n".join(wrapped)


def _wrap_line(line: str, columns: int, indent: int | None) -> list[str]:
    if indent is None:
        indent = _continuation_indent(_plain(line))
    indent = min(indent, columns // 2)
    first, *rest = _rows(line, columns, indent)
    # A word that is too long for the indent, such as a path, moves left so that the terminal does not break it.
    return [first.text, *(" " * min(indent, max(1, columns - _width(row.text))) + row.text for row in rest)]


def _continuation_indent(line: str) -> int:
    if footer := _FOOTER.match(line):
        return footer.end()
    return len(line) - len(line.lstrip(" ")) + _HANGING_INDENT


def _wrap_excerpt(source: str, caret: re.Match[str], columns: int) -> Iterator[str]:
    """Yield the rows of a diagnostic's `source` line, with the `caret` below the row that it points at."""
    before, carets, label = caret.groups()
    margin = before.rstrip() + " "
    rows = _rows(source, columns, len(margin))
    marked = next(row for row in reversed(rows) if row.start <= len(before))
    for row in rows:
        prefix = margin if row.start else ""
        yield prefix + row.text
        if row is marked:
            column = len(prefix) + len(before) - row.start
            underline = carets[: max(1, _width(prefix + row.text) - column)]
            yield from _wrap_line(margin.ljust(column) + underline + label, columns, len(margin))


def _rows(line: str, columns: int, indent: int) -> list[_Row]:
    """Split `line` into rows. The first may fill `columns`, and the others leave room for `indent`."""
    rows: list[_Row] = []
    text, start, position, used = "", 0, 0, 0
    for gap, word in _words(line, columns - indent):
        width = _width(word)
        position += len(gap)
        if used + len(gap) + width > columns and width and _plain(text).strip():
            rows.append(_Row(start, text))
            text, start, used = word, position, indent + width
        else:
            text += gap + word
            used += len(gap) + width
        position += width
    return [*rows, _Row(start, text)]


def _words(line: str, room: int) -> Iterator[tuple[str, str]]:
    """Yield each word with the spaces before it. A phrase that fits into `room` counts as one word."""
    for gap, phrase in _PHRASE.findall(line.rstrip(" ")):
        if _width(phrase) <= room:
            yield gap, phrase
        else:
            yield from _WORD.findall(gap + phrase)


def _plain(text: str) -> str:
    return _COLOUR.sub("", text)


def _width(text: str) -> int:
    return display_width(_plain(text))


def display_width(text: str) -> int:
    """Return how many terminal columns `text` takes."""
    if text.isascii():
        return len(text)
    wide = sum(unicodedata.east_asian_width(c) in "WF" for c in text)
    return len(text) + wide - sum(bool(unicodedata.combining(c)) for c in text)
