"""Read text such as `['a', 1]` as the value that it spells. Nothing in it is evaluated, so it may come from a host."""

from __future__ import annotations

import ast
import warnings
from typing import Any

from pyplay.language.templating.filters.bounds import check_bounds
from pyplay.language.templating.filters.errors import FilterError

_MAX_LENGTH = 200_000  # Python's parser takes up to 500 bytes per character, and other hosts wait for it
_FILE = "<literal>"
_JSON_CONSTANTS = {"true": True, "false": False, "null": None}


class _JsonConstants(ast.NodeTransformer):
    """Accepts JSON's constants in addition to Python's."""

    def visit_Name(self, node: ast.Name) -> ast.expr:  # the name is fixed by ast.NodeTransformer
        return ast.Constant(_JSON_CONSTANTS[node.id]) if node.id in _JSON_CONSTANTS else node


def parse_literal(text: str, *, json: bool = True) -> Any:
    """Return the value of the Python literal `text`, or `text` itself if it is none or is too long.

    If `json` is true, it may also hold JSON's constants.
    """
    if len(text) > _MAX_LENGTH:
        return text
    warnings.filterwarnings("ignore", module=_FILE)  # about escapes such as `\d`
    try:
        tree = ast.parse(text, _FILE, mode="eval")
        value = ast.literal_eval(_JsonConstants().visit(tree) if json else tree)
        check_bounds(value)  # the text may come from a host
    except (ValueError, TypeError, SyntaxError, MemoryError, RecursionError, FilterError):
        return text
    return value
