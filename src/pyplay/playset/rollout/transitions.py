"""How the state of a rollout changes when a new revision arrives, a job ends or the controller restarts.

A *member* is one application in the rollout, and to *sync* it is to plan and apply its playbook. A *stalled* member has
run out of retries or missed its deadline. `state.py` explains the other fields.
"""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace

from pyplay.playset.rollout.state import (
    DRIFT_UNKNOWN,
    LEAVING,
    NEW_APPLICATION,
    NEW_REVISION,
    Deployment,
    Health,
    Job,
    JobEnd,
    Member,
    Phase,
    Rollout,
)
from pyplay.playset.values import digest
lazy from pyplay.playset.application import Application
lazy from pyplay.playset.definition.model import Playset

MAX_HISTORY = 20


def desire(rollout: Rollout, playset: Playset, applications: Iterable[Application], now: float) -> Rollout:
    """Return the rollout with `applications` as the desired revisions of its members.

    If any revision is new, the rollout starts again from the first step.
    """
    generation = rollout.generation + 1
    members = [
        _with_step(_set_desired(rollout.members.get(application.name), application, generation, now), playset)
        for application in applications
    ]
    strategy = digest(
        [[(c.key, c.operator, sorted(c.values)) for c in step.match.conditions] for step in playset.steps]
    )
    if strategy != rollout.strategy:
        rollout = replace(rollout, strategy=strategy, promoted=(), soaked=())
    if any(member.generation == generation for member in members):
        rollout = replace(rollout, generation=generation, promoted=(), soaked=(), fresh_after=now)
    return rollout.updated(members)


def _with_step(member: Member, playset: Playset) -> Member:
    """Record the member's step, which its removal obeys even if the step is deleted along with the application."""
    step = playset.step_of(member.desired.labels)
    gated = step is not None and playset.steps[step].needs_promotion
    return member if (member.step, member.gated) == (step, gated) else replace(member, step=step, gated=gated)


def rename(rollout: Rollout, names: Mapping[str, str], now: float) -> Rollout:
    """Give members new names, and start the rollout again, because their playbooks may use the name.

    `names` holds the new name for each old one. The members must have no job.
    """
    if not names:
        return rollout
    generation = rollout.generation + 1
    members = {name: member for name, member in rollout.members.items() if name not in names}
    for old, new in names.items():
        member = rollout.members[old]
        desired, live, fallback = (
            app and replace(app, name=new) for app in (member.desired, member.live, member.fallback)
        )
        member = replace(member, desired=desired, live=live, fallback=fallback, generation=generation, synced_at=None)
        members[new] = restart(replace(member, removal="", confirmed=False), f"renamed from {old}", now)
    rollout = replace(rollout, generation=generation, promoted=(), soaked=(), fresh_after=now)
    return replace(rollout, members=members, renaming={**rollout.renaming, **names})


def _set_desired(member: Member | None, application: Application, generation: int, now: float) -> Member:
    """Return `member` with `application` as its desired revision. If `member` is None, create a new member."""
    if member is None:
        return Member(desired=application, generation=generation, reason=NEW_APPLICATION, since=now)
    if member.removal:
        member = restart(replace(member, removal="", confirmed=False), "generated again", now)
    if member.desired.revision == application.revision:
        if member.desired.hosts == application.hosts:
            return member
        member = replace(member, desired=application)
        if member.live and member.is_current and not member.job:
            return replace(member, live=member.target)
        return member if member.phase is Phase.WAITING else restart(member, "new hosts", now)
    is_live_healthy = member.health is Health.HEALTHY and member.live and member.live.revision != application.revision
    fallback = member.live if is_live_healthy else member.fallback
    member = replace(member, desired=application, generation=generation, fallback=fallback, override=None)
    return restart(replace(member, requested=False), NEW_REVISION, now)


