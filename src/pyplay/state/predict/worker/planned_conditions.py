"""The conditions of a task or loop item during planning, where a condition may be unknown until the apply.

A plan does not run commands, so it cannot evaluate `when: migration.rc == 0`. Skipping the task would hide a change
from the reader. So the item continues as if the condition held, with an `Uncertainty` that makes its step undecided.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import Result, ResultView
from pyplay.language.templating.unknowns.value import Unknown
from pyplay.state.plan.model.conditions import evaluate_conditions
from pyplay.state.predict.worker.predicted_results import PREDICTED_RESULT_KEY
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.uncertainty import Uncertainty
from pyplay.tasks.keywords import FalseCondition
from pyplay.tasks.parts import Conditions
lazy from pyplay.language.templating.templar import Templar


class PlannedConditions(Conditions):
    """Lets the task or item continue past an unknown condition, and remembers that it did.

    Attributes:
        uncertainty: The reason why the real run may not get here, if there is one.
        skips: Whether `when` was found to be false.
        may_break: Whether `break_when` was unknown for an item, so that the number of items is unknown.
    """

    def __init__(self, uncertainty: Uncertainty | None) -> None:
        self.uncertainty = uncertainty
        self.skips = False
        self.may_break = False

    def when(self, templar: Templar, conditions: Sequence[Any]) -> FalseCondition | None:
        """Return the condition that is certain to skip the item, if any. Raises AuthorError."""
        verdict = self._evaluate(templar, conditions)
        if verdict is None or isinstance(verdict, Unknown):
            return None
        self.skips = True
        return verdict

    def defers(self, templar: Templar, conditions: Sequence[Any], keyword: str, result: Result) -> bool:
        """Whether `changed_when` or `failed_when` is unknown. If so, `result` counts as changed, and as not failed."""
        with suppress(AuthorError):
            verdict = evaluate_conditions(templar, conditions, keyword)
            if isinstance(verdict, Unknown):
                key = keyword.removesuffix("_when")  # "changed" or "failed"
                # Later tasks see the result with this one key unknown. The scheduler needs a plain boolean.
                members = {**outcome.without_internal_keys(result), key: verdict}
                result[PREDICTED_RESULT_KEY] = verdict.derived(members=members)
                result[key] = key == "changed"
                return True
        return False

    def defers_break(self, templar: Templar, conditions: Sequence[Any]) -> bool:
        """Whether `break_when` is unknown. If so, the remaining items become uncertain."""
        with suppress(AuthorError):
            if isinstance(self._evaluate(templar, conditions), Unknown):
                self.may_break = True
                return True
        return False

    def prediction(self, result: ResultView) -> Unknown | None:
        """Return what templates see in place of `result`, if it is not fully known."""
        return result.get(PREDICTED_RESULT_KEY)

    def _evaluate(self, templar: Templar, conditions: Sequence[Any]) -> FalseCondition | Unknown | None:
        """Return the false condition, an `Unknown`, or None if all hold. The first `Unknown` sets `uncertainty`."""
        undecided: list[str] = []
        verdict = evaluate_conditions(templar, conditions, "when", undecided)
        if isinstance(verdict, Unknown):
            condition = undecided[0] if len(undecided) == 1 else " and ".join(f"({each})" for each in undecided)
            self.uncertainty = self.uncertainty or Uncertainty(verdict.reason, verdict.decided_by, condition=condition)
        return verdict
