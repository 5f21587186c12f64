"""Keep slow work off a worker's event loop, where it would hold up the worker's other hosts.

A worker first tries to evaluate a template directly on its event loop, inside `without_blocking`. Code that is about to
do something slow calls `require_thread`, which aborts that attempt. So does `templating.watch` if the attempt turns out
to be slow. The worker then evaluates the template again in a thread; see `workers.task.evaluate`.
"""

from __future__ import annotations

from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, NoReturn, TypeVar

if TYPE_CHECKING:
    from collections.abc import Callable

T = TypeVar("T")
_UNDO_STEPS: ContextVar[list[Callable[[], None]] | None] = ContextVar("undo_steps", default=None)
"""What to undo if the current attempt is aborted, or None outside of `without_blocking`."""


class BlockingLookup(BaseException):
    """A lookup that may block was called, or a large file was opened, on the event loop.

    This is a BaseException so that a lookup's `errors='ignore'` does not swallow it.
    """


class SlowRendering(BlockingLookup):
    """A template has computed for too long on the event loop."""


def without_blocking(function: Callable[..., T], *args: Any) -> T:
    """Return `function(*args)`. Raises BlockingLookup if the function is slow, or is about to do something slow."""
    steps: list[Callable[[], None]] = []
    token = _UNDO_STEPS.set(steps)
    try:
        value = function(*args)
        if _interrupted in steps:  # a plugin has swallowed the exception, so the value may be wrong
            raise SlowRendering
    except BlockingLookup:
        for step in steps:
            step()
        raise
    finally:
        _UNDO_STEPS.reset(token)
    return value


def require_thread() -> None:
    """Raise BlockingLookup within `without_blocking`, so that the caller is run again in a thread."""
    if must_not_block():
        raise BlockingLookup


def interrupt() -> NoReturn:
    """Abort the current attempt of `without_blocking`, because it is slow."""
    undo_if_aborted(_interrupted)
    raise SlowRendering


def undo_if_aborted(step: Callable[[], None]) -> None:
    """Within `without_blocking`, have `step` called if the attempt is aborted."""
    steps = _UNDO_STEPS.get()
    if steps is not None:
        steps.append(step)


def must_not_block() -> bool:
    """Whether the caller runs within `without_blocking`."""
    return _UNDO_STEPS.get() is not None


def _interrupted() -> None:
    """Mark an attempt as interrupted, by being one of its steps."""
