"""Have the scheduler run the batches of an undo, a destroy or a prune: in one run, with one pool of workers.

Each stage of the `Schedule` becomes a play without tasks, which has the batches and failure limits of its rollout. So
it needs no playbook. When the scheduler begins a batch, the batch's removals are made, together with the parts of the
playbook that belong to them (see `partial_runs`). A host that fails in any of those fails in the play. As in a regular
run, the scheduler then decides whether the next batch begins, and omits that host from the later plays.
"""

from collections.abc import Callable, Collection, Iterable, Sequence
from contextlib import nullcontext
from copy import copy
from functools import cached_property
from itertools import groupby
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import AD_HOC
from pyplay.language.inventory.model import LOCALHOST_NAMES
from pyplay.language.playbook.model import Play
from pyplay.report.names import ReporterChoice
from pyplay.report.shown import join_names
from pyplay.run.console import Console
from pyplay.run.project import Project
from pyplay.scheduler.context import Observer, RunContext
from pyplay.state.calls.direct_calls import OpenPlay, base_directory, copy_with_last_cluster
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.state.plan.model.steps import CONTROLLER
from pyplay.tasks.contract.exit_codes import INTERRUPTED
from pyplay.tasks.run_mode import RunMode
lazy from pyplay.run.worker_session import WorkerSession
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.state.lockout.login_guard import LoginGuard
lazy from pyplay.state.removal.common.batches import RemovalBatch
lazy from pyplay.state.removal.execute.remover import Remover

type CarryOut = Callable[[RemovalBatch], Collection[str]]  # makes a batch's removals, and returns failed hosts

# The play has no hosts, so the test of logins never takes it for a host's last play. Its keywords override the user's
# settings.
_EMPTY_PLAY = '[{"hosts": "!all", "gather_facts": false, "strategy": "linear"}]'


class RemovalWorkers:
    """The workers for the removals of `batches`, and for the plays of `project`. They start when they are first used.

    Attributes:
        play: A play without tasks, variables or connection keywords, in which the removals are made.
        machines: The inventory's name for each machine that the workers can reach.
        context: The context of the latest run.
        lacks_variables: Whether the variables of the preceding apply must still be sent to the workers.
    """

    context: RunContext

    def __init__(
        self,
        remover: Remover,
        project: Project,
        batches: Iterable[RemovalBatch],
        mode: Callable[[], RunMode] = regular_mode,
    ) -> None:
        names = {name for batch in batches for name in batch.names}
        (self.play,) = project.loader.load_text(_EMPTY_PLAY, AD_HOC, basedir=base_directory(remover.project))
        self.project, self.machines = copy_with_last_cluster(project, remover.ledger, names)
        self.guard = cast("LoginGuard", remover.guard)  # every operation that changes hosts has one
        self._mode = mode
        self.lacks_variables = False

    def _console(self) -> Console:
        """Return a console that shows only warnings. A run closes its console."""
        project, reporter = self.project, ReporterChoice("null")
        return Console(project.settings, project.options, project.secrets, lambda _: reporter, warned=project.warned)

    @cached_property
    def session(self) -> WorkerSession:
        """The running workers. The guard closes them."""
        return self.guard.workers_for(self.project, self._console(), (), None, self._mode)

    def run(self, plays: Sequence[Play], adapt: Callable[[RunContext], RunContext]) -> int:
        """Run `plays` with the context that `adapt` returns. Return the exit code.

        Raises AuthorError and KeyboardInterrupt.
        """

        def tracking(context: RunContext) -> nullcontext[RunContext]:
            self.context = context
            if self.lacks_variables:
                self._pass_variables()
            return nullcontext(adapt(context))

        code = self.session.run(self.project, self._console(), [("", plays)], tracking)
        if code == INTERRUPTED:
            raise KeyboardInterrupt
        return code

    def _pass_variables(self) -> None:
        """Send the facts and variables that the apply has collected to the workers."""
        self.lacks_variables = False
        for host in (*self.project.inventory.hosts, CONTROLLER):
            for layer in ("facts", "set_facts", "include_vars"):
                if values := self.project.store.layer(layer, host):
                    self.context.recorder.write(host, layer, copy(values))


def in_batches(
    remover: Remover, batches: Sequence[RemovalBatch], carry_out: CarryOut, workers: RemovalWorkers | None = None
) -> None:
    """Call `carry_out` with each of `batches` that the scheduler begins. Raises AuthorError.

    `carry_out` returns the hosts that have failed in another way than by a removal or a task.
    """
    if not batches[0].hosts:  # only the ledger changes
        carry_out(batches[0])
        return
    workers = workers or RemovalWorkers(remover, remover.project, batches)
    observer = _RemovalPlays(remover, workers, batches, carry_out)
    try:
        workers.run(observer.plays, observer.adapt)
    finally:
        remover.open_play = None
    observer.report_unstarted()


