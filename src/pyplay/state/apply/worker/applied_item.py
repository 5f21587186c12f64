"""Find the planned step of one task or loop item in an apply, and run the item as far as that step allows.

An item without a step, or with other arguments, is a contradiction, which stops the host, unless its task is exempt
(see `unplanned`). If the step replaces resources, `replacements` first deals with the old ones. Then, in `_act`:

- A read, such as `stat`, is repeated. If its result differs from the plan's, both are kept for later checks.
- A task that failed in the plan runs only in check mode. The host stops if it would now succeed.
- Any other task runs, and `applied_calls` has the host compare each module call with the planned one. The state before
  the change must match only if the step is settled.

`refuse_ahead()` marks the work that look-ahead must not do early. A task that was started early stops there, and
restarts after the earlier tasks.
"""

import asyncio
from collections.abc import Mapping
from contextlib import suppress
from functools import partial
from typing import Any, cast

from pyplay.base.blocking import refuse_ahead
from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.variables.versions import ABSENT, VERSIONS
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.apply.worker.applied_calls import AppliedCalls
from pyplay.state.apply.worker.changed_reads import differing_paths
from pyplay.state.apply.worker.deviation_check import difference_line
from pyplay.state.apply.worker.device_commands import DeviceCheck
from pyplay.state.apply.worker.local_writes import logged_action
from pyplay.state.apply.worker.observations import is_removed_by_force
from pyplay.state.apply.worker.replacements import after_removal, begin_replacement
from pyplay.state.apply.worker.rereads import Reread, reads_clock, reread_of
from pyplay.state.apply.worker.task_checks import TaskChecks, contradiction
from pyplay.state.apply.worker.temporary_files import without_temporary_files
from pyplay.state.apply.worker.transfers import transfer_differences
from pyplay.state.calls.examine import Terms, examine, find_unchanged
from pyplay.state.calls.protocol import observing_call
from pyplay.state.calls.transfers import dry_run, is_transfer
from pyplay.state.plan.model import traits
from pyplay.state.plan.model.read_only_tasks import is_declared
from pyplay.state.plan.model.removals import Status
from pyplay.state.plan.model.steps import Ending, Expectation, HostStatus, Step, Transfer, Verdict
from pyplay.state.plan.model.values import differences, to_stored
from pyplay.state.plan.snapshot.observations import is_clock_read_again, is_made_by_lookup
from pyplay.state.recording.worker.api import HELD, ItemRecorder, contacts_host
from pyplay.tasks.actions.base import ActionCall, ActionFailed, ActionRefused
from pyplay.tasks.actions.registry import action_of
from pyplay.tasks.contract import outcome
from pyplay.tasks.interception import InterceptedRemote
from pyplay.tasks.item_outcome import HaltError, ItemOutcome
from pyplay.tasks.parts import ItemParts, RunAction, RunAttempts
from pyplay.tasks.predictions import LACKS
from pyplay.tasks.remote import TaskRemote
from pyplay.transport.shipping.call_status import CallState
lazy from pyplay.state.lifecycle.item_rules import ItemRules


