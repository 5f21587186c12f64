"""Run the handlers of removed resources: nginx must be reloaded when a site's file goes, as it was when it came.

The task may be deleted by then, so its claim stores the names that it notified. To run those handlers, the host's plays
run once more without their tasks.

    a prune           runs the handlers
    an undo           runs them with `--run-handlers`, and otherwise leaves them pending
    `destroy --only`  leaves them pending
    a whole destroy   only names them

If a host refuses new logins after the removals, its handlers run in every case, since a restart of sshd may mend that.

Removals also leave debts. Say that a `command` task with `when: rules is changed` loads a firewall's rules. Once the
file of rules is reverted, the host is owed that load, so the next apply reports the file's task as changed. Another
debt is a service that keeps running without its unit file, and has yet to be stopped.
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
from pyplay.planning.record.debts import end_unit_debts, load_debt, loaded_tasks, tasks_to_load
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
    """Whether `removal` deletes a file that was created only to hold the lines of the task of `claim`."""
    holds_parts = bool(claim.along) and all(kind_of(name.kind).is_part for name in claim.along)
    return removal.disposition is Disposition.REMOVE and removal.key.kind == "path" and claim.implied and holds_parts


def _notifying_claims(removal: Removal) -> list[Claim]:
    """Return the claims whose handlers `removal` notifies. For an emptied file, the removals of its lines do that."""
    if not removal.changes:
        return []
    return [claim for claim in removal.claims if not _is_emptied(removal, claim)]


def _task_of(claim: Claim) -> tuple[str, str, str]:
    """Return what all loop items of the task of `claim` have in common on its host."""
    return claim.stack, claim.host, claim.address


def _read_by_handlers(removals: Sequence[Removal]) -> set[Key]:
    """Return what goes only after the handlers: the files of the lines that notify, and what those files need.

    A handler such as postmap must find its file empty, or the removed lines stay in force.
    """
    notifying_tasks = {_task_of(removal.claim) for removal in removals if removal.handlers}
    emptied = [each for each in removals if _is_emptied(each, each.claim) and _task_of(each.claim) in notifying_tasks]
    if not emptied:
        return set()
    graph = Graph(removals)
    for removal in emptied:
        graph.hold_up(removal)
    needed_by_emptied = [removal for removal in removals if graph.waits_for(removal)]
    return {removal.key for removal in (*emptied, *needed_by_emptied)}


def naming_handlers(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals`, each with the names that its tasks notify as `unnotified`."""
    named: list[Removal] = []
    for removal in removals:
        names = tuple(dict.fromkeys(name for claim in _notifying_claims(removal) for name in claim.notify))
        named.append(replace(removal, unnotified=names) if names else removal)
    return named


def with_handlers(
    project: Project, plays_by_host: Mapping[str, Sequence[str]], removals: Sequence[Removal]
) -> list[Removal]:
    """Return `removals` with the `handlers` that they notify. A name that no play of the host has is `unnotified`."""

    @cache
    def handlers_of(address: str) -> Handlers:
        from pyplay.run.dependencies import analyses_of  # noqa: PLC0415  # imports the whole `graph` package

        plays = list(project.loader.plays.values())
        return analyses_of(project, plays).handlers(next(play for play in plays if play.address == address))

    def resolved(removal: Removal) -> Removal:
        handlers: dict[tuple[str, str, str], None] = {}  # an ordered set of (host, play, name)
        for claim in _notifying_claims(removal):
            plays = plays_by_host.get(claim.host, ())
            own_plays = [play for play in plays if claim.address.startswith(play + SEPARATOR)]
            searched = [*own_plays, *plays]  # the others count, too, since the task's play may have been renamed
            for name in claim.notify:
                play = next((play for play in searched if handlers_of(play).has_handler(name)), None)
                if play:
                    handlers[claim.host, play, name] = None
        notified = {name for _, _, name in handlers}
        unnotified = tuple(name for name in removal.unnotified if name not in notified)
        return replace(removal, handlers=tuple(handlers), unnotified=unnotified)

    return [resolved(removal) if removal.unnotified else removal for removal in naming_handlers(removals)]


