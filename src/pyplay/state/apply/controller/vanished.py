"""Forget the files that no task declares any more, and that no longer exist.

For example, each deployment unpacks `releases/N`, and a command deletes the older releases. Without this, every later
plan would load their entries, and list them as orphans. A prune would only drop those entries.

An entry is dropped only when two applies in a row have not declared it. So an undo of the latest apply finds all
entries of the one before, and a drift check can then report what is missing.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from functools import cached_property, partial
from pathlib import PurePosixPath

from pyplay.base.state import is_before
from pyplay.ledger.documents import update
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.model import Claim, Key, LedgerEntry, Ownership, Transaction
from pyplay.ledger.prefetch import each_scope, in_groups
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.selection import Entries
from pyplay.ledger.store.sql import Ledger
from pyplay.state.plan.model.reports import key_of
from pyplay.state.plan.model.steps import Plan
from pyplay.state.recording.api import LastDeclared


def forget_vanished(ledger: Ledger, stack: str, plan: Plan, missing: Iterable[Key]) -> None:
    """Drop the entries of `stack` for the obsolete files among those that are `missing` on their hosts.

    Call this before the tasks of `plan`, which must have no removals. Raises LedgerError.
    """
    if not plan.orphans.unwanted:  # the project still declares every claim
        return
    by_scope: defaultdict[str, set[Key]] = defaultdict(set)
    for key in missing:
        by_scope[key.scope].add(key)
    search = _VanishedSearch(ledger, stack, plan)
    for scopes in in_groups(by_scope):
        update(ledger, partial(search.transaction_for, {scope: by_scope[scope] for scope in scopes}))


class _VanishedSearch:
    """Finds the entries to forget."""

    def __init__(self, ledger: Ledger, stack: str, plan: Plan) -> None:
        self._ledger = ledger
        self._stack = stack
        self._plan = plan
        self._undeclared = set(plan.orphans.unwanted)  # the host and `Claim.order` of each claim that no task declares

    def transaction_for(self, missing: dict[str, set[Key]]) -> Transaction:
        """Return the deletions for the resources that are `missing` in each scope."""
        forgotten: dict[Key, LedgerEntry] = {}
        for scope, view in each_scope(self._ledger, missing, Entries.WITHOUT_MEMBERS):
            entries = view.entries_without_members(scope).values()
            forgotten |= {entry.key: entry for entry in self._vanished(entries, missing[scope])}
        members = self._ledger.members_of([key for key in forgotten if key.kind == "archive"])
        forgotten |= {key: entry for key, entry in members.items() if self._is_obsolete(entry)}
        return Transaction(remove=[*forgotten.values()])

    def _vanished(self, entries: Iterable[LedgerEntry], missing: Collection[Key]) -> Iterator[LedgerEntry]:
        """Yield the obsolete `entries` that are `missing`, or that belong to a missing directory or archive."""
        obsolete = [entry for entry in entries if self._is_obsolete(entry)]
        gone = {entry.key.id for entry in obsolete if entry.key in missing and not _may_be_restored(entry)}
        gone_paths = {resource.identity for resource in gone if kind_of(resource.kind).is_container}
        for entry in obsolete:
            path = PurePosixPath(entry.key.id.file)
            is_inside = not gone_paths.isdisjoint(map(str, (path, *path.parents)))
            # For a file that was unpacked from an archive, `along[0]` is that archive.
            is_of_gone_archive = all(claim.is_of_member and claim.along[0] in gone for claim in entry.claims)
            if entry.key.id in gone or is_inside or is_of_gone_archive:
                yield entry

    def _is_obsolete(self, entry: LedgerEntry) -> bool:
        """Whether `entry` describes only files, and no task declares it any more."""
        kind = kind_of(entry.key.kind)
        if not (kind.affects_one_path or kind.is_tree) or not entry.is_readable or entry.key in self._planned:
            return False
        # A task has deleted the file. The search for orphans drops such an entry.
        if entry.attributes is None:
            return False
        return bool(entry.claims) and all(map(self._has_ended, entry.claims))

    def _has_ended(self, claim: Claim) -> bool:
        """Whether neither this apply nor the previous one declares `claim`."""
        # A lifecycle rule may protect the resource, or have a prune run an action.
        if claim.stack != self._stack or claim.lifecycle or not claim.present:
            return False
        if claim.is_of_member:  # the file was unpacked from an archive, and has no declaration of its own
            return True
        if (claim.host, claim.order) not in self._undeclared:
            return False
        return is_before(self._last_declared.of(claim.host, claim.order).name, self._previous_runs.get(claim.host, ""))

    @cached_property
    def _planned(self) -> set[Key]:
        steps = ((host, step) for host, host_plan in self._plan.hosts.items() for step in host_plan.steps)
        return {key_of(host, step, each) for host, step in steps for each in (*step.resources, *step.outlook.preview)}

    @cached_property
    def _last_declared(self) -> LastDeclared:
        return LastDeclared(self._ledger, self._stack)

    @cached_property
    def _previous_runs(self) -> dict[str, str]:
        """By host, the stack's latest run that has not been undone. The present one has not seen any host yet."""
        runs = (run for run in read_runs(self._ledger) if run.stack == self._stack and not (run.reverts or run.undone))
        return {host: run.name for run in runs for host in run.seen}


def _may_be_restored(entry: LedgerEntry) -> bool:
    """Whether `entry` may have the content that a file had before pyplay changed it."""
    is_directory = kind_of(entry.key.kind).is_tree or (entry.original or {}).get("type") == "directory"
    return entry.ownership is Ownership.ADOPTED and not is_directory
