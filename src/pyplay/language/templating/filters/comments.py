"""The filter that formats text as a comment in various languages."""

from __future__ import annotations

from typing import Any

from pyplay.base.dataclass import dataclass, replace
from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import short_repr, type_name


@dataclass(frozen=True, slots=True)
class _Style:
    """A comment syntax: the `decoration` before every line, and the lines that open and close the comment."""

    decoration: str = ""
    beginning: str = ""
    end: str = ""


_STYLES = {
    "plain": _Style("# "),
    "erlang": _Style("% "),
    "c": _Style("// "),
    "cblock": _Style(" * ", "/*", " */"),
    "xml": _Style(" - ", "<!--", "-->"),
}


@pure
def comment(  # noqa: PLR0917  # the documented options may be given by position
    text: Any,
    style: str = "plain",
    decoration: str | None = None,
    beginning: str | None = None,
    end: str | None = None,
    prefix: str | None = None,
    prefix_count: int = 1,
    postfix: str | None = None,
    postfix_count: int = 1,
    newline: str = "\n",
) -> str:
    """Format a text as a comment in the style plain (#), erlang (%), c (//), cblock (/* */) or xml (<!-- -->).

    `decoration` starts every line. `beginning` and `end` are the lines that open and close the comment. The line
    `prefix` is repeated `prefix_count` times above the text, and `postfix` is repeated `postfix_count` times below it;
    both default to the decoration. `newline` is the line ending.
    """
    if not isinstance(text, str):
        raise FilterError(f"needs a string, not {type_name(text)}", help="value | string | comment")
    if style not in _STYLES:
        raise FilterError(f"Invalid style {short_repr(style)}", help=f"one of {', '.join(_STYLES)}")
    syntax = _STYLES[style]
    overrides = {"decoration": decoration, "beginning": beginning, "end": end}
    syntax = replace(syntax, **{name: part for name, part in overrides.items() if part is not None})
    empty_line = syntax.decoration.rstrip()
    parts = [syntax.beginning + newline] if syntax.beginning else []
    parts += [_end_line(empty_line if prefix is None else prefix, newline)] * prefix_count
    parts.append(_decorate_lines(text, syntax.decoration, newline))
    parts += [newline + (empty_line if postfix is None else postfix)] * postfix_count
    parts += [newline + syntax.end] if syntax.end else []
    return "".join(parts)


def _end_line(prefix: str, newline: str) -> str:
    """Return `prefix` with a newline added, unless it is empty or is the newline itself."""
    return prefix if prefix in ("", newline) else prefix + newline


def _decorate_lines(text: str, decoration: str, newline: str) -> str:
    first, *rest = text.split(newline)
    lines = [decoration + first]
    for position, line in enumerate(rest, start=1):
        blank_inside = not line and position < len(rest)
        lines.append(decoration.rstrip() if blank_inside else decoration + line)
    return newline.join(lines)
