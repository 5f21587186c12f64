"""The state of a rollout."""

from __future__ import annotations

from dataclasses import field
from enum import StrEnum
from typing import TYPE_CHECKING, Any, Literal

from pyplay.startup.dataclass import dataclass, replace

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from pyplay.playset.application import Application

QUEUED = "waiting for a free process and for its hosts"
DRIFT_UNKNOWN = "cannot check for drift"
NEW_APPLICATION, NEW_REVISION, LEAVING = "new application", "new revision", "to be removed"


class Phase(StrEnum):
    """How far an application is on the way to its target revision."""

    WAITING = "Waiting"  # its turn has not come
    PENDING = "Pending"  # it counts against `max_update`, and waits for a process, its hosts or its next attempt
    PROGRESSING = "Progressing"  # its sync has started, and it is not healthy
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
    """Work for one application. It has at most one job at a time."""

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
class Outcome:
    """How a job ended: `HEALTHY` is success, `UNKNOWN` unreachable hosts, `DEGRADED` failure (of `DRIFT`: drift).

    `hosts` has each host's status. A `final` failure is not tried again.
    """

    health: Health = Health.HEALTHY
    reason: str = ""
    hosts: Mapping[str, str] = field(default_factory=dict[str, str])
    final: bool = False


@dataclass(frozen=True, slots=True, kw_only=True)
class Member:
    """An application in a rollout.

    Attributes:
        desired: What the playset wants. `generation` is the rollout generation that introduced it.
        live: What the last sync set out to apply. `synced_at` is when that succeeded, None if it did not.
        fallback: The last revision before `desired` that was healthy.
        phase: Its phase, with the `reason` and the time (`since`).
        health: What the last job saw, with a status for each of the `hosts`.
        job: What runs now, since `job_started`.
        checked_at: When the last health check of `live` began.
        not_before: When the next attempt or check may start.
        failures: How many attempts have failed in a row.
        stalled: Its attempts or its progress deadline are used up.
        due: The probes that a refresh asked for.
        override: What an operator decided.
        removal: It leaves the playset: "forget" or "destroy".
        held: What the stage `compare` held back, and why.
    """

    desired: Application
    generation: int = 0
    live: Application | None = None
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
    held: str = ""

    @property
    def name(self) -> str:
        """The name of the application."""
        return self.desired.name

    @property
    def is_rolled_back(self) -> bool:
        """Whether its target is its fallback."""
        return self.override is Override.ROLLED_BACK

    @property
    def target(self) -> Application:
        """The revision that should be on the hosts."""
        if not (self.is_rolled_back and self.fallback):
            return self.desired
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
    def is_broken(self) -> bool:
        """Whether a sync has touched its hosts, and it is not known to be healthy."""
        return self.health not in (Health.HEALTHY, Health.MISSING)

    def moved(self, phase: Phase, reason: str, now: float, **changes: Any) -> Member:
        """Return the member in `phase`."""
        return replace(self, phase=phase, reason=reason, since=self.since if phase is self.phase else now, **changes)


@dataclass(frozen=True, slots=True, kw_only=True)
class Rollout:
    """The state of one playset.

    Attributes:
        members: The applications that it owns, by name.
        generation: Counts the reconciles that brought a new revision.
        strategy: A hash of the steps, to which the indexes in `promoted` and `soaked` refer.
        promoted: The steps that an operator let start.
        soaked: The steps whose soak an operator cut short.
        fresh_after: A gate trusts only health checks that began at this time or later.
        paused: An operator paused it.
        error: Why the last reconcile failed.
        alarms: Conflicts of ownership, and removals that a guard holds back: the reasons by name.
        released: The stacks of former members, which it may take back without `adopt`.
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

    def updated(self, members: Iterable[Member], **changes: Any) -> Rollout:
        """Return the rollout with these members added or replaced."""
        return replace(self, members={**self.members, **{member.name: member for member in members}}, **changes)

    def without(self, *names: str) -> Rollout:
        """Return the rollout with these members released."""
        gone = set(names)
        members = {name: member for name, member in self.members.items() if name not in gone}
        alarms = {name: reason for name, reason in self.alarms.items() if name not in gone}
        return replace(self, members=members, alarms=alarms, released=tuple(sorted(gone.union(self.released))))
