"""The `version` test, and the parsers for the version formats that it supports."""

import operator
import re
from collections.abc import Callable, Mapping
from typing import Any

lazy from packaging.version import InvalidVersion, Version

from pyplay.base.semver import sort_key
from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import short_repr

OPERATORS: Mapping[str, Callable[[Any, Any], bool]] = {
    **dict.fromkeys(("==", "=", "eq"), operator.eq),
    **dict.fromkeys(("<", "lt"), operator.lt),
    **dict.fromkeys(("<=", "le"), operator.le),
    **dict.fromkeys((">", "gt"), operator.gt),
    **dict.fromkeys((">=", "ge"), operator.ge),
    **dict.fromkeys(("!=", "<>", "ne"), operator.ne),
}


@pure
def version(
    value: Any, version: Any, operator: str = "eq", strict: Any = None, version_type: str | None = None
) -> bool:
    """Compare a version with `version`, using `operator` (==, <, ge, …).

    `version_type` selects the format: loose (the default), strict (1.2.3a4), semver or semantic (semver.org), or pep440
    (Python's). Loose versions are any numbers and words, compared one by one. The option `strict` is the older spelling
    of version_type='strict'.
    """
    if strict is not None and version_type is not None:
        raise FilterError("strict and version_type are mutually exclusive", help="use only version_type")
    kind = version_type or ("strict" if strict else "loose")
    if kind not in PARSERS:
        raise FilterError(f"unknown version_type {kind!r}", help=f"one of {', '.join(PARSERS)}")
    if operator not in OPERATORS:
        raise FilterError(f"unknown operator {operator!r}", help=f"one of {', '.join(OPERATORS)}")
    for text in (value, version):
        if text is None or str(text) == "":
            raise FilterError("a version is empty")
    parse = PARSERS[kind]
    try:
        left, right = parse(str(value)), parse(str(version))
        _ = left == right or left < right  # incomparable versions must raise TypeError, not be unequal
        return OPERATORS[operator](left, right)
    except TypeError as error:
        message = (
            f"cannot compare {short_repr(value)} and {short_repr(version)}: one has a word where the other has a number"
        )
        raise FilterError(message, help="try another version_type") from error


_LOOSE_PART = re.compile(r"\d+|[a-z]+|[^\da-z.]+")


def parse_loose(text: str) -> list[int | str]:
    """Return the numbers and words of a version, to be compared one by one."""
    return [int(part) if part.isdigit() else part for part in _LOOSE_PART.findall(text)]


_STRICT = re.compile(r"(\d+)\.(\d+)(?:\.(\d+))?(?:([ab])(\d+))?", re.ASCII)


def parse_strict(text: str) -> tuple[Any, ...]:
    """Return a sort key for `1.2`, `1.2.3` or `1.2.3a4`. A release gets the stage "z", so it sorts after a and b."""
    match = _STRICT.fullmatch(text)
    if match is None:
        raise FilterError(
            f"{short_repr(text)} is not a strict version",
            help="write two or three numbers and an optional suffix, such as 1.2.3 or 1.2b1",
        )
    major, minor, patch, stage, number = match.groups()
    return (int(major), int(minor), int(patch or 0), (stage, int(number)) if stage else ("z", 0))


_SEMVER = re.compile(
    r"(0|[1-9]\d*)\.(0|[1-9]\d*)\.(0|[1-9]\d*)"
    r"(?:-((?:0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*)(?:\.(?:0|[1-9]\d*|\d*[a-zA-Z-][0-9a-zA-Z-]*))*))?"
    r"(?:\+[0-9a-zA-Z-]+(?:\.[0-9a-zA-Z-]+)*)?",
    re.ASCII,
)


def parse_semver(text: str) -> tuple[Any, ...]:
    """Return a sort key for a semantic version. Build metadata is ignored. Source: semver.org 2.0.0, §9 and §10."""
    match = _SEMVER.fullmatch(text)
    if match is None:
        raise FilterError(
            f"{short_repr(text)} is not a semantic version", help="write a version such as 1.2.3 or 1.2.3-rc.1"
        )
    return sort_key(*match.groups())


def parse_pep440(text: str) -> object:
    """Return a Python version, which can be compared with others. Source: PEP 440."""
    try:
        return Version(text)
    except InvalidVersion as error:
        raise FilterError(
            f"{short_repr(text)} is not a PEP 440 version",
            help="write a version such as 1.2, 1.2rc1, 1.2.post1 or 1.2.dev3",
        ) from error


PARSERS: Mapping[str, Callable[[str], Any]] = {
    "loose": parse_loose,
    "strict": parse_strict,
    "semver": parse_semver,
    "semantic": parse_semver,
    "pep440": parse_pep440,
}
