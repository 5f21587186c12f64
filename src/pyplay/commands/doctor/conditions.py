"""Find the conditions whose result is not boolean. ansible-core tested these for truth until 2.18."""

import re
from collections.abc import Iterator

from jinja2 import nodes

from pyplay.base.source.prefixes import short_name
from pyplay.base.source.shapes import is_list, is_map
from pyplay.language.templating.syntax import has_template

_FILTERS = frozenset({
    "basename", "count", "difference", "dirname", "float", "int", "intersect", "join", "length", "list", "lower", "map",
    "regex_findall", "regex_replace", "regex_search", "reject", "rejectattr", "replace", "select", "selectattr", "sort",
    "split", "string", "trim", "union", "unique", "upper",
})  # fmt: skip
_METHODS = frozenset({"count", "find", "keys", "lower", "split", "splitlines", "strip", "upper", "values"})
_RESULT_KEYS = frozenset({"rc", "stderr", "stderr_lines", "stdout", "stdout_lines"})
_STRING = re.compile(r"""'[^']*'|"[^"]*\"""")


def has_bare_template(condition: str) -> bool:
    """Whether a condition has `{{ }}` around only a part of it, and outside its strings."""
    text = condition.strip()
    return "{{" in _STRING.sub("", text) and not (text.startswith(("{{", "{%")) and text.endswith(("}}", "%}")))


def is_literal_non_boolean(value: object) -> bool:
    """Whether a variable's unrendered value is a number, plain text, a list or a mapping."""
    if isinstance(value, str):
        return not has_template(value)
    return type(value) in (int, float) or is_list(value) or is_map(value)


def results(node: nodes.Node) -> Iterator[nodes.Node]:
    """Yield the parts of an expression whose value may become its result."""
    match node:
        case nodes.And(left=first, right=second) | nodes.Or(left=first, right=second):
            yield from (*results(first), *results(second))
        case nodes.CondExpr(expr1=first, expr2=nodes.Node() as second):
            yield from (*results(first), *results(second))
        case nodes.Template(body=[nodes.Output(nodes=[only])]):
            yield from results(only)
        case _:
            yield node


def is_never_boolean(node: nodes.Node) -> bool:
    """Whether an expression is known to give a number, text, a list or a mapping."""
    match node:
        case nodes.Const(value=value):
            return not isinstance(value, bool)
        case nodes.Filter(name=name):
            return short_name(name) in _FILTERS
        case nodes.Call(node=nodes.Getattr(attr=name)):
            return name in _METHODS
        case nodes.Getattr(attr=name) | nodes.Getitem(arg=nodes.Const(value=name)):
            return name in _RESULT_KEYS
        case _:
            return isinstance(node, (nodes.List, nodes.Dict, nodes.Tuple, nodes.Concat, nodes.BinExpr))
