"""Apply task results: update statistics, variables and host states, and send notifications and events."""

from collections.abc import Iterable, Sequence
from typing import Any

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Origin, Severity
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import Trusted, origin_of
from pyplay.language.playbook.keywords import TASK_FIELDS
from pyplay.language.playbook.model import Block, Repeat, Task
from pyplay.language.templating.omit import OMIT
from pyplay.language.templating.syntax import is_template
from pyplay.scheduler.hidden_values import marked_as_secret
from pyplay.scheduler.outcome import author_failure, worker_failure
from pyplay.scheduler.render import Renderer, without_effects
from pyplay.tasks.contract.interrupts import UNINTERRUPTED
from pyplay.tasks.contract.messages import IncludeCall, TaskResult
from pyplay.tasks.contract.outcome import without_internal_keys
from pyplay.tasks.contract.uncertainty import EXPECTS_CHANGE, MAY_NOT_CHANGE
lazy from pyplay.scheduler.batch import Batch
lazy from pyplay.scheduler.missed_hosts import check_delegates
lazy from pyplay.tasks.contract.executor import WorkerLost


class Results:
    """Processes the results of one batch of hosts as they arrive.

    Handler notifications and the reloading of vars_files wait until the strategy calls `apply_deferred`.

    Attributes:
        includes: By host, the include requests that have not been expanded yet.
        fatal: The hosts whose failure must fail all other hosts, too (any_errors_fatal, run_once).
    """

    def __init__(self, batch: Batch) -> None:
        self._batch, self._context = batch, batch.context
        self.includes: dict[str, Sequence[IncludeCall]] = {}
        self.fatal: set[str] = set()
        self._resolved: dict[str, TaskResult] = {}  # the last include of each host, in case its target is missing
        self._notified: dict[tuple[Task, ...], list[str]] = {}
        # By name and host, the results that have notified since the last flush.
        self._notifiers: dict[str, dict[str, list[TaskResult]]] = {}
        self._delegating: dict[int, Origin] = {}  # by their ids, the places of delegated tasks that have notified
        self._hosts_with_new_values: dict[str, None] = {}  # their new variables may select different vars_files

    def take(
        self,
        task: Task,
        result: TaskResult,
        sharers: Iterable[str] = (),
        *,
        shown: bool = False,
        count_as_failed: bool = False,
    ) -> TaskResult:
        """Process one result, and return it with any changes to its status.

        The hosts in `sharers` also receive the result's variables (run_once). If `shown` is set, the result has already
        been reported. If `count_as_failed` is set, the recap counts a failure as failed even if it is rescued.
        """
        hosts = (result.host, *(host for host in sharers if host != result.host))
        result = self._context.changes.take(result)
        if task.repeat is None:
            self._context.hidden_values.note(task, result)
        elif self._batch.secrecy.hides(task, result.result):
            result = replace(result, private=True)
        has_failed = result.unreachable or (result.failed and not result.ignored)
        if not has_failed and self._context.observer.skips(task, result.host):
            self._take_variables(task, result, hosts)
            return result
        if result.notify and result.changed and not result.failed:
            result = self._fail_on_unknown_handler(task, result)
        is_failure = result.failed and not (result.ignored or result.halts or result.unreachable)
        if is_failure and self._context.observer.ignores_failure(self._batch.iterator, task, result):
            result, is_failure = replace(result, ignored=True), False
        if is_failure and task.repeat is Repeat.UNTIL and "evaluated_to" not in result.result:
            self._batch.iterator.give_up((result.host,))  # as on a task, an error in `until` is final
        if is_failure and self.is_retried(task, result.host) != result.retried:  # a resumed run replays the flag
            result = replace(result, retried=not result.retried)
        with UNINTERRUPTED:  # a change must not be recorded without its notifications
            self._context.observer.result_received(self._batch.iterator, task, result)
            self._take_variables(task, result, hosts)
            if self._count(task, result, hosts, count_as_failed=count_as_failed):
                result = replace(result, rescued=True)
            if result.changed and not result.failed:
                for name in result.notify:
                    self._notify(task, result, name)
        if not shown and (not result.includes or result.failed):
            self._context.reporter.host_ended(result, action=result.action or task.resolved_action)
        elif not shown:
            self._context.reporter.include_resolved(result, action=task.resolved_action)
        return result

    def _take_variables(self, task: Task, result: TaskResult, hosts: Sequence[str]) -> None:
        """Store the variables of `result` for `hosts`, and note the role that it has used and what it includes."""
        self._record(result, hosts)
        if (
            self._batch.vars_files is not None
            and self._batch.vars_files.varying
            and (result.store or result.register or result.register_vars or result.add_groups)
        ):
            self._hosts_with_new_values.update(dict.fromkeys(hosts))
        if not result.skipped and not result.unreachable and task.role is not None:
            self._batch.iterator.use_role((result.host,), task.role)
        if result.includes and (result.ignored or not result.failed):
            self.includes[result.host] = result.includes
            self._resolved[result.host] = result

    def item_numbers(self, host: str) -> list[int]:
        """Return the place in its loop, from 1, of each call of the last include of `host`."""
        resolved = self._resolved.get(host)
        items = resolved.result.get("results", ()) if resolved else ()
        return [number for number, item in enumerate(items, 1) if not (item.get("skipped") or item.get("failed"))]

    def take_includes(self) -> dict[str, Sequence[IncludeCall]]:
        """Return the includes requested since the last call."""
        requests, self.includes = self.includes, {}
        return requests

    def fail(self, task: Task, host: str, error: AuthorError, *, count_as_failed: bool = False) -> None:
        """Fail `task` on `host` with an error that occurred in the controller.

        `no_log` hides it like any other result.
        """
        if self._context.observer.defers_task(self._batch.iterator, task, host, error):
            return
        result = replace(author_failure(task, host, error), private=self._batch.is_no_log(task, host))
        include = self._resolved.get(host)
        if include is not None and include.task_id == task.id:
            result = replace(result, delegate=include.delegate, delegate_address=include.delegate_address)
        self.take(task, result, count_as_failed=count_as_failed)

    def fail_lost_host(self, task: Task, lost: WorkerLost, host: str, sharers: Iterable[str] = ()) -> None:
        """Handle the death of the worker that was running `task` on `host`."""
        self.take(task, worker_failure(task, host, lost), sharers)

    def _count(self, task: Task, result: TaskResult, hosts: Sequence[str], *, count_as_failed: bool) -> bool:
        """Count `result` in the recap, and act on a failure. Return whether it counts as rescued."""
        stats, host = self._context.stats, result.host
        if result.ignored and (result.failed or result.unreachable):
            stats.ignored(host, changed=result.changed)
        elif result.unreachable:
            stats.unreachable(host)
            self._batch.mark_unreachable(host)
            self._mark_fatal(task, result)
        elif result.failed:
            return self._handle_failure(task, result, hosts, count_as_failed=count_as_failed)
        elif result.skipped:
            stats.skipped(host)
        elif not result.includes:
            stats.ok(host, changed=result.changed)
        return False

    def _handle_failure(self, task: Task, result: TaskResult, hosts: Sequence[str], *, count_as_failed: bool) -> bool:
        """Handle a failure, and return whether it counts as rescued.

        A rescue sets `ansible_failed_task` and `ansible_failed_result` for all `hosts`.
        """
        host, is_rescued = result.host, False
        if result.retried and self.is_retried(task, host):  # a plan gives up instead
            return self.fail_host(task, host)
        if result.halts and self._context.observer.runs_always(host):
            self._batch.forbid_rescue(host)
            self.fail_host(task, host)
            self._context.stats.failed(host)
        elif result.halts:
            self._batch.halt(host)
            self._context.stats.failed(host)
        elif self.fail_host(task, host):
            is_rescued = not count_as_failed
            (self._context.stats.rescued if is_rescued else self._context.stats.failed)(host)
            failure = without_internal_keys(result.result)
            if task.repeat is not None and result.private:
                failure = marked_as_secret(failure)
            described = _failed_task(task, result, self._batch.renderer)
            values = {"ansible_failed_task": described, "ansible_failed_result": failure}
            self._context.recorder.write_all(hosts, "set_facts", values)
        else:
            self._context.stats.failed(host)
        self._mark_fatal(task, result)
        return is_rescued

    def is_retried(self, task: Task, host: str) -> bool:
        """Whether a failure of `task` makes `host` begin a block again."""
        del task
        return self._batch.iterator.state(host).is_retried

    def fail_host(self, task: Task, host: str) -> bool:
        """Advance `host` past the failure of `task`; return whether it enters a rescue."""
        del task
        return self._batch.fail(host)

    def _mark_fatal(self, task: Task, result: TaskResult) -> None:
        raw = task.any_errors_fatal
        if raw is None:
            raw = self._context.settings.any_errors_fatal
        if result.any_errors_fatal or raw is True:
            self.fatal.add(result.host)

    def _record(self, result: TaskResult, hosts: Sequence[str]) -> None:
        """Store the result's facts, set facts, included vars, registered value and custom statistics."""
        recorder = self._context.recorder
        for layer, by_host in result.store.items():
            for host, values in by_host.items():
                recorder.write_all(hosts if host == result.host else (host,), layer, values)
        if result.register:
            recorder.write_all(hosts, "set_facts", {result.register: without_internal_keys(result.result)})
        if result.register_vars:
            recorder.write_all(hosts, "set_facts", result.register_vars)
        for call in result.stats:
            self._context.stats.add_custom(result.host, call)

    def _fail_on_unknown_handler(self, task: Task, result: TaskResult) -> TaskResult:
        """Return a failure if the host's data led it to notify an unknown handler. Otherwise return `result`.

        An unknown handler normally ends the whole run. One host's data must not be able to cause that.
        """
        batch = self._batch
        for name in result.notify:
            if batch.handlers.has_handler(name) or not self._requires_handlers(result):
                continue
            is_named_by_data = name not in task.notify and batch.renderer.reads_data(
                (*task.notify, task.loop), result.host, task
            )
            if is_named_by_data or (batch.has_others((result.host,)) and batch.was_led_by_data(task, result.host)):
                failure = author_failure(
                    task, result.host, batch.handlers.unknown_error(name, notify_origin(task, name))
                )
                return replace(result, result={**failure.result, "changed": True}, failed=True, looped=False)
        return result

    def _requires_handlers(self, result: TaskResult) -> bool:
        """Whether an unknown handler is an error. A plan only warns where the task may not notify it at all."""
        if result.result.get(MAY_NOT_CHANGE) and not result.result.get(EXPECTS_CHANGE):
            return False
        return self._context.settings.error_on_missing_handler

    def _notify(self, task: Task, result: TaskResult, name: str) -> None:
        handlers = self._batch.handlers.find(name)
        if handlers:
            self._notified.setdefault(handlers, []).append(result.host)
            self._remember_notifier(name, handlers, result)
            if result.delegate is not None:
                self._check_delegates(task, result, name)
            self._context.reporter.notified(task.id, result.host, handlers)
            self._context.observer.notified(result, handlers)
            return
        error = self._batch.handlers.unknown_error(name, notify_origin(task, name))
        if self._requires_handlers(result):
            self._context.reporter.result_withheld(result, action=result.action or task.resolved_action)
            raise error
        for diagnostic in error.diagnostics:
            self._context.reporter.warn(replace(diagnostic, severity=Severity.WARNING))

    def _remember_notifier(self, name: str, handlers: Sequence[Task], result: TaskResult) -> None:
        by_host = self._notifiers.setdefault(name, {})
        earlier = by_host.get(result.host, []) if self._is_waiting(result.host, handlers) else []
        earlier.append(result)
        by_host[result.host] = earlier

    def _check_delegates(self, task: Task, result: TaskResult, name: str) -> None:
        """Warn if `task`, in another use of its role or file, has already notified `name` for another delegate."""
        self._delegating[task.id] = task.origin
        notifiers = self._notifiers[name][result.host]
        delegates = [each.delegate for each in notifiers if self._delegating.get(each.task_id) == task.origin]
        if len(set(delegates)) > 1:
            for handler in self._batch.handlers.find(name):
                check_delegates(self._batch, handler, result.host, delegates)

    def _is_waiting(self, host: str, handlers: Sequence[Task]) -> bool:
        """Whether `host` has yet to reach the flush that runs `handlers`."""
        state = self._batch.iterator.state(host)
        return not state.in_handlers and state.pending_handlers.issuperset(handlers)

    def add_handlers(self, blocks: Sequence[Block]) -> None:
        """Add the handlers of an included role. Notifications that wait for a flush go to whatever they now match."""
        handlers, iterator = self._batch.handlers, self._batch.iterator
        self._deliver_notifications()
        before = {name: handlers.find(name) for name in self._notifiers}
        for block in blocks:
            handlers.add(block)
        moves = [
            (host, old, handlers.find(name), results)
            for name, old in before.items()
            if handlers.find(name) != old
            for host, results in self._notifiers[name].items()
            if self._is_waiting(host, old)
        ]
        for host, old, new, results in moves:
            hidden = [handler for handler in old if handler not in new]
            for handler in hidden:
                iterator.remove_pending((host,), handler)
            iterator.notify((host,), new)
            self._context.reporter.notified(results[-1].task_id, host, new, hidden)
            self._context.observer.handlers_hidden(host, hidden, new)
            for result in results:
                self._context.observer.notified(result, new)

    def _deliver_notifications(self) -> None:
        for handlers, hosts in self._notified.items():
            self._batch.iterator.notify(hosts, handlers)
        self._notified.clear()

    def apply_deferred(self) -> None:
        """Deliver the collected handler notifications, and reload vars_files for the hosts whose variables changed."""
        self._deliver_notifications()
        if self._hosts_with_new_values and self._batch.vars_files is not None:
            for host in self._batch.vars_files.read(self._hosts_with_new_values):
                self._batch.halt(host)
            self._hosts_with_new_values.clear()


