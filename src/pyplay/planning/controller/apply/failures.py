"""Note where the hosts of an apply fail. A prune may fix a failure that comes after all tasks.

Say that `gzip.conf` is renamed to `compress.conf`. Until the prune, the host has both, and the handler's `nginx -t`
refuses that. If a failed handler always stopped the prune, no apply could ever succeed.
"""

from __future__ import annotations

from itertools import takewhile
from typing import TYPE_CHECKING

from pyplay.base.dataclass import replace
from pyplay.scheduler.state import Phase

if TYPE_CHECKING:
    from pyplay.language.playbook.model import Play
    from pyplay.plan.model.steps import Plan
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.tasks.contract.messages import TaskResult


class Failures:
    """The failures in the apply of `plan`.

    Attributes:
        hosts: The hosts on which a task or handler has failed, even if it was rescued.
        after_all_tasks: Those on which only handlers have failed, when no task was left to run.
    """

    def __init__(self, plan: Plan) -> None:
        self._plan = plan
        self.hosts: set[str] = set()
        self.after_all_tasks: set[str] = set()

    def result_received(self, play: Play, iterator: PlayIterator, result: TaskResult) -> None:
        """Note `result` if it is a failure."""
        if result.ignored or result.retried or not (result.failed or result.unreachable):
            return
        host = result.host
        if result.unreachable or result.halts:  # no orphan has caused that
            self.hosts.discard(host)
            self.after_all_tasks.discard(host)
            return
        self.hosts.add(host)
        planned = self._plan.hosts.get(host)
        is_last_play = planned is not None and planned.plays[-1:] == (play.address,)
        if is_last_play and _is_in_last_handlers(iterator, host):
            self.after_all_tasks.add(host)


def _is_in_last_handlers(iterator: PlayIterator, host: str) -> bool:
    """Whether `host` runs handlers, has no task left in its play, and has not failed before."""
    state = iterator.state(host)
    if not state.in_handlers or state.guarded:  # `guarded`: a `rescue` would handle the failure
        return False
    # Step a copy of the host's state past the handlers, and past the tasks that pyplay itself has added.
    outside_handlers = takewhile(lambda frame: frame.phase is not Phase.HANDLERS, state.frames)
    state, task = iterator.step(replace(state, frames=tuple(outside_handlers)))
    while task is not None and task.implicit:
        state, task = iterator.step(state)
    return task is None and not state.failed  # under `force_handlers`, handlers also follow a failed task
