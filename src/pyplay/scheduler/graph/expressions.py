"""Inspect the syntax tree of a template or expression to find what it reads, without rendering it."""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

import jinja2
from jinja2 import nodes

from pyplay.base.source.syntax_trees import (
    IMPORTS,
    INDIRECT_ACCESS,
    candidate_names,
    lookup_name,
    parse_expression,
    string_constant,
)
from pyplay.language.templating.compiler.named_calls import named_calls
from pyplay.language.templating.effects import Effects, Reads, effects_by_name

_GUARDS = frozenset({"d", "default", "defined", "undefined", "select", "reject", "ternary", "type_debug"})
_BRANCHES = (nodes.If, nodes.CondExpr, nodes.And, nodes.Or, nodes.For, nodes.Macro, nodes.Assign, nodes.AssignBlock)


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
        tree = parse_expression(jinja, text) if bare else jinja.parse(text)
        parts = list(tree.find_all(nodes.Node))
        functions = {(kind, name): effects_by_name(kind, name) for kind, name, _ in named_calls(tree)}
    except jinja2.TemplateSyntaxError, RecursionError:
        return TextReads(opaque="one of its templates cannot be parsed")
    names = [part.name for part in parts if isinstance(part, nodes.Name) and part.ctx == "load"]
    calls = {name.rpartition(".")[2] for _, name in functions}
    lookups = [effects_by_name("lookup", name) for part in parts if (name := lookup_name(part))]
    varies = any(effects.reads in (Reads.RANDOM, Reads.CLOCK) for effects in functions.values())
    is_indirect = not INDIRECT_ACCESS.isdisjoint(names)
    if is_indirect:
        names += candidate_names(parts)
    return TextReads(
        names=tuple(dict.fromkeys(names)),
        files=tuple(name for part in parts if (name := _included_file(part))),
        opaque=next(_opaque_reasons(parts, functions), ""),
        strict=not (is_indirect or calls & _GUARDS or any(isinstance(part, _BRANCHES) for part in parts)),
        any_name="vars" in names or any(effects.reads is Reads.VARIABLES for effects in lookups),
        random=varies or "now" in names or any("random" in call for call in calls),
    )


def _opaque_reasons(parts: list[nodes.Node], functions: dict[tuple[str, str], Effects]) -> Iterator[str]:
    for (kind, name), effects in functions.items():
        if effects.reads is Reads.ANYTHING:
            yield f"it calls the {kind} '{name}'"
        elif effects.may_read_files:
            yield "it reads files on the controller"
    for part in parts:
        if isinstance(part, nodes.Name) and part.name == "vars":
            yield "it computes variable names"
        elif isinstance(part, IMPORTS) and not _included_file(part):
            yield "it computes a template name"
        elif "{{" in string_constant(part):
            yield "it has a template within a template"
        elif (lookup := lookup_name(part)) is not None and not effects_by_name("lookup", lookup).is_fixed:
            yield f"it calls the lookup '{lookup}'"


def _included_file(part: nodes.Node) -> str:
    if isinstance(part, nodes.Call) and lookup_name(part) == "template":
        return string_constant(part.args[-1])
    return string_constant(part.template) if isinstance(part, IMPORTS) else ""
