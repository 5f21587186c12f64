"""Run vars plugins, which supply variables for hosts and groups, as `group_vars/` and `host_vars/` do.

Each plugin has a *stage*. At stage `inventory` it runs once, after the inventory is read, and its variables become part
of the inventory. At stage `task` it runs when a host's variables are needed. Stage `all` does both.
Source: the Ansible documentation, "Vars plugins"; the order was observed with ansible-core 2.21.
"""

from collections.abc import Callable, Iterator, Sequence
from functools import cached_property
from pathlib import Path
from typing import Any

from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.base.source.combining import add_vars
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_list, is_map
from pyplay.base.source.text import SourceMap
from pyplay.base.source.vault import Secret, VaultSecrets
from pyplay.language.collections.homes import home_hint
from pyplay.language.inventory.varfiles import VarsFiles
from pyplay.plugins.api.ansible.plugins.vars import VarsLoader
from pyplay.plugins.api.ansible.utils.display import redirect
from pyplay.plugins.api.members import Group, Host
from pyplay.plugins.isolation.containment import contain_errors
from pyplay.plugins.isolation.process import EXIT_SECONDS, PluginProcess
from pyplay.plugins.loading.class_plugins import ClassPlugins, PluginFile
from pyplay.remote.module_utils.core_version import COMPAT_NOTE
lazy from pyplay.base.config.settings import Settings
lazy from pyplay.language.inventory.layers import VarsSource
lazy from pyplay.language.inventory.model import Inventory
lazy from pyplay.plugins.adapters.user_plugins import UserPlugins

_DECRYPTING = frozenset({"community.sops.sops"})
"""Plugins whose strings are secrets, like those of a vaulted file."""


class _Plugin:
    """One vars plugin, which runs in a process of its own. The process is restarted if it has ended.

    The methods raise AuthorError.
    """

    def __init__(self, classes: ClassPlugins, file: PluginFile, settings: Settings, vault: VaultSecrets | None) -> None:
        self.file, self._seconds = file, settings.plugin_timeout
        self._server, self._plugin_env = _VarsServer(classes, file, settings, vault), classes.plugin_env()
        self._process: PluginProcess | None = None
        self._version: tuple[int, int, int] | None = None
        self.must_be_enabled: bool = self._call("its setup", "must_be_enabled")
        self.stage = ""

    def create(self) -> _Plugin:
        """Instantiate the plugin in its process and read its `stage`. Return `self`."""
        self.stage = self._call("its setup", "stage")
        return self

    def ask(self, directory: str, entity: Host | Group, inventory: Inventory) -> Any:
        """Return the plugin's variables for a host or group.

        If `inventory` has changed since the last call, a copy is first sent to the plugin's process.
        """
        version, step = (id(inventory), id(inventory.sources), inventory.version), f"get_vars for '{entity}'"
        self._server.inventory = inventory
        if version != self._version and self._process is not None and self._process.alive:
            try:
                self._call(step, "set_inventory", inventory)
            # the inventory may not be picklable; a newly forked process inherits it instead
            except Exception:  # noqa: BLE001
                self.close()
        self._version = version
        return self._call(step, "get_vars", directory, type(entity), entity.name)

    def close(self) -> None:
        if self._process is not None:
            self._process.close(EXIT_SECONDS)

    def _call(self, step: str, method: str, *args: Any) -> Any:
        if self._process is None or not self._process.alive:
            self._process = PluginProcess(self.file, self._plugin_env, lambda _: self._server)
            self._process.close_at_exit()
        return self._process.call(step, method, *args, seconds=self._seconds)


