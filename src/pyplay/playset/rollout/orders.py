"""The commands that an operator can give to a rollout, such as `pyplay playset pause`.

Each method returns the new state of the rollout, or raises PlaysetError if the command does not apply. A
*member* is one application in the rollout, and to *sync* it is to plan and apply its playbook. `state.py` explains the
fields of both.
"""

from __future__ import annotations

from collections.abc import Collection, Sequence

from pyplay.base.dataclass import dataclass, replace
from pyplay.playset.errors import PlaysetError
from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.state import Member, Override, Phase, Rollout
from pyplay.playset.rollout.transitions import restart
lazy from pyplay.playset.definition.model import Playset


@dataclass(frozen=True, slots=True)
class Order:
    """An operator's command, given at the time `now`.

    `names` selects the applications. If it is empty, the command affects every application that it can apply to.
    `prune` is the option of `rollback`.
    """

    playset: Playset
    now: float
    names: Collection[str] = ()
    prune: bool = False

    def pause(self, rollout: Rollout) -> Rollout:
        """Start no more syncs or removals. Running ones finish."""
        return replace(rollout, paused=True)

    def resume(self, rollout: Rollout) -> Rollout:
        """Resume a paused rollout."""
        if not rollout.paused:
            raise self._refusal("it is not paused; use `promote` to start a waiting step")
        return replace(rollout, paused=False, fresh_after=self.now)

    def promote(self, rollout: Rollout) -> Rollout:
        """Start the step that is waiting for approval, or cut short the current step's waiting time (`soak`)."""
        rollout_status = compute_status(replace(rollout, fresh_after=0), self.playset, self.now)
        if rollout_status.promotable is not None:
            return replace(rollout, promoted=(*rollout.promoted, rollout_status.promotable), fresh_after=self.now)
        if rollout_status.current is not None and rollout_status.current in rollout_status.soaking:
            return replace(rollout, soaked=(*rollout.soaked, rollout_status.current), fresh_after=self.now)
        raise self._refusal("no step is waiting for approval or soaking")

    def abort(self, rollout: Rollout) -> Rollout:
        """Stop rolling out the current revisions. Applications that do not have their revision yet will not get it."""
        members = [
            member for member in rollout.members.values() if member.phase is not Phase.HEALTHY and not member.override
        ]
        selected = self._select(rollout, members, "nothing is being rolled out")
        return rollout.updated(replace(member, override=Override.ABORTED) for member in selected)

    def retry(self, rollout: Rollout) -> Rollout:
        """Sync failed applications again, and cancel the effect of `abort`, `rollback` and `skip`."""
        members = [member for member in rollout.members.values() if member.stalled or member.override]
        selected = self._select(rollout, members, "nothing has failed or been aborted, rolled back or skipped")
        retried = (
            replace(member, override=None, synced_at=None if member.stalled else member.synced_at)
            for member in selected
        )
        return rollout.updated((restart(member, "retried", self.now) for member in retried), fresh_after=self.now)

    def rollback(self, rollout: Rollout) -> Rollout:
        """Return the applications of the latest rollout to their last healthy revisions."""
        members = [
            member
            for member in rollout.members.values()
            if member.generation == rollout.generation or member.phase is not Phase.HEALTHY
        ]
        selected = [member for member in self._select(rollout, members, "nothing was rolled out") if not member.removal]
        if not any(member.fallback for member in selected):
            raise self._refusal("there is no earlier healthy revision")
        return rollout.updated(map(self._roll_back, selected))

    def _roll_back(self, member: Member) -> Member:
        if member.fallback is None:
            return replace(member, override=Override.ABORTED)
        has_fallback = member.live is not None and member.live.revision == member.fallback.revision
        was_reverted = member.was_reverted if member.is_rolled_back else not has_fallback
        member = replace(member, override=Override.ROLLED_BACK, was_reverted=was_reverted)
        member = replace(member, prunes=self.prune and was_reverted)
        if member.prunes and member.orphans:
            member = replace(member, synced_at=None)
        reason = f"{'rollback to' if was_reverted else 'stays at'} {member.target.revision[:8]}"
        return restart(member, reason, self.now)

    def skip(self, rollout: Rollout) -> Rollout:
        """Continue the rollout without these applications."""
        selected = self._select(rollout, [], "name the applications to skip with --app")
        skipped = (replace(member, override=Override.SKIPPED) for member in selected)
        return rollout.updated(
            member if member.is_current else restart(member, "skipped", self.now) for member in skipped
        )

    def sync(self, rollout: Rollout) -> Rollout:
        """Sync the named applications even if they have their target revision."""
        members = (member for name, member in rollout.members.items() if name in self.names)
        return rollout.updated(
            restart(replace(member, synced_at=None), "selected by --app", self.now) for member in members
        )

    def request(self, rollout: Rollout) -> Rollout:
        """Ask the running controller to reconcile, and then to `serve` the named applications."""
        return replace(rollout, requests=tuple(sorted({*rollout.requests, *self.names})))

    def serve(self, rollout: Rollout) -> Rollout:
        """Queue the requested syncs of the named applications."""
        rollout = self.sync(rollout)
        members = (replace(member, requested=True) for name, member in rollout.members.items() if name in self.names)
        return rollout.updated(members, requests=tuple(name for name in rollout.requests if name not in self.names))

    def _select(self, rollout: Rollout, default: Sequence[Member], error_if_empty: str) -> Sequence[Member]:
        selected = [member for name, member in rollout.members.items() if name in self.names] if self.names else default
        if not selected:
            raise self._refusal(error_if_empty)
        return selected

    def _refusal(self, reason: str) -> PlaysetError:
        hint = "run `pyplay playset status` to see its state"
        return PlaysetError.of("rollout-order", f"{self.playset.name}: {reason}", help=hint)
