"""Tests of text against regular expressions (Python's)."""

from typing import Any

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.matching import run_pattern
from pyplay.language.templating.filters.regex import compile_pattern


@pure
def match(value: Any, pattern: Any = "", ignorecase: Any = False, multiline: Any = False) -> bool:  # noqa: FBT002
    """Whether `pattern` matches at the start of a text."""
    return regex(value, pattern, ignorecase, multiline, "match")


@pure
def search(value: Any, pattern: Any = "", ignorecase: Any = False, multiline: Any = False) -> bool:  # noqa: FBT002
    """Whether `pattern` matches anywhere in a text."""
    return regex(value, pattern, ignorecase, multiline, "search")


@pure
def regex(
    value: Any,
    pattern: Any = "",
    ignorecase: Any = False,  # noqa: FBT002  # as documented
    multiline: Any = False,  # noqa: FBT002
    match_type: str = "search",
) -> bool:
    """Whether `pattern` matches a text: somewhere (search), at its start (match), or all of it (fullmatch)."""
    if match_type not in ("search", "match", "fullmatch"):
        raise FilterError(f"unknown match_type {match_type!r}", help="search, match or fullmatch")
    compiled = compile_pattern(pattern, ignorecase=ignorecase, multiline=multiline)
    return bool(run_pattern(compiled, match_type, str(value)))
