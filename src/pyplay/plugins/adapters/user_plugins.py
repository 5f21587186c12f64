"""The entry point for all plugins of users and collections, and the loading of filter, test and lookup plugins.

A user's plugins are found next to playbooks, in roles, and in the directories that the settings name. Earlier
directories win, and all of them override the built-ins. Filter and test files are loaded when the first filter or test
is needed, and a lookup file when that lookup is first called.

Plugins of collections are found by their full name, or by their short name if no other plugin has that name (see
`collection_plugins`).
Source: the Ansible documentation, "Adding modules and plugins locally" and "Developing plugins".
"""

# ruff: noqa: PTH118  # pathlib would normalize the paths

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from functools import cache, cached_property
from typing import Any

lazy from jinja2 import defaults

from pyplay.base.diagnostics.errors import PlaybookError
from pyplay.base.diagnostics.model import Diagnostic, Severity
from pyplay.base.fork_safety import ForkSafeLock
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import BUILTIN_PREFIX, short_name
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE, Collections
from pyplay.language.playbook.action_table import traits_of
from pyplay.language.templating.late import LateFunctions
from pyplay.language.templating.lookups.registry import LOOKUPS
from pyplay.language.templating.marks import is_lazy
from pyplay.language.templating.tests.registry import TESTS
from pyplay.plugins.loading.collection_plugins import CollectionPlugins
lazy from pyplay.base.config.options import RunOptions
lazy from pyplay.language.templating.filters.registry import FILTERS
lazy from pyplay.language.templating.secrets import SecretTexts
lazy from pyplay.plugins.adapters.cache_plugins import PluginCache
lazy from pyplay.plugins.api.ansible.plugins.lookup import as_lookup
lazy from pyplay.plugins.loading.class_plugins import ClassPlugins, PluginFile, describe_exception
lazy from pyplay.plugins.loading.environment import PluginEnvironment
lazy from pyplay.plugins.loading.instances import Instance, Instances
lazy from pyplay.plugins.loading.libraries import serve_libraries
lazy from pyplay.transport.shipping.search import ModuleSearch

type OnWarning = Callable[[Diagnostic], None]

KINDS = ("filter", "test", "lookup")


