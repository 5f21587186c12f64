"""Filters that convert, flatten, split and combine lists and mappings."""

import itertools
import math
from collections.abc import Iterator
from typing import Any

from jinja2 import Environment, Undefined, pass_environment

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import (
    as_list,
    is_listlike,
    is_mapping,
    raise_undefined,
    short_repr,
    type_name,
)
from pyplay.language.templating.result_size import check_combinations

_NULLS = (None, "None", "null")


@pure
def dict2items(value: Any, key_name: str = "key", value_name: str = "value") -> list[dict[str, Any]]:
    """Return a mapping as a list of `{key: …, value: …}`, for loops; the two names can be chosen."""
    if not is_mapping(value):
        raise FilterError(f"requires a dictionary, not {type_name(value)}")
    return [{key_name: key, value_name: item} for key, item in value.items()]


@pure
def items2dict(value: Any, key_name: str = "key", value_name: str = "value") -> dict[Any, Any]:
    """Convert a list of `{key: …, value: …}` to a mapping; the reverse of dict2items."""
    if not is_listlike(value):
        raise FilterError(f"requires a list of dictionaries, not {type_name(value)}")
    result: dict[Any, Any] = {}
    for item in value:
        try:  # items may also be lists or tuples, with numbers as the names
            key, member = item[key_name], item[value_name]
        except TypeError:
            message = f"requires a list of dictionaries, but an item is {type_name(item)}: {short_repr(item)}"
            raise FilterError(message) from None
        except LookupError:
            message = f"an item is missing {key_name!r} or {value_name!r}: {short_repr(item)}"
            raise FilterError(message, help="set their names with key_name and value_name") from None
        if isinstance(key, (list, dict)):
            raise FilterError(f"{short_repr(item[key_name])} cannot be a key")
        result[key] = member
    return result


@pure
def flatten(value: Any, levels: int | None = None, skip_nulls: Any = True) -> list[Any]:  # noqa: FBT002
    """Flatten nested lists, down to `levels` (default: all); `skip_nulls` drops null items."""
    return list(_iter_flat(as_list(value), levels, skip_nulls=bool(skip_nulls)))


def _iter_flat(items: Any, levels: int | None, *, skip_nulls: bool) -> Iterator[Any]:
    for item in items:
        if skip_nulls and (item is None or (isinstance(item, str) and item in _NULLS)):
            continue
        if is_listlike(item) and (levels is None or levels > 0):
            yield from _iter_flat(item, None if levels is None else levels - 1, skip_nulls=skip_nulls)
        else:
            yield item


@pure
def subelements(value: Any, subelement: Any, skip_missing: Any = False) -> list[tuple[Any, Any]]:  # noqa: FBT002
    """Pair each mapping in a list (or mapping) with each item of its list at `subelement`.

    `subelement` is a dotted path (`a.b`) or a list of keys. A mapping without it is an error, unless `skip_missing` is
    true.
    """
    if is_mapping(value):
        items = list(value.values())
    elif is_listlike(value):
        items = list(value)
    else:
        raise FilterError(f"must be a list of dicts or a dict, not {type_name(value)}")
    if not isinstance(subelement, (str, list)):
        raise FilterError(f"the path must be a list or a string, not {type_name(subelement)}")
    path: list[Any] = subelement.split(".") if isinstance(subelement, str) else subelement  # type: ignore[assignment]
    pairs: list[tuple[Any, Any]] = []
    for item in items:
        pairs.extend((item, child) for child in _children(item, path, skip_missing=bool(skip_missing)))
    return pairs


def _children(item: Any, path: list[Any], *, skip_missing: bool) -> list[Any]:
    member = item
    for key in path:
        if not is_mapping(member):
            raise FilterError(f"the path to {key!r} should point to a dictionary, not to {short_repr(member)}")
        if key not in member:
            if skip_missing:
                return []
            raise FilterError(
                f"could not find {key!r} in {short_repr(item)}", help="use skip_missing=true to skip such items"
            )
        member: Any = member[key]
    if not isinstance(member, list):
        raise FilterError(f"{'.'.join(map(str, path))!r} should point to a list, not to {short_repr(member)}")
    return member  # type: ignore[no-any-return]


@pure
@pass_environment
def extract(environment: Environment, item: Any, container: Any, morekeys: Any = None) -> Any:
    """Return the value at the key or index `item` of `container`, then follow `morekeys`. For use with map."""
    keys: list[Any] = [item]
    if isinstance(morekeys, list):
        keys.extend(morekeys)  # type: ignore[arg-type]
    elif morekeys is not None:
        keys.append(morekeys)
    value = container
    for key in keys:
        if isinstance(value, Undefined):
            raise_undefined(value)
        value = environment.getitem(value, key)
    return value


@pure
def split(value: Any, sep: str | None = None, maxsplit: int = -1) -> list[str]:
    """Split a string on `sep` (default: any white space), at most `maxsplit` times."""
    if not isinstance(value, str):
        raise FilterError(
            f"needs a string, not {type_name(value)}",
            help="to apply it to every item of a list, use map('split')" if is_listlike(value) else "",
        )
    try:
        return value.split(sep, maxsplit)
    except ValueError as error:
        raise FilterError("the separator is empty", help="use `text | list` to get the characters") from error


@pure
def zip_lists(*lists: Any, strict: Any = False) -> list[tuple[Any, ...]]:
    """Return tuples of the first items, the second items, … of all lists; `strict` fails if lengths differ."""
    try:
        return list(zip(*(as_list(each) for each in lists), strict=bool(strict)))
    except ValueError as error:
        raise FilterError(
            f"the lists have different lengths ({', '.join(str(len(each)) for each in lists)})"
        ) from error


@pure
def zip_longest(*lists: Any, fillvalue: Any = None) -> list[tuple[Any, ...]]:
    """Return tuples of the first items, the second items, … of all lists; gaps are filled with `fillvalue`."""
    return list(itertools.zip_longest(*(as_list(each) for each in lists), fillvalue=fillvalue))


@pure
def product(*lists: Any, repeat: int = 1) -> list[tuple[Any, ...]]:
    """Return all tuples with one item of each list; `repeat` takes the lists several times."""
    factors = [as_list(each) for each in lists]
    check_combinations(math.prod(map(len, factors)) ** min(repeat, 64) if repeat > 0 else 0)
    return list(itertools.product(*factors, repeat=repeat))


@pure
def combinations(value: Any, set_size: int) -> list[tuple[Any, ...]]:
    """Return all combinations of `set_size` items of a list, in order and without repeats."""
    items = as_list(value)
    check_combinations(math.comb(len(items), set_size))
    return list(itertools.combinations(items, set_size))


@pure
def permutations(value: Any, list_size: int | None = None) -> list[tuple[Any, ...]]:
    """Return all permutations of the items of a list, or of any `list_size` of them."""
    items = as_list(value)
    check_combinations(math.perm(len(items), list_size))
    return list(itertools.permutations(items, list_size))
