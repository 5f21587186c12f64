"""The environment into which plugin files are loaded. A process creates it when it needs its first plugin."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from pyplay.plugins.api import secrets as secrets_api
from pyplay.plugins.api.command_line import command_line
from pyplay.plugins.api.config import PluginConfig
from pyplay.plugins.api.serializing import teach_pyyaml
from pyplay.plugins.api.table import contents_table
from pyplay.plugins.loading.documentation import PluginDocumentation
from pyplay.plugins.loading.importer import Importer
from pyplay.templating.secrets import SecretTexts

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence
    from types import ModuleType

    from pyplay.config.options import RunOptions
    from pyplay.content.collection_finder import Collections
    from pyplay.diagnostics.model import Diagnostic
    from pyplay.plugins.api.loaders import PluginFinder


class PluginEnvironment:
    """Loads plugin files with our `ansible.*` modules available to them, and stores their documented options."""

    def __init__(
        self,
        settings: Any,
        on_warning: Callable[[Diagnostic], None],
        *,
        verbosity: int = 0,
        module_utils: Sequence[str] = (),
        collections: Collections | None = None,
        finder: PluginFinder | None = None,
        options: RunOptions | None = None,
        secrets: SecretTexts | None = None,
    ) -> None:
        self.secrets = run_secrets = SecretTexts() if secrets is None else secrets
        self.config = PluginConfig(settings, run_secrets)
        table = contents_table(settings, on_warning, verbosity, config=self.config, finder=finder)
        table["ansible.module_utils.secrets"] = lambda: secrets_api.contents(run_secrets)
        teach_pyyaml()
        if options is not None:
            table["ansible.context"] = lambda: {"CLIARGS": command_line(options, settings)}
        self.importer = Importer(table, module_utils=module_utils, collections=collections)
        self.documentation = PluginDocumentation(self.importer, collections)

    @property
    def display(self) -> Any:
        """The `Display` that plugins share."""
        return self.importer.import_module("ansible.utils.display").Display()

    def offer(self, modules: Mapping[str, Callable[[], Mapping[str, Any]]]) -> None:
        """Make more `ansible.*` modules importable. `modules` maps each name to a function that returns its members."""
        self.importer.offer(modules)

    def load(self, path: str, name: str, package: str = "") -> ModuleType:
        """Run the plugin file at `path` as a module called `name`. Exceptions from its code propagate."""
        return self.importer.load(path, name, package)

    def options(self, kind: str, name: str, module: ModuleType, path: str) -> dict[str, Any]:
        """Return the options of the plugin `name` of `kind`, loaded as `module` from `path`."""
        definitions = self.documentation.options(module, path)
        self.config.initialize_plugin_configuration_definitions(kind, name, definitions)
        return definitions
