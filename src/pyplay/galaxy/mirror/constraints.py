"""Terraform's version constraints, such as `>= 1.2, < 2.0` or `~> 3.4`.

A pre-release matches only if the constraint names it exactly. Source: Terraform's documentation, "Version Constraints".
"""

import re
from collections.abc import Callable, Iterable
from typing import Any

from pyplay.galaxy.versions import COMPARISONS, Version, padded

_CLAUSE = re.compile(
    r"\s*(=|!=|>=|<=|>|<|~>)?\s*([0-9]+)(?:\.([0-9]+))?(?:\.([0-9]+))?(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?\s*",
    re.ASCII,
)
_MAX_LENGTH = 200
_Key = tuple[Any, ...]


class Constraint:
    """A version constraint. Empty text matches every release. Raises ValueError for invalid text."""

    def __init__(self, text: str) -> None:
        self.text = text.strip()
        parts = self.text.split(",") if self.text else []
        if len(self.text) > _MAX_LENGTH:
            raise ValueError("a version constraint can have at most 200 characters")
        self._exact_versions: set[str] = set()
        self._tests: list[Callable[[_Key], bool]] = [self._clause(part) for part in parts]

    def __contains__(self, version: str) -> bool:
        parsed = Version(version)
        if parsed.is_pre_release and version.partition("+")[0] not in self._exact_versions:
            return False
        return all(test(parsed.key) for test in self._tests)

    def __str__(self) -> str:
        return self.text or "any version"

    def select(self, versions: Iterable[str]) -> list[str]:
        """Return the matching `versions`, newest first."""
        return sorted((version for version in versions if version in self), key=version_sort_key, reverse=True)

    def _clause(self, text: str) -> Callable[[_Key], bool]:
        """Parse one clause, such as `>= 1.2`, into a predicate on a version's sort key."""
        match = _CLAUSE.fullmatch(text)
        if match is None:
            raise ValueError(f"'{text.strip()}' is not a version constraint such as >= 1.2.0 or ~> 1.2")
        sign, numbers, pre = (
            match[1] or "=",
            [number for number in match.groups()[1:4] if number is not None],
            match[5] or "",
        )
        bound = Version(padded(".".join(numbers) + pre))
        if sign == "=":
            self._exact_versions.add(bound.text)
        if sign == "~>":
            end = _upper_bound(numbers)
            return lambda key: bound.key <= key and key[: len(end)] < end
        return lambda key: COMPARISONS["==" if sign == "=" else sign](key, bound.key)


def version_sort_key(version: str) -> tuple[Any, str]:
    """Return a version's sort key. Versions that differ only in build metadata sort by their text."""
    return Version(version).key, version


def _upper_bound(numbers: list[str]) -> tuple[int, ...]:
    """Return the exclusive upper bound of a `~>` constraint: `~> 1.2.3` → `(1, 3)`, and `~> 1.2` → `(2,)`."""
    prefix = [int(number) for number in numbers[: max(1, len(numbers) - 1)]]
    return (*prefix[:-1], prefix[-1] + 1)
