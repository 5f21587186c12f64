"""Plan one task or loop item: decide whether it can be probed, and make its `Step` of the plan.

A `copy` is probed, and `probed_step` makes the step from the answer. With `when: result.rc == 0` after a command, it
depends on an `Unknown`, and is left undecided instead (`undecided_step`). `Unknown.refuse()` does that from anywhere:
it raises an error, which `_decide` catches. In both cases `_complete_step` then adds the expectation and the signature.

The item takes the path of an ordinary run, which three methods intercept, from the outside in: `_decide` wraps the
whole item with its `when`, `_attempt_once` replaces the `until` loop, and `_act` replaces the action.

They return a plain result for the scheduler, in which "may change" counts as changed, so that handlers are planned. If
the real result is not fully known, the key `PREDICTED_RESULT_KEY` holds the `Unknown` that later tasks see instead.
"""

from collections.abc import Awaitable, Iterable
from contextlib import suppress
from functools import partial
from typing import Any, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError, BecomeError, HostUnreachable, RunnerError, TemplateError
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.unknowns.value import Unknown, find_causing_unknown, unknown_in
from pyplay.state.calls.examine import find_unchanged
from pyplay.state.lifecycle.triggers import TaskRunFactory
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.conditions import truth_of
from pyplay.state.plan.model.forecast import ABSENT, OPEN_ENDED, UNSEEN
from pyplay.state.plan.model.read_only_tasks import leaves_nothing
from pyplay.state.plan.model.steps import CONTROLLER, Step, Verdict, only_changes_caches, only_refreshes
from pyplay.state.plan.model.values import to_stored
from pyplay.state.plan.snapshot.replay_keys import ReplayKey
from pyplay.state.predict.worker.expectation import ItemExpectation, Reach
from pyplay.state.predict.worker.extra_calls import with_probes, with_readable_files, with_revoked_access
from pyplay.state.predict.worker.item_draft import ItemDraft
from pyplay.state.predict.worker.planned_conditions import PlannedConditions
from pyplay.state.predict.worker.planned_lifecycle import PlannedLifecycle
from pyplay.state.predict.worker.predicted_results import PREDICTED_RESULT_KEY
from pyplay.state.predict.worker.present_values import with_present_values
from pyplay.state.predict.worker.probed_step import conclude_probe
from pyplay.state.predict.worker.probes import Classification, classify
from pyplay.state.predict.worker.shown_arguments import with_shown_arguments
from pyplay.state.predict.worker.signatures import signature_of
from pyplay.state.predict.worker.undecided_step import leave_undecided, undecided_step
from pyplay.state.predict.worker.variable_files import VariableFiles
from pyplay.state.recording.worker.api import Signature, contacts_host, replay_key_name
from pyplay.tasks.actions.base import ActionCall, ActionFailed
from pyplay.tasks.actions.registry import action_of
from pyplay.tasks.contract import outcome
from pyplay.tasks.contract.messages import IncludeCall
from pyplay.tasks.contract.uncertainty import Uncertainty
from pyplay.tasks.contract.values import author_failure
from pyplay.tasks.includes import INCLUDES, note_included_file
from pyplay.tasks.item_outcome import ItemOutcome
from pyplay.tasks.keywords import lenient_flag
from pyplay.tasks.parts import ItemParts, RunAction, RunAttempts, RunItem
from pyplay.tasks.predictions import LACKS
from pyplay.tasks.projections import TASK
from pyplay.tasks.remote import TaskRemote
lazy from pyplay.state.predict.worker.item_probe import ItemProbe
lazy from pyplay.state.predict.worker.planned_variables import PlannedVariables


