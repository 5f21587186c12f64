"""The controller's side of planning: collect the steps that the workers return, and tell them which tasks may not run.

A worker sees one task at a time. It cannot know that the task is in a `rescue` section, or is a handler whose
notification depends on a command's result. The planner observes the scheduler, tracks that for each host (see
`uncertainties`), and sends it along with the task.

It also makes the steps of what the controller evaluates itself, such as a `meta` task with an unknown condition.

`HostState.guarded` is true inside a block that has a `rescue`. If a task there may fail, the host goes through the
`rescue` after the block's other tasks, so that the plan shows both. The steps of the `rescue` are contingent.
"""

from collections import defaultdict
from collections.abc import Collection, Mapping, Sequence
from pathlib import PurePath
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.inventory.patterns import select_names
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.language.playbook.model import Play, Task, TaskKind
from pyplay.language.templating.unknowns.value import find_causing_unknown, unknown_in
from pyplay.resume.journal import names_set_by
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import Observer
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.play_run import PlayRun
from pyplay.scheduler.render import Renderer
from pyplay.scheduler.selection import flushes_handlers, refreshes_inventory
from pyplay.scheduler.state import give_up
from pyplay.state.plan.model.forecast import REGROUPS, Effect, first_cause
from pyplay.state.plan.model.steps import CONTROLLER, WHOLE_TASK, Expectation, HostStatus, Outlook, Step, Verdict
from pyplay.state.predict.controller.planned_rollouts import PlannedRollouts
from pyplay.state.predict.controller.uncertainties import Uncertainties
from pyplay.state.predict.worker.controller_files import ControllerFiles
from pyplay.state.predict.worker.withholding import Withholding
from pyplay.state.recording.worker.api import steps_of
from pyplay.tasks.contract.messages import Round, TaskResult
from pyplay.tasks.contract.uncertainty import EXPECTS_CHANGE, MAY_NOT_CHANGE, PlanRound, Uncertainty
lazy from pyplay.state.predict.controller.plan_builder import PlanBuilder
lazy from pyplay.state.predict.controller.standing_steps import StandingSteps
lazy from pyplay.state.predict.worker.forecast_log import ForecastLog
lazy from pyplay.state.removal.api import Trace


