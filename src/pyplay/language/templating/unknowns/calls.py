"""Call filters and tests with arguments that may be *unknown*: values that a plan cannot know before the apply.

The result is unknown, too, unless the known parts of the arguments are enough to compute it.
"""

from __future__ import annotations

import functools
from typing import TYPE_CHECKING, Any

from pyplay.language.templating.compiler.calls import CallTable
from pyplay.language.templating.undefined import is_failed
from pyplay.language.templating.unknowns.value import Unknown, UnknownUseError, unknown_in

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence

_CHOOSING_FILTERS = frozenset({"default", "d", "ternary"})
"""Filters that return one of their extra arguments without inspecting it, so those arguments may be unknown."""

_EXISTENCE_CHECKS = frozenset({"default", "d", "defined", "undefined", "mandatory"})
_RESULT_TESTS = frozenset({
    "changed", "change", "failed", "failure", "succeeded", "success", "successful", "skipped", "skip", "reachable",
    "unreachable", "mapping", "none", "string",
})  # fmt: skip
"""Tests that can be evaluated from the known keys of an otherwise unknown task result."""

_SAFE_WITH_UNKNOWN_MEMBERS = frozenset({
    "batch", "combine", "count", "dict2items", "extract", "first", "items", "iterable", "last", "length", "list", "map",
    "product", "reject", "rejectattr", "reverse", "select", "selectattr", "sequence", "zip", "zip_longest",
    *_CHOOSING_FILTERS, *_EXISTENCE_CHECKS, *_RESULT_TESTS,
})  # fmt: skip
"""Functions whose result is valid even if a list or mapping among their arguments has unknown items.

These functions either pass items through, or raise when they use an unknown one. Any other function might check an
item's type, and so return a wrong result without raising.
"""


class UnknownAwareTable(CallTable):
    """A table of filters or tests that accept unknown arguments."""

    needs_whole_arguments = True  # to find the unknowns in them

    def __missing__(self, name: str) -> Callable[..., Any]:
        function = self[name] = _propagate_unknowns(name.rpartition(".")[2], super().__missing__(name))
        return function


def _propagate_unknowns(name: str, function: Callable[..., Any]) -> Callable[..., Any]:
    @functools.wraps(function)
    def call(*args: Any, **options: Any) -> Any:
        subject = args[0] if args else None
        if isinstance(subject, Unknown) and subject.members is not None and name in _RESULT_TESTS:
            return attempt_call(function, (dict(subject.members), *args[1:]), options)
        if isinstance(subject, Unknown) and subject.defined and name in _EXISTENCE_CHECKS:
            return attempt_call(function, args, options)
        unknown = first_unknown((subject,) if name in _CHOOSING_FILTERS else (*args, *options.values()))
        if unknown is not None:
            return unknown.derived()
        # Call first, because the call renders the items of lazy containers, which may turn out to be unknown.
        result = attempt_call(function, args, options)
        if name not in _SAFE_WITH_UNKNOWN_MEMBERS or (name == "combine" and options):
            unknown = unknown_in((args, options))
        return result if unknown is None else unknown.derived()

    return call


def first_unknown(values: Iterable[Any]) -> Unknown | None:
    """Return the first of `values` that is an `Unknown`, or None. Containers are not searched."""
    return next((value for value in values if isinstance(value, Unknown)), None)


def attempt_call(function: Callable[..., Any], args: Sequence[Any], options: Mapping[str, Any]) -> Any:
    """Call `function` and return its result. If it fails and an argument contains an unknown, return an unknown."""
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
