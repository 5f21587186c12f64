"""The playset controller: a loop that runs the scheduled jobs of each rollout and records their outcomes.

A *job* syncs (plans and applies), checks or destroys one application. A *member* is an application's state in the
rollout. Each job is written to the ledger, pyplay's database, before it starts. If the controller is killed, its
successor can therefore tell what was in progress.
"""

from __future__ import annotations

import queue
import time
from collections.abc import Callable, Collection, Sequence
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from dataclasses import field
from functools import partial
from queue import SimpleQueue
from typing import Protocol

from pyplay.base.dataclass import dataclass
from pyplay.playset.definition.model import Playset
from pyplay.playset.rollout.gates import compute_status
from pyplay.playset.rollout.schedule import busy_hosts, schedule
from pyplay.playset.rollout.state import Job, JobEnd, Member, Rollout
from pyplay.playset.rollout.transitions import finish
from pyplay.playset.rollout.verdict import OverallStatus, Verdict, verdict
from pyplay.playset.sync.events import Event, events_between, playset_event
lazy from pyplay.playset.sync.store import RolloutStore

_POLL_SECONDS = 0.5  # how often the ledger is checked for an operator's commands, such as `pyplay playset pause`
_MAX_THREADS = 1024


class Jobs(Protocol):
    """The interface for running jobs."""

    def run(self, playset: Playset, member: Member) -> JobEnd:
        """Run `member.job` on the revision `member.live`. Several threads call this method at once."""
        ...

    def cancel(self) -> None:
        """End all running jobs now."""
        ...


@dataclass
class ManagedPlayset:
    """A playset, and the controller's working state for it.

    Attributes:
        seen: The rollout as it was last read or written.
        announced: The overall status that was last reported as an event.
        running: The names of the applications whose jobs are running.
        wake_at: When the next job is due.
    """

    playset: Playset
    store: RolloutStore
    seen: Rollout
    announced: Verdict | None = None
    running: set[str] = field(default_factory=set[str])
    wake_at: float | None = None


class Controller:
    """Drives the rollouts of playsets. If `only` is given, only those applications are synced or removed."""

    def __init__(
        self,
        managed: Sequence[ManagedPlayset],
        jobs: Jobs,
        emit: Callable[[Playset, Event], None],
        only: Collection[str] | None = None,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self.managed, self.stopping = managed, False
        self._jobs, self._emit, self._only, self._clock = jobs, emit, only, clock
        self._inbox: SimpleQueue[Callable[[], object]] = SimpleQueue()

    def call_soon(self, function: Callable[[], object]) -> None:
        """Schedule `function` on the loop. Safe in other threads and in signal handlers."""
        self._inbox.put(function)

    def stop(self) -> None:
        """Start no more jobs, and make `run` return when the running ones have ended."""
        self.stopping = True

    def redefine(self, playsets: Sequence[Playset]) -> None:
        """Replace the definitions of the managed playsets with newly parsed ones."""
        by_name = {playset.name: playset for playset in playsets}
        for managed in self.managed:
            managed.playset = by_name[managed.playset.name]

    def change(self, managed: ManagedPlayset, transition: Callable[[Rollout], Rollout]) -> None:
        """Apply `transition` to the stored rollout, and emit events for all changes since it was last seen."""
        old, managed.seen = managed.seen, managed.store.change(transition)
        for event in events_between(old, managed.seen, managed.playset, self._clock()):
            managed.announced = None
            self._emit(managed.playset, event)

    def run(self, on_poll: Callable[[], None], *, forever: bool = False) -> None:
        """Run jobs until none is running or scheduled. If `forever` is true, keep going until `stop` is called.

        `on_poll` is called regularly while the loop runs.
        """
        with ThreadPoolExecutor(_MAX_THREADS) as threads:
            try:
                while True:
                    on_poll()
                    for managed in () if self.stopping else self.managed:
                        self._advance(managed, threads, forever=forever)
                    has_more_work = forever or any(managed.wake_at is not None for managed in self.managed)
                    if not any(managed.running for managed in self.managed) and (self.stopping or not has_more_work):
                        return
                    self._wait(on_poll)
            # Only Ctrl-C cancels the jobs. After an error such as a closed stdout, running jobs are allowed to finish.
            except KeyboardInterrupt:
                self._jobs.cancel()
                raise

    def _advance(self, managed: ManagedPlayset, threads: ThreadPoolExecutor, *, forever: bool) -> None:
        """Schedule the next jobs of one playset, store them in the ledger, and then start them."""
        playset, now = managed.playset, self._clock()
        taken = {host for other in self.managed if other is not managed for host in busy_hosts(other.seen)}

        def start_jobs(rollout: Rollout) -> Rollout:
            scheduled = schedule(rollout, playset, now, self._only, taken)
            managed.wake_at = scheduled.wake_at
            return scheduled.rollout

        self.change(managed, start_jobs)
        for name, member in managed.seen.members.items():
            if member.job and name not in managed.running:
                managed.running.add(name)
                threads.submit(self._jobs.run, playset, member).add_done_callback(
                    partial(self._on_job_done, managed, name)
                )
        # With `forever`, the periodic checks may follow each other without a gap, so the status cannot wait for one.
        jobs = {member.job for member in managed.seen.members.values()}
        if not managed.running or (forever and jobs <= {None, Job.CHECK, Job.DRIFT}):
            self._announce(managed, now)

    def _on_job_done(self, managed: ManagedPlayset, name: str, future: Future[JobEnd]) -> None:
        def record() -> None:
            self.change(managed, lambda rollout: finish(rollout, managed.playset, name, future.result(), self._clock()))
            managed.running.remove(name)

        self.call_soon(record)

    def _announce(self, managed: ManagedPlayset, now: float) -> None:
        current = verdict(managed.seen, compute_status(managed.seen, managed.playset, now, self._only), self._only)
        if current != managed.announced and not (managed.running and current.status is OverallStatus.PROGRESSING):
            managed.announced = current
            self._emit(managed.playset, playset_event(managed.playset, managed.seen, current, now))

    def _wait(self, on_poll: Callable[[], None]) -> None:
        """Wait until a callback arrives, a job becomes due, or another process changes a rollout.

        The wait ends at the next full minute at the latest, because a sync window may open then.
        """
        wake_times = [managed.wake_at for managed in self.managed if managed.wake_at is not None and not self.stopping]
        until = min([(self._clock() // 60 + 1) * 60, *wake_times])
        while True:
            with suppress(queue.Empty):
                self._inbox.get(timeout=max(0, min(_POLL_SECONDS, until - self._clock())))()
                # Record all finished jobs first, because a failure may stop other jobs from starting.
                while not self._inbox.empty():
                    self._inbox.get()()
                return
            on_poll()
            if self._clock() >= until or any(managed.store.read() is not managed.seen for managed in self.managed):
                return
