"""Observe an apply in the controller, and track what it does on each host.

An apply is an ordinary run with `ApplyObserver` as its observer. Afterwards, `summary` prints what it has collected,
and `removals` asks it which replaced resources may be removed.

The observer also makes the checks that no worker can: it starts each host's first comparison with the plan, and checks
the conditions of `meta` tasks. It tells the workers which tasks may run unchecked (see `unplanned`). And it knows
whether anything may have changed. If so, a saved plan cannot be applied again.

The plan holds the predicted steps, and each result has the actual ones. They are matched by address. A planned
change without an actual one is reported as "not applied", and an actual change without a planned one as "not shown".
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Mapping, Sequence
from functools import cached_property
from typing import Any, cast

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.conditional import ConditionResult
from pyplay.language.templating.templar import Templar
from pyplay.language.templating.views import View, viewing
from pyplay.language.variables.versions import VERSIONS
from pyplay.ledger.model import WATCHES, Key
from pyplay.scheduler.context import Observer, RunContext, TemplarSource
from pyplay.scheduler.selection import refreshes_inventory
from pyplay.state.apply.controller.apply_totals import ApplyTotals, is_failed_trigger, is_performed_action
from pyplay.state.apply.controller.changed_variables import ChangedVariables
from pyplay.state.apply.controller.observed_summary import ObservedSummary
from pyplay.state.apply.controller.preflight import Preflight
from pyplay.state.apply.controller.replacement_progress import ReplacementProgress
from pyplay.state.apply.controller.unshown_changes import has_planned_values, unshown_changes
from pyplay.state.apply.worker.changed_reads import (
    ReadTracker,
    are_caused_by_playbook,
    changed_condition_line,
    explanation,
    source_of,
)
from pyplay.state.apply.worker.later_stops import LaterTasks
from pyplay.state.apply.worker.stopped_hosts import StoppedHosts
from pyplay.state.apply.worker.task_checks import CAUSED_BY_PLAYBOOK, ApplyOptions, compared_plan
from pyplay.state.apply.worker.unplanned import UnplannedTasks
from pyplay.state.plan.model.approvals import Approvals
from pyplay.state.plan.model.basis import planned_hosts
from pyplay.state.plan.model.reports import key_of, task_place
from pyplay.state.plan.model.steps import WHOLE_TASK, HostStatus, Plan, Step, Verdict
from pyplay.state.plan.render.contradictions import halting_result
from pyplay.state.plan.snapshot.replay_keys import ReplayOnly, UnrecordedQuestion
from pyplay.state.recording.worker.api import steps_of
from pyplay.tasks.contract.executor import StoppedTask
from pyplay.tasks.contract.messages import Round, TaskResult
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.iterator import PlayIterator


class ApplyObserver(Observer):
    """Observes the apply of `plan`.

    Attributes:
        contradicted: For each host that no longer matched the plan, the result that stopped it.
        unshown: By host, a line for each change that the plan did not show.
        answers: What `vars_prompt` got, by the play's address and the variable.
    """

    def __init__(self, plan: Plan, project: Project, options: ApplyOptions) -> None:
        self.plan = plan
        self._store = project.store
        self._is_strict = options.strict
        self._approvals = Approvals(plan)  # finds the planned steps of a task
        self._preflight = Preflight(compared_plan(plan, options), options)  # compares each host before its tasks
        self.unplanned = UnplannedTasks(plan)  # the tasks that run without being compared with the plan
        self.changed_variables = ChangedVariables(project, plan, self.unplanned, strict=options.strict)
        self._stopped = StoppedHosts(plan)
        self._later_tasks = LaterTasks(self._store, self._stopped.missing)
        self.stopped_in_always: dict[str, TaskResult] = {}  # the second contradiction of a host
        self.replacing = ReplacementProgress() if any(plan.replacements) else None
        self.answers: dict[tuple[str, str], object] = {}
        self.reached_with_triggers: set[Key] = set()  # the resources whose `replace_triggered_by` has been evaluated

        # For the summary.
        self.totals = ApplyTotals(self._approvals)
        self.failed_steps: set[tuple[str, str]] = set()  # host and address
        self._changed: defaultdict[str, set[str]] = defaultdict(set)  # by host, the addresses for `changed_tasks`
        self.contradicted: dict[str, TaskResult] = {}
        self.unshown: defaultdict[str, list[str]] = defaultdict(list)
        self.watched = ObservedSummary()
        self._removal_handlers: set[tuple[str, int]] = set()  # by host and id, the handlers that a prune has notified
        self._done: defaultdict[str, Counter[str]] = defaultdict(Counter)  # by host and address: steps that ran
        self._items_run: defaultdict[tuple[str, str], set[int]] = defaultdict(set)  # by host and address

        # For `may_have_acted`.
        self._has_acted = False
        self._unanswered: dict[tuple[str, str], Task] = {}  # by host and address, the tasks whose outcome is unknown
        self._unsent: set[tuple[str, int]] = set()  # by host and id, the tasks that Ctrl-C has kept from their host

    @property
    def may_have_acted(self) -> bool:
        """Whether any task may have changed something so far. One whose answer is missing may have."""
        return self._has_acted or bool(self._unanswered_tasks())

    def _has_changed_nothing(self, host: str, task: Task) -> bool:
        """Whether there is evidence that `task` has changed nothing on `host`, although it has not answered."""
        traits = traits_of(task.resolved_action)
        address = stable_address(task.address)
        steps = [step for step in self._approvals.host(host).steps if stable_address(step.address) == address]
        if (
            traits.is_third_party
            or traits.writes_on_controller
            or task.lifecycle
            or any(step.replacement for step in steps)
        ):
            return False  # the task can act outside its own calls to the host
        if (host, task.id) in self._unsent:
            return True
        # If a settled step is planned to change nothing, the host refuses a call that would change something. That
        # guarantee does not cover retries, or a task that runs without being compared with the plan.
        if not steps or task.until or task.retries or self.unplanned.may_deviate(task, host):
            return False
        return all(
            step.settled and step.verdict is Verdict.NONE and step.managed and not step.keywords.handler
            for step in steps
        )

    def interrupted(self, stopped: Sequence[StoppedTask]) -> None:
        """Note the tasks that had sent nothing yet, for example because their host was still being connected."""
        # `begun` counts the loop items that may have reached the host. It is None if the worker has not said.
        self._unsent.update((task.host, task.task_id) for task in stopped if task.begun == 0)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Return the messages that send `task` to the workers, annotated with what the plan could not predict.

        This also counts a task that may write as unanswered on its hosts, until their results arrive.
        """
        self.changed_variables.update()
        if not _only_reads(task):
            hosts = (host for work in rounds for host in work.hosts if not self.skips(task, host))
            self._unanswered.update({(host, task.address): task for host in hosts})
        # If `task` is the placeholder that stops the hosts which differ from the plan, nothing else is sent.
        if comparisons := self._preflight.rounds(task, rounds):
            return comparisons
        rounds = self.unplanned.rounds(task, rounds)
        rounds = self._stopped.rounds(rounds)
        if not _only_reads(task):
            rounds = self._later_tasks.rounds(iterator, task, rounds)
        return self.changed_variables.rounds(rounds)

    def skips(self, task: Task, host: str) -> bool:
        """Whether `--skip-unchanged` skips `task` on `host`."""
        return host in self.plan.hosts and self.plan.hosts[host].skips(task.address)

    def run_once_host(self, task: Task, hosts: Sequence[str]) -> str:
        """Return the first of `hosts` that is not skipped. That is the planned one, unless it has dropped out."""
        return next((host for host in hosts if not self.skips(task, host)), hosts[0])

    def filter_meta_hosts(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Return the `hosts` on which the meta task acts. On a skipped host, it acts only if it did in the plan."""
        del iterator
        plans = {host: self._approvals.host(host).skipped for host in hosts}
        return [host for host, skipped in plans.items() if skipped is None or task.address in skipped.replayed]

    def defers_task(self, iterator: PlayIterator, task: Task, host: str, error: AuthorError) -> bool:
        """Whether `host` continues although a keyword of `task` cannot be evaluated. A skipped host lacks variables."""
        del iterator, error
        return self.skips(task, host)

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Note the hosts of the play."""
        self._stopped.play_began(hosts, self.contradicted)
        self._later_tasks.play_began(play)

    def batch_made(self, batch: object) -> None:
        """Note the batch, for the files of its variables."""
        self.changed_variables.batch_made(cast("Batch", batch))

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Note a refresh of the inventory, which may show what earlier tasks have done."""
        del iterator, hosts, handlers
        if refreshes_inventory(task) and self.may_have_acted:
            self.changed_variables.refresh_began()

    def runs_always(self, host: str) -> bool:
        """Whether `host` runs its `always` tasks after a contradiction, as they may return it to a load balancer."""
        return host in self.contradicted

    def prompt(self, play: Play, entry: Mapping[str, Any], ask: Callable[[], Any]) -> Any:
        """Remember the answer, for the handlers of a prune."""
        answer = ask()
        self.answers[play.address, str(entry["name"])] = answer
        return answer

    def batch_began(self, context: RunContext, play: Play, iterator: PlayIterator, hosts: Sequence[str]) -> None:
        """Compare the hosts with the plan, if this is their first batch."""
        self._preflight.batch_began(context, play, iterator, hosts)

    def meta_failure(self, variables: TemplarSource, play: Play, task: Task, host: str) -> TaskResult | None:
        """Return a result that stops `host`, if a changed read gives the `when` of the meta task another value.

        For example, `meta: end_host` may depend on a `stat`, which now finds a file that the plan did not. If the
        playbook itself has created that file, the host continues, and none of its later tasks is checked any more.
        Under `--strict`, it stops even then.
        """
        approvals = self._approvals
        if (
            VERSIONS not in self._store.used  # every read so far has found what the plan found
            or not approvals.covers_play(host, play.address)
            or approvals.own_steps(host, task.address, WHOLE_TASK)  # a meta task has a step only if it is undecided
            or self.unplanned.may_deviate(task, host)
        ):
            return None
        tracker = ReadTracker(self._store)
        templar = tracker.watching(variables.templar(host, play, task, connected=False))
        try:
            planned = _evaluate_when(templar, task, View.PLANNED)
            now = _evaluate_when(templar, task, View.FRESH)
        except AuthorError, UnrecordedQuestion:
            return None
        if planned.holds == now.holds:
            return None
        is_caused_by_playbook = are_caused_by_playbook(tracker.reads(volatile=False), source_of(task))
        if is_caused_by_playbook and not self._is_strict:
            # The host continues, but takes another path through the play than the plan did.
            self.unplanned.stop_checking(host)
            return None
        false_condition = planned.condition if now.holds else now.condition
        lines = [changed_condition_line(false_condition, holds_now=now.holds)]
        lines += explanation(tracker.reads(), host, source_of(task), volatile=True, hidden=False)
        if is_caused_by_playbook:
            lines.append(CAUSED_BY_PLAYBOOK)
        return TaskResult(
            host=host,
            task_id=task.id,
            result=halting_result(lines),
            failed=True,
            halts=True,
            name=task.name or "",
            action=task.resolved_action,
        )

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Record the handlers that were notified by a task that the plan could not predict."""
        self.unplanned.notified(result, handlers)

    def expect_handlers(self, host: str, handlers: Sequence[Task]) -> None:
        """Let `handlers` run on `host`. The plan has shown them with the removal that notifies them, not as steps."""
        self.unplanned.allow(host, handlers)
        self._removal_handlers.update((host, handler.id) for handler in handlers)

    def note_removals(self) -> None:
        """Note that a prune is about to change a host."""
        self._has_acted = True

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Note what a result says about its host, and count its steps."""
        if not result.in_doubt:  # it is known whether the task has run
            self._unanswered.pop((result.host, task.address), None)
        self.unplanned.result_received(task, result)
        if result.includes:
            self.changed_variables.loading_began([result.host], task)
        if not self._is_strict and self._is_unplanned_failure(task, result):
            self.unplanned.block_failed(result.host, task, iterator.state(result.host))
        if not _only_reads(task):
            if _may_have_acted(task, result):
                self._has_acted = True
                self.changed_variables.task_acted(task, result)
            self._preflight.result_received(task, result)
        self._note_contradiction(result)
        if self.replacing is not None:
            self.replacing.result_received(task, result)
        for step in steps_of(result):
            # `WATCHES` holds the items of `replace_triggered_by`. The task has run, so it has dealt with them.
            if step.lifecycle.get(WATCHES) and step.verdict is not Verdict.FAILURE:
                self.reached_with_triggers.update(key_of(result.host, step, resource) for resource in step.managed)
        self._note_unshown_changes(task, result)
        self.watched.add(task, result)
        self._count_steps(task, result)

    def _note_contradiction(self, result: TaskResult) -> None:
        planned = self.plan.hosts.get(result.host)
        # A host that the plan lists as failed or unreachable is halted, too, but that is no contradiction.
        is_contradiction = result.halts and (planned is None or planned.status is HostStatus.PLANNED)
        if is_contradiction:
            first_contradiction = self.contradicted.setdefault(result.host, result)
            if first_contradiction is not result:
                self.stopped_in_always[result.host] = result
        self._stopped.result_received(result, is_contradiction=is_contradiction)

    def _is_unplanned_failure(self, task: Task, result: TaskResult) -> bool:
        """Whether `result` is a failure that ends its host's block, although the plan did not expect it to fail."""
        if not result.failed or result.ignored or result.halts or result.retried:
            return False
        failures = (step for step in self._approvals.host(result.host).steps if step.verdict is Verdict.FAILURE)
        return all(stable_address(step.address) != stable_address(task.address) for step in failures)

    def _count_steps(self, task: Task, result: TaskResult) -> None:
        """Count the changes and actions of `result` for the summary, and the steps that ran for `not_applied`."""
        has_failed_trigger = any(is_failed_trigger(task, step) for step in steps_of(result))
        for step in steps_of(result):
            self.totals.add(task, result, step)
            if self._is_change(task, result, step):
                self._changed[result.host].add(step.address)
            if step.verdict is Verdict.FAILURE:
                has_run = result.ignored
                self.failed_steps.add((result.host, stable_address(step.address)))
            else:
                has_run = not step.open_ended  # such a step only says that the task was not checked
            # A failed action of an `action_trigger` fails its task, too. That action still counts as run, and so does
            # the task if it has made its change.
            if has_failed_trigger and not has_run:
                has_run = is_failed_trigger(task, step) or any(resource.changes for resource in step.resources)
            if has_run:
                self._done[result.host][stable_address(step.address)] += 1
                if step.arguments is not None:  # `AppliedItem` omits them if the ledger already has the step
                    self._items_run[result.host, step.address].add(step.item)

    def _is_change(self, task: Task, result: TaskResult, step: Step) -> bool:
        """Whether `step` has changed a resource, or may have run an action that the last apply did not."""
        if any(resource.changes for resource in step.resources):
            return True
        # A failed task may have done part of its work, unless it is known to be `inert` or the apply halted it.
        has_failed = step.verdict is Verdict.FAILURE and not (step.ending.inert or result.halts)
        has_acted = step.verdict is Verdict.ACTION and result.changed and not result.check_mode
        if not (has_failed or has_acted):
            return False
        planned = self._approvals.own_steps(result.host, step.address, step.item)
        return not (_only_reads(task) or any(each.standing or each.harmless for each in planned))

    def _unanswered_tasks(self) -> list[tuple[str, str]]:
        """Return the host and address of each task that may have changed something, although it has not answered."""
        unanswered = self._unanswered.items()
        return [(host, address) for (host, address), task in unanswered if not self._has_changed_nothing(host, task)]

    def changed_tasks(self) -> dict[str, set[str]]:
        """Return, by host, the addresses of the tasks that have changed a resource or run a new action, or may have."""
        changed = {host: set(addresses) for host, addresses in self._changed.items()}
        for host, address in self._unanswered_tasks():
            changed.setdefault(host, set()).add(address)
        return changed

    def has_run(self, host: str, planned: Step) -> bool:
        """Whether the `planned` action or undecided step has run on `host`."""
        items = self._items_run.get((host, planned.address), ())
        return bool(items) if planned.item == WHOLE_TASK else planned.item in items

    def _note_unshown_changes(self, task: Task, result: TaskResult) -> None:
        """Add a line to `unshown` for each change in `result` that the plan did not show."""
        steps = steps_of(result)
        if result.check_mode or (result.host, task.id) in self._removal_handlers:
            return
        is_unplanned = any(step.open_ended for step in steps)
        for step in steps:
            is_action = is_performed_action(task, result, step)
            if not (step.transfer or is_action or any(each.changes for each in step.resources)):
                continue
            planned = self._approvals.own_steps(result.host, step.address, step.item)
            if is_unplanned:  # nothing has checked the values that the plan has shown
                planned = [each for each in planned if has_planned_values(each, step)]
            name = step.name
            if result.name and step.address == task.address:
                name = task.titled(result.name)
            if step.private:
                name += f", {task_place(step)}"
            # The plan's text lists an undecided step with `?`, unless the step is expected to change nothing.
            was_listed = any(each.verdict is Verdict.UNDECIDED and not each.is_expected_idle for each in planned)
            note = " (planned as `?`)" if was_listed else ""
            self.unshown[result.host] += (f"{line}  [{name}]{note}" for line in unshown_changes(step, planned))

    def needs_planned_order(self, task: Task) -> bool:
        """Whether the plan expects `task` to fail or to remove an old resource.

        The dependency graph does not account for failures or removals. The graph strategy must therefore run the tasks
        around `task` one at a time.
        """
        address = stable_address(task.address)
        is_failing = task.ignore_errors is not True and address in self._failing_addresses
        return is_failing or address in self._removing_addresses

    @cached_property
    def _removing_addresses(self) -> set[str]:
        return {
            stable_address(step.address) for _, step, replacement in self.plan.replacements if replacement.removes_first
        }

    @cached_property
    def _failing_addresses(self) -> set[str]:
        steps = (step for _, host in planned_hosts(self.plan) for step in host.steps)
        return {stable_address(step.address) for step in steps if step.verdict is Verdict.FAILURE}

    def keeps_old_resources(self, host: str, code: int) -> bool:
        """Whether `create_before_destroy` must not remove anything on `host`, after tasks that ended with `code`."""
        has_failed = self.replacing is not None and host in self.replacing.failed_hosts
        return bool(code) or has_failed or self.has_missed_changes(host)

    def has_missed_changes(self, host: str, *, of_handlers: bool = True) -> bool:
        """Whether the plan has a change for `host` that the apply has not made. Handlers count if `of_handlers`."""
        missed = (step for step in self.not_applied(host) if of_handlers or not step.keywords.handler)
        return any(step.verdict is Verdict.CHANGE for step in missed)

    def cut_off(self, host: str) -> list[Step]:
        """Return the steps among `not_applied` whose task was sent to `host`, and whose outcome is unknown."""
        unanswered = {stable_address(address) for task_host, address in self._unanswered if task_host == host}
        if not unanswered:
            return []
        return [step for step in self.not_applied(host) if stable_address(step.address) in unanswered]

    def not_applied(self, host: str) -> list[Step]:
        """Return the planned changes and actions that `host` did not reach."""
        # A task may have several planned steps. If n steps have run, they are taken to be its first n.
        done = self._done[host].copy()
        remaining: list[Step] = []
        for step in self.plan.hosts[host].steps:
            if step.verdict in (Verdict.NONE, Verdict.CHANGE, Verdict.ACTION):
                address = stable_address(step.address)
                done[address] -= 1
                if done[address] < 0 and step.counts_as_work:
                    remaining.append(step)
        return remaining


def _evaluate_when(templar: Templar, task: Task, view: View) -> ConditionResult:
    """Evaluate the `when` of `task` with the plan's values or those just read, without running any lookup again."""
    with ReplayOnly(), viewing(view):
        return templar.check(task.when)


def _only_reads(task: Task) -> bool:
    """Whether `task` changes nothing on a host. `changed_when: false` alone is no proof of that."""
    traits = traits_of(task.resolved_action)
    if traits.runs_command:
        # With `check_mode: false` as well, the author has said that the command is safe even under `--check`.
        return task.check_mode is False and task.changed_when == (False,)
    fetches = traits.reads and traits.writes_on_controller
    return traits.waits or not (traits.may_manage or fetches)


def _may_have_acted(task: Task, result: TaskResult) -> bool:
    """Whether `task` may have changed its host. A failure, or a `changed_when`, may hide a change."""
    # An `inert` step has certainly changed nothing. `in_doubt` means that the task's outcome is unknown.
    if not result.in_doubt and all(step.ending.inert for step in steps_of(result)):
        return False
    if any(step.verdict is Verdict.ACTION for step in steps_of(result)):
        return True
    if result.halts:  # the apply has stopped the task, but earlier items or calls may have run
        return any(step.replacement or any(call.changed for call in step.calls) for step in steps_of(result))
    return result.changed or result.failed or result.unreachable or (bool(task.changed_when) and not result.skipped)
