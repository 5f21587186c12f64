"""Find one small edit that makes invalid YAML parse, so that the error message can suggest it.

The parser often stops some lines after the actual mistake. So this module tries fixes for common typos (indentation,
quotes, colons, dashes, brackets) on the preceding lines, one at a time, and parses the text again after each. Of the
edits that parse, the one with the lowest cost wins. The cost grows with the rarity of the typo and its distance from
the error. An optional `scorer` adds a penalty if the result does not look like the expected content, such as a
playbook.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Iterator, Sequence
from enum import StrEnum
from typing import Any, NamedTuple

import yaml

type NodeScorer = Callable[[Any], float]
"""Takes a parsed YAML node. Returns 0 if it looks like the expected content, and a penalty otherwise."""

_LINES_BEFORE, _LINES_AFTER = 400, 80
"""Roughly how many lines before and after the error are parsed again for each edit."""

_NEARBY_LINES = 4
_MAX_TRIED = 600
_KEY = re.compile(r"""^(\s*)((?:- +)*)(?:[\w.'"-][^:#{\[]*?)\s*:(?:\s|$)""")
_NO_SPACE_AFTER_COLON = re.compile(r"""(?:^\s*(?:-\s*)*|[{,]\s*)([A-Za-z_][\w.]*:)(?=[^\s\\:])(?!//)""")
_NO_COLON = re.compile(r"^(\s*(?:- +)*[A-Za-z_][\w.]*)(?=\s+\S|\s*$)")
_NO_FLOW_COLON = re.compile(r"[{,]\s*([A-Za-z_][\w.]*)(?=\s+[\w'\"])")
_NO_SPACE_AFTER_DASH = re.compile(r"^(\s*)-(?=[^\s-])")
_VALUE = re.compile(r"^(\s*(?:- +)*[^\s:{\['\"][^:{\['\"]*:\s+|\s*(?:- +)+)(\S.*)$")
_CLOSING = {"[": "]", "{": "}"}


class Typo(StrEnum):
    """A kind of typing mistake, identified by the edit that undoes it."""

    INDENT = "indent"
    SHIFT = "indent, with the lines that belong to it"
    TAB = "tab"
    SPACE_AFTER_COLON = "space after colon"
    SPACE_AFTER_DASH = "space after dash"
    COLON = "colon"
    DASH = "dash"
    OPEN_QUOTE = "opening quote"
    CLOSE_QUOTE = "closing quote"
    BRACKET = "bracket"
    UNQUOTED = "unquoted value"


_COSTS = {
    Typo.TAB: 0.0, Typo.SPACE_AFTER_COLON: 0.5, Typo.SPACE_AFTER_DASH: 0.5, Typo.CLOSE_QUOTE: 1.0, Typo.BRACKET: 1.2,
    Typo.UNQUOTED: 1.3, Typo.INDENT: 1.4, Typo.OPEN_QUOTE: 1.5, Typo.COLON: 1.6, Typo.SHIFT: 1.8,
    Typo.DASH: 2.0,
}  # fmt: skip
"""The cost of each kind of typo. Less likely typos cost more."""


class Edit(NamedTuple):
    """A fix for one typo. `row` and `column` locate it and count from 0. `line` is the whole corrected line."""

    typo: Typo
    row: int
    column: int
    line: str


def find_edit(lines: Sequence[str], row: int, context_row: int, scorer: NodeScorer | None = None) -> Edit | None:
    """Return an edit that makes `lines` valid YAML, or None.

    The parser stopped at `row` while reading the construct that starts at `context_row`; both count from 0.
    """
    start, end = _window(lines, row)
    best: tuple[float, Edit] | None = None
    for tried, edit in enumerate(_edits(lines, _suspect_rows(lines, row, context_row, start))):
        if tried >= _MAX_TRIED:
            break
        cost = _COSTS[edit.typo] + 0.3 * abs(row - edit.row)
        if best is not None and cost >= best[0]:
            continue
        node = _try_compose([*lines[start : edit.row], edit.line, *_following_lines(lines[edit.row + 1 : end], edit)])
        if node is None:
            continue
        cost += scorer(node) if scorer is not None else 0.0
        if best is None or cost < best[0]:
            best = cost, edit
    return best[1] if best else None


def _following_lines(lines: Sequence[str], edit: Edit) -> Iterator[str]:
    """Yield the `lines` after the edited one. For a SHIFT edit, the lines nested under it are re-indented, too."""
    is_shifting, width = edit.typo is Typo.SHIFT, len(edit.line) - len(edit.line.lstrip(" "))
    for line in lines:
        is_sibling = line[: width + 2] == edit.line[: width + 2] == " " * width + "- "
        is_shifting = is_shifting and not line[: edit.column + 1].strip() and not is_sibling
        yield " " * width + line[edit.column :] if is_shifting else line


def _window(lines: Sequence[str], row: int) -> tuple[int, int]:
    """Return the range of rows to parse again. Where possible, it starts and ends at a top-level item or key."""
    start = 0
    if row > _LINES_BEFORE:
        start = next((at for at in range(row - _LINES_BEFORE // 2, 0, -1) if _is_outermost(lines[at])), 0)
    end = len(lines)
    if end - row > _LINES_AFTER:
        end = next((at for at in range(row + _LINES_AFTER, end) if _is_outermost(lines[at])), end)
    return start, end


def _is_outermost(line: str) -> bool:
    return bool(line) and line[0] not in " \t#]}"


def _suspect_rows(lines: Sequence[str], row: int, context_row: int, start: int) -> list[int]:
    """Return the rows that may contain the typo, likely ones first."""
    last = min(row, len(lines) - 1)
    nearby_rows: list[int] = []
    for at in range(last, start - 1, -1):
        if lines[at].strip() and not lines[at].lstrip().startswith("#"):
            nearby_rows.append(at)
        if len(nearby_rows) > _NEARBY_LINES:
            break
    unbalanced_rows = [at for at in range(last, max(start, last - 60) - 1, -1) if _is_unbalanced(lines[at])]
    return list(dict.fromkeys([*nearby_rows, context_row if context_row < len(lines) else last, *unbalanced_rows]))


def _is_unbalanced(line: str) -> bool:
    """Whether `line` has an unmatched quote or bracket. Comment lines never count."""
    if line.lstrip().startswith("#"):
        return False
    return any(line.count(quote) % 2 for quote in "\"'") or any(
        line.count(a) != line.count(b) for a, b in _CLOSING.items()
    )


def is_valid(text: str) -> bool:
    """Whether `text` is valid YAML."""
    return _try_compose([text]) is not None


def _try_compose(lines: Sequence[str]) -> Any:
    """Parse `lines` into a YAML node. Return "" if they are empty, and None if they are invalid."""
    try:
        return yaml.compose("\n".join(lines), Loader=getattr(yaml, "CSafeLoader", yaml.SafeLoader)) or ""
    except yaml.YAMLError, RecursionError:
        return None


def _edits(lines: Sequence[str], rows: Sequence[int]) -> Iterator[Edit]:
    for row in rows:
        line = lines[row]
        for typo, column, changed in _line_fixes(line, _candidate_indents(lines, row)):
            if changed != line:
                yield Edit(typo, row, column, changed)


def _line_fixes(line: str, widths: Sequence[int]) -> Iterator[tuple[Typo, int, str]]:
    """Yield `(typo, column, corrected line)` for each possible fix of `line`. `widths` are the indentations to try."""
    stripped = line.lstrip(" \t")
    indent = line[: len(line) - len(stripped)]
    if "\t" in indent:
        for width in widths:
            yield Typo.TAB, 0, " " * width + stripped
        return
    if re.match(r"- *\t", stripped):
        yield Typo.TAB, line.index("\t"), indent + re.sub(r"^-\s+", "- ", stripped)
    for match in _NO_SPACE_AFTER_COLON.finditer(line):
        yield Typo.SPACE_AFTER_COLON, match.end(), f"{line[: match.end()]} {line[match.end() :]}"
    if match := _NO_SPACE_AFTER_DASH.match(line):
        yield Typo.SPACE_AFTER_DASH, len(indent), f"{indent}- {stripped[1:]}"
    for width in widths:
        yield Typo.INDENT, len(indent), " " * width + stripped
        yield Typo.SHIFT, len(indent), " " * width + stripped
    yield from _quote_fixes(line)
    yield from _bracket_fixes(line)
    for match in (_NO_COLON.match(line), *_NO_FLOW_COLON.finditer(line)):
        if match is not None:
            yield Typo.COLON, match.end(), f"{line[: match.end()]}:{line[match.end() :]}"
    if not stripped.startswith("- "):
        for width in dict.fromkeys((len(indent), max(0, len(indent) - 2))):
            yield Typo.DASH, width, f"{' ' * width}- {stripped}"


def _candidate_indents(lines: Sequence[str], row: int) -> list[int]:
    """Return the indentations to try for `row`, closest to its current one first.

    They are those of the surrounding lines, and one level deeper than the line above if that ends with a colon.
    """
    widths: list[int] = []
    above = row - 1
    while above >= max(0, row - 200):
        line = lines[above]
        if line.strip() and not line.lstrip().startswith("#"):
            width = len(line) - len(line.lstrip(" "))
            inner = width + len(_dashes(line))
            widths += [width, inner]
            if not widths[2:] and line.rstrip().endswith(":"):
                widths.append(inner + 2)
            if width == 0:
                break
        above -= 1
    below = next((line for line in lines[row + 1 :] if line.strip()), "")
    next_indent = len(below) - len(below.lstrip(" "))
    widths += [next_indent, next_indent + len(_dashes(below)), max(0, next_indent - len(_dashes(lines[row])))]
    current_indent = len(lines[row]) - len(lines[row].lstrip(" \t"))
    return sorted(dict.fromkeys(widths), key=lambda width: abs(width - current_indent))


def _dashes(line: str) -> str:
    match = re.match(r"(?:- +)*", line.lstrip(" "))
    return match[0] if match else ""


def _quote_fixes(line: str) -> Iterator[tuple[Typo, int, str]]:
    bare = line.rstrip()
    for quote in "\"'":
        if bare.count(quote) % 2 == 0:
            continue
        yield Typo.CLOSE_QUOTE, len(bare), bare + quote
        for match in re.finditer(r"[,}\]]", bare):
            yield Typo.CLOSE_QUOTE, match.start(), bare[: match.start()] + quote + bare[match.start() :]
        for match in re.finditer(r"(?:[:,\[{=] *|- )(?=\S)", bare):
            yield Typo.OPEN_QUOTE, match.end(), bare[: match.end()] + quote + bare[match.end() :]
    if match := _VALUE.match(bare):
        head, value = match.groups()
        if not value.startswith(("#", "|", ">", "&", "*", "!", "[")) and (value[0] != "{" or value[:2] == "{{"):
            yield Typo.UNQUOTED, len(head), head + requote(value)


def requote(value: str) -> str:
    """Quote `value` so that every character is preserved, replacing any existing outer quotes."""
    value = value.strip()
    for quote in "\"'":
        if value.count(quote) == 1 and quote in (value[0], value[-1]):  # an unmatched outer quote
            value = value.strip(quote)
        elif len(value) > 1 and value[0] == value[-1] == quote:
            if value.count(quote) == 2:
                return value
            if value.count(quote) % 2:  # an inner quote is part of the text, as in 'it's'
                value = value[1:-1]
    if '"' not in value and "\\" not in value:
        return f'"{value}"'
    return f"'{value}'" if "'" not in value else '"' + value.replace("\\", "\\\\").replace('"', '\\"') + '"'


def _bracket_fixes(line: str) -> Iterator[tuple[Typo, int, str]]:
    bare = line.rstrip()
    for opening, closing in _CLOSING.items():
        if bare.count(opening) > bare.count(closing):
            yield Typo.BRACKET, len(bare), bare + closing
            for match in re.finditer(r"[\]}]", bare):
                yield Typo.BRACKET, match.start(), bare[: match.start()] + closing + bare[match.start() :]
        elif bare.count(opening) < bare.count(closing):
            for match in re.finditer(r": +(?=\S)", bare):
                yield Typo.BRACKET, match.end(), bare[: match.end()] + opening + bare[match.end() :]
            yield Typo.BRACKET, len(bare) - 1, bare[:-1] if bare.endswith(closing) else bare
