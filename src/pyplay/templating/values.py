"""Convert template results to plain values, without laziness, trust or undefined members.

There are two levels. `plain` is for filters: undefined members stay, and fail when used. `finish` is for arguments and
variables: undefined members are errors, and omitted ones are dropped.
"""

from __future__ import annotations

import datetime as dt
from collections.abc import Iterator, KeysView, Mapping, ValuesView
from collections.abc import Set as AbstractSet
from typing import TYPE_CHECKING, Any, cast

import jinja2
from markupsafe import Markup

from pyplay.source.text import Computed, TemplateKey, Trusted
from pyplay.templating.atoms import ATOMS, AtomList, Placeholder
from pyplay.templating.lazy import RAW_LIST, RAW_MAP, LazyList, members
from pyplay.templating.omit import OMIT
from pyplay.templating.sealed import DecryptedText, Sealed
from pyplay.templating.syntax import has_template
from pyplay.templating.undefined import MissingElse, Undefined

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    Done = dict[int, tuple[Any, Any]]
    Make = Callable[[Any, Done | None], Any]

_EMPTY: dict[str, str] = {}
_DICT_KEYS, _DICT_VALUES, _DICT_ITEMS = type(_EMPTY.keys()), type(_EMPTY.values()), type(_EMPTY.items())
_CONTAINERS = (dict, list)
MET_UNDEFINED = -1
"""The cache key that flags an undefined member; keys that are not negative are object ids."""
_FOR_TEXT = -2
"""The cache key that keeps the pairs of `groupby` as tuples, which is how ansible-core writes them into text."""
_VIEWS = (Iterator, range, KeysView, ValuesView, AbstractSet)


class UnstorableError(jinja2.TemplateRuntimeError):
    """The result of a template is a function or another thing that no variable can hold."""

    def __init__(self, value: object) -> None:
        super().__init__(f"the result is a {type(value).__name__}, which cannot be stored in a variable")


def plain(value: Any, done: Done | None = None) -> Any:
    """Return `value` for a filter: plain strings, dicts and lists at every depth. Undefined and Opened values stay.

    `done` caches converted containers, so that YAML aliases are converted once. Its `MET_UNDEFINED` key records whether
    an undefined member was found.
    """
    if value.__class__ in ATOMS:
        return value
    if isinstance(value, str):
        return value if value.__class__ is DecryptedText else str.__str__(value)
    return _plain_container(value, plain, done)


def plain_keeping_trust(value: Any, done: Done | None = None) -> Any:
    """Return `value` as `plain` does, but keep user-written text trusted. For functions that only rearrange values.

    Text with a template in it loses its trust: it must not be rendered twice. A `TemplateKey` is kept, because it has
    not been rendered yet.
    """
    if value.__class__ in ATOMS or (value.__class__ in (Trusted, Computed) and not has_template(value)):
        return value
    if isinstance(value, str):
        return value if value.__class__ is TemplateKey else plain(value)
    return _plain_container(value, plain_keeping_trust, done)


def _plain_container(value: Any, make: Make, done: Done | None) -> Any:
    """Convert a non-string `value`, applying `make` to its members."""
    kind = value.__class__
    if isinstance(value, dict):
        done = {} if done is None else done
        members = _pairs(cast("dict[Any, Any]", value), make, done)
        if make is plain_keeping_trust:
            keys = cast("Iterable[Any]", value)
            return {plain_keeping_trust(key): member for key, (_, member) in zip(keys, members, strict=True)}
        return {plain(key): member for key, member in members}
    if kind is AtomList:
        return list(value)
    if isinstance(value, list):
        return _members(cast("list[Any]", value), make, {} if done is None else done)
    if kind is tuple:
        return tuple(make(member, done) for member in value)
    if isinstance(value, Iterator) or kind in (_DICT_KEYS, _DICT_VALUES):
        return [make(member, done) for member in cast("Iterable[Any]", value)]
    if kind is Undefined and done is not None:
        done[MET_UNDEFINED] = value, value
    return value


def undefined_member(value: Any, depth: int) -> Undefined | None:
    """Return an undefined member of the plain `value`, or None. Search `depth` levels (1: only its own members)."""
    if depth <= 0 or not isinstance(value, (dict, list, tuple)):
        return None
    every: Iterable[Any] = cast("Any", value.values() if isinstance(value, dict) else value)
    for member in every:
        if type(member) is Undefined:
            return member
        inner = undefined_member(member, depth - 1)
        if inner is not None:
            return inner
    return None


