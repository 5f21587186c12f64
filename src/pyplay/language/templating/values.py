"""Convert lazy containers and marked strings (such as `Trusted`) to plain Python values.

A *member* is an item of a list or a value of a mapping. There are two conversions:

- `plain` prepares the arguments of filters. Undefined members are kept, and fail only when they are used.
- `finish` prepares module arguments and stored variables. Undefined members are errors, and `omit` is dropped.

Both take a `cache` of the containers converted so far, keyed by id, so that a YAML alias is converted only once.
Negative keys in the cache serve as flags.
"""

import datetime as dt
from collections.abc import Callable, Iterable, Iterator, KeysView, Mapping, ValuesView
from collections.abc import Set as AbstractSet
from typing import Any, cast

import jinja2
from markupsafe import Markup

from pyplay.base.source import limits
from pyplay.base.source.text import Computed, TemplateKey, Trusted, Verbatim
from pyplay.language.templating.atoms import ATOMS, AtomList, Placeholder
from pyplay.language.templating.identity import IDENTITIES
from pyplay.language.templating.lazy import RAW_LIST, RAW_MAP, LazyList, members
from pyplay.language.templating.old_forms import note_omitted, without_omitted
from pyplay.language.templating.omit import OMIT, OMIT_TEXT
from pyplay.language.templating.result_size import PIECE_SIZE, TooLargeError, output_too_large
from pyplay.language.templating.syntax import has_template
from pyplay.language.templating.undefined import MissingElse, Undefined, is_failed
from pyplay.language.templating.vault_values import DecryptedText, Undecryptable

type ConversionCache = dict[int, tuple[Any, Any]]
type Converter = Callable[[Any, ConversionCache | None], Any]

_EMPTY: dict[str, str] = {}
_DICT_KEYS, _DICT_VALUES, _DICT_ITEMS = type(_EMPTY.keys()), type(_EMPTY.values()), type(_EMPTY.items())
_CONTAINERS = (dict, list)
MET_UNDEFINED = -1
"""A key that `plain` adds to the cache when it meets an undefined member."""
_FOR_TEXT = -2
"""A cache key that makes `finish` keep the pairs of `groupby` as tuples, which is how ansible-core prints them."""
KEEPS_OMIT = -3
"""A cache key that makes `finish` keep a mapping's values that are `omit`, as `OMIT_TEXT`."""
_FEW_PIECES = 1 << 20  # allowed however low the limit on characters is
_VIEWS = (Iterator, range, KeysView, ValuesView, AbstractSet)


class UnstorableError(jinja2.TemplateRuntimeError):
    """The result of a template is a value that a variable cannot hold, such as a function."""

    def __init__(self, value: object) -> None:
        super().__init__(f"the result is a {type(value).__name__}, which cannot be stored in a variable")


def plain(value: Any, cache: ConversionCache | None = None) -> Any:
    """Convert `value` to plain strings, dicts and lists at every depth, for passing to a filter.

    `Undefined` and `DecryptedText` values are kept. If an undefined member is found, `MET_UNDEFINED` is added to
    `cache`.
    """
    if value.__class__ in ATOMS:
        return value
    if isinstance(value, str):
        return value if value.__class__ is DecryptedText else str.__str__(value)
    return _plain_container(value, plain, cache)


def plain_keeping_trust(value: Any, cache: ConversionCache | None = None) -> Any:
    """Like `plain`, but trusted strings stay trusted. This is for filters and lookups that only rearrange values.

    A string that still contains template syntax loses its trust, so that it is not rendered twice. A `TemplateKey` is
    the exception, because it has not been rendered yet.
    """
    if value.__class__ in ATOMS or (value.__class__ in (Trusted, Computed) and not has_template(value)):
        return value
    if isinstance(value, str):
        return value if value.__class__ in (TemplateKey, Verbatim) else plain(value)
    return _plain_container(value, plain_keeping_trust, cache)