class Planner(Observer):
    """Observes the planning run, and adds its steps to `builder`, and what it evaluates to `trace`.

    With a ledger, `standing_steps` marks the steps that are just as in the last apply.
    """

    def __init__(
        self, builder: PlanBuilder, forecasts: ForecastLog, trace: Trace | None, standing: StandingSteps | None
    ) -> None:
        self._builder = builder
        self._forecasts = forecasts
        self._trace = trace
        self._standing = standing
        self.rollouts = PlannedRollouts()

        # What the tasks so far mean for later ones.
        self._uncertainties = Uncertainties()  # of the current play
        self._titles: defaultdict[str, dict[str, str]] = defaultdict(dict)  # by host: rendered names of tasks
        self._unknown_inventory = ""  # what is unknown, once an undecided task may have changed the inventory
        self._first_work = ""  # the first task that may change something, or that takes time
        self._local_action = ""  # the first task that may create any file on the controller

        # How far the run has got, for `unreached_hosts`.
        self._batch: Batch | None = None  # the latest one
        self._waiting = set[str]()  # the hosts of the latest play whose batch has not begun
        self._ended_plays = 0

        # By host, the variables that tasks in retried blocks have set, as (task address, variable).
        self._set_in_attempts: defaultdict[str, set[tuple[str, str]]] = defaultdict(set)

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Record the hosts of a play. If the inventory is unknown by now, the play may match more hosts."""
        self._uncertainties = Uncertainties()
        self._waiting = set(hosts)
        self._builder.add_play(play.address, hosts)
        if self._unknown_inventory:
            self._builder.add_undecided_play(play.address, self._unknown_inventory)

    def batch_made(self, batch: object) -> None:
        """Record that the plan has reached the hosts of `batch`."""
        self._batch = cast("Batch", batch)
        self._waiting.difference_update(self._batch.hosts)
        self.rollouts.add_batch(self._batch)
        if self._trace is not None:
            self._trace.add_batch(self._batch)

    def unreached_hosts(self, plays: Sequence[Play]) -> set[str]:
        """Return the hosts that had a batch or one of `plays` ahead of them when a failure ended the run."""
        if self._batch is None:
            return set()
        context = self._batch.context
        hosts = set[str]() if self._batch.ended else set(self._waiting)
        for play in plays[self._ended_plays :]:
            try:
                hosts.update(PlayRun(context, play).hosts(Renderer(context.variables, play), warn_of_unknown=False))
            except AuthorError:  # the pattern cannot be evaluated yet, so it may match any host
                hosts.update(select_names(context.inventory, "all", limit=context.options.limit))
        return hosts

    def defers_play(self, play: Play, error: AuthorError) -> bool:
        """Leave a play undecided if it needs a value that is not known until the plan is applied."""
        unknown = find_causing_unknown(error)
        if unknown is not None:
            self._waiting.clear()
            self._builder.add_undecided_play(play.address, unknown.reason, for_all=True)
        return unknown is not None

    def defers_task(self, iterator: PlayIterator, task: Task, host: str, error: AuthorError) -> bool:
        """Whether the apply may not hit `error`. If so, `task` gets an undecided step instead of failing.

        That is so if a keyword needs an unknown value, if an earlier task may provide a missing file or role, or if the
        run may not reach the task.
        """
        unknown = find_causing_unknown(error)
        if unknown is not None:
            uncertainty = Uncertainty(unknown.reason, unknown.decided_by)
        elif provider := self._possible_provider(task, error.diagnostics[0].code):
            uncertainty = Uncertainty(f"the effect of '{provider}'; currently: {error}")
        else:
            uncertainty = self._uncertainties.at(host, iterator.state(host))
        if uncertainty is not None:
            self._defer(iterator, task, host, uncertainty)
        return uncertainty is not None

    def _possible_provider(self, task: Task, code: str) -> str:
        """Return an earlier task that may provide what `task` lacks, according to the `code` of its error, or ""."""
        if code == "missing-file":
            return self._local_action
        if code != "missing-role":
            return ""
        self._forecasts.refresh()
        # An earlier task may install the role if it changes a path that is named `roles`, or named like the role.
        names = {"roles", str(task.args.get("name"))}
        listed = ControllerFiles(self._forecasts).listed_paths.items()
        return self._local_action or first_cause(writer for path, writer in listed if PurePath(path).name in names)

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Leave the inventory unknown if it is refreshed after a task that may change it. Note an early end, too."""
        del iterator, handlers
        self._publish_work()
        if task.when and self._batch is not None and str(task.args.get("_raw_params")).startswith("end_"):
            self._forecasts.refresh()
            play = self._batch.play
            for host in hosts:
                templar = self._batch.context.variables.templar(host, play, task, connected=False)
                Withholding(task, host, self._forecasts).note_ending(play, templar)
        if self._first_work and refreshes_inventory(task):
            self._unknown_inventory = f"the inventory that is refreshed after '{self._first_work}'"
            self._forecasts.add(CONTROLLER, Effect(task=self._first_work, marks=(REGROUPS,)))

    def _publish_work(self) -> None:
        """Tell the workers which task is the first that may change something.

        This is done just before the next task, so that all hosts of that first task are planned alike.
        """
        if self._first_work:
            self._forecasts.add_work(self._first_work)

    def filter_meta_hosts(self, iterator: PlayIterator, task: Task, hosts: Sequence[str]) -> Sequence[str]:
        """Return the `hosts` that are certain to reach a meta task. On the other hosts, the task is left undecided."""
        if self._trace is not None and flushes_handlers(task):
            self._trace.add_flush(hosts, task)
        uncertainties = {host: self._uncertainties.at(host, iterator.state(host)) for host in hosts}
        for host, uncertainty in uncertainties.items():
            if uncertainty is not None:
                self._defer(iterator, task, host, uncertainty)
            elif self._trace is not None and str(task.args.get("_raw_params")).startswith("end_"):
                self._trace.add_ending(host, task)
        return [host for host, uncertainty in uncertainties.items() if uncertainty is None]

    def _defer(self, iterator: PlayIterator, task: Task, host: str, uncertainty: Uncertainty) -> None:
        """Add an undecided step for `task`. If the task could end the play, mark the rest of the play as uncertain."""
        meta = str(task.args.get("_raw_params")).strip() if task.kind is TaskKind.META else ""
        if meta == "flush_handlers":  # the flush may happen, so the plan goes through the handlers here
            iterator.flush((host,))
        elif not uncertainty.contingent and (not meta or meta.startswith("end_")):
            # The task is `end_host` or the like, or is no `meta` task at all. Later tasks may then not be reached.
            ends_all_hosts = meta in ("end_play", "end_batch")
            self._uncertainties.add_rest(None if ends_all_hosts else host, uncertainty)
        verdict = Verdict.CONTINGENT if uncertainty.contingent else Verdict.UNDECIDED
        step = _controller_step(task, verdict, uncertainty.reason, harmless=bool(meta))
        if uncertainty.expected is False:  # the task is not reached if the host stays as it is now
            step = replace(step, outlook=Outlook(expected=Expectation.SKIPPED))
        self._builder.add(host, step)

    def rounds(self, iterator: PlayIterator, task: Task, rounds: Sequence[Round]) -> Sequence[Round]:
        """Regroup the hosts into `PlanRound`s.

        Hosts share a round if their uncertainty is the same, and a failure would be rescued on all of them or on none.
        """
        self._publish_work()
        groups: defaultdict[tuple[Uncertainty | None, bool, frozenset[str] | None], list[str]] = defaultdict(list)
        for work in rounds:
            for host in work.hosts:
                state = iterator.state(host)
                uncertainty = self._uncertainties.at(host, state)
                set_in_attempt = self._set_in_attempt(host, task) if state.is_retried else None
                # In a retried block, what counts is whether a `rescue` follows once the block has given up.
                has_rescue = give_up(state).guarded if task.attempt else state.guarded
                groups[uncertainty, has_rescue, set_in_attempt].append(host)
        return [PlanRound(task.id, tuple(hosts), rounds[0].position, *shared) for shared, hosts in groups.items()]

    def _set_in_attempt(self, host: str, task: Task) -> frozenset[str]:
        """Return the variables that the retried block around `task` has set on `host` so far."""
        start = Address(task.attempt.address if task.attempt else "").prefix
        return frozenset(name for address, name in self._set_in_attempts[host] if address.startswith(start))

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Add a result's steps to the plan. If a step is uncertain, mark the dependent tasks as uncertain, too."""
        host = result.host
        state = iterator.state(host)
        self._uncertainties.clear_handler(host, state)
        if self._trace is not None:
            self._trace.add_result(task, result)
            self._forecasts.outside_calls.results.update(
                result.attachments.outside_results if result.attachments else ()
            )
        self._note_title(task, result)
        self._add_to_plan(task, result)
        if task.attempt is not None:  # the task is in a retried block
            self._set_in_attempts[host].update((task.address, name) for name in names_set_by(result))
        # The task has failed in a block with retries, which would now begin again. A failure in a plan has a cause that
        # no later attempt would fix, such as an undefined name, so the block gives up at once.
        if result.retried:
            iterator.give_up((host,))
        # The task may fail in the apply, so the plan must show its `rescue` section, too. `MAY_NOT_CHANGE` is a key of
        # every result that is partly unknown.
        may_fail = MAY_NOT_CHANGE in result.result or any(map(_may_fail, steps_of(result)))
        if state.guarded and may_fail:
            iterator.commit(host, self._uncertainties.with_rescues(state))
        uncertainty = _uncertainty_of(result)
        if uncertainty is not None and result.includes:
            self._uncertainties.add_include(host, state, replace(uncertainty, expected=_expects_include(result)))
        if uncertainty is not None and traits_of(task.resolved_action).changes_inventory:
            self._unknown_inventory = f"the hosts and groups that '{task.label}' adds"

    def _note_title(self, task: Task, result: TaskResult) -> None:
        """Remember the task's rendered name: "Install nginx" for "Install {{ package }}"."""
        host = result.host
        if result.name and task.name and result.name != task.name:
            # `str.__str__` turns a subclass of `str` into plain text.
            self._titles[host][str.__str__(task.label)] = str.__str__(task.titled(result.name))
        elif host in self._titles:  # the same name may have been rendered earlier, in another include
            self._titles[host].pop(task.label, None)

    def _add_to_plan(self, task: Task, result: TaskResult) -> None:
        """Add the steps of `result`, and the variables that it sets to unknown values. A failure always gets a step."""
        host = result.host
        steps = self._standing.steps_of(task, result) if self._standing else steps_of(result)
        if task.repeat is not None and result.private:  # only the scheduler knows that it has read a hidden value
            steps = [replace(step, private=True) for step in steps]
        self.rollouts.add_steps(task, host, steps)
        self._builder.add_variables(result)
        if not self._first_work and (_pauses(task, result) or any(step.may_outdate_reads for step in steps)):
            self._first_work = str.__str__(task.label)
        for step in steps:
            titled = _with_titles(step, self._titles[host]) if host in self._titles else step
            self._builder.add(host, titled, is_used=bool(task.register))
            may_create_files = step.verdict is Verdict.ACTION or step.may_write
            if may_create_files and (step.scope or host) == CONTROLLER:
                self._local_action = self._local_action or step.name
        new_variables = result.store.get("set_facts", {}).get(host, {})
        for name, value in new_variables.items():
            if unknown_in(value) is not None:
                self._builder.add_unknown_variable(task.address, name)
        if result.failed and not steps_of(result):
            reason = "" if result.private else str(result.result.get("msg"))
            self._builder.add(host, _controller_step(task, Verdict.FAILURE, reason))

    def notified(self, result: TaskResult, handlers: Sequence[Task]) -> None:
        """Record whether `handlers` are certain to run. They are not if the task may turn out to change nothing."""
        uncertainty = None
        if result.result.get(MAY_NOT_CHANGE):
            reason = f"whether '{result.name or result.action}' changes something"
            uncertainty = _uncertainty_of(result) or Uncertainty(reason)
            uncertainty = replace(uncertainty, expected=result.result.get(EXPECTS_CHANGE))
        self._uncertainties.notify(result.host, handlers, uncertainty)
        if self._standing is not None:
            self._standing.notified(result, handlers)

    def play_ended(self, failed: Collection[str], unreachable: Collection[str]) -> None:
        """Record the hosts that have failed or are unreachable."""
        self._ended_plays += 1
        self._builder.set_statuses(
            dict.fromkeys(failed, HostStatus.FAILED) | dict.fromkeys(unreachable, HostStatus.UNREACHABLE)
        )


