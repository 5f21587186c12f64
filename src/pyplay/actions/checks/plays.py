"""Find problems in tasks before any host is contacted.

A problem is an error if the task is certain to be reached: no `when`, possibly empty loop, `ignore_errors`,
`failed_when` or `rescue` covers it, the tags select it, and the play has hosts that cannot have left by then. Otherwise
it is a warning, since Ansible may skip the task or ignore its failure. Dynamically included tasks are checked when they
are reached.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Protocol

from pyplay.actions.checks.files import missing_source, mode_faults, reads_file
from pyplay.actions.checks.notify import NotifyCheck
from pyplay.actions.checks.options import is_unknown, option_faults
from pyplay.connection.kinds import LOGIN_KINDS
from pyplay.diagnostics.model import Severity
from pyplay.playbook.action_table import traits_of
from pyplay.playbook.compile import compile_handlers, compile_play
from pyplay.playbook.model import Block, TaskKind
from pyplay.playbook.tags import matches, split_tags
from pyplay.source.booleans import may_be_true
from pyplay.source.shapes import is_list, is_map
from pyplay.startup.dataclass import dataclass, replace
from pyplay.startup.late_modules import late_modules

with late_modules("pyplay.actions.checks.roles"):
    from pyplay.actions.checks import roles as role_check

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Iterator, Sequence

    from pyplay.actions.tables import OptionTables
    from pyplay.diagnostics.model import Diagnostic
    from pyplay.playbook.model import Play, Role, Task
    from pyplay.source.options import RunOptions

_LEAVING = ("end_play", "end_host", "end_batch", "end_role")


class CheckContext(Protocol):
    """The information that the checker needs about plays."""

    def has_hosts(self, play: Play) -> bool:
        """Whether the play has hosts now."""
        ...

    def runs_here(self, play: Play) -> bool:
        """Whether tasks of the play may run on the controller itself, and so make files there."""
        ...

    def search_path(self, play: Play, task: Task) -> Sequence[str]:
        """Return the directories in which files that the task names are searched."""
        ...

    def has_variable(self, play: Play, task: Task, name: str) -> bool:
        """Whether variable `name` is, or may be, defined for `task` on a host of the play before it begins."""
        ...


class TemplateFaults(Protocol):
    """Finds errors in templates without rendering them; see `templating.inspection`."""

    def of_value(self, value: Any) -> Iterable[Diagnostic]:
        """Return the faults of all templates in a raw value."""
        ...

    def of_condition(self, condition: Any) -> Iterable[Diagnostic]:
        """Return the faults of one condition."""
        ...


@dataclass(frozen=True, slots=True)
class VisitedTask:
    """A visited task. `covered` means that it may not be reached, or is allowed to fail."""

    task: Task
    covered: bool


class EarlyCheck:
    """Checks the plays of one run, in their order."""

    def __init__(
        self,
        tables: OptionTables,
        options: RunOptions,
        around: CheckContext,
        *,
        missing_handlers_fail: bool = True,
        templates: TemplateFaults | None = None,
        refusal: Callable[[Task], Diagnostic | None] = lambda _: None,
        unreachable: Callable[[Play, Task], Diagnostic | None] | None = None,
    ) -> None:
        """`refusal` and `unreachable` return the error for an unsupported action plugin and connection."""
        self._unreachable = unreachable
        self._templates, self._refusal = templates, refusal
        self._tables, self._options, self._around = tables, options, around
        self._missing_handlers_fail = missing_handlers_fail
        self._diagnostics: dict[tuple[Any, ...], Diagnostic] = {}
        self._before: list[Play] = []
        self._files_may_come = False  # an earlier task may have created files on the controller
        self._variables_may_come = False  # an earlier task may have set any variable
        self._connection_may_change = False
        self._registered: set[str] = set()
        self._inspected: set[int] = set()  # ids of mappings of variables, which many tasks share

    def check(self, plays: Iterable[Play]) -> list[Diagnostic]:
        """Return all errors and warnings in play order, without duplicates."""
        for play in plays:
            self._play(play)
        return list(self._diagnostics.values())

    def _play(self, play: Play) -> None:
        covered = bool(self._options.start_at_task or self._options.step)
        blocks, handlers = compile_play(play), compile_handlers(play)
        notified = NotifyCheck(blocks, handlers) if self._missing_handlers_fail else None
        self._files_may_come |= any(_may_make_files(seen.task) for seen in _walk(handlers, covered))
        for seen in (*_walk(blocks, covered), *_walk(handlers, covered=True)):
            task = seen.task
            if self._templates is not None and not task.implicit:
                self._template_faults(seen, play, self._templates)
            if task.kind is not TaskKind.META and not is_unknown(task.action):
                self._task(seen, play)
                if task.role is not None and _checks_role(task):
                    self._role(seen, play, task.role)
                if reads_file(task):
                    self._file(seen, play)
            if notified is not None:
                for warning in notified.faults(task):
                    self._note(warning, task, covered=True)
            self._files_may_come |= _may_make_files(task)
            self._variables_may_come |= traits_of(task.resolved_action).sets_variables
            self._connection_may_change |= bool(self._unreachable) and _may_set_connection(task)
            self._registered.update(registered_names(task))
        self._before.append(play)

    def _template_faults(self, seen: VisitedTask, play: Play, templates: TemplateFaults) -> None:
        """Check a task's templates without rendering them, allowing for variables that are never read."""
        task = seen.task
        variables = (task.vars, *task.block_vars, play.vars)
        if task.role is not None:
            variables += (task.role.vars, task.role.defaults)
        for value in variables:
            if not value or id(value) in self._inspected:
                continue
            self._inspected.add(id(value))
            for fault in templates.of_value(value):
                self._note(fault, task, covered=True)
        rules = task.lifecycle
        may_have_no_items = isinstance(task.loop, str) or task.loop_with is not None
        for condition in task.when:  # evaluated in order until one is false
            for fault in templates.of_condition(condition):
                covered = may_have_no_items or condition is not task.when[0] or self._may_be_unreached(seen, play)
                self._note(fault, task, covered=covered)
        for condition in (*task.changed_when, *task.failed_when, *task.until, *(rules.conditions if rules else ())):
            for fault in templates.of_condition(condition):
                self._note(fault, task, covered=may_have_no_items or self._is_covered(seen, play))
        values = task.args, task.loop, task.environment, task.delegate_to, task.become_user, rules and rules.values
        for value in filter(None, values):
            for fault in templates.of_value(value):
                self._note(fault, task, covered=may_have_no_items or self._is_covered(seen, play))

    def _task(self, seen: VisitedTask, play: Play) -> None:
        table = self._tables.of(seen.task)
        faults = option_faults(seen.task, table) if table is not None else []
        for fault in faults:
            self._note(fault, seen.task, covered=self._is_covered(seen, play))
        if table is None and (refusal := self._refusal(seen.task)) and not self._is_covered(seen, play):
            self._note(refusal, seen.task, covered=False)
        if self._unreachable and not self._is_covered(seen, play) and (fault := self._unreachable(play, seen.task)):
            self._note(fault, seen.task, covered=self._connection_may_change)
        for fault in mode_faults(seen.task):
            self._note(fault, seen.task, covered=True)

    def _role(self, seen: VisitedTask, play: Play, role: Role) -> None:
        """Check the values passed to a role that has an argument specification."""
        asked = {str(prompt.get("name")) for prompt in play.vars_prompt}

        def is_missing(name: str) -> bool:
            if self._variables_may_come or play.vars_files or name in asked or name in self._registered:
                return False
            return not name.startswith("ansible_") and not self._around.has_variable(play, seen.task, name)

        for fault, may_change in role_check.role_faults(seen.task, role, self._options.extra_vars, is_missing):
            changes = may_change and (self._variables_may_come or str(fault.key) in self._registered)
            self._note(fault, seen.task, covered=changes or self._is_covered(seen, play))

    def _file(self, seen: VisitedTask, play: Play) -> None:
        fault = missing_source(seen.task, self._around.search_path(play, seen.task), play.basedir)
        if fault is None:
            return
        may_come = self._files_may_come or any(map(self._around.runs_here, (*self._before, play)))
        self._note(fault, seen.task, covered=may_come or self._is_covered(seen, play))

    def _note(self, fault: Diagnostic, task: Task, *, covered: bool) -> None:
        """Record a diagnostic for `task`. Among duplicates (a role used twice), an error wins over a warning.

        For a no_log task, the source line and file names are hidden.
        """
        if may_be_true(task.no_log):
            fault = replace(fault, source="", notes=())
            if fault.code == "missing-file":
                fault = replace(fault, message=f"{task.action}: the local file was not found")
        if covered and fault.severity is Severity.ERROR:
            fault = replace(fault, severity=Severity.WARNING)
        key = (fault.code, fault.message, fault.origin)
        if key not in self._diagnostics or fault.severity is Severity.ERROR:
            self._diagnostics[key] = fault

    def _is_covered(self, seen: VisitedTask, play: Play) -> bool:
        return may_pass(seen.task) or self._may_be_unreached(seen, play)

    def _may_be_unreached(self, seen: VisitedTask, play: Play) -> bool:
        return seen.covered or not self._selected(seen.task) or not self._around.has_hosts(play)

    def _selected(self, task: Task) -> bool:
        if any(is_unknown(tag) or not isinstance(tag, str) for tag in task.tags):
            return False
        return matches(split_tags(task.tags), self._options.tags, self._options.skip_tags)


