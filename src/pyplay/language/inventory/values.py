"""Split the host lines of INI inventories into words, and parse their values.

Lines are split as a shell would split them. A value is a Python literal if it can be parsed as one, and a string
otherwise.

Source: Ansible's documentation of the `ini` inventory plugin.
"""

from __future__ import annotations

import re
import warnings
from typing import TYPE_CHECKING, Any, cast

from pyplay.base.source.decoding import NO_BREAK_SPACES
from pyplay.base.source.shapes import as_mapping
from pyplay.base.source.text import SourceList, SourceMap, Trusted

if TYPE_CHECKING:
    from collections.abc import Iterable

    from pyplay.base.diagnostics.model import Origin

# A no-break space separates words before `key=`. Elsewhere inside a word it is text, as it is for ansible-core.
_INNER_SPACE = rf"(?<=\S)[{NO_BREAK_SPACES}]++(?![\s\#]|\Z|\w+=)"
_WORD = re.compile(  # an atomic group, since Python before 3.11.5 gets `++` wrong around a look-ahead
    rf"""\s*+(?:((?>(?:[^\s"'\\\#]++|"(?:[^"\\]|\\.)*+"|'[^']*+'|\\.|{_INNER_SPACE})+))|(\#)|(\S))""", re.DOTALL
)
_QUOTING = re.compile(r"""["'\\\#]""")
_QUOTED = re.compile(r""""((?:[^"\\]|\\.)*+)"|'([^']*+)'|\\(.)""", re.DOTALL)
_ESCAPED = re.compile(r'\\(["\\])')
_INTEGER = re.compile(r"-?(?:0|[1-9][0-9]*)\Z")
# Matches values that need no literal parsing: dotted numbers such as IP addresses, and most text that starts with a
# letter. Such text can be a Python literal only if it has a quote, parenthesis or comment, or is in `_CONSTANTS`.
_PLAIN_TEXT = re.compile(r"""[A-Za-z_/][^'"(\#\\\n]*+\Z|[0-9]+(?:\.[0-9]+){2,}\Z""")
_CONSTANTS = {"True": True, "False": False, "None": None}
_NOT_LITERAL: Any = object()


class WordSplitError(ValueError):
    """A line cannot be split into words. `column` is the position of the problem, counted from 1."""

    def __init__(self, message: str, column: int) -> None:
        self.column = column
        super().__init__(message)


def split_words(line: str) -> list[tuple[str, int]]:
    """Split `line` into words as a POSIX shell would. An unquoted `#` starts a comment.

    Returns each word without its quotes, and the column (from 1) where it starts.
    Raises WordSplitError for an unclosed quote or a trailing backslash.
    """
    words: list[tuple[str, int]] = []
    if line.isascii() and not _QUOTING.search(line):
        position = 0
        for text in line.split():
            position = line.index(text, position)
            words.append((text, position + 1))
            position += len(text)
        return words
    for match in _WORD.finditer(line):
        kind = match.lastindex
        if kind == 2:
            break
        if kind == 3:
            message = "the line ends with a backslash" if match[3] == "\\" else f"the quote {match[3]} is not closed"
            raise WordSplitError(message, match.start(3) + 1)
        text = match[1]
        if _QUOTING.search(text):
            text = _QUOTED.sub(_unquote, text)
        words.append((text, match.start(1) + 1))
    return words


def _unquote(match: re.Match[str]) -> str:
    if match[1] is not None:
        return _ESCAPED.sub(r"\1", match[1]) if "\\" in match[1] else match[1]
    return match[2] if match[2] is not None else match[3]


def parse_value(text: str, origin: Origin) -> Any:
    """Parse `text` as a Python literal, or else return it as a string. All strings in the result are `Trusted`.

    `1` is an int, `True` a bool, `[1, 2]` a list, and `'05'` the string 05. `yes`, `0644` and `a b` stay strings.

    Python types that YAML lacks are converted, at any depth. Tuples and sets become lists, and `1j` and `...` become
    strings. If a mapping has keys of one of these types, the whole value stays a string.
    """
    if _PLAIN_TEXT.match(text):
        bare = text.rstrip()
        return _CONSTANTS[bare] if bare in _CONSTANTS else Trusted(text, origin)
    if _INTEGER.match(text) and len(text) < 4000:  # int() rejects much longer strings
        return int(text)
    if not text:
        return Trusted(text, origin)
    value = _convert_literal(_literal(text), origin)
    return Trusted(text, origin) if value is _NOT_LITERAL else value


def _literal(text: str) -> Any:
    import ast  # noqa: PLC0415  # most values are text and numbers

    with warnings.catch_warnings():
        warnings.simplefilter("ignore")
        try:
            return ast.literal_eval(text)
        except (ValueError, SyntaxError, TypeError, MemoryError, RecursionError):
            return _NOT_LITERAL


def _convert_literal(value: Any, origin: Origin) -> Any:
    """Convert a Python literal to playbook types. Return `_NOT_LITERAL` if a mapping has unsupported keys."""
    if isinstance(value, bytes):
        value = value.decode("utf-8", "surrogateescape")
    if isinstance(value, str):
        return Trusted(value, origin)
    if value is None or isinstance(value, int | float):
        return value
    if isinstance(value, list | tuple | set):
        items = [_convert_literal(item, origin) for item in cast("Iterable[Any]", value)]
        return _NOT_LITERAL if any(item is _NOT_LITERAL for item in items) else SourceList(items, origin)
    mapping = as_mapping(value)
    if mapping is not None:
        if not all(key is None or isinstance(key, str | int | float) for key in mapping):
            return _NOT_LITERAL
        pairs = {key: _convert_literal(item, origin) for key, item in mapping.items()}
        return _NOT_LITERAL if any(item is _NOT_LITERAL for item in pairs.values()) else SourceMap(pairs, origin)
    return _NOT_LITERAL if value is _NOT_LITERAL else Trusted("..." if value is ... else str(value), origin)
