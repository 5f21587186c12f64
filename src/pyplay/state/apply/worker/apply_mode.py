"""The mode in which workers apply a plan: for each task that a worker is sent, it chooses how the task is checked.

- An ordinary task runs as an `AppliedTask`, which stops the host if it would not do what the plan showed.
- A `ComparisonRound` is no real task. It compares a whole host with what the plan saw
  (`comparison_run`).
- An `UncheckedRound` says that the host has tasks which the plan could not predict. If this task is one of them, or
  reads their variables, it runs without the checks (`unplanned`). It also says which variables the stopped hosts lack
  (`stopped_hosts`).

`begin` gets each round first, and keeps those two kinds for `task_run`.
"""

from collections.abc import Callable, Iterable, Mapping
from functools import cached_property, partial
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Task
from pyplay.language.templating.read_hook import Call
from pyplay.state.apply.observe.overlaps import Overlaps
from pyplay.state.apply.observe.task_watch import TaskWatch
from pyplay.state.apply.worker.applied_task import AppliedTask
from pyplay.state.apply.worker.comparison_run import ComparisonRun, ComparisonTerms
from pyplay.state.apply.worker.plan_exemption import PlanExemption, read_in_apply
from pyplay.state.apply.worker.rechecks import PlannedCalls
from pyplay.state.apply.worker.skipped_task import skipped_task
from pyplay.state.apply.worker.stopped_hosts import LostReads
from pyplay.state.apply.worker.task_checks import ApplyOptions, compared_plan
from pyplay.state.apply.worker.unlisted_removals import UnlistedRemovals
from pyplay.state.plan.model.approvals import Approvals
from pyplay.state.plan.model.steps import Plan
from pyplay.state.recording.worker.api import contacts_host
from pyplay.tasks.context import TaskContext
from pyplay.tasks.contract.comparison import ComparisonRound
from pyplay.tasks.contract.messages import Round
from pyplay.tasks.contract.uncertainty import UncheckedRound
from pyplay.tasks.lookahead.early_answers import EarlyAnswers
from pyplay.tasks.run_mode import RunMode, RunnableTask
from pyplay.tasks.task_run import NO_GATE, TaskGate, TaskRun
lazy from pyplay.state.recording.worker.api import LedgerView, WatchedTask


