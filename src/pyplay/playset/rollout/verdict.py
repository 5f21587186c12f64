"""Summarize a rollout as a status and a reason. The rollout's *members* are its applications."""

from __future__ import annotations

from collections.abc import Collection
from enum import StrEnum
from typing import NamedTuple

from pyplay.playset.rollout.gates import UNMATCHED, RolloutStatus, format_names
from pyplay.playset.rollout.state import DRIFT_UNKNOWN, Override, Phase, Rollout


class OverallStatus(StrEnum):
    """The overall status of a rollout."""

    COMPLETE = "Complete"
    PROGRESSING = "Progressing"
    WAITING = "Waiting"  # for an operator, a sync window or a matching host
    FAILED = "Failed"


class Verdict(NamedTuple):
    """A rollout's status, and what it is waiting for."""

    status: OverallStatus
    reason: str


def verdict(rollout: Rollout, rollout_status: RolloutStatus, only: Collection[str] | None = None) -> Verdict:
    """Return the overall status of the applications. If `only` is given, all other applications are ignored."""
    members = [
        member for step in rollout_status.steps.values() for member in step if only is None or member.name in only
    ]
    unmatched = [member for member in members if rollout_status.waits.get(member.name) == UNMATCHED]
    skipped = [member for member in members if member.override is Override.SKIPPED]
    left_out = {member.name for member in (*unmatched, *skipped)}
    members = [member for member in members if member.name not in left_out]
    alarms = [f"{name}: {reason}" for name, reason in rollout.alarms.items() if only is None or name in only]
    unfinished = [member for member in members if member.phase is not Phase.HEALTHY]
    if rollout.error:
        return Verdict(OverallStatus.FAILED, rollout.error)
    if stalled := [member for member in members if member.stalled]:
        return Verdict(OverallStatus.FAILED, f"{format_names(stalled)}: {stalled[0].health}: {stalled[0].reason}")
    if active := [member for member in unfinished if member.name not in rollout_status.waits]:
        return Verdict(OverallStatus.PROGRESSING, f"waiting for {format_names(active)}")
    if rollout_status.soaking and only is None:
        return Verdict(OverallStatus.PROGRESSING, f"waiting for step {min(rollout_status.soaking) + 1} to soak")
    if alarms:
        return Verdict(OverallStatus.FAILED, alarms[0] + f" (and {len(alarms) - 1} more)" * (len(alarms) > 1))
    if unfinished:
        wait = rollout_status.waits[unfinished[0].name]
        same_reason = [member for member in unfinished if rollout_status.waits[member.name] == wait]
        return Verdict(
            OverallStatus.PROGRESSING if rollout_status.checks else OverallStatus.WAITING,
            f"{format_names(same_reason)}: {wait}",
        )
    exceptions = {
        "rolled back": [member for member in members if member.shown_override is Override.ROLLED_BACK],
        "kept from the new revision": [m for m in members if m.is_rolled_back and not m.was_reverted],
        DRIFT_UNKNOWN: [member for member in members if member.reason.startswith(DRIFT_UNKNOWN)],
        "skipped": skipped,
        "in no step": unmatched,
    }
    notes = "".join(f"; {word}: {format_names(group)}" for word, group in exceptions.items() if group)
    return Verdict(OverallStatus.COMPLETE, f"{len(members)} healthy{notes}" if rollout.members else "no applications")
