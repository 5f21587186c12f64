"""Selectors in the style of Kubernetes. They select applications by label, and parameter sets by value."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of
from pyplay.playset.errors import PlaysetError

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
    """A condition on the value under `key`.

    Values are compared as text. If the value is a list, it is enough for one item to match.
    """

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
    """A set of conditions that must all hold. An empty selector matches everything."""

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


def parse_selector(raw: Any) -> Selector:
    """Parse a `{key: value}` mapping, a list of conditions, or None (match all). Raises PlaysetError."""
    if not is_map(raw):
        return Selector(tuple(map(_condition, raw or ())))
    if "key" in raw and "operator" in raw:
        return Selector((_condition(raw),))
    return parse_selector([{"key": key, "operator": "In", "values": value} for key, value in raw.items()])


def _condition(raw: Mapping[str, Any]) -> Condition:
    operator, values = raw["operator"], frozenset(map(_as_text, as_list(raw.get("values", []))))
    if operator not in OPERATORS or bool(values) != (operator in ("In", "NotIn")):
        hint = "In and NotIn take `values`; Exists and DoesNotExist take none"
        raise PlaysetError.of("playset-value", "the operator does not match the values", origin_of(raw), help=hint)
    return Condition(str(raw["key"]), str(operator), values)
