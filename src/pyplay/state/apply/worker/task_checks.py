"""What the checks of one task in an apply have in common: the options, the plan, and the way to stop a host.

An apply repeats the plan's reads, such as a `stat`. If one now has another result, a later task may differ from the
plan. `TaskChecks` decides what follows:

- If something outside has changed the file, the host stops, and the message names the `stat`.
- If the playbook itself has, as a command with `changed_when: false` may, the task runs unchecked. Under `--strict`,
  the host stops then, too.
"""

from __future__ import annotations

from collections.abc import Sequence

from pyplay.base.dataclass import dataclass, replace
from pyplay.base.source.shapes import ModuleOptions
from pyplay.state.apply.worker.changed_reads import ReadTracker, are_caused_by_playbook, explanation, source_of
from pyplay.state.plan.render.contradictions import halting_result
from pyplay.tasks.actions.base import ActionCall
from pyplay.tasks.item_outcome import HaltError
lazy from pyplay.state.apply.observe.task_watch import TaskWatch
lazy from pyplay.state.apply.worker.plan_exemption import PlanExemption
lazy from pyplay.state.apply.worker.rechecks import PlannedCalls
lazy from pyplay.state.apply.worker.rereads import Reread
lazy from pyplay.state.apply.worker.stopped_hosts import LostReads
lazy from pyplay.state.apply.worker.unlisted_removals import UnlistedRemovals
lazy from pyplay.state.plan.model.approvals import Approvals
lazy from pyplay.state.plan.model.steps import Plan, Step
lazy from pyplay.tasks.context import TaskContext
lazy from pyplay.tasks.remote import TaskRemote
lazy from pyplay.tasks.task_run import TaskRun


@dataclass(frozen=True, slots=True, kw_only=True)
class ApplyOptions:
    """The options of `pyplay apply` that affect workers.

    Attributes:
        strict: Check all steps as fully as the settled ones.
        allow_newer: Accept other values for what changes by itself, such as a package's latest version.
        allow_unplanned_commands: Let a network device get commands that its plan did not show.
        no_refresh: Skip settled steps that change nothing, instead of checking them on the host again.
        planned_at: When the plan was made, in seconds since the epoch.
        is_saved: The plan comes from a file, so its machines may have been rebuilt since it was made.
        is_rollback: The plan is that of a rollback, so its hosts may have services that keep crashing.
        task_log: The log of the tasks that may write on the controller, if the plan has any. See `own_writes`.
        may_lack_files: Whether a task may need a file of which the snapshot has no content.
    """

    strict: bool = False
    allow_newer: bool = False
    allow_unplanned_commands: bool = False
    no_refresh: bool = False
    planned_at: float = 0
    is_saved: bool = False
    is_rollback: bool = False
    task_log: str = ""
    may_lack_files: bool = False


def compared_plan(plan: Plan, options: ApplyOptions) -> Plan:
    """Return the plan that hosts are compared with before their first task.

    For a saved plan, that includes the steps of skipped hosts, since those hosts may have changed in the meantime.
    """
    return plan.in_full if options.is_saved else plan


CAUSED_BY_PLAYBOOK = "the playbook itself caused this difference, but --strict allows only planned changes"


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
        tracker: Finds the changed reads on which the task depends. None as long as no read has changed.
        rereads: By loop position, the results that differ from the plan. The items add them.
        removals: Under `strict`, stops the removals that the plan has not listed.
        planned_calls: The calls that may be rechecked together. None under `no_refresh`.
        lost_reads: Notices if the task reads a variable that a stopped host lacks.
        watch: Finds the files that change while the task runs.
    """

    run: TaskRun
    approvals: Approvals
    options: ApplyOptions
    exemption: PlanExemption
    tracker: ReadTracker | None
    rereads: dict[int, Reread]
    removals: UnlistedRemovals | None
    planned_calls: PlannedCalls | None
    lost_reads: LostReads
    watch: TaskWatch

    def hides_values(self) -> bool:
        """Whether messages about the task must not show values, which may come from a task with `no_log`."""
        reads = self.tracker.reads() if self.tracker else ()
        task = self.run.task
        may_include_no_log = task.may_hide  # a looping block that includes tasks, which may have `no_log`
        may_turn_diff_off = task.diff not in (None, True)
        return may_include_no_log or may_turn_diff_off or any(read.is_hidden for read in reads)

    def may_differ(self) -> bool:
        """Whether the task may differ from the plan. If the playbook itself is the cause, this grants the exemption."""
        if not self.options.strict and self._is_caused_by_playbook():
            self.exemption.granted = True
        return self.exemption.granted

    def _is_caused_by_playbook(self) -> bool:
        if self.exemption.new_result:  # a lookup has given the task another result than in the plan
            return True
        return self.tracker is not None and are_caused_by_playbook(
            self.tracker.reads(volatile=False), source_of(self.run.task)
        )

    def objections(self, *, is_compared: bool = True, is_verified: bool = True) -> list[str]:
        """Return why the task must not continue, whatever it would do, or [].

        The task may have read a variable that a stopped host lacks, or a *disputed* file.

        Under `strict`, it is also an objection if a lookup has another result than in the plan. The exception is a task
        whose comparison with its planned step would reveal any effect of the new result. For that, the step must not
        be undecided (`is_compared`), and the task's outcome must be checked against the step (`is_verified`).
        """
        lines = self.lost_reads.objections(is_compared=is_compared) + self.exemption.disputes()
        is_fully_checked = is_compared and is_verified
        if self.options.strict and self.exemption.new_result and not (is_fully_checked or self.exemption.granted):
            lines += [self.exemption.new_result, CAUSED_BY_PLAYBOOK]
        return lines

    def causes(self, *, volatile: bool = False) -> list[str]:
        """Return lines that name the task's changed reads. Values such as the time count only if `volatile` is set."""
        reads = self.tracker.reads(volatile=volatile) if self.tracker else ()
        source = source_of(self.run.task)
        lines = explanation(reads, self.run.host, source, volatile=volatile, hidden=self.hides_values())
        if self.exemption.new_result:
            lines.append(self.exemption.new_result)
        if self._is_caused_by_playbook():
            lines.append(CAUSED_BY_PLAYBOOK)
        return lines
