"""Decorators that declare how a filter, test or lookup must be called. For what it reads, see `effects`."""

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any

LAZY = "pyplay_lazy"
"""The attribute that marks a filter or test as accepting undefined arguments."""


def lazy[Function: Callable[..., Any]](function: Function) -> Function:
    """Mark a filter, test or lookup as accepting undefined arguments, as `mandatory` and `ternary` do.

    A marked filter or test receives its arguments unconverted. They may be undefined, and lists and dicts render their
    items on access. An unmarked function receives plain values, and is not called at all if an argument is undefined.
    """
    setattr(function, LAZY, True)
    return function


def is_lazy(function: object) -> bool:
    """Whether `function` takes undefined arguments."""
    return bool(getattr(function, LAZY, False))


TASK_STATE: ContextVar[dict[Any, Any] | None] = ContextVar("task_state", default=None)
"""What plugins keep until the running task ends on its host. It is None outside tasks."""

_BUILTIN_PACKAGES = frozenset({"pyplay", "jinja2", "markupsafe", "builtins", "operator", "_operator", "math"})


def is_builtin_function(function: object) -> bool:
    """Whether `function` comes with pyplay, Jinja or Python, rather than from a user's or collection's plugin."""
    return str(getattr(function, "__module__", "")).partition(".")[0] in _BUILTIN_PACKAGES
