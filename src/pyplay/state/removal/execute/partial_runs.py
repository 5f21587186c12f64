"""Run parts of a playbook for removals: the handlers, and the `pre_tasks` or `post_tasks` of a rolling play.

They run within a batch of `in_batches`, and share its workers, its variables and its failed hosts. Each part runs as
its own play does, since a batch may need the handlers of several plays.

Those parts read variables that other tasks set. After an apply, the variables are still there. An undo first runs the
tasks that set them, as far as those only read (see `scheduler.graph_run.targets`).
"""

from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import nullcontext
from functools import partial
from typing import cast

from pyplay.base.dataclass import replace
from pyplay.base.shortening import shorten
from pyplay.base.source.shapes import is_map
from pyplay.language.inventory.patterns import HostNames
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import stable_address
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.sections import Section
from pyplay.ledger.model import Claim
from pyplay.run.project import Project
from pyplay.run.stack_names import playbook_name
from pyplay.scheduler.batch import Batch
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.scheduler.iterator import PlayIterator
from pyplay.scheduler.play_run import PlayRun
from pyplay.state.lifecycle.modes import regular_mode
from pyplay.state.plan.model.read_only_tasks import is_reading_command_task
from pyplay.state.removal.execute.in_batches import RemovalWorkers
from pyplay.state.removal.execute.undo_by_module import MAX_REASON_LENGTH
from pyplay.tasks.contract.messages import TaskResult
lazy from pyplay.run.dependencies import targets_of
lazy from pyplay.run.pending_work.store import PendingStore
lazy from pyplay.scheduler.graph_run.targets import Preparation
lazy from pyplay.scheduler.run import LoadedPlaybook
lazy from pyplay.state.recording.controller.recorded_runs import Recording
lazy from pyplay.state.removal.common.batches import RemovalBatch
lazy from pyplay.state.removal.execute.remover import Remover

type Selects = Callable[[Task], bool]


