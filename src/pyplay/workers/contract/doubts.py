"""What the engine tells workers while it plans: whether a run would come to a task at all."""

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