class _VarsServer:
    """Runs in the plugin's process, where it creates the plugin object and calls its methods."""

    def __init__(self, classes: ClassPlugins, file: PluginFile, settings: Settings, vault: VaultSecrets | None) -> None:
        self._classes, self._file, self._settings, self._loader = classes, file, settings, VarsLoader(vault)
        self.inventory: Inventory | None = None

    @cached_property
    def _instance(self) -> Any:
        return self._classes.load(self._file).create()

    def set_inventory(self, inventory: Inventory) -> None:
        self.inventory = inventory

    def must_be_enabled(self) -> bool:
        with contain_errors(self._file, "its setup", self._settings.plugin_timeout):
            return bool(getattr(self._classes.load(self._file).cls, "REQUIRES_ENABLED", False))

    def stage(self) -> str:
        with contain_errors(self._file, "its setup", self._settings.plugin_timeout):
            instance = self._instance
            stage = instance.get_option("stage") if "stage" in self._classes.load(self._file).definitions else None
        return stage or ("task" if self._settings.run_vars_plugins == "demand" else "inventory")

    def get_vars(self, directory: str, kind: type[Host | Group], name: str) -> Any:
        self._loader.set_basedir(directory)
        with contain_errors(self._file, f"get_vars for '{name}'", self._settings.plugin_timeout):
            plugin, old_name = self._instance, "get_host_vars" if kind is Host else "get_group_vars"
            if hasattr(plugin, "get_vars") or not hasattr(plugin, old_name):
                values = plugin.get_vars(self._loader, directory, [kind(name, inventory=self.inventory)])
            elif self._settings.accepts_legacy_syntax:
                values = getattr(plugin, old_name)(name)
            else:
                raise TypeError(f"it has no get_vars, and ansible-core 2.20 stopped calling {old_name}; {COMPAT_NOTE}")
            if values and not hasattr(values, "keys"):
                raise TypeError("it must return a mapping")
            return values if is_map(values) else dict(values or {})


class _PluginVars:
    """The variables that one plugin returns for one directory, cached per group and host."""

    def __init__(self, ask: Callable[[Host | Group], SourceMap], inventory: Inventory, lock: ForkSafeLock) -> None:
        self._ask, self._inventory, self._lock = ask, inventory, lock
        self._values: dict[Host | Group, SourceMap] = {}

    def group(self, name: str) -> SourceMap:
        return self._get(Group(name, inventory=self._inventory))

    def host(self, name: str) -> SourceMap:
        return self._get(Host(name, inventory=self._inventory))

    def _get(self, entity: Host | Group) -> SourceMap:
        if entity not in self._values:
            with self._lock:
                if entity not in self._values:
                    self._values[entity] = self._ask(entity)
        return self._values[entity]


