"""Taint the resources whose `replace_triggered_by` has fired in a run that could not replace them.

Say that the task "Cache" has `replace_triggered_by: [Schema]`. `apply --tags schema` changes "Schema", and never
reaches "Cache". The next plan would find "Schema" unchanged, and keep the old cache. So the claim of "Cache" stores
the rule (`WATCHES`), and each run ends by comparing the stored rules with its own changes.
"""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Collection
from typing import NamedTuple

from pyplay.base.dataclass import replace
from pyplay.ledger.drift import drifted_attributes
from pyplay.ledger.model import WATCHES, Claim, Key, LedgerEntry, Transaction
from pyplay.ledger.resources.model import Change
lazy from pyplay.ledger.claims import Report
lazy from pyplay.ledger.store.sql import Ledger


def changed_elsewhere(entry: LedgerEntry | None, report: Report) -> set[str]:
    """Return the attributes that are already as the task of `report` wants them, but not as it has last applied them.

    That is the trace of a run without the ledger. An attribute that another task manages, too, proves nothing.
    """
    claim = report.claim
    before = report.resource.before
    after = report.resource.after
    if entry is None or before is None or after is None:
        return set()
    own: set[str] = set()
    of_other_tasks: set[str] = set()
    for recorded in entry.claims:
        if recorded.claimant == claim.claimant:
            own.update(recorded.watched)
        elif (recorded.address, recorded.item) != (claim.address, claim.item):
            of_other_tasks.update(recorded.watched)
    names = (own - of_other_tasks).intersection(claim.watched, drifted_attributes(entry, before))
    return {name for name in names if before[name] == after.get(name)}


class _ItemChange(NamedTuple):
    """What a loop item has changed in a scope. It `is_new` if it has created a resource that it had no claim on."""

    item: str
    scope: str
    attributes: frozenset[str]
    is_new: bool


class FiredTriggers:
    """Collects the changes of one run."""

    def __init__(self, ledger: Ledger) -> None:
        self._ledger = ledger
        # By stack, host and address.
        self._changes: defaultdict[tuple[str, str, str], set[_ItemChange]] = defaultdict(set)
        self._made: set[Key] = set()  # the resources that this run has created or replaced

    def note(self, previous: LedgerEntry | None, report: Report) -> None:
        """Note what `report` changes in the entry `previous`."""
        claim = report.claim
        resource = report.resource
        if claim.implied:
            return
        attributes = changed_elsewhere(previous, report)
        if not (attributes or resource.changes or report.replaces):
            return
        before = resource.before or {}
        after = resource.after or {}
        attributes.update(name for name in after or before if before.get(name) != after.get(name))
        creates = resource.change is Change.CREATE
        if creates or report.replaces:
            self._made.add(report.key)
        was_claimed = previous is not None and any(each.claimant == claim.claimant for each in previous.claims)
        is_new = creates and not was_claimed and not report.replaces
        change = _ItemChange(claim.item, report.key.scope, frozenset(attributes), is_new)
        self._changes[claim.stack, claim.host, claim.address].add(change)

    def tainting_transaction(self, decided: Collection[Key]) -> Transaction:
        """Return the write that taints the resources whose rule has fired, except those `decided` by the apply."""
        transaction = Transaction()
        if not self._changes:
            return transaction
        for entry in self._ledger.entries_with_triggers():
            is_from_earlier_run = entry.attributes is not None and entry.key not in self._made
            if not is_from_earlier_run or entry.tainted or entry.key in decided:
                continue
            if any(map(self._fires, entry.claims)):
                transaction.put.append(replace(entry, tainted=True))
        return transaction

    def _fires(self, claim: Claim) -> bool:
        """Whether this run has made a change that the `replace_triggered_by` of `claim` names."""
        if claim.implied:
            return False
        for address, item, attribute in claim.lifecycle.get(WATCHES) or ():
            task = claim.stack, claim.host, address
            for change in self._changes.get(task, ()):
                # A rule that names no item or no attribute matches any.
                matches = item in ("", change.item) and attribute in ("", *change.attributes)
                if matches and (not change.is_new or self._had_resources((*task, change.item), change.scope)):
                    return True
        return False

    def _had_resources(self, claimant: tuple[str, ...], scope: str) -> bool:
        """Whether `claimant` managed something before this run. Its very first resource triggers nothing."""
        older = (entry for key, entry in self._ledger.entries(scope).items() if key not in self._made)
        return any(claim.claimant == claimant and not claim.implied for entry in older for claim in entry.claims)
