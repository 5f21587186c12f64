"""Find problems in tasks before any host is contacted.

The controller runs these checks once, after parsing. Dynamically included tasks are checked only when they are reached.

A problem is an error if it is certain to fail the run. Otherwise the task is *uncertain* and the problem is only a
warning, because Ansible might run the playbook successfully. A task is uncertain if:

- it has `when`, `ignore_errors`, `failed_when`, or a loop that may be empty;
- it is a handler, is in a `rescue` section, or is in a block that has one;
- the tags do not select it, or the run uses `--start-at-task` or `--step`;
- the play has no hosts, or an earlier `meta` task may end the play or the host.
"""

from collections.abc import Callable, Iterable, Iterator, Sequence
from typing import Any, Protocol, cast

from pyplay.base.dataclass import replace
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.diagnostics.suggest import did_you_mean
from pyplay.base.source.booleans import may_be_true
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import origin_of
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.compile import compile_handlers, compile_play
from pyplay.language.playbook.model import Block, Play, Role, Task, TaskKind
from pyplay.language.playbook.places import search_path
from pyplay.language.playbook.tags import matches, split_tags
from pyplay.language.playbook.walk import Position, Visitor, tasks_of
from pyplay.language.templating.syntax import has_template
from pyplay.run.checks.files import decimal_mode_warnings, missing_source, reads_file
from pyplay.run.checks.options import is_unknown, option_diagnostics
from pyplay.scheduler.handlers import qualified_names
from pyplay.scheduler.render import flattened
from pyplay.tasks.actions.tables import OptionTables
from pyplay.transport.connection.kinds import LOGIN_KINDS
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.language.templating.inspection import Inspector
lazy from pyplay.run.checks.roles import role_diagnostics

_ENDING_ACTIONS = ("end_play", "end_host", "end_batch", "end_role")
_UNCERTAIN = Position(certain=False)
_DYNAMIC_INCLUDES = (TaskKind.INCLUDE_TASKS, TaskKind.INCLUDE_ROLE)


class CheckContext(Protocol):
    """The information that the checker needs about plays."""

    def has_hosts(self, play: Play) -> bool:
        """Whether the play has hosts now."""
        ...

    def runs_here(self, play: Play) -> bool:
        """Whether the play's tasks may run on the controller itself, where they could create files."""
        ...

    def has_variable(self, play: Play, task: Task, name: str) -> bool:
        """Whether the variable `name` may be defined for `task` on any host, before the play starts."""
        ...

    def is_handed_over(self, play: Play, task: Task) -> bool:
        """Whether the user lets an ansible-core execute `task`, whose modules may have other options."""
        ...


class _PlayWalk(Visitor):
    """Also visits the actions of lifecycle rules, and the tasks of blocks that loop or retry.

    Every task after one that may end the play or host is uncertain.
    """

    def __init__(self) -> None:
        self._may_have_ended = False

    def visit(self, task: Task, position: Position) -> Iterator[tuple[Task, Position]]:
        position = _UNCERTAIN if self._may_have_ended or position.rescued else position
        yield task, position
        if task.body is not None:
            yield from self.walk([task.body], _UNCERTAIN)
        if task.lifecycle is not None:
            yield from self.walk(task.lifecycle.actions, _UNCERTAIN if may_skip_or_ignore_failure(task) else position)
        self._may_have_ended |= _may_end_early(task)


