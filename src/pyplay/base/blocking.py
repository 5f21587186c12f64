"""Keep slow work off a worker's event loop, where it would hold up the worker's other hosts.

A worker first tries to evaluate a template directly on its event loop, inside `without_blocking`. Code that is about to
do something slow calls `require_thread`, which aborts that attempt. So does `language.templating.watch` if the attempt
turns out to be slow. The worker then evaluates the template again in a thread; see `tasks.evaluate`.

A third party's filter or test may have side effects, so it must not run in an evaluation that may be thrown away.
`before_side_effect` aborts such an evaluation before the first call.
"""

from collections.abc import Callable
from contextvars import ContextVar
from typing import Any


class _Attempt(list["Callable[[], None]"]):
    """One call of `without_blocking`. Its items are the steps that undo it."""

    is_repeatable = allows_side_effects = True


_ATTEMPT: ContextVar[_Attempt | None] = ContextVar("attempt", default=None)
AHEAD: ContextVar[bool] = ContextVar("ahead", default=False)
"""Whether a task or loop item is being evaluated before its turn; see `tasks.lookahead`."""


class NotAhead(BaseException):
    """The item cannot be evaluated before its turn.

    This is a BaseException so that error handling in templates and plugins does not swallow it.
    """


class BlockingLookup(BaseException):
    """A lookup that may block was called, or a large file was opened, on the event loop.

    This is a BaseException so that a lookup's `errors='ignore'` does not swallow it.
    """


class SlowRendering(BlockingLookup):
    """A template has computed for too long on the event loop."""


def without_blocking[T](
    function: Callable[..., T], *args: Any, repeatable: bool = True, side_effects: bool = True
) -> T:
    """Return `function(*args)`. Raises BlockingLookup if the function is slow, or is about to do something slow.

    If the caller cannot repeat the call in a thread, it sets `repeatable` to false. Being slow then does not abort it.
    If `side_effects` is false, a third party's filter or test aborts it, too.
    """
    attempt = _Attempt()
    attempt.is_repeatable, attempt.allows_side_effects = repeatable, side_effects
    token = _ATTEMPT.set(attempt)
    try:
        return function(*args)
    except BlockingLookup:
        for step in attempt:
            step()
        raise
    finally:
        _ATTEMPT.reset(token)


def require_thread() -> None:
    """Raise BlockingLookup within `without_blocking`, so that the caller is run again in a thread."""
    if must_not_block():
        raise BlockingLookup


def refuse_ahead() -> None:
    """Raise NotAhead if the current item is being evaluated ahead of its turn."""
    if AHEAD.get():
        raise NotAhead


def before_side_effect() -> None:
    """Abort an evaluation that may be thrown away, with NotAhead or BlockingLookup. Any other is never repeated."""
    refuse_ahead()
    if (attempt := _ATTEMPT.get()) is not None:
        if not attempt.allows_side_effects:
            raise BlockingLookup
        attempt.is_repeatable = False


def undo_if_aborted(step: Callable[[], None]) -> None:
    """Within `without_blocking`, have `step` called if the attempt is aborted."""
    if (attempt := _ATTEMPT.get()) is not None:
        attempt.append(step)


def is_repeatable() -> bool:
    """Whether the caller runs within `without_blocking`, and would be run again in a thread."""
    return (attempt := _ATTEMPT.get()) is not None and attempt.is_repeatable


def must_not_block() -> bool:
    """Whether the caller runs within `without_blocking`."""
    return _ATTEMPT.get() is not None
