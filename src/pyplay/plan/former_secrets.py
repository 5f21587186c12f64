"""Hide what a secret replaces in a diff: while a new password is only planned, the old one is still valid."""

from __future__ import annotations

import re
from collections import defaultdict
from itertools import pairwise, takewhile
from typing import TYPE_CHECKING, Any

from pyplay.remote.module_utils.no_log import MASK

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

FORMER = "(former secret)"
_MOST_COMPARED = 50  # new lines that begin with the same word


def without_former_secrets(diff: Mapping[str, Any]) -> Mapping[str, Any]:
    """Return a masked `diff` in which the old lines that correspond to new ones with a secret are cut short.

    Lines correspond if they begin with the same word. A line that begins with a secret may replace any other.
    """
    before, after = diff.get("before"), diff.get("after")
    if not isinstance(before, str) or not isinstance(after, str) or MASK not in after:
        return diff
    old, new = before.split("\n"), after.split("\n")
    staying, by_word = {"", *new}, defaultdict[str, list[str]](list)
    for line in sorted(staying.difference(old)):
        if MASK in line:
            by_word[_first_word(line)].append(line)

    def shown(line: str) -> str:
        successors = by_word.get(_first_word(line)) or by_word.get("")
        return _cut(line, successors[:_MOST_COMPARED]) if successors and line not in staying else line

    return {**diff, "before": "\n".join(map(shown, old))}


def _first_word(line: str) -> str:
    """Return the first word of `line`; empty if a secret comes first."""
    match = re.search(r"\w+", line.partition(MASK)[0])
    return match[0] if match else ""


def _cut(line: str, successors: Sequence[str]) -> str:
    """Return `line` up to where it differs from its successor, or whole if only the text around its secrets changes."""
    common, successor = max((_common_length(line, each), each) for each in successors)
    return line if _surroundings(line) == _surroundings(successor) else line[:common] + FORMER


def _common_length(one: str, other: str) -> int:
    return sum(takewhile(bool, map(str.__eq__, one, other)))


def _surroundings(line: str) -> list[tuple[str, str]]:
    """Return the characters on both sides of each mask."""
    return [(left[-1:], right[:1]) for left, right in pairwise(line.split(MASK))]
