"""Run inventory plugins, those of users and collections and our `constructed`, as a `SourceParser`."""

from __future__ import annotations

import os
from contextlib import contextmanager
from functools import partial
from typing import TYPE_CHECKING, Any

from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError, InventoryError
from pyplay.base.diagnostics.libraries import ABSENT, library_command
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.fork_safety import cached_property
from pyplay.base.source import inputs
from pyplay.base.source.combining import combine_layers
from pyplay.base.source.json_cache import JsonCache
from pyplay.base.source.json_events import is_json
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.text import may_be_evaluated
from pyplay.base.source.vault import VaultText
from pyplay.language.inventory.parsers import document
from pyplay.language.inventory.trust import trusted
from pyplay.language.templating.lookup_call import lookup_call
from pyplay.plugins.api.ansible.errors import AnsibleError, AnsibleFileNotFound, AnsibleParserError
from pyplay.plugins.api.ansible.inventory.data import InventoryData
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.plugins.inventory import constructed
from pyplay.plugins.api.ansible.plugins.vars import VarsLoader
from pyplay.plugins.api.construct import Constructor
from pyplay.plugins.api.inventory_cache import InventoryCache
from pyplay.plugins.api.inventory_values import copied, opened
from pyplay.plugins.api.members import Host
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.loading.class_plugins import PLUGIN_FAILURES, LoadedPlugin, PluginFile, describe_exception

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Sequence

    from pyplay.base.config.settings import Settings
    from pyplay.language.inventory.context import ParseContext
    from pyplay.language.inventory.fragment import Fragment
    from pyplay.language.inventory.layers import VarsSource
    from pyplay.language.inventory.model import Inventory
    from pyplay.language.templating.templar import Templar
    from pyplay.plugins.adapters.user_plugins import UserPlugins
    from pyplay.plugins.api.members import Group


@dataclass(frozen=True, slots=True)
class InventoryPlugins:
    """Finds inventory plugins, and holds what they need of the run.

    `templar` has no variables. `vars_sources` returns the `group_vars`, `host_vars` and vars plugins of an inventory.
    """

    plugins: UserPlugins
    templar: Templar
    vars_sources: Callable[[Inventory], Sequence[VarsSource]]

    def find(self, name: str) -> PluginParser | None:
        """Return the parser called `name`, or None if there is none. Raises AuthorError if it cannot be loaded."""
        if file := self.plugins.classes.find("inventory", name):
            return PluginParser(self, self.plugins.classes.load(file), name)
        if short_name(name) != "constructed":
            return None
        file, plugin_env = PluginFile("inventory", "constructed", constructed.__file__), self.plugins.plugin_env()
        definitions = plugin_env.options("inventory", file.name, constructed, file.path)
        return PluginParser(self, LoadedPlugin(file, constructed.InventoryModule, definitions, plugin_env), name)


class InventoryLoader(VarsLoader):
    """The `loader` of the plugin that reads `source`. Our base classes also reach the run through it."""

    def __init__(self, services: InventoryPlugins, context: ParseContext, source: str) -> None:
        super().__init__(context.vault, lookup_call(services.templar))
        self._services, self.context, self._source = services, context, source
        self.on_warning, self.display = context.on_warning, services.plugins.plugin_env().display
        self.constructors: list[Constructor] = []

    @property
    def extra_vars(self) -> Any:
        """The variables from `-e`."""
        return self.opened(self.context.extra_vars)

    def opened(self, value: Any) -> Any:
        """Return a plugin's copy of `value`, with vault values decrypted."""
        return opened(value, self._services.templar)

    def load_from_file(self, file_name: Any, *args: Any, **options: Any) -> Any:
        """Return the data of a YAML or JSON file. Raises AnsibleError.

        It holds templates if it is the source itself, if the plugin says so, or under `compat = 2.16`.
        """
        path = self.path_dwim(os.fsdecode(file_name))
        is_trusted = (
            path == self._source or options.get("trusted_as_template") or self.context.settings.gives_old_values
        )
        try:
            return self.opened(document(path, self.context) if is_trusted else super().load_from_file(path, *args))
        except AuthorError as error:
            raise (AnsibleParserError if inputs.exists(path) else AnsibleFileNotFound)(str(error)) from error

    def load(self, data: Any, *args: Any, **options: Any) -> Any:
        """Return the data of YAML or JSON text, such as a service's answer. It holds templates if `data` may."""
        if may_be_evaluated(data) or options.get("json_only") or (isinstance(data, str) and is_json(data)):
            return DataLoader.load(self, data, *args, **options)
        return self.opened(super().load(data))

    def new_constructor(self, plugin: Any) -> Constructor:
        """Return what evaluates the expressions of `plugin`."""
        self.constructors.append(Constructor(plugin, self._source, self.context.settings))
        return self.constructors[-1]

    @cached_property
    def _vars_sources(self) -> Sequence[VarsSource]:
        return self._services.vars_sources(self.context.inventory)

    def vars_of(self, members: Sequence[Host | Group]) -> dict[str, Any]:
        """Return the variables that `group_vars`, `host_vars` and vars plugins have for `members`."""
        layers = (
            (source.host if isinstance(member, Host) else source.group)(member.name)
            for source in self._vars_sources
            for member in members
        )
        return combine_layers(filter(None, layers), merging=self.context.inventory.merging)

    def open_cache(self, plugin: Any) -> InventoryCache:
        """Return the cache that the options of `plugin` name. Raises AnsibleError."""
        name, place, prefix, timeout = (
            plugin.get_option(f"cache_{option}") if plugin.has_option(f"cache_{option}") else None
            for option in ("plugin", "connection", "prefix", "timeout")
        )
        kind, backend = short_name(str(name or "memory")), None
        if kind == "jsonfile":
            if not place:
                hint = "set cache_connection to a directory"
                raise AnsibleError("cache_plugin jsonfile needs a directory", help_text=hint)
            backend = JsonCache(str(place), timeout=timeout or 0, prefix=str(prefix or ""))
        elif kind != "memory":
            backend = self._services.plugins.cache(str(name), {"_uri": place, "_prefix": prefix, "_timeout": timeout})
            if backend is None:
                message = f"the inventory plugin's results are not cached: unknown cache_plugin '{kind}'"
                hint = "install its collection, or set cache_plugin to jsonfile and cache_connection to a directory"
                self.on_warning(Diagnostic("inventory-cache", message, help=hint, severity=Severity.WARNING))
        return InventoryCache(backend, lambda ciphertext: self.opened(VaultText(ciphertext, None, self.context.vault)))