class EarlyCheck:
    """Checks the plays of one run in order, and tracks what earlier tasks may have changed."""

    def __init__(
        self,
        tables: OptionTables,
        options: RunOptions,
        context: CheckContext,
        *,
        missing_handlers_fail: bool = True,
        compat: bool = False,
        inspector: Inspector | None = None,
        unreachable: Callable[[Play, Task], Diagnostic | None] | None = None,
    ) -> None:
        """Prepare the checks.

        `unreachable` returns an error if a task cannot reach its hosts, and None otherwise.
        Templates are checked only if there is an `inspector`.
        """
        self._unreachable = unreachable
        self._inspector = inspector
        self._tables, self._options, self._context = tables, options, context
        self._missing_handlers_fail, self._compat = missing_handlers_fail, compat
        self._diagnostics: dict[tuple[Any, ...], Diagnostic] = {}
        self._earlier_plays: list[Play] = []
        self._may_have_new_files = False  # an earlier task may have created files on the controller
        self._may_have_new_variables = False  # an earlier task may have set any variable
        self._connection_may_change = False
        self._position = Position()  # of the task that is being checked
        self._registered: set[str] = set()
        self._inspected: set[int] = set()  # ids of the variable mappings checked so far; many tasks share them

    def check(self, plays: Iterable[Play]) -> list[Diagnostic]:
        """Return all errors and warnings in play order, without duplicates."""
        for play in plays:
            self._check_play(play)
        return list(self._diagnostics.values())

    def _check_play(self, play: Play) -> None:
        start = Position(certain=not (self._options.start_at_task or self._options.step))
        blocks, handlers = compile_play(play), compile_handlers(play)
        notify_check = NotifyCheck(blocks, handlers) if self._missing_handlers_fail else None
        handler_tasks = list(_PlayWalk().walk(handlers, _UNCERTAIN))
        self._may_have_new_files |= any(_may_make_files(task) for task, _ in handler_tasks)
        for task, position in (*_PlayWalk().walk(blocks, start), *handler_tasks):
            self._position = position
            if self._inspector is not None and not task.implicit:
                self._check_templates(task, play, self._inspector)
            if task.kind is not TaskKind.META and not is_unknown(task.action):
                self._check_task(task, play)
                if task.role is not None and _is_role_validation(task):
                    self._check_role(task, play, task.role)
                if reads_file(task):
                    self._check_file(task, play)
            if notify_check is not None:
                for warning in notify_check.warnings_for(task):
                    self._record(warning, task, uncertain=True)
            self._may_have_new_files |= _may_make_files(task)
            self._may_have_new_variables |= traits_of(task.resolved_action).sets_variables
            self._connection_may_change |= bool(self._unreachable) and _may_set_connection(task)
            self._registered.update(registered_names(task))
        self._earlier_plays.append(play)

    def _check_templates(self, task: Task, play: Play, inspector: Inspector) -> None:
        """Check a task's templates without rendering them.

        An error in a variable's definition is only a warning, because the variable may never be read.
        """
        variables = (task.vars, *task.block_vars, play.vars)
        if task.role is not None:
            variables += (task.role.vars, task.role.defaults)
        for value in variables:
            if not value or id(value) in self._inspected:
                continue
            self._inspected.add(id(value))
            for diagnostic in _template_errors(inspector, value):
                self._record(diagnostic, task, uncertain=True)
        rules = task.lifecycle
        may_have_no_items = isinstance(task.loop, str) or task.loop_with is not None
        for condition in task.when:  # evaluated in order until one is false
            for diagnostic in inspector.of_condition(condition) if isinstance(condition, str) else ():
                uncertain = may_have_no_items or condition is not task.when[0] or self._may_be_unreached(task, play)
                self._record(diagnostic, task, uncertain=uncertain)
        projections = task.register.values() if is_map(task.register) else ()
        for condition in (
            *task.changed_when,
            *task.failed_when,
            *task.until,
            *projections,
            *(rules.conditions if rules else ()),
        ):
            for diagnostic in inspector.of_condition(condition) if isinstance(condition, str) else ():
                self._record(diagnostic, task, uncertain=may_have_no_items or self._is_uncertain(task, play))
        values = task.args, task.loop, task.environment, task.delegate_to, task.become_user, rules and rules.values
        for value in filter(None, values):
            for diagnostic in _template_errors(inspector, value):
                self._record(diagnostic, task, uncertain=may_have_no_items or self._is_uncertain(task, play))

    def _check_task(self, task: Task, play: Play) -> None:
        table = self._tables.of(task)
        diagnostics = option_diagnostics(task, table, compat=self._compat) if table is not None else []
        for diagnostic in () if diagnostics and self._context.is_handed_over(play, task) else diagnostics:
            self._record(diagnostic, task, uncertain=self._is_uncertain(task, play))
        if self._unreachable and not self._is_uncertain(task, play) and (diagnostic := self._unreachable(play, task)):
            self._record(diagnostic, task, uncertain=self._connection_may_change)
        for diagnostic in decimal_mode_warnings(task):
            self._record(diagnostic, task, uncertain=True)

    def _check_role(self, task: Task, play: Play, role: Role) -> None:
        """Check the values passed to a role that has an argument specification."""
        prompted_names = {str(prompt.get("name")) for prompt in play.vars_prompt}

        def is_missing(name: str) -> bool:
            if self._may_have_new_variables or play.vars_files or name in prompted_names or name in self._registered:
                return False
            return not name.startswith("ansible_") and not self._context.has_variable(play, task, name)

        for diagnostic, may_change in role_diagnostics(task, role, self._options.extra_vars, is_missing):
            may_be_overridden = may_change and (self._may_have_new_variables or str(diagnostic.key) in self._registered)
            self._record(diagnostic, task, uncertain=may_be_overridden or self._is_uncertain(task, play))

    def _check_file(self, task: Task, play: Play) -> None:
        diagnostic = missing_source(task, search_path(play, task), play.basedir)
        if diagnostic is None:
            return
        may_be_created = self._may_have_new_files or any(map(self._context.runs_here, (*self._earlier_plays, play)))
        self._record(diagnostic, task, uncertain=may_be_created or self._is_uncertain(task, play))

    def _record(self, diagnostic: Diagnostic, task: Task, *, uncertain: bool) -> None:
        """Record a diagnostic for `task`. If `uncertain` is true, an error is recorded as a warning.

        The same diagnostic can occur twice, for example if a role is used twice. An error then replaces a warning. For
        a no_log task, the source line and file names are hidden.
        """
        if may_be_true(task.no_log):
            diagnostic = replace(diagnostic, source="", notes=())
            if diagnostic.code == "missing-file":
                diagnostic = replace(diagnostic, message=f"{task.action}: the local file was not found")
        if uncertain and diagnostic.severity is Severity.ERROR:
            diagnostic = replace(diagnostic, severity=Severity.WARNING)
        key = (diagnostic.code, diagnostic.message, diagnostic.origin)
        if key not in self._diagnostics or diagnostic.severity is Severity.ERROR:
            self._diagnostics[key] = diagnostic

    def _is_uncertain(self, task: Task, play: Play) -> bool:
        return may_skip_or_ignore_failure(task) or self._may_be_unreached(task, play)

    def _may_be_unreached(self, task: Task, play: Play) -> bool:
        """Whether the task is uncertain because of its position, its tags or the play's hosts."""
        return not self._position.certain or not self._is_selected(task) or not self._context.has_hosts(play)

    def _is_selected(self, task: Task) -> bool:
        if any(is_unknown(tag) or not isinstance(tag, str) for tag in task.tags):
            return False
        return matches(split_tags(task.tags), self._options.tags, self._options.skip_tags)


