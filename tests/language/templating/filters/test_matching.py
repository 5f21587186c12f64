"""Regular expressions give the same results in a thread, where those that may be slow run in another process."""

from __future__ import annotations

from concurrent.futures import ThreadPoolExecutor
from typing import TYPE_CHECKING, Any

import pytest

from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.matching import longest_quick_text
from pyplay.language.templating.filters.regex import regex_findall, regex_replace, regex_search
from pyplay.language.templating.tests.regexes import match

if TYPE_CHECKING:
    from collections.abc import Callable

NESTED = r"(?P<first>\d+)(\.\d+)+(x)?"


def outcome(function: Callable[..., Any], *args: Any) -> Any:
    try:
        return function(*args)
    except FilterError as error:
        return str(error)


@pytest.mark.parametrize(
    "call",
    [
        (regex_search, "v1.2.3 \udcff", NESTED),
        (regex_search, "v1.2.3", NESTED, r"\g<first>", r"\2", r"\3"),
        (regex_search, "v1.2.3", NESTED, r"\4"),
        (regex_search, "none", NESTED),
        (regex_findall, "1.2 3.4", NESTED),
        (regex_replace, "1.2 3.4", NESTED, r"<\1>", False, False, 1),
        (regex_replace, "1.2", NESTED, r"\9"),
        (match, "", "(a+)*"),
        (match, "v1.2", NESTED),
    ],
)
def test_a_thread_gets_the_same_result(call: tuple[Any, ...]) -> None:
    with ThreadPoolExecutor(1) as thread:
        assert thread.submit(outcome, *call).result() == outcome(*call)


@pytest.mark.parametrize(
    "pattern", ["(a+)+$", "(a|a)*b", "(a*){20}b", "(?x)(a+) +$", "(a+)(?#)+$", "a?" * 30 + "a" * 30]
)
def test_no_text_is_safe_for_a_pattern_that_can_be_exponential(pattern: str) -> None:
    assert longest_quick_text(pattern) == -1


@pytest.mark.parametrize(
    ("pattern", "low", "high"), [("plain", 10**7, 10**8), ("a*b", 1000, 10_000), (".*a.*b.*c", 80, 200)]
)
def test_the_safe_length_shrinks_with_each_repeat(pattern: str, low: int, high: int) -> None:
    assert low < longest_quick_text(pattern) < high
