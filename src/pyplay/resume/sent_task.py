"""An entry of the `journal`: one task on one host, from when it is sent until its result comes.

If the run stops, `places` decides from these entries where the host goes on. A run has one for each task and host, so
they have slots, and drop what a resumed run would not read.
"""

import time

from pyplay.language.playbook.action_table import traits_of
lazy from pyplay.language.playbook.model import Task
lazy from pyplay.resume.model import Doubt
lazy from pyplay.tasks.contract.loop_progress import LoopProgress
lazy from pyplay.tasks.contract.messages import TaskResult


class SentTask:
    """One task that was sent to one host.

    Attributes:
        batch: The number of the host's batch within the run.
        is_guarded: Whether a `rescue` would handle a failure of the task.
        is_recovering: Whether the task is part of a `rescue`, or of an `always` after a failure.
        is_failing: Whether it is part of such an `always`, after which the failure goes on.
        outcome: None until the task has ended. Then its result, or only (changed, skipped, notify) if later tasks
            depend on nothing else.
        ended: When the task ended, or else when it was sent.
        is_failed_attempt: Whether it is part of a block's attempts, which have all failed.
        has_failed: Whether the task failed or its host was unreachable, and that was not ignored.
        loop: How far its loop has come. Once the task has succeeded, only an include keeps it.
        answered: The positions of the items that have ended in this run.
        doubt: See `model.Step`.
        uncommitted: See `TaskResult`.
    """

    __slots__ = (
        "answered", "batch", "doubt", "ended", "has_failed", "is_failed_attempt", "is_failing", "is_guarded",
        "is_recovering", "loop", "outcome", "task", "uncommitted",
    )  # fmt: skip

    def __init__(self, task: Task, batch: int, flags: tuple[bool, bool, bool]) -> None:
        self.task, self.batch, self.has_failed, self.ended = task, batch, False, time.time()
        self.is_guarded, self.is_recovering, self.is_failing = flags
        self.is_failed_attempt = False
        self.outcome: TaskResult | tuple[bool, bool, tuple[str, ...]] | None = None
        self.loop: LoopProgress | None = None
        self.answered: set[int] | None = None
        self.doubt: Doubt = ""
        self.uncommitted: dict[str, bool] = {}

    def leave_unanswered(self, doubt: Doubt, begun: int | None = None) -> None:
        """Record that no further answer will come. `begun` is as in `StoppedTask`."""
        if not traits_of(self.task.resolved_action).contacts_host or begun == 0:
            return
        if self.loop is None:
            self.doubt = doubt
            return
        sent = range(len(self.loop.digests) if begun is None else begun)
        if unanswered := set(sent).difference(self.answered or (), self.loop.finished):
            self.loop.in_doubt.update(unanswered)
            self.doubt = doubt