class ApplyMode(RunMode):
    """Applies `plan`. `tasks` are the tasks that are known before the run. See `observations` for `baselines`."""

    def __init__(
        self,
        plan: Plan,
        options: ApplyOptions,
        tasks: Iterable[Task],
        ledger_view: LedgerView | None,
        baselines: Mapping[str, str],
    ) -> None:
        self._baselines = baselines
        self._plan = plan
        self._options = options
        self._tasks = list(tasks)
        self.ledger_view = ledger_view
        self.early_answers = self._early_answers = EarlyAnswers()
        # The rounds that `begin` keeps for `task_run`, by host and task id.
        self._comparisons: dict[tuple[str, int], ComparisonRound] = {}
        self._unchecked_rounds: dict[tuple[str, int], UncheckedRound] = {}

    @cached_property
    def _approvals(self) -> Approvals:
        return Approvals(self._plan.in_full)

    @cached_property
    def _removals(self) -> UnlistedRemovals | None:
        return UnlistedRemovals(self._approvals) if self._options.strict else None

    @cached_property
    def _planned_calls(self) -> PlannedCalls | None:
        return None if self._options.no_refresh else PlannedCalls(self._approvals)

    @cached_property
    def _lost_by_skipped_hosts(self) -> Mapping[str, frozenset[str]]:
        """By host that `--skip-unchanged` skips, the variables that it lacks because its tasks do not run."""
        return {name: host.skipped.lost for name, host in self._plan.hosts.items() if host.skipped}

    @cached_property
    def _overlaps(self) -> Overlaps:
        return Overlaps()

    def read(self, call: Call, compute: Callable[[], Any]) -> Any:
        """Return the result of `call`, which is a lookup, filter or test."""
        self._early_answers.note_read(call)
        return read_in_apply(
            call, compute, self._baselines, strict=self._options.strict, task_log=self._options.task_log
        )

    def begin(self, work: Round) -> None:
        """Remember a round that requests a comparison, or that says how far its task may deviate from the plan."""
        if self.ledger_view is not None:
            self.ledger_view.reads.begin(work.hosts)
        if isinstance(work, ComparisonRound):
            self._comparisons[work.hosts[0], work.task_id] = work
        elif isinstance(work, UncheckedRound):
            self._unchecked_rounds.update({(host, work.task_id): work for host in work.hosts})

    @cached_property
    def _comparison_terms(self) -> ComparisonTerms:
        options = self._options
        return ComparisonTerms(
            plan=compared_plan(self._plan, options),
            approvals=self._approvals,
            tasks={task.address: task for task in self._tasks},
            planned_at=options.planned_at,
            strict=options.strict,
            no_refresh=options.no_refresh,
            is_saved=options.is_saved,
        )

    @cached_property
    def _lifecycle_addresses(self) -> set[str]:
        steps = (step for host in self._plan.hosts.values() for step in host.steps)
        return {stable_address(step.address) for step in steps if step.replacement or step.lifecycle}

    def _has_planned_lifecycle(self, task: Task) -> bool:
        """Whether the plan has a replacement or lifecycle rules for `task`, on any host."""
        return bool(self._lifecycle_addresses) and stable_address(task.address) in self._lifecycle_addresses

    def task_run(self, context: TaskContext, task: Task, host: str, gate: TaskGate = NO_GATE) -> RunnableTask:
        """Return a run of `task` on `host` that is checked against the plan."""
        if (comparison := self._comparisons.pop((host, task.id), None)) is not None:
            return ComparisonRun(TaskRun(context, task, host), comparison, self._comparison_terms)
        if host in self._plan.hosts and self._plan.hosts[host].skips(task.address):
            return skipped_task(context, task, host, self._approvals)
        # `holding` is set in a rollback. It makes idle hosts skip their work.
        if self.ledger_view and self.ledger_view.holding:
            task = self.ledger_view.holding.task_for(context, task, host, contacts_host=contacts_host(task))
        exemption = self._exemption_of(task, host)
        # `attempt` is set in a block with retries. A task that an earlier attempt has run is exempt from the checks.
        # Any other task runs for the first time, so it does not count as repeated.
        if task.attempt is not None and not exemption.granted:
            task = replace(task, attempt=replace(task.attempt, is_repeated=False))
        run, checked = TaskRun(context, task, host, gate), partial(self._checked, exemption=exemption)
        return WatchedTask(run, checked) if self.ledger_view and self.ledger_view.notes_variable_reads else checked(run)

    def _exemption_of(self, task: Task, host: str) -> PlanExemption:
        """Return the object that decides whether `task` runs unchecked. Under `strict`, no variable exempts it."""
        if (work := self._unchecked_rounds.get((host, task.id))) is None:
            return PlanExemption()
        return PlanExemption(() if self._options.strict else work.variables, unplanned=work.unplanned)

    def _checked(self, run: TaskRun, exemption: PlanExemption, *, is_trigger: bool = False) -> AppliedTask:
        """Return `run` with the plan's checks around it.

        `is_trigger` means that `run` is the `action_trigger` of another task. It then reports nothing to the ledger,
        and its changed files are not reported.
        """
        has_lifecycle = run.task.lifecycle or self._has_planned_lifecycle(run.task)
        action_run = partial(self._action_run, exemption) if has_lifecycle else None
        work = self._unchecked_rounds.get((run.host, run.task.id))
        lost = work.lost if work else None  # by stopped host, the variables that it will not set
        departed = work.departed if work else ()  # the stopped hosts of the play
        return AppliedTask(
            run,
            None if is_trigger else self.ledger_view,
            self._approvals,
            self._options,
            exemption=exemption,
            action_run=action_run,
            removals=self._removals,
            planned_calls=self._planned_calls,
            lost_reads=LostReads(run.host, lost or {}, departed, self._lost_by_skipped_hosts),
            watch=TaskWatch(self._overlaps, reports_files=not is_trigger),
            upcoming=work and work.upcoming,  # the later tasks to check first, if a read differs from the plan
        )

    def _action_run(self, exemption: PlanExemption, context: TaskContext, action: Task, host: str) -> RunnableTask:
        """Return the run of a task's `action_trigger`. It runs unchecked if the task does."""
        return self._checked(
            TaskRun(context, action, host), PlanExemption(unplanned=exemption.granted), is_trigger=True
        )
