"""Find the imports of a Python source file without running it."""

from __future__ import annotations

import ast
import re
from collections.abc import Iterator

from pyplay.base.dataclass import dataclass
lazy from pyplay.remote.ansible.module_utils.embed import EmbeddedResource, carrier_name

STATEMENT = re.compile(
    r"^(?P<indent>[ \t]*)(?:from[ ]+(?P<base>[.\w]+)[ ]+import[ ]+(?P<members>\([^)]*\)|[^\n]*)"
    r"|import[ ]+(?P<names>[\w.]+(?:[ ]+as[ ]+\w+)?(?:,[ ]*[\w.]+(?:[ ]+as[ ]+\w+)?)*)[ ]*(?:\#[^\n]*)?$)",
    re.MULTILINE,
)
TRIPLE_QUOTED = re.compile(r'"""[^"]*(?:"{1,2}[^"]+)*"""')
TOP_LEVEL_STATEMENT = re.compile(r"^(?:async[ ]+def|[\w@]+)", re.MULTILINE)
DEFINITIONS = frozenset({"def", "async def", "class", "@"})
_EMBED = "ansible.module_utils.embed"


@dataclass(frozen=True, slots=True)
class Import:
    """One import. For `from a.b import c`, `name` is `a.b` and `member` is `c`. The member may itself be a module.

    `name` is always absolute. `eager` is true if the import runs when the file is loaded, and false if it is inside a
    function.
    """

    name: str
    member: str
    eager: bool


def find_imports(tree: ast.Module, package: str = "") -> list[Import]:
    """Return the imports of a parsed file, in source order. Relative imports are resolved against `package`."""
    imports = list(_walk(tree, package, eager=True))
    if any(_EMBED in (entry.name, f"{entry.name}.{entry.member}") for entry in imports):
        imports += _embedded_files(tree, package or "ansible.modules")
    return imports


def _embedded_files(tree: ast.Module, package: str) -> Iterator[Import]:
    """Yield the parts for the files that calls of `EmbedManager.embed` request. A Python file can also be imported."""
    for node in ast.walk(tree):
        match node:
            case ast.Call(ast.Attribute(attr="embed"), [ast.Constant(str(dotted)), ast.Constant(str(resource))]):
                name = dotted.lstrip(".")
                home = _resolve_relative(package, len(dotted) - len(name), name)
                yield Import(carrier_name(home, resource), "", eager=False)
                if resource.endswith(".py"):
                    yield Import(EmbeddedResource(home, resource).python_module_ref, "", eager=False)
            case _:
                pass


def scan_imports(source: str, package: str = "") -> list[Import]:
    """Like `find_imports`, but about forty times faster, because it uses regular expressions instead of parsing.

    Use this only for pyplay's own files, where a test checks that both functions agree. Import statements must not
    contain backslashes or appear in class bodies, and multi-line strings must use triple double quotes.
    """
    imports: list[Import] = []
    source = TRIPLE_QUOTED.sub('""', source)
    for match in STATEMENT.finditer(source):
        eager = not match["indent"] or not _is_inside_definition(source, match.start())
        if match["names"] is not None:
            imports += [Import(name, "", eager) for name in _imported_names(match["names"])]
            continue
        dotted = match["base"]
        name = dotted.lstrip(".")
        base = _resolve_relative(package, len(dotted) - len(name), name)
        members = re.sub(r"#[^\n]*", "", match["members"]).strip().strip("()")
        imports += [Import(base, "" if member == "*" else member, eager) for member in _imported_names(members)]
    return imports


def _imported_names(text: str) -> list[str]:
    """Return the names in an import list: `a, b as c` gives `["a", "b"]`."""
    return [item.split()[0] for item in text.split(",") if item.strip()]


def _is_inside_definition(source: str, offset: int) -> bool:
    """Whether `offset` is inside a function or class, judging by the last unindented line before it."""
    line = offset
    while line > 0:
        line = source.rfind("\n", 0, line - 1) + 1
        opening = TOP_LEVEL_STATEMENT.match(source, line)
        if opening is not None:
            return opening[0] in DEFINITIONS
    return False


def _walk(node: ast.AST, package: str, *, eager: bool) -> Iterator[Import]:
    for child in ast.iter_child_nodes(node):
        if isinstance(child, ast.Import):
            for alias in child.names:
                yield Import(alias.name, "", eager)
        elif isinstance(child, ast.ImportFrom):
            base = _resolve_relative(package, child.level, child.module or "")
            for alias in child.names:
                yield Import(base, "" if alias.name == "*" else alias.name, eager)
        elif not isinstance(child, ast.expr):
            inside = isinstance(child, ast.FunctionDef | ast.AsyncFunctionDef)
            yield from _walk(child, package, eager=eager and not inside)


def _resolve_relative(package: str, level: int, module: str) -> str:
    """Return the absolute name of `module`, which `package` imports with `level` leading dots."""
    if not level:
        return module
    components = package.split(".")
    components = components[: len(components) - level + 1]
    return ".".join([*components, *([module] if module else [])])
