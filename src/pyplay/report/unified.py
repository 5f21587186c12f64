"""Unified diffs in bounded time, since a hostile host may send texts that are slow to compare."""

from __future__ import annotations

from difflib import SequenceMatcher
from itertools import accumulate
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    Change = tuple[str, int, int, int, int]

MAX_COMPARISONS = 3_000_000
"""How many pairs of equal lines a diff may examine. That is about half a second of work.

Even texts of a million lines stay below this limit if they have few differences.
"""


class _LimitExceeded(Exception):  # noqa: N818  # control flow, not an error
    """The diff would compare more than `MAX_COMPARISONS` pairs of lines."""


class _Matcher(SequenceMatcher[str]):
    """A SequenceMatcher that raises `_LimitExceeded` after examining `max_comparisons` pairs of equal lines.

    The running time of SequenceMatcher is proportional to the number of such pairs.
    """

    def __init__(self, before: Sequence[str], after: Sequence[str], max_comparisons: int) -> None:
        super().__init__(None, before, after)
        positions: dict[str, list[int]] = getattr(self, "b2j")  # noqa: B009  # documented, but without a type
        self._pairs = [0, *accumulate(1 + len(positions.get(line, ())) for line in before)]
        self._comparisons_left = max_comparisons

    def find_longest_match(self, alo: int = 0, ahi: int | None = None, blo: int = 0, bhi: int | None = None) -> Any:
        """Return the longest block of equal lines within these bounds."""
        end = len(self._pairs) - 1 if ahi is None else ahi
        self._comparisons_left -= self._pairs[end] - self._pairs[alo]
        if self._comparisons_left < 0:
            raise _LimitExceeded
        return super().find_longest_match(alo, ahi, blo, bhi)


def unified_diff(
    before: Sequence[str],
    after: Sequence[str],
    before_header: str,
    after_header: str,
    context: int,
    *,
    max_comparisons: int = MAX_COMPARISONS,
) -> Iterator[str]:
    """Yield the lines of a unified diff with `context` lines around each change. Equal texts yield nothing.

    If finding the changes would take more than `max_comparisons`, everything between the first and the last difference
    is shown as one change.
    """
    if before == after:
        return
    try:
        groups = list(_Matcher(before, after, max_comparisons).get_grouped_opcodes(context))
    except _LimitExceeded:
        groups = [_one_change(before, after, context)]
    yield f"--- {before_header}\n"
    yield f"+++ {after_header}\n"
    for group in groups:
        first, last = group[0], group[-1]
        yield f"@@ -{_range(first[1], last[2])} +{_range(first[3], last[4])} @@\n"
        for kind, start, end, new_start, new_end in group:
            if kind == "equal":
                yield from (f" {line}" for line in before[start:end])
                continue
            yield from (f"-{line}" for line in before[start:end])
            yield from (f"+{line}" for line in after[new_start:new_end])


def line_changes(before: Sequence[str], after: Sequence[str]) -> Sequence[Change]:
    """Return the equal and the differing stretches of two texts, as `SequenceMatcher.get_opcodes` does."""
    try:
        return _Matcher(before, after, MAX_COMPARISONS).get_opcodes()
    except _LimitExceeded:
        return _one_change(before, after, len(before))


def _range(start: int, end: int) -> str:
    """Format the lines `[start:end]`, counted from 0, as a range for a hunk header."""
    length = end - start
    return f"{start + 1}" if length == 1 else f"{start + 1 if length else start},{length}"


def _one_change(before: Sequence[str], after: Sequence[str], context: int) -> list[Change]:
    """Return a single change that covers everything between the common prefix and the common suffix of the texts.

    The change is surrounded by `context` unchanged lines.
    """
    common_length = min(len(before), len(after))
    head = next((n for n in range(common_length) if before[n] != after[n]), common_length)
    tail = next((n for n in range(common_length - head) if before[-1 - n] != after[-1 - n]), common_length - head)
    old, new = len(before) - tail, len(after) - tail
    lead, trail = min(context, head), min(context, tail)
    return [
        ("equal", head - lead, head, head - lead, head),
        ("replace", head, old, head, new),
        ("equal", old, old + trail, new, new + trail),
    ]