class AppliedItem:
    """The item of `recorder` in an apply. It has `rules` if its task has lifecycle rules or replaces a resource."""

    def __init__(self, recorder: ItemRecorder, checks: TaskChecks, rules: ItemRules | None) -> None:
        self._recorder = recorder
        self._item = recorder.item
        self._checks = checks
        self._rules = rules
        self._approvals = checks.approvals
        self._apply_options = checks.options
        self._exemption = checks.exemption  # once `granted`, the task runs without being compared with the plan
        self._calls = AppliedCalls(recorder, checks)

        # Filled while the item runs.
        self._compared_step: Step | None = None  # the step whose result the item's result is compared with
        self._compared_call: ActionCall | None = None  # the call that has produced the item's result
        self._transfer: Transfer | None = None  # for `synchronize`, what a dry run has found just before the call
        self._attempted = False  # only the first attempt of a task with `until` has a planned step
        self._may_have_acted = rules is not None  # rules remove and trigger things outside the item's own action
        self._device = DeviceCheck(
            recorder,
            checks.exemption,
            strict=checks.options.strict,
            allows_more=checks.options.allow_unplanned_commands,
        )

    async def run(self) -> ItemOutcome:
        """Run the item. `ignore_errors` does not apply to a contradiction."""
        # Each `around_` hook wraps one stage of an ordinary run, and gets that stage as `proceed`.
        parts = ItemParts(
            around_attempts=(self._compare_result,),
            action_options=self._recorder.note_options,
            around_action=(
                partial(logged_action, self._apply_options.task_log, self._recorder),
                self._mark_pending_change,
                self._mark_replaced_as_changed if self._rules else self._note_effect,
                self._act,
                self._device.act,
            ),
            around_call=(self._device.call, self._calls.call),
            find_unchanged=find_unchanged,
        )
        parts = self._checks.watch.around(self._recorder, parts)
        if self._rules:
            parts = self._rules.around(parts)
        item_outcome = await self._recorder.run(self._recorder.following_ids(parts), self._steps)
        if item_outcome.halts:
            item_outcome.ignore_errors = False
        return item_outcome

    def _steps(self) -> tuple[Step, ...]:
        """Return the steps that tell the controller what the item has done. An `inert` step changed nothing."""
        # If the ledger already has this step, a minimal one is enough. A command is always reported in full, because
        # drift checks need its `creates` path.
        is_recorded = self._calls.is_in_ledger and not traits_of(self._item.task.resolved_action).runs_command
        if is_recorded and not self._recorder.calls and self._recorder.verdict() is Verdict.NONE:
            machine = self._recorder.claimant.machine
            return (Step(address=self._item.task.address, scope=machine, ending=Ending(inert=True)),)
        steps = self._recorder.steps()
        planned = self._calls.step
        if self._transfer is not None and self._transfer.changes:
            steps = tuple(replace(step, transfer=self._transfer) for step in steps)
        if not self._may_have_acted:
            steps = tuple(replace(step, ending=replace(step.ending, inert=True)) for step in steps)
        elif planned is not None and planned.verdict is Verdict.ACTION and not self._item.task.changed_when:
            # `uri`, for example, reports no change although it has sent its request.
            steps = tuple(
                replace(step, verdict=Verdict.ACTION) if step.verdict is Verdict.NONE else step for step in steps
            )
        return tuple(without_temporary_files(step, planned) for step in steps) if planned else steps

    async def _note_effect(self, proceed: RunAction, call: ActionCall) -> Result:
        """Run the action, and note whether it may have changed something. If nothing has, the plan is not used up."""
        answer = None
        try:
            answer = await proceed(call)
            return answer
        finally:
            self._may_have_acted |= not self._has_changed_nothing(answer)

    def _has_changed_nothing(self, answer: Result | None) -> bool:
        """Whether there is evidence that the last attempt has changed nothing. `answer` is None if it has raised."""
        item = self._item
        step = self._compared_step
        action_traits = traits_of(item.task.resolved_action)
        is_planned_as_no_change = step is not None and step.harmless and step.outlook.expected is Expectation.UNCHANGED
        if is_planned_as_no_change or (step is not None and step.verdict is Verdict.READ):
            return True  # the plan itself was allowed to run it
        if self._device.has_failed_probe:  # so the real call to the network device was never made
            return True
        if action_traits.writes_on_controller or item.context.names.action_plugin(item.task) is not None:
            return False  # it can act without a call to the host
        if all(status.state is CallState.NOT_STARTED for status in item.sent):
            return True  # as after a wrong password for the vault, the login or become
        # "Not changed" is no evidence if it comes from a third-party module or from `uri`.
        tells_of_changes = action_traits.may_manage and not action_traits.is_third_party and action_traits.name != "uri"
        return tells_of_changes and answer is not None and not (answer.get("changed") or answer.get("failed"))

    async def _compare_result(self, proceed: RunAttempts, attempts: int) -> Result:
        """Run the attempts. If their result differs from the plan's, keep both for later checks (see `rereads`)."""
        result = await proceed(attempts)
        step = self._compared_step
        if step is None or self._item.outcome.halts or result.get("unreachable"):
            return result
        private = self._item.outcome.private
        mask = self._item.base.environment.secrets.mask
        reread = reread_of(self._item.task, self._item.host, step, result, private=private, mask=mask)
        if reread is None:
            return result

        if await self._is_caused_by_playbook(step, reread):
            reread = replace(reread, read=reread.read._replace(is_caused_by_playbook=True))
        gathers_facts = traits_of(self._item.task.resolved_action).gathers_facts
        if gathers_facts and is_clock_read_again() and not self._apply_options.strict:
            reread = reread.after_work()
        self._checks.rereads[self._recorder.position] = reread
        self._store_facts(reread)
        return dict(reread.stored)

    async def _is_caused_by_playbook(self, step: Step, reread: Reread) -> bool:
        """Whether the playbook itself explains why the result of `step` differs from the plan's."""
        host = self._item.host
        # The plan expects a retried block to wait for something, so its reads are meant to change.
        if self._approvals.awaits(host, self._item.task.attempt):
            return True
        # The step gathers facts, and an earlier task of this host may have changed them.
        if step.follows_work and self._approvals.follows_own_work(host, step):
            return True
        return self._approvals.may_be_caused_by_playbook(host, step) or await self._changes_by_itself(step, reread)

    async def _changes_by_itself(self, step: Step, reread: Reread) -> bool:
        """Whether the values that differ from the plan change by themselves, as a time or a random name does.

        To find out, this waits a second and runs the action once more.
        """
        paths = differing_paths(reread.planned, reread.stored)
        if not paths or self._compared_call is None or (step.answer is None and reread.read.is_builtin):
            return False
        if reads_clock(reread.fresh):
            return True
        call = self._extra_call(self._compared_call, check_mode=not step.ran)
        await asyncio.sleep(1)
        with suppress(ActionFailed):
            again = await action_of(call.task.resolved_action)(call)
            return not again.get("skipped") and paths <= differing_paths(reread.fresh, again)
        return False

    def _store_facts(self, reread: Reread) -> None:
        """Store the facts that differ from the plan's, each with the plan's value and the one that was just read."""
        facts = list(reread.of_facts())
        if not facts:
            return
        values = {fact.name: fact.stored for fact in facts if fact.stored is not ABSENT}
        versions = {fact.key: fact for fact in facts}
        host = self._item.facts_owner
        # A fact that differed in the same way at an earlier gathering keeps its cause, since no later task changed it.
        earlier_versions = self._checks.tracker.store.versions(host) if self._checks.tracker else ()
        for earlier in earlier_versions:
            fact = versions.get(earlier.key)
            if fact and (fact.planned, fact.fresh) == (earlier.planned, earlier.fresh):
                versions[fact.key] = fact._replace(reads=earlier.reads)
        self._item.loop_state.store.merge({"facts": {host: values}, VERSIONS: {host: versions}})

    async def _mark_pending_change(self, proceed: RunAction, call: ActionCall) -> Result:
        """Run the action, and report a change if an earlier run's change has yet to be loaded, or is rolled back."""
        return self._recorder.with_pending_load(await proceed(call))

    async def _mark_replaced_as_changed(self, proceed: RunAction, call: ActionCall) -> Result:
        """Run the action. If it replaces its resource, it counts as changed whatever the module says."""
        answer = await proceed(call)
        is_recreated = self._rules is not None and self._rules.is_recreated
        return {**answer, "changed": True} if is_recreated and not answer.get("failed") else answer

    async def _act(self, proceed: RunAction, call: ActionCall) -> Result:
        """Find the item's step, and run the action as far as the step allows."""
        is_retry = self._attempted
        self._attempted = True
        step = None
        if contacts_host(call.task) and not is_retry:
            if lines := self._checks.objections():
                raise contradiction(lines)
            step = self._find_planned_step(call.args)
        # The item needs no host, is a retry, or may run without a step. Only `--strict` still restricts it.
        if step is None:
            if self._apply_options.strict and contacts_host(call.task) and self._is_on_added_host():
                await self._refuse_change(call)
            return await proceed(call)
        if step.replacement or step.lifecycle:
            step = await self._remove_replaced(step)
        # The plan keeps an `answer` for a read, for a task that counts as no change, and for a failure. The first two
        # are repeated with `plain` calls, which are not checked. `_compare_result` then compares the new result.
        if step.answer is not None and (step.verdict is Verdict.READ or traits.is_harmless(call.task, call.args)):
            self._compared_step = step
            self._compared_call = call
            return await proceed(replace(call, remote=cast("InterceptedRemote", call.remote).plain))
        self._item.unexpected_facts.update(step.unexpected_facts)  # these must not replace the user's variables
        if step.answer is not None:  # the task failed in the plan
            return await self._repeat_failure(call, to_stored(step.answer))
        return await self._run_as_planned(proceed, call, step)

    async def _run_as_planned(self, proceed: RunAction, call: ActionCall, step: Step) -> Result:
        """Run an action that may change the host. Raises HaltError if it would not do what `step` says."""
        changes_nothing = step.verdict is Verdict.NONE
        starts_job = step.ending.detached  # with `poll: 0`; the plan cannot supply the job's id
        if self._apply_options.no_refresh and changes_nothing and step.settled and not starts_job:
            # The plan is certain that there is nothing to do, and `--no-refresh` says not to look again.
            return self._answer_from_plan(step)
        if is_transfer(step.action) and (step.transfer or not step.settled) and not call.check_mode:
            await self._check_transfer(call, step)  # `synchronize` is compared through a dry run of rsync
        elif changes_nothing and self._calls.settled and not step.calls:
            return await self._verify_unchanged(call, step)
        if self._apply_options.strict and not step.settled and not call.check_mode:
            await self._refresh_before_upgrade(call)
        self._compared_step = step
        self._compared_call = call
        self._calls.expect(step)
        answer = await proceed(call)
        has_planned_status = bool(answer.get("changed")) != changes_nothing  # it changed if and only if planned
        if self._calls.may_be_changed_by_playbook and step.settled and not has_planned_status:
            # The plan has predicted handlers and variables from the wrong `changed`, so they are wrong, too.
            self._exemption.granted = True
        return answer

    async def _refresh_before_upgrade(self, call: ActionCall) -> None:
        """If the call refreshes the package lists and upgrades, refresh them now, so that its check sees them."""
        if traits.upgrades_packages(call.task, call.args) and (args := traits.refresh_options(call.args)):
            refresh = replace(self._extra_call(call, check_mode=False), args=dict(args))
            await action_of(call.task.resolved_action)(refresh)

    def _is_on_added_host(self) -> bool:
        """Whether the item has no step because the plan could not know that its host is in the play."""
        item = self._item
        is_added = self._approvals.allows_unplanned(item.host, item.play.address)
        return is_added and not self._approvals.candidates(item.host, item.task.address, self._recorder.position)

    async def _refuse_change(self, call: ActionCall) -> None:
        """Raise HaltError unless the action only reads, or its check mode shows that it has nothing to change."""
        action = traits_of(call.task.resolved_action)
        # `waits` is true of actions such as `wait_for`. `is_declared` means that `read_only_tasks` lists the task.
        if call.check_mode or action.waits or traits.is_read(call.task):
            return
        if is_declared(call.task, self._item.context.settings):
            return
        if action.may_manage and self._item.context.names.action_plugin(call.task) is None:
            answer = await self._in_check_mode(call)
            if not any(answer.get(status) for status in ("changed", "failed", "skipped")):
                return
        raise contradiction(["this host was not in the play at plan time, so --strict allows no changes to it"])

    def _answer_from_plan(self, step: Step) -> Result:
        """Return the planned result without asking the host, and record the planned calls as if they were made."""
        ledger_view = self._recorder.ledger_view
        binding = ledger_view.planned_binding(step.scope or self._item.host) if ledger_view else ""
        self._recorder.calls = [replace(call, binding=binding) for call in step.calls]
        self._recorder.claimant.route = step.route
        return to_stored(step.result or {"changed": False})

    async def _remove_replaced(self, step: Step) -> Step:
        """Remove the resources that `step` replaces, and return the step to check the item against.

        Raises HaltError or ActionRefused if they cannot be removed.
        """
        refuse_ahead()
        rules = self._rules
        if rules is None:
            return step
        removed = await begin_replacement(self._recorder, rules, step)
        if removed is None:
            return step
        if removed.status is Status.LEFT:  # the old resource was left in place, though the plan removes it
            raise contradiction([removed.reason])
        if removed.status is not Status.DONE:
            raise ActionRefused(removed.reason)
        self._calls.settled = False  # the plan saw the host before this removal
        return after_removal(step) if rules.is_recreated else step

    async def _check_transfer(self, call: ActionCall, step: Step) -> None:
        """Note what rsync is about to do. Raises HaltError if `step` does not allow that."""
        if any(resource.cause == HELD for resource in step.resources):  # a rollback will not make the call
            return
        answer, now = await dry_run(step.action, self._extra_call(call))
        # `is_source_final` means that no earlier task may write the source.
        if answer.get("failed") and step.transfer and step.transfer.is_source_final:
            raise ActionFailed(**{"msg": "", **answer})  # the real call might delete what nobody has seen
        if lines := transfer_differences(step, now, is_exact=self._apply_options.strict):
            raise contradiction(lines)
        self._transfer = now

    async def _verify_unchanged(self, call: ActionCall, step: Step) -> dict[str, Any]:
        """Run the action in check mode, and raise HaltError if it would change something.

        This is used for actions that have no planned module calls to compare.
        """
        answer = await self._in_check_mode(call)
        if answer.get("changed"):
            line = f"{call.task.action}: no change was planned, but the host now needs one"
            raise contradiction([line, *self._calls.strict_lines(step)])
        return answer

    async def _repeat_failure(self, call: ActionCall, planned: Result) -> Result:
        """Return the failure of a task that had the `planned` one, since the user has approved what follows from that.

        The task runs only in check mode. Raises what the action raises, or HaltError if it would now succeed.
        """
        if lacks := planned.pop(LACKS, None):  # the plan has inferred the failure from this missing resource
            refuse_ahead()
            remote = self._item.context.remote(self._recorder.probe_request())
            missing = ResourceId(*lacks)
            finding = await examine(remote, *observing_call([missing], {missing: {"content": False}}), Terms())
            if any(resource.before is not None for resource in finding.resources):
                raise contradiction([f"the {missing.kind} {missing.identity} was missing in the plan, but now exists"])
            return planned
        extra_call = self._extra_call(call)
        if traits_of(call.task.resolved_action).name in ("raw", "script"):  # they contact no host in check mode
            await cast("TaskRemote", extra_call.remote).reach()
        answer = await action_of(call.task.resolved_action)(extra_call)
        if answer.get("failed"):
            return {**answer, "changed": False}
        if planned.get("unreachable"):
            raise contradiction(["the host was unreachable in the plan, but is now reachable"])
        raise contradiction([f"{call.task.action} failed in the plan, but would now succeed"])

    async def _in_check_mode(self, call: ActionCall) -> dict[str, Any]:
        return await action_of(call.task.resolved_action)(self._extra_call(call))

    def _extra_call(self, call: ActionCall, *, check_mode: bool = True) -> ActionCall:
        """Return a copy of `call` for an extra run of the action, which is neither recorded nor compared."""
        refuse_ahead()  # the call bypasses look-ahead, which must not start later tasks when it succeeds
        remote = self._item.context.remote(
            replace(self._recorder.probe_request(), diff=call.diff, check_mode=check_mode)
        )
        return replace(call, check_mode=check_mode, remote=remote)

    def _find_planned_step(self, args: ModuleOptions) -> Step | None:
        """Return the item's planned step, or None if the item may run without one.

        This also gives the matching steps to the device check, and sets how strictly the item's calls are compared.
        Raises HaltError if the plan does not allow the item.
        """
        steps = self._approvals.candidates(self._item.host, self._item.task.address, self._recorder.position)
        status = self._approvals.host(self._item.host).status
        is_planned_read = bool(steps) and steps[0].verdict is Verdict.READ
        if status is not HostStatus.PLANNED and not is_planned_read:
            make_result = outcome.unreachable if status is HostStatus.UNREACHABLE else outcome.failure
            raise HaltError(make_result(f"The host is skipped, because the plan lists it as {status}."))
        actual = to_stored(args)
        matching = [step for step in steps if step.arguments is None or not differences(step.arguments, actual)]
        self._device.steps = matching  # a network device gets only their commands, even if the task is not checked
        if self._exemption.granted or self._is_on_added_host():  # the plan could not predict this item
            return None
        # No step fits, but the playbook itself has caused that. Only `--strict` stops the host then.
        if not matching and self._checks.may_differ():
            # The item runs unchecked, but a forced replacement, as for `--replace`, must still be made.
            forced_replacements = (step for step in steps if step.replacement and step.replacement.forced)
            return next((replace(step, calls=()) for step in forced_replacements), None)
        if not steps:
            causes = self._checks.causes(volatile=True)
            raise contradiction(["the plan does not include this task for this host", *causes])
        if not matching:
            raise contradiction(self._describe_arguments(steps[0].arguments or {}, actual))
        step = matching[0]
        if step.address != self._item.task.address or "[]" in step.address:
            # An include's loop item has another key than in the plan, or none (`[]`). So this may be a later pass of
            # that loop, which an earlier pass has affected. Prefer an unsettled step, which allows for that.
            step = next((each for each in matching if not each.settled), step)
        if step.keywords.handler and len(matching) > 1:  # the handler runs at several flushes, so its step is ambiguous
            return None
        self._choose_strictness(step)
        return step

    def _choose_strictness(self, step: Step) -> None:
        """Decide whether the state before the item's calls must be exactly the one that `step` has."""
        is_strict = self._apply_options.strict
        may_be_changed = not is_strict and self._approvals.may_be_caused_by_playbook(self._item.host, step)
        self._calls.may_be_changed_by_playbook = may_be_changed
        # The plan cannot know the state of a file that a lookup has yet to create, so not even `--strict` compares it.
        is_strict = is_strict and not any(is_made_by_lookup(each.id.identity) for each in step.resources)
        self._calls.settled = is_strict or (step.settled and not may_be_changed)
        if step.lifecycle and any(is_removed_by_force(step, resource) for resource in step.resources):
            self._calls.settled = False  # `force_destroy` removes a path whatever it holds by now

    def _describe_arguments(self, planned: Mapping[str, Any], actual: Mapping[str, Any]) -> list[str]:
        """Return a line for each argument that differs, followed by the changed reads that may be the cause."""
        mask = None if self._checks.hides_values() else self._item.base.environment.secrets.mask
        lines = [
            difference_line(name, planned.get(name), actual.get(name), mask) for name in differences(planned, actual)
        ]
        return lines + self._checks.causes()