def _plain_container(value: Any, convert: Converter, cache: ConversionCache | None) -> Any:
    """Convert a non-string `value`, applying `convert` to its members."""
    identities = IDENTITIES.get()
    if identities is None or not isinstance(value, _CONTAINERS):
        return _plain_copy(value, convert, cache)
    source = cast("object", value)
    return identities.record(_plain_copy(source, convert, cache), source)


def _plain_copy(value: Any, convert: Converter, cache: ConversionCache | None) -> Any:
    kind = value.__class__
    if isinstance(value, dict):
        cache = {} if cache is None else cache
        members = _convert_items(cast("dict[Any, Any]", value), convert, cache)
        if convert is plain_keeping_trust:
            keys = cast("Iterable[Any]", value)
            return {plain_keeping_trust(key): member for key, (_, member) in zip(keys, members, strict=True)}
        return {plain(key): member for key, member in members}
    if kind is AtomList:
        return list(value)
    if isinstance(value, list):
        return _convert_members(cast("list[Any]", value), convert, {} if cache is None else cache)
    if kind is tuple:
        return tuple(convert(member, cache) for member in value)
    if isinstance(value, Iterator) or kind in (_DICT_KEYS, _DICT_VALUES):
        return [convert(member, cache) for member in cast("Iterable[Any]", value)]
    if kind is Undefined and cache is not None:
        cache[MET_UNDEFINED] = value, value
    return value


def undefined_member(value: Any, depth: int) -> Undefined | None:
    """Return an undefined member of the plain `value`, or None. A `depth` of 1 searches only its direct members."""
    if depth <= 0 or not isinstance(value, (dict, list, tuple)):
        return None
    members: Iterable[Any] = cast("Any", value.values() if isinstance(value, dict) else value)
    for member in members:
        if type(member) is Undefined:
            return member
        inner = undefined_member(member, depth - 1)
        if inner is not None:
            return inner
    return None


def _convert_items(value: dict[Any, Any], convert: Converter, cache: ConversionCache) -> list[tuple[Any, Any]]:
    """Return the items of a mapping with `convert` applied to the values, once per container."""
    if len(value) == 0:  # this also makes the variables that a plugin hands back list their names
        return []
    raws = list(RAW_MAP.values(value))  # before rendering, because aliases are identified by their raw objects
    return [
        (key, member if type(member) in ATOMS else _convert_once(raw, member, convert, cache))
        for raw, (key, member) in zip(raws, value.items(), strict=True)
    ]


def _convert_members(value: list[Any], convert: Converter, cache: ConversionCache) -> list[Any]:
    """Apply `convert` to the members of a list, once per container."""
    if type(value) is not LazyList:
        return [member if type(member) in ATOMS else _convert_once(member, member, convert, cache) for member in value]
    raws = RAW_LIST.__getitem__(value, slice(None))
    return [
        member if type(member) in ATOMS else _convert_once(raw, member, convert, cache)
        for raw, member in zip(raws, members(value), strict=True)
    ]


def _convert_once(raw: Any, member: Any, convert: Converter, cache: ConversionCache) -> Any:
    """Convert `member`, which is the rendered form of `raw`. If `raw` is a container, cache the result by its id."""
    if not isinstance(raw, _CONTAINERS):
        return convert(member, cache)
    if convert is not finish and (identities := IDENTITIES.get()) is not None:
        if identities.of(member) is None:
            return convert(member, cache)
        raw = member  # two aliases of one YAML value have separate identities
    cached = cache.get(id(raw))  # pyright: ignore[reportUnknownArgumentType]  # any container
    if cached is not None:
        return cached[1]
    converted = convert(member, cache)
    cache[id(raw)] = raw, converted  # pyright: ignore[reportUnknownArgumentType]  # kept alive, so that its id is not reused
    return converted


