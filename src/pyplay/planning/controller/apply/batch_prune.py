"""Prune a host of a rolling play in its own batch, while it is drained. `removal.rolling_prune` has chosen the orphans.

If anything is not as planned, the orphans are left to the prune after all plays.
"""

from __future__ import annotations

from collections import defaultdict
from typing import TYPE_CHECKING

from pyplay.language.playbook.sections import Section
from pyplay.plan.model.steps import Verdict
from pyplay.removal.api import prune_batch
from pyplay.scheduler.forwarding import ForwardingObserver

if TYPE_CHECKING:
    from collections.abc import Sequence

    from pyplay.language.playbook.model import Task
    from pyplay.plan.model.removals import Removal
    from pyplay.planning.controller.apply.progress import ApplyProgress
    from pyplay.recording.controller.recorded_runs import Recording
    from pyplay.removal.api import Remover
    from pyplay.scheduler.batch import Batch
    from pyplay.scheduler.context import Observer
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.tasks.contract.messages import TaskResult


class BatchPrune(ForwardingObserver):
    """Makes the removals that have a `rolling_play`, just before that play flushes the handlers of its `tasks`."""

    def __init__(self, observer: Observer, progress: ApplyProgress, remover: Remover, recording: Recording) -> None:
        super().__init__(observer)
        self._progress = progress
        self._remover = remover
        self._recording = recording
        self._removals: defaultdict[tuple[str, str], list[Removal]] = defaultdict(list)  # by play and host
        for removal in progress.plan.orphans.removals:
            if removal.rolling_play:
                self._removals[removal.rolling_play, removal.claim.host].append(removal)

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        """Prune `hosts` if they have run the `tasks` of their play, and nothing has failed."""
        batch = self._progress.batch
        # Under the strategy `free`, other hosts may be in the middle of a task.
        if self._removals and batch and task is batch.play.flush_points[1] and set(hosts).issuperset(batch.live):
            has_trouble = self._remover.code or self._progress.observer.contradicted or batch.context.failed_hosts.hosts
            ready = () if has_trouble else (host for host in hosts if self._has_applied_all(batch, host))
            if removals := [removal for host in ready for removal in self._removals[batch.play.address, host]]:
                self._prune(batch, removals)
        super().meta_reached(iterator, task, hosts, handlers)

    def ignores_failure(self, iterator: PlayIterator, task: Task, result: TaskResult) -> bool:
        """Continue a rollout after a handler that needs what was pruned. The play's own checks decide on the host."""
        batch = self._progress.batch
        return (
            batch is not None
            and batch.rollout.is_rolling
            and self._progress.pending.fails_at_removed(iterator, task, result)
        )

    def _has_applied_all(self, batch: Batch, host: str) -> bool:
        """Whether `host` has orphans here, has had no failure, and has made all planned changes up to its handlers."""
        if (batch.play.address, host) not in self._removals or host in self._progress.failures.hosts:
            return False
        post_tasks = Section(batch.play.post_tasks)
        missed = (step for step in self._progress.observer.not_applied(host) if step.verdict is Verdict.CHANGE)
        return all(step.keywords.handler or step.address in post_tasks for step in missed)

    def _prune(self, batch: Batch, planned: Sequence[Removal]) -> None:
        def expect(removals: Sequence[Removal]) -> None:
            for host, _play, name in (handler for removal in removals for handler in removal.notifications.handlers):
                self._progress.observer.expect_handlers(host, batch.handlers.find(name))
            self._progress.observer.note_removals()

        prune_batch(self._remover, self._recording, batch, planned, pending=self._progress.pending, before=expect)
