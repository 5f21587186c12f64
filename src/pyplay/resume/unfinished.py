"""Find the hosts that a run or an apply has not brought to its end, whether or not they have failed.

If web1 fails under `serial: 1`, the run ends, and web2 has neither failed nor run. `resume` and `status` must know of
it all the same. So the hosts of the batches and plays that never began count, too.
"""

from collections.abc import Sequence
from contextlib import suppress
from typing import cast

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.language.playbook.model import Play, Task
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import Observer, RunContext
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.play_run import PlayRun
from pyplay.scheduler.render import Renderer
lazy from pyplay.scheduler.run import LoadedPlaybook


class RunProgress(ForwardingObserver):
    """An observer that wraps `observer`, and notes how far a run of `playbooks` has come.

    Attributes:
        plays: The plays that have begun, each with its hosts.
        batch: The latest batch of the latest play.
        batched: The hosts of the latest play whose batch has begun.
    """

    def __init__(self, observer: Observer, playbooks: Sequence[LoadedPlaybook]) -> None:
        super().__init__(observer)
        self.playbooks = playbooks
        self.plays: list[tuple[Play, Sequence[str]]] = []
        self.batch: Batch | None = None
        self.batched: set[str] = set()

    def play_began(self, play: Play, hosts: Sequence[str]) -> None:
        """Remember the play and its hosts."""
        self.plays.append((play, hosts))
        self.batch, self.batched = None, set()
        super().play_began(play, hosts)

    def batch_made(self, batch: object) -> None:
        """Remember the batch."""
        self.batch = cast("Batch", batch)
        self.batched.update(self.batch.hosts)
        super().batch_made(batch)


def unfinished_hosts(progress: RunProgress, context: RunContext) -> dict[str, str]:
    """Return the unfinished hosts, each with what it would have done next. That is empty if the host has failed."""
    batch, hosts = progress.batch, dict[str, str]()
    all_plays = [play for _, plays in progress.playbooks for play in plays]
    # From the last play to the present task, so that what comes next for a host overwrites what comes later.
    for play in reversed(all_plays[len(progress.plays) :]):
        with suppress(AuthorError):  # the pattern cannot be evaluated yet
            matched = PlayRun(context, play).hosts(Renderer(context.variables, play), warn_of_unknown=False)
            hosts |= dict.fromkeys(matched, f"has not started the play '{play.name or play.hosts}'")
    if progress.plays and not (batch and batch.ended):
        play, matched = progress.plays[-1]
        waiting = [host for host in matched if host not in progress.batched]
        hosts |= dict.fromkeys(waiting, f"has not started the play '{play.name or play.hosts}'")
    if batch is not None:
        for host in batch.live:
            task = _next_task(batch, host)
            hosts[host] = f"stopped before '{task.label}'" if task else "stopped at the end of the play"
    return hosts | dict.fromkeys(context.failed_hosts.hosts, "")


def _next_task(batch: Batch, host: str) -> Task | None:
    state, task = batch.iterator.peek(host)
    while task is not None and task.implicit:
        state, task = batch.iterator.step(state)
    return task
