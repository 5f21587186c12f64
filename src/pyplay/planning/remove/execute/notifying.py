"""Run the handlers of removed resources: nginx must be reloaded when a site's file goes, as it was when it came.

The task may be deleted by then, so the ledger stores the names that it notified. A prune looks those up in the host's
plays, and then runs the plays once more without their tasks, which only flushes the handlers. An undo does the same,
or leaves them pending. So does `destroy --only`. A whole destroy only names them. But any of these runs the handlers
of a host that refuses the login without them.
"""

from __future__ import annotations

import posixpath
from collections import defaultdict
from contextlib import nullcontext, suppress
from copy import copy, deepcopy
from functools import cache, partial
from typing import TYPE_CHECKING, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.source.shapes import is_map
from pyplay.language.inventory.patterns import HostNames
from pyplay.language.playbook.addresses import SEPARATOR, stable_address
from pyplay.ledger.claims import by_claimant
from pyplay.ledger.resources.kinds import kind_of
from pyplay.ledger.runs import amend
from pyplay.planning.calls.direct_calls import follow_recorded_way
from pyplay.planning.lifecycle.modes import plain_mode
from pyplay.planning.model.removals import Disposition, Removal, by_scope
from pyplay.planning.model.steps import CONTROLLER
from pyplay.planning.record.debts import load_debt, loaded_tasks, settle_units, tasks_to_load
from pyplay.planning.record.pending_handlers import PendingNotifications, handler_labels, notifications, stored_handlers
from pyplay.planning.remove.common.needs import is_unit_file, new_service_state
from pyplay.planning.remove.common.order import Graph
from pyplay.planning.remove.execute.by_module import MAX_REASON_LENGTH
from pyplay.planning.render.removals_document import owed_document
from pyplay.planning.render.removals_text import owed_lines
from pyplay.report.names import ReporterChoice
from pyplay.run.console import Console
from pyplay.run.history.owed import Debt, Owing
from pyplay.run.project import Project
from pyplay.run.resume.pending_handlers import handler_key, task_key, with_removed
from pyplay.run.runs import run_playbooks
from pyplay.run.stack_names import playbook_name
from pyplay.scheduler.context import Observer

if TYPE_CHECKING:
    from collections.abc import Callable, Collection, Iterable, Iterator, Mapping, Sequence
    from contextlib import AbstractContextManager

    from pyplay.base.diagnostics.model import Diagnostic
    from pyplay.language.playbook.model import Play, Task
    from pyplay.ledger.model import Claim, Key
    from pyplay.planning.record.recorded_runs import Recording
    from pyplay.planning.remove.execute.remover import Remover
    from pyplay.run.resume.pending_handlers import ByHost
    from pyplay.run.runs import Tracking
    from pyplay.scheduler.batch import Batch
    from pyplay.scheduler.context import RunContext
    from pyplay.scheduler.handlers import Handlers
    from pyplay.scheduler.iterator import PlayIterator
    from pyplay.scheduler.run import LoadedPlaybook
    from pyplay.tasks.contract.messages import TaskResult

    FindPlaybooks = Callable[[], Sequence[str]]


def _is_emptied(removal: Removal, claim: Claim) -> bool:
    """Whether `removal` takes away a path that was made only to hold the lines of the task of `claim`."""
    holds_parts = bool(claim.along) and all(kind_of(name.kind).is_part for name in claim.along)
    return removal.disposition is Disposition.REMOVE and removal.key.kind == "path" and claim.implied and holds_parts


def _notifying(removal: Removal) -> list[Claim]:
    """Return the claims whose handlers `removal` notifies. An emptied file leaves that to its lines."""
    return [claim for claim in removal.claims if removal.changes and not _is_emptied(removal, claim)]


def _read_by_handlers(removals: Sequence[Removal]) -> set[Key]:
    """Return what goes only after the handlers: the files of the lines that notify, and what those files need.

    A handler such as postmap must find its file empty, or the removed lines stay in force.
    """
    notifying = {removal.claim.claimant[:3] for removal in removals if removal.handlers}  # without the loop item
    emptied = [each for each in removals if _is_emptied(each, each.claim) and each.claim.claimant[:3] in notifying]
    graph = Graph(removals if emptied else ())
    for removal in emptied:
        graph.hold_up(removal)
    return {removal.key for removal in (*emptied, *filter(graph.waits_for, removals))} if emptied else set()


