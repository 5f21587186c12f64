"""Run the static checks on a project's plays, before any host is contacted."""

import os
from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError, PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.language.playbook.model import Play, Task
from pyplay.language.playbook.unused_plugins import unused_plugins
from pyplay.language.templating.scope import MISSING
from pyplay.run.checks.plays import EarlyCheck
from pyplay.run.checks.route_hints import suspected_hosts
from pyplay.run.variables import LazyVariables
from pyplay.scheduler.render import Renderer
from pyplay.tasks.actions.tables import OptionTables
from pyplay.tasks.contract.values import variable
from pyplay.tasks.hosts.option_sources import PROGRAM
from pyplay.transport.connection.kinds import LOGIN_KINDS
lazy from pyplay.executor.cluster.zones import DEFAULT_ZONE, zone_of
lazy from pyplay.language.templating.inspection import Inspector
lazy from pyplay.run.checks.cluster import ClusterCheck
lazy from pyplay.run.checks.connections import RouteCheck
lazy from pyplay.run.dependencies import dependency_problems
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler import listing
lazy from pyplay.scheduler.context import TemplarSource

_MAX_CHECKED_HOSTS = 200  # the maximum number of hosts whose variables are checked
_LOCAL_ADDRESS_PREFIXES = ("localhost", "127.", "::1")


def check_plays(project: Project, plays: Sequence[Play], variables: TemplarSource, *, run: bool) -> None:
    """Check `plays`: show warnings for possible problems, and raise PlaybookError for definite ones.

    `run` is true if the plays are about to run, and false for `--syntax-check`. Before a run, a play without hosts is
    checked less strictly. Templates are then not checked at all, because rendering them will reveal their errors.
    """
    if run:
        directories = [*project.directories, *(role.path for role in project.loader.roles.values())]
        for warning in unused_plugins(dict.fromkeys(directories)):
            project.warn(warning)
    problems = _find_problems(project, plays, variables, run=run, routes=run)
    if _may_have_dependencies(project, plays):
        # imports the whole `graph` package
        problems += dependency_problems(project, plays, variables)
    errors = [problem for problem in problems if problem.severity is Severity.ERROR]
    for problem in problems:
        if problem.severity is not Severity.ERROR:
            project.warn(problem)
    if errors:
        raise PlaybookError(errors)


def check_syntax(project: Project, plays: Sequence[Play], variables: TemplarSource) -> None:
    """Check `plays` as `--syntax-check` does. Raises AuthorError."""
    listing.check_plays(plays, variables)
    check_plays(project, plays, variables, run=False)


def _may_have_dependencies(project: Project, plays: Sequence[Play]) -> bool:
    strategies = [str(play.strategy or project.settings.strategy) for play in plays]
    if project.options.parallelism or any("graph" in name for name in strategies):
        return True
    tasks = project.loader.tasks.values()
    return any(task.depends_on or (task.lifecycle and task.lifecycle.replace_triggered_by) for task in tasks)


def with_check_errors(project: Project, error: PlaybookError, *, run: bool) -> PlaybookError:
    """Return the parse error `error`, extended with the errors in the tasks that did parse.

    The user then sees all errors at once. Errors that could be a mere consequence of the parse error are left out.
    """
    plays = [play for play in project.loader.plays.values() if play.flush_points]  # only fully parsed plays
    project.services.add_role_plugins()
    try:
        problems = _find_problems(project, plays, LazyVariables(project, plays), run=run)
    except AuthorError:
        return error  # the inventory is invalid too; that is reported once the playbooks parse
    extra_errors = [
        problem for problem in problems if problem.severity is Severity.ERROR and problem.code in _SELF_CONTAINED_CODES
    ]
    return PlaybookError(dict.fromkeys([*error.diagnostics, *extra_errors]))


_SELF_CONTAINED_CODES = frozenset({
    "unknown-option", "bad-choice", "wrong-type", "missing-option", "unknown-filter", "unknown-test", "template-syntax",
})  # fmt: skip
"""The codes of errors that do not depend on other tasks or on variables."""


def _find_problems(
    project: Project,
    plays: Sequence[Play],
    variables: TemplarSource,
    *,
    run: bool,
    routes: bool = False,
) -> list[Diagnostic]:
    """Return the warnings and errors in `plays`.

    If `routes` is true, also check that each task can reach its hosts. That requires reading the inventory.
    """
    inspector = None
    if not run:
        inspector = Inspector(project.environment)
    play_info = _PlayInfo(project, variables, run=run)
    checker = EarlyCheck(
        OptionTables(project.search),
        project.options,
        play_info,
        missing_handlers_fail=project.settings.error_on_missing_handler,
        compat=project.settings.accepts_legacy_syntax,
        inspector=inspector,
        unreachable=play_info.route_check(plays) if routes else None,
    )
    return [*_rejected_modules(project), *checker.check(plays)]