def _may_set_connection(task: Task) -> bool:
    """Whether a host may have another connection or become method after `task`, or may have left the play."""
    row = traits_of(task.resolved_action)
    if row.name == "set_fact":
        names = map(str, task.args) if is_map(task.args) else [str(task.args)]
        return any(name.startswith(("ansible_connection", "ansible_become", "_")) or "{" in name for name in names)
    return not task.implicit and (row.statement or row.regroups or row.layer == "include_vars")


def may_pass(task: Task) -> bool:
    """Whether the task's own or inherited keywords may skip it or ignore its failure."""
    if task.failed_when or may_be_true(task.ignore_errors):
        return True
    if any(condition is not True and str(condition).strip().lower() != "true" for condition in task.when):
        return True
    return task.loop is not None and not (is_list(task.loop) and task.loop and task.loop_with in (None, "items"))


def _walk(blocks: Iterable[Task | Block], covered: bool) -> Iterator[VisitedTask]:  # noqa: FBT001  # its only argument
    """Yield the tasks in written order. All tasks after one that may end the play or host count as covered."""
    left = covered
    for item in blocks:
        if not isinstance(item, Block):
            yield VisitedTask(item, left)
            if item.lifecycle is not None:
                yield from _walk(item.lifecycle.actions, left or may_pass(item))
            left = left or _may_leave(item)
            continue
        for seen in _walk(item.tasks, left or bool(item.rescue)):
            yield seen
            left = left or _may_leave(seen.task)
        yield from _walk(item.rescue, covered=True)
        yield from _walk(item.always, left)


def _checks_role(task: Task) -> bool:
    """Whether `task` is the check of a role's variables that the parser put before the role's tasks."""
    if task.resolved_action != "ansible.builtin.validate_argument_spec":
        return False
    context = task.args.get("validate_args_context")
    return is_map(context) and context.get("type") == "role"


def _may_leave(task: Task) -> bool:
    if task.kind is not TaskKind.META or task.implicit:
        return False
    action = task.args.get("_raw_params")
    return action in _LEAVING or is_unknown(action)


def _may_make_files(task: Task) -> bool:
    """Whether a task may make files on the controller, or brings in tasks that may."""
    if task.delegate_to is not None:
        return True
    elsewhere = task.connection is not None and str(task.connection) not in LOGIN_KINDS
    return elsewhere or traits_of(task.resolved_action).writes_here


def registered_names(task: Task) -> tuple[str, ...]:
    """Return the names of the variables that `task` registers."""
    written: Any = task.register
    return tuple(map(str, written)) if is_map(written) else (str(written),)
