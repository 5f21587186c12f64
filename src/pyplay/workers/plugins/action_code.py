"""The code of one action plugin: loaded once, and run anew for each call so that hosts share none of its state."""

from __future__ import annotations

import ast
from types import ModuleType
from typing import TYPE_CHECKING, Any

from pyplay.source import outside
from pyplay.startup.dataclass import replace

if TYPE_CHECKING:
    from pyplay.templating.plugins.class_plugins import LoadedPlugin

_CHANGING_CALLS = ("environ.update", "environ.pop", "environ.setdefault", "environ.clear", "chdir")


class ActionCode:
    """A loaded action plugin.

    `changes_process` says that its source assigns to members of imported things, or changes the environment or the
    current directory. `patched` are the modules and classes that it assigns to.
    """

    def __init__(self, loaded: LoadedPlugin) -> None:
        self.loaded = loaded
        tree = ast.parse(outside.read_bytes(loaded.file.path), loaded.file.path)
        self._code = compile(tree, loaded.file.path, "exec", dont_inherit=True)
        nodes = list(ast.walk(tree))
        imported = _imported(nodes)
        targets = {target for node in nodes if (target := _target(node)).partition(".")[0] in imported}
        calls = (ast.unparse(node.func) for node in nodes if isinstance(node, ast.Call))
        self.changes_process = bool(targets) or any(call.endswith(_CHANGING_CALLS) for call in calls)
        owners = [self._find(target, imported) for target in targets]
        self.patched: list[ModuleType | type] = [owner for owner in owners if isinstance(owner, (ModuleType, type))]

    def fresh(self) -> LoadedPlugin:
        """Return the plugin with a module and a class that no other call has. Raises whatever its code raises."""
        name = self.loaded.file.module
        module = self.loaded.world.importer.load_code(self._code, name, name.rpartition(".")[0])
        return replace(self.loaded, cls=module.ActionModule)

    def _find(self, target: str, imported: dict[str, str]) -> Any:
        """Return the object that a dotted name in the source stands for, None if it cannot be imported."""
        first, *rest = target.split(".")
        words, found = [*imported[first].split("."), *rest], None
        load = self.loaded.world.importer.import_module
        try:
            for count, word in enumerate(words, 1):
                found = getattr(found, word) if hasattr(found, word) else load(".".join(words[:count]))
        except (ImportError, ValueError):
            return None
        return found


def _imported(nodes: list[ast.AST]) -> dict[str, str]:
    """Return the full name of each name that an import binds."""
    names: dict[str, str] = {}
    for node in nodes:
        if isinstance(node, ast.ImportFrom):
            names.update({alias.asname or alias.name: f"{node.module}.{alias.name}" for alias in node.names})
        elif isinstance(node, ast.Import):
            for alias in node.names:
                top = alias.name.partition(".")[0]
                names[alias.asname or top] = alias.name if alias.asname else top
    return names


def _target(node: ast.AST) -> str:
    """Return the expression whose member `node` sets or deletes; an empty text for other nodes."""
    if isinstance(node, (ast.Attribute, ast.Subscript)) and not isinstance(node.ctx, ast.Load):
        return ast.unparse(node.value)
    if isinstance(node, ast.Call) and node.args and getattr(node.func, "id", "") == "setattr":
        return ast.unparse(node.args[0])
    return ""