def finish(value: Any, cache: ConversionCache | None = None) -> Any:
    """Convert `value` to a form that can be stored in a variable or passed to a module.

    Members that are `omit` are left out of dicts and lists, but a top-level `omit` is kept. Tuples, sets and iterators
    become lists.
    Raises UndefinedUse or UnstorableError.
    """
    kind = value.__class__
    if kind in ATOMS:
        return value
    if isinstance(value, str):
        return str.__str__(value) if isinstance(value, Markup) else value
    if isinstance(value, dict):
        items = _convert_items(cast("dict[Any, Any]", value), finish, {} if cache is None else cache)
        if cache and KEEPS_OMIT in cache:
            items = [(key, OMIT_TEXT if member is OMIT else member) for key, member in items]
        return _finish_pairs(items)
    if kind is AtomList:
        return list(value)
    if isinstance(value, list):
        return without_omitted(_convert_members(cast("list[Any]", value), finish, {} if cache is None else cache))
    if isinstance(value, tuple):
        members = _finish_members(cast("Iterable[Any]", value), cache)
        return tuple(members) if cache and _FOR_TEXT in cache and hasattr(kind, "grouper") else members
    if isinstance(value, (Undefined, Undecryptable)):
        value.fail()
    if isinstance(value, Mapping):
        pairs = cast("Mapping[Any, Any]", value).items()
        return _finish_pairs((key, member if type(member) in ATOMS else finish(member)) for key, member in pairs)
    if isinstance(value, _VIEWS) or kind is _DICT_ITEMS:
        return _finish_members(cast("Iterable[Any]", value), cache)
    if isinstance(value, (int, float, dt.date, dt.time, bytes, Placeholder)):
        return value
    raise UnstorableError(value)


def _finish_pairs(pairs: Iterable[tuple[Any, Any]]) -> dict[Any, Any]:
    mapping: dict[Any, Any] = {}
    for key, member in pairs:
        if member is OMIT:
            note_omitted(key)
        else:
            mapping[key if type(key) in ATOMS else _finish_key(key)] = member
    return mapping


def _finish_key(key: Any) -> Any:
    if isinstance(key, str):
        return key if key.__class__ is TemplateKey else str.__str__(key)
    if isinstance(key, tuple):
        return tuple(finish(part) for part in cast("tuple[Any, ...]", key))
    return finish(key)


def _finish_members(members: Iterable[Any], cache: ConversionCache | None) -> list[Any]:
    return without_omitted([member if type(member) in ATOMS else finish(member, cache) for member in members])


def text_of(value: Any) -> str:
    """Convert `value` to text for use inside a longer string. None and `omit` give "". Raises UndefinedUse."""
    if type(value) is str:
        return value
    if value is None or value is OMIT or type(value) is MissingElse:
        return ""
    return str(finish(value, {_FOR_TEXT: (None, None)}))


def concat(parts: Iterable[Any], text_of: Callable[[Any], str] = text_of) -> Any:
    """Join the output parts of a template.

    A single part is returned with its type. Several parts are joined into a string. If there are no parts, return None.
    Parts that are None are ignored, and `omit` becomes "". Raises TooLargeError.
    Source: observed in ansible-core 2.21.
    """
    outputs: list[Any] = []
    room = limits.current.max_template_output
    max_pieces = max(room // PIECE_SIZE, _FEW_PIECES)
    for part in parts:
        outputs.append(part)
        if isinstance(part, str) and (room := room - len(part)) < 0:
            raise output_too_large()
        if len(outputs) > max_pieces:
            raise TooLargeError("max_template_output", f"the output has more than {max_pieces:,} pieces")
    if len(outputs) > 1:
        outputs = [part for part in outputs if part is not None] or outputs[:1]
    if not outputs:
        return None
    return outputs[0] if len(outputs) == 1 else "".join([text_of(part) for part in outputs])


def defined_members(value: Any) -> Any:
    """Convert `value` to plain data, as `finish` does, but leave undefined items out of lists and mappings.

    Raises UndefinedUse if `value` itself is undefined, or if computing an item failed.
    """
    if isinstance(value, dict):
        pairs = cast("dict[Any, Any]", value).items()
        return {finish(key): defined_members(item) for key, item in pairs if not _is_missing(item)}
    if isinstance(value, list):
        items = cast("list[Any]", value)
        return [defined_members(item) for item in items if not _is_missing(item)]
    return finish(value)


def _is_missing(item: object) -> bool:
    return isinstance(item, Undefined) and not is_failed(item)