def _may_set_connection(task: Task) -> bool:
    """Whether `task` may change a host's connection or become method, or remove the host from the play."""
    traits = traits_of(task.resolved_action)
    if traits.name == "set_fact":
        names = map(str, task.args) if is_map(task.args) else [str(task.args)]
        return any(name.startswith(("ansible_connection", "ansible_become", "_")) or "{" in name for name in names)
    return not task.implicit and (traits.statement or traits.changes_inventory or traits.layer == "include_vars")


def may_skip_or_ignore_failure(task: Task) -> bool:
    """Whether the task's own or inherited keywords may skip it or ignore its failure."""
    if task.failed_when or may_be_true(task.ignore_errors):
        return True
    if any(condition is not True and str(condition).strip().lower() != "true" for condition in task.when):
        return True
    return task.loop is not None and not (is_list(task.loop) and task.loop and task.loop_with in (None, "items"))


def _is_role_validation(task: Task) -> bool:
    """Whether `task` is the validate_argument_spec task that the parser inserts at the start of a role."""
    if task.resolved_action != "ansible.builtin.validate_argument_spec":
        return False
    context = task.args.get("validate_args_context")
    return is_map(context) and context.get("type") == "role"


def _may_end_early(task: Task) -> bool:
    if task.kind is not TaskKind.META or task.implicit:
        return False
    action = task.args.get("_raw_params")
    return action in _ENDING_ACTIONS or is_unknown(action)


def _may_make_files(task: Task) -> bool:
    """Whether a task may create files on the controller, or includes tasks that may."""
    if task.delegate_to is not None:
        return True
    may_be_local = task.connection is not None and str(task.connection) not in LOGIN_KINDS
    return may_be_local or traits_of(task.resolved_action).writes_on_controller


def registered_names(task: Task) -> tuple[str, ...]:
    """Return the names of the variables that `task` registers."""
    register: Any = task.register
    return tuple(map(str, register)) if is_map(register) else (str(register),)


def _template_errors(inspector: Inspector, value: object) -> Iterable[Diagnostic]:
    """Return the errors in all templates within an unrendered `value`."""
    if isinstance(value, str):
        return inspector.of_template(value) if has_template(value) else ()
    if not isinstance(value, (dict, list, tuple)):
        return ()
    container = cast("Iterable[object]", value)
    members = container.values() if is_map(container) else container
    return [problem for member in members for problem in _template_errors(inspector, member)]


class NotifyCheck:
    """Checks the `notify` keywords of one play against the names and `listen` topics of its handlers.

    Nothing is reported if the play has a dynamic include or a templated handler name, because the names are then not
    all known yet.
    """

    def __init__(self, blocks: Sequence[Block], handlers: Sequence[Block]) -> None:
        self._names: set[str] = set()
        self._all_names_known = not any(task.kind in _DYNAMIC_INCLUDES for task in tasks_of((*blocks, *handlers)))
        for handler in tasks_of(handlers):
            for name in (handler.name, *flattened(handler.listen)):
                self._all_names_known = self._all_names_known and not is_unknown(name)
                self._names.update(qualified_names(str(name), handler) if name is not None else ())

    def warnings_for(self, task: Task) -> Iterator[Diagnostic]:
        """Warn about each literal notification of the task that matches no handler."""
        if not self._all_names_known or not task.notify:
            return
        for name in flattened(task.notify):
            if isinstance(name, str) and not is_unknown(name) and str(name) not in self._names:
                handler_names = sorted(self._names)
                yield Diagnostic(
                    "unknown-handler",
                    f"requested handler '{name}' was not found: no handler has that name or listens to it",
                    origin_of(name) or task.origin,
                    length=len(name) if origin_of(name) else 0,
                    help=did_you_mean(name, handler_names)
                    or (
                        f"handlers here: {', '.join(handler_names[:20])}"
                        if handler_names
                        else "the play has no handlers"
                    ),
                    severity=Severity.WARNING,
                    key="notify",
                )
