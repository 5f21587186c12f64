"""The rules for pending work in a run without a plan.

Such a run must do what Ansible does. So it only warns about the handlers of earlier runs, unless the user passes
`--run-pending-handlers`. Each of its playbooks has its own pending work.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable, Mapping, Sequence
from contextlib import suppress

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.history.pending_work import PendingKind, PendingWork, handler_key, handler_work, name_key, task_key
from pyplay.language.playbook.model import Task
from pyplay.language.playbook.walk import tasks_of
from pyplay.report.shown import some_of
from pyplay.run.pending_work.store import LedgerBackend, PendingStore
from pyplay.run.pending_work.tracker import PendingTracker
from pyplay.run.stack_names import playbook_name
from pyplay.scheduler.context import RunContext
from pyplay.scheduler.render import flattened
lazy from pyplay.history.recorder import HistoryRecorder
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.batch import Batch


class RegularRunTracker(PendingTracker):
    """Tracks the pending handlers of a regular run. A run that `is_dry` reads the stores, but writes nothing.

    `warn` shows a warning. `on_change` is called with the host, the key and the work or None of each change.

    Attributes:
        playbook: The name of the current playbook, or None before the first.
        history, ledger: Further stores, which the caller may set before the first playbook.
    """

    def __init__(
        self,
        project: Project,
        context: RunContext,
        *,
        is_dry: bool,
        warn: Callable[[Diagnostic], None],
        on_change: Callable[[str, str, PendingWork | None], None],
    ) -> None:
        self._runs_earlier = project.request.run_pending_handlers or project.settings.run_pending_handlers
        # Without the option, only a resumed run carries handlers over, and those are its own.
        super().__init__(context.observer, None, warn if self._runs_earlier and not is_dry else lambda _: None)
        self.playbook: str | None = None
        self.history: HistoryRecorder | None = None
        self.ledger: LedgerBackend | None = None
        self._project, self._context, self._is_dry = project, context, is_dry
        self._show, self._on_change = warn, on_change
        self._has_warned = False
        self._earlier: dict[str, Sequence[PendingWork]] = {}  # the handlers of each host that the playbook has met

    def begin_playbook(self, name: str) -> None:
        """Forget the previous playbook, and open the store of the playbook `name`."""
        for host, state in self._hosts.items():
            for key in list(state.pending):
                self._set(host, key, None)
        self._hosts.clear()
        self._earlier.clear()
        self.passed_by.clear()
        self.playbook = name
        history = None if self._is_dry else self.history
        playbooks = [playbook_name(self._project, name)]
        self._store = PendingStore(self._project, playbooks, self.ledger, history, on_error=self._warn_not_stored)
        self._writable_store = None if self._is_dry else self._store
        if history is not None and self._runs_earlier:
            self._store.include_history()

    def _set(self, host: str, key: str, work: PendingWork | None) -> None:
        if self.of(host).get(key) != work:
            self._on_change(host, key, work)
        super()._set(host, key, work)

    def _resolve_notifications(self, host: str) -> None:
        """Do nothing. The store has resolved the names that it can, and the others are left to the next apply."""

    def take_earlier_work(self, hosts: Sequence[str], selects: Callable[[str, PendingWork], bool]) -> None:
        """Carry over or warn about what earlier runs left on `hosts`. `selects` says whether a handler counts."""
        new_hosts = [host for host in hosts if host not in self._earlier]
        for host in new_hosts:
            stored = self._store.resolved_handlers(host).values()
            self._earlier[host] = [work for work in stored if selects(host, work)]
            if self._runs_earlier:
                self.carry_over(host, self._earlier[host])
        if self._project.caller.core_form:
            return
        if not self._runs_earlier:
            hint = "add --run-pending-handlers to run this handler"
            earlier = {host: self._earlier[host] for host in new_hosts}
            self._warn_of(earlier, "an earlier run left the handler '{}' pending on {}", hint)
        hosts_by_text: defaultdict[str, list[str]] = defaultdict(list)
        for host in new_hosts:
            for text in dict.fromkeys(work.text for work in self._store.other_work(host)):
                hosts_by_text[text].append(host)
        for text, names in hosts_by_text.items():
            self._show(Diagnostic("owed", f"on {some_of(names)}, {text}", severity=Severity.WARNING))

    def log_earlier_handlers(self, batch: Batch) -> None:
        """Record in the history which handlers of earlier runs are pending on the hosts of `batch`."""
        for host in filter(self._earlier.get, batch.hosts):
            self._store.log_handlers(host, {*map(handler_key, tasks_of([batch.handlers.block]))})

    def end_playbook(self, unfinished: Collection[str], changed_tasks: Callable[[str], Iterable[Task]]) -> None:
        """Drop the pending work of the finished hosts. A host that was passed by keeps that of earlier runs.

        `changed_tasks` returns the tasks that changed a host in this run.
        """
        ended = [host for host in self._earlier if host not in unfinished]
        self.end_includes(ended)
        self.drop_handlers(ended)
        options = self._context.options
        if self._is_dry or options.tags != ("all",) or options.skip_tags or options.start_at_task is not None:
            return
        unmet = {host: self._unmet_handlers(host) for host in ended if host not in self.passed_by}
        hint = "if the handler was renamed, notify the new name from a task, or perform its action manually"
        self._warn_of(unmet, "the pending handler '{}' has not run on {}, and is no longer tracked", hint)
        for host, handlers in unmet.items():
            for work in self._earlier[host] if self._runs_earlier else handlers:
                self._store.discard(host, work)
            self._discard_done_work(host, changed_tasks(host))

    def _unmet_handlers(self, host: str) -> list[PendingWork]:
        """Return the carried-over handlers that no flush has found, except those that the next apply will look for."""
        unnotified = self._hosts[host].unnotified
        in_ledger = self._store.keys_in_ledger(host) if unnotified else ()
        return [work for key, work in unnotified.items() if key not in in_ledger]

    def _discard_done_work(self, host: str, changed_tasks: Iterable[Task]) -> None:
        """Clear the other work that a whole run on `host` has done. It has loaded only what it has changed itself."""
        if pending := self._store.other_work(host):
            changed = {task_key(task.address) for task in changed_tasks}
            for work in pending:
                if work.kind is PendingKind.CUT_OFF or (work.kind is PendingKind.LOAD and work.task in changed):
                    self._store.discard(host, work)

    def replace_handler(self, host: str, old: PendingWork, successors: Iterable[PendingWork]) -> None:
        """Store the `successors` in place of a handler that no longer exists."""
        for work in successors:
            self.add(host, work)
        if self._writable_store is not None:
            self._writable_store.discard(host, old)

    def _warn_of(self, handlers: Mapping[str, Iterable[PendingWork]], text: str, hint: str) -> None:
        """Warn once for each of the `handlers`, which are by host. Its name and its hosts are filled into `text`."""
        names: dict[str, str] = {}
        hosts_by_key: defaultdict[str, list[str]] = defaultdict(list)
        for host, pending in handlers.items():
            for work in pending:
                names[work.key] = work.name
                hosts_by_key[work.key].append(host)
        for key, hosts in hosts_by_key.items():
            message = text.format(names[key], some_of(hosts))
            self._show(Diagnostic("pending-handler", message, severity=Severity.WARNING, help=hint))

    def _warn_not_stored(self, error: OSError) -> None:
        if not self._has_warned and self._project.options.verbosity and not self._project.caller.core_form:
            self._has_warned = True
            message = f"pending handlers cannot be stored: {error}"
            self._show(Diagnostic("pending-handler", message, severity=Severity.WARNING))

    def notify_for(self, host: str, task: Task, names: Sequence[str] = ()) -> None:
        """Make the handlers of `task`, or those of `names`, pending. It may have changed `host` without notifying.

        A name that no handler has is kept too, so that a resumed run finds the handler once the name is corrected.
        """
        names = names or self.notifications(host, task)
        for handler in self.handlers_of(host, task, names):
            self.add(host, handler_work(handler, task.address))
        for name in self.misspelt(names):
            shown = name if name in task.notify else ", ".join(map(str, task.notify))  # rendered, it may hold a secret
            self.add(host, PendingWork(PendingKind.HANDLER, name_key(name), shown, task_key(task.address)))

    def misspelt(self, names: Iterable[str]) -> list[str]:
        """Return those of the notified `names` that end the run, because no handler has them."""
        if not self._context.settings.error_on_missing_handler:
            return []
        return [name for name in names if not self._batch.handlers.has_handler(name)]

    def notifications(self, host: str, task: Task) -> list[str]:
        """Return the names that `task` notifies on `host`, except those that depend on a loop item."""
        names: list[str] = []
        for raw in task.notify:
            with suppress(AuthorError):
                names += map(str, flattened(self._batch.renderer.value(raw, host, task)))
        return names

    def handlers_of(self, host: str, task: Task, names: Sequence[str] = ()) -> list[Task]:
        """Return the handlers that have one of `names`, or else those that `task` notifies on `host`."""
        names = names or self.notifications(host, task)
        return [handler for name in names for handler in self._batch.handlers.find(name)]
