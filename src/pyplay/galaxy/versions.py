"""Parse and compare the versions of collections and roles, and the version ranges in requirements.

Source: Semantic Versioning 2.0.0 (semver.org); the Ansible documentation, "Installing collections",
"Installing an older version of a collection".
"""

import operator
import re
from collections.abc import Callable, Iterable
from functools import cached_property
from typing import Any

from pyplay.base.semver import SortKey, sort_key

_SEMVER = re.compile(
    r"(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)\.(0|[1-9][0-9]*)(?:-([0-9A-Za-z.-]+))?(?:\+[0-9A-Za-z.-]+)?", re.ASCII
)
_NUMBERS = re.compile(r"[0-9]+(?:\.[0-9]+){0,2}(?=[-+]|\Z)", re.ASCII)
_SURPLUS = re.compile(r"\A([0-9]+\.[0-9]+\.[0-9]+)[.A-Za-z][.0-9A-Za-z]*", re.ASCII)
"""What follows the third number, as in `1.2.3.4` or `1.2.3rc1`. ansible-galaxy ignores it in a range."""
_TAG = re.compile(r"[A-Za-z0-9_][A-Za-z0-9_.+-]{0,127}", re.ASCII)
_RELEASE = re.compile(r"v?[0-9]{1,20}(?:\.[0-9]+)*(?:\+.*)?", re.ASCII)
_PRE_RELEASE = re.compile(r"v?[0-9]+(?:\.[0-9]+)+(?:-.+|\.?(?:a|b|rc|alpha|beta|dev|pre)[0-9.]*)", re.ASCII)
_CLAUSE = re.compile(r"\s*(==|!=|>=|<=|=|>|<)?\s*(\S+)\s*")
COMPARISONS: dict[str, Callable[[Any, Any], bool]] = {
    "==": operator.eq,
    "!=": operator.ne,
    ">=": operator.ge,
    "<=": operator.le,
    ">": operator.gt,
    "<": operator.lt,
}
ANY = "*"
_MAX_LENGTH = 128


class Version:
    """One semantic version; raises ValueError for invalid text. Build metadata does not count in comparisons.

    A collection without a version has `ANY`, which is in every range, and sorts as 0.0.0.
    """

    def __init__(self, text: str) -> None:
        match = _SEMVER.fullmatch("0.0.0" if text == ANY else text)
        if match is None or len(text) > _MAX_LENGTH:
            raise ValueError(f"'{text[:_MAX_LENGTH]}' is not a semantic version such as 1.2.3")
        self.text = text
        self._parts = match.groups()

    @property
    def is_pre_release(self) -> bool:
        """Whether the version has a pre-release suffix, as `1.2.0-rc1` has."""
        return self._parts[3] is not None

    @cached_property
    def key(self) -> SortKey:
        """The sort key, in the order of Semantic Versioning."""
        return sort_key(*self._parts)

    def __str__(self) -> str:
        return self.text


class Range:
    """A version range such as `>=1.0.0,<2.0.0`. Raises ValueError for invalid text."""

    def __init__(self, text: str = ANY) -> None:
        self.text = text.strip() or ANY
        self._clauses = [_parse_clause(part) for part in self.text.split(",") if part.strip().lstrip("=!<>") != ANY]

    @property
    def exact(self) -> str | None:
        """The version, if the range allows exactly one (`==1.2.3`), otherwise None."""
        if len(self._clauses) == 1 and self._clauses[0][0] == "==":
            return self._clauses[0][1].text
        return None

    def __contains__(self, version: str) -> bool:
        key = Version(version).key
        return version == ANY or all(COMPARISONS[sign](key, bound.key) for sign, bound in self._clauses)

    @property
    def names_pre_release(self) -> bool:
        """Whether the range mentions a pre-release, as `>=2.0.0-rc1` does. Pre-releases are then acceptable."""
        return any(bound.is_pre_release for _, bound in self._clauses)

    def __str__(self) -> str:
        return self.text


def _parse_clause(text: str) -> tuple[str, Version]:
    match = _CLAUSE.fullmatch(text)
    if match is None:
        raise ValueError(f"'{text.strip()}' is not a version constraint such as >=1.2.3")
    sign = match[1] or "=="
    return "==" if sign == "=" else sign, Version(padded(_SURPLUS.sub(r"\1", match[2])))


def padded(text: str) -> str:
    """Return a version with three numbers and without leading zeros, as Terraform and ansible-galaxy read `1.02`."""
    match = _NUMBERS.match(text)
    if match is None:
        return text
    numbers = [number.lstrip("0") or "0" for number in match[0].split(".")]
    return ".".join([*numbers, "0", "0"][:3]) + text[match.end() :]


def is_version(text: str) -> bool:
    """Whether `text` is a semantic version."""
    return len(text) <= _MAX_LENGTH and _SEMVER.fullmatch(text) is not None


def is_tag(text: str) -> bool:
    """Whether a mirror can use `text` as a role's version.

    The mirror stores a version in `VERSION.json`, so `text` must be a safe file name, and must not be `index`.
    """
    return text != "index" and _TAG.fullmatch(text) is not None


def is_release(tag: str) -> bool:
    """Whether `tag` is the number of a release, such as `1.2.3` or `v2.1`."""
    return _RELEASE.fullmatch(tag) is not None


def is_numbered(tag: str) -> bool:
    """Whether `tag` is the number of a release or a pre-release, rather than a branch, a commit or another name."""
    return is_release(tag) or _PRE_RELEASE.fullmatch(tag) is not None


def tag_order(tag: str) -> tuple[Any, ...]:
    """Return the sort key for a role's version, which may be any tag.

    Numbered versions sort after other names, and a release sorts after its pre-releases.
    """
    text = tag.removeprefix("v")
    if is_version(text):
        *numbers, pre = Version(text).key
        return tuple((1, number, "") for number in numbers), pre, tag
    parts = re.split(r"[.-]", text[:_MAX_LENGTH])
    return tuple((1, int(word), "") if word.isdecimal() else (0, 0, word) for word in parts), (1,), tag


def newest_role(tags: Iterable[str]) -> str:
    """Return the newest of a role's versions `tags`, or "" if there are none."""
    return max(tags, key=tag_order, default="")
