"""The environment into which plugin files are loaded. A process creates it when it needs its first plugin."""

from collections.abc import Callable, Sequence
from types import ModuleType
from typing import Any, cast

from yaml.representer import Representer, SafeRepresenter

from pyplay.base.config.settings import Settings
from pyplay.base.diagnostics.model import Diagnostic
from pyplay.base.source.text import MarkedText, SourceList, SourceMap
from pyplay.language.collections.finder import Collections
from pyplay.language.templating.atoms import AtomList
from pyplay.language.templating.context import NameView
from pyplay.language.templating.filters.yaml_dump import Dumper
from pyplay.language.templating.lazy import LazyList, LazyMap
from pyplay.language.templating.secrets import SecretTexts
from pyplay.plugins.api.ansible.utils.display import display_class
from pyplay.plugins.api.config import PluginConfig
from pyplay.plugins.api.run import PluginFinder, PluginRun
from pyplay.plugins.loading import process_pools
from pyplay.plugins.loading.documentation import PluginDocumentation
from pyplay.plugins.loading.importer import Importer
from pyplay.remote.module_utils.older_python import on_import, restore
lazy from pyplay.base.config.options import RunOptions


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
        finder: PluginFinder,
        options: RunOptions | None = None,
        secrets: SecretTexts | None = None,
    ) -> None:
        self.secrets = SecretTexts() if secrets is None else secrets
        self.config = PluginConfig(settings, self.secrets)
        display = display_class(on_warning, verbosity)
        run = PluginRun(settings or Settings(), options, verbosity, self.config, finder, self.secrets, display)
        _teach_pyyaml()
        restore()
        on_import("multiprocessing.popen_fork", process_pools.adjust)
        self.importer = Importer(run, module_utils=module_utils, collections=collections)
        self.documentation = PluginDocumentation(self.importer, collections, run.settings)

    @property
    def display(self) -> Any:
        """The `Display` that plugins share."""
        return self.importer.import_module("ansible.utils.display").Display()

    def load(self, path: str, name: str, package: str = "") -> ModuleType:
        """Run the plugin file at `path` as a module called `name`. Exceptions from its code propagate."""
        return self.importer.load(path, name, package)

    def options(self, kind: str, name: str, module: ModuleType, path: str) -> dict[str, Any]:
        """Return the options of the plugin `name` of `kind`, loaded as `module` from `path`."""
        definitions = self.documentation.options(module, path)
        self.config.initialize_plugin_configuration_definitions(kind, name, definitions)
        return definitions


def _teach_pyyaml() -> None:
    """Make PyYAML's own dumpers write pyplay's strings, dicts and lists as the plain types that they stand for.

    Our own `Dumper` is not affected: it has had its own table of representers since it was imported.
    """
    assert "yaml_multi_representers" in vars(Dumper)  # noqa: S101  # see above
    for representer in cast("list[Any]", [SafeRepresenter, Representer]):
        representer.add_multi_representer(MarkedText, _represent_text)
        for kind in LazyMap, SourceMap, NameView:
            representer.add_multi_representer(kind, SafeRepresenter.represent_dict)
        for kind in LazyList, SourceList, AtomList:
            representer.add_multi_representer(kind, SafeRepresenter.represent_list)


def _represent_text(dumper: Any, text: str) -> Any:
    return dumper.represent_str(str.__str__(text))
