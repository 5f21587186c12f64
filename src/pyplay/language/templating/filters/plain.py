"""Helpers shared by filters, tests and lookups: type checks, conversions, and descriptions of values for messages."""

from collections.abc import Iterable, Mapping, Sequence, ValuesView
from collections.abc import Set as AbstractSet
from itertools import islice
from types import GeneratorType
from typing import Any, NoReturn, TypeGuard

from jinja2 import Undefined

from pyplay.base.shortening import shorten
from pyplay.language.templating.filters.errors import FilterError


def raise_undefined(value: Undefined) -> NoReturn:
    """Raise the error that `value` carries."""
    value._fail_with_undefined_error()  # noqa: SLF001  # pyright: ignore[reportPrivateUsage]  # Jinja has no public way


def note_deprecated(environment: Any, code: str, **details: str) -> None:
    """Record that a filter was used in a deprecated way; see `base.diagnostics.deprecated`.

    `environment` is the Jinja environment that was passed to the filter. `details` fill the placeholders in the
    warning's text.
    """
    # our `TemplateEnvironment`; missing if a plugin made its own Jinja environment
    owner = getattr(environment, "owner", None)
    if owner is not None:
        owner.deprecate(code, **details)


def is_mapping(value: object) -> TypeGuard[Mapping[Any, Any]]:
    """Whether `value` is a mapping."""
    return isinstance(value, Mapping)


def is_listlike(value: object) -> TypeGuard[Sequence[Any]]:
    """Whether `value` is a list, tuple or range. Strings do not count."""
    return isinstance(value, (list, tuple, range))


def as_list(value: Any) -> list[Any]:
    """Return the items of any iterable as a list, such as a mapping's keys. Raises FilterError for other values."""
    if isinstance(value, list):
        return value  # type: ignore[no-any-return]
    if not isinstance(value, Iterable):
        raise FilterError(f"needs a list: {type_name(value)!r} object is not iterable", help=_list_hint(value))
    return list(value)  # type: ignore[arg-type]


def _list_hint(value: object) -> str:
    return "wrap it in a list: [value]" if isinstance(value, (int, float)) else ""


def is_lazy_sequence(value: object) -> bool:
    """Whether `value` is a dict view, set, range or generator, all of which playbooks treat as lists."""
    return isinstance(value, (AbstractSet, ValuesView, range, GeneratorType, map, filter, zip, islice))


def type_name(value: object) -> str:
    """Return the type of `value` as playbook authors know it: `str`, `dict`, `NoneType` and the like."""
    for kind in (bool, int, float, str, dict, list):
        if isinstance(value, kind):
            return kind.__name__
    if isinstance(value, Mapping):
        return "dict"
    name = type(value).__name__
    return "list" if is_lazy_sequence(value) and name not in {"set", "frozenset", "range"} else name


def short_repr(value: object, limit: int = 80) -> str:
    """Return `value` for a message: its repr, cut to `limit` characters."""
    return shorten(repr(str(value) if isinstance(value, str) else value), limit)


def freeze(value: Any) -> Any:
    """Return a hashable key for `value`, so that lists and dicts can be put in sets.

    Two keys are equal exactly if the values are.
    """
    if isinstance(value, Mapping):
        return ("dict", frozenset((key, freeze(item)) for key, item in value.items()))  # type: ignore[misc]
    if isinstance(value, list):
        return ("list", tuple(freeze(item) for item in value))  # type: ignore[misc]
    if isinstance(value, tuple):
        return ("tuple", tuple(freeze(item) for item in value))  # type: ignore[misc]
    if isinstance(value, int) or (isinstance(value, float) and value.is_integer()):
        return ("number", hex(int(value)))  # as text: a host could choose numbers whose hashes collide
    if isinstance(value, Undefined):
        raise_undefined(value)
    return value
