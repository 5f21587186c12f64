"""Run the static checks on a session's plays, before any host is contacted."""

from __future__ import annotations

from functools import cache, cached_property
from typing import TYPE_CHECKING, Any, cast

from pyplay.actions.checks.plays import EarlyCheck
from pyplay.actions.tables import OptionTables
from pyplay.cli.running.route_hints import suspected_hosts
from pyplay.cli.running.variables import LateVariables
from pyplay.connection.kinds import LOGIN_KINDS
from pyplay.diagnostics.errors import AuthorError, PlaybookError
from pyplay.diagnostics.model import Severity
from pyplay.engine.render import Renderer, flattened
from pyplay.inventory.patterns import select
from pyplay.playbook.places import search_path
from pyplay.playbook.unused_plugins import unused_plugins
from pyplay.source.shapes import is_map
from pyplay.startup.worker_libraries import load_quickly
from pyplay.templating.scope import MISSING
from pyplay.templating.syntax import has_template
from pyplay.workers.contract.values import variable

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence

    from pyplay.cli.running.session import Session
    from pyplay.diagnostics.model import Diagnostic
    from pyplay.engine.context import Variables
    from pyplay.inventory.members import Host
    from pyplay.playbook.model import Play, Task
    from pyplay.templating.inspection import Inspector

_ASKED = 200  # the maximum number of hosts whose variables are checked
_HERE = ("localhost", "127.", "::1")


def check_plays(session: Session, plays: Sequence[Play], variables: Variables, *, run: bool) -> None:
    """Warn about possible problems in `plays`, and raise PlaybookError for the certain ones.

    `run` means that they are about to run. A play without hosts is then checked less strictly, and templates are
    checked when they are rendered.
    """
    if run:
        places = [*session.directories, *(role.path for role in session.loader.roles.values())]
        for warning in unused_plugins(dict.fromkeys(places)):
            session.warn(warning)
    faults = _faults(session, plays, variables, run=run, routes=run)
    if _may_have_dependencies(session, plays):
        from pyplay.cli.running.dependencies import dependency_faults  # noqa: PLC0415  # the package `graph`

        faults += dependency_faults(session, plays, variables)
    errors = [fault for fault in faults if fault.severity is Severity.ERROR]
    for fault in faults:
        if fault.severity is not Severity.ERROR:
            session.warn(fault)
    if errors:
        raise PlaybookError(errors)


def _may_have_dependencies(session: Session, plays: Sequence[Play]) -> bool:
    strategies = [str(play.strategy or session.settings.strategy) for play in plays]
    if session.options.parallelism or any("graph" in name for name in strategies):
        return True
    tasks = session.loader.tasks.values()
    return any(task.depends_on or (task.lifecycle and task.lifecycle.replace_triggered_by) for task in tasks)


def with_later_faults(session: Session, error: PlaybookError, *, run: bool) -> PlaybookError:
    """Return the parse `error`, extended with the errors in the tasks that could be parsed.

    This reports everything at once. Errors that may only follow from the first ones are omitted.
    """
    _refuse_plan_files(session.words.playbooks or ())
    plays = [play for play in session.loader.plays.values() if play.flush_points]  # only fully parsed plays
    session.services.add_role_plugins()
    try:
        faults = _faults(session, plays, LateVariables(session, plays), run=run)
    except AuthorError:
        return error  # the inventory is invalid too; that is reported once the playbooks parse
    more = [fault for fault in faults if fault.severity is Severity.ERROR and fault.code in _OF_ONE_TASK]
    return PlaybookError(dict.fromkeys([*error.diagnostics, *more]))


_OF_ONE_TASK = frozenset({
    "unknown-option", "bad-choice", "wrong-type", "missing-option", "unknown-filter", "unknown-test", "template-syntax",
})  # fmt: skip
"""Faults that do not depend on other tasks, or on variables."""


def _faults(
    session: Session, plays: Sequence[Play], variables: Variables, *, run: bool, routes: bool = False
) -> list[Diagnostic]:
    """Return the faults of `plays`; with `routes` also refused connections, for which the inventory is read."""
    templates = None
    if not run:
        templates = _Templates(session)
    around = _Plays(session, variables, run=run)
    checker = EarlyCheck(
        OptionTables(session.search),
        session.options,
        around,
        missing_handlers_fail=session.settings.error_on_missing_handler,
        templates=templates,
        refusal=lambda task: _refusal(session, task) if run else None,
        unreachable=around.route_check(plays) if routes else None,
    )
    return checker.check(plays)


