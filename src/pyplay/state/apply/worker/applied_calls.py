"""Send each module call of an item together with its planned call, so that the host can compare the two.

For example, the plan says that a `copy` changes `/etc/motd` from content A to B. The host reads the file before it
writes. If it finds C, it changes nothing and reports a contradiction, which stops the host. Most items make one call,
but copying a tree makes one for each path. A call that the plan does not have is sent without a comparison, but see
`unlisted_removals`.
"""

from collections.abc import Iterator, Mapping
from itertools import takewhile
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import ModuleOptions, Result
from pyplay.language.playbook.action_table import traits_of
from pyplay.ledger.resources.model import ResourceId
from pyplay.state.apply.worker.intents import ItemIntents
from pyplay.state.apply.worker.observations import may_write_anywhere, planned_contents_of
from pyplay.state.apply.worker.rechecks import Recheck
from pyplay.state.apply.worker.task_checks import CAUSED_BY_PLAYBOOK, TaskChecks, contradiction
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.plan.model.forecast import Forecast
from pyplay.state.plan.model.steps import Call, Step, Verdict
from pyplay.state.plan.model.values import may_become
from pyplay.state.plan.render.contradictions import describe_mismatch, edited_lines, has_same_state
from pyplay.state.predict.worker.probes import without_uncertain_values
from pyplay.state.recording.worker.api import ItemRecorder
from pyplay.tasks.item_outcome import HaltError
from pyplay.tasks.parts import RECHECK, RemoteCall, SendCall


