"""Versions of collections and the ranges that requirements name.

Source: Semantic Versioning 2.0.0 (semver.org), section 11; the Ansible documentation, "Installing collections",
"Installing an older version of a collection".
"""

from __future__ import annotations

import operator
import re
from functools import cached_property
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

_SEMVER = re.compile(
    r"(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(?:-([0-9A-Za-z.-]+))?(?:\+[0-9A-Za-z.-]+)?", re.ASCII
)
_SHORT = re.compile(r"[0-9]+(?:\.[0-9]+)?", re.ASCII)
_TAG = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+-]{0,127}", re.ASCII)
_CLAUSE = re.compile(r"\s*(==|!=|>=|<=|=|>|<)?\s*(\S+)\s*")
_COMPARE: dict[str, Callable[[Any, Any], bool]] = {
    "==": operator.eq,
    "!=": operator.ne,
    ">=": operator.ge,
    "<=": operator.le,
    ">": operator.gt,
    "<": operator.lt,
}
_Key = tuple[int, int, int, tuple[Any, ...]]
ANY = "*"
_LONGEST = 128


class Version:
    """One semantic version; raises ValueError for invalid text. Build metadata does not count in comparisons."""

    def __init__(self, text: str) -> None:
        match = _SEMVER.fullmatch(text)
        if match is None or len(text) > _LONGEST:
            raise ValueError(f"'{text[:_LONGEST]}' is not a semantic version such as 1.2.3")
        self.text = text
        self._parts = match.groups()

    @property
    def is_pre_release(self) -> bool:
        """Whether it comes before the release of the same numbers."""
        return self._parts[3] is not None

    @cached_property
    def key(self) -> _Key:
        """The sort key."""
        major, minor, patch, pre = self._parts
        words: tuple[Any, ...] = (1,)
        if pre is not None:
            words = (0, *((0, int(word), "") if word.isdigit() else (1, 0, word) for word in pre.split(".")))
        return int(major or 0), int(minor or 0), int(patch or 0), words

    def __str__(self) -> str:
        return self.text


class Range:
    """A version range such as `>=1.0.0,<2.0.0`. Raises ValueError for invalid text."""

    def __init__(self, text: str = ANY) -> None:
        self.text = text.strip() or ANY
        self._clauses = [_clause(part) for part in self.text.split(",") if part.strip() != ANY]

    @property
    def exact(self) -> str | None:
        """The version that it names exactly, or None if it is a range."""
        if len(self._clauses) == 1 and self._clauses[0][0] == "==":
            return self._clauses[0][1].text
        return None

    def __contains__(self, version: str) -> bool:
        key = Version(version).key
        return all(_COMPARE[sign](key, bound.key) for sign, bound in self._clauses)

    @property
    def names_pre_release(self) -> bool:
        """Whether a clause names a pre-release, so that such versions are wanted."""
        return any(bound.is_pre_release for _, bound in self._clauses)

    def __str__(self) -> str:
        return self.text


def _clause(text: str) -> tuple[str, Version]:
    match = _CLAUSE.fullmatch(text)
    if match is None:
        raise ValueError(f"'{text.strip()}' is not a version constraint such as >=1.2.3")
    sign = match[1] or "=="
    bound = ".".join([*match[2].split("."), "0", "0"][:3]) if _SHORT.fullmatch(match[2]) else match[2]
    return "==" if sign == "=" else sign, Version(bound)


def is_version(text: str) -> bool:
    """Whether `text` is a semantic version."""
    return len(text) <= _LONGEST and _SEMVER.fullmatch(text) is not None


def is_tag(text: str) -> bool:
    """Whether a mirror can list `text` as the version of a role: VERSION.json must be a plain, unused file name."""
    return text != "index" and _TAG.fullmatch(text) is not None


def tag_order(tag: str) -> tuple[Any, ...]:
    """Return the sort key of a version of any form: numbered ones after other names, releases after pre-releases."""
    text = tag.removeprefix("v")
    if is_version(text):
        *numbers, pre = Version(text).key
        return tuple((1, number, "") for number in numbers), pre, tag
    words = re.split(r"[.-]", text[:_LONGEST])
    return tuple((1, int(word), "") if word.isdecimal() else (0, 0, word) for word in words), (1,), tag


def newest_role(tags: Iterable[str]) -> str:
    """Return the newest of the versions of a role, or "" if there is none."""
    return max(tags, key=tag_order, default="")
