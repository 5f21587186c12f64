"""Decide which jobs of a rollout start now: at most `max_parallel` at once, and never two on the same host.

A *member* is one application in the rollout. A *job* syncs (plans and applies), checks or destroys one member.
"""

from __future__ import annotations

from collections.abc import Collection, Iterator

from pyplay.base.dataclass import dataclass, replace
from pyplay.playset.rollout.gates import RolloutStatus, compute_status
from pyplay.playset.rollout.state import QUEUED, Health, Job, Member, Override, Phase, Rollout
lazy from pyplay.playset.definition.model import Playset


@dataclass(frozen=True, slots=True)
class Schedule:
    """The result of `schedule`: the rollout with its new jobs, and the time at which the next job becomes due."""

    rollout: Rollout
    wake_at: float | None


def busy_hosts(rollout: Rollout) -> set[str]:
    """Return the hosts on which jobs run."""
    return {host for member in rollout.members.values() if member.job and member.live for host in member.live.hosts}


def schedule(
    rollout: Rollout,
    playset: Playset,
    now: float,
    only: Collection[str] | None = None,
    reserved_hosts: Collection[str] = (),
) -> Schedule:
    """Assign every job that may start at the time `now`. The controller then runs the jobs.

    If `only` is given, no other applications are synced or removed. `reserved_hosts` are the hosts on which other
    playsets are running jobs.
    """
    forgotten = [name for name, member in rollout.members.items() if member.removal == "forget" and not member.job]
    rollout = rollout.without(*(name for name in forgotten if only is None or name in only))
    if only is not None and all(_is_finished(rollout.members[name]) for name in only if name in rollout.members):
        return Schedule(rollout, None)
    rollout_status = compute_status(rollout, playset, now, only)
    rollout = rollout.updated(_update_queue(rollout, rollout_status, now))
    busy = busy_hosts(rollout).union(reserved_hosts)
    free = playset.max_parallel - sum(member.job is not None for member in rollout.members.values())
    started: dict[str, Member] = {}
    due_times: list[float] = []
    for member, job, due in _candidate_jobs(rollout, rollout_status):
        if member.job or member.name in started:
            continue
        hosts = (member.target if job is Job.SYNC else member.live or member.target).hosts
        if due > now:
            due_times.append(due)
        elif len(started) < free and busy.isdisjoint(hosts):
            started[member.name] = _start_job(member, job, now)
            busy.update(hosts)
    return Schedule(rollout.updated(started.values()), min(due_times, default=None))


def _is_finished(member: Member) -> bool:
    return (member.phase is Phase.HEALTHY or member.stalled) and not member.due


def _update_queue(rollout: Rollout, rollout_status: RolloutStatus, now: float) -> Iterator[Member]:
    """Yield the members that move between `WAITING` and `PENDING`, because they were admitted or must wait again."""
    for member in rollout_status.admitted:
        if member.phase is Phase.WAITING:
            yield member.with_phase(Phase.PENDING, QUEUED, now)
    for name, wait in rollout_status.waits.items():
        if rollout.members[name].phase is Phase.PENDING:
            yield rollout.members[name].with_phase(Phase.WAITING, wait, now)


def _candidate_jobs(rollout: Rollout, rollout_status: RolloutStatus) -> Iterator[tuple[Member, Job, float]]:
    """Yield `(member, job, time when due)` for each job that is needed, the most urgent first."""
    synced = [member for member in rollout.members.values() if member.synced_at is not None and not member.removal]
    # Check the least recently checked member first, so that checks which keep failing cannot starve the others.
    for member in sorted(synced, key=lambda member: member.checked_at):
        if member.phase is Phase.PROGRESSING and not member.stalled and member.override is not Override.SKIPPED:
            yield member, Job.CHECK, member.not_before
        elif member.name in rollout_status.checks:
            yield member, Job.CHECK, rollout_status.checks[member.name]
    for member in rollout_status.admitted:
        yield rollout.members[member.name], Job.DESTROY if member.removal else Job.SYNC, member.not_before
    yield from (
        (member, member.due[0], 0) for member in sorted(synced, key=lambda member: member.job_started) if member.due
    )


def _start_job(member: Member, job: Job, now: float) -> Member:
    member = replace(
        member, job=job, job_started=now, due=tuple(due_job for due_job in member.due if due_job is not job)
    )
    if job in (Job.CHECK, Job.DRIFT):
        return member
    live = member.target if job is Job.SYNC else member.live
    reason = f"syncing {member.target.revision[:8]}" if job is Job.SYNC else "removing its resources"
    health = member.health if member.stalled else Health.PROGRESSING
    return member.with_phase(Phase.PROGRESSING, reason, now, live=live, synced_at=None, health=health, hosts={}, due=())
