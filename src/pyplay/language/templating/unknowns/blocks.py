"""Which `{% if %}` and `{% for %}` blocks a plan may skip, if they depend on an unknown, to render the text after them.

That text is known only if the block has no effect besides its output. So this lists what is safe inside a block.
"""

from __future__ import annotations

from jinja2 import nodes

_STATEMENTS = (nodes.If, nodes.For, nodes.Output)
_READING_CALLS = frozenset({
    "count", "endswith", "find", "format", "get", "index", "items", "join", "keys", "lower", "lstrip", "range",
    "replace", "rsplit", "rstrip", "split", "splitlines", "startswith", "strip", "title", "upper", "values",
})  # fmt: skip
# An apply replays random values in their order, so a skipped one would shift those after it.
_RANDOM_FILTERS = frozenset({"password_hash", "random", "shuffle", "vault"})


def has_only_output(block: nodes.If | nodes.For) -> bool:
    """Whether `block` sets no variable for later text, and calls nothing that may change a value."""
    return all(_is_safe(node, in_loop=isinstance(block, nodes.For)) for node in block.find_all(nodes.Node))


def _is_safe(node: nodes.Node, *, in_loop: bool) -> bool:
    if isinstance(node, nodes.Assign):  # a loop has its own scope, except for the attributes of a namespace
        return in_loop and not isinstance(node.target, nodes.NSRef)
    if isinstance(node, nodes.Stmt):
        return isinstance(node, _STATEMENTS)
    if isinstance(node, nodes.Call):
        function = node.node
        if isinstance(function, nodes.Getattr):
            return function.attr in _READING_CALLS
        return isinstance(function, nodes.Name) and function.name in _READING_CALLS
    return not (isinstance(node, nodes.Filter) and node.name.rpartition(".")[2] in _RANDOM_FILTERS)


def ends_with_newline(block: nodes.If | nodes.For) -> bool:
    """Whether the body of `block` ends with a line ending, apart from the indentation of its closing tag."""
    texts = [each.data for statement in block.body for each in statement.find_all(nodes.TemplateData)]
    return bool(texts) and texts[-1].rstrip(" \t").endswith("\n")
