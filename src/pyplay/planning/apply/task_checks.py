"""What the checks of one task in an apply have in common: the options, the plan, and the way to stop a host.

An apply repeats the plan's reads, such as a `stat`. One that now has another result is a *changed read*. It is often
why a later task differs from the plan, so the message names it.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import dataclass, replace
from pyplay.planning.apply.changed_reads import ReadTrail, are_own, explanation, source_of
from pyplay.planning.render.contradictions import halting_result
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.item_outcome import HaltError

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.base.source.shapes import ModuleOptions
    from pyplay.planning.apply.rereads import Reread
    from pyplay.planning.apply.unlisted_removals import RemovalCheck
    from pyplay.planning.apply.unplanned import PlanExemption
    from pyplay.planning.model.approvals import Approvals
    from pyplay.planning.model.steps import Step
    from pyplay.tasks.context import TaskContext
    from pyplay.tasks.remote import TaskRemote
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


OWN_WORK = "the playbook itself has brought this about, and --strict allows only what the plan has shown"


def contradiction(lines: Sequence[str]) -> HaltError:
    """Return the error that stops a host which no longer matches the plan. `lines` say how it differs."""
    return HaltError(halting_result(lines))


def call_of(step: Step, args: ModuleOptions, context: TaskContext, remote: TaskRemote) -> ActionCall:
    """Return a call of the action of `step`, to be made before its task is reached."""
    request = remote.request
    task = replace(request.task, action=step.action, resolved_action=step.action, args={})
    return ActionCall(
        task=task, host=request.owner, delegate=None, args=dict(args), templar=request.templar, remote=remote,
        check_mode=request.check_mode, diff=False, verbosity=0, search_path=(), settings=context.settings,
        prompter=context.prompter, vault=context.vault, defaults=lambda _: {}, render=context.evaluator.run,
    )  # fmt: skip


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
        task = self.run.task
        return task.may_hide or task.diff not in (None, True) or any(read.is_hidden for read in reads)

    def excuses(self) -> bool:
        """Whether the task may differ from the plan. If that follows from the playbook's own work, exempt it."""
        self.exemption.granted |= not self.options.strict and self._follows_own_work()
        return self.exemption.granted

    def _follows_own_work(self) -> bool:
        return self.trail is not None and are_own(self.trail.reads(volatile=False), source_of(self.run.task))

    def causes(self, *, volatile: bool = False) -> list[str]:
        """Return lines that name the changed reads on which the task depends."""
        reads = self.trail.reads(volatile=volatile) if self.trail else ()
        source = source_of(self.run.task)
        lines = explanation(reads, self.run.host, source, volatile=volatile, hidden=self.hides_values())
        return [*lines, OWN_WORK] if self._follows_own_work() else lines
