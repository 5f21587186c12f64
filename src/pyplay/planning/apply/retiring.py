"""Finish the replacements after the tasks of an apply, by removing the old resources that are still there."""

from __future__ import annotations

from functools import partial
from typing import TYPE_CHECKING

from pyplay.ledger.documents import RUN, update
from pyplay.ledger.model import Transaction
from pyplay.planning.apply.applier import Applier, ReplacementProgress
from pyplay.planning.model.reports import key_of
from pyplay.planning.remove.order import in_order
from pyplay.planning.remove.pruning import recheck_orphans
from pyplay.planning.remove.remover import Remover, group_removals
from pyplay.playbook.addresses import stable_address
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.ledger.model import Key
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.removals import Removal
    from pyplay.planning.model.steps import Plan


def retire(remover: Remover, applier: Applier, stack: str, run: str, *, code: int) -> int:
    """Remove the old resources of `create_before_destroy` tasks, and return the final exit code.

    `run` is the apply's name in the ledger, and `code` is the exit code of its tasks. If any task failed on a host,
    that host keeps its old resources. This holds even if the failure was rescued, because the rescue may have switched
    back to the old resources.
    """
    replacing = applier.replacing or ReplacementProgress()
    _taint_missed(remover.ledger, applier.plan, replacing)
    due_removals: list[Removal] = []
    kept_hosts: set[str] = set()
    for host, _, replacement in applier.plan.replacements:
        if replacement.removals and not replacement.removes_first:
            if applier.keeps_old_resources(host, code):
                kept_hosts.add(host)
            else:
                due_removals += replacement.removals
    if kept_hosts:
        remover.print_line(
            f"The old resources on {', '.join(sorted(kept_hosts))} are kept until an apply finishes without failures."
        )
    if any(replacement.removes_first for replacement in replacing.started.values()) or any(
        removal.changes for removal in due_removals
    ):
        update(remover.ledger, partial(_mark_irreversible, remover.ledger, run))
    if not due_removals:
        return code
    ordered = [
        removal
        for group in group_removals(due_removals, lambda removal: removal.key.scope).values()
        for removal in in_order(group)
    ]
    code, counts = remover.carry_out(list(recheck_orphans(remover, ordered, run)), stack, "prune")
    remover.print_line(f"Old resources: {counts}.")
    return code


def _mark_irreversible(ledger: Ledger, run: str) -> Transaction:
    """Return the ledger write that marks `run` as impossible to undo.

    `undo` would remove the new resources, but could not bring back the old ones that they replaced.
    """
    document = ledger.document(RUN, run)
    return Transaction(put=[replace(document, body={**document.body, "replaced": True})])


def _taint_missed(ledger: Ledger, plan: Plan, replacing: ReplacementProgress) -> None:
    """Mark resources as *tainted* if they were due for replacement, but their host stopped before reaching the task.

    Their `replace_triggered_by` trigger has fired and will not fire again. The next apply replaces a tainted resource
    even without a trigger.
    """
    missed = {
        key_of(host, step, resource)
        for host, step, replacement in plan.replacements
        if (host, stable_address(step.address), step.item) not in replacing.started
        and replacing.history.has_fired(host, replacement.watches)
        for resource in step.managed
        if resource.id in replacement.resources
    }
    for scope in {key.scope for key in missed}:
        update(ledger, partial(_taint_batch, ledger, scope, missed))


def _taint_batch(ledger: Ledger, scope: str, keys: set[Key]) -> Transaction:
    return Transaction(
        put=[replace(entry, tainted=True) for key, entry in ledger.entries(scope).items() if key in keys]
    )
