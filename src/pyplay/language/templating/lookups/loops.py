"""Lookups that only rearrange their terms, for `with_items`, `with_nested` and the like."""

import itertools
import math
from collections.abc import Iterable, Mapping
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.templating.effects import Reads, effects
from pyplay.language.templating.filters.plain import is_listlike, is_mapping, short_repr, type_name
from pyplay.language.templating.lookups.base import LookupCall, LookupFailed
from pyplay.language.templating.lookups.options import as_terms, boolean, flatten_once, warn_unknown
from pyplay.language.templating.result_size import TooLargeError, check_combinations


@effects(passes_values=True, passes_unknowns=True)
def items(terms: Any, call: LookupCall, /, **unknown: Any) -> list[Any]:
    """Return the terms. A term that is a list is replaced by its items."""
    warn_unknown(unknown, "items", call)
    return flatten_once(terms)


@effects(passes_values=True, passes_unknowns=True)
def as_list(terms: Any, call: LookupCall, /, **unknown: Any) -> list[Any]:
    """Return the terms as they are."""
    warn_unknown(unknown, "list", call)
    return as_terms(terms)


@effects(passes_values=True, passes_unknowns=True)
def indexed_items(terms: Any, call: LookupCall, /, **unknown: Any) -> list[tuple[int, Any]]:
    """Return pairs of index, from 0, and item; lists among the terms are flattened by one level."""
    warn_unknown(unknown, "indexed_items", call)
    return list(enumerate(flatten_once(terms)))


@effects(passes_values=True, passes_unknowns=True)
def dictionary(terms: Any, call: LookupCall, /, **unknown: Any) -> list[dict[str, Any]]:
    """Return `{key: …, value: …}` for every entry of the mappings given."""
    warn_unknown(unknown, "dict", call)
    entries: list[dict[str, Any]] = []
    for term in as_terms(terms):
        if not is_mapping(term):
            raise LookupFailed(
                f"the 'dict' lookup plugin expects a dictionary, not {type_name(term)}: {short_repr(term)}"
            )
        entries.extend({"key": key, "value": value} for key, value in term.items())
    return entries


@effects(Reads.RANDOM, passes_values=True)
def random_choice(terms: Any, call: LookupCall, /, **unknown: Any) -> list[Any]:
    """Return one of the terms at random."""
    warn_unknown(unknown, "random_choice", call)
    choices = as_terms(terms)
    return [inputs.random_source("choice").choice(choices)] if choices else []


def _lists(terms: Any, lookup: str) -> list[list[Any]]:
    lists = as_terms(terms)
    if not lists:
        raise LookupFailed(f"lookup '{lookup}' requires at least one element: a list")
    for term in lists:
        if not isinstance(term, Iterable):
            raise LookupFailed(f"lookup '{lookup}' needs lists, not {type_name(term)}: {short_repr(term)}")
    return [list(term) for term in lists]


@effects(passes_values=True, passes_unknowns=True)
def nested(terms: Any, call: LookupCall, /, **unknown: Any) -> list[list[Any]]:
    """Return every combination of one item of each list; items that are lists are flattened by two levels."""
    warn_unknown(unknown, "nested", call)
    lists = _lists(terms, "nested")
    try:
        check_combinations(math.prod(map(len, lists)))
    except TooLargeError as error:
        raise LookupFailed(f"lookup 'nested': {error}", help=error.help) from error
    if len(lists) == 1:  # each item is a row by itself, even a text or a mapping (observed with ansible-core 2.22)
        return [flatten_once([*item] if isinstance(item, Iterable) else [item]) for item in lists[0]]
    return [flatten_once(flatten_once(row)) for row in itertools.product(*lists)]


@effects(passes_values=True, passes_unknowns=True)
def together(terms: Any, call: LookupCall, /, **unknown: Any) -> list[list[Any]]:
    """Return the first items of all lists, then the second ones, …; shorter lists are padded with None."""
    warn_unknown(unknown, "together", call)
    return [flatten_once(row) for row in itertools.zip_longest(*_lists(terms, "together"))]


@effects(passes_values=True)
def subelements(terms: Any, call: LookupCall, /, **unknown: Any) -> list[tuple[Any, Any]]:
    """Pair each mapping in the first term with each item of its list at the dotted path in the second term.

    In each pair, the mapping no longer contains that list. The pairs are tuples, which is visible if one is converted
    to text. A third term, `{skip_missing: true}`, leaves out mappings that lack the path. Results of skipped tasks are
    always left out.
    """
    warn_unknown(unknown, "subelements", call)
    arguments = as_terms(terms)
    if len(arguments) not in {2, 3}:
        raise LookupFailed("lookup 'subelements' takes a list, the path to the nested lists, and optional flags")
    source, path = arguments[0], arguments[1]
    flags: Any = arguments[2] if len(arguments) == 3 else {}
    if not isinstance(path, str) or not is_mapping(flags):
        raise LookupFailed("lookup 'subelements': the path must be a string, and the options a mapping")
    skip = boolean(flags.get("skip_missing", False), "subelements", "skip_missing")
    if is_mapping(source):
        if _was_skipped(source):
            return []
        source = list(source.values())
    if not is_listlike(source):
        raise LookupFailed(f"lookup 'subelements' needs a list of mappings, not {type_name(source)}")
    pairs: list[tuple[Any, Any]] = []
    for item in source:
        if not is_mapping(item):
            raise LookupFailed(
                f"subelements lookup expects a dictionary for each item, not {type_name(item)}: {short_repr(item)}"
            )
        if _was_skipped(item):
            continue
        rest, children = _extract_list(item, path.split("."), skip=skip)
        pairs.extend((rest, child) for child in children)
    return pairs


def _was_skipped(item: Mapping[str, Any]) -> bool:
    """Whether `item` is the result of a skipped task. As in ansible-core, any `skipped` other than False counts."""
    return item.get("skipped", False) is not False


def _extract_list(item: Mapping[str, Any], path: list[str], *, skip: bool) -> tuple[dict[str, Any], list[Any]]:
    """Return a copy of `item` without the value at `path`, and the list found there."""
    copy = dict(item)
    current = copy
    for key in path[:-1]:
        inner = current.get(key)
        if not is_mapping(inner):
            return copy, _handle_missing(item, path, inner, skip=skip)
        current[key] = dict(inner)
        current = current[key]
    if path[-1] not in current:
        return copy, _handle_missing(item, path, None, skip=skip)
    children = current.pop(path[-1])
    if not isinstance(children, list):
        raise LookupFailed(
            f"lookup 'subelements': the key {'.'.join(path)} should point to a list, not {short_repr(children)}"
        )
    return copy, children  # type: ignore[return-value]


def _handle_missing(item: Mapping[str, Any], path: list[str], non_mapping: Any, *, skip: bool) -> list[Any]:
    """Handle an `item` that has nothing at `path`: return no children if `skip` is true, or else raise LookupFailed."""
    if skip:
        return []
    dotted = ".".join(path)
    if non_mapping is not None:
        raise LookupFailed(
            f"lookup 'subelements': the path to {dotted} should point to a dictionary, not {short_repr(non_mapping)}"
        )
    raise LookupFailed(
        f"lookup 'subelements' could not find '{dotted}' key in {short_repr(item)}",
        help="use {skip_missing: true} to skip such items",
    )
