"""Format the `diff` key of a task's result as a unified diff."""

import io
import json
from collections.abc import Callable, Iterable, Iterator, Mapping
from functools import lru_cache
from typing import Any, cast

from pyplay.report.colour import paint
from pyplay.report.dump import indent_for
from pyplay.report.shown import printable
lazy from pyplay.report.unified import MAX_COMPARISONS, unified_diff

_HEADER_LINES = 2
_COMPARISONS_PER_LINE = 16  # enough for an ordinary diff, however many there are


def diff_text(
    diff: Any,
    safe: Callable[[str], str] = printable,
    *,
    context: int = 3,
    palette: Mapping[str, str] | None = None,
) -> str:
    """Return the unified diff for a result's `diff`, or "" if there is nothing to show.

    - `diff` is one mapping or a list of mappings.
    - `safe` escapes text from hosts for the output stream.
    - `context` is the number of unchanged lines around each change.
    - `palette` gives the colours. Without it, the lines are not coloured.
    """
    parts = cast("list[object]", diff if isinstance(diff, list) else [diff])
    shown = (_diff_lines(part, safe, context, palette, len(parts)) for part in parts if isinstance(part, dict))  # pyright: ignore[reportUnknownArgumentType]  # any keys
    return "".join(line for lines in shown for line in lines)


def _diff_lines(
    diff: Mapping[str, Any], safe: Callable[[str], str], context: int, palette: Mapping[str, str] | None, parts: int
) -> Iterator[str]:
    if diff.get("dst_binary"):
        yield "diff skipped: destination file appears to be binary\n"
    if diff.get("src_binary"):
        yield "diff skipped: source file appears to be binary\n"
    if diff.get("dst_larger"):
        yield safe(f"diff skipped: destination file size is greater than {diff['dst_larger']}\n")
    if diff.get("src_larger"):
        yield safe(f"diff skipped: source file size is greater than {diff['src_larger']}\n")
    if "before" in diff and "after" in diff:
        before, after = _side_text(diff["before"]), _side_text(diff["after"])
        lines = _unified_lines(before, after, _header("before", diff), _header("after", diff), context, parts=parts)
        yield from _colour_lines((_safe_line(line, safe) for line in lines), palette)
    if diff.get("prepared"):
        prepared = str(diff["prepared"])
        yield from _colour_lines((_safe_line(line, safe) for line in _split_lines(prepared)), palette)
        if not prepared.endswith("\n"):
            yield "\n"


def _side_text(value: Any) -> str:
    if isinstance(value, dict | list):
        return json.dumps(value, sort_keys=True, indent=indent_for(value, 4), default=str) + "\n"
    return str(value or "")


def _header(side: str, diff: Mapping[str, Any]) -> str:
    header = diff.get(f"{side}_header")
    return f"{side}: {header}" if header else side


@lru_cache(2)  # the history and the screen ask for the same content and attributes, and often the next host does
def _unified_lines(
    before: str, after: str, before_header: str, after_header: str, context: int, *, parts: int
) -> tuple[str, ...]:
    """Return the lines of one of a result's diffs. All its `parts` share one limit on the work."""
    old, new = _split_lines(before), _split_lines(after)
    limit = max(MAX_COMPARISONS // parts, min(MAX_COMPARISONS, _COMPARISONS_PER_LINE * len(old)))
    lines: list[str] = []
    for number, line in enumerate(unified_diff(old, new, before_header, after_header, context, max_comparisons=limit)):
        if line.endswith("\n"):
            lines.append(line.rstrip(" \n") + "\n" if number < _HEADER_LINES or line.startswith("@@") else line)
        else:
            lines += [f"{line}\n", "\\ No newline at end of file\n"]
    return (*lines, "\n") if lines else ()


def _split_lines(text: str) -> list[str]:
    """Split `text` into lines, keeping the newlines. Unlike `str.splitlines`, this splits only at line feeds."""
    return list(io.StringIO(text, newline="\n"))


def _safe_line(line: str, safe: Callable[[str], str]) -> str:
    """Escape `line` except for its final newline, so that a carriage return before the newline stays visible."""
    return safe(line.removesuffix("\n")) + "\n" if line.endswith("\n") else safe(line)


def _colour_lines(lines: Iterable[str], palette: Mapping[str, str] | None) -> Iterator[str]:
    for line in lines:
        kind = f"diff{line[0]}" if line[:1] in ("+", "-", "@") else ""
        yield paint(line.rstrip("\n"), palette[kind]) + "\n" if palette and kind else line