def with_all_handlers(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals` with the handlers of their tasks, in whichever play those are."""
    result: list[Removal] = []
    for removal in removals:
        handlers = tuple((claim.host, "", name) for claim in _notifying_claims(removal) for name in claim.notify)
        result.append(replace(removal, handlers=handlers))
    return result


class RemovalHandlers(Observer):
    """Carries out removals together with their handlers, and records the debts that they leave.

    The handlers are those of `playbooks`. Without playbooks, they are left pending. A prune also passes the `recording`
    of its apply, and the apply's `answers` to `vars_prompt`, by the play's address and the variable.

    Attributes:
        loaded: The `task_key` of each task whose changes another task loads, as with `when: rules is changed`.
        put_back: The removals that somebody has already made by hand. The service may not have been reloaded since,
            so they notify their handlers, too.
    """

    def __init__(
        self,
        remover: Remover,
        stack: str,
        playbooks: Sequence[LoadedPlaybook],
        recording: Recording | None = None,
        answers: Mapping[tuple[str, str], object] | None = None,
    ) -> None:
        self._remover = remover
        self._recording = recording
        self._answers = answers
        self._history = remover.console.history() if remover.console.history else None
        self._project = remover.project
        self._playbooks = playbooks
        self._is_deferring = not playbooks  # whether the handlers are left pending
        self._mode = partial(plain_mode, recording.recorder.ledger_view if recording else None)
        self._stored = stored_handlers(remover.project, remover.console, remover.ledger, stack)
        self._undone: Collection[Claim] = ()  # set by `take_over`: the claims whose changes an undo takes back

        # A handler is given up, and no longer pending, if it fails because it needs something that was removed.
        self._is_giving_up = False  # whether the next result is that of such a handler
        self._failures: list[bool] = []  # for each failure in the latest flush, whether its handler was given up

        self.loaded = loaded_tasks(remover.ledger, stack)
        self._unloaded = set[str]()  # set by `around`: the tasks whose load was owed even before the removals
        self._earlier: ByHost = {}  # the handlers that were already pending, and run together with the new ones
        self.put_back: Sequence[Removal] = ()

    def take_over(self, undone: Collection[Claim]) -> list[str]:
        """Also run the handlers that are pending for the tasks of the `undone` claims. Return their hosts."""
        undone_tasks = {(claim.host, task_key(claim.address)) for claim in undone}
        pending: dict[str, dict[str, str]] = {}
        for host in {host for host, _ in undone_tasks}:
            for handler, notifier in self._stored.stored(host).items():
                notifying_task = notifier.partition(" ")[0]
                if (host, notifying_task) in undone_tasks:
                    pending.setdefault(host, {})[handler] = notifier
        self._undone = undone
        self.also_run(pending)
        return sorted(self._earlier)

    def also_run(self, pending: ByHost) -> None:
        """Have the next `around` run these `pending` handlers, too."""
        self._earlier = pending
        self._stored.adopt(pending)

    def around(self, removals: Sequence[Removal], find_playbooks: FindPlaybooks | None = None) -> int:
        """Carry out `removals`, run their handlers, and return the exit code of those. Raises AuthorError.

        Handlers that were to stay pending still run on a host that then refuses the login, since no later apply could
        run them. `find_playbooks` returns the playbooks that have them.
        """
        remover = self._remover
        planned = _pending_for(removals, self._earlier)
        with suppress(AuthorError):  # the handlers report that, if they are to run
            self._log_in_ahead(removals, find_playbooks)

        # Record all debts and handlers before the removals, so that a crash cannot lose them.
        already_loaded = self._tasks_with_new_resources(removals)
        owed = self._debts_of([*removals, *self.put_back], already_loaded)
        new_debts = {(host, debt) for host, debt in owed if debt not in self._stored.debts(host)}
        hosts = {removal.claim.host for removal in removals}
        self._unloaded = tasks_to_load({host: self._stored.debts(host) for host in hosts})
        for host, debt in new_debts:
            self._stored.owe(host, debt)
        self._stored.save(planned)

        late_keys = set["Key"]() if self._is_deferring else _read_by_handlers(removals)
        after_handlers = [removal for removal in removals if removal.key in late_keys]
        done_before = len(remover.done)
        remover.carry_out([removal for removal in removals if removal.key not in late_keys])
        done = remover.done[done_before:]

        # Drop the debts and handlers of the removals that have failed.
        changed_machines = {removal.machine for removal in done}
        notifying = [*done, *self.put_back, *(each for each in after_handlers if each.machine in changed_machines)]
        for host, debt in new_debts.difference(self._debts_of(notifying, already_loaded)):
            self._stored.settle(host, debt, is_in_status=False)
        due = _pending_for(notifying, self._earlier)
        self._stored.save({host: due.get(host, {}) for host in planned})

        code = self._run_handlers(notifying, due)
        if code:  # a handler that is still pending will need its file
            after_handlers = [each for each in after_handlers if each.claim.host not in remover.waiting_hosts]
        remover.carry_out(after_handlers)
        self._earlier = {}
        return code

    def around_destroy(self, removals: Sequence[Removal]) -> int:
        """Like `around`, for a whole destroy, which leaves no handler pending.

        Handlers run only on the hosts that refuse a login afterwards, unless the user was warned of that lockout.
        """
        remover = self._remover
        warned_of = {removal.machine for removal in removals if removal.may_lock_out}

        def notifying(removals: Iterable[Removal]) -> list[Removal]:
            return with_all_handlers(removal for removal in removals if removal.machine not in warned_of)

        with suppress(AuthorError):  # the playbook may be gone
            self._log_in_ahead(notifying(removals), lambda: remover.project.request.playbooks)
        code = self.around(removals)
        done = notifying(remover.done)
        due = _pending_for(done, {})
        if not remover.guard or not self._playbooks:
            return code
        refusing = remover.guard.refusing(due)
        if not refusing:
            return code
        return self._run_handlers(done, {host: due[host] for host in refusing})

    def _log_in_ahead(self, removals: Sequence[Removal], find_playbooks: FindPlaybooks | None) -> None:
        """Open the handlers' connections before the removals. Once a file is gone, sshd may refuse new logins."""
        guard = self._remover.guard
        known_hosts = self._project.inventory.hosts
        claims = [
            removal.claim
            for removal in removals
            if removal.handlers and removal.machine == removal.claim.host and removal.claim.host in known_hosts
        ]
        # The guard opens no connections if it is set to ignore lockouts, or is already undoing one.
        if not (claims and guard and guard.opens_connections):
            return
        if self._is_deferring and find_playbooks:  # the handlers may have to run after all, so load their plays
            project = self._remover.project
            request = replace(project.request, playbooks=find_playbooks())
            self._project = Project(request, project.caller, earlier=project)
            self._project.inventory = deepcopy(project.inventory)
            self._playbooks = self._project.load_plays()
        plays = [play for _, plays in self._playbooks for play in plays]
        if not plays:
            return
        hosts_by_play = defaultdict["Play", set[str]](set)
        for claim in claims:
            own_plays = (play for play in plays if claim.address.startswith(play.address + SEPARATOR))
            hosts_by_play[next(own_plays, plays[0])].add(claim.host)
        hosts = sorted({*self._earlier, *(removal.claim.host for removal in removals)})
        follow_recorded_way(self._project, self._remover.ledger, hosts)
        run = guard.start_ahead(self._project, quiet_console(self._project), self._mode, self._tracking(hosts))
        run.log_in(hosts_by_play, {removal.machine for removal in removals if removal.may_lock_out}, plain_mode())

    def end_unloaded(self) -> None:
        """End the debts for the changes that an undo has reverted before anything has loaded them."""
        for claim in (claim for removal in (*self._remover.done, *self.put_back) for claim in removal.claims):
            debt = load_debt(claim.address, claim.item, claim.shown_name)
            is_owed = any(each.key == debt.key for each in self._stored.debts(claim.host))
            if is_owed and task_key(claim.address) not in self.loaded:
                self._stored.settle(claim.host, debt)

    def report_debts(self, hosts: Collection[str]) -> None:
        """Print what `hosts` are owed besides handlers, and tell the status."""
        end_unit_debts(self._remover.project, self._remover.ledger, self._stored, hosts)
        self._stored.save({})
        self._stored.tell_debts(hosts)
        for line in owed_lines(owed_document({host: self._stored.debts(host) for host in sorted(hosts)})):
            self._remover.print_line(line)

    def drop_all(self, hosts: Collection[str]) -> None:
        """Drop the pending handlers and debts of `hosts` after a destroy. Only a service to be stopped stays owed."""
        if self._unloaded:  # so that an undo of the destroy owes those loads again
            amend(self._remover.ledger, self._remover.project.run_id, loaded=sorted(self._unloaded))
        for host in hosts:
            for key in self._stored.stored(host):
                self._stored.remove_earlier(host, key)
            for debt in self._stored.debts(host):
                if debt.kind is not Owing.UNIT:
                    self._stored.settle(host, debt)

    def _tasks_with_new_resources(self, removals: Sequence[Removal]) -> set[tuple[str, ...]]:
        """In a prune, return the tasks and loop items that have nothing but new resources once `removals` are made.

        Say that a task now writes `v2.conf`, and its `v1.conf` is pruned. The task has changed in this apply, so the
        tasks that load its changes have already run, and the removal leaves no debt. A tree, such as an unpacked
        archive, always counts as new, because a task has one release at a time.
        """
        if not (self._recording and self.loaded):
            return set()
        ledger = self._remover.ledger
        leaving = {removal.key for removal in removals}
        new = {change.entry.key for change in ledger.changes(self._recording.run) if change.before is None}
        entries = [entry for scope in by_scope(removals) for entry in ledger.entries(scope).values()]
        new |= {entry.key for entry in entries if kind_of(entry.key.kind).is_tree}
        staying_by_task = by_claimant(entry for entry in entries if entry.key not in leaving)
        return {task for task, staying in staying_by_task.items() if all(entry.key in new for entry in staying)}

    def _debts_of(self, removals: Iterable[Removal], already_loaded: Collection[object]) -> Iterator[tuple[str, Debt]]:
        """Yield each debt that `removals` leave, with its host: a change to load, or a service to stop."""
        for removal in removals:
            if not removal.changes:
                continue
            for claim in removal.claims:
                if self.loaded and task_key(claim.address) in self.loaded and claim.claimant not in already_loaded:
                    yield claim.host, load_debt(claim.address, claim.item, claim.shown_name)
            if removal.runs_on and not removal.entry.is_hidden:  # it leaves a service running
                unit = posixpath.basename(removal.key.identity)
                yield removal.claim.host, Debt(Owing.UNIT, f"{removal.machine} {unit}", unit)

    def _run_handlers(self, removals: Sequence[Removal], due: ByHost) -> int:
        """Run the handlers that are `due`, or leave them pending. Return the exit code."""
        hosts_to_run = self._hosts_to_run_now(due)
        deferred = {host: handlers for host, handlers in due.items() if host not in hosts_to_run}
        due = {host: due[host] for host in hosts_to_run}
        code = 0
        while due:
            self._failures = []
            pending = PendingNotifications(self, due, self._stored.save, on_run=self._has_run, warn=self._warn)
            code = self._flush(removals, pending, sorted(due))
            remaining = {host: dict(pending.of(host)) for host in due}
            due = {host: handlers for host, handlers in remaining.items() if handlers}
            # If only handlers have failed that are given up, an undo or destroy goes on with the remaining ones.
            are_all_given_up = bool(self._failures) and all(self._failures)
            if self._recording or not are_all_given_up:
                break
            code = 0
        still_pending = {**deferred, **due}
        hosts = sorted(still_pending)
        self._remover.waiting_hosts = hosts
        if hosts:
            apply = "the next apply" if code or self._is_deferring else "the next apply, if its playbook has them,"
            names = ", ".join(sorted({self._stored.label(key) for host in hosts for key in still_pending[host]}))
            self._remover.print_line(f"Handlers are still pending on {', '.join(hosts)}; {apply} runs them: {names}.")
        return code

    def _hosts_to_run_now(self, due: ByHost) -> Collection[str]:
        """Return the hosts whose `due` handlers do not stay pending."""
        if not due or not self._playbooks:
            return ()
        guard = self._remover.guard
        # Handlers that are to stay pending run only where the guard finds that a new login fails.
        if not guard or not self._is_deferring:
            return due.keys()
        refusing = guard.refusing(due)
        if refusing:
            self._remover.print_line(f"A new login fails on {', '.join(sorted(refusing))}, so the handlers run now.")
        return refusing

    def _has_run(self, host: str, handler: Task) -> None:
        self._stored.has_run(host, handler_key(handler))

    def _warn(self, warning: Diagnostic) -> None:
        if warning.code == "handler-given-up":  # `result_received` reports all else
            self._is_giving_up = True
            self._remover.project.warn(warning)

    def _flush(self, removals: Sequence[Removal], pending: PendingNotifications, hosts: Sequence[str]) -> int:
        """Run the plays that have the handlers of `removals`, and return the exit code."""
        project = self._project
        recorder = self._recording.recorder if self._recording else None
        guard = self._remover.guard
        addresses = {play for removal in removals for _, play, _ in removal.handlers}
        needs_all_plays = bool(self._earlier) or "" in addresses  # the play of such a handler is not known
        plays = [play for play in project.loader.plays.values() if needs_all_plays or play.address in addresses]
        follow_recorded_way(project, self._remover.ledger, {*hosts, *(removal.claim.host for removal in removals)})
        run = guard.run_playbooks if guard else run_playbooks
        try:
            code = run(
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
        """Return the function that adapts a run of the plays, so that it only runs handlers."""
        return self._after_apply if self._recording else partial(self._without_apply, hosts)

    def batch_made(self, batch: object) -> None:
        """Learn the batch's playbook, and the names of its handlers."""
        batch = cast("Batch", batch)
        path = next(name for name, plays in self._playbooks for play in plays if play.id == batch.play.id)
        self._stored.playbook = playbook_name(self._project, path)
        self._stored.labels.update(handler_labels(batch))

    def _without_apply(self, hosts: Sequence[str], context: RunContext) -> AbstractContextManager[RunContext]:
        """Return `context`, changed so that the plays only set the variables of their handlers, and run those."""
        from pyplay.run.dependencies import targets_of  # noqa: PLC0415  # imports the whole `graph` package

        project = self._project
        changed = self._registered_names()
        # The notifying tasks do not run, so make up the results that a handler's `when: sites is changed` reads.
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
        registered: set[tuple[str, str]] = set()
        for claim in claims:
            if name := names.get(stable_address(claim.address)):
                registered.add((claim.host, name))
        return registered

    def prompt(self, play: Play, entry: Mapping[str, object], ask: Callable[[], object]) -> object:
        """Return the apply's answer instead of asking again."""
        if self._answers is None:
            return ask()
        return self._answers.get((play.address, str(entry["name"])))

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Report the result of a handler. A failure that is neither ignored nor rescued fails its host's status."""
        name = task.titled(result.name or task.action)
        is_handler = iterator.state(result.host).in_handlers
        is_given_up = self._is_giving_up
        self._is_giving_up = False
        # The plays may also run tasks that set variables. Those are reported only if they fail.
        if not is_handler and (result.ignored or not (result.failed or result.unreachable)):
            return
        if result.failed or result.unreachable:
            reason = " ".join(str(result.result[key]) for key in ("msg", "stderr") if result.result.get(key))
            detail = "" if result.private else f": {self._project.secrets.mask(reason)[:MAX_REASON_LENGTH]}"
            failure = f"The {'handler' if is_handler else 'task'} {name} failed on {result.host}{detail}"
            self._remover.print_line(failure)
            if not result.ignored and not iterator.state(result.host).guarded:  # `guarded`: a `rescue` handles it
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
    """Whether a handler whose error contains the name of the resource of `removal` has failed for lack of it.

    A package's dependency may have a common word as its name, such as `file`. So it counts only if the name of the
    package begins with that of the dependency, as `nginx-light` does with `nginx`.
    """
    stem = removal.key.identity.partition(":")[0] + "-"
    is_named = not removal.is_implied or any(each.identity.startswith(stem) for each in removal.claim.along)
    is_software = removal.key.kind in ("package", "service") and is_named
    return (is_software or removal.key.kind == "path") and not removal.entry.is_hidden


def _removed_names(removals: Sequence[Removal]) -> Iterator[tuple[str, str]]:
    """Yield the host and the name of all that is gone after `removals`. A service goes with its unit file."""
    stopped = {each.key for each in removals if new_service_state(each) == "stopped"}
    for removal in removals:
        if removal.disposition is not Disposition.REMOVE or not _may_be_named(removal):
            continue
        yield removal.claim.host, removal.key.identity.partition(":")[0]
        unit = posixpath.basename(removal.key.identity)
        # A unit file also stands for its service, if that is left running (`runs_on`) or is stopped by a removal.
        if removal.runs_on or (is_unit_file(removal.key) and (removal.key.scope, "service", unit) in stopped):
            yield removal.claim.host, unit


def _pending_for(removals: Iterable[Removal], earlier: ByHost) -> dict[str, dict[str, str]]:
    """Return the `earlier` notifications and those of `removals` by host, as the ledger stores pending ones.

    Each also gets the names of what is removed, so that a handler which fails for lack of those can be given up.
    """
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
