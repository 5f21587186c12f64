"""Report tasks in playbook order, although the graph strategy runs them concurrently."""

from __future__ import annotations

from collections import deque
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from pyplay.language.playbook.model import Task


class OrderedOutput:
    """Reports the first unfinished task as it runs, and buffers the output of later tasks."""

    def __init__(self, tasks: Sequence[Task], host_count: int) -> None:
        self._queue = deque(tasks)
        self._hosts_left = dict.fromkeys(tasks, host_count)
        self._buffered: dict[Task, list[Callable[[], None]]] = {}

    def add(self, task: Task, report: Callable[[], None]) -> None:
        """Call `report` now if `task` is the first unfinished task; otherwise buffer it until then."""
        if task is self._queue[0]:
            report()
        else:
            self._buffered.setdefault(task, []).append(report)

    def end(self, task: Task) -> None:
        """Record that one more host is done with `task`."""
        self._hosts_left[task] -= 1
        while self._queue and not self._hosts_left[self._queue[0]]:
            self._advance()

    def flush(self) -> None:
        """Report all buffered output, after an interruption."""
        while self._queue:
            self._advance()

    def _advance(self) -> None:
        self._queue.popleft()
        for report in self._buffered.pop(self._queue[0], ()) if self._queue else ():
            report()
