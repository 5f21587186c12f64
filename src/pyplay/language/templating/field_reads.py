"""Tell what decides which items a list has from what only fills them, for `base.source.read_log`.

    settings:
      - {name: sender, value: "root@{{ ansible_facts.hostname }}"}
      - {name: legacy, value: "on"}

A loop over `settings` renders every *field*, that is, every value of a mapping. But the host's name cannot be why
`legacy` has left the list. So where fields are rendered only to be handed on, their reads are *set aside* under the
field's key, in `ReadLog.fields`. A `LazyMap` notes them wherever the task then uses a field with that key, as in
`selectattr('value')` or `when: item.value`. Mappings are not told apart, which can only make a prune keep more.

A filter or lookup that hands fields on declares `passes_fields`. Any other reads all the fields that it gets.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.source.read_log import LOG, READS, logged_in, note_fields
from pyplay.base.source.shapes import is_map
from pyplay.language.templating.effects import effects_of
from pyplay.language.templating.identity import IDENTITIES
from pyplay.language.templating.lazy import RAW_MAP, LazyMap
from pyplay.language.templating.memo import note_impure
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.undefined import Undefined

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

    from pyplay.base.source.read_log import Fields, Read


def open_fields() -> Fields | None:
    """Return where to set reads aside, or None if the part that is being evaluated keeps them all."""
    log = LOG.get()
    return log.fields if log is not None and id(READS.get()) in log.listing and IDENTITIES.get() is None else None


def set_aside(fields: Fields, key: Any, render: Callable[..., Any], *args: Any) -> Any:
    """Return `render(*args)`, which is the field `key`, and add its reads to `fields`."""
    reads: set[Read] = set()
    value = OMIT
    try:
        value = logged_in(reads, render, *args)
    finally:
        if reads:
            fields.setdefault(key, set()).update(reads)
            note_impure()  # a value from `memo` would not say which field has read what
        if value is OMIT or isinstance(value, Undefined):  # it decides which keys there are
            note_fields([key])
    return value


def call_filter(
    fields: Fields, name: str, function: Callable[..., Any], args: Sequence[Any], options: Mapping[str, Any]
) -> Any:
    """Call a filter that `passes_fields` with plain `args`, and note each use of a field, also in its result."""
    if not fields:
        return function(*args, **options)
    has_attribute = name == "unique" and any(isinstance(each, str) for each in (*args, *options))
    if has_attribute or not effects_of(name, function).merges:
        return function(*_noting(args, {}), **options)
    result = function(*args, **options)
    if name == "dict2items" and result:
        *_, value_name = result[0]
        _move(fields, args[:1], value_name)
    return _noting(result if name == "combine" else list(result), {})


def note_lookup_fields(fields: Fields, name: str, terms: Sequence[Any]) -> None:
    """Note what a lookup that `passes_fields` does with the fields of its plain `terms`."""
    if name == "dict":
        _move(fields, terms, "value")
    elif name == "subelements":
        note_fields(["skipped"])
        for term in terms:  # the items, the path to their lists, and the options
            note_fields(term.split(".") if isinstance(term, str) else term if is_map(term) else ())


def _move(fields: Fields, mappings: Iterable[Any], new_key: Any) -> None:
    """Note that the fields of `mappings` are now found under `new_key`."""
    if reads := {read for mapping in filter(is_map, mappings) for key in mapping for read in fields.get(key, ())}:
        fields.setdefault(new_key, set()).update(reads)


def _noting(value: Any, copies: dict[int, Any]) -> Any:
    """Return a copy of the plain `value` whose mappings are `LazyMap`s. They have nothing left to render."""
    kind = value.__class__
    if kind not in (list, tuple) and not issubclass(kind, dict):
        return value
    if id(value) not in copies:
        if kind in (list, tuple):
            copies[id(value)] = kind(_noting(member, copies) for member in value)
        else:
            members = {key: _noting(member, copies) for key, member in RAW_MAP.items(value)}
            copies[id(value)] = LazyMap(lambda member: member, members)
    return copies[id(value)]
