"""Starting jobs: at most `max_parallel` at once, and never two on one host."""

from __future__ import annotations

from typing import TYPE_CHECKING

from pyplay.playset.rollout.gates import RolloutStatus, survey
from pyplay.playset.rollout.state import QUEUED, Health, Job, Member, Override, Phase, Rollout
from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator

    from pyplay.playset.definition.model import Playset


@dataclass(frozen=True, slots=True)
class Schedule:
    """The rollout with new jobs assigned, and the time at which the next job becomes due."""

    rollout: Rollout
    wake_at: float | None


def busy_hosts(rollout: Rollout) -> set[str]:
    """Return the hosts on which jobs run."""
    return {host for member in rollout.members.values() if member.job and member.live for host in member.live.hosts}


def schedule(
    rollout: Rollout, playset: Playset, now: float, only: Collection[str] | None = None, taken: Collection[str] = ()
) -> Schedule:
    """Start every job that is allowed at `now`. Other playsets work on the `taken` hosts."""
    forgotten = [name for name, member in rollout.members.items() if member.removal == "forget" and not member.job]
    rollout = rollout.without(*(name for name in forgotten if only is None or name in only))
    if only is not None and all(_is_settled(rollout.members[name]) for name in only if name in rollout.members):
        return Schedule(rollout, None)
    gates = survey(rollout, playset, now, only)
    rollout = rollout.updated(_queued(rollout, gates, now))
    busy = busy_hosts(rollout).union(taken)
    free = playset.max_parallel - sum(member.job is not None for member in rollout.members.values())
    started: dict[str, Member] = {}
    later: list[float] = []
    for member, job, due in _wanted(rollout, gates):
        if member.job or member.name in started:
            continue
        hosts = (member.target if job is Job.SYNC else member.live or member.target).hosts
        if due > now:
            later.append(due)
        elif len(started) < free and busy.isdisjoint(hosts):
            started[member.name] = _started(member, job, now)
            busy.update(hosts)
    return Schedule(rollout.updated(started.values()), min(later, default=None))


def _is_settled(member: Member) -> bool:
    return (member.phase is Phase.HEALTHY or member.stalled) and not member.due


def _queued(rollout: Rollout, gates: RolloutStatus, now: float) -> Iterator[Member]:
    for member in gates.admitted:
        if member.phase is Phase.WAITING:
            yield member.moved(Phase.PENDING, QUEUED, now)
    for name, wait in gates.waits.items():
        if rollout.members[name].phase is Phase.PENDING:
            yield rollout.members[name].moved(Phase.WAITING, wait, now)


def _wanted(rollout: Rollout, gates: RolloutStatus) -> Iterator[tuple[Member, Job, float]]:
    """Yield the jobs to run and when each is due, the most urgent first."""
    synced = [each for each in rollout.members.values() if each.synced_at is not None and not each.removal]
    # The longest wait first: checks that keep failing must not starve the others.
    for member in sorted(synced, key=lambda each: each.checked_at):
        if member.phase is Phase.PROGRESSING and not member.stalled and member.override is not Override.SKIPPED:
            yield member, Job.CHECK, member.not_before
        elif member.name in gates.checks:
            yield member, Job.CHECK, gates.checks[member.name]
    for member in gates.admitted:
        yield rollout.members[member.name], Job.DESTROY if member.removal else Job.SYNC, member.not_before
    yield from ((each, each.due[0], 0) for each in sorted(synced, key=lambda each: each.job_started) if each.due)


def _started(member: Member, job: Job, now: float) -> Member:
    member = replace(member, job=job, job_started=now, due=tuple(each for each in member.due if each is not job))
    if job in (Job.CHECK, Job.DRIFT):
        return member
    live = member.target if job is Job.SYNC else member.live
    reason = f"syncing {member.target.revision[:8]}" if job is Job.SYNC else "removing its resources"
    health = member.health if member.stalled else Health.PROGRESSING
    return member.moved(Phase.PROGRESSING, reason, now, live=live, synced_at=None, health=health, hosts={}, due=())
