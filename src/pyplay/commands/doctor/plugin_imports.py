"""Find what a plugin imports, directly or through its collection's utilities, by reading its source."""

from __future__ import annotations

import ast
import warnings
from collections.abc import Iterator
from enum import IntEnum
from functools import cache
from pathlib import Path
from typing import NamedTuple

lazy from pyplay.language.collections.finder import Collections

_CONSTANTS = "ansible.constants"


class Need(IntEnum):
    """When the failure of an import stops a plugin."""

    OPTIONAL = 0  # it stands in a `try` or an `if`
    WHEN_CALLED = 1  # it stands in a function
    ALWAYS = 2


class Import(NamedTuple):
    """The import of `module`, or of its `member` unless that is "". `level` counts the leading dots."""

    module: str
    member: str
    need: Need
    level: int = 0


def outside_imports(path: Path, collections: Collections) -> Iterator[Import]:
    """Yield the imports of libraries and of `ansible.*` in the file `path` and in the utilities that it imports."""
    pending, seen = [(path, Need.ALWAYS)], {(path, Need.ALWAYS)}
    while pending:
        file, file_need = pending.pop()
        for statement in _imports(file):
            need, parts = min(file_need, statement.need), statement.module.split(".")
            if statement.level:
                package = file.parents[min(statement.level, len(file.parents)) - 1].joinpath(*parts)
            elif parts[0] == "ansible_collections" and (collection := collections.find(".".join(parts[1:3]))):
                package = Path(collection.path, *parts[3:])
            else:
                if parts[0] == "ansible" or not file.with_name(f"{parts[0]}.py").exists():
                    yield statement._replace(need=need)
                continue
            for stem in package, package / statement.member:
                for candidate in Path(f"{stem}.py"), stem / "__init__.py":
                    if (candidate, need) not in seen and candidate.is_file():
                        seen.add((candidate, need))
                        pending.append((candidate, need))


@cache
def syntax_error(path: Path) -> str:
    """Return why Python cannot compile the file `path`, with the line, or "" if it can."""
    try:
        with warnings.catch_warnings(action="ignore"):
            compile(source_of(path), path.name, "exec", dont_inherit=True)  # the parser misses a misplaced `continue`
    except (SyntaxError, ValueError) as error:
        return str(error)
    return ""


def parse_file(path: Path) -> ast.Module:
    """Return the syntax tree of a file. It is empty if the file is not valid Python."""
    try:
        with warnings.catch_warnings(action="ignore"):
            return ast.parse(source_of(path), path.name)
    except SyntaxError, ValueError:  # a module in another language
        return ast.Module()


@cache
def _imports(path: Path) -> list[Import]:
    """Return the imports in a file. Reading an attribute of `ansible.constants` counts as importing it."""
    imports: list[Import] = []
    constants: set[str] = set()  # the file's names for that module
    for node, need in _walk(parse_file(path), Need.ALWAYS):
        if isinstance(node, ast.Import):
            imports += [Import(alias.name, "", need) for alias in node.names]
            constants.update(alias.asname for alias in node.names if alias.asname and alias.name == _CONSTANTS)
        elif isinstance(node, ast.ImportFrom):
            imports += [Import(node.module or "", alias.name.strip("*"), need, node.level) for alias in node.names]
            constants.update(
                each.asname or each.name for each in node.names if f"{node.module}.{each.name}" == _CONSTANTS
            )
        elif (
            isinstance(node, ast.Attribute)
            and isinstance(node.ctx, ast.Load)
            and getattr(node.value, "id", "") in constants
        ):
            imports.append(Import(_CONSTANTS, node.attr, need))
    return imports


def _walk(node: ast.AST, need: Need) -> Iterator[tuple[ast.AST, Need]]:
    yield node, need
    if isinstance(node, (ast.Try, ast.If, ast.With)):
        need = Need.OPTIONAL
    elif isinstance(node, (ast.FunctionDef, ast.AsyncFunctionDef, ast.Lambda)):
        need = min(need, Need.WHEN_CALLED)
    for child in ast.iter_child_nodes(node):
        yield from _walk(child, need)


def source_of(path: Path) -> str:
    """Return the text of a file, or "" if it cannot be read."""
    try:
        return path.read_text("utf-8-sig", errors="replace")
    except OSError:
        return ""
