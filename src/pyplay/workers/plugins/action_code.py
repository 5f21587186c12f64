"""Marks the statements of an action plugin that could affect other hosts, so that it forks before the first one.

A call begins in a thread of the worker, and most calls end there. The marks guard against accidents, not against
attacks: plugins are trusted code.
"""

from __future__ import annotations

import ast
from typing import TYPE_CHECKING, Any

from pyplay.source.shapes import is_list
from pyplay.workers.plugins.plugin_code import top_imports

if TYPE_CHECKING:
    from collections.abc import Iterator
    from types import CodeType

ISOLATE, CHANGE, RESUME = "__pyplay_isolate__", "__pyplay_change__", "__pyplay_resume__"
"""The global functions that marked code calls: before a far-reaching statement, on an object whose attribute it
sets, and where it handles an exception."""

_HARMLESS = tuple(f"{name}." for name in (
    "__future__", "base64", "collections", "copy", "datetime", "hashlib", "json", "re", "shlex", "typing",
    "functools", "io", "ipaddress", "itertools", "pathlib", "string", "textwrap", "traceback", "urllib.parse", "uuid",
    "os.environ.get", "os.getenv", "os.linesep", "os.path", "os.sep", "sys.version_info", "time.monotonic", "time.time",
    "ansible.constants", "ansible.errors", "ansible.plugins.action", "ansible.template", "ansible.utils",
    *(f"ansible.module_utils.{name}" for name in ("_text", "common", "parsing", "six")),
))  # fmt: skip
_FAR_REACHING = frozenset({
    "__builtins__", "__dict__", "__import__", "_shared_loader_obj", "delattr", "environment", "eval", "exec", "exit",
    "globals", "input", "prompt", "prompt_until", "quit", "setattr", "vars",
    "_variable_manager", "get_variable_manager",
    "__del__", "__exit__", "open",  # the worker's copy of the call would run these, or flush the file, once more
})  # fmt: skip
_NOT_RUN = ("annotation", "returns")  # fields that only name a class
_BLOCKS = ("body", "orelse", "finalbody")


def needs_libraries(source: bytes) -> bool:
    """Whether the file imports anything at its top that is not known to be harmless."""
    return not all(_is_harmless(full) for node in top_imports(ast.parse(source)) for _, full in _imports(node))


def marked(source: bytes, path: str, *, has_libraries: bool) -> CodeType:
    """Compile a plugin with its marks. With `has_libraries`, the imports at its top have been run and did no harm."""
    tree = ast.parse(source, path)
    _Marker(tree, top_imports(tree) if has_libraries else []).visit(tree)
    return compile(ast.fix_missing_locations(tree), path, "exec", dont_inherit=True)


class _Marker(ast.NodeVisitor):
    def __init__(self, tree: ast.Module, imported: list[ast.stmt]) -> None:
        self._imported = imported
        self._meanings: dict[str, set[str]] = {}
        for node in ast.walk(tree):
            for name, full in _imports(node):
                is_bare = isinstance(node, ast.Import) and full.partition(".")[0] == name
                self._meanings.setdefault(name, set()).add(name if is_bare else full)

    def generic_visit(self, node: ast.AST) -> None:
        blocks: dict[str, list[Any]] = {name: vars(node)[name] for name in _BLOCKS if is_list(vars(node).get(name))}
        reaching = {each for block in blocks.values() for each in block if self._reaches_far(each)}
        super().generic_visit(node)
        for name, block in blocks.items():
            statements = [part for each in block for part in ([_mark(ISOLATE, each)] * (each in reaching) + [each])]
            if block and (name == "finalbody" or isinstance(node, ast.ExceptHandler)):
                statements.insert(0, _mark(RESUME, block[0]))
            setattr(node, name, statements)
        if isinstance(node, ast.Attribute) and not isinstance(node.ctx, ast.Load):
            node.value = ast.copy_location(ast.Call(ast.Name(CHANGE, ast.Load()), [node.value], []), node.value)

    def _reaches_far(self, node: Any) -> bool:
        """Whether a statement or an expression may affect others. The statements inside it do not count."""
        if isinstance(node, (ast.Import, ast.ImportFrom)):
            is_done = node in self._imported and node.names[0].name != "*"
            return not is_done and not all(_is_harmless(full) or full == "os" for _, full in _imports(node))
        if isinstance(node, ast.While):  # it might never end
            return True
        if _opens_for_reading(node):
            return any(map(self._reaches_far, [*node.args, *node.keywords]))
        if isinstance(node, ast.Subscript) and not isinstance(node.ctx, ast.Load) and _root(node) in self._meanings:
            return True
        name, *members = _dotted(node)
        if not _FAR_REACHING.isdisjoint([name, *members, getattr(node, "attr", ""), getattr(node, "name", "")]):
            return True
        if name in self._meanings:
            return not all(_is_harmless(".".join([full, *members])) for full in self._meanings[name])
        return any(map(self._reaches_far, _parts(node)))


def _parts(node: ast.AST) -> Iterator[ast.AST]:
    for field, value in ast.iter_fields(node):
        members: list[Any] = value if is_list(value) else [value]
        for each in members if field not in _NOT_RUN else ():
            if isinstance(each, ast.AST) and not isinstance(each, (ast.stmt, ast.ExceptHandler)):
                yield each


def _mark(function: str, place: ast.stmt) -> ast.stmt:
    return ast.copy_location(ast.Expr(ast.Call(ast.Name(function, ast.Load()), [], [])), place)


def _is_harmless(full_name: str) -> bool:
    return f"{full_name}.".startswith(_HARMLESS)


def _opens_for_reading(node: Any) -> bool:
    if not (isinstance(node, ast.Call) and _dotted(node.func) == ["open"]):
        return False
    modes = [*node.args[1:2], *(each.value for each in node.keywords if each.arg in ("mode", None))]
    return all(isinstance(mode, ast.Constant) and mode.value in ("r", "rb", "rt") for mode in modes)


def _imports(node: ast.AST) -> Iterator[tuple[str, str]]:
    """Yield each name that an import binds, with the full name of what it imports."""
    if isinstance(node, ast.ImportFrom):
        for alias in node.names:
            yield alias.asname or alias.name, f"{'.' * node.level}{node.module}.{alias.name}"
    elif isinstance(node, ast.Import):
        for alias in node.names:
            yield alias.asname or alias.name.partition(".")[0], alias.name


def _dotted(node: ast.AST) -> list[str]:
    """Return the names in `a.b.c`. The first is empty if `node` is another kind of expression."""
    if isinstance(node, ast.Attribute):
        return [*_dotted(node.value), node.attr]
    return [node.id if isinstance(node, ast.Name) else ""]


def _root(node: ast.AST) -> str:
    """Return `a` for `a.b[c]` and the like."""
    while isinstance(node, (ast.Attribute, ast.Subscript)):
        node = node.value
    return getattr(node, "id", "")