def restart(member: Member, reason: str, now: float) -> Member:
    """Reset the member's failures, and work out its phase again from its target revision.

    If a sync or removal is running, the phase is left alone until that job ends.
    """
    member = replace(member, failures=0, stalled=False, not_before=0, due=())
    if member.job in (Job.SYNC, Job.DESTROY, Job.RECOVER):
        return member
    if not member.is_current or member.synced_at is None or member.removal:
        return member.with_phase(Phase.WAITING, reason, now)
    return member.with_phase(Phase.HEALTHY if member.health is Health.HEALTHY else Phase.PROGRESSING, reason, now)


def remove(rollout: Rollout, names: Iterable[str], now: float, *, destroy: bool, confirmed: bool = False) -> Rollout:
    """Mark the named members for removal. An earlier promotion does not count as approval to destroy them.

    If an operator has `confirmed` the removal, it needs no promotion. Members that are already marked then start over,
    so that a failed removal is retried.
    """
    members: list[Member] = []
    for member in (rollout.members[name] for name in names):
        removal = "destroy" if destroy else "forget"
        if confirmed or member.removal != removal:
            members.append(restart(replace(member, removal=removal, confirmed=confirmed, override=None), LEAVING, now))
    if destroy and not confirmed and any(member.live for member in members):
        rollout = replace(rollout, promoted=(), fresh_after=now)
    return rollout.updated(members)


def refresh(rollout: Rollout, playset: Playset) -> Rollout:
    """Request a health check for each healthy or stalled member. If `self_heal` is set, also request a drift check.

    A sync that could not reach its hosts is queued again. The member stays `stalled`, and so blocks its step until the
    sync succeeds.
    """
    rollout = rollout.updated(
        replace(member, phase=Phase.WAITING)
        for member in rollout.members.values()
        if member.stalled and member.health is Health.UNKNOWN and member.synced_at is None and not member.job
    )
    due = (Job.DRIFT,) * playset.self_heal + (Job.CHECK,) * bool(playset.health)
    return rollout.updated(
        replace(member, due=due)
        for member in rollout.members.values()
        if due and not member.due and member.synced_at is not None and (member.phase is Phase.HEALTHY or member.stalled)
    )


def recover(rollout: Rollout, now: float) -> Rollout:
    """Return the state from which a new controller continues after the previous controller was killed.

    Interrupted checks are dropped. Other jobs become `RECOVER` jobs, which keep their hosts reserved until the old
    processes have exited.
    """
    members = [
        replace(member, job=None)
        if member.job in (Job.CHECK, Job.DRIFT)
        else replace(member, job=Job.RECOVER, reason="waiting for a run started by the previous controller")
        for member in rollout.members.values()
        if member.job
    ]
    return rollout.updated(members, fresh_after=now)


def finish(rollout: Rollout, playset: Playset, name: str, outcome: JobEnd, now: float) -> Rollout:
    """Return the rollout after the job of the member `name` has ended."""
    job, member = rollout.members[name].job, replace(rollout.members[name], job=None)
    succeeded = outcome.health is Health.HEALTHY
    if job is Job.DESTROY and member.removal:
        return rollout.without(name) if succeeded else rollout.updated([_after_failure(member, playset, outcome, now)])
    if job is Job.SYNC:
        member = (
            _after_sync(member, playset, outcome, now) if succeeded else _after_failure(member, playset, outcome, now)
        )
        member = with_sync(member, now)
        rollout = _without_hosts(rollout, outcome.taken)
        if not member.is_current or member.removal:
            member = restart(member, "changed during its sync", now)
    elif job in (Job.RECOVER, Job.DESTROY):
        member = member.with_phase(Phase.WAITING, "it was interrupted", now)
    elif member.phase in (Phase.WAITING, Phase.PENDING):
        pass  # the member got a new target during the check, so the result is obsolete
    elif job is Job.CHECK:
        member = with_health(_after_health_check(member, playset, outcome, now))
    else:
        member = _after_drift_check(member, outcome, now)
    return rollout.updated([member])


