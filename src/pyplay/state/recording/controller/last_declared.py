"""Record which run last declared each resource, so that no older plan or checkout removes it.

For example, you save a plan that prunes `blog.conf`, and a colleague then applies a playbook that still has the file.
That changes nothing in the file's entry, so only this record shows that your plan is out of date.

A run counts as declaring every claim of its hosts, except the orphans that its plan found. It need not report the
resource: a task with `when: not installed.stat.exists` does so only once.

So the document is small: for each host it has the last run, and only the claims that this run did not declare.
"""

from collections import defaultdict
from collections.abc import Collection, Iterable, Iterator
from itertools import takewhile

from pyplay.base.state import is_before
from pyplay.ledger.kinds.last_declared import LAST_DECLARED, DeclaringRun, HostRuns
from pyplay.ledger.kinds.run import read_runs
from pyplay.ledger.model import Claim, Document, LedgerEntry
from pyplay.ledger.resources.kinds import kind_of
lazy from pyplay.ledger.store.sql import Ledger
lazy from pyplay.state.plan.model.removals import Removal
lazy from pyplay.state.plan.model.steps import Plan

ClaimId = tuple[str, int]
"""The host of a claim, and its `Claim.order`: the number that it got when it was first recorded."""


class LastDeclared:
    """The runs that last declared the claims of `stack`."""

    def __init__(self, ledger: Ledger, stack: str) -> None:
        self._stored = LAST_DECLARED.stored(ledger, stack)
        self._hosts = self._stored.value

    def of(self, host: str, order: int) -> DeclaringRun:
        """Return the run that last declared a claim. It is empty if no run is recorded."""
        if runs := self._hosts.get(host):
            return runs.earlier.get(order, runs.latest)
        return DeclaringRun()

    def has_ended(self, claim: Claim) -> bool:
        """Whether the last run on the host of `claim` has found that no task declares it."""
        return claim.host in self._hosts and claim.order in self._hosts[claim.host].earlier

    def latest_name(self, host: str) -> str:
        """Return the name of the last run that had `host`, or ""."""
        return self._hosts[host].latest.name if host in self._hosts else ""

    def after(self, run: DeclaringRun, hosts: Collection[str], ended: Iterable[ClaimId]) -> Document:
        """Return the document to store if `run` declares all claims of `hosts` but the `ended` ones."""
        earlier = defaultdict[str, dict[int, DeclaringRun]](dict)
        for host, order in ended:
            earlier[host][order] = self.of(host, order)
        return self._stored.with_value({**self._hosts, **{host: HostRuns(run, earlier[host]) for host in hosts}})


def is_given_up(ledger: Ledger, entry: LedgerEntry, needs_task: bool) -> bool:  # noqa: FBT001  # a callback
    """Whether a change of `entry` is not drift, because the resource is obsolete.

    For example, the archive of version 2 has overwritten the files of version 1.

    `needs_task` is true for a change that matters only while a task declares the resource, such as its deletion. Such a
    change is also ignored if no task declares the resource any more.
    """
    return (needs_task and _is_undeclared(ledger, entry)) or _is_superseded(ledger, entry)


def _is_undeclared(ledger: Ledger, entry: LedgerEntry) -> bool:
    """Whether the last runs found that no task declares `entry` any more."""
    return all(_is_undeclared_claim(ledger, claim) for claim in entry.claims)


def _is_undeclared_claim(ledger: Ledger, claim: Claim) -> bool:
    """Whether a run that has not been undone found that no task declares `claim`."""
    last_declared = LastDeclared(ledger, claim.stack)
    if not last_declared.has_ended(claim):
        return False
    runs = [run for run in read_runs(ledger) if run.stack == claim.stack and claim.host in run.seen and not run.reverts]
    declaring_run = last_declared.of(claim.host, claim.order).name
    later_runs = takewhile(lambda run: run.name != declaring_run, reversed(runs))
    return any(not run.undone for run in later_runs)


def _is_superseded(ledger: Ledger, entry: LedgerEntry) -> bool:
    """Whether `entry` is an archive or a part of a file that is no longer declared, and a later run has overwritten it.

    An archive is also no longer declared if all its tasks have since unpacked another one to the same place, for
    example with `-e version=2`.
    """
    kind = kind_of(entry.key.kind)
    # A kind that `saves_nothing` overwrites files without a backup, as an archive does.
    if not (kind.saves_nothing or kind.is_part):
        return False
    successors: set[tuple[str, ...]] = set()  # the claimants of the same kind of resource there, in later runs
    has_successor = False
    for other in ledger.entries(entry.key.scope).values():
        may_overwrite = kind.is_part or other.key.kind == entry.key.kind
        if may_overwrite and other.key.id.file == entry.key.id.file and is_before(entry.run, other.run):
            has_successor = True
            if other.key.kind == entry.key.kind:
                successors.update(claim.claimant for claim in other.claims if not claim.implied)
    is_replaced = not kind.is_part and all(claim.claimant in successors for claim in entry.claims)
    return has_successor and (is_replaced or _is_undeclared(ledger, entry))


def outdated_removals(plan: Plan, ledger: Ledger) -> Iterator[str]:
    """Yield a message for each resource that `plan` would remove as an orphan, although a newer run declared it."""
    if plan.ledger is None:
        return
    last_declared = LastDeclared(ledger, plan.ledger.stack)
    for removal in _orphan_removals(plan):
        # A file from an archive (`is_of_member`) is declared as long as its archive is, so only the archive is checked.
        runs = (last_declared.of(claim.host, claim.order) for claim in removal.claims if not claim.is_of_member)
        if newer := next((run for run in runs if run.serial > plan.ledger.serial), None):
            yield f"{removal.entry.shown} was still declared in the newer run {newer.name}"


def _orphan_removals(plan: Plan) -> list[Removal]:
    """Return the removals that `plan` carries out for orphans."""
    unwanted = set(plan.orphans.unwanted)
    removals = list(plan.orphans.removals) if plan.orphans.prunes else []
    for _, _, replacement in plan.replacements:  # a replacement removes its task's orphans even without --prune
        removals += (each for each in replacement.removals if (each.claim.host, each.claim.order) in unwanted)
    return [removal for removal in removals if removal.stops_managing]
