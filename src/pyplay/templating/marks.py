"""Decorators that declare how a filter, test or lookup must be called, and whether it reads the disk or the clock."""

from __future__ import annotations

from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, TypeVar

if TYPE_CHECKING:
    from collections.abc import Callable

    Function = TypeVar("Function", bound=Callable[..., Any])

LAZY = "pyplay_lazy"
"""The attribute that marks a filter or test as accepting undefined arguments."""


def lazy(function: Function) -> Function:
    """Mark a filter, test or lookup as accepting undefined arguments, as `mandatory` and `ternary` do.

    A marked filter or test receives its arguments unconverted. They may be undefined, and lists and dicts render their
    items on access. An unmarked function receives plain values, and is not called at all if an argument is undefined.
    """
    setattr(function, LAZY, True)
    return function


def is_lazy(function: object) -> bool:
    """Whether `function` takes undefined arguments."""
    return bool(getattr(function, LAZY, False))


READS_CLOCK = "pyplay_reads_clock"
"""The attribute that `reads_clock` sets."""

TASK_STATE: ContextVar[dict[Any, Any] | None] = ContextVar("task_state", default=None)
"""What plugins keep until the running task ends on its host. It is None outside tasks."""

_BUILTIN_PACKAGES = frozenset({"pyplay", "jinja2", "markupsafe", "builtins", "operator", "_operator", "math"})


def reads_clock(function: Function) -> Function:
    """Mark a filter or function whose result depends on the current time, so that no loop item calls it early."""
    setattr(function, READS_CLOCK, True)
    return function


def is_builtin_function(function: object) -> bool:
    """Whether `function` comes with pyplay, Jinja or Python, rather than from a user's or collection's plugin."""
    return str(getattr(function, "__module__", "")).partition(".")[0] in _BUILTIN_PACKAGES
