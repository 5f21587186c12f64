"""Restore the claims that a run has added, altered or ended.

If a role gets another parameter, the addresses of its tasks change. So each of them makes a new claim, and the old ones
end, although no resource need change. An undo that only dropped the new claims would leave those resources without any.
So a run records each claim that it alters or ends (see `ledger.claims.record_of_claims`), and an undo restores those.
"""

from collections import defaultdict

from pyplay.base.dataclass import replace
from pyplay.base.state import is_before, timed_name
from pyplay.ledger.model import ChangeRecord, Claim, Key, LedgerEntry, Ownership
from pyplay.state.plan.model.removals import Disposition, Removal
from pyplay.state.removal.common.dispositions import other_claims


class FormerClaims:
    """The claims as they were before `run`."""

    def __init__(self, run: str) -> None:
        self._run = run
        self._claims: defaultdict[Key, dict[tuple[str, ...], Claim]] = defaultdict(dict)  # by resource and task
        self._ended: dict[Key, tuple[Claim, ...]] = {}  # of the left resources that the run has claimed again

    def add(self, record: ChangeRecord) -> None:
        """Note the claims in a record that `is_of_claims`."""
        key = record.entry.key
        for claim in record.entry.claims:
            self._claims[key].setdefault(claim.claimant, claim)
        if record.entry.ended:
            self._ended[key] = record.entry.ended

    def restored(self, entry: LedgerEntry) -> LedgerEntry:
        """Return `entry` with the claims that it had before the run."""
        former = dict(self._claims.get(entry.key, {}))
        staying: list[Claim] = []
        for claim in entry.claims:
            if claim.run == self._run and claim.lifecycle:  # an undo lifts no rule such as `prevent_destroy`
                former.pop(claim.claimant, None)
                staying.append(claim)
            elif claim.claimant not in former and not self._is_added(claim):
                staying.append(claim)
        claims = (*former.values(), *staying)
        ended = () if claims else self._ended.get(entry.key, entry.ended)
        if not (claims or ended) and entry.ownership is not Ownership.OBSERVED:
            return entry  # older releases did not record the former claims, and what pyplay has made must stay known
        return replace(entry, claims=claims, ended=ended)

    def _is_added(self, claim: Claim) -> bool:
        """Whether the run has made `claim` for the first time."""
        if claim.run != self._run:
            return False
        first_recorded = timed_name(claim.order / 1e6)  # `order` is that time, in microseconds
        return is_before(self._run, first_recorded)

    def release(self, entry: LedgerEntry) -> Removal | None:
        """Return the removal that restores the claims of a resource which the run has not changed, if one is due."""
        if not is_before(entry.run, self._run) or not entry.is_readable or not entry.claims:
            return None
        before = self.restored(entry)
        differing = (*other_claims(entry, before.claims), *other_claims(before, entry.claims))
        # If a later run has claimed the resource for the same stack and host, its claims have replaced this run's.
        claimed_later = {(claim.stack, claim.host) for claim in entry.claims if is_before(self._run, claim.run)}
        if not differing or any((claim.stack, claim.host) in claimed_later for claim in differing):
            return None
        return Removal(entry=entry, claims=differing, disposition=Disposition.RELEASE, gone=True)
