"""The filters and tests that a template names, including those passed as arguments (`map('upper')`)."""

from __future__ import annotations

from typing import TYPE_CHECKING

from jinja2 import nodes

if TYPE_CHECKING:
    from collections.abc import Iterator

_FILTER_CALLERS = frozenset({"map"})
_TEST_CALLERS = {"select": 0, "reject": 0, "selectattr": 1, "rejectattr": 1}
"""Filters that take the name of a test, and which of their arguments that is."""

_SOFT = (nodes.CondExpr, nodes.If)


def named_calls(node: nodes.Node, *, soft: bool = False) -> Iterator[tuple[str, str, bool]]:
    """Yield kind and name of every filter and test that a tree calls, and whether it is sure to be called."""
    if isinstance(node, nodes.Filter):
        yield "filter", node.name, not soft
        yield from _named(node, soft=soft)
    elif isinstance(node, nodes.Test):
        yield "test", node.name, not soft
    for child in node.iter_child_nodes():
        yield from named_calls(child, soft=soft or isinstance(node, _SOFT))


def _named(node: nodes.Filter, *, soft: bool) -> Iterator[tuple[str, str, bool]]:
    """Yield the filter or test whose name is an argument of a filter."""
    constants = [arg.value if isinstance(arg, nodes.Const) else None for arg in node.args]
    if node.name in _FILTER_CALLERS and constants and isinstance(constants[0], str):
        yield "filter", constants[0], not soft
    at = _TEST_CALLERS.get(node.name)
    if at is not None and len(constants) > at and isinstance(name := constants[at], str):
        yield "test", name, not soft
