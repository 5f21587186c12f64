"""Begin a planned replacement in a worker: check that it is still due, and perhaps remove the old resources."""

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.ledger.model import WATCHES
from pyplay.state.calls.direct_mode import DirectAccess
from pyplay.state.plan.model.removals import RemovalAnswer, Status
from pyplay.state.plan.model.replacements import CREATE_FIRST, SPREAD_FROM
from pyplay.state.plan.model.steps import Step, Verdict
lazy from pyplay.state.lifecycle.item_rules import ItemRules
lazy from pyplay.state.recording.worker.api import ItemRecorder
lazy from pyplay.state.removal.execute.remove_replaced import remove_replaced


async def begin_replacement(recorder: ItemRecorder, rules: ItemRules, step: Step) -> RemovalAnswer | None:
    """Begin the planned replacement of `step`. Return the outcome of its removals, or None if it has none.

    As in Terraform, the old resource is removed first. Under `create_before_destroy` it stays for now, and
    `controller.removals` removes it after all tasks. A replacement that comes from `replace_triggered_by` happens only
    if one of the tasks that it names, its `watches`, has really changed something in this apply.
    """
    replacement = step.replacement
    ledger_view = recorder.ledger_view
    item = recorder.item
    if SPREAD_FROM in step.lifecycle:  # the task has `create_before_destroy` only because another task has it
        recorder.rules |= {CREATE_FIRST: True, SPREAD_FROM: step.lifecycle[SPREAD_FROM]}
    if WATCHES in step.lifecycle:
        recorder.rules[WATCHES] = step.lifecycle[WATCHES]
    if replacement is None or ledger_view is None or recorder.is_check_mode:
        return None
    is_same_address = step.address == item.task.address
    # Check the triggers again. Even a trigger that was certain in the plan does not fire if the watched task failed
    # and the host continued.
    history = ledger_view.lifecycle.history
    if replacement.watches and not history.has_fired(item.host, replacement.watches, exact=is_same_address):
        if not replacement.renames:
            return None
        # Resources that get new names are replaced without any trigger. Only the triggered part is dropped.
        replacement = replace(replacement, forced=False, reapplied=frozenset())
    removed = None
    if replacement.removes_first and replacement.removals:
        # Another host may have recorded a resource in a cloud or a database server. Only that host's machine gets the
        # recorded arguments.
        machine = replacement.removals[0].machine
        target = item.target if machine == recorder.machine() else machine
        access = DirectAccess(item.context, item.task, item.host, target)
        removed = await remove_replaced(ledger_view.ledger, replacement.removals, ledger_view.run, access)
        for text in removed.complaints:
            item.templar().notices.append(Diagnostic("action-failed", text, severity=Severity.WARNING))
        if removed.status is Status.DONE and removed.reason and not replacement.forced:  # a removed user's home remains
            item.templar().notices.append(Diagnostic("task-warning", removed.reason, severity=Severity.WARNING))
    if removed is None or removed.status is Status.DONE:
        rules.is_recreated = replacement.forced  # the same resource is created again, and not one with another name
        recorder.replacement = replace(replacement, sure=True)  # it no longer depends on a trigger
    return removed


def after_removal(step: Step) -> Step:
    """Return `step`, reduced to what can still be checked after its old resources have been removed.

    The arguments can still be checked. So can the values that change by themselves, such as a package's latest version.
    """
    # `moving` names the attributes that change by themselves.
    calls = tuple(call for call in step.calls if any(resource.moving for resource in call.resources))
    return replace(step, verdict=Verdict.CHANGE, calls=calls)
