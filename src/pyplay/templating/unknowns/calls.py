"""Filters and tests over unknown values: the result is unknown unless the known parts decide it."""

from __future__ import annotations

import functools
from typing import TYPE_CHECKING, Any

from pyplay.templating.compiler.calls import CallTable
from pyplay.templating.undefined import is_failed
from pyplay.templating.unknowns.value import Unknown, UnknownUseError, unknown_in

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

_CHOOSERS = frozenset({"default", "d", "ternary"})
"""Filters that pick one of their further arguments without looking at it."""

_ASK_EXISTENCE = frozenset({"default", "d", "defined", "undefined", "mandatory"})
_ASK_SHAPE = frozenset({
    "changed", "change", "failed", "failure", "succeeded", "success", "successful", "skipped", "skip", "reachable",
    "unreachable", "mapping", "none", "string",
})  # fmt: skip
"""Tests that can be answered from the known members of a result."""

_KEEP_MEMBERS = frozenset({
    "batch", "combine", "count", "dict2items", "extract", "first", "items", "iterable", "last", "length", "list", "map",
    "product", "reject", "rejectattr", "reverse", "select", "selectattr", "sequence", "zip", "zip_longest",
    *_CHOOSERS, *_ASK_EXISTENCE, *_ASK_SHAPE,
})  # fmt: skip
"""Functions that only pass members on, or raise if one is unknown. Others may silently test a member's type."""


class UnknownAwareTable(CallTable):
    """Filters or tests that take unknown values."""

    def __missing__(self, name: str) -> Callable[..., Any]:
        function = self[name] = _aware(name.rpartition(".")[2], super().__missing__(name))
        return function


def _aware(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        subject = args[0] if args else None
        if isinstance(subject, Unknown) and subject.members is not None and name in _ASK_SHAPE:
            return attempt_call(function, (dict(subject.members), *args[1:]), options)
        if isinstance(subject, Unknown) and subject.defined and name in _ASK_EXISTENCE:
            return attempt_call(function, args, options)
        unknown = first_unknown((subject,) if name in _CHOOSERS else (*args, *options.values()))
        if unknown is not None:
            return unknown.derived()
        result = attempt_call(function, args, options)  # this renders lazy members, so they are searched afterwards
        if name not in _KEEP_MEMBERS or (name == "combine" and options):
            unknown = unknown_in((args, options))
        return result if unknown is None else unknown.derived()

    return call


def first_unknown(values: Iterable[Any]) -> Unknown | None:
    """Return the first of `values` that is unknown itself."""
    return next((value for value in values if isinstance(value, Unknown)), None)


def attempt_call(function: Callable[..., Any], args: Sequence[Any], options: Mapping[str, Any]) -> Any:
    """Return what `function` returns, or an unknown if it fails with an unknown among its arguments."""
    try:
        result = function(*args, **options)
    except UnknownUseError as use:
        return use.unknown.derived()
    except Exception:
        unknown = unknown_in((args, options))
        if unknown is None:
            raise
        return unknown.derived()
    unknown = unknown_in((args, options)) if is_failed(result) else None
    return result if unknown is None else unknown.derived()
