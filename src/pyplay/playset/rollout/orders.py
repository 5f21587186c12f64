"""Operator orders for a rollout. Each returns the next state, or raises PlaysetError if it does not apply."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.playset.errors import PlaysetError
from pyplay.playset.rollout.gates import survey
from pyplay.playset.rollout.state import Member, Override, Phase, Rollout
from pyplay.playset.rollout.transitions import restarted
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Collection, Sequence

    from pyplay.playset.definition.model import Playset


@dataclass(frozen=True, slots=True)
class Order:
    """An order given at `now` for the applications `names`; by default, for all to which it applies."""

    playset: Playset
    now: float
    names: Collection[str] = ()

    def pause(self, rollout: Rollout) -> Rollout:
        """Start no more syncs or removals. Running ones finish."""
        return replace(rollout, paused=True)

    def resume(self, rollout: Rollout) -> Rollout:
        """Go on after a pause."""
        if not rollout.paused:
            raise self._refusal("it is not paused; use `promote` to start a waiting step")
        return replace(rollout, paused=False, fresh_after=self.now)

    def promote(self, rollout: Rollout) -> Rollout:
        """Start the step that waits for approval, or end the current soak."""
        gates = survey(replace(rollout, fresh_after=0), self.playset, self.now)
        if gates.current is not None and gates.unpromoted:
            return replace(rollout, promoted=(*rollout.promoted, gates.current), fresh_after=self.now)
        if gates.current is not None and gates.current in gates.soaking:
            return replace(rollout, soaked=(*rollout.soaked, gates.current), fresh_after=self.now)
        raise self._refusal("no step is waiting for approval or soaking")

    def abort(self, rollout: Rollout) -> Rollout:
        """Abandon the current revisions: applications that do not have them yet will not get them."""
        members = [each for each in rollout.members.values() if each.phase is not Phase.HEALTHY and not each.override]
        chosen = self._chosen(rollout, members, "nothing is being rolled out")
        return rollout.updated(replace(member, override=Override.ABORTED) for member in chosen)

    def retry(self, rollout: Rollout) -> Rollout:
        """Sync failed applications again, and lift `abort`, `rollback` and `skip`."""
        members = [member for member in rollout.members.values() if member.stalled or member.override]
        chosen = self._chosen(rollout, members, "nothing has failed or been aborted, rolled back or skipped")
        retried = (replace(each, override=None, synced_at=None if each.stalled else each.synced_at) for each in chosen)
        return rollout.updated((restarted(member, "retried", self.now) for member in retried), fresh_after=self.now)

    def rollback(self, rollout: Rollout) -> Rollout:
        """Return the applications of the latest rollout to their last healthy revisions."""
        members = [
            member
            for member in rollout.members.values()
            if member.generation == rollout.generation or member.phase is not Phase.HEALTHY
        ]
        chosen = [member for member in self._chosen(rollout, members, "nothing was rolled out") if not member.removal]
        if not any(member.fallback for member in chosen):
            raise self._refusal("there is no earlier healthy revision")
        return rollout.updated(
            restarted(
                replace(member, override=Override.ROLLED_BACK), f"rollback to {member.fallback.revision[:8]}", self.now
            )
            if member.fallback
            else replace(member, override=Override.ABORTED)
            for member in chosen
        )

    def skip(self, rollout: Rollout) -> Rollout:
        """Continue the rollout without these applications."""
        chosen = self._chosen(rollout, [], "name the applications to skip with --app")
        skipped = (replace(member, override=Override.SKIPPED) for member in chosen)
        return rollout.updated(each if each.is_current else restarted(each, "skipped", self.now) for each in skipped)

    def sync(self, rollout: Rollout) -> Rollout:
        """Sync the named applications even if they have their target revision."""
        members = (member for name, member in rollout.members.items() if name in self.names)
        return rollout.updated(
            restarted(replace(each, synced_at=None), "selected by --app", self.now) for each in members
        )

    def _chosen(self, rollout: Rollout, default: Sequence[Member], otherwise: str) -> Sequence[Member]:
        chosen = [member for name, member in rollout.members.items() if name in self.names] if self.names else default
        if not chosen:
            raise self._refusal(otherwise)
        return chosen

    def _refusal(self, reason: str) -> PlaysetError:
        hint = "run `pyplay rollout status` to see its state"
        return PlaysetError.of("rollout-order", f"{self.playset.name}: {reason}", help=hint)
