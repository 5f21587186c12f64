"""Find and load plugins that consist of one class per file: all kinds but filters and tests.

Finding a plugin runs none of its code, and does not import our replacements for Ansible's modules (`api.ansible`).
Source: the Ansible documentation, "Adding modules and plugins locally" and "Developing plugins".
"""

from __future__ import annotations

from collections.abc import Callable, Generator, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from types import MappingProxyType
from typing import Any
lazy import traceback

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.libraries import advice_for
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import BUILTIN_PREFIX, LEGACY_PREFIX
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE, Collections, split_name
from pyplay.language.collections.homes import full_name
lazy from pyplay.plugins.loading.environment import PluginEnvironment

CLASS_NAMES = MappingProxyType({
    "action": "ActionModule", "become": "BecomeModule", "cache": "CacheModule", "callback": "CallbackModule",
    "connection": "Connection", "shell": "ShellModule", "strategy": "StrategyModule", "vars": "VarsModule",
    "cliconf": "Cliconf", "httpapi": "HttpApi", "netconf": "Netconf", "terminal": "TerminalModule",
    "lookup": "LookupModule", "inventory": "InventoryModule",
})  # fmt: skip
"""The class that a plugin file of each kind defines."""

PLUGIN_FAILURES = (Exception, SystemExit)
"""The exceptions caught around plugin code. A plugin that calls `sys.exit` must not end the process."""


@dataclass(frozen=True, slots=True)
class PluginFile:
    """The location of a plugin.

    `name` is fully qualified if the plugin is in a collection. `notices` are the deprecation warnings collected while
    following redirects.
    """

    kind: str
    name: str
    path: str
    notices: tuple[Diagnostic, ...] = ()

    @property
    def module(self) -> str:
        """The name of its Python module."""
        parts = split_name(self.name)
        if parts is None:
            return f"ansible.plugins.{self.kind}.{self.name}"
        return f"{COLLECTIONS_PACKAGE}.{parts[0]}.plugins.{self.kind}.{parts[1]}"

    def origin_of(self, error: BaseException) -> Origin:
        """Return the innermost line of this file in the traceback of `error`."""
        if isinstance(error, SyntaxError) and error.filename == self.path:
            return Origin(self.path, error.lineno or 0)
        frames = traceback.walk_tb(error.__traceback__)
        lines = [line for frame, line in frames if frame.f_code.co_filename == self.path]
        return Origin(self.path, lines[-1] if lines else 0)


@dataclass(frozen=True, slots=True)
class LoadedPlugin:
    """A plugin's class, with the options that its documentation defines."""

    file: PluginFile
    cls: Any
    definitions: Mapping[str, Any]
    plugin_env: PluginEnvironment

    def create(self, *args: Any, **kwargs: Any) -> Any:
        """Return a new instance with its own options. Raises whatever its constructor raises."""
        return self.create_with({}, *args, **kwargs)

    def create_with(self, attributes: Mapping[str, Any], /, *args: Any, **kwargs: Any) -> Any:
        """Return a new instance that has `attributes`."""
        name, plugin = self.file.name, self.cls.__new__(self.cls)
        plugin.__dict__.update(  # set first, because some constructors read them
            _load_name=name,
            _redirected_names=[name],
            _original_path=self.file.path,
            ansible_name=name,
            ansible_aliases=[name],
            plugin_type=self.file.kind,
            _display=self.plugin_env.display,
            _pyplay_options=self.plugin_env.config.new_options(self.definitions),
        )
        plugin.__dict__.update(attributes)
        plugin.__init__(*args, **kwargs)
        return plugin


def describe_exception(error: BaseException) -> str:
    """Describe a plugin's exception, for the end of a message. If it lacks a library, say how to install that."""
    if isinstance(error, SystemExit):
        return f"it called exit({error.code!r})"
    kind = type(error).__name__
    text = str(error) if kind.startswith("Ansible") else f"{kind}: {error}"
    if kind.startswith("Ansible") and (cause := str(error.__cause__ or "")) not in text:
        text = f"{text.rstrip('.')}: {cause}"
    return f"{text.rstrip('.')}; {advice}" if (advice := advice_for(text)) else text