class _RemovalPlays(Observer):
    """Builds the empty `plays` for `batches`, and carries out each batch when the scheduler begins it."""

    _batch: Batch

    def __init__(
        self, remover: Remover, workers: RemovalWorkers, batches: Sequence[RemovalBatch], carry_out: CarryOut
    ) -> None:
        self._remover = remover
        self._workers = workers
        self._batches = batches
        self._carry_out = carry_out
        # A batch is known by its number, which is its index in `batches`.
        self._last_numbers = {host: number for number, batch in enumerate(batches) for host in batch.hosts}
        self._begun: dict[int, Collection[str]] = {}  # by the number of each batch so far, the hosts that took part
        self._numbers: dict[Play, dict[str, int]] = {}  # the number of each host's batch in each play
        for _, stage in groupby(range(len(batches)), lambda number: batches[number].rollout.play):
            self._add_play(list(stage))
        self.plays = list(self._numbers)

    def _name_of(self, host: str) -> str:
        """Return the inventory's name for `host`. It differs if the inventory has another name for localhost."""
        listed = self._workers.project.inventory.get_host(host)
        return listed.name if listed else host

    def _add_play(self, numbers: Sequence[int]) -> None:
        """Add the play that has the batches with these `numbers`."""
        by_host = {self._name_of(host): number for number in numbers for host in self._batches[number].hosts}
        rollout = self._batches[numbers[0]].rollout
        play = replace(
            self._workers.play,
            hosts=["all", *(host for host in by_host if host in LOCALHOST_NAMES)],  # an implicit localhost has no group
            serial=tuple(len(self._batches[number].hosts) for number in numbers),
            max_fail_percentage=0 if rollout.any_errors_fatal else rollout.max_fail_percentage,
        )
        self._numbers[play] = by_host

    def adapt(self, context: RunContext) -> RunContext:
        """Return the context for `plays`. The options that select hosts and tasks have been applied already."""
        options = replace(context.options, limit=None, start_at_task=None)
        return replace(context, options=options, observer=self, may_leave=self._may_leave)

    def _may_leave(self, _hosts: Collection[str]) -> bool:
        """Test the logins on all changed machines, including delegates. Return whether the next batch may begin."""
        return self._workers.guard.end_batch(self._workers.session)

    def defers_play(self, play: Play, error: AuthorError) -> bool:
        """Raise `error` as it is. The scheduler would give it the location of `play`, which is in no file."""
        del play
        raise error

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        del hosts
        return list(self._numbers[play])

    def batch_made(self, batch: object) -> None:
        self._batch = cast("Batch", batch)

    def batch_began(self, context: RunContext, play: Play, iterator: object, hosts: Sequence[str]) -> None:
        """Carry out the batch of `hosts`, and fail those of them that have not completed it."""
        del iterator
        remover, workers, failed_hosts = self._remover, self._workers, context.failed_hosts
        number = self._numbers[play][hosts[0]]
        batch = self._batches[number].without(failed_hosts.out_of_run)
        self._begun[number] = batch.hosts
        if len(self._batches) > 1:
            remover.reporter.print_line(f"Batch {number + 1} of {len(self._batches)}: {join_names(batch.hosts)}")
        workers.guard.begin_batch(is_rolling=batch.rollout.is_rolling)
        remover.open_play = OpenPlay(
            run=workers.session, play=workers.play, hosts=workers.machines, throttle=batch.throttle
        )
        failed = set(self._carry_out(batch))
        failed |= remover.recorder.hosts_that_missed(batch.removals)
        failed |= failed_hosts.out_of_run
        for host in failed.intersection(batch.hosts):
            self._batch.halt(self._name_of(host))
        finished = (host for host in batch.hosts if host not in failed and self._last_numbers[host] == number)
        remover.reporter.history.finish(finished)

    def report_unstarted(self) -> None:
        """Name the hosts that have missed a batch, and set the exit code."""
        remover, failed = self._remover, self._workers.context.failed_hosts.out_of_run
        unstarted: set[str] = set()
        for number, batch in enumerate(self._batches):
            unstarted |= set(batch.hosts).difference(self._begun.get(number, ()))
        if not unstarted:
            return
        remover.reporter.fail()
        if skipped := sorted(failed.intersection(unstarted)):
            remover.reporter.print_line(f"Omitted from later batches after a failure: {join_names(skipped)}.")
        if waiting := [host for host in self._last_numbers if host in unstarted and host not in failed]:
            last = max(self._begun, default=-1) + 1
            remover.reporter.print_line(f"Stopped after batch {last}. Not started: {join_names(waiting)}.")
        if failed and not self._workers.guard.has_stopped:
            names = join_names(sorted(failed))
            remover.reporter.print_line(
                f"Fix the cause and rerun the command. To continue without {names}, use --limit."
            )
