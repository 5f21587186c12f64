"""The filters and tests that a template names, including those passed as arguments (`map('upper')`)."""

from collections.abc import Iterator

from jinja2 import nodes

_FILTER_CALLERS = frozenset({"map"})
_TEST_CALLERS = {"select": 0, "reject": 0, "selectattr": 1, "rejectattr": 1}
"""Filters that take the name of a test, with the position of that argument."""

_CONDITIONAL_NODES = (nodes.CondExpr, nodes.If)


def named_calls(node: nodes.Node, *, conditional: bool = False) -> Iterator[tuple[str, str, bool]]:
    """Yield `(kind, name, is_certain)` for every filter and test that the tree `node` calls.

    A call is not certain if it is inside an `if` statement or expression.
    """
    if isinstance(node, nodes.Filter):
        yield "filter", node.name, not conditional
        yield from _named_in_arguments(node, conditional=conditional)
    elif isinstance(node, nodes.Test):
        yield "test", node.name, not conditional
    for child in node.iter_child_nodes():
        yield from named_calls(child, conditional=conditional or isinstance(node, _CONDITIONAL_NODES))


def _named_in_arguments(node: nodes.Filter, *, conditional: bool) -> Iterator[tuple[str, str, bool]]:
    """Yield the filter or test whose name is an argument of a filter."""
    constants = [arg.value if isinstance(arg, nodes.Const) else None for arg in node.args]
    if node.name in _FILTER_CALLERS and constants and isinstance(constants[0], str):
        yield "filter", constants[0], not conditional
    at = _TEST_CALLERS.get(node.name)
    if at is not None and len(constants) > at and isinstance(name := constants[at], str):
        yield "test", name, not conditional