def _rejected_modules(project: Project) -> Iterator[Diagnostic]:
    """Yield an error for each task whose module is blocked, whether or not the task would run."""
    rejected = project.search.rejected
    if project.settings.plugin_filters_cfg and not os.path.exists(rejected.path):  # noqa: PTH110  # str, not Path
        message = f"the plugin filter file {rejected.path} does not exist, so no module is blocked"
        yield Diagnostic("plugin-filters", message, severity=Severity.WARNING, help="correct `plugin_filters_cfg`")
    for task in project.loader.tasks.values() if rejected.entries else ():
        try:
            rejected.check(*(() if task.implicit else (task.action, task.resolved_action)), origin=task.origin)
        except PlaybookError as error:
            yield from error.diagnostics


class _PlayInfo:
    """Answers the checker's questions about plays, for which it needs the inventory or the variables."""

    def __init__(self, project: Project, variables: TemplarSource, *, run: bool) -> None:
        self._project, self._variables, self._run = project, variables, run
        self._hosts: dict[int, Sequence[str]] = {}

    def has_hosts(self, play: Play) -> bool:
        """Whether the play has hosts; always true for --syntax-check."""
        return not self._run or bool(self._hosts_of(play))

    def runs_here(self, play: Play) -> bool:
        """Whether any host of the play is, or may be, the controller itself."""
        hosts = self._hosts_of(play)
        return not hosts or any(self._is_controller(host, play) for host in hosts)

    def has_variable(self, play: Play, task: Task, name: str) -> bool:
        """Whether the variable `name` may be defined for `task` on any host of the play, before the play starts."""
        hosts = self._hosts_of(play)
        if not hosts or len(hosts) > _MAX_CHECKED_HOSTS:
            return True  # Assume that it is defined. If it is not, the run reports that when it reaches the role.
        return any(self._variables.templar(host, play, task).scope.get(name) is not MISSING for host in hosts)

    def is_handed_over(self, play: Play, task: Task) -> bool:
        """Whether `pyplay_ansible` is set for `task`, on any of the play's first hosts."""
        layers = (task.vars, *task.block_vars, play.vars, self._project.extra_vars)
        scopes = (self._variables.templar(host, play, task).scope for host in self._hosts_of(play)[:_MAX_CHECKED_HOSTS])
        with suppress(AuthorError):
            return any(PROGRAM in layer for layer in layers) or any(s.get(PROGRAM) is not MISSING for s in scopes)
        return False

    def route_check(self, plays: Sequence[Play]) -> Callable[[Play, Task], Diagnostic | None] | None:
        """Return a function that checks a task for a route that needs a missing ansible-core.

        Return None if a quick scan shows that no host of `plays` needs this check.
        """
        check = None
        if suspects := suspected_hosts(self._project, plays):

            def hosts_of(play: Play) -> list[str]:
                return [host for host in self._hosts_of(play) if host in suspects]

            check = RouteCheck(self._project, self._variables, hosts_of).check
        if self._project.settings.executor == "local":
            if suspects and not self._project.request.executor:
                self._warn_of_zones(plays, suspects)
            return check
        on_cluster = ClusterCheck(self._project, plays, self._hosts_of).check
        return lambda play, task: (check and check(play, task)) or on_cluster(play, task)

    def _warn_of_zones(self, plays: Sequence[Play], suspects: set[str]) -> None:
        """Warn once if a run without a cluster has hosts in a zone."""
        for play, host in ((each, name) for each in plays for name in self._hosts_of(each) if name in suspects):
            with suppress(AuthorError):
                if (zone := zone_of(self._variables.templar(host, play, None))) != DEFAULT_ZONE:
                    message = f"{host} is in the zone '{zone}', but no cluster is set, so zones are reached directly"
                    hint = "here, that address may be another machine's; use --executor URL, or else --executor local"
                    self._project.warn(Diagnostic("zone", message, severity=Severity.WARNING, help=hint))
                    return

    def _hosts_of(self, play: Play) -> Sequence[str]:
        if play.id not in self._hosts:
            renderer = Renderer(self._variables, play)
            self._hosts[play.id] = renderer.known_hosts(self._project.inventory, self._project.options.limit)
        return self._hosts[play.id]

    def _is_controller(self, host: str, play: Play) -> bool:
        try:
            templar = self._variables.templar(host, play)
            connection: Any = variable(templar, "ansible_connection") or play.keywords.get("connection")
            address = str(variable(templar, "ansible_host") or host)
        except AuthorError:
            return True
        connection = connection or self._project.options.connection or "ssh"
        return str(connection) not in LOGIN_KINDS or address.startswith(_LOCAL_ADDRESS_PREFIXES)