class PlannedItem:
    """One item during planning.

    Args:
        uncertainty: Why the real run may not reach the item, or None if it is certain to.
        reach: Whether the run is certain or expected to reach it.
        variables: Knows which of the task's variables are unknown or guessed.
        has_rescue: Whether a `rescue` section would handle its failure.
        action_run: Runs the actions of lifecycle rules. None if the item needs no lifecycle handling.

    Once the item is planned, `signature` has a digest of all that decides what it does, if the plan needs one.
    """

    def __init__(
        self,
        probe: ItemProbe,
        uncertainty: Uncertainty | None,
        reach: Reach,
        variables: PlannedVariables,
        *,
        has_rescue: bool,
        action_run: TaskRunFactory | None,
    ) -> None:
        self._probe = probe
        self._recorder = probe.recorder
        self._item = probe.recorder.item
        self._draft = ItemDraft(probe, has_rescue=has_rescue)
        self._conditions = PlannedConditions(uncertainty)  # an unknown `when` sets its `uncertainty`, too
        self._reach = reach
        self._variables = variables
        self.signature: Signature | None = None
        self._remote: TaskRemote | None = None  # the connection that the item's probe has used
        self._lifecycle: PlannedLifecycle | None = None
        if action_run is not None:
            self._lifecycle = PlannedLifecycle(probe, self._conditions, action_run, lambda: self._draft.step)

    def run(self) -> Awaitable[ItemOutcome]:
        """Plan the item, and return its outcome with its step attached."""
        ledger_view = self._recorder.ledger_view
        trusts_ledger = ledger_view and ledger_view.replaces_probes
        parts = ItemParts(
            conditions=self._conditions,
            around_item=(self._decide,),
            around_attempts=(self._attempt_once,),
            action_options=self._probe.action_options,
            around_action=(self._act,),
            around_call=(self._probe.call,),
            find_unchanged=None if trusts_ledger else find_unchanged,
        )
        if self._lifecycle:
            parts = self._lifecycle.around(parts)
        return self._recorder.run(self._recorder.following_ids(parts), self._steps)

    def _steps(self) -> tuple[Step, ...]:
        """Return the item's step, if it has one. A failed or unreachable item always has one, which is a failure."""
        result = self._item.outcome.result
        planned = self._draft.step
        if result.get("failed") or result.get("unreachable"):
            answer = to_stored(result) if planned is None else planned.answer
            settled = planned is None or planned.settled  # if only a condition fails, the apply still makes the call
            reason = str(to_stored(result.get("msg")))
            return (self._draft.new_step(Verdict.FAILURE, settled=settled, reason=reason, answer=answer),)
        return () if planned is None else (planned,)

    # -- whether it runs -----------------------------------------------------------------------------------------

    async def _decide(self, proceed: RunItem) -> Result:
        """Return the item's result. An error that the real run may not hit leaves the item undecided."""
        try:
            if self._draft.is_unknown_loop and self._conditions.uncertainty is not None:
                await self._item.evaluate_no_log(self._item.templar())
                result = self._leave_undecided(self._conditions.uncertainty)
            else:
                result = await proceed()
                if self._item.task.kind in INCLUDES and not self._conditions.skips:
                    self._check_include()
                self._mark_variables_if_guessed(result)
        except AuthorError as error:
            uncertainty = self._conditions.uncertainty or self._variables.uncertainty_about(error)
            if uncertainty is None:
                return author_failure(error)
            result = self._leave_undecided(uncertainty)
        await self._complete_step(result)
        return result

    async def _complete_step(self, result: Result) -> None:
        """Add what needs the finished step: its probes, expectation, effects, shown arguments and signature."""
        draft = self._draft
        step = draft.step
        if step and step.verdict is Verdict.UNDECIDED and not step.harmless and self._conditions.uncertainty:
            # Record the present state of its files, so that the apply notices if they are edited after the plan.
            draft.step = await with_probes(step, self._probe)
        await self._add_expectation(result.get(PREDICTED_RESULT_KEY))
        step = draft.step
        if step is not None and _is_listed_work(step):
            self._add_listed_work(step)
        is_command = step is not None and not step.is_idle and traits_of(step.action).runs_command
        if is_command and self._probe.machine() == CONTROLLER:  # it may rewrite a file of variables that it names
            task = self._item.task
            VariableFiles(self._probe.forecasts).add_command(task.label, self._item.arguments or task.args)
        if draft.step is not None:
            draft.step = await with_revoked_access(draft.step, self._probe)
            draft.step = with_shown_arguments(draft.step, self._item)
            draft.step = await with_readable_files(draft.step, self._probe)
        if self._recorder.ledger_view and self._recorder.ledger_view.signs_steps:
            self.signature = await signature_of(self._recorder, draft.step, self._remote)

    def _add_listed_work(self, step: Step) -> None:
        """Tell later tasks which files `step` may write, and note whether it can be undone."""
        draft = self._draft
        args = self._item.arguments or {}
        draft.effects.add_listed(step, args or draft.known_destinations())
        draft.effects.add_unlisted_files(step, args)
        self._probe.temporary_paths.add_work(self._item.task, args)
        draft.step = replace(step, irreversible=self._is_irreversible(step, args))

    def _mark_variables_if_guessed(self, result: Result) -> None:
        """Mark the variables that the item sets as guessed, if a task that was not run may falsify `result`.

        For example, a plan does not run a command with `changed_when: false`, and assumes that it writes nothing. The
        result of a later `stat` is then a guess, and so is any result that is computed from it. If a guessed result is
        a failure, this raises UnknownUseError, since a planned failure would keep the apply from running the task.
        """
        step = self._draft.step
        cause = self._variables.guessed_after  # the task that was not run, if the item has read a guessed variable
        # `guessed`: the item has itself read the host after a task that the plan did not run (marked `UNSEEN`).
        if step and step.guessed and self._draft.answer is not None:
            cause = cause or self._probe.forecast.task_with_mark(UNSEEN)
        if not cause or result.get("skipped"):
            return
        is_read = step is not None and step.verdict is Verdict.READ
        # A read with `ignore_errors` only asks a question, and its failure is one of the answers.
        is_test = is_read and lenient_flag(self._item.templar(), self._item.task.ignore_errors, "ignore_errors")
        if result.get("failed") and not is_test:
            Unknown(f"the effect of '{cause}'; currently: {result.get('msg')}").refuse()
        self._draft.mark_guessed(cause)

    def _is_irreversible(self, step: Step, args: ModuleOptions) -> bool:
        """Whether the work of `step` cannot be undone. A handler does not count, since an undo runs it again."""
        task = self._item.task
        context = self._item.context
        action = traits_of(task.resolved_action)
        is_about_caches = only_refreshes(step.resources) or only_changes_caches(step.calls)
        if step.keywords.handler or is_about_caches or leaves_nothing(task, args, context.settings):
            return False
        if action.is_third_party and contacts_host(task):
            return not self._can_undo_third_party(step, args)
        return step.verdict is Verdict.ACTION or action.runs_command or traits.restarts(args)

    def _can_undo_third_party(self, step: Step, args: ModuleOptions) -> bool:
        """Whether the module declares that it can undo `step`. Without a declaration, whether `step` manages a path."""
        context = self._item.context
        with suppress(AuthorError):
            remote = cast("TaskRemote", context.remote(self._recorder.probe_request()))
            if declaration := remote.declaration(self._item.task.resolved_action):
                resources = step.outlook.preview or step.managed
                changes = [each for each in resources if each.changes and not each.implied]
                return declaration.can_undo(args, changes, context.settings.watched_directories)
        return any(each.id.kind == "path" for each in step.managed)

    async def _add_expectation(self, predicted: Unknown | None) -> None:
        """Add what the item does if the host stays as it is now. This decides only what the plan's reader is shown.

        A `stat` after a command has an unknown `predicted` result, since the command may create the file. So a task
        with `when: found.stat.exists` is undecided. But an unknown can carry, as `.present`, the value that it has now.
        A second evaluation with those values tells that the task is expected to be skipped. It is kept apart from the
        first, because the apply must not rely on such a guess.
        """
        step = self._draft.step
        if step is None or (step.settled and predicted is None):  # there is nothing to guess
            return
        expected = ItemExpectation(step, self._probe, self._draft.answer, self._reach, self._draft.shape)
        if step.verdict not in (Verdict.CONTINGENT, Verdict.FAILURE):  # CONTINGENT: it runs only after a failure
            with self._same_random_values():
                self._draft.step = await expected.completed_step(self._draft.cause)
                if predicted is not None and (self._item.task.register or self._item.task.notify):
                    predicted.present = expected.result(predicted)
        for name, unknown in self._draft.unknown_variables.items():
            unknown.present = expected.present_value(name, unknown.present)

    def _same_random_values(self) -> ReplayKey:
        """Return a context in which templates get the same random values and times as in their first run."""
        item = self._item
        return ReplayKey(replay_key_name(item.task, item.host, self._recorder.position), item.base.environment.state)

    def _check_include(self) -> None:
        """Leave an include undecided if what it loads is unknown, or if it may not run."""
        call = self._item.outcome.include
        if call is not None and (unknown := self._unknown_of_include(call)) is not None:
            self._item.outcome.include = None
            unknown.refuse()
        if self._conditions.uncertainty is not None:  # the scheduler then marks the included tasks as undecided
            self._draft.step = undecided_step(self._draft, self._lifecycle, self._conditions.uncertainty, harmless=True)

    def _unknown_of_include(self, call: IncludeCall) -> Unknown | None:
        if (unknown := unknown_in((call.args, call.apply))) is not None:
            return unknown
        with self._probe.watching_sources():
            note_included_file(call.args, self._item.templar())
        return self._probe.unknown_source()

    def _leave_undecided(self, uncertainty: Uncertainty, variables: Iterable[str] | None = None) -> Result:
        return leave_undecided(self._draft, self._lifecycle, uncertainty, variables, is_reached=self._reach.is_certain)

    async def _attempt_once(self, _proceed: RunAttempts, attempts: int) -> Result:
        """Probe the item if it is certain to run, and otherwise leave it undecided."""
        # `ABSENT`: the host cannot be reached now, but the task `creator` may create it or its login user.
        if contacts_host(self._item.task) and (creator := self._probe.forecast.task_with_mark(ABSENT)):
            absent = Uncertainty(f"a host that is unreachable until '{creator}' has run")
            self._conditions.uncertainty = self._conditions.uncertainty or absent
        if self._conditions.uncertainty is None:
            return self._defer_if_retried(await self._probe_once(may_retry=attempts > 1))
        if traits_of(self._item.task.resolved_action).is_include_vars:
            # Read the file anyway, so that only the variables in it become unknown.
            result = await self._read_variables_file()
            self._draft.answer = result
            return self._leave_undecided(self._conditions.uncertainty, result.get("ansible_facts") or ())
        return self._leave_undecided(self._conditions.uncertainty)

    def _defer_if_retried(self, result: Result) -> Result:
        """Return `result`, unless it is a failure in a retried block. Then raise UnknownUseError: a retry may work."""
        task = self._item.task
        if not self._variables.is_in_retried_block or not result.get("failed") or result.get("unreachable"):
            return result
        if not lenient_flag(self._item.templar(), task.ignore_errors, "ignore_errors"):
            reason = f"whether a block succeeds when it is retried; its task '{task.label}' fails in the plan"
            self._variables.note_retry(reason)
            Unknown(reason).refuse()
        return result

    async def _read_variables_file(self) -> Result:
        """Return the result of an `include_vars` that may not run, without letting the item see its variables."""
        overlay = dict(self._item.loop_state.overlay)
        result, _ = await self._item.call_catching_errors()
        self._item.loop_state.overlay.clear()
        self._item.loop_state.overlay.update(overlay)
        return result

    # -- the probe -----------------------------------------------------------------------------------------------

    async def _probe_once(self, *, may_retry: bool) -> Result:
        """Make one attempt, and apply `changed_when`, `failed_when` and `until` to its result."""
        task = self._item.task
        if traits_of(task.resolved_action).is_command_or_shell and traits.never_changed(task):
            # The plan may really run `cat /etc/hostname`. The probe needs the command line early to decide on that.
            self._draft.try_rendering_arguments()
        result, is_aborted = await self._item.attempt()  # this calls `_act`
        if is_aborted:  # as by a timeout; a real run would not evaluate the conditions either
            return result
        is_fully_known = PREDICTED_RESULT_KEY not in result
        if is_fully_known:
            if may_retry:
                result["attempts"] = 1
            is_done = await self._item.evaluate_conditions(result)
            if is_done or not may_retry:
                return result
            result = self._still_waiting()  # the real run would try again, so its last result is unknown
        return await self._item.context.evaluator.run(self._evaluate_predicted, result)

    async def _act(self, _proceed: RunAction, call: ActionCall) -> Result:
        """Probe the action instead of running it, make the item's step, and return the predicted result."""
        if not contacts_host(call.task):
            return await self._compute(call)
        args = dict(call.args)
        self._remote = cast("TaskRemote", call.remote)
        try:
            if await self._probe.needs_no_probe(call):
                return self._conclude(args, {"skipped": True}, Classification(Verdict.ACTION))
            answer = outcome.add_standard_keys(await self._probe.run_action(call))
        except (ActionFailed, TemplateError, HostUnreachable, BecomeError, RunnerError) as error:
            self._probe.defer_if_fixable(error)
            raise
        probe = self._probe
        resources = self._recorder.resources
        forecast = probe.forecast
        is_read = probe.is_read_only_run or (traits.is_read(call.task) and not answer.get("skipped"))
        read_only = is_read and not probe.writes_to_device
        classification = classify(
            call.task,
            args,
            answer,
            resources,
            forecast,
            read_only=read_only,
            unsure=probe.unsure,
            earlier_work=probe.forecasts.earlier_work,
        )
        answer.pop(LACKS, None)  # names what a failed module has missed on the host; only `classify` needs that
        answer = self._conclude(args, self._recorder.with_pending_load(answer), classification)
        # `call.store` has the variables that an action plugin has set. A stored answer would not set them, so drop it,
        # and the apply runs the task again.
        if call.store and self._draft.step is not None:
            self._draft.step = replace(self._draft.step, answer=None)
        return answer

    async def _compute(self, call: ActionCall) -> dict[str, Any]:
        """Run an action that needs no host, such as `set_fact`. It runs for real unless its arguments are unknown."""
        name = traits_of(call.task.resolved_action).name
        if name == "pause":  # a plan neither waits nor prompts
            reason = f"the answer to '{call.task.label}'"
            return {PREDICTED_RESULT_KEY: self._draft.shape.unknown(reason, changed=False)}
        unknown = unknown_in(call.args)
        if unknown is not None and name != "set_fact":  # only `set_fact` can pass an unknown value on
            unknown.refuse()
        try:
            with self._probe.watching_sources():
                answer = await action_of(call.task.resolved_action)(call)
        except ActionFailed as error:
            if (unknown := find_causing_unknown(error)) is not None:
                unknown.refuse()
            # An include that the plan could not load may provide what the action lacks.
            if cause := self._variables.forecast().task_with_mark(OPEN_ENDED):
                Unknown(f"software or files that '{cause}' may install or create").refuse()
            self._probe.defer_if_fixable(error)
            raise
        unknown_source = self._probe.unknown_source()
        if unknown_source is not None:  # an earlier task may rewrite the file that `include_vars` has read
            self._draft.answer = answer
            self._draft.set_unknown(list(answer["ansible_facts"]), unknown_source)
            unknown_source.refuse()
        if name == "set_fact" and unknown is not None:  # give its unknowns a `.present`, as `_add_expectation` does
            with self._same_random_values():
                answer["ansible_facts"] = with_present_values(self._item, answer["ansible_facts"])
        return answer

    def _conclude(self, args: ModuleOptions, answer: Result, classification: Classification) -> Result:
        """Make the step and the result. Lifecycle rules, if there are any, may change the `classification`."""
        conclude = partial(conclude_probe, self._draft, args, answer)
        return (
            self._lifecycle.conclude(conclude, answer, classification) if self._lifecycle else conclude(classification)
        )

    def _still_waiting(self) -> dict[str, Any]:
        """Return the result of a task whose `until` is not true yet. A plan does not wait or retry."""
        reason = f"the `until` condition of '{self._item.task.label}'"
        if self._draft.step is not None and self._draft.step.verdict is Verdict.FAILURE:
            Unknown(reason).refuse()
        if self._draft.step is not None:
            self._draft.step = replace(self._draft.step, settled=False, reason=reason, answer=None)
        return {
            "changed": False,
            "failed": False,
            PREDICTED_RESULT_KEY: self._draft.shape.unknown(reason, changed=None),
        }

    def _evaluate_predicted(self, result: Result) -> dict[str, Any]:
        """Evaluate `changed_when` and `failed_when` on a partly unknown result."""
        task = self._item.task
        predicted = result[PREDICTED_RESULT_KEY]
        if task.changed_when or task.failed_when:
            self._item.loop_state.overlay.setdefault(TASK, {})  # so that they can read the result as `_task.result`
        for key, conditions in (("changed", task.changed_when), ("failed", task.failed_when)):
            if conditions:
                self._item.expose_result({PREDICTED_RESULT_KEY: predicted})
                verdict = truth_of(self._item.templar(), conditions, f"{key}_when")
                predicted = predicted.derived(members={**predicted.members, key: verdict})
        if predicted["failed"] is True:
            outcome.set_failed(result, failed=True)
        return {**result, "changed": predicted["changed"] is not False, PREDICTED_RESULT_KEY: predicted}


def _is_listed_work(step: Step) -> bool:
    """Whether the plan tells its reader that `step` changes something, or may."""
    if step.harmless or step.is_expected_idle or step.verdict in (Verdict.READ, Verdict.FAILURE):
        return False
    return step.verdict is not Verdict.NONE or not step.settled