def _pairs(value: dict[Any, Any], make: Make, done: Done) -> list[tuple[Any, Any]]:
    """Return the items of a mapping with `make` applied to the values, once per container."""
    raws = list(RAW_MAP.values(value))  # before rendering, because aliases are identified by their raw objects
    return [
        (key, member if type(member) in ATOMS else _once(raw, member, make, done))
        for raw, (key, member) in zip(raws, value.items(), strict=True)
    ]


def _members(value: list[Any], make: Make, done: Done) -> list[Any]:
    """Apply `make` to the members of a list, once per container."""
    if type(value) is not LazyList:
        return [member if type(member) in ATOMS else _once(member, member, make, done) for member in value]
    raws = RAW_LIST.__getitem__(value, slice(None))
    return [
        member if type(member) in ATOMS else _once(raw, member, make, done)
        for raw, member in zip(raws, members(value), strict=True)
    ]


def _once(raw: Any, member: Any, make: Make, done: Done) -> Any:
    if not isinstance(raw, _CONTAINERS):
        return make(member, done)
    known = done.get(id(raw))  # pyright: ignore[reportUnknownArgumentType]  # any container
    if known is not None:
        return known[1]
    made = make(member, done)
    done[id(raw)] = raw, made  # pyright: ignore[reportUnknownArgumentType]  # kept alive, so that its id is not reused
    return made


def finish(value: Any, done: Done | None = None) -> Any:
    """Return `value` as a variable or argument can hold it. Raises UndefinedUse, UnstorableError.

    Members that are `omit` are left out of dicts and lists; a top-level `omit` is kept. Tuples, sets and
    iterators become lists. `done` is as for `plain`.
    """
    kind = value.__class__
    if kind in ATOMS:
        return value
    if isinstance(value, str):
        return str.__str__(value) if isinstance(value, Markup) else value
    if isinstance(value, dict):
        return _without_omitted(_pairs(cast("dict[Any, Any]", value), finish, {} if done is None else done))
    if kind is AtomList:
        return list(value)
    if isinstance(value, list):
        members = _members(cast("list[Any]", value), finish, {} if done is None else done)
        return [member for member in members if member is not OMIT] if OMIT in members else members
    if isinstance(value, tuple):
        members = _finish_members(cast("Iterable[Any]", value), done)
        return tuple(members) if done and _FOR_TEXT in done and hasattr(kind, "grouper") else members
    if isinstance(value, (Undefined, Sealed)):
        value.fail()
    if isinstance(value, Mapping):
        pairs = cast("Mapping[Any, Any]", value).items()
        return _without_omitted((key, member if type(member) in ATOMS else finish(member)) for key, member in pairs)
    if isinstance(value, _VIEWS) or kind is _DICT_ITEMS:
        return _finish_members(cast("Iterable[Any]", value), done)
    if isinstance(value, (int, float, dt.date, dt.time, bytes, Placeholder)):
        return value
    raise UnstorableError(value)


def _without_omitted(pairs: Iterable[tuple[Any, Any]]) -> dict[Any, Any]:
    return {key if type(key) in ATOMS else _finish_key(key): member for key, member in pairs if member is not OMIT}


def _finish_key(key: Any) -> Any:
    if isinstance(key, str):
        return key if key.__class__ is TemplateKey else str.__str__(key)
    if isinstance(key, tuple):
        return tuple(finish(part) for part in cast("tuple[Any, ...]", key))
    return finish(key)


def _finish_members(members: Iterable[Any], done: Done | None) -> list[Any]:
    finished = [member if type(member) in ATOMS else finish(member, done) for member in members]
    return [member for member in finished if member is not OMIT] if OMIT in finished else finished


def text_of(value: Any) -> str:
    """Return `value` as part of a longer string; empty for None and `omit`. Raises UndefinedUse."""
    if type(value) is str:
        return value
    if value is None or value is OMIT or type(value) is MissingElse:
        return ""
    return str(finish(value, {_FOR_TEXT: (None, None)}))


def concat(parts: Iterable[Any]) -> Any:
    """Join a template's output: one part stays a native object, several become a string, and no parts become None.

    Parts that are None do not count, `omit` counts as no text. Source: observed in ansible-core 2.21.
    """
    kept = list(parts)
    if len(kept) > 1:
        kept = [part for part in kept if part is not None] or kept[:1]
    if not kept:
        return None
    return kept[0] if len(kept) == 1 else "".join([text_of(part) for part in kept])
