"""Selectors, which pick applications by their labels or parameter sets by their values, as in Kubernetes."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.playset.errors import PlaysetError
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import origin_of
from pyplay.startup.dataclass import dataclass

if TYPE_CHECKING:
    from collections.abc import Mapping

OPERATORS = ("In", "NotIn", "Exists", "DoesNotExist")


def value_at(values: Any, key: str) -> Any:
    """Return the value under a dotted `key`, or None if there is none."""
    if not is_map(values):
        return None
    if key in values:
        return values[key]
    first, _, rest = key.partition(".")
    return value_at(values.get(first), rest)


def _as_text(value: Any) -> str:
    return str(value).lower() if isinstance(value, bool) else str(value)


@dataclass(frozen=True, slots=True)
class Condition:
    """A condition on the value under `key`. Values are compared as text; for a list, any item may match."""

    key: str
    operator: str
    values: frozenset[str]

    def holds(self, values: Mapping[str, Any]) -> bool:
        """Whether `values` meet the condition."""
        value = value_at(values, self.key)
        is_match = value is not None
        if is_match and self.values:
            is_match = not self.values.isdisjoint(map(_as_text, as_list(value)))
        return is_match == (self.operator in ("In", "Exists"))


@dataclass(frozen=True, slots=True)
class Selector:
    """Conditions that must all hold. Without any, it matches everything."""

    conditions: tuple[Condition, ...] = ()

    @property
    def listed_keys(self) -> set[str]:
        """The keys that the selector restricts to a list of values, with the operator `In`."""
        return {condition.key for condition in self.conditions if condition.operator == "In"}

    def matches(self, values: Mapping[str, Any]) -> bool:
        """Whether all conditions hold."""
        return all(condition.holds(values) for condition in self.conditions)


def as_list(value: Any) -> list[Any]:
    """Return `value` as a list, for keys that accept either one value or a list."""
    return value if is_list(value) else [value]


def parse_selector(written: Any) -> Selector:
    """Parse a `{key: value}` mapping, a list of conditions, or None (match all). Raises PlaysetError."""
    if not is_map(written):
        return Selector(tuple(map(_condition, written or ())))
    if "key" in written and "operator" in written:
        return Selector((_condition(written),))
    return parse_selector([{"key": key, "operator": "In", "values": value} for key, value in written.items()])


def _condition(written: Mapping[str, Any]) -> Condition:
    operator, values = written["operator"], frozenset(map(_as_text, as_list(written.get("values", []))))
    if operator not in OPERATORS or bool(values) != (operator in ("In", "NotIn")):
        hint = "In and NotIn take `values`; Exists and DoesNotExist take none"
        raise PlaysetError.of("playset-value", "the operator does not match the values", origin_of(written), help=hint)
    return Condition(str(written["key"]), str(operator), values)
