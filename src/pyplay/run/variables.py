"""The controller's variables, shared by listings and runs."""

from collections.abc import Sequence
from functools import cached_property

lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.language.templating.templar import Templar
lazy from pyplay.language.variables.manager import VariableManager
lazy from pyplay.run.project import Project
lazy from pyplay.scheduler.render import Renderer


class LazyVariables:
    """Provides the variables of `plays`, and loads the template engine only when a template must be rendered.

    The controller often needs no template engine, because the workers render the task arguments. The controller renders
    only values such as play names and host patterns, which rarely contain templates.
    """

    def __init__(self, project: Project, plays: Sequence[Play]) -> None:
        self._project, self._plays = project, plays

    def templar(self, host: str | None, play: Play, task: Task | None = None, *, connected: bool = True) -> Templar:
        """Return the templar for `host` in `play`, and optionally for `task`.

        If `host` is None, only extra variables and the play's variables are available.
        """
        return self._manager.templar(host, play, task, connected=connected)

    def host_templar(self, name: str, basedir: str) -> Templar:
        """Return the templar of `hostvars[name]`. Raises KeyError if there is no such host."""
        return self._manager.host_templar(name, basedir)

    def add_vars_plugins(self, folder: str) -> None:
        """Start using the vars plugins in `folder` too. Raises AuthorError."""
        self._manager.add_vars_plugins(folder, self._project.installed.vars_plugins)

    def load(self) -> None:
        """Load the template engine now."""
        _ = self._manager

    @cached_property
    def _manager(self) -> VariableManager:
        return self._project.new_variables(self._plays)


def preload_vars_plugins(project: Project, plays: Sequence[Play]) -> None:
    """Run the vars plugins for the hosts of `plays` now, so that all workers inherit the results.

    Raises AuthorError.
    """
    variables = project.new_variables(plays)
    for play in plays:  # for the other hosts, the plugins run once they are known
        for host in Renderer(variables, play).known_hosts(project.inventory, project.options.limit):
            variables.scope(host, play)
