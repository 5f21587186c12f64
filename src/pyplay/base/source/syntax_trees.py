"""Parse an expression, and read single nodes of a template's syntax tree."""

from collections.abc import Iterator

import jinja2
from jinja2 import nodes
from jinja2.parser import Parser

from pyplay.base.source.prefixes import BUILTIN_PREFIX

_LOOKUPS = frozenset({"lookup", "query", "q"})
INDIRECT_ACCESS = frozenset({"hostvars", "vars", *_LOOKUPS})
IMPORTS = (nodes.Include, nodes.Import, nodes.FromImport, nodes.Extends)


def parse_expression(environment: jinja2.Environment, text: str) -> nodes.Template:
    """Return the tree of a template that consists only of the expression `text`. Raises jinja2.TemplateSyntaxError."""
    parser = Parser(environment, text, state="variable")
    expression = parser.parse_expression()
    if not parser.stream.eos:
        token = parser.stream.current
        raise jinja2.TemplateSyntaxError(f"'{token.value}' after the end of the expression", token.lineno)
    tree = nodes.Template([nodes.Output([expression], lineno=1)], lineno=1)
    tree.set_environment(environment)
    return tree


def candidate_names(parts: list[nodes.Node]) -> Iterator[str]:
    """Yield everything that may be the name of a variable in `hostvars[x].name` or `lookup('vars', 'name')`."""
    for part in parts:
        word = part.attr if isinstance(part, nodes.Getattr) else string_constant(part)
        if word.isidentifier():
            yield word


def lookup_name(part: nodes.Node) -> str | None:
    """Return the name of the lookup that `part` calls, "" if it is computed, or None if `part` is no such call."""
    if isinstance(part, nodes.Call) and isinstance(part.node, nodes.Name) and part.node.name in _LOOKUPS:
        return string_constant(part.args[0]).removeprefix(BUILTIN_PREFIX) if part.args else ""
    return None


def string_constant(part: nodes.Node) -> str:
    """Return the text of a string constant, or "" for any other node."""
    return part.value if isinstance(part, nodes.Const) and isinstance(part.value, str) else ""
