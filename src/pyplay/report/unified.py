"""Unified diffs in bounded time, since a hostile host may send texts that are slow to compare."""

from bisect import bisect_left
from collections.abc import Iterator, Sequence
from difflib import Match, SequenceMatcher
from itertools import accumulate

type Change = tuple[str, int, int, int, int]

MAX_COMPARISONS = 3_000_000
"""How many pairs of equal lines a diff may examine. That is about half a second of work.

Even texts of a million lines stay below this limit if they have few differences.
"""


class _LimitExceeded(Exception):  # noqa: N818  # control flow, not an error
    """The diff would compare more than `MAX_COMPARISONS` pairs of lines."""


class _Matcher(SequenceMatcher[str]):
    """A SequenceMatcher that raises `_LimitExceeded` after examining `max_comparisons` pairs of equal lines.

    The running time of SequenceMatcher is proportional to the number of such pairs. This one finds the same matches,
    but compares *stretches*: lines that occur once in each text, and follow each other in both, match only together.
    Any other line is a stretch by itself.
    """

    def __init__(self, before: Sequence[str], after: Sequence[str], max_comparisons: int) -> None:
        super().__init__(None, before, ())  # its index of `after` would take longer than all the rest
        self.b = after
        self._before, self._after, self._comparisons_left = before, after, max_comparisons
        self._starts: list[int] = []  # of the stretches, in `before`
        self._lengths: list[int] = []
        self._places: list[list[int]] = []  # where each starts in `after`
        firsts, repeated = _places_of(before, after)
        uses = [0] * (len(after) + 1)
        for place in firsts:
            uses[place] += 1
        next_place = None
        for number, place in enumerate(firsts):
            is_unique = uses[place] == 1 and place not in repeated
            if is_unique and place == next_place:
                self._lengths[-1] += 1
            elif places := repeated.get(place, [place]):
                self._starts.append(number)
                self._lengths.append(1)
                self._places.append(places)
            next_place = place + 1 if is_unique else None
        self._pairs = [0, *accumulate(1 + len(places) for places in self._places)]

    def find_longest_match(self, alo: int = 0, ahi: int | None = None, blo: int = 0, bhi: int | None = None) -> Match:
        """Return the first of the longest blocks of equal lines within these bounds, which cut no stretch."""
        before, after = self._before, self._after
        ahi, bhi = len(before) if ahi is None else ahi, len(after) if bhi is None else bhi
        first, last = bisect_left(self._starts, alo), bisect_left(self._starts, ahi)
        self._comparisons_left -= self._pairs[last] - self._pairs[first]
        if self._comparisons_left < 0:
            raise _LimitExceeded
        old, new, size, end = alo, blo, 0, -1
        sizes: dict[int, int] = {}  # of the blocks that reach the line `end` of `before`, by their end in `after`
        for index in range(first, last):
            start, length = self._starts[index], self._lengths[index]
            previous = sizes if start == end else {}
            sizes, end = {}, start + length
            for place in self._places[index]:
                if blo <= place < bhi:
                    total = sizes[place + length] = previous.get(place, 0) + length
                    if total > size:
                        old, new, size = end - total, place + length - total, total
        # Very frequent lines have no places. They only extend a block.
        while old > alo and new > blo and before[old - 1] == after[new - 1]:
            old, new, size = old - 1, new - 1, size + 1
        while old + size < ahi and new + size < bhi and before[old + size] == after[new + size]:
            size += 1
        return Match(old, new, size)


def _places_of(before: Sequence[str], after: Sequence[str]) -> tuple[list[int], dict[int, list[int]]]:
    """Return each line's first place in `after` or -1, and by that all places of the lines that do not have just one.

    A very frequent line has none. Source: difflib, "Automatic junk heuristic".
    """
    first_places: dict[str, int] = {}
    repeated: dict[int, list[int]] = {-1: []}
    for place, line in enumerate(after):
        if (first := first_places.setdefault(line, place)) != place:
            repeated.setdefault(first, [first]).append(place)
    for places in repeated.values():
        if len(after) >= 200 and len(places) > len(after) // 100 + 1:
            places.clear()
    return [first_places.get(line, -1) for line in before], repeated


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