class PartialRuns(Observer):
    """Runs parts of `playbooks`, and reports their results.

    A prune passes the `recording` of its apply, and the apply's `answers` to `vars_prompt`, by the play's address and
    the variable. The other operations, such as an undo, pass no `recording`.

    Attributes:
        project: The project of `playbooks`.
        undone: The claims whose changes an undo reverts.
        with_sections: The addresses of the plays whose `pre_tasks` and `post_tasks` will run.
        prepared: The hosts on which the commands that set variables have already run.
        is_giving_up: Whether the next result is that of a handler which fails for lack of something that was removed.
    """

    def __init__(
        self,
        remover: Remover,
        store: PendingStore,
        playbooks: Sequence[LoadedPlaybook],
        recording: Recording | None,
        answers: Mapping[tuple[str, str], object] | None,
    ) -> None:
        self._remover = remover
        self._store = store
        self._recording = recording
        self._follows_apply = recording is not None
        self._answers = dict(answers or {})
        self._history = remover.console.history() if remover.console.history else None
        self._preparation: Preparation | None = None
        self._workers: RemovalWorkers | None = None
        self.project = remover.project
        self.playbooks = playbooks
        self.undone: Collection[Claim] = ()
        self.with_sections: Collection[str] = ()
        self.prepared: set[str] = set()
        self.is_giving_up = False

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

    @property
    def preparation(self) -> Preparation:
        """The tasks that set the variables of the parts that will run."""
        return self._preparation or self.choose_preparation()

    def choose_preparation(self, hosts: Sequence[str] = ()) -> Preparation:
        """Choose the `preparation`. The facts of `hosts` resolve includes such as `setup-{{ os }}.yml`."""
        is_safe = partial(is_reading_command_task, settings=self.project.settings)
        self._preparation = targets_of(self.project, hosts).preparation(is_safe, self.with_sections)
        return self._preparation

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

    def before_handlers(self, hosts: Collection[str]) -> Selects:
        """Set the variables that the handlers of `hosts` read, and return a filter for the tasks to run first."""
        if not self._follows_apply:
            return self.setting_variables(hosts)
        recorder, store = self.workers().context.recorder, self.project.store
        # A removal is a change of its task, so a handler with `when: sites is changed` must run.
        for host, name in self._changed_variables():
            if is_map(result := store.layer("set_facts", host).get(name)):
                recorder.write(host, "set_facts", {name: {**result, "changed": True}})
        return lambda _task: False

    def setting_variables(self, hosts: Collection[str], *, is_first: bool = False) -> Selects:
        """Return a filter for the tasks that set the handlers' variables, and fake the results of the other tasks.

        `is_first` says that no removal has been made yet.
        """
        recorder, changed = self.workers().context.recorder, self._changed_variables()
        # The tasks that change a host do not run, so make up the results that `when: sites is changed` reads.
        for name in self.preparation.made_up:
            for host in hosts:
                recorder.write(host, "set_facts", {name: {"changed": (host, name) in changed, "failed": False}})
        # A command may fail once its program has been removed. So commands that ran before the removals do not rerun.
        with_commands = is_first or not self.prepared.issuperset(hosts)
        # Run no `post_tasks` here, and `pre_tasks` only the first time. `post_tasks` may read a variable that
        # `pre_tasks` set before they drained the host, and a second run would overwrite that variable.
        plays = [play for play in self.plays if play.address in self.with_sections]
        skipped_blocks = [block for play in plays for block in play.post_tasks]
        if not is_first:
            skipped_blocks += (block for play in plays for block in play.pre_tasks)
        skipped = Section(skipped_blocks)
        return lambda task: self.preparation.selects(task, with_commands=with_commands) and task.address not in skipped

    def _changed_variables(self) -> set[tuple[str, str]]:
        """Return the host and the `register` variable of each task whose change is reverted."""
        removed = (claim for removal in self._remover.recorder.done for claim in removal.claims)
        return registered_variables(self.project, (*self.undone, *removed))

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

    def describe_failure(self, result: TaskResult) -> str:
        """Return the end of a sentence about a failed `result`: a colon and its reason, unless that is hidden."""
        reason = " ".join(str(result.result[key]) for key in ("msg", "stderr") if result.result.get(key))
        return "" if result.private else f": {shorten(self.project.secrets.mask(reason), MAX_REASON_LENGTH)}"

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Report the result of a handler. A failure that is neither ignored nor rescued fails its host's status."""
        name = task.titled(result.name or task.action)
        is_handler = iterator.state(result.host).in_handlers
        is_given_up = self.is_giving_up
        self.is_giving_up = False
        # The plays may also run tasks that set variables. Those are reported only if they fail.
        if not is_handler and (result.ignored or not (result.failed or result.unreachable)):
            return
        if result.failed or result.unreachable:
            kind = "handler" if is_handler else "task"
            failure = f"The {kind} {name} failed on {result.host}{self.describe_failure(result)}"
            self._remover.reporter.print_line(failure)
            # A handler is given up if it needs something that was removed. That fails a prune, but not an undo.
            if is_given_up:
                fails_host = self._follows_apply
            else:
                is_rescued = iterator.state(result.host).guarded
                fails_host = not (result.ignored or is_rescued)
            if fails_host and self._history is not None:
                self._history.reverted(result.host, name, task.action, (), failure)
        elif result.skipped and "false_condition" in result.result:
            self._remover.reporter.print_line(f"Skipped the handler {name} on {result.host}, because of its `when`.")
        elif not result.includes:
            verb = "Skipped" if result.skipped else "Ran"
            self._remover.reporter.print_line(f"{verb} the handler {name} on {result.host}.")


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


def registered_variables(project: Project, claims: Collection[Claim]) -> set[tuple[str, str]]:
    """Return the host and the `register` variable of each task that has made one of `claims`."""
    tasks = project.loader.tasks.values()
    names = {stable_address(task.address): task.register for task in tasks if isinstance(task.register, str)}
    addresses = ((claim.host, stable_address(claim.address)) for claim in claims)
    return {(host, names[address]) for host, address in addresses if address in names}