def naming_handlers(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals`, each with the names that its tasks notify as `unnotified`."""
    named: list[Removal] = []
    for removal in removals:
        names = tuple(dict.fromkeys(name for claim in _notifying(removal) for name in claim.notify))
        named.append(replace(removal, unnotified=names) if names else removal)
    return named


def with_handlers(
    project: Project, plays_by_host: Mapping[str, Sequence[str]], removals: Sequence[Removal]
) -> list[Removal]:
    """Return `removals` with the handlers that they notify, and with those that no play of their hosts has."""

    @cache
    def handlers_of(address: str) -> Handlers:
        from pyplay.run.dependencies import analyses_of  # noqa: PLC0415  # imports the whole `graph` package

        plays = list(project.loader.plays.values())
        return analyses_of(project, plays).handlers(next(play for play in plays if play.address == address))

    def resolved(removal: Removal) -> Removal:
        handlers: dict[tuple[str, str, str], None] = {}  # an ordered set of (host, play, name)
        for claim in _notifying(removal):  # the ledger's record of each task that managed the resource
            plays = plays_by_host.get(claim.host, ())
            own_plays = [play for play in plays if claim.address.startswith(play + SEPARATOR)]
            searched = [*own_plays, *plays]  # the others count, too, since the task's play may have been renamed
            for name in claim.notify:
                if play := next((play for play in searched if handlers_of(play).has_handler(name)), None):
                    handlers[claim.host, play, name] = None
        notified = {name for _, _, name in handlers}
        unnotified = tuple(name for name in removal.unnotified if name not in notified)
        return replace(removal, handlers=tuple(handlers), unnotified=unnotified)

    return [resolved(removal) if removal.unnotified else removal for removal in naming_handlers(removals)]


def with_all_handlers(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals` with the handlers of their tasks, in whichever play those are."""
    return [
        replace(
            removal, handlers=tuple((claim.host, "", name) for claim in _notifying(removal) for name in claim.notify)
        )
        for removal in removals
    ]


class RemovalHandlers(Observer):
    """Records what removals leave a host owed, and runs their handlers in `playbooks`, if there are any.

    A prune has the `recording` of its apply, and the `answers` that this has got for `vars_prompt`, by the play's
    address and the variable.
    """

    def __init__(
        self,
        remover: Remover,
        stack: str,
        playbooks: Sequence[LoadedPlaybook],
        recording: Recording | None = None,
        answers: Mapping[tuple[str, str], object] | None = None,
    ) -> None:
        self._remover, self._recording, self._answers = remover, recording, answers
        self._history = remover.console.history() if remover.console.history else None
        self._project, self._playbooks, self._is_deferring = remover.project, playbooks, not playbooks
        self._mode = partial(plain_mode, recording.recorder.ledger_view if recording else None)
        self._stored = stored_handlers(remover.project, remover.console, remover.ledger, stack)
        self._undone: Collection[Claim] = ()
        self._is_giving_up = False  # whether the result that comes next is that of a handler which is given up
        self._failures: list[bool] = []  # for each failure in the latest flush, whether its handler was given up
        self.loaded = loaded_tasks(remover.ledger, stack)  # the tasks whose changes other tasks wait for
        self._unloaded = set[str]()  # those of them that had a change to load before the removals
        self._earlier: ByHost = {}
        # The removals that somebody has made by hand. Nothing says that a service has noticed, so they notify, too.
        self.put_back: Sequence[Removal] = ()

    def take_over(self, undone: Collection[Claim]) -> list[str]:
        """Also run the handlers that are pending for the tasks of the `undone` claims. Return their hosts."""
        notifiers = {(claim.host, task_key(claim.address)) for claim in undone}
        stored = {host: self._stored.stored(host).items() for host, _ in notifiers}
        own = {
            host: {key: by for key, by in stored[host] if (host, by.partition(" ")[0]) in notifiers} for host in stored
        }
        self._undone = undone
        self.also_run({host: handlers for host, handlers in own.items() if handlers})
        return sorted(self._earlier)

    def also_run(self, pending: ByHost) -> None:
        """Have the next `around` run these `pending` handlers, too."""
        self._earlier = pending
        self._stored.adopt(pending)

    def around(self, removals: Sequence[Removal], find_playbooks: FindPlaybooks | None = None) -> int:
        """Carry out `removals`, run their handlers, and return the exit code of those. Raises AuthorError.

        Handlers that were to stay pending still run on a host that then refuses the login, since no later command could
        run them. `find_playbooks` returns the playbooks that have them.
        """
        remover, planned = self._remover, _pending_for(removals, self._earlier)
        with suppress(AuthorError):  # the handlers report that, if they are to run
            self._log_in_ahead(removals, find_playbooks)
        moved_on = self._moved_on(removals)
        owed = self._debts_of([*removals, *self.put_back], moved_on)
        debts = {(host, debt) for host, debt in owed if debt not in self._stored.debts(host)}
        self._unloaded = tasks_to_load(
            {host: self._stored.debts(host) for host in {each.claim.host for each in removals}}
        )
        for host, debt in debts:
            self._stored.owe(host, debt)
        self._stored.save(planned)  # first, so that a crash cannot lose them
        late = set["Key"]() if self._is_deferring else _read_by_handlers(removals)
        done_before = len(remover.done)
        remover.carry_out([removal for removal in removals if removal.key not in late])
        done = remover.done[done_before:]
        changed_machines = {removal.machine for removal in done}
        waiting = [removal for removal in removals if removal.key in late]
        notifying = [*done, *self.put_back, *(each for each in waiting if each.machine in changed_machines)]
        for host, debt in debts.difference(self._debts_of(notifying, moved_on)):  # those of failed removals are dropped
            self._stored.settle(host, debt, is_told=False)
        due = _pending_for(notifying, self._earlier)
        self._stored.save({host: due.get(host, {}) for host in planned})
        code = self._run_handlers(notifying, due)
        remover.carry_out([each for each in waiting if not (code and each.claim.host in remover.waiting_hosts)])
        self._earlier = {}
        return code

    def around_destroy(self, removals: Sequence[Removal]) -> int:
        """Like `around`, for a whole destroy, which leaves no handler pending.

        Handlers run only on the hosts that refuse a login which the destroy has not said that it may end.
        """
        remover, announced = self._remover, {each.machine for each in removals if each.may_lock_out}

        def notifying(removals: Iterable[Removal]) -> list[Removal]:
            return with_all_handlers(each for each in removals if each.machine not in announced)

        with suppress(AuthorError):  # the playbook may be gone
            self._log_in_ahead(notifying(removals), lambda: remover.project.request.playbooks)
        code = self.around(removals)
        due = _pending_for(done := notifying(remover.done), {})
        refusing = remover.guard.refusing(due) if remover.guard and self._playbooks else ()
        return self._run_handlers(done, {host: due[host] for host in refusing}) if refusing else code

    def _log_in_ahead(self, removals: Sequence[Removal], find_playbooks: FindPlaybooks | None) -> None:
        """Open the handlers' connections. Until its restart, sshd may refuse logins for a file that is gone."""
        guard, known = self._remover.guard, self._project.inventory.hosts
        claims = [each.claim for each in removals if each.handlers and each.machine == each.claim.host in known]
        if not (claims and guard and guard.opens_connections):
            return
        if self._is_deferring and find_playbooks:
            own = self._remover.project
            self._project = Project(replace(own.request, playbooks=find_playbooks()), own.caller, earlier=own)
            self._project.inventory = deepcopy(own.inventory)
            self._playbooks = self._project.load_plays()
        if plays := [play for _, plays in self._playbooks for play in plays]:
            by_play = defaultdict["Play", set[str]](set)
            for claim in claims:
                own = (play for play in plays if claim.address.startswith(play.address + SEPARATOR))
                by_play[next(own, plays[0])].add(claim.host)
            hosts = sorted({*self._earlier, *(removal.claim.host for removal in removals)})
            follow_recorded_way(self._project, self._remover.ledger, hosts)
            run = guard.start_ahead(self._project, quiet_console(self._project), self._mode, self._tracking(hosts))
            run.log_in(by_play, {each.machine for each in removals if each.may_lock_out}, plain_mode())

    def end_unloaded(self) -> None:
        """End the debts for the changes that an undo has reverted before anything has loaded them."""
        for claim in (claim for removal in (*self._remover.done, *self.put_back) for claim in removal.claims):
            debt = load_debt(claim.address, claim.item, claim.shown_name)
            is_owed = any(each.key == debt.key for each in self._stored.debts(claim.host))
            if is_owed and task_key(claim.address) not in self.loaded:
                self._stored.settle(claim.host, debt)

    def report_debts(self, hosts: Collection[str]) -> None:
        """Print what `hosts` are owed besides handlers, and tell the status."""
        settle_units(self._remover.project, self._remover.ledger, self._stored, hosts)
        self._stored.save({})
        self._stored.tell_debts(hosts)
        for line in owed_lines(owed_document({host: self._stored.debts(host) for host in sorted(hosts)})):
            self._remover.print_line(line)

    def drop_all(self, hosts: Collection[str]) -> None:
        """End all that `hosts` are owed for the sake of their tasks, whose resources a destroy has removed."""
        if self._unloaded:  # so that its undo owes that again
            amend(self._remover.ledger, self._remover.project.run_id, loaded=sorted(self._unloaded))
        for host in hosts:
            for key in self._stored.stored(host):
                self._stored.remove_earlier(host, key)
            for debt in self._stored.debts(host):
                if debt.kind is not Owing.UNIT:
                    self._stored.settle(host, debt)

    def _moved_on(self, removals: Sequence[Removal]) -> set[tuple[str, ...]]:
        """Return the tasks and items whose pruned resources have successors, for which all that waits has run.

        A successor is what the apply of the prune has made anew, or a tree: a task has one release at a time.
        """
        if not (self._recording and self.loaded):
            return set()
        ledger, leaving = self._remover.ledger, {removal.key for removal in removals}
        new = {change.entry.key for change in ledger.changes(self._recording.run) if change.before is None}
        entries = [entry for scope in by_scope(removals) for entry in ledger.entries(scope).values()]
        new |= {entry.key for entry in entries if kind_of(entry.key.kind).is_tree}
        named = by_claimant(entry for entry in entries if entry.key not in leaving)
        return {claimant for claimant, own in named.items() if all(entry.key in new for entry in own)}

    def _debts_of(self, removals: Iterable[Removal], moved_on: Collection[object]) -> Iterator[tuple[str, Debt]]:
        for removal in (removal for removal in removals if removal.changes):
            for claim in removal.claims:
                if self.loaded and task_key(claim.address) in self.loaded and claim.claimant not in moved_on:
                    yield claim.host, load_debt(claim.address, claim.item, claim.shown_name)
            if removal.runs_on and not removal.entry.is_hidden:
                unit = posixpath.basename(removal.key.identity)
                yield removal.claim.host, Debt(Owing.UNIT, f"{removal.machine} {unit}", unit)

    def _run_handlers(self, removals: Sequence[Removal], due: ByHost) -> int:
        """Run the handlers that are `due`, and return the exit code. An undo goes on after one that it gives up."""
        code, guard = 0, self._remover.guard
        urgent: Collection[str] = due if self._playbooks else ()
        if urgent and guard and self._is_deferring and (urgent := guard.refusing(due)):
            self._remover.print_line(f"A new login fails on {', '.join(sorted(urgent))}, so the handlers run now.")
        deferred = {host: handlers for host, handlers in due.items() if host not in urgent}
        due = {host: due[host] for host in urgent}
        while due:
            self._failures = []
            pending = PendingNotifications(self, due, self._stored.save, on_run=self._has_run, warn=self._warn)
            code = self._flush(removals, pending, sorted(due))
            due = {host: dict(handlers) for host in due if (handlers := pending.of(host))}
            if self._recording or not self._failures or not all(self._failures):
                break
            code = 0
        due = {**deferred, **due}
        self._remover.waiting_hosts = hosts = sorted(due)
        if hosts:
            apply = "the next apply" if code or self._is_deferring else "the next apply, if its playbook has them,"
            names = ", ".join(sorted({self._stored.label(key) for host in hosts for key in due[host]}))
            self._remover.print_line(f"Handlers are still pending on {', '.join(hosts)}; {apply} runs them: {names}.")
        return code

    def _has_run(self, host: str, handler: Task) -> None:
        self._stored.has_run(host, handler_key(handler))

    def _warn(self, warning: Diagnostic) -> None:
        if warning.code == "handler-given-up":  # `result_received` reports all else
            self._is_giving_up = True
            self._remover.project.warn(warning)

    def _flush(self, removals: Sequence[Removal], pending: PendingNotifications, hosts: Sequence[str]) -> int:
        """Run the plays that have the handlers of `removals`, and return the exit code."""
        project, recorder = self._project, self._recording and self._recording.recorder
        guard = self._remover.guard
        addresses = {play for removal in removals for _, play, _ in removal.handlers}
        plays = [play for play in project.loader.plays.values() if self._earlier or addresses & {play.address, ""}]
        follow_recorded_way(project, self._remover.ledger, {*hosts, *(removal.claim.host for removal in removals)})
        try:
            code = (guard.run_playbooks if guard else run_playbooks)(
                project,
                quiet_console(project),
                [("", plays)],
                mode=self._mode,
                observer=pending,
                observing=recorder.observing if recorder else nullcontext,
                tracking=self._tracking(hosts),
            )
            pending.end_includes(() if code else hosts)
        finally:
            pending.write()
        return code

    def _tracking(self, hosts: Sequence[str]) -> Tracking:
        return self._after_apply if self._recording else partial(self._without_apply, hosts)

    def batch_made(self, batch: object) -> None:
        """Learn the batch's playbook, and the names of its handlers."""
        batch = cast("Batch", batch)
        path = next(name for name, plays in self._playbooks for play in plays if play.id == batch.play.id)
        self._stored.playbook = playbook_name(self._project, path)
        self._stored.labels.update(handler_labels(batch))

    def _without_apply(self, hosts: Sequence[str], context: RunContext) -> AbstractContextManager[RunContext]:
        """Return `context`, changed so that the plays only find the variables of their handlers, and flush those."""
        from pyplay.run.dependencies import targets_of  # noqa: PLC0415  # imports the whole `graph` package

        project, changed = self._project, self._registered_names()
        notifying = (task for task in project.loader.tasks.values() if task.notify)
        for name in {task.register for task in notifying if isinstance(task.register, str)}:
            for host in hosts:
                context.recorder.write(host, "set_facts", {name: {"changed": (host, name) in changed, "failed": False}})
        options = replace(context.options, limit=HostNames(",".join(hosts)))
        return nullcontext(replace(context, options=options, targeted=targets_of(project).before_handlers()))

    def _after_apply(self, context: RunContext) -> AbstractContextManager[RunContext]:
        """Return `context`, changed so that the plays only flush their handlers, with the variables of the apply."""
        store = self._project.store
        for host in (*context.inventory.hosts, CONTROLLER):
            for layer in ("facts", "set_facts", "include_vars"):
                if values := store.layer(layer, host):
                    context.recorder.write(host, layer, copy(values))
        # A removal is a change of its task, so a handler with `when: sites is changed` must run.
        for host, name in self._registered_names():
            if is_map(result := store.layer("set_facts", host).get(name)):
                context.recorder.write(host, "set_facts", {name: {**result, "changed": True}})
        return nullcontext(replace(context, targeted=_no_task))

    def _registered_names(self) -> set[tuple[str, str]]:
        """Return the host and the `register` variable of each task that has a resource among the removals."""
        tasks = self._project.loader.tasks.values()
        names = {stable_address(task.address): task.register for task in tasks if isinstance(task.register, str)}
        claims = (*self._undone, *(claim for removal in self._remover.done for claim in removal.claims))
        return {(claim.host, name) for claim in claims if (name := names.get(stable_address(claim.address)))}

    def prompt(self, play: Play, entry: Mapping[str, object], ask: Callable[[], object]) -> object:
        """Return the apply's answer instead of asking again."""
        return ask() if self._answers is None else self._answers.get((play.address, str(entry["name"])))

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Report the result of a handler. A failure that is neither ignored nor rescued fails its host's status."""
        name = task.titled(result.name or task.action)
        is_handler = iterator.state(result.host).in_handlers
        is_given_up, self._is_giving_up = self._is_giving_up, False
        if not is_handler and (result.ignored or not (result.failed or result.unreachable)):
            return
        if result.failed or result.unreachable:
            reason = " ".join(str(result.result[key]) for key in ("msg", "stderr") if result.result.get(key))
            detail = "" if result.private else f": {self._project.secrets.mask(reason)[:MAX_REASON_LENGTH]}"
            failure = f"The {'handler' if is_handler else 'task'} {name} failed on {result.host}{detail}"
            self._remover.print_line(failure)
            if not result.ignored and not iterator.state(result.host).guarded:
                self._failures.append(is_given_up)
                if self._history is not None and (self._recording or not is_given_up):
                    self._history.reverted(result.host, name, task.action, (), failure)
        elif result.skipped and "false_condition" in result.result:
            self._remover.print_line(f"Skipped the handler {name} on {result.host}, because of its `when`.")
        elif not result.includes:
            self._remover.print_line(f"{'Skipped' if result.skipped else 'Ran'} the handler {name} on {result.host}.")


def quiet_console(project: Project) -> Console:
    """Return a console for one more run of the plays of `project`, which shows only warnings."""
    return Console(
        project.settings, project.options, project.secrets, lambda _: ReporterChoice("null"), warned=project.warned
    )


def _no_task(_task: Task) -> bool:
    return False


def _may_be_named(removal: Removal) -> bool:
    """Whether a handler that fails with the name of the resource of `removal` is about that resource.

    A dependency may be called `file`, so it counts only if its name begins that of its package, as in `nginx-light`.
    """
    stem = removal.key.identity.partition(":")[0] + "-"
    is_named = not removal.is_implied or any(each.identity.startswith(stem) for each in removal.claim.along)
    is_software = removal.key.kind in ("package", "service") and is_named
    return (is_software or removal.key.kind == "path") and not removal.entry.is_hidden


def _removed_names(removals: Sequence[Removal]) -> Iterator[tuple[str, str]]:
    """Yield the host and the name of all that is gone after `removals`. A service goes with its unit file."""
    stopped = {each.key for each in removals if new_service_state(each) == "stopped"}
    for removal in (each for each in removals if each.disposition is Disposition.REMOVE and _may_be_named(each)):
        yield removal.claim.host, removal.key.identity.partition(":")[0]
        unit = posixpath.basename(removal.key.identity)
        if removal.runs_on or (is_unit_file(removal.key) and (removal.key.scope, "service", unit) in stopped):
            yield removal.claim.host, unit


def _pending_for(removals: Iterable[Removal], earlier: ByHost) -> dict[str, dict[str, str]]:
    """Return the `earlier` notifications and those of `removals` by host, as the ledger stores pending ones."""
    pending: defaultdict[str, dict[str, str]] = defaultdict(dict)
    removed: defaultdict[str, list[str]] = defaultdict(list)
    removals = sorted(removals, key=lambda removal: removal.is_implied)
    for removal in removals:
        for host, _play, name in removal.handlers:
            notifier = next(claim for claim in removal.claims if claim.host == host and name in claim.notify)
            pending[host] |= notifications((name,), notifier.address)
    for host, name in _removed_names(removals):
        removed[host].append(name.removesuffix(".service"))
    for host, handlers in earlier.items():
        pending[host] |= handlers
    return {
        host: {key: with_removed(notifier, removed[host]) for key, notifier in handlers.items()}
        for host, handlers in pending.items()
    }
