"""Hide the old value of a secret in diffs.

If a task changes `password = old` to `password = new`, pyplay masks only the new value, because it does not know that
the old one is a secret. But the old password may still be valid, here or elsewhere, so it must be hidden too.
"""

from __future__ import annotations

import re
from bisect import bisect
from collections import defaultdict
from functools import cache
from itertools import pairwise, takewhile
from typing import TYPE_CHECKING, Any

from pyplay.contract.events import HostEnd, ItemEnd
from pyplay.remote.module_utils.no_log import MASK
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from pyplay.source.shapes import ResultView

    Diff = Mapping[str, Any]

FORMER = "(former secret)"
POSSIBLE = "(possible secret)"
HAD_SECRET = "_had_secret"  # noqa: S105  # a key
"""The key with which a plan marks a diff if, according to the ledger, a secret was written to its file."""


class FormerSecrets:
    """The lines that are known to hold an old secret, by file.

    They are remembered because a line that one task replaces is context in the diffs of other tasks.
    """

    def __init__(self) -> None:
        self._by_file = defaultdict[str, dict[str, str]](dict)
        self._deleted = defaultdict[str, dict[str, str]](dict)  # lines that only may hold one
        self._private_files = set[str]()

    def __bool__(self) -> bool:
        return bool(self._by_file or self._deleted or self._private_files)

    def learn(self, diffs: Iterable[Diff], mask: Callable[[str], str]) -> None:
        """Note the lines that the unmasked `diffs` replace with a secret, or delete from a file that had one."""
        for diff in filter(_has_texts, diffs):
            if (after := mask(diff["after"])) != diff["after"]:
                old, new, written = (text.split("\n") for text in (mask(diff["before"]), after, diff["after"]))
                self._by_file[mask(_file_of(diff))] |= _redactions(old, new, written)
            if diff.get(HAD_SECRET):
                deleted = _deletions(mask(diff["before"]), after, keeps_secrets=after != diff["after"])
                self._deleted[mask(_file_of(diff))] |= deleted

    def hide_context(self, diffs: Iterable[Diff], mask: Callable[[str], str]) -> None:
        """Note that any unchanged line in the files of `diffs` may be a secret."""
        self._private_files.update(mask(_file_of(diff)) for diff in diffs)

    def hidden_in(self, diff: Diff) -> Diff:
        """Return the masked `diff` without the former secrets."""
        if not _has_texts(diff):
            return diff
        redactions = self._by_file.get(_file_of(diff), {})
        if deleted := self._deleted.get(_file_of(diff)):  # another host may gain such a line, which is then shown
            redactions = {line: deleted[line] for line in diff["before"].split("\n") if line in deleted} | redactions
        if _file_of(diff) in self._private_files:
            kept, old = set(diff["after"].split("\n")) - {""}, enumerate(diff["before"].split("\n"), 1)
            redactions = redactions | {line: f"(line {number} is hidden)" for number, line in old if line in kept}

        def redacted(text: str) -> str:
            return "\n".join(redactions.get(line, line) for line in text.split("\n"))

        return {**diff, "before": redacted(diff["before"]), "after": redacted(diff["after"])} if redactions else diff

    def hidden_in_event(self, event: Any, masked: Any, mask: Callable[[str], str]) -> Any:
        """Learn from `event`, and return its `masked` copy without the former secrets."""
        if isinstance(event, ItemEnd) and "diff" in event.item.result:
            self.learn(_diffs_of(event.item.result), mask)
            return replace(masked, item=replace(masked.item, result=self._hidden_in_result(masked.item.result)))
        if isinstance(event, HostEnd) and (event.result.looped or "diff" in event.result.result):
            self.learn(_diffs_of(event.result.result), mask)
            result = self._hidden_in_result(masked.result.result)
            if event.result.looped and is_list(items := result.get("results")):
                result = {
                    **result,
                    "results": [self._hidden_in_result(each) if is_map(each) else each for each in items],
                }
            return replace(masked, result=replace(masked.result, result=result))
        return masked

    def _hidden_in_result(self, result: ResultView) -> ResultView:
        diffs = [*map(self.hidden_in, _diffs_of(result))]
        return {**result, "diff": diffs if is_list(result["diff"]) else diffs[0]} if diffs else result


def _diffs_of(result: ResultView) -> list[Diff]:
    diff = result.get("diff")
    return [part for part in (diff if is_list(diff) else [diff]) if is_map(part)]


def _has_texts(diff: Diff) -> bool:
    return isinstance(diff.get("before"), str) and isinstance(diff.get("after"), str)


def _file_of(diff: Diff) -> str:
    return str(diff.get("before_header", "")).removesuffix(" (content)")


def _redactions(old: Sequence[str], new: Sequence[str], written: Sequence[str]) -> dict[str, str]:
    """Map each `old` line that a `new` one with a secret replaces to the text that may be shown of it.

    A new line is assumed to replace the old lines that start with the same word, or else the one in its place. If the
    new line starts with the secret, it may replace any old line. `written` are the new lines before masking: a row of
    asterisks that is among them is no secret.
    """
    new_lines, by_word = {"", *new}, defaultdict[str, list[str]](list)
    for line in sorted(new_lines.difference(old, written)):
        if MASK in line:
            by_word[_first_word(line)].append(line)
    new_words = by_word.keys() - map(_first_word, old)
    by_place = {above: [line] for above, line in pairwise(["", *new]) if _first_word(line) in new_words}

    surroundings = cache(_surroundings)  # one long new line may replace many short ones
    redactions: dict[str, str] = {}
    for above, line in pairwise(["", *old]):
        successors = by_word.get(_first_word(line)) or by_word.get("") or by_place.get(above)
        if not successors:
            continue
        common, successor = _most_similar(line, successors)
        # A line may also stay beside its successor, as after a `lineinfile` without `regexp`.
        has_same_key = bool(_first_word(successor)) and successor.startswith(MASK, common)
        is_masked = _surroundings(line) == surroundings(successor)
        if (line not in new_lines or has_same_key) and not is_masked:
            redactions[line] = line[:common] + FORMER
    return redactions


def _deletions(before: str, after: str, *, keeps_secrets: bool) -> dict[str, str]:
    """Map the lines that a file with a secret loses to the text that may be shown of them.

    Nothing tells which line had the secret. A setting that only gets another value, as from `port=80` to `port=81`, is
    shown as long as the file `keeps_secrets` in other lines.
    """
    old, new = set(before.split("\n")), set(after.split("\n"))
    new_values = dict(map(_key_and_value, sorted(new - old)))
    redactions: dict[str, str] = {}
    for line in filter(str.strip, old - new):
        key, _ = _key_and_value(line)
        if not key or key not in new_values:
            redactions[line] = POSSIBLE
        elif not (keeps_secrets and _first_word(new_values[key])):
            redactions[line] = key + POSSIBLE
    return redactions


def _key_and_value(line: str) -> tuple[str, str]:
    """Split `line` after its first `=` or `:`, or else after its first word. A single word is only a value."""
    key = re.match(r"[^=:]*+[=:]|\s*+\S++\s", line)
    return (key[0], line[key.end() :]) if key else ("", line)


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
