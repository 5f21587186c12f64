"""Keep replayed results out of the output and the recap, which show only what a resumed run really does.

The scheduler cannot tell a replayed result from a real one. So `replay` gives it these in place of its announcer and
its statistics.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.scheduler.announcer import Announcer
from pyplay.scheduler.stats import HostCounts, Stats

if TYPE_CHECKING:
    from collections.abc import Callable, Container, Sequence

    from pyplay.language.playbook.model import Task
    from pyplay.tasks.contract.messages import ItemResult, TaskResult


class QuietReporter(Announcer):
    """Takes the place of `announcer`. A task's banner is held back until there is something to show under it.

    `replayed` holds the pairs (host, task id) whose latest result was replayed.
    """

    def __init__(
        self, announcer: Announcer, replayed: Container[tuple[str, int]], is_live: Callable[[str], bool]
    ) -> None:
        super().__init__(announcer._reporter, announcer._tasks, detailed=announcer._detailed)  # noqa: SLF001  # its base
        self._replayed, self._is_live = replayed, is_live
        self._banner: tuple[int, dict[str, Any]] | None = None

    def _show_banner(self, task_id: int) -> None:
        if self._banner is not None and self._banner[0] == task_id:
            fields, self._banner = self._banner[1], None
            super().task_started(task_id, **fields)

    def _shows(self, host: str, task_id: int) -> bool:
        if (host, task_id) in self._replayed:
            return False
        self._show_banner(task_id)
        return True

    def task_started(self, task_id: int = 0, **fields: Any) -> None:
        """Hold the banner back."""
        self._banner = task_id, fields

    def task_sent(self, task_id: int, hosts: Sequence[str]) -> None:
        """Do nothing, since it is not yet known which of `hosts` run the task. `task_runs` follows for those."""

    def task_runs(self, task_id: int, hosts: Sequence[str]) -> None:
        """Announce that `hosts` really run the task."""
        self._show_banner(task_id)
        super().task_sent(task_id, hosts)

    def item_ended(self, item: ItemResult, *, action: str) -> None:
        """Announce an item that this run has run."""
        if self._shows(item.host, item.task_id):
            super().item_ended(item, action=action)

    def host_ended(self, result: TaskResult, *, action: str) -> None:
        """Announce a result that was not replayed."""
        if self._shows(result.host, result.task_id):
            super().host_ended(result, action=action)

    def include_resolved(self, result: TaskResult, *, action: str) -> None:
        """Announce an include that was not replayed."""
        if self._shows(result.host, result.task_id):
            super().include_resolved(result, action=action)

    def included(self, path: str, hosts: Sequence[str], label: Any, task_id: int = 0) -> None:
        """Announce an included file for the hosts that did not replay the include."""
        if shown := [host for host in hosts if self._shows(host, task_id)]:
            super().included(path, shown, label, task_id)

    def notified(self, task_id: int, host: str, handlers: Sequence[Task], withdrawn: Sequence[Task] = ()) -> None:
        """Announce a notification that was not replayed."""
        if (host, task_id) not in self._replayed:
            super().notified(task_id, host, handlers, withdrawn)

    def meta_acted(self, action: str, hosts: Sequence[str], task_id: int = 0) -> None:
        """Announce a meta action, unless it concerns only hosts that are still being replayed."""
        if not hosts or any(map(self._is_live, hosts)):
            self._show_banner(task_id)
            super().meta_acted(action, hosts, task_id)


class QuietStats(Stats):
    """Counts into `stats`, except for the hosts that are muted."""

    def __init__(self, stats: Stats) -> None:
        self.hosts, self.custom = stats.hosts, stats.custom
        self._muted = set[str]()

    def mute(self, host: str, *, is_muted: bool) -> None:
        """Say whether the following results of `host` are left out."""
        if is_muted:
            self._muted.add(host)
        else:
            self._muted.discard(host)

    def interrupted(self, host: str, *, changed: bool = False) -> None:
        """List `host` in the recap, even if it was only replayed so far."""
        super()._counts_of(host).changed += changed

    def _counts_of(self, host: str) -> HostCounts:
        return HostCounts() if host in self._muted else super()._counts_of(host)
