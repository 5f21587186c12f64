"""Load the inventory plugins of users and collections, and adapt them to our `SourceParser` protocol."""

from __future__ import annotations

import os
from typing import TYPE_CHECKING, Any

from pyplay.base.config.ini import read_ini
from pyplay.base.dataclass import dataclass
from pyplay.base.diagnostics.errors import AuthorError, InventoryError
from pyplay.base.diagnostics.model import Diagnostic, Origin
from pyplay.base.source import inputs
from pyplay.base.source.prefixes import short_name
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE, split_name
from pyplay.language.collections.homes import full_name
from pyplay.language.inventory.fragment import Fragment
from pyplay.language.inventory.parsers import document
from pyplay.plugins.api.ansible.inventory.data import InventoryData
from pyplay.plugins.api.ansible.parsing.dataloader import DataLoader
from pyplay.plugins.api.ansible.plugins.inventory import Cacheable
from pyplay.plugins.api.ansible.utils.display import display_class
from pyplay.plugins.api.plugin_options import PluginOptions
from pyplay.plugins.loading.documentation import CACHE_OPTIONS

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from pyplay.base.config.settings import Settings
    from pyplay.language.collections.finder import Collections
    from pyplay.language.inventory.context import ParseContext
    from pyplay.language.templating.secrets import SecretTexts
    from pyplay.plugins.api.inventory_cache import FindCache
    from pyplay.plugins.loading.environment import PluginEnvironment


class PluginLoader(DataLoader):
    """The `loader` that inventory plugins receive. It decrypts files, and reads each only once per inventory load."""

    def __init__(self, context: ParseContext) -> None:
        super().__init__()
        self._context = context

    def document(self, path: str) -> Any:
        """Return the contents of a YAML file."""
        return document(path, self._context)

    def load_from_file(self, file_name: str, cache: Any = None, unsafe: bool = False, *_: Any, **__: Any) -> Any:  # noqa: FBT001, FBT002
        """Return the contents of a YAML file."""
        del cache, unsafe
        return document(self.path_dwim(file_name), self._context)


@dataclass(frozen=True)
class PluginParser:
    """A loaded inventory plugin, adapted to `SourceParser`.

    `make` creates an instance of the plugin's class, and `definitions` are its documented options.
    """

    name: str
    make: Callable[[], Any]
    definitions: Mapping[str, Any]
    find_cache: FindCache | None = None
    secrets: SecretTexts | None = None

    def accepts(self, source: str, context: ParseContext, /) -> bool:
        """See `SourceParser`."""
        plugin = self._plugin(source, context, Fragment())
        return inputs.constant(("accepts", self.name, source), lambda: bool(plugin.verify_file(source)))

    def parse(self, source: str, context: ParseContext, /) -> Fragment:
        """See `SourceParser`."""
        return inputs.answer(("inventory", self.name, source), lambda: self._parse(source, context))

    def _parse(self, source: str, context: ParseContext) -> Fragment:
        fragment = Fragment()
        plugin = self._plugin(source, context, fragment)
        try:
            plugin.parse(InventoryData(fragment, context), PluginLoader(context), source, cache=not context.fresh)
            if isinstance(plugin, Cacheable):
                plugin.update_cache_if_changed()
        except AuthorError:
            raise
        except Exception as error:  # plugin code may raise anything
            text = f"the inventory plugin '{self.name}' failed: {str(error) or type(error).__name__}"
            raise InventoryError([Diagnostic("inventory-plugin", text, Origin(source))]) from error
        return fragment

    def _plugin(self, source: str, context: ParseContext, fragment: Fragment) -> Any:
        plugin = self.make()
        plugin._load_name = self.name  # noqa: SLF001  # attributes of Ansible's plugin API
        plugin._display = plugin.display = display_class(context.on_warning)()  # noqa: SLF001
        plugin._context, plugin._fragment, plugin._source = context, fragment, source  # noqa: SLF001
        plugin._find_cache = self.find_cache  # noqa: SLF001
        path = context.settings.config_file
        definitions = _with_settings(self.definitions, context.settings)
        plugin._options = PluginOptions(definitions, lambda: read_ini(path), secrets=self.secrets)  # noqa: SLF001
        return plugin


def _with_settings(definitions: Mapping[str, Any], settings: Settings) -> dict[str, Any]:
    """Return `definitions`, with the user's `inventory_cache*` settings as the defaults of the cache options."""
    merged = dict(definitions)
    for name in CACHE_OPTIONS & definitions.keys():
        if f"inventory_{name}" in settings.origins:
            merged[name] = {**definitions[name], "default": getattr(settings, f"inventory_{name}")}
    return merged


class InventoryPlugins:
    """Finds inventory plugins, first in `directories` and then in collections.

    `plugin_env` returns the environment into which the plugins' files are loaded.
    """

    def __init__(
        self,
        collections: Collections,
        plugin_env: Callable[[], PluginEnvironment],
        directories: Sequence[str] = (),
        find_cache: FindCache | None = None,
    ) -> None:
        self._find_cache = find_cache
        self._collections, self._plugin_env, self._directories = collections, plugin_env, directories
        self._parsers: dict[str, PluginParser | None] = {}

    def find(self, name: str) -> PluginParser | None:
        """Return the parser called `name`, or None if there is none.

        Raises AuthorError if it cannot be loaded.
        """
        if name not in self._parsers:
            self._parsers[name] = self._find(name)
        return self._parsers[name]

    def _find(self, name: str) -> PluginParser | None:
        if "." not in name:
            for directory in self._directories:
                path = os.path.join(directory, f"{name}.py")  # noqa: PTH118  # str paths
                if inputs.is_file(path):
                    return self._load(name, path, "ansible.plugins.inventory", name)
        full = full_name("inventory", short_name(name)) or (name if split_name(name) else None)
        resolved = self._collections.resolve("inventory", full) if full else None
        parts = split_name(resolved.name) if resolved is not None and resolved.path else None
        if resolved is None or parts is None:
            return None
        return self._load(resolved.name, resolved.path, f"{COLLECTIONS_PACKAGE}.{parts[0]}.plugins.inventory", parts[1])

    def _load(self, name: str, path: str, package: str, stem: str) -> PluginParser:
        try:
            plugin_env = self._plugin_env()
            module = plugin_env.load(path, f"{package}.{stem}", package)
            make = module.InventoryModule
        except Exception as error:  # plugin code may raise anything
            text = f"the inventory plugin '{name}' cannot be loaded: {type(error).__name__}: {error}"
            raise InventoryError([Diagnostic("broken-plugin", text, Origin(path))]) from error
        definitions = plugin_env.options("inventory", name, module, path)
        return PluginParser(name, make, definitions, self._find_cache, plugin_env.secrets)
