"""Find and create the plugins of a session: its connection, and the terminal, cliconf, netconf or httpapi plugin."""

from functools import partial
from types import ModuleType, SimpleNamespace
from typing import Any

from pyplay.base.blocking import require_thread
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.language.collections.finder import split_name
from pyplay.plugins.loading.class_plugins import CLASS_NAMES, ClassPlugins, LoadedPlugin, PluginFile, report_load_errors
from pyplay.plugins.network.importing import CodeCache, PrivateImporter

_SSH_LIBRARIES = {"paramiko": None, "pylibsshext": None, "scp": None}  # slow to import, and not used


class DevicePlugins:
    """The plugins of one worker's devices."""

    def __init__(self, classes: ClassPlugins) -> None:
        self._classes, self._plugin_env = classes, classes.plugin_env()
        self.code, self.display = CodeCache(self._plugin_env.importer), self._plugin_env.display
        self._files: dict[tuple[str, str], PluginFile | None] = {}
        self._documented: dict[PluginFile, LoadedPlugin] = {}
        self._lock = ForkSafeLock()

    def find(self, kind: str, name: str) -> PluginFile | None:
        """Return the plugin `name`, or None if it is not installed. Raises PlaybookError if it was removed."""
        if (kind, name) not in self._files:
            self._files[kind, name] = self._classes.find(kind, name)
        return self._files[kind, name]

    def documented(self, file: PluginFile) -> LoadedPlugin:
        """Return a plugin with the definitions of its options. Raises PlaybookError."""
        if file not in self._documented:
            require_thread()
            with self._lock, report_load_errors(file):
                if file not in self._documented:
                    module = self._load(self.importer_for(file), file)
                    definitions = self._plugin_env.options(file.kind, file.name, module, file.path)
                    self._documented[file] = LoadedPlugin(file, None, definitions, self._plugin_env)
        return self._documented[file]

    def importer_for(self, connection: PluginFile) -> PrivateImporter:
        """Return a new importer for a session, whose loaders create plugins for that session alone."""
        importer = PrivateImporter(self.code, None if connection.name.endswith("netconf") else _SSH_LIBRARIES)
        loaders = {
            f"{kind}_loader": SimpleNamespace(get=partial(self._get, importer, kind), all=lambda **_: ())  # pyright: ignore[reportUnknownLambdaType]
            for kind in ("cache", "cliconf", "httpapi", "netconf", "terminal")
        }
        importer.extend("ansible.plugins.loader", loaders)
        return importer

    def create(self, file: PluginFile, cls: type, *args: Any) -> Any:
        """Return an instance of `cls`, whose options are those that the environment and the settings give."""
        definitions = self.documented(file).definitions
        defaults = self._plugin_env.config.new_options(definitions)
        values = {name: defaults.get(name)[0] for name in definitions}
        return LoadedPlugin(file, cls, definitions, self._plugin_env).create_with({"_options": values}, *args)

    def _get(self, importer: PrivateImporter, kind: str, name: str, *args: Any) -> Any:
        file = self.find(kind, name)
        return file and self.create(file, getattr(self._load(importer, file), CLASS_NAMES[kind]), *args)

    def _load(self, importer: PrivateImporter, file: PluginFile) -> ModuleType:
        if split_name(file.name):
            return importer.import_module(file.module)
        return importer.load_code(self.code.of_file(file.path), file.module, file.module.rpartition(".")[0])
