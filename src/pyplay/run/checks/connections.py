"""Find the tasks that need a missing ansible-core, before any host is contacted.

A task's *route* is the connection and become method with which it reaches its host. `route_hints` first narrows down
the hosts to check, because evaluating the variables of every host would be slow.
"""

from collections.abc import Callable, Iterable
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError, OptionsError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.language.collections.ansible_package import programs_on_path
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.playbook.model import Play, Task
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.syntax import has_template, is_template
from pyplay.tasks.hand_over import HandOver
from pyplay.tasks.hosts.option_sources import PROGRAM, OptionSources, defined_names
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.context import TemplarSource

_VARIABLES = ("ansible_connection", "ansible_become", "ansible_become_method", PROGRAM)


class RouteCheck:
    """Checks that something can execute the tasks. `hosts_of(play)` returns the hosts to check.

    A value that contains a template is not checked until the task runs.
    """

    def __init__(self, project: Project, variables: TemplarSource, hosts_of: Callable[[Play], Iterable[str]]) -> None:
        self._project, self._variables, self._hosts_of = project, variables, hosts_of
        self._checked: set[tuple[str, bool]] = set()
        self._hand_over = HandOver(project.search, project.plugins.classes.find)

    def check(self, play: Play, task: Task) -> Diagnostic | None:
        """Return an error if `task` is certain to need a missing ansible-core on some host. Otherwise return None."""
        traits, search = traits_of(task.resolved_action), self._project.search
        is_for_windows = traits.is_third_party and search.is_for_windows(task)
        route = route_key(play, task), is_for_windows
        if route in self._checked or not traits.contacts_host or traits.statement or task.delegate_to or task.run_once:
            return None
        if (search.action_plugin(task) and not is_for_windows) or _is_decided_later(play):
            return None
        self._checked.add(route)
        return next(filter(None, (self._check_host(host, play, task) for host in self._hosts_of(play))), None)

    def _check_host(self, host: str, play: Play, task: Task) -> Diagnostic | None:
        sources = plain_sources(self._project, self._variables, host, play, task)
        if sources is None or (PROGRAM not in sources.defined and programs_on_path()):  # its version takes a second
            return None
        try:
            self._hand_over.choose(sources)
        except OptionsError as error:
            return error.with_origin(play.origin).diagnostics[0]
        return None


def plain_sources(
    project: Project, variables: TemplarSource, host: str, play: Play, task: Task
) -> OptionSources | None:
    """Return what decides who executes `task` on `host`, or None if a template does, which may call a lookup."""
    try:
        templar = variables.templar(host, play, task)
        defined = defined_names(templar.scope, {})
    except AuthorError:
        return None
    raws = (*map(templar.scope.get, defined.intersection(_VARIABLES)), task.connection, task.become, task.become_method)
    if any(map(is_template, raws)):
        return None
    plain = {name for name in defined if not is_template(templar.scope.get(name))}
    return OptionSources(host, templar, task, project.options, project.settings, plain)


def route_key(play: Play, task: Task) -> str:
    """Return a key that is equal for tasks that reach their hosts in the same way."""
    layers = (task.vars, *task.block_vars, *((task.role.vars, task.role.defaults) if task.role else ()))
    assignments = [(name, layer[name]) for layer in layers for name in _VARIABLES if name in layer]
    return str((play.id, task.connection, task.become, task.become_method, assignments))


def _is_decided_later(play: Play) -> bool:
    """Whether the play's hosts or connection variables may depend on a prompt or on the results of earlier plays."""
    hosts, prompted_names = str(play.hosts), {str(prompt.get("name")) for prompt in play.vars_prompt}
    if has_template(hosts) and (prompted_names or "hostvars" in f"{hosts}{play.vars}"):
        return True
    return has_template(str(play.vars_files)) or not prompted_names.isdisjoint(_VARIABLES)


def first_defined(*values: Any) -> Any:
    """Return the first of `values` that is set, or None."""
    return next((value for value in values if value is not MISSING and value is not None), None)
