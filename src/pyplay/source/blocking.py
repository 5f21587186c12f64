"""Keep slow work off a worker's event loop, where it would hold up the worker's other hosts.

A worker first tries to evaluate a template directly on its event loop, inside `without_blocking`. Code that is about to
do something slow calls `require_thread`, which aborts that attempt. The worker then evaluates the template again in a
thread; see `workers.task.evaluate`.
"""

from __future__ import annotations

from contextvars import ContextVar
from typing import TYPE_CHECKING, Any, TypeVar

if TYPE_CHECKING:
    from collections.abc import Callable

T = TypeVar("T")
_MUST_NOT_BLOCK = ContextVar("must_not_block", default=False)


class BlockingLookup(BaseException):
    """A lookup that may block was called, or a large file was opened, on the event loop.

    This is a BaseException so that a lookup's `errors='ignore'` does not swallow it.
    """


def without_blocking(function: Callable[..., T], *args: Any) -> T:
    """Return `function(*args)`. Raises BlockingLookup if the function calls a lookup that may block."""
    token = _MUST_NOT_BLOCK.set(True)
    try:
        return function(*args)
    finally:
        _MUST_NOT_BLOCK.reset(token)


def require_thread() -> None:
    """Raise BlockingLookup within `without_blocking`, so that the caller is run again in a thread."""
    if _MUST_NOT_BLOCK.get():
        raise BlockingLookup


def must_not_block() -> bool:
    """Whether the caller runs within `without_blocking`."""
    return _MUST_NOT_BLOCK.get()
