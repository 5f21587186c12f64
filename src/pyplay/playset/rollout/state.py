"""The immutable state of a rollout: one `Rollout` per playset, with one `Member` per application.

To *sync* an application is to plan and apply its playbook. *Drift* is a change on the hosts since the last sync.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import field
from enum import StrEnum
from typing import Any, Literal

from pyplay.base.dataclass import dataclass, replace
lazy from pyplay.playset.application import Application

QUEUED = "waiting for a free process and for its hosts"
DRIFT_UNKNOWN = "cannot check for drift"
NEW_APPLICATION, NEW_REVISION, LEAVING = "new application", "new revision", "to be removed"


class Phase(StrEnum):
    """The progress of an application towards its target revision."""

    WAITING = "Waiting"  # not yet allowed to start
    PENDING = "Pending"  # may start, but needs a free process, idle hosts or the end of its retry delay
    PROGRESSING = "Progressing"  # its sync has started, and it is not healthy yet
    HEALTHY = "Healthy"


class Health(StrEnum):
    """The last observed health of the deployed revision."""

    MISSING = "Missing"
    PROGRESSING = "Progressing"
    HEALTHY = "Healthy"
    DEGRADED = "Degraded"
    UNKNOWN = "Unknown"
    SUSPENDED = "Suspended"  # only shown, never stored


class Job(StrEnum):
    """The kinds of work that are done for an application. An application has at most one job at a time."""

    SYNC = "sync"
    CHECK = "check"
    DRIFT = "drift"
    DESTROY = "destroy"
    RECOVER = "recover"  # waits for the processes that a killed controller left behind


class Override(StrEnum):
    """What an operator decided for an application. It lasts until the application has a new revision."""

    SKIPPED = "skipped"
    ABORTED = "aborted"
    ROLLED_BACK = "rolled back"


@dataclass(frozen=True, slots=True)
class JobEnd:
    """How a job ended.

    Attributes:
        health: `HEALTHY` for success, `UNKNOWN` if hosts were unreachable, and `DEGRADED` for a failure. For a `DRIFT`
            job, `DEGRADED` means that drift was found.
        hosts: The status of each host, such as "ok" or "failed".
        final: Whether the failure must not be retried.
        taken: The hosts that each other application handed over during a sync.
        orphans: The resources that a sync left on the hosts, although its playbook does not manage them.
    """

    health: Health = Health.HEALTHY
    reason: str = ""
    hosts: Mapping[str, str] = field(default_factory=dict[str, str])
    final: bool = False
    taken: Mapping[str, Sequence[str]] = field(default_factory=dict[str, "Sequence[str]"])
    orphans: tuple[str, ...] = ()


@dataclass(frozen=True, slots=True)
class Deployment:
    """One entry in an application's history: a revision, when it was last synced, and its last known health."""

    revision: str
    commit: str
    time: float
    health: Health
    reason: str = ""
    rollback: bool = False
    syncs: int = 1


