"""Hide the old value of a secret in a plan's diff.

If a task changes `password = old` to `password = new`, pyplay masks only the new value, because it does not know that
the old one is a secret. But the old password stays valid until the plan is applied, so it must be hidden too.
"""

from __future__ import annotations

import re
from bisect import bisect
from collections import defaultdict
from functools import cache
from itertools import pairwise, takewhile
from typing import TYPE_CHECKING, Any

from pyplay.remote.module_utils.no_log import MASK

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

FORMER = "(former secret)"


class FormerSecrets:
    """The lines that any of `diffs` replaces with a secret. The known secrets in `diffs` must already be masked.

    Every diff of a plan starts from the file as it is now, so a line that one task replaces is context for the others.
    """

    def __init__(self, diffs: Iterable[Mapping[str, Any]]) -> None:
        self._by_file = defaultdict[str, dict[str, str]](dict)
        for diff in filter(_has_texts, diffs):
            if MASK in diff["after"]:
                self._by_file[_file_of(diff)] |= _redactions(diff["before"].split("\n"), diff["after"].split("\n"))

    def hidden_in(self, diff: Mapping[str, Any]) -> Mapping[str, Any]:
        """Return `diff` with those lines truncated."""
        redactions = self._by_file.get(_file_of(diff))
        if not redactions or not _has_texts(diff):
            return diff

        def redacted(text: str) -> str:
            return "\n".join(redactions.get(line, line) for line in text.split("\n"))

        return {**diff, "before": redacted(diff["before"]), "after": redacted(diff["after"])}


def _has_texts(diff: Mapping[str, Any]) -> bool:
    return isinstance(diff.get("before"), str) and isinstance(diff.get("after"), str)


def _file_of(diff: Mapping[str, Any]) -> str:
    return str(diff.get("before_header", "")).removesuffix(" (content)")


def _redactions(old: Sequence[str], new: Sequence[str]) -> dict[str, str]:
    """Map each `old` line that a `new` one with a secret replaces to the text that may be shown of it.

    A new line is assumed to replace the old lines that start with the same word, or else the one in its place. If the
    new line starts with the secret, it may replace any old line.
    """
    new_lines, by_word = {"", *new}, defaultdict[str, list[str]](list)
    for line in sorted(new_lines.difference(old)):
        if MASK in line:
            by_word[_first_word(line)].append(line)
    new_words = by_word.keys() - map(_first_word, old)
    by_place = {above: [line] for above, line in pairwise(["", *new]) if _first_word(line) in new_words}

    surroundings = cache(_surroundings)  # one long new line may replace many short ones
    redactions: dict[str, str] = {}
    for above, line in pairwise(["", *old]):
        successors = by_word.get(_first_word(line)) or by_word.get("") or by_place.get(above)
        if successors and line not in new_lines:
            common, successor = _most_similar(line, successors)
            if _surroundings(line) != surroundings(successor):  # otherwise its own secret is masked already
                redactions[line] = line[:common] + FORMER
    return redactions


def _first_word(line: str) -> str:
    """Return the first word of `line`, or "" if a masked secret comes first."""
    match = re.search(r"\w+", line.partition(MASK)[0])
    return match[0] if match else ""


def _most_similar(line: str, candidates: Sequence[str]) -> tuple[int, str]:
    """Return the length of the longest start that `line` shares with one of the sorted `candidates`, and that one."""
    position = bisect(candidates, line)
    adjacent = reversed(candidates[max(position - 1, 0) : position + 1])
    return max(((_common_length(line, candidate), candidate) for candidate in adjacent), key=lambda pair: pair[0])


def _common_length(one: str, other: str) -> int:
    return sum(takewhile(bool, map(str.__eq__, one, other)))


def _surroundings(line: str) -> list[tuple[str, str]]:
    """Return the characters on both sides of each mask."""
    return [(left[-1:], right[:1]) for left, right in pairwise(line.split(MASK))]
