"""Run the handlers of removed resources: nginx must be reloaded when a site's file goes, as it was when it came.

The task may be deleted by then, so the ledger stores the names that it notified. A prune looks those up in the host's
plays, and then runs the plays once more without their tasks, which only flushes the handlers. Undo and destroy run no
playbook, so they only name the handlers.
"""

from __future__ import annotations

from collections import defaultdict
from contextlib import nullcontext
from copy import copy
from functools import cache, partial
from typing import TYPE_CHECKING, cast

from pyplay.engine.context import Observer
from pyplay.planning.model.steps import CONTROLLER, HostPlan
from pyplay.planning.modes import plain_mode
from pyplay.planning.record.pending_handlers import (
    PendingNotifications,
    add_pending,
    handler_labels,
    notifications,
    read_pending,
    write_pending,
)
from pyplay.planning.remove.by_module import MAX_REASON_LENGTH
from pyplay.playbook.addresses import SEPARATOR, stable_address
from pyplay.report.names import ReporterChoice
from pyplay.run.console import Console
from pyplay.run.runs import run_playbooks
from pyplay.source.shapes import is_map
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Mapping, Sequence
    from contextlib import AbstractContextManager

    from pyplay.contract.messages import TaskResult
    from pyplay.engine.batch import Batch
    from pyplay.engine.context import RunContext
    from pyplay.engine.handlers import Handlers
    from pyplay.engine.iterator import PlayIterator
    from pyplay.engine.run import LoadedPlaybook
    from pyplay.planning.model.removals import Removal
    from pyplay.planning.model.steps import Plan
    from pyplay.planning.record.recorded_runs import Recording
    from pyplay.planning.remove.remover import Remover
    from pyplay.playbook.model import Play, Task
    from pyplay.run.project import Project


def naming_handlers(removals: Iterable[Removal]) -> list[Removal]:
    """Return `removals`, each with the names that its tasks notify as `unnotified`."""
    named: list[Removal] = []
    for removal in removals:
        names = tuple(dict.fromkeys(name for claim in removal.claims for name in claim.notify))
        named.append(replace(removal, unnotified=names) if removal.changes and names else removal)
    return named


def with_handlers(project: Project, plan: Plan, removals: Sequence[Removal]) -> list[Removal]:
    """Return `removals` with the handlers that they notify, and with those that no play of their hosts has."""

    @cache
    def handlers_of(address: str) -> Handlers:
        from pyplay.run.dependencies import analyses_of  # noqa: PLC0415  # imports the whole `graph` package

        plays = list(project.loader.plays.values())
        return analyses_of(project, plays).handlers(next(play for play in plays if play.address == address))

    def resolved(removal: Removal) -> Removal:
        handlers: dict[tuple[str, str, str], None] = {}  # an ordered set of (host, play, name)
        for claim in removal.claims:  # the ledger's record of each task that managed the resource
            plays = plan.hosts.get(claim.host, HostPlan()).plays
            own_plays = [play for play in plays if claim.address.startswith(play + SEPARATOR)]
            searched = [*own_plays, *plays]  # the others count, too, since the task's play may have been renamed
            for name in claim.notify:
                if play := next((play for play in searched if handlers_of(play).has_handler(name)), None):
                    handlers[claim.host, play, name] = None
        notified = {name for _, _, name in handlers}
        unnotified = tuple(name for name in removal.unnotified if name not in notified)
        return replace(removal, handlers=tuple(handlers), unnotified=unnotified)

    return [resolved(removal) if removal.unnotified else removal for removal in naming_handlers(removals)]


