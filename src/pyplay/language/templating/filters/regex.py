"""Filters that search and replace with regular expressions (Python's)."""

import re
from typing import Any

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.matching import run_pattern
from pyplay.language.templating.filters.plain import short_repr, type_name

_POSIX_EXTENDED_SPECIAL = re.compile(r"([].[^$*\\+?|(){}])")
_POSIX_BASIC_SPECIAL = re.compile(r"([].[^$*\\])")
_GROUP_BY_NUMBER = re.compile(r"\\(\d+)")
_GROUP_BY_NAME = re.compile(r"\\g<(\S+)>")


def compile_pattern(pattern: Any, *, ignorecase: Any = False, multiline: Any = False) -> re.Pattern[str]:
    """Return the compiled pattern (Python keeps compiled patterns in a cache). Raises FilterError if invalid."""
    if not isinstance(pattern, str):
        raise FilterError(f"a regular expression must be a string, not {type_name(pattern)}: {short_repr(pattern)}")
    flags = (re.IGNORECASE if ignorecase else 0) | (re.MULTILINE if multiline else 0)
    try:
        return re.compile(pattern, flags)
    except re.error as error:
        raise FilterError(f"regular expression {short_repr(pattern)}: {error}") from error


@pure
def regex_replace(  # noqa: PLR0917  # the options may be given by position
    value: Any = "",
    pattern: Any = "",
    replacement: Any = "",
    ignorecase: Any = False,  # noqa: FBT002
    multiline: Any = False,  # noqa: FBT002
    count: int = 0,
    mandatory_count: int = 0,
) -> str:
    r"""Replace the matches of `pattern` in a string; `\1` and `\g<name>` refer to groups.

    `count` limits the replacements (0: all). With `mandatory_count`, any other number of replacements is an error.
    """
    compiled = compile_pattern(pattern, ignorecase=ignorecase, multiline=multiline)
    text = str(value)
    try:
        result, replaced = run_pattern(compiled, "subn", text, repl=str(replacement), count=count)
    except (re.error, IndexError) as error:
        raise FilterError(f"replacement {short_repr(replacement)}: {error}") from error
    if mandatory_count and replaced != mandatory_count:
        raise FilterError(
            f"{short_repr(pattern)} must match {mandatory_count} times, "
            f"but matches {replaced} times in {short_repr(text)}"
        )
    return result


@pure
def regex_findall(value: Any, regex: Any, multiline: Any = False, ignorecase: Any = False) -> list[Any]:  # noqa: FBT002
    """Return all matches of `regex`: strings, or tuples if it has several groups."""
    return run_pattern(compile_pattern(regex, ignorecase=ignorecase, multiline=multiline), "findall", str(value))


@pure
def regex_search(value: Any, regex: Any, *groups: Any, multiline: Any = False, ignorecase: Any = False) -> Any:
    r"""Return the first match of `regex`, or None.

    If `groups` such as `\1` or `\g<name>` are given, return a list with the text of those groups instead.
    """
    group_ids = [_group(group) for group in groups]
    match = run_pattern(compile_pattern(regex, ignorecase=ignorecase, multiline=multiline), "search", str(value))
    if match is None:
        return None
    if not group_ids:
        return match[0]
    try:
        return [match[group] for group in group_ids]
    except LookupError as error:
        raise FilterError(
            f"{short_repr(regex)} does not have all of the groups {', '.join(map(str, groups))}"
        ) from error


def _group(argument: Any) -> int | str:
    by_number = _GROUP_BY_NUMBER.match(str(argument))
    if by_number:
        return int(by_number[1])
    by_name = _GROUP_BY_NAME.match(str(argument))
    if by_name:
        return by_name[1]
    raise FilterError(f"{short_repr(argument)} is not a group reference", help=r"write '\1' or '\g<name>'")


@pure
def regex_escape(value: Any, re_type: str = "python") -> str:
    """Escape a string for use in a regular expression of `re_type`: python, posix_basic or posix_extended."""
    if re_type == "python":
        return re.escape(str(value))
    if re_type == "posix_basic":
        return _POSIX_BASIC_SPECIAL.sub(r"\\\1", str(value))
    if re_type == "posix_extended":
        return _POSIX_EXTENDED_SPECIAL.sub(r"\\\1", str(value))
    raise FilterError(f"Invalid regex type ({re_type})", help="python, posix_basic or posix_extended")
