"""Inspect the syntax tree of a template or expression to find what it reads, without rendering it."""

from __future__ import annotations

from typing import TYPE_CHECKING, NamedTuple

import jinja2
from jinja2 import nodes

from pyplay.source.prefixes import BUILTIN_PREFIX
from pyplay.templating.compiler.codegen import parse_expression

if TYPE_CHECKING:
    from collections.abc import Iterator

PURE_LOOKUPS = frozenset({
    "config", "dict", "env", "indexed_items", "items", "list", "nested", "sequence", "subelements", "together",
})  # fmt: skip
"""The lookups whose results do not depend on anything that a task can change."""

_LOOKUPS = frozenset({"lookup", "query", "q"})
_INDIRECT_ACCESS = frozenset({"hostvars", "vars", *_LOOKUPS})
_FILE_CALLS = frozenset({
    "directory", "exists", "file", "fileglob", "is_dir", "is_file", "is_link", "is_mount", "is_same_file", "link",
    "link_exists", "mount", "realpath", "same_file",
})  # fmt: skip
_NAME_ARGUMENT_INDEX = {"map": 0, "reject": 0, "select": 0, "rejectattr": 1, "selectattr": 1}
_GUARDS = frozenset({"d", "default", "defined", "undefined", "select", "reject", "ternary", "type_debug"})
_BRANCHES = (nodes.If, nodes.CondExpr, nodes.And, nodes.Or, nodes.For, nodes.Macro, nodes.Assign, nodes.AssignBlock)
_IMPORTS = (nodes.Include, nodes.Import, nodes.FromImport, nodes.Extends)


class TextReads(NamedTuple):
    """The variables and files that a template reads.

    Attributes:
        names: The variables that the template may read.
        files: The template files that it includes.
        opaque: If the template may read more than `names` and `files`, the reason. Otherwise empty.
        strict: Whether the template fails unless all its variables are defined.
        random: Whether rendering the template twice may give different values.
        any_name: Whether the template computes variable names, and so may read any variable.
    """

    names: tuple[str, ...] = ()
    files: tuple[str, ...] = ()
    opaque: str = ""
    strict: bool = False
    random: bool = False
    any_name: bool = False


def analyze_text(jinja: jinja2.Environment, text: str, *, bare: bool = False) -> TextReads:
    """Return what the template `text` reads. If `bare` is true, `text` is an expression without `{{ }}`."""
    try:
        parts = list((parse_expression(jinja, text) if bare else jinja.parse(text)).find_all(nodes.Node))
    except (jinja2.TemplateSyntaxError, RecursionError):
        return TextReads(opaque="one of its templates cannot be parsed")
    names = [part.name for part in parts if isinstance(part, nodes.Name) and part.ctx == "load"]
    calls = {part.name.rpartition(".")[2] for part in parts if isinstance(part, nodes.Filter | nodes.Test)}
    calls.update(_string_constant(argument).rpartition(".")[2] for part in parts for argument in _named_call(part))
    is_indirect = not _INDIRECT_ACCESS.isdisjoint(names)
    if is_indirect:
        names += _candidate_names(parts)
    return TextReads(
        names=tuple(dict.fromkeys(names)),
        files=tuple(name for part in parts if (name := _included_file(part))),
        opaque="it reads files on the controller" if calls & _FILE_CALLS else next(_opaque_reasons(parts), ""),
        strict=not (is_indirect or calls & _GUARDS or any(isinstance(part, _BRANCHES) for part in parts)),
        any_name="vars" in names or any(_lookup_name(part) in ("vars", "varnames") for part in parts),
        random="now" in names or any("random" in call or call in ("shuffle", "strftime") for call in calls),
    )


def _named_call(part: nodes.Node) -> list[nodes.Expr]:
    """Return the argument that names a filter or test, as in `select('exists')`."""
    if isinstance(part, nodes.Filter) and part.name in _NAME_ARGUMENT_INDEX:
        return part.args[_NAME_ARGUMENT_INDEX[part.name] :][:1]
    return []


def _candidate_names(parts: list[nodes.Node]) -> Iterator[str]:
    """Yield everything that may be the name of a variable in `hostvars[x].name` or `lookup('vars', 'name')`."""
    for part in parts:
        word = part.attr if isinstance(part, nodes.Getattr) else _string_constant(part)
        if word.isidentifier():
            yield word


def _opaque_reasons(parts: list[nodes.Node]) -> Iterator[str]:
    for part in parts:
        if isinstance(part, nodes.Name) and part.name == "vars":
            yield "it computes variable names"
        elif isinstance(part, _IMPORTS) and not _included_file(part):
            yield "it computes a template name"
        elif "{{" in _string_constant(part):
            yield "it has a template within a template"
        elif (lookup := _lookup_name(part)) is not None and lookup not in PURE_LOOKUPS:
            yield f"it calls the lookup '{lookup}'"


def _included_file(part: nodes.Node) -> str:
    if isinstance(part, nodes.Call) and _lookup_name(part) == "template":
        return _string_constant(part.args[-1])
    return _string_constant(part.template) if isinstance(part, _IMPORTS) else ""


def _lookup_name(part: nodes.Node) -> str | None:
    if isinstance(part, nodes.Call) and isinstance(part.node, nodes.Name) and part.node.name in _LOOKUPS:
        return _string_constant(part.args[0]).removeprefix(BUILTIN_PREFIX) if part.args else ""
    return None


def _string_constant(part: nodes.Node) -> str:
    return part.value if isinstance(part, nodes.Const) and isinstance(part.value, str) else ""
