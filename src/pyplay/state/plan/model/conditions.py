"""Evaluate conditions during planning. A condition may be true, false, or `Unknown` until the plan is applied.

In `when: [result.rc == 0, enabled]`, the first condition is unknown if the plan has not run the command. A regular run
could not continue from there. A plan does, because a false `enabled` skips the task whatever the command returns.
"""

from collections.abc import Sequence
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.templating.unknowns.value import Unknown, UnknownUseError
from pyplay.tasks.keywords import FalseCondition, first_false
lazy from pyplay.language.templating.templar import Templar


def evaluate_conditions(
    templar: Templar, conditions: Sequence[Any], keyword: str, undecided: list[str] | None = None
) -> FalseCondition | Unknown | None:
    """Return the first false condition. If none is false, return the first `Unknown`. If all are true, return None.

    The conditions that are unknown are appended to `undecided`.

    Raises AuthorError for an invalid condition, unless an unknown condition precedes it. In the real run, the unknown
    condition may be false, and the invalid condition would then never be evaluated.
    """
    unknown: Unknown | None = None
    for condition in conditions:
        try:
            false_condition = first_false(templar, (condition,), keyword)
        except UnknownUseError as use:
            if unknown is None:
                unknown = use.unknown
            if undecided is not None:
                undecided.append(" ".join(str(condition).split()))
        except AuthorError:
            if unknown is None:
                raise
        else:
            if false_condition is not None:
                return false_condition
    return unknown


def truth_of(templar: Templar, conditions: Sequence[Any], keyword: str) -> bool | Unknown:
    """Return whether all conditions are true, or an `Unknown`. Raises AuthorError like `evaluate_conditions`."""
    verdict = evaluate_conditions(templar, conditions, keyword)
    if isinstance(verdict, Unknown):
        return verdict.derived(defined=True)  # it will be true or false, but never undefined
    return verdict is None


def any_of(values: Sequence[Any]) -> bool | Unknown:
    """Return True if any of `values` is true, otherwise the first `Unknown` among them, otherwise False."""
    if any(value is True for value in values):
        return True
    return next((value for value in values if isinstance(value, Unknown)), False)