class PruneHandlers(Observer):
    """Runs the handlers of `removals`.

    Create this before anything is removed. It stores the handlers as pending, so that a crash cannot lose them.
    """

    def __init__(
        self, remover: Remover, playbooks: Sequence[LoadedPlaybook], recording: Recording, removals: Sequence[Removal]
    ) -> None:
        self._remover, self._recording = remover, recording
        self._history = remover.console.history() if remover.console.history else None
        self._playbook_of = {play.id: name for name, plays in playbooks for play in plays}
        self._planned = _pending_for(removals)
        self._earlier = read_pending(recording.ledger, recording.stack) if self._planned else {}
        self._answers: Mapping[tuple[str, str], object] = {}
        self._batches: list[Batch] = []
        add_pending(recording.ledger, recording.stack, self._planned)

    def flush(self, answers: Mapping[tuple[str, str], object]) -> int:
        """Run the handlers of the removals that have changed a host, and return the exit code. Raises AuthorError.

        `answers` are those that the apply has got for `vars_prompt`, by the play's address and the variable.
        """
        self._answers = answers
        project, recording = self._remover.project, self._recording
        due = _pending_for(self._remover.done)

        def save(pending: Mapping[str, Mapping[str, str]]) -> None:
            """Store `pending` in the ledger, together with what was pending before the prune."""
            by_host = {host: {**self._earlier.get(host, {}), **pending[host]} for host in pending}
            write_pending(recording.ledger, recording.stack, by_host)

        save({host: due.get(host, {}) for host in self._planned})  # drops those of removals that did not happen
        if not due:
            return 0
        addresses = {play for removal in self._remover.done for _, play, _ in removal.handlers}
        plays = [play for play in project.loader.plays.values() if play.address in addresses]
        pending = PendingNotifications(self, due, save)
        console = Console(
            project.settings, project.options, project.secrets, lambda _: ReporterChoice("null"), warned=project.warned
        )
        try:
            code = run_playbooks(
                project,
                console,
                [("", plays)],
                mode=partial(plain_mode, recording.recorder.ledger_view),
                observer=pending,
                observing=recording.recorder.observing,
                tracking=self._without_tasks,
            )
            pending.end_includes(() if code else due)
        finally:
            pending.write()
            self._log_pending(pending)
        if waiting_hosts := sorted(host for host in due if pending.of(host)):
            self._remover.print_line(
                f"Handlers are still pending on {', '.join(waiting_hosts)}; the next apply runs them."
            )
        return code

    def _log_pending(self, pending: PendingNotifications) -> None:
        """Tell the history which handlers have not run, so that `pyplay status` shows them."""
        if self._history is None:
            return
        for batch in self._batches:
            playbook, labels = self._playbook_of[batch.play.id], handler_labels(batch)
            for host in batch.hosts:
                for key in labels.keys() & pending.of(host):
                    self._history.handler_changed(playbook, host, key, labels[key], is_pending=True)

    def batch_made(self, batch: object) -> None:
        """Remember the batch, which knows the names of its handlers."""
        self._batches.append(cast("Batch", batch))

    def _without_tasks(self, context: RunContext) -> AbstractContextManager[RunContext]:
        """Return `context`, changed so that the plays only flush their handlers, with the variables of the apply."""
        store = self._remover.project.store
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
        """Return the host and the `register` variable of each task that has lost a resource in this prune."""
        tasks = self._remover.project.loader.tasks.values()
        names = {stable_address(task.address): task.register for task in tasks if isinstance(task.register, str)}
        claims = (claim for removal in self._remover.done for claim in removal.claims)
        return {(claim.host, name) for claim in claims if (name := names.get(stable_address(claim.address)))}

    def prompt(self, play: Play, entry: Mapping[str, object], ask: Callable[[], object]) -> object:
        """Return the apply's answer instead of asking again."""
        del ask
        return self._answers.get((play.address, str(entry["name"])))

    def result_received(self, iterator: PlayIterator, task: Task, result: TaskResult) -> None:
        """Report the result of a handler. A failure that is neither ignored nor rescued fails its host's status."""
        name = task.titled(result.name or task.action)
        if result.failed or result.unreachable:
            detail = "" if result.private else f": {str(result.result.get('msg'))[:MAX_REASON_LENGTH]}"
            failure = f"The handler {name} failed on {result.host}{detail}"
            self._remover.print_line(failure)
            if self._history is not None and not result.ignored and not iterator.state(result.host).guarded:
                self._history.reverted(result.host, name, task.action, (), failure)
        elif result.skipped and "false_condition" in result.result:
            self._remover.print_line(f"Skipped the handler {name} on {result.host}, because of its `when`.")
        elif not result.includes:
            self._remover.print_line(f"{'Skipped' if result.skipped else 'Ran'} the handler {name} on {result.host}.")


def _no_task(_task: Task) -> bool:
    return False


def _pending_for(removals: Iterable[Removal]) -> dict[str, dict[str, str]]:
    """Return the notifications of `removals` by host, in the form in which the ledger stores pending ones."""
    pending: defaultdict[str, dict[str, str]] = defaultdict(dict)
    for removal in removals:
        for host, _play, name in removal.handlers:
            notifier = next(claim for claim in removal.claims if claim.host == host and name in claim.notify)
            pending[host] |= notifications((name,), notifier.address)
    return dict(pending)
