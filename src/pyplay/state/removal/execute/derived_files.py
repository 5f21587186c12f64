"""After a prune, repeat the tasks that have read what it removed, so that no file derived from that stays stale.

Removals follow the tasks. So `assemble` has joined a fragment that is now gone, and `find` has listed it for a
template. The apply logs its tasks with the variables that they read. After the removals, a host goes through its log,
and repeats each task that reads a changed path or a variable that a repeated task has changed.

The tasks are inserted before the handlers that follow the play's `tasks`. Those wait until the last task has run.
"""

from __future__ import annotations

from collections import defaultdict, deque
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from typing import NamedTuple, cast

from pyplay.base.dataclass import replace
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.addresses import Address, stable_address
from pyplay.language.playbook.model import Block, Task
from pyplay.report.shown import join_names
from pyplay.resume.journal import names_set_by
from pyplay.scheduler.context import Observer
from pyplay.scheduler.forwarding import ForwardingObserver
from pyplay.state.inspection.observed import effects_by_machine
from pyplay.state.plan.model.reports import key_of
from pyplay.state.recording.worker.api import reads_of, steps_of
from pyplay.state.removal.common.readers import ChangedPaths, is_repeatable, only_looks, overwritten_by
from pyplay.state.removal.execute.handler_variables import registered_variables
lazy from pyplay.ledger.kinds.observed import Effect
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.iterator import PlayIterator
lazy from pyplay.state.plan.model.removals import Removal
lazy from pyplay.state.plan.model.steps import Plan, Step
lazy from pyplay.state.removal.execute.remover import Remover
lazy from pyplay.tasks.contract.messages import TaskResult

type Allow = Callable[[str, Sequence[Task]], None]
"""Lets tasks run on a host, although the plan has no steps for them."""
type _Variables = dict[str, dict[str, object]]  # by layer and name

_LAYERS = ("set_facts", "include_vars")
_VOLATILE = frozenset({"start", "end", "delta", "atime", "mtime", "ctime", "examined", "invocation", "elapsed"})


class _Logged(NamedTuple):
    """A task that a host has evaluated.

    Attributes:
        steps: Its planned and its actual steps.
        reads: The variables that it has read.
        guards: Those that its conditions have read.
        inputs: Those of them that earlier tasks had set, with their values at that time.
        sets: The variables that it has set.
        outcome: What it has set them to, without what differs in every run.
    """

    task: Task
    steps: tuple[Step, ...]
    reads: frozenset[str]
    guards: set[str]
    inputs: _Variables
    sets: set[str]
    outcome: object
    was_skipped: bool


def _outcome_of(result: TaskResult) -> object:
    return _without_volatile([result.result if result.register or result.register_vars else None, result.store])


def _without_volatile(value: object) -> object:
    if is_map(value):
        return {name: _without_volatile(each) for name, each in value.items() if name not in _VOLATILE}
    return list(map(_without_volatile, value)) if is_list(value) else value


class _Repetition:
    """How far one host is in its log.

    Attributes:
        waiting: The tasks that are still to be considered.
        paths: The paths that the removals and the repeated tasks have changed.
        written: Those that the repeated tasks have changed. A later task that edits one must run again, too.
        changed: The variables that the repeated tasks have changed.
        of_owners: The results of the tasks that lose a resource. They count as `changed`, for tasks that derive a file.
        final: The variables from before the repetition in the current play.
        handlers: The pending handlers, which wait for the last task.
        done_roles: The completed roles. They are set aside, since the host would skip their tasks.
    """

    def __init__(self, log: Iterable[_Logged], removals: Sequence[Removal], of_owners: set[str]) -> None:
        self.waiting = deque(log)
        self.paths, self.written = ChangedPaths(removals), ChangedPaths()
        self.changed: _Variables = {layer: {} for layer in _LAYERS}
        self.of_owners = of_owners
        self.final: _Variables | None = None
        self.handlers: list[Task] = []
        self.done_roles = frozenset[object]()
        self.current: _Logged | None = None
        self.has_new_outcome = False


