"""Compile and load an action, become or connection plugin, and import the libraries that it uses.

Some methods run in a *trial process*: a short-lived fork in which the plugin's code cannot harm the worker.
"""

import ast
import os
import signal
import sys
import threading
from collections.abc import Mapping
from functools import cache, cached_property
from importlib.util import find_spec
from types import CodeType, ModuleType
from typing import Any

from pyplay.base.source import inputs
from pyplay.language.collections.finder import COLLECTIONS_PACKAGE
from pyplay.plugins.isolation.containment import contain_errors
from pyplay.plugins.loading.class_plugins import (
    CLASS_NAMES,
    PLUGIN_FAILURES,
    LoadedPlugin,
    PluginFile,
    report_load_errors,
)
lazy from pyplay.plugins.loading.environment import PluginEnvironment
lazy from pyplay.plugins.loading.importer import Importer


class PluginCode:
    """A plugin's source. Creating this object runs none of the plugin's code. Raises PlaybookError.

    `definitions` holds the plugin's documented options once it has been loaded.
    """

    def __init__(self, file: PluginFile, plugin_env: PluginEnvironment) -> None:
        self.file, self.plugin_env = file, plugin_env
        with report_load_errors(file):
            self.source = inputs.read_bytes(file.path)
        self.definitions: Mapping[str, Any] | None = None

    def compiled(self) -> CodeType:
        """Return the plugin's code, which later forks inherit. Raises PlaybookError."""
        with report_load_errors(self.file):
            return _compiled(self.source, self.file.path)

    def fresh(self, importer: Importer | None = None) -> LoadedPlugin:
        """Execute the plugin in a new module, so that it shares no state with earlier calls. Raises PlaybookError."""
        file, code = self.file, self.compiled()
        with report_load_errors(file):
            module = self._run(code, importer)
            if self.definitions is None:
                self.definitions = self.plugin_env.options(file.kind, file.name, module, file.path)
            return LoadedPlugin(file, getattr(module, CLASS_NAMES[file.kind]), self.definitions, self.plugin_env)

    def has_foreign_imports(self) -> bool:
        """Whether `import_libraries` would run code of a project, a collection or a library that is not loaded yet."""
        return any(self._is_foreign(name) for node in self._imports for name in _imported_names(node))

    def _is_foreign(self, name: str) -> bool:
        package = name.partition(".")[0]
        if package in ("", COLLECTIONS_PACKAGE):
            return True
        if package == "ansible":
            return self.plugin_env.importer.is_users_module(name)
        return package not in sys.stdlib_module_names and package not in sys.modules and find_spec(package) is not None

    @cached_property
    def _imports(self) -> list[ast.Import | ast.ImportFrom]:
        """The imports at the top level of the file, including those directly inside a top-level `try`."""
        tree = ast.parse(self.source, self.file.path)
        nodes = (node for top in tree.body for node in (top.body if isinstance(top, ast.Try) else [top]))
        return [node for node in nodes if isinstance(node, (ast.Import, ast.ImportFrom))]

    def import_libraries(self) -> bool:
        """Run the file's top-level imports, so that later calls find the libraries loaded.

        Returns False if an import raised anything other than ImportError.
        """
        for node in self._imports:
            try:
                self._run(compile(ast.Module([node], []), self.file.path, "exec", dont_inherit=True))
            except ImportError:
                continue
            except PLUGIN_FAILURES:
                return False
        return True

    def imports_are_harmless(self, seconds: float) -> bool:
        """Import the libraries, and return whether that left the process-wide state unchanged.

        Runs in a trial process.
        """
        modules = [vars(module) for module in sys.modules.values() if type(module) is ModuleType]
        functions = [(names, name, value) for names in modules for name, value in names.items() if callable(value)]
        with contain_errors(self.file, "its setup", seconds):
            before = _process_state()
            is_loaded = self.import_libraries()
            is_same = before == _process_state()
        return is_loaded and is_same and all(names.get(name) is value for names, name, value in functions)

    def documented_options(self, seconds: float) -> Mapping[str, Any]:
        """Load the plugin, and return its options. Runs in a trial process. Raises AuthorError."""
        with contain_errors(self.file, "its setup", seconds):
            return self.fresh().definitions

    def _run(self, code: CodeType, importer: Importer | None = None) -> ModuleType:
        name = self.file.module
        return (importer or self.plugin_env.importer).load_code(code, name, name.rpartition(".")[0])


@cache
def _compiled(source: bytes, path: str) -> CodeType:
    return compile(source, path, "exec", dont_inherit=True)


def _imported_names(node: ast.Import | ast.ImportFrom) -> list[str]:
    """Return the names of the modules that a statement may import. A relative one starts with a dot."""
    if isinstance(node, ast.Import):
        return [alias.name for alias in node.names]
    module = "." * node.level + (node.module or "")
    return [module, *(f"{module}.{alias.name}" for alias in node.names)]


def _process_state() -> tuple[Any, ...]:
    handlers = [signal.getsignal(number) for number in signal.valid_signals()]
    return dict(os.environ), os.getcwd(), threading.active_count(), handlers, sys.stdout, sys.stderr  # noqa: PTH109
