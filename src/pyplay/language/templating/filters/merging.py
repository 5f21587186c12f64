"""The filter that merges mappings, and its rules for lists."""

from collections.abc import Callable, Mapping
from typing import Any

from pyplay.language.templating.effects import pure
from pyplay.language.templating.filters.errors import FilterError
from pyplay.language.templating.filters.plain import freeze, is_listlike, is_mapping, short_repr, type_name
lazy from pyplay.base.source.shapes import Result


def _without(items: list[Any], others: list[Any]) -> list[Any]:
    other_keys = {freeze(item) for item in others}
    return [item for item in items if freeze(item) not in other_keys]


LIST_MERGES: Mapping[str, Callable[[list[Any], list[Any]], list[Any]]] = {
    "replace": lambda _, new: new,
    "keep": lambda old, _: old,
    "append": lambda old, new: [*old, *new],
    "prepend": lambda old, new: [*new, *old],
    "append_rp": lambda old, new: [*_without(old, new), *new],
    "prepend_rp": lambda old, new: [*new, *_without(old, new)],
}


def merge(
    old: Mapping[str, Any], new: Mapping[str, Any], *, recursive: bool = False, list_merge: str = "replace"
) -> dict[str, Any]:
    """Return `old` updated with `new`.

    Nested mappings are merged if `recursive` is true. Two lists under the same key are combined as `list_merge` says.
    """
    if not recursive and list_merge == "replace":
        return {**old, **new}
    if not old or old == new:  # as in ansible-core, the lists of equal mappings are not joined
        return dict(new)
    join = LIST_MERGES[list_merge]
    result = dict(old)
    for key, value in new.items():
        before = result.get(key)
        if recursive and is_mapping(before) and is_mapping(value):
            result[key] = merge(before, value, recursive=True, list_merge=list_merge)
        elif isinstance(before, list) and isinstance(value, list):
            result[key] = join(before, value)  # type: ignore[arg-type]
        else:
            result[key] = value
    return result


@pure
def combine(*terms: Any, recursive: Any = False, list_merge: str = "replace", **unknown: Any) -> dict[str, Any]:
    """Merge several mappings into one; later ones win. A list of mappings counts as its items.

    `recursive` also merges nested mappings. `list_merge` sets how lists under the same key are combined: replace, keep,
    append, prepend, append_rp or prepend_rp. The last two first remove from the older list the items that are also in
    the newer one.
    """
    if unknown:
        raise FilterError(
            "'recursive' and 'list_merge' are the only valid keyword arguments, not " + ", ".join(map(repr, unknown))
        )
    mappings = _flatten_terms(terms)
    if len(mappings) == 1:
        return mappings[0]  # even if it is not a mapping, as in ansible-core
    if list_merge not in LIST_MERGES:
        raise FilterError(f"unknown list_merge {list_merge!r}", help=f"one of {', '.join(LIST_MERGES)}")
    result: Result = {}
    for term in mappings:
        if not is_mapping(term):
            raise FilterError(
                f"failed to combine variables, expected dicts but got {type_name(term)}: {short_repr(term)}"
            )
        result = merge(result, term, recursive=bool(recursive), list_merge=list_merge)
    return result


def _flatten_terms(terms: tuple[Any, ...]) -> list[Any]:
    flat: list[Any] = []
    for term in terms:
        flat.extend(term) if is_listlike(term) else flat.append(term)
    return [term for term in flat if term is not None]