def _refusal(session: Session, task: Task) -> Diagnostic | None:
    plugin = session.search.action_plugin(task)
    if plugin is None:
        return None
    from pyplay.source.plugin_refusals import diagnose_unsupported  # noqa: PLC0415  # few tasks have a plugin

    return diagnose_unsupported("action", plugin.name, task.origin)


class _Templates:
    """Checks templates and conditions. The template engine is loaded for the first one that has no common form."""

    def __init__(self, session: Session) -> None:
        from pyplay.templating import common_forms  # noqa: PLC0415  # runs check templates when they render them

        self._session = session
        self._is_common_template = cache(common_forms.is_common_template)
        self._is_common_expression = cache(common_forms.is_common_expression)

    @cached_property
    def _inspector(self) -> Inspector:
        load_quickly("jinja2")
        from pyplay.templating.inspection import Inspector  # noqa: PLC0415  # the template engine

        return Inspector(self._session.environment)

    def of_value(self, value: Any) -> Iterable[Diagnostic]:
        """Return the faults of all templates in a raw value."""
        if isinstance(value, str):
            is_valid = not has_template(value) or self._is_common_template(value)
            return () if is_valid else self._inspector.of_template(value)
        if not isinstance(value, (dict, list, tuple)):
            return ()
        container = cast("Iterable[Any]", value)
        members = container.values() if is_map(container) else container
        return [fault for member in members for fault in self.of_value(member)]

    def of_condition(self, condition: Any) -> Iterable[Diagnostic]:
        """Return the faults of one condition."""
        if not isinstance(condition, str) or (not has_template(condition) and self._is_common_expression(condition)):
            return ()
        return self._inspector.of_condition(condition)


class _Plays:
    """Answers the checker's questions about plays from the inventory and the variables."""

    def __init__(self, session: Session, variables: Variables, *, run: bool) -> None:
        self._session, self._variables, self._run = session, variables, run
        self._hosts: dict[int, list[Host]] = {}

    def has_hosts(self, play: Play) -> bool:
        """Whether the play has hosts; always true for --syntax-check."""
        return not self._run or bool(self._hosts_of(play))

    def runs_here(self, play: Play) -> bool:
        """Whether a host of the play is, or may be, this machine."""
        hosts = self._hosts_of(play)
        return not hosts or any(self._is_here(host, play) for host in hosts)

    def search_path(self, play: Play, task: Task) -> Sequence[str]:
        """Return where files that the task names are searched."""
        return search_path(play, task)

    def has_variable(self, play: Play, task: Task, name: str) -> bool:
        """Whether variable `name` is, or may be, defined for `task` on a host of the play before it begins."""
        hosts = self._hosts_of(play)
        if not hosts or len(hosts) > _ASKED:
            return True  # unknown or unchecked: any error is reported when the role is reached
        return any(self._variables.templar(host.name, play, task).scope.get(name) is not MISSING for host in hosts)

    def route_check(self, plays: Sequence[Play]) -> Callable[[Play, Task], Diagnostic | None] | None:
        """Return the check for refused connections and become methods; None if no host of `plays` can have one."""
        suspects = suspected_hosts(self._session, plays)
        if not suspects:
            return None
        from pyplay.cli.running.connections import RouteCheck  # noqa: PLC0415  # few runs name one

        def hosts_of(play: Play) -> list[str]:
            return [host.name for host in self._hosts_of(play) if host.name in suspects]

        return RouteCheck(self._session, self._variables, hosts_of).fault

    def _hosts_of(self, play: Play) -> list[Host]:
        if play.id not in self._hosts:
            session = self._session
            try:
                pattern = flattened(Renderer(self._variables, play).value(play.hosts))
                chosen = select(session.inventory, ",".join(map(str, pattern)), limit=session.options.limit)
            except AuthorError:
                chosen = []  # reported or resolved when the play starts
            self._hosts[play.id] = chosen
        return self._hosts[play.id]

    def _is_here(self, host: Host, play: Play) -> bool:
        try:
            templar = self._variables.templar(host.name, play)
            connection: Any = variable(templar, "ansible_connection") or play.keywords.get("connection")
            address = str(variable(templar, "ansible_host") or host.name)
        except AuthorError:
            return True
        connection = connection or self._session.options.connection or "ssh"
        return str(connection) not in LOGIN_KINDS or address.startswith(_HERE)


def _refuse_plan_files(paths: Sequence[str]) -> None:
    """Raise AuthorError if one of the playbooks, which could not be read, is a saved plan."""
    from pyplay.plan.archive import is_plan_file, plan_file_error  # noqa: PLC0415  # only needed for errors

    for path in filter(is_plan_file, paths):
        raise plan_file_error(path, "is a saved plan, not a playbook", "use `pyplay show` or `pyplay apply`")
