"""Check YAML text for characters that are hard to see: stray bytes (see `decoding`), no-break spaces and `pasted` ones.

A no-break space looks like a space, but to YAML it is a letter. Text pasted from a web page can therefore be valid and
mean something else. Such a space is found by parsing the text a second time, with ordinary spaces around
the indentation and the keys.
"""

import re
from collections.abc import Callable, Iterator
from itertools import islice
from typing import Any

import yaml

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import decoding, limits, pasted

_LOADER: Any = getattr(yaml, "CSafeLoader", yaml.SafeLoader)
_SPACE = f"[{decoding.NO_BREAK_SPACES}]"
_PLACEHOLDER = "\U0010fffd"  # a private-use character; the parser refuses surrogates even in comments
_LINE_SYNTAX = re.compile(
    rf"""^[ {decoding.NO_BREAK_SPACES}-]*+(?:["']?[\w.-]++["']?:[ {decoding.NO_BREAK_SPACES}]*+)?""", re.MULTILINE
)
"""Matches the indentation, dashes and key of a line."""
_AROUND_VALUE = re.compile(rf"\A(?:[\w.-]++:)?{_SPACE}|{_SPACE}(?=\Z|#|\w+=)")
_IN_CURLY_QUOTES = re.compile(f"[{pasted.CURLY_QUOTES}][^{pasted.CURLY_QUOTES}]*+[{pasted.CURLY_QUOTES}]")
_OPENS_VALUE = re.compile(rf"\A[ -]*+(?:[\w.-]++: ++)?[{pasted.CURLY_QUOTES}]")
_HINT = "replace it with an ordinary space; if it is meant to be part of a value, quote the value"


def checked(text: str, start: Origin, on_warning: Callable[[Diagnostic], object] | None) -> str:
    """Return `text`, which begins at `start`, in a form that the parser accepts.

    Raises PlaybookError for a stray byte outside of comments, and for a no-break space that changes the structure. One
    that probably changes a value by mistake is a warning.
    """
    if re.search(decoding.STRAY_BYTE, text):
        text = _without_stray_bytes(text, start)
    warnings = _check_spaces(text, start) if re.search(_SPACE, text) else []
    if re.search(f"[{decoding.BOM}{pasted.CURLY_QUOTES}]", text):
        warnings += islice(_check_pasted(text, start), pasted.MAX_WARNINGS)
    for warning in warnings:
        if on_warning:
            on_warning(warning)
    return text


def _check_pasted(text: str, start: Origin) -> Iterator[Diagnostic]:
    """Yield a warning for each value in curly quotes. Raises PlaybookError if one, or a BOM, breaks a line."""
    for event in _events(text):
        unquoted = event.value if isinstance(event, yaml.ScalarEvent) and not event.style else ""
        if _IN_CURLY_QUOTES.fullmatch(unquoted) or pasted.has_curly_pair(unquoted):
            yield pasted.curly_quotes(pasted.place_of(text, _offset(text, event), start))
        elif mark := getattr(event, "problem_mark", None):
            line = "".join(text.split("\n")[mark.line : mark.line + 1])
            origin = Origin(start.path, start.line + mark.line)
            if line.startswith(decoding.BOM):
                raise PlaybookError([pasted.second_bom(origin._replace(column=1), Severity.ERROR)])
            if quote := _OPENS_VALUE.search(line):
                raise PlaybookError([pasted.curly_quotes(origin._replace(column=quote.end()), Severity.ERROR)])


def _events(text: str) -> Iterator[Any]:
    """Yield the parser's events. If `text` is invalid, the last item is the error."""
    depth = 0
    try:
        for event in yaml.parse(text, _LOADER):
            depth += isinstance(event, yaml.CollectionStartEvent) - isinstance(event, yaml.CollectionEndEvent)
            if depth > limits.current.max_nesting:  # the loader reports it
                return
            yield event
    except yaml.YAMLError as error:
        yield error


def _without_stray_bytes(text: str, start: Origin) -> str:
    replaced = re.sub(decoding.STRAY_BYTE, _PLACEHOLDER, text)
    for event in _events(replaced):
        if isinstance(event, yaml.YAMLError) and "\0" in text:  # a binary file
            decoding.require_utf8(text, start.path)
        if isinstance(event, yaml.ScalarEvent) and _PLACEHOLDER in event.value:
            stray = re.compile(decoding.STRAY_BYTE).search(text, _offset(text, event))
            if stray:
                raise PlaybookError([decoding.stray_byte_error(stray[0], pasted.place_of(text, stray.start(), start))])
    return replaced


def _check_spaces(text: str, start: Origin) -> list[Diagnostic]:
    """Return the warnings about no-break spaces in `text`. Raises PlaybookError."""
    warnings: list[Diagnostic] = []
    cleaned = _LINE_SYNTAX.sub(lambda match: re.sub(_SPACE, " ", match[0]), text)
    expected_events: Iterator[Any] = _events(cleaned) if cleaned != text else iter(())
    position = 0
    for event in _events(text):
        expected = next(expected_events, None)
        if isinstance(expected, yaml.Event) and type(event) is not type(expected):
            line_start = text.rfind("\n", 0, position) + 1
            changed = [offset for offset, character in enumerate(text) if character != cleaned[offset]]
            origin = pasted.place_of(
                text, next((offset for offset in changed if offset >= line_start), changed[-1]), start
            )
            message = "this is a no-break space, which YAML does not treat as a space"
            raise PlaybookError.of("no-break-space", message, origin, label="not an ordinary space", help=_HINT)
        if isinstance(event, yaml.Event):
            position = _offset(text, event)
        unquoted = event.value if isinstance(event, yaml.ScalarEvent) and not event.style else ""
        if len(warnings) < pasted.MAX_WARNINGS and _AROUND_VALUE.search(unquoted):
            space = re.compile(_SPACE).search(text, _offset(text, event))
            origin = pasted.place_of(text, space.start() if space else 0, start)
            message = "this no-break space becomes part of the text around it"
            warnings.append(Diagnostic("no-break-space", message, origin, help=_HINT, severity=Severity.WARNING))
    return warnings


def _offset(text: str, event: Any) -> int:
    """Return where `event` starts in `text`."""
    return min(event.start_mark.index, len(text))
