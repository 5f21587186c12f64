"""Unified diffs: those of difflib, but in bounded time."""

from __future__ import annotations

import difflib
import random

import pytest
from hypothesis import given
from hypothesis import strategies as st

from pyplay.report.diffs import diff_text
from pyplay.report.unified import unified_diff

TEXTS = st.lists(st.sampled_from(["a\n", "b\n", "c\n", "\n"]), max_size=30)


@pytest.mark.long
@given(TEXTS, TEXTS, st.integers(0, 4))
def test_a_diff_is_that_of_difflib(before: list[str], after: list[str], context: int) -> None:
    expected = list(difflib.unified_diff(before, after, "old", "new", n=context))
    assert list(unified_diff(before, after, "old", "new", context)) == expected


def _applied(before: list[str], diff: list[str]) -> list[str]:
    """Return what `patch` makes of `before`."""
    result, at = [], 0
    for line in diff[2:]:
        if line.startswith("@@"):
            start, _, length = line.split()[1][1:].partition(",")
            begin = int(start) - (length != "0")
            result += before[at:begin]
            at = begin
        elif line[0] != "+":
            assert before[at] == line[1:]
            result += [line[1:]] if line[0] == " " else []
            at += 1
        else:
            result.append(line[1:])
    return result + before[at:]


@pytest.mark.long
@given(TEXTS, TEXTS, st.integers(0, 4))
def test_an_abandoned_diff_is_one_change_that_produces_the_other_text(
    before: list[str], after: list[str], context: int
) -> None:
    diff = list(unified_diff(before, after, "old", "new", context, max_comparisons=-1))
    assert _applied(before, diff) == after
    assert sum(line.startswith("@@") for line in diff) == (before != after)


def _halves(size: int) -> list[str]:
    return [f"{n % (size // 180)}\n" for n in range(size)]


SHAPES = {
    "every line often": (_halves(100_000), _halves(100_000)[::-1]),
    "in another order": (
        [f"{n}\n" for n in range(60_000)],
        random.Random(1).sample([f"{n}\n" for n in range(60_000)], 60_000),
    ),
    "all new": (["x\n"] * 200_000, ["y\n"] * 200_000),
    "the same line": (["x\n"] * 199, ["x\n"] * 150_000),
}


@pytest.mark.long
@pytest.mark.parametrize("shape", SHAPES)
def test_a_text_that_stalls_difflib_gets_a_true_diff(shape: str) -> None:
    before, after = SHAPES[shape]
    diff = list(unified_diff(before, after, "old", "new", 3))
    assert _applied(before, diff) == after


@pytest.mark.long
def test_the_diffs_of_one_result_share_one_limit() -> None:
    lines = [f"{number}\n" for number in range(600)]
    hard, easy = {"before": "".join(lines), "after": "x\n".join(lines)}, {"before": "a\nb\nc\n", "after": "A\nb\nC\n"}
    assert "\n-300\n" not in diff_text([hard])
    assert diff_text([hard, easy] * 50).count("\n-300\n") == 50
    assert diff_text([hard, easy] * 50).endswith(diff_text(easy))


@pytest.mark.parametrize("seed", range(20))
def test_a_diff_of_unique_repeated_and_very_frequent_lines_is_that_of_difflib(seed: int) -> None:
    chance = random.Random(seed)
    before = [chance.choice(["\n", f"{chance.randrange(40)}\n", *[f"line {n}\n"] * (seed % 9)]) for n in range(300)]
    after = list(before)
    for _ in range(chance.randrange(1, 12)):
        text, source, target = chance.choice([before, after]), chance.randrange(300), chance.randrange(300)
        text[target : target + chance.randrange(9)] = before[source : source + chance.randrange(20)]
    assert list(unified_diff(before, after, "a", "b", 1)) == list(difflib.unified_diff(before, after, "a", "b", n=1))


def test_many_changes_in_a_long_text_are_shown_one_by_one() -> None:
    before = [f"{n}\n" for n in range(30_000)]
    after = [line.replace("50\n", "new\n") for line in before]
    assert sum(line.startswith("@@") for line in unified_diff(before, after, "old", "new", 3)) == 300