@contextmanager
def report_load_errors(file: PluginFile) -> Generator[None]:
    """Convert any exception from loading the plugin to a PlaybookError (`broken-plugin`) with the failing line."""
    try:
        yield
    except PLUGIN_FAILURES as error:
        message = f"the {file.kind} plugin '{file.name}' cannot be loaded: {describe_exception(error)}"
        raise PlaybookError.of("broken-plugin", message, file.origin_of(error)) from error


class ClassPlugins:
    """The plugins of users and collections. `folders(kind)` returns the user's directories for that kind of plugin."""

    def __init__(
        self,
        collections: Collections,
        folders: Callable[[str], Sequence[str]],
        plugin_env: Callable[[], PluginEnvironment],
    ) -> None:
        self._collections, self._folders, self.plugin_env = collections, folders, plugin_env
        self._loaded: dict[tuple[str, str], LoadedPlugin] = {}
        self._lock = ForkSafeLock()

    def find(self, kind: str, name: str, collections: Sequence[str] = ()) -> PluginFile | None:
        """Return the plugin `name`, or None if no user or collection has it. Raises PlaybookError if it was removed.

        A short name is searched first in `collections`, the value of the play's keyword. Next come the user's plugin
        directories, and last the collection that `language.collections.homes` lists for the name.
        """
        name = name.removeprefix(LEGACY_PREFIX)
        if name.startswith(BUILTIN_PREFIX):
            name = full_name(kind, name.removeprefix(BUILTIN_PREFIX)) or name
        if split_name(name):
            return self._in_collection(kind, name)
        if "/" in name:
            return None
        for collection in collections:
            if file := self._in_collection(kind, f"{collection}.{name}"):
                return file
        for folder in self._folders(kind):
            if inputs.is_file(path := f"{folder}/{name}.py"):
                return PluginFile(kind, name, path)
        qualified_name = full_name(kind, name)
        return self._in_collection(kind, qualified_name) if qualified_name else None

    def local(self, kind: str, folders: Sequence[str] | None = None) -> list[PluginFile]:
        """Return the plugins in `folders` (by default, all the user's plugin directories), sorted by name.

        If a name occurs in several directories, the first one wins.
        """
        files: dict[str, PluginFile] = {}
        for folder in self._folders(kind) if folders is None else folders:
            for path in Path(folder).glob("*.py"):
                if not path.name.startswith((".", "__")):
                    files.setdefault(path.stem, PluginFile(kind, path.stem, str(path)))
        return [files[name] for name in sorted(files)]

    def in_collections(self, kind: str) -> Iterator[PluginFile]:
        """Yield the plugins of all installed collections."""
        for collection in self._collections.installed().values():
            for name, path in collection.plugins(kind).items():
                if path.endswith(".py"):
                    yield PluginFile(kind, f"{collection.name}.{name}", path)

    def load(self, file: PluginFile) -> LoadedPlugin:
        """Run the plugin's file, once per process. Raises PlaybookError (`broken-plugin`) with the failing line."""
        key = file.name, file.path
        if key not in self._loaded:
            with self._lock:
                if key not in self._loaded:
                    self._loaded[key] = self._load(file)
        return self._loaded[key]

    def _load(self, file: PluginFile) -> LoadedPlugin:
        plugin_env = self.plugin_env()
        with report_load_errors(file):
            if split_name(file.name):
                module = plugin_env.importer.import_module(file.module)
            else:
                module = plugin_env.load(file.path, file.module, file.module.rpartition(".")[0])
            cls = getattr(module, CLASS_NAMES[file.kind])
            return LoadedPlugin(file, cls, plugin_env.options(file.kind, file.name, module, file.path), plugin_env)

    def _in_collection(self, kind: str, name: str) -> PluginFile | None:
        resolved = self._collections.resolve(kind, name)
        return PluginFile(kind, resolved.name, resolved.path, resolved.notices) if resolved and resolved.path else None
