"""The recap statistics, counted as results arrive."""

from __future__ import annotations

from contextlib import suppress
from dataclasses import field
from typing import Any

from pyplay.base.dataclass import dataclass
from pyplay.tasks.contract.events import HostStats


@dataclass(slots=True)
class HostCounts:
    """The running counts of one host."""

    ok: int = 0
    changed: int = 0
    unreachable: int = 0
    failed: int = 0
    skipped: int = 0
    rescued: int = 0
    ignored: int = 0

    def frozen(self) -> HostStats:
        """Return the counts as they are now."""
        return HostStats(**{name: getattr(self, name) for name in self.__slots__})


@dataclass(slots=True)
class Stats:
    """Counts task outcomes per host for the recap. As in Ansible, a task with a loop counts once.

    `custom` holds the values of `set_stats`, keyed by host name, or by `_run` for the whole run.
    """

    hosts: dict[str, HostCounts] = field(default_factory=dict[str, HostCounts])
    custom: dict[str, dict[str, Any]] = field(default_factory=dict[str, dict[str, Any]])

    def _counts_of(self, host: str) -> HostCounts:
        counts = self.hosts.get(host)
        if counts is None:
            counts = self.hosts[host] = HostCounts()
        return counts

    def ok(self, host: str, *, changed: bool = False) -> None:
        """Count a successful task; one that changed something counts as ok and as changed."""
        counts = self._counts_of(host)
        counts.ok += 1
        counts.changed += changed

    def ignored(self, host: str, *, changed: bool = False) -> None:
        """Count a failure that was ignored: it counts as ok, too."""
        self.ok(host, changed=changed)
        self._counts_of(host).ignored += 1

    def failed(self, host: str) -> None:
        """Count a failure that nothing rescues."""
        self._counts_of(host).failed += 1

    def rescued(self, host: str) -> None:
        """Count a rescued failure."""
        self._counts_of(host).rescued += 1

    def unreachable(self, host: str) -> None:
        """Count an unreachable host."""
        self._counts_of(host).unreachable += 1

    def skipped(self, host: str) -> None:
        """Count a task that was skipped."""
        self._counts_of(host).skipped += 1

    def interrupted(self, host: str, *, changed: bool = False) -> None:
        """List `host` in the recap of an interrupted run. `changed` counts a task that changed it but has no result."""
        self._counts_of(host).changed += changed

    def add_custom(self, host: str, call: dict[str, Any]) -> None:
        """Apply one `set_stats` task of `host`. `call` has the keys `data`, `per_host` and `aggregate`."""
        target = self.custom.setdefault(host if call.get("per_host") else "_run", {})
        data: dict[str, Any] = call.get("data") or {}
        for name, value in data.items():
            target[name] = _aggregate(target[name], value) if call.get("aggregate", True) and name in target else value

    def frozen(self) -> dict[str, HostStats]:
        """Return the counts of every host that had a result, sorted by name."""
        return {host: self.hosts[host].frozen() for host in sorted(self.hosts)}


def _aggregate(old: Any, new: Any) -> Any:
    """Combine two values of a statistic: add numbers, concatenate strings and lists, merge mappings."""
    if isinstance(old, dict) and isinstance(new, dict):
        return {**old, **new}  # pyright: ignore[reportUnknownVariableType]  # values are of any type
    if isinstance(old, list) and isinstance(new, list):
        return [*old, *new]
    if isinstance(old, (int, float)) and isinstance(new, (int, float)):
        with suppress(OverflowError):  # a host may report an integer that is too large for a float
            return old + new
    if isinstance(old, str) and isinstance(new, str):
        return old + new
    return new
