"""Tests on lists, sets, numbers and truth: subset, contains, all, any, nan, truthy."""

import math
from collections.abc import Iterable
from typing import Any

from pyplay.base.source.booleans import read_boolean
from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import as_list, freeze, type_name


@pure
def subset(value: Any, other: Any) -> bool:
    """Whether every item of a list is in the other one."""
    return _as_set(value) <= _as_set(other)


@pure
def superset(value: Any, other: Any) -> bool:
    """Whether a list has every item of the other one."""
    return _as_set(value) >= _as_set(other)


def _as_set(value: Any) -> set[Any]:
    return {freeze(item) for item in as_list(value)}


@pure
def contains(value: Any, item: Any) -> bool:
    """Whether a list, mapping or text has `item`: for use with select and reject."""
    if not hasattr(value, "__contains__"):
        raise FilterError(f"needs a list, mapping or string, not {type_name(value)}")
    try:
        return item in value
    except TypeError as error:
        raise FilterError(f"a value of type {type_name(item)} cannot be in a {type_name(value)}") from error


@pure
def all_true(value: Any) -> bool:
    """Whether all items of a list are true; true for an empty list."""
    return all(_items(value))


@pure
def any_true(value: Any) -> bool:
    """Whether any item of a list is true."""
    return any(_items(value))


def _items(value: Any) -> Iterable[Any]:
    if not isinstance(value, Iterable):
        raise FilterError(f"needs a list, not {type_name(value)}")
    return value  # type: ignore[return-value]


@pure
def is_nan(value: Any) -> bool:
    """Whether a value is NaN (not a number)."""
    return isinstance(value, float) and math.isnan(value)


@pure
def truthy(value: Any, convert_bool: Any = False) -> bool:  # noqa: FBT002
    """Whether a value is true: not empty and not zero.

    If `convert_bool` is true, words such as no and off are false.
    """
    word_value = read_boolean(value) if convert_bool and isinstance(value, str) else None
    return bool(value) if word_value is None else word_value


@pure
def falsy(value: Any, convert_bool: Any = False) -> bool:  # noqa: FBT002
    """Whether a value is false: empty or zero. If `convert_bool` is true, words such as no and off are false, too."""
    return not truthy(value, convert_bool)
