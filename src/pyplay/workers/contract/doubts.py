"""The engine's notes to workers on the uncertain parts of a plan, during planning and applying."""

from __future__ import annotations

from pyplay.startup.dataclass import dataclass
from pyplay.workers.contract.messages import Round

MAY_NOT_CHANGE = "_ansible_may_not_change"
"""A key found only in partly unknown results. Its value is false only if the task is certain to change something."""


@dataclass(frozen=True, slots=True)
class Doubt:
    """Why a task may not run: `reason` is a noun phrase. If `contingent`, it runs only when something above fails."""

    reason: str
    decided_by: str = ""
    contingent: bool = False


@dataclass(frozen=True, slots=True)
class PlanRound(Round):
    """A round of a plan. `guarded` means that a rescue would catch the task's failure."""

    doubt: Doubt | None = None
    guarded: bool = False


ANY_VARIABLE = "*"


@dataclass(frozen=True, slots=True)
class OpenRound(Round):
    """A round of an apply on a host whose plan is open-ended.

    `unseen` means that the plan could not see the task. `variables` names the variables that may differ from the plan;
    `ANY_VARIABLE` stands for all of them.
    """

    unseen: bool = False
    variables: frozenset[str] = frozenset()