def _with_titles(step: Step, titles: Mapping[str, str]) -> Step:
    """Return `step` with the rendered names of its own task, and of the tasks that its reason quotes."""
    reason = step.reason
    if "{" in reason:
        for name, title in titles.items():
            reason = reason.replace(f"'{name}'", f"'{title}'")
    outlook = replace(step.outlook, follows=titles.get(step.outlook.follows, step.outlook.follows))
    return replace(step, title=titles.get(step.name, ""), reason=reason, outlook=outlook)


def _expects_include(result: TaskResult) -> bool | None:
    """Whether an undecided include is expected to run. Its loop items share one answer, so None if they differ."""
    expectations = [step.outlook.expected for step in steps_of(result)]
    if all(each is Expectation.RUNS for each in expectations):
        return True
    # An item that is certain to run has no step.
    all_are_skipped = expectations == [Expectation.SKIPPED] * len(result.includes)
    return False if all_are_skipped else None


def _pauses(task: Task, result: TaskResult) -> bool:
    return traits_of(task.resolved_action).name == "pause" and not result.skipped


def _may_fail(step: Step) -> bool:
    return not step.settled or step.verdict in (Verdict.CHANGE, Verdict.ACTION)


def _uncertainty_of(result: TaskResult) -> Uncertainty | None:
    """Return why the first undecided or contingent step of `result` may not run, or None if there is no such step."""
    for step in steps_of(result):
        if step.is_uncertain:
            contingent = step.verdict is Verdict.CONTINGENT
            return Uncertainty(step.reason, step.undecided.decided_by, contingent, step.undecided.condition)
    return None


def _controller_step(task: Task, verdict: Verdict, reason: str, *, harmless: bool = False) -> Step:
    """Return a step for a task that was handled in the controller, and that therefore has no step from a worker."""
    return Step(
        address=task.address,
        item=WHOLE_TASK,
        name=str.__str__(task.label),
        place=task.origin.shown,
        action=str.__str__(task.resolved_action),
        verdict=verdict,
        settled=verdict is Verdict.FAILURE,
        reason=reason,
        harmless=harmless,
        open_ended=verdict is not Verdict.FAILURE and task.kind in (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE),
    )
