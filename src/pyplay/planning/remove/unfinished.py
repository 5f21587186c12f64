"""What `destroy` and `undo` cannot see in the ledger's entries: the changes of an apply that has not ended.

An apply records a change as an *intent* before it makes it. While it runs, or while its host cannot be asked, the
resource has no entry. A command that looked only at entries would report that nothing is left.

So both commands first wait for running applies, and ask the hosts what interrupted ones have done. They name whatever
is still unknown, and fail.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.language.inventory.patterns import select_names
from pyplay.ledger import intents
from pyplay.ledger.documents import INTENT
from pyplay.ledger.locks import scope_lock
from pyplay.ledger.model import CONTROLLER
from pyplay.planning.record.opening import locks_of
from pyplay.planning.record.recovery import recover

if TYPE_CHECKING:
    from pyplay.ledger.model import LedgerEntry
    from pyplay.ledger.store.sql import Ledger
    from pyplay.run.project import Project


def settle_applies(project: Project, ledger: Ledger, stack: str, *, waits: bool) -> None:
    """Record what interrupted applies of `stack` have changed. Hosts outside `--limit` do not hold this up.

    With `waits`, first wait up to `--lock-timeout` for the applies that still run. Raises LockedError.
    """
    hosts = _limited_hosts(project)
    running = {name for name, holder in ledger.locks().items() if holder.operation == f"apply {stack}"}
    if hosts is not None:
        running &= set(map(scope_lock, hosts))
    if waits and running:
        with locks_of(project, ledger, f"wait for {stack}") as locks:
            locks.take(running)  # only to wait for them; they are released at once
    if hosts is None:
        recover(project, ledger, ledger.scopes(stack), stack)
    else:
        recover(project, ledger, hosts)


def unsettled(project: Project, ledger: Ledger, stack: str) -> list[LedgerEntry]:
    """Return the resources on the selected hosts that an apply of `stack` may or may not have changed."""
    hosts = _limited_hosts(project)
    entries = (intent.entry for document in ledger.documents(INTENT) for intent in intents.read(ledger, document))
    # The entry of an intent has one claim, which names the playbook (`stack`) and host of the task.
    of_stack = (entry for entry in entries if entry.claims[0].stack == stack)
    return [entry for entry in of_stack if hosts is None or entry.claims[0].host in hosts]


def _limited_hosts(project: Project) -> set[str] | None:
    """Return the hosts that `--limit` selects, or None without that option."""
    limit = project.options.limit
    return set(select_names(project.inventory, ["all", CONTROLLER], limit=limit)) if limit else None