class PluginParser:
    """The plugin `loaded`, which was asked for as `name`, as a `SourceParser`."""

    def __init__(self, services: InventoryPlugins, loaded: LoadedPlugin, name: str) -> None:
        self._services, self._loaded, self._name = services, loaded, name
        self._file = loaded.file

    @cached_property
    def _plugin(self) -> Any:
        """The one instance: some plugins keep for `parse` what `verify_file` has found."""
        return self._loaded.create_with({"_redirected_names": [self._name, self._file.name]})

    def accepts(self, source: str, context: ParseContext, /) -> bool:
        """See `SourceParser`."""

        def verify() -> bool:
            with self._running(source, context):
                return bool(self._plugin.verify_file(source))

        return inputs.constant(("accepts", self._file.name, source), verify)

    def parse(self, source: str, context: ParseContext, /) -> Fragment:
        """See `SourceParser`. A plan stores the result. Of `constructed`, it stores what the expressions read."""
        if self._loaded.cls is constructed.InventoryModule:
            return self._parse(source, context)
        return inputs.answer(("inventory", self._file.name, source), partial(self._parse, source, context))

    def _parse(self, source: str, context: ParseContext) -> Fragment:
        with self._running(source, context) as loader:
            where = source if inputs.exists(source) else None
            accept = partial(self._accepted, PluginTemplar(loader), context.settings)
            data = InventoryData(context.inventory, where, show=loader.opened, accept=accept)
            self._plugin.parse(data, loader, source, cache=not context.fresh)
            if isinstance(getattr(self._plugin, "_cache", None), InventoryCache):
                getattr(self._plugin, "update_cache_if_changed", lambda: None)()
            fragment = data.changes()
        dropped = [warning for constructor in loader.constructors for warning in constructor.warnings()]
        for warning in (*self._file.notices, *self._services.templar.take_notices(), *dropped):
            context.on_warning(warning)
        return fragment

    def _accepted(self, templar: PluginTemplar, settings: Settings, value: Any) -> Any:
        """Return what is stored for a variable that the plugin sets. Before ansible-core 2.19, that was not a copy."""
        if self._plugin.trusted_by_default:
            return copied(value, lambda scalar: trusted(scalar, None) if scalar.__class__ is str else scalar)
        if not settings.gives_old_values:
            return copied(value)
        marked = copied(value, lambda scalar: templar.with_old_trust(scalar, self._file.path))
        return marked if templar.is_template(marked) else value

    @contextmanager
    def _running(self, source: str, context: ParseContext) -> Generator[InventoryLoader]:
        """Give the plugin its loader, and raise InventoryError for whatever its code raises."""
        try:
            loader = self._plugin.loader = InventoryLoader(self._services, context, source)
            yield loader
        except PLUGIN_FAILURES as error:
            if isinstance(error, AuthorError) and not isinstance(error, AnsibleError):
                raise
            text = f"the inventory plugin '{self._file.name}' failed: {describe_exception(error)}"
            hint = getattr(error, "help", "") or self._requirements_hint(text)
            raise InventoryError([Diagnostic("inventory-plugin", text, Origin(source), help=hint)]) from error

    def _requirements_hint(self, error: str) -> str:
        """Return how to install what the plugin's collection requires, if its `error` may come from a lack of that."""
        collection, is_in_one, _ = self._file.path.rpartition("/plugins/inventory/")
        path = f"{collection}/requirements.txt"
        if not (ABSENT and is_in_one and inputs.is_file(path)) or library_command() in error:
            return ""
        return f"{', '.join(ABSENT)} cannot be imported; if that is why, run {library_command(requirements=path)}"
