"""Look up installed modules, plugins and collections for the playbook loader.

The `playbook` package is in a lower layer than the code that finds them, and may not import it. The loader therefore
calls that code through the `LoaderServices` protocol.
"""

from collections.abc import Callable, Collection, Iterable, Sequence
from typing import Any

from pyplay.base.diagnostics.errors import AuthorError
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import LEGACY_PREFIX, short_name
from pyplay.language.playbook.action_table import SHORT_NAMES, traits_of
from pyplay.language.playbook.builtin import is_builtin, resolve_action
lazy from pyplay.executor.plugin_services import PluginServices
lazy from pyplay.language.collections.finder import Collections
lazy from pyplay.language.playbook.model import Play, Task
lazy from pyplay.tasks.actions.tables import builtin_table


class InstalledServices:
    """The implementation of `LoaderServices`. Roles' own modules and plugins are searched only as a last resort."""

    def __init__(
        self,
        installed: PluginServices,
        warn: Callable[[Diagnostic], None],
        render: Callable[[Any, Play, Task | None], Any],
    ) -> None:
        self._installed, self._warn, self._render = installed, warn, render
        self._roles: dict[str, None] = {}
        self._overridden: set[str] = set()
        self._record_overrides(*installed.action_folders)

    @property
    def collections(self) -> Collections:
        """The collections of the run."""
        return self._installed.collections

    def warn(self, warning: Diagnostic) -> None:
        """Show a warning."""
        self._warn(warning)

    def render(self, value: Any, play: Play, task: Task | None) -> Any:
        """Return `value` rendered with the variables that `task` sees without a host."""
        return self._render(value, play, task)

    def add_playbook(self, directory: str) -> None:
        """Add the plugins and modules in the playbook directory `directory` to the search paths."""
        self._installed.add_playbook(directory)
        self._record_overrides(f"{directory}/action_plugins")

    def add_role(self, directory: str) -> None:
        """Add a role's modules to the search. Its lookups are added later, if one is not found elsewhere."""
        self._installed.search.add_role(directory)
        self._roles[directory] = None
        self._record_overrides(f"{directory}/action_plugins")

    def add_role_plugins(self) -> None:
        """Register the plugins of all roles that were read so far."""
        for directory in self._roles:
            self._installed.plugins.add_base_directory(directory)

    def find_module(self, name: str, task: Task) -> bool | str:
        """Return True if `task` can run the module `name`. Otherwise return a hint on how to get the module."""
        if is_builtin(name):
            return True
        roles = task.role_paths
        try:
            self._installed.search.find(name, roles=roles, collections=task.collections)
        except AuthorError as error:
            return bool(traits_of(name).file) or error.diagnostics[0].help
        return True

    def route_module(
        self, name: str, collections: Sequence[str], roles: Sequence[str]
    ) -> tuple[str, Sequence[Diagnostic]]:
        """Return the full name of a module, and the deprecations found while resolving it. Raises PlaybookError."""
        module = self._installed.search.canonical(name, collections=collections, roles=roles)
        return module.name, module.notices

    def is_overridden(self, name: str) -> bool:
        """Whether a user's action plugin overrides the built-in `name`."""
        return name.removeprefix(LEGACY_PREFIX) in self._overridden

    def runs_once(self, task: Task) -> bool:
        """Whether the action plugin of `task` sets `BYPASS_HOST_LOOP`.

        This searches the plugin's source text, and does not execute it.
        """
        plugin = None if traits_of(task.resolved_action).name else self._installed.search.action_plugin(task)
        return bool(plugin and plugin.path and b"\n    BYPASS_HOST_LOOP = True" in inputs.read_bytes(plugin.path))

    def _record_overrides(self, *folders: str) -> None:
        for folder in filter(inputs.is_dir, folders):
            names = (name for name, traits in SHORT_NAMES.items() if not traits.statement)
            self._overridden.update(name for name in names if inputs.is_file(f"{folder}/{name}.py"))

    def check_group(self, name: str) -> None:
        """Raise PlaybookError if `name` is not an action group that `module_defaults` can use."""
        self._installed.search.in_group("", name)

    def find_lookup(self, name: str) -> bool:
        """Whether there is a lookup of this name."""
        if name not in self._installed.lookups:
            self.add_role_plugins()
        return name in self._installed.lookups

    def module_options(self, name: str) -> Collection[str]:
        """Return the options of the built-in module `name`, with their aliases."""
        return builtin_table(short_name(resolve_action(name))).names

    def known_modules(self) -> Iterable[str]:
        """Return the names of all modules."""
        return self._installed.search.names()

    def known_lookups(self) -> Iterable[str]:
        """Return the names of all lookups."""
        return list(self._installed.lookups)
