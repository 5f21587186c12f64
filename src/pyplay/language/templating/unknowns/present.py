"""The *present value* of an unknown: what it would be if the host stayed as it is now.

A fact that is gathered after a command is unknown, because the command may change it. Usually it does not. So the
unknown carries the value that the plan saw, and a preview renders templates with that value in its place. Only
`Assumptions.call` reveals present values, so nothing that an apply compares can depend on one.
"""

from __future__ import annotations

from collections.abc import Callable
from contextvars import ContextVar
from enum import Enum, IntEnum
from typing import Any, NamedTuple

from pyplay.base.blocking import without_blocking


class Flaw(IntEnum):
    """How much speaks against a present value."""

    NONE = 0  # no planned change is known to affect it
    OUTDATED = 1  # a planned change affects it, as when `find` lists a directory that will get a new file
    REPLACED = 2  # it comes from a file that a planned change rewrites, so no preview shows it
    INVENTED = 3  # it is the empty output that `--check` makes up for a command


class Unset(Enum):
    """The present value of a variable that is not defined. An enum keeps its identity between processes."""

    UNSET = "unset"


class Present(NamedTuple):
    """A present value. It may itself be an unknown, of which more is known."""

    value: Any
    flaw: Flaw = Flaw.NONE


class Assumptions:
    """Evaluates templates with the present values whose flaw is at most `limit`.

    Attributes:
        is_used: Whether a template has read a present value.
        refused: The flaws of the present values that templates did not get.
    """

    def __init__(self, limit: Flaw = Flaw.NONE) -> None:
        self.limit = limit
        self.is_used = False
        self.refused: set[Flaw] = set()

    def call[T](self, function: Callable[..., T], *args: Any) -> T:
        """Return `function(*args)`. Raises BlockingLookup instead of running a lookup that may have side effects."""
        token = _ASSUMPTIONS.set(self)
        try:
            return without_blocking(function, *args, repeatable=False)
        finally:
            _ASSUMPTIONS.reset(token)


_ASSUMPTIONS: ContextVar[Assumptions | None] = ContextVar("assumptions", default=None)


def assume(present: Present) -> bool:
    """Return whether the template that is being rendered gets `present`, and note that it has asked."""
    assumptions = _ASSUMPTIONS.get()
    if assumptions is None:
        return False
    if present.flaw > assumptions.limit:
        assumptions.refused.add(present.flaw)
        return False
    assumptions.is_used = True
    return True


def is_preview() -> bool:
    """Whether the caller runs within `Assumptions.call`."""
    return _ASSUMPTIONS.get() is not None


def has_assumed() -> bool:
    """Whether the caller runs in a preview that has read a present value."""
    assumptions = _ASSUMPTIONS.get()
    return assumptions is not None and assumptions.is_used
