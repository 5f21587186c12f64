"""The parsed form of a playset. Durations are in seconds, and times are in seconds since the epoch."""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import field
from datetime import UTC, datetime, time, timedelta, tzinfo
from enum import StrEnum
from functools import cached_property
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.model import Origin
from pyplay.playset.definition.selector import Selector

NAME_PATTERN = r"[A-Za-z0-9][A-Za-z0-9._-]{0,199}"
DAYS = ("mon", "tue", "wed", "thu", "fri", "sat", "sun")
DAY = 86400
_STEP_CACHE_SIZE = 10_000


class Policy(StrEnum):
    """What a playset may do to its applications, besides creating them."""

    SYNC = "sync"
    CREATE_ONLY = "create-only"
    CREATE_UPDATE = "create-update"
    CREATE_DELETE = "create-delete"

    @property
    def updates(self) -> bool:
        """Whether applications may be updated."""
        return self in (Policy.SYNC, Policy.CREATE_UPDATE)

    @property
    def deletes(self) -> bool:
        """Whether applications may be removed."""
        return self in (Policy.SYNC, Policy.CREATE_DELETE)


class EventKind(StrEnum):
    """The kinds of state change that are shown in the output and sent to `notify` receivers."""

    WAITING = "waiting"
    PENDING = "pending"
    PROGRESSING = "progressing"
    HEALTHY = "healthy"
    DEGRADED = "degraded"
    UNKNOWN = "unknown"
    REMOVED = "removed"
    HELD = "held"
    COMPLETED = "completed"
    ERROR = "error"


@dataclass(frozen=True, slots=True)
class Amount:
    """A number of applications, or a percentage of them."""

    number: int = 100
    percent: bool = True

    def of(self, total: int) -> int:
        """Return the number of applications that this amount means if there are `total` in all.

        A percentage is rounded down, but gives at least 1 unless it is 0%.
        """
        return max(1, total * self.number // 100) if self.percent and self.number else self.number


@dataclass(frozen=True, slots=True)
class RolloutStep:
    """One step of a rollout: a group of applications that are updated before those of later steps.

    `max_update` limits how many are updated at a time. `soak` is how long they must all stay healthy before the next
    step starts.
    """

    match: Selector = field(default_factory=Selector)
    max_update: Amount = field(default_factory=Amount)
    soak: float = 0
    pause: bool = False
    allow_empty: bool = False
    origin: Origin | None = None

    @property
    def needs_promotion(self) -> bool:
        """Whether the step starts only after an operator runs `pyplay playset promote`."""
        return self.pause or not self.max_update.number


@dataclass(frozen=True, slots=True)
class Retry:
    """How many times a failed sync (a plan and apply of one application) is retried, and with what back-off."""

    limit: int = 0
    delay: float = 5
    factor: int = 2
    max_delay: float = 180

    def delay_after(self, failures: int) -> float:
        """Return how long to wait after this number of failures."""
        return min(self.max_delay, self.delay * self.factor ** min(failures - 1, 32))


@dataclass(frozen=True, slots=True)
class Window:
    """A *sync window*: a weekly period that controls when syncs of the matching applications may start.

    If `allows` is true, syncs may start during the period. Otherwise they are forbidden during the period.
    """

    allows: bool
    days: Sequence[str] = DAYS
    start: time = time.min
    duration: float = DAY
    time_zone: tzinfo = UTC
    match: Selector = field(default_factory=Selector)

    def covers(self, now: float) -> bool:
        """Whether `now` is in the window, by the wall clock of its time zone."""
        local = datetime.fromtimestamp(now, self.time_zone)
        days = (local.date() - timedelta(back) for back in range(len(DAYS) + 1))
        starts = (datetime.combine(day, self.start, self.time_zone) for day in days if DAYS[day.weekday()] in self.days)
        return any(0 <= (local - start).total_seconds() < self.duration for start in starts)


@dataclass(frozen=True, kw_only=True)
class Playset:
    """One playset. `docs/reference/playset-file.md` explains the keys.

    `generators`, `template` and `notify` hold the YAML values from the file, unchanged. `health` and `on_delete` are
    plays without `hosts`, encoded by `values.encode`. If the playset updates all applications at once, `rolling` is
    false and `steps` holds a single step that matches every application.
    """

    name: str
    generators: Sequence[Mapping[str, Any]] = ()
    template: Mapping[str, Any] = field(default_factory=dict[str, Any])
    rolling: bool = False
    steps: tuple[RolloutStep, ...] = (RolloutStep(),)
    reverse_deletion: bool = False
    health: Mapping[str, Any] | None = None
    interval: float = 10
    progress_deadline: float = 600
    policy: Policy = Policy.SYNC
    pass_parameters: bool = True
    drop_without_hosts: bool = False
    prune: bool = True
    prune_resources: bool = False
    self_heal: bool = False
    allow_empty: bool = False
    max_delete: Amount = field(default_factory=Amount)
    preserve_on_deletion: bool = True
    on_delete: Mapping[str, Any] | None = None
    ignore_differences: tuple[str, ...] = ()
    preserved_fields: tuple[str, ...] = ()
    shared_resources: tuple[str, ...] = ()
    moved: Mapping[str, str] = field(default_factory=dict[str, str])  # the new name for each old one
    max_parallel: int = 4
    timeout: float = 3600
    retry: Retry = field(default_factory=Retry)
    windows: tuple[Window, ...] = ()
    notify: Sequence[Mapping[str, Any]] = ()

    def destroys(self, *, cascade: bool | None) -> bool:
        """Whether deleting an application destroys its resources.

        `cascade` comes from the command line. Unless it is None, it overrides `preserve_on_deletion`.
        """
        return not self.preserve_on_deletion if cascade is None else cascade

    def step_of(self, labels: Mapping[str, Any]) -> int | None:
        """Return the index of the first step that matches `labels`."""
        key = repr(labels)
        if key not in self._step_cache:
            if len(self._step_cache) >= _STEP_CACHE_SIZE:
                self._step_cache.clear()
            matching = (index for index, step in enumerate(self.steps) if step.match.matches(labels))
            self._step_cache[key] = next(matching, None)
        return self._step_cache[key]

    @cached_property
    def _step_cache(self) -> dict[str, int | None]:
        """A cache for `step_of`, which is called for every application after every job."""
        return {}
