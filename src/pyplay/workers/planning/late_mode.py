"""Make the mode of a plan in the zygote, so that the controller need not load the workers' code."""

from __future__ import annotations

from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from pyplay.workers.task.task_run import RunMode


def plan_mode(journal: str, *, only_shown: bool) -> RunMode:
    """Return a `PlanMode`."""
    from pyplay.workers.planning.plan_mode import PlanMode  # noqa: PLC0415  # see above

    return PlanMode(journal, only_shown=only_shown)