def _without_hosts(rollout: Rollout, taken: Mapping[str, Sequence[str]]) -> Rollout:
    """Take the hosts that members have handed over out of their live revisions, so that no job of theirs runs there."""
    return rollout.updated(
        replace(member, live=replace(member.live, hosts=tuple(h for h in member.live.hosts if h not in hosts)))
        for name, hosts in taken.items()
        if (member := rollout.members.get(name)) and member.live
    )


def _after_drift_check(member: Member, outcome: JobEnd, now: float) -> Member:
    """Return the member after a drift check. If the check itself failed, the health stays the same."""
    if outcome.health is Health.DEGRADED:
        return restart(replace(member, synced_at=None), outcome.reason, now)
    if outcome.health is Health.UNKNOWN and member.phase is Phase.HEALTHY:
        return replace(member, reason=f"{DRIFT_UNKNOWN}: {outcome.reason}", hosts=outcome.hosts)
    if member.reason.startswith(DRIFT_UNKNOWN):
        return replace(member, reason="no drift", hosts=dict.fromkeys(member.hosts, "ok"))
    return member


def _after_sync(member: Member, playset: Playset, outcome: JobEnd, now: float) -> Member:
    member = replace(member, synced_at=now, failures=0, stalled=False, not_before=0, hosts=outcome.hosts)
    applied = (member.live.revision, member.live.commit) if member.live else member.applied
    member = replace(member, applied=applied, requested=False, orphans=outcome.orphans)
    if playset.health:
        return member.with_phase(Phase.PROGRESSING, outcome.reason, now, health=Health.PROGRESSING)
    return member.with_phase(Phase.HEALTHY, outcome.reason, now, health=Health.HEALTHY, checked_at=now)


def _after_failure(member: Member, playset: Playset, outcome: JobEnd, now: float) -> Member:
    member = replace(member, failures=member.failures + 1, hosts=outcome.hosts)
    if outcome.final or member.failures > playset.retry.limit:
        return member.with_phase(Phase.PROGRESSING, outcome.reason, now, health=outcome.health, stalled=True)
    delay = playset.retry.delay_after(member.failures)
    reason = f"{outcome.reason}; retry {member.failures} of {playset.retry.limit} in {delay:g}s"
    return member.with_phase(Phase.PENDING, reason, now, not_before=now + delay)


def _after_health_check(member: Member, playset: Playset, outcome: JobEnd, now: float) -> Member:
    member = replace(member, checked_at=member.job_started, not_before=now + playset.interval, hosts=outcome.hosts)
    if outcome.health is Health.HEALTHY:
        reason = member.reason if member.phase is Phase.HEALTHY else "its health checks passed"
        return member.with_phase(Phase.HEALTHY, reason, now, health=Health.HEALTHY, stalled=False)
    # The deadline counts from the sync. If it counted from the last successful check, a flapping application would
    # never reach it.
    stalled = outcome.final or now >= (member.synced_at or 0) + playset.progress_deadline
    health = outcome.health if stalled or outcome.health is Health.UNKNOWN else Health.PROGRESSING
    return member.with_phase(Phase.PROGRESSING, outcome.reason, now, health=health, stalled=stalled)


def with_sync(member: Member, now: float) -> Member:
    """Return `member` with the sync that has just ended in its history.

    Repeated syncs of one revision share an entry, so that retries do not push older revisions out.
    """
    if member.live is None:
        return member
    is_rollback = member.is_rolled_back and member.is_current and member.was_reverted
    entry = Deployment(member.live.revision, member.live.commit, now, member.health, member.reason, is_rollback)
    earlier = member.history
    if earlier and (earlier[-1].revision, earlier[-1].rollback) == (entry.revision, entry.rollback):
        earlier, entry = earlier[:-1], replace(entry, syncs=earlier[-1].syncs + 1)
    return replace(member, history=(*earlier, entry)[-MAX_HISTORY:])


def with_health(member: Member) -> Member:
    """Return `member` with the result of its health check in the last entry of its history."""
    if not member.history or member.history[-1].health is member.health:
        return member
    *earlier, last = member.history
    return replace(member, history=(*earlier, replace(last, health=member.health, reason=member.reason)))
