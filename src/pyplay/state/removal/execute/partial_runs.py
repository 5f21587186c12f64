"""Run parts of a playbook for removals: the handlers, and the `pre_tasks` or `post_tasks` of a rolling play.

They run within a batch of `in_batches`, and share its workers, its variables and its failed hosts. Each part runs as
its own play does, since a batch may need the handlers of several plays. `handler_variables` sets the
variables that those parts read.
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import nullcontext
from functools import partial
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.language.inventory.patterns import HostNames
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.sections import Section
from pyplay.run.stack_names import playbook_name
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.play_run import PlayRun
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.state.removal.execute.handler_report import HandlerReport
from pyplay.state.removal.execute.in_batches import RemovalWorkers
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.run.pending_work.store import PendingStore
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.recording.api import Recording
lazy from pyplay.state.removal.common.batches import RemovalBatch
lazy from pyplay.state.removal.execute.remover import Remover

type Selects = Callable[[Task], bool]


class PartialRuns(ForwardingObserver):
    """Runs parts of `playbooks`, and passes their results to `report`.

    A prune passes the `recording` of its apply, and the apply's `answers` to `vars_prompt`, by the play's address and
    the variable. The other operations, such as an undo, pass no `recording`.

    Attributes:
        project: The project of `playbooks`.
    """

    def __init__(
        self,
        remover: Remover,
        store: PendingStore,
        playbooks: Sequence[LoadedPlaybook],
        recording: Recording | None,
        answers: Mapping[tuple[str, str], object] | None,
    ) -> None:
        self.report = HandlerReport(remover, follows_apply=recording is not None)
        super().__init__(self.report)
        self._remover = remover
        self._store = store
        self._recording = recording
        self._follows_apply = recording is not None
        self._answers = dict(answers or {})
        self._workers: RemovalWorkers | None = None
        self.project = remover.project
        self.playbooks = playbooks

    @property
    def plays(self) -> list[Play]:
        """The plays of `playbooks`."""
        return [play for _, plays in self.playbooks for play in plays]

    def workers(self, batches: Iterable[RemovalBatch] = ()) -> RemovalWorkers:
        """Return the workers of the operation. The first call must pass all its `batches`."""
        if self._workers is None:
            mode = partial(regular_mode, self._recording.recorder.ledger_view if self._recording else None)
            self._workers = RemovalWorkers(self._remover, self.project, batches, mode)
            self._workers.lacks_variables = self._follows_apply  # the apply's variables must be sent to new workers
        return self._workers

    def run(
        self,
        plays: Iterable[Play],
        hosts: Collection[str],
        observer: Observer,
        selects: Selects,
        *,
        is_limited: bool = False,
    ) -> set[str]:
        """Within a batch, run the tasks that `selects` accepts on `hosts`, and return those hosts that have failed.

        If the run `is_limited`, `ansible_play_hosts` has no other hosts, whose facts may be unknown.
        Raises AuthorError.
        """
        workers = self.workers()
        observer = OnHosts(observer, hosts)
        recorded = self._recording.recorder.observing(observer) if self._recording else nullcontext(observer)
        with recorded as observed:
            context = replace(workers.context, observer=observed, targeted=selects)
            if is_limited:
                context = replace(context, options=replace(context.options, limit=HostNames(",".join(hosts))))
            context = workers.guard.watching(context, workers.session)
            for play in plays:
                if not PlayRun(context, play).run().goes_on:
                    break
        return context.failed_hosts.out_of_run.intersection(hosts)

    def run_section(self, play: Play, hosts: Sequence[str], *, is_pre: bool) -> set[str]:
        """Run the `pre_tasks` or else the `post_tasks` of `play` on `hosts`, and return the hosts that have failed."""
        blocks = play.pre_tasks if is_pre else play.post_tasks
        if not (hosts and blocks):
            return set()
        section, observer = Section(blocks), _SectionRun(self, play, self._remover.reporter.print_line)

        def selects(task: Task) -> bool:
            return task.address in section or (is_pre and traits_of(task.resolved_action).gathers_facts)

        failed = self.run([replace(play, serial=())], hosts, observer, selects)
        if is_pre:  # a host that has left its `pre_tasks` early, as by `end_host`, may not be drained
            failed |= set(hosts) - observer.finished
        return failed

    def batch_made(self, batch: object) -> None:
        """Tell the store of pending work which playbook `batch` belongs to."""
        batch = cast("Batch", batch)
        path = next(name for name, plays in self.playbooks for play in plays if play.id == batch.play.id)
        self._store.playbook = playbook_name(self.project, path)

    def prompt(self, play: Play, entry: Mapping[str, object], ask: Callable[[], object]) -> object:
        """Ask each question once. After an apply, ask none."""
        key = play.address, str(entry["name"])
        if key not in self._answers and not self._follows_apply:
            self._answers[key] = ask()
        return self._answers.get(key)


class OnHosts(ForwardingObserver):
    """Runs plays for `hosts` only. Variables such as `ansible_play_hosts` still have all hosts of a play."""

    def __init__(self, observer: Observer, hosts: Collection[str]) -> None:
        super().__init__(observer)
        self._hosts = set(hosts)

    def host_order(self, play: Play, hosts: list[str]) -> list[str]:
        """Omit the other hosts from the batches."""
        del play
        return [host for host in hosts if host in self._hosts]


class _SectionRun(ForwardingObserver):
    """Reports the tasks of `play`. `finished` has the hosts that have come to its end."""

    def __init__(self, observer: Observer, play: Play, print_line: Callable[[str], None]) -> None:
        super().__init__(observer)
        self._last_flush = play.flush_points[-1]
        self._print_line = print_line
        self.finished: set[str] = set()

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        if task is self._last_flush:
            self.finished.update(hosts)
        super().meta_reached(iterator, task, hosts, handlers)

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        has_failed = (result.failed or result.unreachable) and not result.ignored
        is_shown = not (result.includes or traits_of(task.resolved_action).gathers_facts)
        if is_shown and not (has_failed or iterator.state(result.host).in_handlers):
            verb = "Ran"
            if result.skipped:
                verb = "Skipped"
            elif result.ignored:
                verb = "Ignored a failure of"
            self._print_line(f"{verb} the task '{task.titled(result.name or task.action)}' on {result.host}.")
        super().result_received(iterator, task, result)
