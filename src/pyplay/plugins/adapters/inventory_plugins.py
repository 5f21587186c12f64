"""Run inventory plugins, those of users and collections and our `constructed`, as a `SourceParser`.

Suppose that the inventory is `prod.aws_ec2.yml`, which says `plugin: amazon.aws.aws_ec2`:

1. `InventoryPlugins.find` loads that plugin, and wraps it in a `PluginParser`.
2. The parser asks the plugin's `verify_file`, and then calls its `parse`.
3. The plugin gets an `InventoryLoader` as its `loader`. Through that, it reads its file, opens its cache and evaluates
   `keyed_groups`.
4. The hosts, groups and variables that it has added come back as a `Fragment`.

One question recurs: may a text be rendered as a template later? What the user has written may; it is called trusted.
What a service has answered, such as an instance's tag, is data.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Generator, Sequence
from contextlib import contextmanager
from functools import cached_property, partial
from typing import Any

from pyplay.base.config.settings import Settings
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError, InventoryError
from pyplay.base.diagnostics.libraries import ABSENT, library_command
from pyplay.base.diagnostics.model import Diagnostic, Origin, Severity
from pyplay.base.source import inputs
from pyplay.base.source.combining import combine_layers
from pyplay.base.source.json_cache import JsonCache
from pyplay.base.source.json_events import is_json
from pyplay.base.source.prefixes import short_name
from pyplay.base.source.text import may_be_evaluated
from pyplay.base.source.vault import VaultText
from pyplay.language.inventory.fragment import Fragment
from pyplay.language.inventory.model import Inventory
from pyplay.language.inventory.parsers import document
from pyplay.language.inventory.trust import trusted
from pyplay.language.templating.lookup_call import lookup_call
from pyplay.language.templating.templar import Templar
from pyplay.plugins.api.ansible.errors import AnsibleError, AnsibleFileNotFound, AnsibleParserError
from pyplay.plugins.api.ansible.inventory.data import InventoryData
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.plugins.inventory import constructed
from pyplay.plugins.api.ansible.plugins.vars import VarsLoader
from pyplay.plugins.api.construct import Constructor
from pyplay.plugins.api.inventory_cache import InventoryCache
from pyplay.plugins.api.inventory_values import copied, opened
from pyplay.plugins.api.members import Group, Host
from pyplay.plugins.api.templar import PluginTemplar
from pyplay.plugins.loading.class_plugins import PLUGIN_FAILURES, LoadedPlugin, PluginFile, describe_exception
lazy from pyplay.language.inventory.context import ParseContext
lazy from pyplay.language.inventory.layers import VarsSource
lazy from pyplay.plugins.adapters.user_plugins import UserPlugins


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
        file = self.plugins.classes.find("inventory", name)
        if file:
            return PluginParser(self, self.plugins.classes.load(file), name)
        if short_name(name) != "constructed":
            return None
        return PluginParser(self, self._builtin_constructed(), name)

    def _builtin_constructed(self) -> LoadedPlugin:
        file = PluginFile("inventory", "constructed", constructed.__file__)
        plugin_env = self.plugins.plugin_env()
        option_definitions = plugin_env.options("inventory", file.name, constructed, file.path)
        return LoadedPlugin(file, constructed.InventoryModule, option_definitions, plugin_env)


class InventoryLoader(VarsLoader):
    """The `loader` of the plugin that reads `source`. Our base classes also reach the run through it."""

    def __init__(self, services: InventoryPlugins, context: ParseContext, source: str) -> None:
        super().__init__(context.vault, lookup_call(services.templar))
        self._services = services
        self._source = source
        self.context = context
        self.on_warning = context.on_warning
        self.display = services.plugins.plugin_env().display
        self.constructors: list[Constructor] = []  # the parser asks them for their warnings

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
            if is_trusted:
                return self.opened(document(path, self.context))
            return self.opened(super().load_from_file(path, *args))
        except AuthorError as error:
            if not inputs.exists(path):
                raise AnsibleFileNotFound(str(error)) from error
            raise AnsibleParserError(str(error)) from error

    def load(self, data: Any, *args: Any, **options: Any) -> Any:
        """Return the data of YAML or JSON text, such as a service's answer. It holds templates if `data` may."""
        is_json_text = options.get("json_only") or (isinstance(data, str) and is_json(data))
        if may_be_evaluated(data) or is_json_text:
            return DataLoader.load(self, data, *args, **options)
        return self.opened(super().load(data))

    def new_constructor(self, plugin: Any) -> Constructor:
        """Return what evaluates the expressions of `plugin`."""
        constructor = Constructor(plugin, self._source, self.context.settings)
        self.constructors.append(constructor)
        return constructor

    @cached_property
    def _vars_sources(self) -> Sequence[VarsSource]:
        return self._services.vars_sources(self.context.inventory)

    def vars_of(self, members: Sequence[Host | Group]) -> dict[str, Any]:
        """Return the variables that `group_vars`, `host_vars` and vars plugins have for `members`."""
        layers: list[Any] = []  # a later one wins
        for source in self._vars_sources:
            for member in members:
                if isinstance(member, Host):
                    layers.append(source.host(member.name))
                else:
                    layers.append(source.group(member.name))
        return combine_layers(filter(None, layers), merging=self.context.inventory.merging)

    def open_cache(self, plugin: Any) -> InventoryCache:
        """Return the cache that the options of `plugin` name. Raises AnsibleError."""

        def decrypted(ciphertext: str) -> Any:
            return self.opened(VaultText(ciphertext, None, self.context.vault))

        return InventoryCache(self._cache_backend(plugin), decrypted)

    def _cache_backend(self, plugin: Any) -> Any:
        """Return where the cache of `plugin` is stored, or None if it lasts only for this run."""
        name = str(_option(plugin, "cache_plugin") or "memory")
        connection = _option(plugin, "cache_connection")
        prefix = _option(plugin, "cache_prefix")
        timeout = _option(plugin, "cache_timeout")
        kind = short_name(name)
        if kind == "memory":
            return None
        if kind == "jsonfile":
            if not connection:
                hint = "set cache_connection to a directory"
                raise AnsibleError("cache_plugin jsonfile needs a directory", help_text=hint)
            return JsonCache(str(connection), timeout=timeout or 0, prefix=str(prefix or ""))
        backend = self._services.plugins.cache(name, {"_uri": connection, "_prefix": prefix, "_timeout": timeout})
        if backend is None:
            message = f"the inventory plugin's results are not cached: unknown cache_plugin '{kind}'"
            hint = "install its collection, or set cache_plugin to jsonfile and cache_connection to a directory"
            self.on_warning(Diagnostic("inventory-cache", message, help=hint, severity=Severity.WARNING))
        return backend


