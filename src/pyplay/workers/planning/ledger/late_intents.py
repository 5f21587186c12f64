"""Intents for the calls that a plan could not foresee. The apply probes such a call just before it makes it."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.ledger import intents
from pyplay.plan.reports import reports_of
from pyplay.startup.dataclass import replace
from pyplay.workers.lookahead.guard import refuse_ahead
from pyplay.workers.planning.examine import Finding, Terms, examine
from pyplay.workers.task.task_run import OPEN

if TYPE_CHECKING:
    from collections.abc import Mapping

    from pyplay.plan.model import Step
    from pyplay.workers.planning.ledger.witness import StackObserver
    from pyplay.workers.task.context import TaskContext
    from pyplay.workers.task.remote import TaskRemote


async def probe(
    context: TaskContext, remote: TaskRemote, name: str, args: Mapping[str, Any], how: Mapping[str, Any]
) -> Finding | None:
    """Return what a call would change now, None for nothing. Raises as `Remote.module` does, and NotAhead."""
    if not remote.declares_resources(name):
        return None
    refuse_ahead()
    # Through the task's own gate, the probe would take the call's turn and let later tasks go before it.
    aside = context.remote(replace(remote.request, gate=OPEN, check_mode=True, diff=False, background=None))
    finding = await examine(aside, name, args, Terms(), blobs=how.get("blobs"))
    return finding if any(each.changes for each in finding.resources) else None


def announce(witness: StackObserver, host: str, step: Step) -> None:
    """Write the intents of `step`. Raises LedgerError."""
    intents.add(witness.ledger, reports_of(witness.stack, host, step, witness.ledger.codec), witness.run)
