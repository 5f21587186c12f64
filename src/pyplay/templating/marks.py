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


DISK, CLOCK = "disk", "clock"
"""The kinds of external state that a function may read.

Look-ahead, which renders a task before the earlier ones have finished, must not read this state too early.
"""

READS = "pyplay_reads"
"""The attribute that holds `DISK` or `CLOCK` on a marked function."""

TASK_STATE: ContextVar[dict[Any, Any] | None] = ContextVar("task_state", default=None)
"""What plugins keep until the running task ends on its host. It is None outside tasks."""

_BUILTIN_PACKAGES = frozenset({"pyplay", "jinja2", "markupsafe", "builtins", "operator", "_operator", "math"})


def reads_disk(function: Function) -> Function:
    """Mark a filter or test whose result depends on the controller's disk, which an earlier task may change."""
    setattr(function, READS, DISK)
    return function


def reads_clock(function: Function) -> Function:
    """Mark a filter or function whose result depends on the current time."""
    setattr(function, READS, CLOCK)
    return function


def external_state_of(function: object) -> str:
    """Return `DISK` or `CLOCK` if `function` reads that state, else "". Plugins are assumed to read the disk."""
    return getattr(function, READS, "" if is_builtin_function(function) else DISK)


def is_builtin_function(function: object) -> bool:
    """Whether `function` comes with pyplay, Jinja or Python, rather than from a user's or collection's plugin."""
    return str(getattr(function, "__module__", "")).partition(".")[0] in _BUILTIN_PACKAGES