def _option(plugin: Any, name: str) -> Any:
    """Return an option of `plugin`, or None if it documents no such option."""
    if not plugin.has_option(name):
        return None
    return plugin.get_option(name)


class PluginParser:
    """The plugin `loaded`, which was asked for as `name`, as a `SourceParser`."""

    def __init__(self, services: InventoryPlugins, loaded: LoadedPlugin, name: str) -> None:
        self._services = services
        self._loaded = loaded
        self._name = name
        self._file = loaded.file

    @cached_property
    def _plugin(self) -> Any:
        """The one instance: some plugins keep for `parse` what `verify_file` has found."""
        return self._loaded.create_with({"_redirected_names": [self._name, self._file.name]})

    def accepts(self, source: str, context: ParseContext, /) -> bool:
        """Whether the plugin wants to read `source`. A plan stores the answer for its apply."""

        def verify() -> bool:
            with self._running(source, context):
                return bool(self._plugin.verify_file(source))

        return inputs.constant(("accepts", self._file.name, source), verify)

    def parse(self, source: str, context: ParseContext, /) -> Fragment:
        """Return what the plugin adds to the inventory. A plan stores that, so that its apply asks no service again."""
        if self._loaded.cls is constructed.InventoryModule:
            # It runs again in the apply, on the stored files and variables that its expressions read.
            return self._parse(source, context)
        return inputs.answer(("inventory", self._file.name, source), partial(self._parse, source, context))

    def _parse(self, source: str, context: ParseContext) -> Fragment:
        with self._running(source, context) as loader:
            source_file = source if inputs.exists(source) else None  # a source may also be a list of hosts
            accept = partial(self._stored_form, PluginTemplar(loader), context.settings)
            data = InventoryData(context.inventory, source_file, show=loader.opened, accept=accept)
            self._plugin.parse(data, loader, source, cache=not context.fresh)
            self._write_cache()
            fragment = data.changes()
        warnings = [*self._file.notices, *self._services.templar.take_notices()]
        for constructor in loader.constructors:
            warnings += constructor.warnings()
        for warning in warnings:
            context.on_warning(warning)
        return fragment

    def _write_cache(self) -> None:
        """Save what the plugin has put into its cache. Plugins leave that to their caller."""
        uses_cache = isinstance(getattr(self._plugin, "_cache", None), InventoryCache)
        if uses_cache and hasattr(self._plugin, "update_cache_if_changed"):
            self._plugin.update_cache_if_changed()

    def _stored_form(self, templar: PluginTemplar, settings: Settings, value: Any) -> Any:
        """Return what the inventory stores for a variable that the plugin sets to `value`."""
        if self._plugin.trusted_by_default:
            return copied(value, _trusted_if_text)
        if not settings.gives_old_values:
            return copied(value)
        with_templates = copied(value, lambda scalar: templar.with_old_trust(scalar, self._file.path))
        if templar.is_template(with_templates):
            return with_templates
        # Before ansible-core 2.19, no copy was stored. So a plugin for those releases may still fill `value` later.
        return value

    @contextmanager
    def _running(self, source: str, context: ParseContext) -> Generator[InventoryLoader]:
        """Give the plugin its loader, and raise InventoryError for whatever its code raises."""
        try:
            loader = self._plugin.loader = InventoryLoader(self._services, context, source)
            yield loader
        except PLUGIN_FAILURES as error:
            if isinstance(error, AuthorError) and not isinstance(error, AnsibleError):
                raise  # our own error, which already names its place and its cure
            text = f"the inventory plugin '{self._file.name}' failed: {describe_exception(error)}"
            hint = getattr(error, "help", "") or self._requirements_hint(text)
            raise InventoryError([Diagnostic("inventory-plugin", text, Origin(source), help=hint)]) from error

    def _requirements_hint(self, error: str) -> str:
        """Return how to install what the plugin's collection requires, if its `error` may come from a lack of that."""
        if not ABSENT:  # no plugin has tried in vain to import a library
            return ""
        collection, separator, _ = self._file.path.rpartition("/plugins/inventory/")
        requirements = f"{collection}/requirements.txt"
        if not separator or not inputs.is_file(requirements):
            return ""
        if library_command() in error:  # the error already says how to install
            return ""
        command = library_command(requirements=requirements)
        return f"{', '.join(ABSENT)} cannot be imported; if that is why, run {command}"


def _trusted_if_text(scalar: Any) -> Any:
    if type(scalar) is str:
        return trusted(scalar, None)
    return scalar
