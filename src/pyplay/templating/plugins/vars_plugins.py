"""Vars plugins: which of them run at which stage, and their variables as layers beside `group_vars` and `host_vars`.

Source: the Ansible documentation, "Vars plugins"; the order was observed with ansible-core 2.21.
"""

from __future__ import annotations

import threading
from functools import cached_property
from pathlib import Path
from typing import TYPE_CHECKING, Any

from pyplay.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.source import outside
from pyplay.source.collection_homes import home_hint
from pyplay.source.combining import add_vars
from pyplay.source.prefixes import short_name
from pyplay.source.shapes import is_list, is_map
from pyplay.source.text import SourceMap
from pyplay.source.vault import Secret
from pyplay.templating.bases.members import Group, Host
from pyplay.templating.bases.vars import VarsLoader
from pyplay.templating.plugins.containment import contain_errors
from pyplay.templating.plugins.process import EXIT_SECONDS, PluginProcess
from pyplay.templating.shims.display import redirect

if TYPE_CHECKING:
    from collections.abc import Callable, Iterator, Sequence

    from pyplay.inventory.layers import VarsSource
    from pyplay.inventory.model import Inventory
    from pyplay.inventory.varfiles import VarsFiles
    from pyplay.source.settings import Settings
    from pyplay.source.vault import VaultSecrets
    from pyplay.templating.plugins.class_plugins import ClassPlugins, PluginFile
    from pyplay.templating.plugins.user_plugins import UserPlugins

_DECRYPTING = frozenset({"community.sops.sops"})
"""Plugins whose strings are secrets, like those of a vaulted file."""


class _Plugin:
    """One plugin in its own process, which is started again if it has ended. Raises AuthorError."""

    def __init__(self, classes: ClassPlugins, file: PluginFile, settings: Settings, vault: VaultSecrets | None) -> None:
        self.file, self._seconds = file, settings.plugin_timeout
        self._guest, self._plugin_env = _Guest(classes, file, settings, vault), classes.plugin_env()
        self._process: PluginProcess | None = None
        self._version: tuple[int, int, int] | None = None
        self.must_be_enabled: bool = self._call("its setup", "must_be_enabled")
        self.stage = ""

    def create(self) -> _Plugin:
        """Read its `stage`, and return it."""
        self.stage = self._call("its setup", "stage")
        return self

    def ask(self, directory: str, entity: Host | Group, inventory: Inventory) -> Any:
        """Return the variables of a host or group. The process gets a copy of `inventory` whenever that changes."""
        version, step = (id(inventory), id(inventory.sources), inventory.version), f"get_vars for '{entity}'"
        self._guest.inventory = inventory
        if version != self._version and self._process is not None and self._process.alive:
            try:
                self._call(step, "follow", inventory)
            except Exception:  # noqa: BLE001  # variables may hold anything; a new process inherits them
                self.close()
        self._version = version
        return self._call(step, "get_vars", directory, type(entity), entity.name)

    def close(self) -> None:
        if self._process is not None:
            self._process.close(EXIT_SECONDS)

    def _call(self, step: str, method: str, *args: Any) -> Any:
        if self._process is None or not self._process.alive:
            self._process = PluginProcess(self.file, self._plugin_env, lambda _: self._guest)
            self._process.close_at_exit()
        return self._process.call(step, method, *args, seconds=self._seconds)


class _Guest:
    """The plugin object, in its process."""

    def __init__(self, classes: ClassPlugins, file: PluginFile, settings: Settings, vault: VaultSecrets | None) -> None:
        self._classes, self._file, self._settings, self._loader = classes, file, settings, VarsLoader(vault)
        self.inventory: Inventory | None = None

    @cached_property
    def _instance(self) -> Any:
        return self._classes.load(self._file).create()

    def follow(self, inventory: Inventory) -> None:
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
            values = self._instance.get_vars(self._loader, directory, [kind(name, inventory=self.inventory)])
            if values and not hasattr(values, "keys"):
                raise TypeError("it must return a mapping")
            return values if is_map(values) else dict(values or {})


class _Answers:
    """The variables that one plugin returns for one directory, cached per group and host."""

    def __init__(self, ask: Callable[[Host | Group], SourceMap], inventory: Inventory, lock: threading.RLock) -> None:
        self._ask, self._inventory, self._lock = ask, inventory, lock
        self._values: dict[Host | Group, SourceMap] = {}

    def group(self, name: str) -> SourceMap:
        return self._of(Group(name, inventory=self._inventory))

    def host(self, name: str) -> SourceMap:
        return self._of(Host(name, inventory=self._inventory))

    def _of(self, entity: Host | Group) -> SourceMap:
        if entity not in self._values:
            with self._lock:
                if entity not in self._values:
                    self._values[entity] = self._ask(entity)
        return self._values[entity]