class PluginTable(Mapping[str, Callable[..., Any]]):
    """The filter, test or lookup plugins by name. Directories can be added at any time, and are loaded on demand."""

    def __init__(
        self,
        kind: str,
        plugin_env: Callable[[], PluginEnvironment],
        on_warning: OnWarning,
        collections: Collections | None = None,
    ) -> None:
        self.kind = kind
        self.collection_plugins = CollectionPlugins(
            kind, collections or Collections(), self.load_file, on_warning, self._redirect_target
        )
        self._plugin_env = plugin_env
        self._on_warning = on_warning
        self.directories: list[str] = []
        self._pending: list[str] = []
        self._last: list[str] = []
        self._functions: dict[str, Callable[..., Any]] = {}
        self._lock = ForkSafeLock()

    def add_directory(self, directory: str, *, last: bool = False) -> None:
        """Search `directory` after the directories added so far.

        If `last` is true, it is also searched after those that are added later.
        """
        with self._lock:
            if directory not in self.directories and inputs.is_dir(directory):
                self.directories.append(directory)
                (self._last if last else self._pending).append(directory)

    def __getitem__(self, name: str) -> Callable[..., Any]:
        function = self._load_pending().get(name)
        if function is None and "." in name:
            with self._lock:
                function = self.collection_plugins.find(name)
        if function is None:
            raise KeyError(name)
        return function

    def __contains__(self, name: object) -> bool:
        return name in self._load_pending() or (isinstance(name, str) and "." in name and self.get(name) is not None)

    def find_short(self, name: str) -> Callable[..., Any] | None:
        """Return a collection's plugin with this short name, or None. Raises TemplateError if the name is ambiguous."""
        with self._lock:
            return self.collection_plugins.find_short(name)

    def resolve(self, name: str) -> Callable[..., Any] | None:
        """Return the built-in, user's or collection's plugin for `name`, or None. Raises TemplateError."""
        short = short_name(name)
        own = None if name.startswith(BUILTIN_PREFIX) else self.get(short)
        if own is not None or "." in short:
            return own
        return _builtin_functions(self.kind).get(short) or self.find_short(short)

    def _redirect_target(self, name: str) -> Callable[..., Any] | None:
        """Like `resolve`, but Jinja's own filters and tests count as built in."""
        return self.resolve(name) or vars(defaults).get(f"DEFAULT_{self.kind.upper()}S", {}).get(short_name(name))

    def __iter__(self) -> Iterator[str]:
        return iter(self._load_pending())

    def __len__(self) -> int:
        return len(self._load_pending())

    def _load_pending(self) -> dict[str, Callable[..., Any]]:
        if self._pending or self._last:
            with self._lock:
                while self._pending or self._last:
                    self._load_directory((self._pending or self._last).pop(0))
        return self._functions

    def _load_directory(self, directory: str) -> None:
        inputs.read_ahead("plugin_folder", self.kind, directory)
        for name in sorted(inputs.listdir(directory)):
            path = os.path.join(directory, name)
            stem, extension = os.path.splitext(name)  # noqa: PTH122
            if extension != ".py" or stem.startswith((".", "__")) or not inputs.is_file(path):
                continue
            for function_name, function in self.load_file(path, f"ansible.plugins.{self.kind}.{stem}").items():
                self._functions.setdefault(str(function_name), function)

    def load_file(self, path: str, name: str) -> Mapping[str, Callable[..., Any]]:
        """Load the file at `path` as the module `name`, and return its plugins.

        A broken file gives an empty mapping.
        """
        if self.kind == "lookup":
            stem = name.rpartition(".")[2]
            return {stem: self._late_lookup(name, path)}
        return self._load_functions(name, path)

    def _load_functions(self, name: str, path: str) -> Mapping[str, Callable[..., Any]]:
        """Return the filters or tests that the file at `path` defines.

        If it is broken, warn and return an empty dict.
        """
        class_name = f"{self.kind.title()}Module"

        def load() -> Instance:
            module = run()
            plugin = getattr(module, class_name)()
            return Instance(module, getattr(plugin, f"{self.kind}s")(), plugin)

        try:
            run = self._plugin_env().importer.compiled(path, name)
            return Instances(load).functions()
        except Exception as error:  # noqa: BLE001  # plugin code may raise anything
            lacks_class = isinstance(error, AttributeError) and error.name == class_name
            why = f"it has no class {class_name}" if lacks_class else describe_exception(error)
            message = f"Skipping {self.kind} plugin '{os.path.basename(path).removesuffix('.py')}': {why}"  # noqa: PTH119
            message += " (on a worker, which needs the plugin's libraries)" * inputs.view().is_remote
            origin = PluginFile(self.kind, name, path).origin_of(error)
            self._on_warning(Diagnostic("broken-plugin", message, origin, severity=Severity.WARNING))
            return {}

    def _late_lookup(self, name: str, path: str) -> LateLookup:
        """Return the lookup of the file at `path`, which is loaded when it is first called."""
        stem = name.rpartition(".")[2]

        @cache
        def load() -> Instances:
            plugin_env, options = self._plugin_env(), list[Any]()

            def instance() -> Instance:
                module = run()
                options[:] = options or [plugin_env.options("lookup", _plugin_name(name), module, path)]
                return Instance(module, {stem: as_lookup(module, stem, name, options[0])})

            run = plugin_env.importer.compiled(path, name)
            return Instances(instance)

        def load_once() -> Instances:
            with self._lock:
                return load()

        return LateLookup(stem, path, load_once)


