"""Recheck consecutive steps that the plan found unchanged, in one round trip. See `calls.read_ahead`.

Their calls are sent early, in check mode. If an answer shows the resources as the plan has them, the real call would do
nothing, and is not made. Any other answer is ignored, and the real call decides.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from typing import NamedTuple

from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address
from pyplay.ledger.codec import portable_arguments
from pyplay.ledger.resources.model import Resource
from pyplay.state.calls.examine import Finding, Terms, examine
from pyplay.state.calls.read_ahead import ExpectedCall, ReadAhead, may_read_ahead
from pyplay.state.plan.model.steps import Step, Verdict
from pyplay.state.recording.worker.api import uses_result
from pyplay.tasks.item_run import ItemRun
from pyplay.tasks.lookahead.early_answers import is_settled_by_check_mode
from pyplay.tasks.parts import RemoteCall
from pyplay.transport.shipping.module_call import ModuleCall
from pyplay.transport.shipping.result import CallResult
lazy from pyplay.state.plan.model.approvals import Approvals
lazy from pyplay.transport.shipping.client import RunnerClient

_RECHECK = Terms(identify=True)


class _NoEarlyAnswerError(Exception):
    """Ends a recheck before its call is sent, since the real call takes no longer."""


class _PlayCalls(NamedTuple):
    """The `calls` of one host in `play`, and their `positions` by the id of their step."""

    play: str
    calls: Sequence[ExpectedCall | None]
    positions: Mapping[int, int]


class PlannedCalls:
    """Lists, by host and play, the calls that the plan expects to change nothing."""

    def __init__(self, approvals: Approvals) -> None:
        self._approvals = approvals
        self._by_host: dict[str, _PlayCalls] = {}  # of the latest play

    def in_play(self, host: str, play: str) -> _PlayCalls:
        """Return those calls of `host` in the play with this address. None marks a step that may outdate answers."""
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
            elif _may_outdate_answers(step):
                calls.append(None)
        self._by_host[host] = _PlayCalls(play, calls, positions)
        return self._by_host[host]


class Recheck:
    """The recheck of `call`, which `item` makes for `step`. Without `planned_calls`, there is none."""

    def __init__(self, planned_calls: PlannedCalls | None, item: ItemRun, step: Step | None, call: RemoteCall) -> None:
        self._planned_calls = planned_calls
        self._item = item
        self._step = step
        self._call = call
        self._finding: Finding | None = None

    async def __call__(self) -> Finding | None:
        """Return the call's finding, if an early answer shows the resources as planned. Otherwise return None.

        Only the first use checks. A rollback asks twice, and then gets the same finding.
        """
        step, self._step = self._step, None
        if step is not None and self._planned_calls is not None and await self._is_possible(step):
            planned = self._planned_calls.in_play(self._item.host, self._item.play.address)
            if (position := planned.positions.get(id(step))) is not None:
                read_ahead = ReadAhead(self._item, self._call.remote, planned.calls, position, _RECHECK)
                self._finding = await self._finding_from(read_ahead, step)
        return self._finding

    async def _is_possible(self, step: Step) -> bool:
        if not _may_be_rechecked(step) or self._call.args != step.calls[0].args:
            return False
        if uses_result(self._item.task) and not traits_of(self._call.name).exact_check:
            return False  # the result is used, and check mode may return other keys
        return await may_read_ahead(self._item, self._call)

    async def _finding_from(self, read_ahead: ReadAhead, step: Step) -> Finding | None:
        async def early_answer(runner: RunnerClient, check: ModuleCall) -> CallResult:
            answer = await read_ahead(runner, check)
            if answer is None:
                raise _NoEarlyAnswerError
            return answer

        remote, name, args, options = self._call
        options = {**options, "check_mode": True, "early_answer": early_answer}
        try:
            finding = await examine(remote, name, args, _RECHECK, **options)
        except _NoEarlyAnswerError:
            return None
        # `unsure`: the real call would first change something that the answer depends on, such as package lists.
        is_as_planned = not finding.unsure and _states_of(finding.resources) == _states_of(step.resources)
        return finding if is_as_planned else None


def _may_be_rechecked(step: Step) -> bool:
    """Whether `step` makes one call on its own host, which is expected to do nothing."""
    if step.verdict is not Verdict.NONE or step.scope or len(step.calls) != 1 or step.keywords.handler:
        return False
    [call] = step.calls
    is_known = call.resources and not any(resource.unknown for resource in call.resources)
    return bool(is_known) and not call.changed and is_settled_by_check_mode(call.module, call.args)


def _may_outdate_answers(step: Step) -> bool:
    """Whether `step` probably changes something, so that answers which were read before it would be discarded."""
    if step.is_uncertain:
        return step.verdict is Verdict.UNDECIDED and not step.is_expected_idle
    return not (traits_of(step.action).reads or (step.verdict is Verdict.NONE and traits_of(step.action).exact_check))


def _states_of(resources: Iterable[Resource]) -> list[object]:
    return [(resource.id, resource.change, resource.before, resource.after) for resource in resources]