class VarsPlugins:
    """The vars plugins in `folders` and those that are enabled. Raises AuthorError if one cannot be loaded."""

    def __init__(
        self, plugins: UserPlugins, folders: Sequence[str], settings: Settings, *,
        vault: VaultSecrets | None, on_warning: Callable[[Diagnostic], None],
    ) -> None:  # fmt: skip
        self._classes, self._display, self._settings = plugins.classes, plugins.plugin_env().display, settings
        self._vault, self._lock = vault, threading.RLock()
        self._order = list(self._chosen(folders, on_warning))  # None means host_group_vars
        self._answers: dict[tuple[str, str], _Answers] = {}
        self._sources: list[str] | None = None
        self._directories: list[str] = []

    def add_folder(self, folder: str) -> None:
        """Take the plugins of a role that is included during the run. They are the weakest. Raises AuthorError."""
        known = {plugin.file.name for plugin in self._order if plugin is not None}
        enabled = set(map(short_name, self._settings.vars_plugins_enabled))
        files = [file for file in self._classes.local("vars", [folder]) if file.name not in known]
        self._order[:0] = [plugin for file in files if (plugin := self._start(file, enabled=file.name in enabled))]

    def send_warnings_to(self, on_warning: Callable[[Diagnostic], None]) -> None:
        """Report through `on_warning` from now on: a worker has inherited the plugins."""
        redirect(self._display, on_warning)

    def add_to(self, inventory: Inventory) -> None:
        """Set the variables of the stage `inventory` on all groups and hosts. Raises AuthorError."""
        self._follow(inventory)
        early = [plugin for plugin in self._order if plugin is not None and plugin.stage != "task"]
        for answers in (self._answers_of(plugin, path, inventory) for path in self._directories for plugin in early):
            for group in inventory.groups.values():
                add_vars(group.vars, answers.group(group.name), merging=inventory.merging)
            for host in inventory.hosts.values():
                if values := answers.host(host.name):
                    add_vars(host.own_vars(), values, merging=inventory.merging)

    def sources_for_inventory(self, inventory: Inventory) -> list[VarsSource]:
        """Return the sources of variables beside the inventory's sources, weakest first."""
        self._follow(inventory)
        return self.sources_for(inventory, self._directories, inventory.vars_files)

    def sources_for(
        self, inventory: Inventory, directories: Sequence[str], files: Sequence[VarsFiles]
    ) -> list[VarsSource]:
        """Return the plugins of the stage `task` for `directories`, with `files` in their places, weakest first."""
        self._follow(inventory)
        sources: list[VarsSource] = []
        for directory in directories:
            for plugin in self._order:
                if plugin is None:
                    sources += [each for each in files if each.basedir == directory]
                elif plugin.stage != "inventory":
                    sources.append(self._answers_of(plugin, directory, inventory))
        return sources

    def _follow(self, inventory: Inventory) -> None:
        """Forget all answers if the inventory was read again, which gives it a new list of sources."""
        if inventory.sources is not self._sources:
            paths = [Path(source) for source in inventory.sources if source.startswith("/")]
            self._directories = list(
                dict.fromkeys(str(path if outside.is_dir(str(path)) else path.parent) for path in paths)
            )
            self._sources, self._answers = inventory.sources, {}

    def _answers_of(self, plugin: _Plugin, directory: str, inventory: Inventory) -> _Answers:
        answers = _Answers(lambda entity: self._ask(plugin, directory, entity, inventory), inventory, self._lock)
        return self._answers.setdefault((plugin.file.name, directory), answers)

    def _ask(self, plugin: _Plugin, directory: str, entity: Host | Group, inventory: Inventory) -> SourceMap:
        key = ("vars plugin", plugin.file.name, directory, type(entity).__name__, entity.name)
        values = outside.constant(key, lambda: plugin.ask(directory, entity, inventory))
        return SourceMap(_secret(values) if plugin.file.name in _DECRYPTING else values, Origin(plugin.file.path))

    def _chosen(self, folders: Sequence[str], on_warning: Callable[[Diagnostic], None]) -> Iterator[_Plugin | None]:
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
        """Return the plugin, unless it must be enabled and is not."""
        plugin = _Plugin(self._classes, file, self._settings, self._vault)
        if enabled or not plugin.must_be_enabled:
            return plugin.create()
        plugin.close()
        return None


def _secret(value: Any) -> Any:
    if is_map(value):
        return {key: _secret(member) for key, member in value.items()}
    if is_list(value):
        return [_secret(member) for member in value]
    return Secret(value) if isinstance(value, str) else value
