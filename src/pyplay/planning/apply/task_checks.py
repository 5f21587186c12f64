"""What the checks of one task in an apply have in common: the options, the plan, and the way to stop a host.

An apply repeats the plan's reads, such as a `stat`. One that now has another result is a *changed read*. It is often
why a later task differs from the plan, so the message names it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import dataclass
from pyplay.planning.apply.changed_reads import ReadTrail, explanation, source_of
from pyplay.planning.render.contradictions import halting_result
from pyplay.tasks.item_outcome import HaltError

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.planning.apply.rereads import Reread
    from pyplay.planning.apply.unlisted_removals import RemovalCheck
    from pyplay.planning.apply.unplanned import PlanExemption
    from pyplay.planning.model.approvals import Approvals
    from pyplay.tasks.task_run import TaskRun


@dataclass(frozen=True, slots=True, kw_only=True)
class ApplyOptions:
    """The options of `pyplay apply` that affect workers.

    Attributes:
        strict: Check all steps as fully as the *settled* ones, which no earlier task can affect.
        allow_newer: Accept different *moving* values, which change by themselves, such as a package's latest version.
        allow_unplanned_commands: Let a network device get commands that its plan did not show.
        no_refresh: Skip settled steps that change nothing, instead of checking them on the host again.
        planned_at: When the plan was made, in seconds since the epoch.
    """

    strict: bool = False
    allow_newer: bool = False
    allow_unplanned_commands: bool = False
    no_refresh: bool = False
    planned_at: float = 0


def contradiction(lines: Sequence[str]) -> HaltError:
    """Return the error that stops a host which no longer matches the plan. `lines` say how it differs."""
    return HaltError(halting_result(lines))


@dataclass(frozen=True, slots=True)
class TaskChecks:
    """What the items of the task of `run` share in an apply.

    Attributes:
        approvals: Finds the planned steps of an item.
        exemption: Says whether the task may run unchecked, because it follows from what the plan could not know.
        trail: Finds the changed reads on which the task depends. None as long as no read has changed.
        rereads: By loop position, the results that differ from the plan. The items add them.
        removals: Under `strict`, stops the removals that the plan has not listed.
    """

    run: TaskRun
    approvals: Approvals
    options: ApplyOptions
    exemption: PlanExemption
    trail: ReadTrail | None
    rereads: dict[int, Reread]
    removals: RemovalCheck | None

    def hides_values(self) -> bool:
        """Whether messages about the task must not show values, which may come from a task with `no_log`."""
        reads = self.trail.reads() if self.trail else ()
        return self.run.task.diff not in (None, True) or any(read.is_hidden for read in reads)

    def causes(self, *, volatile: bool = False) -> list[str]:
        """Return lines that name the changed reads on which the task depends."""
        reads = self.trail.reads(volatile=volatile) if self.trail else ()
        source = source_of(self.run.task)
        return explanation(reads, self.run.host, source, volatile=volatile, hidden=self.hides_values())
