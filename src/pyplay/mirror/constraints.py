"""Which versions of a provider are wanted, as Terraform reads its version constraints: `>= 1.2, < 2.0`, `~> 3.4`.

A pre-release is wanted only where it is named exactly. Source: Terraform's documentation, "Version Constraints".
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from pyplay.content.versions import Version

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

_CLAUSE = re.compile(
    r"\s*(=|!=|>=|<=|>|<|~>)?\s*([0-9]+)(?:\.([0-9]+))?(?:\.([0-9]+))?(-[0-9A-Za-z.-]+)?(\+[0-9A-Za-z.-]+)?\s*",
    re.ASCII,
)
_LONGEST = 200
_Key = tuple[Any, ...]


class Constraint:
    """A constraint on versions; raises ValueError for invalid text. Empty text wants every release."""

    def __init__(self, text: str) -> None:
        self.text = text.strip()
        parts = self.text.split(",") if self.text else []
        if len(self.text) > _LONGEST:
            raise ValueError("a version constraint can have at most 200 characters")
        self._named: set[str] = set()
        self._tests: list[Callable[[_Key], bool]] = [self._clause(part) for part in parts]

    def __contains__(self, version: str) -> bool:
        parsed = Version(version)
        if parsed.is_pre_release and version.partition("+")[0] not in self._named:
            return False
        return all(test(parsed.key) for test in self._tests)

    def __str__(self) -> str:
        return self.text or "any version"

    def among(self, versions: Iterable[str]) -> list[str]:
        """Return the matching `versions`, newest first."""
        return sorted((each for each in versions if each in self), key=order_of, reverse=True)

    def _clause(self, text: str) -> Callable[[_Key], bool]:
        match = _CLAUSE.fullmatch(text)
        if match is None:
            raise ValueError(f"'{text.strip()}' is not a version constraint such as >= 1.2.0 or ~> 1.2")
        sign, numbers, pre = match[1] or "=", [each for each in match.groups()[1:4] if each is not None], match[5] or ""
        if pre and len(numbers) < 3:
            raise ValueError(f"'{text.strip()}' has a pre-release suffix on an incomplete version")
        whole = ".".join([*numbers, "0", "0"][:3]) + pre
        bound = Version(whole)
        if sign == "=":
            self._named.add(bound.text)
        if sign == "~>":
            end = _end(numbers)
            return lambda key: bound.key <= key and key[: len(end)] < end
        return _COMPARE[sign](bound.key)


def order_of(version: str) -> tuple[Any, str]:
    """Return a version's sort key. Versions that differ only in build metadata sort by their text."""
    return Version(version).key, version


def _end(numbers: list[str]) -> tuple[int, ...]:
    """Return the upper bound of a `~>` constraint, by incrementing its second to last number."""
    kept = [int(each) for each in numbers[: max(1, len(numbers) - 1)]]
    return (*kept[:-1], kept[-1] + 1)


_COMPARE: dict[str, Callable[[_Key], Callable[[_Key], bool]]] = {
    "=": lambda bound: lambda key: key == bound,
    "!=": lambda bound: lambda key: key != bound,
    ">=": lambda bound: lambda key: key >= bound,
    "<=": lambda bound: lambda key: key <= bound,
    ">": lambda bound: lambda key: key > bound,
    "<": lambda bound: lambda key: key < bound,
}