class DerivedFiles:
    """Logs the tasks of the apply of `plan`, and repeats those that its removals have outdated."""

    def __init__(self, remover: Remover, plan: Plan, stack: str) -> None:
        self._remover = remover
        self._store = remover.project.store
        self._stack = stack
        with_paths = [each for each in plan.orphans.removals if plan.orphans.prunes and ChangedPaths([each])]
        self.hosts = {each.claim.host for each in with_paths}
        self.hosts.update(host for host, _ in ChangedPaths(with_paths).readers_in(plan))
        self._planned: defaultdict[tuple[str, str], list[Step]] = defaultdict(list)
        for host in self.hosts.intersection(plan.hosts):
            for step in plan.hosts[host].steps:
                self._planned[host, stable_address(step.address)].append(step)
        self._logs: defaultdict[str, list[_Logged]] = defaultdict(list)
        self._repetitions: dict[str, _Repetition] = {}
        self._reported: set[tuple[str, Task]] = set()
        self._in_service: Collection[str] = ()
        # By host and address, the recorded effects of commands, each with its machine.
        self._effects: defaultdict[tuple[str, str], list[tuple[str, Effect]]] = defaultdict(list)

    def observing(self, observer: Observer, allow: Allow | None = None) -> Observer:
        """Return `observer`, wrapped so that its run repeats the tasks. The apply passes `allow`, and logs them."""
        return _Observer(observer, self, allow) if self.hosts else observer

    def log(self, task: Task, result: TaskResult) -> None:
        """Log `result`, which has not been stored yet."""
        host = result.host
        if host not in self.hosts or (result.failed and not result.ignored) or task.repeat is not None:
            return
        reads: frozenset[str] = result.attachments.variable_reads.own_names if result.attachments else frozenset()
        layers = {layer: self._store.layer(layer, host) for layer in _LAYERS}
        inputs = {layer: {name: values[name] for name in reads if name in values} for layer, values in layers.items()}
        planned = (step for step in self._planned[host, stable_address(task.address)] if step.address == task.address)
        steps = () if result.skipped else (*planned, *steps_of(result))
        guards = {read.name for _, read in reads_of(result).conditions}
        logged = _Logged(task, steps, reads, guards, inputs, names_set_by(result), _outcome_of(result), result.skipped)
        self._logs[host].append(logged)

    def begin(
        self, removals: Sequence[Removal], hosts: Collection[str], in_service: Collection[str] = ()
    ) -> dict[str, int]:
        """Prepare to repeat what `removals` have outdated on `hosts`. Return the id of the first such play, by host.

        In the plays with the addresses `in_service`, nothing may restart, since their hosts are no longer drained.
        """
        self._in_service = in_service
        hosts = self.hosts.intersection(hosts) if ChangedPaths(removals) else set[str]()
        self._effects.clear()
        for machine, effects in effects_by_machine(self._remover.ledger, self._stack, hosts).items() if hosts else ():
            for effect in effects:
                self._effects[effect.host, effect.address].append((machine, effect))
        with_paths = (each for each in removals if ChangedPaths([each]))
        registered = registered_variables(
            self._remover.project, [claim for each in with_paths for claim in each.claims]
        )
        first_plays: dict[str, int] = {}
        for host in hosts:
            repetition = _Repetition(self._logs[host], removals, {name for own, name in registered if own == host})
            if first := next((each for each in repetition.waiting if self._is_outdated(host, repetition, each)), None):
                self._repetitions[host], first_plays[host] = repetition, first.task.play_id
        return first_plays

    def selects(self, task: Task) -> bool:
        """Whether `task` belongs to an include that is being repeated."""
        running = (each.current.task for each in self._repetitions.values() if each.current)
        return any(task is not include and task.address.startswith(include.address) for include in running)

    def _is_outdated(self, host: str, repetition: _Repetition, logged: _Logged) -> bool:
        task, traits = logged.task, traits_of(logged.task.resolved_action)
        if traits.is_include_or_meta and not logged.was_skipped:  # the tasks in it have their own entries
            return False
        if any(not logged.reads.isdisjoint(names) for names in repetition.changed.values()):
            return True
        for step in logged.steps:
            is_rewritten = any(key_of(host, step, each) in repetition.written for each in step.managed)
            if is_rewritten or repetition.paths.are_read_by(host, step):
                return True
        if logged.reads.isdisjoint(repetition.of_owners):
            return False
        # It may have been skipped by `when: fragments is changed`. A command is then known from its earlier runs.
        effects = self._effects[host, task.address]
        paths = repetition.paths
        derives_file = any(
            each.files or paths.are_among(machine, each.named, or_directory=True) for machine, each in effects
        )
        return (
            (derives_file and not logged.guards.isdisjoint(repetition.of_owners))
            or traits.whole_file
            or traits.name in ("assemble", "find", "set_fact")
        )

    def note_result(self, task: Task, result: TaskResult) -> bool:
        """Note what `result` has changed, if its host is repeating tasks. Return whether it is."""
        repetition = self._repetitions.get(result.host)
        if repetition is None or repetition.current is None:
            return False
        if task is repetition.current.task:
            repetition.has_new_outcome = _outcome_of(result) != repetition.current.outcome
            repetition.current.sets.update(names_set_by(result))
        if result.changed:
            for step in (*repetition.current.steps, *steps_of(result)):
                paths = [*overwritten_by(step), *(each.id.file for each in step.managed)]
                repetition.written.add(step.scope or result.host, paths)
                repetition.paths.add(step.scope or result.host, paths)
        return True

    def report(self, task: Task, result: TaskResult) -> None:
        """Print that a repeated task has changed its host. This is for the plays that run after the apply."""
        if result.changed and not (result.failed or result.includes):
            name = task.titled(result.name or task.action)
            self._remover.reporter.print_line(f"Ran the task '{name}' again on {result.host}, because of the prune.")

    def insert_next(self, batch: Batch, flush: Task, hosts: Sequence[str]) -> Mapping[str, Task]:
        """Have each of `hosts` run its next outdated task and come back to `flush`. Return those tasks, by host."""
        tasks: dict[str, Task] = {}
        blocks: dict[Task, Block] = {}
        for host in (host for host in hosts if host in self._repetitions):
            repetition, state = self._repetitions[host], batch.iterator.state(host)
            if task := self._advance(batch, host, repetition):
                tasks[host] = task
                repetition.done_roles |= state.done
                batch.iterator.commit(host, replace(state, done=frozenset()))
                for handler in state.pending_handlers:
                    repetition.handlers.append(handler)
                    batch.iterator.remove_pending([host], handler)
                batch.iterator.insert(blocks.setdefault(task, Block(tasks=[task, flush])), {host: (0, 1)})
            else:
                batch.iterator.commit(host, replace(state, done=state.done | repetition.done_roles))
                batch.iterator.notify([host], tuple(repetition.handlers))
                repetition.handlers, repetition.done_roles = [], frozenset()
        batch.define(Block(tasks=[task]) for task in blocks)
        return tasks

    def _advance(self, batch: Batch, host: str, repetition: _Repetition) -> Task | None:
        """Return the next outdated task of the play, with its variables set. After the last one, restore them all."""
        now = {layer: dict(self._store.layer(layer, host)) for layer in _LAYERS}
        if repetition.current and repetition.has_new_outcome:
            for layer, values in now.items():
                repetition.changed[layer] |= {name: values[name] for name in repetition.current.sets if name in values}
        repetition.current, repetition.has_new_outcome = None, False
        while repetition.waiting and repetition.waiting[0].task.play_id <= batch.play.id:
            logged = repetition.waiting.popleft()
            if (
                logged.task.play_id == batch.play.id
                and self._is_outdated(host, repetition, logged)
                and self._may_repeat(host, repetition, logged)
            ):
                repetition.final = repetition.final or now
                repetition.current = logged
                self._set_variables(batch, host, _inputs_of(logged, repetition, repetition.final))
                return logged.task
            for values in repetition.changed.values():  # it has given them their values again
                for name in logged.sets.intersection(values):
                    del values[name]
        if repetition.final:
            self._set_variables(
                batch, host, {layer: repetition.final[layer] | repetition.changed[layer] for layer in _LAYERS}
            )
        repetition.final = None
        return None

    def _set_variables(self, batch: Batch, host: str, variables: _Variables) -> None:
        batch.context.recorder.write(host, "reset", dict.fromkeys(_LAYERS, True))
        for layer, values in variables.items():
            batch.context.recorder.write(host, layer, values)

    def _may_repeat(self, host: str, repetition: _Repetition, logged: _Logged) -> bool:
        """Whether `logged` can run now. If it cannot, this says so."""
        task, traits = logged.task, traits_of(logged.task.resolved_action)
        # A command such as a migration must not run twice, unless its condition asks for that, as a handler's would.
        is_triggered = not logged.guards.isdisjoint(repetition.of_owners.union(*repetition.changed.values()))
        if not (is_triggered or all(map(is_repeatable, logged.steps))):
            self._report_stale(host, logged, "It may not be safe to repeat; the next apply runs it.")
            return False
        is_harmless = not traits.contacts_host or (logged.steps and all(map(only_looks, logged.steps)))
        writes_file = traits.whole_file or traits.edits_file or traits.name in ("assemble", "file")
        is_in_service = any(map(Address(task.address).is_inside, self._in_service))
        if is_in_service and not (is_harmless or (writes_file and not task.notify)):
            self._report_stale(host, logged, "Its play is rolling; apply again to repeat it in the host's batch.")
            return False
        return True

    def _report_stale(self, host: str, logged: _Logged, advice: str) -> None:
        """Name a task that is not repeated. That fails the prune if the task is known to write a file."""
        if (host, logged.task) in self._reported:
            return
        self._reported.add((host, logged.task))
        remover, steps = self._remover, logged.steps
        managed = remover.ledger.find([key_of(host, step, each) for step in steps for each in step.managed])
        files = {entry.label for entry in managed.values()}
        files.update("(a secret name)" if step.private else path for step in steps for path in overwritten_by(step))
        for _, effect in self._effects[host, logged.task.address]:
            files.update("(a secret name)" if file.is_hidden else file.path for file in effect.files)
        if files:
            remover.reporter.fail()
        consequence = f", so {join_names(sorted(files))} may be out of date" if files else ""
        line = f"On {host}, the task '{logged.task.label}' ran before the prune of a path that it uses{consequence}."
        remover.reporter.print_line(f"{remover.project.secrets.mask(line)} {advice}")


