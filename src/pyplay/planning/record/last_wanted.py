"""Record which run last wanted each resource, so that no older plan or checkout removes it.

Say that you save a plan that prunes `blog.conf`, and a colleague then applies a playbook that still has the file. That
changes nothing in the file's entry, so only this record shows that your plan is out of date.

A run counts as wanting every *claim* (a task's record for a resource) of its hosts, except those that its plan has
found ended. It need not report the resource: a task with `when: not installed.stat.exists` does so only once.

So the document is small. For each host it has the `latest` run, and under `earlier` the claims that this run did not
want, each with the last run that did.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING, Any, NamedTuple

from pyplay.ledger.documents import WANTED
from pyplay.planning.model.checkout import Checkout
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator

    from pyplay.ledger.model import Document
    from pyplay.ledger.store.sql import Ledger
    from pyplay.planning.model.steps import Plan

ClaimId = tuple[str, int]
"""The host of a claim, and its `Claim.order`."""


class WantingRun(NamedTuple):
    """A run. `serial` is the ledger's count of writes after it began, which orders it without trusting a clock."""

    name: str = ""
    serial: int = 0
    checkout: Checkout = Checkout()


class LastWanted:
    """The runs that last wanted the claims of `stack`."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self.document = ledger.document(WANTED, stack)
        self.hosts: dict[str, Any] = self.document.body or {}

    def of(self, host: str, order: int) -> WantingRun:
        """Return the run that last wanted a claim. It is empty if no run is recorded."""
        if host not in self.hosts:
            return WantingRun()
        name, serial, checkout = self.hosts[host]["earlier"].get(str(order), self.hosts[host]["latest"])
        return WantingRun(name, serial, Checkout(*checkout))


def wanted_document(
    ledger: Ledger, stack: str, run: WantingRun, hosts: Collection[str], unwanted: Iterable[ClaimId] = ()
) -> Document:
    """Return the document to store if `run` wants all claims of `hosts` but the `unwanted` ones."""
    orders = defaultdict[str, list[int]](list)
    for host, order in unwanted:
        orders[host].append(order)
    before = LastWanted(ledger, stack)
    new = {
        host: {"latest": run, "earlier": {str(order): before.of(host, order) for order in orders[host]}}
        for host in hosts
    }
    return replace(before.document, body=before.hosts | new)


def outdated_removals(plan: Plan, ledger: Ledger) -> Iterator[str]:
    """Yield a message for each orphan of `plan` that it would remove, although a newer run has wanted it."""
    if plan.ledger is None:
        return
    wanted, unwanted = LastWanted(ledger, plan.ledger.stack), set(plan.orphans.unwanted)
    removals = list(plan.orphans.removals) if plan.orphans.prunes else []
    for _, _, replacement in plan.replacements:  # a replacement removes its task's orphans even without --prune
        removals += (each for each in replacement.removals if (each.claim.host, each.claim.order) in unwanted)
    for removal in (removal for removal in removals if removal.is_work):
        runs = (wanted.of(claim.host, claim.order) for claim in removal.claims)
        if newer := next((run for run in runs if run.serial > plan.ledger.serial), None):
            yield f"{removal.entry.shown} was still wanted by the newer run {newer.name}"