class LateLookup:
    """A lookup plugin whose file is loaded only when it is first called or inspected."""

    def __init__(self, name: str, path: str, load: Callable[[], Instances]) -> None:
        self.__name__ = name
        self.__module__ = path
        self.__doc__ = f"The lookup in {path}."
        self._load = load

    def __call__(self, terms: Any, call: Any, /, **options: Any) -> list[Any]:
        """Run the lookup. Errors from loading or running it propagate."""
        return self._instances.call(self.__name__, terms, call, **options)

    @cached_property
    def _instances(self) -> Instances:
        return self._load()

    @property
    def _lookup(self) -> Callable[..., list[Any]]:
        return self._instances.first.functions[self.__name__]

    @property
    def plugin_class(self) -> Any:
        """The plugin's `LookupModule` class."""
        return getattr(self._lookup, "plugin_class", None)

    def option(self, name: str, call: Any) -> tuple[Any, str] | None:
        """Return the value and origin of one of the plugin's documented options, or None if it has no such option."""
        option = getattr(self._lookup, "option", None)
        return option and option(name, call)

    @property
    def pyplay_lazy(self) -> bool:
        """Whether the plugin accepts undefined arguments. See `marks.lazy`."""
        return is_lazy(self._lookup)


def _plugin_name(module: str) -> str:
    """Return the name that playbooks use for a module: `ns.coll.x` for `ansible_collections.ns.coll.plugins.kind.x`."""
    parts = module.split(".")
    return ".".join([*parts[1:3], *parts[5:]]) if parts[0] == COLLECTIONS_PACKAGE else parts[-1]


