"""Events report the state changes of applications and rollouts, for output and notifications.

A *member* is the state of one application in a rollout (see `rollout/state.py`).
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import asdict
from datetime import UTC, datetime
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.playset.definition.model import EventKind, Playset
from pyplay.playset.rollout.state import DRIFT_UNKNOWN, LEAVING, NEW_APPLICATION, NEW_REVISION, QUEUED, Member, Rollout
from pyplay.playset.rollout.verdict import OverallStatus, Verdict


def timestamp(moment: float) -> str:
    """Format seconds since the epoch as an RFC 3339 time in UTC."""
    return datetime.fromtimestamp(moment, UTC).strftime("%Y-%m-%dT%H:%M:%SZ")


@dataclass(frozen=True, slots=True)
class Event:
    """One state change. If `application` is None, the event is about the whole playset. `step` counts from 1."""

    time: float
    playset: str
    event: EventKind
    reason: str
    application: str | None = None
    step: int | None = None
    revision: str | None = None

    @property
    def is_routine(self) -> bool:
        """Whether the event only repeats what the `compare` stage has already reported."""
        return self.reason in (NEW_APPLICATION, NEW_REVISION, LEAVING, QUEUED)

    def document(self) -> dict[str, Any]:
        """Return the event as JSON."""
        return {"format_version": 1, **asdict(self), "time": timestamp(self.time)}


def events_between(old: Rollout, new: Rollout, playset: Playset, now: float) -> Iterator[Event]:
    """Yield an event for each application that is gone, or whose phase or reason has changed."""
    for name, member in new.members.items():
        before = old.members.get(name)
        if before is member or (before and _event_key(before) == _event_key(member)):
            continue
        step = playset.step_of(member.desired.labels)
        application = member.live if member.job and member.live else member.target
        yield Event(
            now,
            playset.name,
            _kind(member),
            member.reason,
            name,
            None if step is None else step + 1,
            application.revision,
        )
    for name in sorted(old.members.keys() - new.members.keys() - new.renaming.keys()):
        reason = "its resources were removed" if old.members[name].removal == "destroy" else "its hosts are left alone"
        yield Event(now, playset.name, EventKind.REMOVED, reason, name)


def playset_event(playset: Playset, rollout: Rollout, status: Verdict, now: float) -> Event:
    """Return the event that announces the overall `status` of a rollout."""
    kinds = {OverallStatus.COMPLETE: EventKind.COMPLETED, OverallStatus.PROGRESSING: EventKind.PROGRESSING}
    kind = EventKind.ERROR if rollout.error else kinds.get(status.status, EventKind.HELD)
    return Event(now, playset.name, kind, status.reason)


def _kind(member: Member) -> EventKind:
    if member.reason.startswith(DRIFT_UNKNOWN):
        return EventKind.UNKNOWN
    return EventKind((member.health if member.stalled else member.phase).lower())


def _event_key(member: Member) -> tuple[EventKind, str]:
    """Return the values that are compared to detect an event.

    The reason is left out for a stalled member, so that its repeated failures are announced only once.
    """
    return _kind(member), "" if member.stalled else member.reason