class VarsPlugins:
    """The vars plugins of a run: those in the directories `folders`, and those that `vars_plugins_enabled` names.

    With `reveals`, the values that they decrypt are no secrets. Raises AuthorError if a plugin cannot be loaded.
    """

    def __init__(
        self, plugins: UserPlugins, folders: Sequence[str], settings: Settings, *,
        vault: VaultSecrets | None, on_warning: Callable[[Diagnostic], None], reveals: bool = False,
    ) -> None:  # fmt: skip
        self._reveals = reveals
        self._classes, self._display, self._settings = plugins.classes, plugins.plugin_env().display, settings
        self._vault, self._lock = vault, ForkSafeLock()
        # lowest precedence first; None stands for the built-in host_group_vars
        self._order = list(self._select_plugins(folders, on_warning))
        self._vars_cache: dict[tuple[str, str], _PluginVars] = {}
        self._sources: list[str] | None = None
        self._directories: list[str] = []

    def add_folder(self, folder: str) -> None:
        """Add the plugins of a role that is included during the run, with the lowest precedence. Raises AuthorError."""
        loaded_names = {plugin.file.name for plugin in self._order if plugin is not None}
        enabled = set(map(short_name, self._settings.vars_plugins_enabled))
        files = [file for file in self._classes.local("vars", [folder]) if file.name not in loaded_names]
        self._order[:0] = [plugin for file in files if (plugin := self._start(file, enabled=file.name in enabled))]

    def send_warnings_to(self, on_warning: Callable[[Diagnostic], None]) -> None:
        """Send the plugins' warnings to `on_warning` from now on. A worker calls this after it is forked."""
        redirect(self._display, on_warning)

    def add_to(self, inventory: Inventory) -> None:
        """Run the plugins of stage `inventory`, and add their variables to all groups and hosts. Raises AuthorError."""
        self._sync_inventory(inventory)
        inventory_plugins = [plugin for plugin in self._order if plugin is not None and plugin.stage != "task"]
        for plugin_vars in (
            self._vars_of(plugin, path, inventory) for path in self._directories for plugin in inventory_plugins
        ):
            for group in inventory.groups.values():
                add_vars(group.vars, plugin_vars.group(group.name), merging=inventory.merging)
            for host in inventory.hosts.values():
                if values := plugin_vars.host(host.name):
                    add_vars(host.own_vars(), values, merging=inventory.merging)

    def sources_for_inventory(
        self, inventory: Inventory, files: Sequence[VarsFiles], *, all_stages: bool = False
    ) -> list[VarsSource]:
        """Return the sources of variables for the inventory's own directories, lowest precedence first."""
        self._sync_inventory(inventory)
        return self.sources_for(inventory, self._directories, files, all_stages=all_stages)

    def sources_for(
        self, inventory: Inventory, directories: Sequence[str], files: Sequence[VarsFiles], *, all_stages: bool = False
    ) -> list[VarsSource]:
        """Return the sources of variables for `directories`, lowest precedence first.

        The sources are the plugins of stage `task` or of `all_stages`, and the `group_vars` and `host_vars` in `files`.
        Those files have the precedence of the `host_group_vars` plugin.
        """
        self._sync_inventory(inventory)
        sources: list[VarsSource] = []
        for directory in directories:
            for plugin in self._order:
                if plugin is None:
                    sources += [vars_files for vars_files in files if vars_files.basedir == directory]
                elif all_stages or plugin.stage != "inventory":
                    sources.append(self._vars_of(plugin, directory, inventory))
        return sources

    def _sync_inventory(self, inventory: Inventory) -> None:
        """Clear the cached variables if the inventory was reloaded. A reload replaces the list `inventory.sources`."""
        if inventory.sources is not self._sources:
            paths = [Path(source) for source in inventory.sources if source.startswith("/")]
            self._directories = list(
                dict.fromkeys(str(path if inputs.is_dir(str(path)) else path.parent) for path in paths)
            )
            self._sources, self._vars_cache = inventory.sources, {}

    def _vars_of(self, plugin: _Plugin, directory: str, inventory: Inventory) -> _PluginVars:
        plugin_vars = _PluginVars(lambda entity: self._ask(plugin, directory, entity, inventory), inventory, self._lock)
        return self._vars_cache.setdefault((plugin.file.name, directory), plugin_vars)

    def _ask(self, plugin: _Plugin, directory: str, entity: Host | Group, inventory: Inventory) -> SourceMap:
        key = ("vars plugin", plugin.file.name, directory, type(entity).__name__, entity.name)
        values = inputs.constant(key, lambda: plugin.ask(directory, entity, inventory))
        is_secret = plugin.file.name in _DECRYPTING and not self._reveals
        return SourceMap(_mark_secret(values) if is_secret else values, Origin(plugin.file.path))

    def _select_plugins(
        self, folders: Sequence[str], on_warning: Callable[[Diagnostic], None]
    ) -> Iterator[_Plugin | None]:
        local = {file.name: file for file in self._classes.local("vars", folders)}
        enabled = dict.fromkeys(map(short_name, self._settings.vars_plugins_enabled))
        for name, file in local.items():
            if name not in enabled and (plugin := self._start(file, enabled=False)):
                yield plugin
        for name in enabled:
            if name == "host_group_vars" and name not in local:
                yield None
            elif file := local.get(name) or self._classes.find("vars", name):
                yield self._start(file, enabled=True)
            else:
                message = f"vars plugin '{name}' not found, so its variables are missing"
                hint = home_hint("vars", name) or "put it in vars_plugins/, or remove it from vars_plugins_enabled"
                on_warning(Diagnostic("vars-plugin", message, help=hint, severity=Severity.WARNING))

    def _start(self, file: PluginFile, *, enabled: bool) -> _Plugin | None:
        """Start the plugin and return it. Return None if it sets `REQUIRES_ENABLED` and `enabled` is false."""
        plugin = _Plugin(self._classes, file, self._settings, self._vault)
        if enabled or not plugin.must_be_enabled:
            return plugin.create()
        plugin.close()
        return None


def _mark_secret(value: Any) -> Any:
    if is_map(value):
        return {key: _mark_secret(item) for key, item in value.items()}
    if is_list(value):
        return [_mark_secret(item) for item in value]
    return Secret(value) if isinstance(value, str) else value
