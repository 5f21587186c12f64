"""Detect unsupported connections and become methods before any host is contacted.

A task's *route* is the connection and become method with which it reaches its host. `route_hints` first narrows down
the hosts to check, because evaluating the variables of every host would be slow.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.booleans import read_boolean
from pyplay.base.source.text import origin_of
from pyplay.language.collections.refusals import diagnose_unsupported, unsupported_reason
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.scope import MISSING
from pyplay.language.templating.syntax import has_template
from pyplay.transport.connection.containers.registry import unsupported_kind_hint

if TYPE_CHECKING:
    from collections.abc import Callable, Iterable

    from pyplay.language.playbook.model import Play, Task
    from pyplay.run.project import Project
    from pyplay.scheduler.context import TemplarSource

_VARIABLES = ("ansible_connection", "ansible_become", "ansible_become_method")


class RouteCheck:
    """Checks that tasks use supported routes. `hosts_of(play)` returns the hosts to check.

    A value that contains a template is not checked until the task runs.
    """

    def __init__(self, project: Project, variables: TemplarSource, hosts_of: Callable[[Play], Iterable[str]]) -> None:
        self._project, self._variables, self._hosts_of = project, variables, hosts_of
        self._checked: set[str] = set()

    def check(self, play: Play, task: Task) -> Diagnostic | None:
        """Return an error if `task` is certain to use an unsupported route on some host. Otherwise return None."""
        traits, route = traits_of(task.resolved_action), route_key(play, task)
        if route in self._checked or not traits.contacts_host or traits.statement or task.delegate_to or task.run_once:
            return None
        if self._project.search.action_plugin(task) or _is_decided_later(play):
            return None
        self._checked.add(route)
        return next(filter(None, (self._check_host(host, play, task) for host in self._hosts_of(play))), None)

    def _check_host(self, host: str, play: Play, task: Task) -> Diagnostic | None:
        options, settings = self._project.options, self._project.settings
        try:
            connection, become, method = map(self._variables.templar(host, play, task).scope.get, _VARIABLES)
        except AuthorError:
            return None
        connection = first_defined(connection, task.connection, options.connection, settings.transport)
        if self._is_refused("connection", connection, task) and (hint := unsupported_kind_hint(connection)):
            message = f"{host}: connection '{connection}' is not supported"
            return Diagnostic("connection-unknown", message, origin_of(connection) or play.origin, help=hint)
        become = first_defined(become, task.become, options.become or None, settings.become)
        method = first_defined(method, task.become_method, options.become_method, settings.become_method)
        if read_boolean(become) and self._is_refused("become", method, task):
            return diagnose_unsupported("become", method, origin_of(method) or task.origin, installed=False)
        return None

    def _is_refused(self, kind: str, name: object, task: Task) -> bool:
        """Whether `name` refers to an unsupported plugin. A user's own plugin of the same name is supported."""
        if not isinstance(name, str) or has_template(name) or not unsupported_reason(kind, name, installed=False):
            return False
        file = self._project.plugins.classes.find(kind, name, task.collections)
        return file is None or bool(unsupported_reason(kind, file.name))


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
