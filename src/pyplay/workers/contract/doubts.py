"""The extra information that the engine sends to workers about the uncertain parts of a plan.

A `PlanRound` replaces the ordinary `Round` while a plan is made. An `OpenRound` replaces it during an apply, for hosts
whose plan is *open-ended*: it has a step that may add tasks or variables that the plan could not predict.
"""

from __future__ import annotations

from pyplay.startup.dataclass import dataclass
from pyplay.workers.contract.messages import Round

MAY_NOT_CHANGE = "_ansible_may_not_change"
"""A key that only partly unknown results have. Its value is false if the task is certain to change something."""


@dataclass(frozen=True, slots=True)
class Doubt:
    """The reason why the real run may not reach a task.

    Attributes:
        reason: What is unknown, as a noun phrase such as "the result of 'Check version'".
        decided_by: The task whose result would remove the doubt, if the plan were allowed to run it.
        contingent: Whether the task runs only if an earlier task fails, as in a `rescue` section.
    """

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