class AppliedCalls:
    """The module calls of the item of `recorder`, which collects them for the ledger.

    Attributes:
        step: The item's step in the plan, once `expect` has been called.
        settled: Whether the state before a change must match the plan. It need not if an earlier task may have
            affected it; then only the known values of the outcome must match.
        may_be_changed_by_playbook: Whether an earlier task may have changed the item's resources, although the plan
            counts it as no change. An example is a command with `changed_when: false`. `settled` is then false.
        is_in_ledger: Whether the ledger already has `step`. None until a call has gone as planned.
    """

    def __init__(self, recorder: ItemRecorder, checks: TaskChecks) -> None:
        self._recorder = recorder
        self._item = recorder.item
        self._checks = checks
        self._approvals = checks.approvals
        self._apply_options = checks.options
        self._intents = ItemIntents(recorder)  # tells the ledger of a change beforehand, in case of a crash
        self.step: Step | None = None
        self.settled = True
        self.may_be_changed_by_playbook = False
        self.is_in_ledger: bool | None = None
        self._planned_calls: dict[tuple[str, str], Call] = {}  # those not made yet, by `_call_key`
        self._last_planned_call: Call | None = None
        self._halt: HaltError | None = None  # the contradiction that a call has found

    def expect(self, step: Step) -> None:
        """Compare the coming calls with those of `step`. Each planned call is used at most once."""
        self.step = step
        self._planned_calls = {_call_key(each.module, each.args): each for each in step.calls}

    async def call(self, _proceed: SendCall, call: RemoteCall) -> Result:
        """Make a call and record it, unless it went as planned and the ledger already has its step."""
        # The recheck travels in the call's options, because `send` passes only the call on to `_examine`.
        recheck = Recheck(self._checks.planned_calls, self._item, self.step, call)
        finding = await self._recorder.send(call._replace(options={**call.options, RECHECK: recheck}), self._examine)
        # `removals` checks for removals that the plan has not listed; see `unlisted_removals`.
        if self._checks.removals:
            self._checks.removals.note(self._recorder, call, finding)
        step = self.step
        ledger_view = self._recorder.ledger_view
        if step and ledger_view and finding.is_as_approved and self.is_in_ledger is None:
            # `is_as_approved` means that the host has only confirmed that the plan's unchanged state still holds.
            host = str.__str__(self._item.host)
            self.is_in_ledger = self._has_identity_of(step) and ledger_view.is_recorded(host, step)
        if not (finding.is_as_approved and self.is_in_ledger):
            self._recorder.record(call, finding)
        return finding.result

    def _has_identity_of(self, step: Step) -> bool:
        """Whether this is the same task and loop item as in `step`, and reaches the same machine in the same way."""
        claimant = self._recorder.claimant
        actual = self._item.task.address, claimant.key(), claimant.route, claimant.machine
        planned = step.address, step.key, step.route, step.scope or self._item.host
        return actual == planned

    async def _examine(self, call: RemoteCall) -> Finding:
        """Send `call` along with its planned call. Raises HaltError if the host finds a contradiction."""
        options = dict(call.options)
        recheck: Recheck = options.pop(RECHECK)
        call = call._replace(options=options)
        # Another call has found a contradiction. Calls can overlap, because the files of a tree are copied
        # concurrently.
        if self._halt is not None:
            raise self._halt
        approved = self._take_planned_call(call)
        # An async job reports a contradiction in a later status call, which has no planned call of its own.
        self._last_planned_call = approved or self._last_planned_call
        if approved and self.step:
            await self._intents.announce_planned(call, self.step, approved, self._planned_calls.values())
        else:
            await self._refuse_unlisted_removal(call)
            await self._intents.announce_unplanned(call)
        # With `brief`, the host may just confirm the plan. Its finding then `is_as_approved`.
        brief = approved is not None and self._is_expected_unchanged(approved, call.args)
        # A check-mode answer that was read early may already confirm the plan, so that the call is not needed.
        if approved and (finding := await recheck()):
            return replace(finding, resources=approved.resources, is_as_approved=True) if brief else finding
        terms = self._terms_for(call, approved, brief=brief)
        finding = await examine(call.remote, call.name, call.args, terms, **call.options)
        if finding.contradicted and approved and self._is_done_by_other_host(approved, finding):
            # Repeat the call, and this time expect it to change nothing.
            self._checks.exemption.granted = True  # the plan is wrong about the task's handlers and variables, too
            unchanged = replace(approved, changed=False, resources=finding.resources)
            terms = replace(terms, approved=unchanged, inventories=None)
            finding = await examine(call.remote, call.name, call.args, terms, **call.options)
        if finding.contradicted:
            self._halt = contradiction(self._describe_contradiction(approved or self._last_planned_call, finding))
            raise self._halt
        return finding

    def _take_planned_call(self, call: RemoteCall) -> Call | None:
        """Return the planned call to compare `call` with, or None. Raises the HaltError of `_check_text`."""
        key = _call_key(call.name, call.args)
        has_other_arguments = key in self._planned_calls and self._planned_calls[key].args != call.args
        self._check_text(call)
        # No call of an exempt task is compared. A task can become exempt this late: its template file may turn out to
        # use a variable that the plan could not know.
        if self._checks.exemption.granted or (has_other_arguments and self._checks.may_differ()):
            self._planned_calls.clear()
        return self._planned_calls.pop(key, None)

    def _terms_for(self, call: RemoteCall, approved: Call | None, *, brief: bool) -> Terms:
        """Return the instructions with which the host compares `call` with the `approved` one."""
        compared = approved
        if approved and self.may_be_changed_by_playbook and not brief:
            compared = _as_unsettled(approved)
        terms = Terms(
            job=self._recorder.job,
            approved=compared,
            settled=self.settled,
            allow_newer=self._apply_options.allow_newer,
            brief=brief,
            inventories=self._planned_directory_contents(approved) if approved and approved.changed else None,
        )
        ledger_view = self._recorder.ledger_view
        if ledger_view is None or brief or traits_of(call.name).name not in ("user", "group"):
            return terms
        # An account's module also needs the recorded directories and leftover homes, whose owners the host checks.
        machine = self._recorder.machine()
        return replace(
            terms, user_directories=ledger_view.user_directories(machine), left_homes=ledger_view.left_homes(machine)
        )

    def _check_text(self, call: RemoteCall) -> None:
        """Raise HaltError if the item has used a variable that a stopped host lacks, or if `call` writes other text.

        The host compares a text that the plan knew in full. If the plan knew only parts, as in `port=(known after
        apply)`, this checks that the real text still has those parts.
        """
        step = self.step
        is_compared = step is not None and not step.is_uncertain
        lines = self._checks.objections(is_compared=is_compared)
        content = call.options.get("blobs", {}).get("src")
        if step and step.partial_text and isinstance(content, bytes) and not lines:
            encoding = str((step.arguments or {}).get("output_encoding") or "utf-8")
            if not (may_become(step.partial_text, content.decode(encoding, "replace")) or self._checks.may_differ()):
                lines = ["the file's new content would differ from the plan", *self._checks.causes()]
        if lines:
            self._halt = contradiction(lines)
            raise self._halt

    def _is_done_by_other_host(self, planned: Call, finding: Finding) -> bool:
        """Whether the `planned` change has been made already, which the apply's work on another host may explain.

        An example is a database that is created on one node, and replicated to the others.
        """
        is_possible = self.step is not None and self.step.follows_other_hosts and not self._apply_options.strict
        return is_possible and planned.changed and not any(resource.changes for resource in finding.resources)

    async def _refuse_unlisted_removal(self, call: RemoteCall) -> None:
        """Under `--strict`, raise HaltError if the unplanned `call` would remove something that the plan omits."""
        if (removals := self._checks.removals) is None:
            return
        if objection := await removals.objection(self._recorder, call, hides_values=self._checks.hides_values()):
            self._halt = contradiction([objection])
            raise self._halt

    def strict_lines(self, step: Step) -> list[str]:
        """Return a line that explains why, if the host stops at `step` only because of the playbook and `--strict`."""
        if self._apply_options.strict and self._approvals.may_be_caused_by_playbook(self._item.host, step):
            return [CAUSED_BY_PLAYBOOK]
        return []

    def _earlier_steps(self) -> Iterator[Step]:
        return takewhile(lambda step: step is not self.step, self._approvals.host(self._item.host).steps)

    def _planned_directory_contents(self, planned: Call) -> dict[ResourceId, Mapping[str, Any]]:
        """Return what the directories held that the call removes, unless an earlier task may have added to them."""
        is_settled = self.settled and self.step is not None and self.step.settled
        if not is_settled:
            return {}
        inventories: dict[ResourceId, Mapping[str, Any]] = {}
        for resource in planned.resources:
            if inventory := planned_contents_of(resource, self._apply_options.planned_at):
                inventories[resource.id] = inventory
        # If an earlier step may have edited the files, only their names must match. `preflight` has looked for edits
        # before that step ran.
        if inventories and any(map(may_write_anywhere, self._earlier_steps())):
            return {key: {**inventory, "versions": None} for key, inventory in inventories.items()}
        return inventories

    def _is_expected_unchanged(self, planned: Call, args: ModuleOptions) -> bool:
        """Whether the host may just confirm the plan for this call, instead of listing its resources.

        That requires a settled step that changes nothing. The call must have exactly the planned arguments.
        """
        step = self.step
        task = self._item.task
        if step is None or step.verdict is not Verdict.NONE or not step.settled:
            return False
        if task.async_seconds or task.lifecycle or step.lifecycle or self._recorder.is_check_mode:
            return False
        return args == planned.args and not any(each.unknown for each in planned.resources)

    def _describe_contradiction(self, planned: Call | None, finding: Finding) -> list[str]:
        """Return the lines that say how the host differs from `planned`, with a diff where one may be shown."""
        if planned is None:
            return ["the async job made no changes, because the host no longer matches the plan"]
        lines = describe_mismatch(planned, finding.resources, settled=self.settled)
        step = self.step
        is_edited = not has_same_state(planned, finding.resources)
        if step and is_edited and self._can_show_diff(step, planned, finding):
            lines += edited_lines(step, finding.result.get("diff"), self._item.base.environment.secrets)
        # An edit on the host explains the difference. Otherwise, name the task's inputs that changed since the plan.
        if not (self.settled and is_edited):
            lines += self._checks.causes()
        if step:
            lines += self.strict_lines(step)
        return lines

    def _can_show_diff(self, step: Step, planned: Call, finding: Finding) -> bool:
        """Whether the plan has the text of the edited file, and a message may show it."""
        has_text = step.settled and len(step.calls) == 1 and (step.diffs or not planned.changed)
        if not has_text or self._item.task.diff not in (None, True) or self._item.outcome.private:
            return False
        is_public = set(finding.readable_files.values()) == {True}
        return (is_public or self._item.context.options.diff) and not self._checks.hides_values()


def _as_unsettled(planned: Call) -> Call:
    """Return `planned` without the values that its probe has worked out from the host's state."""
    resources = (without_uncertain_values(each, Forecast(), unsure=False) for each in planned.resources)
    return replace(planned, resources=tuple(resources))


def _call_key(module: str, args: ModuleOptions) -> tuple[str, str]:
    """Return a key that distinguishes the calls of one item: copying a tree makes one call per path."""
    family = "copy" if module == "file" else module  # `ignore_changes` may turn a copy call into a file call
    return family, str(args.get("dest") or args.get("path") or "")
