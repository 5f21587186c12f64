"""Predict a host's next tasks, so that its worker can send them ahead.

This is used only where lock-step cannot be observed. It does not affect iteration: each task is still peeked, committed
and dispatched after the previous one ends, and wrong predictions are dropped. Only a failure can make a prediction
wrong, because prediction stops at meta tasks, flushes, handlers and repeated roles (whether those are skipped depends
on which of their tasks ran).

Tasks with more complex effects, such as includes, are marked *skip only*: the worker looks past them only if their
conditions skip them. The prediction extends beyond the tasks that are sent ahead, to tasks whose result may be known in
advance.
"""

from __future__ import annotations

from collections import deque
from dataclasses import field
from typing import TYPE_CHECKING, Any

from pyplay.playbook.model import TaskKind
from pyplay.startup.dataclass import dataclass
from pyplay.workers.contract.messages import Round
from pyplay.workers.lookahead.messages import RoundAhead
from pyplay.workers.lookahead.rules import FORESIGHT, WINDOW, may_be_foreseen, may_be_skipped_ahead, may_send_task_ahead

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.engine.batch import Batch
    from pyplay.engine.state import HostState
    from pyplay.playbook.model import Role, Task


Ahead = tuple[tuple[int, ...], tuple[int, ...]]
"""The `ahead` and `skip_only` of a `RoundAhead`."""

NOTHING: Ahead = ((), ())
_INCLUDES = (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


@dataclass(slots=True)
class _Prediction:
    """A host's upcoming tasks, each with its expected state, and the roles seen since the prediction began.

    Whether a repeated use of such a role is skipped depends on which of its tasks run.
    """

    steps: deque[tuple[HostState, Task]] = field(default_factory=deque["tuple[HostState, Task]"])
    roles: dict[Any, Role] = field(default_factory=dict[Any, "Role"])

    def meets(self, task: Task) -> bool:
        """Record the role of `task`; return False if it repeats a role already seen and may be skipped."""
        role = task.role
        return role is None or self.roles.setdefault(role.identity, role) is role or role.allow_duplicates


class UpcomingTasks:
    """Predicts the tasks of one batch's hosts. `allowed` says whether the strategy hides the order of hosts."""

    def __init__(self, batch: Batch, *, allowed: bool) -> None:
        context, files = batch.context, batch.vars_files
        self._batch, self._is_foretold = batch, context.is_foretold
        self._on = allowed and context.settings.send_ahead and not context.stepper.active
        self._on = self._on and not context.settings.enable_task_debugger and not (files and files.varying)
        self._plans: dict[str, _Prediction] = {}
        self._skip_only: dict[int, bool] = {}

    def rounds(self, task: Task, hosts: Sequence[str], position: int) -> list[Round]:
        """Return the rounds that dispatch `task`: one per group of `hosts` with the same upcoming tasks."""
        if not self._on:
            return [Round(task.id, tuple(hosts), position)]
        groups: dict[Ahead, list[str]] = {}
        for host in hosts:
            groups.setdefault(self._after(task, host), []).append(host)
        return [RoundAhead(task.id, tuple(group), position, *ahead) for ahead, group in groups.items()]

    def _after(self, task: Task, host: str) -> Ahead:
        """Return the tasks that follow `task`, which was just dispatched to `host`."""
        plan, state = self._plans.get(host), self._batch.iterator.state(host)
        if plan and plan.steps and self._is_next(plan, task, state):
            plan.steps.popleft()
        else:
            plan = self._plans[host] = _Prediction()
            plan.meets(task)
        if self._is_foretold is not None and self._is_foretold(host, task.id):
            return NOTHING  # nothing will be sent
        if task.kind not in _INCLUDES:
            self._extend(plan, task, state)
        if not plan.steps:
            return NOTHING
        ids = tuple([following.id for _, following in plan.steps])
        return (ids, tuple([number for number in (task.id, *ids) if self._skip_only.get(number)]))

    @staticmethod
    def _is_next(plan: _Prediction, task: Task, state: HostState) -> bool:
        """Whether the prediction held. Frames are compared because a failure can lead to the same `always` task."""
        planned, following = plan.steps[0]
        return following is task and planned.frames == state.frames

    def _extend(self, plan: _Prediction, task: Task, state: HostState) -> None:
        if state.in_handlers or not self._knows(task):
            return
        step, steps = self._batch.iterator.step, plan.steps
        after = steps[-1][0] if steps else state
        while len(steps) < FORESIGHT:
            after, following = step(after)
            if following is None or not self._knows(following):
                return
            if (len(steps) >= WINDOW and not may_be_foreseen(following)) or not plan.meets(following):
                return
            steps.append((after, following))

    def _knows(self, task: Task) -> bool:
        """Whether `task` may be part of a stretch. Also records whether it is skip only."""
        if task.id not in self._skip_only:
            settings = self._batch.context.settings
            sure = may_send_task_ahead(task, settings) and all(self._batch.handlers.knows(name) for name in task.notify)
            if not sure and not may_be_skipped_ahead(task):
                return False
            self._skip_only[task.id] = not sure
        return True
