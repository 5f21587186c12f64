"""Work with an entry that has thousands of claims, without going through all of them for each report.

A *claim* says that a task or loop item manages the entry's resource. A loop that edits one file makes one per item.
"""

from __future__ import annotations

from collections import Counter
from typing import TYPE_CHECKING

from pyplay.ledger.drift import names_to_watch
from pyplay.ledger.model import Claim, LedgerEntry
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Iterable

MANY_CLAIMS = 16
"""An entry with more claims than this is worth an index."""


class ClaimIndex:
    """The `claims` of one entry, in order."""

    def __init__(self, claims: Iterable[Claim]) -> None:
        self._claims: dict[object, Claim] = {}
        self._watched, self._runs = Counter[str](), Counter[str]()
        for number, claim in enumerate(claims):
            # Claims that cannot be decrypted may look as if they had the same claimant.
            self._claims[number if claim.claimant in self._claims else claim.claimant] = claim
            self._count(claim, 1)

    @property
    def claims(self) -> tuple[Claim, ...]:
        """All claims."""
        return tuple(self._claims.values())

    def condense(self, entry: LedgerEntry, claimant: tuple[str, ...] = ()) -> LedgerEntry:
        """Return `entry` with only the claim of `claimant`, and stand-ins for all others.

        The stand-ins say which attributes any claim watches, and whether all claims are from one run.
        """
        watched = tuple(name for name in names_to_watch(entry.attributes or {}) if self._watched[name])
        run = next(iter(self._runs)) if len(self._runs) == 1 else ""
        others = Claim(stack="", host="", address="", watched=watched, run=run)
        own = self._claims.get(claimant)
        return replace(entry, claims=(others, own or others))

    def update(self, entry: LedgerEntry, claimant: tuple[str, ...]) -> None:
        """Take over the claim of `claimant` from a condensed `entry`. If it has changed, it becomes the last."""
        old, new = self._claims.get(claimant), next(claim for claim in entry.claims if claim.claimant == claimant)
        if new is not old:
            if old is not None:
                self._count(self._claims.pop(claimant), -1)
            self._claims[claimant] = new
            self._count(new, 1)

    def _count(self, claim: Claim, step: int) -> None:
        for name in claim.watched:
            self._watched[name] += step
        self._runs[claim.run] += step
        if not self._runs[claim.run]:
            del self._runs[claim.run]
