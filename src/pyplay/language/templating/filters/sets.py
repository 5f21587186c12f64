"""Filters that treat lists as sets.

ansible-core returns the items in the order of a Python set. For numbers, that order is the same in every run, and so it
is ours. For texts it is random, so a result with any text has the order of first appearance instead.
"""

from collections import Counter
from collections.abc import Callable, Mapping
from typing import Any

from jinja2 import Environment, pass_environment
from jinja2.filters import make_attrgetter

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import as_list, freeze, short_repr

_MAX_EQUAL_HASHES = 16  # a host could choose numbers with one hash, and a set of those takes quadratic time


def _by_key(items: list[Any]) -> dict[Any, Any]:
    """Return the distinct `items` in their original order, keyed by the hashable form that `freeze` returns."""
    unique_items: dict[Any, Any] = {}
    for item in items:
        unique_items.setdefault(freeze(item), item)
    return unique_items


def _has_fixed_hash(item: Any) -> bool:
    if isinstance(item, tuple):
        return all(map(_has_fixed_hash, item))  # type: ignore[arg-type]
    return item is None or isinstance(item, (int, float))


def _combine(operation: Callable[[Any, Any], set[Any]], first: Any, second: Any) -> list[Any]:
    """Return the result of a set `operation` on two lists."""
    operands = _by_key(as_list(first)), _by_key(as_list(second))
    kept = operation(set(operands[0]), set(operands[1]))
    distinct = {**operands[1], **operands[0]}
    items = [distinct[key] for key in operands[0] | operands[1] if key in kept]
    if not all(map(_has_fixed_hash, items)):
        return items
    # A text that is not in the result may still affect its order. A complex number takes its place in the sets.
    members = {
        key: item if _has_fixed_hash(item) else complex(0, n) for n, (key, item) in enumerate(distinct.items(), 1)
    }
    has_containers = any(isinstance(item, (list, Mapping)) for item in distinct.values())
    if has_containers or max(Counter(map(hash, members.values())).values(), default=0) > _MAX_EQUAL_HASHES:
        return items
    sets = [{item if _has_fixed_hash(item) else members[key] for key, item in each.items()} for each in operands]
    return list(operation(*sets))


@pure
@pass_environment
def unique(environment: Environment, value: Any, case_sensitive: Any = None, attribute: Any = None) -> list[Any]:
    """Return the items of a list without duplicates. Strings are compared ignoring case, unless `case_sensitive`.

    With `attribute`, items that have the same value for that attribute are duplicates. As in ansible-core, comparing
    mappings is an error if `attribute` or `case_sensitive=false` is given.
    """
    strict = attribute is not None or (case_sensitive is not None and not case_sensitive)
    get: Callable[[Any], Any] = make_attrgetter(environment, attribute)  # the item itself, if that is None
    unique_items: dict[Any, Any] = {}
    for item in as_list(value):
        key = get(item)
        if strict and isinstance(key, Mapping):
            raise FilterError(
                "cannot fall back to comparing mappings by attribute or case-insensitively", help="value | unique"
            )
        unique_items.setdefault(key.lower() if isinstance(key, str) and not case_sensitive else freeze(key), item)
    return list(unique_items.values())


@pure
def union(first: Any, second: Any) -> list[Any]:
    """Return the items of both lists, each once."""
    return _combine(set[Any].__or__, first, second)


@pure
def intersect(first: Any, second: Any) -> list[Any]:
    """Return the items that both lists have, each once."""
    return _combine(set[Any].__and__, first, second)


@pure
def difference(first: Any, second: Any) -> list[Any]:
    """Return the items of the first list that are not in the second, each once."""
    return _combine(set[Any].__sub__, first, second)


@pure
def symmetric_difference(first: Any, second: Any) -> list[Any]:
    """Return the items that only one of the lists has, each once."""
    return _combine(set[Any].__xor__, first, second)


@pure
def rekey_on_member(value: Any, key: str, duplicates: str = "error") -> dict[Any, Any]:
    """Convert a list (or mapping) of mappings to a mapping keyed by each one's value for `key`.

    `duplicates`: error, or overwrite to let the last one win.
    """
    if duplicates not in ("error", "overwrite"):
        raise FilterError(
            f"duplicates parameter to rekey_on_member has unknown value {duplicates!r}", help="error or overwrite"
        )
    result: dict[Any, Any] = {}
    for item in _mappings(value):
        if key not in item:
            raise FilterError(f"Key {key!r} was not found in {short_repr(item)}")
        name = item[key]
        if name in result and duplicates == "error":
            raise FilterError(
                f"Key {name!r} is not unique, cannot convert to dict",
                help="use duplicates='overwrite' to keep the last one",
            )
        result[name] = item
    return result


def _mappings(value: Any) -> list[Any]:
    if isinstance(value, dict):
        items: list[Any] = list(value.values())  # type: ignore[arg-type]
    elif isinstance(value, (list, tuple, set)):
        items = list(value)  # type: ignore[arg-type]
    else:
        raise FilterError(f"Type is not a valid list, set, or dict: {short_repr(value)}")
    if not all(isinstance(item, dict) for item in items):
        raise FilterError("List item is not a valid dict")
    return items
