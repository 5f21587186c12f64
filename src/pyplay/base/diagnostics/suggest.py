"""Spelling suggestions: find the known word closest to a misspelt one."""

from collections.abc import Iterable
from itertools import islice
lazy import shlex

# The words may be the keys of a host's result, and comparing them is slow.
_MAX_CANDIDATES, _MAX_LENGTH = 20_000, 64


def distance(left: str, right: str, limit: int) -> int:
    """Return the number of edits that turn `left` into `right`, or `limit + 1` if more than `limit` are needed.

    An edit inserts, deletes or replaces a character, or swaps two adjacent ones.
    Source: the optimal string alignment distance.
    """
    # Most pairs are ruled out here. An edit changes the length by at most one, and the set of letters by at most two.
    if abs(len(left) - len(right)) > limit or len(set(left).symmetric_difference(right)) > 2 * limit:
        return limit + 1
    start = next((index for index, (a, b) in enumerate(zip(left, right, strict=False)) if a != b), 0)
    left, right = left[start:], right[start:]
    row_above: list[int] = []
    row = list(range(len(right) + 1))
    for i, a in enumerate(left, 1):
        two_rows_up, row_above, row = row_above, row, [i]
        for j, b in enumerate(right, 1):
            cost = min(row_above[j] + 1, row[j - 1] + 1, row_above[j - 1] + (a != b))
            if i > 1 and j > 1 and a == right[j - 2] and b == left[i - 2]:
                cost = min(cost, two_rows_up[j - 2] + 1)
            row.append(cost)
        if min(row) > limit and min(row_above) >= limit:  # a swap looks two rows back, so check both rows
            return limit + 1
    return min(row[-1], limit + 1)


def nearest(word: str, known: Iterable[str]) -> str | None:
    """Return the entry in `known` that is closest to `word`, or None if no entry is close enough.

    Case is ignored, and `-` equals `_`. If several entries are equally close, the alphabetically first one wins.
    """
    folded = _fold(word)
    limit = 1 if len(word) < 5 else 2 if len(word) < 10 else 3
    best: tuple[int, str] | None = None
    for candidate in islice(known, _MAX_CANDIDATES) if len(word) <= _MAX_LENGTH else ():
        edits = distance(folded, _fold(candidate), limit)
        if edits <= limit and (best is None or (edits, candidate) < best) and edits < len(word):
            best = (edits, candidate)
    return best[1] if best else None


def shell_word(text: str) -> str:
    """Quote `text` for use in a suggested command, which the user may paste into a shell."""
    return shlex.quote(text)


def did_you_mean(word: str, known: Iterable[str]) -> str:
    """Return `did you mean 'x'?` for the closest word in `known`, or "" if no word is close enough."""
    match = nearest(word, known)
    return f"did you mean '{match}'?" if match is not None else ""


def _fold(word: str) -> str:
    return word.lower().replace("-", "_")