def notify_origin(task: Task, name: str) -> Origin:
    """Return the origin of the notification `name`, falling back to the task's origin."""
    spellings = (name, *(written for written in task.notify if written == name))
    origins = filter(None, map(origin_of, spellings))
    return next(origins, task.origin)


def _failed_task(task: Task, result: TaskResult, renderer: Renderer) -> dict[str, Any]:
    """Return the variable `ansible_failed_task`, which tells a `rescue` what has failed.

    Its value is data. If it held templates, reading it would repeat the error that the `rescue` is to handle. A
    template that fails, or that needs a lookup or the loop item, stays as text.
    """

    def as_data(raw: Any) -> Any:
        if is_map(raw):
            members = {key: as_data(member) for key, member in raw.items()}
            return {key: member for key, member in members.items() if member is not OMIT}
        if is_list(raw):
            return [member for member in map(as_data, raw) if member is not OMIT]
        if type(raw) is Trusted and is_template(raw):
            return without_effects(renderer.value, raw, result.host, task, default=str(raw))
        return raw

    keywords = {row.name: _tuple_to_list(getattr(task, row.field)) for row in TASK_FIELDS if row.described}
    return as_data({**keywords, "args": task.args, "vars": task.vars}) | {
        "loop_with": task.loop_with,
        "name": str(result.name or task.name or ""),
        "action": str(task.action),
        "resolved_action": result.action or task.resolved_action,
        "role": task.role.name if task.role else None,
        "path": f"{task.origin.path}:{task.origin.line}",
    }


def _tuple_to_list(value: Any) -> Any:
    """Convert a tuple to a list, as playbooks expect; return other values unchanged."""
    return list[Any](value) if isinstance(value, tuple) else value  # pyright: ignore[reportUnknownArgumentType]  # any
