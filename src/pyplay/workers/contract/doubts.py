"""The engine's notes to workers on the uncertain parts of a plan, during planning and applying."""

from __future__ import annotations

from pyplay.startup.dataclass import dataclass
from pyplay.workers.contract.messages import Round

MAY_NOT_CHANGE = "_ansible_may_not_change"
"""Only results that are not wholly known have this key. It is true unless the task surely changes something."""


@dataclass(frozen=True, slots=True)
class Doubt:
    """Why a task may not run: `reason` is a noun phrase. If `contingent`, it runs only when something above fails."""

    reason: str
    decided_by: str = ""
    contingent: bool = False


@dataclass(frozen=True, slots=True)
class PlanRound(Round):
    """A round of a plan. `guarded`: a rescue would take a failure of the task."""

    doubt: Doubt | None = None
    guarded: bool = False


ANY_VARIABLE = "*"


@dataclass(frozen=True, slots=True)
class OpenRound(Round):
    """A round of an apply on a host whose plan is open-ended.

    `unseen`: the plan could not see the task. `variables` may differ from the plan; `ANY_VARIABLE` means all.
    """

    unseen: bool = False
    variables: frozenset[str] = frozenset()