def _inputs_of(logged: _Logged, repetition: _Repetition, final: _Variables) -> _Variables:
    """Return the variables with which `logged` runs again: those that it had, and those that have changed since."""
    variables: _Variables = {}
    for layer in _LAYERS:
        unread = {name: value for name, value in final[layer].items() if name not in logged.reads}
        variables[layer] = unread | logged.inputs[layer] | repetition.changed[layer]
    results = variables["set_facts"]
    for name in repetition.of_owners:
        if is_map(result := results.get(name)):
            results[name] = {**result, "changed": True}
    return variables


class _Observer(ForwardingObserver):
    """Connects `derived` to a run."""

    _batch: Batch

    def __init__(self, observer: Observer, derived: DerivedFiles, allow: Allow | None) -> None:
        super().__init__(observer)
        self._derived = derived
        self._allow = allow

    def batch_made(self, batch: object) -> None:
        self._batch = cast("Batch", batch)
        super().batch_made(batch)

    def meta_reached(
        self, iterator: PlayIterator, task: Task, hosts: Sequence[str], handlers: Sequence[object]
    ) -> None:
        super().meta_reached(iterator, task, hosts, handlers)  # this notifies the handlers of the removals
        if task is self._batch.play.flush_points[1]:
            for host, repeated in self._derived.insert_next(self._batch, task, hosts).items():
                if self._allow:
                    self._allow(host, [repeated])

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        if self._derived.note_result(task, result):
            if not self._allow:
                self._derived.report(task, result)
        elif self._allow and not iterator.state(result.host).in_handlers:
            self._derived.log(task, result)
        super().result_received(iterator, task, result)