class UserPlugins:
    """The plugins of users and collections in one run.

    `filters`, `tests` and `lookups` map names to functions. Other kinds of plugin are found through `classes` and
    `cache`.
    """

    def __init__(
        self,
        settings: Any = None,
        *,
        on_warning: OnWarning = lambda _: None,
        verbosity: int = 0,
        collections: Collections | None = None,
        owns_process: bool = False,
        options: RunOptions | None = None,
        secrets: SecretTexts | None = None,
        search: Callable[[], ModuleSearch] | None = None,
    ) -> None:
        """Set up the plugin tables. No plugin is loaded yet.

        Normally only plugin files see our replacements for the `ansible.*` modules (`api.ansible`). If `owns_process`
        is true, all code in the process sees them, including the libraries that plugins use.
        """
        self._settings, self._owns_process, self._options = settings, owns_process, options
        self._secrets, self._search = secrets, search
        self._lock = ForkSafeLock()
        has_collections_path = getattr(settings, "collections_path", None) is not None
        self._collections = Collections.of(settings) if collections is None and has_collections_path else collections
        self._on_warning = on_warning
        self._verbosity = verbosity
        self._cached_env: PluginEnvironment | None = None
        self._module_utils: list[str] = []
        self._base_directories: dict[str, None] = {}
        self.filters, self.tests, self.lookups = (
            PluginTable(kind, self.plugin_env, on_warning, self._collections) for kind in KINDS
        )

    def add_base_directory(self, directory: str) -> None:
        """Search `filter_plugins/`, `test_plugins/`, `lookup_plugins/` and `module_utils/` of a playbook or role."""
        if directory in self._base_directories:
            return
        self._base_directories[directory] = None
        for table in self._tables():
            table.add_directory(os.path.join(directory, f"{table.kind}_plugins"))
        utils = os.path.join(directory, "module_utils")
        if inputs.is_dir(utils):
            self._add_utils([utils])

    def add_configured(self) -> None:
        """Also search the directories that the settings name, after those of playbooks and roles."""
        for table in self._tables():
            for directory in self._configured(table.kind):
                table.add_directory(str(directory), last=True)
        self._add_utils([str(path) for path in getattr(self._settings, "module_utils", None) or ()])

    @property
    def has_directories(self) -> bool:
        """Whether there is a directory of filters, tests or lookups."""
        return any(table.directories for table in self._tables())

    @property
    def may_have_run(self) -> bool:
        """Whether code of users or collections may have run in this process."""
        return self._cached_env is not None

    @property
    def short_name_finders(self) -> dict[str, Callable[[str], Callable[..., Any] | None]]:
        """For each kind of plugin, the function that searches the collections for a short name."""
        return {table.kind: table.find_short for table in self._tables()}

    def _tables(self) -> Sequence[PluginTable]:
        return self.filters, self.tests, self.lookups

    def _add_utils(self, directories: Sequence[str]) -> None:
        target = self._cached_env.importer.module_utils if self._cached_env else self._module_utils
        target.extend(path for path in directories if path not in target)

    def _configured(self, kind: str) -> list[str]:
        return inputs.with_subdirectories(getattr(self._settings, f"{kind}_plugins", None) or ())

    def folders(self, kind: str) -> list[str]:
        """Return the existing directories with users' plugins of `kind`, in the order in which they are searched."""
        configured = self._configured(kind)
        local = [os.path.join(path, f"{kind}_plugins") for path in list(self._base_directories)]
        return [folder for folder in (*local, *configured) if inputs.is_dir(folder)]

    @cached_property
    def classes(self) -> ClassPlugins:
        """The loader of the plugins that are one class in a file."""
        return ClassPlugins(self._collections or Collections(), self.folders, self.plugin_env)

    def cache(self, name: str, options: Mapping[str, Any]) -> PluginCache | None:
        """Return the cache plugin `name` with these options, or None if there is none.

        It is loaded at its first use.
        """
        file, seconds = self.classes.find("cache", name), getattr(self._settings, "plugin_timeout", 0)
        return file and PluginCache(self.classes, file, options, seconds=seconds, on_warning=self._on_warning)

    def plugin_env(self) -> PluginEnvironment:
        """Return the environment that plugins are loaded into; the first call imports the shims."""
        with self._lock:
            if self._cached_env is None:
                self._cached_env = PluginEnvironment(
                    self._settings,
                    self._on_warning,
                    verbosity=self._verbosity,
                    module_utils=self._module_utils,
                    collections=self._collections,
                    finder=self,
                    options=self._options,
                    secrets=self._secrets,
                )
                if self._owns_process:
                    serve_libraries(self._cached_env.importer)
            return self._cached_env

    # The rest implements `api.run.PluginFinder`, through which plugins load other plugins.

    @property
    def collections(self) -> Collections | None:
        """The installed collections."""
        return self._collections

    def function(self, kind: str, name: str) -> Callable[..., Any] | None:
        """Return the filter, test or lookup `name`, or None if there is none."""
        return next(table for table in self._tables() if table.kind == kind).resolve(name)

    def names(self, kind: str) -> Iterator[str]:
        """Yield the names of the built-in and the user's plugins of `kind`."""
        for table in self._tables():
            if table.kind == kind:
                yield from dict.fromkeys([*table, *_builtin_functions(kind)])

    def locate(self, kind: str, name: str, collections: Sequence[str]) -> tuple[str, str] | None:
        """Return the full name and the file of a plugin, as a task would find it, or None. Raises PlaybookError.

        The path of a built-in plugin is only nominal, such as `filter/bool.py`.
        """
        if kind == "module":
            return self._locate_module(name, collections)
        if file := self.classes.find(kind, name, collections):
            return file.name, file.path
        redirected = self._collections and self._collections.resolve(kind, name)
        name = redirected.name if redirected else name
        short = short_name(name)
        is_built_in = short in _builtin_functions(kind) if kind in KINDS else kind == "action" and traits_of(name).file
        return (BUILTIN_PREFIX + short, f"{kind}/{short}.py") if is_built_in else None

    def _locate_module(self, name: str, collections: Sequence[str]) -> tuple[str, str] | None:
        search = self._search() if self._search else ModuleSearch(None, collections=self._collections)
        roles = list(self._base_directories)
        try:
            full_name = search.canonical(name, roles=roles, collections=collections).name
            if traits_of(full_name).name and not search.is_overridden(name, ()):
                return full_name, f"module/{full_name.rpartition('.')[2]}.py"
            file = search.find(name, roles=roles, collections=collections)
        except PlaybookError as error:
            if error.diagnostics[0].code in ("unknown-module", "ambiguous-module"):
                return None
            raise
        return file.name, file.place


def _builtin_functions(kind: str) -> LateFunctions:
    # only needed if a plugin loads other plugins
    return {"filter": FILTERS, "test": TESTS, "lookup": LOOKUPS}[kind]
