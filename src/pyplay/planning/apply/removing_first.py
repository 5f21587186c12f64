"""Begin a planned replacement, just before the task that makes the new resource runs.

As in Terraform, the old resource is removed first. Under `create_before_destroy` it stays for now, and `applying`
removes it after all tasks. A replacement that comes from `replace_triggered_by` *watches* other tasks, and happens
only if one of them has really changed something in this apply.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.model import WATCHES
from pyplay.planning.calls.direct_mode import DirectAccess
from pyplay.planning.model.removals import RemovalAnswer, Status
from pyplay.planning.model.replacements import CREATE_FIRST, SPREAD_FROM
from pyplay.planning.model.steps import Step, Verdict

if TYPE_CHECKING:
    from pyplay.planning.lifecycle.item import ItemRules
    from pyplay.planning.record.item_recorder import ItemRecorder


async def begin_replacement(recorder: ItemRecorder, rules: ItemRules, step: Step) -> RemovalAnswer | None:
    """Begin the planned replacement of `step`. Return the outcome of its removals, or None if it has none."""
    replacement, ledger_view, item = step.replacement, recorder.ledger_view, recorder.item
    if SPREAD_FROM in step.lifecycle:  # the task has `create_before_destroy` only because another task has it
        recorder.rules |= {CREATE_FIRST: True, SPREAD_FROM: step.lifecycle[SPREAD_FROM]}
    if WATCHES in step.lifecycle:
        recorder.rules[WATCHES] = step.lifecycle[WATCHES]
    if replacement is None or ledger_view is None or recorder.is_check_mode:
        return None
    is_same_address = step.address == item.task.address
    # Check the triggers again. Even a trigger that was certain in the plan does not fire if the watched task failed
    # and the host continued.
    if replacement.watches and not ledger_view.lifecycle.history.has_fired(
        item.host, replacement.watches, exact=is_same_address
    ):
        if not replacement.renames:
            return None
        replacement = replace(replacement, forced=False, reapplied=frozenset())
    removed = None
    if replacement.removes_first and replacement.removals:
        from pyplay.planning.remove.removal_calls import remove_replaced  # noqa: PLC0415  # rarely needed

        # Another host may have recorded a resource in a cloud or a database server. Only that host's machine gets the
        # recorded arguments.
        machine = replacement.removals[0].machine
        target = item.target if machine == recorder.machine() else machine
        access = DirectAccess(item.context, item.task, item.host, target)
        removed = await remove_replaced(ledger_view.ledger, replacement.removals, ledger_view.run, access)
        for text in removed.complaints:
            item.templar().notices.append(Diagnostic("action-failed", text, severity=Severity.WARNING))
    if removed is None or removed.status is Status.DONE:
        rules.is_renewed = replacement.forced  # the same resource is made anew, and not one with another name
        recorder.replacement = replace(replacement, sure=True)  # it no longer depends on a trigger
    return removed


def after_removal(step: Step) -> Step:
    """Return `step`, reduced to what can still be checked after its old resources have been removed.

    The arguments can still be checked. So can the values that change by themselves, such as a package's latest version.
    """
    calls = tuple(call for call in step.calls if any(resource.moving for resource in call.resources))
    return replace(step, verdict=Verdict.CHANGE, calls=calls)