@dataclass(frozen=True, slots=True, kw_only=True)
class Member:
    """The state of one application in a rollout.

    Attributes:
        desired: The revision that the playset currently specifies.
        generation: The value of `Rollout.generation` when this revision became the desired one.
        live: The revision that the last sync tried to apply.
        applied: The revision and commit of the last sync that succeeded. Both are empty if none has.
        synced_at: When the last sync succeeded. None if that sync failed, is still running or must be repeated.
        fallback: The last healthy revision before `desired`, to which a rollback returns.
        phase: The current phase. `reason` explains it, and `since` is when it began.
        health: The health that the last job observed. `hosts` holds the status of each host.
        job: The job that is running now. It began at `job_started`.
        checked_at: When the last health check of `live` began.
        not_before: The earliest time for the next attempt or health check.
        failures: The number of consecutive failed attempts.
        stalled: Whether the application has run out of retries, or missed its progress deadline.
        due: The health and drift checks that `transitions.refresh` has requested.
        override: An operator's decision to skip, abort or roll back the application.
        removal: If the application is leaving the playset, whether to "forget" or "destroy" its resources.
        confirmed: Whether an operator has asked for the removal by name, so that no gate applies to it.
        step: The index of its step when it was last generated, and None if it had none.
        gated: Whether that step needed `pyplay playset promote`.
        held: The action that the `compare` stage held back, and why.
        was_reverted: For a rollback, whether the hosts had another revision. If not, it only keeps the new one away.
        prunes: Whether the rollback removes the resources that its revision does not manage.
        orphans: Those resources, if the rollback left them on the hosts.
        requested: Whether an operator has asked the controller for this sync, so that it needs no step.
        history: The revisions that were synced, oldest first.
    """

    desired: Application
    generation: int = 0
    live: Application | None = None
    applied: tuple[str, str] = ("", "")
    synced_at: float | None = None
    fallback: Application | None = None
    phase: Phase = Phase.WAITING
    reason: str = ""
    since: float = 0
    health: Health = Health.MISSING
    hosts: Mapping[str, str] = field(default_factory=dict[str, str])
    job: Job | None = None
    job_started: float = 0
    checked_at: float = 0
    not_before: float = 0
    failures: int = 0
    stalled: bool = False
    due: tuple[Job, ...] = ()
    override: Override | None = None
    removal: Literal["", "forget", "destroy"] = ""
    confirmed: bool = False
    step: int | None = None
    gated: bool = False
    held: str = ""
    was_reverted: bool = True
    prunes: bool = False
    orphans: tuple[str, ...] = ()
    requested: bool = False
    history: tuple[Deployment, ...] = ()

    @property
    def name(self) -> str:
        """The name of the application."""
        return self.desired.name

    @property
    def is_rolled_back(self) -> bool:
        """Whether an operator has rolled the application back, so that its target is `fallback`."""
        return self.override is Override.ROLLED_BACK

    @property
    def has_returned(self) -> bool:
        """Whether a rollback has not only been ordered, but has reached the hosts."""
        return self.shown_override is Override.ROLLED_BACK and self.is_current and self.synced_at is not None

    @property
    def shown_override(self) -> Override | None:
        """The override as users see it. An application that never got the bad revision was not rolled back."""
        return Override.ABORTED if self.is_rolled_back and not self.was_reverted else self.override

    @property
    def target(self) -> Application:
        """The revision that should be on the hosts."""
        if not (self.is_rolled_back and self.fallback):
            return self.desired
        # If both revisions select hosts in the same way, roll back on the hosts that are selected today.
        same_hosts = all(self.fallback.spec.get(key) == self.desired.spec.get(key) for key in ("hosts", "inventory"))
        return replace(self.fallback, hosts=self.desired.hosts) if same_hosts else self.fallback

    @property
    def is_current(self) -> bool:
        """Whether the last sync was for the target revision, and for all of its hosts."""
        target = self.target
        return (
            self.live is not None
            and self.live.revision == target.revision
            and set(target.hosts) <= set(self.live.hosts)
        )

    @property
    def deployed(self) -> tuple[str, str]:
        """The revision and commit that users see as live. A sync that has failed or is still running does not count."""
        live = self.live  # it may name a later commit that has the same revision
        return (live.revision, live.commit) if live and live.revision == self.applied[0] else self.applied

    @property
    def is_broken(self) -> bool:
        """Whether a sync has touched the application's hosts, and the application is not known to be healthy."""
        return self.health not in (Health.HEALTHY, Health.MISSING)

    def with_phase(self, phase: Phase, reason: str, now: float, **changes: Any) -> Member:
        """Return a copy in `phase`, with other `changes` applied. `since` is reset only if the phase changes."""
        return replace(self, phase=phase, reason=reason, since=self.since if phase is self.phase else now, **changes)


@dataclass(frozen=True, slots=True, kw_only=True)
class Rollout:
    """The state of one playset. Steps are identified by their index.

    Attributes:
        members: The applications that the playset owns, by name.
        generation: A counter that goes up whenever the playset yields at least one new revision.
        strategy: A hash of the steps. If it changes, the indexes in `promoted` and `soaked` are no longer valid.
        promoted: The steps that an operator has allowed to start.
        soaked: The steps whose soak (waiting time) an operator has cut short.
        fresh_after: Health checks that began before this time are too old to let the next step start.
        paused: Whether an operator has paused the rollout.
        error: Why the last reconcile failed.
        alarms: The problems that need an operator, by application name. Either the name is in use outside the playset,
            or a safety limit holds back the application's removal.
        released: The names of former members. The playset may take their resources back without `adopt`.
        renaming: The new name for each old name whose stack in the ledger has yet to be renamed.
        requests: The applications that `sync --app` has asked the running controller to sync.
    """

    members: Mapping[str, Member] = field(default_factory=dict[str, Member])
    generation: int = 0
    strategy: str = ""
    promoted: tuple[int, ...] = ()
    soaked: tuple[int, ...] = ()
    fresh_after: float = 0
    paused: bool = False
    error: str = ""
    alarms: Mapping[str, str] = field(default_factory=dict[str, str])
    released: tuple[str, ...] = ()
    renaming: Mapping[str, str] = field(default_factory=dict[str, str])
    requests: tuple[str, ...] = ()

    def updated(self, members: Iterable[Member], **changes: Any) -> Rollout:
        """Return the rollout with these members added or replaced."""
        return replace(self, members={**self.members, **{member.name: member for member in members}}, **changes)

    def without(self, *names: str) -> Rollout:
        """Return the rollout with these members removed, and added to `released`."""
        gone = set(names)
        members = {name: member for name, member in self.members.items() if name not in gone}
        alarms = {name: reason for name, reason in self.alarms.items() if name not in gone}
        return replace(self, members=members, alarms=alarms, released=tuple(sorted(gone.union(self.released))))
