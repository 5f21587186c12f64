"""Conditions with three values: true, false and unknown."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.errors import AuthorError
from pyplay.templating.unknowns.value import Unknown, UnknownUseError
from pyplay.workers.task.keywords import FalseCondition, first_false

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.templating.templar import Templar


def weigh(templar: Templar, conditions: Sequence[Any], keyword: str) -> FalseCondition | Unknown | None:
    """Return the first condition that is false, else the first unknown that was met, else None: all are true.

    Raises AuthorError, unless an unknown condition comes first: that one may keep a run from reaching the error.
    """
    unknown: Unknown | None = None
    for condition in conditions:
        try:
            false_condition = first_false(templar, (condition,), keyword)
        except UnknownUseError as use:
            unknown = use.unknown if unknown is None else unknown
        except AuthorError:
            if unknown is None:
                raise
        else:
            if false_condition is not None:
                return false_condition
    return unknown


def truth_of(templar: Templar, conditions: Sequence[Any], keyword: str) -> bool | Unknown:
    """Whether all conditions hold. Raises as `weigh`."""
    verdict = weigh(templar, conditions, keyword)
    return verdict.derived(defined=True) if isinstance(verdict, Unknown) else verdict is None


def any_of(values: Sequence[Any]) -> bool | Unknown:
    """Whether one of `values`, which are booleans and unknowns, is true."""
    if any(value is True for value in values):
        return True
    return next((value for value in values if isinstance(value, Unknown)), False)
