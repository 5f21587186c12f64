"""Write the intents of a call just before the call is sent. This runs in a worker.

An *intent* is a ledger record that announces a change before it is made, so that an interrupted apply can be recovered.
Recovery takes a resource that matches an intent for pyplay's own work. So a call that is never sent must have none.

The intents for planned changes are taken from the plan. Any other call is first run in check mode, to learn what it
will change.
"""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from pyplay.ledger.documents import update
from pyplay.ledger.machines import recording_batch
from pyplay.planning.record.examine import Finding, Terms, examine
from pyplay.source.blocking import refuse_ahead
from pyplay.startup.dataclass import replace
from pyplay.tasks.task_run import NO_GATE

if TYPE_CHECKING:
    from collections.abc import Awaitable

    from pyplay.planning.model.steps import Step
    from pyplay.planning.record.ledger_view import LedgerView
    from pyplay.tasks.context import TaskContext
    from pyplay.tasks.parts import RemoteCall


async def probe(context: TaskContext, call: RemoteCall) -> Finding | None:
    """Run a call in check mode, and return its result and resources. Return None if it would change nothing.

    Raises NotAhead if look-ahead is evaluating the task early. The errors of `Remote.module` propagate.
    """
    if not call.remote.declares_resources(call.name):
        return None
    # Look-ahead starts a task before the previous one has ended, but the probe must see what that one has done.
    refuse_ahead()
    # Bypass the task's gate, through which look-ahead sees its calls. It would mistake the probe for the real call,
    # and would send later tasks before the real call.
    remote = context.remote(replace(call.remote.request, gate=NO_GATE, check_mode=True, diff=False, background=None))
    finding = await examine(remote, call.name, call.args, Terms(identify=True), blobs=call.options.get("blobs"))
    return finding if any(resource.changes for resource in finding.resources) else None


def announce(ledger_view: LedgerView, host: str, step: Step) -> Awaitable[None]:
    """Write the intents of `step`, a task's predicted changes, unless its machine may be an impostor.

    Raises LedgerError.
    """
    ledger, machine = ledger_view.ledger, step.scope or host
    # The controller records a machine when it gets the task's result. After a crash it never would, so do that now.
    for identity in ledger_view.machines.unreported.get(machine, ()):
        update(ledger, partial(recording_batch, ledger, {machine: identity}, replaces=False))
    reports = ledger_view.reports_of(host, step)
    ledger_view.note_intents(host, step.address, reports)
    return ledger_view.intent_writer.add(reports)
