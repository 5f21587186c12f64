"""The *view* selects which version of a variable a template sees during an apply.

An apply repeats the reads of its plan, such as `stat` and fact gathering. If a read has another result now, its
variable has three versions (see `variables.versions`). In any other run, the view makes no difference.
"""

from collections.abc import Generator
from contextlib import contextmanager
from contextvars import ContextVar
from enum import Enum


class View(Enum):
    """The versions of a variable."""

    STORED = "stored"  # for arguments: what was read now, but the clock and the like keep their planned values
    FRESH = "fresh"  # for conditions: what was read now
    PLANNED = "planned"  # what the plan read


VIEW: ContextVar[View] = ContextVar("view", default=View.STORED)


@contextmanager
def viewing(view: View) -> Generator[None]:
    """Let the templates of the block see the `view` version of each variable."""
    before = VIEW.set(view)
    try:
        yield
    finally:
        VIEW.reset(before)
