"""Recheck consecutive steps that the plan found unchanged, in one round trip. See `calls.read_ahead`.

Their calls are sent early, in check mode. If an answer shows the resources as the plan has them, the real call would do
nothing, and is not made. Any other answer is ignored, and the real call decides.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

from pyplay.base.dataclass import replace
from pyplay.calls.examine import Finding, Terms, examine
from pyplay.calls.read_ahead import ExpectedCall, ReadAhead, may_read_ahead
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.codec import portable_arguments
from pyplay.plan.model.steps import Verdict
from pyplay.recording.worker.item_recorder import uses_result
from pyplay.tasks.lookahead.early_answers import is_settled_by_check_mode

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from pyplay.ledger.resources.model import Resource
    from pyplay.plan.model.approvals import Approvals
    from pyplay.plan.model.steps import Step
    from pyplay.tasks.item_run import ItemRun
    from pyplay.tasks.parts import RemoteCall
    from pyplay.transport.shipping.client import RunnerClient
    from pyplay.transport.shipping.module_call import ModuleCall
    from pyplay.transport.shipping.result import CallResult

_RECHECK = Terms(identify=True)


class _NoEarlyAnswerError(Exception):
    """Ends a recheck before its call is sent, since the real call takes no longer."""


class _PlayCalls(NamedTuple):
    """The `calls` of one host in `play`, and their `positions` by the id of their step."""

    play: str
    calls: Sequence[ExpectedCall | None]
    positions: Mapping[int, int]


class Rechecks:
    """Rechecks the steps of `approvals`."""

    def __init__(self, approvals: Approvals) -> None:
        self._approvals = approvals
        self._by_host: dict[str, _PlayCalls] = {}  # of the latest play

    async def finding(self, item: ItemRun, step: Step, call: RemoteCall, *, brief: bool) -> Finding | None:
        """Return the finding of `call`, if an early answer shows that `step` has nothing to do. See `Terms.brief`."""
        if not (_may_be_rechecked(step) and await may_read_ahead(item, call)):
            return None
        if uses_result(item.task) and not traits_of(call.name).exact_check:  # a real call may return other keys
            return None
        planned = self._calls_of(item.host, item.play.address)
        position = planned.positions.get(id(step))
        if position is None:
            return None
        read_ahead = ReadAhead(item, call.remote, planned.calls, position, _RECHECK)

        async def early_answer(runner: RunnerClient, check: ModuleCall) -> CallResult:
            answer = await read_ahead(runner, check)
            if answer is None:
                raise _NoEarlyAnswerError
            return answer

        options = {**call.options, "check_mode": True, "early_answer": early_answer}
        try:
            finding = await examine(call.remote, call.name, call.args, _RECHECK, **options)
        except _NoEarlyAnswerError:
            return None
        approved = step.calls[0].resources
        if finding.unsure or _states_of(finding.resources) != _states_of(approved):
            return None
        return replace(finding, resources=approved, is_as_approved=True) if brief else finding

    def _calls_of(self, host: str, play: str) -> _PlayCalls:
        if host in self._by_host and self._by_host[host].play == play:
            return self._by_host[host]
        calls: list[ExpectedCall | None] = []
        positions: dict[int, int] = {}
        for step in self._approvals.host(host).steps:
            if not Address(step.address).is_inside(play):
                continue
            if _may_be_rechecked(step):
                positions[id(step)] = len(calls)
                calls.append(ExpectedCall(step.calls[0].module, portable_arguments(step.calls[0].args), step.route))
            elif _may_disturb(step):
                calls.append(None)
        self._by_host[host] = _PlayCalls(play, calls, positions)
        return self._by_host[host]


def _may_be_rechecked(step: Step) -> bool:
    """Whether `step` makes one call on its own host, which is expected to do nothing."""
    if step.verdict is not Verdict.NONE or step.scope or len(step.calls) != 1 or step.keywords.handler:
        return False
    [call] = step.calls
    is_known = call.resources and not any(resource.unknown for resource in call.resources)
    return bool(is_known) and not call.changed and is_settled_by_check_mode(call.module, call.args)


def _may_disturb(step: Step) -> bool:
    """Whether the answers that are read before `step` will probably be discarded."""
    if step.is_uncertain:
        return step.verdict is Verdict.UNDECIDED and not step.is_expected_idle
    return not (traits_of(step.action).reads or (step.verdict is Verdict.NONE and traits_of(step.action).exact_check))


def _states_of(resources: Iterable[Resource]) -> list[object]:
    return [(resource.id, resource.change, resource.before, resource.after) for resource in resources]
