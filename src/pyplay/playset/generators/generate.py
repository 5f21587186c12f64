"""Run a generator of any kind. The generators `list`, `matrix` and `merge` are implemented here, too."""

import json
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import replace
from itertools import islice
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.shortening import shorten
from pyplay.base.source.combining import merge
from pyplay.base.source.shapes import is_map
from pyplay.base.source.text import origin_of
from pyplay.playset.definition.selector import parse_selector, value_at
from pyplay.playset.errors import PlaysetError
from pyplay.playset.generators.base import Context, Parameters, validate_sets
from pyplay.playset.generators.git import from_git
from pyplay.playset.generators.inventory import from_inventory
from pyplay.playset.generators.plugin import from_plugin
from pyplay.playset.generators.scm import from_pull_requests, from_scm
from pyplay.playset.limits import Limits
from pyplay.playset.templates import contains_template
from pyplay.playset.values import encode, for_display

MAX_SETS = 100_000


def kind_of(generator: Mapping[str, Any]) -> str:
    """Return the generator's type, such as "git" or "matrix"."""
    return next(key for key in generator if key in _GENERATORS)


def generate(generator: Mapping[str, Any], context: Context) -> list[Parameters]:
    """Return a generator's parameter sets, after adding its `values` and applying its `selector`.

    Raises AuthorError.
    """
    kind, selector = kind_of(generator), parse_selector(generator.get("selector"))
    try:
        sets = list(islice(_GENERATORS[kind](generator[kind], context), MAX_SETS + 1))
        _check_count(kind, sets)
        if "values" in generator:
            render = context.templates.value
            sets = [merge(params, {"values": render(generator["values"], context.outer | params)}) for params in sets]
        return [params for params in sets if selector.matches(params)]
    except AuthorError as error:
        raise error.with_origin(origin_of(generator)) from error


def describe(value: Any) -> str:
    """Return parameters as one line for a message."""
    return shorten(json.dumps(for_display(encode(value))), 400)


def _check_count(kind: str, sets: Sequence[Parameters]) -> None:
    if len(sets) > MAX_SETS:
        message = f"`{kind}` produces more than {MAX_SETS} parameter sets"
        raise PlaysetError.of("playset-generator", message, help="narrow it down, or split the playset")


def _list(elements: Any, context: Context) -> list[Parameters]:
    return validate_sets(context.templates.value(elements, context.outer), "`list`", Limits(trusted=True))


def _matrix(generators: Sequence[Mapping[str, Any]], context: Context) -> list[Parameters]:
    """Return every combination of the generators' parameter sets.

    A generator that contains templates may use the parameters of earlier generators, so it runs once per combination.
    """
    product: list[Parameters] = [{}]
    for generator in generators:
        rows, product = product, []
        constant = None if contains_template(generator) else generate(generator, context)
        for row in rows:
            sets = generate(generator, replace(context, outer=context.outer | row)) if constant is None else constant
            product += [_join(row, params) for params in sets]
            _check_count("matrix", product)
    return product


def _join(first: Parameters, second: Parameters, prefix: str = "") -> Parameters:
    """Combine two parameter sets recursively. Raises PlaysetError if they have different values for one key."""
    joined = first | second
    for key in (key for key in first if key in second):
        if is_map(first[key]) and is_map(second[key]):
            joined[key] = _join(first[key], second[key], f"{prefix}{key}.")
        elif first[key] != second[key] or isinstance(first[key], bool) != isinstance(second[key], bool):
            message = f"the matrix gives `{prefix}{key}` two values: {describe(first[key])} and {describe(second[key])}"
            hint = "rename one parameter; for two git generators, set `path_param_prefix`"
            raise PlaysetError.of("playset-collision", message, help=hint)
    return joined


def _merge(options: Mapping[str, Any], context: Context) -> list[Parameters]:
    """Return the first generator's sets, each overridden by the later generators' sets with the same merge keys."""
    base, *overrides = (
        _index_by_keys(generator, options["merge_keys"], context) for generator in options["generators"]
    )
    for override in overrides:
        base = {key: merge(params, override.get(key, {})) for key, params in base.items()}
    return list(base.values())


def _index_by_keys(generator: Mapping[str, Any], keys: Sequence[str], context: Context) -> dict[str, Parameters]:
    sets: dict[str, Parameters] = {}
    for params in generate(generator, context):
        values = {key: value_at(params, key) for key in keys}
        identity = json.dumps(for_display(encode(values)), sort_keys=True)
        if None in values.values() or identity in sets:
            message = f"the merge keys {describe(values)} are {'not unique' if identity in sets else 'incomplete'}"
            hint = "each parameter set of a generator needs all merge keys, with a unique combination of values"
            raise PlaysetError.of("playset-collision", message, origin_of(generator), help=hint)
        sets[identity] = params
    return sets


_GENERATORS: dict[str, Callable[[Any, Context], Iterable[Parameters]]] = {
    "list": _list,
    "git": from_git,
    "inventory": from_inventory,
    "matrix": _matrix,
    "merge": _merge,
    "scm": from_scm,
    "pull_request": from_pull_requests,
    "plugin": from_plugin,
}
