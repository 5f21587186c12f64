"""Lifecycle rules in an apply: remove the resources that the plan replaces, just before their task runs."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.diagnostics.model import Diagnostic, Severity
from pyplay.planning.model.removals import RemovalAnswer, Status
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM
from pyplay.planning.model.steps import Step, Verdict
from pyplay.planning.record.direct_mode import DirectAccess
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.planning.lifecycle.item import ItemRules
    from pyplay.planning.record.recording import ItemRecorder


async def begin_replacement(recorder: ItemRecorder, rules: ItemRules, step: Step) -> RemovalAnswer | None:
    """Begin the planned replacement of `step`. Return the outcome of its removals, or None if it has none."""
    planned, ledger_view, item = step.replacement, recorder.ledger_view, recorder.item
    if SPREAD_FROM in step.lifecycle:
        recorder.rules |= {CREATE_FIRST: True, SPREAD_FROM: step.lifecycle[SPREAD_FROM]}
    if planned is None or ledger_view is None or recorder.is_check_mode:
        return None
    exact = step.address == item.task.address
    # Check the triggers again. Even a trigger that was certain in the plan does not fire if the watched task failed
    # and the host continued.
    if planned.watches and not ledger_view.lifecycle.history.has_fired(item.host, planned.watches, exact=exact):
        return None
    outcome = None
    if planned.removes_first and planned.removals:
        from pyplay.planning.remove.replaced import remove_replaced  # noqa: PLC0415  # rarely needed

        # Another host may have recorded a resource at an endpoint. Only its machine gets the recorded arguments.
        machine = planned.removals[0].machine
        target = item.target if machine == recorder.machine() else machine
        access = DirectAccess(item.context, item.task, item.host, target)
        outcome = await remove_replaced(ledger_view.ledger, planned.removals, access)
        for text in outcome.complaints:
            item.templar().notices.append(Diagnostic("action-failed", text, severity=Severity.WARNING))
    if outcome is None or outcome.status is Status.DONE:
        rules.is_renewed, recorder.replacement = planned.forced, replace(planned, sure=True)
    return outcome


def after_removal(step: Step) -> Step:
    """Return `step`, reduced to what can still be checked after its old resources have been removed.

    The arguments can still be checked. So can the values that change by themselves, such as a package's latest version.
    """
    calls = tuple(call for call in step.calls if any(resource.moving for resource in call.resources))
    return replace(step, verdict=Verdict.CHANGE, calls=calls)
